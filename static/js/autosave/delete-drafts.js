/**
 * Deletes local drafts: all of them on logout, since the computer may be shared, and the user's drafts of
 * one page or record when a conflict between two texts has been resolved.
 */
import { prefixOf } from "./drafts.js";

/** @param {HTMLElement} element a form that is sent, or a link that is followed */
export function start(element) {
  const prefix = prefixOf(element.dataset.forget);
  element.addEventListener(element instanceof HTMLFormElement ? "submit" : "click", () => {
    // Stops the text still in the fields from being stored again while the page unloads.
    document.documentElement.dataset.forgotten = "";
    for (const key of Object.keys(localStorage)) {
      if (key.startsWith(prefix)) localStorage.removeItem(key);
    }
  });
}
