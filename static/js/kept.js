/**
 * The copy of a form's texts that stays on the device until the server has answered, and the offer
 * to bring it back when the page is opened again. Copies are kept for each person: whoever logs in
 * next on the same device meets none but her or his own.
 * @module kept
 */
import { NEVER_KEPT, restore } from "./restoring.js";
import { say } from "./saying.js";
import { describeLook } from "./words.js";

/** @typedef {{saved: string, version?: string, seen?: string, to?: string, fields: [string, string][]}} Copy */

/**
 * The beginning of the names of the copies of a page or thing; of every copy when none is named.
 * @param {string} [what]
 */
export const prefixOf = (what) => (what ? `klubba:${document.body.dataset.person ?? ""}:${what}` : "klubba:");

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
export const drop = (form) => localStorage.removeItem(keyOf(form));

/** @param {HTMLFormElement} form */
export const hasCopy = (form) => keysOf(form).length > 0;

/**
 * The texts of the form, without files and technical fields.
 * @param {HTMLFormElement} form
 * @returns {[string, string][]}
 */
function texts(form) {
  return [...new FormData(form)].filter(([name, value]) => typeof value === "string" && !NEVER_KEPT.has(name));
}

/** What cannot be seen; the server drops it. */
const UNSEEN = /[\u00ad\u200b-\u200f\u202a-\u202e\u2060-\u2064\ufeff]/g;

/**
 * The texts as the server would keep them: composed letters, no empty fields, and nothing that differs
 * in spaces, line breaks and signs that cannot be seen only.
 * @param {[string, string][]} fields
 */
const trimmed = (fields) => JSON.stringify(
  fields.map(([name, value]) => [name, name.endsWith("-tree") ? describeLook(value) : value])
    .map(([name, value]) => [name, value.normalize("NFC").replace(UNSEEN, "").replace(/\s+/g, " ").trim()])
    .filter(([, value]) => value !== ""),
);

/**
 * Keeps a copy of what is written, with the version that it builds on.
 * @param {HTMLFormElement} form
 */
export function keep(form) {
  if ("forgotten" in document.documentElement.dataset) return;
  const [version, seen] = [form.elements.version?.value, form.elements.seen?.value];
  const to = "anywhere" in form.dataset ? form.action : undefined; // unsent.js may send it from another page
  try {
    localStorage.setItem(keyOf(form), JSON.stringify({ saved: new Date().toISOString(), version, seen, to, fields: texts(form) }));
  } catch { /* private mode or full: the server copy is all there is */ }
}

/**
 * Says whether somebody wrote in the form before its script had come.
 * @param {HTMLFormElement} form
 */
export const written = (form) => [...form.elements].some((field) => (field instanceof HTMLTextAreaElement
  ? field.value !== field.defaultValue
  : field.type === "text" && field.value !== field.defaultValue));

/** @param {string} [version] its number comes first, then may come marks of the fields */
const numberOf = (version) => version?.split(" ")[0];

/**
 * Puts a copy back that nobody has written over since; asks about any other that differs.
 * @param {HTMLFormElement} form
 */
export function offer(form) {
  for (const key of keysOf(form)) {
    /** @type {Copy | null} */
    const copy = JSON.parse(localStorage.getItem(key));
    const same = trimmed(copy.fields) === trimmed(texts(form));
    const untouched = form.elements.copy && numberOf(copy.version) === numberOf(form.elements.version?.value);
    if (same || !untouched || key !== keyOf(form)) localStorage.removeItem(key);
    if (same) continue;
    const folded = form.closest("details");
    if (folded) folded.open = true; // what comes back is seen
    if (untouched) restore(form, copy.fields);
    else ask(form, copy);
  }
}

/**
 * Asks whether a copy is to come back. It comes with the version that it was written on, so that
 * what somebody else has written meanwhile is shown beside it.
 * @param {HTMLFormElement} form
 * @param {Copy} copy
 */
function ask(form, copy) {
  const when = new Date(copy.saved).toLocaleString("sv-SE", { dateStyle: "medium", timeStyle: "short" });
  const notice = document.createElement("div");
  const key = `${keyOf(form)}#${copy.saved}`;
  localStorage.setItem(key, JSON.stringify({ ...copy, to: undefined }));
  notice.className = "notice notice-warning";
  notice.setAttribute("role", "status");
  notice.innerHTML = '<div class="notice-text"><p></p><p class="buttons"><button type="button" class="button button-secondary">'
    + 'Hämta tillbaka texten</button> <button type="button" class="button button-quiet">Ta bort kopian</button></p></div>';
  notice.querySelector("p").textContent = `Det finns text från ${when} som inte hann sparas.`;
  const [back, remove] = notice.querySelectorAll("button");
  back.addEventListener("click", () => {
    for (const name of ["version", "seen"]) if (form.elements[name] && copy[name]) form.elements[name].value = copy[name];
    restore(form, copy.fields);
    localStorage.removeItem(key);
    notice.remove();
  });
  remove.addEventListener("click", () => { localStorage.removeItem(key); say(form, "", "saved"); notice.remove(); });
  form.before(notice);
  if (!form.isConnected) say(form, "det finns text på den här enheten som inte är sparad.", "failed");
}
