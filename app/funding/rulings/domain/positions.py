"""A preparatory group's position, to draft a proposal from and compare it with. Pure."""

from collections.abc import Sequence
from dataclasses import dataclass

from app.funding.applications.domain import DecisionKind, Stance
from app.funding.applications.domain.opinions import describe_position
from app.funding.rulings.domain import AppliedLine, Ruling, get_full_amounts

_KINDS = {
    Stance.GRANT: DecisionKind.GRANT,
    Stance.GRANT_IN_PART: DecisionKind.GRANT_IN_PART,
    Stance.REJECT: DecisionKind.REJECT,
    Stance.REFER_BACK: DecisionKind.REFER_BACK,
}


@dataclass(frozen=True, slots=True)
class Position:
    """A group's position; only a partial grant has an amount."""

    group: str
    stance: Stance
    ore: int | None = None
    reasons: str = ""

    @property
    def sentence(self) -> str:
        return describe_position(self.group, self.stance, self.ore)

    def differs_from(self, ruling: Ruling) -> bool:
        """Return whether a ruling has another verdict or total than this position."""
        return ruling.kind is not _KINDS[self.stance] or self.ore not in {None, ruling.total}


def draft_proposal(position: Position | None, lines: Sequence[AppliedLine]) -> Ruling:
    """Draft a ruling from a group's position; a full grant if there is none.

    A partial amount is never split over lines or years.
    """
    applied = get_full_amounts(lines)
    if position is None or position.stance is Stance.GRANT:
        return Ruling(DecisionKind.GRANT, applied)
    if position.stance is Stance.REFER_BACK:
        return Ruling(DecisionKind.REFER_BACK)
    amounts = dict.fromkeys(applied, position.ore) if position.ore and len(applied) == 1 else {}
    return Ruling(_KINDS[position.stance], amounts, reasons=position.reasons)
