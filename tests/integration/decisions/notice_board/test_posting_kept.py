"""Database constraints, worker rounds and office tasks for notices (K19)."""

from datetime import date

from sqlalchemy import delete, insert, update
from sqlalchemy.exc import DBAPIError

from app.decisions.notice_board import queries
from app.decisions.notice_board.models import BoardWatch, Posting
from app.decisions.notice_board.services import postings
from app.kernel.core import clock as kernel_clock
from app.kernel.core.todo import tasks
from app.kernel.jobs import worker
from app.kernel.mail.transport import FolderMailer
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from tests.factories import cycle


def is_rejected_by_database(session, statement):
    try:
        with session.begin_nested():
            session.execute(statement)
    except DBAPIError:
        return True
    return False


def test_rule_k19_the_database_refuses_to_edit_or_remove_a_notice(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    (posting,) = queries.list_meeting_postings(db_session, meeting.id)

    for column in ("posted_on", "last_day", "take_down_on", "paragraphs", "kept_at", "body_name"):
        value = "annat" if column in {"paragraphs", "kept_at", "body_name"} else date(2017, 1, 1)
        assert is_rejected_by_database(db_session, update(Posting).values({column: value})), column
    assert is_rejected_by_database(db_session, delete(Posting))
    too_short = {c.name: getattr(posting, c.name) for c in Posting.__table__.columns}
    too_short |= {"id": 99, "last_day": posting.posted_on}
    assert is_rejected_by_database(db_session, insert(Posting).values(too_short))


def test_rule_k20_the_worker_takes_down_and_finishes_in_its_rounds(app, db_session, world, clock):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    db_session.add(BoardWatch(first_seen_at=cycle.AFTERNOON, last_seen_at=clock.stop("2016-12-12T20:00")))
    db_session.commit()
    clock.stop("2016-12-13T00:00")

    worker.run_round(app.extensions["settings"], FolderMailer(app.extensions["settings"].storage_dir / "mail"))

    db_session.expire_all()
    assert db_session.get_one(Meeting, meeting.id).state is MeetingState.FINAL


def test_office_gets_tasks_to_post_repost_and_confirm(app, db_session, world, physical, clock):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    office = cycle.office(world)

    def list_notice_tasks(actor=office):
        db_session.flush()
        with app.test_request_context():
            answers = tasks(db_session, actor, kernel_clock.today())
            return [(task.text, task.due) for answer in answers for task in answer if "anslag" in task.text.lower()]

    words = "Kansliets anslagstavla för protokollet från den 18 november 2016"
    assert list_notice_tasks() == [(f"Sätt upp anslaget på {words}", date(2016, 11, 23))]
    assert list_notice_tasks(world.actor(world.chair)) == []

    [posting] = postings.register_postings(
        db_session, actor=None, meeting_id=meeting.id, board_ids=[physical.id], posted_on=date(2016, 11, 21)
    )
    assert list_notice_tasks() == []
    cycle.record_board_watch(db_session, clock.stop("2016-12-13T08:00"))
    confirm = "Bekräfta att anslagen har varit uppe för protokollet från den 18 november 2016"
    assert list_notice_tasks() == [(confirm, None)]

    postings.mark_broken(db_session, actor=None, meeting_id=meeting.id, posting_id=posting.id)
    assert list_notice_tasks() == [(f"Anslaget måste sättas upp på nytt på {words}", date(2016, 12, 13))]
