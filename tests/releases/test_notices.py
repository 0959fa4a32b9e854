"""Stored notices that came down early are found by the audit, and can be posted again.

``notices/early.tar.xz`` is an SQLite database and its files, made with the services of commit 8681fc555 on the tests'
association. The members posted on 21, 22 and 23 November 2016, so the last day to appeal was 14 December. Each notice
came down after its own three weeks, and the meeting became final. Never make it anew with later code.
"""

from datetime import date
from pathlib import Path

import pytest

from app import create_app
from app.decisions.matters.services.audit import run_check_if_due
from app.decisions.notice_board import queries
from app.kernel.database import db
from tests.conftest import build_settings, prepare_app
from tests.releases.test_decisions import Installation, list_links, submit
from tests.support import releases
from tests.support.installations import run

MEETING = "/sammantraden/2016-11-18"
PAGE = f"{MEETING}/efter"


@pytest.fixture
def site(tmp_path, clock):
    home = releases.unpack(Path(__file__).parent / "notices" / "early.tar.xz", tmp_path)
    app = create_app(build_settings(f"sqlite:///{home / 'klubba.sqlite3'}", home))
    prepare_app(app)
    clock.stop("2017-01-10T10:00")
    assert "Kontrollen av beslut har en anmärkning." in run(app, "db", "upgrade").stdout
    yield Installation(app, "maj.lindell", "inga.stolt")
    app.extensions["engine"].dispose()


def read(site, query, *arguments):
    with site.app.app_context(), db.new_session(read_only=True) as session:
        return query(session, *arguments)


def test_the_audit_finds_them_and_the_office_posts_again(site):
    (task,) = site.assert_found((None, "I21", "violation"))
    assert f"{PAGE}#anslag" in list_links(site.office.get(task), PAGE)
    (public,) = read(site, queries.list_public_appeal_periods, [1])
    assert (public.period.last_day, public.period.early_ids) == (None, (1, 2, 3))

    submit(site.office, PAGE, f"{MEETING}/anslag/1/for-tidigt")
    assert site.office.post(f"{MEETING}/anslag/1/for-tidigt").status_code == 422

    notified_days = read(site, queries.map_notified_days, 1)
    assert list(notified_days.values()) == [date(2017, 1, 31)] * 3
    assert len(read(site, queries.list_waiting_boards, date(2017, 1, 10))) == 3
    for board_id in notified_days:
        action = f"{MEETING}/anslag/tavla/{board_id}"
        assert site.office.post(action, data={f"tavla-{board_id}-posted_on": "2016-11-23"}).status_code == 422
        submit(site.office, PAGE, action)

    (notice,) = read(site, queries.list_public_notices, date(2017, 1, 31))
    assert notice.appeal_until == date(2017, 1, 31)
    assert read(site, queries.list_waiting_boards, date(2017, 1, 10)) == []
    with site.app.app_context():
        run_check_if_due()
    site.assert_settled()
    assert run(site.app, "audit", "verify").exit_code == 0


@pytest.mark.parametrize(("path", "heading"), [("bevis", "Bevis om anslag, "), ("anslagstid", "Bevis om anslagstid, ")])
def test_stored_proofs_of_one_board_still_open(site, path, heading):
    address = f"{MEETING}/anslag/2/{path}"

    assert address in list_links(site.office.get(PAGE), address)
    assert heading in site.office.get(address).text
    assert site.office.get(f"{address}.docx").data.startswith(b"PK")
