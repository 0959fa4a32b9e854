/** What the pages have beyond TypeScript's description of a browser. */

interface HTMLElementTagNameMap {
  "running-text": import("../../../static/js/editor/running-text.js").RunningText;
}

interface Navigator {
  /** Only in Safari: whether the site was opened from the home screen. */
  readonly standalone?: boolean;
}
