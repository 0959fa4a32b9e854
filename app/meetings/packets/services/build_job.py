"""Building a packet in the background, one paper at a time, saving its progress."""

import logging
import time
from datetime import date
from pathlib import Path
from tempfile import TemporaryFile
from typing import TYPE_CHECKING, BinaryIO

from sqlalchemy.orm import Session

from app.documents.files import services as files
from app.documents.files.domain import DOCX, PDF
from app.documents.files.services import copies
from app.documents.pdf import ConversionError, ConverterUnavailableError
from app.documents.pdf.flattening import PdfDamaged, flatten_pdf
from app.documents.screening.services.scan_job import ensure_scanned
from app.kernel.core import clock, errors
from app.kernel.core.app_state import get_state
from app.kernel.core.days import date_slug
from app.kernel.core.settings import absolute_url
from app.kernel.core.state_machine import JobState
from app.kernel.database import bell, db
from app.kernel.database.storage import get_storage, temp_directory
from app.kernel.jobs.job_queue import JobQueue, Lease
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.queries.summons.personal_links import lock_emails_waiting_for_packet
from app.meetings.agenda.services.annexes.annex_content import as_shared
from app.meetings.agenda.services.summons import personal_links
from app.meetings.packets import documents as pdf
from app.meetings.packets import queries
from app.meetings.packets.documents import concatenation, packet_pdf
from app.meetings.packets.domain import Contents, Conversion, Paper, get_conversion
from app.meetings.packets.models import Packet
from app.meetings.packets.services import build_contents, request_packet, summons_as_word

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion

log = logging.getLogger(__name__)

_NO_PART = "documents.pdf_no_part"
ANNEX_PATH = "/sammantraden/{day}/bilaga/{number}"

_REASON_LOCKED = "Filen är skyddad med lösenord och kan därför inte tas med här."
_REASON_DAMAGED = "Filen är skadad och kan inte läsas."
_REASON_BAD_IMAGE = "Bilden är skadad, eller för stor för att tas med här."
_REASON_MISSING_FILE = "Filen kan inte läsas från lagringen. Be kansliet att lägga till den igen."
_REASON_UNSUPPORTED = "Filer av den här typen kan inte visas i en PDF."
WHERE = "Öppna den från sammanträdets sida i Klubba:"


def convert_paper(paper: Paper, held_on: date, folder: Path) -> packet_pdf.PaperPdf:
    """Convert an annex to a PDF in the folder; one that cannot be gets a placeholder page.

    Raises:
        ConverterUnavailableError: only when LibreOffice is missing or does not work, since then no
            packet is worth anything.
    """
    path = folder / f"{paper.number}.pdf"
    try:
        return _write_part(_convert_to_pdf(paper), paper.stamp, path)
    except ConversionError as error:
        if isinstance(error, ConverterUnavailableError) and error.code != _NO_PART:
            raise
        reason = errors.format_error(error)
    except concatenation.Unreadable as error:
        reason = _REASON_LOCKED if error.locked else _REASON_DAMAGED
    except PdfDamaged:
        reason = _REASON_DAMAGED
    except _CannotShow as error:
        reason = str(error)
    except OSError, ValueError:
        log.exception("Filen till %s gick inte att läsa.", paper.stamp)
        reason = _REASON_MISSING_FILE
    annex_path = ANNEX_PATH.format(day=date_slug(held_on), number=paper.number)
    placeholder = pdf.render_notice_page(paper.name, reason, where=WHERE, url=absolute_url(annex_path))
    return _write_part(placeholder, paper.stamp, path, left_out=True)


class _CannotShow(Exception):  # noqa: N818 -- an answer: the Swedish reason on the page
    """The paper cannot be shown as pages."""


def _write_part(content: bytes, stamp: str, path: Path, *, left_out: bool = False) -> packet_pdf.PaperPdf:
    """Write a PDF to ``path`` and count its pages; raise Unreadable if it is broken."""
    pages = len(concatenation.parse_pdf(content).pages)
    path.write_bytes(content)
    return packet_pdf.PaperPdf(stamp, path, pages, left_out)


def _convert_to_pdf(paper: Paper) -> bytes:
    """Convert a paper to PDF; raise _CannotShow for an unsupported type or bad image."""
    conversion = get_conversion(paper.media_type)
    if conversion is Conversion.NONE:
        raise _CannotShow(_REASON_UNSUPPORTED)
    content = files.read_content(paper)
    if conversion is Conversion.COPY:
        return flatten_pdf(copies.copy_stored_file(content, paper.media_type))
    if conversion is Conversion.TEXT:
        text, _, _ = as_shared(content, paper.name, paper.media_type)
        return pdf.render_text_pages(text)
    if conversion is Conversion.AS_IT_IS:
        return flatten_pdf(content)
    try:
        return pdf.render_image_page(content)
    except ValueError:
        raise _CannotShow(_REASON_BAD_IMAGE) from None


