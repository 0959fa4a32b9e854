/**
 * Counts list items as Word does: those of one series are counted together, whatever stands between them.
 * Nothing in this module needs the library.
 */

/**
 * @typedef {object} Item
 * @property {number} [level]
 * @property {string} [list] "bullet", "number" or "letter"
 * @property {number | null} [number]
 * @property {string | null} [series] null for an item that was stored or pasted, which only has its number
 * @property {number} [first] where the series starts
 * @property {boolean} [isEmpty]
 */

/** A series has the same name in every editor that it is copied to, and no other has it. */
export const makeSeries = (first = 1) => ({ series: Math.random().toString(36).slice(2), first });

/**
 * A series that starts where the one above ends becomes part of it. That is how the numbers of stored text
 * give its lists back. An empty item shows the number that it would get, and is not counted.
 * @param {Item[]} items all of a text's, in order
 * @param {number} deepestLevel
 * @returns {Item[]} with their level, series and number
 */
export function countItems(items, deepestLevel) {
  /** @type {Map<string, Item>[]} by level: the latest item of each series, and of each kind of list */
  const latest = [];
  const joined = new Map();
  let levelAbove = -1;
  return items.map((item) => {
    const { list } = item;
    const level = Math.min(item.level, levelAbove + 1, deepestLevel);
    levelAbove = level;
    if (!item.isEmpty) latest.length = level + 1;
    if (list === "bullet") return { level, list, number: null, series: null, first: 1 };

    latest[level] ??= new Map();
    let { series, first } = joined.get(item.series) ?? (item.series ? item : makeSeries(item.number ?? 1));
    const above = latest[level].get(list);
    if (!latest[level].has(list + series) && above?.number + 1 === first) {
      if (item.series) joined.set(item.series, above);
      ({ series, first } = above);
    }
    const number = (latest[level].get(list + series)?.number ?? first - 1) + 1;
    const counted = { level, list, number, series, first };
    if (!item.isEmpty) latest[level].set(list, counted).set(list + series, counted);
    return counted;
  });
}
