/**
 * What the editor's buttons and keys do. A command is ProseMirror's (state, dispatch) => boolean, which
 * without dispatch only says whether it applies. Tab is not among the keys: it always leaves the editor.
 */
import { commands, history, Selection, tables } from "./library.js";
import { makeParagraph, makeTable } from "./plain-text.js";
import { DEEPEST_LEVEL, marks, nodes, schema } from "./schema.js";

const currentBlock = (state) => state.selection.$from.parent;
const currentTable = (state) => (tables.isInTable(state) ? state.selection.$from.node(1) : null);

export const isHeading = (state) => currentBlock(state).type === nodes.heading;
export const isPoint = (state) => currentBlock(state).type === nodes.point;
export const isInList = (list) => (state) => currentBlock(state).attrs.list === list;
export const hasHead = (state) => Boolean(currentTable(state)?.attrs.head);
export const hasMark =
  (mark) =>
  ({ doc, selection: { $from, from, to, empty }, storedMarks }) =>
    empty ? Boolean(mark.isInSet(storedMarks ?? $from.marks())) : doc.rangeHasMark(from, to, mark);

const toParagraph = commands.setBlockType(nodes.paragraph);
export const toggleBold = commands.toggleMark(marks.bold);
export const toggleItalic = commands.toggleMark(marks.italic);
export const toggleHeading = (state, dispatch) =>
  (isHeading(state) ? toParagraph : commands.setBlockType(nodes.heading))(state, dispatch);

/** Changes each selected block outside tables; `change` returns a list item's attributes, or nothing. */
const setPoints = (change) => (state, dispatch) => {
  const {
    tr,
    selection: { from, to },
  } = state;
  state.doc.nodesBetween(from, to, (node, position, _, index) => {
    const attrs = node.isTextblock && change(node, tr.doc.maybeChild(index - 1));
    if (attrs) tr.setNodeMarkup(position, nodes.point, attrs);
    return false;
  });
  if (tr.docChanged) dispatch?.(tr);
  return tr.docChanged;
};

export const toggleList = (list) => (state, dispatch) =>
  (isInList(list)(state) ? toParagraph : setPoints((node) => ({ list, level: node.attrs.level ?? 0 })))(
    state,
    dispatch,
  );

export const indent = (step) =>
  setPoints((node, above) => {
    const level = node.attrs.level + step;
    return (
      level >= 0 && level <= Math.min((above?.attrs.level ?? -1) + 1, DEEPEST_LEVEL) && { list: node.attrs.list, level }
    );
  });

export function insertTable(state, dispatch) {
  if (tables.isInTable(state)) return false;
  if (!dispatch) return true;
  const row = [makeParagraph(""), makeParagraph("")];
  const { $to } = state.selection;
  const isEmptyLine = $to.depth > 0 && !$to.parent.content.size;
  const position = isEmptyLine ? $to.before(1) : $to.depth ? $to.after(1) : $to.pos;
  const tr = state.tr.insert(position, schema.nodeFromJSON(makeTable([row, row], true)));
  dispatch(tr.setSelection(Selection.near(tr.doc.resolve(position + 1))).scrollIntoView());
  return true;
}

export function toggleHead(state, dispatch) {
  if (!currentTable(state)) return false;
  dispatch?.(state.tr.setNodeAttribute(state.selection.$from.before(1), "head", !hasHead(state)));
  return true;
}

/** The library refuses to delete the last row or column, so the table is deleted instead. */
const orDeleteTable = (command) => (state, dispatch) => command(state, dispatch) || tables.deleteTable(state, dispatch);
export const deleteRow = orDeleteTable(tables.deleteRow);
export const deleteColumn = orDeleteTable(tables.deleteColumn);

/** Goes to the next cell, and from the last one to the line below the table. */
function leaveCell(state, dispatch) {
  if (!tables.isInTable(state)) return false;
  const below = Selection.near(state.doc.resolve(state.selection.$from.after(1)));
  if (!tables.goToNextCell(1)(state, dispatch)) dispatch?.(state.tr.setSelection(below).scrollIntoView());
  return true;
}

const leavePointIf = (applies) => (state, dispatch) =>
  isPoint(state) &&
  state.selection.empty &&
  applies(state) &&
  (indent(-1)(state, dispatch) || toParagraph(state, dispatch));

const enter = commands.chainCommands(
  leaveCell,
  leavePointIf((state) => !currentBlock(state).content.size),
  commands.splitBlockAs((node) =>
    node.type === nodes.point ? { type: nodes.point, attrs: { ...node.attrs, fixed: false } } : null,
  ),
);

export const KEYS = {
  "Mod-z": history.undo,
  "Mod-y": history.redo,
  "Mod-Shift-z": history.redo,
  "Mod-b": toggleBold,
  "Mod-i": toggleItalic,
  "Alt-Shift-ArrowRight": indent(1),
  "Alt-Shift-ArrowLeft": indent(-1),
  Enter: enter,
  "Shift-Enter": enter,
  Backspace: leavePointIf((state) => state.selection.$from.parentOffset === 0),
};
