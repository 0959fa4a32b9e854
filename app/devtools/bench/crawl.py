"""The cost of every kind of page that the director can reach, after one year and after twenty."""

import time
from collections import Counter, deque
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from urllib.parse import unquote, urljoin, urlsplit

from flask import Flask
from flask.testing import FlaskClient
from lxml import html
from werkzeug.exceptions import HTTPException
from werkzeug.test import TestResponse

from app.devtools import bench
from app.devtools.bench import BenchRow, budgets, pages
from app.kernel.core import clock

_REMEASURED, _ROUNDS = 40, 4
_LISTED_SHARE = 0.6  # of its budget
# Links lead to many years, and only the last has all of these.
_OF_LAST_YEAR = ("/aret/{}/arsredovisning", "/aret/{}", "/mal/{}", "/indikatorer/{}")
_SKIPPED = {"static"}


@dataclass(frozen=True, slots=True)
class PageCost:
    endpoint: str
    path: str
    status: int
    is_page: bool  # and not a file
    ms: float
    statements: int


def crawl(
    app: Flask, client: FlaskClient, rounds: int = 3, max_per_endpoint: int = 3, first_paths: Sequence[str] = ()
) -> Iterator[PageCost]:
    """Measure ``first_paths``, every URL without arguments, and a few linked URLs of each endpoint."""
    rules = app.url_map.iter_rules()
    queue = deque(first_paths)
    queue.extend(str(rule) for rule in rules if "GET" in (rule.methods or ()) and not rule.arguments)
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
    times = []
    for _ in range(1 + rounds):
        with bench.record_statements(app) as statements:
            start = time.process_time()
            response = client.get(path, buffered=True)
            times.append((time.process_time() - start) * 1000)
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


def _measure_slowest_pages(installation: pages.Installation, costs: list[PageCost]) -> Iterator[BenchRow]:
    """Measure again, with care, the slowest page of the kinds that came nearest to their budgets."""
    slowest = {cost.endpoint: cost for cost in sorted(costs, key=lambda page_cost: page_cost.ms)}
    budget_by_cost = {cost: budgets.get_for_endpoint(endpoint) for endpoint, cost in slowest.items()}
    for cost in sorted(budget_by_cost, key=lambda page_cost: -page_cost.ms / budget_by_cost[page_cost])[:_REMEASURED]:
        [page] = pages.measure_page(f"`{cost.path}`", cost.path, installation, rounds=_ROUNDS)
        if page.own_ms > pages.CLOSE_SHARE * budget_by_cost[cost]:
            [page] = pages.measure_page(page.label, cost.path, installation, rounds=pages.CLOSE_ROUNDS)
        yield BenchRow(page.label, page.floor_ms, page.own_ms, budget_by_cost[cost], page.note)


def measure_all_pages(young: pages.Installation, old: pages.Installation) -> tuple[list[BenchRow], list[str]]:
    """Crawl both associations; return the older one's slowest pages, and the faults other than slowness."""
    first_paths = [path.format(clock.today().year - 1) for path in _OF_LAST_YEAR]
    for app, _ in (young, old):
        app.config["PROPAGATE_EXCEPTIONS"] = False
    young_costs = list(crawl(*young, rounds=1, first_paths=first_paths))
    old_costs = list(crawl(*old, rounds=2, first_paths=first_paths))
    faults = []
    for endpoint, (before, after) in list_growing(young_costs, old_costs).items():
        faults.append(f"`{endpoint}` grows from {before} to {after} statements")
    faults += [f"`{cost.path}` answers {cost.status}" for cost in (*young_costs, *old_costs) if cost.status >= 500]
    rows = _measure_slowest_pages(old, [cost for cost in old_costs if cost.is_page and cost.status == 200])
    listed_rows = [row for row in rows if row.own_ms > _LISTED_SHARE * row.budget_ms]
    return sorted(listed_rows, key=lambda row: -row.own_ms), faults
