"""Each reader's cost at a usual size and at ten times that, and the cost of a refusal. A part of ``make bench``.

Every measurement runs in a forked process with a cap on CPU time and address space. Memory is the growth of its
resident set, so it includes what C libraries allocate. Linux with glibc only.
"""

import ctypes
import gc
import math
import multiprocessing
import random
import re
import resource
import sys
import tempfile
import time
import zipfile
from collections.abc import Callable
from email.message import EmailMessage
from functools import partial
from io import BytesIO
from pathlib import Path
from typing import Any, NamedTuple

import click
import docx
import openpyxl
from flask import current_app
from PIL import Image
from reportlab.pdfgen.canvas import Canvas

from app import create_app
from app.association.personal_links.queries import link_search
from app.association.personal_links.services.kinds import list_kinds
from app.config import Settings
from app.documents.file_text.documents import read_file
from app.documents.file_text.queries import extract_text
from app.documents.files.domain import DOCX, PDF, validate_upload
from app.documents.files.services import clean_picture
from app.documents.letterhead.uploads import clean_template
from app.documents.pdf.comparison import compare_pdfs
from app.documents.pdf.paper_text import read_pages
from app.documents.screening.queries.scanners import scan_file
from app.documents.word.reviewed_copy import read_returned
from app.finance.books.documents import parse_books_file
from app.finance.budget.domain.pasted_budget import parse_pasted_table
from app.funding.calls.domain.form_blocks import read_blocks
from app.imports.existing_data.documents import read_source
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db
from app.kernel.text import emails
from app.kernel.text.parsing import ParseError
from app.kernel.text.spreadsheets import table_reader
from app.meetings.agenda.domain.items.pasted_agenda import read_agenda
from app.meetings.agenda.forms import NewHeadingsForm
from app.meetings.agenda.models import Meeting
from app.meetings.review.services.word_files import read_edits
from app.reporting.goals.services.equivalents import parse_scb_file

MEGABYTE = 1024**2
MAX_GROWTH = 20  # at ten times the size, linear growth is 10 and quadratic 100
_SENTENCE = "Förbundet följer upp insatsen och dess kostnader under året."
_SHORTEST_RUN = 0.1  # seconds; a quicker reader is repeated


class Cost(NamedTuple):
    seconds: float
    megabytes: float


READING_CAP = Cost(60, 1000)
REFUSAL_CAP = Cost(3, 100)
_MEMORY_NOISE = 2  # megabytes that the allocator may have had at hand


def build_word(paragraphs: int) -> bytes:
    document = docx.Document()
    for number in range(paragraphs):
        document.add_paragraph(f"{number} {_SENTENCE} ").add_run("Beslut").bold = True
    document.save(stream := BytesIO())
    return stream.getvalue()


