"""The forms that state the ruling of a signed §, close findings about one, and release a recusal."""

from typing import Any

from wtforms import HiddenField, RadioField
from wtforms.validators import InputRequired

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
