/**
 * Parses HTML that other programs put on the clipboard, without rendering, loading or running any of it.
 */

const IGNORED_TAGS = "script, title, meta, link, xml, template, noscript";
const QUOTED_CELL = /(^|[\t\n])"((?:[^"\t]|"")*)"(?=[\t\n]|$)/g; // how a spreadsheet copies a multi-line cell

/**
 * @param {string} html
 * @param {{keepDeleted?: boolean}} options Word includes deleted text
 * @returns {HTMLElement} its body, with style attributes renamed to data-style, which the CSP does not block
 */
export function bodyOf(html, { keepDeleted = false } = {}) {
  const unstyledHtml = html
    .replace(/<style[\s\S]*?<\/style>/gi, "")
    .replace(/<[^>]+>/g, (tag) => tag.replace(/\sstyle\s*=/gi, " data-style="));
  const { body } = new DOMParser().parseFromString(unstyledHtml, "text/html");
  for (const element of body.querySelectorAll(keepDeleted ? IGNORED_TAGS : `${IGNORED_TAGS}, del`)) element.remove();
  // WebKit writes an ordinary space at the edge of an element as a no-break space in such a span.
  for (const span of body.querySelectorAll("span.Apple-converted-space"))
    span.replaceWith(span.textContent.replaceAll("\u00a0", " "));
  return body;
}

/**
 * @template T
 * @param {HTMLTableElement} table
 * @param {(cell: Element) => T} readCell
 * @param {T} empty
 * @returns {T[][]} rows of cells, with merged cells padded so that the columns line up
 */
export function gridOf(table, readCell, empty) {
  const rows = [...table.rows];
  const grid = rows.map(() => /** @type {T[]} */ ([]));
  for (const [rowIndex, line] of grid.entries()) {
    for (const cell of rows[rowIndex].cells) {
      const firstFree = Array.from(line).indexOf(undefined); // skips cells that span down from a row above
      const column = firstFree < 0 ? line.length : firstFree;
      grid.slice(rowIndex, rowIndex + (cell.rowSpan || 1)).forEach((spannedLine) => {
        for (let n = 0; n < cell.colSpan; n += 1) spannedLine[column + n] = empty;
      });
      line[column] = readCell(cell);
    }
  }
  return grid.map((line) => Array.from(line, (cell) => cell ?? empty));
}

/**
 * @param {string} text as a spreadsheet copies it
 * @param {string} separator replaces the line breaks within a cell
 * @returns {string} with each cell on one line
 */
export const unquoteCells = (text, separator = " ") =>
  text.replace(QUOTED_CELL, (match, before, cell, offset) => {
    const isCell = cell.includes("\n") && (before === "\t" || text[offset + match.length] === "\t");
    return isCell ? before + cell.replace(/\s*\n\s*/g, separator).replaceAll('""', '"') : match;
  });

/** @param {string} url @returns {boolean} whether a document may link to it */
export const isPrintableLink = (url) => /^(?:https?:\/\/|mailto:|tel:)\S/i.test(url);
