/**
 * Loads what the page asks for by data attributes. Every page works without it.
 * @module main
 */
import { enliven } from "./alive.js";
import { deleteStaleCaches } from "./tidy.js";

document.documentElement.classList.remove("no-js");

// Where a row of tabs slides, the present one is put in the middle.
for (const tab of document.querySelectorAll(":is(.site-places, .section-nav) [aria-current]")) {
  const { left, width } = tab.getBoundingClientRect();
  tab.closest("ul")?.scrollBy(left - (window.innerWidth - width) / 2, 0);
}

// The mark tells tests that nothing more will come alive on the page.
enliven(document).finally(() => document.documentElement.classList.add("js-ready"));
deleteStaleCaches().catch(() => {}); // a browser that hides what it keeps keeps nothing

// Notes that were written without network go as soon as any page is open with it.
const sendUnsentDrafts = async () => {
  const hasUnsent = Object.values(localStorage).some((draft) => draft.includes('"to":'));
  if (hasUnsent || document.querySelector("[data-anywhere]")) await (await import("./unsent.js")).send();
};
sendUnsentDrafts().catch(() => {}); // they stay on the device for the next page
