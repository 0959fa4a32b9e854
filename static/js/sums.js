/**
 * The sums of a budget while one types. Each `data-line` has an amount for each year, and each
 * `data-signs` says with which sign a line counts in that sum.
 * @module sums
 */
import { kronor, ore } from "./budget.js";

/** @param {HTMLElement} place */
export function start(place) {
  const all = (/** @type {string} */ name) => /** @type {HTMLElement[]} */ ([...place.querySelectorAll(name)]);
  const count = () => {
    const rows = all("[data-line]").map((row) => ({
      line: row.dataset.line || row.querySelector("select").value.split(":")[0],
      years: [...row.querySelectorAll("input.input-num")].map((one) => ore(/** @type {HTMLInputElement} */ (one).value) ?? NaN),
    }));
    for (const sum of all("[data-signs]")) {
      const signs = JSON.parse(sum.dataset.signs);
      const own = rows.filter((row) => row.line in signs);
      sum.querySelectorAll("td").forEach((cell, at) => {
        const total = own.reduce((before, row) => before + signs[row.line] * row.years[at], 0);
        cell.textContent = Number.isNaN(total) ? "?" : (total < 0 ? "−" : "") + kronor(Math.abs(total)).replace(/\skr$/, "");
      });
    }
  };
  place.addEventListener("input", count);
  count();
}
