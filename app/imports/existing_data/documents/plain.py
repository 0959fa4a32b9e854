"""Parse plain text, saved e-mails and Excel workbooks into a ``Source``."""

import re
import zipfile

from app.imports.existing_data.domain import source
from app.kernel.text import charsets, emails
from app.kernel.text.spreadsheets import table_reader, workbook_reader

_MIME_HEADER_PATTERN = re.compile(rb"(?im)^MIME-Version: ")


def read_plain_text(name: str, content: bytes) -> source.Source | None:
    """Parse text both as lines and as a delimited table; None if it is not plain text."""
    text = table_reader.as_plain_text(_extract_email_text(content) or charsets.decode_text(content))
    if text is None:
        return None
    max_rows = workbook_reader.MAX_ROWS * (10 if "BEGIN:VCALENDAR" in text[:100] else 1)
    text, rows = table_reader.parse_delimited(table_reader.limit_rows(text, max_rows))
    lines = tuple(source.SourceParagraph(line) for line in map(source.sanitize_text, text.split("\n")) if line)
    table = source.build_table(rows) if rows else None
    return source.Source(name, source.SourceFormat.TEXT, lines, separated=table, raw=source.sanitize_text(text))


def read_workbook(name: str, archive: zipfile.ZipFile) -> source.Source:
    """Return a table for each sheet that holds something."""
    sheets = workbook_reader.read_workbook(archive)
    tables = tuple(table for table in map(_convert_sheet, sheets) if table.lines)
    remarks = tuple(source.sanitize_text(remark) for sheet in sheets for remark in sheet.cautions)
    unread = tuple(source.sanitize_text(text) for sheet in sheets for text in sheet.unread)
    return source.Source(name, source.SourceFormat.WORKBOOK, tables, remarks=remarks, unread=unread)


def _convert_sheet(sheet: workbook_reader.FileSheet) -> source.SourceTable:
    rows = (
        [
            source.SourceCell(cell.text, cell.value, cell.bold, cell.struck, cell.hidden, cell.implied_unit)
            for cell in row
        ]
        for row in sheet.cells
    )
    return source.build_table(rows, sheet.name, hidden=sheet.hidden)


def _extract_email_text(content: bytes) -> str:
    """Return subject and text of a mail that has been saved as a file (.eml)."""
    if not _MIME_HEADER_PATTERN.search(content.replace(b"\r", b"").partition(b"\n\n")[0]):
        return ""
    mail = emails.read_message(content)
    return f"Ämne: {mail.subject}\n{mail.plain_text or mail.text}"
