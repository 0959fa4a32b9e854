/**
 * Restores a draft into its form, with as many rows as the draft had.
 */
import { isField, query, queryAll } from "../core/dom.js";

/** Never stored in a draft or restored from one: their current values apply. */
export const TECHNICAL_FIELDS = new Set(["csrf_token", "version", "seen", "do", "copy"]);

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
 * Writes the draft's values into the fields that still exist.
 * @param {HTMLFormElement} form
 * @param {[string, string][]} fields
 */
export function restore(form, fields) {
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
