"""Import SCB's files: they are parsed and previewed first, and only then saved."""

from dataclasses import replace

from sqlalchemy.orm import Session

from app.documents.files.domain import clean_filename
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.kernel.text import table_reader, unread
from app.kernel.text.parsing import ParseError
from app.reporting.goals import queries
from app.reporting.goals.domain import scb
from app.reporting.goals.domain.equivalents import USUAL_AGES
from app.reporting.goals.models import EquivalentsFile

MOST_BYTES = 5 * 1024 * 1024
_note = audit_log.Recorder("equivalents")


def understood(content: bytes, ours: list[str], ages: str = USUAL_AGES) -> scb.Understood:
    """Parse the first sheet that holds an SCB table; raises DomainError on ``file``."""
    if len(content) > MOST_BYTES:
        raise DomainError("equivalents.too_large", field="file")
    try:
        sheets = table_reader.read_sheets(content)
    except ParseError as error:
        raise DomainError("equivalents.not_read", field="file", why=str(error)) from None
    refusals = [DomainError("equivalents.no_table", field="file")]
    for sheet in sheets:
        try:
            table = scb.read(sheet.rows, ours, ages)
        except DomainError as error:
            refusals.append(error)
        else:
            others = (other for other in sheets if other is not sheet and other.cells)
            left_out = (
                *table.unread,
                *(unread.describe_sheet(other.name, other.rows) for other in others),
                *(text for other in sheets for text in other.unread),
            )
            return replace(table, remarks=(*table.remarks, *sheet.cautions), unread=left_out)
    # Prefer a specific error to "no table", which any sheet of notes gives.
    raise min(refusals, key=lambda one: one.code == refusals[0].code)


def read(session: Session, *, actor: Actor, name: str, content: bytes) -> EquivalentsFile:
    """Parse and store an upload as unsaved, deleting any earlier unsaved file."""
    saved = queries.saved_files(session)
    found = understood(content, queries.places(session), saved[-1].ages if saved else USUAL_AGES)
    for left in queries.unsaved_files(session):
        remove(session, actor=actor, file=left)
    file = EquivalentsFile(
        name=clean_filename(name),
        read_at=clock.now(),
        rows=[[*key, *numbers] for key, numbers in found.figures.items()],
        ages=found.ages,
        remarks=[*found.remarks, *(f"{unread.HEADING}: {text}" for text in found.unread)],
    )
    session.add(file)
    _note(session, actor, file, "read", f"läste in helårsekvivalenter ur {file.name}")
    return file


def save(session: Session, *, actor: Actor, file: EquivalentsFile) -> None:
    """Mark a file as saved, so that its months override those of earlier files."""
    if file.saved_at:
        raise DomainError("equivalents.saved")
    file.saved_at = clock.now()
    _note(session, actor, file, "saved", f"sparade helårsekvivalenterna ur {file.name}")


def remove(session: Session, *, actor: Actor, file: EquivalentsFile) -> None:
    """Delete an SCB file; the figures of earlier files apply again."""
    _note(
        session, actor, file, "removed", f"tog bort helårsekvivalenterna ur {file.name}", gone=True
    )
    session.delete(file)
