/**
 * Keeps what is typed while a row is being replaced. It would otherwise go into the old row, which
 * is about to disappear, or to no field at all.
 */
import { isInputOrTextarea } from "../core/dom.js";

const TEXT_FIELDS = "textarea, input[type=text], [contenteditable=true]";

/** @param {Element | null} element */
export const isTextField = (element) => Boolean(element?.matches(TEXT_FIELDS));

/** @param {HTMLElement} field */
function putCaretLast(field) {
  if (isInputOrTextarea(field)) field.setSelectionRange(field.value.length, field.value.length);
  else getSelection().modify("move", "forward", "documentboundary");
}

/**
 * Catches the keys that are typed in a row, or outside every field, until `release` is called.
 * @param {Element} row
 * @returns {{hasText: () => boolean, release: (field?: HTMLElement | null) => void}} `release` types them into a field
 */
export function catchTyping(row) {
  let text = "";
  const controller = new AbortController();
  document.addEventListener(
    "keydown",
    (event) => {
      const target = /** @type {Element} */ (event.target);
      const shouldCatch = row.contains(target) ? isTextField(target) : target === document.body;
      if (!shouldCatch || event.metaKey || (event.ctrlKey && !event.altKey)) return;
      if (event.key === "Backspace") text = text.slice(0, -1);
      else if (event.key === "Enter") text += "\n";
      else if ([...event.key].length === 1) text += event.key;
      else return;
      event.preventDefault();
      event.stopPropagation();
    },
    { capture: true, signal: controller.signal },
  );

  return {
    hasText: () => text.trim() !== "",
    release(field) {
      controller.abort();
      if (!isTextField(field)) return;
      field.focus({ preventScroll: true });
      putCaretLast(field);
      const insertion = text.trim() && text.replace(/^\n+/, "").replaceAll("\n", " ");
      text = "";
      if (!insertion) return;
      if (!isInputOrTextarea(field)) {
        field.closest("running-text").editor.insertText(insertion, { atEnd: true });
        return;
      }
      field.setRangeText(insertion, field.value.length, field.value.length, "end");
      field.dispatchEvent(new Event("input", { bubbles: true }));
    },
  };
}
