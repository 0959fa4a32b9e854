"""The form of a report, built from its questions, and the forms for actions on it."""

from collections.abc import Sequence
from typing import Any

from wtforms import Field, RadioField, SelectField
from wtforms.validators import Optional

from app.funding.reports.domain.acceptance import CostQuestion, Line, Refusal, name_amount_field, name_reason_field
from app.funding.reports.domain.questions import AnswerType, Question, Sheet
from app.kernel.http.forms import (
    DateField,
    EditForm,
    Form,
    LongTextField,
    MoneyField,
    ProseField,
    TextField,
    ValidationError,
    VersionForm,
    WholeNumberField,
)
from app.kernel.text.rich.stored_text import unpack_texts

_MAX_COUNT = 100_000
_MAX_TEXT_LENGTH = 10_000


class ReportActionForm(VersionForm):
    """An action on the version of a report that was shown, with an optional reason."""

    keeps_no_wordings = "its text is written anew for this action, and replaces none"
    reason = LongTextField("Skäl", plain="reason", limit=2_000)

    def require_reason(self, label: str) -> None:
        """Label the reason field for this action, and show it as required."""
        self.reason.label.text = label
        self.reason.flags.optional = False


class StatementForm(VersionForm):
    """What is not accepted on each line of a report; made by :func:`build_statement_form`."""

    questions: Sequence[CostQuestion] = ()

    @property
    def rows(self) -> list[tuple[CostQuestion, Field, Field]]:
        return [(row, self[name_amount_field(row.line)], self[name_reason_field(row.line)]) for row in self.questions]

    @property
    def statement(self) -> dict[Line, Refusal]:
        """The posted answers. An empty amount means 0, except where the office has to answer."""
        return {
            question.line: Refusal(amount.data or 0, reason.data or "")
            for question, amount, reason in self.rows
            if amount.raw_data and (amount.raw_data[0].strip() or not question.earlier)
        }


def build_statement_form(questions: Sequence[CostQuestion], **kwargs: Any) -> StatementForm:
    fields: dict[str, Any] = {"questions": questions}
    proposals: dict[str, int | str] = {}
    for question in questions:
        fields[name_amount_field(question.line)] = MoneyField(f"Godtas inte: {question.label}", [Optional()])
        fields[name_reason_field(question.line)] = TextField(f"Skäl: {question.label}", limit=500)
        if proposal := question.proposal:
            proposals |= {
                name_amount_field(question.line): proposal.ore,
                name_reason_field(question.line): proposal.reason,
            }
    form = StatementForm.with_fields(fields, data=proposals, **kwargs)
    for question, amount, reason in form.rows:
        amount.flags.optional = not question.earlier
        reason.flags.optional = True
    return form


class ExtensionForm(Form):
    """A new last day for a report."""

    day = DateField("Ny sista dag", "Skriv den nya sista dagen.")
    reason = LongTextField("Skäl", "Skriv varför dagen flyttas.", plain="reason", limit=2_000)


class ReportForm(EditForm):
    """A draft: what is missing is asked for when it is sent."""

    text_owner = "progress_report"
    autosaved = True

    @property
    def summary_errors(self) -> list[tuple[str | None, str]]:
        """The errors, each prefixed with its field's label, as one message fits many cells."""
        labels: dict[str | None, str] = {f"#{field.id}": f"{field.label.text.rstrip('?')}: " for field in self}
        return [(href, labels.get(href, "") + text) for href, text in super().summary_errors]


class _CountField(WholeNumberField):
    """A number of people."""

    def parse(self, text: str) -> int:
        """Read a dash as nobody, and refuse per cent, which would pass for people (rule SHARE)."""
        if "%" in text or "procent" in text.lower():
            raise ValidationError("Skriv antalet personer, inte procent.")
        value = 0 if text in {"-", "–", "—"} else super().parse(text)
        if not 0 <= value <= _MAX_COUNT:
            raise ValidationError("Skriv ett antal mellan 0 och 100 000.")
        return value


class _AmountField(MoneyField):
    """An amount used or forecast."""

    def parse(self, text: str) -> int:
        """Parse the amount, refusing a negative one."""
        ore = super().parse(text)
        if ore < 0:
            raise ValidationError("Skriv beloppet utan minustecken.")
        return ore


def _build_field(question: Question, *, is_running_text: bool) -> Any:
    if is_running_text:
        return ProseField(question.label, limit=_MAX_TEXT_LENGTH)
    if question.choices:
        field_class = SelectField if question.sort is AnswerType.MEASURE else RadioField
        return field_class(question.label, [Optional()], choices=dict(question.choices))
    if question.sort is AnswerType.TEXT:
        return LongTextField(question.label, plain="cell", limit=_MAX_TEXT_LENGTH)
    return {AnswerType.COUNT: _CountField, AnswerType.MONEY: _AmountField, AnswerType.LINE: TextField}[question.sort](
        question.label
    )


def build_report_form(sheet: Sheet, version: int, report_id: int | None) -> ReportForm:
    """Return the form of a report, filled with what is stored."""
    fields = {
        name: _build_field(question, is_running_text=name in sheet.texts) for name, question in sheet.questions.items()
    }
    form = ReportForm.with_fields(fields, data=unpack_texts(sheet.answers), version=version, owner_id=report_id)
    for name, question in sheet.questions.items():
        form[name].flags.optional = name in {*sheet.texts, "attended"} and not question.required
    return form


class FollowingForm(Form):
    body_id = SelectField("Grupp", coerce=int)
