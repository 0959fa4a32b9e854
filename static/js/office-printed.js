/**
 * Takes away from clipboard HTML what Word, Excel or Outlook would not print, and says what that was.
 * @module office-printed
 */

const COMMENT_CLASSES = ".MsoCommentReference, .MsoCommentText, .msocomanchor, .msocomoff, .msocomtxt, .comment-indicator, comment";
const COMMENT_LOOK = /mso-element:\s*comment|mso-special-character:\s*comment/;
const STRUCK_TAGS = "s, strike, del, .msoDel, .TrackChangeTextDeletion, .TrackChangeTextDeletionMarker";
const STRUCK_LOOK = /text-decoration(?:-line)?:[^;]*line-through/;
const HIDDEN_LOOK = /(?:^|;)\s*(?:display:\s*none|mso-hide:\s*all|visibility:\s*(?:hidden|collapse))|mso-number-format:\s*"?(?:\\?;){3}/;
const PICTURES = "img, svg, canvas, video, object, embed, v\\:imagedata";
const [MAX_QUOTES, MAX_QUOTE_LENGTH] = [3, 40];

/**
 * Returns a function that gives an element's style: its classes' rules, then its own. Excel and Word's
 * character styles tell the look only by class.
 * @param {string} html
 * @returns {(element: Element) => string}
 */
export function readLooks(html) {
  const rules = new Map();
  for (const [, sheet] of html.matchAll(/<style[^>]*>([\s\S]*?)<\/style>/gi)) {
    const unconditional = sheet.replace(/\/\*[\s\S]*?\*\/|<!--|-->/g, "").replace(/@media[^{]*\{(?:[^{}]*\{[^{}]*\})*[^{}]*\}/g, "");
    for (const rule of unconditional.split("}")) {
      const [selectors, look = ""] = rule.split("{");
      for (const selector of selectors.split(",")) {
        const name = /^\w*\.([\w-]+)$/.exec(selector.trim())?.[1];
        if (name) rules.set(name, `${rules.get(name) ?? ""};${look}`);
      }
    }
  }
  return (element) => [...[...element.classList].map((name) => rules.get(name) ?? ""), element.getAttribute("data-look") ?? ""].join(";").toLowerCase();
}

/** @param {string[]} parts */
const joinWords = (parts) => [parts.slice(0, -1).join(", "), parts.at(-1)].filter(Boolean).join(" och ");

/** @param {string[]} struck */
function quote(struck) {
  const texts = struck.map((text) => text.replace(/\s+/g, " ").trim());
  const quotes = texts.slice(0, MAX_QUOTES).map((text) => `”${text.length > MAX_QUOTE_LENGTH ? `${text.slice(0, MAX_QUOTE_LENGTH)}…` : text}”`);
  return `överstruken text (${joinWords(texts.length > MAX_QUOTES ? [...quotes, `${texts.length - MAX_QUOTES} ställen till`] : quotes)})`;
}

/** Excel hides a column in its <col>, and not in the cells. */
function markHiddenColumns(table, lookOf) {
  const hidden = [...table.querySelectorAll(":scope > colgroup > col")].flatMap((col) => Array(col.span).fill(HIDDEN_LOOK.test(lookOf(col))));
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

/** In these fonts Word stores a sign as the letter that has its place. */
const SIGNS = {
  symbol: { "£": "≤", "³": "≥", "¹": "≠", "»": "≈", "´": "×", "¸": "÷", "®": "→", "¬": "←", "-": "−", "·": "•", m: "µ", S: "Σ", D: "Δ" },
  wingdings: { "à": "→", "è": "→", "ß": "←", "ç": "←", "á": "↑", "â": "↓", "ü": "✓", "û": "✗", J: "☺", L: "☹" },
};

/**
 * @param {Element} element is given the signs that its font shows
 * @param {(element: Element) => string} lookOf
 * @returns {boolean} whether one was unknown, and left out
 */
function translateSigns(element, lookOf) {
  const font = /(?:^|;)\s*font-family:\s*["']?(symbol|wingdings)/i.exec(lookOf(element))?.[1].toLowerCase();
  const isLabel = (each) => each && /mso-list:\s*ignore/i.test(lookOf(each));
  if (!font || [element, element.parentElement, ...element.querySelectorAll("*")].some(isLabel)) return false;
  const same = font === "symbol" ? /[\s\d.,:;+=<>%()/±°]/ : /\s/;
  const signs = [...element.textContent].map((letter) => String.fromCharCode(letter.charCodeAt(0) % 0xf000))
    .map((letter) => SIGNS[font][letter] ?? (same.test(letter) ? letter : ""));
  element.textContent = signs.join("");
  return signs.includes("");
}

/**
 * @param {HTMLElement} body is changed
 * @param {(element: Element) => string} lookOf
 * @returns {string} a sentence on what was left out, or nothing
 */
export function removeUnprinted(body, lookOf) {
  const kinds = new Set();
  const struck = [];
  let followsStruck = false; // Word splits one struck passage into several runs

  function isUnprinted(element) {
    const [look, text] = [lookOf(element), element.textContent];
    if (element.matches(COMMENT_CLASSES) || COMMENT_LOOK.test(look)) kinds.add("kommentarer");
    else if (element.hidden || HIDDEN_LOOK.test(look)) {
      if (text.trim()) kinds.add(element.matches("tr") ? "dolda rader" : "dold text");
    } else if (element.matches(STRUCK_TAGS) || STRUCK_LOOK.test(look)) {
      if (followsStruck) struck.push(struck.pop() + (element.matches("p, td, th, li") ? " " : "") + text);
      else if (text.trim()) struck.push(text);
      followsStruck ||= Boolean(text.trim());
    } else if (element.matches(PICTURES)) kinds.add("bilder");
    else return false;
    return true;
  }

  function visit(parent) {
    for (const node of [...parent.childNodes]) {
      if (node instanceof Text && node.data.trim()) followsStruck = false;
      if (!(node instanceof Element) || node.matches("colgroup")) continue;
      if (node.matches("table")) markHiddenColumns(node, lookOf);
      if (!isUnprinted(node)) {
        visit(node);
        if (translateSigns(node, lookOf)) kinds.add("symboler");
      } else if (node.matches("tr")) { // it stays for the sake of merged cells, which count their rows
        node.hidden = true;
        for (const cell of node.cells) cell.replaceChildren();
      } else if (node.matches("td, th") || (node.matches("li") && !node.hidden && !HIDDEN_LOOK.test(lookOf(node)))) {
        node.replaceChildren(); // the columns and the numbers stay
      } else node.remove();
    }
  }

  visit(body);
  const parts = [...kinds, ...(struck.length ? [quote(struck)] : [])];
  return parts.length ? `Det här togs inte med: ${joinWords(parts)}.` : "";
}
