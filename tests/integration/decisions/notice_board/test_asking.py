"""The office is asked about display gaps, and only a person can mark a notice broken (K20)."""

from datetime import date, timedelta

import pytest

from app.association.organisation.models import Setting
from app.decisions.notice_board import domain, queries
from app.decisions.notice_board.models import BoardWatch
from app.decisions.notice_board.routes.public import get_window
from app.decisions.notice_board.services import postings, take_down
from app.kernel.core import clock as kernel_clock
from app.kernel.core import clock_jumps
from app.kernel.core.todo import tasks
from app.kernel.database import audit_log
from app.kernel.jobs import worker
from app.kernel.mail.outbox import messages_about
from app.kernel.mail.transport import FolderMailer
from app.meetings.agenda.domain.meeting.states import MeetingState
from tests.factories import cycle

pytestmark = pytest.mark.thorough(reason="it needs a gap in a notice's display, which is rare")

BOARD = "/sammantraden/2016-11-18/efter"
NOTICES = "/sammantraden/2016-11-18/anslag"
QUESTION = "Svara på om anslaget visades på Digital anslagstavla för protokollet från den 18 november 2016"
FORM_LABEL = "Visades anslaget under den tiden?"


@pytest.fixture
def posted(db_session, world):
    """A meeting whose notice went up on the Monday at 14.00, seen until 17.00."""
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    add_watch_span(db_session, cycle.AFTERNOON, cycle.AFTERNOON + timedelta(hours=3))
    return meeting


def add_watch_span(session, begins, ends):
    session.add(BoardWatch(first_seen_at=begins, last_seen_at=ends, longest_pause=300))
    session.commit()


def get_latest_posting(session, meeting):
    session.expire_all()
    return queries.list_meeting_postings(session, meeting.id)[-1]


def run_worker_round(app, session):
    session.commit()
    settings = app.extensions["settings"]
    worker.run_round(settings, FolderMailer(settings.storage_dir / "mail"))


def list_notice_tasks(app, session, actor):
    with app.test_request_context():
        answers = tasks(session, actor, kernel_clock.today())
        return [(task.text, task.rule) for answer in answers for task in answer if "anslag" in task.text.lower()]


def test_rule_k20_a_worker_whose_clock_is_ahead_changes_nothing(app, db_session, world, posted, clock, client):
    before = clock.stop("2016-11-21T17:00")
    clock.move(hours=14)
    run_worker_round(app, db_session)
    clock.stop("2016-12-20T08:00")
    run_worker_round(app, db_session)
    clock.stop(before)

    assert get_latest_posting(db_session, posted).broken_at is None
    assert get_latest_posting(db_session, posted).taken_down_at is None
    assert list_notice_tasks(app, db_session, cycle.office(world)) == []
    assert "är justerat" in client.get("/anslagstavla").words


def test_rule_k20_a_worker_that_was_down_for_days_finds_what_the_web_has_noted(app, db_session, world, posted, clock):
    add_watch_span(db_session, clock.stop("2016-11-21T17:05"), clock.stop("2016-11-28T08:00"))

    run_worker_round(app, db_session)

    assert get_latest_posting(db_session, posted).broken_at is None
    assert list_notice_tasks(app, db_session, cycle.office(world)) == []


def test_rule_k20_display_gap_is_shown_to_the_office_but_not_the_public(
    app, db_session, world, posted, clock, as_user, client
):
    clock.stop("2016-11-22T04:00")
    assert list_notice_tasks(app, db_session, cycle.office(world)) == []
    clock.stop("2016-11-23T09:00")
    run_worker_round(app, db_session)

    assert list_notice_tasks(app, db_session, cycle.office(world)) == [
        (QUESTION, "inte sett mellan 2016-11-21 kl. 17.00 och 2016-11-23 kl. 09.00")
    ]
    assert "Svara på om anslaget på Digital anslagstavla visades hela tiden" in (
        as_user(world.director).get("/sammantraden/2016-11-18").words
    )
    assert FORM_LABEL in as_user(world.director).get(BOARD).words
    auditor = as_user(world.auditor).get(BOARD).words
    assert FORM_LABEL not in auditor
    assert "vet inte om anslaget visades" in auditor
    for page in ("/anslagstavla", "/anslagstavla/flode.xml"):
        assert "inte har visats" not in client.get(page).text
        assert "inte visats" not in client.get(page).text


