/**
 * Fills in the texts of annexes that the server had not parsed when it sent the page. Each request for the page
 * parses some more. Without JavaScript, or after a network error, each annex has a link that does the same.
 */
import { query, queryAll } from "../core/dom.js";

const PENDING = "[data-pending-text]";
const MAX_REQUESTS = 100;

/** @param {HTMLElement} main */
export async function start(main) {
  for (let count = 0; count < MAX_REQUESTS; count += 1) {
    const link = query(main, `${PENDING} a`, HTMLAnchorElement);
    if (!link) return;
    const response = await fetch(link.href).catch(() => null);
    if (!response?.ok || response.redirected) return;
    const page = new DOMParser().parseFromString(await response.text(), "text/html");
    for (const placeholder of queryAll(main, PENDING)) {
      const fresh = page.getElementById(placeholder.id);
      // An annex that was withdrawn or replaced meanwhile has no text to show.
      if (!fresh) placeholder.remove();
      else if (!fresh.matches(PENDING)) placeholder.replaceWith(document.importNode(fresh, true));
    }
  }
}
