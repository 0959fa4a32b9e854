"""Forms of questions per capsulam: the question, its papers, sending it, answering it."""

from collections.abc import Iterable
from typing import TYPE_CHECKING, Any

from flask_wtf.file import MultipleFileField
from wtforms import BooleanField, RadioField, SelectField
from wtforms.validators import InputRequired, Optional

from app.decisions.per_capsulam.domain import FORM_WORDS, MATTER_WORDS, FormAnswer, MatterAnswer
from app.decisions.per_capsulam.services import QuestionFacts
from app.documents.files.domain import ACCEPT, ALLOWED_TYPES_TEXT
from app.kernel.http import forms
from app.kernel.http.forms import (
    ClauseForm,
    DateField,
    EnumRadioField,
    Form,
    LongTextField,
    PrintedTextField,
    ReauthForm,
    RichTextField,
    TextField,
)
from app.kernel.http.widgets import LongSelect
from app.meetings.minutes.services.decision.rulings import FIELD_PREFIX

if TYPE_CHECKING:
    from app.association.organisation.queries.seats import SeatRow
    from app.decisions.per_capsulam.models import PerCapsulamDecision


class QuestionForm(ClauseForm, forms.InlineConflictForm):
    """A question to every regular, with the proposal."""

    text_owner = "per_capsulam_decision"
    linked_prefixes = (FIELD_PREFIX,)

    considered = BooleanField(
        "Vi har övervägt ett kort sammanträde på distans och ett brådskande beslut av ordföranden"
    )
    heading = TextField("Ärendemening", "Fyll i vad frågan gäller.")
    reason = PrintedTextField(
        "Skäl till att frågan inte kan vänta till ett sammanträde",
        "Skriv varför frågan inte kan vänta till ett sammanträde.",
        plain="reason",
        limit=4000,
    )
    background = RichTextField("Bakgrund")
    clauses = forms.clauses_field()
    deadline = DateField(
        "Sista dag att svara",
        "Fyll i sista dag att svara.",
        description="Har inte alla svarat den dagen fattas inget beslut.",
    )
    case_id = SelectField("Ärende i diariet", [Optional()], coerce=forms.coerce_id, widget=LongSelect())

    @staticmethod
    def read_draft(question: PerCapsulamDecision) -> dict[str, Any]:
        """Return the form's values for a draft. A ruling's att-satser are not typed."""
        names = ("heading", "reason", "background", "deadline", "case_id")
        values: dict[str, Any] = {name: getattr(question, name) for name in names}
        typed = [] if question.ruling else list(question.clauses)
        return {**values, "clauses": typed or [""], "considered": True}

    def to_facts(self, **ruled: Any) -> QuestionFacts:
        """Convert the submitted fields to QuestionFacts."""
        return self.to_dataclass(QuestionFacts, clauses=self.clause_texts, **ruled)


class PapersForm(Form):
    """Files that go with the question; a title of one's own is for a single file."""

    file = MultipleFileField(
        "Filer",
        [InputRequired("Välj minst en fil.")],
        description=f"{ALLOWED_TYPES_TEXT}. Högst 25 MB åt gången.",
        render_kw={"accept": ACCEPT, "multiple": True},
    )
    title = TextField("Titel", limit=200, description="Lämnas den tom används filens namn.")


class SendForm(forms.VersionForm):
    """What the office confirms before the question is sent."""

    nobody_recused = BooleanField("Ingen av de ordinarie ledamöterna är jävig i frågan")


class CallInForm(Form):
    """Which substitute answers for a place that stands empty."""

    person_id = RadioField("Ersättare", [InputRequired("Välj en ersättare.")], coerce=forms.coerce_id)

    def offer(self, seats: Iterable[SeatRow], *, member: str) -> None:
        """Offer these substitutes: the member's own first, in order of call (rule SUB)."""
        ordered = sorted(seats, key=lambda seat: seat.member_organisation != member)
        self.person_id.choices = [(seat.person_id, f"{seat.name}, {seat.member_organisation}") for seat in ordered]


class WithdrawForm(Form):
    """The reason for withdrawing a question."""

    reason = LongTextField("Skäl", "Skriv varför frågan återkallas.", plain="reason", limit=1000)


class AnswerForm(ReauthForm):
    """A regular's answer, about the form and about the matter."""

    form = EnumRadioField(
        "Godtar du att beslutet fattas per capsulam?",
        FORM_WORDS | {FormAnswer.RECUSED: "Jag är jävig"},
        "Svara om du godtar formen.",
    )
    matter = RadioField(
        "Vad svarar du på förslaget?",
        [Optional()],
        choices={str(value): word for value, word in MATTER_WORDS.items()},
        validate_choice=False,
    )
    statement = LongTextField("Yttrande", plain="statement", limit=4000)

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self.matter.flags.optional = False  # it is asked of everybody who accepts the form

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The submitted values as arguments for the service."""
        answers_by_value = {str(value): value for value in MatterAnswer}
        return {**self.service_kwargs_except(), "matter": answers_by_value.get(self.matter.data)}
