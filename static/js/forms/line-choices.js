/**
 * Adds the words of a button as a line in the textarea beside it, unless the text has that line.
 */

/** @param {HTMLElement} box */
export function start(box) {
  const textarea = box.querySelector("textarea");
  for (const button of box.querySelectorAll("button")) {
    button.addEventListener("click", () => {
      const lines = textarea.value.split("\n").filter((line) => line.trim());
      textarea.value = [...new Set([...lines, button.textContent])].join("\n");
      textarea.dispatchEvent(new Event("input", { bubbles: true }));
    });
  }
}
