/**
 * Asks papers-worker.js to cache the page's papers for offline reading, and shows the progress.
 */
import { queryAll } from "../core/dom.js";

const ASK_AGAIN_MS = 10_000; // Firefox counts a worker as idle after 30 seconds
const OFFLINE_MESSAGE =
  "Ingen kontakt. Du läser det som är sparat på den här enheten, och dina anteckningar skickas när du öppnar Klubba med nät igen.";

/** The page's own style sheets, scripts and icon. */
const listAssetUrls = () =>
  performance
    .getEntriesByType("resource")
    .map((entry) => new URL(entry.name))
    .filter((url) => url.origin === location.origin && url.pathname.startsWith("/static/"))
    .map((url) => url.pathname + url.search);

/** The papers that the page links to. */
const listPaperUrls = () =>
  queryAll(document, "[data-paper]").map(
    (element) => element.getAttribute("href") ?? element.getAttribute("src") ?? "",
  );

/**
 * Requests persistent storage, and returns whether it can be relied on. Safari clears a site's storage
 * after seven days without a visit, unless the site is on the home screen.
 */
async function requestPersistence() {
  const isPersistent = (await navigator.storage?.persist?.().catch(() => false)) ?? false;
  return isPersistent && (!navigator.vendor.startsWith("Apple") || navigator.standalone === true);
}

/**
 * @param {{done: number, all: number, failed: number}} state
 * @param {boolean} isRetained whether the cache will last until the meeting is over
 * @param {string} savedAt
 */
function describeProgress({ done, all, failed }, isRetained, savedAt) {
  if (done < all) return `Sparar handlingarna på den här enheten: ${done} av ${all}`;
  if (failed > 0)
    return `${all - failed} av ${all} handlingar kan läsas utan nät. Resten fick inte plats eller kom inte fram.`;
  const ready = "Allt på sidan kan läsas utan nät på den här enheten";
  if (isRetained) return `${ready} tills sammanträdet är över. Kopian sparades ${savedAt}.`;
  return (
    `${ready}. Kopian sparades ${savedAt}. Öppna sidan igen dagen före sammanträdet, ` +
    "för webbläsaren kan ta bort det som inte har använts på en vecka."
  );
}

/**
 * Asks the active worker to cache the page until that has ended, since a browser stops a worker that it finds idle or
 * slow, and a worker drops its messages when it gives way to another.
 * @param {ServiceWorkerRegistration} registration
 */
function keepCached(registration) {
  const ask = () =>
    registration.active?.postMessage({ parts: [...new Set(listAssetUrls())], papers: [...new Set(listPaperUrls())] });
  let hasEnded = false;
  navigator.serviceWorker.addEventListener("message", ({ data }) => {
    hasEnded = !data || data.done === data.all;
  });
  setInterval(() => hasEnded || ask(), ASK_AGAIN_MS);
  navigator.serviceWorker.addEventListener("controllerchange", ask);
  addEventListener("online", ask);
  ask();
}

/** @param {HTMLElement} status shows the progress */
export async function start(status) {
  if (!("serviceWorker" in navigator)) return;
  /** @type {{done: number, all: number, failed: number} | null} */
  let state = null;
  let isRetained = !("farOff" in status.dataset);
  const updateStatus = () => {
    const progressText = state ? describeProgress(state, isRetained, status.dataset.savedAt) : "";
    const text = navigator.onLine ? progressText : OFFLINE_MESSAGE;
    if (status.textContent !== text) status.textContent = text;
  };
  addEventListener("online", updateStatus);
  addEventListener("offline", updateStatus);
  updateStatus();
  navigator.serviceWorker.addEventListener("message", ({ data }) => {
    state = data;
    updateStatus();
  });
  navigator.serviceWorker.startMessages();
  try {
    const { worker, scope, fallbackWorker, home } = status.dataset;
    requestPersistence().then((isPersistent) => {
      isRetained ||= isPersistent;
      updateStatus();
    }); // some browsers ask the reader first
    const registration = await navigator.serviceWorker.register(worker ?? "", { scope });
    // If the meeting's last day has changed, wait for the new worker: the old one would cache under the old day.
    // After an upgrade only the code differs, and the old worker may go on for minutes before it gives way.
    const newWorker = registration.installing ?? registration.waiting;
    if (newWorker && newWorker.scriptURL !== registration.active?.scriptURL) {
      await new Promise((resolve) =>
        newWorker.addEventListener("statechange", () => {
          if (["activated", "redundant"].includes(newWorker.state)) resolve(null);
        }),
      );
    }
    // Before anything is promised: a personal link, and one to a former day, reach the copy only through this worker.
    await navigator.serviceWorker.register(fallbackWorker ?? "", { scope: home }).catch(() => {});
    keepCached(registration);
  } catch {
    /* offline, the worker is already registered; if refused, the page still works online */
  }
}
