/**
 * Keeps a draft of an opinion that is written through a personal link, where the server saves nothing until it is sent
 * (ADR 84). Only its writer's links show it. The storage holds neither the link nor anything from the application.
 */
import { query } from "../core/dom.js";
import { askBeforeLeaving } from "../core/leaving.js";
import { isStale } from "../core/page-cache.js";
import { hasEarlyInput } from "./drafts.js";
import { readValues, restore } from "./restore-draft.js";
import { setSaveStatus } from "./status.js";

/**
 * `link` is a mark of the link that it was written through, and `base` what the server had in the form then.
 * @typedef {{saved: string, link: string, base: string, fields: [string, string][]}} LinkDraft
 */

const PREFIX = "klubba:link-draft:"; // a logout deletes all that begins with "klubba:"
const KEPT_MS = 14 * 24 * 3600 * 1000;
const KEPT = "Utkastet är sparat på den här enheten, men inte skickat.";
const BASE_CHANGED = "Sedan dess har någon ändrat ert gemensamma utkast, som visas om du tar bort ditt.";
const NOT_KEPT = "Utkastet kunde inte sparas på den här enheten. Lämna inte sidan innan du har skickat yttrandet.";

/** @returns {Map<string, LinkDraft>} by name */
function readDrafts() {
  try {
    const entries = Object.entries(localStorage).filter(([key]) => key.startsWith(PREFIX));
    return new Map(entries.map(([key, text]) => [key.slice(PREFIX.length), JSON.parse(text)]));
  } catch {
    return new Map(); // the browser blocks storage
  }
}

/** @param {(draft: LinkDraft, name: string) => boolean} isOver */
function deleteDrafts(isOver) {
  for (const [name, draft] of readDrafts()) if (isOver(draft, name)) localStorage.removeItem(PREFIX + name);
}

export const deleteExpiredDrafts = () => deleteDrafts(({ saved }) => Date.now() - Date.parse(saved) > KEPT_MS);

/** @param {HTMLFormElement} form @param {string} link */
function keepDraft(form, link) {
  const name = form.dataset.linkDraft;
  const removeButton = query(form, "[data-remove-draft]");
  const earlier = readDrafts().get(name);
  // A page that answers a POST shows what was posted, and not what the server has.
  const isPosted = "posted" in form.dataset;
  const isTypedIn = hasEarlyInput(form); // before this script had loaded
  const base = isPosted || isTypedIn ? earlier?.base : JSON.stringify(readValues(form).fields);
  let isLost = false;

  function save() {
    if (isStale || "forgotten" in document.documentElement.dataset) return;
    const draft = { saved: new Date().toISOString(), link, base, fields: readValues(form).fields };
    try {
      localStorage.setItem(PREFIX + name, JSON.stringify(draft));
      isLost = false;
      removeButton.hidden = false;
    } catch {
      isLost = true;
    }
    setSaveStatus(form, isLost ? NOT_KEPT : KEPT, isLost ? "failed" : "saved");
  }

  if (earlier) {
    if (!isPosted) restore(form, earlier);
    const isOverruled = earlier.base !== undefined && earlier.base !== base;
    setSaveStatus(form, isOverruled ? `${KEPT} ${BASE_CHANGED}` : KEPT, isOverruled ? "failed" : "saved");
    removeButton.hidden = false;
  } else if (isPosted || isTypedIn) save();
  form.addEventListener("input", save);
  removeButton.addEventListener("click", () => {
    if (!confirm("Vill du ta bort det du har skrivit här?")) return;
    deleteDrafts((_, other) => other === name);
    form.reset(); // or the browser may fill it in again
    location.replace(form.action);
  });
  askBeforeLeaving(() => (isLost ? "Yttrandet är inte skickat. Vill du lämna sidan utan det?" : ""));
}

/**
 * Deletes the drafts of what has been sent, closed or marked as confidential, and keeps one of the page's form.
 * @param {HTMLElement} marker on every page that a link leads to, also when it is refused
 */
export function start(marker) {
  /** @type {{link: string, open: string[], closed: string[]}} */
  const { link, open, closed } = JSON.parse(marker.dataset.linkDrafts);
  deleteExpiredDrafts();
  deleteDrafts((draft, name) => closed.includes(name) || (draft.link === link && !open.includes(name)));
  const form = query(document, "form[data-link-draft]", HTMLFormElement);
  if (form) keepDraft(form, link);
}
