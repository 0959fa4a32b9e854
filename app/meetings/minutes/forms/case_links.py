"""The form that links a § of the minutes to the case in the register where its decision will be filed."""

from wtforms import SelectField
from wtforms.widgets import HiddenInput

from app.kernel.http import forms
from app.kernel.http.widgets import LongSelect


class ParagraphCaseForm(forms.Form):
    paragraph = forms.WholeNumberField("Paragraf", widget=HiddenInput())  # its id, since the § may be moved meanwhile
    case_id = SelectField(
        "Ärende i diariet",
        widget=LongSelect(),
        coerce=forms.coerce_id,
        description="Beslutet registreras i ärendet när protokollet är justerat. En ansökan ger fält för beslutet.",
    )
