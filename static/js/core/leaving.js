/**
 * Asks before a page is left with text that would be lost. iOS never fires `beforeunload`, so the question comes on the
 * press, and that event only adds closing and reloading on a computer. No other module may listen to it.
 */
import { closestTo } from "./dom.js";

/** @type {Set<() => string>} */
const guards = new Set();
let isAnswered = false; // by the last press, which is now leaving the page

const findQuestion = () => [...guards].map((guard) => guard()).find(Boolean);

/** @param {Event} event */
function ask(event) {
  const question = findQuestion();
  isAnswered = !question || confirm(question);
  if (isAnswered) return;
  event.preventDefault();
  event.stopPropagation();
}

/** @param {() => string} guard returns the question, or "" while nothing would be lost */
export const askBeforeLeaving = (guard) => guards.add(guard);

addEventListener("input", () => {
  isAnswered = false;
});
addEventListener("click", (event) => {
  const link = closestTo(event, "a[href]:not([href^='#'], [target], [download], [data-forget])", HTMLAnchorElement);
  const isPlain = !(event.ctrlKey || event.metaKey || event.shiftKey || event.altKey || event.defaultPrevented);
  isAnswered = Boolean(closestTo(event, "a[data-forget]"));
  if (link?.protocol.startsWith("http") && isPlain) ask(event);
});
// Searching and logging out. The page's own forms are choices, or are warned of by unsaved-warning.js.
addEventListener("submit", (event) => closestTo(event, "main") || ask(event), { capture: true });
addEventListener("submit", (event) => {
  isAnswered = !event.defaultPrevented;
});
addEventListener("beforeunload", (event) => {
  if (!isAnswered && findQuestion()) event.preventDefault();
});
