"""How long pages take beside their floor, and after twenty years.

The floor of a page is a bare Flask view that is logged in by the same cookie, runs the same SQL as
text and sends the same bytes: what remains when nothing is decided, named or laid out.
"""

import statistics
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from datetime import datetime
from functools import partial
from itertools import product
from pathlib import Path
from typing import Any

from flask import Flask, Response, session
from flask.testing import FlaskClient
from sqlalchemy import Engine

from app.devtools import bench
from app.devtools.bench import BenchRow, budgets, figures, outcomes, reference, years
from app.devtools.demo.people import load_association
from app.documents.files.services import render_and_store
from app.documents.files.services.templates import load_sample
from app.documents.kinds import ANSOKAN, BEREDNINGSUNDERLAG, GRUPPRAPPORT, RAPPORT
from app.kernel.core import clock
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.queries import get_meeting_on
from app.meetings.agenda.queries.items.agenda import load_agenda
from app.meetings.agenda.services.annexes.annex_files import attach_stored_files
from app.meetings.minutes.services.lifecycle.open_and_close import begin_minutes
from app.site.search import services as search
from app.site.search.services.file_indexer import read_next_file

Call = Callable[[], object]
Installation = tuple[Flask, FlaskClient]

ROUNDS, _TURNS_PER_ROUND, _PER_TURN = 8, 2, 3
CLOSE_SHARE, CLOSE_ROUNDS = 0.9, 32  # so near its budget, or over it, chance would decide a short measurement
YEARS = 20
_YEARS_READ = 3  # by pages that compare with earlier years, in fewer statements if there are none
ITEMS, CLAUSES, ANNEXES = 20, 5, 3

WORKSPACE = ("meeting workspace: 20 items, 100 clauses, 60 annexes", f"/sammantraden/{bench.LARGE_MEETING}")
AGENDA_ITEMS = 40
AGENDA = (
    f"agenda on one page: {AGENDA_ITEMS} items, one of them open",
    f"/sammantraden/{bench.LARGE_MEETING}/dagordning?oppen=10",
)
MINUTES = (
    f"minutes on one page: {AGENDA_ITEMS} items, one of them open",
    f"/sammantraden/{bench.LARGE_MEETING}/protokoll/skriv?oppen=10",
)
PAPERS = (
    "papers of a meeting on one page: 25 items, 60 uploaded annexes and 8 documents",
    f"/sammantraden/{bench.LARGE_MEETING}/las-handlingar?vanta=1",  # with every text
)
# The lists are measured on a fixed day, since those of one year are empty in January.
YEAR_END = datetime(2026, 12, 31, 12, tzinfo=clock.STOCKHOLM)
LISTS = (
    ("list of meetings", "/sammantraden"),
    ("list of cases", "/diarium"),
    ("list of cases, searched", "/diarium?text=planering"),
    ("list of decisions", f"/sammantraden/beslut/{YEAR_END.year}"),
    ("notice board", "/anslagstavla"),
    ("list of applications", "/ansokningar"),
    ("list of applications, searched", "/ansokningar?text=vägen&standing=granted"),
    ("charts of applications", "/ansokningar/statistik"),
)
SEARCHES = (("search that finds 800 things", "/sok?q=vägen"), ("search that finds all records", "/sok?q=planering"))


@dataclass(frozen=True, slots=True)
class Page:
    """One measured page: milliseconds are medians, scaled to the reference machine."""

    label: str
    floor_ms: float
    own_ms: float
    statements: int
    size: int  # bytes

    @property
    def note(self) -> str:
        """Return what the table says beside the times."""
        return f"{self.statements} statements, {self.size // 1024} kB"


def measure_meeting(folder: Path) -> Iterator[BenchRow]:
    """Measure the pages of a large meeting."""
    large = _build_installation(folder / "workspace")
    yield _measure_meeting_page(WORKSPACE, budgets.WORKSPACE, large)
    yield measure_papers(large)
    yield from measure_writing(folder)


