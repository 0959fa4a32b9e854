/**
 * Keeps what was typed in a form that has a version or running text, but no autosave, for Back and Forward.
 *
 * The browser's own memory of fields is turned off in such forms, because it would put old values beside the newest
 * version, and saving them would undo other changes without a conflict. Here the version comes back with the values.
 * The browser also forgets hidden fields, which hold the look of running text.
 */
import { readValues, restore } from "../autosave/restore-draft.js";
import { isInputOrTextarea, queryAll } from "../core/dom.js";
import { cameFromHistory, isStale } from "../core/page-cache.js";

const DEBOUNCE_MS = 400; // browsers limit how often the history may be changed

/** @param {HTMLFormElement} form */
export function start(form) {
  const place = [...document.forms].indexOf(form);
  const key = `form:${document.body.dataset.person ?? ""}:${form.getAttribute("action")}:${place}`;
  const remembered = history.state?.[key];
  let hasText = false;
  let timer = 0;

  const remember = (/** @type {object | undefined} */ values) =>
    history.replaceState({ ...history.state, [key]: values }, "");
  const rememberNow = () => {
    clearTimeout(timer);
    if (hasText && form.isConnected && !isStale) remember(readValues(form));
  };

  if (remembered && cameFromHistory) {
    restore(form, remembered);
    for (const field of queryAll(form, "details textarea", HTMLTextAreaElement))
      if (field.value !== field.defaultValue) field.closest("details").open = true;
    hasText = true;
  } else if (remembered) remember(undefined); // a reload shows what is stored
  form.addEventListener("input", ({ target }) => {
    hasText ||= isInputOrTextarea(target) && target.matches("textarea, [type=text]");
    clearTimeout(timer);
    timer = setTimeout(rememberNow, DEBOUNCE_MS);
  });
  for (const name of ["focusout", "submit"]) form.addEventListener(name, rememberNow);
}
