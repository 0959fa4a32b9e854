/**
 * The papers page: changes the text size without a reload, marks the current item in the contents list,
 * and prints with the reader's own notes.
 */
import { isInputOrTextarea, query, queryAll } from "../core/dom.js";
import { setPopoverOpen } from "../core/popover.js";
import { saveBookmark } from "./bookmark.js";

const COOKIE = "klubba-text";
const YEAR_SECONDS = 365 * 24 * 3600;

/**
 * Shows a text size and marks its button.
 * @param {HTMLElement} reading
 * @param {string} size
 */
function applyTextSize(reading, size) {
  const buttons = queryAll(reading, "[data-sizes] button", HTMLButtonElement);
  if (!buttons.some((button) => button.value === size)) return;
  for (const button of buttons) {
    reading.classList.toggle(`reading-${button.value}`, button.value === size);
    button.setAttribute("aria-pressed", String(button.value === size));
  }
}

/** @param {HTMLElement} reading */
function startTextSizes(reading) {
  // A cached page may be older than the chosen size.
  const cookie = document.cookie.split("; ").find((part) => part.startsWith(`${COOKIE}=`));
  if (cookie) applyTextSize(reading, cookie.slice(COOKIE.length + 1));
  query(reading, "[data-sizes]")?.addEventListener("submit", (event) => {
    const size = /** @type {SubmitEvent} */ (event).submitter?.getAttribute("value") ?? "";
    event.preventDefault();
    const secure = location.protocol === "https:" ? "; secure" : "";
    // biome-ignore lint/suspicious/noDocumentCookie: the Cookie Store API is missing on older iPads
    document.cookie = `${COOKIE}=${size}; path=/; max-age=${YEAR_SECONDS}; samesite=lax${secure}`;
    applyTextSize(reading, size);
  });
}

/**
 * Marks the item that is being read, in the contents list too, and bookmarks it.
 * @param {HTMLElement} reading
 */
function trackCurrentItem(reading) {
  const list = query(document, "[data-contents]");
  if (!list) return;
  const links = new Map([...list.querySelectorAll("a")].map((link) => [link.hash.slice(1), link]));
  list.addEventListener("click", (event) => {
    if (event.target instanceof Element && event.target.closest("a")) setPopoverOpen(list, false);
  });
  const markLink = (/** @type {string} */ id) => {
    for (const [linkId, link] of links) {
      if (linkId === id) link.setAttribute("aria-current", "location");
      else link.removeAttribute("aria-current");
    }
    const column = list.closest(".editor-list");
    const current = links.get(id);
    if (!column || !current || column.scrollHeight <= column.clientHeight) return;
    column.scrollTop = current.offsetTop - column.clientHeight / 3;
  };
  const items = queryAll(reading, "[data-item]");
  if (items.length === 0) return;
  const top = (/** @type {Element} */ item) => item.getBoundingClientRect().top;
  let current;
  const updateCurrentItem = () => {
    const atEnd = scrollY > 0 && scrollY + innerHeight >= document.documentElement.scrollHeight - 1;
    const above = items.filter((item) => top(item) < (atEnd ? innerHeight : innerHeight / 3));
    // A link's target stays current while its heading is visible, however short the item is.
    const item =
      above.find((candidate) => candidate.matches(":target") && top(candidate) >= 0) ?? above.at(-1) ?? items[0];
    if (item === current) return;
    current?.removeAttribute("data-current");
    current = item;
    item.setAttribute("data-current", "");
    markLink(item.id);
    if (item !== items[0]) saveBookmark(item.id);
  };
  addEventListener("scroll", updateCurrentItem, { passive: true });
  addEventListener("hashchange", updateCurrentItem);
  updateCurrentItem();
}

/** @param {HTMLElement} reading */
function startPrinting(reading) {
  query(reading, "[data-print]")?.addEventListener("click", () => print());
  for (const copy of queryAll(reading, "[data-paper-of]")) {
    const field = document.getElementById(copy.dataset.paperOf);
    if (!isInputOrTextarea(field)) continue;
    field.addEventListener("input", () => {
      copy.textContent = field.value;
    });
  }
}

/**
 * On a phone a picture of a page is too small to read, so the annex's text comes first.
 * @param {HTMLElement} reading
 */
function foldSmallPages(reading) {
  if (matchMedia("(min-width: 48em)").matches) return;
  for (const pages of queryAll(reading, "[data-has-text]")) pages.removeAttribute("open");
}

/** @param {HTMLElement} reading */
export function start(reading) {
  foldSmallPages(reading);
  startTextSizes(reading);
  trackCurrentItem(reading);
  startPrinting(reading);
}
