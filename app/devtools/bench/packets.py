"""How long the packet of a large meeting takes, and how much memory, beside pypdf's own way.

The floor is the same papers, already PDF, appended one after the other by pypdf's writer and
written: no stamps, page numbers, contents or bookmarks of items. Each way runs in a process of its
own, so that its peak of memory is its own; what a worker holds before it begins is taken away.
"""

import json
import random
import resource
import statistics
import subprocess
import sys
import time
from collections.abc import Callable
from io import BytesIO
from operator import itemgetter
from pathlib import Path

import docx
import pypdf
from PIL import Image
from reportlab.lib.utils import ImageReader
from reportlab.pdfgen.canvas import Canvas
from sqlalchemy import select

from app.config import ROOT
from app.devtools.bench import DOCUMENT_BUDGET, BenchRow, create_large_meeting, create_throwaway_app, seeding_session
from app.documents.files import services as files
from app.documents.files.domain import PDF
from app.documents.files.models import PdfCopy
from app.kernel.database import db
from app.kernel.database.storage import get_storage
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries.items import agenda
from app.meetings.packets import services as packets
from app.meetings.packets.models import Packet
from app.meetings.packets.services.build_job import build_next_packet

ITEMS, ANNEXES, IN_WORD, PAGES = 25, 60, 6, 4
_ROUNDS = 3
_TURNS = 2  # the faster counts, for the floor too
_MB = 1024  # kB


def measure(folder: Path) -> BenchRow:
    """Benchmark building a meeting packet: the first time, again, and with plain pypdf."""
    with seeding_session(create_throwaway_app(folder)) as session:
        annexes = ((number % ITEMS, *_build_annex(number)) for number in range(ANNEXES))
        create_large_meeting(session, ITEMS, ["godkänna förslaget"], annexes)
    first_run = _measure_in_subprocess("first", folder)
    turns = [[_measure_in_subprocess(mode, folder) for mode in ("again", "floor")] for _ in range(_TURNS)]
    repeat_run, floor_run = (min(runs, key=itemgetter("cpu_ms")) for runs in zip(*turns, strict=True))
    peak = max(first_run["peak"], repeat_run["peak"])
    note = (
        f"{repeat_run['pages']} pages, {repeat_run['size'] / 1e6:.1f} MB; peak memory "
        f"{peak / _MB:.0f} MB "
        f"above the idle worker's {first_run['idle'] / _MB:.0f} MB "
        f"(pypdf's writer {floor_run['peak'] / _MB:.0f} MB); the first time "
        f"{first_run['clock_s']:.1f} s "
        f"on the clock with {IN_WORD + 1} Word files made by LibreOffice "
        f"(peak {first_run['program'] / _MB:.0f} MB, a process of its own)"
    )
    label = f"packet PDF: {ITEMS} items, {ANNEXES} annexes"
    return BenchRow.relative(label, floor_run["cpu_ms"], repeat_run["cpu_ms"], DOCUMENT_BUDGET, note)


def _measure_in_subprocess(mode: str, folder: Path) -> dict[str, float]:
    command = [sys.executable, "-m", __name__, mode, str(folder)]
    run = subprocess.run(command, check=True, capture_output=True, text=True, cwd=ROOT)
    measurements: dict[str, float] = json.loads(run.stdout.splitlines()[-1])
    return measurements


def _build_annex(number: int) -> tuple[str, bytes]:
    if number < IN_WORD:
        return f"Tjänsteskrivelse {number}.docx", _build_word_file(number)
    return f"Underlag {number}.pdf", _build_scanned_pdf(number)


def _build_word_file(number: int) -> bytes:
    document = docx.Document()
    for paragraph in range(40):
        document.add_paragraph(f"Stycke {paragraph} i skrivelse {number}. " * 8)
    stream = BytesIO()
    document.save(stream)
    return stream.getvalue()


def _build_scanned_pdf(number: int) -> bytes:
    """Return a PDF of some hundred kB, as papers from a scanner are."""
    stream = BytesIO()
    canvas = Canvas(stream, invariant=1)
    for page in range(PAGES):
        noise = random.Random(number * PAGES + page).randbytes(240 * 320 * 3)
        picture = Image.frombytes("RGB", (240, 320), noise)
        canvas.drawString(60, 780, f"Underlag {number}, sidan {page + 1}")
        canvas.drawImage(ImageReader(picture), 60, 80, 480, 640)
        canvas.showPage()
    canvas.save()
    return stream.getvalue()


def _build_packet() -> None:
    with db.new_transaction() as session:
        meeting = session.scalars(select(Meeting)).one()
        packets.request_packet(session, actor=None, meeting=meeting)
    build_next_packet()


def _merge_with_pypdf() -> None:
    """Put the same papers into one file as pypdf does it."""
    writer = pypdf.PdfWriter()
    with db.new_session(read_only=True) as session:
        meeting = session.scalars(select(Meeting)).one()
        copies = {row.source_sha256: row.pdf_sha256 for row in session.scalars(select(PdfCopy)) if row.pdf_sha256}
        for paper in agenda.list_annexes(session, meeting.id):
            is_pdf = paper.media_type == PDF
            pdf_content = files.read_content(paper) if is_pdf else get_storage().get(copies[paper.sha256])
            writer.append(BytesIO(pdf_content))
    writer.write(BytesIO())


def _read_peak_memory() -> int:
    """Return this process's peak memory in kB.

    ``resource`` starts from the parent's peak, since the two share memory when the child starts;
    the kernel's own figure does not.
    """
    status = Path("/proc/self/status")
    if status.exists():
        lines = status.read_text().splitlines()
        return int(next(line for line in lines if line.startswith("VmHWM")).split()[1])
    return resource.getrusage(resource.RUSAGE_SELF).ru_maxrss


def _time_work(work: Callable[[], object]) -> tuple[float, float]:
    """Run the work, and return its CPU milliseconds and wall-clock seconds."""
    cpu, clock = time.process_time(), time.monotonic()
    work()
    return (time.process_time() - cpu) * 1000, time.monotonic() - clock


def main(mode: str, folder: Path) -> None:
    """Measure one mode ("first", "again" or "floor") here and print the result as JSON."""
    app = create_throwaway_app(folder)
    with app.app_context():
        idle = _read_peak_memory()
        work: Callable[[], object] = _merge_with_pypdf if mode == "floor" else _build_packet
        times = [_time_work(work) for _ in range(1 if mode == "first" else _ROUNDS)]
        peak = _read_peak_memory() - idle
        packet_stats = _get_newest_packet_stats()
    measurements = {
        "cpu_ms": statistics.median(cpu for cpu, _ in times),
        "clock_s": times[0][1],
        "idle": idle,
        "peak": peak,
        "program": resource.getrusage(resource.RUSAGE_CHILDREN).ru_maxrss,
        **packet_stats,
    }
    print(json.dumps(measurements))


def _get_newest_packet_stats() -> dict[str, int]:
    with db.new_session(read_only=True) as session:
        packet = session.scalars(select(Packet).order_by(Packet.id.desc()).limit(1)).one()
        if packet.file_version is None:
            raise RuntimeError(packet.failed_because)
        return {"pages": packet.pages, "size": packet.file_version.size}


if __name__ == "__main__":
    main(sys.argv[1], Path(sys.argv[2]))
