/**
 * A message that is typed but not sent: a press that leaves the page is asked about, and the text is kept in the tab's
 * history, since iOS goes back and reloads without asking.
 */
import { askBeforeLeaving } from "../core/leaving.js";
import { isStale } from "../core/page-cache.js";

const QUESTION = "Du har skrivit text som inte är skickad. Vill du lämna sidan utan den?";
const DEBOUNCE_MS = 400; // browsers limit how often the history may be changed

/** @param {HTMLTextAreaElement} field */
export function start(field) {
  const { form } = field;
  const key = `message:${document.body.dataset.person ?? ""}:${form.getAttribute("action")}:${field.id}`;
  const isUnsent = () => field.isConnected && field.value !== field.defaultValue;
  let timer = 0;

  const remember = (/** @type {string | undefined} */ text) => {
    clearTimeout(timer);
    if (!isStale && history.state?.[key] !== text) history.replaceState({ ...history.state, [key]: text }, "");
  };

  if (history.state?.[key] && !isUnsent()) {
    field.value = history.state[key];
    field.closest("details")?.setAttribute("open", "");
    field.dispatchEvent(new Event("input", { bubbles: true }));
  }
  field.addEventListener("input", () => {
    clearTimeout(timer);
    timer = setTimeout(() => remember(isUnsent() ? field.value : undefined), DEBOUNCE_MS);
  });
  field.addEventListener("change", () => remember(isUnsent() ? field.value : undefined));
  form.addEventListener("submit", () => remember(undefined));
  askBeforeLeaving(() => (isUnsent() ? QUESTION : ""));
}
