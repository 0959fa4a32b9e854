/**
 * Converts the editor's tree to plain text and back, as app/kernel/text/rich/rich_text.py does. Nodes here are
 * ProseMirror's JSON, so that nothing in this module needs the library.
 */
import { unquoteCells } from "../core/clipboard.js";

/** @typedef {{type: string, attrs?: object, content?: Node[], text?: string, marks?: object[]}} Node */

const AMOUNT = /^[-–−+±]?\s?\d[\d\s.,]*(?:%|kr|tkr|mkr|kronor|procent|:-|[-–−])?\*?$/i;
const LIST_LABEL = /^(?:[•·▪o*§\uf000-\uf0ff–-]|\(?(?:\d+(?:\.\d+)*|[a-z]|[ivx]+)[.)]|\d+(?:\.\d+)+)$/i;
const INVISIBLE = /[\u00ad\u200b\u200c\u200e\u200f\u202a-\u202e\u2060-\u2064\ufeff]/g; // the server removes them
const BREAK = "\u2028"; // stands for a line break within a block or a cell

/** @param {string} text */
export const isBlank = (text) => !text.replace(INVISIBLE, "").trim();
/** @param {string} text */
export const isAmount = (text) => AMOUNT.test(text.replace(/^\*+|\*+$/g, ""));
/** @param {string} text */
export const isYear = (text) => /^(?:19|20)\d\d$/.test(text);

/** @param {Node} node @returns {string} */
export const textOf = (node) =>
  node.type === "line_break" ? BREAK : (node.text ?? (node.content ?? []).map(textOf).join(""));
/** @param {string} text @returns {Node} */
export const makeParagraph = (text) => ({
  type: "paragraph",
  content: text
    .split(BREAK)
    .flatMap((line) => [{ type: "line_break" }, { type: "text", text: line }])
    .filter((run, index) => index > 0 && run.text !== ""),
});

/** Puts a block's or a cell's lines on one, as editor_tree.py does: 100 above 200 must not read 100 200. @param {Node} node */
const wordsOf = (node) =>
  textOf(node)
    .replace(INVISIBLE, "")
    .split(BREAK)
    .map((line) => line.trim())
    .filter(Boolean)
    .join(BREAK)
    .replace(/(?<=\d)\u2028(?=[-–−+]? ?\d)/g, "; ")
    .replaceAll(BREAK, " ");

/** @param {Node[][]} rows a paragraph for each cell @param {boolean} head @returns {Node} */
export function makeTable(rows, head) {
  const width = rows.reduce((widest, row) => Math.max(widest, row.length), 0);
  const cells = (row) =>
    Array.from({ length: width }, (_, index) => ({ type: "cell", content: [row[index] ?? makeParagraph("")] }));
  return { type: "table", attrs: { head }, content: rows.map((row) => ({ type: "row", content: cells(row) })) };
}

/** @param {string[][]} rows @returns {boolean} whether the first row is words above amounts, or a wide row of words */
export function guessHead([first, ...others]) {
  if (!others.length || first.some((cell) => isAmount(cell) && !isYear(cell))) return false;
  return first.length > 2 || others.flat().some(isAmount);
}

/** @param {{list: string, number: number}} point */
export function formatLabel({ list, number }) {
  if (list === "letter") return `${String.fromCharCode(97 + ((number - 1) % 26)).repeat(Math.ceil(number / 26))}) `;
  return list === "number" ? `${number}. ` : "• ";
}

/** @param {Node} block */
function formatBlock(block) {
  if (block.type !== "table") return (block.type === "point" ? formatLabel(block.attrs) : "") + wordsOf(block);
  return block.content
    .map((row) => row.content.map((cell) => wordsOf(cell).replaceAll("\t", " ")).join("\t"))
    .join("\n");
}

/** @param {Node[]} blocks */
const withoutEmpty = (blocks) => blocks.filter((block) => !isBlank(textOf(block)));

/** @param {Node[]} blocks @returns {string} a line for each block and row */
export const formatWords = (blocks) =>
  withoutEmpty(blocks)
    .map(
      (block, index, allBlocks) =>
        (block.type === "table" && allBlocks[index - 1]?.type === "table" ? "\n" : "") + formatBlock(block),
    )
    .join("\n");

