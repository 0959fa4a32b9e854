"""A Word file from the office: opened, and without what runs or fetches anything."""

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

from app.documents.engine.package import LARGEST, Element, find, name, parsed, remove
from app.kernel.tables import OLE

_TYPES = "[Content_Types].xml"
_DOTX = CT.WML_DOCUMENT_MAIN.replace("document.main", "template.main").encode()
_MACROS = re.compile(rb"macroEnabled\w*\.main|vbaProject", re.IGNORECASE)
_UNREADABLE = (
    PackageNotFoundError,
    zipfile.BadZipFile,
    zlib.error,
    EOFError,
    RuntimeError,
    KeyError,
    ValueError,
    SyntaxError,
    AttributeError,  # a part that is something else than it says
)
_OWN_FIELDS = {  # they count, or repeat what stands in the document
    *("PAGE", "NUMPAGES", "SECTION", "SECTIONPAGES", "PAGEREF", "REF", "NOTEREF", "STYLEREF"),
    *("SEQ", "TOC", "TITLE", "SUBJECT", "SYMBOL", "FORMTEXT", "FORMCHECKBOX", "FORMDROPDOWN"),
}
_WEB = re.compile(r'\s*(HYPERLINK\s+)?"?(https?://|mailto:|tel:|\\l\b)', re.IGNORECASE)
_EMBEDDED = ("/oleObject", "/package", "/aFChunk", "/control", "/subDocument")
_OF_THE_COMPUTER = ("/attachedTemplate", "/mailMergeSource", "/recipientData", "/custom-properties")


class Unusable(Exception):  # noqa: N818 -- an answer
    """The file cannot be used; the arguments say why, in Swedish."""


@contextmanager
def or_damaged() -> Iterator[None]:
    """Refuse a file that opens, and turns out further in not to be what Word writes."""
    try:
        yield
    except (*_UNREADABLE, LookupError, XmlchemyError) as error:
        raise Unusable("den verkar vara skadad – öppna den i Word och spara den på nytt") from error


def opened(content: bytes) -> WordDocument:
    """Open a .docx, or a .dotx as if it were one.

    Raises:
        Unusable: it is no such file, is too large, or holds macros.
    """
    if content.startswith(OLE[:4]):
        raise Unusable(
            "filen är i ett äldre format eller har ett lösenord – spara den i Word som .docx "
            "eller .dotx utan lösenord"
        )
    try:
        document = Document(_as_docx(content))
        sections = len(document.sections)
    except _UNREADABLE as error:
        raise Unusable("filen är inget Word-dokument – välj en .docx eller .dotx") from error
    if not sections:
        document.element.body.get_or_add_sectPr()
    return document


def _as_docx(content: bytes) -> BytesIO:
    stream = BytesIO()
    with zipfile.ZipFile(BytesIO(content)) as before, zipfile.ZipFile(stream, "w") as after:
        if sum(entry.file_size for entry in before.infolist()) > LARGEST:
            raise Unusable("filen är för stor för att vara en mall – förminska bilderna i den")
        types = before.read(_TYPES)
        if _MACROS.search(types):
            raise Unusable("filen innehåller makron – spara den som .docx eller .dotx")
        after.writestr(_TYPES, types.replace(_DOTX, CT.WML_DOCUMENT_MAIN.encode()))
        for entry in set(before.namelist()) - {_TYPES}:
            after.writestr(entry, before.read(entry))
    return stream


def saved(document: WordDocument) -> bytes:
    """Return the document as a .docx."""
    stream = BytesIO()
    document.save(stream)
    return stream.getvalue()


def cleaned_template(content: bytes) -> bytes:
    """Return a restyled template without its ties to the computer that it was saved on.

    Raises:
        Unusable: as :func:`opened`, and with everything in it that would fetch or run something.
    """
    document = opened(content)
    for element in find(document.settings.element, "./w:attachedTemplate | ./w:mailMerge"):
        remove(element)
    package = document.part.package
    for rels in (package.rels, *(part.rels for part in package.iter_parts())):
        for key in [key for key, rel in rels.items() if rel.reltype.endswith(_OF_THE_COMPUTER)]:
            del rels[key]
    faults = [fault for part in package.iter_parts() for fault in _outward(part)]
    if faults:
        raise Unusable(*dict.fromkeys(faults))
    return saved(document)


def _outward(part: Part) -> Iterator[str]:
    for rel in part.rels.values():
        if rel.reltype.endswith(_EMBEDDED):
            yield "mallen har ett infogat objekt eller dokument – ta bort det, eller gör en bild"
        elif rel.is_external and not (rel.reltype == RT.HYPERLINK and _WEB.match(rel.target_ref)):
            yield f"mallen är länkad till ”{rel.target_ref[:80]}” – bryt länken i Word"
    if "wordprocessingml" in part.content_type and part.content_type.endswith("+xml"):
        root = parsed(part.blob)
        if find(root, ".//v:*[@src]"):
            yield "mallen har en länkad bild – bryt länken i Word"
        for code in _codes(root):
            word = field_word(code)
            if word not in _OWN_FIELDS and not (word == "HYPERLINK" and _WEB.match(code)):
                yield f"Word-fältet {word} hämtar något utifrån när dokumentet öppnas – ta bort det"


def _codes(root: Element) -> Iterator[str]:
    """Yield the code of every field; Word may have split one over runs."""
    begun: list[str] = []
    for element in find(root, ".//w:fldSimple | .//w:fldChar | .//w:instrText"):
        kind = element.get(name("w:fldCharType"))
        if element.tag == name("w:fldSimple"):
            yield element.get(name("w:instr"), "")
        elif kind == "begin":
            begun.append("")
        elif begun and kind == "end":
            yield begun.pop()
        elif begun:
            begun[-1] += element.text or ""
    yield from begun


def field_word(code: str) -> str:
    """Return what kind of field a code is: "PAGE"."""
    return next(iter(code.replace("\\", " ").upper().split()), "")[:30]
