/**
 * Which field of a row takes each column of a pasted table: the one that its heading names, or else one
 * that holds such things. A column that may belong in several places gets none.
 * @module fits
 */

/** Fields of one kind, and what is written in them. */
const KINDS = [
  ["[data-day] *", /\b(?:19|20)\d\d\b|\d\s?\/\s?\d|^\d{6}$|\d\.? (?:jan|feb|mar|apr|maj|jun|jul|aug|sep|okt|nov|dec)/i],
  ["[inputmode=email]", /@/],
  ["[type=tel]", /^\+?[\d\s()–-]{6,}$/],
  ["[inputmode=numeric]", /^(?:ca |€ ?)?\d[\d\s.,]*\D*$/],
];
const LEVEL = /^(?:mycket|ganska|hög|låg|medel|medium|måttlig|liten|litet|små|stor|sannolik|osannolik|trolig|möjlig|allvarlig|lindrig|kännbar|försumbar|kritisk|katastrofal|röd|gul|grön|[hlms]$)/;
const STEM = 5; // letters: "Lokalhyra" is "Lokaler"

/** What budgets call the usual kinds of costs. */
const ALSO = [[/^lön(?:er|e|\b)/, "personal"], [/^hyr(?:a|or)$/, "lokaler"], [/^konsult/, "externa"], [/^(?:overhead|oh\b)/, "indirekta"]];

const stem = (/** @type {string} */ word) => (ALSO.find(([said]) => said.test(word.toLowerCase()))?.[1] ?? word.toLowerCase()).slice(0, STEM);
const wordsOf = (/** @type {any} */ choice) => (choice.text ?? choice.labels[0].textContent).trim();
const choicesOf = (/** @type {Element} */ row) => [...row.querySelectorAll("option:not([value='']), [type=radio]")];

/** Finds what a cell says in what can be chosen in a row. */
export const choiceOf = (/** @type {Element} */ row, /** @type {string} */ cell) => choicesOf(row).find((one) => stem(wordsOf(one)) === stem(cell));

/** Takes back what is chosen in a row. */
export const unchoose = (/** @type {Element} */ row) => choicesOf(row).forEach((one) => Object.assign(one, { selected: false, checked: false }));

/**
 * Chooses what one of the words says, when nothing is chosen in the row.
 * @param {Element} row
 * @param {string[]} words
 * @returns {string | undefined} the word that says what is chosen
 */
export function choose(row, words) {
  const chosen = choicesOf(row).find((one) => one.selected || one.checked);
  if (chosen) return words.find((word) => choiceOf(row, word) === chosen);
  const found = words.find((word) => choiceOf(row, word));
  if (found) Object.assign(choiceOf(row, found), { selected: true, checked: true });
  return found;
}

/** Says whether a cell weighs a risk, "Hög (3)": nobody writes what is done about it so. */
const isLevel = (/** @type {string} */ cell) => cell.toLowerCase().split(/[^a-zåäö]+/).filter(Boolean).every((word) => LEVEL.test(word));

const labelOf = (/** @type {HTMLInputElement} */ field) => (field.labels[0]?.textContent ?? "").trim().toLowerCase();

/**
 * Finds the field that each heading names: first those that are called the same, then "Föreslagna åtgärder".
 * @param {string[][]} columns of cells, the heading first
 * @param {HTMLInputElement[]} fields
 * @returns {(number | undefined)[]} empty when the first row is no heading
 */
function named(columns, fields) {
  const takes = Array(columns.length).fill(undefined);
  const find = (/** @type {(heading: string, label: string) => boolean} */ suits) => columns.forEach(([heading, ...cells], at) => {
    const to = fields.findIndex((field, index) => !takes.includes(index) && suits(heading.toLowerCase(), labelOf(field))
      && !(field.matches("textarea") && cells.every(isLevel)));
    if (heading && takes[at] === undefined && to >= 0) takes[at] = to;
  });
  find((heading, label) => label.startsWith(heading));
  const same = takes.some((to) => to !== undefined);
  find((heading, label) => heading.split(/\s+/).some((word) => word.startsWith(label.split(/\s+/)[0])));
  const alike = takes.filter((to) => to !== undefined).length;
  const isOver = columns.some(([heading, ...cells]) => heading && !isLevel(heading) && cells.every(isLevel));
  return same || alike > 1 || (alike && isOver) ? takes : [];
}

/**
 * @param {string[][]} rows
 * @param {HTMLInputElement[]} fields of a row, from the one that was pasted in
 * @param {(cell: string) => boolean} isChoice says whether it is chosen in the row
 * @returns {{heading: boolean, takes: (number | undefined)[]}} for each column the number of its field
 */
export function fitted(rows, fields, isChoice) {
  const width = Math.max(...rows.map((row) => row.length));
  const columns = Array.from({ length: width }, (_, at) => rows.map((row) => row[at] ?? ""));
  const names = rows.length > 1 ? named(columns, fields) : [];
  const heading = names.length > 0;
  const takes = heading ? names : Array(width).fill(undefined);
  const cells = columns.map((column) => column.slice(Number(heading)).filter(Boolean));
  const left = () => cells.flatMap((column, at) => (column.length && takes[at] === undefined ? [at] : []));
  const free = () => fields.flatMap((_, at) => (takes.includes(at) ? [] : [at]));

  for (const [kind, written] of KINDS) {
    const to = free().filter((at) => fields[at].matches(kind));
    const from = left().filter((at) => cells[at].every((cell) => written.test(cell)));
    if (!heading || from.length === to.length) from.slice(0, to.length).forEach((at, index) => { takes[at] = to[index]; });
  }

  const texts = free().filter((at) => !KINDS.some(([kind]) => fields[at].matches(kind)));
  let from = left();
  for (const isOther of [isChoice, isLevel]) {
    if (from.length > texts.length) from = from.filter((at) => !cells[at].every(isOther));
  }
  const sure = heading ? from.filter((at) => at === 0 && texts[0] === 0) : from.slice(0, from.length > texts.length ? 1 : undefined);
  for (const at of sure) {
    if (!(fields[texts[0]]?.matches("textarea") && cells[at].every(isLevel))) takes[at] = texts.shift();
  }
  return { heading, takes };
}
