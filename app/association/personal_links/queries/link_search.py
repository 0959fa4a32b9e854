"""Searches a message or a file for personal links, unpacking everything that it contains.

The search is recursive. A zip archive, an old Office file or a PDF is split into its parts. Anything else is searched
as text, and its encoded sections are decoded and searched in turn. Depth, size and time are limited.

A personal link lets anybody who has it act as its owner. The ordinary e-mail parser is not enough to find one: it
rejects broken messages and keeps only the visible text, while a user can download the original and read every byte.
"""

import binascii
import hashlib
import re
import struct
import time
import zipfile
import zlib
from collections.abc import Collection, Iterator
from contextlib import closing, suppress
from io import BytesIO
from itertools import count
from typing import NamedTuple

from app.association.personal_links.domain import LinkShape, find_keys
from app.documents.pdf.page_images import open_pdf
from app.kernel.text import emails, old_office
from app.kernel.text.spreadsheets.table_reader import OLE_MAGIC

_MEGABYTE = 1024 * 1024
_MAX_UNPACKED = 200 * _MEGABYTE  # in all
_MAX_PART_SIZE = 30 * _MEGABYTE
_MAX_RTF_SIZE = _MEGABYTE  # compressed
_MAX_DEPTH = 12
_MAX_KEYS = 5000
_BATCH_SECONDS = 0.1  # of reading pages, before PDFium's lock is released and the time is checked
_CHUNK_SIZE = _MEGABYTE // 4  # the time is checked between chunks
_OVERLAP = 16 * 1024  # more than a link with the markup that may divide it
_PICTURES = (b"\xff\xd8\xff", b"\x89PNG", b"GIF8", b"II*\0", b"MM\0*")
_QUOTE_MARKS = re.compile(rb"\n(?:[ \t]{0,4}>){1,20} ?")
_PIECE = re.compile(rb"(?s:.{1,100000})[^\r\n]*")  # ends where a line ends
_ENCODING_HEADER = re.compile(rb"(?i:transfer-encoding:\s{0,20}\"?(base64|quoted-printable))")
_BLANK_LINE = re.compile(rb"\n[ \t]*\n")
_END_OF_BASE64 = re.compile(rb"[^A-Za-z0-9+/\s]")
_ENCODED_WORDS = re.compile(rb"(?:=\?[^?\s]{1,40}\?[bBqQ]\?[^?]{0,2000}\?=\s{0,20}){1,200}")
_ENCODED_WORD = re.compile(rb"=\?[^?]+\?(.)\?([^?]*)\?=")
_RTF_HEADER = struct.Struct("<II")  # the compressed and the unpacked size, before "LZFu"


class Search(NamedTuple):
    keys: set[str]
    is_complete: bool  # otherwise the time ran out


class _OutOfTimeError(Exception):
    """The time for one file is used up."""


def search(content: bytes, shapes: Collection[LinkShape], *, seconds: float) -> Search:
    """Return the secret keys of the links in a file of any type. What cannot be unpacked is read as it is.

    ``seconds`` is processor time, so that a busy machine gives the same result.
    """
    searcher = _Searcher(shapes, deadline=time.thread_time() + seconds)
    try:
        searcher.read(content, depth=0)
    except _OutOfTimeError:
        return Search(searcher.keys, is_complete=False)
    return Search(searcher.keys, is_complete=True)


class _Searcher:
    def __init__(self, shapes: Collection[LinkShape], deadline: float) -> None:
        self.keys: set[str] = set()
        self._shapes = shapes
        self._deadline = deadline
        self._bytes_left = _MAX_UNPACKED
        self._seen: set[bytes] = set()

    def read(self, content: bytes, depth: int) -> None:
        self._check_time()
        self._bytes_left -= len(content)
        digest = hashlib.sha256(content).digest()
        if digest in self._seen or content.startswith(_PICTURES):
            return
        self._seen.add(digest)
        if content.startswith(b"PK\3\4"):  # a zip archive
            parts = _iter_archive(content)
        elif content.startswith(OLE_MAGIC):
            parts = old_office.iter_streams(content)
        elif content[:1024].lstrip().startswith(b"%PDF-"):
            self._read_parts(_iter_pdf_annotations(content), depth)
            parts = _iter_pdf(content)
        else:
            self._read_message(content, depth)
            return
        if not self._read_parts(parts, depth):
            self._read_text(content)

    def _read_message(self, content: bytes, depth: int) -> None:
        """Search the first chunk, then the encoded parts, then the rest, so the likeliest places come first."""
        self._read_text(content[: _CHUNK_SIZE + _OVERLAP])
        self._read_parts(_iter_encoded(content), depth)
        self._read_text(content[_CHUNK_SIZE:])

    def _read_parts(self, parts: Iterator[bytes], depth: int) -> bool:
        """Return False if the container is broken."""
        try:
            for part in parts:
                if depth >= _MAX_DEPTH or self._bytes_left < 0:
                    break
                self.read(part, depth + 1)
        except _OutOfTimeError:
            raise
        except Exception:  # noqa: BLE001 -- a corrupt file can make a parser raise anything
            return False
        return True

    def _read_text(self, text: bytes) -> None:
        for start in range(0, len(text), _CHUNK_SIZE):
            self._check_time()
            chunk = text[start : start + _CHUNK_SIZE + _OVERLAP]
            is_only_base64 = len(chunk) > _CHUNK_SIZE and not _END_OF_BASE64.search(chunk)  # searched once decoded
            if len(self.keys) < _MAX_KEYS and not is_only_base64:
                self.keys |= find_keys(chunk.replace(b"\r\n", b"\n"), self._shapes)

    def _check_time(self) -> None:
        if time.thread_time() > self._deadline:
            raise _OutOfTimeError


