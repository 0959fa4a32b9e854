"""Replies to the summons: storage, calling in substitutes, e-mails and the forecast."""

import threading
from datetime import date, time

import pytest
from sqlalchemy import update

from app.association.organisation.models import Seat
from app.association.saved_mail.services.follow_ups import IncomingEmail
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import db
from app.kernel.text.emails import Message
from app.meetings.agenda import queries
from app.meetings.agenda.domain.summons.kinds import InviteePart
from app.meetings.agenda.domain.summons.replies import ReplyAnswer
from app.meetings.agenda.queries.summons.replies import get_reply
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.meeting import planning
from app.meetings.agenda.services.summons import replies, replies_by_mail, send_summons
from tests.factories import meetings as make
from tests.factories.people import create_person, create_seat

pytestmark = pytest.mark.both_databases

YES, REMOTE, NO = ReplyAnswer.ATTENDS, ReplyAnswer.DISTANCE, ReplyAnswer.ABSENT


def build_link(token):
    return f"https://klubba.example/svar/{token}"


@pytest.fixture
def summoned(db_session, world, meeting):
    """A meeting whose summons has been sent, with links."""
    make.send_summons(db_session, world, meeting, reply_link=build_link)
    return meeting


@pytest.fixture
def say(db_session, world, summoned):
    """``say(user, answer)`` answers as that person would through the link."""

    def give_answer(user, answer, **values):
        return replies.give_answer(
            db_session,
            actor=None,
            meeting=summoned,
            person_id=user.person_id,
            answer=answer,
            **{"build_link": build_link, **values},
        )

    return give_answer


def edit_meeting(session, world, meeting, **values):
    facts = {
        "held_on": meeting.held_on,
        "starts_at": meeting.starts_at,
        "ends_at": meeting.ends_at,
        "place": meeting.place,
        "version": meeting.version_id,
    }
    planning.edit_meeting(session, actor=make.director(world), meeting=meeting, **{**facts, **values})


def get_serves_for_id(session, meeting, user):
    return get_reply(session, meeting_id=meeting.id, person_id=user.person_id).serves_for_id


def list_new_emails(outbox, before):
    return [(mail.recipient, mail.heading) for mail in outbox()[before:]]


class TestAsking:
    def test_all_summoned_are_asked_except_information_only_recipients(self, db_session, world, meeting, outbox):
        guest, other = make.create_guest(db_session), world.auditor
        planning.set_invitees(
            db_session,
            actor=make.director(world),
            meeting=meeting,
            invited=[(guest.id, InviteePart.FOR_INFORMATION), (other.person_id, InviteePart.OTHER)],
        )
        make.send_summons(db_session, world, meeting, reply_link=build_link)

        asked_ids = {row.person_id for row in queries.list_replies(db_session, meeting.id)}
        board = {user.person_id for user in world.board_users}
        assert asked_ids >= board | {other.person_id}
        assert guest.id not in asked_ids
        with_link = {mail.recipient for mail in outbox() if "Svara om du kommer: " in mail.body}
        assert len(with_link) == len(asked_ids)

    def test_only_the_hash_of_the_link_is_kept(self, db_session, world, summoned, outbox):
        person = world.chair.person_id
        token = replies.build_reply_key(summoned.id, person, summoned.held_on)
        row = get_reply(db_session, meeting_id=summoned.id, person_id=person)

        (mail,) = [m for m in outbox() if m.recipient == world.chair.person.email]
        assert build_link(token) in mail.body
        assert token not in row.token_hash
        assert replies.get_reply_by_token(db_session, token=token, address="").id == row.id

    def test_answer_is_kept_when_the_summons_is_revised(self, db_session, world, summoned, say, clock, outbox):
        say(world.chair, YES)
        agenda.add_item(db_session, actor=None, meeting=summoned, heading="Nytt ärende")
        make.send_summons(db_session, world, summoned, reply_link=build_link)

        row = get_reply(db_session, meeting_id=summoned.id, person_id=world.chair.person_id)
        assert row.answer is YES

    def test_new_date_clears_the_answers_and_the_old_link_still_works(self, db_session, world, summoned, say, clock):
        person_id = world.chair.person_id
        old_token = replies.build_reply_key(summoned.id, person_id, summoned.held_on)
        say(world.chair, NO)
        edit_meeting(db_session, world, summoned, held_on=date(2017, 3, 3))
        with pytest.raises(DomainError) as refusal:
            say(world.chair, YES)
        make.send_summons(db_session, world, summoned, reply_link=build_link)

        row = get_reply(db_session, meeting_id=summoned.id, person_id=person_id)
        assert refusal.value.code == "reply.moved"
        assert (row.answer, row.answered_at, row.asked_for) == (None, None, date(2017, 3, 3))
        assert not [r for r in queries.list_replies(db_session, summoned.id) if r.serves_for_id]
        assert replies.get_reply_by_token(db_session, token=old_token, address="") is row
        with pytest.raises(DomainError, match=r"reply\.unknown"):
            replies.get_reply_by_token(db_session, token=old_token[::-1], address="")
        clock.stop("2017-03-04T08:00")
        with pytest.raises(DomainError, match=r"reply\.unknown"):
            replies.get_reply_by_token(db_session, token=old_token, address="")

    def test_a_new_hour_asks_again(self, db_session, world, summoned, say):
        say(world.chair, REMOTE)
        edit_meeting(db_session, world, summoned, ends_at=time(16))
        make.send_summons(db_session, world, summoned, reply_link=build_link)

        row = get_reply(db_session, meeting_id=summoned.id, person_id=world.chair.person_id)
        assert row.answer is None

    def test_removed_guest_is_no_longer_asked(self, db_session, world, meeting):
        guest = make.create_guest(db_session)
        actor = make.director(world)
        planning.set_invitees(db_session, actor=actor, meeting=meeting, invited=[(guest.id, InviteePart.OTHER)])
        make.send_summons(db_session, world, meeting)
        assert guest.id in {row.person_id for row in queries.list_replies(db_session, meeting.id)}
        planning.set_invitees(db_session, actor=actor, meeting=meeting, invited=[])
        make.send_summons(db_session, world, meeting)

        assert guest.id not in {row.person_id for row in queries.list_replies(db_session, meeting.id)}


