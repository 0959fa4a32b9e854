"""An opinion: written by any of a member's people, sent once, locked, seen after one's own."""

import pytest
from sqlalchemy import text
from sqlalchemy.exc import DatabaseError, IntegrityError

from app.funding.applications import queries as all_queries
from app.funding.applications.domain.states import ApplicationState, OpinionState, Stance
from app.funding.preparation.domain import Ground
from app.funding.preparation.services.opinions import member_opinions
from app.funding.preparation.services.opinions.member_opinions import can_see_round_opinions
from app.funding.preparation.services.opinions.opinion_requests import reopen_opinion
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError, EditConflict
from app.kernel.database import audit_log
from tests.factories.people import actor_for, create_seat, create_world
from tests.integration.funding.preparation.preparing_acts import (
    director_actor,
    get_latest_round,
    member,
    send_opinion_for_member,
    snapshot_opinion,
)

pytestmark = pytest.mark.usefixtures("clock")


@pytest.fixture
def world(db_session):
    return create_world(db_session, logins=False)


def assert_refused(code, act, *args, **values):
    with pytest.raises(DomainError) as refusal:
        act(*args, **values)
    assert refusal.value.code == code
    return refusal.value


def test_rule_prep_a_sent_opinion_is_locked(db_session, world, application):
    send_opinion_for_member(db_session, world, application, 0)
    locked = snapshot_opinion(db_session, application, 0)

    for act in (member_opinions.save_opinion, member_opinions.send_opinion):
        assert_refused(
            "opinion.locked", act, db_session, actor=member(world, 0), opinion_id=locked.id, version=locked.version_id
        )
    assert (locked.given_by, locked.state) == ("Gun Gruppmana", OpinionState.SENT)


@pytest.mark.parametrize(
    "change",
    [
        "text = 'något annat'",
        "stance = 'reject'",
        "state = 'open', sent_at = NULL",
        "sent_at = NULL",
        "given_by = 'x'",
        "member_organisation_id = member_organisation_id + 1",
    ],
)
def test_rule_prep_the_database_keeps_the_lock_when_somebody_goes_around_the_service(
    db_session, world, application, change
):
    send_opinion_for_member(db_session, world, application, 0)
    locked = snapshot_opinion(db_session, application, 0)

    with pytest.raises(DatabaseError), db_session.begin_nested():
        db_session.execute(text(f"UPDATE opinion SET {change} WHERE id = :id"), {"id": locked.id})
    with pytest.raises(DatabaseError), db_session.begin_nested():
        db_session.execute(text("DELETE FROM opinion WHERE id = :id"), {"id": locked.id})


@pytest.mark.parametrize(
    "values",
    [
        "state = 'sent', sent_at = '2017-02-15 10:00'",  # without a stance
        "state = 'recused', sent_at = '2017-02-15 10:00'",  # without a ground
        "state = 'sent'",  # without a day
        "ore = 0",
        "ore = -1",
        "state = 'sent', stance = 'grant', ore = 5, sent_at = '2017-02-15 10:00'",
        "state = 'sent', stance = 'grant_in_part', sent_at = '2017-02-15 10:00'",
        "state = 'half'",
        "stance = 'maybe'",
    ],
)
def test_database_refuses_incomplete_opinion(db_session, world, application, values):
    opinion = snapshot_opinion(db_session, application, 0)
    with pytest.raises(IntegrityError), db_session.begin_nested():
        db_session.execute(text(f"UPDATE opinion SET {values} WHERE id = :id"), {"id": opinion.id})


def test_a_group_member_writes_for_the_own_organisation_only(db_session, world, application):
    opinion = snapshot_opinion(db_session, application, 0)
    values = {"opinion_id": opinion.id, "version": opinion.version_id, "stance": Stance.GRANT}

    for somebody in (member(world, 1), director_actor(world)):
        assert_refused("opinion.not_yours", member_opinions.save_opinion, db_session, actor=somebody, **values)


def test_a_member_who_has_left_the_group_writes_no_more(db_session, world, application, clock):
    opinion = snapshot_opinion(db_session, application, 0)
    db_session.execute(
        text("UPDATE seat SET valid_to = '2017-02-15' WHERE person_id = :id"), {"id": world.group_users[0].person_id}
    )
    clock.move(days=1)
    assert_refused(
        "opinion.not_yours",
        member_opinions.save_opinion,
        db_session,
        actor=member(world, 0),
        opinion_id=opinion.id,
        version=opinion.version_id,
    )


def test_two_colleagues_at_once_see_both_texts_and_lose_none(db_session, world, application):
    opinion = snapshot_opinion(db_session, application, 0)
    colleague = actor_for(world.board_users[5], (Role.MEMBER, world.group.id))
    create_seat(db_session, world.board_users[5].person, Role.MEMBER, body=world.group, member=world.members[0])
    first = {"opinion_id": opinion.id, "version": opinion.version_id}
    member_opinions.save_opinion(db_session, actor=colleague, text="Det första", stance=Stance.GRANT, **first)
    db_session.flush()
    with pytest.raises(EditConflict) as conflict:
        member_opinions.save_opinion(
            db_session, actor=member(world, 0), text="Det andra", stance=Stance.GRANT_IN_PART, ore=100_00, **first
        )

    assert conflict.value.other_person == "Britt Westin"
    assert conflict.value.fields == (
        ("stance", "Ställningstagande", "Tillstyrker delvis", "Tillstyrker"),
        ("ore", "Belopp", "100", ""),
        ("text", "Skäl", "Det andra", "Det första"),
    )


