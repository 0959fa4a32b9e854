/**
 * Deletes what the device keeps: everything on logout, since the computer may be shared, and the draft that a conflict
 * page shows when the user has chosen between the two texts. A logout first waits until no draft is left.
 */
import { deleteSubmittedDraft, prefixOf } from "./drafts.js";
import { holdLogout } from "./unsent-drafts.js";

/** @param {HTMLElement} element a form that is sent, or a link that is followed */
export function start(element) {
  if (element instanceof HTMLFormElement && element.closest(".user-menu"))
    element.addEventListener("submit", (event) => holdLogout(event, element), { capture: true });
  element.addEventListener(element instanceof HTMLFormElement ? "submit" : "click", () => {
    // Stops the text still in the fields from being stored again while the page unloads.
    document.documentElement.dataset.forgotten = "";
    if (element.dataset.forget) return deleteSubmittedDraft(element.dataset.forget.replace(/:$/, ""));
    for (const key of Object.keys(localStorage)) {
      if (key.startsWith(prefixOf())) localStorage.removeItem(key);
    }
  });
}
