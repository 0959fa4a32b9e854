"""The summons as a document: its template context and its filename."""

import json
from collections.abc import Container, Mapping, Sequence
from datetime import time
from typing import TYPE_CHECKING, Any, NamedTuple

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation_queries
from app.association.organisation.domain.bodies import BodyKind, format_genitive, format_mid_sentence
from app.association.organisation.domain.letterhead import build_letterhead
from app.association.organisation.domain.offices import covers
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.kernel.core import clock
from app.kernel.core.hooks import QuestionHook
from app.kernel.database import db, secrecy
from app.meetings.agenda.domain.items import agenda
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.domain.meeting.change_notices import Audience
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.domain.summons import revision_text
from app.meetings.agenda.models import Meeting, Summons
from app.meetings.agenda.queries import AnnexRow, ItemRow
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.queries.meeting.meetings import Convened, Convenee
from app.meetings.agenda.queries.meeting.time_and_place import get_present_occasion, map_last_notified
from app.meetings.agenda.queries.summons import deliveries, sent_papers
from app.meetings.agenda.queries.summons.guests import find_convener
from app.meetings.agenda.queries.summons.sent_papers import WITHDRAWN_SENTENCE

if TYPE_CHECKING:
    from app.association.organisation.models import Association

Context = dict[str, Any]
_CHANGE_LABELS = {"Nytt": "Tillagt efter kallelsen", "Ändrat": "Ändrat efter kallelsen"}
HELD_AFTER_ALL = "Sammanträdet hålls. Beskedet om att det är inställt gäller inte längre."
_PUBLIC_MEETING_NOTICE = "Sammanträdet är offentligt, eftersom budgeten ska fastställas."

round_table: QuestionHook[[Session, int, Sequence[ItemRow]], list[Any]] = QuestionHook()
"""Answers with the table of the applications among a meeting's items, as running text."""


def build_summons_context(
    session: Session, meeting: Meeting, previous_summons: Summons | None, outdated: Container[str] = ()
) -> Context:
    """Build the context for the summons template (KALLELSE) from the current meeting.

    With ``previous_summons`` it is a revised summons, and the differences are marked. Each item
    also has its ``id``, for comparing with the next revision, and the extra fields that the web
    page shows. Annexes whose checksums are ``outdated`` count as changed.
    """
    association = organisation_queries.get_association(session)
    charter = settings_queries.get_charter(session)
    body = meeting.body
    if body.kind is not BodyKind.BOARD:
        charter = charter.adapt_to_body(body.name)
    annexes = item_queries.list_annexes(session, meeting.id)
    items = item_queries.load_agenda(session, meeting.id, annexes)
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
        "tid": sent_papers.format_time_and_place(meeting),
        "sammankallande": format_convener(session, meeting, association),
        "forhinder": _describe_how_to_decline(association),
        **_build_convened_columns(deliveries.load_convened(session, meeting)),
        "arenden": _build_item_contexts(items, charter.proposal_words.strip().rstrip(":"), meeting.starts_at),
        "ansokningar": round_table(session, meeting.id, items) if any(item.case_number for item in items) else [],
        "ovriga_bilagor": [_build_annex_context(annex) for annex in annexes if annex.item_id is None],
    }
    if budget_items := item_queries.list_budget_item_ids(session, meeting):
        context |= {"offentligt": _PUBLIC_MEETING_NOTICE, "budgetarenden": budget_items}
        # Among the details, which an office's own Word template prints too.
        context["tid"]["detaljer"] = f"{_PUBLIC_MEETING_NOTICE}\n{meeting.announced_details}".strip()
    if previous_summons and (previous_context := previous_summons.data):
        is_old_secret = bool(secrecy.map_file_grounds(session, [db.require(previous_summons.file_version).sha256]))
        leaving_context = revision_text.forget_checksums(context, outdated)
        marks = revision_text.mark_changes(previous_context, leaving_context)
        for item in context["arenden"]:
            item["andrad"] = marks.get(item["id"], "")
        context["reviderad"] = f"Reviderad {today}"
        told_context = {**previous_context, "tid": _add_undone_notices(session, meeting, previous_context["tid"])}
        gone = {item["dnr"] for item in previous_context["arenden"]} - {"", *(item.case_number for item in items)}
        withdrawn = sent_papers.withdrawn_cases(session, gone) if gone else {}
        reasons = {number: WITHDRAWN_SENTENCE for number in withdrawn if withdrawn[number]}
        context["andringar"] = revision_text.describe_changes(
            told_context, leaving_context, reasons, is_old_secret=is_old_secret
        )
        if meeting.state is MeetingState.DRAFTING:  # it was cancelled after the earlier summons
            context["andringar"].insert(0, HELD_AFTER_ALL)
    return context


def _add_undone_notices(session: Session, meeting: Meeting, sent_time: Mapping[str, str]) -> dict[str, str]:
    """Return the time of a summons, with what a later notice has said and no longer holds."""
    present = get_present_occasion(meeting).as_time()
    occasions = [
        occasion for (whom, _), occasion in map_last_notified(session, meeting).items() if whom is Audience.SUMMONED
    ]
    undone = {key: text for occasion in occasions for key, text in occasion.as_time().items() if text != present[key]}
    return {**sent_time, **undone}


