/**
 * Service worker that caches one meeting's papers and serves them offline (ADR 19). It sees only that
 * meeting's papers page and the requests from it. The cache name contains the reader's id and the
 * meeting's last day. The cache is deleted here when someone else reads, when the server refuses the page and
 * when the last day has ended; cache-cleanup.js has the other reasons. A login that has lapsed is none.
 */
const worker = /** @type {ServiceWorkerGlobalScope & typeof globalThis} */ (self);
const SCOPE = new URL(worker.registration.scope).pathname;
const LAST_DAY = new URLSearchParams(worker.location.search).get("till") ?? /\d{4}-\d{2}-\d{2}/.exec(SCOPE)?.[0] ?? "";
const CACHE_PREFIX = `klubba-las:${SCOPE}:`;
const FROM_SUMMONS = `${SCOPE}/kallelse`; // the link in the e-mail
const SAVED_NOTICE = "<div data-saved-copy";
const PENDING_TEXT = " data-pending-text>";
const MAX_REQUESTS = 100; // for the page, until it has every annex's text
const TIMEOUT_MS = 6000; // a slower network counts as offline
const REFRESH_DELAY_MS = 300; // from a save until the page is cached again
const DENIED_STATUSES = new Set([403, 404, 410]);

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

/** Deletes the annexes that the page no longer has. @param {Cache} cache @param {string} html */
async function deleteOtherPapers(cache, html) {
  for (const { url } of await cache.keys()) {
    const { pathname, search } = new URL(url);
    if (pathname.startsWith(`${SCOPE}/bilaga/`) && !html.includes(`"${pathname}${search}"`)) await cache.delete(url);
  }
}

/**
 * Caches the page for its reader, and returns whether that was allowed. A redirect, as to the login, changes nothing.
 * @param {Response} response
 */
async function cachePage(response) {
  const reader = response.ok && !response.redirected && response.headers.get("X-Reader");
  if (reader && response.headers.has("X-Saved-Copy") && !isMeetingOver()) {
    const name = `${CACHE_PREFIX}${reader}:${LAST_DAY}`;
    const html = await response.text();
    await deleteCaches(name);
    const cache = await caches.open(name);
    await deleteOtherPapers(cache, html);
    const copy = html.replace(`${SAVED_NOTICE} hidden>`, `${SAVED_NOTICE}>`);
    const headers = new Headers(response.headers);
    for (const header of ["Content-Length", "Content-Encoding"]) headers.delete(header);
    await cache.put(SCOPE, new Response(copy, { headers }));
    return true;
  }
  if (reader || DENIED_STATUSES.has(response.status)) await deleteCaches();
  return false;
}

/**
 * Without a copy or a network, as at the address of a meeting that has moved, the start page leads to what is saved.
 * @param {Request} request
 */
async function fetchOrLeadOn(request) {
  try {
    return await fetch(request);
  } catch (error) {
    const isOtherCopy = (/** @type {string} */ name) =>
      name.startsWith("klubba-las:") && !name.startsWith(CACHE_PREFIX);
    if (request.mode !== "navigate" || !(await caches.keys()).some(isOtherCopy)) throw error;
    return Response.redirect(new URL("../../", worker.registration.scope));
  }
}

/**
 * Returns the server's response, or null if there is a copy to read while the server is away, slow or failing.
 * @param {Request} request
 */
async function fetchUnlessAway(request) {
  if (!(await findCached(SCOPE))) return fetchOrLeadOn(request);
  const controller = new AbortController();
  const timer = setTimeout(() => controller.abort(), TIMEOUT_MS);
  const response = await fetch(request, { signal: controller.signal }).catch(() => null);
  clearTimeout(timer);
  return response && response.status < 500 ? response : null;
}

/** Network first, then the cache. @param {Request} request */
async function servePage(request) {
  const response = await fetchUnlessAway(request);
  if (!response) return (await findCached(SCOPE)) ?? Response.error();
  await cachePage(response.clone()).catch(() => {}); // a full disk must not keep anybody from reading
  return response;
}

/** @param {Request} request */
const followSummons = async (request) => (await fetchUnlessAway(request)) ?? Response.redirect(SCOPE);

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
/** Fetches the page until the server has parsed all its annexes, a few for each request. */
async function fetchWholePage() {
  for (let count = 1; ; count += 1) {
    const response = await fetch(`${SCOPE}?vanta=1`, { credentials: "same-origin" });
    if (count === MAX_REQUESTS || !(await response.clone().text()).includes(PENDING_TEXT)) return response;
  }
}
const refetchPage = () =>
  fetchWholePage()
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
  else if (pathname === FROM_SUMMONS) event.respondWith(followSummons(event.request));
  else if (pathname.startsWith(`${SCOPE}/bilaga/`)) event.respondWith(servePaper(event.request));
  else if (pathname.startsWith("/static/")) event.respondWith(serveAsset(event.request));
});

/**
 * Fetches what is not cached yet, and deletes papers that the page no longer links to.
 * @param {{parts: string[], papers: string[]}} urls
 * @param {(state: {done: number, all: number, failed: number} | null) => void} reportProgress null if it cannot
 */
async function syncCache({ parts, papers }, reportProgress) {
  const cache = !isMeetingOver() && (await refetchPage()) && (await openCache());
  if (!cache) return reportProgress(null);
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

/** The ids of the pages whose papers are being saved. They keep asking meanwhile. */
const savingPages = new Set();
worker.addEventListener("message", (event) => {
  const page = /** @type {Client} */ (event.source);
  if (event.data === "renew") return event.waitUntil(scheduleRefresh());
  if (savingPages.has(page.id)) return;
  savingPages.add(page.id);
  event.waitUntil(syncCache(event.data, (state) => page.postMessage(state)).finally(() => savingPages.delete(page.id)));
});
