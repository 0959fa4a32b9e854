"""The form that confirms an approver."""

from wtforms import BooleanField
from wtforms.validators import InputRequired

from app.kernel.http.forms import ReauthForm, VersionForm


class ConfirmationForm(ReauthForm, VersionForm):
    checked = BooleanField(
        "Jag har talat med personen, som själv har valt lösenordet för den här adressen",
        [InputRequired("Tala med personen och kryssa i att det är gjort.")],
    )
