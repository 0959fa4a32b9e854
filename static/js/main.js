/**
 * Loads what the page asks for by data attributes. Every page works without it.
 */
import { startModules } from "./core/loader.js";
import { reloadAfterPageCache } from "./core/page-cache.js";
import { startPopoverFallback } from "./core/popover.js";
import { watchSavedPapers } from "./offline/cache-cleanup.js";

reloadAfterPageCache();
startPopoverFallback();
document.documentElement.classList.remove("no-js");

// Centre the current tab in a scrolling tab row, and again when the row narrows, as when a phone is turned.
for (const tab of document.querySelectorAll(":is(.site-places, .section-nav) [aria-current]")) {
  const row = tab.closest("ul");
  const centre = () => {
    const { left, width } = tab.getBoundingClientRect();
    row?.scrollBy(left - (window.innerWidth - width) / 2, 0);
  };
  centre();
  if (row) new ResizeObserver(centre).observe(row);
}

// The class tells tests that all modules have started.
startModules(document).finally(() => document.documentElement.classList.add("js-ready"));
watchSavedPapers();

// Notes written offline are sent as soon as any page is opened online.
const sendUnsentDrafts = async () => {
  const hasUnsent = Object.values(localStorage).some((draft) => draft.includes('"to":'));
  if (hasUnsent || document.querySelector("[data-anywhere]")) await (await import("./autosave/send-drafts.js")).send();
};
sendUnsentDrafts().catch(() => {}); // they stay on the device for the next page

// An opinion that was begun by link and never sent does not stay on a shared device.
const deleteExpiredLinkDrafts = async () => {
  if (Object.keys(localStorage).some((key) => key.startsWith("klubba:link-draft:")))
    (await import("./autosave/link-drafts.js")).deleteExpiredDrafts();
};
deleteExpiredLinkDrafts().catch(() => {}); // the browser blocks storage
