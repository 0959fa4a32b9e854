/**
 * The sum of some amounts while one types, and how far it is from `data-amounts` if that has a value.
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
    const told = place.dataset.amounts ? `${kronor(sum)} (${note})` : kronor(sum);
    output.value = Number.isNaN(sum) ? "räknas ut när du sparar" : told;
  };
  place.addEventListener("input", count);
  count();
}
