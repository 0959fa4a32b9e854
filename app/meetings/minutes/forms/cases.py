"""The form that gives a § its case."""

from wtforms import SelectField
from wtforms.widgets import HiddenInput

from app.kernel.http import forms
from app.kernel.http.widgets import LongSelect


class ParagraphCaseForm(forms.Form):
    paragraph = forms.WholeNumberField("Paragraf", widget=HiddenInput())
    case_id = SelectField(
        "Ärende i diariet",
        widget=LongSelect(),
        coerce=forms.coerce_id,
        description="Beslutet registreras i ärendet när protokollet är justerat. En ansökan ger fält för beslutet.",
    )
