"""The preparation: assigned, answered and locked, the group's position, on to the board."""

from datetime import date, time

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import IntegrityError

from app.association.organisation.domain.bodies import BodyKind
from app.association.register.services.hooks import list_recusal_hints
from app.funding.applications import queries as applications
from app.funding.applications.domain.opinions import Unity
from app.funding.applications.domain.states import ApplicationState, OpinionState, Stance
from app.funding.applications.models import CompletionRequest, Preparation
from app.funding.preparation import queries
from app.funding.preparation.queries import group_meetings as meeting_queries
from app.funding.preparation.services.opinions import member_opinions, rounds
from app.funding.preparation.services.opinions.rounds import list_own_recusal_hints
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError, EditConflict
from app.kernel.mail.outbox import OutboxMessage
from tests.factories import board
from tests.factories.applications import create_application, full_answers
from tests.factories.people import create_body, create_seat, create_world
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


def test_rule_prep_every_member_with_a_seat_in_the_group_is_asked_once(db_session, world, application):
    create_seat(db_session, world.board_users[0].person, Role.MEMBER, body=world.group, member=world.members[0])
    preparation = get_latest_round(db_session, application)

    assert [opinion.organisation for opinion in preparation.opinions] == [m.name for m in world.members]
    assert {opinion.state for opinion in preparation.opinions} == {OpinionState.OPEN}
    assert (preparation.group, preparation.due_on, preparation.meets_on) == (
        "LSG",
        date(2017, 2, 20),
        date(2017, 2, 24),
    )
    assert application.state is ApplicationState.IN_PREPARATION


def test_board_or_empty_group_cannot_be_assigned_preparation(db_session, world):
    application = create_application(db_session, state=ApplicationState.REGISTERED)
    empty = create_body(db_session, "Utvecklingsgruppen", BodyKind.PREPARATORY)
    values = {"actor": director_actor(world), "application_id": application.id}

    for body, code in ((world.board, "preparation.not_preparatory"), (empty, "preparation.nobody_seated")):
        error = assert_refused(code, rounds.assign_to_group, db_session, body_id=body.id, **values)
        assert error.field == "body_id"


def test_an_application_that_waits_for_a_completion_is_not_prepared(db_session, world):
    from app.kernel.core import clock

    application = create_application(db_session, state=ApplicationState.REGISTERED)
    db_session.add(
        CompletionRequest(
            application_id=application.id,
            number=1,
            due_on=date(2017, 3, 1),
            sent_at=clock.now(),
            sent_by="Kansliet",
            before_number=1,
        )
    )
    error = assert_refused(
        "transition.blocked",
        rounds.assign_to_group,
        db_session,
        actor=director_actor(world),
        application_id=application.id,
        body_id=world.group.id,
    )
    assert error.details["reasons"] == ["application.completion_open"]


def test_another_group_takes_over_in_a_round_of_its_own(db_session, world, application):
    send_opinion_for_member(db_session, world, application, 0)
    other = create_body(db_session, "Utvecklingsgruppen", BodyKind.PREPARATORY)
    person = world.group_users[1].person
    create_seat(db_session, person, Role.MEMBER, body=other, member=world.members[1])
    rounds.assign_to_group(db_session, actor=director_actor(world), application_id=application.id, body_id=other.id)
    db_session.flush()

    latest, earlier = queries.list_rounds(db_session, application.id)
    assert (latest.number, latest.group, latest.open) == (2, "Utvecklingsgruppen", True)
    assert (earlier.open, earlier.tally.answered) == (False, 1)


def set_position(db_session, world, application, **values):
    preparation = get_latest_round(db_session, application)
    rounds.set_position(
        db_session,
        actor=director_actor(world),
        application_id=application.id,
        **{"version": preparation.version_id, "stance": Stance.GRANT, **values},
    )
    db_session.flush()


def test_a_position_keeps_its_time_and_the_same_words_again_are_no_conflict(db_session, world, application, clock):
    set_position(db_session, world, application)
    first_position_at = get_latest_round(db_session, application).position_at
    clock.move(days=1)
    set_position(db_session, world, application, notes="Enig.")
    set_position(db_session, world, application, notes="Enig.", version=0)
    preparation = get_latest_round(db_session, application)
    assert (preparation.position_at, preparation.notes) == (first_position_at, "Enig.")


