"""Turning features on and off, and dismissing the first steps."""

from collections.abc import Set as AbstractSet

from sqlalchemy.orm import Session

from app.association.organisation import queries
from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.domain.features import check_features, list_labels
from app.association.organisation.services.members import add_body
from app.kernel.core.actor import Actor
from app.kernel.core.features import Feature
from app.kernel.database import audit_log

_record_audit = audit_log.Recorder("association")


def choose_features(
    session: Session, *, actor: Actor | None, features: AbstractSet[Feature], group_name: str = ""
) -> None:
    """Show these features and hide the others. ``group_name`` adds a group for applications.

    Raises:
        DomainError: no feature, one without those that it requires, or a name that is taken.
    """
    check_features(features)
    association = queries.get_association(session)
    before, hidden = queries.get_hidden_features(session), set(Feature) - set(features)
    association.hidden_features = sorted(feature.value for feature in hidden)
    for verb, changed in (("slog på", before - hidden), ("stängde av", hidden - before)):
        for label in list_labels(changed):
            _record_audit(session, actor, association, "features", f"{verb} delen {label}")
    if group_name and Feature.APPLICATIONS in features:
        add_body(session, actor=actor, name=group_name, kind=BodyKind.PREPARATORY)


def dismiss_first_steps(session: Session, *, actor: Actor) -> None:
    """Take the first steps off the overview, for the whole office."""
    association = queries.get_association(session)
    if association.shows_first_steps:
        association.shows_first_steps = False
        _record_audit(session, actor, association, "first_steps", "dolde listan Så kommer ni igång")
