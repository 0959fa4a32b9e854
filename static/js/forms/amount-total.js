/**
 * Shows a live sum of amounts, and its difference from `data-amounts` if that has a value.
 */
import { formatKronor, parseOre } from "./budget-balance.js";

/** @param {HTMLElement} container */
export function start(container) {
  const output = /** @type {HTMLOutputElement} */ (container.querySelector("output"));
  const updateSum = () => {
    const sum = [...container.querySelectorAll("input")].reduce(
      (total, input) => total + (parseOre(input.value) ?? NaN),
      0,
    );
    const difference = sum - Number(container.dataset.amounts);
    const note = difference
      ? `${formatKronor(Math.abs(difference))} ${difference > 0 ? "mer" : "mindre"}`
      : "oförändrat";
    const text = container.dataset.amounts ? `${formatKronor(sum)} (${note})` : formatKronor(sum);
    output.value = Number.isNaN(sum) ? "räknas ut när du sparar" : text;
  };
  container.addEventListener("input", updateSum);
  updateSum();
}
