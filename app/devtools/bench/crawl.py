"""The cost of every kind of page that the director can reach, after one year and after twenty.

The unit is the processor time of the list of meetings in the same association.
"""

import statistics
import time
from collections import Counter, deque
from collections.abc import Iterator
from dataclasses import dataclass
from itertools import product
from pathlib import Path
from urllib.parse import unquote, urljoin, urlsplit

from flask import Flask
from flask.testing import FlaskClient
from lxml import html
from sqlalchemy import event
from werkzeug.exceptions import HTTPException
from werkzeug.test import TestResponse

from app.devtools import bench
from app.devtools.bench import figures, years
from app.kernel.core import clock
from app.site.search import services as search

UNIT_PATH = "/sammantraden"
OVERVIEW_BUDGET, SLOWEST_BUDGET = 5, 8  # units
YEARS = 20
_LISTED, _REMEASURED, _TURNS = 10, 40, 7
_SKIPPED = {"static"}


@dataclass(frozen=True, slots=True)
class PageCost:
    endpoint: str
    path: str
    status: int
    is_page: bool  # and not a file
    ms: float
    statements: int


def create_association(folder: Path, year_count: int) -> Flask:
    """Fill an association with years of meetings, cases, initiatives, budgets and books."""
    app, last = bench.create_throwaway_app(folder), clock.today().year - 1
    annexes = [(item, f"underlag-{item}-{n}.txt", b"%d" % n) for item, n in product(range(20), range(3))]
    with bench.seeding_session(app) as session:
        director = bench.create_large_meeting(session, 20, ["godkänna förslaget"] * 5, annexes)
        figures.seed_years(session, director, range(last + 1 - year_count, last + 1))
    with bench.seeding_session(app) as session:
        years.seed_years(session, years=year_count, until=clock.today())
    with app.app_context():
        search.backfill()
    return app


def crawl(app: Flask, client: FlaskClient, rounds: int = 3, max_per_endpoint: int = 3) -> Iterator[PageCost]:
    """Measure every URL without arguments, and a few linked URLs of each endpoint."""
    rules = app.url_map.iter_rules()
    queue = deque(str(rule) for rule in rules if "GET" in (rule.methods or ()) and not rule.arguments)
    seen_paths, visits = set(queue), Counter[str]()
    while queue:
        path = queue.popleft()
        cost, response = measure_page(app, client, path, rounds)
        yield cost
        for link in _list_links(path, response):
            endpoint = _find_endpoint(app, link)
            if endpoint and link not in seen_paths and visits[endpoint] < max_per_endpoint:
                visits[endpoint] += 1
                seen_paths.add(link)
                queue.append(link)


def measure_page(app: Flask, client: FlaskClient, path: str, rounds: int) -> tuple[PageCost, TestResponse]:
    """Measure a page's best time over several views, and count its SQL statements."""
    statements: list[str] = []

    def count(_connection: object, _cursor: object, statement: str, *_: object) -> None:
        if not statement.startswith("BEGIN"):
            statements.append(statement)

    times = []
    event.listen(app.extensions["engine"], "before_cursor_execute", count)
    for _ in range(1 + rounds):
        statements.clear()
        start = time.process_time()
        response = client.get(path, buffered=True)
        times.append((time.process_time() - start) * 1000)
    event.remove(app.extensions["engine"], "before_cursor_execute", count)
    endpoint, is_page = _find_endpoint(app, path), response.mimetype == "text/html"
    return PageCost(endpoint, path, response.status_code, is_page, min(times), len(statements)), response


def _find_endpoint(app: Flask, path: str) -> str:
    """Return the endpoint that serves GET for a path; "" for none or a static file."""
    try:
        endpoint, _ = app.url_map.bind("localhost").match(unquote(path), "GET")
    except HTTPException:
        return ""
    return "" if endpoint in _SKIPPED else str(endpoint)


