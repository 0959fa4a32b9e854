/**
 * Puts a field, such as {{resultat}}, where one last wrote in a text. The text names the list of
 * fields in data-fields, and each button there has its field as its value.
 * @module fields
 */

/** @param {HTMLTextAreaElement} text */
export function start(text) {
  text.setSelectionRange(text.value.length, text.value.length);
  document.getElementById(text.dataset.fields)?.addEventListener("click", (event) => {
    const field = event.target.closest("button")?.value;
    if (!field) return;
    text.focus();
    if (document.execCommand("insertText", false, field)) return; // so that it can be undone
    text.setRangeText(field, text.selectionStart, text.selectionEnd, "end");
    text.dispatchEvent(new Event("input", { bubbles: true }));
  });
}
