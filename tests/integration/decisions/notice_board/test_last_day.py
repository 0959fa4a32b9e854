"""All notices stay up to one common last day, and the registrars know it (rule K20)."""

from datetime import date

import pytest
from sqlalchemy import delete, select

from app.association.register.models import Record
from app.association.reminders.services import send_due_reminders
from app.decisions.notice_board import queries
from app.decisions.notice_board.models import NotifiedDay
from app.decisions.notice_board.routes import panels_and_tasks
from app.decisions.notice_board.services import take_down, verification
from app.decisions.notice_board.services.last_day import iter_early_notices, notify_all_registrars
from app.decisions.notice_board.services.postings import mark_broken, repost_notice
from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.meeting.states import MeetingState
from tests.factories import cycle
from tests.factories.people import create_member_boards
from tests.integration.after_the_meeting import world
from tests.integration.decisions.notice_board.test_member_boards import list_posting_requests, post

__all__ = ["world"]


@pytest.fixture
def boards(db_session, world, public_address):
    return create_member_boards(db_session, world)


@pytest.fixture
def meeting(db_session, world, boards):
    return cycle.create_attested_minutes(db_session, world)[0]


@pytest.fixture
def post_on(db_session, meeting, boards, clock):
    def post_in_november(*days):
        clock.stop(f"2016-11-{max(days)}T20:00")
        return [post(db_session, meeting, boards[index], date(2016, 11, day)) for index, day in enumerate(days)]

    return post_in_november


@pytest.fixture
def run_worker(db_session, clock):
    def run(day):
        cycle.record_board_watch(db_session, clock.stop(f"{day}T10:00"))
        take_down.take_down_due_notices(db_session)
        notify_all_registrars(db_session)

    return run


def confirm(session, meeting, posting):
    take_down.confirm_stayed_up(session, actor=None, meeting_id=meeting.id, posting_id=posting.id)


def list_new_days(outbox):
    return [
        mail.heading.removeprefix("Låt anslaget vara uppe ").partition(" (")[0]
        for mail in list_posting_requests(outbox)[3:]
    ]


@pytest.mark.both_databases
def test_rule_k20_no_notice_comes_down_before_the_common_last_day(db_session, meeting, post_on, run_worker, outbox):
    postings = post_on(21, 22, 23)

    run_worker("2016-12-14")
    (notice,) = queries.list_public_notices(db_session, date(2016, 12, 14))
    assert (notice.last_day, notice.take_down_on) == (date(2016, 12, 14), date(2016, 12, 15))
    assert len(queries.list_active_postings(db_session)) == 4
    with pytest.raises(DomainError, match="nothing_to_confirm"):
        confirm(db_session, meeting, postings[0])

    assert queries.list_public_notices(db_session, date(2016, 12, 15)) == []
    run_worker("2016-12-15")
    confirm(db_session, meeting, postings[0])

    assert {row.down_on for row in queries.list_meeting_postings(db_session, meeting.id)} == {date(2016, 12, 15)}
    assert meeting.state is MeetingState.FINAL
    assert ["till och med den 14 december 2016" in mail.body for mail in list_posting_requests(outbox)] == [True] * 3
    assert list(iter_early_notices(db_session)) == []
    assert queries.list_waiting_boards(db_session, date(2016, 12, 15)) == []
    assert verification.verify_postings(db_session)[0].findings == ()


@pytest.mark.parametrize(("last", "expected"), [(21, []), (25, ["till och med den 16 december 2016"] * 3)])
def test_registrars_are_notified_once_and_only_of_a_later_day(post_on, run_worker, outbox, last, expected):
    post_on(21, 21, last)
    assert list_new_days(outbox) == expected
    run_worker("2016-12-12")
    assert list_new_days(outbox) == expected


def test_all_stay_up_while_a_member_has_not_posted(db_session, meeting, boards, post_on, run_worker, outbox):
    first, _ = post_on(21, 22)
    run_worker("2016-12-08")
    assert list_new_days(outbox) == []

    run_worker("2016-12-09")
    run_worker("2016-12-19")
    assert list_new_days(outbox) == ["tills vidare"] * 3
    assert [notice.last_day for notice in queries.list_public_notices(db_session, date(2016, 12, 19))] == [None]
    with pytest.raises(DomainError, match="nothing_to_confirm"):
        confirm(db_session, meeting, first)

    post(db_session, meeting, boards[2], date(2016, 12, 19))
    assert list_new_days(outbox)[3:] == ["till och med den 9 januari 2017"] * 3


def test_a_reposted_notice_prolongs_the_others(db_session, meeting, post_on, clock, outbox):
    broken = {"actor": None, "meeting_id": meeting.id, "posting_id": post_on(21, 21, 21)[0].id}
    clock.stop("2016-11-30T10:00")
    mark_broken(db_session, **broken)
    repost_notice(db_session, **broken, posted_on=date(2016, 11, 30))

    assert list_new_days(outbox) == ["till och med den 21 december 2016"] * 3
    assert len(queries.list_public_notices(db_session, date(2016, 12, 21))) == 1


