/**
 * Asks before a page is left with a message that is typed but not sent. Klubba keeps no draft of it.
 */

/** @param {HTMLTextAreaElement} field */
export function start(field) {
  /** @type {Event | null} */
  let submission = null;
  field.addEventListener("input", () => {
    submission = null;
  });
  // A submit of another form is warned of by unsaved-warning.js.
  addEventListener("submit", (event) => {
    submission = event;
  });
  addEventListener("beforeunload", (event) => {
    const isSubmitting = submission && !submission.defaultPrevented;
    if (field.isConnected && field.value !== field.defaultValue && !isSubmitting) event.preventDefault();
  });
}
