/**
 * The editor's toolbar: one Tab stop, with the arrow keys between its buttons.
 */
import { closestTo } from "../core/dom.js";

import * as commands from "./commands.js";
import { history, tables } from "./library.js";
import { editLink } from "./link-dialog.js";
import { marks } from "./schema.js";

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
  command: commands.toggleList(name),
  isPressed: commands.isInList(name),
});

/** @type {Tool[]} */
const TOOLS = [
  { sign: "F", tag: "strong", label: "Fet", command: commands.toggleBold, isPressed: commands.hasMark(marks.bold) },
  { sign: "K", tag: "em", label: "Kursiv", command: commands.toggleItalic, isPressed: commands.hasMark(marks.italic) },
  { label: "Rubrik", command: commands.toggleHeading, isPressed: commands.isHeading },
  listTool("•", "Punktlista", "bullet"),
  listTool("1.", "Numrerad lista", "number"),
  listTool("a)", "Bokstavslista", "letter"),
  { label: "Tabell", command: commands.insertTable },
  { label: "Länk", command: editLink },
  { label: "Ångra", command: history.undo },
];
/** @type {Tool[]} shown below the text, so that it does not move when the caret enters a list or a table */
const CONTEXT_TOOLS = [
  { label: "Minska indrag", command: commands.indent(-1), isShown: commands.isPoint },
  { label: "Öka indrag", command: commands.indent(1), isShown: commands.isPoint },
  tableTool("Ny rad", tables.addRowAfter),
  tableTool("Ny kolumn", tables.addColumnAfter),
  tableTool("Rubrikrad", commands.toggleHead, commands.hasHead),
  tableTool("Ta bort rad", commands.deleteRow),
  tableTool("Ta bort kolumn", commands.deleteColumn),
  tableTool("Ta bort tabell", tables.deleteTable),
];

/** @param {import("prosemirror-view").EditorView} view @param {Tool} tool @returns {HTMLButtonElement} */
function createButton(view, { sign, tag = "span", label, command }) {
  const button = Object.assign(document.createElement("button"), { type: "button", tabIndex: -1 });
  button.append(Object.assign(document.createElement(tag), { textContent: sign ?? label }));
  if (sign) Object.assign(button, { ariaLabel: label, title: label });
  button.addEventListener("click", () => {
    view.focus();
    const dispatchAlone = (tr) => view.dispatch(command === history.undo ? tr : history.closeHistory(tr)); // one step to undo
    command(view.state, dispatchAlone, view);
  });
  return button;
}

/** @returns {{element: HTMLElement, update: () => void}} update follows the editor's state */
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
  const setTabStop = (stop) =>
    buttons.forEach((button) => {
      button.tabIndex = button === stop ? 0 : -1;
    });

  element.addEventListener("mousedown", (event) => event.preventDefault()); // the selection stays
  element.addEventListener("keydown", (event) => {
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
  }
  update();
  return { element, update };
}
