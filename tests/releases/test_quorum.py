"""What 1.0.0 let two members of five decide is found by the audit, and prints as it was signed.

``decisions/quorum-4.tar.xz`` is an SQLite database and its files, made with the services of 1.0.0 (commit a7867d569) on
the tests' association. Two ledamöter resigned in 2016. On 24 February 2017 two of the other three granted 600 000 kr in
§ 5, and the minutes were signed. After a third resignation, two decided per capsulam.
Never make it anew with later code.
"""

from datetime import UTC, datetime
from pathlib import Path

import pytest

from app import create_app
from app.decisions.matters.services.quorum_audit import ONLY_PROPOSED
from app.kernel.core import clock
from tests.conftest import build_settings, prepare_app
from tests.releases.test_decisions import FINDINGS, Installation, submit
from tests.support import releases
from tests.support.installations import run

ARCHIVE = Path(__file__).parent / "decisions" / "quorum-4.tar.xz"
TWO_OF_FIVE = "2 av 5 ordinarie platser var besatta."


@pytest.fixture
def site(tmp_path):
    home = releases.unpack(ARCHIVE, tmp_path)
    app = create_app(build_settings(f"sqlite:///{home / 'klubba.sqlite3'}", home))
    prepare_app(app)
    with clock.frozen_at(datetime(2017, 3, 10, 12, tzinfo=UTC)):
        upgrade = run(app, "db", "upgrade")
        assert upgrade.exit_code == 0, upgrade.output
        assert "Kontrollen av beslut har 5 anmärkningar." in upgrade.stdout
        yield Installation(app, "maj.lindell", "inga.stolt")
    app.extensions["engine"].dispose()


@releases.OLDER
def test_decisions_without_a_quorum_are_listed_until_the_office_closes_them(site):
    findings = site.audit()
    assert sorted(finding["paragraph"] or "" for finding in findings) == ["", "§ 2", "§ 3", "§ 4", "§ 5"]
    assert {(finding["invariant"], finding["sentence"].partition(": ")[2]) for finding in findings} == {
        ("I20", TWO_OF_FIVE + ONLY_PROPOSED)
    }
    minutes = site.office.get("/sammantraden/2017-02-24/protokoll").words
    assert "600" in minutes
    assert "vakant" not in minutes
    assert "inte beslutsför" not in minutes

    first, *others = (f"{FINDINGS}/{finding['key']}" for finding in findings)
    submit(site.office, first, note="Styrelsen har beslutat på nytt.")
    submit(site.office, "/forbundet", "/forbundet/ordinarie-platser")

    # The one that is closed stays closed, although the count is no longer only proposed.
    assert [finding["sentence"].partition(": ")[2] for finding in site.audit()] == [TWO_OF_FIVE] * 4
    for path in others:
        submit(site.office, path, note="Styrelsen har beslutat på nytt.")
    site.assert_settled()
