/**
 * Reorders a list with "Flytta upp", "Flytta ned" or the mouse, without reloading. The server gets
 * order=<id>,<id>,… and moved=<id>. It responds with 204, or with 200 and the new labels: {"rows":
 * {"<id>": {"number": "6", "note": "bilaga 2"}}}. Any other status reloads the page. Without a response the rows
 * go back.
 */
import { closestTo, query } from "../core/dom.js";

const TIMEOUT_MS = 15_000;
const FAILURE = "Ordningen kunde inte sparas och är återställd. Försök igen när nätet är tillbaka.";

/** A row that is moved loses focus. @param {HTMLElement} row @param {HTMLElement} control */
const keepFocus = (row, control) =>
  (control.matches(":disabled") ? query(row, "button[data-act]:enabled") : control)?.focus();

/** @param {HTMLFormElement} form */
export function start(form) {
  const list = query(form, "[data-rows]");
  const announcer = query(form, "[data-announce]");
  const failure = Object.assign(document.createElement("p"), {
    className: "notice notice-warning",
    role: "alert",
    textContent: FAILURE,
  });
  /** @type {HTMLElement | null} */
  let dragged = null;

  const listRows = () => /** @type {HTMLElement[]} */ ([...list.children]);
  const nameOf = (/** @type {HTMLElement} */ row) =>
    (query(row, ".reorder-main a, .reorder-main span") ?? query(row, ".reorder-main")).textContent.trim();

  const updateButtons = () =>
    listRows().forEach((row, index, allRows) => {
      query(row, "[data-act=up]", HTMLButtonElement).disabled = index === 0;
      query(row, "[data-act=down]", HTMLButtonElement).disabled = index === allRows.length - 1;
    });

  const updateRows = (/** @type {Record<string, {number: string, note: string}>} */ labelsById) =>
    listRows().forEach((row) => {
      const { number, note } = labelsById[row.dataset.id] ?? {};
      const noteElement = query(row, ".link-list-note");
      if (number !== undefined) query(row, ".reorder-number").textContent = number;
      if (note !== undefined && noteElement) noteElement.textContent = note;
    });

  let savedRows = listRows();
  let lastSave = Promise.resolve();

  /** @param {HTMLElement[]} rows @param {HTMLElement} moved @returns {Promise<boolean>} whether the server answered */
  async function sendOrder(rows, moved) {
    const body = new FormData(form);
    body.set("order", rows.map((row) => row.dataset.id).join(","));
    body.set("moved", moved.dataset.id);
    try {
      const headers = { Accept: "application/json" };
      const signal = AbortSignal.timeout(TIMEOUT_MS);
      const response = await fetch(form.action, { method: "POST", body, headers, signal });
      if (response.status === 200) updateRows((await response.json()).rows);
      else if (response.status !== 204) location.reload();
      return true;
    } catch {
      return false;
    }
  }

  function restoreSavedOrder() {
    const focusedRow = savedRows.find((row) => row.contains(document.activeElement));
    const focused = focusedRow && query(focusedRow, ":focus");
    list.append(...savedRows);
    updateButtons();
    if (focused) keepFocus(focusedRow, focused);
    announcer.textContent = "";
    list.before(failure);
    failure.scrollIntoView({ block: "nearest" });
  }

  /** Saves go one at a time. Each has the whole order, so only the last one decides what is shown. */
  function saveOrder(/** @type {HTMLElement} */ moved) {
    const rows = listRows();
    updateButtons();
    announcer.textContent = `${nameOf(moved)} är nu nummer ${rows.indexOf(moved) + 1} av ${rows.length}.`;
    const save = lastSave.then(async () => {
      if (await sendOrder(rows, moved)) {
        savedRows = rows;
        failure.remove();
      } else if (save === lastSave) restoreSavedOrder();
    });
    lastSave = save;
  }

  form.addEventListener("click", (event) => {
    const button = closestTo(event, "[data-act]", HTMLButtonElement);
    if (!button) return;
    event.preventDefault();
    const row = /** @type {HTMLElement} */ (button.closest("[data-id]"));
    if (button.dataset.act === "up") row.previousElementSibling?.before(row);
    else row.nextElementSibling?.after(row);
    saveOrder(row);
    keepFocus(row, button);
  });

  const clearDropMarks = () => {
    for (const row of listRows()) row.classList.remove("drop-before", "drop-after", "dragged");
  };
  const isBelow = (/** @type {DragEvent} */ event, /** @type {HTMLElement} */ row) => {
    const box = row.getBoundingClientRect();
    return event.clientY > box.top + box.height / 2;
  };

  for (const row of listRows()) {
    row.draggable = true;
    row.addEventListener("dragstart", (event) => {
      dragged = row;
      event.dataTransfer.effectAllowed = "move";
      row.classList.add("dragged");
    });
    row.addEventListener("dragend", clearDropMarks);
    row.addEventListener("dragover", (event) => {
      if (!dragged || dragged === row) return;
      event.preventDefault();
      row.classList.toggle("drop-after", isBelow(event, row));
      row.classList.toggle("drop-before", !isBelow(event, row));
    });
    row.addEventListener("dragleave", () => row.classList.remove("drop-before", "drop-after"));
    row.addEventListener("drop", (event) => {
      event.preventDefault();
      if (!dragged || dragged === row) return;
      if (isBelow(event, row)) row.after(dragged);
      else row.before(dragged);
      clearDropMarks();
      saveOrder(dragged);
      dragged = null;
    });
  }
}
