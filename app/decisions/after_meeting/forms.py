"""The form behind the page's one button."""

from collections.abc import Iterable
from typing import Any, Self

from flask import request

from app.decisions.after_meeting.domain import Question, Row
from app.kernel.core import clock
from app.kernel.http.forms import DateField, Form, OwnLinesField


class PressForm(Form):
    """The answers to the ready rows' questions. ``choices`` are the ticked rows, or the one whose button was used."""

    choices: list[str]

    @classmethod
    def of(cls, rows: Iterable[Row], *, is_sent: bool) -> Self:
        choices = (request.form.getlist("only") or request.form.getlist("row")) if is_sent else []
        ticked_keys = {choice.partition(":")[0] for choice in choices}
        fields = {
            row.field_name: _build_field(row.question, is_ticked=row.key in ticked_keys) for row in rows if row.question
        }
        form = cls.with_fields(fields) if is_sent else cls.with_fields(fields, formdata=None)
        form.choices = choices
        for field in form:
            if isinstance(field, DateField):
                field.flags.optional = False  # it is needed whenever its row is ticked
        return form


def _build_field(question: Question, *, is_ticked: bool) -> Any:
    if question is Question.OWN_LINES:
        return OwnLinesField()
    required = "Ange den dag då anslaget sattes upp." if is_ticked else None
    return DateField("Uppsatt den", required, default=clock.today())
