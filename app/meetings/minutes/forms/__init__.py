"""Forms for editing and freezing the minutes and for extracts, and shared field helpers."""

from collections.abc import Iterable
from typing import Any, Self

from wtforms import BooleanField, FieldList, HiddenField, SelectField
from wtforms.utils import unset_value
from wtforms.validators import InputRequired, Optional
from wtforms.widgets import HiddenInput

from app.association.organisation.queries.settings import get_board_register
from app.association.register.domain.rulings import MatterStage, Verdict
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http import forms
from app.meetings.agenda.domain.items.agenda import KIND_WORDS, ItemKind, StandingPart
from app.meetings.minutes.domain.attendance.presence import Attendee
from app.meetings.minutes.domain.decision import decision_checks
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.decision_checks import KEEPS_DECISION, VERDICT_FIELD
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import ALL_MEMBERS, AUDITORS
from app.meetings.minutes.forms.rulings import SETTLING, RulingFields
from app.meetings.minutes.services.decision.rulings import FIELD_PREFIX, find_matter, keeps_earlier_decision

NOBODY = 0


def build_person_choices(people: Iterable[Attendee], nobody_label: str = "") -> dict[str, str]:
    """Return select choices for attendees, led by a "nobody" choice if it has a label."""
    nobody_choice = {str(NOBODY): nobody_label} if nobody_label else {}
    return nobody_choice | {str(person.id): person.name for person in people}


class _KeyedText(str):
    """An att-sats that remembers which stored one it is, also when rows are moved or merged."""

    __slots__ = ("key",)
    key: int | None


def _with_key(text: str, key: int | None) -> _KeyedText:
    keyed = _KeyedText(text)
    keyed.key = key
    return keyed


class _ClauseField(forms.LongTextField):
    def process(self, formdata: Any, data: Any = unset_value, extra_filters: Any = None) -> None:
        super().process(formdata, data, extra_filters)
        key = formdata.get(f"{self.name}-key", type=int) if formdata else getattr(data, "key", None)
        self.data = _with_key(self.data or "", key)


def find_ruling_fields(facts: MinutesFacts, paragraph: ParagraphFacts) -> RulingFields | None:
    """Return the ruling's fields if the § can rule on a matter."""
    decision = compute_decision(facts, paragraph)
    matter = find_matter(db.session(), facts.body_id, paragraph.case_id)
    if matter is None or decision.ruling_motion or paragraph.immediate_version:
        return None
    if keeps_earlier_decision(facts, paragraph, matter):
        return RulingFields(matter, facts.held_on, decision.entered_ruling, verdicts=(), no_ruling=KEEPS_DECISION)
    is_decided = matter.stage is MatterStage.DECIDED and not matter.is_annulled
    is_postponed = decision.ruling is not None and decision.ruling.verdict.postpones
    no_ruling = KEEPS_DECISION if is_decided else "Avgör inte ärendet"
    is_expected = matter.stage is MatterStage.ON_AGENDA and paragraph.kind is ItemKind.DECISION
    return RulingFields(
        matter,
        facts.held_on,
        initial=decision.entered_ruling,
        proposed=paragraph.proposed_ruling,
        has_fallen=decision_checks.has_fallen_without_ruling(decision),
        base=paragraph.draft.ruling or matter.find_worded_ruling(paragraph.clauses) or matter.find_latest_ruling(),
        verdicts=SETTLING if is_decided and not is_postponed else tuple(Verdict),
        no_ruling="" if paragraph.proposed_ruling or is_expected else no_ruling,
        # What such a § says is only text, so the sum applied for would be a guess.
        asks_amounts=not (paragraph.proposed_ruling or is_decided) and bool(paragraph.proposal or decision.typed),
    )