def test_the_application_goes_to_the_board_with_the_groups_position(db_session, world, application):
    assert_refused(
        "transition.blocked", rounds.close_round, db_session, actor=director_actor(world), application_id=application.id
    )
    set_position(db_session, world, application, notes="Gruppen var enig.")
    rounds.close_round(db_session, actor=director_actor(world), application_id=application.id)
    preparation = get_latest_round(db_session, application)

    assert application.state is ApplicationState.READY_FOR_BOARD
    assert (preparation.open, preparation.position, preparation.notes) == (False, Stance.GRANT, "Gruppen var enig.")
    opinion = snapshot_opinion(db_session, application, 0)
    assert_refused(
        "preparation.none_open",
        member_opinions.save_opinion,
        db_session,
        actor=member(world, 0),
        opinion_id=opinion.id,
        version=opinion.version_id,
    )


def test_a_position_cannot_be_corrected_once_the_boards_meeting_has_begun(db_session, world, application):
    set_position(db_session, world, application)
    rounds.close_round(db_session, actor=director_actor(world), application_id=application.id)
    board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))

    correction = {"stance": Stance.REJECT, "text": "Ordinarie uppdrag.", "is_correction": True}
    assert_refused("preparation.position_final", set_position, db_session, world, application, **correction)

    assert get_latest_round(db_session, application).position is Stance.GRANT


def test_notes_alone_are_no_position_and_position_can_be_cleared(db_session, world, application):
    set_position(db_session, world, application, stance=None, notes="Bordlagt till nästa möte.")
    assert get_latest_round(db_session, application).position_at is None
    set_position(db_session, world, application, stance=Stance.GRANT_IN_PART, ore=1_00, text="Skäl")
    first = get_latest_round(db_session, application)
    assert (first.position_ore, first.position_at is not None) == (1_00, True)
    set_position(db_session, world, application, stance=Stance.GRANT_IN_PART, ore=2_00, text="Skäl")
    assert get_latest_round(db_session, application).position_ore == 2_00
    set_position(db_session, world, application, stance=None)
    assert get_latest_round(db_session, application).position_at is None


def test_two_who_write_the_position_see_both_texts(db_session, world, application):
    old = get_latest_round(db_session, application).version_id
    set_position(db_session, world, application, text="Först")
    with pytest.raises(EditConflict) as conflict:
        set_position(db_session, world, application, version=old, stance=Stance.GRANT_IN_PART, ore=5_00, text="Sedan")

    assert conflict.value.fields[:3] == (
        ("stance", "Ställningstagande", "Tillstyrker delvis", "Tillstyrker"),
        ("ore", "Belopp", "5", ""),
        ("text", "Skäl", "Sedan", "Först"),
    )


def test_rescheduling_moves_application_to_new_meeting(db_session, world, application):
    values = {"actor": director_actor(world), "application_id": application.id}
    rounds.reschedule_round(db_session, meets_on=date(2017, 3, 10), due_on=date(2017, 3, 1), **values)
    assert get_latest_round(db_session, application).meets_on == date(2017, 3, 10)
    rounds.reschedule_round(db_session, meets_on=date(2017, 3, 17), due_on=None, **values)
    assert get_latest_round(db_session, application).meets_on == date(2017, 3, 17)
    assert not meeting_queries.find_group_meeting_on(db_session, body_id=world.group.id, held_on=date(2017, 3, 10))
    rounds.reschedule_round(db_session, meets_on=None, due_on=None, **values)
    assert get_latest_round(db_session, application).by_when is None


def test_closed_preparation_can_be_reopened(db_session, world, application):
    set_position(db_session, world, application)
    values = {"actor": director_actor(world), "application_id": application.id}
    rounds.close_round(db_session, **values)
    rounds.reopen_preparation(db_session, **values)

    assert application.state is ApplicationState.IN_PREPARATION
    assert get_latest_round(db_session, application).open


def test_skipping_preparation_requires_reason(db_session, world):
    application = create_application(db_session, state=ApplicationState.REGISTERED)
    values = {"actor": director_actor(world), "application_id": application.id}
    assert_refused("preparation.reason_missing", rounds.skip_preparation, db_session, reason=" ", **values)
    rounds.skip_preparation(db_session, reason="Rör en mindre ändring.", **values)
    assert application.state is ApplicationState.READY_FOR_BOARD
    assert_refused("transition.not_allowed", rounds.skip_preparation, db_session, reason="Igen", **values)

    rounds.reopen_preparation(db_session, **values)
    rounds.assign_to_group(db_session, body_id=world.group.id, **values)
    assert get_latest_round(db_session, application).number == 1


def test_after_a_referral_back_a_new_round_begins(db_session, world, application):
    set_position(db_session, world, application)
    rounds.close_round(db_session, actor=director_actor(world), application_id=application.id)
    application.state = ApplicationState.REGISTERED  # as the board's attested § does it
    db_session.flush()
    rounds.assign_to_group(
        db_session, actor=director_actor(world), application_id=application.id, body_id=world.group.id
    )

    latest, earlier = queries.list_rounds(db_session, application.id)
    assert (latest.number, latest.tally.unity) == (2, Unity.INCOMPLETE)
    assert earlier.position is Stance.GRANT


