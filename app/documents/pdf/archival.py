"""Word files as PDF/A-2b and PDF/UA-1, with what LibreOffice leaves out of them.

The same file, LibreOffice and fonts give the same bytes: what the program takes from its clock
and from chance (dates, identifiers, the date of the colour profile) is taken from the file.
It marks all of a header as decoration, and drops the words of its pictures and of charts: those
who have the document read to them get these back.
"""

from __future__ import annotations

import base64
import hashlib
import json
import re
import unicodedata
import zipfile
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from io import BytesIO
from typing import TYPE_CHECKING, Any

from lxml import etree

from app.documents.domain import strangers_xml
from app.documents.pdf.office import PdfUnavailable, to_pdf

if TYPE_CHECKING:
    import pikepdf

OPTIONS = json.dumps(
    {
        "SelectPdfVersion": {"type": "long", "value": "2"},
        "UseTaggedPDF": {"type": "boolean", "value": "true"},
        "PDFUACompliance": {"type": "boolean", "value": "true"},
        "ExportBookmarks": {"type": "boolean", "value": "true"},
        # The pages as they are read: what is filled in is text, and no comment goes along.
        "ExportFormFields": {"type": "boolean", "value": "false"},
        "ExportNotes": {"type": "boolean", "value": "false"},
    }
)
_W = "{http://schemas.openxmlformats.org/wordprocessingml/2006/main}"
_WP = "{http://schemas.openxmlformats.org/drawingml/2006/wordprocessingDrawing}"
_EMU = 12700  # to the point
_ROUNDING = 2  # points
_STRIPE = 12  # a picture so many times as wide as high is a line, and no logotype
_CREATED = "{http://purl.org/dc/terms/}created"
_TITLE = "{http://purl.org/dc/elements/1.1/}title"
_CORE = "docProps/core.xml"
_HEADER = re.compile(r"word/header\w*\.xml")
_UA = "http://www.aiim.org/pdfua/ns/id/"
_EXTENSIONS = "http://www.aiim.org/pdfa/ns/extension/"
_MOMENT = re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ")
_ICC_DATE = slice(24, 36)  # ICC.1, 7.2.8: six numbers of 16 bits
_LONG_ENOUGH = 40  # letters of the beginning that must be found again

# LibreOffice 7.4 names the PDF/UA schema without describing it, which PDF/A-2 demands
# (ISO 19005-2, 6.6.2.3); later releases describe it themselves.
_DESCRIBED = """<rdf:Description rdf:about=""
   xmlns:pdfaExtension="http://www.aiim.org/pdfa/ns/extension/"
   xmlns:pdfaSchema="http://www.aiim.org/pdfa/ns/schema#"
   xmlns:pdfaProperty="http://www.aiim.org/pdfa/ns/property#">
   <pdfaExtension:schemas><rdf:Bag><rdf:li rdf:parseType="Resource">
    <pdfaSchema:schema>PDF/UA identification</pdfaSchema:schema>
    <pdfaSchema:namespaceURI>http://www.aiim.org/pdfua/ns/id/</pdfaSchema:namespaceURI>
    <pdfaSchema:prefix>pdfuaid</pdfaSchema:prefix>
    <pdfaSchema:property><rdf:Seq><rdf:li rdf:parseType="Resource">
     <pdfaProperty:name>part</pdfaProperty:name>
     <pdfaProperty:valueType>Integer</pdfaProperty:valueType>
     <pdfaProperty:category>internal</pdfaProperty:category>
     <pdfaProperty:description>The part of ISO 14289 that is followed</pdfaProperty:description>
    </rdf:li></rdf:Seq></pdfaSchema:property>
   </rdf:li></rdf:Bag></pdfaExtension:schemas>
  </rdf:Description>
 </rdf:RDF>"""


@dataclass(frozen=True, slots=True)
class _Source:
    """What a Word file says about itself; empty where it says nothing."""

    title: str
    created: str  # "2016-11-18T09:00:00Z"
    beginning: str  # the first words, without spaces
    headers: tuple[etree._Element, ...]
    charts: tuple[str, ...]  # the words of each


