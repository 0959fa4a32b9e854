/**
 * Saves a form after 1.5 s without typing, and when a field loses focus. A draft stays on the device until
 * the server responds, so an expired session or a lost connection loses no text. The response is
 * {"saved_at": "14.02", "version": 7, "wrong": [fields that were not saved]}; 409 means that someone else
 * saved first.
 */
import { fieldOf } from "../core/dom.js";

import { isStale } from "../core/page-cache.js";
import { afterMouseRelease } from "../core/pointer-release.js";
import { ALL_SAVED, deleteDraft, hasEarlyInput, recoverDrafts, saveDraft } from "./drafts.js";
import { applySaveResponse, showFieldErrors } from "./response.js";
import { setSaveStatus } from "./status.js";

const DEBOUNCE_MS = 1500;
const MAX_RETRY_MS = 60_000;
const TIMEOUT_MS = 15_000; // after this the server counts as unreachable
const NOT_STORED = "Texten är inte sparad, inte heller på den här enheten.";
const KEEP_OPEN = `${NOT_STORED} Stäng inte sidan.`;
const RELOAD = "Sparat på den här enheten. Ladda om sidan för att fortsätta.";
const COPY_AND_RELOAD = `${NOT_STORED} Kopiera texten och ladda om sidan.`;

/** @type {WeakMap<HTMLFormElement, (act: string) => Promise<void>>} */
const savers = new WeakMap();

/**
 * Saves a form now. Resolves when the server has responded or could not be reached.
 * @param {HTMLFormElement} form
 * @param {string} action the value of the "do" button that was pressed, if any
 */
export const flush = (form, action = "") => savers.get(form)?.(action) ?? Promise.resolve();

