"""The form of a private note."""

from typing import Any, Self

from app.kernel.http.forms import Form, LongTextField, VersionField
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
