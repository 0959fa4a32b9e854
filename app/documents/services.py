"""What can be done with files: check an upload, keep a version, fill a template."""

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
from app.documents import domain, queries, stationery
from app.documents.engine import Properties, Rendered, Value, check, left_out, render, texts_in
from app.documents.engine.check import list_omitted_fields
from app.documents.kinds import ANSOKAN, KINDS, PROTOKOLL, DocumentKind
from app.documents.models import Document, FileVersion, Stationery
from app.documents.stationery import checksums, letterhead, pictures, received
from app.kernel import clock, history
from app.kernel.actor import Actor
from app.kernel.audit import Finding, Verified
from app.kernel.errors import DomainError
from app.kernel.storage import flush_names, make_directory, storage, write_file

TEMPLATES = ROOT / "docs_templates"
"""The delivered Word templates; the office's own go before them, file by file."""

Kept = Mapping[str, Stationery]
"""What ``queries.stationery`` answers."""

Upload = tuple[str, bytes]
"""The name of a file, and what it holds."""

_note = history.Noting("documents")
_STATIONERY = {domain.LOGOTYPE: "logotypen", domain.LETTERHEAD: "brevmallen"}
_EXAMPLES_MADE = datetime(2017, 1, 1, tzinfo=UTC)  # always, so that their pictures can be kept


check_upload, received_type = domain.media_type_of, domain.received_type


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
    """Keep the bytes as a new version: of the document of another, or the first of a new document.

    An open file is not read into memory whole. ``data`` is what a generated document was made from.
    The bytes reach the disk before the row can be committed, so that no row ever names a file that
    is not there.
    """
    file = BytesIO(content) if isinstance(content, bytes) else content
    if after is None:
        document = Document(kind=kind, title=title)
        session.add(document)
        session.flush()
    else:
        document = queries.document_for_update(session, after.document_id)
    version = FileVersion(
        document_id=document.id,
        number=queries.last_number(session, document.id) + 1,
        sha256=storage().put_file(file),
        size=file.seek(0, SEEK_END),
        media_type=media_type,
        filename=domain.clean_filename(filename),
        data=None if data is None else dict(data),
        edited_by_hand=False,
        created_at=clock.now(),
        created_by=actor.name if actor else history.SYSTEM,
    )
    version.document = document
    session.add(version)
    did = f"sparade filen {version.filename}"
    _note(session, actor, version, "stored", did, kind=kind, sha256=version.sha256)
    return version


class Stored(Protocol):
    """Anything that names stored bytes, above all a file version."""

    @property
    def sha256(self) -> str:
        """The SHA-256 of the bytes."""


def content(file_version: Stored) -> bytes:
    """Return the bytes of a version; raises ValueError when the disk holds others."""
    return storage().get(file_version.sha256)


def open_content(file_version: Stored) -> BinaryIO:
    """Return the bytes of a version as an open file, checked as by :func:`content`."""
    return storage().open(file_version.sha256)


def _own_path(kind: DocumentKind) -> Path:
    return data_home() / "docs_templates" / kind.template


def restyled(kind: DocumentKind) -> Path | None:
    """Return the office's own template of this kind in the folder, if there is one."""
    own = _own_path(kind)
    return own if own.is_file() else None


def restyle(kind: DocumentKind) -> Path:
    """Return the office's own template of this kind, which begins as a copy of the delivered."""
    own = _own_path(kind)
    if not restyled(kind):
        own.parent.mkdir(parents=True, exist_ok=True)
        shutil.copyfile(TEMPLATES / kind.template, own)
    return own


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
    path = _own_path(kind)
    if not path.exists():
        make_directory(path.parent)
        write_file(path, docx)
        flush_names(path.parent)
    elif path.read_bytes() != docx:
        raise FileExistsError(errno.EEXIST, os.strerror(errno.EEXIST), str(path))
    return path


def template(kind: DocumentKind) -> bytes:
    """Return the kind's Word template on the disk, the folder's before the delivered."""
    return (restyled(kind) or TEMPLATES / kind.template).read_bytes()


def _delivered(kind: DocumentKind) -> bytes:
    return (TEMPLATES / kind.template).read_bytes()


def _uploaded(kept: Kept, name: str) -> bytes | None:
    file = kept[name].file_version if name in kept else None
    return content(file) if file else None


def own_template(kept: Kept, kind: DocumentKind) -> bytes | None:
    """Return the office's own template: the uploaded one, else the folder's unless passed over."""
    uploaded = _uploaded(kept, kind.name)
    if uploaded or not restyled(kind):
        return uploaded
    found, row = template(kind), kept.get(kind.name)
    return None if row and row.passed_over == hashlib.sha256(found).hexdigest() else found


def template_in_use(kept: Kept, kind: DocumentKind) -> bytes:
    """Return the template that documents of a kind are made from, before any letterhead."""
    return own_template(kept, kind) or _delivered(kind)