def test_registrars_who_were_asked_before_the_upgrade_get_the_common_day(db_session, post_on, run_worker, outbox):
    post_on(21, 22, 23)
    db_session.execute(delete(NotifiedDay))
    run_worker("2016-12-01")
    assert list_new_days(outbox) == ["till och med den 14 december 2016"] * 2


@pytest.fixture
def list_due_days(app, db_session, world, clock):
    def list_on(day):
        clock.stop(f"{day}T10:00")
        db_session.commit()
        with app.test_request_context():
            return [task.due for task in panels_and_tasks.list_notice_tasks(db_session, cycle.office(world), day)]

    return list_on


def test_only_the_silent_registrar_is_reminded_once_after_the_posting_day(db_session, boards, post_on, clock, outbox):
    post_on(21, 22)
    reminded = []
    for day in range(23, 31):
        sent = len(outbox())
        clock.stop(f"2016-11-{day}T10:00")
        send_due_reminders(db_session)
        reminded += [(day, mail.recipient, mail.heading[:20]) for mail in outbox()[sent:]]

    assert reminded == [(24, boards[2].registrar_email, "Meddela när anslaget")]


def test_the_silent_registrar_is_listed_among_those_awaited(world, boards, post_on, as_user):
    post_on(21, 22)

    words = as_user(world.director).get("/oversikt/vantar-pa-andra").words

    assert [board.name in words for board in boards] == [False, False, True]


def test_nobody_is_told_to_wait_for_a_day_that_has_passed(db_session, meeting, boards, post_on, run_worker, outbox):
    post_on(21, 22)
    run_worker("2016-12-09")
    run_worker("2016-12-21")

    post(db_session, meeting, boards[2], date(2016, 11, 23))

    assert list_new_days(outbox) == ["tills vidare"] * 3 + ["Ta ned anslaget"] * 3
    assert "kan tas ned" in list_posting_requests(outbox)[-1].body


def test_waiting_for_a_registrar_is_not_overdue(post_on, run_worker, list_due_days):
    post_on(21, 22)
    run_worker("2016-11-24")

    assert list_due_days(date(2016, 11, 23)) == [date(2016, 11, 23)]
    assert list_due_days(date(2016, 11, 24)) == [None]


def test_a_notice_that_nobody_was_asked_to_post_is_overdue(db_session, meeting, run_worker, list_due_days):
    run_worker("2016-11-24")
    db_session.execute(delete(NotifiedDay))

    assert list_due_days(date(2016, 11, 24)) == [date(2016, 11, 23)]


@pytest.mark.parametrize(
    ("days", "last_day"),
    [
        ((21, 23, 22), date(2016, 12, 14)),  # three weeks from the last board (kommunallagen 13 kap. 5 §)
        ((26, 21, 21), date(2016, 12, 19)),  # a Saturday gives way to the Monday (lag 1930:173, 2 §)
    ],
)
def test_rule_k20_one_proof_has_every_board_and_the_statutory_last_day(db_session, meeting, post_on, days, last_day):
    post_on(*days)

    (proof,) = {posting.proof for posting in queries.list_meeting_postings(db_session, meeting.id)}
    assert [line["uppsatt"] for line in proof.data["tavlor"]] == [f"2016-11-{day}" for day in (21, *days)]
    assert proof.data["anslaget_satts_upp"] == f"2016-11-{max(days)}"
    assert proof.data["overklagande_sista_dag"] == last_day.isoformat()
    assert len(db_session.scalars(select(Record).where(Record.content.startswith("Bevis"))).all()) == 1


def test_rule_k20_the_office_confirms_once_after_the_last_day_and_is_never_late(
    db_session, world, meeting, post_on, run_worker, list_due_days, as_user
):
    postings = post_on(21, 22, 23)
    action = f"/sammantraden/2016-11-18/anslag/{postings[0].id}/uppe-hela-tiden"
    run_worker("2016-12-14")
    assert list_due_days(date(2016, 12, 14)) == []
    assert as_user(world.director).post(action).status_code == 422

    run_worker("2017-02-01")
    assert list_due_days(date(2017, 2, 1)) == [None]
    office = as_user(world.director)
    assert len(office.get("/sammantraden/2016-11-18/efter").tree.xpath(f"//form[@action='{action}']")) == 1
    assert [office.post(action).status_code for _ in range(2)] == [303, 422]

    db_session.expire_all()
    assert {posting.down_on for posting in postings} == {date(2016, 12, 15)}
    assert (meeting.state, list_due_days(date(2017, 2, 1))) == (MeetingState.FINAL, [])
