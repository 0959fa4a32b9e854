"""The preparatory group's position that a proposal is compared with."""

from dataclasses import replace

from sqlalchemy import select
from sqlalchemy.orm import Session, joinedload

from app.funding.applications.domain.budget import read_budget
from app.funding.applications.domain.form import BUDGET
from app.funding.applications.domain.states import Stance
from app.funding.applications.models import Preparation
from app.funding.rulings.domain.positions import Position
from app.funding.rulings.domain.ruling import build_applied_lines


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
    """Return a round's position. Support for an earlier version reaches no further than the amount supported then."""
    if latest is None or latest.position is None:
        return None
    position = Position(latest.group, latest.position, latest.position_ore, latest.position_text, latest.share.years)
    seen = latest.earlier_version
    if seen is None:
        return position
    position = replace(position, earlier_sentence=latest.sentence)
    if position.stance in {Stance.REJECT, Stance.REFER_BACK}:
        return position
    supported_ore = position.ore or max(seen.applied_ore, 0)
    if supported_ore >= latest.application.applied_ore:
        return replace(position, stance=Stance.GRANT, ore=None)
    if position.stance is Stance.GRANT_IN_PART:
        return position
    lines = () if seen.form.change else build_applied_lines(read_budget(latest.seen_answers.get(BUDGET)))
    # Reasons for supporting all of it are no reasons for refusing the rest.
    return replace(
        position,
        stance=Stance.GRANT_IN_PART,
        ore=supported_ore,
        reasons="",
        years=seen.applied_years,
        supported_lines=lines,
    )
