"""Reads the demonstration's data: TOML files in ``demonstration/``, into dataclasses. Also makes its PDFs.

A key is called as its field, and may be left out when the field has a default.
"""

import tomllib
from dataclasses import is_dataclass
from enum import EnumType
from types import UnionType
from typing import Any, get_args, get_origin, get_type_hints

from app.config import ROOT


def read_seed(name: str) -> dict[str, Any]:
    """Read a TOML file from ``demonstration/``."""
    return tomllib.loads((ROOT / "demonstration" / f"{name}.toml").read_text(encoding="utf-8"))


def to_dataclass[Row](kind: type[Row], table: dict[str, Any]) -> Row:
    """Convert a TOML table to a dataclass, coercing each value to its field's type."""
    types = get_type_hints(kind)
    return kind(**{name: _coerce(types[name], value) for name, value in table.items()})


def _coerce(kind: Any, value: Any) -> Any:
    type_args = get_args(kind)
    if isinstance(kind, UnionType):  # "X | None", and TOML has no None
        return _coerce(type_args[0], value)
    if get_origin(kind) is tuple:
        kinds = [type_args[0]] * len(value) if type_args[-1] is ... else type_args
        return tuple(_coerce(*pair) for pair in zip(kinds, value, strict=True))
    if isinstance(kind, EnumType):
        return kind(value)
    if isinstance(kind, type) and is_dataclass(kind) and isinstance(value, dict):
        return to_dataclass(kind, value)
    return value


def one_page_pdf(title: str) -> bytes:
    """Return a small PDF with one line of text, for papers whose content does not matter."""
    line = title.encode("cp1252", "replace").replace(b"(", b"[").replace(b")", b"]")
    stream = b"BT /F1 18 Tf 72 720 Td (" + line + b") Tj ET"
    objects = [
        b"<< /Type /Catalog /Pages 2 0 R >>",
        b"<< /Type /Pages /Kids [3 0 R] /Count 1 >>",
        (
            b"<< /Type /Page /Parent 2 0 R /MediaBox [0 0 595 842] /Contents 4 0 R "
            b"/Resources << /Font << /F1 5 0 R >> >> >>"
        ),
        b"<< /Length %d >>\nstream\n%s\nendstream" % (len(stream), stream),
        b"<< /Type /Font /Subtype /Type1 /BaseFont /Helvetica /Encoding /WinAnsiEncoding >>",
    ]
    content, offsets = b"%PDF-1.4\n", []
    for number, body in enumerate(objects, start=1):
        offsets.append(len(content))
        content += b"%d 0 obj\n%s\nendobj\n" % (number, body)
    table = b"".join(b"%010d 00000 n \n" % offset for offset in offsets)
    head = b"xref\n0 %d\n0000000000 65535 f \n" % (len(objects) + 1)
    tail = b"trailer << /Size %d /Root 1 0 R >>\nstartxref\n%d\n%%%%EOF\n"
    return content + head + table + tail % (len(objects) + 1, len(content))
