// Numbers and times as people read them.

const whole = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });
const small = new Intl.NumberFormat("en", { maximumFractionDigits: 1 });

/** @param {number} x */
export const number = (x) => (x < 10 ? small : whole).format(x);

/** @param {number} x */
export function bytes(x) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  let i = 0;
  for (; x >= 1024 && i + 1 < units.length; ++i) x /= 1024;
  return `${number(x)} ${units[i]}`;
}

/** `3 hours` @param {number} seconds */
export function duration(seconds) {
  const steps = /** @type {const} */ ([
    [86_400, "day"],
    [3600, "hour"],
    [60, "minute"],
    [1, "second"],
  ]);
  const [size, unit] = steps.find(([x]) => seconds >= x) ?? steps[3];
  return count(Math.floor(seconds / size), unit);
}

/** `1 stream`, `2 streams` @param {number} n @param {string} what */
export const count = (n, what) => `${whole.format(n)} ${what}${n === 1 ? "" : "s"}`;

/** The time of day, with the date if that is another one. @param {string | number} when */
export function time(when) {
  const x = new Date(when);
  const clock = x.toLocaleTimeString("en", { hourCycle: "h23" });
  return x.toDateString() === new Date().toDateString()
    ? clock
    : `${x.toLocaleDateString("en", { day: "numeric", month: "short", year: "numeric" })}, ${clock}`;
}
