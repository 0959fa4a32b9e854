"""Import SCB's files: they are parsed and previewed first, and only then saved."""

from collections.abc import Sequence
from dataclasses import replace

from sqlalchemy.orm import Session

from app.documents.files.domain import clean_filename
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.read_ahead import reusable
from app.kernel.database import audit_log
from app.kernel.text import skipped_content
from app.kernel.text.parsing import ParseError
from app.kernel.text.spreadsheets import table_reader
from app.reporting.goals import queries
from app.reporting.goals.domain import scb
from app.reporting.goals.domain.equivalents import DEFAULT_AGES
from app.reporting.goals.models import EquivalentsFile

MAX_FILE_BYTES = 5 * 1024 * 1024
_record_audit = audit_log.Recorder("equivalents")


@reusable
def parse_scb_file(content: bytes, kommun_names: Sequence[str], ages: str = DEFAULT_AGES) -> scb.ParsedScbFile:
    """Parse the first sheet that holds an SCB table; raises DomainError on ``file``."""
    if len(content) > MAX_FILE_BYTES:
        raise DomainError("equivalents.too_large", field="file")
    try:
        sheets = table_reader.read_sheets(content)
    except ParseError as error:
        raise DomainError("equivalents.not_read", field="file", why=str(error)) from None
    errors = [DomainError("equivalents.no_table", field="file")]
    for sheet in sheets:
        try:
            table = scb.parse_scb_table(sheet.rows, list(kommun_names), ages)
        except DomainError as error:
            errors.append(error)
        else:
            others = (other for other in sheets if other is not sheet and other.cells)
            unread_content = (
                *table.unread,
                *(skipped_content.describe_sheet(other.name, other.rows) for other in others),
                *(text for other in sheets for text in other.unread),
            )
            return replace(table, remarks=(*table.remarks, *sheet.cautions), unread=unread_content)
    # Prefer a specific error to "no table", which any sheet of notes gives.
    raise min(errors, key=lambda candidate: candidate.code == errors[0].code)


def parse_upload(session: Session, content: bytes) -> scb.ParsedScbFile:
    saved = queries.list_saved_files(session)
    return parse_scb_file(content, tuple(queries.list_kommun_names(session)), saved[-1].ages if saved else DEFAULT_AGES)


def import_file(session: Session, *, actor: Actor, name: str, content: bytes) -> EquivalentsFile:
    """Parse and store an upload as unsaved, deleting any earlier unsaved file."""
    parsed = parse_upload(session, content)
    for unsaved in queries.list_unsaved_files(session):
        remove_file(session, actor=actor, file=unsaved)
    file = EquivalentsFile(
        name=clean_filename(name),
        read_at=clock.now(),
        rows=[[*key, *numbers] for key, numbers in parsed.figures.items()],
        ages=parsed.ages,
        remarks=[*parsed.remarks, *(f"{skipped_content.HEADING}: {text}" for text in parsed.unread)],
    )
    session.add(file)
    _record_audit(session, actor, file, "read", f"läste in helårsekvivalenter ur {file.name}")
    return file


def save_file(session: Session, *, actor: Actor, file: EquivalentsFile) -> None:
    """Mark a file as saved, so that its months override those of earlier files."""
    if file.saved_at:
        raise DomainError("equivalents.saved")
    file.saved_at = clock.now()
    _record_audit(session, actor, file, "saved", f"sparade helårsekvivalenterna ur {file.name}")


def remove_file(session: Session, *, actor: Actor, file: EquivalentsFile) -> None:
    """Delete an SCB file; the figures of earlier files apply again."""
    _record_audit(session, actor, file, "removed", f"tog bort helårsekvivalenterna ur {file.name}", gone=True)
    session.delete(file)
