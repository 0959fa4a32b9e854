/**
 * Maps each column of a pasted table to a field of a row: by heading, or else by the kind of content. An
 * ambiguous column is not mapped.
 */
import { queryAll } from "../core/dom.js";

/** @import { TextField } from "../core/dom.js" */

/** @type {[string, RegExp][]} selectors for kinds of field, each with a pattern for its content */
const FIELD_PATTERNS = [
  [
    "[data-date-picker] *",
    /\b(?:19|20)\d\d\b|\d\s?\/\s?\d|^\d{6}$|\d\.? (?:jan|feb|mar|apr|maj|jun|jul|aug|sep|okt|nov|dec)/i,
  ],
  ["[inputmode=email]", /@/],
  ["[type=tel]", /^\+?[\d\s()–-]{6,}$/],
  ["[inputmode=numeric]", /^(?:ca |€ ?)?\d[\d\s.,]*\D*$/],
];
const RISK_LEVEL =
  /^(?:mycket|ganska|hög|låg|medel|medium|måttlig|liten|litet|små|stor|sannolik|osannolik|trolig|möjlig|allvarlig|lindrig|kännbar|försumbar|kritisk|katastrofal|röd|gul|grön|[hlms]$)/;
const STEM_LENGTH = 5; // so that "Lokalhyra" matches "Lokaler"

/** @type {[RegExp, string][]} other names that budgets use for the standard kinds of cost */
const COST_SYNONYMS = [
  [/^lön(?:er|e|\b)/, "personal"],
  [/^hyr(?:a|or)$/, "lokaler"],
  [/^konsult/, "externa"],
  [/^deltagarersätt/, "ersättning"],
  [/^(?:overhead|oh\b)/, "indirekta"],
];

/** @typedef {HTMLOptionElement | HTMLInputElement} Choice */

const stem = (/** @type {string} */ word) =>
  (COST_SYNONYMS.find(([pattern]) => pattern.test(word.toLowerCase()))?.[1] ?? word.toLowerCase()).slice(
    0,
    STEM_LENGTH,
  );
const choiceTextOf = (/** @type {Choice} */ choice) =>
  (choice instanceof HTMLOptionElement ? choice.text : choice.labels[0].textContent).trim();
/** @param {Element} row @returns {Choice[]} */
const choicesOf = (row) => queryAll(row, "option:not([value='']), [type=radio]");

/** Finds the option or radio button in a row that matches a cell. */
export const findChoice = (/** @type {Element} */ row, /** @type {string} */ cell) =>
  choicesOf(row).find((choice) => stem(choiceTextOf(choice)) === stem(cell));

/** Clears a row's selected options and radio buttons. */
export function clearChoices(/** @type {Element} */ row) {
  for (const choice of choicesOf(row)) Object.assign(choice, { selected: false, checked: false });
}

/**
 * Selects the choice that matches one of the words, unless the row already has a selection.
 * @param {Element} row
 * @param {string[]} words
 * @returns {string | undefined} the word that matches the selection
 */
export function selectChoice(row, words) {
  const chosen = choicesOf(row).find((choice) => choice.matches(":checked"));
  if (chosen) return words.find((word) => findChoice(row, word) === chosen);
  const matchingWord = words.find((word) => findChoice(row, word));
  if (matchingWord) Object.assign(findChoice(row, matchingWord), { selected: true, checked: true });
  return matchingWord;
}

/** Returns whether a cell is a risk rating, such as "Hög (3)", which cannot be the text of a mitigation. */
const isRiskLevel = (/** @type {string} */ cell) =>
  cell
    .toLowerCase()
    .split(/[^a-zåäö]+/)
    .filter(Boolean)
    .every((word) => RISK_LEVEL.test(word));

const labelOf = (/** @type {TextField} */ field) => (field.labels[0]?.textContent ?? "").trim().toLowerCase();

