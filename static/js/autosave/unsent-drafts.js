/**
 * Names the rows of a document that have a draft on this device, and holds back the page's final step (send, lock,
 * submit) and the logout until each is saved or discarded. Only the browser knows of these drafts.
 */
import { closestTo, query, queryAll } from "../core/dom.js";
import { DRAFTS_CHANGED, isDraftOf, isSameAs, listDrafts, listLinkDrafts, removeDraft, subjectOf } from "./drafts.js";

const FINAL_STEP = "form[data-final-step]";
const LOGOUT_NOTICE = "osparat-vid-utloggning";
const TIMEOUT_MS = 5000;

/** @typedef {import("./drafts.js").StoredDraft} StoredDraft */
/** @typedef {{stored: StoredDraft, label: string, href: string}} Unsent */

/**
 * @template {keyof HTMLElementTagNameMap} T
 * @param {T} tag
 * @param {Partial<HTMLElementTagNameMap[T]>} properties
 * @param {(Node | string)[]} children
 */
function create(tag, properties, ...children) {
  const element = Object.assign(document.createElement(tag), properties);
  element.append(...children);
  return element;
}

/**
 * Removes a draft that says what is stored: its save arrived, but the page was left before the response.
 * @param {Unsent} unsent
 */
async function removeIfStored({ stored, href }) {
  const response = await fetch(href, { signal: AbortSignal.timeout(TIMEOUT_MS) });
  const page = new DOMParser().parseFromString(await response.text(), "text/html");
  const forms = queryAll(page, "form[data-autosave]", HTMLFormElement);
  const form = forms.find((candidate) => subjectOf(candidate, response.url) === stored.subject);
  const isUnchanged = listDrafts().some(({ key, draft }) => key === stored.key && draft.saved === stored.draft.saved);
  if (form && isUnchanged && isSameAs(stored.draft, form)) removeDraft(stored.key);
}

/** @param {Unsent} unsent */
function renderRow({ stored, label, href }) {
  const savedAt = new Date(stored.draft.saved).toLocaleString("sv-SE", { dateStyle: "medium", timeStyle: "short" });
  const discard = create(
    "button",
    { type: "button", className: "button button-quiet button-small", ariaLabel: `Ta bort kopian av ${label}` },
    "Ta bort kopian",
  );
  discard.addEventListener("click", () => removeDraft(stored.key));
  return stored.isOwn
    ? create("li", {}, href ? create("a", { href }, label) : label, `, skrivet ${savedAt} `, discard)
    : create("li", {}, `${label}, skrivet ${savedAt} av en annan användare, som behöver logga in här `, discard);
}

/** @param {HTMLElement} notice @param {Unsent[]} unsent @param {string} next what can be done afterwards */
function render(notice, unsent, next) {
  const content = create(
    "div",
    { className: "notice-text" },
    create("p", { className: "notice-heading" }, "Text på den här enheten är inte sparad"),
    create("ul", {}, ...unsent.map(renderRow)),
    create("p", {}, `Öppna och spara texten, eller ta bort kopian. ${next}`.trim()),
  );
  if (notice.contains(document.activeElement)) (unsent.length ? notice : query(document, "main")).focus();
  notice.hidden = !unsent.length;
  notice.replaceChildren(...(unsent.length ? [content] : []));
}

/** @returns {Unsent[]} every draft that a logout would delete */
const listAll = () => [
  ...listDrafts().map((stored) => {
    const [label, href] = (stored.isOwn && stored.draft.page) || ["En text", ""];
    return { stored, label, href };
  }),
  ...listLinkDrafts().map((stored) => ({ stored, label: "Ett yttrande via länk", href: "" })),
];

/**
 * Stops a logout while the device has drafts, and names them. It goes on if they all turn out to be saved.
 * @param {SubmitEvent} event
 * @param {HTMLFormElement} form
 */
export async function holdLogout(event, form) {
  if (!listAll().length) return;
  event.preventDefault();
  event.stopImmediatePropagation();
  const comparable = listAll().filter(({ href }) => href);
  await Promise.allSettled(comparable.map(removeIfStored));
  if (!listAll().length) return form.requestSubmit();
  const notice = create("div", { id: LOGOUT_NOTICE, className: "notice notice-warning", role: "status", tabIndex: -1 });
  const update = () => render(notice, listAll(), "Sedan kan du logga ut.");
  addEventListener(DRAFTS_CHANGED, update);
  update();
  document.getElementById(LOGOUT_NOTICE)?.remove();
  query(document, ".content-area").prepend(notice);
  query(document, ".site-person").click(); // closes the menu
  notice.focus();
}

/** @param {HTMLElement} notice */
export function start(notice) {
  /** @type {[string, string, string][]} */
  const rows = JSON.parse(notice.dataset.unsentDrafts);
  const listening = new AbortController();
  const { signal } = listening;
  let shown = "[]";

  /** @returns {Unsent[]} without the forms of this page, which restore or offer their own drafts */
  function listUnsent() {
    const open = queryAll(document, "form[data-autosave]", HTMLFormElement).map((form) => subjectOf(form));
    const drafts = listDrafts().filter(({ isOwn, subject }) => !(isOwn && open.includes(subject)));
    return rows.flatMap(([name, label, href]) =>
      drafts.filter((stored) => isDraftOf(stored, name)).map((stored) => ({ stored, label, href })),
    );
  }

  function update() {
    if (!notice.isConnected) return listening.abort();
    const unsent = listUnsent();
    const keys = JSON.stringify(unsent.map(({ stored }) => stored.key));
    if (keys !== shown) {
      render(notice, unsent, query(document, FINAL_STEP) ? "Sedan kan du fortsätta här." : "");
      for (const element of queryAll(document, "[data-unless-unsent]")) element.hidden = !notice.hidden;
    }
    shown = keys;
  }

  // Without contact nothing can be compared, and the drafts count as unsent.
  const compare = () => Promise.allSettled(listUnsent().map(removeIfStored)).then(update);

  /** @param {SubmitEvent} event */
  async function holdFinalStep(event) {
    const form = closestTo(event, FINAL_STEP, HTMLFormElement);
    if (!form || !listUnsent().length) return;
    event.preventDefault();
    await compare();
    if (listUnsent().length) notice.focus();
    else form.requestSubmit(event.submitter);
  }

  document.addEventListener("submit", holdFinalStep, { capture: true, signal });
  for (const name of ["storage", "pageshow", "klubba:swapped", DRAFTS_CHANGED])
    addEventListener(name, update, { signal });
  return compare();
}