def test_rule_k20_vouched_notice_counts_and_the_log_names_the_voucher(app, db_session, world, posted, clock, as_user):
    add_watch_span(db_session, clock.stop("2016-11-23T09:00"), clock.stop("2016-12-12T23:55"))
    clock.stop("2016-12-13T00:05")
    run_worker_round(app, db_session)
    notice = get_latest_posting(db_session, posted)
    assert notice.taken_down_at is None  # it waits for the answer

    browser = as_user(world.director)
    assert "Svara på om anslaget" in browser.post(f"{NOTICES}/{notice.id}/visades", data={}).words
    name = f"visades-{notice.id}-answer"
    answered = browser.post(f"{NOTICES}/{notice.id}/visades", data={name: "visades"}, follow_redirects=True)
    assert "Överklagandetiden gäller" in answered.words
    assert FORM_LABEL not in answered.words
    again = browser.post(f"{NOTICES}/{notice.id}/visades", data={name: "visades-inte"})
    assert "redan besvarad" in again.words
    run_worker_round(app, db_session)

    notice = get_latest_posting(db_session, posted)
    assert notice.broken_at is None
    (vouched,) = queries.list_vouched_periods(db_session, notice.posted_at)
    assert vouched.by == world.director.person.name
    assert domain.describe_pauses([domain.Pause(vouched.begins, vouched.ends)]) == (
        "mellan 2016-11-21 kl. 17.00 och 2016-11-23 kl. 09.00"
    )
    assert notice.minutes_version.meeting.state is MeetingState.FINAL


def test_rule_k20_answering_not_shown_reposts_the_notice(db_session, world, posted, clock, as_user):
    clock.stop("2016-11-23T09:00")
    first = get_latest_posting(db_session, posted)

    page = as_user(world.director).post(
        f"{NOTICES}/{first.id}/visades", data={f"visades-{first.id}-answer": "visades-inte"}, follow_redirects=True
    )

    assert "med en ny överklagandetid" in page.words
    second = get_latest_posting(db_session, posted)
    db_session.refresh(first)
    assert first.broken_at == first.taken_down_at == kernel_clock.now()
    assert (second.posted_on, second.last_day) == (date(2016, 11, 23), date(2016, 12, 14))


def test_rule_k20_gap_tolerance_is_a_setting(db_session, world, posted, clock):
    clock.stop("2016-11-23T09:00")
    notice = get_latest_posting(db_session, posted)
    assert take_down.map_unanswered_gaps(db_session, [notice])

    now = kernel_clock.now()
    db_session.add(Setting(name="board_shown_tolerance_hours", value=48, changed_at=now))
    db_session.flush()
    assert not take_down.map_unanswered_gaps(db_session, [notice])


def test_nothing_is_asked_or_taken_down_while_the_clock_has_just_jumped(
    app, db_session, world, posted, clock, monkeypatch
):
    monkeypatch.setattr(clock_jumps, "is_steady", lambda: False)
    clock.stop("2016-12-20T09:00")
    run_worker_round(app, db_session)

    assert list_notice_tasks(app, db_session, cycle.office(world)) == []
    assert get_latest_posting(db_session, posted).taken_down_at is None


@pytest.mark.parametrize("shown", [True, False])
def test_rule_k20_notice_auto_marked_broken_by_release_1_is_asked_about(
    db_session, world, posted, clock, client, shown
):
    marked = get_latest_posting(db_session, posted)
    marked.broken_at = clock.stop("2016-11-22T05:01")
    audit_log.record(
        db_session,
        actor=None,
        action="publication.broken",
        subject=posted,
        sentence="märkte att anslaget på Digital anslagstavla inte har visats",
        posting=marked.id,
    )
    db_session.commit()
    clock.stop("2016-11-24T09:00")
    assert "inte har visats" not in client.get("/anslagstavla").words
    assert take_down.map_unanswered_gaps(db_session, [get_latest_posting(db_session, posted)])

    take_down.resolve_display_gaps(
        db_session, actor=cycle.office(world), meeting_id=posted.id, posting_id=marked.id, was_displayed=shown
    )
    db_session.commit()

    (notice,) = queries.list_public_notices(db_session, kernel_clock.today())
    assert notice.posted_on == (date(2016, 11, 21) if shown else date(2016, 11, 24))
    assert take_down.map_unanswered_gaps(db_session, [get_latest_posting(db_session, posted)]) == {}
    assert len(queries.list_meeting_postings(db_session, posted.id)) == (1 if shown else 2)