packets = JobQueue(Packet)


def build_next_packet() -> bool:
    """Make the packet that has waited longest; returns False when none was due."""
    return packets.run_next(_build_packet)


def _build_packet(lease: Lease) -> None:
    """Convert the summons and annexes, bind and store the packet, and save the progress.

    If summons e-mails wait for the packet, its annexes are scanned first.
    """
    with db.new_session(read_only=True) as session:
        meeting_id = session.get_one(Packet, lease.row_id).meeting_id
        meeting = agenda_queries.get_meeting(session, meeting_id)
        contents, summons_docx = build_contents(session, meeting), summons_as_word(session, meeting)
    with packets.locked(lease) as (session, packet):
        emails_wait = bool(lock_emails_waiting_for_packet(session, meeting_id))
        packet.fingerprint = contents.fingerprint()
        packet.of_draft = contents.summons_version is None
        packet.done_papers = 0
        packet.total_papers = 1 + len(contents.papers)
    for paper in contents.papers if emails_wait else ():
        ensure_scanned(paper.sha256)
        _save_progress(lease, 0)
    with temp_directory("packet") as folder, TemporaryFile() as file:
        summons = _write_part(copies.ensure_pdf_copy(summons_docx, DOCX), "", folder / "kallelse.pdf")
        parts = []
        for done_count, paper in enumerate(contents.papers, 1):
            _save_progress(lease, done_count)
            parts.append(convert_paper(paper, contents.held_on, folder))
        _save_progress(lease, 1 + len(parts))
        pages = packet_pdf.write_packet(file, contents, summons=summons, parts=parts, made_at=clock.now())
        _finish(lease, contents, file, pages=pages, left_out=sum(p.left_out for p in parts))


def _save_progress(lease: Lease, done_count: int) -> None:
    """Save how many papers are done, and extend the job's lease."""
    with packets.locked(lease) as (_, packet):
        packet.done_papers = done_count
        packet.claimed_until = clock.now() + packets.lease_duration


def _finish(lease: Lease, contents: Contents, file: BinaryIO, *, pages: int, left_out: int) -> None:
    """Store the packet, mark the job done, and attach it to waiting summons e-mails.

    It is stored as the next version of the meeting's packet, in the same commit as DONE.
    """
    with packets.locked(lease) as (session, packet):
        previous_packet = queries.find_newest_packet(session, packet.meeting_id, states={JobState.DONE})
        stored = files.store(
            session,
            actor=None,
            kind="handlingspaket",
            title=f"{contents.heading} {contents.held_on.isoformat()}",
            filename=contents.filename,
            media_type=PDF,
            content=file,
            after=previous_packet.file_version if previous_packet else None,
        )
        packet.state = JobState.DONE
        packet.file_version_id = stored.id
        packet.pages = pages
        packet.left_out = left_out
        packet.finished_at = clock.now()
        _attach_to_waiting_emails(session, packet, stored)


def _attach_to_waiting_emails(session: Session, packet: Packet, file: FileVersion) -> None:
    """Attach the packet to waiting summons e-mails; request a new one if it is outdated."""
    meeting = packet.meeting
    if not lock_emails_waiting_for_packet(session, meeting.id):
        return
    if packet.fingerprint == build_contents(session, meeting).fingerprint():
        personal_links.attach(session, meeting, file)
        bell.ring_after_commit(session)
    else:
        request_packet(session, actor=None, meeting=meeting)


_RETRY_SECONDS = 600.0  # seconds, when the machine is at fault and not the file


def convert_next_annex() -> bool:
    """Convert to PDF the next annex that needs it; False if there is none, or the server is at fault."""
    now = time.monotonic()
    # By SHA-256. The file itself can be downloaded all the while.
    paused_until = get_state("paused_annex_copies", dict[str, float])
    paused_sha256s = [sha256 for sha256, until in paused_until.items() if until > now]
    with db.new_session(read_only=True) as session:
        file_version = queries.find_unconverted_annex(session, paused_sha256s, clock.today())
        if file_version is None:
            return False
        sha256, media_type = file_version.sha256, file_version.media_type
    paused_until[sha256] = now + _RETRY_SECONDS  # also a file that cannot be read must not hold up the others
    try:
        copies.copy_stored_file(get_storage().get(sha256), media_type)
    except ConversionError as error:
        log.warning("En bilaga kan inte visas bland handlingarna. %s", errors.format_error(error))
        return not isinstance(error, copies.SERVER_FAULTS)
    del paused_until[sha256]
    return True
