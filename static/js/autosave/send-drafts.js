/**
 * Sends unsent drafts of forms with data-anywhere, from whichever page their author opens next. A draft
 * that the server rejects is left for its own page, which shows both texts.
 */
import { csrfTokenOf, query } from "../core/dom.js";
import { prefixOf } from "./drafts.js";

const LOCK_NAME = "klubba-unsent";

/** @param {string} token this session's CSRF token */
async function sendAll(token) {
  for (const [key, text] of Object.entries(localStorage)) {
    if (!key.startsWith(`${prefixOf()}${document.body.dataset.person}:`) || !text.startsWith("{")) continue;
    /** @type {import("./drafts.js").Draft} */
    const { to: submitUrl, ...draft } = JSON.parse(text);
    if (!submitUrl) continue;
    const body = new URLSearchParams([...draft.fields, ["version", draft.version], ["csrf_token", token]]);
    const response = await fetch(submitUrl, { method: "POST", body, headers: { Accept: "application/json" } });
    if (response.ok && !response.redirected) {
      localStorage.removeItem(key);
      // The page cached for offline reading must show it too.
      (await navigator.serviceWorker?.getRegistration(submitUrl))?.active?.postMessage("renew");
    } else if (response.status > 401 && response.status < 500) localStorage.setItem(key, JSON.stringify(draft));
  }
}

/** A page with such forms sends its own texts, so while one is open no other page does. */
export async function send() {
  const token = csrfTokenOf(document);
  if (query(document, "[data-anywhere]")) {
    await navigator.locks.request(LOCK_NAME, { mode: "shared" }, () => new Promise(() => {}));
  } else if (token) {
    await navigator.locks.request(LOCK_NAME, { ifAvailable: true }, (lock) => lock && sendAll(token));
  }
}
