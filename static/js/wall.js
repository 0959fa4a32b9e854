/**
 * The big screen follows the meeting: asks every other second whether there is something new, and
 * shows it. Without a network it says how old the picture is.
 * @module wall
 */

const EVERY = 2000;
const PATIENCE = 10_000;
const SMALLEST = 0.5;

/**
 * Nobody scrolls a wall: makes the letters smaller until the last line is on the screen.
 * @param {HTMLElement} wall
 */
function fit(wall) {
  const last = wall.querySelector(".wall-sheet > :last-child");
  let share = 1;
  wall.style.removeProperty("--fit");
  while (last && share > SMALLEST && last.getBoundingClientRect().bottom + scrollY > innerHeight - 16) {
    share -= 0.05;
    wall.style.setProperty("--fit", String(share));
  }
}

/** @param {HTMLElement} wall */
export function start(wall) {
  fit(wall);
  addEventListener("resize", () => fit(wall));
  const notice = /** @type {HTMLElement} */ (document.querySelector("[data-wall-notice]"));
  let tag = wall.dataset.tag ?? "";
  let seen = wall.dataset.seen ?? "";

  let lost = false;

  const tell = (/** @type {string} */ text) => {
    if (notice.textContent !== text) notice.textContent = text;
  };

  async function ask() {
    const headers = { Accept: "application/json", "If-None-Match": tag };
    const answer = await fetch(wall.dataset.wall, { headers, cache: "no-store", signal: AbortSignal.timeout(PATIENCE) });
    if (answer.redirected || answer.status === 401) return tell("Inloggningen har gått ut. Logga in igen för att följa mötet.");
    if (answer.status === 304) return tell("");
    if (!answer.ok) throw new Error(String(answer.status));
    const found = await answer.json();
    tag = answer.headers.get("ETag") ?? "";
    seen = found.seen;
    if (wall.innerHTML.trim() !== found.html.trim()) wall.innerHTML = found.html;
    fit(wall);
    return tell("");
  }

  async function follow() {
    try {
      if (!document.hidden) await ask();
      lost = false;
    } catch {
      if (!lost) tell(`Ingen kontakt. Bilden visar läget kl. ${seen}.`);
      lost = true;
    }
    setTimeout(follow, EVERY);
  }
  setTimeout(follow, EVERY);

  // Sent without a network, a form would leave the chair with the browser's own error page.
  wall.addEventListener("submit", (event) => {
    if (navigator.onLine && !lost) return;
    event.preventDefault();
    lost = true;
    tell("Ingen kontakt. Det du valde är inte sparat. Välj det igen när nätet är tillbaka.");
    notice.scrollIntoView({ block: "nearest" });
  });
}
