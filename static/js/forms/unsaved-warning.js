/**
 * A button submits only its own form. This warns once before unsaved text in another form is lost.
 */
import { closestTo, isInputOrTextarea } from "../core/dom.js";

const MANUAL_FORMS = "form[method=post]:not([data-autosave])";
const WARNING =
  "Du har skrivit något på sidan som inte är sparat. Spara det först, eller tryck igen för att gå vidare utan det.";

/** @param {HTMLElement} page */
export function start(page) {
  /** @type {Set<HTMLInputElement | HTMLTextAreaElement>} */
  const editedFields = new Set();
  const notice = Object.assign(document.createElement("p"), {
    className: "notice notice-warning",
    role: "alert",
    textContent: WARNING,
  });

  page.addEventListener("input", ({ target }) => {
    if (isInputOrTextarea(target) && target.matches("textarea, [type=text]") && target.form?.matches(MANUAL_FORMS))
      editedFields.add(target);
  });
  /** @param {Event} event @param {Element} source the form being submitted, or the header of the row being opened */
  function warn(event, source) {
    const unsavedFields = [...editedFields].filter(
      (field) =>
        field.isConnected &&
        field.form !== source &&
        field.value !== field.defaultValue &&
        !field.closest("[data-persistent]"),
    );
    if (!unsavedFields.length) return;
    event.preventDefault();
    event.stopPropagation();
    for (const field of unsavedFields) editedFields.delete(field);
    source.after(notice);
    notice.scrollIntoView({ block: "nearest" });
  }

  page.addEventListener("submit", (event) => warn(event, closestTo(event, "form")), { capture: true });
  page.addEventListener(
    "click",
    (event) => {
      if (closestTo(event, ".entry-toggle")) warn(event, closestTo(event, ".entry-head"));
    },
    { capture: true },
  );
}
