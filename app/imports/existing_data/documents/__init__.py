"""Parse files and pasted text, detected by content, into a ``domain.source.Source``."""

from app.documents.files.domain import MAX_UPLOAD_SIZE, clean_filename, get_extension
from app.imports.existing_data.documents import plain, word
from app.imports.existing_data.domain.source import Source, SourceFormat, sanitize_text
from app.kernel.core.errors import DomainError
from app.kernel.text.office_archive import LimitError, open_archive
from app.kernel.text.spreadsheets import table_reader
from app.kernel.text.spreadsheets.workbook_reader import WORKBOOK_PART

PASTED = "Inklistrad text"

_IMAGE_MAGIC = (b"\x89PNG", b"\xff\xd8\xff", b"GIF8", b"II*\x00", b"<svg")
_AS_WORD, _AS_EXCEL = "Word-dokument (.docx)", "Excel-arbetsbok (.xlsx)"
_SUGGESTED_FORMATS = {
    **dict.fromkeys(("doc", "dot", "rtf", "odt", "pages"), _AS_WORD),
    **dict.fromkeys(("xls", "xlsb", "ods", "numbers"), _AS_EXCEL),
}


def read_source(filename: str, content: bytes) -> Source:
    """Parse an uploaded file into paragraphs and tables.

    Raises:
        DomainError: empty, too large, locked by a password, broken, or of a kind that is not read.
    """
    name = sanitize_text(clean_filename(filename))
    if not content:
        raise DomainError("documents.empty", name=name)
    if len(content) > MAX_UPLOAD_SIZE:
        raise build_too_large_error(name, len(content))
    try:
        source = _parse_by_content(name, content)
    except DomainError:
        raise
    except LimitError as error:
        raise DomainError("moving_in.too_long", name=name, most=error.limit, unit=error.unit) from None
    except Exception as error:  # a broken file breaks its readers in any way
        raise DomainError("moving_in.not_a_document", name=name) from error
    if source is None:
        if get_extension(name) in {"zip", "7z", "rar"}:
            raise DomainError("moving_in.packed", name=name)
        if suggested_format := _SUGGESTED_FORMATS.get(get_extension(name)):
            raise DomainError("moving_in.other_format", name=name, instead=suggested_format)
        raise DomainError("moving_in.not_a_document", name=name)
    if source.form is not SourceFormat.PDF and not source.text.strip():
        raise DomainError("moving_in.empty", name=name)
    return source


def build_too_large_error(name: str, size: int) -> DomainError:
    """Build the error for a file of ``size`` bytes that exceeds the limit."""
    return DomainError("documents.too_large", name=name, size=-(-size // 1024**2))


def is_system_file(filename: str) -> bool:
    """Say whether a file in a folder is one that Windows, a Mac or Office keeps there."""
    name = filename.replace("\\", "/").rpartition("/")[2].lower()
    return name.startswith((".", "~$")) or name in {"thumbs.db", "desktop.ini"}


def _parse_by_content(name: str, content: bytes) -> Source | None:
    if content.startswith(table_reader.OLE_MAGIC):
        if table_reader.ENCRYPTED_MARKER in content:
            raise DomainError("documents.locked", name=name)
        return None
    if content.startswith(_IMAGE_MAGIC) or get_extension(name) == "svg":
        raise DomainError("moving_in.picture", name=name)
    if content.startswith(table_reader.ZIP_MAGIC):
        with open_archive(content) as archive:
            if WORKBOOK_PART in archive.namelist():
                return plain.read_workbook(name, archive)
            return word.read_word_file(name, archive)
    if b"%PDF-" in content[:1024]:
        from app.imports.existing_data.documents import pdf  # noqa: PLC0415 -- only PDFs pay for its library

        return pdf.read_pdf(name, content)
    return plain.read_plain_text(name, content)
