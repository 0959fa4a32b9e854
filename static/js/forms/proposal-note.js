/**
 * Removes the note "Från förslaget" as soon as the field is edited.
 */

/** @param {HTMLElement} note is beside its field */
export function start(note) {
  if (!note.parentElement) return; // removed while this module loaded: the user has moved on
  const field = note.parentElement.querySelector("textarea, input");
  field?.addEventListener(
    "input",
    () => {
      note.closest(".clause-untouched")?.classList.remove("clause-untouched");
      note.remove();
    },
    { once: true },
  );
}
