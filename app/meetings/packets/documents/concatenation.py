"""Concatenates PDFs into one file as a stream, with only one in memory at a time.

Each page gets its stamp and its number on top of its contents; nothing is decoded or redrawn.
"""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import lru_cache
from io import BytesIO
from typing import Any, BinaryIO

from pypdf import PageObject, PdfReader
from pypdf.generic import ArrayObject, DictionaryObject, IndirectObject, NameObject, NullObject, PdfObject, StreamObject

from app.meetings.packets.documents import FONT, FONT_NAME, build_stamp_stream
from app.meetings.packets.domain import Bookmark

_CATALOG, _PAGES, _INFO, _FONT, _SAVE, _OUTLINE, _FIRST_PAGE = range(1, 8)
# What belongs to the file that the page came from, or would run something.
_DROPPED_PAGE_KEYS = {"/Type", "/Parent", "/StructParents", "/B", "/AA", "/PieceInfo", "/Metadata"}
_DROPPED_ANNOTATION_KEYS = {"/Parent", "/StructParent", "/AA"}
_UNSAFE_ACTIONS = {"/JavaScript", "/Launch", "/SubmitForm", "/ImportData"}

Key = tuple[int, int]  # an object's number and generation in its own file
_OWN_FONT: Key = (0, 0)  # the stamp's, which no file's own object can be


class Unreadable(Exception):  # noqa: N818 -- an answer: the file gets a page that says so
    """The PDF is encrypted or damaged."""

    def __init__(self, *, locked: bool) -> None:
        super().__init__("locked" if locked else "damaged")
        self.locked = locked


@dataclass(frozen=True, slots=True)
class Source:
    """A parsed PDF: its pages, and every object that they need."""

    pages: tuple[PageObject, ...]
    objects: Mapping[Key, PdfObject]


@dataclass(frozen=True, slots=True)
class Link:
    """A place on a page that leads to another page of the packet, counted from 1."""

    box: tuple[float, float, float, float]
    page: int


@dataclass(frozen=True, slots=True)
class PdfMetadata:
    """The file's metadata; ``created`` is a PDF date, ``key`` 32 hexadecimal digits."""

    title: str
    author: str
    created: str
    key: str


def parse_pdf(content: bytes) -> Source:
    """Parse a PDF completely into its pages and their objects.

    Raises:
        Unreadable: it needs a password, or is no whole PDF.
    """
    try:
        reader = PdfReader(BytesIO(content))
        if reader.is_encrypted:
            reader.decrypt("")  # many are only protected against change
        source = _read_source(reader)
    except Exception as error:  # a broken file breaks its reader in any way
        raise Unreadable(locked=b"/Encrypt" in content) from error
    if not source.pages:
        raise Unreadable(locked=False)
    return source


def _read_source(reader: PdfReader) -> Source:
    pages = tuple(reader.pages)
    for page in pages:
        build_stamp_stream(page, "", "")  # fails now if the page's dimensions cannot be read
        _resources_with_stamp_font(page.get("/Resources"))
    return Source(pages, _collect_objects(reader, pages))


def _collect_objects(reader: PdfReader, pages: Sequence[PageObject]) -> dict[Key, PdfObject]:
    """Return every object reachable from the pages, without the page tree above them."""
    page_keys = {_key(page.indirect_reference) for page in pages if page.indirect_reference}
    objects: dict[Key, PdfObject] = {}
    pending: list[Any] = [_filter_entries(page) for page in pages]
    while pending:
        for reference in _iter_references(pending.pop()):
            key = _key(reference)
            if key in objects or key in page_keys:
                continue
            target = reader.get_object(reference)
            objects[key] = NullObject() if target is None or _is_page_tree_node(target) else target
            pending.append(objects[key])
    return objects


def _is_page_tree_node(value: PdfObject) -> bool:
    """Return whether the object belongs to the file's page tree, not to a page's contents."""
    return isinstance(value, DictionaryObject) and value.get("/Type") in {"/Pages", "/Page"}


def _key(reference: IndirectObject) -> Key:
    return reference.idnum, reference.generation


def _filter_entries(value: DictionaryObject) -> dict[str, Any]:
    """Return the entries of a PDF dictionary to copy, without unsafe or file-specific ones."""
    entries = dict(value.items())
    if isinstance(value, PageObject):
        return {name: entry for name, entry in entries.items() if name not in _DROPPED_PAGE_KEYS}
    if "/Rect" not in entries or "/Subtype" not in entries:
        return entries
    if _is_unsafe_action(entries.get("/A")):
        del entries["/A"]
    return {name: entry for name, entry in entries.items() if name not in _DROPPED_ANNOTATION_KEYS}


def _is_unsafe_action(action: Any) -> bool:
    """Return whether a link action runs something or moves data, rather than navigating."""
    target = action.get_object() if isinstance(action, IndirectObject) else action
    return isinstance(target, DictionaryObject) and target.get("/S") in _UNSAFE_ACTIONS


