/**
 * Service worker that caches one meeting's papers and serves them offline (ADR 19). It sees only that
 * meeting's papers page and the requests from it. The cache name contains the reader's id and the
 * meeting's last day. The cache is deleted when someone else reads, when the reader loses access or logs
 * out (cache-cleanup.js), and when the last day has ended.
 */
const worker = /** @type {ServiceWorkerGlobalScope & typeof globalThis} */ (self);
const SCOPE = new URL(worker.registration.scope).pathname;
const LAST_DAY = new URLSearchParams(worker.location.search).get("till") ?? /\d{4}-\d{2}-\d{2}/.exec(SCOPE)?.[0] ?? "";
const CACHE_PREFIX = `klubba-las:${SCOPE}:`;
const TIMEOUT_MS = 6000; // a slower network counts as offline
const REFRESH_DELAY_MS = 300; // from a save until the page is cached again
const DENIED_STATUSES = new Set([401, 403, 404, 410]);

worker.addEventListener("install", () => worker.skipWaiting());
worker.addEventListener("activate", (event) => event.waitUntil(worker.clients.claim()));

/** After the meeting nothing is cached or served from the cache. */
const isMeetingOver = () => new Date().toLocaleDateString("sv-SE", { timeZone: "Europe/Stockholm" }) > LAST_DAY;

/** @param {string} [exceptName] a cache to keep */
async function deleteCaches(exceptName) {
  const names = (await caches.keys()).filter((name) => name.startsWith(CACHE_PREFIX) && name !== exceptName);
  await Promise.all(names.map((name) => caches.delete(name)));
}

/** Opens the most recent reader's cache, if there is one. */
async function openCache() {
  if (isMeetingOver()) await deleteCaches();
  const name = (await caches.keys()).find((cacheName) => cacheName.startsWith(CACHE_PREFIX));
  return name ? caches.open(name) : null;
}

/** @param {string} url @returns {Promise<Response | undefined>} */
const findCached = async (url) => (await openCache())?.match(url);

/**
 * Caches the page for its reader, and returns whether that was allowed.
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
  if (response.redirected || response.type === "opaqueredirect" || DENIED_STATUSES.has(response.status))
    await deleteCaches();
  return false;
}

/** Network first, then the cache. @param {Request} request */
async function servePage(request) {
  try {
    const response = await fetch(request, { signal: AbortSignal.timeout(TIMEOUT_MS) });
    await cachePage(response.clone());
    return response.status < 500 ? response : ((await findCached(SCOPE)) ?? response);
  } catch {
    return (await findCached(SCOPE)) ?? Response.error();
  }
}

/** Cache first, since a paper's URL identifies its content. @param {Request} request */
const servePaper = async (request) => (await findCached(request.url)) ?? fetch(request);

/** Network first, then the cache. @param {Request} request */
async function serveAsset(request) {
  try {
    return await fetch(request);
  } catch {
    return (await findCached(request.url)) ?? Response.error();
  }
}

/** @type {Promise<boolean | void> | null} */
let pendingRefresh = null;
const wait = (/** @type {number} */ ms) =>
  new Promise((resolve) => {
    setTimeout(resolve, ms);
  });
const refetchPage = () =>
  fetch(SCOPE, { credentials: "same-origin" })
    .then(cachePage)
    .catch(() => {});
/** Caches the page again, so that it includes what was just saved. */
const scheduleRefresh = () => {
  pendingRefresh ??= wait(REFRESH_DELAY_MS).then(() => {
    pendingRefresh = null;
    return refetchPage();
  });
  return pendingRefresh;
};

/** Posts always go to the server. @param {FetchEvent} event */
async function forwardPost(event) {
  const response = await fetch(event.request);
  if (response.ok) event.waitUntil(scheduleRefresh());
  return response;
}

worker.addEventListener("fetch", (event) => {
  const { method, url } = event.request;
  const { origin, pathname } = new URL(url);
  if (origin !== worker.location.origin) return;
  const isInScope = pathname.startsWith(`${SCOPE}/`);
  if (method === "POST" && isInScope) event.respondWith(forwardPost(event));
  else if (method !== "GET") return;
  else if (pathname === SCOPE) event.respondWith(servePage(event.request));
  else if (pathname.startsWith(`${SCOPE}/bilaga/`)) event.respondWith(servePaper(event.request));
  else if (pathname.startsWith("/static/")) event.respondWith(serveAsset(event.request));
});

/**
 * Fetches what is not cached yet, and deletes papers that the page no longer links to.
 * @param {{parts: string[], papers: string[]}} urls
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
      const response = (await cache.match(url)) ? null : await fetch(url, { credentials: "same-origin" });
      if (response && (!response.ok || response.redirected)) throw new Error(url);
      if (response) await cache.put(url, response);
    } catch {
      state.failed += 1;
    }
    state.done += 1;
    reportProgress({ ...state });
  }
}

worker.addEventListener("message", (event) => {
  const reportProgress = (state) => event.source?.postMessage(state);
  event.waitUntil(event.data === "renew" ? scheduleRefresh() : syncCache(event.data, reportProgress));
});