def test_saving_the_same_again_is_no_change(db_session, world, application):
    opinion = snapshot_opinion(db_session, application, 0)
    values = {"opinion_id": opinion.id, "text": "Samma", "actor": member(world, 0)}
    saved = member_opinions.save_opinion(db_session, version=opinion.version_id, **values)
    db_session.flush()
    version = saved.version_id

    assert member_opinions.save_opinion(db_session, version=1, **values).version_id == version


def test_opinion_changed_since_reading_cannot_be_sent(db_session, world, application):
    opinion = snapshot_opinion(db_session, application, 0)
    member_opinions.save_opinion(
        db_session,
        actor=member(world, 0),
        opinion_id=opinion.id,
        version=opinion.version_id,
        stance=Stance.GRANT,
        text="Nyare",
    )
    db_session.flush()

    with pytest.raises(DomainError, match=r"opinion\.changed"):
        member_opinions.send_opinion(
            db_session, actor=member(world, 0), opinion_id=opinion.id, version=opinion.version_id
        )


@pytest.mark.parametrize(
    ("values", "code"),
    [
        ({"text": "Kalle, 850709-9805, behöver stöd."}, "opinion.personal_number"),
        ({"stance": Stance.GRANT_IN_PART, "ore": 60_000_000}, "opinion.amount_not_part"),
        ({"stance": Stance.GRANT_IN_PART, "ore": 0}, "opinion.amount_not_part"),
    ],
)
def test_rule_f4_what_could_never_be_sent_is_refused_at_once(db_session, world, application, values, code):
    opinion = snapshot_opinion(db_session, application, 0)
    assert_refused(
        code,
        member_opinions.save_opinion,
        db_session,
        actor=member(world, 0),
        opinion_id=opinion.id,
        version=opinion.version_id,
        **values,
    )


def test_a_half_written_draft_is_kept_and_not_sent(db_session, world, application):
    opinion = snapshot_opinion(db_session, application, 0)
    saved = member_opinions.save_opinion(
        db_session,
        actor=member(world, 0),
        opinion_id=opinion.id,
        version=opinion.version_id,
        stance=Stance.GRANT_IN_PART,
        text="Mer kommer",
    )
    db_session.flush()
    assert (saved.stance, saved.ore) == (Stance.GRANT_IN_PART, None)

    error = assert_refused(
        "opinion.amount_missing",
        member_opinions.send_opinion,
        db_session,
        actor=member(world, 0),
        opinion_id=opinion.id,
        version=saved.version_id,
    )
    assert error.field == "ore"


def test_rule_k12_a_recused_organisation_gives_no_opinion_but_its_ground(db_session, world, application):
    opinion = snapshot_opinion(db_session, application, 0)
    values = {"actor": member(world, 0), "opinion_id": opinion.id}
    assert_refused("opinion.stance_missing", member_opinions.submit_opinion, db_session, ground=None, **values)
    member_opinions.submit_opinion(db_session, ground=Ground.PARTY, text="Vi är huvudman.", **values)

    recused = snapshot_opinion(db_session, application, 0)
    assert (recused.state, recused.stance, recused.ground) == (OpinionState.RECUSED, None, "party")
    assert get_latest_round(db_session, application).tally.summary == "1 av 5 har svarat (1 med jäv)"


def test_rule_prep_the_log_says_that_an_opinion_came_and_not_what_it_says(db_session, world, application):
    send_opinion_for_member(db_session, world, application, 0, stance=Stance.REJECT, text="För dyrt.")

    messages = [entry.sentence for entry in audit_log.list_entries(db_session, application)]
    assert messages[0] == "lämnade Arbetsförmedlingens yttrande"
    assert not any("vstyrk" in message or "dyrt" in message for message in messages)


def test_rule_prep_who_sees_what_the_others_said(db_session, world, application):
    send_opinion_for_member(db_session, world, application, 0)
    round_ = get_latest_round(db_session, application)
    access = all_queries.load_access(db_session, application)

    def sees(actor):
        return can_see_round_opinions(db_session, actor=actor, access=access, round_=round_)

    assert sees(director_actor(world))
    assert sees(world.actor(world.auditor, Role.AUDITOR))
    assert sees(member(world, 0))
    assert not sees(member(world, 1))
    guest = world.board_users[9]
    create_seat(db_session, guest.person, Role.MEMBER, body=world.group)
    assert not sees(actor_for(guest, (Role.MEMBER, world.group.id)))


def test_the_board_reads_the_opinions_when_the_application_has_come_to_it(db_session, world, application):
    application.state = ApplicationState.ON_AGENDA
    db_session.flush()
    access = all_queries.load_access(db_session, application)
    round_ = get_latest_round(db_session, application)
    chair = world.actor(world.chair, Role.CHAIR)

    assert can_see_round_opinions(db_session, actor=chair, access=access, round_=round_)


def test_an_opinion_is_not_reopened_without_a_reason(db_session, world, application):
    send_opinion_for_member(db_session, world, application, 0)
    about = {"actor": director_actor(world), "opinion_id": snapshot_opinion(db_session, application, 0).id}

    assert_refused("opinion.reopen_reason_missing", reopen_opinion, db_session, reason=" ", **about)

    assert snapshot_opinion(db_session, application, 0).state is OpinionState.SENT
