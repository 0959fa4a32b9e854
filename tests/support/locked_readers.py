"""Notes each parser that gets an upload or a paste while the request has a write transaction.

The real parsers still run, and ``HtmlClient`` then fails. Libraries are watched where they open a file, so a new route
or reader needs no entry here. Klubba's parsers of plain text use no library, and are listed by name.
"""

import sys
import traceback
from collections.abc import Callable
from functools import cache, wraps
from io import BytesIO
from pkgutil import resolve_name
from typing import Any

from flask import Flask, current_app, has_request_context, request
from sqlalchemy import event
from sqlalchemy.orm import Session

from app.kernel.database import db
from app.kernel.http.fields import peek

FILE_PARSERS = (
    "zipfile:ZipFile.__init__",
    "olefile:OleFileIO.__init__",
    "pypdf:PdfReader.__init__",
    "pypdfium2:PdfDocument.__init__",
    "pyhanko.pdf_utils.reader:PdfFileReader.__init__",
    "pikepdf.open",
    "PIL.Image.open",
    "app.association.personal_links.queries.link_search.search",
    "app.finance.books.documents.parse_books_file",
    "app.kernel.text.emails.mime.read",
    "app.kernel.text.spreadsheets.table_reader.read_sheets",
)
PASTE_PARSERS = (
    "app.imports.existing_data.documents.read_source",
    "app.kernel.text.spreadsheets.table_reader.parse_pasted",
    "app.meetings.agenda.domain.items.pasted_agenda.read_agenda",
)
_UPLOADS, _WRITERS = "test.uploads", "test.writers"


def watch(app: Flask) -> None:
    _wrap_parsers()
    app.before_request(_note_uploads)


def _note_uploads() -> None:
    files = vars(request).get("files")  # only if Klubba has accepted the body
    request.environ[_UPLOADS] = [peek(upload) for _, upload in files.items(multi=True)] if files else []


@event.listens_for(Session, "after_begin")
def _note_writer(session: Session, _transaction: object, _connection: object) -> None:
    if has_request_context() and not db.is_read_only(session):
        request.environ.setdefault(_WRITERS, set()).add(session)


def is_writing() -> bool:
    return has_request_context() and any(session.in_transaction() for session in request.environ.get(_WRITERS, ()))


def _is_upload(value: object) -> bool:
    content = value.getvalue() if isinstance(value, BytesIO) else value
    return isinstance(content, bytes) and bool(content) and content in request.environ.get(_UPLOADS, ())


@cache
def _wrap_parsers() -> None:
    for path in (*FILE_PARSERS, *PASTE_PARSERS):
        owner_path, _, name = path.rpartition(".")
        owner = resolve_name(owner_path)
        parser = getattr(owner, name)
        watched = _wrap(path, parser)
        setattr(owner, name, watched)
        for module_name, module in list(sys.modules.items()):  # those that have imported it by name
            if module_name.startswith("app.") and vars(module).get(name) is parser:
                setattr(module, name, watched)


def _wrap(path: str, parser: Callable[..., Any]) -> Callable[..., Any]:
    @wraps(parser)
    def watched(*args: Any, **kwargs: Any) -> Any:
        if is_writing() and (path in PASTE_PARSERS or any(map(_is_upload, args))):
            # Noted and not raised, since many readers take any exception for a damaged file.
            callers = [frame.name for frame in traceback.extract_stack() if "/app/" in frame.filename]
            current_app.extensions.setdefault("read_under_lock", []).append(" > ".join([*callers, path]))
        return parser(*args, **kwargs)

    return watched
