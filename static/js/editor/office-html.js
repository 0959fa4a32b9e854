/**
 * Turns the HTML that Word, Excel, Outlook or a web page puts on the clipboard into the editor's blocks.
 */
import { bodyOf, gridOf, isPrintableLink } from "../core/clipboard.js";
import { createStyleReader, describePassages, joinWords, removeUnprinted } from "./office-cleanup.js";
import { createListReader, takeWordLabel } from "./office-lists.js";
import { listLostLooks, listUnreadText, replaceControls } from "./office-losses.js";
import { formatLabel, guessHead, makeTable, textOf } from "./plain-text.js";

const HEADINGS = "h1, h2, h3, h4, h5, h6, [role=heading], .MsoTitle";
const BLOCKS = `${HEADINGS}, p, div, li, ul, ol, dt, dd, tr, td, th, caption, blockquote, pre, section, article, header, footer, hr`;
const SCRIPTS = { super: ["0123456789+-()", "⁰¹²³⁴⁵⁶⁷⁸⁹⁺⁻⁽⁾"], sub: ["0123456789", "₀₁₂₃₄₅₆₇₈₉"] };

/** @typedef {import("./plain-text.js").Node} Node */
/** @typedef {{bold?: boolean, italic?: boolean, href?: string, script?: string, keepsLines?: boolean}} Format */

/** @param {Element} element @param {string} style @param {Format} outer @returns {Format} */
function readFormat(element, style, outer) {
  const readProperty = (name) => [...style.matchAll(new RegExp(`(?:^|;)\\s*${name}:\\s*([\\w-]+)`, "g"))].at(-1)?.[1];
  const [weight, slant, align] = [
    readProperty("font-weight"),
    readProperty("font-style"),
    readProperty("vertical-align"),
  ];
  const href = element.matches("a") ? (element.getAttribute("href")?.trim() ?? "") : "";
  const isRaised = element.matches("sup, .MsoFootnoteReference, .MsoEndnoteReference") || align === "super";
  return {
    bold: weight ? weight.startsWith("bold") || Number(weight) >= 600 : outer.bold || element.matches("b, strong"),
    italic: slant ? slant !== "normal" : outer.italic || element.matches("i, em"),
    href: isPrintableLink(href) ? href : outer.href,
    script: isRaised ? "super" : element.matches("sub") || align === "sub" ? "sub" : outer.script,
    keepsLines: outer.keepsLines || element.matches("pre"),
  };
}

/** Uses Unicode superscripts and subscripts, so that 45¹ does not become 451. @param {string} text @param {string} script */
function applyScript(text, script) {
  const [plain, shifted] = SCRIPTS[script];
  return text.replace(/\[(\d+)\]/g, "$1").replace(/./g, (letter) => shifted[plain.indexOf(letter)] ?? letter);
}

/** Removes the spaces that HTML does not show. @param {Node[]} runs */
function trimRuns(runs) {
  const trimmed = [];
  for (const run of runs) {
    const text = run.text.replace(trimmed.length ? (trimmed.at(-1).text.endsWith(" ") ? /^ +/ : /^/) : /^\s+/, "");
    if (text) trimmed.push({ ...run, text });
  }
  while (trimmed.length && !trimmed.at(-1).text.trim()) trimmed.pop();
  if (trimmed.length) trimmed.at(-1).text = trimmed.at(-1).text.trimEnd();
  return trimmed;
}

/** Joins blocks into the lines of one cell or list item. @param {Node[]} blocks @returns {Node} */
export function joinBlocks(blocks) {
  /** @type {(node: Node) => Node[][]} */
  const linesOf = (node) => {
    const content = node.content ?? [];
    if (["table", "row", "cell"].includes(node.type)) return content.flatMap(linesOf);
    return [node.type === "point" ? [{ type: "text", text: formatLabel(node.attrs) }, ...content] : content];
  };
  const lines = blocks.flatMap(linesOf).filter((line) => line.length);
  return { type: "paragraph", content: lines.flatMap((line) => [{ type: "line_break" }, ...line]).slice(1) };
}

/** @param {string} lead @param {string[]} names */
const makeSentence = (lead, names) => (names.length ? `${lead}: ${joinWords([...new Set(names)])}.` : "");

