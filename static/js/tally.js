/**
 * Cells from a spreadsheet that are pasted among the counts of a bundle go to the server, which
 * reads them as from the box that is there for it.
 * @module tally
 */

/** @param {HTMLElement} container */
export function start(container) {
  container.addEventListener("paste", (event) => {
    const field = /** @type {HTMLElement} */ (event.target);
    const text = (event.clipboardData?.getData("text/plain") ?? "").replace(/[\r\n]+$/, "");
    if (!field.matches("input") || !/[\t\n]/.test(text)) return;
    event.preventDefault();
    // Numbers alone belong to the question that they are pasted at, and those after it.
    const firstQuestion = Number(field.closest("[data-number]")?.getAttribute("data-number") ?? 1);
    const lines = text.split(/\r?\n/).map((line, index) => `Fråga ${firstQuestion + index}\t${line}`);
    container.querySelector("textarea").value = /\p{L}/u.test(text) ? text : lines.join("\n");
    container.querySelector("button").click();
  });
}
