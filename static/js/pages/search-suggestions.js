/**
 * Makes a search field a combobox that suggests pages, help and names. Nothing is selected until an arrow key is
 * pressed, so Enter still submits the search.
 */
import { closestTo, queryAll } from "../core/dom.js";

const DELAY_MS = 200;
const MIN_LENGTH = 2;

/** @typedef {{kind: string, title: string, href: string}} Suggestion */

/** @param {string} tag @param {Record<string, string>} attributes @param {(string | Node)[]} children */
function create(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) element.setAttribute(name, value);
  element.append(...children);
  return element;
}

/** @param {HTMLInputElement} field @returns {Promise<Suggestion[]>} */
async function fetchSuggestions(field) {
  if (field.value.trim().length < MIN_LENGTH) return [];
  try {
    const response = await fetch(`${field.dataset.suggestions}?q=${encodeURIComponent(field.value)}`);
    return response.ok ? (await response.json()).suggestions : [];
  } catch {
    return []; // offline: the form works as it does without suggestions
  }
}

/** @param {HTMLInputElement} field */
export function start(field) {
  const list = create("div", { id: `${field.id}-forslag`, role: "listbox", "aria-label": "Snabbträffar" });
  list.className = "search-suggestions";
  const status = create("span", { class: "visually-hidden", "aria-live": "polite" });
  let selected = -1;
  let timer = 0;

  /** @param {number} position -1 is the field itself */
  function select(position) {
    selected = position;
    field.removeAttribute("aria-activedescendant");
    for (const [index, option] of queryAll(list, "a").entries()) {
      option.setAttribute("aria-selected", String(index === position));
      if (index !== position) continue;
      field.setAttribute("aria-activedescendant", option.id);
      option.scrollIntoView({ block: "nearest" });
    }
  }

  /** @param {Suggestion[]} suggestions */
  function show(suggestions) {
    const options = suggestions.map(({ kind, title, href }, index) => {
      const attributes = { id: `${list.id}-${index}`, role: "option", tabindex: "-1", href };
      return create("a", attributes, title, " ", create("span", { class: "search-kind" }, kind));
    });
    list.replaceChildren(...options);
    list.hidden = options.length === 0;
    field.setAttribute("aria-expanded", String(!list.hidden));
    status.textContent = list.hidden ? "" : `${options.length} förslag. Välj med piltangenterna.`;
    select(-1);
  }

  function close() {
    clearTimeout(timer);
    timer = 0;
    show([]);
  }

  function suggestSoon() {
    clearTimeout(timer);
    select(-1);
    const ownTimer = window.setTimeout(async () => {
      const suggestions = await fetchSuggestions(field);
      if (timer === ownTimer) show(suggestions); // else more has been typed, or the list was closed
    }, DELAY_MS);
    timer = ownTimer;
  }

  /** @param {KeyboardEvent} event */
  function handleKey(event) {
    if (event.isComposing) return;
    const options = queryAll(list, "a");
    if (list.hidden) {
      if (event.key === "ArrowDown") suggestSoon();
      return;
    }
    if (event.key === "ArrowDown") select(selected + 1 < options.length ? selected + 1 : -1);
    else if (event.key === "ArrowUp") select(selected < 0 ? options.length - 1 : selected - 1);
    else if (event.key === "Enter" && selected >= 0) options[selected].click();
    else if (event.key === "Escape") close();
    else return;
    event.preventDefault();
  }

  field.setAttribute("role", "combobox");
  field.setAttribute("aria-autocomplete", "list");
  field.setAttribute("aria-controls", list.id);
  close();
  field.parentElement?.append(list, status);
  field.addEventListener("input", suggestSoon);
  field.addEventListener("keydown", handleKey);
  field.addEventListener("blur", close);
  // The field keeps the focus, or the list would close before the click.
  list.addEventListener("mousedown", (event) => event.preventDefault());
  list.addEventListener("click", (event) => closestTo(event, "a") && window.setTimeout(close));
}
