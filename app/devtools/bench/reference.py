"""How fast this machine is just now, by a fixed workload that runs none of Klubba's code.

The workload is a small page made with the same libraries. A change to it needs a new ``REFERENCE_MS``.
"""

import statistics
import time
from collections.abc import Callable
from functools import cache, partial

import sqlalchemy as sa
from flask import Flask
from sqlalchemy.orm import Session

REFERENCE_MS = 3.9  # on the machine that the budgets were set on
_ROWS = 100
_ROUNDS_AROUND = 15
_TEMPLATE = """
{% macro cell(text) %}<td>{{ text|capitalize }}</td>{% endmacro %}
{% for row in rows %}<tr><td><a href="{{ url_for("page", row=row.id) }}">{{ row.id }}</a></td>\
{{ cell(row.text) }}</tr>{% endfor %}
"""


@cache
def build_workload() -> Callable[[], object]:
    """Return a call that requests a page of a hundred rows from a bare Flask application."""
    engine = sa.create_engine("sqlite://")
    table = sa.Table("line", sa.MetaData(), sa.Column("id", sa.Integer, primary_key=True), sa.Column("text", sa.Text))
    with engine.begin() as connection:
        table.create(connection)
        connection.execute(sa.insert(table), [{"text": f"rad {number} & några ord"} for number in range(_ROWS)])
    app = Flask("reference")
    template = app.jinja_env.from_string(_TEMPLATE)

    @app.get("/")
    def page() -> str:
        with Session(engine) as session:
            rows = [
                row
                for first in range(1, _ROWS, 10)
                for row in session.execute(sa.select(table).where(table.c.id.between(first, first + 9)))
            ]
        return template.render(rows=rows)

    return partial(app.test_client().get, "/")


def measure_ms(call: Callable[[], object]) -> float:
    """Return the processor time of one call, in this machine's milliseconds."""
    start = time.process_time()
    call()
    return (time.process_time() - start) * 1000


def measure_scaled(work: Callable[[], float]) -> float:
    """Run work that returns its own duration, and scale that by the machine's speed before and after."""
    slowness_before, duration = measure_slowness(_ROUNDS_AROUND), work()
    return scale(duration, statistics.mean((slowness_before, measure_slowness(_ROUNDS_AROUND))))


def scale(duration: float, slowness: float) -> float:
    """Scale a slow machine's time down to the reference machine. A faster machine's time stands as measured.

    The small workload gains more from a fast processor than a page does, so scaling up would overstate the page.
    """
    return duration / max(slowness, 1)


def measure_slowness(rounds: int = 5) -> float:
    """Return how many times as long as the reference machine this one takes just now."""
    workload = build_workload()
    workload()
    return statistics.median(measure_ms(workload) for _ in range(rounds)) / REFERENCE_MS
