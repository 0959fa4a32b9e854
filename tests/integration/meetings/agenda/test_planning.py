"""Planning a meeting: its case and fixed items, validation, and invitees."""

from datetime import date, time

import pytest
from sqlalchemy import select

from app.association.register import queries as register_queries
from app.kernel.core.errors import DomainError, EditConflict
from app.kernel.database.audit_log import StateChange
from app.meetings.agenda import services
from app.meetings.agenda.domain.items.agenda import ItemKind, StandingPart
from app.meetings.agenda.domain.meeting.states import MeetingEvent, MeetingState
from app.meetings.agenda.domain.summons.kinds import InviteePart
from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.services.meeting import planning
from tests.factories import meetings as make
from tests.factories.people import create_person


def get_meeting_fields(meeting, **overrides):
    names = ("held_on", "starts_at", "ends_at", "place", "details", "digital_link", "convener_id")
    return {name: getattr(meeting, name) for name in names} | overrides


def test_a_new_meeting_opens_a_case_and_gets_the_fixed_items(db_session, meeting):
    case = register_queries.get_case(db_session, meeting.case_id)
    items = agenda.load_agenda(db_session, meeting.id)

    assert case.heading == "Styrelsens sammanträde 2017-02-24"
    assert meeting.state is MeetingState.PLANNED
    assert [(item.label, item.heading) for item in items] == [
        ("1", "Sammanträdet öppnas"),
        ("2", "Godkännande av dagordning"),
        ("3", "Föregående protokoll"),
        ("4", "Val av justerare"),
        ("5", "Informationsärenden"),
        ("6", "Övriga frågor"),
    ]
    assert items[2].clauses == ("lägga föregående protokoll till handlingarna",)
    assert items[3].kind is ItemKind.ELECTION
    assert items[5].standing is StandingPart.OTHER_QUESTIONS


def test_next_meeting_proposes_to_file_the_previous_minutes(db_session, world, meeting):
    later = make.create_meeting(db_session, world, held_on=date(2017, 4, 21))

    assert agenda.load_agenda(db_session, later.id)[2].clauses == (
        "lägga protokollet från den 24 februari 2017 till handlingarna",
    )


def test_the_director_is_called_and_the_administrator_informed(db_session, meeting):
    convened = deliveries.load_convened(db_session, meeting)

    assert [p.text for p in convened.others] == ["Maj Lindell, förbundschef"]
    assert [p.text for p in convened.for_information] == ["Inga Stolt, administratör"]
    assert [p.text for p in convened.regulars[:3]] == [
        "Bo Almqvist, ordförande",
        "Ann Edvall, vice ordförande",
        "Kent Arvidsson",
    ]
    assert len(convened.substitutes) == 5
    assert len(convened.everybody) == 12


def test_an_office_person_with_two_seats_is_called_once(db_session, world):
    from app.kernel.core.actor import Role
    from tests.factories.people import create_seat

    create_seat(db_session, world.director.person, Role.ADMINISTRATOR)
    meeting = make.create_meeting(db_session, world)

    called = [p.name for p in deliveries.load_convened(db_session, meeting).everybody]

    assert called.count("Maj Lindell") == 1


def test_somebody_seated_and_invited_is_called_once(db_session, world, director, meeting):
    chair = world.chair.person_id
    planning.set_invitees(db_session, actor=director, meeting=meeting, invited=[(chair, InviteePart.OTHER)])

    assert [p.person_id for p in deliveries.load_convened(db_session, meeting).everybody].count(chair) == 1


@pytest.mark.parametrize(
    ("wrong", "code", "field"),
    [
        ({"ends_at": time(8)}, "meeting.ends_before_start", "ends_at"),
        ({"place": "  "}, "meeting.no_place", "place"),
        ({"digital_link": "mötet"}, "meeting.link_unreadable", "digital_link"),
        ({}, "meeting.same_day", "held_on"),
    ],
)
def test_invalid_meeting_is_refused_with_a_field_error(db_session, world, meeting, wrong, code, field):
    with pytest.raises(DomainError) as refusal:
        make.create_meeting(db_session, world, **wrong)

    assert (refusal.value.code, refusal.value.field) == (code, field)


def test_a_change_is_kept_in_the_log_with_what_was_before(db_session, director, meeting):
    planning.edit_meeting(
        db_session,
        actor=director,
        meeting=meeting,
        version=meeting.version_id,
        **get_meeting_fields(meeting, place="Norsjö", starts_at=time(10), details="Lunch kl. 12"),
    )

    event = deliveries.load_history(db_session, meeting)[0]
    assert event.sentence == "ändrade starttiden, platsen och upplysningarna"
    assert (meeting.place, meeting.starts_at) == ("Norsjö", time(10))


