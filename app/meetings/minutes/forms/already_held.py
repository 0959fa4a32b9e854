"""The form for a meeting that has already been held."""

from wtforms import BooleanField, RadioField

from app.kernel.http import forms
from app.meetings.agenda.domain.summons.sent_elsewhere import METHOD_CHOICES, OutsideMethod


class HeldForm(forms.Form):
    """When it was opened and closed, and how it was summoned."""

    opened_at = forms.TimeField("Öppnades", "Fyll i när sammanträdet öppnades.")
    closed_at = forms.TimeField("Avslutades", "Fyll i när sammanträdet avslutades.")
    is_remote = BooleanField("Alla deltar på distans")
    sent_on = forms.DateField("Datum för utskicket", description="Lämnas det tomt registreras ingen kallelse.")
    method = RadioField("Leveranssätt", choices=METHOD_CHOICES, coerce=OutsideMethod, default=OutsideMethod.EMAIL)
