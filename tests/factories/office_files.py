"""Small PDF, Word, Excel and PowerPoint files with a given text."""

import zipfile
from io import BytesIO

import docx
import openpyxl
import pypdfium2
from docx.oxml import OxmlElement
from reportlab.lib.utils import ImageReader
from reportlab.pdfgen.canvas import Canvas


def pdf(*pages: str) -> bytes:
    stream = BytesIO()
    canvas = Canvas(stream, invariant=True)
    for page in pages:
        for number, line in enumerate(page.splitlines()):
            canvas.drawString(60, 760 - 20 * number, line)
        canvas.showPage()
    canvas.save()
    return stream.getvalue()


def scan(*pages: str, stamp: str = "") -> bytes:
    """Build a PDF with the pages as images; only the stamp is real text."""
    stream = BytesIO()
    canvas = Canvas(stream, invariant=True)
    original = pypdfium2.PdfDocument(pdf(*pages))
    for page in original:
        image = page.render(scale=2, grayscale=True).to_pil()
        canvas.drawImage(ImageReader(image), 0, 0, *page.get_size())
        for number, line in enumerate(stamp.splitlines()):
            canvas.drawString(60, 20 + 14 * number, line)
        canvas.showPage()
    original.close()
    canvas.save()
    return stream.getvalue()


def word(*pages: str, footer: str = "") -> bytes:
    """Build a Word file with one paragraph per page, separated by rendered page breaks."""
    document, stream = docx.Document(), BytesIO()
    for number, text in enumerate(pages):
        paragraph = document.add_paragraph()
        if number:
            paragraph.add_run().element.append(OxmlElement("w:lastRenderedPageBreak"))
        paragraph.add_run(text)
    if footer:
        document.sections[0].footer.paragraphs[0].text = footer
    document.save(stream)
    return stream.getvalue()


def workbook(**sheets: list[list[object]]) -> bytes:
    book, stream = openpyxl.Workbook(), BytesIO()
    book.remove(book.active)
    for name, rows in sheets.items():
        sheet = book.create_sheet(name)
        for row in rows:
            sheet.append(row)
    book.save(stream)
    return stream.getvalue()


def slides(*texts: str) -> bytes:
    """Build a PowerPoint file whose slide parts are numbered backwards, as after a reorder."""
    stream = BytesIO()
    numbers = range(len(texts), 0, -1)
    namespace = "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
    order = "".join(f'<sldId r:id="r{n}"/>' for n in numbers)
    links = "".join(f'<Relationship Id="r{n}" Target="slides/slide{n}.xml"/>' for n in numbers)
    with zipfile.ZipFile(stream, "w") as archive:
        archive.writestr("ppt/presentation.xml", f'<p xmlns:r="{namespace}"><sldIdLst>{order}</sldIdLst></p>')
        archive.writestr("ppt/_rels/presentation.xml.rels", f"<all>{links}</all>")
        for number, text in zip(numbers, texts, strict=True):
            archive.writestr(f"ppt/slides/slide{number}.xml", f"<s><p><r><t>{text}</t></r></p></s>")
    return stream.getvalue()
