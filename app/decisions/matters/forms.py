"""The forms that state the ruling of a signed §, and that close findings about one."""

from wtforms import HiddenField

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
