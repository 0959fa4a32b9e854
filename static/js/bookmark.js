/**
 * How far one has come in a meeting's papers. It stays on the device until one logs out: it works
 * without network, and nobody else learns how much a member has read.
 * @module bookmark
 */
import { prefixOf } from "./kept.js";

const keyOf = (/** @type {string} */ path) => prefixOf(`bookmark:${path}`);

/** @param {string} id of the item that is being read on this page */
export function savePlace(id) {
  try {
    localStorage.setItem(keyOf(location.pathname), id);
  } catch {
    // A browser that keeps nothing begins at the top.
  }
}

/**
 * Shows on a meeting's card how far one has come, and lets its button lead there.
 * @param {HTMLElement} part data-bookmark holds the [id, label] of each item of today's agenda
 */
export function start(part) {
  const link = part.parentElement.querySelector(".buttons a");
  const items = JSON.parse(part.dataset.bookmark);
  const kept = localStorage.getItem(keyOf(link.pathname));
  const place = items.findIndex(([id]) => `arende-${id}` === kept) + 1;
  if (place === 0) return;
  part.querySelector("p").textContent = `Läst hittills: ${place} av ${items.length} ärenden`;
  part.querySelector("progress").value = place;
  part.hidden = false;
  if (place === items.length) return;
  link.hash = kept;
  link.textContent = `Fortsätt med ärende ${items[place - 1][1]}`;
}