def _dressed(kept: Kept, kind: DocumentKind, context: Mapping[str, Value]) -> bytes:
    head = context.get("forbund")
    name = str(head.get("namn") or "") if isinstance(head, Mapping) else ""
    return stationery.dress(template_in_use(kept, kind), _delivered(kind), _worn(kept, name))


def _worn(kept: Kept, name: str) -> stationery.Dress:
    return stationery.Dress(name, *(_uploaded(kept, what) for what in _STATIONERY))


def sample(kind: DocumentKind) -> dict[str, Value]:
    """Return the example data that the kind's template can be filled with."""
    found: dict[str, Value] = json.loads((TEMPLATES / kind.sample).read_text("utf-8"))
    return found


def template_faults(kind: DocumentKind, tried: bytes | None = None) -> list[str]:
    """Return in Swedish all that is wrong with a template, or the one on the disk; it is filled."""
    return check(
        template(kind) if tried is None else tried,
        kind.vocabulary,
        required=kind.required,
        styles=kind.styles,
        signed_footer=kind.signed_footer,
        sample=sample(kind),
    )


def list_template_warnings(kind: DocumentKind) -> list[str]:
    """Return in Swedish what the delivered template prints and the folder's does not.

    These are not errors: a template of an earlier release must go on working.
    """
    if not restyled(kind):
        return []
    return [
        f"fältet ”{path}” finns i standardmallen men saknas här och skrivs inte ut. "
        f"{kind.vocabulary.paths[path].help}"
        for path in list_omitted_fields(template(kind), _delivered(kind))
    ]


def refuse_faulty_templates() -> None:
    """Stop the program when a template is faulty; the server calls it before it starts.

    Raises:
        SystemExit: with every fault in Swedish, one a line.
    """
    faults = [
        f"{restyled(kind) or kind.template}: {fault}"
        for kind in KINDS.values()
        for fault in template_faults(kind)
    ]
    if faults:
        raise SystemExit("\n".join(["Word-mallarna behöver rättas:", *faults]))


def take_stationery(session: Session, *, actor: Actor, files: Mapping[str, Upload]) -> None:
    """Give the documents that are made from now on a logotype, a letterhead, or both.

    Raises:
        DomainError: on ``logotype`` or ``letterhead``, with why the file cannot be used.
    """
    for what, (filename, given) in files.items():
        with _refusing(what, filename, given):
            if what == domain.LOGOTYPE:
                kept, media_type, facts = pictures.logotype(given), domain.PNG, None
            else:
                kept, found = letterhead.cleaned_letterhead(given)
                media_type, facts = domain.DOCX, asdict(found)
                # Two with nothing in common but the head: only its fields suit every document.
                for kind in (PROTOKOLL, ANSOKAN):
                    _try_on(kind, _delivered(kind), stationery.Dress("", letterhead=kept))
        _keep(session, actor, what, _STATIONERY[what], (filename, kept), media_type, facts)


def take_template(session: Session, *, actor: Actor, kind: DocumentKind, file: Upload) -> None:
    """Make documents of a kind from the office's own template, if nothing is wrong with it.

    Raises:
        DomainError: on ``template``, with every fault.
    """
    filename, given = file
    with _refusing("template", filename, given):
        kept = received.cleaned_template(given)
        _try_on(kind, kept, stationery.Dress(""))
        stationery.dress(kept, _delivered(kind), _worn(queries.stationery(session), ""))
    _keep(session, actor, kind.name, _template_words(kind), (filename, kept), domain.DOCX)


def take_away(session: Session, *, actor: Actor, what: str) -> None:
    """Make documents without the logotype, or without the letterhead, from now on."""
    session.add(row := Stationery(name=what))
    _note(session, actor, row, "stationery_removed", f"tog bort {_STATIONERY[what]}")


def restore_template(session: Session, *, actor: Actor, kind: DocumentKind) -> None:
    """Go back to the delivered template; one in the folder is passed over until it is changed."""
    passed = hashlib.sha256(template(kind)).hexdigest() if restyled(kind) else ""
    session.add(row := Stationery(name=kind.name, passed_over=passed))
    _note(session, actor, row, "stationery_removed", f"tog bort {_template_words(kind)}")


def _template_words(kind: DocumentKind) -> str:
    return f"den egna mallen för {kind.title.lower()}"


def _try_on(kind: DocumentKind, tried: bytes, worn: stationery.Dress) -> None:
    if faults := template_faults(kind, stationery.dress(tried, _delivered(kind), worn)):
        raise received.Unusable(*faults)


