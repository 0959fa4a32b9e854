/**
 * Spreads cells pasted from a spreadsheet or Word table over the rows and fields of a list, starting at
 * the focused field. In a budget, amounts go to the amount fields; headings and sums are skipped, since
 * the page has its own. A message below the list reports what was skipped.
 */

import { bodyOf, gridOf } from "../core/clipboard.js";
import { isInputOrTextarea, query, queryAll } from "../core/dom.js";
import {
  classifyRows,
  isSumColumn,
  mapBudgetColumns,
  NUMBER,
  namePeriods,
  pivotByPhase,
  ZERO_AMOUNT,
} from "./budget-parser.js";
import { clearChoices, findChoice, mapColumnsToFields, selectChoice } from "./column-mapping.js";

/** @import { TextField } from "../core/dom.js" */

const LIST_LABEL = /^(?:[•·▪o*–-]|\(?(?:\d{1,2}|[a-z])[.)])$/; // a list item's label, before its tab
const FIELDS = "input[name]:not([type=hidden], [type=radio], [type=checkbox]), textarea";
const MULTILINE_CELL = /(^|[\t\n])"((?:[^"]|"")*\n(?:[^"]|"")*)"(?=[\t\n]|$)/g; // a quoted cell that contains line breaks

/**
 * @param {string} text as a spreadsheet copies it
 * @returns {string[][]} rows of cells; none when it is ordinary text
 */
export function parseTabSeparated(text) {
  const normalized = text
    .replaceAll("\r\n", "\n")
    .replace(/\n+$/, "")
    .replace(MULTILINE_CELL, (_, before, cell) => before + cell.replace(/\s*\n\s*/g, " ").replaceAll('""', '"'));
  const rows = normalized
    .split("\n")
    .map((row) => row.split("\t").map((cell) => cell.trim()))
    .filter((row) => row.some(Boolean));
  const isColumn = rows.length > 1 && rows.every(([cell]) => NUMBER.test(cell));
  return isColumn || rows.some((row) => row.length > 1) ? rows : [];
}

/**
 * Says whether every line is a row of a table, and none is text with a tab in it.
 * @param {string[][]} rows
 */
const isTable = (rows) => rows.every((row) => row.length > 1 && !LIST_LABEL.test(row[0]));

/**
 * Reads the clipboard's rows. Only Word's HTML shows where a cell with several paragraphs ends.
 * @param {DataTransfer} clipboardData
 */
function readClipboardRows(clipboardData) {
  const body = bodyOf(clipboardData.getData("text/html"));
  const table = body.querySelector("table");
  for (const element of queryAll(body, "p, li, br")) element.after(" ");
  const isOnlyTable = table?.querySelector("td p") && table.textContent.trim() === body.textContent.trim();
  const rows = isOnlyTable
    ? gridOf(table, (cell) => cell.textContent.replace(/\s+/g, " ").trim(), "").filter((row) => row.some(Boolean))
    : [];
  return withoutRowNumbers(
    rows.some((row) => row.length > 1) ? rows : parseTabSeparated(clipboardData.getData("text/plain")),
  );
}

/**
 * Leaves out a first column that only numbers the rows: the page does so itself.
 * @param {string[][]} rows
 */
export function withoutRowNumbers(rows) {
  const numberedRows = rows.filter(([cell]) => /^\d/.test(cell));
  const isNumbering =
    numberedRows.length >= rows.length - 1 &&
    numberedRows.length > 0 &&
    numberedRows.every(
      ([cell, next], index) => cell.replace(/[.)]$/, "") === String(index + 1) && /^\D/.test(next ?? ""),
    );
  return isNumbering ? rows.map((row) => row.slice(1)) : rows;
}

/** @typedef {(cell: string) => boolean} IsChoice */

/** @param {string[][]} rows @param {TextField[]} fields @param {IsChoice} isChoice */
function planBudgetPaste(rows, fields, isChoice) {
  const { heading, wanted: dataRows, sums } = classifyRows(rows);
  return {
    heading,
    wanted: dataRows,
    sums,
    takes: dataRows.length
      ? mapBudgetColumns(
          dataRows.map(({ cells }) => cells),
          heading,
          fields,
          isChoice,
        )
      : [],
  };
}

/** @param {string[][]} rows @param {TextField[]} fields @param {IsChoice} isChoice */
function planListPaste(rows, fields, isChoice) {
  const { heading, takes: targets } = mapColumnsToFields(rows, fields, isChoice);
  return {
    heading: [],
    sums: [],
    takes: targets,
    wanted: rows.slice(Number(heading)).map((cells) => ({ cells, part: "" })),
  };
}

/** @param {HTMLElement} editor a list of rows (repeating-rows.js); a budget is laid out as a table */
export function start(editor) {
  const list = query(editor, "[data-rows]");
  const isBudget = list.matches("tbody");
  const status = document.createElement("p");
  status.className = "field-help";
  status.setAttribute("role", "status");
  (list.closest("table") ?? list).after(status);

  const fieldsOf = (/** @type {Element} */ row) => queryAll(row, FIELDS).filter(isInputOrTextarea);
  const addRow = () => query(editor, "button[data-add]")?.click();

  // Browsers disagree on where a paste goes while a select has the focus, so the document listens.
  document.addEventListener("paste", (event) => {
    const select = isBudget && document.activeElement?.matches("select") ? document.activeElement : null;
    const target = select ?? /** @type {Element} */ (event.target);
    if (!list.contains(target)) return;
    const field = /** @type {HTMLInputElement} */ (select ? fieldsOf(select.closest("[data-row]"))[0] : target);
    const rows = event.clipboardData ? readClipboardRows(event.clipboardData) : [];
    if (!field.matches(FIELDS) || !rows.length || !(isBudget || isTable(rows))) return;
    let row = field.closest("[data-row]");
    const column = fieldsOf(row).indexOf(field);
    const targetFields = fieldsOf(row).slice(column);
    const isChoice = (/** @type {string} */ cell) => Boolean(findChoice(row, cell));
    const phased = editor.id === "costs" && column === 0 ? pivotByPhase(rows) : null;
    const missingCount = phased ? namePeriods(field.form, phased.periods) : 0;
    if (missingCount) {
      event.preventDefault();
      status.textContent =
        `Tabellen behöver en kolumn för varje period: ${phased.periods.join(", ")}. ` +
        `Lägg till ${missingCount === 1 ? "en period" : `${missingCount} perioder`} och klistra in igen.`;
      return;
    }
    const {
      heading,
      wanted: dataRows,
      sums,
      takes: targets,
    } = isBudget
      ? planBudgetPaste(phased?.rows ?? rows, targetFields, isChoice)
      : planListPaste(rows, targetFields, isChoice);
    if (!targets.some((target) => target !== undefined)) return; // ordinary text
    event.preventDefault();

    const unplacedCells = dataRows.flatMap(({ cells, part }, index) => {
      if (index && !row.nextElementSibling) addRow();
      if (index) row = row.nextElementSibling;
      const [nameField] = fieldsOf(row);
      const previousName = nameField.value;
      const fields = fieldsOf(row).slice(column);
      new Set(targets).forEach((target) => {
        const text = cells
          .filter((cell, columnIndex) => cell && target !== undefined && targets[columnIndex] === target)
          .join(", ");
        if (text) fields[target].value = text.replace(ZERO_AMOUNT, "");
      });
      if (previousName && nameField.value !== previousName) clearChoices(row); // the choice belonged to the row's previous content
      const chosen = selectChoice(row, [...cells, part].filter(Boolean));
      return cells.filter(
        (cell, columnIndex) =>
          cell && cell !== chosen && targets[columnIndex] === undefined && !isSumColumn(heading, columnIndex),
      );
    });
    field.focus();
    list.dispatchEvent(new Event("input", { bubbles: true }));

    const skippedSums = [...(phased?.sums ?? []), ...sums];
    status.textContent = [
      dataRows.length === 1 ? "En rad är inklistrad." : `${dataRows.length} rader är inklistrade.`,
      dataRows.length < rows.length ? "Rubriker och summor är inte med, eftersom sidan har egna." : "",
      skippedSums.length ? `Summor som inte är med: ${skippedSums.join(", ")}.` : "",
      phased?.left.length
        ? `Det här står utanför periodernas kostnader och är inte med: ${[...new Set(phased.left)].join(", ")}.`
        : "",
      unplacedCells.length
        ? `Ingen plats fanns för ${[...new Set(unplacedCells)].join(", ")}. ${isBudget ? "Lägg till det som saknas och klistra in igen." : "Skriv in det där det hör hemma."}`
        : "",
    ]
      .filter(Boolean)
      .join(" ");
  });
}
