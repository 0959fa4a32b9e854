/**
 * Spreads numbers pasted from a spreadsheet over a table of fields, starting at the focused field. A
 * pasted row that begins with one of the table's row headings goes to that row.
 */

const STARTS_WITH_LETTER = /^\p{L}/u;
const YEAR = /^\D*(20\d\d)\D*$/;
const ZERO_AMOUNT = /^[-–]\s*kr$/; // how Excel's accounting format shows 0 kr
const normalize = (/** @type {string} */ text) => text.trim().toLowerCase().replace(/\s+/g, " ");

/** @param {HTMLTableElement} table */
export function start(table) {
  const rows = [...table.rows].filter((row) => row.querySelector("input"));
  const fieldsOf = (/** @type {Element | undefined} */ row) => [...(row?.querySelectorAll("input") ?? [])];
  const nameOf = (/** @type {HTMLTableRowElement} */ row) => normalize(row.cells[0].firstChild.textContent);
  /** A cost name without a year refers to the year of the row where the paste starts. */
  const findRowByName = (/** @type {string} */ name, /** @type {number} */ startRow) =>
    rows.find((row) =>
      [normalize(name), normalize(name) + (/ \d{4}$/.exec(nameOf(rows[startRow])) ?? "")].includes(nameOf(row)),
    );
  const status = document.createElement("p");
  status.className = "field-help";
  status.setAttribute("role", "status");
  table.after(status);

  table.addEventListener("paste", (event) => {
    const field = /** @type {HTMLInputElement} */ (event.target);
    const text = (event.clipboardData?.getData("text/plain") ?? "").replace(/[\r\n]+$/, "");
    const startRow = rows.indexOf(field.closest("tr"));
    if (startRow < 0 || !/[\t\n]/.test(text)) return;
    event.preventDefault();
    const startColumn = fieldsOf(rows[startRow]).indexOf(field);
    const lines = text
      .split(/\r?\n/)
      .map((line) => line.split("\t").map((cell) => cell.trim().replace(ZERO_AMOUNT, "0")));
    const columns = [...table.rows[0].cells].slice(1).map((cell) => normalize(cell.textContent));
    const years = lines[0].map((cell) => YEAR.exec(cell)?.[1] ?? "");
    const hasYearHeading =
      lines.length > 1 && years.some((year) => year && columns.some((column) => column.startsWith(year)));
    const hasTextHeading = lines[0].some((cell) => STARTS_WITH_LETTER.test(cell)) && !/\d/.test(lines[0].join(""));
    const heading = hasYearHeading ? lines.shift() && years : hasTextHeading ? lines.shift() : null;
    const unplacedCells = lines
      .flatMap((cells, lineIndex) => {
        const hasRowName = STARTS_WITH_LETTER.test(cells[0]);
        const row = hasRowName ? findRowByName(cells[0], startRow) : rows[startRow + lineIndex];
        const fields = fieldsOf(row);
        if (!row) return [cells.join(" ").trim()];
        return cells.filter((cell, index) => {
          if (hasRowName && index === 0) return false;
          // Match by heading if there is one: the source may have men first, or a sum as its third column.
          const usesHeading = heading && cells.length - Number(hasRowName) > 1;
          const target = usesHeading
            ? row.cells[
                1 + columns.findIndex((column) => heading[index] && column.startsWith(normalize(heading[index])))
              ].querySelector("input")
            : fields[hasRowName ? index - 1 : startColumn + index];
          if (target) target.value = cell;
          return !target;
        });
      })
      .filter(Boolean);
    status.textContent = unplacedCells.length
      ? `Ingen plats fanns för: ${unplacedCells.join(", ")}. Kontrollera tabellen.`
      : "Talen är inklistrade.";
    field.dispatchEvent(new Event("input", { bubbles: true }));
  });
}
