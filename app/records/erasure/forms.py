"""The form that states the ground for an erasure and confirms it."""

from wtforms import HiddenField, RadioField
from wtforms.validators import InputRequired, ValidationError

from app.kernel.http.forms import Form, ReauthForm, TextField
from app.records.erasure.domain.grounds import GROUND_LABELS, Ground, GroundKind
from app.records.erasure.domain.passages import MAX_LENGTH, MIN_LENGTH, Passage


def _require_searchable(_form: Form, field: TextField) -> None:
    if not Passage(field.data or "").is_searchable:
        raise ValidationError(f"Skriv minst {MIN_LENGTH} bokstäver eller siffror.")


class FindForm(Form):
    text = TextField(
        "Text att söka efter",
        "Skriv texten som du söker efter.",
        limit=MAX_LENGTH,
        validators=[_require_searchable],
        description="Ett ord, ett personnummer eller en hel mening. Det är just den texten som kan gallras. "
        "Söktexten sparas inte.",
    )

    def to_passage(self) -> Passage:
        return Passage(self.text.data or "")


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


class BlankForm(ErasureForm):
    text = HiddenField()  # validated by FindForm
    place = HiddenField()  # the keys of the ticked choices
    shown = HiddenField()  # the hash of the hits that the page listed
