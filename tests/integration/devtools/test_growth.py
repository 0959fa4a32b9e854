"""No page's number of SQL statements grows with the association's age."""

from datetime import date, timedelta

import pytest
from sqlalchemy import select

from app.devtools import bench
from app.devtools.bench import crawl, outcomes, years
from app.funding.initiatives.models import Initiative
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, requires
from app.records.retention import services as retention
from app.records.retention.domain.kinds import Disposable
from app.records.retention.domain.terms import Term
from app.records.retention.queries.due import find_expired_items

TERM = Term(1, "Styrelsen, § 12", date(2017, 1, 20))


@pytest.fixture(autouse=True)
def _stopped_clock():
    """A survey's pages cache a query for a second, so a running clock would let their counts vary."""
    with clock.frozen_at(clock.now()):
        yield


@requires(PUBLIC)
def planted():
    """A page with the fault: one statement for each initiative."""
    ids = db.session().scalars(select(Initiative.id)).all()
    return [db.session().get_one(Initiative, initiative_id).name for initiative_id in ids]


@pytest.mark.thorough(reason="it crawls every page twice; CI counts the statements of single pages")
@pytest.mark.sqlite_only
def test_only_the_planted_page_makes_more_statements_after_more_years(tmp_path, monkeypatch):
    monkeypatch.setattr(years, "RECORDS", years.CASES)
    monkeypatch.setattr(years, "ENTRIES", years.CASES)
    app, today = bench.create_throwaway_app(tmp_path), clock.today()
    app.add_url_rule("/planted", view_func=planted)
    with bench.seeding_session(app) as session:
        director = bench.create_large_meeting(session, 2, ["godkänna förslaget"], [])
        # Two years, since some pages read the year before theirs when there is one.
        outcomes.seed_years(session, director, range(today.year - 2, today.year), initiatives=1)
        years.seed_years(session, years=1, until=today)
        retention.set_term(session, actor=director, key=Disposable.OTHER_CASES, term=TERM)
    client = bench.log_in_as_director(app)
    costs_before = list(crawl.crawl(app, client, rounds=0, max_per_endpoint=1))

    with bench.seeding_session(app) as session:
        outcomes.seed_years(session, director, range(today.year - 6, today.year - 4), initiatives=2)
        years.seed_years(session, years=1, until=today - timedelta(days=365))
        years.seed_years(session, years=1, until=today - timedelta(days=3 * 365))  # its records are due
        assert len(list(find_expired_items(session, Disposable.OTHER_CASES, TERM))) > 10
    costs_after = [crawl.measure_page(app, client, cost.path, 0)[0] for cost in costs_before]

    assert sum(cost.status == 200 for cost in costs_after) > 200
    [before] = (cost.statements for cost in costs_before if cost.endpoint == "planted")
    assert crawl.list_growing(costs_before, costs_after) == {"planted": (before, before + 2 * (2 + 2))}
