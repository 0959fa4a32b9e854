/**
 * Meeting mode: moves between the §§ without page loads, online or offline. All §§ are fetched after the
 * page loads. Each one autosaves, and the current § is reported to the server as soon as it can be
 * reached.
 */

import { flush } from "../autosave/autosave.js";
import { hasDraft } from "../autosave/drafts.js";
import { closestTo, csrfTokenOf, query, queryAll } from "../core/dom.js";
import { startModules } from "../core/loader.js";
import { formOf, isUnsaved, markAsRead, parseSheet, refreshSheet } from "./meeting-mode-sheets.js";
import { restartTimer, updateTimer } from "./paragraph-timer.js";

const RETRY_MS = 5000;
const TIMEOUT_MS = 15_000;
const FIELDS = "input, select, textarea, running-text";
const KEYS = { ArrowLeft: "previous", PageUp: "previous", ArrowRight: "next", PageDown: "next" };

/** @param {HTMLElement} room */
export function start(room) {
  /** @type {Map<string, HTMLElement>} */
  const sheets = new Map();
  const startedSheets = new WeakSet();
  const list = query(room, "[data-room-list]");
  const currentSheet = () => query(room, "[data-room-sheet]");
  let unreportedId = ""; // the current §, until the server has received it
  let isReporting = false;

  /** Marks the §§ with unsaved text in the list. */
  function markUnsaved() {
    for (const [id, sheet] of sheets) {
      const note = query(list, `[data-room-unsent="${id}"]`);
      if (note) note.hidden = !isUnsaved(sheet);
    }
  }

  /** @param {HTMLElement} sheet */
  function startSheet(sheet) {
    if (startedSheets.has(sheet)) return;
    startedSheets.add(sheet);
    sheet.addEventListener("klubba:save-status", markUnsaved);
    startModules(sheet);
  }

  /** Applies the sheets and list rows from the server. */
  function applyUpdate({ sheets: htmlById = {}, rows = "" }) {
    for (const [id, html] of Object.entries(htmlById)) {
      const old = sheets.get(id);
      const sheet = old ? refreshSheet(old, parseSheet(html)) : parseSheet(html);
      sheets.set(id, sheet);
      const forms = queryAll(sheet, "[data-autosave]", HTMLFormElement);
      if (sheet.isConnected || forms.some(hasDraft)) startSheet(sheet); // sends any draft left on this device
    }
    if (rows) list.innerHTML = rows;
    markUnsaved();
  }

  /** @param {string} id */
  function showSheet(id) {
    const sheet = sheets.get(id);
    currentSheet().replaceWith(sheet);
    startSheet(sheet);
    restartTimer(sheet);
    for (const button of queryAll(list, "[data-room-go]")) {
      if (button.dataset.roomGo === id) button.setAttribute("aria-current", "true");
      else button.removeAttribute("aria-current");
    }
    list.closest("details").open = false;
    updateTimer(sheet);
    scrollTo(0, 0);
    sheet.querySelector("h2").focus();
  }

  /** Reports the current § to the server, and retries until that succeeds. */
  async function reportPosition() {
    if (!unreportedId || isReporting) return;
    const id = unreportedId;
    isReporting = true;
    try {
      const body = new FormData();
      body.set("csrf_token", csrfTokenOf(room));
      body.set("paragraph", id);
      const headers = { Accept: "application/json" };
      const response = await fetch(room.dataset.positionUrl, {
        method: "POST",
        body,
        headers,
        signal: AbortSignal.timeout(TIMEOUT_MS),
      });
      if (!response.ok) throw new Error(String(response.status));
      const update = await response.json();
      if (unreportedId === id) {
        unreportedId = "";
        applyUpdate(update);
      }
    } catch {
      setTimeout(reportPosition, RETRY_MS);
    } finally {
      isReporting = false;
      if (unreportedId && unreportedId !== id) reportPosition();
    }
  }

  async function fetchAll() {
    try {
      const response = await fetch(room.dataset.sheetsUrl, { headers: { Accept: "application/json" } });
      const { sheets: htmlById } = await response.json();
      delete htmlById[currentSheet().dataset.roomSheet];
      applyUpdate({ sheets: htmlById });
    } catch {
      setTimeout(fetchAll, RETRY_MS);
    }
  }

  room.addEventListener("click", (event) => {
    const button = closestTo(event, "[data-room-go]");
    const id = button?.dataset.roomGo;
    if (!id || !sheets.has(id)) return; // not fetched yet: the button sends the form
    event.preventDefault();
    const isNext = button.matches("[value=next]");
    if (isNext) markAsRead(currentSheet());
    const saved = flush(formOf(currentSheet()), isNext ? "save" : "");
    showSheet(id);
    unreportedId = id;
    saved.then(reportPosition);
  });
  // Moving a note changes the §'s text, so what has been typed there is saved first.
  room.addEventListener("submit", async (event) => {
    const note = closestTo(event, ".rough-note", HTMLFormElement);
    const text = formOf(currentSheet());
    if (!note || event.defaultPrevented || !text.hasAttribute("data-unsaved")) return;
    event.preventDefault();
    await flush(text);
    if (!text.hasAttribute("data-unsaved")) note.requestSubmit(event.submitter);
  });
  document.addEventListener("keydown", (event) => {
    const target = /** @type {HTMLElement} */ (event.target);
    const direction = KEYS[event.key];
    if (!direction || event.defaultPrevented || event.altKey || event.ctrlKey || event.metaKey || event.shiftKey)
      return;
    if (target.closest(FIELDS)) return;
    const button = query(currentSheet(), `[data-editor-${direction}]`);
    if (!button) return;
    event.preventDefault();
    button.click();
  });
  addEventListener("online", reportPosition);
  setInterval(() => updateTimer(currentSheet()), 1000);

  sheets.set(currentSheet().dataset.roomSheet, currentSheet());
  startedSheets.add(currentSheet());
  currentSheet().addEventListener("klubba:save-status", markUnsaved);
  fetchAll();
}
