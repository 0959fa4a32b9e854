"""Tells the files of Office 97-2003 (.doc, .xls, .ppt) apart, and finds their macros and passwords. Pure."""

import re
import struct
from collections.abc import Iterator
from io import BytesIO
from typing import Any

import olefile

DOC, XLS, PPT = "application/msword", "application/vnd.ms-excel", "application/vnd.ms-powerpoint"

_VBA_NAMES = {"vba", "_vba_project", "_vba_project_cur"}
_SECTOR_COUNTS = struct.Struct("<30xH12xI16xI4xI")  # log2 of a sector's size; FAT, mini FAT and DIFAT sectors
_WORD_FLAGS, _WORD_IS_ENCRYPTED = struct.Struct("<10xH"), 0x0100
_RECORD_HEAD = struct.Struct("<HH")
_END_OF_SHEET, _FILE_PASSWORD, _SHEET = 0x000A, 0x002F, 0x0085
_MACRO_SHEET_TYPES = {b"\x01", b"\x06"}  # Excel 4 macros, and a Visual Basic module
_SLIDES_HAVE_MACROS = re.compile(rb"\x02\x00\x00\x04\x0c\x00\x00\x00.{4}[^\x00]\x00\x00\x00", re.DOTALL)  # VBAInfoAtom
_SLIDES_ARE_ENCRYPTED = bytes.fromhex("dfc4d1f3")  # the token of CurrentUserAtom


def sniff_compound_file(content: bytes) -> str:
    """Return DOC, XLS, PPT, "macros" or "locked"; "ole" for any other compound file, or a damaged one."""
    try:
        with _open(content) as container:
            return _sniff_streams(container)
    except Exception:  # noqa: BLE001 -- a corrupt file can make the parser raise anything
        return "ole"


def iter_streams(content: bytes) -> Iterator[bytes]:
    """Yield every stream of a compound file, also of Outlook's. A corrupt file can raise anything."""
    with _open(content) as container:
        for entry in container.direntries:
            if entry and entry.entry_type == olefile.STGTY_STREAM and entry.size:
                yield container._open(entry.isectStart, entry.size).read()  # noqa: SLF001 -- by name it is quadratic


def _open(content: bytes) -> Any:
    """Open a compound file. olefile trusts its sizes, and would follow a looped chain for gigabytes."""
    shift, *counts = _SECTOR_COUNTS.unpack_from(content)
    if sum(counts) << shift > len(content):
        raise ValueError("more sectors than the file has")
    container = olefile.OleFileIO(BytesIO(content))
    # A storage has no content of its own, and Word 2000 may leave rubbish in its size.
    streams = [entry for entry in container.direntries if entry and entry.entry_type != olefile.STGTY_STORAGE]
    if any(entry.size > len(content) for entry in (container.root, *streams)):
        raise ValueError("a stream that is larger than the file")
    return container


def _sniff_streams(container: Any) -> str:
    if container.exists("WordDocument"):
        (flags,) = _WORD_FLAGS.unpack_from(container.openstream("WordDocument").read())
        kind = "locked" if flags & _WORD_IS_ENCRYPTED else DOC
    elif container.exists("PowerPoint Document"):
        kind = _sniff_slides(container)
    elif names := [name for name in ("Workbook", "Book") if container.exists(name)]:
        kind = _sniff_workbook(container.openstream(names[0]).read())
    else:
        return "ole"
    paths = container.listdir(streams=True, storages=True)
    return "macros" if any(path[-1].lower() in _VBA_NAMES for path in paths) else kind


def _sniff_slides(container: Any) -> str:
    if container.openstream("Current User").read()[12:16] == _SLIDES_ARE_ENCRYPTED:
        return "locked"
    return "macros" if _SLIDES_HAVE_MACROS.search(container.openstream("PowerPoint Document").read()) else PPT


def _sniff_workbook(stream: bytes) -> str:
    for kind, body in _iter_global_records(stream):
        if kind == _FILE_PASSWORD:
            return "locked"
        if kind == _SHEET and body[5:6] in _MACRO_SHEET_TYPES:
            return "macros"
    return XLS


def _iter_global_records(stream: bytes) -> Iterator[tuple[int, bytes]]:
    """Yield the type and body of each record before the first sheet."""
    position = 0
    while True:
        kind, size = _RECORD_HEAD.unpack_from(stream, position)
        if kind == _END_OF_SHEET:
            return
        position += _RECORD_HEAD.size + size
        yield kind, stream[position - size : position]
