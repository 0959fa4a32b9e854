/**
 * Sends spreadsheet cells that are pasted among the counts of a bundle of paper forms to the server, as if
 * they had been pasted in the box for that purpose.
 */

/** @param {HTMLElement} container */
export function start(container) {
  container.addEventListener("paste", (event) => {
    const field = /** @type {HTMLElement} */ (event.target);
    const text = (event.clipboardData?.getData("text/plain") ?? "").replace(/[\r\n]+$/, "");
    if (!field.matches("input") || !/[\t\n]/.test(text)) return;
    event.preventDefault();
    // Bare numbers belong to the question where they are pasted, and to the following ones.
    const firstQuestion = Number(field.closest("[data-number]")?.getAttribute("data-number") ?? 1);
    const lines = text.split(/\r?\n/).map((line, index) => `Fråga ${firstQuestion + index}\t${line}`);
    container.querySelector("textarea").value = /\p{L}/u.test(text) ? text : lines.join("\n");
    container.querySelector("button").click();
  });
}