def test_an_application_that_is_withdrawn_is_not_written_about(db_session, world, application):
    application.state = ApplicationState.WITHDRAWN
    db_session.flush()
    assert_refused(
        "preparation.none_open",
        rounds.close_round,
        db_session,
        actor=director_actor(world),
        application_id=application.id,
    )


def test_rule_k12_the_board_gets_hints_of_who_may_be_recused(db_session, world):
    answers = full_answers(parties={"owner": "Älvby kommun"})
    application = create_application(db_session, state=ApplicationState.READY_FOR_BOARD, answers=answers)
    world.chair.person.organisation = "Medlefors folkhögskola"
    db_session.flush()

    hints = list_recusal_hints(db_session, application.case_id)
    reasons = {hint.name: hint.reason for hint in hints}
    assert "arbetar hos Medlefors folkhögskola, som är sökande" in reasons["Bo Almqvist"]
    assert "Älvby kommun är insatsägare" in reasons["Mia Brolin"]
    assert "Kent Arvidsson" not in reasons
    assert list_recusal_hints(db_session, 999_999) == ()


def test_facts_are_read_in_two_statements_however_many_have_answered(db_session, world, application, counting):
    send_opinion_for_member(db_session, world, application, 0)
    db_session.commit()
    with counting() as statements:
        queries.list_rounds(db_session, application.id)

    assert len([statement for statement in statements if statement.lstrip().startswith("SELECT")]) == 2


@pytest.mark.parametrize(
    "change",
    [
        "position = 'grant'",  # without a day
        "position_at = '2017-02-15 10:00'",  # without a position
        "position = 'grant', position_at = '2017-02-15 10:00', position_ore = 5",
        "position = 'grant_in_part', position_at = '2017-02-15 10:00'",
        "position = 'grant_in_part', position_at = '2017-02-15 10:00', position_ore = 0",
        "position = 'maybe', position_at = '2017-02-15 10:00'",
    ],
)
def test_database_refuses_incomplete_position(db_session, world, application, change):
    with pytest.raises(IntegrityError), db_session.begin_nested():
        db_session.execute(text(f"UPDATE preparation SET {change} WHERE application_id = :id"), {"id": application.id})


def test_the_database_holds_one_open_round_of_an_application(db_session, world, application):
    with pytest.raises(IntegrityError), db_session.begin_nested():
        db_session.add(
            Preparation(
                application_id=application.id, number=2, body_id=world.group.id, assigned_at=application.created_at
            )
        )
        db_session.flush()


def test_rule_k12_author_of_application_gets_recusal_hint(db_session, world):
    chair = world.chair.person
    application = create_application(db_session, applicant=chair, state=ApplicationState.ON_AGENDA)

    hints = list_recusal_hints(db_session, application.case_id)
    access = applications.load_access(db_session, application)
    personal_hints = list_own_recusal_hints(db_session, access=access, person_id=chair.id, member="Ingen")

    (pointed,) = [hint.reason for hint in hints if hint.person_id == chair.id]
    assert "skriver på ansökan" in pointed.split("; ")
    assert personal_hints == ("Du skriver på ansökan",)


def test_email_about_time_extension_gives_old_and_new_end_date(db_session, world):
    world.group_users[0].person.email = "en.medlem@alvbygden.example"
    earlier = create_application(db_session, state=ApplicationState.DECIDED)
    answers = full_answers(initiative={"kind": "extension", "ends_on": "2020-12-31"})
    del answers["budget"]
    extension = create_application(
        db_session, state=ApplicationState.REGISTERED, answers=answers, extends_id=earlier.id
    )
    rounds.assign_to_group(
        db_session, actor=director_actor(world), application_id=extension.id, body_id=world.group.id, notify=True
    )
    db_session.flush()

    body = db_session.scalars(select(OutboxMessage.body)).first()
    assert "förlängning av insatsen Vägen vidare till och med den 31 december 2020." in body
    assert "Insatsen är beviljad till och med den 31 mars 2020." in body
    assert "0 kr" not in body.replace("\u00a0", " ")


def test_a_meeting_with_a_set_hour_stays_when_its_only_application_is_rescheduled(db_session, world, application):
    meeting = get_latest_round(db_session, application).meeting
    meeting.starts_at = time(13)

    rounds.reschedule_round(
        db_session, actor=director_actor(world), application_id=application.id, meets_on=date(2017, 3, 10), due_on=None
    )

    assert get_latest_round(db_session, application).meets_on == date(2017, 3, 10)
    assert meeting.held_on == date(2017, 2, 24)
