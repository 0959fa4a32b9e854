/**
 * Stores a draft of a form's texts on the device until the server has responded, and offers to restore it
 * when the page is reopened. Drafts are stored per person, so the next user of the device sees only their
 * own.
 */
import { fieldOf, isInputOrTextarea } from "../core/dom.js";

import { isStale } from "../core/page-cache.js";
import { describeLook } from "../editor/plain-text.js";
import { readValues, restore } from "./restore-draft.js";
import { setSaveStatus } from "./status.js";

/**
 * `writer` is the page load that stored it; drafts of earlier releases have none. `refused` names the fields that the
 * server has answered that it would not save. `page` is the title and address of the page that it was written on.
 * @typedef {{saved: string, to?: string, writer?: string, refused?: string[], page?: [string, string]}} DraftFacts
 * @typedef {import("./restore-draft.js").Values & DraftFacts} Draft
 */
/** @typedef {{key: string, subject: string, isOwn: boolean, draft: Draft}} StoredDraft */

export const DRAFTS_CHANGED = "klubba:drafts-changed";
/** Sent on a form when the server has saved every field as it now reads. */
export const ALL_SAVED = "klubba:all-saved";

/** Two tabs may write the same row, and neither may replace or delete the other's draft. */
const WRITER = crypto.getRandomValues(new Uint32Array(2)).join("-");
const LAST_WRITER_KEY = "klubba-writer"; // in the tab's own storage, for the conflict page that follows

