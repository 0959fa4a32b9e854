/** A pinned button may be far from its form. A click then leads to an empty password or code, instead of to an error. */

import { queryAll } from "../core/dom.js";

const CREDENTIALS = "input:is([autocomplete=current-password], [autocomplete=one-time-code])";

/** @param {HTMLElement} bar */
export function start(bar) {
  bar.querySelector(".button-primary")?.addEventListener("click", (event) => {
    const field = queryAll(bar.closest("form"), CREDENTIALS, HTMLInputElement).find((input) => !input.value);
    if (!field || getComputedStyle(bar).position !== "fixed") return;
    const { top, bottom } = field.getBoundingClientRect();
    if (top >= 0 && bottom <= bar.getBoundingClientRect().top) return;
    event.preventDefault();
    field.focus({ preventScroll: true });
    field.scrollIntoView({ block: "center" });
  });
}
