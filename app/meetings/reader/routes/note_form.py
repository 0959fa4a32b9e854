"""The form for the private notes that a reader writes beside a meeting's documents and minutes."""

from typing import Any, Self

from app.kernel.http.forms import Form, LongTextField, VersionField
from app.kernel.http.web import ViewResponse
from app.meetings.reader.queries import NoteRow


class NoteForm(Form):
    """A note's text. ``version`` detects that it has been saved from elsewhere meanwhile, and is 0 for a new note."""

    text_owner = "private_note"  # text that a save overwrites is archived with the row ``owner_id`` of this table
    text = LongTextField("Min anteckning", plain="message")
    version = VersionField()

    @classmethod
    def of(cls, stored: NoteRow | None, **kwargs: Any) -> Self:
        if stored is None:
            return cls(version=0, **kwargs)
        return cls(text=stored.text, version=stored.version, owner_id=stored.id, **kwargs)

    def render_refused(self, back: str, back_label: str) -> ViewResponse:
        """Show a note that could not be saved on a page of its own, so that the typed text is not lost."""
        return self.render("meetings/reader/note.html", back=back, back_label=back_label)
