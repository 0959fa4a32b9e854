/**
 * Starts the modules that data attributes ask for, on the loaded page and on content inserted later. Every
 * page works without it.
 */

/** @type {ReadonlyArray<readonly [string, string]>} selector, module with start(element) */
const MODULES = [
  ["[data-margin-notes]", "../pages/margin-notes.js"],
  [".sign-foot form [data-final-button]", "../forms/final-button.js"],
  ["[data-error-summary]", "../forms/error-summary.js"],
  ["textarea[data-grow]", "../forms/auto-grow.js"],
  ["running-text", "../editor/running-text.js"],
  ["[data-line-choices]", "../forms/line-choices.js"],
  ["textarea[data-placeholders]", "../forms/insert-placeholder.js"],
  ["[data-clauses]", "../forms/repeating-rows.js"],
  ["[data-clauses]:has(tbody[data-rows]), .form-rows[data-clauses]", "../forms/paste-rows.js"],
  ["[data-budget-balance]", "../forms/budget-balance.js"],
  ["[data-amount-years]", "../forms/amount-years.js"],
  ["[data-amounts]", "../forms/amount-total.js"],
  ["[data-shares]", "../forms/group-shares.js"],
  ["[data-sums]", "../forms/budget-line-sums.js"],
  ["[data-counts]", "../forms/paste-counts.js"],
  ["[data-tally]", "../forms/paste-tally.js"],
  ["[data-print]", "../pages/print-button.js"],
  ["[data-copy-values]", "../pages/copy-values.js"],
  ["[data-reorder]", "../forms/reorder.js"],
  ["form[data-autosave]", "../autosave/autosave.js"],
  ["[data-link-drafts]", "../autosave/link-drafts.js"],
  [
    "form:not([data-autosave], [data-link-draft]):is([data-versioned]:has(textarea, [type=text]), :has(running-text))",
    "../forms/values-in-history.js",
  ],
  ["form[data-leave-warning]", "../forms/leave-warning.js"],
  ["form:not([data-autosave]) textarea[data-message]", "../forms/unsent-message.js"],
  ["[data-wordings]", "../autosave/earlier-wordings.js"],
  ["[data-unsent-drafts]", "../autosave/unsent-drafts.js"],
  ["[data-swap-page]", "../meetings/page-swap.js"],
  ["[data-swap-page]:has([data-agenda])", "../meetings/agenda.js"],
  ["[data-room]", "../meetings/meeting-mode.js"],
  ["[data-wall]", "../meetings/big-screen.js"],
  ["[data-editor]", "../meetings/paragraph-keys.js"],
  ["[data-password]", "../forms/show-password.js"],
  ["[data-date-picker]", "../forms/date-picker.js"],
  ["[data-demonstration-code]", "../forms/demonstration-code.js"],
  ["[data-passkey]", "../forms/passkey.js"],
  ["form[data-auto-submit]", "../forms/auto-submit.js"],
  ["[data-submit-status]", "../forms/submit-status.js"],
  ["[data-keep-unticked]", "../forms/unticked-rows.js"],
  ["[data-untouched]", "../forms/proposal-note.js"],
  ["[data-forget]", "../autosave/delete-drafts.js"],
  ["[data-ballot]", "../meetings/ballot-count.js"],
  ["[data-job-progress]", "../pages/job-progress.js"],
  ["[data-reading]", "../meetings/papers-page.js"],
  ["main:has([data-pending-text])", "../meetings/pending-texts.js"],
  ["[data-worker]", "../offline/offline.js"],
  ["[data-search]", "../pages/search-shortcut.js"],
  ["input[data-suggestions]", "../pages/search-suggestions.js"],
  ["[data-import-upload]", "../pages/import-upload.js"],
  ["[data-file-drop]", "../forms/file-drop.js"],
  ["main:has(form[method=post]:not([data-autosave]) :is(textarea, input[type=text]))", "../forms/unsaved-warning.js"],
  ["[data-bookmark]", "../meetings/bookmark.js"],
];

/** @type {Map<string, {start: (element: Element) => void}>} */
const loadedModules = new Map();

/**
 * Starts every module that `root` needs, in the order above, so that rows exist before a draft is restored
 * into them. Loaded modules start synchronously, so that no keystroke in new content is missed. A module
 * that fails to load or start is reported, and does not stop the others.
 * @param {Document | Element} root
 */
export async function startModules(root) {
  const needed = MODULES.map(([selector, path]) => ({
    path,
    elements: [
      ...(root instanceof Element && root.matches(selector) ? [root] : []),
      ...root.querySelectorAll(selector),
    ],
  })).filter(({ elements }) => elements.length > 0);
  const startModule = ({ path, elements }) => elements.map(async (element) => loadedModules.get(path)?.start(element));
  const unloaded = needed.filter(({ path }) => !loadedModules.has(path));
  const started = settle(needed.filter(({ path }) => loadedModules.has(path)).flatMap(startModule));
  await settle(unloaded.map(async ({ path }) => loadedModules.set(path, await import(path))));
  await Promise.all([started, settle(unloaded.flatMap(startModule))]); // an editor is ready once its library has loaded
}

/** Waits for all, and reports each failure as an uncaught error. @param {Promise<unknown>[]} promises */
const settle = (promises) => Promise.all(promises.map((promise) => promise.catch(reportError)));
