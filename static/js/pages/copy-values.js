/**
 * Values that are copied by hand to another system: "Kopiera" puts one on the clipboard, and its tick is
 * saved without reloading the page.
 */
import { closestTo, query } from "../core/dom.js";

const FEEDBACK_MS = 2000; // how long a button shows its result

/** @param {HTMLElement} button @param {HTMLElement} status */
async function copy(button, status) {
  const label = button.firstElementChild;
  try {
    await navigator.clipboard.writeText(button.dataset.copy);
    label.textContent = "Kopierat";
    status.textContent = `${button.dataset.copy} är kopierat.`;
  } catch {
    // The clipboard needs HTTPS and permission. Without them, select the raw value instead.
    const value = button.closest("li").querySelector(".copy-value");
    value.textContent = button.dataset.copy;
    getSelection().selectAllChildren(value);
    label.textContent = "Ctrl+C";
    status.textContent = "Värdet är markerat. Kopiera det med Ctrl+C.";
  }
  setTimeout(() => {
    label.textContent = "Kopiera";
  }, FEEDBACK_MS);
}

/** Falls back to an ordinary submit on any unexpected result, so that the page shows the reason. */
async function saveTick(/** @type {HTMLFormElement} */ form, /** @type {HTMLElement} */ page) {
  const row = form.closest("li");
  const pressedStateOf = (/** @type {Element | null} */ element) =>
    element?.querySelector("[aria-pressed]")?.getAttribute("aria-pressed");
  const html = await fetch(form.action, { method: "POST", body: new FormData(form) }).then(
    (response) => response.text(),
    () => "",
  );
  const freshPage = new DOMParser().parseFromString(html, "text/html");
  const freshRow = freshPage.getElementById(row.id);
  if (!row.isConnected) return; // pressed twice
  if (!pressedStateOf(freshRow) || pressedStateOf(freshRow) === pressedStateOf(row)) {
    form.submit();
    return;
  }
  const hadFocus = row.contains(document.activeElement);
  row.replaceWith(freshRow);
  if (hadFocus) query(freshRow, "[aria-pressed]").focus();
  query(page, "[data-copied-count]").textContent = query(freshPage, "[data-copied-count]").textContent;
}

/** @param {HTMLElement} page */
export function start(page) {
  const status = Object.assign(document.createElement("p"), { className: "visually-hidden", role: "status" });
  page.append(status);
  page.addEventListener("click", (event) => {
    const button = closestTo(event, "[data-copy]");
    if (button) copy(button, status);
  });
  page.addEventListener("submit", (event) => {
    event.preventDefault();
    saveTick(/** @type {HTMLFormElement} */ (event.target), page);
  });
}
