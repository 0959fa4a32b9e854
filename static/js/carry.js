/**
 * Values that are carried by hand to another system: "Kopiera" puts one on the clipboard, and its
 * tick is saved without leaving the place on the page.
 * @module carry
 */

const SAID = 2000; // milliseconds that a button says what it did

/** @param {HTMLElement} button @param {HTMLElement} status */
async function copy(button, status) {
  const word = button.firstElementChild;
  try {
    await navigator.clipboard.writeText(button.dataset.copy);
    word.textContent = "Kopierat";
    status.textContent = `${button.dataset.copy} är kopierat.`;
  } catch {
    // Without https, or without leave, there is no clipboard: the bare value is marked instead.
    const value = button.closest("li").querySelector(".carry-value");
    value.textContent = button.dataset.copy;
    getSelection().selectAllChildren(value);
    word.textContent = "Ctrl+C";
    status.textContent = "Värdet är markerat. Kopiera det med Ctrl+C.";
  }
  setTimeout(() => { word.textContent = "Kopiera"; }, SAID);
}

/** Whatever does not go as expected is sent the ordinary way, and the page says why. */
async function tick(/** @type {HTMLFormElement} */ form, /** @type {HTMLElement} */ page) {
  const row = form.closest("li");
  const pressed = (/** @type {Element | null} */ one) => one?.querySelector("[aria-pressed]")?.getAttribute("aria-pressed");
  const answer = await fetch(form.action, { method: "POST", body: new FormData(form) }).then((one) => one.text(), () => "");
  const fresh = new DOMParser().parseFromString(answer, "text/html");
  const now = fresh.getElementById(row.id);
  if (!row.isConnected) return; // pressed twice
  if (!pressed(now) || pressed(now) === pressed(row)) {
    form.submit();
    return;
  }
  const held = row.contains(document.activeElement);
  row.replaceWith(now);
  if (held) now.querySelector("[aria-pressed]").focus();
  page.querySelector("[data-carried]").textContent = fresh.querySelector("[data-carried]").textContent;
}

/** @param {HTMLElement} page */
export function start(page) {
  const status = Object.assign(document.createElement("p"), { className: "unseen", role: "status" });
  page.append(status);
  page.addEventListener("click", (event) => {
    const button = /** @type {Element} */ (event.target).closest("[data-copy]");
    if (button) copy(button, status);
  });
  page.addEventListener("submit", (event) => {
    event.preventDefault();
    tick(/** @type {HTMLFormElement} */ (event.target), page);
  });
}
