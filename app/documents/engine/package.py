"""The Word file as a container: opened, tidied, and written as the same bytes every time."""

import re
import zipfile
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from functools import lru_cache
from io import BytesIO
from typing import TypeAlias, cast
from xml.sax.saxutils import escape, quoteattr

from docx.opc.constants import CONTENT_TYPE as CT
from docx.opc.constants import RELATIONSHIP_TYPE as RT
from docx.opc.exceptions import PackageNotFoundError
from docx.oxml import parse_xml
from docx.oxml.ns import nsmap, qn
from docx.package import Package
from lxml import etree

from app.documents.engine.vocabulary import clean

Element: TypeAlias = etree._Element  # noqa: SLF001  the only name it has

PARAGRAPH: str = qn("w:p")
TEXT: str = qn("w:t")
TABLE: str = qn("w:tbl")
ROW: str = qn("w:tr")
CONTROL: str = qn("w:sdt")
CONTROL_CONTENT: str = qn("w:sdtContent")
NAMES = {
    **{key: nsmap[key] for key in ("w", "wp", "a", "r", "pic")},
    "mc": "http://schemas.openxmlformats.org/markup-compatibility/2006",
    "wps": "http://schemas.microsoft.com/office/word/2010/wordprocessingShape",
    "v": "urn:schemas-microsoft-com:vml",
    "o": "urn:schemas-microsoft-com:office:office",
}


def name(prefixed: str) -> str:
    """The full name of ``w:tag``."""
    return str(qn(prefixed))


def find(element: Element, path: str) -> list[Element]:
    """Return the elements that an XPath finds."""
    return cast("list[Element]", _compiled(path)(element))


def value(element: Element, path: str) -> str:
    """Return the first attribute or text that an XPath finds, or nothing."""
    return str(_compiled(f"string({path})")(element))


def parsed(xml: bytes | None) -> Element:
    """Return the root of a part; one that is lacking holds nothing."""
    return cast("Element", parse_xml(xml or b"<none/>"))


@lru_cache(maxsize=512)
def _compiled(path: str) -> etree.XPath:
    return etree.XPath(path, namespaces=NAMES)


def around(element: Element) -> Element | None:
    """The nearest paragraph around an element."""
    return next(element.iterancestors(PARAGRAPH), None)


def texts(paragraph: Element) -> list[Element]:
    """The text elements of a paragraph itself, leaving out those of text boxes anchored in it."""
    return [text for text in paragraph.iter(TEXT) if around(text) is paragraph]


def cells(row: Element) -> list[Element]:
    """The cells of a table row, also those inside content controls."""
    return find(row, "./w:tc | ./w:sdt/w:sdtContent/w:tc")


def instruction(order: str) -> Element:
    """A processing instruction: how the layout of a template is kept through serialising."""
    return etree.ProcessingInstruction("klubba", order)


def wrap(order: str, first: Element, last: Element | None = None) -> None:
    """Put an opening and a closing instruction next to the elements."""
    first.addprevious(instruction(f"open {order}"))
    (first if last is None else last).addnext(instruction("close"))


def remove(element: Element) -> None:
    """Take an element out of its tree."""
    cast("Element", element.getparent()).remove(element)


def unwrap(element: Element, inside: Element | None = None) -> None:
    """Put what an element holds in its place."""
    for child in list(element if inside is None else inside):
        element.addprevious(child)
    remove(element)


_EDITS_COMMENTS = ".//w:commentRangeStart | .//w:commentRangeEnd"
_NOTED = ".//w:commentReference"
_REMOVED = ".//w:del[w:r] | .//w:moveFrom[w:r]"
_ADDED = ".//w:ins[*] | .//w:moveTo[*]"
_MARKS = (
    ".//w:ins | .//w:del | .//w:moveFrom | .//w:moveTo | .//w:moveFromRangeStart "
    "| .//w:moveFromRangeEnd | .//w:moveToRangeStart | .//w:moveToRangeEnd"
    "| .//*[substring(local-name(), string-length(local-name()) - 5) = 'Change']"
)


def settle(root: Element) -> None:
    """Accept every tracked change and leave out the comments, as Word does before it prints."""
    for row in find(root, ".//w:tr[w:trPr/w:del]"):
        remove(row)
    for element in find(root, f"{_EDITS_COMMENTS} | {_REMOVED}"):
        remove(element)
    for reference in find(root, _NOTED):
        run = reference.getparent()
        remove(reference if run is None or run.tag != name("w:r") else run)
    for added in find(root, _ADDED):
        unwrap(added)
    for mark in find(root, _MARKS):
        remove(mark)


