/**
 * The editor of one field. On every change it writes the plain text to the form's textarea and the tree to
 * the hidden field. It reloads from them when other code changes them, such as a restored draft (ADR 56).
 */
import { fieldOf, query } from "../core/dom.js";

import { KEYS } from "./commands.js";
import { arrange, layout } from "./layout.js";
import { commands, EditorState, EditorView, history, keymap, Selection, tables } from "./library.js";
import { editLink } from "./link-dialog.js";
import { listSemantics } from "./list-semantics.js";
import { listTyping } from "./list-typing.js";
import { pasting } from "./paste.js";
import { formatWords, makeParagraph, parseWords } from "./plain-text.js";
import { schema } from "./schema.js";
import { createToolbar } from "./toolbar.js";

const DEFAULT_LIMIT = 100_000;
const UNPOSTED_ATTRIBUTES = new Set(["colspan", "rowspan", "colwidth", "series", "first"]);

/** @param {string} words @param {string} tree */
function readDocument(words, tree) {
  let storedBlocks = [];
  try {
    storedBlocks = schema.nodeFromJSON(JSON.parse(tree)).toJSON().content ?? [];
  } catch {
    /* fall back to the plain text */
  }
  const blocks = parseWords(words, storedBlocks);
  const doc = schema.nodeFromJSON({ type: "doc", content: blocks.length ? blocks : [makeParagraph("")] });
  return arrange(EditorState.create({ doc }).tr).doc;
}

/**
 * Keys for the page, which the library would otherwise consume.
 * @param {KeyboardEvent} event
 * @param {import("prosemirror-state").EditorState} state
 */
const isPageKey = (event, state) =>
  (event.key === "Escape" && !tables.isInTable(state)) ||
  (event.key === "Enter" && (event.ctrlKey || event.metaKey)) ||
  (event.altKey && !event.shiftKey && ["ArrowUp", "ArrowDown"].includes(event.key));

/**
 * Lets the editor take over the textarea's id, label and description.
 * @param {HTMLTextAreaElement} textarea
 * @returns {Record<string, string>} the editor's attributes
 */
function takeOver(textarea) {
  const [label] = textarea.labels;
  if (label) label.id ||= `${textarea.id}-label`;
  const attributes = {
    id: textarea.id,
    class: "writing-text",
    role: "textbox",
    "aria-multiline": "true",
    "data-rows-shown": String(textarea.rows),
    "aria-labelledby": label?.id,
    ...Object.fromEntries(
      ["aria-describedby", "aria-invalid", "data-focus"].map((name) => [name, textarea.getAttribute(name)]),
    ),
  };
  textarea.removeAttribute("id");
  textarea.removeAttribute("data-focus");
  textarea.hidden = true;
  return Object.fromEntries(Object.entries(attributes).filter(([, value]) => typeof value === "string"));
}

/** @param {HTMLElement} host a <running-text> */
export function createEditor(host) {
  const textarea = host.querySelector("textarea");
  const treeField =
    query(host, "input[type=hidden]", HTMLInputElement) ?? fieldOf(textarea.form, `${textarea.name}-tree`);
  const [label] = textarea.labels;
  const hadFocus = document.activeElement === textarea;
  const frame = Object.assign(document.createElement("div"), { className: "writing" });
  const status = Object.assign(document.createElement("p"), { className: "writing-status", role: "status" });
  const plugins = [
    history.history(),
    listTyping,
    keymap({ ...KEYS, "Mod-k": editLink, "Alt-F10": () => toolbar.focus() }),
    keymap(commands.baseKeymap),
    pasting(Number(host.dataset.limit) || DEFAULT_LIMIT, (message) => {
      status.textContent = message;
    }),
    layout,
    listSemantics(),
    tables.tableEditing(),
  ];
  const readForm = () => textarea.value + treeField.value;
  const createState = () => {
    const doc = readDocument(textarea.value, treeField.value);
    return EditorState.create({ doc, plugins, selection: Selection.atEnd(doc) });
  };
  const state = createState();
  const attributes = takeOver(textarea);
  let lastFormValue = readForm();

  host.append(frame);
  const view = new EditorView(frame, {
    state,
    attributes,
    handleDOMEvents: { keydown: ({ state }, event) => isPageKey(event, state) },
    dispatchTransaction(tr) {
      const before = view.state.doc;
      view.updateState(view.state.apply(tr));
      toolbar.update();
      if (view.state.doc === before) return;
      const tree = view.state.doc.toJSON();
      textarea.value = formatWords(tree.content);
      treeField.value = JSON.stringify(tree, (name, value) => (UNPOSTED_ATTRIBUTES.has(name) ? undefined : value));
      lastFormValue = readForm();
      textarea.dispatchEvent(new Event("input", { bubbles: true }));
    },
  });
  const toolbar = createToolbar(view);
  frame.prepend(toolbar.element);
  frame.append(status);

  const controller = new AbortController();
  const { signal } = controller;
  textarea.form?.addEventListener(
    "input",
    () => {
      if (readForm() === lastFormValue) return;
      lastFormValue = readForm();
      view.updateState(createState());
      toolbar.update();
    },
    { signal },
  );
  label?.addEventListener("click", () => view.focus(), { signal });
  if (hadFocus) view.focus();

  return {
    insertText(text, { atEnd = false } = {}) {
      const { tr, doc } = view.state;
      view.focus();
      view.dispatch((atEnd ? tr.setSelection(Selection.atEnd(doc)) : tr).insertText(text));
    },
    destroy() {
      controller.abort();
      view.destroy();
      frame.remove();
      Object.assign(textarea, { id: attributes.id, hidden: false });
    },
  };
}