/** @param {string} words */
const normalizeWhitespace = (words) =>
  words
    .split("\n")
    .filter((line) => line.trim())
    .map((line) =>
      line
        .split("\t")
        .map((cell) => cell.trim().replace(/\s+/g, " "))
        .join("\t"),
    )
    .join("\n");

/** @param {string} line */
const splitCells = (line) => line.split("\t").map((cell) => cell.trim());

/** @param {string[]} row @returns {boolean} whether it is a list's label and its text */
function isLabelled(row) {
  const filled = row.filter(Boolean);
  return filled.length === 2 && LIST_LABEL.test(filled[0]);
}

/**
 * Divides lines with tabs into tables and the lists beside them, as app/kernel/text/rich/notation.py does.
 * @param {string[]} lines
 * @returns {string[][]}
 */
function separateLists(lines) {
  const rows = lines.map(splitCells);
  const width = rows.reduce((widest, row) => Math.max(widest, row.length), 0);
  const runs = [];
  let wasItem = false;
  rows.forEach((row, index) => {
    const above = rows[index - 1];
    const followsAmounts = index > 1 && !isLabelled(above) && isAmount(above.at(-1)) && !isAmount(row.at(-1));
    const isItem = isLabelled(row) && (row.length < width || (width === 2 && (wasItem || followsAmounts)));
    if (!index || isItem !== wasItem) runs.push([]);
    runs.at(-1).push(lines[index]);
    wasItem = isItem;
  });
  return runs;
}

/**
 * Parses plain text. Tabs make a table; no other character is markup.
 * @param {string} words
 * @param {Node[]} knownBlocks blocks that keep their formatting if their lines are still there
 * @returns {Node[]}
 */
export function parseWords(words, knownBlocks = []) {
  if (normalizeWhitespace(formatWords(knownBlocks)) === normalizeWhitespace(words)) return knownBlocks;
  const blocksByText = new Map(
    withoutEmpty(knownBlocks).map((block) => [normalizeWhitespace(formatBlock(block)), block]),
  );
  const text = unquoteCells(words.replace(/\r\n?|[\v\f\u2028\u2029]/g, "\n"), BREAK).replace(
    /(?![\t\n\x80-\x9f])\p{Cc}/gu,
    "",
  );
  /** @type {string[][]} each line by itself, but lines with tabs together */
  const runs = [];
  for (const line of text.split("\n")) {
    if (line.includes("\t") && runs.at(-1)?.[0].includes("\t")) runs.at(-1).push(line);
    else runs.push([line]);
  }
  const findKnown = (lines) => blocksByText.get(normalizeWhitespace(lines.join("\n")));
  return withoutEmpty(
    runs
      .flatMap((lines) => (findKnown(lines) ? [lines] : separateLists(lines)))
      .flatMap((lines) => {
        const knownBlock = findKnown(lines);
        const rows = lines.map(splitCells);
        const isList = rows.every((row) => row.filter(Boolean).length < 2 || isLabelled(row));
        if (knownBlock) return [knownBlock];
        if (isList || (rows.length === 1 && rows[0].length < 3))
          return lines.map((line) => blocksByText.get(normalizeWhitespace(line)) ?? makeParagraph(line.trim()));
        return [
          makeTable(
            rows.map((row) => row.map(makeParagraph)),
            guessHead(rows),
          ),
        ];
      }),
  );
}

const LOOK_KEYS = ["type", "attrs", "level", "list", "number", "head", "href", "content", "marks", "text"];

/**
 * Returns a tree's formatted blocks in a form that can be compared; empty for plain text.
 * @param {string} tree
 */
export function describeLook(tree) {
  const formatted = withoutEmpty(JSON.parse(tree || "{}").content ?? []).filter(
    (block) => block.type !== "paragraph" || block.content.some((run) => run.marks || !run.text),
  );
  return formatted.length ? JSON.stringify(formatted, LOOK_KEYS) : "";
}
