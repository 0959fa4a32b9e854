/**
 * A form with one file: it is sent when the file is dropped anywhere on the page, and a file that is
 * too large is refused before it is sent. Without this the file is chosen and sent by the button.
 * @module drop
 */

/** @param {HTMLElement} container around the form; data-drop is the most bytes, data-too-large the words */
export const start = (container) => {
  const form = container.querySelector("form");
  const input = form.querySelector("input[type=file]");

  form.addEventListener("submit", (event) => {
    const isTooLarge = input.files[0]?.size > Number(container.dataset.drop);
    if (isTooLarge) event.preventDefault();
    const message = isTooLarge ? container.dataset.tooLarge : "Läser filen …";
    container.querySelector("[data-told]").replaceChildren(Object.assign(document.createElement("p"), { textContent: message }));
  });

  const hasFiles = (event) => event.dataTransfer.types.includes("Files");
  document.addEventListener("dragover", (event) => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    container.toggleAttribute("data-over", true);
  });
  document.addEventListener("dragleave", () => container.removeAttribute("data-over"));
  document.addEventListener("drop", (event) => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    container.removeAttribute("data-over");
    input.files = event.dataTransfer.files;
    form.requestSubmit();
  });
};
