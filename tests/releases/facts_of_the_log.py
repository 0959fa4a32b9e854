"""What releases 1-3 read from their log and their text keys, beside what today's queries answer."""

import json
import sqlite3
from collections import Counter
from contextlib import closing
from pathlib import Path

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import Person, User
from app.decisions.matters.queries import is_imported
from app.funding.applications.models import Application
from app.funding.applications.queries import was_collaborator_removed
from app.funding.applying.queries import list_drafts_begun_by
from app.funding.initiatives.models import Initiative
from app.funding.payments.models import RequestWriter
from app.funding.payments.queries import get_account_version
from app.meetings.agenda.domain.items.agenda import Origin
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries import find_matter_by_origin
from app.meetings.agenda.queries.meeting.meetings import list_moved_meetings
from app.reporting.annual_report.models import YearDocument
from app.reporting.indicators.models import IndicatorYear


def assert_answers_agree(session: Session, database: Path) -> None:
    """Compare the upgraded installation with the database as the release left it."""
    with closing(sqlite3.connect(database)) as stored:
        stored.row_factory = sqlite3.Row
        log = stored.execute("SELECT * FROM audit_entry ORDER BY id DESC").fetchall()
        keys = stored.execute("SELECT id, source FROM waiting_matter WHERE source IS NOT NULL").fetchall()

    def logged(*actions: str) -> list[sqlite3.Row]:
        return [entry for entry in log if entry["action"].startswith(actions)]

    def count(action: str) -> Counter[int]:
        return Counter(entry["subject_id"] for entry in logged(action))

    def every(model):
        return session.scalars(select(model)).all()

    person_ids = {user.id: user.person_id for user in every(User)}
    assert [(meeting_id, day.isoformat()) for meeting_id, day in list_moved_meetings(session)] == [
        (entry["subject_id"], held_on)
        for entry in logged("meeting.edited")
        if (held_on := json.loads(entry["details"])["before"].get("held_on"))
    ]
    assert {row.id for row in every(Meeting) if is_imported(session, row.id)} == set(count("minutes.import"))
    assert {(row.request_id, row.person_id) for row in every(RequestWriter)} == {
        (entry["subject_id"], person_ids[entry["user_id"]])
        for entry in logged("payment_request.saved", "payment_request.send")
    }
    assert Counter({row.id: get_account_version(session, row) for row in every(Initiative)}) == count("economy.")
    assert Counter({row.id: row.times_chosen for row in every(IndicatorYear)}) == count("indicators.published")
    unpublished = Counter({row.id: row.times_unpublished for row in every(YearDocument)})
    assert unpublished == count("year_document.unpublished")
    people = every(Person)
    assert {
        (application.id, person.id)
        for application in every(Application)
        for person in people
        if was_collaborator_removed(session, application, person.id)
    } == {
        (entry["subject_id"], json.loads(entry["details"])["person_id"])
        for entry in logged("application.remove_collaborator")
    }
    begun = Counter({user_id: len(list_drafts_begun_by(session, user_id)) for user_id in person_ids})
    assert begun.total() >= 10
    assert begun == Counter(entry["user_id"] for entry in logged("application.draft_created"))
    assert keys
    for matter_id, key in keys:
        kind, number = key.split(":")
        assert find_matter_by_origin(session, Origin(**{f"{kind}_id": int(number)})).id == matter_id
