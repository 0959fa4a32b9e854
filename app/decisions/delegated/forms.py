"""The form of a decision outside a meeting."""

from collections.abc import Mapping
from typing import Any

from wtforms import SelectField
from wtforms.validators import InputRequired, Optional

from app.decisions.delegated.domain import KIND_WORDS, DecisionKind
from app.kernel.http import forms
from app.kernel.http.forms import (
    ClauseForm,
    DateField,
    EnumRadioField,
    PrintedTextField,
    RichTextField,
    TextField,
    ValidationError,
)
from app.kernel.http.widgets import LongSelect
from app.meetings.minutes.services.decision.rulings import FIELD_PREFIX


class DecisionForm(ClauseForm):
    """A decision on delegation, or the chair's urgent one."""

    kind = EnumRadioField("Typ av beslut", KIND_WORDS, "Välj typ av beslut.", default=DecisionKind.DELEGATED)
    decided_on = DateField("Beslutsdatum", "Fyll i vilken dag beslutet fattades.")
    decided_by_id = SelectField("Beslutsfattare", [InputRequired("Välj vem som har beslutat.")], coerce=forms.coerce_id)
    heading = TextField("Ärendemening", "Fyll i vad beslutet gäller.")
    ground = TextField(
        "Stöd för beslutet",
        description=(
            "Den delegation som beslutet bygger på, till exempel Delegationsordningen punkt 3.2. "
            "Också ett brådskande beslut kräver en delegation från styrelsen."
        ),
    )
    urgency = PrintedTextField(
        "Skäl till brådskan", plain="reason", limit=4000, description="Behövs i ett brådskande beslut."
    )
    background = RichTextField("Bakgrund")
    clauses = forms.clauses_field()
    case_id = SelectField("Ärende i diariet", [Optional()], coerce=forms.coerce_id, widget=LongSelect())

    def offer(self, deciders: Mapping[int, str], cases: dict[str, str]) -> None:
        """Set the choices of people and cases, and mark ground and urgency as not optional."""
        self.ground.flags.optional = False
        self.urgency.flags.optional = False
        self.decided_by_id.choices = {"0": "Välj en person"} | {str(key): label for key, label in deciders.items()}
        self.case_id.choices = cases

    def validate_decided_by_id(self, field: Any) -> None:
        """Ask for a person."""
        if not field.data:
            raise ValidationError("Välj vem som har beslutat.")

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """The submitted values as arguments for the service."""
        ruling_names = [field.name for field in self if field.name.startswith(FIELD_PREFIX)]
        return {**self.service_kwargs_except(*ruling_names), "clauses": self.clause_texts}
