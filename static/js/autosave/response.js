/**
 * Updates a form from the autosave response: new hidden values, the URL of a newly created record, and an
 * error message beside each field that could not be saved.
 */
import { fieldOf, query, queryAll } from "../core/dom.js";

/** @typedef {{name: string, label: string, text: string}} FieldError */
/** @typedef {{saved_at: string, version?: number | string, hidden?: Record<string, string>, told?: Record<string, string>, parts?: Record<string, string>, regions?: Record<string, string>, wordings?: string, address?: string, wrong?: FieldError[]}} Saved */

/**
 * Applies the hidden values that the next save needs, and the sums that the server computed.
 * @param {HTMLFormElement} form
 * @param {Saved} saved
 */
export function applySaveResponse(form, saved) {
  for (const [name, value] of Object.entries(saved.hidden ?? {})) fieldOf(form, name).value = value;
  if (fieldOf(form, "version") && saved.version !== undefined) fieldOf(form, "version").value = String(saved.version);
  for (const element of saved.told ? queryAll(form, "[data-live-text]") : []) {
    const text = saved.told[element.dataset.liveText] ?? "";
    if (element.textContent !== text) element.textContent = text; // otherwise a screen reader repeats it
  }
  for (const part of saved.parts ? queryAll(form, "[data-part]") : []) part.innerHTML = saved.parts[part.dataset.part];
  for (const [id, html] of Object.entries(saved.regions ?? {})) {
    const region = document.getElementById(id);
    if (region && !region.contains(document.activeElement)) region.innerHTML = html;
  }
  if (saved.wordings !== undefined) showWordings(form, saved.wordings);
  for (const element of queryAll(document, "[data-when-saved]")) element.textContent = element.dataset.whenSaved;
  if (!saved.address || new URL(form.action).pathname === saved.address) return;
  form.action = saved.address;
  fieldOf(form, "copy")?.remove(); // so that the form for the next new record starts empty
  history.replaceState(null, "", saved.address);
}

/** @param {HTMLFormElement} form @param {string} html */
function showWordings(form, html) {
  const wordings = query(form, "[data-wordings]");
  if (!wordings) return;
  const [wasOpen, hadFocus] = [query(wordings, "details[open]"), wordings.contains(document.activeElement)];
  wordings.innerHTML = html;
  if (wasOpen) query(wordings, "details")?.setAttribute("open", "");
  if (hadFocus) query(wordings, "summary")?.focus();
}

/**
 * Shows each error beside its field, and clears earlier errors.
 * @param {HTMLFormElement} form
 * @param {FieldError[]} errors
 * @returns {string} all errors on one line; empty if there are none
 */
export function showFieldErrors(form, errors) {
  for (const oldNote of queryAll(form, "[data-not-saved]")) {
    oldNote.parentElement.classList.remove("field-invalid");
    oldNote.remove();
  }
  for (const { name, text } of errors) {
    const field = [fieldOf(form, name)].flatMap((control) =>
      control instanceof RadioNodeList ? [...control] : control,
    )[0];
    const note = document.createElement("p");
    note.className = "field-error";
    note.dataset.notSaved = "";
    note.textContent = `Inte sparat: ${text}`;
    const anchor = field?.closest(".with-unit, .with-button, .choices") ?? field;
    anchor?.before(note);
    note.parentElement?.classList.add("field-invalid");
  }
  return errors.map(({ label, text }) => `${label}: ${text}`).join(" ");
}