class TestSubstitutes:
    def test_rule_sub_declining_asks_the_same_organisations_substitute_and_emails_both(
        self, db_session, world, summoned, say, outbox
    ):
        regular, substitute = world.board_users[2], world.board_users[7]
        before = len(outbox())
        say(regular, NO)

        assert get_serves_for_id(db_session, summoned, substitute) == regular.person_id
        mails = outbox()[before:]
        assert [mail.recipient for mail in mails] == [substitute.person.email, regular.person.email]
        request_email, confirmation_email = mails
        assert request_email.heading == "Förfrågan om tjänstgöring, svara snarast: Styrelsens sammanträde 2017-02-24"
        assert "Kent Arvidsson kan inte komma till styrelsens sammanträde" in request_email.body
        token = replies.build_reply_key(summoned.id, substitute.person_id, summoned.held_on)
        assert build_link(token) in request_email.body
        assert "Hans Jonsered har tillfrågats om att tjänstgöra för dig." in confirmation_email.body

    def test_the_same_answer_twice_mails_nobody_again(self, world, say, outbox):
        say(world.board_users[2], NO)
        before = len(outbox())
        say(world.board_users[2], NO)
        say(world.board_users[2], NO, comment="Sjuk")

        assert list_new_emails(outbox, before) == []

    def test_rule_sub_a_substitutes_no_goes_on_in_the_order_of_call_until_nobody_is_left(
        self, db_session, world, summoned, say, outbox
    ):
        regular = world.board_users[2]
        say(regular, NO)
        order = []
        for _ in range(5):
            (now,) = [r for r in queries.list_replies(db_session, summoned.id) if r.serves_for_id]
            order.append(now.name)
            user = next(u for u in world.board_users if u.person_id == now.person_id)
            before = len(outbox())
            say(user, NO)

        assert order == ["Hans Jonsered", "Britt Westin", "Asta Viklander", "Jon Söderlind", "Rut Boman"]
        (last,) = outbox()[before:]
        assert last.recipient == regular.person.email
        assert "ingen ersättare kvar att fråga" in last.body
        before = len(outbox())
        say(world.board_users[3], NO)
        assert [r for r, _ in list_new_emails(outbox, before)] == [world.board_users[3].person.email]

    def test_rule_sub_next_substitute_is_asked_when_the_first_loses_the_seat(
        self, db_session, world, summoned, say, outbox
    ):
        regular, substitute = world.board_users[2], world.board_users[7]
        say(regular, NO)
        before = len(outbox())
        replies.update_substitutes_after_lost_seats(db_session)
        assert len(outbox()) == before
        ended = update(Seat).filter_by(person_id=substitute.person_id)
        db_session.execute(ended.values(valid_to=date(2017, 2, 20)))

        for _ in range(2):
            replies.update_substitutes_after_lost_seats(db_session)

        request_email, confirmation_email = outbox()[before:]
        assert request_email.body.startswith("Hej Britt Westin")
        assert "/sammantraden/svar/" in request_email.body
        assert confirmation_email.recipient == regular.person.email

    def test_a_regular_who_comes_after_all_releases_the_substitute(self, db_session, world, summoned, say, outbox):
        regular, substitute = world.board_users[2], world.board_users[7]
        say(regular, NO)
        say(substitute, YES)
        before = len(outbox())
        say(regular, REMOTE)

        assert get_serves_for_id(db_session, summoned, substitute) is None
        assert list_new_emails(outbox, before) == [
            (substitute.person.email, "Du behöver inte tjänstgöra: Styrelsens sammanträde 2017-02-24")
        ]
        say(regular, NO)
        assert "Du har redan svarat att du kommer" in outbox()[-2].body

    def test_emails_have_no_links_without_a_url_builder(self, world, say, outbox):
        before = len(outbox())
        say(world.board_users[2], NO, build_link=None)

        assert len(outbox()) == before + 2
        assert "Svara här" not in outbox()[before].body

    def test_substitute_without_an_email_address_is_still_assigned(self, db_session, world, summoned, say, outbox):
        substitute = world.board_users[7]
        substitute.person.email = ""
        before = len(outbox())
        say(world.board_users[2], NO)

        assert get_serves_for_id(db_session, summoned, substitute) == world.board_users[2].person_id
        assert len(outbox()) == before + 1


