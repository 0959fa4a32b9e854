/**
 * Stores a draft of a form's texts on the device until the server has responded, and offers to restore it
 * when the page is reopened. Drafts are stored per person, so the next user of the device sees only their
 * own.
 */
import { fieldOf, isInputOrTextarea } from "../core/dom.js";

import { describeLook } from "../editor/plain-text.js";
import { restore, TECHNICAL_FIELDS } from "./restore-draft.js";
import { setSaveStatus } from "./status.js";

/** @typedef {{saved: string, version?: string, seen?: string, to?: string, fields: [string, string][]}} Draft */

/**
 * Returns the storage key prefix for the drafts of a page or record, or for all drafts if none is given.
 * @param {string} [subject]
 */
export const prefixOf = (subject) => (subject ? `klubba:${document.body.dataset.person ?? ""}:${subject}` : "klubba:");

/**
 * Returns the storage key of a form's draft. The form may name it, since one § is edited on several pages.
 * @param {HTMLFormElement} form
 */
const keyOf = (form) => prefixOf(fieldOf(form, "copy")?.value ?? `${new URL(form.action).pathname}:${form.id}`);

function listKeys() {
  try {
    return Object.keys(localStorage);
  } catch {
    return []; // the browser blocks storage
  }
}

/**
 * Returns the keys of all a form's drafts. A draft that has been offered has its time in the key, so that
 * newer typing does not overwrite it.
 * @param {HTMLFormElement} form
 */
const keysOf = (form) =>
  listKeys()
    .filter((key) => key === keyOf(form) || key.startsWith(`${keyOf(form)}#`))
    .sort();

/** @param {HTMLFormElement} form */
export function deleteDraft(form) {
  if (hasDraft(form)) localStorage.removeItem(keyOf(form));
}

/** @param {HTMLFormElement} form */
export const hasDraft = (form) => keysOf(form).length > 0;

/**
 * The texts of the form, without files and technical fields.
 * @param {HTMLFormElement} form
 * @returns {[string, string][]}
 */
function readTextFields(form) {
  return [...new FormData(form)].flatMap(([name, value]) =>
    typeof value === "string" && !TECHNICAL_FIELDS.has(name) ? [[name, value]] : [],
  );
}

/** The server strips these. */
const INVISIBLE_CHARACTERS = /[\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u2064\ufeff]/g;

/**
 * Normalizes texts for comparison, as the server would store them: NFC, no empty fields, and no
 * differences in whitespace or invisible characters.
 * @param {[string, string][]} fields
 */
const normalizeFields = (fields) =>
  JSON.stringify(
    fields
      .map(([name, value]) => [name, name.endsWith("-tree") ? describeLook(value) : value])
      .map(([name, value]) => [
        name,
        value.normalize("NFC").replace(INVISIBLE_CHARACTERS, "").replace(/\s+/g, " ").trim(),
      ])
      .filter(([, value]) => value !== ""),
  );

/**
 * Stores a draft of the form, with the version that it is based on.
 * @param {HTMLFormElement} form
 * @returns {boolean} whether it was stored
 */
export function saveDraft(form) {
  if ("forgotten" in document.documentElement.dataset) return false;
  const [version, seen] = [fieldOf(form, "version")?.value, fieldOf(form, "seen")?.value];
  const submitUrl = "anywhere" in form.dataset ? form.action : undefined; // send-drafts.js may send it from another page
  try {
    localStorage.setItem(
      keyOf(form),
      JSON.stringify({ saved: new Date().toISOString(), version, seen, to: submitUrl, fields: readTextFields(form) }),
    );
    return true;
  } catch {
    return false; // the storage is full or blocked
  }
}

/**
 * Returns whether the user typed in the form before this script loaded.
 * @param {HTMLFormElement} form
 */
export const hasEarlyInput = (form) =>
  [...form.elements]
    .filter(isInputOrTextarea)
    .some((field) => ["text", "textarea"].includes(field.type) && field.value !== field.defaultValue);

/** @param {string} [version] a number, optionally followed by marks for the fields */
const versionNumberOf = (version) => version?.split(" ")[0];

/**
 * Restores a draft whose version is still current, and offers any other draft that differs from the form.
 * @param {HTMLFormElement} form
 */
export function recoverDrafts(form) {
  for (const key of keysOf(form)) {
    /** @type {Draft | null} */
    const draft = JSON.parse(localStorage.getItem(key));
    const isSame = normalizeFields(draft.fields) === normalizeFields(readTextFields(form));
    const isCurrentVersion =
      fieldOf(form, "copy") && versionNumberOf(draft.version) === versionNumberOf(fieldOf(form, "version")?.value);
    if (isSame || !isCurrentVersion || key !== keyOf(form)) localStorage.removeItem(key);
    if (isSame) continue;
    const details = form.closest("details");
    if (details) details.open = true; // so that the restored text is visible
    if (isCurrentVersion) restore(form, draft.fields);
    else offerDraft(form, draft);
  }
}

/**
 * Asks whether to restore a draft. Its version is restored with it, so that someone else's later changes
 * are shown beside it as a conflict.
 * @param {HTMLFormElement} form
 * @param {Draft} draft
 */
function offerDraft(form, draft) {
  const savedAt = new Date(draft.saved).toLocaleString("sv-SE", { dateStyle: "medium", timeStyle: "short" });
  const notice = document.createElement("div");
  const key = `${keyOf(form)}#${draft.saved}`;
  localStorage.setItem(key, JSON.stringify({ ...draft, to: undefined }));
  notice.className = "notice notice-warning";
  notice.setAttribute("role", "status");
  notice.innerHTML =
    '<div class="notice-text"><p></p><p class="buttons"><button type="button" class="button button-secondary">' +
    'Hämta tillbaka texten</button> <button type="button" class="button button-quiet">Ta bort kopian</button></p></div>';
  notice.querySelector("p").textContent = `Det finns text från ${savedAt} som inte hann sparas.`;
  const [restoreButton, removeButton] = notice.querySelectorAll("button");
  restoreButton.addEventListener("click", () => {
    for (const name of ["version", "seen"])
      if (fieldOf(form, name) && draft[name]) fieldOf(form, name).value = draft[name];
    restore(form, draft.fields);
    localStorage.removeItem(key);
    notice.remove();
  });
  removeButton.addEventListener("click", () => {
    localStorage.removeItem(key);
    setSaveStatus(form, "", "saved");
    notice.remove();
  });
  form.before(notice);
  if (!form.isConnected) setSaveStatus(form, "det finns text på den här enheten som inte är sparad.", "failed");
}
