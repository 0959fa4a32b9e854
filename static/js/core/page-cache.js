/**
 * WebKit empties a form with `autocomplete="off"` when Back brings its page out of the page cache, but keeps its
 * version. Saving it would undo saved text without a conflict, so such a page writes nothing more and is loaded again.
 */
import { queryAll } from "./dom.js";

const CAME_BACK = "cameBack";
const [navigation] = /** @type {PerformanceNavigationTiming[]} */ (performance.getEntriesByType("navigation"));

/** Whether Back or Forward led here, directly or by way of that reload. */
export const cameFromHistory = navigation?.type === "back_forward" || Boolean(history.state?.[CAME_BACK]);

/** Whether the page's fields can no longer be trusted. */
export let isStale = false;

export function reloadAfterPageCache() {
  if (history.state?.[CAME_BACK]) history.replaceState({ ...history.state, [CAME_BACK]: false }, "");
  addEventListener("pageshow", ({ persisted }) => {
    const forms = persisted ? queryAll(document, "form[data-versioned], form[data-link-draft]") : [];
    if (!forms.length) return;
    isStale = true;
    for (const form of forms) form.inert = true;
    history.replaceState({ ...history.state, [CAME_BACK]: true }, "");
    location.reload();
  });
}