@contextmanager
def _refusing(field: str, filename: str, given: bytes) -> Iterator[None]:
    """Say beside its field why a file cannot be used, a sentence for each fault."""
    name = domain.clean_filename(filename)
    try:
        domain.check_size(name, given)
        with received.or_damaged():
            yield
    except DomainError as error:
        error.field = field
        raise
    except received.Unusable as error:
        reasons = domain.fault_sentences(name, error.args)
        raise DomainError("documents.unusable", field=field, reasons=reasons) from error


def _keep(
    session: Session,
    actor: Actor,
    name: str,
    words: str,
    file: Upload,
    media_type: str,
    facts: Mapping[str, Any] | None = None,
) -> None:
    stored = store(
        session,
        actor=actor,
        kind="brevpapper",
        title=words,
        filename=file[0],
        media_type=media_type,
        content=file[1],
        data=facts,
    )
    session.add(row := Stationery(name=name, file_version=stored))
    _note(session, actor, row, "stationery", f"laddade upp {words}, {stored.filename}")


def example(session: Session, kind: DocumentKind, association: Mapping[str, str]) -> bytes:
    """Return a document of the kind as it would look now, with the association's own head."""
    context = sample(kind) | {"forbund": dict(association)}
    properties = Properties(f"Exempel: {kind.title}", "", "", association["namn"], _EXAMPLES_MADE)
    return fill(session, kind, context, properties).content


def fill(
    session: Session,
    kind: DocumentKind,
    context: Mapping[str, Value],
    properties: Properties | None = None,
) -> Rendered:
    """Return the kind's template filled with data; the same data and look give the same bytes.

    What is missing becomes a visible gap in the document and a path in ``gaps``. Without
    ``properties`` it has those of its kind, as made now.
    """
    properties = properties or kind.properties(context, clock.now())
    dressed = _dressed(queries.stationery(session), kind, context)
    return render(dressed, context, properties=properties, vocabulary=kind.vocabulary)


def make(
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
    """Fill the kind's template and keep the file with the data that it was made from.

    It is called as its properties say, or by a ``title`` of its own.
    """
    properties = properties or kind.properties(context, clock.now())
    return store(
        session,
        actor=actor,
        kind=kind.name,
        title=title or properties.title,
        filename=filename,
        media_type=domain.DOCX,
        content=fill(session, kind, context, properties).content,
        data=context,
        after=after,
    )


def lacking(
    session: Session, kind: DocumentKind, context: Mapping[str, Value], *, among: Value
) -> list[str]:
    """Return the texts ``among`` the data that only the office's own template leaves out."""
    if own_template(queries.stationery(session), kind) is None:
        return []
    properties = kind.properties(context, clock.now())
    whole = render(_delivered(kind), context, properties=properties, vocabulary=kind.vocabulary)
    own = fill(session, kind, context, properties)
    return left_out(texts_in(among), of=own.content, that_stands_in=whole.content)


@dataclass(frozen=True, slots=True)
class RenderedFile:
    """A filled document and the name that its file gets."""

    filename: str
    rendered: Rendered


Renderer = Callable[[Session, date, int | None], RenderedFile]
"""Makes the document of the meeting on a day, of one § when a number is given."""

_renderers: dict[str, Renderer] = {}


def register_renderer(kind_name: str, function: Renderer) -> None:
    """Let the owner of a kind of document make it for the command line; later ones win."""
    _renderers[kind_name] = function


def render_for(
    session: Session, kind_name: str, *, day: date, paragraph: int | None = None
) -> RenderedFile:
    """Return the document of the meeting on a day as it would be made now; nothing is stored.

    Raises:
        DomainError: when no capability makes such a document.
        NotFound: when there is no meeting that day.
    """
    function = _renderers.get(kind_name)
    if function is None:
        known = ", ".join(sorted(_renderers))
        raise DomainError("documents.no_renderer", kind=kind_name, known=known)
    return function(session, day, paragraph)


def verify_files(session: Session) -> list[Verified]:
    """Look whether every kept file still has its bytes, and is the one that the log names."""
    rows = queries.kept(session)
    faults = {sha256: fault(sha256) for sha256 in sorted({row.sha256 for row in rows})}
    findings = tuple(finding for row in rows for finding in _wrong(row, faults[row.sha256]))
    return [Verified(f"{len(rows)} filversioner i {len(faults)} filer", findings)]


def fault(sha256: str) -> str:
    """Return in Swedish what is wrong with stored bytes, or nothing."""
    try:
        storage().open(sha256).close()
    except FileNotFoundError:
        return "finns inte på disken"
    except ValueError:
        return "har ändrats på disken"
    return ""


def _wrong(row: queries.KeptRow, fault: str) -> Iterator[Finding]:
    place = f"file_version {row.id}"
    if fault:
        yield Finding(place, f"Filen {row.filename} ({row.sha256}) {fault}.")
    if row.logged not in {None, row.sha256}:
        yield Finding(place, f"Raden om {row.filename} anger en annan fil än den som loggen anger.")
