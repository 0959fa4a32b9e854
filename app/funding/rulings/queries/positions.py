"""The preparatory group's position that a proposal is compared with."""

from sqlalchemy import select
from sqlalchemy.orm import Session, joinedload

from app.funding.applications.models import Preparation
from app.funding.rulings.domain.positions import Position


def find_position(session: Session, application_id: int) -> Position | None:
    """Return the position of the latest round of preparation, which the board's papers print."""
    latest = session.scalar(
        select(Preparation)
        .filter_by(application_id=application_id)
        .options(joinedload(Preparation.body))
        .order_by(Preparation.id.desc())
        .limit(1)
    )
    return get_position(latest)


def get_position(latest: Preparation | None) -> Position | None:
    if latest is None or latest.position is None:
        return None
    return Position(latest.group, latest.position, latest.position_ore, latest.position_text)
