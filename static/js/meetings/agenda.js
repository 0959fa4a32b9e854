/**
 * Agenda features on top of page-swap.js: Enter and paste in the new row, keys in the headings, dropping files
 * on a row, and dragging rows by their number. Each one submits an ordinary form or follows a link.
 */
import { closestTo, csrfTokenOf, query, queryAll } from "../core/dom.js";

const DROP_ATTRIBUTES = ["data-drop-files", "data-drop-before", "data-drop-after"];
const FORM_OVERHEAD = 64 * 1024; // bytes of a request that are not the files

/** @param {DragEvent} event */
const hasFiles = (event) => event.dataTransfer.types.includes("Files");

/** @param {unknown} element @returns {element is HTMLTextAreaElement} */
const isNewHeadings = (element) => element instanceof HTMLTextAreaElement && element.matches("[data-new-headings]");

/** @param {Event} event */
const rowOf = (event) => closestTo(event, "[data-item]");

/**
 * Posts through page-swap.js with a form of its own, so that a second drop need not wait for the first.
 * @param {HTMLElement} page
 * @param {string} action
 * @param {Record<string, string | FileList>} values
 */
function post(page, action, values) {
  const form = Object.assign(document.createElement("form"), { method: "post", hidden: true });
  form.setAttribute("action", action);
  for (const [name, value] of Object.entries({
    csrf_token: csrfTokenOf(page),
    ...values,
  })) {
    const content = typeof value === "string" ? { type: "hidden", value } : { type: "file", files: value };
    form.append(Object.assign(document.createElement("input"), { name, ...content }));
  }
  page.append(form);
  form.requestSubmit();
  form.remove();
}

/** @param {HTMLElement} page */
const settingsOf = (page) => query(page, "[data-agenda]").dataset;

/**
 * Shows in the row that the files are uploading, or that they are too large to send.
 * @param {HTMLElement} page
 * @param {HTMLElement} row
 * @param {FileList} files
 * @returns {boolean} whether they may be sent
 */
function checkSize(page, row, files) {
  const limit = Number(settingsOf(page).maxUpload);
  const fits = [...files].reduce((sum, file) => sum + file.size, FORM_OVERHEAD) <= limit;
  const errorMessage =
    `${files.length === 1 ? "Filen är för stor" : "Filerna är för stora"}. ` +
    `Lägg till högst ${Math.floor(limit / 2 ** 20)} MB åt gången. Dela upp en stor handling i flera filer.`;
  query(row, "[data-upload-state]")?.remove();
  const state = Object.assign(document.createElement("p"), {
    className: fits ? "muted" : "field-error",
    role: fits ? "status" : "alert",
  });
  state.dataset.uploadState = "";
  state.textContent = fits ? "Laddar upp …" : errorMessage;
  query(row, ".files").append(state);
  return fits;
}

/**
 * @param {HTMLElement} page
 * @param {KeyboardEvent} event
 */
function onKey(page, event) {
  const { key } = event;
  const field = /** @type {HTMLElement} */ (event.target);
  if (event.isComposing || event.ctrlKey || event.metaKey) return;
  if (isNewHeadings(field) && key === "Enter" && !event.shiftKey) {
    event.preventDefault();
    if (field.value.trim()) field.form.requestSubmit();
  }
  const row = rowOf(event);
  if (!row || !field.matches("[data-heading], .entry-toggle")) return;
  const direction = event.altKey && { ArrowUp: "up", ArrowDown: "down" }[key];
  if (direction) {
    event.preventDefault();
    post(page, settingsOf(page).orderUrl, { do: `${direction}:${row.dataset.item}` });
  } else if (key === "Enter" && field.matches("[data-heading]")) {
    event.preventDefault();
    const toggle = query(row, ".entry-toggle");
    if (row.matches(".entry-open"))
      query(row, "running-text :is([contenteditable=true], textarea:not([hidden]))").focus();
    else toggle.click();
  }
}

