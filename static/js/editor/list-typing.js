/**
 * Starts a list when "- ", "1. " or "a) " is typed first on a line. It is taken back by one undo, and by
 * itself when the line turns out to be an amount or a date. The bundle has no prosemirror-inputrules (ADR 56).
 */
import { history, Plugin } from "./library.js";
import { siblingsAbove } from "./lists.js";
import { makeSeries } from "./numbering.js";
import { isDateOrAmount, MONTH, readTypedLabel } from "./pasted-text.js";
import { nodes } from "./schema.js";

/** The label and its space, or the letter that turns "1. maj" into "1. majoriteten". */
const TRIGGER = new RegExp(`^(\\S{1,4})\\s((?:${MONTH})\\p{L})?$`, "u");

/**
 * @typedef {object} Started a list that was just started, for as long as the writer only types on
 * @property {string} label as typed
 * @property {import("prosemirror-model").Node} doc as it was with the label
 * @property {number} caret where the typing went on
 */

/** @returns {object | null} the attributes of the item that a label starts at the caret */
function findAttributes({ list, number }, { doc, selection: { $from } }) {
  const { type, attrs } = $from.parent;
  // From habit, people also type the label that an item already has.
  if (type === nodes.point) return attrs.list === list && attrs.number === number ? attrs : null;
  if (type !== nodes.paragraph || $from.depth !== 1) return null;
  if (list === "bullet" || number === 1) return { list, ...makeSeries() };
  const siblings = siblingsAbove(doc, $from.index(0), 0, { acrossText: true });
  const above = [...siblings].find((sibling) => sibling.list === list);
  return above?.number + 1 === number ? above : null;
}

/** @param {import("prosemirror-view").EditorView} view @param {string} text about to be typed */
function startList(view, text) {
  const { $from } = view.state.selection;
  const [before, after] = [
    $from.parent.textBetween(0, $from.parentOffset),
    $from.parent.textBetween($from.parentOffset, $from.parent.content.size),
  ];
  const [, label, word = ""] = TRIGGER.exec(before + text) ?? [];
  const item = label && !isDateOrAmount(label, word + after) && readTypedLabel(label);
  const attrs = item && findAttributes(item, view.state);
  if (!attrs) return false;

  view.dispatch(view.state.tr.insertText(text));
  const tr = history.closeHistory(view.state.tr).delete($from.start(), $from.start() + label.length + 1);
  if ($from.marks().length) tr.ensureMarks($from.marks());
  const { storedMarks } = tr;
  tr.setNodeMarkup($from.before(), nodes.point, attrs).setStoredMarks(storedMarks);
  view.dispatch(tr.setMeta(listTyping, { label, doc: view.state.doc, caret: tr.selection.from }));
  return true;
}

/** Undoes the list but keeps what has been typed in it. */
function takeBack(view, { doc, caret }) {
  const typed = view.state.doc.slice(caret, view.state.selection.from);
  while (!view.state.doc.eq(doc) && history.undo(view.state, view.dispatch));
  if (typed.size) view.dispatch(view.state.tr.replaceSelection(typed));
}

/** @type {import("prosemirror-state").Plugin<Started | null>} */
export const listTyping = new Plugin({
  state: {
    init: () => null,
    apply(tr, started, before) {
      const isUndisturbed = tr.getMeta("appendedTransaction") || (!tr.docChanged && tr.selection.eq(before.selection));
      return tr.getMeta(listTyping) ?? (isUndisturbed ? started : null);
    },
  },
  props: {
    handleTextInput(view, from, to, text) {
      const { selection, tr } = view.state;
      if (view.composing || from !== to || !selection.empty || from !== selection.from) return false;
      const started = listTyping.getState(view.state);
      if (!started) return startList(view, text);
      view.dispatch(tr.insertText(text).setMeta(listTyping, started).scrollIntoView());
      if (isDateOrAmount(started.label, view.state.selection.$from.parent.textContent)) takeBack(view, started);
      return true;
    },
  },
});

/** A command; see commands.js. */
export function undo(state, dispatch, view) {
  const started = listTyping.getState(state);
  if (!started || !dispatch) return history.undo(state, dispatch);
  takeBack(view, started);
  return true;
}
