/**
 * Keyboard navigation between §§: Ctrl+Enter or Alt+Down for the next, Alt+Up for the previous.
 */

/**
 * Clicks the link or button that matches a selector.
 * @param {string} selector
 * @returns {boolean} whether there was one
 */
function clickIfPresent(selector) {
  const target = /** @type {HTMLElement | null} */ (document.querySelector(selector));
  target?.click();
  return target !== null;
}

/** @param {KeyboardEvent} event */
function onKey(event) {
  if (event.defaultPrevented || event.isComposing) return;
  const isNextKey = (event.ctrlKey || event.metaKey) && event.key === "Enter";
  if (isNextKey && (clickIfPresent("[data-editor-save-next]") || clickIfPresent("[data-editor-next]")))
    event.preventDefault();
  if (!event.altKey) return;
  if (event.key === "ArrowDown" && clickIfPresent("[data-editor-next]")) event.preventDefault();
  if (event.key === "ArrowUp" && clickIfPresent("[data-editor-previous]")) event.preventDefault();
}

/** The same listener is added only once, however many §§ are opened. */
export const start = () => document.addEventListener("keydown", onKey);
