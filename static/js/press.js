/**
 * Sends a form that needs no decision, such as the one on the way back from an identity provider.
 * @module press
 */

/** @param {HTMLFormElement} form */
export function start(form) {
  for (const button of form.querySelectorAll("button")) button.disabled = true; // it works once
  HTMLFormElement.prototype.submit.call(form); // a kept field may be named "submit"
}
