"""Import forms: the upload, and the fields of one parsed row."""

import re
from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from flask import request
from wtforms import BooleanField, RadioField, SelectField, StringField, TextAreaField
from wtforms.form import BaseForm
from wtforms.validators import InputRequired

from app.kernel.database import editing
from app.kernel.http.forms import Form, UploadsField
from app.kernel.text.cleaning import clean_line, clean_text
from app.site.imports import documents
from app.site.imports.domain.mapping import Choice
from app.site.imports.domain.moves import RowCorrection
from app.site.imports.domain.rows import Field, Group, ImportRow, Question, Type, texts
from app.site.imports.services import KINDS

LEFT_OUT = "left_out"
_PREFIX = "r"


class BringForm(Form):
    """Files, a folder, or pasted text."""

    files = UploadsField(
        "Filer", description="Excel, Word, PDF, CSV, text eller kalender, högst 25 MB var."
    )
    folder = UploadsField("Eller en hel mapp")
    text = TextAreaField(
        "Eller klistra in",
        description="Rader från Excel, en tabell från Word eller adressraden från Outlook.",
    )
    kind = RadioField(
        "Vad vill du importera?",
        [InputRequired("Välj vad du vill importera.")],
        choices={kind.name: kind.label for kind in KINDS.values()},
    )

    kind_hints: Mapping[str, str] = {kind.name: kind.hint for kind in KINDS.values()}

    def brought(self) -> Iterator[tuple[str, bytes]]:
        """Yield name and content of each file, and of the pasted text."""
        for file in (*request.files.getlist("files"), *request.files.getlist("folder")):
            if file.filename and not documents.is_left_over(file.filename):
                yield file.filename, file.read()
        if (self.text.data or "").strip():
            yield documents.PASTED, (self.text.data or "").encode()

    def left_behind(self) -> Iterator[tuple[str, int]]:
        """Yield name and size of a file that the script found too large to send."""
        if said := re.fullmatch(r"([0-9]{1,15}) (.+)", request.form.get("too_large", "")):
            yield said[2], int(said[1])


def _control(one: Field, text: str, doubt: str) -> Any:
    told: dict[str, Any] = {"label": one.label, "description": doubt}
    if one.type is Type.YES:
        return BooleanField(default=bool(text), render_kw={"value": "ja"}, **told)
    if one.type is Type.CHOICE:
        unread = {} if text in {"", *one.choices} else {text: f"Står i filen: {text}"}
        return SelectField(
            choices={"": "Inte angivet", **one.choices, **unread}, default=text, **told
        )
    if one.type in {Type.LONG, Type.LINES}:
        return TextAreaField(default=text, render_kw={"rows": 2}, **told)
    suggests = {"list": f"forslag-{one.suggests}"} if one.suggests else {}
    return StringField(default=text, render_kw={"autocomplete": "off", **suggests}, **told)


def field_id(place: str, name: str = "") -> str:
    """Return the id of a row's field on the page, or of the row."""
    return f"{_PREFIX}{place}.{name}" if name else f"{_PREFIX}{place}"


def row_form(group: Group, row: ImportRow, place: str, question: Question | None) -> BaseForm:
    """Build a draft row's form, with doubts as help text and faults as errors."""
    shown = texts(group, row)
    fields = {
        one.name: _control(one, shown[one.name], row.doubts.get(one.name, ""))
        for one in group.fields
        if one.type is not Type.ANSWER
    }
    if question:
        fields[question.field] = RadioField(
            next(field.label for field in group.fields if field.name == question.field),
            choices=dict(question.choices),
            default=shown[question.field],
            description="Vem som helst kan registrera ett konto i någon annans namn.",
        )
    fields[LEFT_OUT] = BooleanField("Ta inte med", default=row.left_out)
    form = BaseForm(fields, prefix=field_id(place) + ".")
    form.process()
    for name in row.faults.keys() & fields.keys():
        form[name].errors = [row.faults[name]]
    return form


def mapping_form(part_id: int, choices: Sequence[Choice]) -> BaseForm:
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


def changed_answers(sent: Mapping[str, str]) -> dict[int, dict[str, str]]:
    """Return, by part, the meanings that differ from those that the page showed."""
    answers: dict[int, dict[str, str]] = {}
    for name, meaning in sent.items():
        match = re.fullmatch(r"m([0-9]{1,9})-(val-[0-9a-f]{8})", name)
        if match and meaning and meaning != sent.get(f"{name}-shown"):
            answers.setdefault(int(match[1]), {})[match[2]] = clean_line(meaning)
    return answers


def corrections(sent: Mapping[str, str]) -> dict[str, RowCorrection]:
    """Parse the submitted fields of each row, by place; an unticked box sends nothing."""
    rows: dict[str, dict[str, str]] = {}
    for name, text in sent.items():
        place, dot, field = name.removeprefix(_PREFIX).partition(".")
        if dot:
            rows.setdefault(place, {})[field] = text
    return {place: _correction(values) for place, values in rows.items()}


def marks(group: Group, row: ImportRow) -> str:
    """Hash a row's displayed fields, to detect later which ones the user left unchanged."""
    shown = texts(group, row) | {LEFT_OUT: "y" * row.left_out}
    return " ".join(_mark(name, text) for name, text in shown.items())


def _mark(name: str, text: str) -> str:
    return f"{name}:{editing.content_version(clean_text(text)):x}"


def _correction(values: Mapping[str, str]) -> RowCorrection:
    shown = {mark.partition(":")[0]: mark for mark in values.get("shown", "").split()}
    same = frozenset(k for k, mark in shown.items() if _mark(k, values.get(k, "")) == mark)
    return RowCorrection(values, None if LEFT_OUT in same else LEFT_OUT in values, same)
