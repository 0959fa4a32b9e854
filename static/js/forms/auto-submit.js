/**
 * Submits a form that needs no user input, such as the one on the return from an identity provider.
 */

/** @param {HTMLFormElement} form */
export function start(form) {
  for (const button of form.querySelectorAll("button")) button.disabled = true; // the form is valid only once
  HTMLFormElement.prototype.submit.call(form); // a forwarded field may be named "submit"
}
