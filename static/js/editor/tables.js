/**
 * The commands for tables; see commands.js. No key leaves cells or their text selected, since the next letter
 * would replace them.
 */
import { Selection, tables } from "./library.js";
import { makeParagraph, makeTable } from "./plain-text.js";
import { nodes, schema } from "./schema.js";

export const hasHead = (state) => tables.isInTable(state) && state.selection.$from.node(1).attrs.head;

/** Puts the caret at the first place for text from a position, in a direction. */
const putCaret = (tr, position, direction = 1) =>
  tr.setSelection(Selection.findFrom(tr.doc.resolve(position), direction, true)).scrollIntoView();
const putCaretLastIn = (tr, $cell) => putCaret(tr, $cell.pos + $cell.nodeAfter.nodeSize, -1);

export function insertTable(state, dispatch) {
  if (tables.isInTable(state)) return false;
  if (!dispatch) return true;
  const row = [makeParagraph(""), makeParagraph("")];
  const { $to } = state.selection;
  const isEmptyLine = $to.depth > 0 && !$to.parent.content.size;
  const position = isEmptyLine ? $to.before(1) : $to.depth ? $to.after(1) : $to.pos;
  dispatch(putCaret(state.tr.insert(position, schema.nodeFromJSON(makeTable([row, row], true))), position));
  return true;
}

export function toggleHead(state, dispatch) {
  if (!tables.isInTable(state)) return false;
  dispatch?.(state.tr.setNodeAttribute(state.selection.$from.before(1), "head", !hasHead(state)));
  return true;
}

/** The library refuses to delete the last row or column, so the table is deleted instead. */
const orDeleteTable = (command) => (state, dispatch) => command(state, dispatch) || tables.deleteTable(state, dispatch);
export const deleteRow = orDeleteTable(tables.deleteRow);
export const deleteColumn = orDeleteTable(tables.deleteColumn);

export function breakLineInCell(state, dispatch) {
  if (!tables.isInTable(state)) return false;
  const { tr, selection } = state;
  const isInOneCell = selection.$from.parent.isTextblock && selection.$from.sameParent(selection.$to);
  if (!isInOneCell) putCaretLastIn(tr, tables.selectionCell(state));
  dispatch?.(tr.replaceSelectionWith(nodes.line_break.create()).scrollIntoView());
  return true;
}

/** Goes to the end of the next or previous cell. As in Word, the last cell leads to a new row and the first nowhere. */
export const moveToCell = (direction) => (state, dispatch) => {
  if (!tables.isInTable(state)) return false;
  const collapse = (tr) => dispatch?.(putCaretLastIn(tr, tables.cellAround(tr.selection.$from)));
  if (tables.goToNextCell(direction)(state, collapse) || direction < 0) return true;
  const endOfRows = state.selection.$from.end(1);
  return tables.addRowAfter(state, (tr) => dispatch?.(putCaret(tr, endOfRows)));
};

/** Goes to the line below the table, which layout.js provides. */
export function leaveTable(state, dispatch) {
  if (!tables.isInTable(state)) return false;
  dispatch?.(putCaret(state.tr, state.selection.$from.after(1)));
  return true;
}

/** Backspace or Delete towards a table would select all of it, and a second press empty it. */
export const stopAtTable = (direction) => (state, dispatch) => {
  const { doc, tr } = state;
  const { $from, empty } = state.selection;
  const isAtEdge = $from.parentOffset === (direction < 0 ? 0 : $from.parent.content.size);
  const neighbour = (step) => doc.maybeChild($from.index(0) + step);
  if (!empty || $from.depth !== 1 || !isAtEdge || neighbour(direction)?.type !== nodes.table) return false;
  if (!$from.parent.content.size && neighbour(-direction)?.isTextblock)
    dispatch?.(putCaret(tr.delete($from.before(), $from.after()), $from.before(), -direction));
  return true;
};
