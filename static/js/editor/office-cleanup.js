/**
 * Removes from clipboard HTML what Word, Excel or Outlook would not print, and reports what was removed.
 */
import { isWordLabel } from "./office-lists.js";

const COMMENT_CLASSES =
  ".MsoCommentReference, .MsoCommentText, .msocomanchor, .msocomoff, .msocomtxt, .comment-indicator, comment";
const COMMENT_STYLE = /mso-element:\s*comment|mso-special-character:\s*comment/;
const STRUCK_TAGS = "s, strike, del, .msoDel, .TrackChangeTextDeletion, .TrackChangeTextDeletionMarker";
const STRUCK_STYLE = /text-decoration(?:-line)?:[^;]*line-through/;
const HIDDEN_STYLE =
  /(?:^|;)\s*(?:display:\s*none|mso-hide:\s*all|visibility:\s*(?:hidden|collapse))|mso-number-format:\s*"?(?:\\?;){3}/;
const PICTURES = "img, svg, canvas, video, object, embed, v\\:imagedata";
const [MAX_QUOTES, MAX_QUOTE_LENGTH] = [3, 40];

/**
 * Returns a function that gives an element's style: its classes' rules, then its own. Excel, and Word's
 * character styles, set formatting only by class.
 * @param {string} html
 * @returns {(element: Element) => string}
 */