/** @param {HTMLElement} page */
function startDragging(page) {
  /** @type {HTMLElement | null} */
  let dragged = null;
  const clearDropMarks = () => {
    for (const attribute of DROP_ATTRIBUTES) query(page, `[${attribute}]`)?.removeAttribute(attribute);
  };

  page.addEventListener("pointerdown", ({ target }) => {
    if (target instanceof HTMLElement && target.matches("[data-item] .entry-number")) target.draggable = true;
  });
  page.addEventListener("dragstart", (event) => {
    if (!(event.target instanceof Element && event.target.matches(".entry-number"))) return;
    dragged = rowOf(event);
    event.dataTransfer.effectAllowed = "move";
    event.dataTransfer.setData("application/x-klubba-item", dragged.dataset.item);
    event.dataTransfer.setDragImage(dragged, 24, 24);
  });
  page.addEventListener("dragend", () => {
    dragged = null;
    clearDropMarks();
  });
  document.addEventListener("dragleave", clearDropMarks);
  // A file that misses the rows must not make the browser leave the page to show it.
  document.addEventListener("dragover", (event) => {
    if (!page.isConnected || !(dragged || hasFiles(event))) return;
    event.preventDefault();
    clearDropMarks();
    const row = rowOf(event);
    if (!row || row === dragged) event.dataTransfer.dropEffect = "none";
    else if (!dragged) row.toggleAttribute("data-drop-files");
    else row.toggleAttribute(isInLowerHalf(event, row) ? "data-drop-after" : "data-drop-before");
  });
  // In the capture phase, or a text editor in the row would take the drop as its own.
  page.addEventListener(
    "drop",
    (event) => {
      const row = rowOf(event);
      if (!row || !(dragged || hasFiles(event))) return;
      event.preventDefault();
      event.stopPropagation();
      clearDropMarks();
      const { files } = event.dataTransfer;
      if (dragged) {
        const moved = dragged.dataset.item;
        const order = queryAll(page, "[data-item]")
          .map(({ dataset }) => dataset.item)
          .filter((id) => id !== moved);
        order.splice(order.indexOf(row.dataset.item) + (isInLowerHalf(event, row) ? 1 : 0), 0, moved);
        if (row !== dragged) post(page, settingsOf(page).orderUrl, { order: order.join(","), moved });
      } else if (checkSize(page, row, files) && !registerApplication(event, row))
        post(page, row.dataset.annexUrl, { file: files });
    },
    true,
  );
}

/**
 * Opens the registration with a file that is dropped on its link, or with an e-mail, which cannot be an annex.
 * @param {DragEvent} event
 * @param {HTMLElement} row
 */
function registerApplication({ target, dataTransfer: { files } }, row) {
  const link = row.querySelector("[data-register-application]");
  if (!(link instanceof HTMLAnchorElement && target instanceof Node)) return false;
  if (!link.contains(target) && !/\.(eml|msg)$/i.test(files[0]?.name)) return false;
  const form = document.createElement("form");
  Object.assign(form, { action: link.href, method: "post", enctype: "multipart/form-data", hidden: true });
  form.append(
    row.querySelector("[name=csrf_token]").cloneNode(),
    Object.assign(document.createElement("input"), { type: "file", name: "file", files }),
  );
  document.body.append(form);
  form.submit();
  return true;
}

/**
 * @param {DragEvent} event
 * @param {HTMLElement} row
 */
function isInLowerHalf(event, row) {
  const { top, height } = row.getBoundingClientRect();
  return event.clientY > top + height / 2;
}

/** @param {HTMLElement} page */
export function start(page) {
  page.addEventListener("keydown", (event) => onKey(page, event));
  page.addEventListener("input", (/** @type {InputEvent} */ { target, inputType }) => {
    if (inputType === "insertFromPaste" && isNewHeadings(target) && target.value.trim().includes("\n"))
      target.form.requestSubmit();
  });
  page.addEventListener("change", (event) => {
    const input = closestTo(event, "[type=file]", HTMLInputElement);
    if (!input || !rowOf(event)) return;
    if (input.files.length && checkSize(page, rowOf(event), input.files))
      post(page, rowOf(event).dataset.annexUrl, { file: input.files });
    input.value = "";
  });
  // A heading that was typed without Enter belongs in the summons too.
  page.addEventListener("click", (event) => {
    const field = query(page, "[data-new-headings]", HTMLTextAreaElement);
    if (closestTo(event, ".page-actions a") && field.value.trim()) field.form.requestSubmit();
  });
  // Each new item pushes the new row down.
  page.addEventListener("klubba:swapped", () => {
    if (document.activeElement.matches("[data-new-headings]"))
      document.activeElement.closest(".entry").scrollIntoView({ block: "nearest" });
  });
  startDragging(page);
}
