/**
 * Live sums of a budget: rows, periods, the amount applied for, financing, and the difference between
 * costs and financing. The server recomputes them on save, and its sums are authoritative.
 */
import { query, queryAll } from "../core/dom.js";

const AMOUNT = /^(\d{1,3}(?:\d*|(?:[ .]\d{3})+))(?:,(\d{1,2}))? ?(?:(tkr|mkr)|kr(?:onor)?\.?|sek|[:,]-)?$/;
const MULTIPLIERS = { tkr: 1000, mkr: 1000000 };
const BALANCED_MESSAGE = "Kostnader och finansiering stämmer överens.";

/**
 * Reads a Swedish amount ("600 000", "1 250,50 kr", "20 000:-", "40 tkr") as öre; null when it cannot be read.
 * @param {string} text
 * @returns {number | null}
 */
export function parseOre(text) {
  const normalized = text
    .replace(/[\s\u00a0\u202f]+/g, " ")
    .trim()
    .toLowerCase();
  if (/^[-–]? ?(kr)?$/.test(normalized)) return 0;
  const match = AMOUNT.exec(normalized);
  if (!match) return null;
  return (
    (Number(match[1].replace(/\D/g, "")) * 100 + Number((match[2] ?? "0").padEnd(2, "0"))) *
    (MULTIPLIERS[match[3]] ?? 1)
  );
}

/**
 * Formats öre as Swedish kronor with non-breaking spaces, as the server does.
 * @param {number} amount
 * @returns {string}
 */
export function formatKronor(amount) {
  const whole = String(Math.floor(amount / 100)).replace(/\B(?=(\d{3})+$)/g, "\u00a0");
  const rest = amount % 100;
  return `${whole}${rest ? `,${String(rest).padStart(2, "0")}` : ""}\u00a0kr`;
}

/**
 * Describes whether costs and financing balance, in the same words as the server.
 * @param {number} costs
 * @param {number} financing
 */
function describeBalance(costs, financing) {
  const difference = costs - financing;
  if (difference === 0) return BALANCED_MESSAGE;
  return (
    `Kostnaderna är ${formatKronor(costs)} och finansieringen ${formatKronor(financing)}. Finansieringen är ` +
    `${formatKronor(Math.abs(difference))} ${difference > 0 ? "mindre" : "mer"} än kostnaderna.`
  );
}

/** @param {HTMLElement} balanceNote shows whether costs and financing agree */
export function start(balanceNote) {
  const form = /** @type {HTMLFormElement} */ (balanceNote.closest("form"));
  const findOutputs = (/** @type {string} */ name) => queryAll(form, `[data-sum="${name}"]`, HTMLOutputElement);
  const setOutputs = (/** @type {Iterable<HTMLOutputElement>} */ sums, /** @type {string} */ text) => {
    for (const output of sums) if (output.value !== text) output.value = text;
  };
  // A call for applications may omit a table.
  const findAmountInputs = (/** @type {ParentNode | null} */ root) =>
    root ? queryAll(root, ".budget-amount", HTMLInputElement) : [];
  const sumInputs = (/** @type {HTMLInputElement[]} */ inputs) =>
    inputs.reduce((total, input) => total + (parseOre(input.value) ?? 0), 0);

  /** Updates the cost sums by row and by period, and returns the total. */
  function updateCostSums() {
    const rows = queryAll(form, "#costs [data-row]").map((row) => ({ row, inputs: findAmountInputs(row) }));
    for (const { row, inputs } of rows) setOutputs(row.querySelectorAll("output"), formatKronor(sumInputs(inputs)));
    const periods = Math.max(0, ...rows.map(({ inputs }) => inputs.length));
    for (let period = 0; period < periods; period += 1) {
      setOutputs(
        findOutputs(`column-${period}`),
        formatKronor(sumInputs(rows.map(({ inputs }) => inputs[period]).filter(Boolean))),
      );
    }
    return sumInputs(rows.flatMap(({ inputs }) => inputs));
  }

  function updateSums() {
    const [total, applied] = [updateCostSums(), sumInputs(findAmountInputs(query(form, "#applied")))];
    const financing = applied + sumInputs(findAmountInputs(query(form, "#financing")));
    setOutputs(findOutputs("costs"), formatKronor(total));
    setOutputs(findOutputs("applied"), formatKronor(applied));
    setOutputs(findOutputs("financing"), formatKronor(financing));
    const invalidAmount = findAmountInputs(form)
      .map((input) => input.value)
      .find((value) => parseOre(value) === null);
    const text = invalidAmount ? `”${invalidAmount}” är inte med i summorna än.` : describeBalance(total, financing);
    const textElement = query(balanceNote, "[data-balance-text]");
    if (textElement.textContent !== text) textElement.textContent = text;
    balanceNote.dataset.balanced = !invalidAmount && total === financing ? "ja" : "nej";
  }

  form.addEventListener("input", updateSums);
  updateSums();
}
