"""The addresses that release 0.3.0 gave its scripts.

A page loads a module when it first needs it, so one that was opened or cached before an upgrade still asks for these.
"""

MOVED = {
    "agenda.js": "meetings/agenda.js",
    "alive.js": "core/loader.js",
    "amounts.js": "forms/amount-total.js",
    "answered.js": "autosave/response.js",
    "autosave.js": "autosave/autosave.js",
    "ballot.js": "meetings/ballot-count.js",
    "beside.js": "forms/unsaved-warning.js",
    "bookmark.js": "meetings/bookmark.js",
    "bring.js": "pages/import-upload.js",
    "budget.js": "forms/budget-balance.js",
    "carry.js": "pages/copy-values.js",
    "cells.js": "forms/paste-rows.js",
    "clauses.js": "forms/repeating-rows.js",
    "clipboard.js": "core/clipboard.js",
    "counts.js": "forms/paste-counts.js",
    "day.js": "forms/date-picker.js",
    "drop.js": "forms/file-drop.js",
    "errors.js": "forms/error-summary.js",
    "fields.js": "forms/insert-placeholder.js",
    "fits.js": "forms/column-mapping.js",
    "follow.js": "pages/job-progress.js",
    "forget.js": "autosave/delete-drafts.js",
    "grow.js": "forms/auto-grow.js",
    "kept.js": "autosave/drafts.js",
    "keyboard.js": "meetings/paragraph-keys.js",
    "ledger.js": "forms/budget-parser.js",
    "library.js": "editor/library.js",
    "next-person.js": "pages/reset-on-back.js",
    "office.js": "editor/office-html.js",
    "office-lists.js": "editor/office-lists.js",
    "office-printed.js": "editor/office-cleanup.js",
    "offline.js": "offline/offline.js",
    "passkey.js": "forms/passkey.js",
    "password.js": "forms/show-password.js",
    "press.js": "forms/auto-submit.js",
    "print.js": "pages/print-button.js",
    "reading.js": "meetings/papers-page.js",
    "released.js": "core/pointer-release.js",
    "reorder.js": "forms/reorder.js",
    "restoring.js": "autosave/restore-draft.js",
    "room.js": "meetings/meeting-mode.js",
    "rows.js": "meetings/page-swap.js",
    "saying.js": "autosave/status.js",
    "search.js": "pages/search-shortcut.js",
    "sheets.js": "meetings/meeting-mode-sheets.js",
    "sums.js": "forms/budget-line-sums.js",
    "tally.js": "forms/paste-tally.js",
    "tidy.js": "offline/cache-cleanup.js",
    "timer.js": "meetings/paragraph-timer.js",
    "type-ahead.js": "meetings/type-ahead.js",
    "unsent.js": "autosave/send-drafts.js",
    "untouched.js": "forms/proposal-note.js",
    "wall.js": "meetings/big-screen.js",
    "words.js": "editor/plain-text.js",
    "writing.js": "editor/running-text.js",
    "writing-commands.js": "editor/commands.js",
    "writing-editor.js": "editor/editor.js",
    "writing-layout.js": "editor/layout.js",
    "writing-link.js": "editor/link-dialog.js",
    "writing-paste.js": "editor/paste.js",
    "writing-schema.js": "editor/schema.js",
    "writing-toolbar.js": "editor/toolbar.js",
}
_RENAMED_EXPORTS = {"alive.js": "{ startModules as enliven }"}
_SPLIT_OFF = {"writing-commands.js": ("editor/lists.js", "editor/tables.js")}


def build_forwarding_module(old_name: str) -> str:
    """Return a module that re-exports the moved one. Unlike a redirect, it can be cached for offline reading."""
    exports = _RENAMED_EXPORTS.get(old_name, "*")
    return "".join(f'export {exports} from "./{name}";\n' for name in (MOVED[old_name], *_SPLIT_OFF.get(old_name, ())))
