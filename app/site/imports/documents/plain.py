"""Plain text, a saved mail and a workbook of Excel, in the shape of a source."""

import email.policy
import re

from app.kernel.core.errors import DomainError
from app.kernel.text import table_reader
from app.site.imports.domain import source

_A_MAIL = re.compile(rb"(?im)^MIME-Version: ")


def read(name: str, content: bytes) -> source.Source | None:
    """Return the text line by line and as a table; None for what is no plain text."""
    text = table_reader.as_plain_text(_of_a_mail(content) or table_reader.decode_text(content))
    if text is None:
        return None
    if text.count("\n") > table_reader.MAX_ROWS * (10 if "BEGIN:VCALENDAR" in text[:100] else 1):
        raise _too_long(name)
    text, rows = table_reader.parse_delimited(text)
    lines = tuple(
        source.SourceParagraph(line) for line in map(source.kept, text.split("\n")) if line
    )
    table = source.table_of(rows) if rows else None
    return source.Source(
        name, source.SourceFormat.TEXT, lines, separated=table, raw=source.kept(text)
    )


def read_workbook(name: str, content: bytes) -> source.Source:
    """Return a table for each sheet that holds something."""
    try:
        found = map(_table, table_reader.read_workbook(content))
    except table_reader.TooManyRowsError:
        raise _too_long(name) from None
    return source.Source(
        name, source.SourceFormat.WORKBOOK, tuple(table for table in found if table.lines)
    )


def _table(sheet: table_reader.FileSheet) -> source.SourceTable:
    rows = (
        [source.SourceCell(one.text, one.value, one.bold, one.struck) for one in row]
        for row in sheet.cells
    )
    return source.table_of(rows, sheet.name, hidden=sheet.hidden)


def _too_long(name: str) -> DomainError:
    return DomainError("moving_in.too_long", name=name, most="20 000", unit="rader")


def _of_a_mail(content: bytes) -> str:
    """Return subject and text of a mail that has been saved as a file (.eml)."""
    if not _A_MAIL.search(content.replace(b"\r", b"").partition(b"\n\n")[0]):
        return ""
    mail = email.message_from_bytes(content, policy=email.policy.default)
    body = mail.get_body(("plain",))
    if body is None:
        raise ValueError("a mail without plain text")
    return f"Ämne: {mail['subject'] or ''}\n{body.get_content()}"
