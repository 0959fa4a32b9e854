"""Open uploaded Word files, and remove or reject anything that runs code or fetches content."""

import re
import zipfile
import zlib
from collections.abc import Iterator
from contextlib import contextmanager
from io import BytesIO

from docx import Document
from docx.document import Document as WordDocument
from docx.opc.constants import CONTENT_TYPE as CT
from docx.opc.constants import RELATIONSHIP_TYPE as RT
from docx.opc.exceptions import PackageNotFoundError
from docx.opc.part import Part
from docx.oxml.exceptions import XmlchemyError

from app.documents.word.ooxml import MAX_UNPACKED_SIZE, Element, find, parse_part, qname, remove
from app.kernel.text.spreadsheets.table_reader import OLE_MAGIC

_CONTENT_TYPES = "[Content_Types].xml"
_DOTX = CT.WML_DOCUMENT_MAIN.replace("document.main", "template.main").encode()
_MACROS = re.compile(rb"macroEnabled\w*\.main|vbaProject", re.IGNORECASE)
_OPEN_ERRORS = (
    PackageNotFoundError,
    zipfile.BadZipFile,
    zlib.error,
    EOFError,
    RuntimeError,
    KeyError,
    ValueError,
    SyntaxError,
    AttributeError,  # a part that does not match its content type
)
_SAFE_FIELDS = {  # these only count or repeat the document's own content
    *("PAGE", "NUMPAGES", "SECTION", "SECTIONPAGES", "PAGEREF", "REF", "NOTEREF", "STYLEREF"),
    *("SEQ", "TOC", "TITLE", "SUBJECT", "SYMBOL", "FORMTEXT", "FORMCHECKBOX", "FORMDROPDOWN"),
}
_SAFE_LINK = re.compile(r'\s*(HYPERLINK\s+)?"?(https?://|mailto:|tel:|\\l\b)', re.IGNORECASE)
_EMBEDDED_RELS = ("/oleObject", "/package", "/aFChunk", "/control", "/subDocument")
_LOCAL_RELS = ("/attachedTemplate", "/mailMergeSource", "/recipientData", "/custom-properties")


class UnusableFileError(Exception):
    """The upload cannot be used. The arguments are the reasons, in Swedish."""


@contextmanager
def reject_if_corrupt() -> Iterator[None]:
    """Turn errors from a file that opens but is malformed inside into UnusableFileError."""
    try:
        yield
    except (*_OPEN_ERRORS, LookupError, XmlchemyError) as error:
        raise UnusableFileError("den verkar vara skadad – öppna den i Word och spara den på nytt") from error


def open_docx(content: bytes) -> WordDocument:
    """Open a .docx, or a .dotx as if it were a .docx.

    Raises:
        UnusableFileError: if it is neither, is too large, or contains macros.
    """
    if content.startswith(OLE_MAGIC[:4]):
        raise UnusableFileError(
            "filen är i ett äldre format eller har ett lösenord – spara den i Word som .docx eller .dotx utan lösenord"
        )
    try:
        document = Document(_convert_to_docx(content))
        section_count = len(document.sections)
    except _OPEN_ERRORS as error:
        raise UnusableFileError("filen är inget Word-dokument – välj en .docx eller .dotx") from error
    if not section_count:
        document.element.body.get_or_add_sectPr()
    return document


def _convert_to_docx(content: bytes) -> BytesIO:
    """Repack a .docx or .dotx as a .docx, rejecting oversized files and macros."""
    stream = BytesIO()
    with zipfile.ZipFile(BytesIO(content)) as source, zipfile.ZipFile(stream, "w") as target:
        if sum(entry.file_size for entry in source.infolist()) > MAX_UNPACKED_SIZE:
            raise UnusableFileError("filen är för stor för att vara en mall – förminska bilderna i den")
        types = source.read(_CONTENT_TYPES)
        if _MACROS.search(types):
            raise UnusableFileError("filen innehåller makron – spara den som .docx eller .dotx")
        target.writestr(_CONTENT_TYPES, types.replace(_DOTX, CT.WML_DOCUMENT_MAIN.encode()))
        for entry in set(source.namelist()) - {_CONTENT_TYPES}:
            target.writestr(entry, source.read(entry))
    return stream


def to_bytes(document: WordDocument) -> bytes:
    stream = BytesIO()
    document.save(stream)
    return stream.getvalue()


def clean_template(content: bytes) -> bytes:
    """Strip a template's references to its author's computer; reject external content.

    Raises:
        UnusableFileError: as :func:`open_docx`, or listing everything in the file that would
            fetch content or run code.
    """
    document = open_docx(content)
    for element in find(document.settings.element, "./w:attachedTemplate | ./w:mailMerge"):
        remove(element)
    package = document.part.package
    for rels in (package.rels, *(part.rels for part in package.iter_parts())):
        for key in [key for key, rel in rels.items() if rel.reltype.endswith(_LOCAL_RELS)]:
            del rels[key]
    faults = [fault for part in package.iter_parts() for fault in _find_external_content(part)]
    if faults:
        raise UnusableFileError(*dict.fromkeys(faults))
    return to_bytes(document)


def _find_external_content(part: Part) -> Iterator[str]:
    """Yield a Swedish error for each embedded object, external link or unsafe field."""
    for rel in part.rels.values():
        if rel.reltype.endswith(_EMBEDDED_RELS):
            yield "mallen har ett infogat objekt eller dokument – ta bort det, eller gör en bild"
        elif rel.is_external and not (rel.reltype == RT.HYPERLINK and _SAFE_LINK.match(rel.target_ref)):
            yield f"mallen är länkad till ”{rel.target_ref[:80]}” – bryt länken i Word"
    if "wordprocessingml" in part.content_type and part.content_type.endswith("+xml"):
        root = parse_part(part.blob)
        if find(root, ".//v:*[@src]"):
            yield "mallen har en länkad bild – bryt länken i Word"
        for code in _iter_field_codes(root):
            word = field_keyword(code)
            if word not in _SAFE_FIELDS and not (word == "HYPERLINK" and _SAFE_LINK.match(code)):
                yield f"Word-fältet {word} hämtar något utifrån när dokumentet öppnas – ta bort det"


def _iter_field_codes(root: Element) -> Iterator[str]:
    """Yield each field's code, joining codes that Word has split across runs."""
    open_codes: list[str] = []
    for element in find(root, ".//w:fldSimple | .//w:fldChar | .//w:instrText"):
        kind = element.get(qname("w:fldCharType"))
        if element.tag == qname("w:fldSimple"):
            yield element.get(qname("w:instr"), "")
        elif kind == "begin":
            open_codes.append("")
        elif open_codes and kind == "end":
            yield open_codes.pop()
        elif open_codes:
            open_codes[-1] += element.text or ""
    yield from open_codes


def field_keyword(code: str) -> str:
    """Return the keyword of a field code, such as PAGE."""
    return next(iter(code.replace("\\", " ").upper().split()), "")[:30]
