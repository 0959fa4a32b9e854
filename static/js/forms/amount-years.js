/**
 * Shows the amount fields for the years of the typed period. Without JavaScript every year is shown.
 */
import { queryAll } from "../core/dom.js";

/** @param {HTMLElement} container with the fields starts_on and ends_on, and a data-year around each amount */
export function start(container) {
  /** @param {string} name */
  const readYear = (name) => {
    const field = container.querySelector("form").elements.namedItem(name);
    return field instanceof HTMLInputElement ? Number(field.value.match(/\b20\d\d/)?.[0]) : Number.NaN;
  };
  /** @param {Event} event */
  const update = ({ target }) => {
    if (!(target instanceof HTMLInputElement && ["starts_on", "ends_on"].includes(target.name))) return;
    // A year that cannot be read here hides nothing, since the server reads more ways to write a date.
    const [first, last] = [readYear("starts_on"), readYear("ends_on")];
    for (const amount of queryAll(container, "[data-year]")) {
      const year = Number(amount.dataset.year);
      const isEmpty = [...amount.querySelectorAll("input")].every((input) => !input.value);
      amount.classList.toggle("without-js", (year < first || year > last) && isEmpty);
    }
  };
  container.addEventListener("input", update);
  container.addEventListener("change", update);
}