def format_convener(session: Session, meeting: Meeting, association: Association) -> str:
    """Return the convener's name and role, or the association's name if there is none.

    The role in the body that meets is preferred to the person's job title.
    """
    person = find_convener(session, meeting)
    if person is None:
        return association.name
    seats = seat_queries.list_person_seats(session, person.id)
    day = meeting.held_on
    current_seats = [seat for seat in seats if covers(seat, day)]
    roles_in_body = [seat.role_word for seat in current_seats if seat.body_id == meeting.body_id]
    role = next(iter([*roles_in_body, person.title, *(seat.role_word for seat in current_seats)]), "")
    return f"{person.name}, {role}" if role else person.name


def _describe_how_to_decline(association: Association) -> str:
    office = ", ".join(filter(None, ("kansliet", association.email, association.telephone)))
    return f"Anmäl förhinder så snart du kan: svara på kallelsen i Klubba eller kontakta {office}."


def _build_convened_columns(convened: Convened) -> dict[str, list[dict[str, str]]]:
    columns = zip(revision_text.COLUMNS, convened, strict=True)
    return {column: [_build_person_context(person) for person in people] for column, people in columns}


def _build_person_context(person: Convenee) -> dict[str, str]:
    return {"namn": person.name, "roll": person.role, "organisation": person.organisation, "text": person.text}


class ChangesSinceSummons(NamedTuple):
    """How the current agenda differs from the summons that was sent."""

    marks: Mapping[int, str]  # by item id: "Tillagt efter kallelsen", "Ändrat efter kallelsen"
    gone: tuple[str, ...]  # headings of items that have been taken off

    def __bool__(self) -> bool:
        return bool(self.marks or self.gone)


def compute_changes_since_summons(
    session: Session, meeting: Meeting, items: Sequence[ItemRow], summons_json: str | None = None
) -> ChangesSinceSummons:
    """Compare the current agenda with the summons that was last sent.

    Pass ``summons_json``, the stored context of that summons, if it is already loaded.
    """
    if meeting.state is not MeetingState.SUMMONED:
        return ChangesSinceSummons({}, ())
    summons_json = summons_json or sent_papers.find_sent_context_json(session, meeting.id)
    if not summons_json:
        return ChangesSinceSummons({}, ())
    sent_context, current_context = (
        json.loads(summons_json),
        {"arenden": _build_item_contexts(items, "", meeting.starts_at)},
    )
    current_ids = {item.id for item in items}
    removed_headings = tuple(item["rubrik"] for item in sent_context["arenden"] if item["id"] not in current_ids)
    marks = {
        item_id: _CHANGE_LABELS[mark]
        for item_id, mark in revision_text.mark_changes(sent_context, current_context).items()
    }
    return ChangesSinceSummons(marks, removed_headings)


def _build_item_contexts(items: Sequence[ItemRow], proposal_intro: str, starts_at: time) -> list[Context]:
    """Build each item's summons context, with its estimated starting time."""
    times = agenda.format_starting_times(starts_at, [item.details.planned_minutes for item in items])
    return [
        _build_item_context(item, proposal_intro, start_time) for item, start_time in zip(items, times, strict=True)
    ]


def _build_item_context(item: ItemRow, proposal_intro: str, start_time: str) -> Context:
    blocks = item.blocks
    bullets = _extract_bullets(item, blocks)
    return {
        "id": item.id,
        "slag": item.kind.value,
        "fast": item.standing.value,
        "sekretess": item.secrecy,
        "nr": item.label,
        "rubrik": item.heading,
        "dnr": item.case_number,
        "andrad": "",
        "tid": start_time,
        "val": item.election,
        "foredragande": f"Föredragande: {item.presenter}" if item.presenter else "",
        "bakgrund": [] if bullets else blocks,
        "foreslas_inledning": proposal_intro if item.clauses else "",
        "att": list(item.clauses),
        "punkter": bullets,
        "bilagor": [_build_annex_context(annex) for annex in item.annexes],
    }


def _build_annex_context(annex: AnnexRow) -> dict[str, str]:
    return {
        "nr": str(annex.number),
        "titel": annex.title,
        "text": f"Bilaga {annex.number}, {annex.title}",
        "sha256": annex.sha256,
        "sekretess": annex.secrecy,
    }


def _extract_bullets(item: ItemRow, blocks: Sequence[Any]) -> list[str]:
    """Return an information item's bullets, when its text is nothing but bullets."""
    if item.kind is not ItemKind.INFORMATION:
        return []
    bullets = [block.get("punkt") if len(block) == 1 else None for block in blocks]
    return [] if None in bullets else [str(bullet) for bullet in bullets]


def summons_filename(meeting: Meeting, version: int) -> str:
    """Return a filename such as "Kallelse 2017-02-24.docx", unique per meeting and revision."""
    revision = f" reviderad {version - 1}" if version > 1 else ""
    return f"Kallelse {meeting.day.slug}{revision}.docx"
