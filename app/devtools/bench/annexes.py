"""What pages cost when they first meet a long annex that no worker has read, and what an image of its pages costs."""

from collections.abc import Iterator
from functools import partial
from io import BytesIO
from pathlib import Path

from reportlab.pdfgen.canvas import Canvas

from app.devtools import bench
from app.devtools.bench import BenchRow, budgets, reference
from app.kernel.http import warm_up

_PAGES, _LINES = 28, 40
_VIEWS = (
    ("papers, before the annex's text", "las-handlingar", budgets.STEP),
    ("papers, then its text", "las-handlingar?vanta=1", budgets.ANNEX_PARSING),
    ("the summons's review, before its form", "kallelse", budgets.STEP),
    ("the summons's review, then its form", "kallelse?vanta=1", budgets.ANNEX_PARSING),
    ("a page image", "las-handlingar/bilaga/1/sida/1.webp", budgets.PAGE_IMAGE),
)


def measure(folder: Path) -> Iterator[BenchRow]:
    app = bench.create_throwaway_app(folder)
    with bench.seeding_session(app) as session:
        bench.create_large_meeting(session, 10, ["godkänna rapporten"], [(0, "Rapport.pdf", _build_report())])
    warm_up.load_shared(app)
    client = bench.log_in_as_director(app)
    for name, path, budget in _VIEWS:
        request = partial(client.get, f"/sammantraden/{bench.LARGE_MEETING}/{path}")
        first, later = (reference.measure_scaled(partial(reference.measure_ms, request)) for _ in range(2))
        label, is_shown = f"first view with an annex of {_PAGES} pages: {name}", request().status_code == 200
        yield BenchRow(label, later, first, budget, "floor: a later view", is_shown)


def _build_report() -> bytes:
    stream = BytesIO()
    canvas = Canvas(stream, invariant=1)
    for _ in range(_PAGES):
        for line in range(_LINES):
            canvas.drawString(60, 780 - 18 * line, f"Insatsen {line} ger deltagarna stöd på vägen till arbete.")
        canvas.showPage()
    canvas.save()
    return stream.getvalue()
