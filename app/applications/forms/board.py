"""Forms of proposal, decision, frame and agreement."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import asdict, astuple, replace
from datetime import date
from typing import Any

from flask_wtf.file import FileField
from wtforms import BooleanField, FieldList, FormField, RadioField, SelectField
from wtforms import Form as Plain
from wtforms.validators import InputRequired, Optional

from app.applications.domain import DECISION_WORDS, SIGNED_WORDS, DecisionKind, SignedBy, granting
from app.applications.domain.agreeing import PlannedPayment, PlannedReport, Terms
from app.applications.domain.budget import ASSOCIATION, ApplicationBudget, Cost, category_words
from app.applications.domain.changing import TOPIC_WORDS, Topic
from app.applications.domain.granting import AppliedLine, Cell, Ruling
from app.applications.forms import NumbersForm
from app.kernel import forms, ui
from app.kernel.errors import sentence
from app.registry.domain import MeetingAhead

_TEXT = 4000


class RulingForm(NumbersForm, forms.EditForm):
    """A proposal or a decision; the amounts are fields of their own, see :func:`ruling_form`."""

    where = "beslutet"

    kind = RadioField(
        "Beslut",
        [InputRequired("Välj ett av alternativen.")],
        choices={str(kind): word for kind, word in DECISION_WORDS.items()},
        coerce=DecisionKind,
    )
    conditions = forms.LongText(
        "Villkor",
        limit=_TEXT,
        description="Ett på varje rad, till exempel: Insatsen redovisar två gånger om året.",
    )
    reasons = forms.LongText(
        "Skäl",
        limit=_TEXT,
        description="Behövs vid avslag. Står i beslutet och i brevet till sökanden.",
    )
    refer_to = forms.LongText(
        "Återremitteras till och för",
        limit=_TEXT,
        description="Fortsätt meningen: återremittera ärendet …, till exempel till "
        "utvecklingsgruppen för att beskriva målgruppen.",
    )
    table_to = forms.Day(
        "Bordläggs till sammanträdet", description="Lämna tomt för nästa sammanträde."
    )
    ends_on = forms.Day(
        "Slutdatum som beviljas", description="Ändra om det ska vara ett annat än det sökta."
    )
    ground = forms.Text(
        "Varför är det samma beslut som i paragrafen?",
        description="Till exempel: paragrafen säger medfinansiera, med samma belopp. Det står i "
        "loggen.",
    )

    lines: Sequence[AppliedLine] = ()
    new_end: date | None = None  # that a change asks for

    @property
    def cells(self) -> list[Cell]:
        """Return every line and year that can be granted in part."""
        return sorted(granting.in_full(self.lines)) if granting.can_be_parted(self.lines) else []

    @property
    def years(self) -> list[int]:
        """Return the years that something is applied for."""
        return sorted({year for year, _ in self.cells})

    def cell(self, year: int, position: int) -> Any:
        """Return the field of one amount, or None where nothing is applied for."""
        return self._fields.get(granting.cell_name(year, position))

    @property
    def ruling(self) -> Ruling:
        """Return what was typed as a value."""
        return Ruling(
            kind=self.kind.data,
            amounts={cell: self.cell(*cell).data or 0 for cell in self.cells},
            conditions=tuple((self.conditions.data or "").splitlines()),
            reasons=self.reasons.data or "",
            refer_to=self.refer_to.data or "",
            table_to=self.table_to.data,
            ends_on=self.ends_on.data if self.ends_on.data != self.new_end else None,
        )

    @property
    def given(self) -> dict[str, Any]:
        """Return what was typed, as the services want it."""
        return {"wanted": self.ruling, "version": self.version.data or 0}

    def validate(self, extra_validators: Any = None) -> bool:
        """Say beside each cell what is wrong with its amount (rule PART)."""
        fine = bool(super().validate(extra_validators))
        if self.kind.data is DecisionKind.GRANT and self._amount_typed():
            told = "Du har ändrat ett belopp. Välj Bevilja till en del, eller skriv det sökta igen."
            self.kind.errors = [told]
            return False
        if self.kind.data is not DecisionKind.GRANT_IN_PART:
            return fine
        faults = granting.cell_errors(self.lines, self.ruling.amounts)
        for (year, position), error in faults.items():
            field = self.cell(year, position)
            field.errors = [*field.errors, sentence(error)]
        return fine and not faults

    def _amount_typed(self) -> bool:
        """Say whether a cell holds something else than is applied for and than it was given."""
        full = granting.in_full(self.lines)
        fields = ((self.cell(*cell), full.get(cell)) for cell in self.cells)
        return any(one.data not in {None, one.object_data, ore} for one, ore in fields)


def ruling_form(
    lines: Sequence[AppliedLine], ruling: Ruling | None, version: int, new_end: date | None = None
) -> RulingForm:
    """Return the form with one field for each line and year, filled from a ruling."""
    fields = {
        granting.cell_name(year, line.position): forms.Money(f"{line.text} {year}")
        for line in lines
        for year in line.years
        if granting.can_be_parted(lines)
    }

    shown = ruling or Ruling(DecisionKind.GRANT, granting.in_full(lines))
    amounts = shown.amounts or granting.in_full(lines)
    data = {
        **asdict(replace(shown, amounts={})),
        "conditions": "\n".join(shown.conditions),
        "ends_on": shown.ends_on or new_end,
        "version": version,
        **{granting.cell_name(*cell): amounts.get(cell, 0) for cell in granting.in_full(lines)},
    }
    form = RulingForm.with_fields({**fields, "lines": tuple(lines), "new_end": new_end}, data=data)
    form.ground.flags.optional = False
    if not form.cells:
        whole = DECISION_WORDS.keys() - {DecisionKind.GRANT_IN_PART}
        form.kind.choices = {str(k): word for k, word in DECISION_WORDS.items() if k in whole}
    return form


class AgendaForm(forms.Form):
    """Which meeting, what stands above the proposal, and which papers go with it."""

    meeting_id = RadioField(
        "Sammanträde", [InputRequired("Välj ett sammanträde.")], coerce=int, choices={}
    )
    background = forms.RunningText(
        "Bakgrund",
        description="Står ovanför förslaget på dagordningen och i protokollet.",
    )
    presenter = forms.Text("Föredragande")
    with_brief = BooleanField("Beredningsunderlaget", default=True)
    with_application = BooleanField("Ansökan som den skickades in", default=True)

    def offer(self, meetings: Iterable[MeetingAhead]) -> None:
        """Let these meetings be chosen, the nearest one first."""
        found = list(meetings)
        self.meeting_id.choices = {
            str(one.meeting_id): f"{one.body_name} {ui.short_date(one.held_on)}" for one in found
        }
        if not self.is_submitted() and found:
            self.meeting_id.data = found[0].meeting_id


class FrameForm(forms.Form):
    """The frame of one year."""

    year = forms.Whole("År")
    ore = forms.Money("Ram för insatser")
    source = forms.Text(
        "Beslut", description="Var ramen är beslutad, till exempel Budget 2017, § 66/2016."
    )
    version = forms.Version()


class ReportRow(Plain):
    """A day when the owner reports."""

    due_on = forms.Day("Senast")
    final = BooleanField("Slutrapport")


class PaymentRow(Plain):
    """A planned payment."""

    due_on = forms.Day("Tidigast")
    ore = forms.Money("Belopp")


class AgreementForm(NumbersForm, forms.EditForm):
    """The agreement as a draft; the budget's rows are made by :func:`agreement_form`."""

    where = "överenskommelsen"

    costs: FieldList[Any]
    reports = FieldList(FormField(ReportRow), "Rapporter")
    payments = FieldList(FormField(PaymentRow), "Utbetalningar")
    terms = forms.LongText(
        "Villkor",
        description="En rad som börjar med bindestreck blir en punkt, med # en mellanrubrik.",
    )
    owner_signatory = forms.Text("Undertecknar för huvudmannen", description="Namn och titel.")
    our_signatory = forms.Text("Undertecknar för förbundet", description="Namn och titel.")

    years: Sequence[int] = ()
    granted: Mapping[int, int] = {}

    def add_row(self, act: str) -> bool:
        """Add an empty row ("add:costs"); False for other acts."""
        what, _, name = act.partition(":")
        if what != "add" or name not in {"costs", "reports", "payments"}:
            return False
        self[name].append_entry()
        return True

    def to_terms(self) -> Terms:
        """Return what was typed as a value; empty rows are left out."""
        reports = (PlannedReport(**row) for row in self.reports.data if row["due_on"])
        payments = (PlannedPayment(**row) for row in self.payments.data if all(row.values()))
        return Terms(
            budget=self._budget(),
            reports=tuple(sorted(reports, key=lambda one: one.due_on)),
            payments=tuple(sorted(payments, key=astuple)),
            terms=self.terms.data or "",
            owner_signatory=self.owner_signatory.data or "",
            our_signatory=self.our_signatory.data or "",
        )

    @property
    def given(self) -> dict[str, Any]:
        """Return what was typed, as the service wants it."""
        return {"terms": self.to_terms(), "version": self.version.data or 0}

    def _budget(self) -> ApplicationBudget:
        rows = [_cost(row, self.years) for row in self.costs.data]
        return ApplicationBudget(
            periods=tuple(str(year) for year in self.years),
            costs=tuple(row for row in rows if row.text or row.amounts),
            applied=dict(self.granted),
        )

    def validate(self, extra_validators: Any = None) -> bool:
        """Ask for both parts of a payment: a half one would be lost."""
        fine = bool(super().validate(extra_validators))
        for row in self.payments:
            typed = (row.form.due_on.data, row.form.ore.data)
            missing = row.form.due_on if typed[0] is None else row.form.ore
            if any(typed) and not all(typed) and not missing.errors:
                missing.errors = ["Fyll i både dag och belopp, eller töm raden."]
                fine = False
        return fine


