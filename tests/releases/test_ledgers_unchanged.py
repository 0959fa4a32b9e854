"""The amounts that each release stored are the same after the upgrade.

``ledgers.json`` has the output of ``klubba ledger`` for each release's backup, from before an accepted report closed
its year. It has no forecast, since that is computed by the rules of the day. Add a new release's amounts, but never
change the old ones.
"""

import json
import shutil
from datetime import datetime
from pathlib import Path

import pytest

from app import create_app
from app.funding.payments import queries as payments
from app.funding.payments.domain.requests import WITH_ASSOCIATION, RequestState
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.ops import backup
from tests.conftest import build_settings, prepare_app
from tests.support import releases
from tests.support.installations import run

pytestmark = pytest.mark.slow
EXPECTED = json.loads(Path(__file__).with_name("ledgers.json").read_text())
MEASURES = ("budget", "granted", "returned", "paid_for_year", "paid_in_year", "used", "booked", "receivable")


def read_ledgers(release, folder):
    """Upgrade a release, check that no payment is held, and return each activity's öre around its backup."""
    stored = releases.unpack(release, folder / "release") / "backup-sqlite"
    database = shutil.copyfile(stored / "database.sqlite3", folder / "klubba.sqlite3")
    taken_at = datetime.fromisoformat(backup.read_manifest(stored).taken_at)
    app = create_app(build_settings(f"sqlite:///{database}", folder))
    prepare_app(app)
    amounts = {}
    with clock.frozen_at(taken_at):
        assert run(app, "db", "upgrade").exit_code == 0
        for year in range(taken_at.year - 2, taken_at.year + 3):
            for activity in json.loads(run(app, "ledger", str(year), "--json").stdout)["activities"]:
                amounts[f"{year} {activity['name']}"] = " ".join(str(activity[measure]) for measure in MEASURES)
        with app.app_context(), db.new_session(read_only=True) as session:
            unpaid = payments.list_requests_in_states(session, {*WITH_ASSOCIATION, RequestState.APPROVED})
            assert [error.code for request in unpaid for error in payments.check_request(session, request)] == []
    app.extensions["engine"].dispose()
    return amounts


@pytest.mark.parametrize("release", releases.EACH)
def test_the_ledger_of_a_release_is_unchanged(release, tmp_path):
    assert read_ledgers(release, tmp_path) == EXPECTED[release.name]
