/**
 * The editor's toolbar: one Tab stop, with the arrow keys between its buttons.
 */
import { closestTo } from "../core/dom.js";

import * as commands from "./commands.js";
import { history, tables } from "./library.js";
import { editLink } from "./link-dialog.js";
import { undo } from "./list-typing.js";
import * as lists from "./lists.js";
import { marks } from "./schema.js";
import { deleteColumn, deleteRow, hasHead, insertTable, toggleHead } from "./tables.js";

const TABLE_KEYS = "Tabb går till nästa cell, Esc lämnar tabellen och Alt+F10 går till knapparna.";

/** @typedef {import("prosemirror-state").EditorState} EditorState */
/**
 * @typedef {object} Tool
 * @property {string} label
 * @property {import("prosemirror-state").Command} command
 * @property {string} [sign] shown instead of the label
 * @property {string} [tag] of the element around the sign
 * @property {(state: EditorState) => boolean} [isPressed]
 * @property {(state: EditorState) => boolean} [isShown]
 */

const tableTool = (label, command, isPressed) => ({ label, command, isPressed, isShown: tables.isInTable });
const listTool = (sign, label, name) => ({
  sign,
  label,
  command: lists.toggleList(name),
  isPressed: lists.isInList(name),
});

/** @type {Tool[]} */
const TOOLS = [
  { sign: "F", tag: "strong", label: "Fet", command: commands.toggleBold, isPressed: commands.hasMark(marks.bold) },
  { sign: "K", tag: "em", label: "Kursiv", command: commands.toggleItalic, isPressed: commands.hasMark(marks.italic) },
  { label: "Rubrik", command: commands.toggleHeading, isPressed: commands.isHeading },
  listTool("•", "Punktlista", "bullet"),
  listTool("1.", "Numrerad lista", "number"),
  listTool("a)", "Bokstavslista", "letter"),
  { label: "Tabell", command: insertTable },
  { label: "Länk", command: editLink },
  { label: "Ångra", command: undo },
];
/** @type {Tool[]} shown below the text, so that it does not move when the caret enters a list or a table */
const CONTEXT_TOOLS = [
  { label: "Minska indrag", command: lists.indent(-1), isShown: lists.isPoint },
  { label: "Öka indrag", command: lists.indent(1), isShown: lists.isPoint },
  { label: "Fortsätt numreringen", command: lists.continueNumbering, isShown: lists.continueNumbering },
  { label: "Börja om numreringen", command: lists.restartNumbering, isShown: lists.restartNumbering },
  tableTool("Ny rad", tables.addRowAfter),
  tableTool("Ny kolumn", tables.addColumnAfter),
  tableTool("Rubrikrad", toggleHead, hasHead),
  tableTool("Ta bort rad", deleteRow),
  tableTool("Ta bort kolumn", deleteColumn),
  tableTool("Ta bort tabell", tables.deleteTable),
];

/** @param {import("prosemirror-view").EditorView} view @param {Tool} tool @returns {HTMLButtonElement} */
function createButton(view, { sign, tag = "span", label, command }) {
  const button = Object.assign(document.createElement("button"), { type: "button", tabIndex: -1 });
  const content = button.appendChild(document.createElement(tag));
  if (sign) {
    content.dataset.sign = sign;
    Object.assign(button, { ariaLabel: label, title: label });
  } else content.textContent = label;
  button.addEventListener("click", () => {
    view.focus();
    const dispatchAlone = (tr) => view.dispatch(command === undo ? tr : history.closeHistory(tr)); // one step to undo
    command(view.state, dispatchAlone, view);
  });
  return button;
}

/** @returns {{element: HTMLElement, update: () => void, focus: () => boolean}} update follows the editor's state */
export function createToolbar(view) {
  const element = Object.assign(document.createElement("div"), {
    className: "writing-toolbar",
    role: "toolbar",
    ariaLabel: "Formatering",
  });
  const tools = new Map([...TOOLS, ...CONTEXT_TOOLS].map((tool) => [createButton(view, tool), tool]));
  const buttons = [...tools.keys()];
  for (const [className, group] of Object.entries({
    "writing-tools": TOOLS,
    "writing-tools writing-context": CONTEXT_TOOLS,
  })) {
    const row = Object.assign(document.createElement("div"), { className });
    row.append(...buttons.filter((button) => group.includes(tools.get(button))));
    element.append(row);
  }
  const hint = Object.assign(document.createElement("p"), { className: "writing-hint", ariaLive: "polite" });
  element.lastElementChild.append(hint);
  const setTabStop = (stop) =>
    buttons.forEach((button) => {
      button.tabIndex = button === stop ? 0 : -1;
    });

  element.addEventListener("mousedown", (event) => event.preventDefault()); // the selection stays
  element.addEventListener("keydown", (event) => {
    if (event.key === "Escape") view.focus();
    const visibleButtons = buttons.filter((button) => !button.hidden);
    const index = visibleButtons.indexOf(closestTo(event, "button", HTMLButtonElement));
    const next = { ArrowRight: (index + 1) % visibleButtons.length, ArrowLeft: index - 1, Home: 0, End: -1 }[event.key];
    if (next === undefined || event.altKey) return;
    event.preventDefault();
    setTabStop(visibleButtons.at(next));
    visibleButtons.at(next).focus();
  });

  function update() {
    for (const [button, { command, isPressed, isShown }] of tools) {
      button.hidden = isShown ? !isShown(view.state) : false;
      button.ariaDisabled = command(view.state) ? null : "true";
      if (isPressed) button.ariaPressed = String(isPressed(view.state));
    }
    if (!buttons.some((button) => button.tabIndex === 0 && !button.hidden)) setTabStop(buttons[0]);
    const keys = tables.isInTable(view.state) ? TABLE_KEYS : "";
    if (hint.textContent !== keys) hint.textContent = keys; // or it is read aloud at every key
  }

  /** Goes to the buttons of the list or table that the caret is in, since Tab is taken there. */
  function focus() {
    const button = buttons.slice(TOOLS.length).find(({ hidden }) => !hidden) ?? buttons[0];
    setTabStop(button);
    button.focus();
    return true;
  }

  update();
  return { element, update, focus };
}
