/**
 * Shows one save status for all the forms of a page: the worst of their statuses.
 */
import { queryAll } from "../core/dom.js";

/** From the best to the worst. */
const KINDS = ["saved", "saving", "offline", "failed"];

/** @type {Map<HTMLElement, {text: string, kind: string}>} in order of last update */
const statusByForm = new Map();

/**
 * @param {HTMLElement} form or a page of rows; if it has failed and is not on the page, the message names it
 * @param {string} text
 * @param {string} kind
 */
export function setSaveStatus(form, text, kind) {
  const name = form.getAttribute("aria-label");
  const isOffPage = kind === "failed" && name && !form.isConnected;
  statusByForm.delete(form);
  for (const other of name && form.isConnected ? statusByForm.keys() : []) {
    if (!other.isConnected && other.getAttribute("aria-label") === name) statusByForm.delete(other); // it was swapped for this one
  }
  statusByForm.set(form, { text: isOffPage ? `${name}: ${text}` : text, kind });
  form.toggleAttribute("data-unsaved", kind !== "saved");
  form.dispatchEvent(new CustomEvent("klubba:save-status", { bubbles: true }));
  let worst = { text: "", kind: KINDS[0] };
  for (const status of statusByForm.values()) {
    if (KINDS.indexOf(status.kind) >= KINDS.indexOf(worst.kind)) worst = status;
  }
  for (const state of queryAll(document, "[data-save-state]")) {
    if (state.textContent !== worst.text) state.textContent = worst.text;
    state.dataset.kind = worst.kind;
  }
}
