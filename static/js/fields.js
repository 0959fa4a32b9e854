/**
 * Puts the field that is chosen in a list, such as {{resultat}}, where one last wrote in a text.
 * The text names the list's box in data-fields; the box holds a select and a button.
 * @module fields
 */

/** @param {HTMLTextAreaElement} textarea */
export function start(textarea) {
  const box = document.getElementById(textarea.dataset.fields);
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
  select.addEventListener("input", (event) => event.stopPropagation()); // choosing writes nothing
  box.querySelector("button").addEventListener("click", insert);
}
