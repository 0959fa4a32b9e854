"""Store file versions, manage the office's templates and letterhead, and render documents."""

import errno
import hashlib
import json
import os
import shutil
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import asdict, dataclass
from datetime import UTC, date, datetime
from io import SEEK_END, BytesIO
from pathlib import Path
from typing import Any, BinaryIO, Protocol

from sqlalchemy.orm import Session

from app.config import ROOT, data_home
from app.documents import letterhead
from app.documents.files import domain, queries
from app.documents.files.models import Document, FileVersion, Stationery
from app.documents.kinds import ANSOKAN, KINDS, PROTOKOLL, DocumentKind
from app.documents.letterhead import checksums, cleaning, images, uploads
from app.documents.word import (
    Properties,
    Rendered,
    Value,
    find_missing_texts,
    iter_texts,
    render,
    validate_template,
)
from app.documents.word.validation import list_omitted_fields
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.kernel.database.audit_chain import Finding, Verification
from app.kernel.database.storage import fsync_directory, get_storage, make_directory, write_file

TEMPLATES = ROOT / "docs_templates"
"""The delivered Word templates; the office's own override them, file by file."""

AssetRows = Mapping[str, Stationery]
"""The current logotype, letterhead and template rows, by name."""

Upload = tuple[str, bytes]
"""A file name and the file's content."""

_audit = audit_log.Recorder("documents")
_ASSET_LABELS = {domain.LOGOTYPE: "logotypen", domain.LETTERHEAD: "brevmallen"}
_EXAMPLE_CREATED_AT = datetime(2017, 1, 1, tzinfo=UTC)  # fixed, so that previews can be cached


check_upload, received_type = domain.validate_upload, domain.detect_incoming_type


def store(
    session: Session,
    *,
    actor: Actor | None,
    kind: str,
    title: str,
    filename: str,
    media_type: str,
    content: bytes | BinaryIO,
    data: Mapping[str, Any] | None = None,
    after: FileVersion | None = None,
) -> FileVersion:
    """Store the bytes as the next version of ``after``'s document, or as a new document.

    An open file is streamed. ``data`` is the context that a generated document was rendered from.
    The bytes reach the disk before the row can be committed, so no row ever refers to a missing
    file.
    """
    file = BytesIO(content) if isinstance(content, bytes) else content
    if after is None:
        document = Document(kind=kind, title=title)
        session.add(document)
        session.flush()
    else:
        document = queries.get_document_for_update(session, after.document_id)
    version = FileVersion(
        document_id=document.id,
        number=queries.get_last_version_number(session, document.id) + 1,
        sha256=get_storage().put_file(file),
        size=file.seek(0, SEEK_END),
        media_type=media_type,
        filename=domain.clean_filename(filename),
        data=None if data is None else dict(data),
        edited_by_hand=False,
        created_at=clock.now(),
        created_by=actor.name if actor else audit_log.SYSTEM_NAME,
    )
    version.document = document
    session.add(version)
    description = f"sparade filen {version.filename}"
    _audit(session, actor, version, "stored", description, kind=kind, sha256=version.sha256)
    return version


class StoredFile(Protocol):
    """Anything that refers to stored bytes, usually a file version."""

    @property
    def sha256(self) -> str:
        """The SHA-256 of the bytes."""


def read_content(file_version: StoredFile) -> bytes:
    """Read a version's bytes; raises ValueError when they do not match their checksum."""
    return get_storage().get(file_version.sha256)


def open_content(file_version: StoredFile) -> BinaryIO:
    """Open a version's bytes, verified as by ``read_content``; the caller closes the file."""
    return get_storage().open(file_version.sha256)


def _folder_template_path(kind: DocumentKind) -> Path:
    return data_home() / "docs_templates" / kind.template


def find_folder_template(kind: DocumentKind) -> Path | None:
    """Return the path of the office's template in ``KLUBBA_HOME``, if there is one."""
    path = _folder_template_path(kind)
    return path if path.is_file() else None


def copy_template_to_folder(kind: DocumentKind) -> Path:
    """Copy the delivered template to the office's folder, unless it has one already."""
    path = _folder_template_path(kind)
    if not find_folder_template(kind):
        path.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(TEMPLATES / kind.template, path)
    return path


def read_changed_template(checkout: Path, kind: DocumentKind) -> bytes | None:
    """Return a checkout's template if the office has changed it.

    One that is as some version delivered it gives None, since it would shadow today's.
    """
    path = checkout / "docs_templates" / kind.template
    if not path.exists():
        return None
    candidate = path.read_bytes()
    return None if checksums.is_delivered(candidate, TEMPLATES) else candidate


def add_folder_template(kind: DocumentKind, docx: bytes) -> Path:
    """Put a template in the office's folder; adding the same bytes again changes nothing.

    Raises:
        FileExistsError: the folder has another template of this kind.
    """
    path = _folder_template_path(kind)
    if not path.exists():
        make_directory(path.parent)
        write_file(path, docx)
        fsync_directory(path.parent)
    elif path.read_bytes() != docx:
        raise FileExistsError(errno.EEXIST, os.strerror(errno.EEXIST), str(path))
    return path