def to_archival_pdf(
    content: bytes, *, suffix: str = ".docx", title: str = "", timeout: float = 120
) -> bytes:
    """Return a Word file as PDF/A-2b and PDF/UA-1, with title, language and bookmarks.

    ``title`` is for a file that has none of its own; ``timeout`` is in seconds. The program's word
    is not taken for it: the PDF must hold the file's title and its first words.

    Raises:
        PdfUnavailable: as :func:`to_pdf`, and ``documents.pdf_not_whole`` when the PDF does not
            hold what the file does.
    """
    source, given = _read(content), content
    if title and not source.title:
        given = _titled(content, title)
        source = _read(given)
    made = finish(to_pdf(given, suffix=suffix, timeout=timeout, options=OPTIONS), content)
    if not _is_whole(made, source):
        raise PdfUnavailable("documents.pdf_not_whole")
    return made


def _titled(content: bytes, title: str) -> bytes:
    """Return the file with a title in its properties; PDF/UA wants every document to have one."""
    stream = BytesIO()
    with zipfile.ZipFile(BytesIO(content)) as before, zipfile.ZipFile(stream, "w") as after:
        for entry in before.infolist():
            part = before.read(entry)
            after.writestr(entry, _with_title(part, title) if entry.filename == _CORE else part)
    return stream.getvalue()


def _with_title(core: bytes, title: str) -> bytes:
    properties = _parsed(core)
    found = properties.find(_TITLE)
    if found is None:
        found = etree.SubElement(properties, _TITLE)
    found.text = title
    return etree.tostring(properties, xml_declaration=True, encoding="UTF-8", standalone=True)


def _read(content: bytes) -> _Source:
    """Read the title, the date and the beginning; a file that is no Word file is refused."""
    try:
        with zipfile.ZipFile(BytesIO(content)) as archive:
            names = archive.namelist()
            core = archive.read(_CORE) if _CORE in names else b"<no/>"
            body = archive.read(_main_part(archive))
            headers = [archive.read(name) for name in names if _HEADER.fullmatch(name)]
    except (zipfile.BadZipFile, KeyError, RuntimeError, OSError, EOFError) as error:
        raise PdfUnavailable("documents.pdf_failed") from error
    properties, document = _parsed(core), _parsed(body)
    created = properties.findtext(_CREATED) or ""
    return _Source(
        title=" ".join((properties.findtext(_TITLE) or "").split()),
        created=created if _MOMENT.fullmatch(created) else "",
        beginning=_beginning(document),
        headers=tuple(map(_parsed, headers)),
        charts=_charts_in(document),
    )


def _main_part(archive: zipfile.ZipFile) -> str:
    """Return the name of the part with the text; Word on the web calls it document2.xml."""
    relations = _parsed(archive.read("_rels/.rels"))
    found = (one for one in relations if (one.get("Type") or "").endswith("/officeDocument"))
    target = next(found, relations).get("Target") or "word/document.xml"
    return target.removeprefix("/")


def _parsed(xml: bytes) -> etree._Element:
    try:
        return strangers_xml(xml)
    except etree.XMLSyntaxError as error:
        raise PdfUnavailable("documents.pdf_failed") from error


def _beginning(document: etree._Element) -> str:
    """Return the first paragraph with text, as far as it is to be found again."""
    for paragraph in document.iter(f"{_W}p"):
        text = _plain("".join(part.text or "" for part in paragraph.iter(f"{_W}t")))
        if text:
            return text[:_LONG_ENOUGH]
    return ""


def _plain(text: str) -> str:
    """Return letters and digits only: hyphens, spaces and ligatures are the program's own."""
    return "".join(c for c in unicodedata.normalize("NFKC", text).casefold() if c.isalnum())


