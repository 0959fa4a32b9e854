"""Queries on packets, in deterministic order."""

from collections.abc import Collection, Sequence
from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session, joinedload

from app.documents.files.domain import COPIED_TYPES
from app.documents.files.models import FileVersion, PdfCopy
from app.kernel.core.state_machine import JobState
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.domain.summons.personal_links import LINK_LIFETIME
from app.meetings.agenda.models import Annex, Meeting, Summons
from app.meetings.packets.models import Packet


def find_newest_packet(
    session: Session, meeting_id: int, *, drafts: bool = True, states: Collection[JobState] = tuple(JobState)
) -> Packet | None:
    """Return the most recently requested packet in any of the states, with its file."""
    statement = select(Packet).where(Packet.meeting_id == meeting_id, Packet.state.in_(states))
    if not drafts:
        statement = statement.where(Packet.of_draft.is_(False))
    newest_first = statement.order_by(Packet.id.desc()).limit(1)
    return session.scalar(newest_first.options(joinedload(Packet.file_version)))


def list_shared_packets(session: Session, meeting_id: int) -> Sequence[Packet]:
    """List the finished packets of a summons that was sent, the oldest first."""
    statement = select(Packet).filter_by(meeting_id=meeting_id, state=JobState.DONE, of_draft=False)
    return session.scalars(statement.order_by(Packet.id).options(joinedload(Packet.file_version))).all()


def list_summons_subjects(session: Session, meeting_id: int, versions: Collection[int]) -> set[tuple[str, int]]:
    """Return what the e-mails of these versions of the summons are filed under."""
    statement = select(Summons.id).where(Summons.meeting_id == meeting_id, Summons.version.in_(versions))
    return {(Summons.__tablename__, summons_id) for summons_id in session.scalars(statement)}


def find_unconverted_annex(session: Session, skipped_sha256s: Collection[str], today: date) -> FileVersion | None:
    """Return an annex that needs a PDF copy and has not been tried, those that are sent first."""
    return session.scalar(
        select(FileVersion)
        .join(Annex, Annex.file_version_id == FileVersion.id)
        .join(Meeting, Meeting.id == Annex.meeting_id)
        .where(
            Meeting.held_on >= today - LINK_LIFETIME,  # as are_annexes_converted
            FileVersion.media_type.in_(COPIED_TYPES),
            FileVersion.sha256.not_in(select(PdfCopy.source_sha256)),
            FileVersion.sha256.not_in(skipped_sha256s),
        )
        .order_by(Meeting.state != MeetingState.SUMMONED, Meeting.held_on, Annex.number, FileVersion.id)
        .limit(1)
    )


def list_pdf_copies(session: Session, media_type: str) -> list[tuple[FileVersion, str]]:
    """Return each stored file of this type that has a PDF copy, with the copy's SHA-256."""
    rows = session.execute(
        select(FileVersion, PdfCopy.pdf_sha256)
        .join(PdfCopy, PdfCopy.source_sha256 == FileVersion.sha256)
        .where(FileVersion.media_type == media_type)
        .order_by(FileVersion.id)
    )
    return [(source, pdf_sha256) for source, pdf_sha256 in rows if pdf_sha256]
