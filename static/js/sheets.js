/**
 * The §§ of meeting mode as parts of a page: each is an element with a form, made from what the server
 * gives, one of them shown at a time.
 * @module sheets
 */

/**
 * What is written in a §; one that is frozen by itself only has a form to go on with.
 * @param {HTMLElement} sheet
 */
export const formOf = (sheet) => autosaveFormOf(sheet) ?? sheet.querySelector("form");

/** @param {HTMLElement} sheet */
const autosaveFormOf = (sheet) => sheet.querySelector("form[data-autosave]");

/** @param {HTMLElement} sheet */
const versionOf = (sheet) => parseInt(formOf(sheet).elements.version.value, 10);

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
 * Puts what the server gave in place of a §, when somebody else has written in it; otherwise only
 * what stands beside the text, so that nothing happens where one writes.
 * @param {HTMLElement} old
 * @param {HTMLElement} fresh
 * @returns {HTMLElement} the one that holds now
 */
export function refreshSheet(old, fresh) {
  const hasFrozenChanged = !autosaveFormOf(fresh) !== !autosaveFormOf(old);
  if ((hasFrozenChanged || versionOf(fresh) > versionOf(old)) && !formOf(old).hasAttribute("data-unsaved")) {
    old.replaceWith(fresh);
    return fresh;
  }
  for (const part of old.querySelectorAll("[data-room-beside]")) {
    const freshPart = fresh.querySelector(`[data-room-beside="${part.dataset.roomBeside}"]`);
    if (freshPart && !part.contains(document.activeElement)) part.replaceWith(freshPart);
  }
  return old;
}

/**
 * Somebody has read the decision and goes on: it is no longer only the proposal's.
 * @param {HTMLElement} sheet
 */
export function markAsRead(sheet) {
  sheet.querySelectorAll(".clause-untouched").forEach((row) => row.classList.remove("clause-untouched"));
  sheet.querySelectorAll("[data-untouched]").forEach((note) => note.remove());
}
