/**
 * Restores a draft into its form, with as many rows as the draft had.
 */

/** Never stored in a draft or restored from one: their current values apply. */
export const TECHNICAL_FIELDS = new Set(["csrf_token", "version", "seen", "do", "copy"]);

/**
 * Adds or removes rows (att-satser) to match the draft.
 * @param {HTMLFormElement} form
 * @param {[string, string][]} fields
 */
function fitRows(form, fields) {
  for (const editor of form.querySelectorAll("[data-clauses]")) {
    const prefix = `${editor.dataset.clauses}-`;
    const indexes = fields
      .filter(([name]) => name.startsWith(prefix))
      .map(([name]) => parseInt(name.slice(prefix.length), 10));
    const rows = editor.querySelector("[data-rows]").children;
    const rowCount = Math.max(0, ...indexes) + 1;
    // With no row to copy, or only one to remove, the button would submit the form.
    for (let missing = rowCount - rows.length; missing > 0 && rows.length > 0; missing -= 1)
      editor.querySelector("[data-add]").click();
    for (let surplus = rows.length - rowCount; surplus > 0; surplus -= 1)
      rows[rows.length - 1].querySelector("[data-act=remove]")?.click();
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
  for (const element of form.elements) {
    if (!element.name || TECHNICAL_FIELDS.has(element.name) || element.type === "file") continue;
    const index = remaining.findIndex(
      ([name, value]) =>
        name === element.name && (!["checkbox", "radio"].includes(element.type) || value === element.value),
    );
    if (["checkbox", "radio"].includes(element.type)) element.checked = index >= 0;
    else if (index >= 0) element.value = remaining[index][1];
    if (index >= 0) remaining.splice(index, 1);
  }
  form.dispatchEvent(new Event("input", { bubbles: true }));
}
