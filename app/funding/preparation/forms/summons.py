"""Forms for a preparatory group's summons (kallelse) and meeting notes."""

from collections.abc import Sequence
from typing import Self

from flask import request
from wtforms import BooleanField

from app.funding.applications.models import GroupMeeting
from app.funding.preparation.models import GroupPoint
from app.kernel.http import forms
from app.kernel.http.forms import Form, TellField


class OccasionFields(forms.Form):
    starts_at = forms.TimeField("Börjar")
    ends_at = forms.TimeField("Slutar")
    place = forms.TextField("Plats")
    digital_link = forms.TextField("Länk till mötet", limit=1000, description="Till exempel i Teams.")


class PlanForm(OccasionFields, forms.EditForm):
    """The time, the place and the heading of each point (an item on the group's agenda)."""

    @classmethod
    def for_meeting(cls, meeting: GroupMeeting, points: Sequence[GroupPoint]) -> Self:
        fields = {
            f"heading{point.id}": forms.TextField(f"Punkt {point.position}", "Skriv en rubrik, eller ta bort punkten.")
            for point in points
        }
        stored = {f"heading{point.id}": point.heading for point in points}
        form = cls.with_fields(fields, obj=meeting, data=stored)
        # The times may be empty in a draft, but the summons needs them, so they are not labelled as optional.
        form.starts_at.flags.optional = form.ends_at.flags.optional = False
        # A colleague may have added a point since the page was shown. Its heading is then not posted, nor required.
        for name in stored.keys() - request.form.keys():
            form[name].validators = ()
        return form


class AdditionsForm(forms.Form):
    """New points, files and guests, submitted with ``PlanForm``. They cannot conflict with a colleague's changes."""

    new_points = forms.LongTextField("Nya punkter", plain="list", limit=5000, description="En punkt på varje rad.")
    guest_name = forms.TextField("Gästens namn")
    guest_email = forms.EmailField("Gästens e-postadress")
    release_reason = forms.ApprovalReasonField()

    @classmethod
    def for_points(cls, points: Sequence[GroupPoint]) -> Self:
        fields = {f"files{point.id}": forms.UploadsField(f"Bilagor till punkt {point.position}") for point in points}
        return cls.with_fields(fields, meta={"csrf": False})  # ``PlanForm`` checks the token

    def validate_new_points(self, field: forms.LongTextField) -> None:
        limit = forms.TextField.default_limit
        if any(len(line) > limit for line in (field.data or "").splitlines()):
            raise forms.ValidationError(f"Skriv högst {limit} tecken på varje rad.")

    def validate_guest_name(self, field: forms.TextField) -> None:
        if field.data and not self.guest_email.data:
            raise forms.ValidationError("Fyll också i gästens e-postadress.")


class NotesForm(forms.ConfirmForm):
    marks_duty = BooleanField("Registrera årets samråd om budgeten som gjort, med anteckningarna som hänvisning")


class CancelForm(Form):
    tell = TellField()
