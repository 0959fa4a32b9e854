"""Requesting a packet, and listing its contents: the sent summons, or else the draft."""

from __future__ import annotations

import hashlib
import json
from collections.abc import Iterable
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.documents.files import services as files
from app.kernel.core import clock, state_machine
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.packets import queries
from app.meetings.packets.domain import FRONT, Contents, PacketChapter, Paper
from app.meetings.packets.models import Packet

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

WITHOUT_ITEM = "Bilagor utan ärende"


def summons_as_word(session: Session, meeting: Meeting) -> bytes:
    """Return the summons as a Word document: as it was sent, or a draft."""
    sent = agenda_queries.last_document(session, meeting.id)
    if sent and sent.file_version:
        return files.read_content(sent.file_version)
    return agenda_services.draft_summons(session, meeting).content


def contents_of(session: Session, meeting: Meeting) -> Contents:
    """Return what a packet made now would hold."""
    sent = agenda_queries.last_document(session, meeting.id)
    papers = agenda_queries.papers(session, meeting, written=sent is None)
    context = sent.data if sent else agenda_services.summons_data(session, meeting)
    if sent and sent.file_version:
        key = sent.file_version.sha256
    else:
        key = hashlib.sha256(json.dumps(context, sort_keys=True).encode()).hexdigest()
    time = context.get("tid", {})
    return Contents(
        association=str(context.get("forbund", {}).get("namn", "")),
        heading=str(context.get("rubrik", "")).replace("Kallelse", FRONT, 1),
        day=str(time.get("dag", "")),
        hours=str(time.get("klockslag", "")),
        place=str(time.get("plats", "")),
        held_on=meeting.day,
        summons_version=sent.version if sent else None,
        summons_sha256=key,
        chapters=tuple(_chapters(papers)),
    )


def _chapters(papers: agenda_queries.Papers) -> Iterable[PacketChapter]:
    for item in papers.items:
        yield PacketChapter(
            item.label, item.heading, tuple(db.from_row(Paper, row) for row in item.annexes)
        )
    loose = tuple(db.from_row(Paper, row) for row in papers.annexes if row.item_id is None)
    if loose:
        yield PacketChapter("", WITHOUT_ITEM, loose)


def ask(session: Session, *, actor: Actor | None, meeting: Meeting) -> Packet:
    """Queue a packet of all the meeting's papers, unless one is already under way.

    Raises:
        DomainError: ``packets.nothing_to_make`` when the agenda is empty.
    """
    agenda_queries.lock_meeting(session, meeting.id)
    waiting = queries.newest(session, meeting.id, states=state_machine.ACTIVE_JOB_STATES)
    if waiting is not None:
        return waiting
    contents = contents_of(session, meeting)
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
    sentence = "beställde hela handlingspaketet som PDF"
    audit_log.record(
        session, actor=actor, action="packet.asked", subject=meeting, sentence=sentence
    )
    return packet


def for_letters(session: Session, actor: Actor | None, meeting: Meeting) -> None:
    """Request the packet that the e-mails of a summons wait for."""
    ask(session, actor=actor, meeting=meeting)
