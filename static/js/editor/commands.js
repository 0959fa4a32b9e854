/**
 * What the editor's buttons and keys do. A command is ProseMirror's (state, dispatch) => boolean, which
 * without dispatch only says whether it applies. A key that no command takes is left to the page.
 */
import { commands, history } from "./library.js";
import { undo } from "./list-typing.js";
import { indent, indentByTab, isPoint } from "./lists.js";
import { marks, nodes } from "./schema.js";
import { breakLineInCell, leaveTable, moveToCell, stopAtTable } from "./tables.js";

const currentBlock = (state) => state.selection.$from.parent;

export const isHeading = (state) => currentBlock(state).type === nodes.heading;
export const hasMark =
  (mark) =>
  ({ doc, selection: { $from, from, to, empty }, storedMarks }) =>
    empty ? Boolean(mark.isInSet(storedMarks ?? $from.marks())) : doc.rangeHasMark(from, to, mark);

const toParagraph = commands.setBlockType(nodes.paragraph);
export const toggleBold = commands.toggleMark(marks.bold);
export const toggleItalic = commands.toggleMark(marks.italic);
export const toggleHeading = (state, dispatch) =>
  (isHeading(state) ? toParagraph : commands.setBlockType(nodes.heading))(state, dispatch);

function breakLine(state, dispatch) {
  if (!currentBlock(state).isTextblock || isHeading(state)) return false;
  dispatch?.(state.tr.replaceSelectionWith(nodes.line_break.create()).scrollIntoView());
  return true;
}

const leavePointIf = (applies) => (state, dispatch) =>
  isPoint(state) &&
  state.selection.empty &&
  applies(state) &&
  (indent(-1)(state, dispatch) || toParagraph(state, dispatch));

const enter = commands.chainCommands(
  breakLineInCell,
  leavePointIf((state) => !currentBlock(state).content.size),
  commands.splitBlockAs((node) => (node.type === nodes.point ? { type: nodes.point, attrs: node.attrs } : null)),
);

const backspace = commands.chainCommands(
  leavePointIf((state) => state.selection.$from.parentOffset === 0),
  stopAtTable(-1),
);

export const KEYS = {
  "Mod-z": undo,
  "Mod-y": history.redo,
  "Mod-Shift-z": history.redo,
  "Mod-b": toggleBold,
  "Mod-i": toggleItalic,
  "Alt-Shift-ArrowRight": indent(1),
  "Alt-Shift-ArrowLeft": indent(-1),
  Enter: enter,
  "Shift-Enter": commands.chainCommands(breakLineInCell, breakLine, enter),
  Tab: commands.chainCommands(moveToCell(1), indentByTab(1)),
  "Shift-Tab": commands.chainCommands(moveToCell(-1), indentByTab(-1)),
  Escape: leaveTable,
  Backspace: backspace,
  "Shift-Backspace": backspace,
  "Mod-Backspace": backspace,
  Delete: stopAtTable(1),
  "Mod-Delete": stopAtTable(1),
};