def build_padded_word(megabytes: int) -> bytes:
    stream = BytesIO(build_word(1))
    with zipfile.ZipFile(stream, "a", zipfile.ZIP_DEFLATED) as archive:
        archive.writestr("word/comments.xml", b"<p/>" * (megabytes * MEGABYTE // 4))
    return stream.getvalue()


def build_pdf(pages: int) -> bytes:
    canvas = Canvas(stream := BytesIO())
    for page in range(pages):
        for row in range(30):
            canvas.drawString(50, 780 - 20 * row, f"{page} {_SENTENCE}")
        canvas.showPage()
    canvas.save()
    return stream.getvalue()


def build_workbook(rows: int) -> bytes:
    workbook = openpyxl.Workbook()
    for number in range(rows):
        workbook.worksheets[0].append([f"Insats {number}", number, 2 * number])
    workbook.save(stream := BytesIO())
    return stream.getvalue()


def build_message(paragraphs: int) -> bytes:
    message = EmailMessage()
    message["From"] = "eva@post.example"
    message["Subject"] = "Rapport"
    message.set_content(f"<p>{_SENTENCE}</p>\n" * paragraphs, subtype="html")
    attachment = random.Random(1).randbytes(1000 * paragraphs)
    message.add_attachment(attachment, maintype="application", subtype="octet-stream", filename="bilaga.bin")
    return message.as_bytes()


def build_picture(megapixels: int) -> bytes:
    side = math.isqrt(megapixels * 1_000_000)
    Image.linear_gradient("L").resize((side, side), Image.Resampling.NEAREST).save(stream := BytesIO(), "JPEG")
    return stream.getvalue()


def build_sie(vouchers: int) -> bytes:
    lines = ["#FLAGGA 0", "#SIETYP 4", "#RAR 0 20260101 20261231", '#KONTO 1930 "Bank"', '#KONTO 5010 "Hyra"']
    lines += [f"#UB 0 1930 -{vouchers}", f"#RES 0 5010 {vouchers}"]
    for number in range(vouchers):
        lines += [f'#VER A {number} 20260301 "Hyra"', "{", "#TRANS 1930 {} -1", "#TRANS 5010 {} 1", "}"]
    return "\n".join(lines).encode()


def build_table(rows: int) -> str:
    return "".join(f"Insats {number}\t{100_000 + number}\n" for number in range(rows))


def build_agenda(items: int) -> str:
    return "".join(f"{number + 1}. Rapport om hyran, 10 min\n{_SENTENCE}\n" for number in range(items))


def read_budget(text: str) -> object:
    return parse_pasted_table(table_reader.parse_pasted(text), 2027)


def search_links(content: bytes) -> object:
    return link_search.search(content, [kind.shape for kind in list_kinds()], seconds=READING_CAP.seconds)


def paste_agenda(text: str) -> None:
    with current_app.test_request_context(method="POST", data={"headings": text}):
        form = NewHeadingsForm(meta={"csrf": False})
        if not form.validate():
            raise ParseError(form.headings.errors[0])


def return_minutes(content: bytes) -> None:
    read_edits(db.session(), meeting=Meeting(), filename="protokoll.docx", content=content)


class Case(NamedTuple):
    name: str
    read: Callable[[Any], object]
    build: Callable[[int], object]
    size: int
    words: str  # the size's unit; for a refusal, the limit that it must name


_import_file = partial(read_source, "fil")
_read_picture = partial(clean_picture, "bild.jpg", field="file")
READERS = (
    Case("Agenda", read_agenda, build_agenda, 20, "items"),
    Case("Agenda, dot leader", read_agenda, lambda size: f"Lokal{'.' * size}x", 5000, "dots"),
    Case("Agenda, annex labels", read_agenda, lambda size: "bilaga 1 " * size + "x", 500, "labels"),
    Case("Agenda, wrapped text", read_agenda, lambda size: "1. Lokal\nHyran\n" + "och lokalen\n" * size, 190, "lines"),
    Case("Pasted budget", read_budget, build_table, 20, "rows"),
    Case("Returned minutes", read_returned, build_word, 200, "paragraphs"),
    Case("Word form", read_blocks, build_word, 200, "paragraphs"),
    Case("Word template", clean_template, build_word, 200, "paragraphs"),
    Case("Word, shown", partial(read_file, media_type=DOCX), build_word, 200, "paragraphs"),
    Case("Word, indexed", partial(extract_text, media_type=DOCX), build_word, 200, "paragraphs"),
    Case("Word, screened", partial(scan_file, media_type=DOCX), build_word, 200, "paragraphs"),
    Case("Word, imported", _import_file, build_word, 200, "paragraphs"),
    Case("PDF, shown", partial(read_file, media_type=PDF), build_pdf, 5, "pages"),
    Case("PDF, indexed", partial(extract_text, media_type=PDF), build_pdf, 5, "pages"),
    Case("PDF, screened", partial(scan_file, media_type=PDF), build_pdf, 5, "pages"),
    Case("PDF, imported", _import_file, build_pdf, 5, "pages"),
    Case("PDF, searched for links", search_links, build_pdf, 5, "pages"),
    Case("PDF from a signing service", lambda content: compare_pdfs(content, content), build_pdf, 5, "pages"),
    Case("Signed paper with a text layer", partial(read_pages, seconds=40), build_pdf, 5, "pages"),
    Case("Workbook", table_reader.read_sheets, build_workbook, 500, "rows"),
    Case("CSV", table_reader.read_sheets, lambda size: build_table(size).encode(), 500, "rows"),
    Case("SIE", parse_books_file, build_sie, 500, "vouchers"),
    Case("E-mail", emails.read_message, build_message, 200, "kB"),
    Case("Picture", _read_picture, build_picture, 4, "megapixels"),
)
REFUSALS = (
    Case("Long agenda", paste_agenda, lambda size: "Lokaler\n" * size, 150_000, "100000 tecken"),
    Case("Agenda of many lines", paste_agenda, lambda size: "L\n" * size, 49_000, "2000 rader"),
    Case("Pasted budget", read_budget, build_table, 5000, "200 rader"),
    Case("Any file", partial(validate_upload, "bilaga.pdf"), bytes, 26 * MEGABYTE, "25 MB"),
    Case("Returned minutes", return_minutes, build_padded_word, 49, "4 MB"),
    Case("Word form", read_blocks, build_padded_word, 51, "50 MB"),
    Case("Imported Word file", _import_file, build_padded_word, 51, "50 MB"),
    Case("Imported PDF", _import_file, build_pdf, 301, "300 sidor"),
    Case("CSV", table_reader.read_sheets, lambda size: b"Lokaler;1\n" * size, 2_000_000, "20 000"),
    Case("Table from SCB", partial(parse_scb_file, kommun_names=()), bytes, 6 * MEGABYTE, "5 MB"),
    Case("E-mail", emails.read_message, bytes, 26 * MEGABYTE, "25 MB"),
    Case("Picture", _read_picture, build_picture, 51, "5 000 punkter"),
)


def _read_megabytes(name: str) -> float:
    [kilobytes] = re.findall(rf"{name}:\s*(\d+)", Path("/proc/self/status").read_text())
    return int(kilobytes) / 1024


def _run_capped(work: Callable[[], object], cap: Cost, figures: Any) -> None:
    address_space = int((_read_megabytes("VmSize") + cap.megabytes) * MEGABYTE)
    resource.setrlimit(resource.RLIMIT_AS, (address_space, address_space))
    resource.setrlimit(resource.RLIMIT_CPU, (int(cap.seconds), int(cap.seconds)))
    before = _read_megabytes("VmRSS")
    times: list[float] = []
    while sum(times) < _SHORTEST_RUN:
        start = time.thread_time()
        work()
        times.append(time.thread_time() - start)
        if len(times) == 1:
            figures[1] = _read_megabytes("VmHWM") - before
    figures[0] = min(times)


def measure(work: Callable[[], object], cap: Cost) -> Cost | None:
    """Return None if the work fails or reaches the cap."""
    gc.collect()
    gc.freeze()
    ctypes.CDLL(None).malloc_trim(0)  # or the reader would reuse what building its input has freed
    context = multiprocessing.get_context("fork")
    figures = context.Array("d", 2)
    process = context.Process(target=_run_capped, args=(work, cap, figures))
    process.start()
    process.join()
    return None if process.exitcode else Cost(figures[0], figures[1])


def _format(cost: Cost | None) -> str:
    return f"{cost.seconds * 1000:.1f} ms, {cost.megabytes:.0f} MB" if cost else "failed"


def is_linear(case: Case) -> bool:
    case.read(case.build(2))  # loads the libraries
    usual = measure(partial(case.read, case.build(case.size)), READING_CAP)
    large = measure(partial(case.read, case.build(10 * case.size)), READING_CAP)
    click.echo(f"| {case.name} | {case.size} {case.words} | {_format(usual)} | {_format(large)} |")
    if usual is None or large is None:
        return False
    memory_growth = large.megabytes / max(usual.megabytes, _MEMORY_NOISE)
    return max(large.seconds / usual.seconds, memory_growth) <= MAX_GROWTH


def _expect_refusal(case: Case, content: object) -> None:
    message = "accepted"
    try:
        case.read(content)
    except DomainError as error:
        message = format_error(error)
    except (ParseError, emails.UnreadableMessage) as error:
        message = str(error)
    assert case.words in " ".join(message.split()), message


def is_refused_quickly(case: Case) -> bool:
    cost = measure(partial(_expect_refusal, case, case.build(case.size)), REFUSAL_CAP)
    click.echo(f"| Refused: {case.name} | {case.words} | {_format(cost)} |")
    return cost is not None


def main() -> None:
    with tempfile.TemporaryDirectory() as folder:
        settings = Settings(database_url="sqlite://", secret_key="benchmark" * 5, storage_dir=Path(folder))
        with create_app(settings).app_context():
            Meeting()  # the first model sets up all the mappers
            suspects = [case for case in READERS if not is_linear(case)]  # a busy machine can double one time
            missed = [f"{case.name} is not linear" for case in suspects if not is_linear(case)]
            missed += [f"{case.name} is not refused in time" for case in REFUSALS if not is_refused_quickly(case)]
    sys.exit("\n".join(missed) or None)


if __name__ == "__main__":
    main()
