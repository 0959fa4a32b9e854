"""The form that states the ruling of a § that was signed without one."""

from app.kernel.http import forms
from app.meetings.minutes.forms.rulings import RulingFields


class StateRulingForm(forms.Form):
    """Gets its fields from ``RulingFields``."""

    ruling: RulingFields
