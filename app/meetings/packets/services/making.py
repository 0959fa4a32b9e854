"""Building a packet in the background, one paper at a time, saving its progress."""

from __future__ import annotations

import hashlib
import logging
import math
import time
from contextlib import suppress
from datetime import date
from pathlib import Path
from tempfile import TemporaryFile
from typing import TYPE_CHECKING, BinaryIO

from sqlalchemy.exc import IntegrityError
from sqlalchemy.orm import Session

from app.documents.files import services as files
from app.documents.files.domain import PDF, get_extension
from app.documents.pdf import ConversionError, ConverterUnavailableError, to_pdf
from app.documents.pdf.flattening import PdfDamaged, flatten_pdf
from app.documents.pdf.libreoffice import ConversionKilledError
from app.documents.screening.services.scanning import scan_next_file
from app.kernel.core import clock, errors
from app.kernel.core.app_state import get_state
from app.kernel.core.days import date_slug
from app.kernel.core.settings import absolute_url
from app.kernel.core.state_machine import JobState
from app.kernel.database import db, erasure
from app.kernel.database.storage import get_storage
from app.kernel.database.storage import temp_directory as folder_for
from app.kernel.jobs.job_queue import JobQueue, Lease
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.queries.by_link import waiting_for_packet
from app.meetings.agenda.services import by_link
from app.meetings.packets import documents as pdf
from app.meetings.packets import queries
from app.meetings.packets.documents import binding, joining
from app.meetings.packets.domain import OFFICE, Contents, Paper, Way, way_of
from app.meetings.packets.models import Packet, PdfCopy
from app.meetings.packets.services import ask, contents_of, summons_as_word

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion

log = logging.getLogger(__name__)

_NO_PART = "documents.pdf_no_part"
ANNEX_PATH = "/sammantraden/{day}/bilaga/{number}"

_LOCKED = "Filen är skyddad med lösenord och kan därför inte tas med här."
_DAMAGED = "Filen är skadad och kan inte läsas."
_PICTURE = "Bilden är skadad, eller för stor för att tas med här."
_GONE = "Filen kan inte läsas från lagringen. Be kansliet att lägga till den igen."
_UNKNOWN = "Filer av den här typen kan inte visas i en PDF."
WHERE = "Öppna den från sammanträdets sida i Klubba:"


def part_of(paper: Paper, held_on: date, folder: Path) -> binding.PaperPdf:
    """Convert an annex to a PDF in the folder; one that cannot be gets a placeholder page.

    Raises:
        ConverterUnavailableError: only when LibreOffice is missing or does not work, since then no
            packet is worth anything.
    """
    path = folder / f"{paper.number}.pdf"
    try:
        return _part(_pdf(paper), paper.stamp, path)
    except ConversionError as error:
        if isinstance(error, ConverterUnavailableError) and error.code != _NO_PART:
            raise
        reason = errors.format_error(error)
    except joining.Unreadable as error:
        reason = _LOCKED if error.locked else _DAMAGED
    except PdfDamaged:
        reason = _DAMAGED
    except _CannotShow as error:
        reason = str(error)
    except (OSError, ValueError):
        log.exception("Filen till %s gick inte att läsa.", paper.stamp)
        reason = _GONE
    address = ANNEX_PATH.format(day=date_slug(held_on), number=paper.number)
    sheet = pdf.notice_sheet(paper.name, reason, where=WHERE, address=absolute_url(address))
    return _part(sheet, paper.stamp, path, left_out=True)


class _CannotShow(Exception):  # noqa: N818 -- an answer: the Swedish reason on the page
    """The paper cannot be shown as pages."""


def _part(content: bytes, stamp: str, path: Path, *, left_out: bool = False) -> binding.PaperPdf:
    pages = len(joining.opened(content).pages)
    path.write_bytes(content)
    return binding.PaperPdf(stamp, path, pages, left_out)


def _pdf(paper: Paper) -> bytes:
    way = way_of(paper.media_type)
    if way is Way.NONE:
        raise _CannotShow(_UNKNOWN)
    content = files.read_content(paper)
    if way is Way.OFFICE:
        return flatten_pdf(office_pdf(content, f".{get_extension(paper.filename)}"))
    if way is Way.TEXT:
        return pdf.text_sheets(content)
    if way is Way.AS_IT_IS:
        return flatten_pdf(content)
    try:
        return pdf.image_sheet(content)
    except ValueError:
        raise _CannotShow(_PICTURE) from None


