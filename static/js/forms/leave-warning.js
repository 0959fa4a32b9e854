/**
 * Asks before a page is left with text that exists nowhere else. The page answers a POST, so Back cannot return to it.
 */

/** @param {HTMLFormElement} form */
export function start(form) {
  let isEdited = false;
  form.addEventListener("input", () => {
    isEdited = true;
  });
  // Either answer to the page's question is a choice, and not a slip.
  for (const name of ["submit", "click"])
    form.addEventListener(name, ({ type, target }) => {
      if (type === "submit" || (target instanceof Element && target.closest("[form], a[data-forget]")))
        isEdited = false;
    });
  addEventListener("beforeunload", (event) => {
    if (isEdited) event.preventDefault();
  });
}