def _iter_references(value: Any) -> Iterator[IndirectObject]:
    """Yield the references inside a value, those of inner lists and dictionaries too."""
    pending = [value]
    while pending:
        node = pending.pop()
        if isinstance(node, IndirectObject):
            yield node
        elif isinstance(node, DictionaryObject):
            pending.extend(_filter_entries(node).values())
        elif isinstance(node, dict):
            pending.extend(node.values())
        elif isinstance(node, ArrayObject):
            pending.extend(list.__iter__(node))


class Joiner:
    """Writes a PDF of a known number of pages: add every part in order, then close."""

    def __init__(self, stream: BinaryIO, *, total: int, about: PdfMetadata) -> None:
        self._stream = stream
        self._total = total
        self._about = about
        self._places: dict[int, int] = {}
        self._next = _FIRST_PAGE + total
        self._page = 0
        self._stream.write(b"%PDF-1.7\n%\xe2\xe3\xcf\xd3\n")
        self._write_object(_FONT, FONT)
        self._write_stream(_SAVE, b"q\n")

    def add(self, source: Source, *, stamp: str = "", links: Mapping[int, Sequence[Link]] | None = None) -> None:
        """Write all pages of one part; ``links`` by the page's place in the part, from 0."""
        numbers = self._assign_object_numbers(source)
        for key, value in source.objects.items():
            self._write_object(numbers[key], self._serialize(value, numbers))
        for place, page in enumerate(source.pages):
            self._write_page(page, numbers, stamp, (links or {}).get(place, ()))

    def _assign_object_numbers(self, source: Source) -> dict[Key, int]:
        numbers = {_OWN_FONT: _FONT}
        for key in source.objects:
            numbers[key] = self._next_object_number()
        for index, page in enumerate(source.pages):
            if page.indirect_reference is not None:
                numbers[_key(page.indirect_reference)] = _FIRST_PAGE + self._page + index
        return numbers

    def _next_object_number(self) -> int:
        self._next += 1
        return self._next - 1

    def _write_page(self, page: PageObject, numbers: Mapping[Key, int], stamp: str, links: Sequence[Link]) -> None:
        """Write one page with its stamp and page number; ``links`` replace its annotations."""
        stamp_number = self._next_object_number()
        self._write_stream(stamp_number, build_stamp_stream(page, stamp, f"{self._page + 1} ({self._total})"))
        page_entries = _filter_entries(page)
        content_refs = [
            self._serialize(part, numbers) for part in _list_content_streams(page_entries.pop("/Contents", None))
        ]
        resources = self._serialize(_resources_with_stamp_font(page_entries.pop("/Resources", None)), numbers)
        entries = [
            b"/Type /Page /Parent %d 0 R" % _PAGES,
            b"/Contents [%d 0 R %s %d 0 R]" % (_SAVE, b" ".join(content_refs), stamp_number),
            b"/Resources " + resources,
        ]
        if links:
            page_entries.pop("/Annots", None)
            entries.append(b"/Annots [" + b"\n".join(map(_serialize_link, links)) + b"]")
        entries += [self._serialize_entry(name, value, numbers) for name, value in page_entries.items()]
        self._write_object(_FIRST_PAGE + self._page, b"<< " + b"\n".join(entries) + b" >>")
        self._page += 1

    def _serialize_entry(self, name: str, value: Any, numbers: Mapping[Key, int]) -> bytes:
        return _serialize_key(name) + b" " + self._serialize(value, numbers)

    def _serialize(self, value: Any, numbers: Mapping[Key, int]) -> bytes:
        """Serialize a PDF value, with its references renumbered."""
        if isinstance(value, IndirectObject):
            number = numbers.get(_key(value))
            return b"null" if number is None else b"%d 0 R" % number
        if isinstance(value, StreamObject):
            data = value._data  # noqa: SLF001 -- as it lies in the file, not decoded
            stream_header = {**_filter_entries(value), "/Length": len(data)}
            return self._serialize(stream_header, numbers) + b"\nstream\n" + data + b"\nendstream"
        if isinstance(value, dict):
            entries = _filter_entries(value) if isinstance(value, DictionaryObject) else value
            lines = (self._serialize_entry(name, entry, numbers) for name, entry in entries.items())
            return b"<< " + b"\n".join(lines) + b" >>"
        if isinstance(value, ArrayObject):
            elements = (self._serialize(element, numbers) for element in list.__iter__(value))
            return b"[" + b" ".join(elements) + b"]"
        return b"%d" % value if type(value) is int else _serialize_primitive(value)

    def close(self, marks: Sequence[Bookmark]) -> None:
        """Finish the file: write the page tree, metadata, bookmarks and xref table."""
        if self._page != self._total:
            raise ValueError(f"{self._page} pages were added, {self._total} were promised")
        kids = b" ".join(b"%d 0 R" % (_FIRST_PAGE + n) for n in range(self._total))
        self._write_object(_PAGES, b"<< /Type /Pages /Count %d /Kids [%s] >>" % (self._total, kids))
        self._write_object(_INFO, _serialize_info(self._about))
        first, last = self._write_bookmarks(marks, _OUTLINE)
        outline = b"<< /Type /Outlines /First %d 0 R /Last %d 0 R /Count %d >>" % (first, last, len(marks))
        self._write_object(_OUTLINE, outline)
        self._write_object(
            _CATALOG,
            b"<< /Type /Catalog /Pages %d 0 R /Outlines %d 0 R /PageMode /UseOutlines "
            b"/Lang (sv-SE) /ViewerPreferences << /DisplayDocTitle true >> >>" % (_PAGES, _OUTLINE),
        )
        self._write_xref_table()

    def _write_bookmarks(self, marks: Sequence[Bookmark], parent: int) -> tuple[int, int]:
        """Write bookmarks of one level and those below; returns the numbers of first and last."""
        numbers = [self._next_object_number() for _ in marks]
        for index, (mark, number) in enumerate(zip(marks, numbers, strict=True)):
            entries = [
                b"/Title " + _encode_text(mark.title),
                b"/Parent %d 0 R" % parent,
                b"/Dest [%d 0 R /Fit]" % (_FIRST_PAGE + mark.page - 1),
            ]
            if index:
                entries.append(b"/Prev %d 0 R" % numbers[index - 1])
            if index + 1 < len(numbers):
                entries.append(b"/Next %d 0 R" % numbers[index + 1])
            if mark.children:
                ends = self._write_bookmarks(mark.children, number)
                child_count = len(mark.children)
                entries.append(b"/First %d 0 R /Last %d 0 R /Count %d" % (*ends, child_count))
            self._write_object(number, b"<< " + b"\n".join(entries) + b" >>")
        return numbers[0], numbers[-1]

    def _write_xref_table(self) -> None:
        start = self._stream.tell()
        size = self._next
        lines = [b"%010d 00000 n \n" % self._places[n] for n in range(1, size)]
        self._stream.write(b"xref\n0 %d\n0000000000 65535 f \n%s" % (size, b"".join(lines)))
        key = self._about.key.encode()
        self._stream.write(
            b"trailer\n<< /Size %d /Root %d 0 R /Info %d 0 R /ID [<%s> <%s>] >>\n"
            b"startxref\n%d\n%%%%EOF\n" % (size, _CATALOG, _INFO, key, key, start)
        )

    def _write_object(self, number: int, serialized: bytes) -> None:
        self._places[number] = self._stream.tell()
        self._stream.write(b"%d 0 obj\n%s\nendobj\n" % (number, serialized))

    def _write_stream(self, number: int, data: bytes) -> None:
        self._write_object(number, b"<< /Length %d >>\nstream\n%s\nendstream" % (len(data), data))


