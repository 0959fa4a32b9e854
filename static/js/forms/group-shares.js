/**
 * At a group's meeting, counts the money left and words each att-sats while amounts are typed. The server does the
 * same on every load (app/funding/applications/domain/group_amounts.py), and only its result is stored.
 */
import { closestTo, query, queryAll } from "../core/dom.js";
import { formatKronor, parseOre } from "./budget-balance.js";

/** @typedef {{stance: string, takes: Record<string, number>}} Position öre by year */

/** @param {number[]} amounts */
const sum = (amounts) => amounts.reduce((total, ore) => total + ore, 0);

/** @param {ParentNode} share */
const amountInputs = (share) => queryAll(share, "[data-year]", HTMLInputElement);

/**
 * @param {HTMLElement} share one application
 * @returns {Position} with an empty stance if it has no fields
 */
function readPosition(share) {
  const stored = JSON.parse(share.dataset.share);
  const select = query(share, "[data-stances]", HTMLSelectElement);
  if (select) {
    const words = Object.entries(JSON.parse(select.dataset.stances));
    const [stance = "none"] = words.find(([, word]) => word === select.value) ?? [];
    return { stance, takes: stance === "grant" ? stored : {} };
  }
  const inputs = amountInputs(share);
  if (!inputs.length) return { stance: "", takes: stored };
  if (query(share, "[data-refers-back]", HTMLInputElement).checked) return { stance: "refer_back", takes: {} };
  const typed = inputs.filter((input) => input.value.trim());
  if (!typed.length) return { stance: share.dataset.undivided ? "grant_in_part" : "none", takes: {} };
  const takes = Object.fromEntries(typed.map((input) => [input.dataset.year, parseOre(input.value) ?? 0]));
  const isWrong = (/** @type {HTMLInputElement} */ input) =>
    (parseOre(input.value) ?? Infinity) > Number(input.dataset.applied);
  if (typed.some(isWrong)) return { stance: "none", takes };
  const total = sum(Object.values(takes));
  if (total === 0) return { stance: "reject", takes };
  const isWhole = total === sum(inputs.map((input) => Number(input.dataset.applied)));
  return { stance: isWhole ? "grant" : "grant_in_part", takes };
}

/** @param {ParentNode} root @param {string} name of the one wording to show */
function showWording(root, name) {
  for (const wording of queryAll(root, "[data-when]")) wording.hidden = wording.dataset.when !== name;
}

/** @param {ParentNode} root @param {string} selector @param {number} ore */
function showAmount(root, selector, ore) {
  const text = `${ore < 0 ? "−" : ""}${formatKronor(Math.abs(ore))}`;
  for (const element of queryAll(root, selector)) if (element.textContent !== text) element.textContent = text;
}

/** @param {HTMLElement} year @param {number} proposed öre */
function showYear(year, proposed) {
  showAmount(year, "[data-proposed]", proposed);
  if (year.dataset.available === undefined) return;
  const left = Number(year.dataset.available) - proposed;
  showAmount(year, "[data-left]", Math.abs(left));
  showWording(year, left < 0 ? "over" : "within");
  query(year, "progress", HTMLProgressElement).value = Math.max(proposed, 0);
}

/** @param {HTMLElement} sheet */
export function start(sheet) {
  const update = () => {
    const positions = queryAll(sheet, "[data-share]").map((share) => ({ share, ...readPosition(share) }));
    for (const { share, stance, takes } of positions.filter((position) => position.stance)) {
      showWording(share, stance);
      showAmount(share, "[data-total]", sum(Object.values(takes)) || Number(share.dataset.undivided ?? 0));
    }
    for (const year of queryAll(sheet, "[data-money-year]"))
      showYear(year, sum(positions.map(({ takes }) => takes[year.dataset.moneyYear] ?? 0)));
  };
  sheet.addEventListener("click", (event) => {
    const button = closestTo(event, "[data-fill]");
    if (!button) return;
    const share = closestTo(event, "[data-share]");
    for (const input of amountInputs(share)) {
      const ore = button.dataset.fill === "all" ? Number(input.dataset.applied) : 0;
      input.value = formatKronor(ore).replace(/\skr$/, "");
    }
    query(share, "[data-refers-back]", HTMLInputElement).checked = false;
    share.dispatchEvent(new Event("input", { bubbles: true }));
  });
  sheet.closest("form").addEventListener("input", update); // a restored draft is announced on the form
  update();
}
