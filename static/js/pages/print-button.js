/**
 * A button that prints the page.
 */

/** @param {HTMLElement} button */
export function start(button) {
  button.addEventListener("click", () => window.print());
}
