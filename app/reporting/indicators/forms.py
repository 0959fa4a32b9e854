"""Forms of results: typed figures, a pasted table, a comment, and what is public."""

from collections.abc import Collection, Mapping, Sequence

from wtforms import HiddenField, SelectMultipleField
from wtforms.validators import DataRequired

from app.funding.figures.domain.measures import Gender
from app.kernel.database import edit_conflicts
from app.kernel.http import forms
from app.kernel.http.forms import (
    Form,
    InlineConflictForm,
    PlainTextArea,
    RichTextField,
    TextField,
    VersionField,
    VersionForm,
)
from app.kernel.text.parsing import ParseError
from app.reporting.indicators.domain import entries, values
from app.reporting.indicators.domain.entries import LABELS, NATIONAL_QUESTIONS, FigureEntry, Source

COLUMNS = {Gender.ALL: "Alla", Gender.WOMEN: "Kvinnor", Gender.MEN: "Män"}


class PasteForm(Form):
    """A table from a spreadsheet; ``read`` is the fingerprint of the one that has been shown."""

    # Not a LongTextField, which would take away the tabs that the first row begins with.
    text = PlainTextArea(
        "Tabellen",
        [
            forms.no_control_characters,
            DataRequired("Klistra in tabellen."),
            forms.MaxLength(forms.MAX_TEXT_LENGTH, forms.PASTE_TOO_LONG),
        ],
        plain="rows",
    )
    read = HiddenField()
    # The fingerprint of the stored figures when the preview was shown.
    seen = HiddenField()


class TypedForm(InlineConflictForm):
    """One group's figures, a row per key; :func:`build_typed_form` adds its fields."""

    inseparable = True  # the figures are typed as text
    fingerprint: str  # of the figures that it is filled with
    cells: Mapping[str, Mapping[Gender, str]]  # the names of the fields

    def entries(self, source: Source) -> dict[str, FigureEntry | None]:
        """Parse the entered figures by key, setting errors on rows that cannot be read."""
        entries_by_key = {}
        fractions = values.are_fractions(field.data or "" for field in self if isinstance(field, TextField))
        for key, names in self.cells.items():
            parts = {gender: self[name].data or "" for gender, name in names.items()}
            row_figures = values.RowFigures(key, parts, fractions=fractions)
            try:
                entries_by_key[key] = row_figures.entry(source)
            except ParseError as error:
                errors = [str(error)]
            else:  # nothing is dropped in silence
                errors = row_figures.dropped
            row_label = f"Indikator {NATIONAL_QUESTIONS[key].indicator}" if key in NATIONAL_QUESTIONS else "Antal svar"
            self[names[Gender.ALL]].errors = [f"{row_label}: {message}" for message in errors]
        return entries_by_key


def build_typed_form(keys: Sequence[str], source: Source, stored: Mapping[str, FigureEntry]) -> TypedForm:
    """Build the form for some figure keys, prefilled with the stored figures."""
    fields, cells = {}, {}
    for index, key in enumerate(keys):
        group = (
            NATIONAL_QUESTIONS[key].group if key in NATIONAL_QUESTIONS else key.removeprefix(entries.RESPONSES_PREFIX)
        )
        by_gender = group in entries.GROUPS_WITH_GENDER and (key in NATIONAL_QUESTIONS or source is Source.OWN)
        cells[key] = {gender: f"{gender}-{index}" for gender in (COLUMNS if by_gender else [Gender.ALL])}
        for gender, name in cells[key].items():
            current = stored[key].words(source, gender) if key in stored else ""
            fields[name] = TextField(f"{LABELS[key]} {COLUMNS[gender]}", limit=40, default=current)
    current = entries.fingerprint(stored, keys)
    return TypedForm.with_fields(
        {**fields, "cells": cells, "fingerprint": current}, version=edit_conflicts.content_version(current)
    )


class CommentForm(VersionForm):
    """The office's comment on a chapter."""

    text_owner = "indicator_comment"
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
        """Return False with an error if a stale page adds offers; a resubmit then passes."""
        is_stale = bool(self.changes.raw_data) and self.changes.data != changes
        self.changes.data = changes
        if is_stale and set(self.keys.data or ()) - set(chosen):
            self.general_errors.append(
                "Valet av vad som publiceras har ändrats sedan du öppnade sidan, och något kan ha "
                "avpublicerats. Kontrollera valet och spara igen."
            )
            return False
        return True

    def confirm_surveys_seen(self, surveys: Mapping[int, str]) -> bool:
        """Return whether the page had listed these surveys, and record them for the next."""
        seen_ids, self.closed.data = self.closed.data or "", " ".join(map(str, surveys))
        is_submitted = self.closed.raw_data and self.keys.data
        unseen_titles = [title for key, title in surveys.items() if is_submitted and str(key) not in seen_ids.split()]
        self.general_errors += [
            f"{title} har stängts eller avpublicerats sedan du öppnade sidan. Sparar du igen "
            "publiceras den med resultaten."
            for title in unseen_titles
        ]
        return not unseen_titles
