"""The board's meeting of 2017-02-24 as plain data: thirteen items, eight annexes, its summons.

Facts (dates, amounts, organisations) follow the public summons of a real association; the
sentences are our own and the people invented (``seed_people``).
"""

from collections.abc import Mapping
from dataclasses import dataclass
from datetime import date, time
from types import MappingProxyType
from typing import Any

from sqlalchemy.orm import Session

from app.association.register.services import cases as register_cases
from app.devtools.seed_files import one_page_pdf, read_seed, to_dataclass
from app.kernel.core.actor import Actor
from app.meetings.agenda import services
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from tests.factories.seed_minutes import SeedAnnex

HELD_ON = date(2017, 2, 24)
SENT_ON = date(2017, 2, 16)
STARTS_AT = time(9)
ENDS_AT = time(15)
PLACE = "Förbundets kansli, Hörnellgatan 17, våning 3, Skellefteå"
DETAILS = "Kaffe från kl. 08.30. Anmäl förhinder till kansliet, så kallas en ersättare in."


@dataclass(frozen=True, slots=True)
class SeedItem:
    """One item; a ``fixed`` one is already on every new agenda under the same heading."""

    heading: str
    kind: ItemKind = ItemKind.DECISION
    background: str = ""
    clauses: tuple[str, ...] = ()
    presenter: str = ""
    papers: tuple[SeedAnnex, ...] = ()
    case: str = ""  # heading of the case that the item points at
    counterpart: str = ""
    fixed: bool = False


ITEMS = tuple(to_dataclass(SeedItem, seed_table) for seed_table in read_seed("summons")["items"])


def plan_meeting(
    session: Session,
    *,
    actor: Actor | None,
    body_id: int,
    convener_id: int | None = None,
    held_on: date = HELD_ON,
    cases: Mapping[str, int] = MappingProxyType({}),
) -> Meeting:
    """Create the meeting with its agenda and annexes, opening any missing cases.

    Nothing is sent. ``cases`` holds the ids of existing cases, by heading.
    """
    meeting = services.create_meeting(
        session,
        actor=actor,
        body_id=body_id,
        held_on=held_on,
        starts_at=STARTS_AT,
        ends_at=ENDS_AT,
        place=PLACE,
        details=DETAILS,
        convener_id=convener_id,
    )
    meeting_args: dict[str, Any] = {"session": session, "actor": actor, "meeting": meeting}
    for item in (seed_item for seed_item in ITEMS if not seed_item.fixed):
        case_id = cases.get(item.case)
        if item.case and case_id is None:
            case = register_cases.open_case(session, actor=actor, heading=item.case, counterpart=item.counterpart)
            case_id = case.id
        agenda.add_item(**meeting_args, **_get_item_fields(item), case_id=case_id)
    rows = {row.heading: row for row in item_queries.load_agenda(session, meeting.id)}
    for item in (seed_item for seed_item in ITEMS if seed_item.fixed and seed_item.background):
        row = rows[item.heading]
        agenda.edit_item(**meeting_args, **_get_item_fields(item), item_id=row.id, version=row.version)
    for item in ITEMS:
        for paper in item.papers:
            annex_files.add_annex(
                **meeting_args,
                item_id=rows[item.heading].id,
                filename=paper.filename,
                content=one_page_pdf(paper.title),
                title=paper.title,
            )
    return meeting


def _get_item_fields(item: SeedItem) -> dict[str, Any]:
    names = ("heading", "kind", "background", "presenter", "clauses")
    return {name: getattr(item, name) for name in names}
