/**
 * Pressing "/" focuses the search field, unless the user is typing in a field.
 */
import { setPopoverOpen } from "../core/popover.js";

/** @param {HTMLFormElement} form */
function focusSearch(form) {
  const pageField = /** @type {HTMLInputElement | null} */ (document.querySelector(".search-form input"));
  const field = pageField ?? form.querySelector("input");
  if (!pageField && getComputedStyle(form).display === "none") setPopoverOpen(form, true);
  field?.focus();
  field?.select();
}

/**
 * Starts once, for the form in the header.
 * @param {HTMLFormElement} form
 */
export function start(form) {
  form.addEventListener("toggle", (event) => {
    if (/** @type {ToggleEvent} */ (event).newState === "open") form.querySelector("input")?.focus();
  });
  document.addEventListener("keydown", (event) => {
    const isTyping =
      event.target instanceof Element && event.target.closest("input, textarea, select, [contenteditable]");
    if (event.key !== "/" || isTyping || event.ctrlKey || event.altKey || event.metaKey || event.isComposing) return;
    event.preventDefault();
    focusSearch(form);
  });
}