def read_disk_template(kind: DocumentKind) -> bytes:
    """Read the template in the office's folder, or else the delivered one; ignores uploads."""
    return (find_folder_template(kind) or TEMPLATES / kind.template).read_bytes()


def _read_delivered_template(kind: DocumentKind) -> bytes:
    return (TEMPLATES / kind.template).read_bytes()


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
    return read_custom_template(rows, kind) or _read_delivered_template(kind)


def _branded_template(rows: AssetRows, kind: DocumentKind, context: Mapping[str, Value]) -> bytes:
    association = context.get("forbund")
    name = str(association.get("namn") or "") if isinstance(association, Mapping) else ""
    return letterhead.apply_branding(
        read_active_template(rows, kind), _read_delivered_template(kind), _load_branding(rows, name)
    )


def _load_branding(rows: AssetRows, association_name: str) -> letterhead.Branding:
    return letterhead.Branding(
        association_name, *(_read_upload(rows, asset) for asset in _ASSET_LABELS)
    )


def load_sample(kind: DocumentKind) -> dict[str, Value]:
    context: dict[str, Value] = json.loads((TEMPLATES / kind.sample).read_text("utf-8"))
    return context


def list_template_errors(kind: DocumentKind, docx: bytes | None = None) -> list[str]:
    """Validate and test-render ``docx``, or the template on disk; the errors are in Swedish."""
    return validate_template(
        read_disk_template(kind) if docx is None else docx,
        kind.vocabulary,
        required=kind.required,
        styles=kind.styles,
        signed_footer=kind.signed_footer,
        sample=load_sample(kind),
    )


def list_template_warnings(kind: DocumentKind) -> list[str]:
    """Return in Swedish what the delivered template prints and the folder's does not.

    These are not errors: a template of an earlier release must go on working.
    """
    if not find_folder_template(kind):
        return []
    return [
        f"fältet ”{path}” finns i standardmallen men saknas här och skrivs inte ut. "
        f"{kind.vocabulary.paths[path].help}"
        for path in list_omitted_fields(read_disk_template(kind), _read_delivered_template(kind))
    ]


def exit_on_invalid_templates() -> None:
    """Exit when a template on disk is invalid; the server calls this before it starts.

    Raises:
        SystemExit: with every error in Swedish, one per line.
    """
    faults = [
        f"{find_folder_template(kind) or kind.template}: {fault}"
        for kind in KINDS.values()
        for fault in list_template_errors(kind)
    ]
    if faults:
        raise SystemExit("\n".join(["Word-mallarna behöver rättas:", *faults]))


def upload_branding(session: Session, *, actor: Actor, files: Mapping[str, Upload]) -> None:
    """Use a logotype, a letterhead or both in the documents rendered from now on.

    Raises:
        DomainError: on ``logotype`` or ``letterhead``, with why the file cannot be used.
    """
    for asset, (filename, uploaded) in files.items():
        with _upload_errors(asset, filename, uploaded):
            if asset == domain.LOGOTYPE:
                cleaned, media_type, metadata = images.clean_logotype(uploaded), domain.PNG, None
            else:
                cleaned, layout = cleaning.clean_letterhead(uploaded)
                media_type, metadata = domain.DOCX, asdict(layout)
                # These two share only the header's fields, the ones that every document has.
                for kind in (PROTOKOLL, ANSOKAN):
                    _validate_with_branding(
                        kind,
                        _read_delivered_template(kind),
                        letterhead.Branding("", letterhead=cleaned),
                    )
        _store_upload(
            session, actor, asset, _ASSET_LABELS[asset], (filename, cleaned), media_type, metadata
        )


def upload_template(session: Session, *, actor: Actor, kind: DocumentKind, file: Upload) -> None:
    """Validate an uploaded template and use it for documents of its kind.

    Raises:
        DomainError: on ``template``, with every error.
    """
    filename, uploaded = file
    with _upload_errors("template", filename, uploaded):
        cleaned = uploads.clean_template(uploaded)
        _validate_with_branding(kind, cleaned, letterhead.Branding(""))
        letterhead.apply_branding(
            cleaned,
            _read_delivered_template(kind),
            _load_branding(queries.get_current_stationery(session), ""),
        )
    _store_upload(
        session, actor, kind.name, _template_label(kind), (filename, cleaned), domain.DOCX
    )


def remove_branding(session: Session, *, actor: Actor, what: str) -> None:
    """Stop using the logotype or the letterhead."""
    session.add(row := Stationery(name=what))
    _audit(session, actor, row, "stationery_removed", f"tog bort {_ASSET_LABELS[what]}")


def reset_template(session: Session, *, actor: Actor, kind: DocumentKind) -> None:
    """Go back to the delivered template; one in the folder is ignored until it changes."""
    ignored_sha256 = (
        hashlib.sha256(read_disk_template(kind)).hexdigest() if find_folder_template(kind) else ""
    )
    session.add(row := Stationery(name=kind.name, passed_over=ignored_sha256))
    _audit(session, actor, row, "stationery_removed", f"tog bort {_template_label(kind)}")


