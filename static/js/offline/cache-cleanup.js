/**
 * Deletes papers cached for offline reading (offline.js) that belong to another user, to a user who has
 * logged out, or to a meeting that is over.
 */
// Captures the page's path, the meeting's day, the person, and the last day of a multi-day meeting.
const CACHE_NAME = /^klubba-las:([^:]*(\d{4}-\d{2}-\d{2})[^:]*):(\d+)(?::([\d-]+))?$/;

/** Runs on every page, and costs nothing when there are no caches. */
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
  for (const leftover of (await navigator.serviceWorker?.getRegistrations()) ?? []) await leftover.unregister();
}
