"""The form that asks which features the association uses, in the set-up and later."""

from app.association.organisation.domain.features import DESCRIPTIONS, LABELS
from app.kernel.core.features import Feature
from app.kernel.http.fields import MultiCheckboxField
from app.kernel.http.forms import Form, TextField


class FeaturesForm(Form):
    """The features, and the group that prepares applications."""

    descriptions = DESCRIPTIONS

    features = MultiCheckboxField(
        "Vad vill ni använda Klubba till?", choices={feature.value: label for feature, label in LABELS.items()}
    )
    group_name = TextField(
        "Vad heter gruppen som bereder ansökningar?",
        limit=100,
        description="Till exempel Utvecklingsgruppen eller Lokala samverkansgruppen (LSG). "
        "Gruppen skapas bara om ni väljer Ansökningar och insatser.",
    )

    def to_features(self) -> set[Feature]:
        return {Feature(value) for value in self.features.data or ()}