def measure_lists(aged: Sequence[Installation]) -> Iterator[BenchRow]:
    """Measure each list in associations of one year and of twenty."""
    for label, path in (*LISTS, *SEARCHES):
        with clock.frozen_at(YEAR_END):
            row = _measure_growth(YEARS, label, path, aged)
        yield row


def _measure_meeting_page(place: tuple[str, str], budget: int, installation: Installation) -> BenchRow:
    [page] = measure_page(*place, installation)
    note = f"{page.note}; budget {budgets.STATEMENTS} statements"
    return BenchRow(page.label, page.floor_ms, page.own_ms, budget, note, page.statements <= budgets.STATEMENTS)


def measure_papers(installation: Installation) -> BenchRow:
    """Add three applications with their briefs, a group's report and a report; read the uploads' text; measure."""
    app, _ = installation
    with bench.seeding_session(app) as writing:
        meeting = get_meeting_on(writing, bench.LARGE_MEETING)
        kinds = (*(ANSOKAN, BEREDNINGSUNDERLAG) * 3, GRUPPRAPPORT, RAPPORT)
        for kind, item in zip(kinds, load_agenda(writing, meeting.id), strict=False):
            file = render_and_store(writing, kind, load_sample(kind), actor=None, filename=f"{kind.name}.docx")
            papers = [(kind.title, file.id, "")]
            attach_stored_files(writing, actor=None, meeting=meeting, item_id=item.id, papers=papers)
    with app.app_context():
        while read_next_file():
            pass
    return _measure_meeting_page(PAPERS, budgets.PAGE, installation)


def measure_writing(folder: Path) -> Iterator[BenchRow]:
    """Measure a long agenda, then open its meeting and measure the minutes."""
    app, client = _build_installation(folder / "writing", AGENDA_ITEMS)
    [agenda] = measure_page(*AGENDA, (app, client))
    with bench.seeding_session(app) as writing:
        meeting = get_meeting_on(writing, bench.LARGE_MEETING)
        meeting.state = MeetingState.IN_SESSION
        begin_minutes(writing, meeting, None)
    [minutes] = measure_page(*MINUTES, (app, client))
    for page in (agenda, minutes):
        yield BenchRow(page.label, page.floor_ms, page.own_ms, budgets.PAGE, page.note)


def measure_years(folder: Path) -> Iterator[BenchRow]:
    """Measure the pages of last year, after one year of figures and after ten."""
    last = clock.today().year - 1
    installations = []
    for count in (1, figures.YEARS):
        app = bench.create_throwaway_app(folder / f"figures-{count}")
        with bench.seeding_session(app) as writing:
            director = load_association(writing).director
            outcomes.seed_years(writing, director, range(last + 1 - count, last + 1))
        installations.append((app, bench.log_in_as_director(app)))
    for label, path in figures.PAGES:
        yield _measure_growth(figures.YEARS, label, path.format(year=last), installations)


def _measure_growth(year_count: int, label: str, path: str, installations: Sequence[Installation]) -> BenchRow:
    young, old = measure_page(label, path, *installations)
    if label not in dict(SEARCHES) and old.own_ms > CLOSE_SHARE * min(budgets.GROWTH * young.own_ms, budgets.PAGE):
        young, old = measure_page(label, path, *installations, rounds=CLOSE_ROUNDS)
    label, growth = f"{old.label}, {year_count} years", old.own_ms / young.own_ms
    note = f"{old.note}; {growth:.2f} of its time after one year"
    if old.label in dict(SEARCHES):  # it may grow, since it counts all that it finds
        return BenchRow(label, old.floor_ms, old.own_ms, budgets.SEARCH, note)
    note += f" (budget {budgets.GROWTH})"
    return BenchRow(label, old.floor_ms, old.own_ms, budgets.PAGE, note, growth <= budgets.GROWTH)


