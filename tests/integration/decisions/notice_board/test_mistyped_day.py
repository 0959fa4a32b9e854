"""The day of a notice is corrected, and the last day to appeal follows."""

from datetime import date

import pytest

from app.decisions.notice_board import queries
from app.decisions.notice_board.services import verification
from app.decisions.notice_board.services.postings import register_postings
from app.decisions.notice_board.services.take_down import confirm_stayed_up, take_down_due_notices
from app.meetings.agenda.domain.meeting.states import MeetingState
from tests.factories import cycle
from tests.factories.people import create_member_boards
from tests.integration.after_the_meeting import world

__all__ = ["world"]

PAGE = "/sammantraden/2016-11-18/efter"


class Notices:
    """Minutes signed on 21 November, whose notices on three members' boards are registered on the 25th."""

    def __init__(self, session, world, clock, as_user, day):
        self.session, self.clock, self.sign_in = session, clock, lambda: as_user(world.director)
        board_ids = [board.id for board in create_member_boards(session, world)]
        self.meeting, self.version = cycle.create_attested_minutes(session, world)
        clock.stop("2016-11-25T10:00")
        posted_on = date(2016, 11, day)
        register_postings(session, actor=None, meeting_id=self.meeting.id, board_ids=board_ids, posted_on=posted_on)

    @property
    def postings(self):
        self.session.flush()
        self.session.expire_all()
        return queries.list_version_postings(self.session, self.version.id)

    @property
    def typed(self):
        return [posting for posting in self.postings if not posting.notice_board.digital]

    @property
    def last_day(self):
        return queries.get_appeal_period(self.session, self.version.id).last_day

    def correct(self, day, posting=None, all_boards="y"):
        key = (posting or self.typed[0]).id
        data = {f"ratta-{key}-posted_on": f"2016-11-{day}", f"ratta-{key}-all_boards": all_boards}
        return self.sign_in().post(f"/sammantraden/2016-11-18/anslag/{key}/ratta", data=data).status_code

    def take_down(self, day):
        self.clock.stop(f"2016-12-{day}T10:00")
        confirm_stayed_up(self.session, actor=None, meeting_id=self.meeting.id, posting_id=self.typed[0].id)


@pytest.fixture
def post(db_session, world, clock, as_user):
    return lambda day: Notices(db_session, world, clock, as_user, day)


@pytest.mark.both_databases
def test_rule_k20_one_correction_gives_one_true_proof(post):
    notices = post(25)
    assert len(notices.sign_in().get(PAGE).tree.xpath("//button[normalize-space()='Rätta dagen']")) == 3

    assert notices.correct(22) == 303

    assert (notices.last_day, len(notices.typed)) == (date(2016, 12, 13), 3)
    for posting in notices.typed:
        proof = posting.proof.data
        assert (proof["anslaget_satts_upp"], proof["overklagande_sista_dag"]) == ("2016-11-22", "2016-12-13")
        assert proof["avbrott"] == "Beviset ersätter ett tidigare, där dagen var felskriven som den 25 november 2016."
        assert (posting.broken_at, posting.proof) == (None, notices.typed[0].proof)
    assert verification.verify_postings(notices.session)[0].findings == ()


def test_a_later_day_on_one_board_lengthens_the_period_and_the_registrars_are_told(post, outbox):
    notices = post(22)
    notices.clock.stop("2016-11-29T10:00")
    sent = len(outbox())

    notices.correct(28, all_boards="")

    assert ([posting.posted_on.day for posting in notices.typed], notices.last_day) == (
        [28, 22, 22],
        date(2016, 12, 19),
    )
    assert sum("19 december" in mail.body for mail in outbox()[sent:]) == 3
    assert verification.verify_postings(notices.session)[0].findings == ()


@pytest.mark.both_databases
def test_notices_that_are_down_keep_that_day(post):
    notices = post(25)
    notices.take_down(17)

    notices.correct(22)

    assert notices.last_day == date(2016, 12, 13)
    assert {(row.posted_on, row.down_on) for row in notices.typed} == {(date(2016, 11, 22), date(2016, 12, 17))}
    assert verification.verify_postings(notices.session)[0].findings == ()


def test_rule_k20_a_notice_that_turns_out_to_have_come_down_early_is_put_up_anew(post):
    notices = post(22)
    notices.take_down(14)
    take_down_due_notices(notices.session)
    assert notices.meeting.state is MeetingState.FINAL

    notices.correct(25)

    assert notices.last_day is None
    page = notices.sign_in().get(PAGE)
    assert len(page.tree.xpath("//button[normalize-space()='Sätt upp anslaget på nytt']")) == 3


def test_klubbas_own_notice_is_not_said_to_have_come_down_before_the_correction(post):
    notices = post(25)
    notices.clock.stop("2016-12-16T10:00")

    notices.correct(22)
    take_down_due_notices(notices.session)

    assert notices.postings[0].down_on == date(2016, 12, 16)


def test_an_impossible_day_a_replaced_notice_and_the_digital_board_are_refused(post):
    notices = post(24)
    digital, first = notices.postings[:2]

    assert [notices.correct(day) for day in (20, 24, 26)] == [422, 422, 422]
    assert notices.correct(22, digital) == 422
    assert (notices.correct(23, first), notices.correct(22, first)) == (303, 422)
    assert notices.last_day == date(2016, 12, 14)


def test_rule_k20_a_confirmation_does_not_cover_a_period_that_turns_out_longer(post):
    notices = post(22)
    notices.clock.stop("2016-12-20T10:00")
    confirm_stayed_up(notices.session, actor=None, meeting_id=notices.meeting.id, posting_id=notices.typed[0].id)

    notices.correct(25)

    assert notices.last_day is None
