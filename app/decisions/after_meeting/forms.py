"""The form behind the page's one button."""

from collections.abc import Iterable
from typing import Any, Self

from flask import request

from app.decisions.after_meeting.domain import NOT_TICKED, REASONS, Plan, Press, Question, Row, Topic
from app.kernel.core import clock
from app.kernel.http.forms import DateField, Form, OwnLinesField


class PressForm(Form):
    """The answers to the ready rows' questions. ``choices`` are the ticked rows, or the one whose button was used."""

    choices: list[str]

    @classmethod
    def of(cls, rows: Iterable[Row], *, is_sent: bool) -> Self:
        choices = read_choices() if is_sent else []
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


def read_own_lines() -> dict[str, str]:
    """Return the posted own lines by their row's key, also for a row that no longer has the field."""
    suffix = f"-{Question.OWN_LINES}"
    return {
        name.removesuffix(suffix): text for name, text in request.form.items() if name.endswith(suffix) and text.strip()
    }


def read_choices() -> list[str]:
    return request.form.getlist("only") or request.form.getlist("row")


def read_press(plan: Plan) -> Press:
    """Begin a press, or go on with the one that the page of progress has posted."""
    topics = {topic.name: topic for topic in Topic}
    reasons = {str(number): reason for number, reason in enumerate(REASONS)}
    done = [topics[name] for name in request.form.getlist("done") if name in topics]
    pairs = (value.partition(":")[::2] for value in request.form.getlist("left"))
    left = [(topics[name], reasons[number]) for name, number in pairs if name in topics and number in reasons]
    is_continued = bool(done or left)
    left_rows = [(row, reason) for row, reason in plan.left if not (is_continued and reason == NOT_TICKED)]
    left += [(row.topic, reason) for row, reason in left_rows]
    return Press(plan.to_run, done, left, left_rows=left_rows)


def list_continuing_fields(press: Press) -> list[tuple[str, str]]:
    """List the hidden fields with which ``read_press`` goes on."""
    return [
        *(("row", row.choice) for row in press.pending),
        *((row.field_name, request.form[row.field_name]) for row in press.pending if request.form.get(row.field_name)),
        *(("done", topic.name) for topic in press.done),
        *(("left", f"{topic.name}:{REASONS.index(reason)}") for topic, reason in press.left),
    ]


def _build_field(question: Question, *, is_ticked: bool) -> Any:
    if question is Question.OWN_LINES:
        return OwnLinesField()
    required = "Ange den dag då anslaget sattes upp." if is_ticked else None
    return DateField("Uppsatt den", required, default=clock.today())
