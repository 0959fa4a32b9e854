/**
 * What a form does when the server has answered autosave: new hidden values, the address of what has
 * just been made, and beside each field that could not be saved why.
 * @module answered
 */

/** @typedef {{name: string, label: string, text: string}} Wrong */
/** @typedef {{saved_at: string, version?: number | string, hidden?: Record<string, string>, told?: Record<string, string>, parts?: Record<string, string>, regions?: Record<string, string>, address?: string, wrong?: Wrong[]}} Saved */

/**
 * Takes over what the next save builds on, and the sums that the server has counted.
 * @param {HTMLFormElement} form
 * @param {Saved} saved
 */
export function applySaveResponse(form, saved) {
  for (const [name, value] of Object.entries(saved.hidden ?? {})) form.elements[name].value = value;
  if (form.elements.version && saved.version !== undefined) form.elements.version.value = String(saved.version);
  for (const element of saved.told ? form.querySelectorAll("[data-told]") : []) {
    const text = saved.told[element.dataset.told] ?? "";
    if (element.textContent !== text) element.textContent = text; // or a screen reader says it again
  }
  for (const part of saved.parts ? form.querySelectorAll("[data-part]") : []) part.innerHTML = saved.parts[part.dataset.part];
  for (const [id, html] of Object.entries(saved.regions ?? {})) {
    const region = document.getElementById(id);
    if (region && !region.contains(document.activeElement)) region.innerHTML = html;
  }
  for (const element of document.querySelectorAll("[data-when-saved]")) element.textContent = element.dataset.whenSaved;
  if (!saved.address || new URL(form.action).pathname === saved.address) return;
  form.action = saved.address;
  form.elements.copy?.remove(); // the next new one begins empty
  history.replaceState(null, "", saved.address);
}

/**
 * Says beside each field what is wrong with it, and nothing beside the others.
 * @param {HTMLFormElement} form
 * @param {Wrong[]} errors
 * @returns {string} the same in one line; empty when nothing is wrong
 */
export function showFieldErrors(form, errors) {
  for (const oldNote of form.querySelectorAll("[data-not-saved]")) {
    oldNote.parentElement.classList.remove("field-wrong");
    oldNote.remove();
  }
  for (const { name, text } of errors) {
    const field = [form.elements[name]].flatMap((control) => (control instanceof RadioNodeList ? [...control] : control))[0];
    const note = document.createElement("p");
    note.className = "field-error";
    note.dataset.notSaved = "";
    note.textContent = `Inte sparat: ${text}`;
    const anchor = field?.closest(".with-unit, .with-button, .choices") ?? field;
    anchor?.before(note);
    note.parentElement?.classList.add("field-wrong");
  }
  return errors.map(({ label, text }) => `${label}: ${text}`).join(" ");
}
