/**
 * Numbers copied from a spreadsheet, spread over a table of fields from the one that they are pasted
 * in. A row that begins with the heading of one of the table's rows goes to that row.
 * @module counts
 */

const WORDS = /^\p{L}/u;
const YEAR = /^\D*(20\d\d)\D*$/;
const NOTHING = /^[-–]\s*kr$/; // as Excel shows 0 kr in its format for accounts
const folded = (/** @type {string} */ text) => text.trim().toLowerCase().replace(/\s+/g, " ");

/** @param {HTMLTableElement} table */
export function start(table) {
  const rows = [...table.rows].filter((row) => row.querySelector("input"));
  const fieldsOf = (/** @type {Element | undefined} */ row) => [...(row?.querySelectorAll("input") ?? [])];
  const nameOf = (/** @type {HTMLTableRowElement} */ row) => folded(row.cells[0].firstChild.textContent);
  /** A cost without its year is of the year that is pasted in. */
  const called = (/** @type {string} */ name, /** @type {number} */ top) => rows.find(
    (row) => [folded(name), folded(name) + (/ \d{4}$/.exec(nameOf(rows[top])) ?? "")].includes(nameOf(row)));
  const told = document.createElement("p");
  told.className = "field-help";
  told.setAttribute("role", "status");
  table.after(told);

  table.addEventListener("paste", (event) => {
    const field = /** @type {HTMLInputElement} */ (event.target);
    const text = (event.clipboardData?.getData("text/plain") ?? "").replace(/[\r\n]+$/, "");
    const top = rows.indexOf(field.closest("tr"));
    if (top < 0 || !/[\t\n]/.test(text)) return;
    event.preventDefault();
    const left = fieldsOf(rows[top]).indexOf(field);
    const lines = text.split(/\r?\n/).map((line) => line.split("\t").map((cell) => cell.trim().replace(NOTHING, "0")));
    const columns = [...table.rows[0].cells].slice(1).map((cell) => folded(cell.textContent));
    const years = lines[0].map((cell) => YEAR.exec(cell)?.[1] ?? "");
    const dated = lines.length > 1 && years.some((year) => year && columns.some((one) => one.startsWith(year)));
    const worded = lines[0].some((cell) => WORDS.test(cell)) && !/\d/.test(lines[0].join(""));
    const heading = dated ? lines.shift() && years : worded ? lines.shift() : null;
    const over = lines.flatMap((cells, down) => {
      const named = WORDS.test(cells[0]);
      const row = named ? called(cells[0], top) : rows[top + down];
      const fields = fieldsOf(row);
      if (!row) return [cells.join(" ").trim()];
      return cells.filter((cell, at) => {
        if (named && at === 0) return false;
        // By heading where there is one: another table may have men first, or a sum as its third column.
        const headed = heading && cells.length - Number(named) > 1;
        const to = headed
          ? row.cells[1 + columns.findIndex((one) => heading[at] && one.startsWith(folded(heading[at])))].querySelector("input")
          : fields[named ? at - 1 : left + at];
        if (to) to.value = cell;
        return !to;
      });
    }).filter(Boolean);
    told.textContent = over.length ? `Ingen plats fanns för: ${over.join(", ")}. Kontrollera tabellen.` : "Talen är inklistrade.";
    field.dispatchEvent(new Event("input", { bubbles: true }));
  });
}
