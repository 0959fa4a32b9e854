/**
 * The element <running-text> puts an editor in place of its textarea for as long as it is on the page.
 * The library is fetched with the first one; if it cannot be, the textarea stays.
 */

/** @type {Promise<typeof import("./editor.js") | null>} */
const editorModule = import("./editor.js").catch((error) => {
  reportError(error);
  return null;
});

export class RunningText extends HTMLElement {
  /** @type {ReturnType<typeof import("./editor.js").createEditor> | null} */
  editor = null;

  connectedCallback() {
    this.ready = this.#update();
  }

  disconnectedCallback() {
    this.#update();
  }

  /** Runs after the current task, so an element that is only moved keeps its editor. */
  async #update() {
    const module = await editorModule;
    if (this.isConnected) this.editor ??= module?.createEditor(this) ?? null;
    else {
      this.editor?.destroy();
      this.editor = null;
    }
  }
}
customElements.define("running-text", RunningText);

/** @param {RunningText} element @returns {Promise<void>} resolves when it is editable */
export const start = (element) => element.ready;
