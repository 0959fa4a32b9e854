"""Reads what Klubba has written, with other code than wrote it."""

import io
import re
import zipfile
from contextlib import closing
from pathlib import Path

import docx
import openpyxl
import pypdfium2


def list_paragraphs(word_file: bytes) -> list[str]:
    return [" ".join(paragraph.text.split()) for paragraph in docx.Document(io.BytesIO(word_file)).paragraphs]


def list_headings(word_file: bytes) -> list[str]:
    paragraphs = docx.Document(io.BytesIO(word_file)).paragraphs
    return [" ".join(each.text.split()) for each in paragraphs if each.style and each.style.name == "Heading 2"]


def find_table(word_file: bytes, *labels: str, column: str = "") -> dict[str, list[str]]:
    """Return the first table with these row labels and this column, as each row's other cells by its first."""
    for table in docx.Document(io.BytesIO(word_file)).tables:
        cells = ([" ".join(cell.text.split()) for cell in row.cells] for row in table.rows)
        rows = {label: values for label, *values in cells}
        if rows.keys() >= set(labels) and (not column or column in next(iter(rows.values()))):
            return rows
    raise AssertionError(f"no table has {labels}")


def read_first_row(workbook: bytes) -> dict[object, object]:
    """Return the first row of a sheet by the headings above it."""
    headings, row, *_ = openpyxl.load_workbook(io.BytesIO(workbook), data_only=True).worksheets[0].values
    return dict(zip(headings, row, strict=True))


def parse_kronor(text: str) -> int:
    return int(text.replace(" ", "").replace("−", "-"))


def read_pdf(content: bytes) -> str:
    with closing(pypdfium2.PdfDocument(content)) as pdf:
        return " ".join(word for page in pdf for word in page.get_textpage().get_text_bounded().split())


def list_files_with(word: str, folder: Path) -> list[Path]:
    """Search every file's bytes, which covers the database, and the text of Word files and PDFs."""
    files = (path for path in sorted(folder.rglob("*")) if path.is_file())
    return [path for path in files if word.lower().encode() in _unpack(path.read_bytes()).lower()]


def _unpack(content: bytes) -> bytes:
    if content.startswith(b"%PDF"):
        return read_pdf(content).encode()
    if content.startswith(b"PK"):
        with zipfile.ZipFile(io.BytesIO(content)) as archive:
            return b" ".join(re.sub(rb"<[^>]*>", b"", archive.read(name)) for name in archive.namelist())
    return content
