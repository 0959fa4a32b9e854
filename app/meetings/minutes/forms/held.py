"""The form for a meeting that has already been held."""

from app.kernel.http import forms
from app.meetings.agenda.forms import outside_method_field


class HeldForm(forms.Form):
    """When it was opened and closed, and how it was summoned."""

    opened_at = forms.TimeField("Öppnades", "Fyll i när sammanträdet öppnades.")
    closed_at = forms.TimeField("Avslutades", "Fyll i när sammanträdet avslutades.")
    sent_on = forms.DateField(
        "Datum för utskicket", description="Lämnas det tomt registreras ingen kallelse."
    )
    method = outside_method_field()
