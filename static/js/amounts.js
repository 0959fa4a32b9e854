/**
 * The amounts of a change: their sum, and how far it is from what is granted, while one types.
 * @module amounts
 */
import { kronor, ore } from "./budget.js";

/** @param {HTMLElement} place */
export function start(place) {
  const output = /** @type {HTMLOutputElement} */ (place.querySelector("output"));
  const count = () => {
    const sum = [...place.querySelectorAll("input")].reduce((all, one) => all + (ore(one.value) ?? NaN), 0);
    const more = sum - Number(place.dataset.amounts);
    const note = more ? `${kronor(Math.abs(more))} ${more > 0 ? "mer" : "mindre"}` : "oförändrat";
    output.value = Number.isNaN(sum) ? "räknas ut när du sparar" : `${kronor(sum)} (${note})`;
  };
  place.addEventListener("input", count);
  count();
}
