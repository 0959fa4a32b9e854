"""Close and rebuild a meeting's packet (all its documents in one PDF) when an annex is withdrawn.

A packet that may contain a withdrawn annex is *closed*: only the office can read it. A packet's ``fingerprint``
identifies the documents that it was built from, and it is *shared* if it belongs to a summons that has been sent.
"""

from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.outgoing.queries import list_receipts
from app.association.register.services.readers import Exposure, Rows
from app.kernel.core.actor import Actor
from app.kernel.database.secrecy import FILES
from app.kernel.text.swedish import join_words, pluralize
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.queries.annexes import shared_annexes
from app.meetings.packets import queries
from app.meetings.packets.models import Packet
from app.meetings.packets.services import build_contents, request_packet

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def is_closed(session: Session, packet: Packet) -> bool:
    """Return whether the packet may contain a withdrawn annex. One that matches the current documents cannot."""
    meeting = packet.meeting
    if packet.fingerprint == build_contents(session, meeting).fingerprint():
        return False
    return any(annex.row.is_withdrawn for annex in shared_annexes.list_shared_annexes(session, meeting))


def on_readable_annexes_changed(session: Session, actor: Actor | None, meeting: Meeting) -> None:
    """Detach outdated packets from unsent e-mails, and request a new packet."""
    packets = queries.list_shared_packets(session, meeting.id)
    if not packets:
        return
    contents = build_contents(session, meeting)
    outdated = [packet for packet in packets if packet.fingerprint != contents.fingerprint()]
    checksums = {packet.file_version.sha256 for packet in outdated if packet.file_version}
    agenda_services.detach_queued_packets(session, meeting, checksums)
    if packets[-1] in outdated and contents.chapters:
        request_packet(session, actor=actor, meeting=meeting)


def list_exposures(session: Session, rows: Rows) -> list[Exposure]:
    """List the packets with any of ``rows`` (ids by table) and their readers, for the page that marks those secret."""
    exposures = []
    for meeting in shared_annexes.list_meetings_with(session, rows):
        packets = queries.list_shared_packets(session, meeting.id)
        shared = shared_annexes.list_shared_annexes(session, meeting) if packets else ()
        # The versions of the summons that had any of these annexes.
        versions = {version for annex in shared if annex.is_among(rows) for version in annex.versions}
        if not versions:
            continue
        sentences = []
        if not is_closed(session, packets[-1]):
            sentences.append("Det hämtas efter inloggning. När en bilaga återkallas stängs det och görs om.")
        file_ids = {packet.file_version_id for packet in packets if packet.file_version_id}
        summons_refs = queries.list_summons_subjects(session, meeting.id, versions)  # (table name, id) of each
        receipts = list_receipts(session, {FILES: file_ids})
        if names := sorted({row.recipient for row in receipts if row.subject in summons_refs and row.sent_at}):
            # If the packets' own files are among the rows, another entry lists their recipients. Only count them here.
            is_named_already = file_ids <= set(rows.get(FILES, ()))
            recipients = pluralize(len(names), "en person", "personer") if is_named_already else join_words(names)
            sentences.append(f"Det har skickats med e-post till {recipients} och kan inte återkallas där.")
        if sentences:
            exposures.append(
                Exposure(f"Handlingspaketet till sammanträdet {meeting.day.text}, med bilagorna", " ".join(sentences))
            )
    return exposures
