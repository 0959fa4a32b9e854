/**
 * Waits while the mouse is held down on a button. If the layout shifted meanwhile, the button would move
 * from under the pointer and the click would be lost.
 */

const MAX_HOLD_MS = 2000; // a release outside the window fires no event

let release = () => {};
/** @type {Promise<void>} */
let mouseReleased = Promise.resolve();

addEventListener(
  "mousedown",
  (event) => {
    release();
    if (!(/** @type {Element} */ (event.target).closest("button, a, summary"))) return;
    mouseReleased = new Promise((resolve) => {
      release = resolve;
    });
    setTimeout(release, MAX_HOLD_MS);
  },
  true,
);
for (const eventName of ["mouseup", "dragend"]) addEventListener(eventName, () => release());

/**
 * @template T
 * @param {T | Promise<T>} [promise]
 * @returns {Promise<T>} its value, once no button is held down
 */
export async function afterMouseRelease(promise) {
  const value = await promise;
  await mouseReleased;
  return value;
}
