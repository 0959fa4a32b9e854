/**
 * Adds, removes and moves the rows of a form (att-satser, goals, costs) without a round trip. Alt+Up and
 * Alt+Down move the focused row. Names and ids stay numbered from 0, as the server expects. data-plural is
 * the plural noun for the rows in screen reader announcements.
 */
import { closestTo, isField, query, queryAll } from "../core/dom.js";
import { start as grow } from "./auto-grow.js";

const FIELDS = "textarea, select, input:not([type=hidden])";
const CHOICE_TYPES = ["radio", "checkbox"];

/**
 * Gives every row its number in names, ids, labels and buttons.
 * @param {HTMLElement} list
 * @param {string} name of the field list, as in "clauses-3-text"
 */
function renumber(list, name) {
  const rows = [...list.children];
  const checkedInputs = queryAll(list, ":checked", HTMLInputElement); // two rows briefly share a name, which unchecks one
  rows.forEach((row, index) => {
    for (const element of queryAll(row, "[name], [id], [for], [aria-describedby], [aria-labelledby]")) {
      for (const attribute of ["name", "id", "for", "aria-describedby", "aria-labelledby"]) {
        const value = element.getAttribute(attribute);
        if (value?.startsWith(`${name}-`)) {
          const rest = value.slice(name.length + 1).replace(/^\d+/, String(index));
          element.setAttribute(attribute, `${name}-${rest}`);
        }
      }
    }
    for (const button of queryAll(row, "[name=do]", HTMLButtonElement)) {
      button.value = button.value.replace(/\d+$/, String(index));
      button.disabled =
        (button.dataset.act === "up" && index === 0) || (button.dataset.act === "down" && index === rows.length - 1);
    }
    for (const number of queryAll(row, "[data-number]")) number.textContent = String(index + 1);
  });
  for (const input of checkedInputs) input.checked = true;
}

/**
 * An empty copy of a row.
 * @param {Element} row
 * @returns {HTMLElement}
 */
function cloneEmptyRow(row) {
  const copy = /** @type {HTMLElement} */ (row.cloneNode(true));
  copy.classList.remove("field-invalid", "clause-untouched");
  for (const note of queryAll(copy, ".field-error, .from-proposal")) note.remove();
  for (const field of queryAll(copy, ".field-invalid")) field.classList.remove("field-invalid");
  copy.querySelectorAll("output").forEach((sum) => {
    sum.value = "";
  });
  for (const input of queryAll(copy, "textarea, input, select").filter(isField)) {
    input.removeAttribute("aria-invalid");
    if (input instanceof HTMLInputElement && CHOICE_TYPES.includes(input.type)) input.checked = false;
    else if (input instanceof HTMLSelectElement) input.selectedIndex = 0;
    else input.value = "";
    if (!CHOICE_TYPES.includes(input.type)) input.removeAttribute("value");
    if (input instanceof HTMLTextAreaElement) input.textContent = "";
  }
  return copy;
}

/** @param {HTMLElement} editor */
export function start(editor) {
  const list = query(editor, "[data-rows]");
  const name = editor.dataset.clauses;
  const announcer = query(editor, "[data-announce]");
  const [singular, plural] = editor.dataset.plural ? ["rad", editor.dataset.plural] : ["att-sats", "att-satser"];
  const describeCount = () => `${list.children.length} ${list.children.length === 1 ? singular : plural}`;

  const announceChange = (/** @type {string} */ message) => {
    renumber(list, name);
    announcer.textContent = message;
    list.dispatchEvent(new Event("input", { bubbles: true })); // triggers autosave
  };
  const actions = {
    up: (row) => row.previousElementSibling?.before(row),
    down: (row) => row.nextElementSibling?.after(row),
    remove: (row) => row.remove(),
  };
  const actionLabels = { up: "Flyttad upp", down: "Flyttad ned", remove: "Borttagen" };

  const runAction = (
    /** @type {string} */ action,
    /** @type {HTMLElement} */ row,
    /** @type {HTMLElement} */ focus,
  ) => {
    const neighbour = row.nextElementSibling ?? row.previousElementSibling;
    actions[action](row);
    announceChange(`${actionLabels[action]}. ${describeCount()}.`);
    const next = action === "remove" ? neighbour && query(neighbour, FIELDS) : focus;
    (next instanceof HTMLButtonElement && next.disabled ? query(row, FIELDS) : next)?.focus();
  };

  editor.addEventListener("click", (event) => {
    const button = closestTo(event, "button[name=do]");
    if (!button) return;
    const row = closestTo(event, "[data-row]");
    if (row && list.children.length + (button.dataset.act === "remove" ? -1 : 0) > 0) {
      event.preventDefault();
      runAction(button.dataset.act, row, button);
    } else if (row && !editor.dataset.plural) {
      // the last att-sats is emptied, as the server would do it
      event.preventDefault();
      row.replaceWith(cloneEmptyRow(row));
      list.querySelectorAll("textarea").forEach(grow);
      announceChange("Borttagen. Ingen att-sats.");
      query(list, FIELDS).focus();
    } else if ("add" in button.dataset && list.lastElementChild) {
      event.preventDefault(); // with no row to copy, the server creates the first
      const added = cloneEmptyRow(list.lastElementChild);
      list.append(added);
      added.querySelectorAll("textarea").forEach(grow);
      announceChange(`Ny ${singular}. ${describeCount()}.`);
      query(added, FIELDS).focus();
    }
  });

  editor.addEventListener("keydown", (event) => {
    const isPlainEnter =
      event.key === "Enter" && !(event.shiftKey || event.ctrlKey || event.metaKey || event.isComposing);
    const target = /** @type {HTMLElement} */ (event.target);
    if (isPlainEnter && !editor.dataset.plural && editor.closest(".entry") && target instanceof HTMLTextAreaElement) {
      event.preventDefault();
      const next = target.closest("[data-row]").nextElementSibling;
      if (next) query(next, FIELDS).focus();
      else if (target.value.trim()) query(editor, "[data-add]").click();
      return;
    }
    const action = { ArrowUp: "up", ArrowDown: "down" }[event.key];
    const row = closestTo(event, "[data-row]");
    if (!event.altKey || !action || !row) return;
    event.preventDefault();
    runAction(action, row, target);
  });
}