def finish(made: bytes, content: bytes) -> bytes:
    """Return LibreOffice's PDF with dates and identifiers taken from the Word file.

    The first half of the identifier is the beginning of the Word file's SHA-256. The schema of
    PDF/UA is described in the metadata when LibreOffice has not done it.
    """
    import pikepdf  # noqa: PLC0415 -- only the worker makes PDFs

    source, identity = _read(content), hashlib.sha256(content).digest()[:16]
    with pikepdf.open(BytesIO(made)) as pdf:
        _set_metadata(pdf, source)
        _name_logotype(pdf, source.headers)
        _name_charts(pdf, source.charts)
        for page in (one for one in pdf.pages if "/Annots" in one.obj):
            page.obj.Tabs = pikepdf.Name.S  # links as they are read; LibreOffice 7.4 misspells it
        if source.created:
            _set_dates(pdf, source.created)
        if "/DocChecksum" in pdf.trailer:  # the program's own, of the bytes before these changes
            del pdf.trailer["/DocChecksum"]
        pdf.trailer.ID = pikepdf.Array([pikepdf.String(identity)] * 2)
        stream = BytesIO()
        pdf.save(
            stream,
            deterministic_id=True,
            fix_metadata_version=False,
            object_stream_mode=pikepdf.ObjectStreamMode.preserve,
        )
    return _with_plain_ends(stream.getvalue())


def _with_plain_ends(content: bytes) -> bytes:
    """Write data anew that ends with half a line break, so that its length is read in one way only.

    The line break that follows would be taken for the other half by whoever checks the length.
    """
    import pikepdf  # noqa: PLC0415 -- only the worker makes PDFs

    with pikepdf.open(BytesIO(content)) as pdf:
        found = [one for one in pdf.objects if isinstance(one, pikepdf.Stream)]
        unclear = [one for one in found if one.read_raw_bytes().endswith(b"\r")]
        for one in unclear:
            letters = base64.a85encode(one.read_raw_bytes()) + b"~>"
            before: Any = one.get("/Filter", [])
            given = [before] if isinstance(before, pikepdf.Name) else list(before)
            ways: Any = one.get("/DecodeParms", [])
            how = [ways] if isinstance(ways, pikepdf.Dictionary) else list(ways)
            one.write(
                letters,
                filter=pikepdf.Array([pikepdf.Name.ASCII85Decode, *given]),
                decode_parms=pikepdf.Array([None, *how]) if how else None,
            )
        if not unclear:
            return content
        return saved_as_packed(pdf)


def saved_as_packed(pdf: pikepdf.Pdf) -> bytes:
    """Return the file; packed anew, data could end with half a line break, which spoils PDF/A."""
    import pikepdf  # noqa: PLC0415 -- only the worker makes PDFs

    stream = BytesIO()
    pdf.save(
        stream,
        deterministic_id=True,
        fix_metadata_version=False,
        compress_streams=False,
        stream_decode_level=pikepdf.StreamDecodeLevel.none,
        object_stream_mode=pikepdf.ObjectStreamMode.preserve,
    )
    return stream.getvalue()


def _set_metadata(pdf: pikepdf.Pdf, source: _Source) -> None:
    found = pdf.Root.Metadata.read_bytes().decode()
    changed = found
    if _UA in found and _EXTENSIONS not in found:
        changed = changed.replace("</rdf:RDF>", _DESCRIBED, 1)
    if source.created:
        changed = _MOMENT.sub(source.created, changed)
    if changed != found:
        pdf.Root.Metadata.write(changed.encode())


def _set_dates(pdf: pikepdf.Pdf, created: str) -> None:
    """Set the date of the file and of its colour profile."""
    digits = re.sub(r"\D", "", created)
    for name in ("/CreationDate", "/ModDate"):
        if name in pdf.docinfo:
            pdf.docinfo[name] = f"D:{digits}Z"
    numbers = (digits[:4], *(digits[at : at + 2] for at in range(4, 14, 2)))
    stamp = b"".join(int(number).to_bytes(2, "big") for number in numbers)
    for intent in pdf.Root.get("/OutputIntents", ()):
        profile = bytearray(intent.DestOutputProfile.read_bytes())
        profile[_ICC_DATE] = stamp
        intent.DestOutputProfile.write(bytes(profile))


