"""All notices stay up to one common last day, and the registrars know it (rule K20)."""

from datetime import date

import pytest
from sqlalchemy import delete

from app.decisions.notice_board import queries, services
from app.decisions.notice_board.models import NotifiedDay
from app.decisions.notice_board.services.last_day import iter_early_notices, notify_all_registrars
from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain import MeetingState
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
        services.take_down_due_notices(db_session)
        notify_all_registrars(db_session)

    return run


def take_down(session, meeting, posting, day):
    services.register_taken_down(session, actor=None, meeting_id=meeting.id, posting_id=posting.id, taken_down_on=day)


def list_new_days(outbox):
    return [mail.heading.partition("ska vara uppe ")[2] for mail in list_posting_requests(outbox)[3:]]


@pytest.mark.both_databases
def test_rule_k20_no_notice_comes_down_before_the_common_last_day(db_session, meeting, post_on, run_worker, outbox):
    postings = post_on(21, 22, 23)

    run_worker("2016-12-14")
    (notice,) = queries.list_public_notices(db_session, date(2016, 12, 14))
    assert (notice.last_day, notice.take_down_on) == (date(2016, 12, 14), date(2016, 12, 15))
    assert len(queries.list_active_postings(db_session)) == 4
    with pytest.raises(DomainError, match="down_too_early"):
        take_down(db_session, meeting, postings[0], date(2016, 12, 14))

    assert queries.list_public_notices(db_session, date(2016, 12, 15)) == []
    run_worker("2016-12-15")
    for posting in postings:
        take_down(db_session, meeting, posting, date(2016, 12, 15))

    proofs = [posting.closing_proof.data for posting in queries.list_meeting_postings(db_session, meeting.id)]
    assert {(proof["overklagande_sista_dag"], proof["anslaget_togs_ned"]) for proof in proofs} == {
        ("2016-12-14", "2016-12-15")
    }
    assert proofs[0]["visning"][1].startswith("Visad 24 dagar av 24")
    assert meeting.state is MeetingState.FINAL
    assert ["till och med den 14 december 2016" in mail.body for mail in list_posting_requests(outbox)] == [True] * 3
    assert list(iter_early_notices(db_session)) == []
    assert queries.list_waiting_boards(db_session, date(2016, 12, 15)) == []
    assert services.verify_postings(db_session)[0].findings == ()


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
    with pytest.raises(DomainError, match="no_last_day"):
        take_down(db_session, meeting, first, date(2016, 12, 19))

    post(db_session, meeting, boards[2], date(2016, 12, 19))
    assert list_new_days(outbox)[3:] == ["till och med den 9 januari 2017"] * 3


def test_a_reposted_notice_prolongs_the_others(db_session, meeting, post_on, clock, outbox):
    broken = {"actor": None, "meeting_id": meeting.id, "posting_id": post_on(21, 21, 21)[0].id}
    clock.stop("2016-11-30T10:00")
    services.mark_broken(db_session, **broken)
    services.repost_notice(db_session, **broken, posted_on=date(2016, 11, 30))

    assert list_new_days(outbox) == ["till och med den 21 december 2016"] * 3
    assert len(queries.list_public_notices(db_session, date(2016, 12, 21))) == 1


def test_registrars_who_were_asked_before_the_upgrade_get_the_common_day(db_session, post_on, run_worker, outbox):
    post_on(21, 22, 23)
    db_session.execute(delete(NotifiedDay))
    run_worker("2016-12-01")
    assert list_new_days(outbox) == ["till och med den 14 december 2016"] * 2
