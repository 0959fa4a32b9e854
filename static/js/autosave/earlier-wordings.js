/**
 * Brings back a text that a save replaced. It only fills in the field, so the text is saved as typing is: with the
 * form's version, and keeping what it replaces in turn.
 */
import { closestTo, fieldOf, query, queryAll } from "../core/dom.js";

/**
 * Returns the field for a text. Rows may have moved since, so a text from a list goes to an empty or a new row.
 * @param {HTMLFormElement} form
 * @param {string} name as in "background" or "goals-2-text"
 */
function findField(form, name) {
  const list = queryAll(form, "[data-clauses]").find(({ dataset }) => name.startsWith(`${dataset.clauses}-`));
  if (!list) return fieldOf(form, name);
  const column = name.slice(list.dataset.clauses.length + 1).replace(/^\d+/, "");
  const findInLastRow = () =>
    fieldOf(form, `${list.dataset.clauses}-${query(list, "[data-rows]").children.length - 1}${column}`);
  const empty = [fieldOf(form, name), findInLastRow()].find((field) => field && !field.value.trim());
  if (empty) return empty;
  if (findInLastRow()) query(list, "[data-add]")?.click();
  return findInLastRow()?.value ? null : findInLastRow();
}

/** @param {HTMLElement} wordings */
export function start(wordings) {
  wordings.addEventListener("click", (event) => {
    const button = closestTo(event, "[data-bring-back]");
    if (!button) return;
    const wording = closestTo(event, "[data-wording]");
    const form = wordings.closest("form");
    const field = findField(form, wording.dataset.wording);
    if (!field) {
      button.replaceWith("Fältet finns inte här. Kopiera texten.");
      return;
    }
    field.value = query(wording, "[data-words]").textContent;
    const tree = fieldOf(form, `${field.name}-tree`);
    if (tree) tree.value = wording.dataset.tree;
    field.dispatchEvent(new Event("input", { bubbles: true }));
    field.closest("details")?.setAttribute("open", "");
    (query(field.closest("running-text") ?? field, "[contenteditable=true]") ?? field).focus();
  });
}