def _iter_archive(content: bytes) -> Iterator[bytes]:
    """Yield the parts of a zip archive, which is also what a Word file is. Skip the locked and the damaged."""
    with zipfile.ZipFile(BytesIO(content)) as archive:
        for member in archive.infolist():
            if member.compress_type in {zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED}:  # the others unpack without a bound
                with suppress(RuntimeError, zipfile.BadZipFile, zlib.error), archive.open(member) as file:
                    yield file.read(_MAX_PART_SIZE)


def _iter_pdf_annotations(content: bytes) -> Iterator[bytes]:
    """Yield where a PDF's links lead, and its comments."""
    import pikepdf  # noqa: PLC0415 -- large, and seldom needed by the web server

    with pikepdf.open(BytesIO(content)) as pdf:
        for page in pdf.pages:
            for annotation in page.get("/Annots", ()):
                if isinstance(annotation, pikepdf.Dictionary):
                    action = annotation.get("/A")
                    address = action.get("/URI", "") if isinstance(action, pikepdf.Dictionary) else ""
                    yield f"{address} {annotation.get('/Contents', '')}".encode()


def _iter_pdf(content: bytes) -> Iterator[bytes]:
    """Yield a PDF's page texts and attached files. It is closed before each yield, as a part may be another PDF."""
    pages_read = 0
    while texts := _read_page_batch(content, start=pages_read):
        pages_read += len(texts)
        for text in texts:
            yield text.encode("utf-8", "ignore")
            yield re.sub("[\x02\ufffe]", "-", text).encode("utf-8", "ignore")  # PDFium's marks for a hyphen at a break
    for index in count():
        with open_pdf(content, with_forms=False) as document:
            if index >= document.count_attachments():
                return
            attached = bytes(document.get_attachment(index).get_data())
        yield attached


def _read_page_batch(content: bytes, start: int) -> list[str]:
    """Return the text of the next pages. A broken page has none."""
    texts: list[str] = []
    with open_pdf(content, with_forms=False) as document:
        deadline = time.thread_time() + _BATCH_SECONDS
        for index in range(start, len(document)):
            text = ""
            with suppress(RuntimeError), closing(document[index]) as page:  # the base of PdfiumError
                text = page.get_textpage().get_text_range()
            texts.append(text)
            if time.thread_time() > deadline:
                break
    return texts


def _iter_encoded(content: bytes) -> Iterator[bytes]:
    """Yield what is encoded within a text, also where a bounce or a reply quotes a message's source."""
    pieces = []
    for piece in _PIECE.finditer(content):
        pieces.append(_QUOTE_MARKS.sub(b"\n", piece[0].replace(b"\r\n", b"\n")))
        yield b""  # lets the time be checked
    text = b"".join(pieces)
    for words in _ENCODED_WORDS.finditer(text):
        yield b"".join(
            binascii.a2b_qp(encoded, header=True) if encoding in b"qQ" else _decode_base64(encoded)
            for encoding, encoded in _ENCODED_WORD.findall(words[0])
        )
    yield from _iter_mime_parts(text)
    if b"=\n" in text:  # quoted-printable whose header is missing, or that holds headers itself
        yield binascii.a2b_qp(text[:_MEGABYTE])
    yield from _iter_compressed_rtf(content)
    if b"pkcs7-mime" in text:  # S/MIME, which the e-mail parser can unwrap
        with suppress(emails.UnreadableMessage):
            message = emails.read_message(content)
            yield message.full_text.encode()
            yield from (file.content for file in message.files)


def _iter_mime_parts(text: bytes) -> Iterator[bytes]:
    """Yield each encoded body. It is taken to reach to the next such header, so that no boundary need be intact."""
    header = _ENCODING_HEADER.search(text)
    while header and (blank_line := _BLANK_LINE.search(text, header.end())):
        following = _ENCODING_HEADER.search(text, blank_line.end())
        body = text[blank_line.end() : following.start() if following else len(text)]
        yield _decode_base64(body) if header[1].lower() == b"base64" else binascii.a2b_qp(body)
        header = following


def _decode_base64(encoded: bytes) -> bytes:
    """Decode up to the first character that is not base64. The end is padded, so that truncated text decodes too."""
    end = _END_OF_BASE64.search(encoded)
    letters = encoded[: end.start() if end else None].translate(None, b" \t\r\n\v\f")
    return binascii.a2b_base64(letters + (b"A==" if len(letters) % 4 == 1 else b"=="))


def _iter_compressed_rtf(content: bytes) -> Iterator[bytes]:
    """Yield the text that Outlook keeps as compressed RTF, in a .msg file or a winmail.dat."""
    for magic in re.finditer(rb"(?<=\0)LZFu", content):
        import compressed_rtf  # noqa: PLC0415 -- seldom needed

        start = max(0, magic.start() - _RTF_HEADER.size)
        size, _ = _RTF_HEADER.unpack_from(content, start)
        rtf = b""
        with suppress(Exception):  # the library raises nothing more exact
            rtf = compressed_rtf.decompress(content[start : start + 4 + size]) if size <= _MAX_RTF_SIZE else b""
        yield rtf
