"""The fields of a ruling, as a part of the forms for a §, a motion and a rättelse."""

from collections.abc import Collection
from dataclasses import dataclass, replace
from datetime import date
from functools import cached_property
from typing import Any

from flask import request
from wtforms import RadioField
from wtforms.validators import Optional, ValidationError

from app.association.register.domain.rulings import CONDITIONS, MatterRuling, RuledMatter, TermField, TermType, Verdict
from app.association.register.domain.wording import word_as_release_4
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor
from app.kernel.http import forms
from app.meetings.minutes.domain.decision.decision_checks import VERDICT_FIELD
from app.meetings.minutes.domain.decision.standard_clauses import Ending
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.services.decision.rulings import FIELD_PREFIX, check_ruling

NO_RULING = "none"
SETTLING = (Verdict.ADOPT, Verdict.REJECT)
NUMBER_FIELD = f"{FIELD_PREFIX}what_number"
_POSTPONING_LABELS = {Verdict.REFER_BACK: "Återremittera", Verdict.TABLE: "Bordlägga"}
_POSTPONING_TERMS = (
    TermField(
        "reason",
        "Mottagare eller skäl",
        TermType.TEXT,
        (Verdict.REFER_BACK,),
        "Till exempel: till utvecklingsgruppen för att kostnaderna ska räknas om.",
    ),
    TermField(
        "until", "Bordläggs till sammanträdet", TermType.DATE, (Verdict.TABLE,), "Lämna tomt för nästa sammanträde."
    ),
)
_TEXT_LIMIT = 4000


def _unless_unchosen(form: Any, field: Any) -> None:
    """Accept no choice, without marking the field as optional on the page."""
    Optional()(form, field)


