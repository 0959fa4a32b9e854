"""The period and the body to list."""

from wtforms import SelectField

from app.kernel.http import forms


class PeriodForm(forms.Form):
    first = forms.DateField("Från och med", "Ange periodens första dag.")
    last = forms.DateField("Till och med", "Ange periodens sista dag.")
    body_id = SelectField("Organ", coerce=forms.coerce_id, default=0)

    def validate_last(self, field: forms.DateField) -> None:
        if self.first.data and field.data and field.data < self.first.data:
            raise forms.ValidationError("Perioden kan inte sluta innan den börjar.")
