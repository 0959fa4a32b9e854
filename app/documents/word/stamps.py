"""Stamp a Word file that is sent out for editing, so that it can be recognised when it is uploaded again.

The stamp is signed data in custom document properties. Word, LibreOffice and ONLYOFFICE keep those, and no page prints
them. It holds only hashes of the printed text, so a passage that is cut from the file cannot be recovered from it.
"""

import base64
import hashlib
import hmac
import json
import re
import zipfile
import zlib
from dataclasses import dataclass, field
from io import BytesIO
from textwrap import wrap
from typing import Any

from lxml import etree

from app.kernel.text.office_archive import parse_part

_PART = "docProps/custom.xml"
_NAME = "Klubba"
_PIECE_LENGTH = 250  # Word keeps 255 characters of a property
_HASH_LENGTH, _SIGNATURE_SIZE = 10, 32
_SCHEMAS = "http://schemas.openxmlformats.org/officeDocument/2006"
_PROPERTIES, _TYPES = f"{{{_SCHEMAS}/custom-properties}}", f"{{{_SCHEMAS}/docPropsVTypes}}"
_USER_DEFINED = "{D5CDD505-2E9C-101B-9397-08002B2CF9AE}"  # Office's fixed format id for custom properties
_MEDIA_TYPE = "application/vnd.openxmlformats-officedocument.custom-properties+xml"
# A new part must be declared in two others. By their names: the closing tag, and the XML to insert before it.
_DECLARATIONS = {
    "[Content_Types].xml": ("</Types>", f'<Override PartName="/{_PART}" ContentType="{_MEDIA_TYPE}"/>'),
    "_rels/.rels": (
        "</Relationships>",
        f'<Relationship Id="rIdStamp" Type="{_SCHEMAS}/relationships/custom-properties" Target="{_PART}"/>',
    ),
}


@dataclass(frozen=True, slots=True)
class Origin:
    """A Word file's core properties and its stamp."""

    title: str
    keywords: str
    created: str  # to the minute, since Word drops the seconds
    stamp: str


@dataclass(frozen=True, slots=True)
class Stamper:
    """Hashes and signs with a key of the installation, so that nobody can guess a hashed text or forge a stamp."""

    secret_key: str = field(repr=False)
    purpose: str

    def _digest(self, content: bytes) -> bytes:
        return hmac.digest(self.secret_key.encode(), self.purpose.encode() + b"\0" + content, hashlib.sha256)

    def hash_text(self, text: str) -> str:
        return self._digest(b"text:" + text.encode()).hex()[:_HASH_LENGTH]

    def pack(self, data: Any) -> str:
        """Return signed JSON in base 32. That has no "_", and LibreOffice would read "_x0041_" as an escape."""
        packed = zlib.compress(json.dumps(data, separators=(",", ":")).encode())
        return base64.b32encode(self._digest(b"data:" + packed) + packed).decode()

    def unpack(self, stamp: str) -> Any:
        """Return what ``pack`` was given, or None for anything that it did not make."""
        try:
            content = base64.b32decode(stamp)
        except ValueError:
            return None
        signature, packed = content[:_SIGNATURE_SIZE], content[_SIGNATURE_SIZE:]
        is_genuine = hmac.compare_digest(signature, self._digest(b"data:" + packed))
        return json.loads(zlib.decompress(packed)) if is_genuine else None


def add_stamp(docx: bytes, stamp: str) -> bytes:
    """Return the file with the stamp. A template's own properties stay."""
    stream = BytesIO()
    with zipfile.ZipFile(BytesIO(docx)) as source, zipfile.ZipFile(stream, "w") as target:
        is_new_part = _PART not in source.NameToInfo
        empty = etree.fromstring(f'<Properties xmlns="{_PROPERTIES[1:-1]}" xmlns:vt="{_TYPES[1:-1]}"/>')
        properties = _with_stamp(empty if is_new_part else parse_part(source, _PART), stamp)
        entries = [entry for entry in source.infolist() if entry.filename != _PART]
        for entry in entries:
            blob = source.read(entry)
            if is_new_part and entry.filename in _DECLARATIONS:
                end, declaration = _DECLARATIONS[entry.filename]
                blob = blob.replace(end.encode(), f"{declaration}{end}".encode())
            target.writestr(entry, blob)
        target.writestr(zipfile.ZipInfo(_PART, entries[0].date_time), properties, zipfile.ZIP_DEFLATED)
    return stream.getvalue()


def _with_stamp(root: etree._Element, stamp: str) -> bytes:
    for earlier in _map_stamp_properties(root).values():
        root.remove(earlier)
    for number, piece in enumerate(wrap(stamp, _PIECE_LENGTH), start=1):
        added = etree.SubElement(root, f"{_PROPERTIES}property", fmtid=_USER_DEFINED, name=f"{_NAME}{number}")
        etree.SubElement(added, f"{_TYPES}lpwstr").text = piece
    for pid, element in enumerate(root, start=2):  # property ids must be unique, and 0 and 1 are reserved
        element.set("pid", str(pid))
    return etree.tostring(root, xml_declaration=True, encoding="UTF-8", standalone=True)


def _map_stamp_properties(root: etree._Element) -> dict[int, etree._Element]:
    matches = ((re.fullmatch(rf"{_NAME}([0-9]{{1,4}})", element.get("name", "")), element) for element in root)
    return {int(match[1]): element for match, element in matches if match}


def read_origin(archive: zipfile.ZipFile) -> Origin:
    """Read a file's origin. A missing value is an empty string."""
    core = parse_part(archive, "docProps/core.xml")
    pieces = _map_stamp_properties(parse_part(archive, _PART))
    return Origin(
        title=core.findtext("{*}title", "").strip(),
        keywords=core.findtext("{*}keywords", ""),
        created=core.findtext("{*}created", "")[: len("2017-02-15T12:00")],
        stamp="".join(pieces[number].findtext("*", "") for number in sorted(pieces)),
    )
