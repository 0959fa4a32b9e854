"""Forms for an agreement's terms, for approving sensitive content and for signing."""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import asdict, astuple, replace
from typing import Any

from flask_wtf.file import FileField
from wtforms import BooleanField, FieldList, FormField, RadioField, SelectField
from wtforms import Form as Plain
from wtforms.validators import InputRequired, Optional

from app.funding.agreements.domain.states import SIGNED_WORDS, SignedBy
from app.funding.agreements.domain.terms import PlannedPayment, PlannedReport, Terms
from app.funding.applications.domain.budget import ASSOCIATION, ApplicationBudget, Cost, get_category_label
from app.funding.applications.forms import NumbersForm
from app.kernel.core.money import format_kronor
from app.kernel.http import forms
from app.kernel.text.rich.notation import Notation
from app.kernel.text.rich.rich_text import RichText
from app.kernel.text.swedish import join_words


class ReportRow(Plain):
    """A due date for a report from the owner."""

    due_on = forms.DateField("Senast")
    final = BooleanField("Slutrapport")


class PaymentRow(Plain):
    """A planned payment."""

    due_on = forms.DateField("Tidigast")
    ore = forms.MoneyField("Belopp")


# The parts of the document that can be changed, by their name in the address, with their fields.
PARTS = {
    "budget": ("costs",),
    "redovisning": ("reports",),
    "utbetalning": ("payments", "early_reason"),
    "villkor": ("terms",),
    "underskrifter": ("our_signatory", "owner_signatory"),
}
_LISTS = ("costs", "reports", "payments")


def find_part(input_name: str | None) -> str | None:
    """Return the part of the document that a field, or a cell in one of its rows, belongs to."""
    field_name = (input_name or "").partition("-")[0]
    if field_name == "amounts_confirmed":  # asked only when the terms name another amount
        return "villkor"
    return next((part for part, names in PARTS.items() if field_name in names), None)


class AgreementForm(NumbersForm, forms.EditForm):
    """The parts of a draft that are being changed. :func:`build_agreement_form` gives it their fields."""

    text_owner = "agreement"
    where = "överenskommelsen"

    draft: Terms
    parts: Collection[str] = ()
    years: Sequence[int] = ()
    granted: Mapping[int, int] = {}
    other_amounts: tuple[int, ...] = ()  # that the saved terms name beside the ruling

    @property
    def granted_ore(self) -> int:
        return sum(self.granted.values())

    def add_row(self, action: str) -> bool:
        """Add an empty row for an action such as "add:costs"; False for other actions."""
        verb, _, name = action.partition(":")
        if verb != "add" or name not in _LISTS or name not in self:
            return False
        self[name].append_entry()
        return True

    def to_terms(self) -> Terms:
        """Return the draft with the form's input, leaving out empty rows."""
        names = ("terms", "early_reason", *PARTS["underskrifter"])
        changes: dict[str, Any] = {name: self[name].data or "" for name in names if name in self}
        if "amounts_confirmed" in self:
            changes["confirmed_amounts"] = self.other_amounts if self["amounts_confirmed"].data else ()
        if "our_signatory" in self:
            changes["signatory_chosen"] = True
        if "costs" in self:
            changes["budget"] = self._build_budget()
        if "reports" in self:
            reports = (PlannedReport(**row) for row in self["reports"].data if row["due_on"])
            changes["reports"] = tuple(sorted(reports, key=lambda report: report.due_on))
            changes["reports_chosen"] = True
        if "payments" in self:
            payments = (PlannedPayment(**row) for row in self["payments"].data if all(row.values()))
            changes["payments"] = tuple(sorted(payments, key=astuple))
            changes["payments_chosen"] = True
        return replace(self.draft, **changes)

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The form's input as keyword arguments for the service."""
        return {"terms": self.to_terms(), "version": self.version.data or 0}

    def _build_budget(self) -> ApplicationBudget:
        costs = [_parse_cost_row(row, self.years) for row in self["costs"].data]
        periods = {str(year) for year in self.granted}.union(*(cost.amounts for cost in costs))
        return ApplicationBudget(
            periods=tuple(sorted(periods)),
            costs=tuple(row for row in costs if row.text or row.amounts),
            applied=dict(self.granted),
        )

    def validate(self, extra_validators: Any = None) -> bool:
        """Require both date and amount in a payment row; a half-filled one would be lost."""
        is_valid = bool(super().validate(extra_validators))
        for row in self._fields.get("payments", ()):
            day_and_amount = (row.form.due_on.data, row.form.ore.data)
            missing_field = row.form.due_on if day_and_amount[0] is None else row.form.ore
            if any(day_and_amount) and not all(day_and_amount) and not missing_field.errors:
                missing_field.errors = ["Fyll i både dag och belopp, eller töm raden."]
                is_valid = False
        return is_valid


