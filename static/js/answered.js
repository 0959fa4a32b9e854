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
 * @param {Saved} answer
 */
export function renew(form, answer) {
  for (const [name, value] of Object.entries(answer.hidden ?? {})) form.elements[name].value = value;
  if (form.elements.version && answer.version !== undefined) form.elements.version.value = String(answer.version);
  for (const place of answer.told ? form.querySelectorAll("[data-told]") : []) {
    const text = answer.told[place.dataset.told] ?? "";
    if (place.textContent !== text) place.textContent = text; // or a screen reader says it again
  }
  for (const part of answer.parts ? form.querySelectorAll("[data-part]") : []) part.innerHTML = answer.parts[part.dataset.part];
  for (const [id, html] of Object.entries(answer.regions ?? {})) {
    const region = document.getElementById(id);
    if (region && !region.contains(document.activeElement)) region.innerHTML = html;
  }
  for (const old of document.querySelectorAll("[data-when-saved]")) old.textContent = old.dataset.whenSaved;
  if (!answer.address || new URL(form.action).pathname === answer.address) return;
  form.action = answer.address;
  form.elements.copy?.remove(); // the next new one begins empty
  history.replaceState(null, "", answer.address);
}

/**
 * Says beside each field what is wrong with it, and nothing beside the others.
 * @param {HTMLFormElement} form
 * @param {Wrong[]} wrong
 * @returns {string} the same in one line; empty when nothing is wrong
 */
export function point(form, wrong) {
  for (const old of form.querySelectorAll("[data-not-saved]")) {
    old.parentElement.classList.remove("field-wrong");
    old.remove();
  }
  for (const { name, text } of wrong) {
    const field = [form.elements[name]].flatMap((found) => (found instanceof RadioNodeList ? [...found] : found))[0];
    const note = document.createElement("p");
    note.className = "field-error";
    note.dataset.notSaved = "";
    note.textContent = `Inte sparat: ${text}`;
    const beside = field?.closest(".with-unit, .with-button, .choices") ?? field;
    beside?.before(note);
    note.parentElement?.classList.add("field-wrong");
  }
  return wrong.map(({ label, text }) => `${label}: ${text}`).join(" ");
}
