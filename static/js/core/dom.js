/**
 * Queries whose results the type checker knows. An element is an HTMLElement, unless the last argument names its
 * class; elements of other classes are then left out.
 */

/** @typedef {HTMLInputElement | HTMLTextAreaElement} TextField */
/** @typedef {TextField | HTMLSelectElement} Field */

/**
 * @template {Element} [T=HTMLElement]
 * @param {ParentNode} root
 * @param {string} selector
 * @param {new () => T} [type]
 * @returns {T[]}
 */
export function queryAll(root, selector, type) {
  const elements = [...root.querySelectorAll(selector)];
  return /** @type {T[]} */ (type ? elements.filter((element) => element instanceof type) : elements);
}

/**
 * @template {Element} [T=HTMLElement]
 * @param {ParentNode} root
 * @param {string} selector
 * @param {new () => T} [type]
 * @returns {T | null}
 */
export const query = (root, selector, type) => queryAll(root, selector, type)[0] ?? null;

/**
 * Returns the event's target or its nearest ancestor that matches the selector.
 * @template {Element} [T=HTMLElement]
 * @param {Event} event
 * @param {string} selector
 * @param {new () => T} [type]
 * @returns {T | null}
 */
export function closestTo({ target }, selector, type) {
  const element = target instanceof Element ? target.closest(selector) : null;
  return /** @type {T} */ (!type || element instanceof type ? element : null);
}

/** @param {unknown} element @returns {element is TextField} */
export const isInputOrTextarea = (element) =>
  element instanceof HTMLInputElement || element instanceof HTMLTextAreaElement;

/** @param {unknown} element @returns {element is Field} */
export const isField = (element) => isInputOrTextarea(element) || element instanceof HTMLSelectElement;

/**
 * @param {HTMLFormElement} form
 * @param {string} name
 * @returns {HTMLInputElement | null} for a group of radio buttons their list, which also has a value
 */
export function fieldOf(form, name) {
  // Firefox forgets the name of a field that has lost an equal id, as a textarea does to its editor.
  const field =
    form.elements.namedItem(name) ?? [...form.elements].find((other) => other.getAttribute("name") === name);
  return /** @type {HTMLInputElement | null} */ (field ?? null);
}

/** @param {ParentNode} root */
export const csrfTokenOf = (root) => query(root, "[name=csrf_token]", HTMLInputElement)?.value;