/** @param {string} html @returns {{blocks: Node[], message: string}} the message says what was left out */
export function readOffice(html) {
  const styleOf = createStyleReader(html);
  const body = bodyOf(html, { keepDeleted: true });
  const removed = removeUnprinted(body, styleOf);
  const controls = replaceControls(body);
  const lostLooks = listLostLooks(body, styleOf);
  const readTexts = new Set();
  const readListItem = createListReader(html, styleOf);

  /** @param {HTMLTableElement} table @param {Format} format @returns {Node[]} */
  function readTable(table, format) {
    const caption = table.caption ? readBlocks(table.caption, format) : [];
    const readCell = (cell) => readBlocks(cell, readFormat(cell, styleOf(cell), format));
    const grid = gridOf(table, readCell, []).filter(
      (row, index) => !table.rows[index].hidden && row.some((cell) => cell.length),
    );
    // Mail and web pages use tables for layout too.
    const isLayout =
      grid.every((row) => row.length === 1) && (grid.length === 1 || grid.some(([cell]) => cell.length > 1));
    const hasInnerTable = grid.flat(2).some(({ type }) => type === "table");
    if (hasInnerTable && grid.some((row) => row.length > 1)) lostLooks.push("tabell runt en annan tabell");
    if (isLayout || hasInnerTable) return [...caption, ...grid.flat(2)];
    if ([...table.rows].some((row) => [...row.cells].some((cell) => cell.colSpan > 1 || cell.rowSpan > 1)))
      lostLooks.push("sammanfogning av celler");
    if (!grid.length) return caption;
    const rows = grid.map((row) => row.map(joinBlocks));
    const isBold = (row) =>
      row.every((cell) =>
        cell.content.every((run) => !run.text?.trim() || run.marks?.some(({ type }) => type === "bold")),
      );
    const isMarked = Boolean(table.tHead) || [...table.rows[0].cells].every((cell) => cell.matches("th"));
    const head = isMarked || (rows.length > 1 && isBold(rows[0])) || guessHead(rows.map((row) => row.map(textOf)));
    if (head) rows[0] = rows[0].map((cell) => ({ ...cell, content: cell.content.map(withoutBold) }));
    return [...caption, makeTable(rows, head)];
  }

  /** @param {Element} root @param {Format} rootFormat @returns {Node[]} */
  function readBlocks(root, rootFormat) {
    const blocks = [];
    let runs = [];
    let item = null; // the list item that is being read, with its `block` once it has a line
    let headingDepth = 0;

    function endLine() {
      const content = trimRuns(runs);
      runs = [];
      if (!content.length) return;
      if (item?.label && !item.block) content.unshift({ type: "text", text: `${item.label} ` });
      if (item?.attrs && item.block === blocks.at(-1) && item.block) {
        item.block.content.push({ type: "line_break" }, ...content);
        return;
      }
      if (item?.attrs && !item.block) blocks.push({ type: "point", attrs: item.attrs, content });
      else
        blocks.push(
          headingDepth ? { type: "heading", content: content.map(withoutBold) } : { type: "paragraph", content },
        );
      if (item) item.block ??= blocks.at(-1);
    }

    function addText(text, { bold, italic, href, script }) {
      const marks = [
        href && { type: "link", attrs: { href } },
        bold && { type: "bold" },
        italic && { type: "italic" },
      ].filter(Boolean);
      const normalized = text
        .replace(/(?:(?![\x80-\x9f])[ \p{Cc}\u2028\u2029])+/gu, " ")
        .replace(/ ?\u00a0[ \u00a0]+/g, " ");
      const shown = script ? applyScript(normalized, script) : normalized;
      if (script && /[\p{L}\d]/u.test(shown)) lostLooks.push(script === "super" ? "upphöjning" : "nedsänkning");
      runs.push({ type: "text", text: shown, marks });
    }

    function visit(node, outer) {
      if (node instanceof Text) {
        readTexts.add(node);
        (outer.keepsLines ? node.data.split("\n") : [node.data]).forEach((line, index) => {
          if (index) endLine();
          addText(line, outer);
        });
      }
      if (!(node instanceof Element)) return;
      if (styleOf(node).includes("mso-tab-count")) {
        runs.push({ type: "text", text: "\t" });
        return;
      }
      const format = readFormat(node, styleOf(node), outer);
      const [isBlock, isHeading] = [node.matches(BLOCKS), node.matches(HEADINGS)];
      if (isBlock || node.matches("br, table")) endLine();
      if (node instanceof HTMLTableElement) {
        blocks.push(...readTable(node, format));
        return;
      }
      const ownItem = node instanceof HTMLLIElement ? readListItem(node) : isBlock && takeWordLabel(node, styleOf);
      item = ownItem || item;
      headingDepth += Number(isHeading);
      for (const child of [...node.childNodes]) visit(child, format);
      if (isBlock) endLine();
      headingDepth -= Number(isHeading);
      if (ownItem) item = null;
    }

    for (const child of [...root.childNodes]) visit(child, rootFormat);
    endLine();
    return blocks;
  }

  const blocks = readBlocks(body, {});
  const unread = describePassages("annan text", listUnreadText(body, readTexts));
  const sentences = [
    makeSentence("Det här togs inte med", [...lostLooks, ...removed, ...unread]),
    makeSentence("Det här blev vanlig text", controls),
  ];
  return { blocks, message: sentences.join(" ").trim() };
}

/** Header rows and headings are already bold by their style. @param {Node} run */
const withoutBold = (run) => ({ ...run, marks: run.marks?.filter(({ type }) => type !== "bold") });
