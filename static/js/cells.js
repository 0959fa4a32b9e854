/**
 * Cells copied from a spreadsheet or a table in Word, spread over the rows and fields of a list from the
 * field that they are pasted in. In a budget amounts go to the fields of amounts; headings and sums are
 * left out, since the page has its own. What was left out is said under the list.
 * @module cells
 */
import { bodyOf, gridOf } from "./clipboard.js";
import { choiceOf, choose, fitted, unchoose } from "./fits.js";
import { byPhase, columns, isSumOf, namePeriods, NOTHING, NUMBER, sorted } from "./ledger.js";

const LABEL = /^(?:[•·▪o*–-]|\(?(?:\d{1,2}|[a-z])[.)])$/; // what a point begins with, before its tab
const FIELDS = "input[name]:not([type=hidden], [type=radio], [type=checkbox]), textarea";
const BROKEN = /(^|[\t\n])"((?:[^"]|"")*\n(?:[^"]|"")*)"(?=[\t\n]|$)/g; // a cell with lines of its own

/**
 * @param {string} text as a spreadsheet copies it
 * @returns {string[][]} rows of cells; none when it is ordinary text
 */
function read(text) {
  const plain = text.replaceAll("\r\n", "\n").replace(/\n+$/, "")
    .replace(BROKEN, (_, before, cell) => before + cell.replace(/\s*\n\s*/g, " ").replaceAll('""', '"'));
  const rows = plain.split("\n").map((row) => row.split("\t").map((cell) => cell.trim())).filter((row) => row.some(Boolean));
  const isColumn = rows.length > 1 && rows.every(([cell]) => NUMBER.test(cell));
  return isColumn || rows.some((row) => row.length > 1) ? rows : [];
}

/**
 * Says whether every line is a row of a table, and none is text with a tab in it.
 * @param {string[][]} rows
 */
const isTable = (rows) => rows.every((row) => row.length > 1 && !LABEL.test(row[0]));

/**
 * Reads the clipboard: Word tells where a cell with several paragraphs ends in its HTML alone.
 * @param {DataTransfer} carried
 */
function rowsOf(carried) {
  const body = bodyOf(carried.getData("text/html"));
  const table = body.querySelector("table");
  body.querySelectorAll("p, li, br").forEach((end) => end.after(" "));
  const isAll = table?.querySelector("td p") && table.textContent.trim() === body.textContent.trim();
  const rows = isAll ? gridOf(table, (cell) => cell.textContent.replace(/\s+/g, " ").trim(), "").filter((row) => row.some(Boolean)) : [];
  return withoutNumbers(rows.some((row) => row.length > 1) ? rows : read(carried.getData("text/plain")));
}

/**
 * Leaves out a first column that only numbers the rows: the page does so itself.
 * @param {string[][]} rows
 */
function withoutNumbers(rows) {
  const counted = rows.filter(([cell]) => /^\d/.test(cell));
  const isCount = counted.length >= rows.length - 1 && counted.length > 0
    && counted.every(([cell, next], at) => cell.replace(/[.)]$/, "") === String(at + 1) && /^\D/.test(next ?? ""));
  return isCount ? rows.map((row) => row.slice(1)) : rows;
}

/** @typedef {(cell: string) => boolean} IsChoice */

/** @param {string[][]} rows @param {HTMLInputElement[]} fields @param {IsChoice} isChoice */
function costs(rows, fields, isChoice) {
  const { heading, wanted, sums } = sorted(rows);
  return { heading, wanted, sums, takes: wanted.length ? columns(wanted.map(({ cells }) => cells), heading, fields, isChoice) : [] };
}

/** @param {string[][]} rows @param {HTMLInputElement[]} fields @param {IsChoice} isChoice */
function others(rows, fields, isChoice) {
  const { heading, takes } = fitted(rows, fields, isChoice);
  return { heading: [], sums: [], takes, wanted: rows.slice(Number(heading)).map((cells) => ({ cells, part: "" })) };
}

/** @param {HTMLElement} editor a list of rows (clauses.js); a budget is laid out as a table */
export function start(editor) {
  const list = /** @type {HTMLElement} */ (editor.querySelector("[data-rows]"));
  const budget = list.matches("tbody");
  const told = document.createElement("p");
  told.className = "field-help";
  told.setAttribute("role", "status");
  (list.closest("table") ?? list).after(told);

  const fieldsOf = (/** @type {Element} */ row) => [...row.querySelectorAll(FIELDS)];
  const add = () => /** @type {HTMLElement} */ (editor.querySelector("button[data-add]"))?.click();

  list.addEventListener("paste", (event) => {
    const field = /** @type {HTMLInputElement} */ (event.target);
    const rows = event.clipboardData ? rowsOf(event.clipboardData) : [];
    if (!field.matches(FIELDS) || !rows.length || !(budget || isTable(rows))) return;
    let row = field.closest("[data-row]");
    const column = fieldsOf(row).indexOf(field);
    const free = fieldsOf(row).slice(column);
    const isChoice = (/** @type {string} */ cell) => Boolean(choiceOf(row, cell));
    const phased = editor.id === "costs" && column === 0 ? byPhase(rows) : null;
    const lacking = phased ? namePeriods(field.form, phased.periods) : 0;
    if (lacking) {
      event.preventDefault();
      told.textContent = `Tabellen behöver en kolumn för varje period: ${phased.periods.join(", ")}. `
        + `Lägg till ${lacking === 1 ? "en period" : `${lacking} perioder`} och klistra in igen.`;
      return;
    }
    const { heading, wanted, sums, takes } = budget ? costs(phased?.rows ?? rows, free, isChoice) : others(rows, free, isChoice);
    if (!takes.some((to) => to !== undefined)) return; // ordinary text
    event.preventDefault();

    const over = wanted.flatMap(({ cells, part }, index) => {
      if (index && !row.nextElementSibling) add();
      if (index) row = row.nextElementSibling;
      const [name] = fieldsOf(row);
      const called = name.value;
      const fields = fieldsOf(row).slice(column);
      new Set(takes).forEach((to) => {
        const words = cells.filter((cell, at) => cell && to !== undefined && takes[at] === to).join(", ");
        if (words) fields[to].value = words.replace(NOTHING, "");
      });
      if (called && name.value !== called) unchoose(row); // the choice was about what stood here before
      const chosen = choose(row, [...cells, part].filter(Boolean));
      return cells.filter((cell, at) => cell && cell !== chosen && takes[at] === undefined && !isSumOf(heading, at));
    });
    field.focus();
    list.dispatchEvent(new Event("input", { bubbles: true }));

    const passedOver = [...(phased?.sums ?? []), ...sums];
    told.textContent = [
      wanted.length === 1 ? "En rad är inklistrad." : `${wanted.length} rader är inklistrade.`,
      wanted.length < rows.length ? "Rubriker och summor är inte med, eftersom sidan har egna." : "",
      passedOver.length ? `Summor som inte är med: ${passedOver.join(", ")}.` : "",
      phased?.left.length ? `Det här står utanför periodernas kostnader och är inte med: ${[...new Set(phased.left)].join(", ")}.` : "",
      over.length ? `Ingen plats fanns för ${[...new Set(over)].join(", ")}. ${budget ? "Lägg till det som saknas och klistra in igen." : "Skriv in det där det hör hemma."}` : "",
    ].filter(Boolean).join(" ");
  });
}