def edit_faults(root: Element) -> Iterator[tuple[int, str]]:
    """Return the number of the paragraph and what stands in it, for each comment and change."""
    for number, paragraph in enumerate(root.iter(PARAGRAPH), start=1):
        around = f"”{text_of(paragraph).strip()[:60]}”"
        if find(paragraph, _NOTED):
            yield number, f"kommentar vid {around} – ta bort den"
        if find(paragraph, _MARKS):
            yield number, f"spårad ändring i {around} – godta eller avvisa den i Word"


_EFFECTS = "http://schemas.microsoft.com/office/2007/relationships/stylesWithEffects"
_MICROSOFT = "http://schemas.microsoft.com/office"
_COMMENTS = (  # with who wrote them, and what newer versions of Word add
    RT.COMMENTS,
    f"{_MICROSOFT}/2011/relationships/commentsExtended",
    f"{_MICROSOFT}/2011/relationships/people",
    f"{_MICROSOFT}/2016/09/relationships/commentsIds",
    f"{_MICROSOFT}/2018/08/relationships/commentsExtensible",
)
_UNWANTED = (_EFFECTS, RT.THUMBNAIL, RT.CUSTOM_XML, *_COMMENTS)
_PASSING = ".//w:proofErr | .//w:lastRenderedPageBreak"
_PASSING_ATTRIBUTE = re.compile(r"\}(rsid\w*|paraId|textId)$")
_HEAD = b'<?xml version="1.0" encoding="UTF-8" standalone="yes"?>\n'
_APP = _HEAD + (
    b'<Properties xmlns="http://schemas.openxmlformats.org/officeDocument/2006/'
    b'extended-properties"><Application>Klubba</Application></Properties>'
)
_EARLIEST = datetime(1980, 1, 1, tzinfo=UTC)  # a zip knows no earlier time
_UNREADABLE = (
    PackageNotFoundError,
    zipfile.BadZipFile,
    RuntimeError,  # an encrypted file
    KeyError,
    ValueError,
    SyntaxError,  # broken XML
)
LANGUAGE = "sv-SE"
LARGEST = 60_000_000  # bytes unpacked; more is no template


@dataclass(frozen=True, slots=True)
class Properties:
    """What the document says about itself in its core properties."""

    title: str
    subject: str
    keywords: str
    author: str
    created: datetime  # aware, UTC; also the timestamp of every entry in the zip
    identifier: str = ""  # the case number


class NotWordError(Exception):
    """The bytes are no Word document that can be used; the message is Swedish."""


@dataclass(frozen=True, slots=True)
class Parts:
    """The parts of a Word file by name, and which of them the engine treats in a way of its own."""

    blobs: Mapping[str, bytes]
    types: Mapping[str, str]  # content type by name

    def named(self, *endings: str) -> list[str]:
        """Names of the parts whose content type ends so, in the order of the file."""
        return [name for name in self.blobs if self.types.get(name, "").endswith(endings)]

    def first(self, ending: str) -> bytes | None:
        """The content of the part whose content type ends so."""
        return next((self.blobs[name] for name in self.named(ending)), None)

    @property
    def stories(self) -> list[str]:
        """The parts that hold text: body, headers, footers, notes."""
        kinds = ("document.main", "header", "footer", "footnotes", "endnotes")
        return self.named(*(f"{kind}+xml" for kind in kinds))


def open_parts(template: bytes) -> Parts:
    """Open a Word file and leave out what no document needs.

    Raises:
        NotWordError: when the bytes cannot be opened, are too large, or hold macros.
    """
    package = _opened(template)
    for rels in (package.rels, package.main_document_part.rels):
        for key in [key for key, rel in rels.items() if rel.reltype in _UNWANTED]:
            del rels[key]
    package.core_properties.title = ""  # makes the part when the template lacks it
    stream = BytesIO()
    package.save(stream)
    types = {part.partname.membername: part.content_type for part in package.iter_parts()}
    with zipfile.ZipFile(stream) as archive:
        return Parts({name: archive.read(name) for name in archive.namelist()}, types)


def _opened(template: bytes) -> Package:
    try:
        with zipfile.ZipFile(BytesIO(template)) as archive:
            if sum(entry.file_size for entry in archive.infolist()) > LARGEST:
                raise NotWordError("filen är för stor för att vara en mall")
        package: Package = Package.open(BytesIO(template))
        kind = package.main_document_part.content_type
    except _UNREADABLE as error:
        raise NotWordError("filen är inget Word-dokument (.docx)") from error
    if kind != CT.WML_DOCUMENT_MAIN:
        raise NotWordError("filen ska vara ett Word-dokument utan makron (.docx)")
    return package


def parse_story(blob: bytes) -> Element:
    """Parse a part and drop what Word leaves behind while somebody edits."""
    root = parsed(blob)
    settle(root)
    for passing in find(root, _PASSING):
        remove(passing)
    for element in root.iter():
        for key in [key for key in element.attrib if _PASSING_ATTRIBUTE.search(str(key))]:
            del element.attrib[key]
    return root