class ParagraphForm(forms.ClauseForm, forms.EditForm):
    """The editor for one §; ``paragraph`` identifies it, in case the order changes meanwhile."""

    text_owner = "paragraph"
    autosaved = True
    linked_prefixes = (FIELD_PREFIX,)
    ruling: RulingFields | None = None

    heading = forms.TextField("Rubrik", "Skriv en rubrik för paragrafen.")
    background = forms.RichTextField("Bakgrund")
    clauses = FieldList(_ClauseField("Att-sats", plain="clause", limit=4000), "Beslut", min_entries=1)
    notes = forms.RichTextField("Anteckningar efter beslutet")
    dispatch_to = forms.LongTextField(
        "Expedieras till", plain="list", limit=2000, description="En mottagare på varje rad, gärna med e-postadress."
    )
    presented_by = forms.TextField("Föredragande")
    kind = forms.EnumRadioField("Ärendetyp", KIND_WORDS, "Välj ärendetyp.")
    paragraph = forms.WholeNumberField("Paragraf", widget=HiddenInput())

    @classmethod
    def of(cls, facts: MinutesFacts, paragraph: ParagraphFacts, **kwargs: Any) -> Self:
        """Return the form filled from a §, with the ruling's fields if it can rule on a matter."""
        decision = compute_decision(facts, paragraph)
        copied_fields = ("heading", "background", "notes", "dispatch_to", "presented_by", "kind", "version")
        data = {name: getattr(paragraph, name) for name in copied_fields} | {
            "paragraph": paragraph.id,
            "clauses": [_with_key(clause.text, clause.key) for clause in decision.typed],
        }
        ruling = find_ruling_fields(facts, paragraph)
        if ruling is None:
            return cls(data=data, owner_id=paragraph.id, **kwargs)
        return cls.with_fields(ruling.fields, data=data | ruling.data, owner_id=paragraph.id, **kwargs)

    @property
    def offered_recipients(self) -> list[str]:
        """The lines for "Expedieras till" whose addresses the register has."""
        members = get_board_register(db.session()).memberships  # which the page has already loaded
        return [ALL_MEMBERS, AUDITORS, *sorted(member.name for member in members if member.last_day >= clock.today())]

    @property
    def whole_text(self) -> str:
        """All the typed text as one readable string."""
        clauses = [f"att {text}" for text in self.clause_texts if text.strip()]
        terms = [
            f"{field.label.text}: {field.raw_data[0]}"
            for field in self
            if field.name.startswith(FIELD_PREFIX)
            and field.name != VERDICT_FIELD
            and field.raw_data
            and field.raw_data[0]
        ]
        decision = "\n".join([*terms, *clauses])
        parts = (self.heading.data, self.background.data, decision, self.notes.data)
        return "\n\n".join(part for part in parts if part)

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The submitted values, except the ruling, as keyword arguments for the services."""
        ruling_fields = [field.name for field in self if field.name.startswith(FIELD_PREFIX)]
        return self.service_kwargs_except("paragraph", *ruling_fields) | {
            "clauses": [str(text) for text in self.clause_texts],
            # A page without the field leaves it as it is.
            "presented_by": (self.presented_by.data or "") if self.presented_by.raw_data else None,
            "keys": [getattr(text, "key", None) for text in self.clauses.data],
        }


class NewParagraphForm(forms.Form):
    """A § for something that came up at the meeting."""

    prevent_double_submit = True
    heading = forms.TextField("Rubrik", "Skriv en rubrik för paragrafen.", id="ny-rubrik")
    kind = forms.EnumRadioField("Ärendetyp", KIND_WORDS, "Välj ärendetyp.", default=ItemKind.DECISION, id="ny-typ")
    after = SelectField("Placering", [Optional()], coerce=int)

    @classmethod
    def of(cls, facts: MinutesFacts, **kwargs: Any) -> Self:
        """Return the form with the §§ that the new one may follow; by default it comes last before the close.

        It also comes before Övriga frågor, until something has been written there.
        """
        before_closing = [p for p in facts.paragraphs if not p.is_close]
        last = before_closing[-1] if len(before_closing) > 1 else None
        if last and last.standing is StandingPart.OTHER_QUESTIONS and not (last.background or last.notes):
            before_closing.pop()
        form = cls(after=before_closing[-1].id if before_closing else None, **kwargs)
        form.after.choices = {str(p.id): f"Efter {p.label} {p.heading}" for p in facts.paragraphs}
        return form


class FreezeForm(forms.Form):
    """Freezes the minutes in exactly the version that the user read."""

    version = HiddenField()
    without_unsaved = BooleanField("Lås utan den text som inte är sparad")
    without_left_out = BooleanField("Lås utan den text som Word-mallen utelämnar")


class FreezeClosedForm(FreezeForm):
    """Freezes the minutes of a closed meeting, which may have been signed already."""

    is_transcript = BooleanField(
        "Protokollet är redan undertecknat utanför Klubba",
        description="Texten här blir en avskrift. Ingen ombeds justera, och du laddar upp originalet.",
    )


class CloseAndFreezeForm(FreezeForm):
    """Close the meeting and freeze its minutes."""

    opened_at = forms.TimeField(
        "Sammanträdet öppnades kl.", description="Tiden som är antecknad har inte inträffat än."
    )
    closed_at = forms.TimeField("Sammanträdet avslutades kl.", "Skriv när sammanträdet avslutades.")
    closed_on = forms.DateField("Datum")


class UnlockParagraphForm(forms.Form):
    """The reason for unlocking a § that was frozen for immediate attestation."""

    reason = forms.LongTextField(
        "Varför behöver paragrafen låsas upp?",
        "Skriv varför paragrafen låses upp. Skälet sparas i historiken.",
        plain="reason",
        limit=1000,
    )


class ExtractForm(forms.Form):
    """Which §§ an extract holds."""

    numbers = forms.MultiCheckboxField("Paragrafer i utdraget", [InputRequired("Välj minst en paragraf.")], coerce=int)