def _list_content_streams(value: Any) -> list[Any]:
    """Return the references to a page's content streams, leaving out broken ones."""
    target = value.get_object() if isinstance(value, IndirectObject) else value
    parts = list.__iter__(target) if isinstance(target, ArrayObject) else [value]
    return [part for part in parts if part and isinstance(part.get_object(), StreamObject)]


def _resources_with_stamp_font(value: Any) -> DictionaryObject:
    """Return a page's resources with the font of the stamp; the page's own stay as they are."""
    resources = DictionaryObject(_resolve_dictionary(value))
    fonts = DictionaryObject(_resolve_dictionary(resources.raw_get("/Font") if "/Font" in resources else None))
    fonts[NameObject(FONT_NAME)] = IndirectObject(*_OWN_FONT, None)
    resources[NameObject("/Font")] = fonts
    return resources


def _resolve_dictionary(value: Any) -> dict[Any, Any]:
    target = value.get_object() if isinstance(value, IndirectObject) else value
    return dict(target.items()) if isinstance(target, DictionaryObject) else {}


def _serialize_primitive(value: PdfObject) -> bytes:
    stream = BytesIO()
    value.write_to_stream(stream)
    return stream.getvalue()


@lru_cache(maxsize=256)
def _serialize_key(name: str) -> bytes:
    return _serialize_primitive(NameObject(name))


def _serialize_link(link: Link) -> bytes:
    return b"<< /Type /Annot /Subtype /Link /Rect [%.2f %.2f %.2f %.2f] /Border [0 0 0] /Dest [%d 0 R /Fit] >>" % (
        *link.box,
        _FIRST_PAGE + link.page - 1,
    )


def _encode_text(value: str) -> bytes:
    """Return a text as UTF-16, which every reader takes as it is."""
    return b"<FEFF" + value.encode("utf-16-be", "replace").hex().upper().encode() + b">"


def _serialize_info(about: PdfMetadata) -> bytes:
    pdf_date = about.created.encode()
    return b"<< /Title %s /Author %s /Producer (Klubba) /CreationDate (%s) /ModDate (%s) >>" % (
        _encode_text(about.title),
        _encode_text(about.author),
        pdf_date,
        pdf_date,
    )