def relations_of(part: str) -> str:
    """Return the name of the part that says what a part refers to."""
    folder, _, name = part.rpartition("/")
    return f"{folder}/_rels/{name}.rels"


def with_links(relations: bytes, links: Mapping[str, str]) -> bytes:
    """Add addresses outside the file, each by its name, to what a part refers to."""
    added = "".join(
        f'<Relationship Id="{name}" Type="{RT.HYPERLINK}" Target={quoteattr(address)} '
        'TargetMode="External"/>'
        for address, name in links.items()
    )
    return relations.replace(b"</Relationships>", f"{added}</Relationships>".encode())


def written(parts: Parts, properties: Properties) -> bytes:
    """Write the file: the same parts and properties give the same bytes."""
    made = {
        **dict.fromkeys(parts.named("core-properties+xml"), _core(properties)),
        **dict.fromkeys(parts.named("extended-properties+xml"), _APP),
    }
    when = max(properties.created.astimezone(UTC), _EARLIEST).timetuple()[:6]
    stream = BytesIO()
    with zipfile.ZipFile(stream, "w", zipfile.ZIP_DEFLATED, compresslevel=6) as archive:
        for name, blob in parts.blobs.items():
            entry = zipfile.ZipInfo(name, when)
            entry.compress_type = zipfile.ZIP_DEFLATED
            entry.create_system = 0  # the same on every system
            archive.writestr(entry, made.get(name, blob))
    return stream.getvalue()


def _core(properties: Properties) -> bytes:
    when = properties.created.astimezone(UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
    fields = {
        "dc:title": properties.title,
        "dc:subject": properties.subject,
        "dc:creator": properties.author,
        "cp:keywords": properties.keywords,
        "dc:identifier": properties.identifier,
        "dc:language": LANGUAGE,
        "cp:lastModifiedBy": properties.author,
    }
    xml = "".join(f"<{tag}>{escape(clean(text))}</{tag}>" for tag, text in fields.items() if text)
    dates = "".join(
        f'<dcterms:{tag} xsi:type="dcterms:W3CDTF">{when}</dcterms:{tag}>'
        for tag in ("created", "modified")
    )
    core = (
        '<cp:coreProperties xmlns:cp="http://schemas.openxmlformats.org/package/2006/metadata/'
        'core-properties" xmlns:dc="http://purl.org/dc/elements/1.1/" '
        'xmlns:dcterms="http://purl.org/dc/terms/" '
        'xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance">'
        f"{xml}{dates}<cp:revision>1</cp:revision></cp:coreProperties>"
    )
    return _HEAD + core.encode()


TOKEN = re.compile(r"\{\{\s*([#?^/]?)\s*([\w.]+)\s*\}\}")


_SPACE = "{http://www.w3.org/XML/1998/namespace}space"


@dataclass(frozen=True, slots=True)
class Token:
    """One pair of braces: ``mark`` is "" for a field, # each, ? when any, ^ when none, / end."""

    mark: str
    path: str


def text_of(paragraph: Element) -> str:
    """The text of a paragraph as one string."""
    return "".join(text.text or "" for text in texts(paragraph))


def tokens(string: str) -> list[Token]:
    """All tokens of a string, in order."""
    return [Token(*match.groups()) for match in TOKEN.finditer(string)]


def fields(paragraph: Element) -> list[str]:
    """The paths of a paragraph's fields, in order."""
    return [token.path for token in tokens(text_of(paragraph)) if not token.mark]


def block_mark(element: Element) -> Token | None:
    """The mark of a paragraph that holds nothing but the start or end of a block."""
    match = TOKEN.fullmatch(text_of(element).strip()) if element.tag == PARAGRAPH else None
    return Token(*match.groups()) if match and match[1] else None


def lone_field(paragraph: Element) -> str | None:
    """The path of a paragraph that holds nothing but one field."""
    match = TOKEN.fullmatch(text_of(paragraph).strip())
    return match[2] if match and not match[1] else None


def join_split_tokens(paragraph: Element) -> None:
    """Put a token that Word split over runs whole into the first run it touches."""
    elements = texts(paragraph)
    whole = "".join(element.text or "" for element in elements)
    if "{{" not in whole:
        return
    owner = [n for n, element in enumerate(elements) for _ in element.text or ""]
    for match in TOKEN.finditer(whole):
        first, span = owner[match.start()], match.end() - match.start()
        owner[match.start() : match.end()] = [first] * span
    for n, element in enumerate(elements):
        element.text = "".join(c for c, own in zip(whole, owner, strict=True) if own == n)
        element.set(_SPACE, "preserve")
