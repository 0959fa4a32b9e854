"""Whatever day it is loaded on, the demonstration looks like an office in an ordinary week."""

from dataclasses import replace
from datetime import date, time, timedelta
from urllib.parse import unquote

import pytest
from flask import current_app
from sqlalchemy import func, select

from app.decisions.circulation.domain import Audience
from app.decisions.circulation.services import find_signed_minutes
from app.decisions.governing.models import GoverningVersion
from app.decisions.matters.services import audit
from app.decisions.own_duties.models import OwnDutyDone
from app.devtools.demo import loading
from app.documents.files.models import Document, FileVersion
from app.finance.books.models import Book
from app.finance.budget.models import Budget
from app.finance.statements.domain.tables import PaperKind
from app.funding.applications.models import GroupMeeting
from app.funding.initiatives.models import Initiative
from app.funding.preparation.models import GroupSending
from app.kernel.core import todo
from app.kernel.core.clock import local_date, now
from app.kernel.core.days import is_day_off
from app.kernel.core.settings import settings
from app.kernel.database.audit_log import AuditEntry
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.calendar.models import PlannedMeeting
from app.meetings.minutes.domain.terms import ATTESTED
from app.meetings.minutes.queries import find_current_version, list_paragraphs
from app.reporting.annual_report.queries import find_document
from app.site.dashboard.queries import list_recent_activities
from tests.integration.kernel.http.rights.people import find_user
from tests.support.paper import map_notes

pytestmark = [pytest.mark.sqlite_only, pytest.mark.thorough(reason="loads a demonstration of its own")]
_MOMENTS = ("2027-01-02T05:30", "2027-01-04T09:30", "2027-03-16T09:30", "2027-09-05T09:30", "2027-11-30T09:30")


@pytest.mark.parametrize("moment", _MOMENTS)
def test_the_tasks_are_few_and_fresh_and_the_new_things_are_shown(
    db_session, client, sign_in, clock, monkeypatch, moment
):
    monkeypatch.setitem(current_app.extensions, "settings", replace(settings(), given=frozenset()))  # as klubba run
    clock.stop(moment)
    today = date.fromisoformat(moment[:10])
    loading.load(db_session)
    director = sign_in(client, find_user(db_session, "helena"))

    with current_app.test_request_context():
        tasks = [task for listed in todo.tasks(db_session, director, today) for task in listed]
    own_tasks = [task.text for task in tasks if not task.others]
    assert 6 <= len(own_tasks) <= 12, own_tasks
    assert [task.text for task in tasks if task.is_overdue(today)] == []
    assert {client.get(task.href, follow_redirects=True).status_code for task in tasks} == {200}
    news = list_recent_activities(db_session, director, limit=200)
    news = [row for row in news if row.at > now() - timedelta(days=7)]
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

    summonses = db_session.scalars(select(FileVersion.data).join(Document).where(Document.kind == "kallelse"))
    assert any("Kvar av ramen" in block["stycke"] for summons in summonses for block in summons["ansokningar"])

    assert len([text for text in own_tasks if text.startswith("Attestera rekvisition")]) == 1
    assert "Gå igenom 3 meddelanden i Inkommet" in own_tasks
    assert client.get("/diarium").tree.xpath("//nav//a[@href='/diarium/inkommet']")
    check_history(db_session, today)
    check_meetings(db_session, client, today)
    check_guide(client, today)
    check_first_steps(db_session, client, today)


def check_history(session, today):
    logged_days = {local_date(moment) for moment in session.scalars(select(AuditEntry.at))}
    assert [day for day in logged_days if is_day_off(day) and day != today] == []
    assert session.scalar(select(Initiative.state).filter_by(name="Stegen vidare")) == "running"
    assert session.scalar(select(func.max(Book.ends_on))) == today.replace(day=1) - timedelta(days=1)
    assert bool(find_document(session, PaperKind.INTERIM, today.year)) == (today.month > 8)

    adopted = session.scalars(select(Budget).where(Budget.decided_on.is_not(None))).all()
    assert today.year in {budget.year for budget in adopted}
    meeting_days = set(session.scalars(select(Meeting.held_on)))
    assert {budget.decided_on for budget in adopted if "§" in budget.reference} <= meeting_days


def check_meetings(session, client, today):
    assert session.scalars(select(GroupMeeting.starts_at).filter_by(held_on=today)).all() == [time(15, 30)]
    for year in (today.year, today.year + 1):
        assert "Inget sammanträde ligger" not in client.get(f"/sammantraden/plan/{year}").words
    planned = session.scalars(select(PlannedMeeting.held_on).where(PlannedMeeting.held_on > today))
    assert [day for day in planned if day.month == 12 and day.day > 21] == []
    recent = select(Meeting).where(Meeting.state.in_(ATTESTED), Meeting.held_on > today - timedelta(days=200))
    for meeting in session.scalars(recent):
        minutes = find_signed_minutes(session, meeting)
        assert [audience for audience in Audience if minutes.list_unsent(audience)] == []
        paragraphs = list_paragraphs(session, meeting.id)
        assert [row.heading for row in paragraphs if not (row.background or row.clauses)] == []


def check_guide(client, today):
    """The bar appears once the guide is started, and its button goes on from a step that is only read."""

    def list_targets(path):
        actions = client.get(path).tree.xpath("//*[@class='guide-bar']/button/@formaction")
        return [unquote(action.partition("next=")[2]).partition("#")[0] for action in actions]

    assert list_targets("/oversikt") == []
    (application,) = list_targets("/demonstration")
    assert list_targets("/oversikt") == [application]
    assert list_targets(application) == [f"/sammantraden/{today}/las-handlingar"]
    assert list_targets(f"/sammantraden/{today}/las") == []


def check_first_steps(session, client, today):
    """The next summons has no open note, and today's minutes are locked by the form as it stands."""
    coming = session.scalars(select(Meeting).filter_by(state=MeetingState.DRAFTING)).one()
    summons = client.get(f"/sammantraden/{coming.day.slug}/kallelse")
    assert (summons.status_code, list(map_notes(summons.text))) == (200, [])

    meeting = session.scalars(select(Meeting).filter_by(state=MeetingState.IN_SESSION)).one()
    path = f"/sammantraden/{today}/las"
    page = client.get(path)
    assert list(map_notes(page.text)) == ["closed_at"]
    (form,) = page.tree.xpath("//form[.//input[@name='version']]")
    client.post(path, data=dict(form.form_values()))

    signers = find_current_version(session, meeting.id).signers
    assert [signer.name for signer in signers] == ["Ingrid Sandahl", "Helena Rosvall", "Karin Wallmark"]
