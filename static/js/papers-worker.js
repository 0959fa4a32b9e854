/**
 * Keeps the papers of one meeting on the device and gives them when there is no network (ADR 19).
 * It sees only the page of that meeting's papers and what that page fetches. What it keeps has the
 * reader's number in its name, and goes when somebody else reads, when the reader may no longer
 * read, when the reader logs out (tidy.js) and when the last day of the meeting has ended, which is
 * in the name too.
 */
const SCOPE = new URL(self.registration.scope).pathname;
const LAST_DAY = new URLSearchParams(self.location.search).get("till") ?? /\d{4}-\d{2}-\d{2}/.exec(SCOPE)?.[0] ?? "";
const CACHE_PREFIX = `klubba-las:${SCOPE}:`;
const TIMEOUT_MS = 6000; // milliseconds; a net that is slower than that is taken for none
const REFRESH_DELAY_MS = 300; // between something written and the page kept anew
const DENIED_STATUSES = new Set([401, 403, 404, 410]);

self.addEventListener("install", () => self.skipWaiting());
self.addEventListener("activate", (event) => event.waitUntil(self.clients.claim()));

/** The meeting is over: nothing is kept or given any more. */
const isMeetingOver = () => new Date().toLocaleDateString("sv-SE", { timeZone: "Europe/Stockholm" }) > LAST_DAY;

/** @param {string} [exceptName] the name of what stays */
async function deleteCaches(exceptName) {
  const names = (await caches.keys()).filter((name) => name.startsWith(CACHE_PREFIX) && name !== exceptName);
  await Promise.all(names.map((name) => caches.delete(name)));
}

/** What is kept, of whoever read last. */
async function openCache() {
  if (isMeetingOver()) await deleteCaches();
  const name = (await caches.keys()).find((cacheName) => cacheName.startsWith(CACHE_PREFIX));
  return name ? caches.open(name) : null;
}

/** @param {string} url @returns {Promise<Response | undefined>} */
const findCached = async (url) => (await openCache())?.match(url);

/**
 * Keeps the page that the server has just given to its reader; says whether it may be kept.
 * @param {Response} response
 */
async function cachePage(response) {
  const reader = response.headers.get("X-Reader");
  if (response.ok && reader && !isMeetingOver()) {
    const name = `${CACHE_PREFIX}${reader}:${LAST_DAY}`;
    await deleteCaches(name);
    await (await caches.open(name)).put(SCOPE, response);
    return true;
  }
  if (response.redirected || response.type === "opaqueredirect" || DENIED_STATUSES.has(response.status)) await deleteCaches();
  return false;
}

/** The page itself: from the server, or as it was kept. @param {Request} request */
async function servePage(request) {
  try {
    const response = await fetch(request, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    await cachePage(response.clone());
    return response.status < 500 ? response : await findCached(SCOPE) ?? response;
  } catch {
    return await findCached(SCOPE) ?? Response.error();
  }
}

/** A paper: as it was kept, since its address names its content. @param {Request} request */
const servePaper = async (request) => await findCached(request.url) ?? fetch(request);

/** A style sheet or script: from the server, or as it was kept. @param {Request} request */
async function serveAsset(request) {
  try {
    return await fetch(request);
  } catch {
    return await findCached(request.url) ?? Response.error();
  }
}

/** @type {Promise<boolean | void> | null} */
let pendingRefresh = null;
const wait = (/** @type {number} */ ms) => new Promise((resolve) => { setTimeout(resolve, ms); });
const refetchPage = () => fetch(SCOPE, { credentials: "same-origin" }).then(cachePage).catch(() => {});
/** Keeps the page anew, with what has just been written on it. */
const scheduleRefresh = () => {
  pendingRefresh ??= wait(REFRESH_DELAY_MS).then(() => { pendingRefresh = null; return refetchPage(); });
  return pendingRefresh;
};

/** Something written: to the server only. @param {FetchEvent} event */
async function forwardPost(event) {
  const response = await fetch(event.request);
  if (response.ok) event.waitUntil(scheduleRefresh());
  return response;
}

self.addEventListener("fetch", (event) => {
  const { method, url } = event.request;
  const { origin, pathname } = new URL(url);
  if (origin !== self.location.origin) return;
  const isInScope = pathname.startsWith(`${SCOPE}/`);
  if (method === "POST" && isInScope) event.respondWith(forwardPost(event));
  else if (method !== "GET") return;
  else if (pathname === SCOPE) event.respondWith(servePage(event.request));
  else if (pathname.startsWith(`${SCOPE}/bilaga/`)) event.respondWith(servePaper(event.request));
  else if (pathname.startsWith("/static/")) event.respondWith(serveAsset(event.request));
});

/**
 * Fetches what is not kept yet, and drops papers that the page no longer links to.
 * @param {{parts: string[], papers: string[]}} wanted
 * @param {(state: {done: number, all: number, failed: number}) => void} reportProgress
 */
async function syncCache({ parts, papers }, reportProgress) {
  if (isMeetingOver() || !(await refetchPage())) return;
  const cache = await openCache();
  if (!cache) return;
  const wantedUrls = new Set([SCOPE, ...parts, ...papers]);
  for (const { url } of await cache.keys()) {
    const { pathname, search } = new URL(url);
    if (!wantedUrls.has(pathname + search)) await cache.delete(url);
  }
  const state = { done: 0, all: parts.length + papers.length, failed: 0 };
  for (const url of [...parts, ...papers]) {
    try {
      const response = await cache.match(url) ? null : await fetch(url, { credentials: "same-origin" });
      if (response && (!response.ok || response.redirected)) throw new Error(url);
      if (response) await cache.put(url, response);
    } catch {
      state.failed += 1;
    }
    state.done += 1;
    reportProgress({ ...state });
  }
}

self.addEventListener("message", (event) => {
  const reportProgress = (state) => event.source?.postMessage(state);
  event.waitUntil(event.data === "renew" ? scheduleRefresh() : syncCache(event.data, reportProgress));
});
