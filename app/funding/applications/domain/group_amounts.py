"""What a group would give an application in each year, and the position that follows from it (rule PREP). Pure."""

from collections.abc import Mapping
from dataclasses import dataclass, field

from app.funding.applications.domain.states import Stance
from app.kernel.core.errors import DomainError
from app.kernel.core.money import format_kronor


@dataclass(frozen=True, slots=True)
class Share:
    """What was entered for one application at the group's meeting.

    ``years`` is öre by year; a year that was left blank is missing. ``chosen`` is a stance that
    amounts cannot express, and it overrides them.
    """

    years: Mapping[int, int] = field(default_factory=dict)
    chosen: Stance | None = None


def get_year_field_name(year: int) -> str:
    return f"ore_{year}"


def validate_share(share: Share, applied: Mapping[int, int]) -> None:
    """Refuse an amount below zero or above what is applied for in its year (rule PART)."""
    for year, ore in share.years.items():
        if ore < 0:
            raise DomainError("grant.negative", field=get_year_field_name(year))
        if ore > (limit := applied.get(year, 0)):
            raise DomainError(
                "group.above_applied", field=get_year_field_name(year), year=year, applied=format_kronor(limit)
            )


def derive_position(share: Share, applied: Mapping[int, int]) -> tuple[Stance | None, int | None]:
    """Return the stance, and the öre of a partial grant. Once any year has an amount, a blank year gets nothing."""
    total = sum(share.years.values())
    if share.chosen or not share.years:
        return share.chosen, None
    if total == 0:
        return Stance.REJECT, None
    return (Stance.GRANT, None) if total >= sum(applied.values()) else (Stance.GRANT_IN_PART, total)


def express_position(stance: Stance | None, ore: int | None, applied: Mapping[int, int], *, divisible: bool) -> Share:
    """Return the share that stands for a position which was stored without one.

    The total of a partial grant over several years is never divided by guessing: its share is empty.
    """
    if stance is Stance.GRANT_IN_PART:
        return Share(dict.fromkeys(applied, ore or 0) if divisible and len(applied) == 1 else {})
    if divisible and stance is Stance.GRANT:
        return Share(dict(applied))
    if divisible and stance is Stance.REJECT:
        return Share(dict.fromkeys(applied, 0))
    return Share(chosen=stance)