def _cost(row: Mapping[str, Any], years: Sequence[int]) -> Cost:
    amounts = {str(year): row[f"ore_{year}"] for year in years if row[f"ore_{year}"]}
    return Cost(row["category"], row["text"] or "", ASSOCIATION, amounts)


def agreement_form(
    terms: Terms, granted: Mapping[int, int], version: int, categories: Mapping[str, str]
) -> AgreementForm:
    """Return the form with an amount for each granted year in every row of the budget."""
    years = sorted(granted)
    present = {cost.category: category_words(cost.category) for cost in terms.budget.costs}
    row_fields: dict[str, Any] = {
        "category": SelectField("Kostnadsslag", [Optional()], choices={**categories, **present}),
        "text": forms.Text("Kostnad"),
        **{f"ore_{year}": forms.Money(str(year)) for year in years},
    }
    row = type("CostRow", (Plain,), row_fields)
    costs: FieldList[Any] = FieldList(FormField(row), "Budget")
    parts = {"costs": costs, "years": tuple(years), "granted": granted}
    form = AgreementForm.with_fields(parts, data={**_data(terms), "version": version})
    if not form.is_submitted():
        for name in ("costs", "reports", "payments"):
            form[name].append_entry()  # an empty row after the filled ones; an emptied one goes
    _ask_for(form)
    return form


