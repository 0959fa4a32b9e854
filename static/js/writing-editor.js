/**
 * The editor of one field. At every change it writes the plain words to the form's textarea and the
 * tree to the hidden field, and it follows them when something else does, as a kept copy (ADR 56).
 * @module writing-editor
 */
import { commands, EditorState, EditorView, history, keymap, Selection, tables } from "./library.js";
import { formatWords, makeParagraph, parseWords } from "./words.js";
import { KEYS } from "./writing-commands.js";
import { arrange, layout } from "./writing-layout.js";
import { editLink } from "./writing-link.js";
import { pasting } from "./writing-paste.js";
import { schema } from "./writing-schema.js";
import { createToolbar } from "./writing-toolbar.js";

const DEFAULT_LIMIT = 100_000;
const UNPOSTED = new Set(["colspan", "rowspan", "colwidth", "fixed"]);

/** @param {string} words @param {string} tree */
function readDocument(words, tree) {
  let known = [];
  try {
    known = schema.nodeFromJSON(JSON.parse(tree)).toJSON().content ?? [];
  } catch { /* the words are enough */ }
  const blocks = parseWords(words, known).map((block) => (block.type === "point" ? { ...block, attrs: { ...block.attrs, fixed: true } } : block));
  const doc = schema.nodeFromJSON({ type: "doc", content: blocks.length ? blocks : [makeParagraph("")] });
  return arrange(EditorState.create({ doc }).tr).doc;
}

/** The library would take these for itself. @param {KeyboardEvent} event */
const isPageKey = (event) => event.key === "Escape" || (event.key === "Enter" && (event.ctrlKey || event.metaKey))
  || (event.altKey && !event.shiftKey && ["ArrowUp", "ArrowDown"].includes(event.key));

/**
 * Lets the editor take over the textarea's id, label and description.
 * @param {HTMLTextAreaElement} area
 * @returns {Record<string, string>} the editor's attributes
 */
function takeOver(area) {
  const [label] = area.labels;
  if (label) label.id ||= `${area.id}-label`;
  const attributes = {
    id: area.id, class: "writing-text", role: "textbox", "aria-multiline": "true", "data-rows-shown": String(area.rows), "aria-labelledby": label?.id,
    ...Object.fromEntries(["aria-describedby", "aria-invalid", "data-focus"].map((name) => [name, area.getAttribute(name)])),
  };
  area.removeAttribute("id");
  area.removeAttribute("data-focus");
  area.hidden = true;
  return Object.fromEntries(Object.entries(attributes).filter(([, value]) => typeof value === "string"));
}

/** @param {HTMLElement} host a <running-text> */
export function createEditor(host) {
  const area = host.querySelector("textarea");
  const treeField = host.querySelector("input[type=hidden]") ?? area.form.elements[`${area.name}-tree`];
  const [label] = area.labels;
  const hadFocus = document.activeElement === area;
  const frame = Object.assign(document.createElement("div"), { className: "writing" });
  const status = Object.assign(document.createElement("p"), { className: "writing-status", role: "status" });
  const plugins = [
    history.history(),
    keymap({ ...KEYS, "Mod-k": editLink }),
    keymap(commands.baseKeymap),
    pasting(Number(host.dataset.limit) || DEFAULT_LIMIT, (message) => { status.textContent = message; }),
    layout,
    tables.tableEditing(),
  ];
  const readForm = () => area.value + treeField.value;
  const createState = () => {
    const doc = readDocument(area.value, treeField.value);
    return EditorState.create({ doc, plugins, selection: Selection.atEnd(doc) });
  };
  const state = createState();
  const attributes = takeOver(area);
  let shown = readForm();

  host.append(frame);
  const view = new EditorView(frame, {
    state,
    attributes,
    handleDOMEvents: { keydown: (_, event) => isPageKey(event) },
    dispatchTransaction(tr) {
      const before = view.state.doc;
      view.updateState(view.state.apply(tr));
      toolbar.update();
      if (view.state.doc === before) return;
      const tree = view.state.doc.toJSON();
      area.value = formatWords(tree.content);
      treeField.value = JSON.stringify(tree, (name, value) => (UNPOSTED.has(name) ? undefined : value));
      shown = readForm();
      area.dispatchEvent(new Event("input", { bubbles: true }));
    },
  });
  const toolbar = createToolbar(view);
  frame.prepend(toolbar.element);
  frame.append(status);

  const listening = new AbortController();
  const { signal } = listening;
  area.form?.addEventListener("input", () => {
    if (readForm() === shown) return;
    shown = readForm();
    view.updateState(createState());
    toolbar.update();
  }, { signal });
  label?.addEventListener("click", () => view.focus(), { signal });
  if (hadFocus) view.focus();

  return {
    insertText(text, { atEnd = false } = {}) {
      const { tr, doc, selection } = view.state;
      view.focus();
      view.dispatch((atEnd ? tr.setSelection(selection.constructor.atEnd(doc)) : tr).insertText(text));
    },
    destroy() {
      listening.abort();
      view.destroy();
      frame.remove();
      Object.assign(area, { id: attributes.id, hidden: false });
    },
  };
}
