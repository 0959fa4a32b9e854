/**
 * What running text can hold: the Word engine's blocks and no more (app/kernel/text/rich/editor_tree.py).
 * The parse rules read only what the editor itself has copied; office-html.js reads everything else.
 */
import { isPrintableLink } from "../core/clipboard.js";
import { Schema } from "./library.js";

export const OWN_MARK = "data-running-text";
export const DEEPEST_LEVEL = 2;

const ownAttributes = { [OWN_MARK]: "" };

/**
 * Each list item (`point`) is a list of its own, so that the browser draws its label. list-semantics.js joins them.
 * @type {import("prosemirror-model").NodeSpec}
 */
const point = {
  group: "block",
  content: "inline*",
  defining: true,
  // Items of one `series` are counted together from `first`, which gives each its `number` (numbering.js).
  attrs: {
    level: { default: 0 },
    list: { default: "bullet" },
    number: { default: null },
    series: { default: null },
    first: { default: 1 },
  },
  parseDOM: [
    {
      tag: "ul, ol",
      contentElement: "li",
      getAttrs: (/** @type {HTMLOListElement} */ { dataset, type, start }) => ({
        level: Number(dataset.level) || 0,
        list: { 1: "number", a: "letter" }[type] ?? "bullet",
        number: start ?? null,
        series: dataset.series ?? null,
        first: Number(dataset.first ?? 1),
      }),
    },
  ],
  toDOM: ({ attrs: { level, list, number, series, first } }) =>
    list === "bullet"
      ? ["ul", { ...ownAttributes, "data-level": level }, ["li", 0]]
      : [
          "ol",
          {
            ...ownAttributes,
            "data-level": level,
            "data-series": series,
            "data-first": first,
            start: number,
            type: list === "letter" ? "a" : "1",
          },
          ["li", 0],
        ],
};

export const schema = new Schema({
  nodes: {
    doc: { content: "block+" },
    paragraph: { group: "block", content: "inline*", parseDOM: [{ tag: "p" }], toDOM: () => ["p", ownAttributes, 0] },
    heading: {
      group: "block",
      content: "inline*",
      defining: true,
      parseDOM: [{ tag: "h3" }],
      toDOM: () => ["h3", ownAttributes, 0],
    },
    point,
    table: {
      group: "block",
      content: "row+",
      tableRole: "table",
      isolating: true,
      attrs: { head: { default: false } },
      parseDOM: [{ tag: "table", getAttrs: (table) => ({ head: "head" in table.dataset }) }],
      toDOM: ({ attrs }) => ["table", { ...ownAttributes, "data-head": attrs.head ? "" : null }, ["tbody", 0]],
    },
    row: { content: "cell*", tableRole: "row", parseDOM: [{ tag: "tr" }], toDOM: () => ["tr", 0] },
    cell: {
      content: "paragraph",
      tableRole: "cell",
      isolating: true,
      attrs: { colspan: { default: 1 }, rowspan: { default: 1 }, colwidth: { default: null } }, // the library reads them
      parseDOM: [{ tag: "td" }],
      toDOM: () => ["td", 0],
    },
    text: { group: "inline" },
    line_break: {
      group: "inline",
      inline: true,
      selectable: false,
      leafText: () => "\n",
      parseDOM: [{ tag: "br" }],
      toDOM: () => ["br"],
    },
  },
  marks: {
    link: {
      attrs: { href: {} },
      inclusive: false,
      parseDOM: [
        {
          tag: "a[href]",
          getAttrs: (link) => isPrintableLink(link.getAttribute("href")) && { href: link.getAttribute("href") },
        },
      ],
      toDOM: ({ attrs }) => ["a", attrs, 0],
    },
    bold: { parseDOM: [{ tag: "strong" }], toDOM: () => ["strong", 0] },
    italic: { parseDOM: [{ tag: "em" }], toDOM: () => ["em", 0] },
  },
});
export const { nodes, marks } = schema;
