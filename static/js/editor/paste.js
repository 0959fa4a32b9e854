/**
 * Pasting and dropping in the editor: office-html.js or pasted-text.js parses the content, and a message reports what
 * was left out.
 */
import { bodyOf } from "../core/clipboard.js";
import { Fragment, Plugin, Slice, tables } from "./library.js";
import { joinBlocks, readOffice } from "./office-html.js";
import { readPastedText } from "./pasted-text.js";
import { formatWords, makeParagraph, textOf } from "./plain-text.js";
import { OWN_MARK, schema } from "./schema.js";

const MAX_HTML_LENGTH = 10_000_000;
const [MAX_COLUMNS, MAX_CELLS] = [30, 5000]; // as in app/kernel/http/rich_text_field.py
const ADVICE = "Dela upp den eller lägg den som bilaga.";

/** Counts as app/kernel/text/rich/stored_text.py does: the labels of a list take no room. */
const countCharacters = (blocks) =>
  formatWords(blocks.map((block) => (block.type === "point" ? { ...block, type: "paragraph" } : block))).length;

/** @returns {string} an error message if the blocks are too large, or "" */
function checkSize(blocks, state, limit) {
  const {
    doc,
    selection: { from, to },
  } = state;
  const remainingLength = countCharacters(doc.toJSON().content) - doc.textBetween(from, to, "\n").length;
  if (remainingLength + countCharacters(blocks) > limit) {
    return `Inget klistrades in. Texten får vara högst ${limit.toLocaleString("sv-SE")} tecken. ${ADVICE}`;
  }
  const isTooLarge = ({ type, content: rows }) =>
    type === "table" && (rows[0].content.length > MAX_COLUMNS || rows[0].content.length * rows.length > MAX_CELLS);
  return blocks.some(isTooLarge)
    ? `Inget klistrades in. En tabell får ha högst ${MAX_COLUMNS} kolumner och ${MAX_CELLS} celler. ${ADVICE}`
    : "";
}

/** Items that are pasted in a list of their kind are counted with it, as in Word. */
function joinListAtCaret(blocks, { selection: { $from } }) {
  const { list, level, series, first } = $from.parent.attrs;
  const end = blocks.findIndex(({ type }) => type !== "point");
  return blocks.map((block, index) =>
    series && (end < 0 || index < end) && block.attrs.list === list && block.attrs.level === level
      ? { ...block, attrs: { ...block.attrs, series, first } }
      : block,
  );
}

/** A first paragraph and a last line join the text around the caret. */
function toSlice(blocks, state) {
  const isOneTable = blocks.length === 1 && blocks[0].type === "table";
  const lineBelow = blocks.at(-1).type === "table" ? [makeParagraph("")] : []; // or the next paste would fill its cells
  const inCell = isOneTable ? blocks : [joinBlocks(blocks)];
  const fitted = tables.isInTable(state) ? inCell : [...joinListAtCaret(blocks, state), ...lineBelow];
  const fragment = Fragment.from(fitted.map((block) => schema.nodeFromJSON(block)));
  return new Slice(fragment, Number(fitted[0].type === "paragraph"), Number(fitted.at(-1).type === "paragraph"));
}

/** Keeps the space between pasted words and the text around them. */
function keepEdgeSpaces(blocks, plainText) {
  const space = (isNeeded) => (isNeeded ? [{ type: "text", text: " " }] : []);
  return blocks.map((block, index) => {
    if (block.type !== "paragraph") return block;
    const before = space(index === 0 && /^[ \u00a0]/.test(plainText));
    const after = space(index === blocks.length - 1 && /[ \u00a0]$/.test(plainText));
    return { ...block, content: [...before, ...block.content, ...after] };
  });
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
  let hasHtml = false; // then the source knows its paragraphs, and each line is one
  return new Plugin({
    props: {
      handleDOMEvents: {
        paste(_, { clipboardData }) {
          [plainText, isRefused] = [clipboardData?.getData("text/plain") ?? "", false];
          hasHtml = Boolean(clipboardData?.types.includes("text/html"));
          showMessage(
            clipboardData?.files.length && !plainText
              ? "Bilder och filer kan inte klistras in i texten. Lägg dem som bilagor."
              : "",
          );
        },
        drop() {
          [plainText, isRefused, hasHtml] = ["", false, false];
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
        incoming = readPastedText(text, { mayBeWrapped: !hasHtml });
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
        const isSeveralLines =
          blocks.length > 1 &&
          slice.content.firstChild.isBlock &&
          !blocks.every(({ type }) => type === "row" || type === "cell");
        return tables.isInTable(state) && isSeveralLines ? toSlice(blocks, state) : slice;
      },
      // Pasting an empty slice would delete the selection.
      handlePaste: (_, __, slice) => isRefused || !slice.size,
      handleDrop: () => isRefused,
    },
  });
}
