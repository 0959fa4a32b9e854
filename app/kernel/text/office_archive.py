"""The zip archive around a Word or Excel file, with its size tested before anything is unpacked."""

import posixpath
import zipfile
from collections.abc import Mapping
from io import BytesIO

from lxml import etree

from app.kernel.text.parsing import ParseError
from app.kernel.text.safe_xml import parse_untrusted_xml

MAX_UNPACKED_MB = 50  # of everything but pictures
MAX_AWAITED_XML_MB = 4  # when a page waits for the text
_LOGO_WIDTH, _LOGO_HEIGHT = 8 * 360_000, 3 * 360_000  # 360 000 units to the centimetre


class LimitError(ParseError):
    """The file holds more than ``limit`` of ``unit``."""

    def __init__(self, limit: int, unit: str) -> None:
        self.limit, self.unit = f"{limit:,}".replace(",", " "), unit
        super().__init__(f"Filen har mer än {self.limit} {unit}. Spara bara det som ska läsas in.")


def open_archive(content: bytes) -> zipfile.ZipFile:
    """Open a zip archive; raise LimitError if it unpacks too large, or BadZipFile."""
    archive = zipfile.ZipFile(BytesIO(content))
    size = sum(part.file_size for part in archive.infolist() if "/media/" not in part.filename)
    if size > MAX_UNPACKED_MB * 1024**2:
        raise LimitError(MAX_UNPACKED_MB, "MB text")
    return archive


def is_long_document(content: bytes) -> bool:
    """Say whether the XML is more than a page can wait for. Nothing is unpacked."""
    with zipfile.ZipFile(BytesIO(content)) as archive:
        size = sum(part.file_size for part in archive.infolist() if part.filename.endswith(".xml"))
    return size > MAX_AWAITED_XML_MB * 1024**2


def parse_part(archive: zipfile.ZipFile, path: str) -> etree._Element:
    """Parse an XML part. A missing part gives an empty element."""
    return parse_untrusted_xml(archive.read(path) if path in archive.NameToInfo else b"<none/>")


def copy_archive(archive: zipfile.ZipFile, changed: Mapping[str, bytes]) -> bytes:
    """Return an uncompressed copy in which the ``changed`` parts have new content."""
    stream = BytesIO()
    with zipfile.ZipFile(stream, "w") as copy:
        for name in archive.namelist():
            copy.writestr(name, changed.get(name) or archive.read(name))
    return stream.getvalue()


def read_links(archive: zipfile.ZipFile, path: str) -> dict[str, tuple[str, str]]:
    """Return the kind and the path of each part that a part refers to, by the link's id."""
    folder, name = posixpath.split(path)
    return {
        link.get("Id", ""): (
            link.get("Type", "").rpartition("/")[2],
            posixpath.normpath(posixpath.join("/", folder, link.get("Target", ""))).lstrip("/"),
        )
        for link in parse_part(archive, f"{folder}/_rels/{name}.rels")
    }


def count_large_pictures(part: etree._Element) -> int:
    """Count the pictures larger than a logo, which may hold a table or a page of text."""
    return sum(
        float(size.get("cx") or 0) > _LOGO_WIDTH and float(size.get("cy") or 0) > _LOGO_HEIGHT
        for size in part.iterfind(".//{*}pic/{*}spPr/{*}xfrm/{*}ext")
    )
