"""The table of a meeting's applications in its summons: what is asked, supported, proposed and left (rule FRAME)."""

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from sqlalchemy.orm import Session

from app.association.organisation.queries import get_hidden_features
from app.funding.applications.domain.states import STANCE_WORDS, DecisionKind, Stance
from app.funding.preparation import queries
from app.funding.rulings.domain.ruling import Ruling
from app.funding.rulings.queries import frame as frame_queries
from app.funding.rulings.queries.agenda import Placement, list_placements, read_placed_ruling
from app.funding.rulings.queries.positions import get_position
from app.kernel.core.features import Feature
from app.kernel.core.money import format_kronor
from app.meetings.agenda.queries import ItemRow

_ASKED, _PROPOSED = "Sökt", "Förslag"
_REFUSALS = {DecisionKind.REJECT: "Avslag", DecisionKind.REFER_BACK: "Återremiss", DecisionKind.TABLE: "Bordläggning"}

type _Cells = Mapping[str, int | str]  # by column: öre, or a word where nothing is granted


def build_round_table(session: Session, meeting_id: int, items: Sequence[ItemRow]) -> list[Any]:
    """Build the table and its explanation as running text, or nothing if the meeting decides on no open application.

    A confidential application is in no row and no sum, since its amount could be worked out from them (rule O3).
    """
    placements = list_placements(session, meeting_id)
    secret_ids = queries.filter_confidential_ids(session, [each.application.id for each in placements])
    open_items = {item.id: item for item in items if not (item.secrecy or any(annex.secrecy for annex in item.annexes))}
    shown = [each for each in placements if each.item.id in open_items and each.application.id not in secret_ids]
    if not shown:
        return []
    rulings = [read_placed_ruling(session, each) for each in shown]
    rows = {
        _name(each, open_items[each.item.id]): _build_cells(session, each, ruling)
        for each, ruling in zip(shown, rulings, strict=True)
    }
    groups = sorted({name for cells in rows.values() for name in cells} - {_ASKED, _PROPOSED})
    columns = [_ASKED, *groups, _PROPOSED]
    rows["Summa"] = {
        column: sum(ore for cells in rows.values() if isinstance(ore := cells.get(column), int)) for column in columns
    }
    lines = [["Ärende", *columns]]
    lines += [[label, *(_format(cells.get(column, "–")) for column in columns)] for label, cells in rows.items()]
    left_out_ids = [each.application.id for each in placements if each not in shown]
    years = _sum_years(session, rulings, left_out_ids)
    lines += [[label, *[""] * len(columns[1:]), _format(ore)] for label, ore in years.items()]
    sentences = ["Beloppen är i kronor."]
    if any(label.startswith("Kvar") for label in years):
        sentences.append("Ramen är också minskad med det som är beslutat, reserverat och föreslaget vid andra möten.")
    if left_out_ids:
        sentences.append("Ansökningar med sekretessmarkering ingår inte i något av beloppen.")
    table = {"stycke": "\n".join(map("\t".join, lines)), "tabell": {"rubrikrad": True}}
    return [table, {"stycke": " ".join(sentences)}]


def _name(placement: Placement, item: ItemRow) -> str:
    """Name an application only if its item's heading does."""
    name = placement.application.name
    return " ".join(f"{item.label}. {name if name in item.heading else item.heading}".split())


def _build_cells(session: Session, placement: Placement, ruling: Ruling) -> _Cells:
    """Return what is asked, each group's latest position, and what the agenda proposes."""
    application = placement.application
    cells: dict[str, int | str] = {_ASKED: application.applied_ore}
    for position in filter(None, map(get_position, reversed(queries.list_rounds(session, application.id)))):
        supported = application.applied_ore if position.stance is Stance.GRANT else position.ore
        cells[position.group] = STANCE_WORDS[position.stance] if supported is None else supported
    return cells | {_PROPOSED: _REFUSALS.get(ruling.kind, ruling.total)}


def _sum_years(session: Session, rulings: Sequence[Ruling], left_out_ids: Collection[int]) -> dict[str, int]:
    """Return the öre of the rows below the sum: the proposals by year, and what they leave of each year's frame."""
    proposed: Counter[int] = Counter()
    for ruling in rulings:
        proposed.update(ruling.by_year)
    rows = {f"Varav för {year}": proposed[year] for year in sorted(proposed) if len(proposed) > 1}
    if Feature.MONEY in get_hidden_features(session):
        return rows
    usage = frame_queries.map_agenda_usage(session)
    years = frame_queries.load_frame_years(session, extra_years=proposed)
    for row in [row for row in years if row.year in proposed] or years[:1]:
        if row.if_agenda is not None:
            left_out = sum(usage[application_id].get(row.year, 0) for application_id in left_out_ids)
            rows[f"Kvar av ramen för {row.year}"] = row.if_agenda + left_out
    return rows


def _format(cell: int | str) -> str:
    return format_kronor(cell, unit=False) if isinstance(cell, int) else cell
