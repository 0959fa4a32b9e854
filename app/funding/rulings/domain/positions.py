"""A preparatory group's position, to draft a proposal from and compare it with. Pure."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace

from app.funding.applications.domain.opinions import describe_position
from app.funding.applications.domain.states import DecisionKind, Stance
from app.funding.rulings.domain.ruling import GRANTING, AppliedLine, Cell, Ruling, get_full_amounts, normalise_ruling
from app.kernel.text.rich.stored_text import spell_out_links

_KINDS = {
    Stance.GRANT: DecisionKind.GRANT,
    Stance.GRANT_IN_PART: DecisionKind.GRANT_IN_PART,
    Stance.REJECT: DecisionKind.REJECT,
    Stance.REFER_BACK: DecisionKind.REFER_BACK,
}


@dataclass(frozen=True, slots=True)
class Position:
    """A group's position, as it bears on the application today; only a partial grant has amounts."""

    group: str
    stance: Stance
    ore: int | None = None
    reasons: str = ""
    years: Mapping[int, int] = field(default_factory=dict)
    # Only after a completion: what the group said of the earlier version, and that version's lines if it got all.
    earlier_sentence: str = ""
    supported_lines: Sequence[AppliedLine] = ()

    @property
    def sentence(self) -> str:
        return self.earlier_sentence or describe_position(self.group, self.stance, self.ore)

    def differs_from(self, ruling: Ruling) -> bool:
        """Return whether a ruling has another verdict or total than this position."""
        return ruling.kind is not _KINDS[self.stance] or self.ore not in {None, ruling.total}


def draft_proposal(position: Position | None, lines: Sequence[AppliedLine]) -> Ruling:
    """Draft a ruling from a group's position; a full grant if there is none.

    A partial grant has no amounts if a person must choose which costs to cut.
    """
    applied = get_full_amounts(lines)
    if position is None or position.stance is Stance.GRANT:
        return Ruling(DecisionKind.GRANT, applied)
    if position.stance is Stance.REFER_BACK:
        reasons = " ".join(spell_out_links(position.reasons).split())
        purpose = f"för ny beredning, med följande motivering: {reasons}" if reasons else ""
        return Ruling(DecisionKind.REFER_BACK, refer_to=purpose)
    amounts: dict[Cell, int] = {}
    if position.ore and len(applied) == 1:
        amounts = dict.fromkeys(applied, position.ore)
    elif position.ore:
        amounts = _place_earlier_lines(position.supported_lines, lines) or place_years(position.years, applied)
    return Ruling(_KINDS[position.stance], amounts, reasons=position.reasons)


def _place_earlier_lines(supported: Sequence[AppliedLine], lines: Sequence[AppliedLine]) -> dict[Cell, int]:
    """Return an earlier version's amounts in today's cells; empty unless each of them still fits its cost."""
    lines_by_text = {line.text: line for line in lines}
    amounts = {}
    for earlier in supported:
        line = lines_by_text.pop(earlier.text, None)
        for year, ore in earlier.years.items():
            if line is None or ore > line.years.get(year, 0):
                return {}
            amounts[year, line.position] = ore
    return amounts


def place_years(years: Mapping[int, int], applied: Mapping[Cell, int]) -> dict[Cell, int]:
    """Return each year's amount in its cells; empty if any year can be divided in more than one way."""
    amounts: dict[Cell, int] = {}
    for year, ore in years.items():
        cells = {cell: asked for cell, asked in applied.items() if cell[0] == year}
        asked_ore = sum(cells.values())
        if ore == asked_ore:
            amounts.update(cells)
        elif ore == 0 or (len(cells) == 1 and ore < asked_ore):
            amounts.update(dict.fromkeys(cells, ore))
        else:
            return {}
    return amounts


def needs_division(draft: Ruling) -> bool:
    return draft.kind is DecisionKind.GRANT_IN_PART and not draft.amounts


def follow_position(
    own: Ruling, before: Position | None, after: Position | None, lines: tuple[AppliedLine, ...]
) -> tuple[Ruling, bool]:
    """Return a proposal after the position has changed, and whether the office must check it.

    The outcome, the amounts and the reasons each follow, unless the office has edited them. It must check an edited
    part whose source has changed, and amounts that only a person can divide between costs.
    """
    if before is None or after is None:
        return own, after is None or after.differs_from(own)
    old, new = (normalise_ruling(draft_proposal(position, lines), lines) for position in (before, after))
    is_unedited = (own.kind, own.amounts) == (old.kind, old.amounts)
    can_follow = is_unedited and not needs_division(new)
    has_new_outcome = (old.kind, old.amounts, before.ore) != (new.kind, new.amounts, after.ore)
    must_check = has_new_outcome and not can_follow and (own.kind, own.amounts) != (new.kind, new.amounts)

    followed = own
    if can_follow or (own.kind is old.kind and new.kind not in GRANTING):
        followed = replace(own, kind=new.kind, amounts=new.amounts)
    reworded = replace(followed, reasons=new.reasons, refer_to=new.refer_to)
    # The reasons for one outcome are no reasons for another.
    if _list_reason_words(own) == _list_reason_words(old) and new.kind in {followed.kind, old.kind}:
        return reworded, must_check
    has_other_reasons = normalise_ruling(reworded, lines) != normalise_ruling(followed, lines)
    return followed, must_check or (has_other_reasons and _list_reason_words(old) != _list_reason_words(new))


def _list_reason_words(ruling: Ruling) -> list[str]:
    return f"{ruling.reasons} {ruling.refer_to}".split()
