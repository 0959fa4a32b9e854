"""Word files that put a table at a page break, and LibreOffice's own, unchecked PDFs of them."""

import subprocess
from collections.abc import Mapping
from functools import cache
from io import BytesIO
from pathlib import Path

import docx
from docx.document import Document
from docx.oxml import OxmlElement
from docx.shared import Pt, Twips

from app.documents.pdf.libreoffice import find_executable

LINE = 240  # twips
PAYMENTS = [("Tidigast", "Belopp"), ("januari", "200 000 kr"), ("maj", "200 000 kr"), ("oktober", "50 000 kr")]


def to_bytes(document: Document) -> bytes:
    stream = BytesIO()
    document.save(stream)
    return stream.getvalue()


def convert_unchecked(folder: Path, files: Mapping[str, bytes]) -> dict[str, bytes]:
    """Convert Word files in one run of LibreOffice, without any of Klubba's code."""
    if not files:
        return {}
    for name, content in files.items():
        (folder / f"{name}.docx").write_bytes(content)
    command = [find_executable(), "--headless", f"-env:UserInstallation={folder.as_uri()}/profile", "--convert-to"]
    sources = [f"{name}.docx" for name in files]
    subprocess.run([*command, "pdf", *sources], cwd=folder, check=True, capture_output=True)
    return {name: (folder / f"{name}.pdf").read_bytes() for name in files}


def read_text(pdf: bytes, mode: str = "-raw") -> str:
    """Read a PDF with Poppler, which the check of PDFs does not use."""
    process = subprocess.run(["pdftotext", mode, "-", "-"], input=pdf, capture_output=True, check=True)
    return process.stdout.decode().replace("\u00a0", " ")


@cache
def loses_rows() -> bool:
    """Tell whether LibreOffice is the version in which rows are known to be lost at a page break."""
    return b" 7.4." in subprocess.run([find_executable(), "--version"], capture_output=True, check=True).stdout


def start_page(document: Document, room: int) -> None:
    """Begin a new page on which only ``room`` twips are left."""
    section = document.sections[-1]
    height = section.page_height.twips - section.top_margin.twips - section.bottom_margin.twips
    spacing = document.add_paragraph().paragraph_format
    spacing.page_break_before = True
    spacing.line_spacing = Twips(LINE)
    spacing.space_before = Twips(0)
    spacing.space_after = Twips(height - room - LINE)


def build_payment_plan() -> bytes:
    """Return a table whose head and first row fit on the page, but not the border below them."""
    document = docx.Document()
    document.core_properties.title = "Utbetalningsplan"
    spacing = document.styles["Normal"].paragraph_format
    spacing.space_after = Pt(0)
    spacing.line_spacing = Twips(LINE)
    document.add_paragraph("Högst 200 000 kr betalas åt gången, och minst 50 000 kr.")
    start_page(document, 2 * LINE + 25)  # each border is 10 twips
    table = document.add_table(0, 2, "Table Grid")
    table.autofit = False
    for texts in PAYMENTS:
        row = table.add_row()
        row._tr.get_or_add_trPr().append(OxmlElement("w:cantSplit"))
        for cell, text in zip(row.cells, texts, strict=True):
            cell.text = text
    table.rows[0]._tr.trPr.append(OxmlElement("w:tblHeader"))
    document.add_paragraph("I allt 450 000 kr.")
    return to_bytes(document)


def build_text_beside_the_page() -> bytes:
    """Return a file with a paragraph that no layout can bring onto the paper."""
    document = docx.Document()
    document.add_paragraph("Villkor")
    document.add_paragraph("Återbetalas").paragraph_format.left_indent = Twips(-9000)
    return to_bytes(document)
