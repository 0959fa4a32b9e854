/**
 * Takes away papers that were kept for reading without network (offline.js) and are not for the one
 * who uses the browser now: another's, those of one who has logged out, those of meetings that are
 * over.
 * @module tidy
 */
// The page with the meeting's day, the person, and the last day of a meeting that has several.
const CACHE_NAME = /^klubba-las:([^:]*(\d{4}-\d{2}-\d{2})[^:]*):(\d+)(?::([\d-]+))?$/;

/** Looks through what is kept on the device; done on every page, and free where nothing is kept. */
export async function deleteStaleCaches() {
  if (!("caches" in window)) return;
  const today = new Date().toLocaleDateString("sv-SE", { timeZone: "Europe/Stockholm" });
  let hasDeleted = false;
  for (const name of await caches.keys()) {
    const [, scope, day, person, lastDay = day] = CACHE_NAME.exec(name) ?? [];
    if (!scope || (person === document.body.dataset.person && lastDay >= today)) continue;
    hasDeleted = await caches.delete(name);
    const registration = await navigator.serviceWorker?.getRegistration(scope);
    if (registration?.scope.endsWith(scope)) await registration.unregister();
  }
  if (!hasDeleted || (await caches.keys()).some((name) => CACHE_NAME.test(name))) return;
  for (const leftover of await navigator.serviceWorker?.getRegistrations() ?? []) await leftover.unregister();
}
