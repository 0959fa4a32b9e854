/**
 * Waits while a button is held down by the mouse. A page that moves in the meantime takes the button away
 * from under the pointer, and the click is lost.
 * @module released
 */

const MAX_HOLD_MS = 2000; // a release outside the window is never told

let release = () => {};
/** @type {Promise<void>} */
let mouseReleased = Promise.resolve();

addEventListener("mousedown", (event) => {
  release();
  if (!(/** @type {Element} */ (event.target).closest("button, a, summary"))) return;
  mouseReleased = new Promise((resolve) => { release = resolve; });
  setTimeout(release, MAX_HOLD_MS);
}, true);
for (const eventName of ["mouseup", "dragend"]) addEventListener(eventName, () => release());

/**
 * @template T
 * @param {T | Promise<T>} [promise]
 * @returns {Promise<T>} the same, when no button is held
 */
export async function afterMouseRelease(promise) {
  const value = await promise;
  await mouseReleased;
  return value;
}
