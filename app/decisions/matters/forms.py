"""The forms that state the ruling of a signed §, close findings about one, release a recusal, and record an appeal."""

from typing import Any

from wtforms import HiddenField, RadioField, SelectField
from wtforms.validators import InputRequired

from app.decisions.matters.domain import OUTCOME_LABELS, AppealCourse, AppealOutcome
from app.kernel.http import forms
from app.meetings.minutes.forms.rulings import RulingFields


class StateRulingForm(forms.Form):
    """Gets its fields from ``RulingFields``."""

    ruling: RulingFields


class CloseFindingsForm(forms.Form):
    shown = HiddenField()  # the keys of the findings that were read
    note = forms.LongTextField(
        "Anteckning",
        plain="reason",
        limit=2000,
        required="Skriv vad du har kontrollerat, och vad som har gjorts.",
        description="Vad du har kontrollerat, och vad som har gjorts. Anteckningen står i loggen.",
    )


_CEASED = "ceased"


class ReleaseForm(forms.Form):
    person_id = RadioField("Person", [InputRequired("Välj vem det gäller.")], coerce=forms.coerce_id)
    cause = RadioField(
        "Orsak",
        [InputRequired("Välj varför jävet inte gäller.")],
        choices={"mistake": "Jävet antecknades av misstag", _CEASED: "Jävet har upphört"},
    )
    ceased_on = forms.DateField("Upphörde den", description="Behövs om jävet har upphört.")
    reason = forms.LongTextField("Skäl", "Skriv varför jävet inte gäller.", plain="reason", limit=1000)

    def validate_cause(self, field: Any) -> None:
        if field.data == _CEASED and self.ceased_on.data is None:
            raise forms.ValidationError("Ange också vilken dag jävet upphörde.")

    @property
    def service_kwargs(self) -> dict[str, Any]:
        ceased_on = self.ceased_on.data if self.cause.data == _CEASED else None
        return {"person_id": self.person_id.data, "ceased_on": ceased_on, "reason": self.reason.data}


class _AppealFields(forms.Form):
    appealed_on = forms.DateField("Överklagat den", "Ange när överklagandet kom in.")
    court_case = forms.TextField("Domstolens målnummer", limit=60, description="Till exempel 1234-27.")


class NewAppealForm(_AppealFields):
    decision = SelectField("Beslut", coerce=forms.coerce_id)

    def validate_decision(self, field: Any) -> None:
        if not field.data:
            raise forms.ValidationError("Välj vilket beslut som är överklagat.")


class AppealForm(_AppealFields, forms.ConfirmForm):
    stayed_on = forms.DateField(
        "Inhibition beslutad den", description="Om domstolen har förbjudit att beslutet verkställs."
    )
    stay_lifted_on = forms.DateField("Inhibitionen hävd den")
    outcome = forms.EnumRadioField(
        "Utgång", OUTCOME_LABELS, "Välj hur målet har slutat, eller att det inte är avgjort."
    )
    final_on = forms.DateField(
        "Domstolens avgörande fick laga kraft den", description="Lämna tomt så länge avgörandet kan överklagas."
    )
    remedied_on = forms.DateField(
        "Frågan om rättelse avslutad den",
        description="Om inget behöver rättas, eller om det är gjort. Utbetalningar väntar ändå på ett nytt beslut.",
    )

    @property
    def service_kwargs(self) -> dict[str, Any]:
        values = {**self.service_kwargs_except(), "court_case": self.court_case.data or ""}
        if self.outcome.data is not AppealOutcome.ANNULLED:
            values["remedied_on"] = None
        return {"course": AppealCourse(**values)}