/** A draft that has been set aside has its time in the key, so that newer typing does not overwrite it. */
const KEY = /^klubba:(\d*):([^#]+)(#.*)?$/;

/**
 * Returns the storage key prefix for the drafts of a page or record, or for all drafts if none is given.
 * @param {string} [subject]
 */
export const prefixOf = (subject) => (subject ? `klubba:${document.body.dataset.person ?? ""}:${subject}` : "klubba:");

/**
 * Returns what a form's drafts are stored under. The form may name it, since one § is edited on several pages.
 * @param {HTMLFormElement} form
 * @param {string} pageUrl of the page that the form is from
 */
export const subjectOf = (form, pageUrl = location.href) =>
  fieldOf(form, "copy")?.value ?? `${new URL(form.getAttribute("action") ?? "", pageUrl).pathname}:${form.id}`;

/** @param {HTMLFormElement} form */
const keyOf = (form) => prefixOf(subjectOf(form));

/**
 * @param {StoredDraft} stored
 * @param {string} name the value of a form's field "copy", or the path of its action
 */
export const isDraftOf = ({ subject }, name) => subject === name || subject.startsWith(`${name}:`);

/** @returns {StoredDraft[]} everybody's drafts on this device */
export function listDrafts() {
  let keys;
  try {
    keys = Object.keys(localStorage).sort();
  } catch {
    return []; // the browser blocks storage
  }
  return keys.flatMap((key) => {
    const [, person, subject] = key.match(KEY) ?? [];
    const draft = subject && parseDraft(localStorage.getItem(key));
    return draft ? [{ key, subject, isOwn: person === (document.body.dataset.person ?? ""), draft }] : [];
  });
}

/** @returns {StoredDraft[]} those of link-drafts.js, which belong to no login */
export const listLinkDrafts = () =>
  Object.entries(localStorage)
    .filter(([key]) => key.startsWith(`${prefixOf()}link-draft:`))
    .map(([key, text]) => ({ key, subject: "", isOwn: true, draft: JSON.parse(text) }));

/** @param {string} text @returns {Draft | null} null for other things with the same prefix, such as bookmarks */
function parseDraft(text) {
  try {
    const draft = JSON.parse(text);
    return Array.isArray(draft.fields) ? draft : null;
  } catch {
    return null;
  }
}

/** @param {HTMLFormElement} form */
const draftsOf = (form) => listDrafts().filter(({ isOwn, subject }) => isOwn && subject === subjectOf(form));

/** @param {HTMLFormElement} form */
export const hasDraft = (form) => draftsOf(form).length > 0;

/** @param {string} key */
export function removeDraft(key) {
  localStorage.removeItem(key);
  dispatchEvent(new Event(DRAFTS_CHANGED));
}

/**
 * Deletes what this page has stored of a form.
 * @param {HTMLFormElement} form
 */
export function deleteDraft(form) {
  for (const { key, draft } of draftsOf(form)) if (draft.writer === WRITER) removeDraft(key);
}

/**
 * Deletes the draft that this tab stored before it submitted a form.
 * @param {string} name as for isDraftOf
 */
export function deleteSubmittedDraft(name) {
  for (const stored of listDrafts().filter((other) => other.isOwn && isDraftOf(other, name))) {
    const { writer } = stored.draft;
    if (writer ? writer === sessionStorage.getItem(LAST_WRITER_KEY) : !stored.key.includes("#"))
      removeDraft(stored.key);
  }
}

/**
 * Moves a draft to a key of its own, where it is neither overwritten nor sent from other pages.
 * @param {StoredDraft} stored
 * @returns {string} the new key
 */
function setAside({ key, subject, draft }) {
  const newKey = `${prefixOf(subject)}#${draft.saved}`;
  const writer = draft.writer === WRITER ? undefined : draft.writer; // this page's next save does not cover it
  localStorage.removeItem(key);
  try {
    localStorage.setItem(newKey, JSON.stringify({ ...draft, to: undefined, writer }));
    return newKey;
  } catch {
    localStorage.setItem(key, JSON.stringify(draft)); // no room for the longer key
    return key;
  }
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

/** @param {Draft} draft @param {HTMLFormElement} form */
export const isSameAs = (draft, form) => normalizeFields(draft.fields) === normalizeFields(readValues(form).fields);

/**
 * Stores a draft of the form, with the version that it is based on.
 * @param {HTMLFormElement} form
 * @param {string[]} [refused]
 * @returns {boolean} whether it was stored
 */
export function saveDraft(form, refused) {
  if (isStale || "forgotten" in document.documentElement.dataset) return false;
  const submitUrl = "anywhere" in form.dataset ? form.action : undefined; // send-drafts.js may send it from another page
  const page = [document.title.split(" – ")[0], location.href];
  const draft = { saved: new Date().toISOString(), ...readValues(form), to: submitUrl, writer: WRITER, refused, page };
  try {
    const earlier = draftsOf(form);
    const foreign = earlier.find((stored) => stored.key === keyOf(form) && stored.draft.writer !== WRITER);
    if (foreign) setAside(foreign);
    localStorage.setItem(keyOf(form), JSON.stringify(draft));
    for (const { key } of earlier.filter((stored) => stored.draft.writer === WRITER))
      if (key !== keyOf(form)) localStorage.removeItem(key);
    sessionStorage.setItem(LAST_WRITER_KEY, WRITER);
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
 * Restores one draft whose version is still current, and offers any other draft that differs from the form.
 * @param {HTMLFormElement} form
 * @param {boolean} isUntouched false if the user has typed, which a draft must not replace unasked
 */
export function recoverDrafts(form, isUntouched = true) {
  const drafts = draftsOf(form);
  const unsent = drafts.filter(({ draft }) => !isSameAs(draft, form));
  for (const { key } of drafts.filter((stored) => !unsent.includes(stored))) removeDraft(key);
  if (!unsent.length) return;
  form.closest("details")?.setAttribute("open", ""); // so that the restored text is visible
  const version = versionNumberOf(fieldOf(form, "version")?.value);
  const current =
    isUntouched && fieldOf(form, "copy") && unsent.find(({ draft }) => versionNumberOf(draft.version) === version);
  for (const stored of unsent) if (stored !== current) offerDraft(form, stored);
  if (current) takeOver(form, current.key, current.draft);
}

/**
 * Puts a draft into its form, where it is this page's to save.
 * @param {HTMLFormElement} form
 * @param {string} key
 * @param {Draft} draft
 */
function takeOver(form, key, draft) {
  restore(form, draft);
  localStorage.removeItem(key);
  saveDraft(form);
}

/**
 * Returns a field's value for comparison, without the spaces and the unit that the server rewrites in an amount.
 * @param {[string, string][]} fields
 * @param {string} name
 */
const comparableValue = (fields, name) =>
  normalizeFields(fields.filter(([other]) => other === name)).replace(/(?<=\d) ?kr(?=")|(?<=\d) (?=\d)/g, "");

/**
 * Lets a refused one-line value in an offered draft give way to the one that has since been saved in its place.
 * Running text never gives way.
 * @param {HTMLFormElement} form
 * @param {Draft} draft
 * @param {[string, string][]} loaded the form's fields when the draft was offered
 * @returns {boolean} whether the draft still holds anything that has not been saved
 */
function takeCorrections(form, draft, loaded) {
  const saved = readValues(form).fields;
  const isAsSaved = (/** @type {string} */ name, /** @type {[string, string][]} */ other) =>
    comparableValue(saved, name) === comparableValue(other, name);
  draft.fields = draft.fields.map(([name, value]) => {
    const field = fieldOf(form, name);
    const isRefusedLine = draft.refused.includes(name) && field instanceof HTMLInputElement && field.type === "text";
    return [name, isRefusedLine && !isAsSaved(name, loaded) ? field.value : value];
  });
  return draft.fields.some(
    ([name]) =>
      !name.endsWith("-version") &&
      !isAsSaved(name, draft.fields) &&
      comparableValue(draft.fields, name) !== comparableValue(loaded, name),
  );
}

/** @param {string} key @param {[string, string][]} fields */
function replaceFields(key, fields) {
  try {
    const stored = parseDraft(localStorage.getItem(key));
    if (stored) localStorage.setItem(key, JSON.stringify({ ...stored, fields }));
  } catch {
    // the storage is full, and keeps the draft as it was
  }
}

/**
 * Asks whether to restore a draft.
 * @param {HTMLFormElement} form
 * @param {StoredDraft} stored
 */
function offerDraft(form, stored) {
  const { draft } = stored;
  const savedAt = new Date(draft.saved).toLocaleString("sv-SE", { dateStyle: "medium", timeStyle: "short" });
  const notice = document.createElement("div");
  const key = setAside(stored);
  notice.className = "notice notice-warning";
  notice.setAttribute("role", "status");
  notice.innerHTML =
    '<div class="notice-text"><p></p><p class="buttons"><button type="button" class="button button-secondary">' +
    'Hämta tillbaka texten</button> <button type="button" class="button button-quiet">Ta bort kopian</button></p></div>';
  notice.querySelector("p").textContent = `Det finns text från ${savedAt} som inte hann sparas.`;
  const [restoreButton, removeButton] = notice.querySelectorAll("button");
  restoreButton.addEventListener("click", () => {
    takeOver(form, key, draft);
    notice.remove();
  });
  removeButton.addEventListener("click", () => {
    removeDraft(key);
    setSaveStatus(form, "", "saved");
    notice.remove();
  });
  const loaded = readValues(form).fields;
  form.addEventListener(ALL_SAVED, () => {
    if (!draft.refused || !notice.isConnected) return;
    if (takeCorrections(form, draft, loaded)) return replaceFields(key, draft.fields);
    notice.remove();
    return removeDraft(key);
  });
  form.before(notice);
  if (!form.isConnected) setSaveStatus(form, "det finns text på den här enheten som inte är sparad.", "failed");
}
