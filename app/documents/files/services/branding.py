"""What the office has uploaded: logotype, letterhead and templates."""

import hashlib
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import asdict
from typing import Any

from sqlalchemy.orm import Session

from app.documents import letterhead
from app.documents.files import domain, queries
from app.documents.files.models import Stationery
from app.documents.files.services.templates import (
    find_folder_template,
    list_conditional_faults,
    list_template_errors,
    read_delivered_template,
    read_disk_template,
)
from app.documents.files.services.versions import read_content, store
from app.documents.kinds import ANSOKAN, KINDS, PROTOKOLL, DocumentKind
from app.documents.letterhead import cleanup, images, uploads
from app.documents.word import Value
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.read_ahead import reusable
from app.kernel.database import audit_log

AssetRows = Mapping[str, Stationery]
"""The current logotype, letterhead and template rows, by name."""

Upload = tuple[str, bytes]
"""A file name and the file's content."""

_record_audit = audit_log.Recorder("documents")

_ASSET_LABELS = {domain.LOGOTYPE: "logotypen", domain.LETTERHEAD: "brevmallen"}


def _read_upload(rows: AssetRows, name: str) -> bytes | None:
    version = rows[name].file_version if name in rows else None
    return read_content(version) if version else None


def read_custom_template(rows: AssetRows, kind: DocumentKind) -> bytes | None:
    """Return the uploaded template, or else the folder's unless the office has reset it."""
    uploaded = _read_upload(rows, kind.name)
    if uploaded or not find_folder_template(kind):
        return uploaded
    docx, row = read_disk_template(kind), rows.get(kind.name)
    return None if row and row.passed_over == hashlib.sha256(docx).hexdigest() else docx


def read_active_template(rows: AssetRows, kind: DocumentKind) -> bytes:
    """Return the template that documents are rendered from, before the letterhead is applied."""
    return read_custom_template(rows, kind) or read_delivered_template(kind)


def read_branded_template(
    rows: AssetRows, kind: DocumentKind, context: Mapping[str, Value], *, as_delivered: bool = False
) -> bytes:
    """Return the active template, or the delivered one, with the office's logotype and letterhead applied."""
    association = context.get("forbund")
    name = str(association.get("namn") or "") if isinstance(association, Mapping) else ""
    delivered = read_delivered_template(kind)
    template = delivered if as_delivered else read_active_template(rows, kind)
    return letterhead.apply_branding(template, delivered, _load_branding(rows, name))


def _load_branding(rows: AssetRows, association_name: str) -> letterhead.Branding:
    return letterhead.Branding(association_name, *(_read_upload(rows, asset) for asset in _ASSET_LABELS))


def upload_branding(session: Session, *, actor: Actor, files: Mapping[str, Upload]) -> None:
    """Clean, validate and store a logotype, a letterhead or both, for future documents.

    Raises:
        DomainError: on ``logotype`` or ``letterhead``, with why the file cannot be used.
    """
    for asset, (filename, uploaded) in files.items():
        cleaned, media_type, metadata = clean_branding(asset, filename, uploaded)
        _store_upload(session, actor, asset, _ASSET_LABELS[asset], (filename, cleaned), media_type, metadata)


@reusable
def clean_branding(asset: str, filename: str, uploaded: bytes) -> tuple[bytes, str, dict[str, Any] | None]:
    """Return the cleaned file, its media type, and a letterhead's layout."""
    with _upload_errors(asset, filename, uploaded):
        if asset == domain.LOGOTYPE:
            return images.clean_logotype(uploaded), domain.PNG, None
        cleaned, layout = cleanup.clean_letterhead(uploaded)
        # These two share only the header's fields, the ones that every document has.
        for kind in (PROTOKOLL, ANSOKAN):
            _validate_with_branding(kind, read_delivered_template(kind), letterhead.Branding("", letterhead=cleaned))
        return cleaned, domain.DOCX, asdict(layout)


def upload_template(session: Session, *, actor: Actor, kind: DocumentKind, file: Upload) -> None:
    """Validate an uploaded template and use it for documents of its kind.

    Raises:
        DomainError: on ``template``, with every error.
    """
    _store_upload(session, actor, kind.name, _template_label(kind), clean_template(session, kind, file), domain.DOCX)


def clean_template(session: Session, kind: DocumentKind, file: Upload) -> Upload:
    return _clean_template(kind.name, *file, _load_branding(queries.get_current_stationery(session), ""))


@reusable
def _clean_template(kind_name: str, filename: str, uploaded: bytes, branding: letterhead.Branding) -> Upload:
    kind = KINDS[kind_name]
    with _upload_errors("template", filename, uploaded):
        cleaned = uploads.clean_template(uploaded)
        _validate_with_branding(kind, cleaned, letterhead.Branding(""))
        if faults := list_conditional_faults(kind, cleaned):
            raise uploads.UnusableFileError(*faults)
        letterhead.apply_branding(cleaned, read_delivered_template(kind), branding)
    return filename, cleaned


def remove_branding(session: Session, *, actor: Actor, asset: str) -> None:
    """Stop using the logotype or the letterhead."""
    session.add(row := Stationery(name=asset))
    _record_audit(session, actor, row, "stationery_removed", f"tog bort {_ASSET_LABELS[asset]}")


def reset_template(session: Session, *, actor: Actor, kind: DocumentKind) -> None:
    """Go back to the delivered template; one in the folder is ignored until it changes."""
    ignored_sha256 = hashlib.sha256(read_disk_template(kind)).hexdigest() if find_folder_template(kind) else ""
    session.add(row := Stationery(name=kind.name, passed_over=ignored_sha256))
    _record_audit(session, actor, row, "stationery_removed", f"tog bort {_template_label(kind)}")


@reusable
def clean_picture(filename: str, uploaded: bytes, *, field: str) -> images.CleanPicture:
    """Return an uploaded picture as documents print it.

    Raises:
        DomainError: on ``field``, with why the file cannot be used.
    """
    with _upload_errors(field, filename, uploaded):
        return images.clean_picture(uploaded)


def _template_label(kind: DocumentKind) -> str:
    return f"den egna mallen för {kind.title.lower()}"


def _validate_with_branding(kind: DocumentKind, docx: bytes, branding: letterhead.Branding) -> None:
    """Raise UnusableFileError if the template has errors once the branding is applied."""
    if faults := list_template_errors(kind, letterhead.apply_branding(docx, read_delivered_template(kind), branding)):
        raise uploads.UnusableFileError(*faults)


@contextmanager
def _upload_errors(field: str, filename: str, uploaded: bytes) -> Iterator[None]:
    """Check the upload's size, and turn its faults into a ``DomainError`` on ``field``."""
    name = domain.clean_filename(filename)
    try:
        domain.check_size(name, uploaded)
        with uploads.reject_if_corrupt():
            yield
    except DomainError as error:
        error.field = field
        raise
    except uploads.UnusableFileError as error:
        reasons = domain.format_faults(name, error.args)
        raise DomainError("documents.unusable", field=field, reasons=reasons) from error


def _store_upload(
    session: Session,
    actor: Actor,
    name: str,
    title: str,
    file: Upload,
    media_type: str,
    metadata: Mapping[str, Any] | None = None,
) -> None:
    """Store the file, make it the current stationery of that name, and audit it."""
    version = store(
        session,
        actor=actor,
        kind="brevpapper",
        title=title,
        filename=file[0],
        media_type=media_type,
        content=file[1],
        data=metadata,
    )
    session.add(row := Stationery(name=name, file_version=version))
    _record_audit(session, actor, row, "stationery", f"laddade upp {title}, {version.filename}")