def _list_links(path: str, response: TestResponse) -> Iterator[str]:
    """Yield the path that a response redirects to, or else those of its internal links."""
    links = [response.location] if response.location else []
    if response.mimetype == "text/html" and response.data and not links:
        links = [link.get("href", "") for link in html.fromstring(response.data).iter("a")]
    for link in (urlsplit(urljoin(f"http://localhost{path}", link)) for link in links):
        if link.netloc == "localhost":
            yield link.path


def list_growing(one_year_costs: list[PageCost], twenty_year_costs: list[PageCost]) -> dict[str, tuple[int, int]]:
    """Map each endpoint whose statement count grows with the data to (before, after)."""
    before, after = (
        {cost.endpoint: cost.statements for cost in sorted(costs, key=lambda page_cost: page_cost.statements)}
        for costs in (one_year_costs, twenty_year_costs)
    )
    return {name: (before[name], n) for name, n in after.items() if n > before.get(name, n)}


def _measure_units(app: Flask, client: FlaskClient, path: str) -> float:
    """Measure a page's cost in units, alternating with the unit page to cancel drift."""
    return statistics.median(
        measure_page(app, client, path, 1)[0].ms / measure_page(app, client, UNIT_PATH, 2)[0].ms for _ in range(_TURNS)
    )


def _rank_slowest_pages(app: Flask, client: FlaskClient, costs: list[PageCost]) -> dict[PageCost, float]:
    """Return the slowest page of the slowest kinds, and Översikt, with their units."""
    pages = sorted(
        (page_cost for page_cost in costs if page_cost.is_page and page_cost.status == 200),
        key=lambda page_cost: page_cost.ms,
    )
    kinds = sorted({cost.endpoint: cost for cost in pages}.values(), key=lambda page_cost: -page_cost.ms)
    chosen = [*kinds[:_REMEASURED], *(cost for cost in pages if cost.path == "/oversikt")]
    units = {cost: _measure_units(app, client, cost.path) for cost in chosen}
    return dict(sorted(units.items(), key=lambda pair: -pair[1]))


def measure_all_pages(folder: Path) -> list[str]:
    """Crawl every page after one and twenty years of data; return the report's lines."""
    runs = []
    for count in (1, YEARS):
        app = create_association(folder / f"crawl-{count}", count)
        app.config["PROPAGATE_EXCEPTIONS"] = False
        client = bench.log_in_as_director(app)
        runs.append((app, client, list(crawl(app, client))))
    (young_app, young_client, young), (_, _, old) = runs
    units = _rank_slowest_pages(app, client, old)
    listed = [cost for n, cost in enumerate(units) if n < _LISTED or cost.path == "/oversikt"]
    young_paths = {cost.endpoint: cost.path for cost in sorted(young, key=lambda c: c.ms)}
    growing = ", ".join(f"`{n}` ({a} to {b})" for n, (a, b) in list_growing(young, old).items())
    failing = sorted({f"`{cost.endpoint}`" for cost in old if cost.status >= 500})
    over_budget_count = sum(value > SLOWEST_BUDGET for value in units.values())
    kinds = {cost.endpoint for cost in old if cost.is_page and cost.status == 200}
    lines = [
        f"{len(kinds)} kinds of pages.",
        (f"{over_budget_count} take more than {SLOWEST_BUDGET} units. Översikt may take {OVERVIEW_BUDGET}."),
        f"Statements grow with the data in: {growing or 'none'}.",
        f"Errors: {', '.join(failing) or 'none'}.",
        "",
        "| page | units, 1 year | units, 20 years | statements |",
        "|---|---:|---:|---:|",
    ]
    for cost in listed:
        path = young_paths.get(cost.endpoint)
        before = f"{_measure_units(young_app, young_client, path):.1f}" if path else "–"
        lines.append(f"| `{cost.path}` | {before} | {units[cost]:.1f} | {cost.statements} |")
    return lines