@dataclass(frozen=True)
class RulingFields:
    """Builds the fields for a matter, and reads them back.

    ``initial`` is the ruling that fills them. Missing terms come from the ``base`` ruling that
    it replaces, or from the ``proposed`` one. ``no_ruling`` is the label of the choice to rule on
    nothing, if that is offered. With ``asks_amounts``, an amount that no ruling gives starts empty. So do the
    reasons if the proposal ``has_fallen``, since they were given for another decision.
    """

    matter: RuledMatter
    held_on: date
    initial: MatterRuling | None
    proposed: MatterRuling | None = None
    base: MatterRuling | None = None
    verdicts: Collection[Verdict] = tuple(Verdict)
    no_ruling: str = ""
    asks_amounts: bool = False
    has_fallen: bool = False

    @cached_property
    def _hinted(self) -> MatterRuling | None:
        worded = self.matter.list_worded_rulings() if self.asks_amounts else []
        return worded[-1] if worded else self.proposed

    @cached_property
    def terms(self) -> list[TermField]:
        """The term fields that apply to any of the offered verdicts."""
        all_terms = (*self.matter.fields, *_POSTPONING_TERMS)
        return [term for term in all_terms if not set(term.verdicts).isdisjoint(self.verdicts)]

    @property
    def fields(self) -> dict[str, Any]:
        """The attributes to give ``Form.with_fields``."""
        labels = {**self.matter.verdict_labels, **_POSTPONING_LABELS}
        choices = {NO_RULING: self.no_ruling} if self.no_ruling else {}
        choices |= {str(verdict): labels[verdict] for verdict in self.verdicts}
        return {
            VERDICT_FIELD: RadioField(f"Beslut om {self.matter.title}", [_unless_unchosen], choices=choices),
            **{f"{FIELD_PREFIX}{term.name}": self._build_field(term) for term in self.terms},
            NUMBER_FIELD: forms.TextField("Är numret något annat än ett personnummer? Skriv vad det är", limit=200),
            "ruling": self,
        }

    def _build_field(self, term: TermField) -> Any:
        if term.type is TermType.TEXT:
            return forms.LongTextField(
                term.label, plain="clause", limit=_TEXT_LIMIT, description=term.help, validators=[self._refuse_dropped]
            )
        if term.type is TermType.DATE:
            return forms.DateField(term.label, description=term.help)
        proposed = self._hinted.terms.get(term.name) if self._hinted else None
        proposed = term.default if term.is_change else proposed
        note = f"\nFöreslaget {format_kronor(proposed)}" if isinstance(proposed, int) else ""
        return forms.MoneyField(term.label, validators=[_unless_unchosen], description=(term.help + note).strip())

    def _refuse_dropped(self, form: forms.Form, field: Any) -> None:
        """Refuse a new text that the verdict shows a field for, but that the ruling then leaves out."""
        ruling = None if field.data == field.object_data or form[VERDICT_FIELD].errors else self.read(form)
        if ruling and ruling.verdict is Verdict.ADOPT and ruling.terms.get(field.name.removeprefix(FIELD_PREFIX)) == "":
            raise ValidationError(
                f"”{field.label.text}” används inte när allt beviljas. Sänk beloppet eller flytta texten."
            )

    @property
    def data(self) -> dict[str, Any]:
        """The form's initial values: from the shown ruling, else the base, else the proposed."""
        rulings = filter(None, (self.proposed, self.base, self.initial))
        stored = {name: value for ruling in rulings for name, value in ruling.terms.items()}
        if self.has_fallen:
            stored.pop("reasons", None)
        unchosen = NO_RULING if self.no_ruling else None
        data: dict[str, Any] = {VERDICT_FIELD: str(self.initial.verdict) if self.initial else unchosen}
        shown = next(filter(None, (self.initial, self.base)), None)
        for term in self.terms:
            is_asked = self.asks_amounts and term.type is TermType.MONEY and not term.is_change
            default = None if is_asked else term.default
            value = (shown.terms if shown and term.is_change else stored).get(term.name, default)
            is_date = term.type is TermType.DATE and value
            data[f"{FIELD_PREFIX}{term.name}"] = date.fromisoformat(str(value)) if is_date else value
        return data

    @property
    def summary(self) -> str:
        """What the stored motion amounts to, or else the proposal, for a page that does not autosave."""
        text = self.summarize(self.initial) if self.initial else self.summarize(self.proposed, "Med förslaget")
        return text and f"{text} Ändrade belopp räknas in när du sparar."

    def summarize(self, ruling: MatterRuling | None, lead: str = "Med yrkandet") -> str:
        text = self.matter.summarize(ruling) if ruling and ruling.verdict is Verdict.ADOPT else ""
        return text and f"{lead}: {text.removesuffix('.')}."

    @property
    def is_answered(self) -> bool:
        """Whether the request has a verdict; without one the ruling is left alone."""
        return VERDICT_FIELD in request.form

    def read(self, form: forms.Form) -> MatterRuling | None:
        """Return the ruling in the validated form, complete or not; None if none is chosen."""
        if form[VERDICT_FIELD].data in {None, "", NO_RULING}:
            return None
        verdict = Verdict(form[VERDICT_FIELD].data)
        values = {term.name: form[f"{FIELD_PREFIX}{term.name}"].data for term in self.terms if verdict in term.verdicts}
        if verdict.postpones:
            outcome = Outcome.TABLED if verdict is Verdict.TABLE else Outcome.REFERRED_BACK
            ending = Ending(outcome, values.get("reason") or "", values.get("until"))
            return ending.to_ruling(self.matter.version)
        terms = {name: value.isoformat() if isinstance(value, date) else value for name, value in values.items()}
        return self._keep_wording(self.matter.build_ruling(verdict, terms))

    def _keep_wording(self, ruling: MatterRuling) -> MatterRuling:
        """Return the proposal as 1.0.0 worded it if nothing is changed, so that it is still decided as proposed."""
        former = replace(ruling, clauses=word_as_release_4(ruling.clauses))
        return former if former in (self.proposed, self.initial) else ruling

    @property
    def takes_conditions(self) -> bool:
        return any(term.name == CONDITIONS for term in self.terms)

    def build_conditions(self, text: str) -> MatterRuling:
        """Return an addition's text as conditions and their att-satser, which a ruling can be given.

        Raises:
            DomainError: on ``text``, if the matter refuses such a condition.
        """
        defaults = {term.name: term.default for term in self.matter.fields}
        plain, ruling = (self.matter.build_ruling(Verdict.ADOPT, defaults | {CONDITIONS: own}) for own in ("", text))
        try:
            self.matter.check_ruling(ruling)
        except DomainError as error:
            if error.field == CONDITIONS:
                error.field = "text"
                raise
        return MatterRuling(Verdict.ADOPT, {CONDITIONS: ruling.terms[CONDITIONS]}, ruling.clauses[len(plain.clauses) :])

    def check(self, form: forms.Form, ruling: MatterRuling, actor: Actor | None = None) -> None:
        """Validate a ruling, and raise DomainError on the field that is wrong.

        With an ``actor``, inside a transaction, an explanation of a number is recorded first.
        """
        if actor and (reason := form[NUMBER_FIELD].data):
            self.matter.approve_numbers(actor, ruling, reason)
        try:
            check_ruling(self.matter, ruling, self.held_on)
        except DomainError as error:
            form[NUMBER_FIELD].flags.asked = bool(actor) and error.code.endswith(".personal_number")
            raise
