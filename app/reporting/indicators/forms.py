"""Forms of results: typed figures, a pasted table, a comment, and what is public."""

from collections.abc import Collection, Mapping, Sequence

from wtforms import HiddenField, SelectMultipleField, TextAreaField
from wtforms.validators import DataRequired, Length

from app.funding.figures.domain import Gender
from app.kernel.database import editing
from app.kernel.http import forms
from app.kernel.http.forms import (
    Form,
    InlineConflictForm,
    RichTextField,
    TextField,
    VersionField,
    VersionForm,
)
from app.kernel.text.parsing import ParseError
from app.reporting.indicators.domain import entries, values
from app.reporting.indicators.domain.entries import ASKS, LABELS, FigureEntry, Source

COLUMNS = {Gender.ALL: "Alla", Gender.WOMEN: "Kvinnor", Gender.MEN: "Män"}


class PasteForm(Form):
    """A table from a spreadsheet; ``read`` is the fingerprint of the one that has been shown."""

    # Not a LongTextField, which would take away the tabs that the first row begins with.
    text = TextAreaField(
        "Tabellen",
        [
            forms.no_control_characters,
            DataRequired("Klistra in tabellen."),
            Length(
                max=forms.MAX_TEXT_LENGTH,
                message="Tabellen är för stor. Klistra in en del i taget.",
            ),
        ],
    )
    read = HiddenField()
    seen = HiddenField()


class TypedForm(InlineConflictForm):
    """One group's figures, a row per key; :func:`build_typed_form` adds its fields."""

    inseparable = True  # the figures are typed as text
    fingerprint: str  # of the figures that it is filled with
    cells: Mapping[str, Mapping[Gender, str]]  # the names of the fields

    def entries(self, source: Source) -> dict[str, FigureEntry | None]:
        """Parse the entered figures by key, setting errors on rows that cannot be read."""
        found = {}
        fractions = values.are_fractions(
            one.data or "" for one in self if isinstance(one, TextField)
        )
        for key, names in self.cells.items():
            parts = {gender: self[name].data or "" for gender, name in names.items()}
            written = values.Written(key, parts, fractions=fractions)
            try:
                found[key] = written.entry(source)
            except ParseError as error:
                faults = [str(error)]
            else:  # nothing is dropped in silence
                faults = written.dropped
            row = f"Indikator {ASKS[key].indicator}" if key in ASKS else "Antal svar"
            self[names[Gender.ALL]].errors = [f"{row}: {one}" for one in faults]
        return found


def typed_form(keys: Sequence[str], source: Source, stored: Mapping[str, FigureEntry]) -> TypedForm:
    """Build the form for some figure keys, prefilled with the stored figures."""
    fields, cells = {}, {}
    for at, key in enumerate(keys):
        group = ASKS[key].group if key in ASKS else key.removeprefix(entries.RESPONSES)
        apart = group in entries.BY_GENDER and (key in ASKS or source is Source.OWN)
        cells[key] = {one: f"{one}-{at}" for one in (COLUMNS if apart else [Gender.ALL])}
        for gender, name in cells[key].items():
            now = stored[key].words(source, gender) if key in stored else ""
            fields[name] = TextField(f"{LABELS[key]} {COLUMNS[gender]}", limit=40, default=now)
    now = entries.fingerprint(stored, keys)
    return TypedForm.with_fields(
        {**fields, "cells": cells, "fingerprint": now}, version=editing.content_version(now)
    )


class CommentForm(VersionForm):
    """The office's comment on a chapter."""

    text = RichTextField(
        "Kommentar",
        limit=10_000,
        description="Står i indikatorrapporten. Den får inte röja en person eller en dold grupp.",
    )


class PublicForm(InlineConflictForm):
    """What the public page shows of a year."""

    keys = SelectMultipleField("Avsnitt som publiceras")
    closed = HiddenField()  # the surveys that the page knew would be published with the choice
    changes = VersionField()  # how many times the choice had been changed when the page was opened

    def may_publish(self, chosen: Collection[str], changes: int) -> bool:
        """Refuse, once, to add to the public page from a page that is older than the choice."""
        is_old = bool(self.changes.raw_data) and self.changes.data != changes
        self.changes.data = changes
        if is_old and set(self.keys.data or ()) - set(chosen):
            self.general_errors.append(
                "Valet av vad som publiceras har ändrats sedan du öppnade sidan, och något kan ha "
                "avpublicerats. Kontrollera valet och spara igen."
            )
            return False
        return True

    def knows_of(self, surveys: Mapping[int, str]) -> bool:
        """Return whether the page had listed these surveys, and record them for the next."""
        known, self.closed.data = self.closed.data or "", " ".join(map(str, surveys))
        sent = self.closed.raw_data and self.keys.data
        new = [title for key, title in surveys.items() if sent and str(key) not in known.split()]
        self.general_errors += [
            f"{title} har stängts eller avpublicerats sedan du öppnade sidan. Sparar du igen "
            "publiceras den med resultaten."
            for title in new
        ]
        return not new
