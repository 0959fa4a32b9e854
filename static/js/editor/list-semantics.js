/**
 * Joins list items into nested lists for screen readers. In the document each item is a list of its own (schema.js),
 * so the first one of a list owns the others, and an item owns the lists below it.
 */
import { Decoration, DecorationSet, DOMSerializer, Plugin } from "./library.js";
import { nodes } from "./schema.js";

/** @typedef {{id: string, level: number, kind: string, items: Item[]}} List */
/** @typedef {{id: string, from: number, to: number, sublists: List[]}} Item */

let editorCount = 0;

/** @param {import("prosemirror-model").Node} doc @param {string} prefix @returns {List[]} */
function findLists(doc, prefix) {
  const lists = [];
  /** @type {List[]} the lists that the next item may continue, outermost first */
  let open = [];
  doc.forEach((node, from, index) => {
    const { level, list: kind } = node.attrs;
    open = node.type === nodes.point ? open.filter((list) => list.level <= level) : [];
    if (node.type !== nodes.point) return;
    if (open.at(-1)?.level === level && open.at(-1).kind !== kind) open.pop();
    if (open.at(-1)?.level !== level) {
      const list = { id: `${prefix}-list-${index}`, level, kind, items: [] };
      open.at(-1)?.items.at(-1).sublists.push(list);
      open.push(list);
      lists.push(list);
    }
    open.at(-1).items.push({ id: `${prefix}-item-${index}`, from, to: from + node.nodeSize, sublists: [] });
  });
  return lists;
}

/** @param {{id: string}[]} parts */
const idsOf = (parts) => parts.map(({ id }) => id).join(" ");

/** A decoration reaches only the list's element, so it carries the item's attributes in its spec. @param {List} list */
const decorateList = ({ id, level, items }) =>
  items.map((item, index) =>
    Decoration.node(item.from, item.to, index ? { role: "none" } : { id, "aria-owns": idsOf(items) }, {
      id: item.id,
      role: "listitem",
      "aria-level": level + 1,
      "aria-posinset": index + 1,
      "aria-setsize": items.length,
      "aria-owns": idsOf(item.sublists),
    }),
  );

/** @type {import("prosemirror-view").NodeViewConstructor} */
function createItemView(node, _, __, decorations) {
  const { dom, contentDOM } = DOMSerializer.renderSpec(document, node.type.spec.toDOM(node));
  const update = (/** @type {typeof node} */ next, /** @type {typeof decorations} */ current) => {
    if (!next.sameMarkup(node)) return false;
    for (const [name, value] of Object.entries(current.find(({ spec }) => spec.role)?.spec ?? {})) {
      if (!value) contentDOM.removeAttribute(name);
      else if (contentDOM.getAttribute(name) !== String(value)) contentDOM.setAttribute(name, value);
    }
    return true;
  };
  update(node, decorations);
  return { dom: /** @type {HTMLElement} */ (dom), contentDOM, update };
}

export function listSemantics() {
  editorCount += 1;
  const prefix = `writing-${editorCount}`;
  const decorate = (doc) => DecorationSet.create(doc, findLists(doc, prefix).flatMap(decorateList));
  const plugin = new Plugin({
    state: { init: (_, { doc }) => decorate(doc), apply: (tr, old) => (tr.docChanged ? decorate(tr.doc) : old) },
    props: { decorations: (state) => plugin.getState(state), nodeViews: { point: createItemView } },
  });
  return plugin;
}
