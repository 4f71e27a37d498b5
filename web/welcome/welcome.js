// Fits the commands to this broker, and shows the way to the console where there is one.

const broker = new URL("../", import.meta.url);
for (const x of document.querySelectorAll(".broker")) x.textContent = broker.href;

/** Whether anybody gets it. @param {string} path */
const isOpen = (path) =>
  fetch(new URL(path, broker), { credentials: "omit", headers: { Accept: "application/json" } }).then(
    (x) => x.ok,
    () => false,
  );

if (await isOpen("topics/hello?since=now&limit=1")) for (const x of document.querySelectorAll(".sign-in")) x.remove();
const way = document.getElementById("console");
if (way) way.hidden = !(await isOpen("console"));
