/**
 * What the rows and columns of a budget are when it comes from a spreadsheet: costs, or the sheet's own
 * headings, parts and sums.
 * @module ledger
 */

export const NUMBER = /^[-−]?\d[\d\s\u00a0\u202f.,']*(?:[tm]?kr|sek|:-)?$/i;
export const NOTHING = /^[-–−]\s*(?:kr)?$/; // how a sheet shows 0 kr
const YEAR = /^(?:år )?(?:19|20)\d\d$/i;
// A name only proposes that a row is a sum; the amounts decide.
const SUM = /^(?:del|slut)?(?:summa|total)|^s:a\b|\b(?:summa|totalt?|s:a)[:.]?$/i;
const PHASE = /^kostnader\b(?! för)/i;
const CHOICE = /slag|typ|form|kategori/i; // what is chosen in a list
const NO_AMOUNT = /konto|antal|nummer|\bnr\b|omfattning|procent|%|timmar|månader|pris/i;
const PAYS = /betal|finansi/i;
const PAYER = /kommun|region|förbund|kassan|förmedling|förening|stiftelse|^egn?a |^själva?$|\bab$/i;
const MANY = 100; // and more is an amount, beside
const A_COST = 1_000;

const rest = (/** @type {string[]} */ row) => row.slice(1).filter(Boolean);
const hasAmounts = (/** @type {string[]} */ row) => rest(row).some((cell) => NUMBER.test(cell));
const isHeading = (/** @type {string[]} */ row) => rest(row).length > 0
  && rest(row).every((cell) => YEAR.test(cell) || !(NUMBER.test(cell) || NOTHING.test(cell)));

/**
 * Finds the costs, the part of the sheet that each stands in, and what the columns are called.
 * @param {string[][]} rows
 * @returns {{heading: string[], wanted: {cells: string[], part: string}[], sums: string[]}}
 */
export function sorted(rows) {
  const first = rows.findIndex((row) => hasAmounts(row) && !isHeading(row));
  const heading = rows.slice(0, Math.max(first, 0)).find(isHeading) ?? [];
  const named = rows.some((row) => hasAmounts(row) && row.some((cell) => cell && !NUMBER.test(cell)));
  const wordsOf = (/** @type {string[]} */ cells) => cells.filter((cell) => cell && !NUMBER.test(cell));
  const looksLikeSum = (/** @type {string[]} */ cells) => SUM.test(wordsOf(cells)[0] ?? "") || (named && !wordsOf(cells).length);
  const isRepeated = (/** @type {string[]} */ cells) => heading.length > 0 && rest(cells).join() === rest(heading).join();
  const wanted = [];
  const sums = [];
  let part = "";
  rows.forEach((cells, at) => {
    const words = wordsOf(cells);
    const below = rows.slice(at + 1).filter((row) => !looksLikeSum(row) && !isRepeated(row));
    if (first >= 0 && words.length > 0 && cells.filter(Boolean).length === 1) [part] = words;
    else if (isRepeated(cells)) return;
    else if (looksLikeSum(cells) && [wanted.map((row) => row.cells).reverse(), below].some((others) => addsUp(cells, others))) {
      sums.push(describe(words[0] ?? "Rad utan namn", cells.filter((cell) => NUMBER.test(cell))));
    } else wanted.push({ cells, part });
  });
  return { heading: withSum(wanted.map(({ cells }) => cells), heading), wanted, sums };
}

const describe = (/** @type {string} */ name, /** @type {string[]} */ amounts) => (amounts.length ? `${name} (${amounts.join("; ")})` : name);

/**
 * Says whether each amount of a row is the sum of a column in the nearest rows, apart from rounding.
 * @param {string[]} cells
 * @param {string[][]} others the nearest first
 */
function addsUp(cells, others) {
  const signed = (/** @type {string} */ cell) => (NUMBER.test(cell) ? value(cell.replace(/\.(\d\d?)$/, ",$1")) * (/^[-−]/.test(cell) ? -1 : 1) : 0);
  const amounts = cells.map(signed).filter(Boolean);
  const totals = [];
  return !amounts.length || others.some((row, count) => {
    row.forEach((cell, at) => { totals[at] = (totals[at] ?? 0) + signed(cell); });
    const candidates = [...totals, totals.reduce((sum, total) => sum + total, 0)];
    return amounts.every((amount) => candidates.some((total) => Math.abs(total - amount) <= (count + 1) / 2));
  });
}

const value = (/** @type {string} */ cell) => Number((cell ?? "").replace(/[^\d,]/g, "").replace(",", ".")) || 0;

/**
 * Calls the last column a sum when nothing else is said and it is the sum of those before.
 * @param {string[][]} rows
 * @param {string[]} heading
 */
function withSum(rows, heading) {
  const last = Math.max(0, ...rows.map((row) => row.length)) - 1;
  const isSum = rows.every((row) => {
    const amounts = row.slice(0, last).filter((cell) => NUMBER.test(cell)).map(value);
    return amounts.length > 1 && amounts.reduce((sum, one) => sum + one, 0) === value(row[last]);
  });
  return last > 0 && isSum && !heading[last] ? Array.from({ length: last + 1 }, (_, at) => (at < last ? heading[at] ?? "" : "Summa")) : heading;
}

/**
 * Turns a budget that is one long list, each phase with its sum above its costs, into a table with a column for
 * each phase. A sum can be chance, so a phase is also called "Kostnader …" or has a cost that another has too.
 * @param {string[][]} rows
 * @returns {{periods: string[], rows: string[][], left: string[], sums: string[]} | null} left: amounts outside the phases
 */
export function byPhase(rows) {
  const filled = rows.map((row) => row.filter(Boolean));
  if (filled.some((row) => row.length > 2)) return null;
  const lines = filled.filter(([, cell]) => NUMBER.test(cell ?? "") && value(cell))
    .map(([name, cell]) => ({ name: name.replace(/\s+/g, " "), cell, ore: Math.round(value(cell) * (/^[-−]/.test(cell) ? -100 : 100)) }));
  const groups = [];
  for (let at = 0; at < lines.length; at += 1) {
    let sum = 0;
    const count = lines.slice(at + 1).findIndex(({ ore }) => (sum += ore) === lines[at].ore) + 1;
    if (count < 2 || SUM.test(lines[at].name)) continue;
    groups.push({ head: lines[at], costs: lines.slice(at + 1, at + 1 + count) });
    at += count;
  }
  const phases = groups.filter((one) => PHASE.test(one.head.name)
    || groups.some((other) => other !== one && other.costs.some(({ name }) => one.costs.some((cost) => cost.name === name))));
  if (!phases.length) return null;

  const table = [];
  phases.forEach(({ costs }, at) => costs.forEach(({ name, cell }) => {
    const isFree = (/** @type {string[]} */ row) => row[0] === name && !row[at + 1];
    if (!table.some(isFree)) table.push([name, ...phases.map(() => "")]);
    table.find(isFree)[at + 1] = cell;
  }));
  const periods = phases.map(({ head }) => (/\((.+)\)/.exec(head.name)?.[1] ?? head.name).replace(/^(?:kostnader|år) (?=\d)/i, ""));
  const taken = phases.flatMap(({ head, costs }) => [head, ...costs]);
  const left = lines.filter((line) => !taken.includes(line)).map(({ name, cell }) => describe(name, [cell]));
  return { periods, rows: [["", ...periods], ...table], left, sums: phases.map(({ head }) => describe(head.name, [head.cell])) };
}

/**
 * Gives each phase a column: the one that is called so, or one without amounts. Empty ones that are over lose
 * their names, and go away when the budget is saved.
 * @param {HTMLFormElement} form
 * @param {string[]} periods
 * @returns {number} how many columns are lacking; nothing is changed then
 */
export function namePeriods(form, periods) {
  const heads = [...form.querySelectorAll("input[name^=periods-]")];
  const wanted = periods.filter((name) => !heads.some((head) => head.value === name));
  const free = heads.filter((head, at) => !periods.includes(head.value)
    && [...form.querySelectorAll(`input[name$=-amounts-${at}]`)].every((amount) => !amount.value));
  if (free.length < wanted.length) return wanted.length - free.length;
  if (wanted.length) free.forEach((head, at) => { head.value = wanted[at] ?? ""; });
  return 0;
}

/** The period that a field of amounts is for. */
const periodOf = (/** @type {HTMLInputElement} */ field) => field.form.elements[`periods-${field.name.split("-").pop()}`]?.value;

/**
 * Says for each column which field takes it. Words are what a cost is, its kind or who pays; amounts go to the
 * period that the column is called after, or else to fields of amounts in order. Sums, accounts, how many and
 * the price of each have none.
 * @param {string[][]} rows
 * @param {string[]} heading
 * @param {HTMLInputElement[]} fields of a row, from the one that was pasted in
 * @param {(cell: string) => boolean} isChoice says whether it is chosen in the row
 * @returns {(number | undefined)[]}
 */
export function columns(rows, heading, fields, isChoice) {
  const cells = Array.from({ length: Math.max(...rows.map((row) => row.length)) }, (_, at) => rows.map((row) => row[at]).filter(Boolean));
  const used = cells.flatMap((column, at) => (column.length && !isSumOf(heading, at) ? [at] : []));
  const isWords = (/** @type {number} */ at) => (at === 0 && cells[at].every((cell) => YEAR.test(cell)))
    || !(cells[at].some((cell) => NUMBER.test(cell)) || cells[at].every((cell) => NOTHING.test(cell)));
  const words = used.filter(isWords);
  const amounts = paid(rows, used.filter((at) => !isWords(at) && !(at < words[0]) && !NO_AMOUNT.test(heading[at] ?? "")));

  const takes = Array(cells.length).fill(undefined);
  const named = words.filter((at) => !CHOICE.test(heading[at] ?? ""));
  const payer = fields.findIndex((field) => field.matches("[list]"));
  const pays = named.slice(1).find((at) => PAYS.test(heading[at] ?? "") || cells[at].every((cell) => PAYER.test(cell)));
  if (payer > 0 && pays) takes[pays] = payer;
  const what = named.filter((at) => takes[at] === undefined);
  const told = what.filter((at) => !cells[at].every(isChoice));
  // What a cost is may stand in several columns: "Handledare", "80 %".
  if (!fields[0].matches(".budget-amount")) (told.length ? told : what).slice(0, payer > 0 ? undefined : 1).forEach((at) => { takes[at] = 0; });

  const free = fields.flatMap((field, at) => (field.matches(".budget-amount") ? [at] : []));
  const called = heading.map((cell) => free.find((at) => cell && periodOf(fields[at]) === cell.replace(/^år /i, "")));
  const isCalled = called.some((at) => at !== undefined);
  amounts.forEach((at) => { takes[at] = isCalled ? called[at] : free.shift(); });
  return takes;
}

/**
 * Leaves out how many, and the price of each.
 * @param {string[][]} rows
 * @param {number[]} columns of numbers
 */
function paid(rows, columns) {
  const isBig = rows.some((row) => columns.some((at) => value(row[at]) >= A_COST));
  const many = columns.filter((at) => isBig && rows.every((row) => value(row[at]) < MANY));
  const costs = columns.filter((at) => !many.includes(at));
  const last = costs.at(-1);
  const isPrice = (/** @type {number} */ at) => at !== last
    && many.some((number) => rows.every((row) => value(row[at]) * value(row[number]) === value(row[last])));
  return costs.filter((at) => !isPrice(at));
}

export const isSumOf = (/** @type {string[]} */ heading, /** @type {number} */ at) => SUM.test(heading[at] ?? "");
