/**
 * Submits a single-file form when a file is dropped anywhere on the page, and rejects an oversized file
 * before upload. Without JavaScript the user chooses the file and presses the button.
 * With data-submit-chosen, choosing a file submits it too.
 */
import { query } from "../core/dom.js";

/** @param {HTMLElement} container around the form; data-file-drop is the limit in bytes, data-too-large the error message */
export const start = (container) => {
  const form = container.querySelector("form");
  const input = query(form, "[type=file]", HTMLInputElement);

  form.addEventListener("submit", (event) => {
    const isTooLarge = input.files[0]?.size > Number(container.dataset.fileDrop);
    if (isTooLarge) event.preventDefault();
    const message = isTooLarge ? container.dataset.tooLarge : "Läser filen …";
    container
      .querySelector("[data-upload-status]")
      .replaceChildren(Object.assign(document.createElement("p"), { textContent: message }));
  });

  if ("submitChosen" in container.dataset)
    input.addEventListener("change", () => input.files.length && form.requestSubmit());

  const hasFiles = (event) => event.dataTransfer.types.includes("Files");
  document.addEventListener("dragover", (event) => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    container.toggleAttribute("data-drag-over", true);
  });
  document.addEventListener("dragleave", () => container.removeAttribute("data-drag-over"));
  document.addEventListener("drop", (event) => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    container.removeAttribute("data-drag-over");
    container.closest("details")?.toggleAttribute("open", true); // the status is shown there
    container.hidden = false;
    input.files = event.dataTransfer.files;
    form.requestSubmit();
  });
};