def office_pdf(content: bytes, suffix: str) -> bytes:
    """Convert an office file to PDF, using the cached copy if there is one."""
    sha256 = hashlib.sha256(content).hexdigest()
    with db.new_session(read_only=True) as session:
        kept = queries.copy_of(session, sha256)
    if kept is not None:
        return get_storage().get(kept)
    made = to_pdf(content, suffix=suffix)
    _keep(sha256, get_storage().put(made))
    return made


def _keep(source: str, made: str) -> None:
    with suppress(IntegrityError), db.new_transaction() as session:  # another worker may be first
        erasure.release_file_on_rollback(session, made)  # or no erasure would ever find this copy
        session.add(PdfCopy(source_sha256=source, pdf_sha256=made))


packets = JobQueue(Packet)


def make_next() -> bool:
    """Make the packet that has waited longest; returns False when none was due."""
    return packets.run_next(_make)


def _make(turn: Lease) -> None:
    with db.new_session(read_only=True) as session:
        meeting_id = session.get_one(Packet, turn.row_id).meeting_id
        meeting = agenda_queries.meeting(session, meeting_id)
        contents, word = contents_of(session, meeting), summons_as_word(session, meeting)
    with packets.locked(turn) as (session, packet):
        awaited = bool(waiting_for_packet(session, meeting_id))
        packet.fingerprint = contents.fingerprint()
        packet.of_draft = contents.summons_version is None
        packet.done_papers = 0
        packet.total_papers = 1 + len(contents.papers)
    while awaited and scan_next_file():  # no annex is e-mailed before it has been scanned
        _save_progress(turn, 0)
    with folder_for("packet") as folder, TemporaryFile() as file:
        summons = _part(office_pdf(word, ".docx"), "", folder / "kallelse.pdf")
        parts = []
        for done, paper in enumerate(contents.papers, 1):
            _save_progress(turn, done)
            parts.append(part_of(paper, contents.held_on, folder))
        _save_progress(turn, 1 + len(parts))
        pages = binding.bind(file, contents, summons=summons, parts=parts, made_at=clock.now())
        _finish(turn, contents, file, pages=pages, left_out=sum(p.left_out for p in parts))


def _save_progress(turn: Lease, done: int) -> None:
    with packets.locked(turn) as (_, packet):
        packet.done_papers = done
        packet.claimed_until = clock.now() + packets.lease_duration


def _finish(turn: Lease, contents: Contents, file: BinaryIO, *, pages: int, left_out: int) -> None:
    """Store the packet as the next version of the meeting's packet, in the same commit as DONE."""
    with packets.locked(turn) as (session, packet):
        before = queries.newest(session, packet.meeting_id, states={JobState.DONE})
        stored = files.store(
            session,
            actor=None,
            kind="handlingspaket",
            title=f"{contents.heading} {contents.held_on.isoformat()}",
            filename=contents.filename,
            media_type=PDF,
            content=file,
            after=before.file_version if before else None,
        )
        packet.state = JobState.DONE
        packet.file_version_id = stored.id
        packet.pages = pages
        packet.left_out = left_out
        packet.finished_at = clock.now()
        _give_to_letters(session, packet, stored)


def _give_to_letters(session: Session, packet: Packet, file: FileVersion) -> None:
    """Attach the packet to waiting summons e-mails; request a new one if it is outdated."""
    meeting = packet.meeting
    if not waiting_for_packet(session, meeting.id):
        return
    if packet.fingerprint == contents_of(session, meeting).fingerprint():
        by_link.attach(session, meeting, file)
    else:
        ask(session, actor=None, meeting=meeting)


_AGAIN = 600.0  # seconds, when the machine is at fault and not the file


def copy_next() -> None:
    """Convert to PDF the next office annex that readers are waiting for."""
    now = time.monotonic()
    # By SHA-256. The file itself can be downloaded all the while.
    paused_until = get_state("paused_annex_copies", dict[str, float])
    but = [sha256 for sha256, until in paused_until.items() if until > now]
    with db.new_session(read_only=True) as session:
        found = queries.not_copied(session, OFFICE, but, clock.today())
        if found is None:
            return
        sha256, suffix = found.sha256, f".{get_extension(found.filename)}"
        content = files.read_content(found)
    try:
        office_pdf(content, suffix)
    except ConversionError as error:
        is_machine = isinstance(error, ConverterUnavailableError | ConversionKilledError)
        paused_until[sha256] = now + _AGAIN if is_machine else math.inf
        log.warning("En bilaga kan inte visas bland handlingarna. %s", errors.format_error(error))
