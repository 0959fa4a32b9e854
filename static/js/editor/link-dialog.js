/**
 * The dialog that adds, changes or removes a link in the editor.
 */

import { isPrintableLink } from "../core/clipboard.js";
import { query } from "../core/dom.js";
import { marks, schema } from "./schema.js";

const DIALOG = `<form class="form" method="dialog" novalidate>
  <h2 id="link-dialog-title">Länk</h2>
  <div class="field"><label for="link-dialog-address">Webbadress eller e-post</label>
    <p class="field-error" id="link-dialog-error" role="alert" hidden>Ange en hel adress, till exempel www.finsam.se.</p>
    <input class="input" id="link-dialog-address" name="address" inputmode="url" autocomplete="off" spellcheck="false"></div>
  <div class="field"><label for="link-dialog-words">Text som visas <span class="field-optional">(valfritt)</span></label>
    <input class="input" id="link-dialog-words" name="words" autocomplete="off"></div>
  <div class="buttons"><button class="button button-primary" value="save">Spara länken</button>
    <button class="button button-secondary" value="remove" name="remove">Ta bort länken</button>
    <button class="button button-quiet" value="cancel">Avbryt</button></div></form>`;

/** @param {string} typedUrl @returns {string} with the scheme that people leave out */
function completeUrl(typedUrl) {
  if (/^[^\s@:/]+@[^\s@/]+\.[^\s@/]+$/.test(typedUrl)) return `mailto:${typedUrl}`;
  return /^[^\s:/]+\.[^\s:/]+(?:\/|$)/.test(typedUrl) ? `https://${typedUrl}` : typedUrl;
}

/** Returns the selection within its first block, widened to the whole link that it begins in. */
function findRange({ selection: { $from, to } }) {
  const range = { from: $from.pos, to: Math.min(to, $from.end()), href: "" };
  const links = [];
  $from.parent.forEach((node, offset) => {
    const [href, from] = [marks.link.isInSet(node.marks)?.attrs.href, $from.start() + offset];
    if (href && links.at(-1)?.href === href && links.at(-1).to === from) links.at(-1).to += node.nodeSize;
    else if (href) links.push({ href, from, to: from + node.nodeSize });
  });
  return links.find((link) => link.from <= range.from && range.to <= link.to) ?? range;
}

/** A command; see commands.js. */
export function editLink(state, dispatch, view) {
  if (!state.selection.$from.parent.isTextblock) return false;
  if (!dispatch) return true;
  const { from, to, href } = findRange(state);
  const selected = state.doc.textBetween(from, to, "", " ");
  const dialog = Object.assign(document.createElement("dialog"), { className: "writing-dialog", innerHTML: DIALOG });
  dialog.setAttribute("aria-labelledby", "link-dialog-title");
  const [address, words] = dialog.querySelectorAll("input");
  const remove = query(dialog, "[name=remove]");
  [address.value, words.value, remove.hidden] = [href, selected, !href];

  dialog.addEventListener("submit", (event) => {
    const typedUrl = address.value.trim();
    const link = marks.link.create({ href: completeUrl(typedUrl) });
    const text = words.value.trim() ? words.value : typedUrl;
    if (event.submitter.matches("[value=cancel]")) return;
    if (event.submitter === remove) dispatch(view.state.tr.removeMark(from, to, marks.link));
    else if (!isPrintableLink(link.attrs.href)) {
      event.preventDefault();
      query(dialog, ".field-error").hidden = false;
      address.setAttribute("aria-describedby", "link-dialog-error");
      address.focus();
    } else if (text === selected) dispatch(view.state.tr.addMark(from, to, link));
    else dispatch(view.state.tr.replaceWith(from, to, schema.text(text, [link])));
  });
  dialog.addEventListener("keydown", (event) => event.stopPropagation()); // suspends the page's own shortcuts
  dialog.addEventListener("close", () => {
    dialog.remove();
    view.focus();
  });
  document.body.append(dialog);
  dialog.showModal();
  return true;
}
