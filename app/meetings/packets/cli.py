"""The command that compares stored PDFs with the Word files that they were made from."""

from collections.abc import Iterator
from pathlib import Path, PurePath
from typing import NamedTuple

import click
from flask.cli import with_appcontext
from sqlalchemy.orm import Session

from app.documents.files.domain import DOCX
from app.documents.pdf import ConversionError, to_pdf
from app.documents.pdf.completeness import find_missing_text
from app.documents.sealing import queries as sealing_queries
from app.kernel.core.errors import format_error
from app.kernel.database import db
from app.kernel.database.storage import get_storage
from app.meetings.packets import queries

_SHOWN_PASSAGES, _PASSAGE_LENGTH = 5, 70
_ADVICE_FOR_EXPORT = (
    "Filen ändras inte. Word-filen är fullständig. Skapa en fullständig PDF med --out, diarieför den "
    "tillsammans med den tidigare och skicka den till dem som har fått den tidigare."
)
_ADVICE_FOR_COPY = (
    "Skapa ett nytt handlingspaket för sammanträdet. Då görs PDF-filen om, även för dem som läser "
    "handlingarna i Klubba. Meddela dem som har fått det tidigare paketet."
)


class _StoredPdf(NamedTuple):
    label: str
    source_id: int
    source_filename: str
    source_sha256: str
    pdf_sha256: str
    advice: str


@click.command("pdfs")
@click.option(
    "--out",
    type=click.Path(file_okay=False, path_type=Path),
    help="Write a complete, unsealed PDF here for each that lacks text.",
)
@with_appcontext
def audit_pdfs(out: Path | None) -> None:
    """Compare the stored PDFs with their Word files; exit 1 if one lacks text. Nothing stored is changed."""
    with db.new_session(read_only=True) as session:
        stored_pdfs = list(_iter_stored_pdfs(session))
    fault_count = sum(not _check(stored, out) for stored in stored_pdfs)
    click.echo(f"{len(stored_pdfs)} PDF-filer har jämförts med sina Word-filer. {fault_count or 'Inga'} fel.")
    if fault_count:
        raise SystemExit(1)


def _iter_stored_pdfs(session: Session) -> Iterator[_StoredPdf]:
    for export in sealing_queries.list_finished(session):
        source = export.source
        label = f"{export.stored.filename} ({'förseglad' if export.sealed else 'utan sigill'}, pdf_export {export.id})"
        yield _StoredPdf(label, source.id, source.filename, source.sha256, export.stored.sha256, _ADVICE_FOR_EXPORT)
    for source, pdf_sha256 in queries.list_pdf_copies(session, DOCX):
        label = f"{source.filename} (bland ett sammanträdes handlingar, file_version {source.id})"
        yield _StoredPdf(label, source.id, source.filename, source.sha256, pdf_sha256, _ADVICE_FOR_COPY)


def _check(stored: _StoredPdf, out: Path | None) -> bool:
    """Print what is wrong with a PDF and what to do about it; True if nothing is."""
    try:
        word, pdf = get_storage().get(stored.source_sha256), get_storage().get(stored.pdf_sha256)
    except FileNotFoundError, ValueError:
        click.echo(f"FEL {stored.label}: PDF-filen eller Word-filen kan inte läsas. Kör klubba audit verify.")
        return False
    missing = find_missing_text(word, pdf)
    if not missing:
        return True
    click.echo(f"FEL {stored.label}: text saknas, bland annat i")
    for passage in missing[:_SHOWN_PASSAGES]:
        click.echo(f"    ”{passage[:_PASSAGE_LENGTH]}”")
    click.echo(f"  {stored.advice}")
    if out:
        _write_complete_pdf(word, out / f"{stored.source_id}-{PurePath(stored.source_filename).stem}.pdf")
    return False


def _write_complete_pdf(word: bytes, path: Path) -> None:
    try:
        pdf = to_pdf(word, suffix=".docx")
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(pdf)
    except ConversionError as error:
        click.echo(f"  {format_error(error)}")
    except OSError as error:
        raise click.ClickException(f"PDF-filen kan inte sparas: {error}.") from None
    else:
        click.echo(f"  Fullständig PDF utan sigill: {path}")
