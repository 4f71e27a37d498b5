// The words of <tidings-inbox>, by language. A page adds its own: `texts.sv = { … }` before the element is on it.

/**
 * @typedef {{title: string, unread: string, readAll: string, read: string, archive: string, archived: string,
 *   dismiss: string, more: string, empty: string, high: string, critical: string, offline: string, failed: string}} Texts
 */

/** @type {Record<string, Texts>} */
export const texts = {
  en: {
    title: "Notifications",
    unread: "unread",
    readAll: "Mark all as read",
    read: "Mark as read",
    archive: "Archive",
    archived: "Archived",
    dismiss: "Dismiss",
    more: "Load more",
    empty: "Nothing here",
    high: "Important",
    critical: "Urgent",
    offline: "Not connected. Something newer may be missing.",
    failed: "That did not work. Please try again.",
  },
  de: {
    title: "Mitteilungen",
    unread: "ungelesen",
    readAll: "Alle als gelesen markieren",
    read: "Als gelesen markieren",
    archive: "Archivieren",
    archived: "Archiviert",
    dismiss: "Verwerfen",
    more: "Mehr laden",
    empty: "Nichts vorhanden",
    high: "Wichtig",
    critical: "Dringend",
    offline: "Nicht verbunden. Neueres kann fehlen.",
    failed: "Das hat nicht geklappt. Bitte noch einmal versuchen.",
  },
  fr: {
    title: "Notifications",
    unread: "non lu",
    readAll: "Tout marquer comme lu",
    read: "Marquer comme lu",
    archive: "Archiver",
    archived: "Archives",
    dismiss: "Supprimer",
    more: "Afficher plus",
    empty: "Rien à afficher",
    high: "Important",
    critical: "Urgent",
    offline: "Non connecté. Des nouveautés peuvent manquer.",
    failed: "Cela n’a pas fonctionné. Veuillez réessayer.",
  },
  es: {
    title: "Notificaciones",
    unread: "sin leer",
    readAll: "Marcar todo como leído",
    read: "Marcar como leído",
    archive: "Archivar",
    archived: "Archivadas",
    dismiss: "Descartar",
    more: "Cargar más",
    empty: "No hay nada",
    high: "Importante",
    critical: "Urgente",
    offline: "Sin conexión. Puede faltar algo más reciente.",
    failed: "No ha funcionado. Inténtalo de nuevo.",
  },
  ar: {
    title: "الإشعارات",
    unread: "غير مقروء",
    readAll: "تحديد الكل كمقروء",
    read: "تحديد كمقروء",
    archive: "أرشفة",
    archived: "الأرشيف",
    dismiss: "حذف",
    more: "تحميل المزيد",
    empty: "لا يوجد شيء هنا",
    high: "مهم",
    critical: "عاجل",
    offline: "غير متصل. قد تكون هناك إشعارات أحدث.",
    failed: "لم ينجح ذلك. يرجى المحاولة مرة أخرى.",
  },
};

/** The language around an element, as `Intl` takes it. @param {Element} element */
export function languageOf(element) {
  const name = element.closest("[lang]")?.getAttribute("lang") || navigator.language;
  try {
    return Intl.getCanonicalLocales(name)[0] ?? "en";
  } catch {
    return "en";
  }
}

/** @param {string} language */
export const textsIn = (language) => texts[language] ?? texts[language.split("-")[0]] ?? texts.en;
