/**
 * Reads plain text from the clipboard: lines that a PDF has wrapped become paragraphs again, and labels become
 * list items. Nothing in this module needs the library.
 */
import { makeParagraph, parseWords, textOf } from "./plain-text.js";

/** @typedef {import("./plain-text.js").Node} Node */

export const MONTH = "januari|februari|mars|april|maj|juni|juli|augusti|september|oktober|november|december";
const STARTS_WITH_MONTH = new RegExp(`^(?:${MONTH})(?!\\p{L})`, "u");
const LABELLED = /^(\S{1,4})[ \t\u00a0]+(\S.*)$/s;
const OTHER_LABEL = /^(?:\*|§ ?\d+|\d+(?:\.\d+)+\.?|\(?\d{1,2}\)|[A-Z][.)]|[IVX]+\.)\s+\p{Lu}/u;
const SENTENCE_END = /[.!?:]["”’)]*$/;
const OPEN_END =
  /(?:,|[\p{L}\d][-–]|\s(?:att|av|den|det|eller|en|ett|för|från|i|med|och|om|på|samt|som|till|under|vid|är))$/u;
const [NARROWEST, WIDEST] = [30, 140]; // characters on a printed line
// Letters differ in width, so a full line can have fewer of them than the longest.
const [FULL, CERTAINLY_FULL] = [0.8, 0.95];
const JOINED = "Rader som var brutna mitt i ett stycke har fogats ihop. Kontrollera styckena och avstavade ord.";

/** @param {string} label @returns {{list: string, number: number | null} | null} */
export function readTypedLabel(label) {
  if (/^[-–•·▪●\uf0b7]$/.test(label)) return { list: "bullet", number: null };
  if (/^[1-9]\d?\.$/.test(label)) return { list: "number", number: Number.parseInt(label, 10) };
  return /^[a-z]\)$/.test(label) ? { list: "letter", number: label.charCodeAt(0) - 96 } : null;
}

/** Tells "- 120 000 kr" and "1. januari" from list items. @param {string} label @param {string} text after it */
export const isDateOrAmount = (label, text) =>
  /^[-–]$/.test(label) ? /^\s*\d/.test(text) : /^\d/.test(label) && STARTS_WITH_MONTH.test(text);

/** @param {string} line @returns {{list: string, number: number | null, text: string} | null} */
function readItem(line) {
  const [, label, text] = LABELLED.exec(line) ?? [];
  const item = label && !isDateOrAmount(label, text) && readTypedLabel(label);
  return item ? { ...item, text } : null;
}

/** Tells "1 250" above "000" from two amounts. @param {string} line @param {string} next */
function splitsNumber(line, next) {
  const [, head] = /(?:^|\s)(\d{1,3}(?:\s\d{3})*)$/.exec(line) ?? [];
  const [tail] = /^\d{3}(?:\s\d{3})*(?!\d)/.exec(next) ?? [];
  return Boolean(head && tail) && (tail.startsWith("0") || `${head} ${tail}`.length <= "999 999 999".length);
}

/** @param {string} line @param {string} next */
function joinLines(line, next) {
  const isDivided = /[\p{L}\d][-–\u00ad]$/u.test(line) && !/^(?:och|eller|samt|respektive)\s/.test(next);
  if (!isDivided) return `${line} ${next}`;
  const isHyphenated = /\p{Ll}{2}[-\u00ad]$/u.test(line) && /^\p{Ll}/u.test(next);
  return (isHyphenated ? line.slice(0, -1) : line) + next;
}

/**
 * A line was wrapped if the next word would not have fitted on it. Lines are joined only if some such line also
 * ends in mid-sentence, so that an address or a column of figures stays as it is.
 * @param {string} text
 */
export function unwrapLines(text) {
  const lines = text.split(/\r\n?|\n/);
  const trimmed = lines.map((line) => (line.includes("\t") ? "" : line.trim()));
  const width = trimmed.reduce((widest, line) => Math.max(widest, line.length), 0);
  if (width > WIDEST) return text;

  const seams = trimmed.map((next, index) => {
    const line = trimmed[index - 1];
    if (!line || !next) return "end";
    if (splitsNumber(line, next) && next.startsWith("0") && /\p{L}/u.test(line)) return "certain";
    const [word] = next.split(" ");
    const fill = (line.length + 1 + word.length) / width;
    const startsAlike = line.startsWith(`${word} `) && !OPEN_END.test(line); // as att-satser do
    if (width < NARROWEST || fill < FULL || startsAlike || readItem(next) || OTHER_LABEL.test(next)) return "end";
    if (/^[-–−] ?\d/.test(next) && !OPEN_END.test(line)) return "end";
    if (/^\p{Ll}/u.test(next) || OPEN_END.test(line) || splitsNumber(line, next)) return "certain";
    if (/\d$/.test(line) && !/(?:19|20)\d\d$/.test(line)) return "end"; // a row of a table
    return SENTENCE_END.test(line) && fill < CERTAINLY_FULL ? "end" : "likely";
  });
  if (!seams.includes("certain")) return text;

  const paragraphs = [];
  seams.forEach((seam, index) => {
    paragraphs.push(seam === "end" ? lines[index] : joinLines(paragraphs.pop().trimEnd(), lines[index].trimStart()));
  });
  return paragraphs.join("\n");
}

/** A number is a label only if another follows from it or it from another. @param {Node[]} blocks @returns {Node[]} */
function makeListItems(blocks) {
  const items = blocks.map((block) => (block.type === "paragraph" ? readItem(textOf(block)) : null));
  const labels = new Set(items.filter(Boolean).map(({ list, number }) => list + number));
  return blocks.map((block, index) => {
    if (!items[index]) return block;
    const { list, number, text } = items[index];
    const isInList = list === "bullet" ? blocks.length > 1 : [-1, 1].some((step) => labels.has(list + (number + step)));
    return isInList ? { ...makeParagraph(text), type: "point", attrs: { level: 0, list, number } } : block;
  });
}

/**
 * @param {string} text
 * @param {{mayBeWrapped: boolean}} options
 * @returns {{blocks: Node[], message: string}} the message says what was changed
 */
export function readPastedText(text, { mayBeWrapped }) {
  const unwrapped = mayBeWrapped ? unwrapLines(text) : text;
  return { blocks: makeListItems(parseWords(unwrapped)), message: unwrapped === text ? "" : JOINED };
}
