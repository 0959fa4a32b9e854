/**
 * Live sums of a budget. Each `data-line` has an amount for each year, and each `data-signs` gives the
 * sign with which a line counts in that sum.
 */
import { formatKronor, parseOre } from "./budget-balance.js";

/** @param {HTMLElement} container */
export function start(container) {
  const findAll = (/** @type {string} */ selector) =>
    /** @type {HTMLElement[]} */ ([...container.querySelectorAll(selector)]);
  const updateSums = () => {
    const rows = findAll("[data-line]").map((row) => ({
      line: row.dataset.line || row.querySelector("select").value.split(":")[0],
      years: [...row.querySelectorAll("input.input-num")].map(
        (input) => parseOre(/** @type {HTMLInputElement} */ (input).value) ?? NaN,
      ),
    }));
    for (const sumRow of findAll("[data-signs]")) {
      const signs = JSON.parse(sumRow.dataset.signs);
      const includedRows = rows.filter((row) => row.line in signs);
      sumRow.querySelectorAll("td").forEach((cell, yearIndex) => {
        const total = includedRows.reduce((subtotal, row) => subtotal + signs[row.line] * row.years[yearIndex], 0);
        cell.textContent = Number.isNaN(total)
          ? "?"
          : (total < 0 ? "−" : "") + formatKronor(Math.abs(total)).replace(/\skr$/, "");
      });
    }
  };
  container.addEventListener("input", updateSums);
  updateSums();
}
