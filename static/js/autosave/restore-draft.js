/**
 * Reads a form's values and puts them back, always together with the version that they were based on. A later change
 * by someone else then leads to the conflict page.
 */
import { fieldOf, isField, query, queryAll } from "../core/dom.js";

/** @typedef {{version?: string, seen?: string, fields: [string, string][]}} Values */

/** Not among the typed values. */
export const TECHNICAL_FIELDS = new Set(["csrf_token", "version", "seen", "do", "copy", "delete_wording"]);
const SECRET_FIELDS = new Set(["password", "code", "assertion"]);

/**
 * @param {HTMLFormElement} form
 * @returns {Values} without files and credentials
 */
export const readValues = (form) => ({
  version: fieldOf(form, "version")?.value,
  seen: fieldOf(form, "seen")?.value,
  fields: [...new FormData(form)].flatMap(([name, value]) =>
    typeof value === "string" && !TECHNICAL_FIELDS.has(name) && !SECRET_FIELDS.has(name) ? [[name, value]] : [],
  ),
});

/**
 * Adds or removes rows (att-satser) to match the draft.
 * @param {HTMLFormElement} form
 * @param {[string, string][]} fields
 */
function fitRows(form, fields) {
  for (const editor of queryAll(form, "[data-clauses]")) {
    const prefix = `${editor.dataset.clauses}-`;
    const indexes = fields
      .filter(([name]) => name.startsWith(prefix))
      .map(([name]) => parseInt(name.slice(prefix.length), 10));
    const rows = query(editor, "[data-rows]").children;
    const rowCount = Math.max(0, ...indexes) + 1;
    // With no row to copy, or only one to remove, the button would submit the form.
    for (let missing = rowCount - rows.length; missing > 0 && rows.length > 0; missing -= 1)
      query(editor, "[data-add]").click();
    for (let surplus = rows.length - rowCount; surplus > 0; surplus -= 1)
      query(rows[rows.length - 1], "[data-act=remove]")?.click();
  }
}

/**
 * Writes the values into the fields that still exist, with as many rows as there were.
 * @param {HTMLFormElement} form
 * @param {Values} values
 */
export function restore(form, values) {
  const { fields } = values;
  for (const name of ["version", "seen"])
    if (fieldOf(form, name) && values[name]) fieldOf(form, name).value = values[name];
  fitRows(form, fields);
  const remaining = fields.slice();
  for (const element of [...form.elements].filter(isField)) {
    if (!element.name || TECHNICAL_FIELDS.has(element.name) || element.type === "file") continue;
    const isChoice = element instanceof HTMLInputElement && ["checkbox", "radio"].includes(element.type);
    const index = remaining.findIndex(
      ([name, value]) => name === element.name && (!isChoice || value === element.value),
    );
    if (isChoice) element.checked = index >= 0;
    else if (index >= 0) element.value = remaining[index][1];
    if (index >= 0) remaining.splice(index, 1);
  }
  form.dispatchEvent(new Event("input", { bubbles: true }));
}
