/**
 * Starts the modules that data attributes ask for, on the loaded page and on content inserted later. Every
 * page works without it.
 * @module alive
 */

/** @type {ReadonlyArray<readonly [string, string]>} selector, module with start(element) */
const MODULES = [
  ["[data-error-summary]", "./errors.js"],
  ["textarea[data-grow]", "./grow.js"],
  ["running-text", "./writing.js"],
  ["textarea[data-fields]", "./fields.js"],
  ["[data-clauses]", "./clauses.js"],
  ["[data-clauses]:has(tbody[data-rows]), .form-rows[data-clauses]", "./cells.js"],
  ["[data-agreement]", "./budget.js"],
  ["[data-amounts]", "./amounts.js"],
  ["[data-sums]", "./sums.js"],
  ["[data-counts]", "./counts.js"],
  ["[data-tally]", "./tally.js"],
  ["[data-print]", "./print.js"],
  ["[data-carry]", "./carry.js"],
  ["[data-reorder]", "./reorder.js"],
  ["form[data-autosave]", "./autosave.js"],
  ["[data-rows-page]", "./rows.js"],
  ["[data-rows-page]:has([data-agenda])", "./agenda.js"],
  ["[data-room]", "./room.js"],
  ["[data-wall]", "./wall.js"],
  ["[data-editor]", "./keyboard.js"],
  ["[data-password]", "./password.js"],
  ["[data-day]", "./day.js"],
  ["[data-passkey]", "./passkey.js"],
  ["form[data-press]", "./press.js"],
  ["[data-untouched]", "./untouched.js"],
  ["[data-forget]", "./forget.js"],
  ["[data-ballot]", "./ballot.js"],
  ["[data-follow]", "./follow.js"],
  ["[data-reading]", "./reading.js"],
  ["[data-worker]", "./offline.js"],
  ["[data-search]", "./search.js"],
  ["[data-bring]", "./bring.js"],
  ["[data-drop]", "./drop.js"],
  ["main:has(form[method=post]:not([data-autosave]) :is(textarea, input[type=text]))", "./beside.js"],
  ["[data-bookmark]", "./bookmark.js"],
];

/** @type {Map<string, {start: (element: Element) => void}>} */
const loadedModules = new Map();

/**
 * Starts every module that `root` needs, in the order above, so that rows exist before a draft is restored
 * into them. Loaded modules start synchronously, so that no keystroke in new content is missed. A module
 * that fails to load is skipped.
 * @param {ParentNode} root
 */
export async function enliven(root) {
  const needed = MODULES
    .map(([selector, path]) => ({ path, elements: [...(root.matches?.(selector) ? [root] : []), ...root.querySelectorAll(selector)] }))
    .filter(({ elements }) => elements.length > 0);
  const startModule = ({ path, elements }) => elements.map((element) => loadedModules.get(path)?.start(element));
  const unloaded = needed.filter(({ path }) => !loadedModules.has(path));
  const started = needed.filter(({ path }) => loadedModules.has(path)).flatMap(startModule);
  await Promise.allSettled(unloaded.map(async ({ path }) => loadedModules.set(path, await import(path))));
  await Promise.allSettled([...started, ...unloaded.flatMap(startModule)]); // an editor is ready once its library has loaded
}
