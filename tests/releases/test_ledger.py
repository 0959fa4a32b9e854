"""Money that release 2 stored gives the right measures after the upgrade.

``ledger-2.sql.xz`` is a dump of a SQLite database that was made with release 2 (commit 82e65b9d),
from the demonstration and through its pages. Never make it anew with later code. What was done:

- Stegen vidare was paid 45 000 kr on 28 December 2026, and reported 160 000 kr used. In January it
  was paid 30 000 kr for 2026 and 60 000 kr for 2027, repaid 5 000 kr and gave up 15 000 kr. A §
  then halved 2027, whose agreement is unsigned, and the office forecast 140 000 kr.
- The books of 2026 have one project on a line of its own, and call another by a new name, which
  the office joined with its row in the budget.
- The books of 2016 have an ESF project with staff and rent, placed as release 2 suggested.
"""

import json
import lzma
import sqlite3
from contextlib import closing
from datetime import UTC, datetime
from pathlib import Path

from app import create_app
from app.finance.activities.queries import list_projects
from app.finance.books.queries import find_outcome
from app.finance.statements import queries as statements
from app.funding.initiatives.queries import list_all_initiatives
from app.funding.ledger.domain.entries import Measure
from app.kernel.core import clock
from app.kernel.database import db
from tests.conftest import build_settings, prepare_app
from tests.support import releases
from tests.support.installations import run

pytestmark = releases.OLDER
DUMP = Path(__file__).with_name("ledger-2.sql.xz")


def read_thousands(app, *arguments):
    """Return each activity's measures in thousands of kronor, as one line."""
    activities = json.loads(run(app, "ledger", *arguments, "--json").stdout)["activities"]
    return {
        activity["name"]: " ".join(
            "–" if activity[measure] is None else f"{activity[measure] / 100_000:g}" for measure in Measure
        )
        for activity in activities
    }


def test_rows_matched_by_name_are_migrated_to_one_activity(tmp_path):
    database = tmp_path / "klubba.sqlite3"
    with closing(sqlite3.connect(database)) as connection:
        connection.executescript(lzma.decompress(DUMP.read_bytes()).decode())
    app = create_app(build_settings(f"sqlite:///{database}", tmp_path))
    prepare_app(app)
    with clock.frozen_at(datetime(2027, 3, 1, 9, tzinfo=UTC)):
        assert run(app, "db", "upgrade").exit_code == 0
        years = {year: read_thousands(app, str(year)) for year in (2016, 2026, 2027)}
        before_cut = read_thousands(app, "2027", "--as-of", "2027-01-31")
        with app.app_context(), db.new_session(read_only=True) as session:
            staff = find_outcome(session, 2016).lines["staff"]
            remarks = statements.build_closing_statements(session, 2024).remarks
            initiatives = {row.name: row for row in list_all_initiatives(session)}
            own_ids = {row.activity_id for row in initiatives.values() if row.is_own and not row.is_described}
            project_ids = {project.project_id for project in list_projects(session)}
    app.extensions["engine"].dispose()

    # budget, granted, returned, paid for, paid in, used, booked, forecast
    assert years[2026] == {
        "Samordnare": "1450 – – – – – 1436 1436",
        "Samverkan för arbete": "2000 – – – – – 2005 2005",
        "Samverkansteamen": "4450 – – – – – 4380 4380",
        "Stegen vidare": "180 180 20 160 135 160 160 160",
        "Uppsökande arbete": "600 – – – – – 596 596",
        "Inte fördelat på någon insats": "170 – – – – – 0 0",
        "Administration": "901 – – – – – 870 870",
    }
    assert years[2027]["Stegen vidare"] == "– 150 0 60 85 – – 140"
    assert years[2027]["Växtplats"] == "– 300 0 0 0 – – 300"  # granted, and not signed
    assert before_cut["Stegen vidare"] == "– 300 0 60 85 – – 290"
    assert years[2016]["ESF Brygga till jobb"] == "– – – – – – 3800 3800"
    assert years[2016]["Kunskapslyftet"] == "– – – – – – 650 650"
    assert own_ids == project_ids
    assert (initiatives["Samordnare"].is_own, initiatives["Stegen vidare"].is_own) == (True, False)
    assert staff == 4_544_000_00
    assert remarks == ()  # the signed årsredovisning still has today's figures