def test_unreachable_board_is_a_task_until_a_visitor_has_read_it(app, db_session, world, posted, clock, client):
    clock.stop("2016-11-21T17:00")
    get_window().record_probe(failed=True)
    assert list_notice_tasks(app, db_session, cycle.office(world)) == []

    clock.move(minutes=20)
    get_window().record_probe(failed=True)
    assert list_notice_tasks(app, db_session, cycle.office(world)) == [
        (
            ("Kontrollera att anslagstavlan kan läsas på https://klubba.alvbygden.example/anslagstavla"),
            "servern når inte sidan sedan 2016-11-21 kl. 17.00",
        )
    ]

    client.get("/anslagstavla")
    clock.move(hours=2)
    get_window().record_probe(failed=True)
    assert list_notice_tasks(app, db_session, cycle.office(world)) == []


def list_warning_emails(session):
    session.expire_all()
    messages = messages_about(session, subject_type="notice_board", subject_id=1)
    return [(message.recipient, message.body) for message in messages]


def test_office_gets_one_email_within_the_hour_when_the_board_is_unseen(
    app, db_session, world, posted, clock, monkeypatch
):
    monkeypatch.setattr(clock_jumps, "is_settled", lambda: False)
    clock.stop("2016-11-21T17:50")
    run_worker_round(app, db_session)
    assert list_warning_emails(db_session) == []  # the worker has just begun, and so may the web have

    monkeypatch.setattr(clock_jumps, "is_settled", lambda: True)
    clock.stop("2016-11-21T17:40")
    run_worker_round(app, db_session)
    assert list_warning_emails(db_session) == []

    clock.stop("2016-11-21T17:50")
    run_worker_round(app, db_session)
    run_worker_round(app, db_session)
    bodies_by_recipient = dict(list_warning_emails(db_session))
    assert len(list_warning_emails(db_session)) == len(bodies_by_recipient)
    assert "visas sedan 2016-11-21 kl. 17.00" in bodies_by_recipient[world.director.person.email]

    add_watch_span(db_session, clock.stop("2016-11-21T19:00"), clock.stop("2016-11-21T19:30"))
    clock.stop("2016-11-21T20:30")
    run_worker_round(app, db_session)
    assert len(list_warning_emails(db_session)) == 2 * len(bodies_by_recipient)


@pytest.mark.both_databases
def test_rule_k20_the_time_to_appeal_is_not_over_until_it_is_on_every_board(db_session, physical, posted, clock):
    arguments = {"actor": None, "meeting_id": posted.id}
    digital = get_latest_posting(db_session, posted)

    def get_last_day():
        (row,) = queries.list_public_appeal_periods(db_session, [posted.id])
        assert queries.get_appeal_period(db_session, digital.minutes_version_id) == row.period
        return row.period.last_day

    clock.stop("2016-11-22T12:00")
    postings.register_postings(db_session, **arguments, board_ids=[physical.id], posted_on=date(2016, 11, 22))
    assert get_last_day() == date(2016, 12, 12)
    clock.stop("2016-12-13T12:00")
    assert get_last_day() == date(2016, 12, 13)

    clock.stop("2016-12-14T12:00")
    postings.mark_broken(db_session, **arguments, posting_id=digital.id)
    assert get_last_day() is None
    postings.repost_notice(db_session, **arguments, posting_id=digital.id, posted_on=date(2016, 12, 14))
    assert get_last_day() == date(2017, 1, 4)
    clock.stop("2017-02-01T12:00")
    assert get_last_day() == date(2017, 1, 4)
