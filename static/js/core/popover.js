/**
 * Menus and lists that open over the page. Safari 16 lacks the popover API, so there a class opens them (layout.css).
 * Scripts open and close a popover only through this module.
 */
import { closestTo, query, queryAll } from "./dom.js";

const OPEN = "popover-open";
const IS_NATIVE = "showPopover" in HTMLElement.prototype;

/** @param {HTMLElement} popover */
const isOpen = (popover) => popover.matches(IS_NATIVE ? ":popover-open" : `.${OPEN}`);

/** @param {HTMLElement} popover */
const buttonsOf = (popover) => queryAll(document, `[popovertarget="${popover.id}"]:not([popovertargetaction])`);

/** @param {HTMLElement} popover @param {boolean} shouldOpen */
export function setPopoverOpen(popover, shouldOpen) {
  if (isOpen(popover) === shouldOpen) return;
  if (IS_NATIVE) {
    popover.togglePopover();
    return;
  }
  const hadFocus = popover.contains(document.activeElement);
  if (shouldOpen) closeOpenPopover();
  popover.classList.toggle(OPEN, shouldOpen);
  for (const button of buttonsOf(popover)) button.setAttribute("aria-expanded", String(shouldOpen));
  if (!shouldOpen && hadFocus)
    buttonsOf(popover)
      .find((button) => button.offsetWidth)
      ?.focus({ preventScroll: true });
  popover.dispatchEvent(Object.assign(new Event("toggle"), { newState: shouldOpen ? "open" : "closed" }));
}

function closeOpenPopover() {
  const popover = query(document, `.${OPEN}`);
  if (popover) setPopoverOpen(popover, false);
}

/** Does for every `popovertarget` button what a newer browser does, also in content that is inserted later. */
export function startPopoverFallback() {
  if (IS_NATIVE) return;
  document.addEventListener("click", (event) => {
    const button = closestTo(event, "[popovertarget]");
    const popover = button && document.getElementById(button.getAttribute("popovertarget"));
    if (!popover) return;
    setPopoverOpen(popover, button.getAttribute("popovertargetaction") !== "hide" && !isOpen(popover));
    // Its button may stand far from it, as Innehåll does among the papers.
    if (isOpen(popover)) query(popover, "a[href], input:not([type=hidden]), button")?.focus({ preventScroll: true });
  });
  // iOS sends no click for a tap on plain text.
  document.addEventListener("pointerup", (event) => {
    if (!closestTo(event, `.${OPEN}, [popovertarget]`)) closeOpenPopover();
  });
  document.addEventListener("keydown", ({ key }) => {
    if (key === "Escape") closeOpenPopover();
  });
}
