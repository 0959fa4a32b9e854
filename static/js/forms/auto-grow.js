/**
 * Lets a text field grow with its text, so that nothing is hidden while writing.
 */

/** @param {HTMLTextAreaElement} textarea */
export function start(textarea) {
  if (CSS.supports("field-sizing", "content")) return; // the styles do it
  let width = 0;
  const fit = () => {
    width = textarea.offsetWidth;
    if (!width) return; // hidden, and fitted when it is shown
    textarea.style.height = "auto"; // set from script: allowed by the CSP, unlike a style attribute
    textarea.style.height = `${textarea.scrollHeight + 4}px`;
  };
  // On the form too, which tells when a draft has been put into its fields.
  textarea.addEventListener("input", fit);
  textarea.form?.addEventListener("input", ({ target }) => target === textarea.form && fit());
  // In the next frame: a change of size within the callback is reported as an error.
  new ResizeObserver(() => textarea.offsetWidth !== width && requestAnimationFrame(fit)).observe(textarea);
  fit();
}
