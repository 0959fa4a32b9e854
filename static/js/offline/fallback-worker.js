/**
 * Service worker that leads to the cached papers when a page cannot be reached, whether the start page,
 * the link in a summons or any other (ADR 19). It caches nothing itself.
 */
const worker = /** @type {ServiceWorkerGlobalScope & typeof globalThis} */ (self);
// Captures the papers page's path, its meeting's path, and the meeting's last day.
const CACHE_NAME = /^klubba-las:((.*)\/[^/]+):\d+(?::([\d-]+))?$/;
const DAY = /\d{4}-\d{2}-\d{2}/;

/** Returns the cached meetings, the earliest first, after deleting those that are over. */
async function listCachedMeetings() {
  const today = new Date().toLocaleDateString("sv-SE", { timeZone: "Europe/Stockholm" });
  const meetings = (await caches.keys())
    .map((name) => CACHE_NAME.exec(name))
    .filter(Boolean)
    .map(([name, papers, meeting, last]) => ({ name, papers, meeting, last, day: DAY.exec(meeting)?.[0] ?? "" }));
  const over = meetings.filter(({ last, day }) => (last ?? day) < today);
  await Promise.all(over.map(({ name }) => caches.delete(name)));
  return meetings
    .filter((meeting) => !over.includes(meeting))
    .sort((first, second) => first.day.localeCompare(second.day));
}

/** @param {{papers: string, day: string}} meeting */
function renderLink({ papers, day }) {
  const dateText = new Date(`${day}T12:00`).toLocaleDateString("sv-SE", { dateStyle: "long" });
  return `<li><a href="${papers}">Handlingar till sammanträdet ${dateText}</a></li>`;
}

/** @param {{papers: string, day: string}[]} meetings */
const renderMeetingList = (meetings) =>
  new Response(
    `<!doctype html><html lang="sv"><meta charset="utf-8">
<meta name="viewport" content="width=device-width"><title>Ingen kontakt med Klubba</title>
<style>body { max-width: 40rem; margin: 2rem auto; padding: 0 1rem; font: 1.125rem/1.6 system-ui }
a { display: inline-block; padding: .5rem 0 }</style>
<main><h1>Ingen kontakt med Klubba</h1><p>Det här är sparat på den här enheten och kan läsas utan nät:</p>
<ul>${meetings.map(renderLink).join("")}</ul></main></html>`,
    { headers: { "Content-Type": "text/html; charset=utf-8" } },
  );

/** @param {Request} request */
async function fetchOrFallBack(request) {
  try {
    return await fetch(request);
  } catch (error) {
    const meetings = await listCachedMeetings();
    const { pathname } = new URL(request.url);
    const requested = meetings.find(({ meeting }) => pathname === meeting || pathname.startsWith(`${meeting}/`));
    // These papers' own worker is gone, or it would have answered. A redirect would come back here.
    if (pathname === requested?.papers) return (await caches.match(pathname)) ?? Response.error();
    if (requested || meetings.length === 1) return Response.redirect((requested ?? meetings[0]).papers);
    if (meetings.length > 0) return renderMeetingList(meetings);
    throw error;
  }
}

worker.addEventListener("install", () => worker.skipWaiting());
worker.addEventListener("fetch", (event) => {
  const { method, mode } = event.request;
  if (method === "GET" && mode === "navigate") event.respondWith(fetchOrFallBack(event.request));
});
