/**
 * Inserts the selected placeholder, such as {{resultat}}, at the caret of a text. The textarea's
 * data-placeholders is the id of a box with a select and a button.
 */

/** @param {HTMLTextAreaElement} textarea */
export function start(textarea) {
  const box = document.getElementById(textarea.dataset.placeholders);
  const select = box.querySelector("select");
  const insert = () => {
    const editor = textarea.closest("running-text")?.editor;
    editor?.insertText(select.value);
    if (editor) return;
    textarea.focus();
    if (document.execCommand("insertText", false, select.value)) return; // so that it can be undone
    textarea.setRangeText(select.value, textarea.selectionStart, textarea.selectionEnd, "end");
    textarea.dispatchEvent(new Event("input", { bubbles: true }));
  };
  if (document.activeElement !== textarea) textarea.setSelectionRange(textarea.value.length, textarea.value.length);
  select.addEventListener("input", (event) => event.stopPropagation()); // choosing a placeholder is not an edit
  box.querySelector("button").addEventListener("click", insert);
}
