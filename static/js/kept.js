/**
 * The copy of a form's texts that stays on the device until the server has answered, and the offer
 * to bring it back when the page is opened again. Copies are kept for each person: whoever logs in
 * next on the same device meets none but her or his own.
 * @module kept
 */
import { restore, TECHNICAL_FIELDS } from "./restoring.js";
import { setSaveStatus } from "./saying.js";
import { describeLook } from "./words.js";

/** @typedef {{saved: string, version?: string, seen?: string, to?: string, fields: [string, string][]}} Copy */

/**
 * The beginning of the names of the copies of a page or thing; of every copy when none is named.
 * @param {string} [subject]
 */
export const prefixOf = (subject) => (subject ? `klubba:${document.body.dataset.person ?? ""}:${subject}` : "klubba:");

/**
 * The name of a form's copy: what the form itself says, since one § is written on several pages.
 * @param {HTMLFormElement} form
 */
const keyOf = (form) => prefixOf(form.elements.copy?.value ?? `${new URL(form.action).pathname}:${form.id}`);

/**
 * The names of a form's copies: those that somebody has been asked about have their time in the name,
 * so that what is written meanwhile does not take their place.
 * @param {HTMLFormElement} form
 */
const keysOf = (form) => Object.keys(localStorage)
  .filter((key) => key === keyOf(form) || key.startsWith(`${keyOf(form)}#`)).sort();

/** @param {HTMLFormElement} form */
export const deleteDraft = (form) => localStorage.removeItem(keyOf(form));

/** @param {HTMLFormElement} form */
export const hasDraft = (form) => keysOf(form).length > 0;

/**
 * The texts of the form, without files and technical fields.
 * @param {HTMLFormElement} form
 * @returns {[string, string][]}
 */
function readTextFields(form) {
  return [...new FormData(form)].filter(([name, value]) => typeof value === "string" && !TECHNICAL_FIELDS.has(name));
}

/** What cannot be seen; the server drops it. */
const INVISIBLE_CHARACTERS = /[\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u2064\ufeff]/g;

/**
 * The texts as the server would keep them: composed letters, no empty fields, and nothing that differs
 * in spaces, line breaks and signs that cannot be seen only.
 * @param {[string, string][]} fields
 */
const normalizeFields = (fields) => JSON.stringify(
  fields.map(([name, value]) => [name, name.endsWith("-tree") ? describeLook(value) : value])
    .map(([name, value]) => [name, value.normalize("NFC").replace(INVISIBLE_CHARACTERS, "").replace(/\s+/g, " ").trim()])
    .filter(([, value]) => value !== ""),
);

/**
 * Keeps a copy of what is written, with the version that it builds on.
 * @param {HTMLFormElement} form
 */
export function saveDraft(form) {
  if ("forgotten" in document.documentElement.dataset) return;
  const [version, seen] = [form.elements.version?.value, form.elements.seen?.value];
  const submitUrl = "anywhere" in form.dataset ? form.action : undefined; // unsent.js may send it from another page
  try {
    localStorage.setItem(keyOf(form), JSON.stringify({ saved: new Date().toISOString(), version, seen, to: submitUrl, fields: readTextFields(form) }));
  } catch { /* private mode or full: the server copy is all there is */ }
}

/**
 * Says whether somebody wrote in the form before its script had come.
 * @param {HTMLFormElement} form
 */
export const hasEarlyInput = (form) => [...form.elements].some((field) => (field instanceof HTMLTextAreaElement
  ? field.value !== field.defaultValue
  : field.type === "text" && field.value !== field.defaultValue));

/** @param {string} [version] its number comes first, then may come marks of the fields */
const versionNumberOf = (version) => version?.split(" ")[0];

/**
 * Puts a copy back that nobody has written over since; asks about any other that differs.
 * @param {HTMLFormElement} form
 */
export function recoverDrafts(form) {
  for (const key of keysOf(form)) {
    /** @type {Copy | null} */
    const draft = JSON.parse(localStorage.getItem(key));
    const isSame = normalizeFields(draft.fields) === normalizeFields(readTextFields(form));
    const isCurrentVersion = form.elements.copy && versionNumberOf(draft.version) === versionNumberOf(form.elements.version?.value);
    if (isSame || !isCurrentVersion || key !== keyOf(form)) localStorage.removeItem(key);
    if (isSame) continue;
    const details = form.closest("details");
    if (details) details.open = true; // what comes back is seen
    if (isCurrentVersion) restore(form, draft.fields);
    else offerDraft(form, draft);
  }
}

/**
 * Asks whether a copy is to come back. It comes with the version that it was written on, so that
 * what somebody else has written meanwhile is shown beside it.
 * @param {HTMLFormElement} form
 * @param {Copy} draft
 */
function offerDraft(form, draft) {
  const savedAt = new Date(draft.saved).toLocaleString("sv-SE", { dateStyle: "medium", timeStyle: "short" });
  const notice = document.createElement("div");
  const key = `${keyOf(form)}#${draft.saved}`;
  localStorage.setItem(key, JSON.stringify({ ...draft, to: undefined }));
  notice.className = "notice notice-warning";
  notice.setAttribute("role", "status");
  notice.innerHTML = '<div class="notice-text"><p></p><p class="buttons"><button type="button" class="button button-secondary">'
    + 'Hämta tillbaka texten</button> <button type="button" class="button button-quiet">Ta bort kopian</button></p></div>';
  notice.querySelector("p").textContent = `Det finns text från ${savedAt} som inte hann sparas.`;
  const [restoreButton, removeButton] = notice.querySelectorAll("button");
  restoreButton.addEventListener("click", () => {
    for (const name of ["version", "seen"]) if (form.elements[name] && draft[name]) form.elements[name].value = draft[name];
    restore(form, draft.fields);
    localStorage.removeItem(key);
    notice.remove();
  });
  removeButton.addEventListener("click", () => { localStorage.removeItem(key); setSaveStatus(form, "", "saved"); notice.remove(); });
  form.before(notice);
  if (!form.isConnected) setSaveStatus(form, "det finns text på den här enheten som inte är sparad.", "failed");
}
