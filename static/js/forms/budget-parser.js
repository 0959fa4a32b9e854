/**
 * Classifies the rows and columns of a budget pasted from a spreadsheet as costs, or as the sheet's own
 * headings, sections and sums.
 */
import { fieldOf, queryAll } from "../core/dom.js";

/** @import { TextField } from "../core/dom.js" */

export const NUMBER = /^[-−]?\d[\d\s\u00a0\u202f.,']*(?:[tm]?kr|sek|:-)?$/i;
export const ZERO_AMOUNT = /^[-–−]\s*(?:kr)?$/; // how a sheet shows 0 kr
const YEAR = /^(?:år )?(?:19|20)\d\d$/i;
// A name only suggests that a row is a sum; the amounts decide.
const SUM = /^(?:del|slut)?(?:summa|total)|^s:a\b|\b(?:summa|totalt?|s:a)[:.]?$/i;
const PHASE = /^kostnader\b(?! för)/i;
const CHOICE_HEADING = /slag|typ|form|kategori/i; // a column whose values are options in a list
const NON_AMOUNT_HEADING = /konto|antal|nummer|\bnr\b|omfattning|procent|%|timmar|månader|pris/i;
const PAYER_HEADING = /betal|finansi/i;
const PAYER = /kommun|region|förbund|kassan|förmedling|förening|stiftelse|^egn?a |^själva?$|\bab$/i;
const QUANTITY_LIMIT = 100; // numbers below this are quantities, if the table also has a LARGE_AMOUNT
const LARGE_AMOUNT = 1_000;

const valueCellsOf = (/** @type {string[]} */ row) => row.slice(1).filter(Boolean);
const hasAmounts = (/** @type {string[]} */ row) => valueCellsOf(row).some((cell) => NUMBER.test(cell));
const isHeading = (/** @type {string[]} */ row) =>
  valueCellsOf(row).length > 0 &&
  valueCellsOf(row).every((cell) => YEAR.test(cell) || !(NUMBER.test(cell) || ZERO_AMOUNT.test(cell)));

/**
 * Finds the cost rows, the section of the sheet that each is in, and the column headings.
 * @param {string[][]} rows
 * @returns {{heading: string[], wanted: {cells: string[], part: string}[], sums: string[]}}
 */
export function classifyRows(rows) {
  const firstAmountRow = rows.findIndex((row) => hasAmounts(row) && !isHeading(row));
  const heading = rows.slice(0, Math.max(firstAmountRow, 0)).find(isHeading) ?? [];
  const hasNamedRows = rows.some((row) => hasAmounts(row) && row.some((cell) => cell && !NUMBER.test(cell)));
  const wordsOf = (/** @type {string[]} */ cells) => cells.filter((cell) => cell && !NUMBER.test(cell));
  const looksLikeSum = (/** @type {string[]} */ cells) =>
    SUM.test(wordsOf(cells)[0] ?? "") || (hasNamedRows && !wordsOf(cells).length);
  const isRepeated = (/** @type {string[]} */ cells) =>
    heading.length > 0 && valueCellsOf(cells).join() === valueCellsOf(heading).join();
  const costRows = [];
  const sums = [];
  let section = "";
  rows.forEach((cells, index) => {
    const words = wordsOf(cells);
    const below = rows.slice(index + 1).filter((row) => !looksLikeSum(row) && !isRepeated(row));
    if (firstAmountRow >= 0 && words.length > 0 && cells.filter(Boolean).length === 1) [section] = words;
    else if (isRepeated(cells)) return;
    else if (
      looksLikeSum(cells) &&
      [costRows.map((row) => row.cells).reverse(), below].some((others) => addsUp(cells, others))
    ) {
      sums.push(
        describeAmounts(
          words[0] ?? "Rad utan namn",
          cells.filter((cell) => NUMBER.test(cell)),
        ),
      );
    } else costRows.push({ cells, part: section });
  });
  return {
    heading: labelSumColumn(
      costRows.map(({ cells }) => cells),
      heading,
    ),
    wanted: costRows,
    sums,
  };
}

const describeAmounts = (/** @type {string} */ name, /** @type {string[]} */ amounts) =>
  amounts.length ? `${name} (${amounts.join("; ")})` : name;

/**
 * Says whether each amount of a row is the sum of a column in the nearest rows, apart from rounding.
 * @param {string[]} cells
 * @param {string[][]} others the nearest first
 */
function addsUp(cells, others) {
  const parseSigned = (/** @type {string} */ cell) =>
    NUMBER.test(cell) ? parseAmount(cell.replace(/\.(\d\d?)$/, ",$1")) * (/^[-−]/.test(cell) ? -1 : 1) : 0;
  const amounts = cells.map(parseSigned).filter(Boolean);
  const totals = [];
  return (
    !amounts.length ||
    others.some((row, count) => {
      row.forEach((cell, index) => {
        totals[index] = (totals[index] ?? 0) + parseSigned(cell);
      });
      const candidates = [...totals, totals.reduce((sum, total) => sum + total, 0)];
      return amounts.every((amount) => candidates.some((total) => Math.abs(total - amount) <= (count + 1) / 2));
    })
  );
}

const parseAmount = (/** @type {string} */ cell) => Number((cell ?? "").replace(/[^\d,]/g, "").replace(",", ".")) || 0;

/**
 * Labels the last column as a sum if it has no heading and equals the sum of the columns before it.
 * @param {string[][]} rows
 * @param {string[]} heading
 */
function labelSumColumn(rows, heading) {
  const last = Math.max(0, ...rows.map((row) => row.length)) - 1;
  const isSum = rows.every((row) => {
    const amounts = row
      .slice(0, last)
      .filter((cell) => NUMBER.test(cell))
      .map(parseAmount);
    return amounts.length > 1 && amounts.reduce((sum, amount) => sum + amount, 0) === parseAmount(row[last]);
  });
  return last > 0 && isSum && !heading[last]
    ? Array.from({ length: last + 1 }, (_, index) => (index < last ? (heading[index] ?? "") : "Summa"))
    : heading;
}

/**
 * Turns a budget that is one long list, each phase with its sum above its costs, into a table with a
 * column per phase. A sum can match by chance, so a phase must also be named "Kostnader …" or share a cost
 * with another.
 * @param {string[][]} rows
 * @returns {{periods: string[], rows: string[][], left: string[], sums: string[]} | null} left: amounts outside the phases
 */
export function pivotByPhase(rows) {
  const filled = rows.map((row) => row.filter(Boolean));
  if (filled.some((row) => row.length > 2)) return null;
  const lines = filled
    .filter(([, cell]) => NUMBER.test(cell ?? "") && parseAmount(cell))
    .map(([name, cell]) => ({
      name: name.replace(/\s+/g, " "),
      cell,
      ore: Math.round(parseAmount(cell) * (/^[-−]/.test(cell) ? -100 : 100)),
    }));
  const groups = [];
  for (let index = 0; index < lines.length; index += 1) {
    let sum = 0;
    const count =
      lines.slice(index + 1).findIndex(({ ore }) => {
        sum += ore;
        return sum === lines[index].ore;
      }) + 1;
    if (count < 2 || SUM.test(lines[index].name)) continue;
    groups.push({ head: lines[index], costs: lines.slice(index + 1, index + 1 + count) });
    index += count;
  }
  const phases = groups.filter(
    (group) =>
      PHASE.test(group.head.name) ||
      groups.some(
        (other) => other !== group && other.costs.some(({ name }) => group.costs.some((cost) => cost.name === name)),
      ),
  );
  if (!phases.length) return null;

  const table = [];
  for (const [index, { costs }] of phases.entries()) {
    for (const { name, cell } of costs) {
      const isFree = (/** @type {string[]} */ row) => row[0] === name && !row[index + 1];
      if (!table.some(isFree)) table.push([name, ...phases.map(() => "")]);
      table.find(isFree)[index + 1] = cell;
    }
  }
  const periods = phases.map(({ head }) =>
    (/\((.+)\)/.exec(head.name)?.[1] ?? head.name).replace(/^(?:kostnader|år) (?=\d)/i, ""),
  );
  const phaseLines = phases.flatMap(({ head, costs }) => [head, ...costs]);
  const otherAmounts = lines
    .filter((line) => !phaseLines.includes(line))
    .map(({ name, cell }) => describeAmounts(name, [cell]));
  return {
    periods,
    rows: [["", ...periods], ...table],
    left: otherAmounts,
    sums: phases.map(({ head }) => describeAmounts(head.name, [head.cell])),
  };
}

/**
 * Assigns each phase a column: the one with its name, or one without amounts. Leftover empty columns lose
 * their names, and are removed when the budget is saved.
 * @param {HTMLFormElement} form
 * @param {string[]} periods
 * @returns {number} the number of missing columns; if any are missing, nothing is changed
 */
export function namePeriods(form, periods) {
  const nameInputs = queryAll(form, "[name^=periods-]", HTMLInputElement);
  const newPeriods = periods.filter((name) => !nameInputs.some((head) => head.value === name));
  const freeInputs = nameInputs.filter(
    (head, index) =>
      !periods.includes(head.value) &&
      queryAll(form, `[name$=-amounts-${index}]`, HTMLInputElement).every((amount) => !amount.value),
  );
  if (freeInputs.length < newPeriods.length) return newPeriods.length - freeInputs.length;
  if (newPeriods.length)
    freeInputs.forEach((head, index) => {
      head.value = newPeriods[index] ?? "";
    });
  return 0;
}

/** Returns the period that an amount field belongs to. */
const periodOf = (/** @type {TextField} */ field) =>
  fieldOf(field.form, `periods-${field.name.split("-").pop()}`)?.value;

/**
 * Returns the field index for each column. Text is a cost's description, kind or payer. Amounts go to the
 * period that the heading names, or else to the amount fields in order. Sums, accounts, quantities and
 * unit prices are not mapped.
 * @param {string[][]} rows
 * @param {string[]} heading
 * @param {TextField[]} fields of a row, from the one that was pasted in
 * @param {(cell: string) => boolean} isChoice whether a cell matches one of the row's choices
 * @returns {(number | undefined)[]}
 */
export function mapBudgetColumns(rows, heading, fields, isChoice) {
  const cells = Array.from({ length: Math.max(...rows.map((row) => row.length)) }, (_, index) =>
    rows.map((row) => row[index]).filter(Boolean),
  );
  const usedColumns = cells.flatMap((column, index) => (column.length && !isSumColumn(heading, index) ? [index] : []));
  const isTextColumn = (/** @type {number} */ index) =>
    (index === 0 && cells[index].every((cell) => YEAR.test(cell))) ||
    !(cells[index].some((cell) => NUMBER.test(cell)) || cells[index].every((cell) => ZERO_AMOUNT.test(cell)));
  const textColumns = usedColumns.filter(isTextColumn);
  const amounts = selectCostColumns(
    rows,
    usedColumns.filter(
      (index) => !isTextColumn(index) && !(index < textColumns[0]) && !NON_AMOUNT_HEADING.test(heading[index] ?? ""),
    ),
  );

  const targets = Array(cells.length).fill(undefined);
  const nameColumns = textColumns.filter((index) => !CHOICE_HEADING.test(heading[index] ?? ""));
  const payerField = fields.findIndex((field) => field.matches("[list]"));
  const payerColumn = nameColumns
    .slice(1)
    .find((index) => PAYER_HEADING.test(heading[index] ?? "") || cells[index].every((cell) => PAYER.test(cell)));
  if (payerField > 0 && payerColumn) targets[payerColumn] = payerField;
  const descriptionColumns = nameColumns.filter((index) => targets[index] === undefined);
  const freeTextColumns = descriptionColumns.filter((index) => !cells[index].every(isChoice));
  // A cost's description may span several columns: "Handledare", "80 %".
  if (!fields[0].matches(".budget-amount"))
    (freeTextColumns.length ? freeTextColumns : descriptionColumns)
      .slice(0, payerField > 0 ? undefined : 1)
      .forEach((index) => {
        targets[index] = 0;
      });

  const amountFields = fields.flatMap((field, index) => (field.matches(".budget-amount") ? [index] : []));
  const periodTargets = heading.map((cell) =>
    amountFields.find((index) => cell && periodOf(fields[index]) === cell.replace(/^år /i, "")),
  );
  const hasPeriodHeadings = periodTargets.some((index) => index !== undefined);
  amounts.forEach((index) => {
    targets[index] = hasPeriodHeadings ? periodTargets[index] : amountFields.shift();
  });
  return targets;
}

/**
 * Excludes the columns of quantities and unit prices.
 * @param {string[][]} rows
 * @param {number[]} numberColumns
 */
function selectCostColumns(rows, numberColumns) {
  const hasLargeAmounts = rows.some((row) => numberColumns.some((index) => parseAmount(row[index]) >= LARGE_AMOUNT));
  const quantityColumns = numberColumns.filter(
    (index) => hasLargeAmounts && rows.every((row) => parseAmount(row[index]) < QUANTITY_LIMIT),
  );
  const costs = numberColumns.filter((index) => !quantityColumns.includes(index));
  const last = costs.at(-1);
  const isPrice = (/** @type {number} */ index) =>
    index !== last &&
    quantityColumns.some((quantityColumn) =>
      rows.every((row) => parseAmount(row[index]) * parseAmount(row[quantityColumn]) === parseAmount(row[last])),
    );
  return costs.filter((index) => !isPrice(index));
}

export const isSumColumn = (/** @type {string[]} */ heading, /** @type {number} */ index) =>
  SUM.test(heading[index] ?? "");
