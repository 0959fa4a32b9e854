"""Converted copies of the files that a browser cannot show. The original is never changed.

These run in the worker, and open transactions of their own.
"""

import hashlib
import json
from contextlib import suppress

from sqlalchemy import delete
from sqlalchemy.exc import IntegrityError
from sqlalchemy.orm import Session

from app.documents.files import domain, queries
from app.documents.files.models import PdfCopy
from app.documents.pdf import libreoffice
from app.documents.pdf.completeness import find_missing_text
from app.documents.pdf.pictures import picture_to_pdf
from app.kernel.database import db, erasure
from app.kernel.database.storage import get_storage
from app.kernel.ops.file_lock import lock_storage

SERVER_FAULTS = (libreoffice.ConverterUnavailableError, libreoffice.ConversionKilledError)
"""The errors that say nothing of the file."""

# Tags give a screen reader the headings, lists and tables. With any option given, the profile's own are not read.
_EXPORT_OPTIONS = json.dumps(
    {
        "UseTaggedPDF": {"type": "boolean", "value": "true"},
        "ReduceImageResolution": {"type": "boolean", "value": "true"},
        "MaxImageResolution": {"type": "long", "value": "300"},
    }
)


def ensure_pdf_copy(content: bytes, media_type: str) -> bytes:
    """Return a file as PDF, from the stored copy if that has all the text.

    A ConversionError that is the file's fault is stored too, so that pages can say why there is no copy.
    """
    sha256 = hashlib.sha256(content).hexdigest()
    with db.new_session(read_only=True) as session:
        copy = queries.map_pdf_copies(session, [sha256]).get(sha256)
    if copy and copy.pdf_sha256:
        cached = get_storage().get(copy.pdf_sha256)
        if media_type != domain.DOCX or not find_missing_text(content, cached):  # earlier releases did not check
            return cached
        _discard_copy(sha256, copy.pdf_sha256)
    try:
        converted = _convert(content, media_type)
    except libreoffice.ConversionError as error:
        if not isinstance(error, SERVER_FAULTS):
            _store_copy(sha256, None, error.code)
        raise
    _store_copy(sha256, converted)
    return converted


def copy_stored_file(content: bytes, media_type: str) -> bytes:
    """As ``ensure_pdf_copy``, but keep no copy of a file that was erased during the conversion."""
    sha256 = hashlib.sha256(content).hexdigest()
    try:
        return ensure_pdf_copy(content, media_type)
    finally:
        with db.new_transaction() as session:
            if not queries.lock_versions_with(session, sha256) and (copy := session.get(PdfCopy, sha256)):
                delete_pdf_copy(session, copy)


def delete_pdf_copy(session: Session, copy: PdfCopy) -> None:
    if copy.pdf_sha256:
        erasure.release_file(session, copy.pdf_sha256)
    session.delete(copy)


def to_readable(content: bytes, media_type: str) -> tuple[bytes, str]:
    """Return a stored file, and its type, in a format whose text Klubba reads. Raises ConversionError."""
    if media_type in domain.CURRENT_FORMATS:
        current = libreoffice.to_current_format(content, suffix=domain.get_suffix(media_type))
        return current, domain.CURRENT_FORMATS[media_type]
    if media_type in domain.CONVERTED_PICTURES:
        return copy_stored_file(content, media_type), domain.PDF
    return content, media_type


def _convert(content: bytes, media_type: str) -> bytes:
    if media_type in domain.CONVERTED_PICTURES:
        return picture_to_pdf(content)
    return libreoffice.to_pdf(content, suffix=domain.get_suffix(media_type), options=_EXPORT_OPTIONS)


def _discard_copy(source_sha256: str, pdf_sha256: str) -> None:
    with db.new_transaction() as session:
        session.execute(delete(PdfCopy).filter_by(source_sha256=source_sha256, pdf_sha256=pdf_sha256))
        erasure.release_file(session, pdf_sha256)


def _store_copy(source_sha256: str, pdf: bytes | None, failure: str | None = None) -> None:
    with suppress(IntegrityError), db.new_transaction() as session:  # another worker may be first
        pdf_sha256 = lock_storage(session).put(pdf) if pdf else None
        if pdf_sha256:
            erasure.release_file_on_rollback(session, pdf_sha256)  # or no erasure would ever find this copy
        session.execute(delete(PdfCopy).filter_by(source_sha256=source_sha256, pdf_sha256=None))
        session.add(PdfCopy(source_sha256=source_sha256, pdf_sha256=pdf_sha256, failure=failure))
