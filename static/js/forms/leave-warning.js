/**
 * Asks before a page is left with text that exists nowhere else. The page answers a POST, so Back cannot return to it.
 */
import { askBeforeLeaving } from "../core/leaving.js";

const QUESTION = "Du har skrivit text som inte är sparad. Vill du lämna sidan utan den?";

/** @param {HTMLFormElement} form */
export function start(form) {
  let isEdited = false;
  form.addEventListener("input", () => {
    isEdited = true;
  });
  askBeforeLeaving(() => (isEdited && form.isConnected ? QUESTION : ""));
}
