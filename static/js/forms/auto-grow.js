/**
 * Lets a text field grow with its text, so that nothing is hidden while writing.
 */

/** @param {HTMLTextAreaElement} textarea */
export function start(textarea) {
  if (CSS.supports("field-sizing", "content")) return; // base.css does it
  const fit = () => {
    textarea.style.height = "auto"; // set from script: allowed by the CSP, unlike a style attribute
    textarea.style.height = `${textarea.scrollHeight + 4}px`;
  };
  textarea.addEventListener("input", fit);
  fit();
}
