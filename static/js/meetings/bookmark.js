/**
 * The reading position in a meeting's papers. It is stored on the device until logout, so it works offline
 * and nobody else learns how much a member has read.
 */

import { prefixOf } from "../autosave/drafts.js";
import { query } from "../core/dom.js";

const keyOf = (/** @type {string} */ path) => prefixOf(`bookmark:${path}`);

/** @param {string} id of the item that is being read on this page */
export function saveBookmark(id) {
  try {
    localStorage.setItem(keyOf(location.pathname), id);
  } catch {
    // Without storage, reading starts at the top.
  }
}

/**
 * Shows the reading progress on a meeting's card, and points its button at the bookmarked item.
 * @param {HTMLElement} container data-bookmark holds the [id, label] of each item of the current agenda
 */
export function start(container) {
  const link = query(container.parentElement, ".buttons a", HTMLAnchorElement);
  const items = JSON.parse(container.dataset.bookmark);
  const savedId = localStorage.getItem(keyOf(link.pathname));
  const position = items.findIndex(([id]) => `arende-${id}` === savedId) + 1;
  if (position === 0) return;
  container.querySelector("p").textContent = `Läst hittills: ${position} av ${items.length} ärenden`;
  container.querySelector("progress").value = position;
  container.hidden = false;
  if (position === items.length) return;
  link.hash = savedId;
  link.textContent = `Fortsätt med ärende ${items[position - 1][1]}`;
}
