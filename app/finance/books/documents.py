"""Parse an uploaded bookkeeping file, detecting its format from its content."""

import re
from dataclasses import replace

from app.documents.files.domain import MAX_UPLOAD_SIZE
from app.finance.books.domain import balance_list, checks, sie
from app.finance.books.domain.bookkeeping_file import ParsedFile
from app.kernel.core.errors import DomainError
from app.kernel.text import cleaning, sensitive_content
from app.kernel.text.parsing import ParseError
from app.kernel.text.spreadsheets import table_reader

_WEB_PAGE = re.compile(rb"<!doctype html|<html", re.IGNORECASE)
_SIE_5 = re.compile(rb"<Sie(?:Entry)?\b")
_UNSUPPORTED_SIGNATURES = (b"%PDF-", b"\x89PNG", b"\xff\xd8\xff")
_CONTROL_CHARACTERS = re.compile("[\x00-\x1f\x7f]")
_MAX_NAME_LENGTH = 120


def parse_books_file(content: bytes) -> ParsedFile:
    """Parse and validate a SIE file or balance list, masking personnummer in names.

    Raises:
        DomainError: it cannot be read, or does not balance; the sentence names the cause.
    """
    if len(content) > MAX_UPLOAD_SIZE:
        raise DomainError("books.too_large")
    if not content.strip():
        raise DomainError("books.empty")
    parsed = checks.validate_file(sie.parse_sie(content) if sie.is_sie(content) else _parse_balance_list(content))
    return replace(
        parsed,
        program=_clean_name(parsed.program),
        company=_clean_name(parsed.company),
        chart=_clean_name(parsed.chart),
        organisation_number=_clean_name(parsed.organisation_number),
        names={key: _clean_name(name) for key, name in parsed.names.items()},
        dimensions={key: _clean_name(name) for key, name in parsed.dimensions.items()},
    )


def _parse_balance_list(content: bytes) -> ParsedFile:
    """Parse a spreadsheet as a balance list, rejecting known wrong file types first."""
    start = content[:2048]
    if _WEB_PAGE.search(start):
        raise DomainError("books.web_page")
    if _SIE_5.search(start):
        raise DomainError("books.sie_5")
    if start.startswith(_UNSUPPORTED_SIGNATURES):
        raise DomainError("books.other_kind")
    try:
        sheets = table_reader.read_sheets(content)
    except ParseError as error:
        raise DomainError("books.not_read", cause=error) from error
    parsed = balance_list.parse_sheets([(sheet.name, sheet.rows) for sheet in sheets])
    parsed.remarks += [text for sheet in sheets for text in sheet.cautions]
    parsed.unread += [text for sheet in sheets for text in sheet.unread]
    for texts in (parsed.remarks, parsed.unread, parsed.passed_over, parsed.headings):
        texts[:] = map(sensitive_content.mask_personal_numbers, texts)
    return parsed


def _clean_name(text: str) -> str:
    """Shorten a name to one line and mask any personnummer in it (rule GDPR)."""
    return sensitive_content.mask_personal_numbers(
        cleaning.clean_line(_CONTROL_CHARACTERS.sub(" ", text[:_MAX_NAME_LENGTH]))
    )
