/**
 * Names what running text cannot hold of pasted HTML. Elements and text are found by subtraction: whatever
 * office-html.js does not read is named, also when nobody has thought of it. Typefaces, sizes and margins are not,
 * since the document sets those.
 */
import { isPrintableLink } from "../core/clipboard.js";

const tagSet = (names) => new Set(names.split(/\s+/));

/** Elements whose whole meaning is kept, or which have none. */
const KEPT_TAGS = tagSet(`a b strong i em sup sub br wbr p h1 h2 h3 h4 h5 h6 pre ul ol li dl dt dd
  table caption colgroup col thead tbody tfoot tr td th
  div span font center section article main nav aside header footer hgroup address figure figcaption picture source
  form fieldset legend label details summary time data abbr bdi bdo cite dfn small big nobr code tt kbd samp var`);
/** Better names than "annan formatering" and "annat innehåll". */
const TAG_NAMES = {
  u: "understrykning",
  mark: "färgmarkering",
  ins: "ändringsmarkering",
  blockquote: "citatformat",
  q: "citatformat",
  hr: "linjer",
  math: "formlers uppställning",
  iframe: "inbäddade sidor",
  audio: "ljud",
};
const FIELD_NAMES = { checkbox: "kryssrutor", radio: "alternativknappar", submit: "knappar", button: "knappar" };
const NO_EFFECT = /^(?:none|normal|initial|inherit|unset|auto|transparent|currentcolor|0(?:px|pt|cm)?(?:\s|$))/;
const [GREY_SPREAD, NEARLY_WHITE] = [48, 245]; // of 255

/** @returns {[name: string, text: string]} what a form control is called, and what it shows */
function readControl(control) {
  if (control instanceof HTMLSelectElement)
    return ["listrutor", [...control.selectedOptions].map(({ label }) => label).join(", ")];
  if (!(control instanceof HTMLInputElement))
    return [control.matches("button") ? "knappar" : "formulärfält", control.textContent];
  const isBox = ["checkbox", "radio"].includes(control.type);
  const value = control.type === "password" ? "" : control.value;
  return [FIELD_NAMES[control.type] ?? "formulärfält", isBox ? formatBox(control.checked) : value];
}

const formatBox = (isTicked) => (isTicked ? "☒" : "☐");

/**
 * Replaces form controls by what they show: a ticked box, the chosen option, the value.
 * @param {HTMLElement} body modified in place
 * @returns {string[]} their names
 */
export function replaceControls(body) {
  for (const unseen of body.querySelectorAll("input[type=hidden], datalist")) unseen.remove();
  const drawnBoxes = [...body.querySelectorAll("[aria-checked]:not(input, :has(input))")].map((box) => {
    const text = ` ${formatBox(box.getAttribute("aria-checked") === "true")} `;
    if (box.matches("button")) box.replaceWith(text, ...box.childNodes);
    else (box.querySelector("p") ?? box).prepend(text);
    return FIELD_NAMES.checkbox;
  });
  const controls = [...body.querySelectorAll("input, select, textarea, button")].map((control) => {
    const [name, text] = readControl(control);
    control.replaceWith(` ${text} `);
    return name;
  });
  return [...drawnBoxes, ...controls];
}

/** @returns {(colour: string) => number[] | null} red, green and blue of a visible CSS colour */
function createColourReader() {
  const context = document.createElement("canvas").getContext("2d");
  return (colour) => {
    context.fillStyle = "transparent";
    context.fillStyle = colour; // ignored if it is no colour
    const hex = /^#(..)(..)(..)$/.exec(String(context.fillStyle));
    const [red, green, blue, alpha] = hex
      ? [...hex.slice(1).map((pair) => Number.parseInt(pair, 16)), 1]
      : (String(context.fillStyle).match(/[\d.]+/g) ?? []).map(Number);
    return alpha ? [red, green, blue] : null;
  };
}

/** @returns {string | false} the name of what a style property draws on an element's text, if anything */
function nameLook(element, property, value, readColour) {
  if (NO_EFFECT.test(value)) return false;
  // Links and headings get their look from the document.
  const link = element.closest("a[href]") ?? element.querySelector("a[href]");
  const isLink = Boolean(link?.textContent.includes(element.textContent.trim()));
  const isInline = element.matches("span, font, b, strong, i, em, u, mark");
  if (property === "color") {
    const rgb = !isLink && !element.closest("h1, h2, h3, h4, h5, h6") && readColour(value);
    return rgb && Math.max(...rgb) - Math.min(...rgb) > GREY_SPREAD && "textfärg";
  }
  if (/^(?:background(?:-color)?|mso-highlight)$/.test(property)) {
    const rgb = readColour(value) ?? readColour(value.split(" ")[0]);
    return rgb && Math.min(...rgb) < NEARLY_WHITE && (isInline ? "färgmarkering" : "bakgrundsfärg");
  }
  if (/^text-decoration(?:-line)?$/.test(property))
    return !isLink && (value.includes("underline") ? "understrykning" : "annan formatering");
  if (/^(?:text-transform|font-variant(?:-caps)?)$/.test(property)) return /upper|caps/.test(value) && "versaler";
  return (
    isInline &&
    /^(?:border(?:-bottom)?|outline|text-shadow|text-emphasis|text-effect)$/.test(property) &&
    !/\b(?:none|0px)\b/.test(value) &&
    "annan formatering"
  );
}

/** @param {Element} element @param {string} style @returns {Map<string, string>} the last value of each property */
function readProperties(element, style) {
  const older = `color:${element.getAttribute("color") ?? ""};background:${element.getAttribute("bgcolor") ?? ""}`;
  return new Map(
    [...`${older};${style}`.matchAll(/([\w-]+)\s*:\s*([^;!]+)/g)].map(([, name, value]) => [name, value.trim()]),
  );
}

/**
 * @param {HTMLElement} body
 * @param {(element: Element) => string} styleOf
 * @returns {string[]} the names of the formatting and the elements that will not be kept
 */
export function listLostLooks(body, styleOf) {
  const readColour = createColourReader();
  const names = new Set();
  for (const element of body.querySelectorAll("*:not(math *)")) {
    const tag = element.localName;
    const hasText = Boolean(element.textContent.trim());
    // Office's own elements, such as <o:p>, and those that a web page has invented only wrap others.
    const isWrapper = tag.includes(":") || (tag.includes("-") && hasText);
    const isUnseen = element.matches("a u, u:has(a)") || (!hasText && element.matches("u, mark, ins, blockquote"));
    if (!KEPT_TAGS.has(tag) && !isWrapper && !isUnseen)
      names.add(TAG_NAMES[tag] ?? (hasText ? "annan formatering" : "annat innehåll"));
    if (tag === "m:omath") names.add(TAG_NAMES.math);
    if (!hasText) continue;
    const address = element.matches("a") && element.getAttribute("href")?.trim();
    if (address && !address.startsWith("#") && !isPrintableLink(address)) names.add("länkar som inte är webbadresser");
    for (const [property, value] of readProperties(element, styleOf(element)))
      names.add(nameLook(element, property, value, readColour));
  }
  return [...names].filter(Boolean);
}

/** @param {HTMLElement} body @param {Set<Text>} readTexts @returns {string[]} the words that were not read */
export function listUnreadText(body, readTexts) {
  const walker = body.ownerDocument.createTreeWalker(body, NodeFilter.SHOW_TEXT);
  const unread = [];
  while (walker.nextNode()) {
    const text = /** @type {Text} */ (walker.currentNode);
    if (!readTexts.has(text) && /[\p{L}\p{N}]/u.test(text.data)) unread.push(text.data);
  }
  return unread;
}
