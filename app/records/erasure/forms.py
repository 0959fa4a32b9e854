"""The form that states the ground for an erasure and confirms it."""

from wtforms import RadioField
from wtforms.validators import InputRequired

from app.kernel.http.forms import ReauthForm, TextField
from app.records.erasure.domain import GROUND_LABELS, Ground, GroundKind


class ErasureForm(ReauthForm):
    kind = RadioField(
        "Grund för gallringen",
        [InputRequired("Välj grunden för gallringen.")],
        choices={str(kind): label for kind, label in GROUND_LABELS.items()},
    )
    reference = TextField(
        "Rad i planen, beslut eller skäl",
        "Ange raden i planen, beslutet eller skälet.",
        description="Till exempel ”styrelsen 2026-03-23, § 12”. Texten sparas för alltid: "
        "skriv inga namn och inget ur det som gallras.",
    )

    def to_ground(self) -> Ground:
        return Ground(GroundKind(self.kind.data), self.reference.data or "")
