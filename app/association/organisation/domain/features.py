"""What the features are called, and which combinations work. Pure."""

from collections.abc import Iterable
from collections.abc import Set as AbstractSet

from app.kernel.core.errors import DomainError
from app.kernel.core.features import REQUIRES, Feature
from app.kernel.text.swedish import join_words

LABELS = {
    Feature.MEETINGS: "Möten",
    Feature.APPLICATIONS: "Ansökningar och insatser",
    Feature.MONEY: "Budget och bokföring",
    Feature.YEAR: "Verksamhetsår",
    Feature.SURVEYS: "Enkäter och indikatorer",
}
DESCRIPTIONS = {
    Feature.MEETINGS: "Kallelse, protokoll, justering och anslag.",
    Feature.APPLICATIONS: ("Utlysning, beredning, beslut, rapporter och utbetalningar. Kräver Möten."),
    Feature.MONEY: "Medlemsbidrag, budget, ram för insatser, egna projekt och uppföljning mot bokföringen.",
    Feature.YEAR: "Sammanträdesplan, årsredovisning och mål. Kräver Möten samt Budget och bokföring.",
    Feature.SURVEYS: "De nationella frågorna tillhör NNS och får användas med dess medgivande. Kräver Verksamhetsår.",
}

SENTENCES = {
    "association.no_feature": "Välj minst en del.",
    "association.feature_required": (
        "Delen {feature} kräver {required}. Välj också {required}, eller välj bort {feature}."
    ),
}


def list_labels(features: Iterable[Feature]) -> list[str]:
    chosen = set(features)
    return [label for feature, label in LABELS.items() if feature in chosen]


def check_features(features: AbstractSet[Feature]) -> None:
    """Refuse an empty choice, and a feature without those that it requires."""
    if not features:
        raise DomainError("association.no_feature", field="features")
    for feature, required in REQUIRES.items():
        if feature in features and (missing := set(required) - set(features)):
            raise DomainError(
                "association.feature_required",
                field="features",
                feature=f"”{LABELS[feature]}”",
                required=join_words([f"”{label}”" for label in list_labels(missing)]),
            )
