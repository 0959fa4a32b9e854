/**
 * Reorders a list with "Flytta upp", "Flytta ned" or the mouse, without reloading. The server gets
 * order=<id>,<id>,… and moved=<id>. It responds with 204, or with 200 and the new labels: {"rows":
 * {"<id>": {"number": "6", "note": "bilaga 2"}}}. Any other status reloads the page.
 */
import { closestTo, query } from "../core/dom.js";

/** @param {HTMLFormElement} form */
export function start(form) {
  const list = query(form, "[data-rows]");
  const announcer = query(form, "[data-announce]");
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

  const saveOrder = async (/** @type {HTMLElement} */ moved) => {
    updateButtons();
    announcer.textContent = `${nameOf(moved)} är nu nummer ${listRows().indexOf(moved) + 1} av ${listRows().length}.`;
    const body = new FormData(form);
    body.set(
      "order",
      listRows()
        .map((row) => row.dataset.id)
        .join(","),
    );
    body.set("moved", moved.dataset.id);
    try {
      const headers = { Accept: "application/json" };
      const response = await fetch(form.action, { method: "POST", body, headers });
      if (response.status === 200) updateRows((await response.json()).rows);
      else if (response.status !== 204) location.reload();
    } catch {
      announcer.textContent = "Ordningen kunde inte sparas. Försök igen när nätet är tillbaka.";
    }
  };

  form.addEventListener("click", (event) => {
    const button = closestTo(event, "[data-act]", HTMLButtonElement);
    if (!button) return;
    event.preventDefault();
    const row = /** @type {HTMLElement} */ (button.closest("[data-id]"));
    if (button.dataset.act === "up") row.previousElementSibling?.before(row);
    else row.nextElementSibling?.after(row);
    saveOrder(row);
    (button.disabled ? query(row, "button[data-act]:not(:disabled)") : button)?.focus();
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
