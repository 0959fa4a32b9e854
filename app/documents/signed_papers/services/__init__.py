"""Check an uploaded scan of a signed document against the locked text, and record the outcome.

A view calls ``compare_upload`` outside any transaction, since OCR is slow, and passes the result on to ``accept_scan``.
A scan that differs is refused until the uploader confirms the differences.
"""

import hashlib
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, replace
from typing import IO, TYPE_CHECKING, Protocol

from sqlalchemy.orm import Session

from app.documents.files import services as files
from app.documents.files.domain import CONVERTED_PICTURES, SCAN_TYPES
from app.documents.pdf.paper_text import PaperPage, read_pages
from app.documents.pdf.pictures import picture_to_pdf
from app.documents.signed_papers.domain import Comparison, Outcome, Passage, describe_outcome
from app.documents.signed_papers.models import PaperCheck, PaperRecheck
from app.documents.signed_papers.services.locked_text import read_locked_text
from app.documents.signed_papers.services.scan_comparison import compare
from app.documents.signed_papers.services.transcripts import compare_transcript
from app.documents.word import marks
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.state_machine import RetryableError, ServiceUnavailableError
from app.kernel.database import audit_log

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion

_CONFIRMATION = "accepts_differences"  # a form field; it posts ``CheckedScan.key``, so it holds only for those files
_READING_SECONDS = 40  # a person waits, and a proxy often gives up after 60
_CONVERSION_SECONDS = 12


class Upload(Protocol):
    filename: str | None
    stream: IO[bytes]


@dataclass(frozen=True, slots=True)
class CheckedScan:
    """A comparison, the checksums of its two files, and whether the uploader has accepted its differences."""

    comparison: Comparison
    locked_sha256: str
    scan_sha256: str
    is_confirmed: bool = False
    is_finished: bool = True  # False if the reading was interrupted, so that the worker has to finish it

    @property
    def key(self) -> str:
        return hashlib.sha256(f"{self.locked_sha256} {self.scan_sha256}".encode()).hexdigest()

    @property
    def warning(self) -> str:
        """The message to the uploader of a scan that was accepted without being compared to the end."""
        if not self.is_finished:
            return (
                "Jämförelsen med den låsta texten är inte klar, så filen kan skilja sig från den. "
                "Klubba fortsätter att läsa filen. Om något skiljer sig får kansliet en uppgift under Att göra."
            )
        if self.comparison.outcome is Outcome.NOT_COMPARED and not self.is_confirmed:
            return f"{describe_outcome(Outcome.NOT_COMPARED)} Kontrollera själv att texten är densamma."
        return ""


def compare_upload(
    upload: Upload | None,
    posted: Mapping[str, str],
    *,
    locked: FileVersion,
    stored: FileVersion | None = None,
    retyped: Sequence[Passage] = (),
) -> CheckedScan | None:
    """Compare an upload, or else the already ``stored`` scan, with a locked file. Return None if there is neither.

    ``posted`` is the submitted form. A view calls this through ``form.run_unlocked``, which releases the write lock.
    If the locked file is a transcript of the upload, only its ``retyped`` passages are compared.
    """
    if upload:
        filename = upload.filename or ""
        content = upload.stream.read()
        upload.stream.seek(0)
    elif stored:
        filename = stored.filename
        content = files.read_content(stored)
    else:
        return None
    docx = files.read_content(locked)
    check = check_scan(docx, filename, content, retyped=retyped)
    return replace(check, is_confirmed=posted.get(_CONFIRMATION) == check.key)


def check_scan(
    docx: bytes, filename: str, content: bytes, *, seconds: float | None = None, retyped: Sequence[Passage] = ()
) -> CheckedScan:
    """Compare an upload with a locked Word file, by default for as long as a request can wait. Hold no transaction."""
    pages = _read_upload(filename, content, seconds)
    comparison = Comparison(Outcome.NOT_COMPARED)
    is_finished = not any(page.is_interrupted for page in pages)
    if retyped:  # what was not read in time is listed as missing, so the worker has nothing to finish
        comparison, is_finished = compare_transcript(retyped, pages), True
    elif any(page.lines for page in pages) and (locked := read_locked_text(docx)):
        comparison = compare(locked, marks.read_code(docx), pages)
    return CheckedScan(
        comparison, hashlib.sha256(docx).hexdigest(), hashlib.sha256(content).hexdigest(), is_finished=is_finished
    )


def _read_upload(filename: str, content: bytes, seconds: float | None) -> list[PaperPage]:
    """Read an upload's pages. An invalid file gives none, and is refused by the service that stores it."""
    try:
        media_type = files.validate_upload(filename, content)
        if media_type in CONVERTED_PICTURES:
            content = picture_to_pdf(content, timeout=seconds or _CONVERSION_SECONDS)
    except RetryableError, ServiceUnavailableError:
        return [PaperPage(None, is_interrupted=True)]
    except DomainError:
        return []
    return read_pages(content, seconds=seconds or _READING_SECONDS) if media_type in SCAN_TYPES else []


def store_scan(
    session: Session,
    *,
    actor: Actor | None,
    filename: str,
    content: bytes,
    locked: FileVersion,
    check: CheckedScan | None,
    after: FileVersion | None = None,
) -> FileVersion:
    """Store the scan of signed minutes or a rättelse, as ``accept_scan`` allows. It replaces the scan ``after``."""
    media_type = files.validate_upload(filename, content)
    if media_type not in SCAN_TYPES:
        raise DomainError("attest.scan_kind", field="file")
    scan = files.store(
        session,
        actor=actor,
        kind="skanning",
        title="Undertecknad sida",
        filename=filename,
        media_type=media_type,
        content=content,
        after=after,
    )
    accept_scan(session, actor=actor, scan=scan, locked=locked, check=check)
    return scan


def accept_scan(
    session: Session, *, actor: Actor | None, scan: FileVersion, locked: FileVersion, check: CheckedScan | None
) -> None:
    """Record a scan's comparison, and queue a recheck if it is unfinished. Without ``check``, nothing is recorded.

    Raises:
        DomainError: on ``file``, if it differs and nobody has confirmed that, or if other files were compared.
    """
    if check is None:
        return
    if (check.locked_sha256, check.scan_sha256) != (locked.sha256, scan.sha256):
        raise DomainError("signed_paper.changed", field="file")
    outcome = check.comparison.outcome
    if outcome is Outcome.NOT_COMPARED and check.comparison.differences and not check.is_confirmed:
        raise DomainError("signed_paper.illegible", field="file")
    confirmed_by = ""
    if outcome is Outcome.DIFFERS:
        if not check.is_confirmed:
            raise DomainError("signed_paper.differs", field="file")
        confirmed_by = actor.name if actor else audit_log.SYSTEM_NAME
    paragraphs = list(check.comparison.paragraphs)
    session.add(PaperCheck(scan_id=scan.id, outcome=outcome, paragraphs=paragraphs, confirmed_by=confirmed_by))
    if not check.is_finished:
        recheck = PaperRecheck(scan_id=scan.id, locked_id=locked.id, claimed_until=clock.now())
        store_comparison(recheck, check.comparison)
        session.add(recheck)
    session.flush()


def store_comparison(recheck: PaperRecheck, comparison: Comparison) -> None:
    recheck.outcome = comparison.outcome
    recheck.paragraphs = list(comparison.paragraphs)
    recheck.differences = [asdict(difference) for difference in comparison.differences]
