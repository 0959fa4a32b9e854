/**
 * Pasting and dropping in the editor: office-html.js or plain-text.js parses the content, and a message reports what
 * was left out.
 */
import { bodyOf } from "../core/clipboard.js";
import { Fragment, Plugin, Slice, tables } from "./library.js";
import { joinBlocks, readOffice } from "./office-html.js";
import { formatWords, makeParagraph, parseWords, textOf } from "./plain-text.js";
import { OWN_MARK, schema } from "./schema.js";

const MAX_HTML_LENGTH = 10_000_000;
const [MAX_COLUMNS, MAX_CELLS] = [30, 5000]; // as in app/kernel/http/rich_text_field.py
const ADVICE = "Dela upp den eller lägg den som bilaga.";

/** @returns {string} an error message if the blocks are too large, or "" */
function checkSize(blocks, state, limit) {
  const {
    doc,
    selection: { from, to },
  } = state;
  const remainingLength = formatWords(doc.toJSON().content).length - doc.textBetween(from, to, "\n").length;
  if (remainingLength + formatWords(blocks).length > limit) {
    return `Inget klistrades in. Texten får vara högst ${limit.toLocaleString("sv-SE")} tecken. ${ADVICE}`;
  }
  const isTooLarge = ({ type, content: rows }) =>
    type === "table" && (rows[0].content.length > MAX_COLUMNS || rows[0].content.length * rows.length > MAX_CELLS);
  return blocks.some(isTooLarge)
    ? `Inget klistrades in. En tabell får ha högst ${MAX_COLUMNS} kolumner och ${MAX_CELLS} celler. ${ADVICE}`
    : "";
}

/** A first paragraph and a last line join the text around the caret. */
function toSlice(blocks, state) {
  const isOneTable = blocks.length === 1 && blocks[0].type === "table";
  const lineBelow = blocks.at(-1).type === "table" ? [makeParagraph("")] : []; // or the next paste would fill its cells
  const inCell = isOneTable ? blocks : [joinBlocks(blocks)];
  const fitted = tables.isInTable(state) ? inCell : [...blocks, ...lineBelow];
  const fragment = Fragment.from(fitted.map((block) => schema.nodeFromJSON(block)));
  return new Slice(fragment, Number(fitted[0].type === "paragraph"), Number(fitted.at(-1).type === "paragraph"));
}

/** Keeps the space between pasted words and the text around them. */
function keepEdgeSpaces(blocks, plainText) {
  if (blocks.length !== 1 || blocks[0].type !== "paragraph") return blocks;
  const space = (isNeeded) => (isNeeded ? [{ type: "text", text: " " }] : []);
  return [
    {
      type: "paragraph",
      content: [...space(plainText.startsWith(" ")), ...blocks[0].content, ...space(plainText.endsWith(" "))],
    },
  ];
}

/**
 * @param {number} limit characters in the whole text
 * @param {(message: string) => void} showMessage
 */
export function pasting(limit, showMessage) {
  /** @type {{blocks: object[], message: string} | null} what was read, between the library's calls */
  let incoming = null;
  let plainText = "";
  let isRefused = false;
  return new Plugin({
    props: {
      handleDOMEvents: {
        paste(_, { clipboardData }) {
          [plainText, isRefused] = [clipboardData?.getData("text/plain") ?? "", false];
          showMessage(
            clipboardData?.files.length && !plainText
              ? "Bilder och filer kan inte klistras in i texten. Lägg dem som bilagor."
              : "",
          );
        },
        drop() {
          [plainText, isRefused] = ["", false];
        },
      },
      transformPastedHTML(html) {
        if (html.length > MAX_HTML_LENGTH)
          incoming = { blocks: [], message: `Inget klistrades in. Texten är för stor. ${ADVICE}` };
        else if (html.includes(`${OWN_MARK}=""`) && html.includes("data-pm-slice=")) return bodyOf(html).innerHTML;
        else incoming = readOffice(html);
        return "";
      },
      transformPastedText(text) {
        incoming = { blocks: text.trim() ? parseWords(text) : [], message: "" };
        return text.trim() ? "" : text;
      },
      transformPasted(slice, { state, dragging }) {
        const parsed = incoming;
        incoming = null;
        if (dragging || (parsed && !parsed.blocks.length && slice.size && !plainText.trim())) return slice; // moved text, or spaces
        const blocks = parsed?.blocks ?? slice.content.toJSON() ?? [];
        const errorMessage = checkSize(parsed ? blocks : [{ type: "paragraph", content: blocks }], state, limit);
        if (errorMessage || parsed?.message) showMessage(errorMessage || parsed.message);
        isRefused = Boolean(errorMessage) || !blocks.some(textOf);
        if (isRefused) return Slice.empty;
        if (parsed) return toSlice(keepEdgeSpaces(blocks, plainText), state);
        const isSeveralLines = blocks.length > 1 && !blocks.every(({ type }) => type === "row" || type === "cell");
        return tables.isInTable(state) && isSeveralLines ? toSlice(blocks, state) : slice;
      },
      // Pasting an empty slice would delete the selection.
      handlePaste: (_, __, slice) => isRefused || !slice.size,
      handleDrop: () => isRefused,
    },
  });
}
