/**
 * The big screen follows the meeting by polling every two seconds. When offline, it shows the time of the
 * last update.
 */

const POLL_MS = 2000;
const TIMEOUT_MS = 10_000;
const MIN_SCALE = 0.5;

/**
 * Shrinks the text until the last line fits, since nobody scrolls the big screen.
 * @param {HTMLElement} wall
 */
function fitToScreen(wall) {
  const last = wall.querySelector(".wall-sheet > :last-child");
  let scale = 1;
  wall.style.removeProperty("--fit");
  while (last && scale > MIN_SCALE && last.getBoundingClientRect().bottom + scrollY > innerHeight - 16) {
    scale -= 0.05;
    wall.style.setProperty("--fit", String(scale));
  }
}

/** @param {HTMLElement} wall */
export function start(wall) {
  fitToScreen(wall);
  addEventListener("resize", () => fitToScreen(wall));
  const notice = /** @type {HTMLElement} */ (document.querySelector("[data-wall-notice]"));
  let etag = wall.dataset.etag ?? "";
  let updatedAt = wall.dataset.updatedAt ?? "";

  let isOffline = false;

  const showNotice = (/** @type {string} */ text) => {
    if (notice.textContent !== text) notice.textContent = text;
  };

  async function refresh() {
    const headers = { Accept: "application/json", "If-None-Match": etag };
    const response = await fetch(wall.dataset.wall, {
      headers,
      cache: "no-store",
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    if (response.redirected || response.status === 401)
      return showNotice("Inloggningen har gått ut. Logga in igen för att följa mötet.");
    if (response.status === 304) return showNotice("");
    if (!response.ok) throw new Error(String(response.status));
    const update = await response.json();
    etag = response.headers.get("ETag") ?? "";
    updatedAt = update.seen;
    if (wall.innerHTML.trim() !== update.html.trim()) wall.innerHTML = update.html;
    fitToScreen(wall);
    return showNotice("");
  }

  async function poll() {
    try {
      if (!document.hidden) await refresh();
      isOffline = false;
    } catch {
      if (!isOffline) showNotice(`Ingen kontakt. Bilden visar läget kl. ${updatedAt}.`);
      isOffline = true;
    }
    setTimeout(poll, POLL_MS);
  }
  setTimeout(poll, POLL_MS);

  // Submitting offline would show the chair the browser's own error page.
  wall.addEventListener("submit", (event) => {
    if (navigator.onLine && !isOffline) return;
    event.preventDefault();
    isOffline = true;
    showNotice("Ingen kontakt. Det du valde är inte sparat. Välj det igen när nätet är tillbaka.");
    notice.scrollIntoView({ block: "nearest" });
  });
}