def _is_whole(made: bytes, source: _Source) -> bool:
    """Say whether the PDF holds the title and the first words of the file."""
    import pypdf  # noqa: PLC0415 -- only the worker reads PDFs

    reader = pypdf.PdfReader(BytesIO(made))
    titled = _plain(reader.metadata.title or "") if reader.metadata else ""
    first = _plain(reader.pages[0].extract_text()) if reader.pages else ""
    return titled == _plain(source.title) and source.beginning in first


def _described(headers: Iterable[etree._Element]) -> Iterator[tuple[float, float, str]]:
    """Yield width and height in points, and the words, of each picture that has any."""
    for header in headers:
        for size in header.iter(f"{_WP}extent"):
            about = next(size.itersiblings(f"{_WP}docPr"), size)
            sides = (size.get(side, "") for side in ("cx", "cy"))
            wide, high = (int(side) / _EMU if side.isdecimal() else 0 for side in sides)
            if (words := about.get("descr")) and wide < _STRIPE * high:
                yield wide, high, words


def _decorations(steps: list[Any]) -> Iterator[tuple[int, float, float]]:
    """Yield where each decoration begins that is one picture and no text, and how large it is."""
    operators = [str(step.operator) for step in steps]
    for at, operator in enumerate(operators):
        if operator == "BMC" and steps[at].operands[0] == "/Artifact":
            inside = operators[at + 1 : operators.index("EMC", at)]
            if inside.count("Do") == 1 and "cm" in inside and not {"BT", "BMC", "BDC"} & {*inside}:
                wide, _, _, high, _, _ = steps[at + 1 + inside.index("cm")].operands
                yield at, float(wide), float(high)


def _name_logotype(pdf: pikepdf.Pdf, headers: Iterable[etree._Element]) -> None:
    """Make the picture at the head of page one the first thing that is read, by its words."""
    import pikepdf  # noqa: PLC0415 -- only the worker makes PDFs

    described, page = list(_described(headers)), pdf.pages[0]
    if not described or page.obj.get("/StructParents") != 0:
        return
    steps: list[Any] = list(pikepdf.parse_content_stream(page))
    found = (
        (at, words)
        for at, wide, high in _decorations(steps)
        for as_wide, as_high, words in described
        if abs(wide - as_wide) + abs(high - as_high) < _ROUNDING
    )
    at, words = next(found, (0, ""))
    if not words:
        return
    tree: Any = pdf.Root.StructTreeRoot
    document, owners = tree.K[0], tree.ParentTree.Nums[1]  # of the page's marks, by their numbers
    figure, number = pikepdf.Name.Figure, len(owners)
    element = pikepdf.Dictionary(
        Type=pikepdf.Name.StructElem, S=figure, P=document, Pg=page.obj, K=number, Alt=words
    )
    owners.append(pdf.make_indirect(element))
    document.K = pikepdf.Array([owners[number], *document.K])
    steps[at] = ([figure, pikepdf.Dictionary(MCID=number)], pikepdf.Operator("BDC"))
    page.obj.Contents = pdf.make_stream(pikepdf.unparse_content_stream(steps))


def _charts_in(body: etree._Element) -> tuple[str, ...]:
    """Return the words of each chart of a Word file, in order."""
    return tuple(
        about.get("descr", "")
        for about in body.iter(f"{_WP}docPr")
        if any(next(one.iter("{*}chart"), None) is not None for one in about.itersiblings())
    )


def _elements(element: Any) -> Iterator[Any]:
    """Yield everything inside an element of the structure, as it is read."""
    import pikepdf  # noqa: PLC0415 -- only the worker makes PDFs

    inside = element.get("/K", ())
    for child in inside if isinstance(inside, pikepdf.Array) else [inside]:
        if isinstance(child, pikepdf.Dictionary) and "/S" in child:
            yield child
            yield from _elements(child)


def _name_charts(pdf: pikepdf.Pdf, charts: Sequence[str]) -> None:
    """Give the charts their words, if they are the figures that have none."""
    every = _elements(pdf.Root.StructTreeRoot) if charts else ()
    mute = [one for one in every if one.S == "/Figure" and not str(one.get("/Alt", ""))]
    if len(mute) == len(charts):
        for figure, words in zip(mute, charts, strict=True):
            figure.Alt = words
