/**
 * The commands for lists; see commands.js. The library's own are for nested lists, while Word and the
 * stored text have a row of items with a level each.
 */
import { commands } from "./library.js";
import { makeSeries } from "./numbering.js";
import { DEEPEST_LEVEL, nodes } from "./schema.js";

const currentBlock = (state) => state.selection.$from.parent;

export const isPoint = (state) => currentBlock(state).type === nodes.point;
export const isInList = (list) => (state) => currentBlock(state).attrs.list === list;

/** @returns {{node: import("prosemirror-model").Node, position: number}[]} */
export function listItems(doc) {
  const items = [];
  doc.forEach((node, position) => {
    if (node.type === nodes.point) items.push({ node, position });
  });
  return items;
}

/**
 * Yields the attributes of the items above a block that are on a level and under the same item, nearest first.
 * With `acrossText` it looks past paragraphs and tables.
 */
export function* siblingsAbove(doc, index, level, { acrossText = false } = {}) {
  for (let above = index - 1; above >= 0; above -= 1) {
    const { type, attrs, content } = doc.child(above);
    if (type === nodes.point ? attrs.level < level : content.size && !acrossText) return;
    if (attrs.level === level) yield attrs;
  }
}

/** Changes each selected block outside tables; `change` returns a list item's attributes, or nothing. */
const setPoints = (change) => (state, dispatch) => {
  const { tr, selection } = state;
  state.doc.nodesBetween(selection.from, selection.to, (node, position, _, index) => {
    const attrs = node.isTextblock && change(node, tr.doc, index);
    if (attrs) tr.setNodeMarkup(position, nodes.point, attrs);
    return false;
  });
  if (tr.docChanged) dispatch?.(tr);
  return tr.docChanged;
};

/** A new item is counted with the list that it touches, and otherwise starts one. */
function joinOrStart(list, level, doc, index) {
  const [above] = siblingsAbove(doc, index, level);
  const neighbour = [above, doc.maybeChild(index + 1)?.attrs].find(
    (attrs) => attrs?.list === list && attrs.level === level,
  );
  return neighbour ?? { list, level, ...makeSeries() };
}

export const toggleList = (list) => (state, dispatch) =>
  (isInList(list)(state)
    ? commands.setBlockType(nodes.paragraph)
    : setPoints((node, doc, index) => joinOrStart(list, node.attrs.level ?? 0, doc, index)))(state, dispatch);

/** On its new level an item becomes one of the list that is there. */
export const indent = (step) =>
  setPoints((node, doc, index) => {
    const level = node.attrs.level + step;
    const deepest = step < 0 ? level : Math.min((doc.maybeChild(index - 1)?.attrs.level ?? -1) + 1, DEEPEST_LEVEL);
    if (!(level >= 0 && level <= deepest)) return null;
    const [above] = siblingsAbove(doc, index, level, { acrossText: true });
    return above ?? joinOrStart(node.attrs.list, level, doc, index);
  });

/** Tab changes the level only at the start of an item. Elsewhere it leaves the editor. */
export const indentByTab = (step) => (state, dispatch) =>
  isPoint(state) && state.selection.$from.parentOffset === 0 && indent(step)(state, dispatch);

/** Moves the current item, and the rest of its series, to another series. */
function moveToSeries(state, dispatch, { series, first }) {
  if (!dispatch) return true;
  const { tr } = state;
  for (const { node, position } of listItems(state.doc)) {
    if (position >= state.selection.$from.before(1) && node.attrs.series === currentBlock(state).attrs.series)
      tr.setNodeMarkup(position, null, { ...node.attrs, series, first });
  }
  dispatch(tr);
  return true;
}

/** Applies to an item whose number does not follow that of the nearest one of its kind. */
export function continueNumbering(state, dispatch) {
  const { list, level, series } = currentBlock(state).attrs;
  if (!series) return false;
  const siblings = siblingsAbove(state.doc, state.selection.$from.index(0), level, { acrossText: true });
  const above = [...siblings].find((attrs) => attrs.list === list);
  return Boolean(above) && above.series !== series && moveToSeries(state, dispatch, above);
}

export function restartNumbering(state, dispatch) {
  const { series, number } = currentBlock(state).attrs;
  return Boolean(series) && number !== 1 && moveToSeries(state, dispatch, makeSeries());
}
