"""What the cost of initiatives is made of: the two directions, and the part that has participants. Pure."""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, replace

from app.finance.books.domain.lines import FRAME_LINES, INDIVIDUAL, STRUCTURAL
from app.finance.books.domain.outcome import BookOutcome, format_whole_kronor
from app.finance.statements.domain.cash_flow import Books, format_period_heading
from app.finance.statements.domain.tables import Column, Item, MissingInput, build_amounts_table, total_item
from app.funding.figures.domain.exhibits import Table
from app.funding.figures.domain.prose import Caveat, ProseField
from app.funding.figures.domain.small_groups import compute_percent
from app.funding.ledger.domain.activities import UNALLOCATED, Activity
from app.kernel.core.money import NBSP, sum_by_key

# The rows "individual" and "structural" have the labels of the note on costs, and so must have its amounts.
_ITEMS = (
    Item(INDIVIDUAL, "Individinriktade insatser"),
    Item(f"{INDIVIDUAL}_out", "Avgår: den del som är strukturövergripande", rare=True),
    Item(f"{INDIVIDUAL}_in", "Tillkommer: individinriktat på andra rader", rare=True),
    total_item(f"{INDIVIDUAL}_total", "Summa individinriktat"),
    Item(STRUCTURAL, "Strukturövergripande insatser"),
    Item(f"{STRUCTURAL}_out", "Avgår: den del som är individinriktad", rare=True),
    Item(f"{STRUCTURAL}_in", "Tillkommer: strukturövergripande på andra rader", rare=True),
    total_item(f"{STRUCTURAL}_total", "Summa strukturövergripande"),
    Item("unknown", "Inte fördelat på inriktning", rare=True),
    total_item("total", "Summa insatser"),
)
_ADJUSTMENT_KEYS = tuple(f"{line}_{way}" for line in FRAME_LINES for way in ("out", "in"))
_SUBTOTAL_KEYS = tuple(f"{line}_total" for line in FRAME_LINES)
_ADJUSTMENT_REMARK = (
    "Noten om verksamhetens kostnader följer kontona. Summorna här följer varje insats inriktning, "
    "och omfattar också löner, hyror och andra kostnader som i noten står på andra rader."
)
_ALL_COSTS, _WITH_PARTICIPANTS = "kostnader.insatser", "kostnader.insatser_med_deltagare"


def _list_costs(booked: BookOutcome) -> list[tuple[Activity, str, int]]:
    """List what is booked on initiatives as (activity, line, öre)."""
    entries = booked.entries
    return [
        (entry.activity, entry.line, entry.ore) for entry in entries if entry.activity and entry.activity.is_initiative
    ]


def _find_direction(activity: Activity, line: str) -> str:
    """Return an initiative's direction, whatever the kind of cost; without one, the account's."""
    if activity.is_named:
        return activity.direction.value
    return line if line in FRAME_LINES else "unknown"


def _iter_row_amounts(booked: BookOutcome) -> Iterator[tuple[str, int]]:
    """Yield (row key, öre), leading from the line that a cost is booked on to its initiative's direction."""
    for activity, line, ore in _list_costs(booked):
        direction = _find_direction(activity, line)
        yield "total", ore
        if direction == "unknown":
            yield direction, ore
            continue
        yield f"{direction}_total", ore
        if line in FRAME_LINES:
            yield line, ore
        if line != direction:
            yield f"{direction}_in", ore
            if line in FRAME_LINES:
                yield f"{line}_out", -ore


def _build_column(booked: BookOutcome) -> Column:
    ore = sum_by_key(_iter_row_amounts(booked))
    return Column(f"Utfall {format_period_heading(booked)}", {item.key: ore[item.key] for item in _ITEMS})


def build_table(books: Books) -> Table | None:
    """Build the split between individual and structural work, starting from the note's two rows."""
    if not _list_costs(books.now):
        return None
    columns = [_build_column(booked) for booked in (books.now, books.before) if booked]
    is_adjusted = any(column.ore[key] for column in columns for key in _ADJUSTMENT_KEYS)
    items = [item for item in _ITEMS if is_adjusted or item.key not in _SUBTOTAL_KEYS]
    remark = _ADJUSTMENT_REMARK if is_adjusted else ""
    return build_amounts_table("directions", "Kostnad per inriktning", items, columns, remark)


@dataclass(frozen=True, slots=True)
class ParticipantCost:
    """The öre booked on the initiatives that have reported participants, and on all."""

    part: int
    whole: int

    @property
    def sentence(self) -> str:
        """What the annex says when the participants do not belong to the whole cost."""
        if not 0 < self.part < self.whole:
            return ""
        share = min(99, compute_percent(self.part, self.whole))
        words = f"{share}{NBSP}%" if share else f"mindre än 1{NBSP}%"
        return f"Deltagarna hör till insatser som står för {words} av kostnaden för insatser."


def find_participant_cost(booked: BookOutcome, with_participants: Collection[Activity]) -> ParticipantCost | None:
    """Return the cost behind the participants; None if there are none, or the books do not tell."""
    ore = sum_by_key((activity, ore) for activity, _, ore in _list_costs(booked))
    if not with_participants or (ore[UNALLOCATED] and not all(ore[activity] for activity in with_participants)):
        return None
    return ParticipantCost(sum(ore[activity] for activity in with_participants), ore.total())


def build_fields(fields: Mapping[str, ProseField], cost: ParticipantCost | None) -> Iterator[ProseField]:
    """Yield the field for the participants' cost, and a caveat on the whole cost where they differ."""
    description = "Kostnaderna för de insatser som har redovisat deltagare"
    yield ProseField(_WITH_PARTICIPANTS, description, format_whole_kronor(cost.part) if cost else None)
    if cost and cost.part != cost.whole and _ALL_COSTS in fields:
        text = (
            f"{{{{{_ALL_COSTS}}}}} gäller också insatser som inte har redovisat deltagare. "
            f"Ange vad deltagarnas insatser har kostat med {{{{{_WITH_PARTICIPANTS}}}}}."
        )
        yield replace(fields[_ALL_COSTS], caveat=Caveat(text, beside="deltagare", unless=_WITH_PARTICIPANTS))


def list_undescribed(booked: BookOutcome, undescribed: Mapping[Activity, int]) -> Iterator[MissingInput]:
    """Yield the own projects that have costs and no description; ``undescribed`` has their initiatives' ids."""
    ore = sum_by_key((activity, ore) for activity, _, ore in _list_costs(booked))
    for activity, initiative_id in undescribed.items():
        if ore[activity]:
            text = f"Det egna projektet {activity.name} är inte beskrivet, så det saknar sida, deltagare och mål."
            yield MissingInput(text, f"/insatser/{initiative_id}", stops=False)
