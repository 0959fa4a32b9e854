"""Grounds of jäv that release 3 stored keep their meaning, and what it froze does not change (rule K12).

``decisions/grounds-3.tar.xz`` is an SQL dump and the files of one meeting, made with release 3 (commit f29123d37).
Its five grounds are each recorded for one person, at both § 5 and § 6. § 5 is attested by itself, and the whole minutes
are locked. Never make it anew with later code.
"""

import io
import re
import sqlite3
from contextlib import closing
from datetime import date
from pathlib import Path

import pytest
from docx import Document
from sqlalchemy import select, text

from app import create_app
from app.association.accounts.models import User
from app.kernel.database import db
from app.meetings.agenda import queries as agenda_queries
from app.meetings.minutes.services.locking import minutes_lock
from tests.conftest import build_settings, prepare_app
from tests.support import people, releases
from tests.support.installations import run

pytestmark = releases.OLDER
ARCHIVE = Path(__file__).parent / "decisions" / "grounds-3.tar.xz"
MINUTES = "/sammantraden/2016-11-18/protokoll"
STORED = ["party", "represents", "supervision", "assists", "other"]
AS_SIGNED = ["1", "2", "3", "4", "5"]
AS_THE_LAW_READS = ["1", "2", "3", "2 eller 4", "4"]


def list_points(words: str) -> list[str]:
    return re.findall(r"6\skap\.\s28\s§\s(.+?)\skommunallagen", words)


def list_printed_points(client) -> list[str]:
    """Return the points that the minutes cite, which must be the same on the page and in Word."""
    document = Document(io.BytesIO(client.get(f"{MINUTES}.docx", follow_redirects=True).data))
    points = list_points(" ".join(paragraph.text for paragraph in document.paragraphs))
    assert list_points(client.get(MINUTES).words) == points
    return points


@pytest.fixture
def upgraded(tmp_path, clock):
    home = releases.unpack(ARCHIVE, tmp_path)
    with closing(sqlite3.connect(home / "klubba.sqlite3")) as connection:
        connection.executescript((home / "grounds.sql").read_text("utf-8"))
    app = create_app(build_settings(f"sqlite:///{home / 'klubba.sqlite3'}", home))
    prepare_app(app)
    assert run(app, "db", "upgrade").exit_code == 0
    yield app
    app.extensions["engine"].dispose()


def test_locked_text_keeps_its_points_and_open_text_gets_the_present_ones(upgraded):
    office = upgraded.test_client()
    with upgraded.app_context(), db.new_session() as session:
        people.sign_in(session, office, session.scalars(select(User).order_by(User.id)).first())
    assert list_printed_points(office) == AS_SIGNED * 2

    with upgraded.app_context(), db.transaction() as session:
        meeting = agenda_queries.get_meeting_on(session, date(2016, 11, 18))
        minutes_lock.unlock_minutes(session, actor=None, meeting=meeting, reason="Fel punkt")
        minutes_lock.freeze_minutes(session, actor=None, meeting=meeting)
        grounds = session.scalars(text("SELECT ground_kind FROM attendance_change WHERE kind = 'recused' ORDER BY id"))
        assert list(grounds) == STORED * 2

    assert list_printed_points(office) == AS_SIGNED + AS_THE_LAW_READS
