"""Whatever day it is loaded on, the demonstration looks like an office in an ordinary week."""

from datetime import date, timedelta

import pytest
from flask import current_app
from sqlalchemy import select

from app.decisions.governing.models import GoverningVersion
from app.decisions.matters.services import audit
from app.decisions.own_duties.models import OwnDutyDone
from app.devtools.demo import loading
from app.documents.files.models import Document, FileVersion
from app.funding.preparation.models import GroupSending
from app.funding.rulings.queries.frame import find_frame
from app.kernel.core import hooks
from app.kernel.core.clock import now
from app.kernel.core.money import format_kronor
from app.site.dashboard.queries import list_recent_activities
from tests.integration.kernel.http.rights.people import find_user

pytestmark = [pytest.mark.slow, pytest.mark.sqlite_only]
_OTHER_SEASON = pytest.mark.thorough(reason="loads a demonstration of its own, and CI has one day")


@pytest.mark.parametrize(
    "day",
    ["2027-01-04", *(pytest.param(day, marks=_OTHER_SEASON) for day in ("2027-03-16", "2027-09-05", "2027-11-30"))],
)
def test_the_tasks_are_few_and_fresh_and_the_new_things_are_shown(db_session, client, sign_in, clock, day):
    clock.stop(f"{day}T09:30")
    today = date.fromisoformat(day)
    loading.load(db_session)
    director = sign_in(client, find_user(db_session, "helena"))

    with current_app.test_request_context():
        tasks = [task for listed in hooks.tasks(db_session, director, today) for task in listed]
    own_tasks = [task.text for task in tasks if not task.others]
    assert 6 <= len(own_tasks) <= 12, own_tasks
    assert [task.text for task in tasks if task.is_overdue(today)] == []
    assert {client.get(task.href, follow_redirects=True).status_code for task in tasks} == {200}
    news = list_recent_activities(db_session, director, now() - timedelta(days=7))
    assert [row.about for row in news if row.at == now() and row.about] == ["Kultur som väg"]
    assert not [row.sentence for row in news if "utkast" in row.sentence]

    assert db_session.scalars(select(GroupSending.kind).order_by(GroupSending.id)).all() == [
        "summons",
        "notes",
        "summons",
    ]
    assert len(db_session.scalars(select(OwnDutyDone).where(OwnDutyDone.paragraph_id > 0)).all()) == 1
    assert (
        db_session.scalars(select(GoverningVersion).where(GoverningVersion.record_id > 0)).one().wording_check is None
    )
    assert audit.list_findings(db_session) == []

    briefs = db_session.scalars(select(FileVersion.data).join(Document).where(Document.kind == "beredningsunderlag"))
    printed = {row["ram"] for brief in briefs for row in brief["ram"] if row["ar"] == str(today.year + 1)}
    assert printed == {format_kronor(find_frame(db_session, today.year + 1).ore)}
