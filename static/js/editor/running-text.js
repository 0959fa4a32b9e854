/**
 * The element <running-text> puts an editor in place of its textarea for as long as it is on the page.
 * The library is fetched with the first one; if it cannot be, the textarea stays.
 */
import { afterMouseRelease } from "../core/pointer-release.js";

/** @type {Promise<typeof import("./editor.js") | null>} */
const editorModule = import("./editor.js").catch((error) => {
  reportError(error);
  return null;
});

/**
 * Whether somebody is typing where the editor could not go on: it trims the text, and puts the caret at its end.
 * @param {HTMLTextAreaElement} textarea
 */
function isBeingTypedIn(textarea) {
  if (document.activeElement !== textarea || textarea.value === textarea.defaultValue) return false;
  return textarea.selectionStart !== textarea.value.length || /\s$/.test(textarea.value);
}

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
    const textarea = this.querySelector("textarea");
    if (!this.isConnected) {
      this.editor?.destroy();
      this.editor = null;
    } else if (isBeingTypedIn(textarea)) {
      textarea.addEventListener("blur", () => afterMouseRelease().then(() => this.#update()), { once: true });
    } else this.editor ??= module?.createEditor(this) ?? null;
  }
}
customElements.define("running-text", RunningText);

/** @param {RunningText} element @returns {Promise<void>} resolves when it is editable */
export const start = (element) => element.ready;
