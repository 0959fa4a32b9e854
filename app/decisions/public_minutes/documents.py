"""The Word document of published minutes: its context, and stripping of its metadata."""

import zipfile
from collections.abc import Mapping
from datetime import UTC, date, datetime
from io import BytesIO
from typing import Any
from xml.sax.saxutils import escape

from app.decisions.public_minutes.domain.masking import list_mask_explanations
from app.documents.word import Properties, Value
from app.kernel.text.swedish import format_day

_EPOCH = datetime(1980, 1, 1, tzinfo=UTC)  # the earliest that a zip knows
_HEAD = '<?xml version="1.0" encoding="UTF-8" standalone="yes"?>\n'
_NOTHING = '<Properties xmlns="http://schemas.openxmlformats.org/officeDocument/2006/extended-properties"/>'


def build_word_context(snapshot: Mapping[str, Any], *, number: int, published_on: date) -> dict[str, Value]:
    """Build the Word template's context from the masked snapshot and its version."""
    return {
        **snapshot,
        "utgava": f"Publicerad version {number}, den {format_day(published_on)}. Det justerade "
        f"originalet förvaras hos förbundet.",
        "maskat": list(list_mask_explanations(snapshot)),
    }


def format_title(snapshot: Mapping[str, Any]) -> str:
    """Return "Protokoll 2016-11-18, §§ 57–70"."""
    return f"Protokoll {snapshot['sammantradesdatum']}, {snapshot['paragrafspann']}"


def build_anonymous_properties(snapshot: Mapping[str, Any]) -> Properties:
    """Return properties that name nobody; the day is the same in every file."""
    return Properties(title=format_title(snapshot), subject="", keywords="", author="", created=_EPOCH)


def strip_metadata(content: bytes, *, title: str) -> bytes:
    """Return a Word file whose properties hold title and language and nothing else (rule GDPR).

    Author, dates and program are removed. Custom properties and Word's traces in the text are
    removed earlier, when a template is uploaded and rendered.
    """
    stream = BytesIO()
    with zipfile.ZipFile(BytesIO(content)) as source, zipfile.ZipFile(stream, "w", zipfile.ZIP_DEFLATED) as target:
        replaced = {"docProps/core.xml": _build_core_xml(title), "docProps/app.xml": _HEAD + _NOTHING}
        for entry in source.infolist():
            bare = zipfile.ZipInfo(entry.filename, _EPOCH.timetuple()[:6])
            bare.compress_type = zipfile.ZIP_DEFLATED
            bare.create_system = 0
            target.writestr(bare, replaced.get(entry.filename, source.read(entry)))
    return stream.getvalue()


def _build_core_xml(title: str) -> str:
    return (
        f'{_HEAD}<cp:coreProperties xmlns:cp="http://schemas.openxmlformats.org/package/2006/'
        'metadata/core-properties" xmlns:dc="http://purl.org/dc/elements/1.1/">'
        f"<dc:title>{escape(title)}</dc:title><dc:language>sv-SE</dc:language></cp:coreProperties>"
    )
