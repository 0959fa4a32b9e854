/**
 * Keeps the editor's text as it will print: list items numbered and amounts right-aligned. It also keeps a
 * line to type on next to every table.
 */
import { Decoration, DecorationSet, Plugin } from "./library.js";
import { listItems } from "./lists.js";
import { countItems } from "./numbering.js";
import { isAmount, isBlank, isYear } from "./plain-text.js";
import { DEEPEST_LEVEL, nodes } from "./schema.js";

const EMPTY_CELLS = new Set(["", "-", "–", "—", "−"]);

function numberListItems(tr) {
  const items = listItems(tr.doc);
  const counted = countItems(
    items.map(({ node }) => ({ ...node.attrs, isEmpty: isBlank(node.textContent) })),
    DEEPEST_LEVEL,
  );
  items.forEach(({ node, position }, index) => {
    for (const [name, value] of Object.entries(counted[index]))
      if (node.attrs[name] !== value) tr.setNodeAttribute(position, name, value);
  });
}

/** Gives the caret a place where a table has none beside it. Empty lines are not stored. */
function surroundTables(tr) {
  const positions = [];
  tr.doc.forEach((node, position, index) => {
    if (node.type !== nodes.table) return;
    if (index === 0) positions.push(0);
    if (!tr.doc.maybeChild(index + 1)?.isTextblock) positions.push(position + node.nodeSize);
  });
  for (const position of positions.reverse()) tr.insert(position, nodes.paragraph.create());
}

/** @returns the transaction, with the steps that normalize its document */
export function arrange(tr) {
  numberListItems(tr);
  surroundTables(tr);
  return tr;
}

/** Aligns a column as app/documents/word/prose.py does. */
function decorateTable(table, start) {
  const columns = [];
  table.forEach((row, rowOffset, rowIndex) => {
    row.forEach((cell, cellOffset, index) => {
      const from = start + rowOffset + cellOffset + 2;
      const isHead = table.attrs.head && rowIndex === 0;
      columns[index] ??= [];
      columns[index].push({ from, to: from + cell.nodeSize, isHead, text: cell.textContent.trim() });
    });
  });
  return columns.flatMap((cells, index) => {
    const texts = cells.filter(({ isHead, text }) => !isHead && !EMPTY_CELLS.has(text)).map(({ text }) => text);
    const hasAmounts = texts.length > 0 && texts.every(isAmount) && !(index === 0 && texts.every(isYear));
    return cells
      .filter(({ isHead }) => isHead || hasAmounts)
      .map(({ from, to, isHead }) =>
        Decoration.node(from, to, { class: hasAmounts ? "num" : null, role: isHead ? "columnheader" : null }),
      );
  });
}

function decorate(doc) {
  const decorations = [];
  doc.forEach((node, position) => {
    if (node.type === nodes.table) decorations.push(decorateTable(node, position));
    if (node.type === nodes.point && isBlank(node.textContent))
      decorations.push(Decoration.node(position, position + node.nodeSize, { class: "writing-uncounted" }));
  });
  return DecorationSet.create(doc, decorations.flat());
}

export const layout = new Plugin({
  state: { init: (_, { doc }) => decorate(doc), apply: (tr, old) => (tr.docChanged ? decorate(tr.doc) : old) },
  props: { decorations: (state) => layout.getState(state) },
  appendTransaction(transactions, _, state) {
    const tr = transactions.some(({ docChanged }) => docChanged) ? arrange(state.tr) : null;
    return tr?.docChanged ? tr.setStoredMarks(state.storedMarks) : null; // a step would turn bold off
  },
});
