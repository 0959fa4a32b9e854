/**
 * A form with one file: it is sent when the file is dropped anywhere on the page, and a file that is
 * too large is refused before it is sent. Without this the file is chosen and sent by the button.
 * @module drop
 */

/** @param {HTMLElement} part around the form; data-drop is the most bytes, data-too-large the words */
export const start = (part) => {
  const form = part.querySelector("form");
  const input = form.querySelector("input[type=file]");

  form.addEventListener("submit", (event) => {
    const large = input.files[0]?.size > Number(part.dataset.drop);
    if (large) event.preventDefault();
    const words = large ? part.dataset.tooLarge : "Läser filen …";
    part.querySelector("[data-told]").replaceChildren(Object.assign(document.createElement("p"), { textContent: words }));
  });

  const hasFiles = (event) => event.dataTransfer.types.includes("Files");
  document.addEventListener("dragover", (event) => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    part.toggleAttribute("data-over", true);
  });
  document.addEventListener("dragleave", () => part.removeAttribute("data-over"));
  document.addEventListener("drop", (event) => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    part.removeAttribute("data-over");
    input.files = event.dataTransfer.files;
    form.requestSubmit();
  });
};
