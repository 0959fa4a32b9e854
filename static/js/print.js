/**
 * A button that prints the page.
 * @module print
 */

/** @param {HTMLElement} button */
export function start(button) {
  button.addEventListener("click", () => window.print());
}
