"""Forms of masking and publishing."""

from collections.abc import Mapping
from typing import Any, Self

from wtforms import HiddenField, RadioField, SelectField

from app.association.register.domain.records import PROVISION_HELP
from app.decisions.public_minutes.domain.findings import BY_HAND, KIND_WORDS, Kind, SecrecyFinding
from app.decisions.public_minutes.domain.public_text import FIELD_WORDS
from app.kernel.http.forms import DateField, Form, LongTextField, TextField, VersionField

FRONT = "front"
_LIMIT = 1000


class VerdictForm(Form):
    """What is decided about one finding; two buttons say which."""

    provision = TextField("Bestämmelse", limit=200, description=f"Visas där texten är maskad. {PROVISION_HELP}")
    reason = LongTextField("Skäl för att inte maska uppgiften", plain="reason", limit=_LIMIT)

    @classmethod
    def about(cls, finding: SecrecyFinding, mark: str, *, sent: bool) -> Self:
        """Return the form of a finding, as it was sent or with what the register says."""
        form = cls(prefix=f"f{mark}-") if sent else cls(formdata=None, prefix=f"f{mark}-")
        # Each button needs its own field, and none both: neither is called optional.
        for field in (form.provision, form.reason):
            field.flags.optional = False
        if finding.kind is Kind.CONFIDENTIALITY:
            form.reason.label.text = "Sekretessprövning"
            if not sent:
                form.provision.data = finding.provision
        return form


class ManualMaskForm(Form):
    """A passage that a person masks: which §, which part of it, the exact words."""

    place = SelectField("Paragraf")
    part = SelectField("Del av paragrafen", choices={"": "Alla delar", **FIELD_WORDS})
    text = TextField(
        "Text som ska maskas",
        "Skriv den text som ska maskas.",
        limit=_LIMIT,
        description="Exakt som den står i protokollet. Den maskas överallt på det stället.",
    )
    kind = RadioField(
        "Typ av uppgift",
        choices={str(kind): KIND_WORDS[kind].capitalize() for kind in BY_HAND},
        coerce=Kind,
        default=BY_HAND[0],
    )
    provision = TextField("Bestämmelse", limit=200, description=f"Behövs för sekretess. {PROVISION_HELP}")
    reason = TextField("Skäl", limit=_LIMIT, description="Syns bara här och i loggen.")

    def offer(self, data: Mapping[str, Any]) -> None:
        """Fill the choice of §§."""
        rows = {
            str(index): f"{paragraph['nummer']} {paragraph['rubrik']}"
            for index, paragraph in enumerate(data["paragrafer"])
        }
        self.place.choices = {FRONT: "Första sidan"} | rows

    @property
    def service_kwargs(self) -> dict[str, Any]:
        """Return what is filled in, with the index of the §; None for the front page."""
        return super().service_kwargs | {"place": None if self.place.data == FRONT else int(self.place.data)}


class PublishForm(Form):
    """What was previewed, and until when it is published."""

    sha256 = HiddenField()
    withdrawals = VersionField()  # versions that were off the web when the preview was opened
    unpublish_on = DateField(
        "Avpubliceras automatiskt",
        description="Första dagen då protokollet inte längre visas. Lämna tomt för tills vidare.",
    )


class UnpublishForm(Form):
    """The reason for unpublishing the minutes."""

    reason = LongTextField(
        "Skäl",
        "Skriv varför protokollet avpubliceras.",
        plain="reason",
        limit=_LIMIT,
        description="Skälet står i loggen och visas inte för allmänheten.",
    )
