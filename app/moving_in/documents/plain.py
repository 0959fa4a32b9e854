"""Plain text in the encodings and with the separators that offices' programs write."""

import csv
import email.policy
import io
import re
from collections import Counter
from contextlib import suppress

from app.kernel.errors import DomainError
from app.moving_in.domain.source import Form, Paragraph, Source, Table, kept, table_of

MOST_ROWS = 20_000
_SEPARATORS = "\t;,|"
_FILLING = re.compile("[\ufeff\x00]")  # of joined files, and of fields with a fixed width
_NOT_TEXT = re.compile("[\x01-\x08\x0e-\x19\x1b-\x1f]")
_MARKUP = re.compile(
    r"\s*(?:\{\\rtf|[\[{\s]*\{\s*\x22|<\?xml|<!doctype|<html|<table)", re.IGNORECASE
)
_SAID = re.compile(r'"?sep=(.)"?\n', re.IGNORECASE)  # Excel's own first line
_CONSTANT = re.compile(r'="(.*)"|\'([=+\-@\d].*)', re.DOTALL)  # what keeps Excel from counting
_A_MAIL = re.compile(rb"(?im)^MIME-Version: ")
_TRIED = 200  # rows


def read(name: str, content: bytes) -> Source | None:
    """Return the text line by line and as a table; None for what is no plain text."""
    text = re.sub(
        r"\r+\n?", "\n", _FILLING.sub("", (_of_a_mail(content) or _decoded(content)))
    ).rstrip("\x1a")
    if _NOT_TEXT.search(text) or _MARKUP.match(text):
        return None
    if text.count("\n") > MOST_ROWS * (10 if "BEGIN:VCALENDAR" in text[:100] else 1):
        raise DomainError("moving_in.too_long", name=name, most="20 000", unit="rader")
    said = _SAID.match(text)
    text = text[said.end() :] if said else text
    lines = tuple(Paragraph(line) for line in map(kept, text.split("\n")) if line)
    table = _table(text, said[1] if said else _SEPARATORS)
    return Source(name, Form.TEXT, lines, separated=table, raw=kept(text))


def _of_a_mail(content: bytes) -> str:
    """Return subject and text of a mail that has been saved as a file (.eml)."""
    if not _A_MAIL.search(content.replace(b"\r", b"").partition(b"\n\n")[0]):
        return ""
    mail = email.message_from_bytes(content, policy=email.policy.default)
    body = mail.get_body(("plain",))
    if body is None:
        raise ValueError("a mail without plain text")
    return f"Ämne: {mail['subject'] or ''}\n{body.get_content()}"


def _decoded(content: bytes) -> str:
    if content[:2] in {b"\xff\xfe", b"\xfe\xff"}:
        return content.decode("utf-16")
    start = content[:200]
    if start.count(0) > len(start) // 3:  # UTF-16 without its mark
        return content.decode("utf-16-le" if start[0] else "utf-16-be", "replace")
    with suppress(UnicodeDecodeError):
        return _mended(content.decode())
    # Windows, an old Mac, or DOS: the one that gives the most Swedish letters.
    tried = (content.decode(name, "replace") for name in ("cp1252", "mac_roman", "cp850"))
    return max(tried, key=lambda text: sum(map(text.count, "åäöé")) - text.count("\ufffd"))


def _mended(text: str) -> str:
    """Undo that UTF-8 has been opened as Windows-1252 and saved again: "BjÃ¶rkÃ¥"."""
    with suppress(UnicodeError):
        return text.lstrip("\ufeff").encode("cp1252").decode() if "Ã" in text else text
    return text


def _table(text: str, separators: str) -> Table | None:
    """Part the text by the separator that gives the most rows the same number of cells."""
    separator = max(separators, key=lambda one: _evenness(text, one))
    if not _evenness(text, separator)[0]:
        return None
    return table_of(map(_constant, row) for row in _rows(text, separator))


def _rows(text: str, separator: str, most: int | None = None) -> list[list[str]]:
    part = "\n".join(text.split("\n", most)[:most]) if most else text
    try:
        rows = csv.reader(
            io.StringIO(part), delimiter=separator, skipinitialspace=True, strict=True
        )
        return list(rows)
    except csv.Error:  # a quotation mark that is only text must not swallow the rows after it
        return [next(csv.reader([line], delimiter=separator), []) for line in part.split("\n")]


def _evenness(text: str, separator: str) -> tuple[float, int]:
    widths = Counter(len(row) for row in _rows(text, separator, _TRIED) if len(row) > 1)
    width, rows = max(widths.items(), key=lambda one: one[::-1], default=(0, 0))
    # Commas stand in names and amounts too, and rows may lack their last, empty cells.
    return (rows * 0.9 if separator == "," else widths.total(), width)


def _constant(cell: str) -> str:
    found = _CONSTANT.fullmatch(cell)
    return found[1] or found[2] or "" if found else cell
