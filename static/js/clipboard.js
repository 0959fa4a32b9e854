/**
 * What other programs put on the clipboard as HTML: read, never shown, loaded or run.
 * @module clipboard
 */

const UNREAD = "script, title, meta, link, xml, template, noscript";
const QUOTED_CELL = /(^|[\t\n])"((?:[^"\t]|"")*)"(?=[\t\n]|$)/g; // as a spreadsheet copies one with several lines

/**
 * @param {string} html
 * @param {{keepDeleted?: boolean}} options Word sends along what was struck out
 * @returns {HTMLElement} its body, with styles as data-look: so the content security policy lets them be
 */
export function bodyOf(html, { keepDeleted = false } = {}) {
  const tame = html.replace(/<style[\s\S]*?<\/style>/gi, "")
    .replace(/<[^>]+>/g, (tag) => tag.replace(/\sstyle\s*=/gi, " data-look="));
  const { body } = new DOMParser().parseFromString(tame, "text/html");
  body.querySelectorAll(keepDeleted ? UNREAD : `${UNREAD}, del`).forEach((element) => element.remove());
  return body;
}

/**
 * @template T
 * @param {HTMLTableElement} table
 * @param {(cell: Element) => T} read
 * @param {T} empty
 * @returns {T[][]} rows of cells, each in its column also below and beside merged ones
 */
export function gridOf(table, read, empty) {
  const rows = [...table.rows];
  const grid = rows.map(() => /** @type {T[]} */ ([]));
  grid.forEach((line, down) => [...rows[down].cells].forEach((cell) => {
    const free = line.findIndex((one) => one === undefined); // beside a cell from a row above
    const at = free < 0 ? line.length : free;
    grid.slice(down, down + (cell.rowSpan || 1)).forEach((one) => { for (let n = 0; n < cell.colSpan; n += 1) one[at + n] = empty; });
    line[at] = read(cell);
  }));
  return grid.map((line) => Array.from(line, (cell) => cell ?? empty));
}

/** @param {string} text as a spreadsheet copies it @returns {string} with each cell on one line */
export const unquoteCells = (text) => text.replace(QUOTED_CELL, (whole, before, cell, at) => {
  const isCell = cell.includes("\n") && (before === "\t" || text[at + whole.length] === "\t");
  return isCell ? before + cell.replace(/\s*\n\s*/g, " ").replaceAll('""', '"') : whole;
});

/** @param {string} address @returns {boolean} whether a document may link to it */
export const isPrintableLink = (address) => /^(?:https?:\/\/|mailto:|tel:)\S/i.test(address);