export function createStyleReader(html) {
  const rules = new Map();
  for (const [, sheet] of html.matchAll(/<style[^>]*>([\s\S]*?)<\/style>/gi)) {
    const unconditional = sheet
      .replace(/\/\*[\s\S]*?\*\/|<!--|-->/g, "")
      .replace(/@media[^{]*\{(?:[^{}]*\{[^{}]*\})*[^{}]*\}/g, "");
    for (const rule of unconditional.split("}")) {
      const [selectors, style = ""] = rule.split("{");
      for (const selector of selectors.split(",")) {
        const name = /^\w*\.([\w-]+)$/.exec(selector.trim())?.[1];
        if (name) rules.set(name, `${rules.get(name) ?? ""};${style}`);
      }
    }
  }
  return (element) =>
    [...[...element.classList].map((name) => rules.get(name) ?? ""), element.getAttribute("data-style") ?? ""]
      .join(";")
      .toLowerCase();
}

/** @param {string[]} parts */
export const joinWords = (parts) => [parts.slice(0, -1).join(", "), parts.at(-1)].filter(Boolean).join(" och ");

/** @param {string} name @param {string[]} passages @returns {string[]} the name with the first quotations, if any */
export function describePassages(name, passages) {
  if (!passages.length) return [];
  const texts = passages.map((text) => text.replace(/\s+/g, " ").trim());
  const quotes = texts
    .slice(0, MAX_QUOTES)
    .map((text) => `”${text.length > MAX_QUOTE_LENGTH ? `${text.slice(0, MAX_QUOTE_LENGTH)}…` : text}”`);
  return [
    `${name} (${joinWords(texts.length > MAX_QUOTES ? [...quotes, `${texts.length - MAX_QUOTES} ställen till`] : quotes)})`,
  ];
}

/** Excel hides a column in its <col>, and not in the cells. */
function markHiddenColumns(table, styleOf) {
  const hidden = [...table.querySelectorAll(":scope > colgroup > col")].flatMap((col) =>
    Array(col.span).fill(HIDDEN_STYLE.test(styleOf(col))),
  );
  if (!hidden.includes(true)) return;
  const takenUntil = []; // by column, the first row that no merged cell above reaches
  [...table.rows].forEach((row, rowIndex) => {
    let column = 0;
    for (const cell of row.cells) {
      while (takenUntil[column] > rowIndex) column += 1;
      const columns = Array.from({ length: cell.colSpan }, () => column++);
      for (const index of columns) takenUntil[index] = rowIndex + cell.rowSpan;
      if (columns.every((index) => hidden[index])) cell.hidden = true;
    }
  });
}

/** In these fonts Word stores a symbol as the letter with the same character code. */
const SYMBOL_FONTS = {
  symbol: {
    "£": "≤",
    "³": "≥",
    "¹": "≠",
    "»": "≈",
    "´": "×",
    "¸": "÷",
    "®": "→",
    "¬": "←",
    "-": "−",
    "·": "•",
    m: "µ",
    S: "Σ",
    D: "Δ",
  },
  wingdings: {
    à: "→",
    è: "→",
    ß: "←",
    ç: "←",
    á: "↑",
    â: "↓",
    ü: "✓",
    û: "✗",
    J: "☺",
    L: "☹",
    "¨": "☐",
    o: "☐",
    þ: "☑",
    ý: "☒",
    x: "☒",
  },
};

/**
 * @param {Element} element its text is replaced by the symbols that its font shows
 * @param {(element: Element) => string} styleOf
 * @returns {boolean} whether one was unknown, and left out
 */
function translateSymbols(element, styleOf) {
  const font = /(?:^|;)\s*font-family:\s*["']?(symbol|wingdings)/i.exec(styleOf(element))?.[1].toLowerCase();
  const isLabel = (candidate) => candidate && isWordLabel(candidate, styleOf);
  if (!font || [element, element.parentElement, ...element.querySelectorAll("*")].some(isLabel)) return false;
  const unchanged = font === "symbol" ? /[\s\d.,:;+=<>%()/±°]/ : /\s/;
  const symbols = [...element.textContent]
    .map((letter) => String.fromCharCode(letter.charCodeAt(0) % 0xf000))
    .map((letter) => SYMBOL_FONTS[font][letter] ?? (unchanged.test(letter) ? letter : ""));
  element.textContent = symbols.join("");
  return symbols.includes("");
}

/**
 * @param {HTMLElement} body modified in place
 * @param {(element: Element) => string} styleOf
 * @returns {string[]} the names of what was removed
 */
export function removeUnprinted(body, styleOf) {
  const removedKinds = new Set();
  const struck = [];
  let followsStruck = false; // Word splits one struck passage into several runs

  function isUnprinted(element) {
    const [style, text] = [styleOf(element), element.textContent];
    if (element.matches(COMMENT_CLASSES) || COMMENT_STYLE.test(style)) removedKinds.add("kommentarer");
    else if (element.hidden || HIDDEN_STYLE.test(style)) {
      if (text.trim()) removedKinds.add(element.matches("tr") ? "dolda rader" : "dold text");
    } else if (element.matches(STRUCK_TAGS) || STRUCK_STYLE.test(style)) {
      if (followsStruck) struck.push(struck.pop() + (element.matches("p, td, th, li") ? " " : "") + text);
      else if (text.trim()) struck.push(text);
      followsStruck ||= Boolean(text.trim());
    } else if (element.matches(PICTURES)) removedKinds.add("bilder");
    else return false;
    return true;
  }

  function visit(parent) {
    for (const node of [...parent.childNodes]) {
      if (node instanceof Text && node.data.trim()) followsStruck = false;
      if (!(node instanceof Element) || node.matches("colgroup")) continue;
      if (node.matches("table")) markHiddenColumns(node, styleOf);
      if (!isUnprinted(node)) {
        visit(node);
        if (translateSymbols(node, styleOf)) removedKinds.add("symboler");
      } else if (node instanceof HTMLTableRowElement) {
        // kept, because the rowspan of merged cells counts it
        node.hidden = true;
        for (const cell of node.cells) cell.replaceChildren();
      } else if (
        node.matches("td, th") ||
        (node instanceof HTMLLIElement && !node.hidden && !HIDDEN_STYLE.test(styleOf(node)))
      ) {
        node.replaceChildren(); // preserves the columns and the numbering
      } else node.remove();
    }
  }

  visit(body);
  return [...removedKinds, ...describePassages("överstruken text", struck)];
}