def _parse_cost_row(row: Mapping[str, Any], years: Sequence[int]) -> Cost:
    amounts = {str(year): row[f"ore_{year}"] for year in years if row[f"ore_{year}"]}
    return Cost(row["category"], row["text"] or "", ASSOCIATION, amounts)


def build_agreement_form(
    draft: Terms,
    parts: Collection[str],
    granted: Mapping[int, int],
    categories: Mapping[str, str],
    *,
    version: int,
    agreement_id: int | None,
    other_amounts: Sequence[int] = (),
) -> AgreementForm:
    """Build the form for these parts. A cost row has an amount for each year that is granted or budgeted."""
    years = sorted({*granted, *(int(year) for cost in draft.budget.costs for year in cost.amounts)})
    used_categories = {cost.category: get_category_label(cost.category) for cost in draft.budget.costs}
    row_fields: dict[str, Any] = {
        "category": SelectField("Kostnadsslag", [Optional()], choices={**categories, **used_categories}),
        "text": forms.TextField("Kostnad"),
        **{f"ore_{year}": forms.MoneyField(str(year)) for year in years},
    }
    fields = {
        "costs": FieldList(FormField(type("CostRow", (Plain,), row_fields)), "Budget"),
        "reports": FieldList(FormField(ReportRow), "Rapporter"),
        "payments": FieldList(FormField(PaymentRow), "Utbetalningar"),
        "early_reason": forms.TextField(
            "Skäl till förskott",
            limit=300,
            description="Behövs bara om medel för ett senare år betalas ut tidigare. Står inte i överenskommelsen.",
        ),
        "terms": forms.ProseField("Övriga villkor"),
        "our_signatory": forms.TextField("Undertecknar för förbundet", description="Namn och titel."),
        "owner_signatory": forms.TextField("Undertecknar för insatsägaren", description="Namn och titel."),
    }
    if other_amounts:
        named = join_words(map(format_kronor, other_amounts))
        fields["amounts_confirmed"] = BooleanField(f"Texten om {named} ändrar inte beslutets belopp")
    is_confirmed = set(other_amounts) <= set(draft.confirmed_amounts)
    form = AgreementForm.with_fields(
        {name: field for name, field in fields.items() if find_part(name) in parts}
        | {"draft": draft, "parts": frozenset(parts), "years": tuple(years), "granted": granted}
        | {"other_amounts": tuple(other_amounts)},
        data={**_build_form_data(draft), "version": version, "amounts_confirmed": is_confirmed},
        owner_id=agreement_id,
    )
    if not form.is_submitted():
        for name in _LISTS:
            form.add_row(f"add:{name}")  # An empty row after the filled ones.
    _hide_optional_marks(form)
    return form


def _hide_optional_marks(form: AgreementForm) -> None:
    """Hide "(valfritt)" on the fields that are required before the agreement is offered."""
    days = [row.form.due_on for name in ("reports", "payments") if name in form for row in form[name]]
    for field in (*days, *(form[name] for name in PARTS["underskrifter"] if name in form)):
        field.flags.optional = False


def _build_form_data(terms: Terms) -> dict[str, Any]:
    costs = [asdict(cost) | {f"ore_{year}": ore for year, ore in cost.amounts.items()} for cost in terms.budget.costs]
    return asdict(terms) | {"costs": costs, "terms": RichText.from_text(terms.terms, Notation.PASTED)}


class LetterForm(forms.ConfirmForm):
    """Sends the decision letter that the page showed."""

    keeps_no_wordings = "its text is written anew for this action, and replaces none"
    own_lines = forms.OwnLinesField()


class ApproveFindingsForm(forms.Form):
    """The reason for allowing a document with sensitive findings to be e-mailed."""

    release_reason = forms.ApprovalReasonField()


class SigningForm(forms.ConfirmForm):
    """When and how both parties signed, with the signed pages."""

    signed_on = forms.DateField("Undertecknad den", "Ange dagen då den sista undertecknade.")
    signed_by = RadioField(
        "Sätt att underteckna",
        [InputRequired("Välj hur överenskommelsen undertecknades.")],
        choices={str(how): word for how, word in SIGNED_WORDS.items()},
        coerce=SignedBy,
        default=SignedBy.ON_PAPER,
    )
    file = FileField("Den undertecknade överenskommelsen", description="Som pdf eller bild, till exempel en skanning.")


class HandInForm(forms.ConfirmForm):
    """The copy that the owner has signed."""

    file = FileField("Den undertecknade överenskommelsen", description="Som pdf eller bild, till exempel en skanning.")

    @property
    def service_kwargs(self) -> dict[str, Any]:
        upload = self.file.data
        return {"filename": getattr(upload, "filename", "") or "", "content": upload.read() if upload else b""}


class ReturnForm(NumbersForm, forms.ConfirmForm):
    """Why the office needs another copy from the owner."""

    where = "skälet"

    reason = forms.TextField(
        "Skäl", "Skriv varför exemplaret återsänds.", limit=300, description="Insatsägaren får läsa skälet."
    )
