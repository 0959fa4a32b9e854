"""The forms of a term and of a disposal."""

from wtforms.validators import InputRequired

from app.kernel.http.forms import (
    DateField,
    Form,
    MultiCheckboxField,
    ReauthForm,
    TextField,
    WholeNumberField,
    coerce_id,
)


class TermForm(Form):
    years = WholeNumberField("Gallringsfrist", [InputRequired("Ange fristen i hela år.")])
    decision = TextField(
        "Beslut",
        "Ange vilket beslut som fristen bygger på.",
        limit=120,
        description="Vem som beslutade, och var det står. Till exempel ”Styrelsen, § 12”.",
    )
    decided_on = DateField("Beslutsdatum", "Fyll i beslutsdatum.")


class DisposalForm(ReauthForm):
    item_ids = MultiCheckboxField("Handlingar som gallras", coerce=coerce_id, validate_choice=False)
