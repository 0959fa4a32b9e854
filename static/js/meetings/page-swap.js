/**
 * The agenda and the minutes without page loads. Both are ordinary links and forms that lead back to
 * the page. This module sends the same requests with fetch, one at a time and after autosave, and
 * swaps in the page that comes back.
 *
 * - It handles links to the same path, links within `[data-swap]`, and every POST form;
 *   `data-no-swap` opts out. A field with `data-submit-on-change` sends its form when it changes, with its
 *   own value as `changed`.
 * - The children of a `[data-region]` are replaced. A child whose id comes back stays in place if it
 *   is a region itself, has `data-persistent` (its form is emptied when sent), or is being edited.
 *   Within one that stays, only the parts with an id and `data-always-replace` are replaced.
 * - Focus goes to the row that `data-focus-row` on the button or form names, or the link's anchor ("oppen" is
 *   the open row): to its `[data-focus]` if it has one. Otherwise it stays where it was.
 * - After leaving a text field by keyboard, typing continues in the open row's running text.
 */

import { flush } from "../autosave/autosave.js";
import { setSaveStatus } from "../autosave/status.js";
import { closestTo, isField, isInputOrTextarea, query, queryAll } from "../core/dom.js";
import { startModules } from "../core/loader.js";
import { afterMouseRelease } from "../core/pointer-release.js";
import { catchTyping, isTextField } from "./type-ahead.js";

const NO_CONTACT = "Ingen kontakt med Klubba, så det sista du gjorde gick inte igenom. Försök igen.";
const OPEN_ROW = "oppen"; // where a link without an anchor leads
const FOCUSABLE =
  "a[href], button:not([role=toolbar] *), select, textarea:not([hidden]), [contenteditable], summary, input:not([type=hidden])";

/** @param {Element} element */
const isBeingEdited = (element) =>
  element.contains(document.activeElement) && document.activeElement.closest("form[data-unsaved]") !== null;

/**
 * Replaces a region's children with the server's, without moving the ones that stay.
 * @param {Element} region
 * @param {Element} fresh
 * @param {(element: Element) => boolean} shouldStay
 * @returns {Element[]} the elements that are new on the page
 */
function merge(region, fresh, shouldStay) {
  const added = [];
  const children = [...fresh.children].map((child) => {
    const old = [...region.children].find(({ id }) => id && id === child.id);
    if (old?.matches("[data-region]")) added.push(...merge(old, child, shouldStay));
    else if (!old || !shouldStay(old)) return added[added.push(document.importNode(child, true)) - 1];
    else
      for (const part of queryAll(child, "[data-always-replace]"))
        query(old, `#${part.id}`)?.replaceWith(document.importNode(part, true));
    return old;
  });
  for (const child of [...region.children]) if (!children.includes(child)) child.remove();
  children.forEach((child, index) => {
    if (region.children[index] !== child) region.insertBefore(child, region.children[index] ?? null);
  });
  return added;
}

/**
 * @param {HTMLElement} page
 * @param {string} rowId the row to go to, if any
 * @param {string[]} formerIds the element that had focus and those around it, innermost first
 */
function moveFocus(page, rowId, formerIds) {
  const errors = query(page, "[data-error-summary]");
  if (errors) return errors.focus();
  const row = rowId === OPEN_ROW ? query(page, ".entry-open") : document.getElementById(rowId);
  if (!row && page.contains(document.activeElement)) return undefined;
  const container = row ?? formerIds.map((id) => document.getElementById(id)).find(Boolean);
  const target =
    !container || container.matches(FOCUSABLE)
      ? container
      : (query(container, "[data-focus]") ?? query(container, FOCUSABLE) ?? container);
  for (let details = target?.closest("details"); details; details = details.parentElement.closest("details")) {
    if (target.parentElement !== details) details.open = true;
  }
  if (row) row.scrollIntoView({ block: row.offsetHeight > innerHeight * 0.8 ? "start" : "nearest" });
  return target?.focus({ preventScroll: Boolean(row) });
}

/**
 * Returns the open row's running text, unfolded if there is something to type into it.
 * @param {HTMLElement} page
 * @param {boolean} isNeeded
 */
