/**
 * A button sends only its own form. Before it leaves unsaved text in another one behind, the page
 * says so once.
 * @module beside
 */

const SAVED_BY_HAND = "form[method=post]:not([data-autosave])";
const WORDS = "Du har skrivit något på sidan som inte är sparat. Spara det först, eller tryck igen för att gå vidare utan det.";

/** @param {HTMLElement} page */
export function start(page) {
  /** @type {Set<HTMLInputElement | HTMLTextAreaElement>} */
  const typed = new Set();
  const notice = Object.assign(document.createElement("p"), { className: "notice notice-warning", role: "alert", textContent: WORDS });

  page.addEventListener("input", ({ target }) => {
    if (target.matches("textarea, input[type=text]") && target.form?.matches(SAVED_BY_HAND)) typed.add(target);
  });
  page.addEventListener("submit", (event) => {
    const left = [...typed].filter((one) => one.isConnected && one.form !== event.target && one.value !== one.defaultValue);
    if (!left.length) return;
    event.preventDefault();
    event.stopPropagation();
    left.forEach((one) => typed.delete(one));
    event.target.after(notice);
    notice.scrollIntoView({ block: "nearest" });
  }, { capture: true });
}
