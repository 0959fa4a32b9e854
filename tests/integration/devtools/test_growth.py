"""No page's number of SQL statements grows with the association's age."""

from datetime import timedelta

import pytest
from sqlalchemy import select

from app.devtools import bench
from app.devtools.bench import crawl, figures, years
from app.funding.initiatives.models import Initiative
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, requires


@requires(PUBLIC)
def planted():
    """A page with the fault: one statement for each initiative."""
    ids = db.session().scalars(select(Initiative.id)).all()
    return [db.session().get_one(Initiative, initiative_id).name for initiative_id in ids]


@pytest.mark.sqlite_only
def test_only_the_planted_page_makes_more_statements_after_more_years(tmp_path, monkeypatch):
    monkeypatch.setattr(years, "RECORDS", years.CASES)
    monkeypatch.setattr(years, "ENTRIES", years.CASES)
    app, today = bench.app_in(tmp_path), clock.today()
    app.add_url_rule("/planted", view_func=planted)
    with bench.filling(app) as session:
        director = bench.large_meeting(session, 2, ["godkänna förslaget"], [])
        # Two years, since some pages read the year before theirs when there is one.
        figures.fill(session, director, range(today.year - 2, today.year), initiatives=1)
        years.fill(session, years=1, until=today)
    client = bench.signed_in(app)
    young = list(crawl.crawl(app, client, rounds=0, of_a_kind=1))

    with bench.filling(app) as session:
        figures.fill(session, director, range(today.year - 6, today.year - 4), initiatives=2)
        years.fill(session, years=1, until=today - timedelta(days=365))
    old = [crawl.measure_page(app, client, cost.path, 0)[0] for cost in young]

    assert sum(cost.status == 200 for cost in old) > 200
    [before] = (cost.statements for cost in young if cost.endpoint == "planted")
    assert crawl.list_growing(young, old) == {"planted": (before, before + 2 * 2)}