/** @param {HTMLFormElement} form */
export function start(form) {
  let dirty = false;
  let delay = DEBOUNCE_MS;
  let timer = 0;
  let nextAction = ""; // the "do" value to send with the next save
  /** @type {Promise<void> | null} */
  let activeSave = null;
  /** @type {FormData | null} resent unchanged, or the user would conflict with their own save */
  let unansweredBody = null;
  /** @type {{button: HTMLElement | null} | null} a button pressed before everything was saved */
  let pendingSubmit = null;
  let isUnreachable = false; // submitting now would replace the text with the browser's error page

  const scheduleSave = (/** @type {number} */ ms) => {
    clearTimeout(timer);
    timer = setTimeout(save, ms);
  };
  /**
   * @param {"offline" | "failed"} kind
   * @param {string} message shown if the text could be stored on the device
   * @param {string} warning shown if it could not
   */
  const retry = (kind, message, warning) => {
    dirty = true;
    isUnreachable = kind === "offline";
    delay = Math.min(delay * 2, MAX_RETRY_MS);
    if (saveDraft(form)) setSaveStatus(form, message, kind);
    else setSaveStatus(form, warning, "failed");
    scheduleSave(delay);
  };
  /** @param {import("./response.js").Saved} saved @param {FormData} body what was sent */
  const onSaved = (saved, body) => {
    if (isStale) return undefined; // the draft may be newer than this answer
    [delay, isUnreachable] = [DEBOUNCE_MS, false];
    deleteDraft(form);
    // A draft that was restored meanwhile has brought its own version, and must keep it.
    const hasSameBase = (fieldOf(form, "version")?.value ?? null) === body.get("version");
    applySaveResponse(form, hasSameBase ? saved : { ...saved, version: undefined, hidden: undefined });
    if (dirty) return saveDraft(form);
    const errorText = showFieldErrors(form, saved.wrong ?? []);
    if (!errorText) {
      form.dispatchEvent(new Event(ALL_SAVED));
      return setSaveStatus(form, `Sparat kl. ${saved.saved_at}`, "saved");
    }
    const refused = saved.wrong.map(({ name }) => name);
    saveDraft(form, refused);
    return setSaveStatus(form, `Sparat kl. ${saved.saved_at}, men inte ${errorText}`, "failed");
  };
  const onConflict = () => {
    pendingSubmit = null;
    if (isStale) return undefined; // its draft is offered after the reload
    if (form.isConnected) return form.submit(); // the server shows both texts
    return setSaveStatus(form, "någon annan har också skrivit. Gå dit och jämför texterna.", "failed");
  };

  /** @param {Response} response @param {FormData} body */
  async function handleResponse(response, body) {
    if (response.ok) return onSaved(await response.json(), body);
    if (response.status === 409) return onConflict();
    if (response.status === 401 || response.status === 400) {
      const { sentence } = await response.json().catch(() => ({})); // given if the page is of another release
      if (sentence) return retry("failed", `${sentence} ${RELOAD}`, `${sentence} ${COPY_AND_RELOAD}`);
      return retry(
        "failed",
        "Inloggningen har gått ut. Sparat på den här enheten. Spara för att logga in igen.",
        `Inloggningen har gått ut. ${NOT_STORED} Kopiera texten innan du loggar in igen.`,
      );
    }
    if (response.status >= 500) {
      const { sentence = "Servern svarar inte." } = await response.json().catch(() => ({}));
      return retry("offline", `${sentence} Sparat på den här enheten`, `${sentence} ${KEEP_OPEN}`);
    }
    [delay, isUnreachable] = [DEBOUNCE_MS, false];
    const { wrong = [], sentences = [] } = await response.json().catch(() => ({}));
    if (response.status === 403)
      return setSaveStatus(form, "Inte sparat. Du har inte längre tillgång till sidan.", "failed");
    const reason = showFieldErrors(form, wrong) || sentences.join(" ") || "Spara för att se vad som behöver rättas.";
    return setSaveStatus(form, `Inte sparat ännu. ${reason}`, "failed");
  }

  function buildBody() {
    const body = new FormData(form);
    for (const [name, value] of [...body]) if (value instanceof File) body.delete(name);
    if (nextAction) body.set("do", nextAction);
    return body;
  }

  async function send() {
    saveDraft(form);
    afterMouseRelease().then(() => setSaveStatus(form, "Skickar …", "saving"));
    const body = unansweredBody ?? buildBody();
    if (!unansweredBody) [dirty, nextAction] = [false, ""];
    unansweredBody = null;
    try {
      const headers = { Accept: "application/json" };
      const signal = AbortSignal.timeout(TIMEOUT_MS);
      const response = await afterMouseRelease(fetch(form.action, { method: "POST", body, headers, signal }));
      await handleResponse(response, body);
    } catch {
      unansweredBody = body;
      retry("offline", "Ingen kontakt – sparat på den här enheten", `Ingen kontakt. ${KEEP_OPEN}`);
    }
  }

  function finishSave() {
    activeSave = null;
    const submit = pendingSubmit;
    pendingSubmit = null;
    if (submit && !isUnreachable && !isStale) {
      [dirty, unansweredBody] = [false, null];
      clearTimeout(timer);
      form.requestSubmit(submit.button);
    } else if (dirty && delay === DEBOUNCE_MS) scheduleSave(DEBOUNCE_MS);
  }

  function save() {
    clearTimeout(timer);
    if (dirty && !isStale) activeSave ??= send().finally(finishSave);
    return activeSave ?? Promise.resolve();
  }

  savers.set(form, async (action) => {
    if (activeSave) await activeSave;
    if (action) [dirty, nextAction] = [true, action];
    return save();
  });
  const onInput = () => {
    dirty = true;
    form.toggleAttribute("data-unsaved", true);
    scheduleSave(delay);
  };
  form.addEventListener("input", onInput);
  form.addEventListener("focusout", () => save());
  form.addEventListener("submit", (event) => {
    if (!dirty && !activeSave && navigator.onLine) return; // everything is saved
    event.preventDefault();
    if (!activeSave) dirty = true; // a save in progress has already stored its draft
    pendingSubmit = { button: event.submitter };
    save();
  });
  addEventListener("online", () => {
    delay = DEBOUNCE_MS;
    save();
  });
  addEventListener("pagehide", () => {
    if (dirty) saveDraft(form);
  });
  const isTypedIn = Boolean(fieldOf(form, "copy")) && hasEarlyInput(form);
  recoverDrafts(form, !isTypedIn);
  if (isTypedIn) onInput();
  form.toggleAttribute("data-autosaving", true); // styles may now hide its save button
}
