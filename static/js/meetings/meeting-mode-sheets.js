/**
 * The §§ of meeting mode. Each is a sheet: an element with a form, built from the server's HTML. One sheet
 * is shown at a time.
 */
import { fieldOf, query, queryAll } from "../core/dom.js";

/**
 * Returns a §'s autosave form. A § that is frozen on its own has only a form for moving on.
 * @param {HTMLElement} sheet
 */
export const formOf = (sheet) => autosaveFormOf(sheet) ?? sheet.querySelector("form");

/** @param {HTMLElement} sheet */
const autosaveFormOf = (sheet) => query(sheet, "[data-autosave]", HTMLFormElement);

/**
 * Returns whether the §'s text or the private note beside it is unsaved.
 * @param {HTMLElement} sheet
 */
export const isUnsaved = (sheet) => query(sheet, "form[data-unsaved]") !== null;

/** @param {HTMLElement} sheet */
const versionOf = (sheet) => parseInt(fieldOf(formOf(sheet), "version").value, 10);

/**
 * @param {string} html
 * @returns {HTMLElement}
 */
export function parseSheet(html) {
  const template = document.createElement("template");
  template.innerHTML = html;
  return document.importNode(template.content, true).querySelector("[data-room-sheet]");
}

/**
 * Replaces a § with the server's version if someone else has changed it. Otherwise updates only the parts
 * beside the text, so that typing is not disturbed.
 * @param {HTMLElement} old
 * @param {HTMLElement} fresh
 * @returns {HTMLElement} the sheet to use from now on
 */
export function refreshSheet(old, fresh) {
  const hasFrozenChanged = !autosaveFormOf(fresh) !== !autosaveFormOf(old);
  if ((hasFrozenChanged || versionOf(fresh) > versionOf(old)) && !isUnsaved(old)) {
    old.replaceWith(fresh);
    return fresh;
  }
  for (const part of queryAll(old, "[data-room-beside]")) {
    const freshPart = query(fresh, `[data-room-beside="${part.dataset.roomBeside}"]`);
    if (freshPart && !part.contains(document.activeElement)) part.replaceWith(freshPart);
  }
  return old;
}

/**
 * Removes the "from the proposal" marks, once the user has read the decision and moves on.
 * @param {HTMLElement} sheet
 */
export function markAsRead(sheet) {
  for (const row of queryAll(sheet, ".clause-untouched")) row.classList.remove("clause-untouched");
  for (const note of queryAll(sheet, "[data-untouched]")) note.remove();
}
