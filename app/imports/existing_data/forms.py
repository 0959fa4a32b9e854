"""Import forms: the upload, and the fields of one parsed row."""

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from flask import request
from wtforms import BooleanField, RadioField, SelectField, StringField
from wtforms.form import BaseForm
from wtforms.validators import InputRequired

from app.imports.existing_data import documents
from app.imports.existing_data.domain.drafts import RowCorrection
from app.imports.existing_data.domain.mapping import Choice
from app.imports.existing_data.domain.rows import Field, Group, ImportRow, Question, Type, format_row_fields
from app.imports.existing_data.services import KINDS
from app.kernel.database import edit_conflicts
from app.kernel.http.forms import Form, PlainTextArea, UploadsField
from app.kernel.text.cleaning import clean_line, clean_text

LEFT_OUT = "left_out"
_PREFIX = "r"


class UploadForm(Form):
    """Files, a folder, or pasted text."""

    files = UploadsField("Filer", description="Excel, Word, PDF, CSV, text eller kalender, högst 25 MB var.")
    folder = UploadsField("Eller en hel mapp")
    text = PlainTextArea(
        "Eller klistra in",
        plain="rows",
        description="Rader från Excel, en tabell från Word eller adressraden från Outlook.",
    )
    kind = RadioField(
        "Vad vill du importera?",
        [InputRequired("Välj vad du vill importera.")],
        choices={kind.name: kind.label for kind in KINDS.values()},
    )

    kind_hints: Mapping[str, str] = {kind.name: kind.hint for kind in KINDS.values()}

    def list_uploads(self) -> Iterator[tuple[str, bytes]]:
        """Yield name and content of each file, and of the pasted text."""
        for file in (*request.files.getlist("files"), *request.files.getlist("folder")):
            if file.filename and not documents.is_system_file(file.filename):
                yield file.filename, file.read()
        if (self.text.data or "").strip():
            yield documents.PASTED, (self.text.data or "").encode()

    def list_oversized_files(self) -> Iterator[tuple[str, int]]:
        """Yield name and size of a file that the script found too large to send."""
        if match := re.fullmatch(r"([0-9]{1,15}) (.+)", request.form.get("too_large", "")):
            yield match[2], int(match[1])


def _build_form_field(row_field: Field, text: str, doubt: str) -> Any:
    common_options: dict[str, Any] = {"label": row_field.label, "description": doubt}
    if row_field.type is Type.YES:
        return BooleanField(default=bool(text), render_kw={"value": "ja"}, **common_options)
    if row_field.type is Type.CHOICE:
        unread = {} if text in {"", *row_field.choices} else {text: f"Står i filen: {text}"}
        return SelectField(choices={"": "Inte angivet", **row_field.choices, **unread}, default=text, **common_options)
    if row_field.type in {Type.LONG, Type.LINES}:
        return PlainTextArea(plain="cell", default=text, render_kw={"rows": 2}, **common_options)
    suggests = {"list": f"forslag-{row_field.suggests}"} if row_field.suggests else {}
    return StringField(default=text, render_kw={"autocomplete": "off", **suggests}, **common_options)


def format_field_id(place: str, name: str = "") -> str:
    """Return the id of a row's field on the page, or of the row."""
    return f"{_PREFIX}{place}.{name}" if name else f"{_PREFIX}{place}"


def build_row_form(group: Group, row: ImportRow, place: str, question: Question | None) -> BaseForm:
    """Build a draft row's form, with doubts as help text and faults as errors."""
    texts_by_field = format_row_fields(group, row)
    fields = {
        row_field.name: _build_form_field(row_field, texts_by_field[row_field.name], row.doubts.get(row_field.name, ""))
        for row_field in group.fields
        if row_field.type is not Type.ANSWER
    }
    if question:
        fields[question.field] = RadioField(
            next(field.label for field in group.fields if field.name == question.field),
            choices=dict(question.choices),
            default=texts_by_field[question.field],
            description="Vem som helst kan registrera ett konto i någon annans namn.",
        )
    fields[LEFT_OUT] = BooleanField("Ta inte med", default=row.left_out)
    form = BaseForm(fields, prefix=format_field_id(place) + ".")
    form.process()
    for name in row.faults.keys() & fields.keys():
        form[name].errors = [row.faults[name]]
    return form


def build_mapping_form(part_id: int, choices: Sequence[Choice]) -> BaseForm:
    """Build a form with a select for each column and status of a file."""
    fields: dict[str, Any] = {
        choice.id: SelectField(
            choice.text,
            choices=choice.options if choice.meaning else {"": "Välj …", **choice.options},
            default=choice.meaning,
            description=choice.doubt,
        )
        for choice in choices
    }
    form = BaseForm(fields, prefix=f"m{part_id}-")
    form.process()
    return form


def parse_changed_answers(form_data: Mapping[str, str]) -> dict[int, dict[str, str]]:
    """Return, by part, the meanings that differ from those that the page showed."""
    answers: dict[int, dict[str, str]] = {}
    for name, meaning in form_data.items():
        match = re.fullmatch(r"m([0-9]{1,9})-(val-[0-9a-f]{8})", name)
        if match and meaning and meaning != form_data.get(f"{name}-shown"):
            answers.setdefault(int(match[1]), {})[match[2]] = clean_line(meaning)
    return answers


def parse_corrections(form_data: Mapping[str, str]) -> dict[str, RowCorrection]:
    """Parse the submitted fields of each row, by place; an unticked box sends nothing."""
    rows: dict[str, dict[str, str]] = {}
    for name, text in form_data.items():
        place, dot, field = name.removeprefix(_PREFIX).partition(".")
        if dot:
            rows.setdefault(place, {})[field] = text
    return {place: _build_correction(values) for place, values in rows.items()}


def compute_field_hashes(group: Group, row: ImportRow) -> str:
    """Hash a row's displayed fields, to detect later which ones the user left unchanged."""
    texts_by_field = format_row_fields(group, row) | {LEFT_OUT: "y" * row.left_out}
    return " ".join(_hash_field(name, text) for name, text in texts_by_field.items())


def _hash_field(name: str, text: str) -> str:
    return f"{name}:{edit_conflicts.content_version(clean_text(text)):x}"


def _build_correction(values: Mapping[str, str]) -> RowCorrection:
    hashes_by_field = {field_hash.partition(":")[0]: field_hash for field_hash in values.get("shown", "").split()}
    untouched = frozenset(
        name for name, field_hash in hashes_by_field.items() if _hash_field(name, values.get(name, "")) == field_hash
    )
    return RowCorrection(values, None if LEFT_OUT in untouched else LEFT_OUT in values, untouched)