/**
 * Finds the field for each heading: first by the start of its label, then by one word, as in "Föreslagna
 * åtgärder".
 * @param {string[][]} columns of cells, the heading first
 * @param {TextField[]} fields
 * @returns {(number | undefined)[]} empty when the first row is not a heading
 */
function matchHeadings(columns, fields) {
  const targets = Array(columns.length).fill(undefined);
  const assignMatches = (/** @type {(heading: string, label: string) => boolean} */ matches) =>
    columns.forEach(([heading, ...cells], columnIndex) => {
      const target = fields.findIndex(
        (field, index) =>
          !targets.includes(index) &&
          matches(heading.toLowerCase(), labelOf(field)) &&
          !(field.matches("textarea") && cells.every(isRiskLevel)),
      );
      if (heading && targets[columnIndex] === undefined && target >= 0) targets[columnIndex] = target;
    });
  assignMatches((heading, label) => label.startsWith(heading));
  const hasPrefixMatch = targets.some((target) => target !== undefined);
  assignMatches((heading, label) => heading.split(/\s+/).some((word) => word.startsWith(label.split(/\s+/)[0])));
  const matchCount = targets.filter((target) => target !== undefined).length;
  const hasRiskHeading = columns.some(
    ([heading, ...cells]) => heading && !isRiskLevel(heading) && cells.every(isRiskLevel),
  );
  return hasPrefixMatch || matchCount > 1 || (matchCount && hasRiskHeading) ? targets : [];
}

/**
 * @param {string[][]} rows
 * @param {TextField[]} fields of a row, from the one that was pasted in
 * @param {(cell: string) => boolean} isChoice whether a cell matches one of the row's choices
 * @returns {{heading: boolean, takes: (number | undefined)[]}} `takes` has the field index for each column
 */
export function mapColumnsToFields(rows, fields, isChoice) {
  const width = Math.max(...rows.map((row) => row.length));
  const columns = Array.from({ length: width }, (_, columnIndex) => rows.map((row) => row[columnIndex] ?? ""));
  const headingTargets = rows.length > 1 ? matchHeadings(columns, fields) : [];
  const heading = headingTargets.length > 0;
  const targets = heading ? headingTargets : Array(width).fill(undefined);
  const cells = columns.map((column) => column.slice(Number(heading)).filter(Boolean));
  const listUnmappedColumns = () =>
    cells.flatMap((column, columnIndex) => (column.length && targets[columnIndex] === undefined ? [columnIndex] : []));
  const listFreeFields = () => fields.flatMap((_, fieldIndex) => (targets.includes(fieldIndex) ? [] : [fieldIndex]));

  for (const [selector, pattern] of FIELD_PATTERNS) {
    const freeFields = listFreeFields().filter((fieldIndex) => fields[fieldIndex].matches(selector));
    const matchingColumns = listUnmappedColumns().filter((columnIndex) =>
      cells[columnIndex].every((cell) => pattern.test(cell)),
    );
    if (!heading || matchingColumns.length === freeFields.length)
      matchingColumns.slice(0, freeFields.length).forEach((columnIndex, index) => {
        targets[columnIndex] = freeFields[index];
      });
  }

  const textFields = listFreeFields().filter(
    (fieldIndex) => !FIELD_PATTERNS.some(([selector]) => fields[fieldIndex].matches(selector)),
  );
  let textColumns = listUnmappedColumns();
  for (const isOther of [isChoice, isRiskLevel]) {
    if (textColumns.length > textFields.length)
      textColumns = textColumns.filter((columnIndex) => !cells[columnIndex].every(isOther));
  }
  const unambiguousColumns = heading
    ? textColumns.filter((columnIndex) => columnIndex === 0 && textFields[0] === 0)
    : textColumns.slice(0, textColumns.length > textFields.length ? 1 : undefined);
  for (const columnIndex of unambiguousColumns) {
    if (!(fields[textFields[0]]?.matches("textarea") && cells[columnIndex].every(isRiskLevel)))
      targets[columnIndex] = textFields.shift();
  }
  return { heading, takes: targets };
}
