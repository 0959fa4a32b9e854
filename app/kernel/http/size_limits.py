"""Limits the size of a form, and reads the text fields of one that is refused for the size of its files."""

from collections.abc import Iterator
from contextlib import suppress

from flask import request
from werkzeug.exceptions import RequestEntityTooLarge
from werkzeug.sansio.multipart import Data, Epilogue, Field, File, MultipartDecoder, NeedData

_MAX_DRAIN = 200 * 1024 * 1024  # bytes
_MAX_TEXT = 2 * 1024 * 1024  # bytes in all fields together
_MAX_PARTS = 5000


def receive_form() -> None:
    """Receive a body of allowed size. Call it before the first query, or a slow sender holds SQLite's write lock."""
    limit = request.max_content_length or 0
    if request.mimetype == "application/x-www-form-urlencoded":  # Werkzeug limits only the text of multipart forms
        limit = request.max_content_length = min(limit, request.max_form_memory_size or limit)
    if (request.content_length or 0) <= limit:
        _ = request.form


def drain_body() -> list[tuple[str, str]]:
    """Read the request to its end, or the browser shows a broken connection instead of our page.

    Returns the form's fields without its files; none unless all of them could be read.
    """
    chunks, fields = _iter_chunks(), []
    boundary = request.mimetype_params.get("boundary", "")
    is_unread = (request.content_length or 0) > (request.max_content_length or 0)
    if boundary and is_unread:
        with suppress(ValueError, RequestEntityTooLarge):
            fields = _read_fields(boundary.encode("latin-1"), chunks)
    for _ in chunks:
        pass
    return fields


def _iter_chunks() -> Iterator[bytes]:
    stream, remaining = request.environ["wsgi.input"], min(request.content_length or 0, _MAX_DRAIN)
    while remaining > 0 and (chunk := stream.read(min(remaining, 1 << 20))):
        remaining -= len(chunk)
        yield chunk


def _read_fields(boundary: bytes, chunks: Iterator[bytes]) -> list[tuple[str, str]]:
    """Raise ValueError for a body that is cut off or broken, or has too much text."""
    decoder = MultipartDecoder(boundary, _MAX_TEXT, max_parts=_MAX_PARTS)
    fields: list[tuple[str, bytearray]] = []
    value: bytearray | None = None  # None within a file
    size = 0
    while not isinstance(event := decoder.next_event(), Epilogue):
        if isinstance(event, NeedData):
            decoder.receive_data(next(chunks, None))
        elif isinstance(event, Field):
            fields.append((event.name, value := bytearray()))
            size += len(event.name or "")
        elif isinstance(event, File):
            value = None
        elif isinstance(event, Data) and value is not None:
            value.extend(event.data)
            size += len(event.data)
        if size > _MAX_TEXT:
            raise ValueError("too much text")
    return [(name, text.decode(errors="replace")) for name, text in fields if name]