def _build_installation(folder: Path, items: int = ITEMS, outcome_years: int = 0) -> Installation:
    """Build an app with one large meeting; return it with the director's client."""
    app = bench.create_throwaway_app(folder)
    clauses = [f"besluta punkt {clause} i ärendet" for clause in range(CLAUSES)]
    annexes = [
        (item, f"underlag-{item + 1}-{annex}.txt", f"Underlag {item + 1}:{annex}\n".encode())
        for item, annex in product(range(items), range(ANNEXES))
    ]
    with bench.seeding_session(app) as writing:
        director = bench.create_large_meeting(writing, items, clauses, annexes)
        if outcome_years:
            this_year = clock.today().year
            outcomes.seed_years(writing, director, range(this_year - outcome_years, this_year))
    return app, bench.log_in_as_director(app)


def build_after_years(folder: Path, count: int, *, with_outcomes: bool = True) -> Installation:
    """Build an app with a large meeting and ``count`` indexed years; return it logged in."""
    app, client = _build_installation(folder, outcome_years=max(count, _YEARS_READ) if with_outcomes else 0)
    with bench.seeding_session(app) as writing:
        years.seed_years(writing, years=count, until=clock.today())
    with app.app_context():
        search.backfill()
    return app, client


def measure_page(label: str, path: str, *installations: Installation, rounds: int = ROUNDS) -> list[Page]:
    """Measure one page in each installation, taking turns so that a busy moment meets them all."""
    calls: list[Call] = []
    counts = []  # of statements and bytes
    for app, client in installations:
        client.get(path)
        with bench.record_statements(app) as statements:
            response = client.get(path)
        if response.status_code != 200:
            raise RuntimeError(f"{path} answered {response.status_code}")
        floor = _build_floor_client(app, client, list(statements), response.data)
        calls += [partial(floor.get, "/"), partial(client.get, path)]
        counts.append((len(statements), len(response.data)))
    times = iter(measure_medians(calls, rounds))
    return [Page(label, next(times), next(times), statement_count, size) for statement_count, size in counts]


def _build_floor_client(app: Flask, client: FlaskClient, statements: list[tuple[str, Any]], body: bytes) -> FlaskClient:
    """Return a client of the floor: one view, the same cookie, the same SQL, the same bytes."""
    bare = Flask("floor")
    name = app.config["SESSION_COOKIE_NAME"]
    bare.config.update(SECRET_KEY=app.config["SECRET_KEY"], SESSION_COOKIE_NAME=name)
    bare.config["SESSION_REFRESH_EACH_REQUEST"] = False
    engine: Engine = app.extensions["reading_engine"]

    @bare.get("/")
    def page() -> Response:
        if "_user_id" not in session:
            raise RuntimeError("the floor is not logged in")
        with engine.connect() as connection:
            for statement, parameters in statements:
                connection.exec_driver_sql(statement, parameters).fetchall()
        return Response(body, mimetype="text/html")

    floor = bare.test_client()
    cookie = client.get_cookie(name)
    floor.set_cookie(name, cookie.value if cookie else "")
    return floor


def measure_medians(calls: Sequence[Call], rounds: int = ROUNDS) -> list[float]:
    """Return each call's median milliseconds of CPU, scaled down if the machine is slow.

    A shared machine changes speed from one second to the next. So the calls take short turns, each warm from itself
    rather than cold from the others, and each turn is scaled by the reference workload just before and after it.
    """
    workload = reference.build_workload()

    def measure_turn(call: Call) -> float:
        call()
        return statistics.median(reference.measure_ms(call) for _ in range(_PER_TURN))

    times: list[list[float]] = [[] for _ in calls]
    before = measure_turn(workload)
    for _ in range(rounds * _TURNS_PER_ROUND):
        for durations, call in zip(times, calls, strict=True):
            duration, after = measure_turn(call), measure_turn(workload)
            durations.append(reference.scale(duration, statistics.mean((before, after)) / reference.REFERENCE_MS))
            before = after
    return [statistics.median(durations) for durations in times]