def _ask_for(form: AgreementForm) -> None:
    """Leave out "(valfritt)": all of it is asked for before the agreement is offered."""
    rows = [*form.reports, *form.payments]
    for field in (form.owner_signatory, form.our_signatory, *(row.form.due_on for row in rows)):
        field.flags.optional = False


def _data(terms: Terms) -> dict[str, Any]:
    costs = [
        asdict(cost) | {f"ore_{year}": ore for year, ore in cost.amounts.items()}
        for cost in terms.budget.costs
    ]
    return asdict(terms) | {"costs": costs}


class LetOutForm(forms.Form):
    """What somebody decides about a letter that may have to stay inside."""

    release_reason = forms.ReleaseReason()


class SigningForm(forms.Form):
    """When and how both parties signed, with the signed pages."""

    signed_on = forms.Day("Undertecknad den", "Ange dagen då den sista skrev under.")
    signed_by = RadioField(
        "Så skrev parterna under",
        [InputRequired("Välj hur överenskommelsen undertecknades.")],
        choices={str(how): word for how, word in SIGNED_WORDS.items()},
        coerce=SignedBy,
        default=SignedBy.ON_PAPER,
    )
    file = FileField(
        "Den undertecknade överenskommelsen",
        description="Som pdf eller bild, till exempel en skanning.",
    )


WHOLE_FORM = "whole"


class TopicForm(forms.Form):
    """What shall change in an initiative."""

    topic = RadioField("Vad gäller ansökan?", [InputRequired("Välj vad ansökan gäller.")])

    @classmethod
    def offering(cls, *, begun: bool) -> TopicForm:
        """Return the form; what has ``begun`` can end early, but not be called off."""
        form = cls()
        form.topic.choices = {
            **{str(t): words for t, words in TOPIC_WORDS.items() if not begun or t != Topic.CANCEL},
            WHOLE_FORM: "Nytt innehåll, som andra mål eller en annan målgrupp",
        }
        return form


class DeclineForm(NumbersForm):
    """Why an applicant says no to what was granted."""

    where = "avståendet"

    reason = forms.LongText("Skäl", "Skriv skälet till avståendet.", limit=_TEXT)
