"""Forms for an agreement's terms, for approving sensitive content and for signing."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import asdict, astuple
from typing import Any

from flask_wtf.file import FileField
from wtforms import BooleanField, FieldList, FormField, RadioField, SelectField
from wtforms import Form as Plain
from wtforms.validators import InputRequired, Optional

from app.funding.agreements.domain import SIGNED_WORDS, PlannedPayment, PlannedReport, SignedBy, Terms
from app.funding.applications.domain.budget import ASSOCIATION, ApplicationBudget, Cost, get_category_label
from app.funding.applications.forms import NumbersForm
from app.kernel.http import forms


class ReportRow(Plain):
    """A due date for a report from the owner."""

    due_on = forms.DateField("Senast")
    final = BooleanField("Slutrapport")


class PaymentRow(Plain):
    """A planned payment."""

    due_on = forms.DateField("Tidigast")
    ore = forms.MoneyField("Belopp")


class AgreementForm(NumbersForm, forms.EditForm):
    """A draft agreement; the budget rows are made by :func:`build_agreement_form`."""

    text_owner = "agreement"
    where = "överenskommelsen"

    costs: FieldList[Any]
    reports = FieldList(FormField(ReportRow), "Rapporter")
    payments = FieldList(FormField(PaymentRow), "Utbetalningar")
    terms = forms.ProseField("Villkor")
    owner_signatory = forms.TextField("Undertecknar för insatsägaren", description="Namn och titel.")
    our_signatory = forms.TextField("Undertecknar för förbundet", description="Namn och titel.")

    years: Sequence[int] = ()
    granted: Mapping[int, int] = {}

    def add_row(self, action: str) -> bool:
        """Add an empty row for an action such as "add:costs"; False for other actions."""
        verb, _, name = action.partition(":")
        if verb != "add" or name not in {"costs", "reports", "payments"}:
            return False
        self[name].append_entry()
        return True

    def to_terms(self) -> Terms:
        """Convert the form's input to Terms, leaving out empty rows."""
        reports = (PlannedReport(**row) for row in self.reports.data if row["due_on"])
        payments = (PlannedPayment(**row) for row in self.payments.data if all(row.values()))
        return Terms(
            budget=self._build_budget(),
            reports=tuple(sorted(reports, key=lambda report: report.due_on)),
            payments=tuple(sorted(payments, key=astuple)),
            terms=self.terms.data or "",
            owner_signatory=self.owner_signatory.data or "",
            our_signatory=self.our_signatory.data or "",
        )

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The form's input as keyword arguments for the service."""
        return {"terms": self.to_terms(), "version": self.version.data or 0}

    def _build_budget(self) -> ApplicationBudget:
        costs = [_parse_cost_row(row, self.years) for row in self.costs.data]
        return ApplicationBudget(
            periods=tuple(str(year) for year in self.years),
            costs=tuple(row for row in costs if row.text or row.amounts),
            applied=dict(self.granted),
        )

    def validate(self, extra_validators: Any = None) -> bool:
        """Require both date and amount in a payment row; a half-filled one would be lost."""
        is_valid = bool(super().validate(extra_validators))
        for row in self.payments:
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
    terms: Terms, granted: Mapping[int, int], version: int, categories: Mapping[str, str], *, agreement_id: int
) -> AgreementForm:
    """Build the agreement form, with an amount field per granted year in each cost row."""
    years = sorted(granted)
    used_categories = {cost.category: get_category_label(cost.category) for cost in terms.budget.costs}
    row_fields: dict[str, Any] = {
        "category": SelectField("Kostnadsslag", [Optional()], choices={**categories, **used_categories}),
        "text": forms.TextField("Kostnad"),
        **{f"ore_{year}": forms.MoneyField(str(year)) for year in years},
    }
    row_form_class = type("CostRow", (Plain,), row_fields)
    costs: FieldList[Any] = FieldList(FormField(row_form_class), "Budget")
    extra_fields = {"costs": costs, "years": tuple(years), "granted": granted}
    form = AgreementForm.with_fields(
        extra_fields, data={**_build_form_data(terms), "version": version}, owner_id=agreement_id
    )
    if not form.is_submitted():
        for name in ("costs", "reports", "payments"):
            form[name].append_entry()  # An empty row after the filled ones.
    _hide_optional_marks(form)
    return form


def _hide_optional_marks(form: AgreementForm) -> None:
    """Hide "(valfritt)" on the fields that are required before the agreement is offered."""
    rows = [*form.reports, *form.payments]
    for field in (form.owner_signatory, form.our_signatory, *(row.form.due_on for row in rows)):
        field.flags.optional = False


def _build_form_data(terms: Terms) -> dict[str, Any]:
    costs = [asdict(cost) | {f"ore_{year}": ore for year, ore in cost.amounts.items()} for cost in terms.budget.costs]
    return asdict(terms) | {"costs": costs}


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