def test_two_members_declining_concurrently_get_a_substitute_each(app, db_session, world, summoned, outbox):
    regulars = world.board_users[2:4]
    db_session.commit()
    before = len(outbox())
    db_session.commit()

    def say_no(user):
        with app.app_context(), db.new_session() as thread_session, db.committing(thread_session):
            token = replies.build_reply_key(summoned.id, user.person_id, summoned.held_on)
            row = replies.get_reply_by_token(thread_session, token=token, address="")
            replies.give_answer(
                thread_session,
                actor=None,
                meeting=queries.get_meeting(thread_session, row.meeting_id),
                person_id=row.person_id,
                answer=NO,
                build_link=build_link,
            )

    threads = [threading.Thread(target=say_no, args=(user,)) for user in regulars]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()

    serving = [r for r in queries.list_replies(db_session, summoned.id) if r.serves_for_id]
    assert {row.serves_for_id for row in serving} == {user.person_id for user in regulars}
    assert len(serving) == 2
    assert len(outbox()) == before + 4


class TestRefusals:
    def test_nobody_answers_once_the_meeting_is_cancelled_or_over(
        self, db_session, world, summoned, say, clock, director
    ):
        clock.stop("2017-02-25T09:00")
        with pytest.raises(DomainError) as over:
            say(world.chair, YES)
        clock.stop("2017-02-16T09:00")
        send_summons.cancel_meeting(db_session, actor=director, meeting=summoned, reason="Sjukdom")
        with pytest.raises(DomainError) as cancelled:
            say(world.chair, YES)

        assert (over.value.code, cancelled.value.code) == ("reply.closed", "reply.closed")

    def test_uninvited_person_cannot_answer(self, world, say):
        with pytest.raises(NotFound):
            say(world.auditor, YES)

    def test_guesses_from_an_address_are_stopped(self, db_session, world, summoned):
        for _ in range(20):
            replies.count_unknown_token(db_session, "192.0.2.1")
        token = replies.build_reply_key(summoned.id, world.chair.person_id, summoned.held_on)

        with pytest.raises(DomainError) as stopped:
            replies.get_reply_by_token(db_session, token=token, address="192.0.2.1")

        assert stopped.value.code == "reply.too_many"
        assert replies.get_reply_by_token(db_session, token=token, address="192.0.2.2")


