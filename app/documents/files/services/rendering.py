"""Render Word documents from the active templates."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from datetime import UTC, date, datetime
from pathlib import PurePosixPath

from sqlalchemy.orm import Session

from app.documents.files import domain, queries
from app.documents.files.models import FileVersion
from app.documents.files.services.branding import read_branded_template, read_custom_template
from app.documents.files.services.templates import list_unprinted_fields, load_sample, read_delivered_template
from app.documents.files.services.versions import read_content, store
from app.documents.kinds import DocumentKind
from app.documents.word import Properties, Rendered, Value, find_missing_texts, iter_texts, marks, render
from app.documents.word.validation import list_omitted_fields
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import memo
from app.kernel.database.storage import get_storage

_EXAMPLE_CREATED_AT = datetime(2017, 1, 1, tzinfo=UTC)  # fixed, so that previews can be cached


def render_example(session: Session, kind: DocumentKind, association: Mapping[str, str]) -> bytes:
    """Render the kind's sample data with the association's own name and current look."""
    context = load_sample(kind) | {"forbund": dict(association)}
    properties = Properties(f"Exempel: {kind.title}", "", "", association["namn"], _EXAMPLE_CREATED_AT)
    return render_document(session, kind, context, properties, mark=marks.EXAMPLE).content


def render_document(
    session: Session,
    kind: DocumentKind,
    context: Mapping[str, Value],
    properties: Properties | None = None,
    *,
    mark: marks.Mark | None = None,
    as_delivered: bool = False,
) -> Rendered:
    """Render the kind's template; the same data, look and mark give the same bytes.

    Every Word file passes here, and is a draft made now unless ``mark`` says otherwise (ADR 80).
    A missing value becomes a visible gap in the document and a path in ``gaps``. ``properties``
    defaults to the kind's own, dated now. ``as_delivered`` passes over the office's own template.
    """
    properties = properties or kind.properties(context, clock.now())
    stationery = memo.memoize_in_batch(session, "stationery", lambda: queries.get_current_stationery(session))
    docx = read_branded_template(stationery, kind, context, as_delivered=as_delivered)
    mark = mark or marks.mark_draft(clock.now())
    return render(
        docx, context, properties=properties, vocabulary=kind.vocabulary, mark=mark, read_picture=_read_picture
    )


def mark_version(context: Mapping[str, Value], number: int | None, *, label: str = "Låst") -> marks.Mark:
    """Return the mark of a text that is being locked or sent, with a new code."""
    name = label if number is None else f"{label} version {number}"
    return marks.mark_locked(name, marks.derive_code(name, context))


def mark_copy(label: str, source: FileVersion) -> marks.Mark:
    """Return the mark of a document that repeats a locked file's text, with that file's code."""
    return marks.mark_locked(f"{label} låst version {source.number}", find_code(source))


def find_code(version: FileVersion) -> str | None:
    """Return the code on a stored file's pages. Files from 1.0.0 and earlier have none, nor have erased ones."""
    return marks.read_code(read_content(version))


def name_as_draft(filename: str) -> str:
    path = PurePosixPath(filename)
    return f"{filename.removesuffix(path.suffix)}, utkast{path.suffix}"


def _read_picture(sha256: str) -> bytes:
    return get_storage().get(sha256)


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
    mark: marks.Mark | None = None,
) -> FileVersion:
    """Render the kind's template and store the file together with its context.

    ``title`` defaults to the title in the document's properties. A stored file never changes, so
    ``mark`` defaults to its locked version and a new code.
    """
    if mark is None:
        document = queries.get_document_for_update(session, after.document_id) if after else None
        mark = mark_version(context, queries.get_last_version_number(session, document.id) + 1 if document else 1)
    properties = properties or kind.properties(context, clock.now())
    return store(
        session,
        actor=actor,
        kind=kind.name,
        title=title or properties.title,
        filename=filename,
        media_type=domain.DOCX,
        content=render_document(session, kind, context, properties, mark=mark).content,
        data=context,
        after=after,
    )


def render_delivered(kind: DocumentKind, context: Mapping[str, Value]) -> bytes:
    """Return what the delivered template prints, without letterhead or mark, to compare another file with."""
    docx, properties = read_delivered_template(kind), kind.properties(context, clock.now())
    return render(docx, context, properties=properties, vocabulary=kind.vocabulary, read_picture=_read_picture).content


def has_own_template(session: Session, kind: DocumentKind) -> bool:
    return read_custom_template(queries.get_current_stationery(session), kind) is not None


def list_omitted_texts(
    session: Session, kind: DocumentKind, context: Mapping[str, Value], *, among: Value
) -> list[str]:
    """Return the texts in ``among`` that the delivered template prints and the office's omits."""
    if not has_own_template(session, kind):
        return []
    properties = kind.properties(context, clock.now())
    custom = render_document(session, kind, context, properties, mark=marks.EXAMPLE)
    return find_missing_texts(iter_texts(among), document=custom.content, reference=render_delivered(kind, context))


def require_whole_template(session: Session, kind: DocumentKind, context: Mapping[str, Value]) -> None:
    """Refuse an own template that leaves a required field out of this document. One in the folder passes no upload."""
    custom = read_custom_template(queries.get_current_stationery(session), kind)
    if custom and (paths := list_unprinted_fields(kind, custom, context)):
        raise DomainError("documents.template_omits", kind=kind.title.lower(), path=paths[0])


def is_field_omitted(session: Session, kind: DocumentKind, path: str) -> bool:
    """Tell whether the office's own template lacks a field that the delivered one prints."""
    custom = read_custom_template(queries.get_current_stationery(session), kind)
    return custom is not None and any(
        f"{path}.".startswith(f"{omitted}.") for omitted in list_omitted_fields(custom, read_delivered_template(kind))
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


def render_for_meeting(session: Session, kind_name: str, *, day: date, paragraph: int | None = None) -> RenderedFile:
    """Render a document for the meeting on a day, without storing it.

    Raises:
        DomainError: no package has registered a renderer for the kind.
        NotFound: there is no meeting that day.
    """
    renderer = _renderers.get(kind_name)
    if renderer is None:
        kind_names = ", ".join(sorted(_renderers))
        raise DomainError("documents.no_renderer", kind=kind_name, known=kind_names)
    return renderer(session, day, paragraph)
