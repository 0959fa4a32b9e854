import assert from "node:assert/strict";
import { test } from "node:test";
import { isPrintableLink, unquoteCells } from "../../static/js/core/clipboard.js";
import { classifyRows, pivotByPhase } from "../../static/js/forms/budget-parser.js";
import { parseTabSeparated, withoutRowNumbers } from "../../static/js/forms/paste-rows.js";

const table = (...lines) => lines.map((line) => line.split("|"));

test("a spreadsheet's text becomes rows, without the empty ones", () => {
  assert.deepEqual(parseTabSeparated("Lön\t 500 \r\n\t\r\nHyra\t20\r\n"), table("Lön|500", "Hyra|20"));
});

test("a quoted cell with line breaks stays one cell", () => {
  const text = '"Lön,\n""coach"""\t500';
  assert.deepEqual(parseTabSeparated(text), table('Lön, "coach"|500'));
  assert.equal(unquoteCells(text), 'Lön, "coach"\t500');
  assert.equal(unquoteCells('"Ett citat\npå två rader"'), '"Ett citat\npå två rader"');
});

test("lines without tabs are a table only if they are numbers", () => {
  assert.deepEqual(parseTabSeparated("100\n200"), table("100", "200"));
  assert.deepEqual(parseTabSeparated("En mening.\nEn till."), []);
  assert.deepEqual(parseTabSeparated("100"), []);
});

test("a first column is dropped only if it counts the rows", () => {
  assert.deepEqual(withoutRowNumbers(table("Nr|Mål", "1.|Arbete", "2.|Studier")), table("Mål", "Arbete", "Studier"));
  for (const rows of [table("1|Arbete", "3|Studier"), table("1|100", "2|200")])
    assert.deepEqual(withoutRowNumbers(rows), rows);
});

test("a budget's heading, sections and sum are told from its costs", () => {
  const { heading, wanted, sums } = classifyRows(
    table("Kostnad|2027", "Personal|", "Coach|500", "Chef|100", "Summa|600"),
  );
  assert.deepEqual(heading, ["Kostnad", "2027"]);
  assert.deepEqual(wanted, [
    { cells: ["Coach", "500"], part: "Personal" },
    { cells: ["Chef", "100"], part: "Personal" },
  ]);
  assert.deepEqual(sums, ["Summa (600)"]);
});

test("a row that is named like a sum but does not add up is a cost", () => {
  const { wanted, sums } = classifyRows(table("Coach|500", "Totalrenovering|70"));
  assert.equal(wanted.length, 2);
  assert.deepEqual(sums, []);
});

test("a last column without a heading is recognised as the rows' sums", () => {
  assert.deepEqual(classifyRows(table("Coach|500|100|600", "Hyra|20|30|50")).heading, ["", "", "", "Summa"]);
});

test("a list of phases becomes a column for each phase", () => {
  const phased = pivotByPhase(
    table("Kostnader 2027|600", "Lön|500", "Hyra|100", "Kostnader 2028|90", "Lön|70", "Resor|20", "Bidrag|5"),
  );
  assert.deepEqual(phased.rows, table("|2027|2028", "Lön|500|70", "Hyra|100|", "Resor||20"));
  assert.deepEqual(phased.left, ["Bidrag (5)"]);
});

test("costs that add up by chance are not a phase", () => {
  assert.equal(pivotByPhase(table("Lön|600", "Hyra|500", "Resor|100")), null);
});

test("only web, mail and telephone links are kept", () => {
  assert.deepEqual(
    ["https://example.org", "mailto:a@example.org", "javascript:x()", "file:///a", "#a"].map(isPrintableLink),
    [true, true, false, false, false],
  );
});
