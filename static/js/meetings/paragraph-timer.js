/**
 * Shows the time spent on a §, counted from the server's value and not by the device's clock.
 */

/** @param {HTMLElement} sheet */
const timerOf = (sheet) => /** @type {HTMLElement} */ (sheet.querySelector("[data-room-timer]"));

/**
 * Starts a §'s timer from zero.
 * @param {HTMLElement} sheet
 */
export function restartTimer(sheet) {
  const timer = timerOf(sheet);
  timer.dataset.elapsed = "0";
  timer.dataset.from = String(performance.now());
}

/**
 * Shows the elapsed time, if the § has been taken up.
 * @param {HTMLElement} sheet
 */
export function updateTimer(sheet) {
  const timer = timerOf(sheet);
  if (!timer.dataset.elapsed) return;
  timer.dataset.from ??= String(performance.now());
  const seconds = Number(timer.dataset.elapsed) + (performance.now() - Number(timer.dataset.from)) / 1000;
  const minutes = Math.floor(seconds / 60);
  const text = minutes < 1 ? "Pågått mindre än en minut" : `Pågått ${minutes} min`;
  if (timer.textContent !== text) timer.textContent = text;
  timer.toggleAttribute("data-overtime", minutes >= Number(timer.dataset.planned || Infinity));
}