def _template_label(kind: DocumentKind) -> str:
    return f"den egna mallen för {kind.title.lower()}"


def _validate_with_branding(kind: DocumentKind, docx: bytes, branding: letterhead.Branding) -> None:
    if faults := list_template_errors(
        kind, letterhead.apply_branding(docx, _read_delivered_template(kind), branding)
    ):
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
    _audit(session, actor, row, "stationery", f"laddade upp {title}, {version.filename}")


def render_example(session: Session, kind: DocumentKind, association: Mapping[str, str]) -> bytes:
    """Render the kind's sample data with the association's own name and current look."""
    context = load_sample(kind) | {"forbund": dict(association)}
    properties = Properties(
        f"Exempel: {kind.title}", "", "", association["namn"], _EXAMPLE_CREATED_AT
    )
    return render_document(session, kind, context, properties).content


def render_document(
    session: Session,
    kind: DocumentKind,
    context: Mapping[str, Value],
    properties: Properties | None = None,
) -> Rendered:
    """Render the kind's template; the same data and look give the same bytes.

    A missing value becomes a visible gap in the document and a path in ``gaps``. ``properties``
    defaults to the kind's own, dated now.
    """
    properties = properties or kind.properties(context, clock.now())
    docx = _branded_template(queries.get_current_stationery(session), kind, context)
    return render(docx, context, properties=properties, vocabulary=kind.vocabulary)


def render_and_store(
    session: Session,
    kind: DocumentKind,
    context: Mapping[str, Value],
    properties: Properties | None = None,
    *,
    actor: Actor | None,
    filename: str,
    title: str = "",
    after: FileVersion | None = None,
) -> FileVersion:
    """Render the kind's template and store the file together with its context.

    ``title`` defaults to the title in the document's properties.
    """
    properties = properties or kind.properties(context, clock.now())
    return store(
        session,
        actor=actor,
        kind=kind.name,
        title=title or properties.title,
        filename=filename,
        media_type=domain.DOCX,
        content=render_document(session, kind, context, properties).content,
        data=context,
        after=after,
    )


def list_omitted_texts(
    session: Session, kind: DocumentKind, context: Mapping[str, Value], *, among: Value
) -> list[str]:
    """Return the texts in ``among`` that the delivered template prints and the office's omits."""
    if read_custom_template(queries.get_current_stationery(session), kind) is None:
        return []
    properties = kind.properties(context, clock.now())
    standard = render(
        _read_delivered_template(kind), context, properties=properties, vocabulary=kind.vocabulary
    )
    custom = render_document(session, kind, context, properties)
    return find_missing_texts(
        iter_texts(among), document=custom.content, reference=standard.content
    )


@dataclass(frozen=True, slots=True)
class RenderedFile:
    filename: str
    rendered: Rendered


Renderer = Callable[[Session, date, int | None], RenderedFile]
"""Renders a document for the meeting on a day, or for one § when a number is given."""

_renderers: dict[str, Renderer] = {}


def register_renderer(kind_name: str, renderer: Renderer) -> None:
    """Make a kind of document available to ``documents render``; the last registration wins."""
    _renderers[kind_name] = renderer


def render_for_meeting(
    session: Session, kind_name: str, *, day: date, paragraph: int | None = None
) -> RenderedFile:
    """Render a document for the meeting on a day, without storing it.

    Raises:
        DomainError: no package has registered a renderer for the kind.
        NotFound: there is no meeting that day.
    """
    renderer = _renderers.get(kind_name)
    if renderer is None:
        known = ", ".join(sorted(_renderers))
        raise DomainError("documents.no_renderer", kind=kind_name, known=known)
    return renderer(session, day, paragraph)


def verify_files(session: Session) -> list[Verification]:
    """Check that every stored file is intact and is the one that the audit log names."""
    rows = queries.list_checksums(session)
    faults = {
        sha256: describe_file_damage(sha256) for sha256 in sorted({row.sha256 for row in rows})
    }
    findings = tuple(finding for row in rows for finding in _file_findings(row, faults[row.sha256]))
    return [Verification(f"{len(rows)} filversioner i {len(faults)} filer", findings)]


def describe_file_damage(sha256: str) -> str:
    """Say in Swedish what is wrong with a stored file, or return ""."""
    try:
        get_storage().open(sha256).close()
    except FileNotFoundError:
        return "finns inte på disken"
    except ValueError:
        return "har ändrats på disken"
    return ""


def _file_findings(row: queries.ChecksumRow, fault: str) -> Iterator[Finding]:
    place = f"file_version {row.id}"
    if fault:
        yield Finding(place, f"Filen {row.filename} ({row.sha256}) {fault}.")
    if row.logged not in {None, row.sha256}:
        yield Finding(place, f"Raden om {row.filename} anger en annan fil än den som loggen anger.")