function findWritingField(page, isNeeded) {
  const host = query(page, ".entry-open running-text");
  const field = host && query(host, "[contenteditable=true], textarea:not([hidden])");
  const details = field?.closest("details:not([open])");
  if (isNeeded) details?.setAttribute("open", "");
  return field?.offsetWidth && !field.closest("details:not([open])") ? field : null;
}

/** @param {Element} source a link or form that is used while the caret may be in its row */
function catchTypingAt(source) {
  const row = source.closest("[data-persistent]") ? null : source.closest(".entry");
  return isTextField(document.activeElement) && row?.contains(document.activeElement) ? catchTyping(row) : null;
}

/** @param {Element | null} element */
const idsAround = (element) => (element ? [element.id, ...idsAround(element.parentElement)].filter(Boolean) : []);

/** @param {HTMLElement} page */
export function start(page) {
  let queue = Promise.resolve();
  let pendingCount = 0;
  /** @type {ReturnType<typeof catchTypingAt>} caught while autosave holds back a form that was sent */
  let earlyTyping = null;

  /**
   * @param {Element} fresh the page from the server
   * @param {Element} source the link or form that asked for it
   * @param {string} rowId
   */
  async function swap(fresh, source, rowId) {
    const formerIds = idsAround(document.activeElement);
    queryAll(fresh.ownerDocument, ".meeting-step-fact").forEach(({ textContent }, index) => {
      queryAll(document, ".meeting-step-fact")[index]?.replaceChildren(textContent ?? "");
    });
    const openDetailsIds = queryAll(page, "details[id][open]").map(({ id }) => id);
    const added = merge(
      page,
      fresh,
      (old) => old.matches("[data-persistent]") || (!old.contains(source) && isBeingEdited(old)),
    );
    for (const id of openDetailsIds) document.getElementById(id)?.setAttribute("open", "");
    await Promise.all(added.map(startModules));
    for (const element of added) element.dispatchEvent(new CustomEvent("klubba:swapped", { bubbles: true }));
    moveFocus(page, rowId, formerIds);
  }

  /**
   * @param {Element} source
   * @param {string} url
   * @param {FormData | null} body
   * @param {string} rowId
   */
  async function load(source, url, body, rowId) {
    await Promise.all(queryAll(page, "[data-autosave]", HTMLFormElement).map((form) => flush(form)));
    const response = await fetch(url, body ? { method: "POST", body } : {});
    const hasOwnUrl = !body || response.redirected;
    const html = await afterMouseRelease(response.text());
    const main = new DOMParser().parseFromString(html, "text/html").querySelector("main");
    const fresh = main?.querySelector(`[data-swap-page="${page.dataset.swapPage}"]`);
    if (!fresh && (hasOwnUrl || !main)) {
      // Messages are shown once, so the page that came with them is shown and not fetched again.
      if (!body || !main?.querySelector(".notice")) return location.assign(response.url);
      history.pushState(null, "", response.url);
      addEventListener("popstate", () => location.reload());
    }
    if (!fresh) return showOtherPage(main);
    const isOutdated = pendingCount > 1 && response.redirected && !query(fresh, ".rows-messages .notice");
    if (isOutdated) return undefined; // it would undo a tick that is still being saved
    if (hasOwnUrl) history.replaceState(null, "", response.url + (rowId && rowId !== OPEN_ROW ? `#${rowId}` : ""));
    return swap(fresh, source, rowId);
  }

  /** @type {typeof load} */
  function enqueue(source, url, body, rowId) {
    const origin = /** @type {HTMLElement} */ (document.activeElement);
    const typing = earlyTyping ?? catchTypingAt(source);
    earlyTyping = null;
    pendingCount += 1;
    page.setAttribute("aria-busy", "true");
    queue = queue
      .then(() => load(source, url, body, rowId))
      .then(
        () => {
          if ("unsaved" in page.dataset) setSaveStatus(page, "", "saved");
          if (!typing) return;
          const hasErrors = query(document, "[data-error-summary]") && !typing.hasText();
          const sameField = rowId ? null : document.getElementById(origin.id);
          typing.release(hasErrors ? null : (sameField ?? findWritingField(page, typing.hasText())));
        },
        () => {
          setSaveStatus(page, NO_CONTACT, "offline");
          if (source instanceof HTMLFormElement) {
            if (source.closest("[data-persistent]")) refill(source, body);
            else if (body.has("changed")) source.reset();
          }
          typing?.release(origin);
        },
      )
      .finally(() => {
        pendingCount -= 1;
        if (!pendingCount) page.removeAttribute("aria-busy");
      });
    return queue;
  }

  page.addEventListener("click", (event) => {
    const link = closestTo(event, "a[href]:not([data-no-swap], [href^='#'])", HTMLAnchorElement);
    const isPlain = !(event.ctrlKey || event.metaKey || event.shiftKey || event.altKey || event.defaultPrevented);
    if (!link || !isPlain || link.origin !== location.origin) return;
    if (link.pathname !== page.dataset.swapPage && !link.closest("[data-swap]")) return;
    event.preventDefault();
    enqueue(link, link.href, null, link.hash.slice(1) || OPEN_ROW);
  });
  page.addEventListener("submit", (event) => {
    const form = closestTo(event, "form", HTMLFormElement);
    const { submitter } = event;
    if (event.defaultPrevented && form.matches("[data-autosave]") && !earlyTyping) {
      const origin = /** @type {HTMLElement} */ (document.activeElement);
      earlyTyping = catchTypingAt(form);
      flush(form).then(() => {
        earlyTyping?.release(origin); // the form was not sent after all
        earlyTyping = null;
      });
    }
    if (
      event.defaultPrevented ||
      form.method !== "post" ||
      "noSwap" in form.dataset ||
      submitter?.matches("[data-no-swap]")
    )
      return;
    event.preventDefault();
    const url = submitter?.getAttribute("formaction") || form.getAttribute("action") || location.href;
    const isKept = form.closest("[data-persistent]") !== null;
    if (!isKept && form.hasAttribute("data-sending")) return; // a double click is one press
    form.toggleAttribute("data-sending", true);
    enqueue(
      form,
      url,
      new FormData(form, submitter),
      submitter?.dataset.focusRow ?? form.dataset.focusRow ?? "",
    ).finally(() => form.removeAttribute("data-sending"));
    if (isKept) form.reset();
  });
  addEventListener("online", () => "unsaved" in page.dataset && setSaveStatus(page, "", "saved"));
  // Delay navigation until the server has the latest edits.
  document.addEventListener("click", async (event) => {
    const link = closestTo(event, "a[href]:not([href^='#'], [target])", HTMLAnchorElement);
    const isPlain = !(event.ctrlKey || event.metaKey || event.shiftKey || event.altKey || event.defaultPrevented);
    const unsaved = queryAll(page, "[data-autosave][data-unsaved]", HTMLFormElement);
    if (!link || !isPlain || !page.isConnected || !(pendingCount || unsaved.length)) return;
    event.preventDefault();
    await Promise.all([queue, ...unsaved.map((form) => flush(form))]);
    if (page.isConnected) location.assign(link.href);
  });
  page.addEventListener("change", ({ target }) => {
    if (!isField(target) || !target.matches("[data-submit-on-change]")) return;
    const body = new FormData(target.form);
    body.set("changed", target.value);
    enqueue(target.form, target.form.getAttribute("action"), body, "");
  });
}

/**
 * Shows a response that is another page, such as a conflict or an error.
 * @param {HTMLElement} main
 */
async function showOtherPage(main) {
  const adopted = document.importNode(main, true);
  document.title = main.ownerDocument.title;
  document.body.className = main.ownerDocument.body.className;
  document.querySelector("main").replaceWith(adopted);
  scrollTo(0, 0);
  adopted.focus();
  await startModules(adopted);
  adopted.dispatchEvent(new CustomEvent("klubba:swapped", { bubbles: true }));
}

/**
 * Puts back the text of a form that was emptied but could not be sent.
 * @param {HTMLFormElement} form
 * @param {FormData} body
 */
function refill(form, body) {
  for (const field of queryAll(form, "textarea, input[type=text]").filter(isInputOrTextarea)) {
    field.value = [body.get(field.name), field.value].filter(Boolean).join(field.type === "text" ? " " : "\n");
  }
}