def test_saving_without_a_change_writes_nothing(db_session, director, meeting):
    before = deliveries.load_history(db_session, meeting)

    planning.edit_meeting(db_session, actor=director, meeting=meeting, version=0, **get_meeting_fields(meeting))

    assert deliveries.load_history(db_session, meeting) == before


def test_changing_only_the_convener_is_logged(db_session, director, meeting):
    planning.edit_meeting(
        db_session,
        actor=director,
        meeting=meeting,
        version=meeting.version_id,
        **get_meeting_fields(meeting, convener_id=director.person_id),
    )

    assert deliveries.load_history(db_session, meeting)[0].sentence == "ändrade sammankallande"


def test_concurrent_change_of_place_raises_a_conflict(db_session, director, meeting):
    stale = meeting.version_id
    planning.edit_meeting(
        db_session, actor=director, meeting=meeting, version=stale, **get_meeting_fields(meeting, place="Norsjö")
    )
    db_session.flush()

    with pytest.raises(EditConflict) as conflict:
        planning.edit_meeting(
            db_session,
            actor=director,
            meeting=meeting,
            version=stale,
            **get_meeting_fields(meeting, place="Malå", starts_at=time(10)),
        )

    assert conflict.value.fields == (("starts_at", "Börjar", "10:00", "09:00"), ("place", "Plats", "Malå", "Norsjö"))


def test_a_meeting_may_keep_its_own_day_but_not_take_anothers(db_session, world, director, meeting):
    make.create_meeting(db_session, world, held_on=date(2017, 4, 21))

    with pytest.raises(DomainError) as refusal:
        planning.edit_meeting(
            db_session,
            actor=director,
            meeting=meeting,
            version=meeting.version_id,
            **get_meeting_fields(meeting, held_on=date(2017, 4, 21)),
        )

    assert refusal.value.code == "meeting.same_day"


@pytest.mark.parametrize(
    ("named", "afterwards"),
    [
        ("Styrelsens sammanträde 2017-02-24", "Styrelsens sammanträde 2017-02-27"),
        ("Vårens första möte", "Vårens första möte"),
    ],
)
def test_the_case_follows_the_meeting_to_another_day_unless_it_has_a_name_of_its_own(
    db_session, director, meeting, named, afterwards
):
    meeting.case.heading = named
    db_session.flush()

    planning.edit_meeting(
        db_session,
        actor=director,
        meeting=meeting,
        version=meeting.version_id,
        **get_meeting_fields(meeting, held_on=date(2017, 2, 27)),
    )

    assert register_queries.get_case(db_session, meeting.case_id).heading == afterwards


def open_meeting(db_session, world, meeting):
    make.send_summons(db_session, world, meeting)
    services.transition_meeting(db_session, actor=None, meeting=meeting, event=MeetingEvent.OPEN, sentence="öppnade")


def test_meeting_cannot_be_edited_after_it_has_begun(db_session, world, director, meeting):
    open_meeting(db_session, world, meeting)

    for act in (
        lambda: planning.edit_meeting(
            db_session, actor=director, meeting=meeting, version=0, **get_meeting_fields(meeting, place="X")
        ),
        lambda: planning.set_invitees(db_session, actor=director, meeting=meeting, invited=[]),
    ):
        with pytest.raises(DomainError) as refusal:
            act()
        assert refusal.value.code == "meeting.started"


def test_invitees_are_exactly_those_that_were_chosen(db_session, world, director, meeting):
    guest = create_person(db_session, "Gun Gäst", title="revisor")
    chosen = [(guest.id, InviteePart.OTHER), (world.director.person_id, InviteePart.FOR_INFORMATION)]

    planning.set_invitees(db_session, actor=director, meeting=meeting, invited=chosen)

    convened = deliveries.load_convened(db_session, meeting)
    assert [p.text for p in convened.others] == ["Gun Gäst, revisor"]
    assert [p.name for p in convened.for_information] == ["Maj Lindell"]

    events = len(deliveries.load_history(db_session, meeting))
    planning.set_invitees(db_session, actor=director, meeting=meeting, invited=chosen)
    assert len(deliveries.load_history(db_session, meeting)) == events


def test_opening_changes_the_meeting_state_and_is_logged(db_session, world, meeting):
    open_meeting(db_session, world, meeting)

    history = deliveries.load_history(db_session, meeting)
    assert meeting.state is MeetingState.IN_SESSION
    assert history[0].sentence == "öppnade"
    assert (
        MeetingEvent.OPEN
        in db_session.scalars(select(StateChange.event).filter_by(subject_type="meeting", subject_id=meeting.id)).all()
    )
