"""Requesting a packet, and listing its contents: the sent summons, or else the draft."""

import hashlib
import json
from collections.abc import Iterable
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.documents.files import services as files
from app.kernel.core import clock, state_machine
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, bell, db
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.queries.meeting.time_and_place import get_announced_time
from app.meetings.packets import queries
from app.meetings.packets.domain import FRONT, Contents, PacketChapter, Paper
from app.meetings.packets.models import Packet

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

WITHOUT_ITEM = "Bilagor utan ärende"


def summons_as_word(session: Session, meeting: Meeting) -> bytes:
    """Return the summons as a Word document: as it was sent, or a draft."""
    summons = agenda_queries.find_last_summons_with_document(session, meeting.id)
    if summons and summons.file_version:
        return files.read_content(summons.file_version)
    return agenda_services.render_draft_summons(session, meeting).content


def build_contents(session: Session, meeting: Meeting) -> Contents:
    """Return what a packet made now would hold."""
    summons = agenda_queries.find_last_summons_with_document(session, meeting.id)
    papers = agenda_queries.load_papers(session, meeting, as_draft=summons is None)
    context = summons.data if summons else agenda_services.build_draft_context(session, meeting)
    if summons and summons.file_version:
        summons_sha256 = summons.file_version.sha256
    else:
        summons_sha256 = hashlib.sha256(json.dumps(context, sort_keys=True).encode()).hexdigest()
    time = get_announced_time(session, meeting, context.get("tid", {}))
    return Contents(
        association=str(context.get("forbund", {}).get("namn", "")),
        heading=str(context.get("rubrik", "")).replace("Kallelse", FRONT, 1),
        day=str(time.get("dag", "")),
        hours=str(time.get("klockslag", "")),
        place=str(time.get("plats", "")),
        held_on=meeting.day,
        summons_version=summons.version if summons else None,
        summons_sha256=summons_sha256,
        chapters=tuple(_iter_chapters(papers)),
    )


def _iter_chapters(papers: agenda_queries.Papers) -> Iterable[PacketChapter]:
    for item in papers.items:
        yield PacketChapter(item.label, item.heading, tuple(db.from_row(Paper, row) for row in item.annexes))
    without_item = tuple(db.from_row(Paper, row) for row in papers.annexes if row.item_id is None)
    if without_item:
        yield PacketChapter("", WITHOUT_ITEM, without_item)


def request_packet(session: Session, *, actor: Actor | None, meeting: Meeting) -> Packet:
    """Queue a packet of all the meeting's papers, unless one is already under way.

    Raises:
        DomainError: ``packets.nothing_to_make`` when the agenda is empty.
    """
    agenda_queries.lock_meeting(session, meeting.id)
    active_packet = queries.find_newest_packet(session, meeting.id, states=state_machine.ACTIVE_JOB_STATES)
    if active_packet is not None:
        return active_packet
    contents = build_contents(session, meeting)
    if not contents.chapters:
        raise DomainError("packets.nothing_to_make")
    now = clock.now()
    packet = Packet(
        meeting_id=meeting.id,
        asked_at=now,
        asked_by=actor.name if actor else audit_log.SYSTEM_NAME,
        fingerprint=contents.fingerprint(),
        of_draft=contents.summons_version is None,
        total_papers=1 + len(contents.papers),
        claimed_until=now,
    )
    session.add(packet)
    bell.ring_after_commit(session)
    sentence = "beställde hela handlingspaketet som PDF"
    audit_log.record(session, actor=actor, action="packet.asked", subject=meeting, sentence=sentence)
    return packet


def on_packet_wanted(session: Session, actor: Actor | None, meeting: Meeting) -> None:
    """Request the packet that the e-mails of a summons wait for."""
    request_packet(session, actor=actor, meeting=meeting)
