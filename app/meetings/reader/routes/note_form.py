"""The form of a private note, for the papers and the minutes."""

from typing import Any, Self

from app.kernel.http.forms import Form, LongTextField, VersionField
from app.kernel.http.web import ViewResponse
from app.meetings.reader.queries import NoteRow


class NoteForm(Form):
    """A note and the version that it builds on."""

    text_owner = "private_note"
    text = LongTextField("Min anteckning", plain="message")
    version = VersionField()

    @classmethod
    def of(cls, stored: NoteRow | None, **kwargs: Any) -> Self:
        if stored is None:
            return cls(version=0, **kwargs)
        return cls(text=stored.text, version=stored.version, owner_id=stored.id, **kwargs)

    def render_refused(self, back: str, back_label: str) -> ViewResponse:
        """Show a refused note on a page of its own, with its text kept."""
        return self.render("meetings/reader/note.html", back=back, back_label=back_label)