def test_rule_sub_a_substitute_is_released_when_the_regular_has_lost_the_seat(db_session, world, summoned, say, outbox):
    regular, substitute = world.board_users[2], world.board_users[7]
    say(regular, NO)
    row = say(substitute, YES)
    before = len(outbox())
    ended = update(Seat).filter_by(person_id=regular.person_id)
    db_session.execute(ended.values(valid_to=date(2017, 2, 20)))
    successor = {"body": world.board, "member": world.members[2], "valid_from": date(2017, 2, 21)}
    create_seat(db_session, create_person(db_session, "Per Ny"), Role.REGULAR, **successor)

    for _ in range(2):
        replies.update_substitutes_after_lost_seats(db_session)

    (release_email,) = outbox()[before:]
    assert (release_email.recipient, row.serves_for_id) == (substitute.person.email, None)
    assert f"{regular.person.name} är inte längre ledamot" in release_email.body


def test_rule_sub_the_members_own_substitute_is_asked_once_for_a_vacant_seat(db_session, world, summoned, say, outbox):
    regular, substitute = world.board_users[2], world.board_users[7]
    seat = update(Seat).filter_by(person_id=regular.person_id)
    before = len(outbox())
    for last_day in (date(2017, 2, 20), date(2019, 3, 31)):  # the second time it was a mistake
        db_session.execute(seat.values(valid_to=last_day))
        for _ in range(2):
            replies.update_substitutes_after_lost_seats(db_session)

    asked, released = outbox()[before:]
    assert {asked.recipient, released.recipient} == {substitute.person.email}
    assert "En plats är vakant vid styrelsens" in asked.body
    assert "Platsen är inte längre vakant" in released.body


def test_a_cancellation_goes_to_the_address_that_the_register_has_now(db_session, world, summoned, outbox):
    world.board_users[2].person.email = "ny@hemma.example"

    send_summons.cancel_meeting(db_session, actor=None, meeting=summoned, reason="Snöoväder")

    assert "ny@hemma.example" in [mail.recipient for mail in outbox()]


def test_rule_sub_a_substitute_whose_account_is_closed_is_still_asked(db_session, world, summoned, say, outbox):
    substitute = world.board_users[7]
    substitute.closed_at = kernel_clock.now()
    before = len(outbox())

    say(world.board_users[2], NO)

    assert substitute.person.email in [message.recipient for message in outbox()[before:]]


def test_a_substitute_who_cannot_be_emailed_is_still_released(db_session, world, summoned, say, outbox):
    substitute = world.board_users[7]
    say(world.board_users[2], NO)
    substitute.person.email = ""
    before = len(outbox())

    say(world.board_users[2], YES)

    assert (get_serves_for_id(db_session, summoned, substitute), list_new_emails(outbox, before)) == (None, [])


def test_no_substitute_is_asked_if_the_meeting_moves_before_the_worker_has_its_lock(
    db_session, world, summoned, say, outbox
):
    say(world.board_users[2], NO)
    db_session.execute(
        update(Seat).filter_by(person_id=world.board_users[7].person_id).values(valid_to=date(2017, 2, 20))
    )
    edit_meeting(db_session, world, summoned, held_on=date(2017, 3, 3))
    before = len(outbox())

    replies._update_substitutes(db_session, summoned, build_link=build_link)

    assert list_new_emails(outbox, before) == []


def test_an_emailed_reply_is_offered_to_the_office_with_what_is_recorded(db_session, world, director, say, clock):
    def list_help(actor, sent_at):
        post = IncomingEmail(Message(sent_at=sent_at), "", [world.chair.person.email], None)
        return [follow_up.help for follow_up in replies_by_mail.list_follow_ups(db_session, actor, post)]

    earlier = kernel_clock.now()
    clock.move(days=1)
    say(world.chair, YES)

    assert list_help(director, earlier) == ["Ett senare svar är registrerat: kommer."] * 3
    assert list_help(director, kernel_clock.now()) == [
        "En ersättare tillfrågas om det behövs.",
        "Det svaret är redan registrerat.",
        "",
    ]
    assert list_help(world.actor(world.auditor, Role.AUDITOR), earlier) == []
