/**
 * Says that a form which takes a while has been sent. Without JavaScript the browser shows that it is loading.
 */

/** @param {HTMLElement} status a live region in the form; data-submit-status is its text */
export function start(status) {
  const form = status.closest("form");
  // On the document, so that the form's own listeners have had their say.
  document.addEventListener("submit", (event) => {
    const isOwnAction = event.target === form && !event.submitter?.hasAttribute("formaction");
    if (isOwnAction && !event.defaultPrevented) status.textContent = status.dataset.submitStatus;
  });
  window.addEventListener("pageshow", () => status.replaceChildren());
}
