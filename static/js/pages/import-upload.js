/**
 * The import page: accepts dropped files and folders, and uploads them one at a time with a progress bar.
 * Without JavaScript the form sends all files in one request.
 */
import { fieldOf, query } from "../core/dom.js";

const MAX_FILE_BYTES = 25 * 1024 * 1024 - 4096; // the request limit minus room for the other fields
const SYSTEM_FILE = /^(\.|~\$|thumbs\.db$|desktop\.ini$)/i;

/** @param {FileSystemEntry} entry @returns {entry is FileSystemFileEntry} */
const isFile = (entry) => entry.isFile;

/** @param {FileSystemEntry} entry @returns {Promise<File[]>} every file in it, recursively */
const listFiles = async (entry) => {
  if (isFile(entry)) return [await new Promise((resolve, reject) => entry.file(resolve, reject))];
  const reader = /** @type {FileSystemDirectoryEntry} */ (entry).createReader();
  const files = [];
  for (;;) {
    const batch = await new Promise((resolve, reject) => reader.readEntries(resolve, reject));
    if (batch.length === 0) return files;
    for (const child of batch) files.push(...(await listFiles(child)));
  }
};

/** @param {HTMLElement} container with data-import-upload, around the form */
export const start = (container) => {
  const form = container.querySelector("form");
  const status = query(container, "[data-upload-status]");
  let uploadUrl = form.action; // becomes the import draft's URL once one exists
  let busy = false;
  let pendingFiles = null; // dropped files, until their kind is chosen
  const sentKeys = new Set();

  const showStatus = (text, doneCount, total) => {
    const message = Object.assign(document.createElement("p"), { textContent: text });
    const bar = Object.assign(document.createElement("progress"), {
      max: total || 1,
      value: doneCount || 0,
      ariaLabel: "Läser",
    });
    status.replaceChildren(message, ...(total ? [bar] : []));
  };

  const send = async (/** @type {File | string} */ value) => {
    const body = new FormData();
    for (const field of ["csrf_token", "kind"]) body.set(field, fieldOf(form, field).value);
    if (typeof value === "string") body.set("text", value);
    else if (value.size > MAX_FILE_BYTES)
      body.set("too_large", `${value.size} ${value.name}`); // listed among the unread files
    else body.set("files", value);
    const response = await fetch(uploadUrl, { method: "POST", body, headers: { Accept: "application/json" } });
    if (!response.ok) throw new Error(String(response.status));
    const { more: nextUploadUrl, done: reviewUrl } = await response.json();
    uploadUrl = nextUploadUrl;
    return reviewUrl;
  };

  /** @param {File[]} selectedFiles */
  const uploadFiles = async (selectedFiles) => {
    const files = selectedFiles
      .filter((file) => !SYSTEM_FILE.test(file.name))
      .sort((a, b) => a.name.localeCompare(b.name, "sv"));
    if (busy) return;
    if (files.length === 0) return showStatus("Det finns inga filer i mappen.");
    pendingFiles = fieldOf(form, "kind").value ? null : files;
    if (pendingFiles) {
      status.scrollIntoView({ block: "nearest" });
      return showStatus("Filerna är valda. Välj vad du vill importera, och sedan Förhandsgranska.");
    }
    const text = fieldOf(form, "text").value;
    const uploads = text.trim() ? [...files, text] : files;
    busy = true;
    let reviewUrl = uploadUrl.replace(/\/fler$/, "");
    for (const [index, value] of uploads.entries()) {
      const isText = typeof value === "string";
      const label = isText ? "den inklistrade texten" : value.name;
      const key = isText ? label : `${label} ${value.size} ${value.lastModified}`;
      showStatus(`Läser ${label} (${index + 1} av ${uploads.length})`, index, uploads.length);
      try {
        if (!sentKeys.has(key)) reviewUrl = await send(value);
        sentKeys.add(key);
      } catch {
        busy = false;
        return showStatus(
          `Det gick inte att skicka ${label}. Försök igen, eller ladda om sidan. Det som har lästs finns kvar.`,
        );
      }
    }
    busy = false;
    window.location.assign(reviewUrl);
  };

  form.addEventListener("submit", (event) => {
    const files = [...fieldOf(form, "files").files, ...fieldOf(form, "folder").files];
    if (pendingFiles && files.length === 0) files.push(...pendingFiles);
    else if (files.length < 2 && !files.some((file) => file.size > MAX_FILE_BYTES)) return;
    event.preventDefault();
    uploadFiles(files);
  });

  // The whole page accepts the drop; otherwise the browser would open a file dropped outside the drop zone.
  const hasFiles = (event) => event.dataTransfer.types.includes("Files");
  document.addEventListener("dragover", (event) => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    container.toggleAttribute("data-drag-over", true);
  });
  document.addEventListener("dragleave", () => container.removeAttribute("data-drag-over"));
  document.addEventListener("drop", async (event) => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    container.removeAttribute("data-drag-over");
    const items = [...event.dataTransfer.items].filter((item) => item.kind === "file");
    const fileLists = items.map((item) => {
      const entry = item.webkitGetAsEntry();
      return entry ? listFiles(entry) : [item.getAsFile()];
    });
    uploadFiles((await Promise.all(fileLists)).flat());
  });
};
