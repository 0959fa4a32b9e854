/**
 * Deletes the papers that are cached for offline reading (ADR 19): at logout, when somebody else is logged in, after
 * the meeting, and when the server says that the copy may not stay. They outlive a login that has only lapsed.
 */
// Captures the page's path, the meeting's day, the person, and the last day of a multi-day meeting.
const CACHE_NAME = /^klubba-las:([^:]*(\d{4}-\d{2}-\d{2})[^:]*):(\d+)(?::([\d-]+))?$/;
const RECEIPT_HEADER = "X-Saved-Copy";
const LOGGED_OUT_KEY = "klubba-logged-out";

/** @param {string} name @param {string} scope */
const readReceipt = async (name, scope) =>
  (await caches.match(scope, { cacheName: name }))?.headers.get(RECEIPT_HEADER);

/**
 * Asks the server about a copy. Without a clear answer it stays.
 * @param {string} name
 * @param {string} scope
 */
async function isRecalled(name, scope) {
  const receipt = await readReceipt(name, scope);
  if (!receipt) return !document.body.dataset.person; // a copy from before there were receipts cannot be asked about
  const answer = await fetch(new URL("../sparad-kopia", location.origin + scope), {
    headers: { [RECEIPT_HEADER]: receipt },
  })
    .then((response) => response.text())
    .catch(() => "");
  return answer === "nej" && receipt === (await readReceipt(name, scope)); // it may have been saved anew meanwhile
}

/**
 * The page of papers may be registering its workers for a new copy at this very moment, so there they are spared.
 * @param {string} name
 * @param {string} scope
 */
async function deleteCopy(name, scope, hasLoggedOut = false) {
  await caches.delete(name);
  const isSaving = !hasLoggedOut && document.querySelector("[data-worker]") !== null;
  if (isSaving && location.pathname === scope) return;
  const registration = await navigator.serviceWorker?.getRegistration(scope);
  if (registration?.scope.endsWith(scope)) await registration.unregister();
  if (isSaving || (await caches.keys()).some((other) => CACHE_NAME.test(other))) return;
  for (const leftover of (await navigator.serviceWorker?.getRegistrations()) ?? []) await leftover.unregister();
}

/** Nobody must learn on the train that the papers are gone. @param {string} day the meeting's, when it was saved */
function announceRemoval(day) {
  const dayText = new Date(`${day}T12:00`).toLocaleDateString("sv-SE", { dateStyle: "long" });
  const textContent = `Den sparade kopian av handlingarna till den ${dayText} gäller inte längre och har tagits bort från enheten.`;
  const notice = Object.assign(document.createElement("p"), { className: "notice", textContent });
  notice.setAttribute("role", "status");
  document.querySelector("main > .container")?.prepend(notice);
}

/** Costs nothing when there are no caches. */
export async function deleteStaleCaches() {
  if (!("caches" in window)) return;
  const today = new Date().toLocaleDateString("sv-SE", { timeZone: "Europe/Stockholm" });
  const reader = document.body.dataset.person;
  const hasLoggedOut = localStorage.getItem(LOGGED_OUT_KEY) !== null;
  const kept = [];
  for (const name of await caches.keys()) {
    const [, scope, day, person, lastDay = day] = CACHE_NAME.exec(name) ?? [];
    if (!scope) continue;
    if (hasLoggedOut || (reader && reader !== person) || lastDay < today) await deleteCopy(name, scope, hasLoggedOut);
    else kept.push({ name, scope, day });
  }
  if (hasLoggedOut) localStorage.removeItem(LOGGED_OUT_KEY);
  for (const { name, scope, day } of kept) {
    if (!(await isRecalled(name, scope))) continue;
    await deleteCopy(name, scope);
    if (location.pathname === scope) return location.reload();
    announceRemoval(day);
  }
}

/** Checks the copies on every page, and again when the network or the reader comes back. */
export function watchSavedPapers() {
  const check = () => deleteStaleCaches().catch(() => {}); // a browser that blocks storage has nothing to clean up
  check();
  addEventListener("online", check);
  document.addEventListener("visibilitychange", () => document.hidden || check());
  // Not every browser heeds the logout's Clear-Site-Data, and without a network none gets it. The page may be left
  // before the papers are deleted, so the next one is told to finish.
  addEventListener("submit", ({ target, defaultPrevented }) => {
    if (defaultPrevented || !(target instanceof HTMLFormElement) || target.dataset.forget !== "") return;
    try {
      localStorage.setItem(LOGGED_OUT_KEY, "");
    } finally {
      check();
    }
  });
}
