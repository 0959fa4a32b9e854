/** What Klubba uses of the file that the server provides as js/prosemirror.js (ADR 56). */
export const pm: {
  commands: typeof import("prosemirror-commands");
  history: typeof import("prosemirror-history");
  keymap: typeof import("prosemirror-keymap");
  model: typeof import("prosemirror-model");
  state: typeof import("prosemirror-state");
  tables: typeof import("prosemirror-tables");
  view: typeof import("prosemirror-view");
};
