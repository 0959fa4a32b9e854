/**
 * Has the papers of the page kept on the device, so that they can be read without network, and says
 * how far that has come. The keeping itself is done by papers-worker.js.
 * @module offline
 */
const NO_NET = "Ingen kontakt. Du läser det som är sparat på den här enheten, och dina anteckningar skickas när du öppnar Klubba med nät igen.";

/** Everything of the page itself: style sheets, scripts, the symbol. */
const parts = () => performance.getEntriesByType("resource")
  .map((entry) => new URL(entry.name))
  .filter((address) => address.origin === location.origin && address.pathname.startsWith("/static/"))
  .map((address) => address.pathname + address.search);

/** The papers that the page links to. */
const papers = () => [...document.querySelectorAll("[data-paper]")]
  .map((element) => element.getAttribute("href") ?? element.getAttribute("src") ?? "");

/**
 * Asks the browser to keep the papers until they are taken away, and says whether it will. Safari
 * clears what a page has kept after seven days without a visit, unless the page is on the home screen.
 */
async function stays() {
  const lasting = await navigator.storage?.persist?.().catch(() => false) ?? false;
  return lasting && (!navigator.vendor.startsWith("Apple") || navigator.standalone === true);
}

/**
 * @param {{done: number, all: number, failed: number}} state
 * @param {boolean} held until the meeting is over
 */
function words({ done, all, failed }, held) {
  if (done < all) return `Sparar handlingarna på den här enheten: ${done} av ${all}`;
  if (failed > 0) return `${all - failed} av ${all} handlingar kan läsas utan nät. Resten fick inte plats eller kom inte fram.`;
  if (held) return "Allt på sidan kan läsas utan nät på den här enheten tills sammanträdet är över.";
  return "Allt på sidan kan läsas utan nät på den här enheten. Öppna sidan igen dagen före sammanträdet, "
    + "för webbläsaren kan ta bort det som inte har använts på en vecka.";
}

/** @param {HTMLElement} place where it says how it goes */
export async function start(place) {
  if (!("serviceWorker" in navigator)) return;
  /** @type {{done: number, all: number, failed: number} | null} */
  let state = null;
  let held = !("farOff" in place.dataset);
  const say = () => {
    const said = state ? words(state, held) : "";
    const text = navigator.onLine ? said : NO_NET;
    if (place.textContent !== text) place.textContent = text;
  };
  addEventListener("online", say);
  addEventListener("offline", say);
  say();
  navigator.serviceWorker.addEventListener("message", ({ data }) => {
    state = data;
    say();
  });
  navigator.serviceWorker.startMessages();
  try {
    const { worker, scope, wayIn, home } = place.dataset;
    stays().then((lasting) => { held ||= lasting; say(); }); // some browsers ask the reader first
    const registration = await navigator.serviceWorker.register(worker ?? "", { scope });
    // When the last day has changed a new worker is on its way, and the old one would keep the old day.
    const coming = registration.installing ?? registration.waiting;
    if (coming) {
      await new Promise((done) => coming.addEventListener("statechange", () => {
        if (["activated", "redundant"].includes(coming.state)) done(null);
      }));
    }
    registration.active?.postMessage({ parts: [...new Set(parts())], papers: [...new Set(papers())] });
    await navigator.serviceWorker.register(wayIn ?? "", { scope: home });
  } catch { /* without network the worker is there already; refused, the page is read with network */ }
}
