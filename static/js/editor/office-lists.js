/**
 * Reads the labels of pasted lists. 1., a) and bullets become list items; any other label stays as text,
 * since the text may refer to it.
 */

/** @typedef {{attrs: object} | {label: string}} ListItem the attributes of a list item, or text to prefix */

const WORD_LIST_PARAGRAPH = "p[class^=MsoListParagraph]";
const ROMAN = Object.entries({
  m: 1000,
  cm: 900,
  d: 500,
  cd: 400,
  c: 100,
  xc: 90,
  l: 50,
  xl: 40,
  x: 10,
  ix: 9,
  v: 5,
  iv: 4,
  i: 1,
});
const TYPES = {
  decimal: "1",
  "lower-alpha": "a",
  "lower-latin": "a",
  "upper-alpha": "A",
  "upper-latin": "A",
  "lower-roman": "i",
  "upper-roman": "I",
};
/** A box as a label says something that a bullet does not. The letters are Wingdings. */
const BOXES = { __proto__: null, "☐": "☐", "☑": "☑", "☒": "☒", "¨": "☐", þ: "☑", ý: "☒" };

/** @param {number} number */
function toRoman(number) {
  const [letters, value] = ROMAN.find(([, minimum]) => minimum <= number) ?? [];
  return letters ? letters + toRoman(number - value) : "";
}

/** @param {string} type as in <ol type> @param {number} number */
function formatNumber(type, number) {
  if (!/^[ai]$/i.test(type) || number < 1 || number > 3999) return String(number);
  const text = /a/i.test(type)
    ? String.fromCharCode(97 + ((number - 1) % 26)).repeat(Math.ceil(number / 26))
    : toRoman(number);
  return /[AI]/.test(type) ? text.toUpperCase() : text;
}

/** @param {string} label as printed @param {number} level from 0 @returns {ListItem} */
function readLabel(label, level) {
  const [, digits, letter] = /^(?:(\d{1,3})\.|([a-z])\))$/.exec(label) ?? [];
  if (digits) return { attrs: { level, list: "number", number: Number(digits) } };
  if (letter) return { attrs: { level, list: "letter", number: letter.charCodeAt(0) - 96 } };
  if (label in BOXES) return { label: BOXES[label] };
  // Symbol fonts draw their bullets from letters.
  return /^(?:[^\p{L}\p{N}]?|[oØüqvnl])$/u.test(label) ? { attrs: { level, list: "bullet" } } : { label };
}

/**
 * WebKit drops Word's own properties from what is pasted. A label is then known by the 7 pt filler that ends it, at the
 * start of a list paragraph.
 * @param {Element} element
 * @param {(element: Element) => string} styleOf
 */
export function isWordLabel(element, styleOf) {
  if (/mso-list:\s*ignore/.test(styleOf(element))) return true;
  const filler = element.matches(`${WORD_LIST_PARAGRAPH} span`) && element.lastElementChild;
  return (
    Boolean(filler && /font-size:\s*7pt/.test(styleOf(filler)) && !filler.textContent.trim()) &&
    element.closest(WORD_LIST_PARAGRAPH).textContent.trimStart().startsWith(element.textContent.trimStart())
  );
}

/**
 * Returns a list paragraph's level, from 1. Without Word's own property it follows from the indent, 36 pt a level.
 * @param {Element} paragraph
 * @param {(element: Element) => string} styleOf
 */
function readWordLevel(paragraph, styleOf) {
  const style = styleOf(paragraph);
  const level = /mso-list:\s*l\d+\s+level(\d)/.exec(style)?.[1];
  if (level || !paragraph.matches(WORD_LIST_PARAGRAPH)) return Number(level);
  const indent = [...style.matchAll(/margin-left:\s*([\d.]+)pt/g)].at(-1)?.[1] ?? 0;
  return Math.max(1, Math.round(Number(indent) / 36));
}

/**
 * Reads a Word or Outlook paragraph whose style gives its list level, and removes its label.
 * @param {Element} paragraph
 * @param {(element: Element) => string} styleOf
 * @returns {ListItem | null}
 */
export function takeWordLabel(paragraph, styleOf) {
  const labelSpan = [...paragraph.querySelectorAll("span")].find((span) => isWordLabel(span, styleOf));
  const level = labelSpan && readWordLevel(paragraph, styleOf);
  if (!level) return null;
  labelSpan.remove();
  const label = labelSpan.textContent.replace(/\s+/g, " ").trim();
  return paragraph.matches("p, div") ? readLabel(label, level - 1) : { label };
}

/**
 * Returns a function that reads each <li> in turn, with the label that its list gives it.
 * @param {string} html whose style sheet has Word's label patterns, as in "%1)"
 * @param {(element: Element) => string} styleOf
 * @returns {(item: HTMLLIElement) => ListItem}
 */
export function createListReader(html, styleOf) {
  const patterns = new Map(
    [...html.matchAll(/@list (l\d+):level(\d)\s*\{[^}]*?mso-level-text:\s*"?([^";]*)/g)].map(
      ([, list, level, pattern]) => [`${list} ${level}`, pattern.replaceAll("\\", "")],
    ),
  );
  const lastNumbers = new Map(); // by list element
  const numbers = []; // by level, for labels such as 3.1
  return (item) => {
    const list = item.parentElement;
    let depth = 0;
    for (let outer = list.parentElement?.closest("ul, ol"); outer; outer = outer.parentElement?.closest("ul, ol"))
      depth += 1;
    const level = item.dataset.ariaLevel ? Math.max(0, Number(item.dataset.ariaLevel) - 1) || 0 : depth; // Word for the web does not nest lists
    if (!(list instanceof HTMLOListElement)) return readLabel("", level);
    const number = item.value || (lastNumbers.get(list) ?? list.start - 1) + 1;
    lastNumbers.set(list, number);
    const style =
      [item, list]
        .map((element) => /list-style(?:-type)?:\s*([^;]+)/.exec(styleOf(element))?.[1].trim())
        .find(Boolean) ?? "";
    const type = TYPES[style] ?? (list.type || "1");
    numbers[level] = formatNumber(type, number);
    const [, wordList, wordLevel] = /mso-list:\s*(l\d+)\s+level(\d)/.exec(styleOf(item)) ?? [];
    const pattern = item.dataset.leveltext ?? patterns.get(`${wordList} ${wordLevel}`);
    const literal = /^["'](.+)["']$/.exec(style)?.[1].trim(); // the new Outlook writes each label out
    const defaultLabel = `${numbers[level]}${type === "a" ? ")" : "."}`;
    return readLabel(
      literal ?? pattern?.replace(/%(\d)/g, (_, position) => numbers[position - 1] ?? numbers[level]) ?? defaultLabel,
      level,
    );
  };
}
