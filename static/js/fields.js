/**
 * Puts the field that is chosen in a list, such as {{resultat}}, where one last wrote in a text.
 * The text names the list's box in data-fields; the box holds a select and a button.
 * @module fields
 */

/** @param {HTMLTextAreaElement} text */
export function start(text) {
  const box = document.getElementById(text.dataset.fields);
  const list = box.querySelector("select");
  const insert = () => {
    const editor = text.closest("running-text")?.editor;
    editor?.insertText(list.value);
    if (editor) return;
    text.focus();
    if (document.execCommand("insertText", false, list.value)) return; // so that it can be undone
    text.setRangeText(list.value, text.selectionStart, text.selectionEnd, "end");
    text.dispatchEvent(new Event("input", { bubbles: true }));
  };
  if (document.activeElement !== text) text.setSelectionRange(text.value.length, text.value.length);
  list.addEventListener("input", (event) => event.stopPropagation()); // choosing writes nothing
  box.querySelector("button").addEventListener("click", insert);
}
