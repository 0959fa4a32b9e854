"""The summons as a document: its template context and its filename."""

from __future__ import annotations

import json
from collections.abc import Mapping, Sequence
from datetime import time
from typing import TYPE_CHECKING, Any, NamedTuple

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation_queries
from app.association.organisation.domain import (
    BodyKind,
    build_letterhead,
    format_genitive,
    format_mid_sentence,
)
from app.kernel.core import clock
from app.meetings.agenda.domain import ItemKind, MeetingState, agenda, changes
from app.meetings.agenda.models import Meeting, Summons
from app.meetings.agenda.queries import AnnexRow, ItemRow, sending
from app.meetings.agenda.queries import agenda as item_queries
from app.meetings.agenda.queries.meetings import Convened, Convenee
from app.meetings.agenda.queries.sent import sent_data, time_and_place

if TYPE_CHECKING:
    from app.association.organisation.models import Association

Context = dict[str, Any]
_AFTER = {"Nytt": "Tillagt efter kallelsen", "Ändrat": "Ändrat efter kallelsen"}
HELD_AFTER_ALL = "Sammanträdet hålls. Beskedet om att det är inställt gäller inte längre."
_PUBLIC = "Sammanträdet är offentligt, eftersom budgeten ska fastställas."


def summons_context(session: Session, meeting: Meeting, before: Summons | None) -> Context:
    """Build the context for the summons template (KALLELSE) from the current meeting.

    With ``previous_summons`` it is a revised summons, and the differences are marked. Each item
    also has its ``id``, for comparing with the next revision, and the extra fields that the web
    page shows.
    """
    association = organisation_queries.get_association(session)
    charter = organisation_queries.get_charter(session)
    body = meeting.body
    if body.kind is not BodyKind.BOARD:
        charter = charter.adapt_to_body(body.name)
    papers = item_queries.annexes(session, meeting.id)
    today = clock.today().isoformat()
    context: Context = {
        "forbund": build_letterhead(association),
        "dokumenttyp": "Kallelse/underrättelse",
        "organ": body.name,
        "datum": today,
        "dnr": meeting.case.number,
        "rubrik": f"Kallelse till {format_genitive(format_mid_sentence(body.name))} sammanträde",
        "reviderad": "",
        "andringar": [],
        "tid": time_and_place(meeting),
        "sammankallande": _convener(session, meeting, association),
        **_called(sending.convened(session, meeting)),
        "arenden": _items(
            item_queries.agenda(session, meeting.id, papers),
            charter.proposal_words.strip().rstrip(":"),
            meeting.starts_at,
        ),
        "ovriga_bilagor": [_annex(paper) for paper in papers if paper.item_id is None],
    }
    if budget_items := item_queries.budget_item_ids(session, meeting):
        context |= {"offentligt": _PUBLIC, "budgetarenden": budget_items}
        # Among the details, which an office's own Word template prints too.
        context["tid"]["detaljer"] = f"{_PUBLIC}\n{meeting.details}".strip()
    earlier = before.data if before else {}
    if earlier:
        marks = changes.mark_changes(earlier, context)
        for item in context["arenden"]:
            item["andrad"] = marks.get(item["id"], "")
        context["reviderad"] = f"Reviderad {today}"
        context["andringar"] = changes.change_sentences(earlier, context)
        if meeting.state is MeetingState.DRAFTING:  # it was cancelled after the earlier summons
            context["andringar"].insert(0, HELD_AFTER_ALL)
    return context


def _convener(session: Session, meeting: Meeting, association: Association) -> str:
    """Return the convener's name and role, or the association's name if there is none.

    The role in the body that meets is preferred to the person's job title.
    """
    person = meeting.convener
    if person is None:
        return association.name
    seats = organisation_queries.list_person_seats(session, person.id)
    day = meeting.held_on
    held = [
        seat
        for seat in seats
        if seat.valid_from <= day and (seat.valid_to is None or seat.valid_to >= day)
    ]
    here = [seat.role_word for seat in held if seat.body_id == meeting.body_id]
    role = next(iter([*here, person.title, *(seat.role_word for seat in held)]), "")
    return f"{person.name}, {role}" if role else person.name


def _called(convened: Convened) -> dict[str, list[dict[str, str]]]:
    columns = zip(changes.COLUMNS, convened, strict=True)
    return {column: [_person(one) for one in people] for column, people in columns}


def _person(person: Convenee) -> dict[str, str]:
    return {
        "namn": person.name,
        "roll": person.role,
        "organisation": person.organisation,
        "text": person.text,
    }


class SinceSent(NamedTuple):
    """How the current agenda differs from the summons that was sent."""

    marks: Mapping[int, str]  # by item id: "Tillagt efter kallelsen", "Ändrat efter kallelsen"
    gone: tuple[str, ...]  # headings of items that have been taken off

    def __bool__(self) -> bool:
        return bool(self.marks or self.gone)


def since_sent(
    session: Session, meeting: Meeting, items: Sequence[ItemRow], data: str | None = None
) -> SinceSent:
    """Compare the current agenda with the summons that was last sent.

    Pass ``summons_json``, the stored context of that summons, if it is already loaded.
    """
    if meeting.state is not MeetingState.SUMMONED:
        return SinceSent({}, ())
    data = data or sent_data(session, meeting.id)
    if not data:
        return SinceSent({}, ())
    sent, now = json.loads(data), {"arenden": _items(items, "", meeting.starts_at)}
    left = {item.id for item in items}
    gone = tuple(item["rubrik"] for item in sent["arenden"] if item["id"] not in left)
    marks = {item_id: _AFTER[mark] for item_id, mark in changes.mark_changes(sent, now).items()}
    return SinceSent(marks, gone)


def _items(items: Sequence[ItemRow], lead: str, starts_at: time) -> list[Context]:
    times = agenda.starting_times(starts_at, [item.details.planned_minutes for item in items])
    return [_item(item, lead, at) for item, at in zip(items, times, strict=True)]


def _item(item: ItemRow, lead: str, at: str) -> Context:
    blocks = item.blocks
    points = _points(item, blocks)
    return {
        "id": item.id,
        "slag": item.kind.value,
        "fast": item.standing.value,
        "sekretess": item.secrecy,
        "nr": item.label,
        "rubrik": item.heading,
        "dnr": item.case_number,
        "andrad": "",
        "tid": at,
        "val": item.election,
        "foredragande": f"Föredragande: {item.presenter}" if item.presenter else "",
        "bakgrund": [] if points else blocks,
        "foreslas_inledning": lead if item.clauses else "",
        "att": list(item.clauses),
        "punkter": points,
        "bilagor": [_annex(paper) for paper in item.annexes],
    }


def _annex(paper: AnnexRow) -> dict[str, str]:
    return {
        "nr": str(paper.number),
        "titel": paper.title,
        "text": f"Bilaga {paper.number}, {paper.title}",
        "sha256": paper.sha256,
        "sekretess": paper.secrecy,
    }


def _points(item: ItemRow, blocks: Sequence[Any]) -> list[str]:
    """Return an information item's bullets, when its text is nothing but bullets."""
    if item.kind is not ItemKind.INFORMATION:
        return []
    points = [block.get("punkt") if len(block) == 1 else None for block in blocks]
    return [] if None in points else [str(point) for point in points]


def summons_filename(meeting: Meeting, version: int) -> str:
    """Return a filename such as "Kallelse 2017-02-24.docx", unique per meeting and revision."""
    revision = f" reviderad {version - 1}" if version > 1 else ""
    return f"Kallelse {meeting.day.slug}{revision}.docx"
