"""Någon slutar: the handover, taking it back, and the task about what is left. Today is 2017-02-15."""

from datetime import date

import pytest
from sqlalchemy import select

from app.association.organisation.domain.departures import Outcome
from app.association.organisation.domain.offices import Office
from app.association.organisation.models import Seat
from app.association.organisation.queries import departures as departure_queries
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.services import departures, duties
from app.association.organisation.services.offices import give_office
from app.association.register.services import cases as register_cases
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.queries import list_collaborators
from app.funding.approvers.models import ApproverConfirmation
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.summons.kinds import InviteePart
from app.meetings.agenda.models import ItemAuthor
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.queries.summons.guests import find_convener
from app.meetings.agenda.services.meeting import planning
from tests.factories import meetings
from tests.factories.applications import create_application
from tests.factories.leaving import list_handover_links, record_leaving
from tests.factories.people import create_login, create_person, create_seat

PAST, FUTURE = "2017-02-10", "2017-02-20"


def build_path(user, day=""):
    start = f"/forbundet/personer/{user.person_id}/slutar"
    return f"{start}/lamna-over?dag={day}" if day else start


def press(client, path, **changes):
    values = client.get(path).form() | changes
    return client.post(path, data={name: value for name, value in values.items() if value is not None})


def take_back(client, user):
    action = f"{build_path(user)}/angra"
    return client.post(action, data=client.get(build_path(user)).form(action))


def list_seats(session, user):
    return [(seat.role, seat.valid_to) for seat in seat_queries.list_person_seats(session, user.person_id)]


def list_stranded(session):
    return [row.name for row in duties.list_stranded(session, kernel_clock.today())]


def add_director(session, first_day):
    person = create_person(session, "Nora Vidmark", email="nora@alvbygden.example")
    create_seat(session, person, Role.DIRECTOR, valid_from=first_day)
    return create_login(session, person)


@pytest.fixture
def clerk(as_user, world):
    return as_user(world.administrator)


@pytest.fixture
def case(db_session, world, director):
    return register_cases.open_case(db_session, actor=director, heading="Hyresavtal", responsible_id=director.person_id)


def test_one_press_hands_everything_over_and_can_be_taken_back(db_session, world, director, clerk, case):
    nora = add_director(db_session, date(2017, 2, 11))
    closed = register_cases.open_case(db_session, actor=director, heading="Klart", responsible_id=director.person_id)
    register_cases.close_case(db_session, actor=director, case_id=closed.id)
    meeting = meetings.create_meeting(db_session, world, convener_id=director.person_id)
    db_session.add(ItemAuthor(agenda_item_id=meeting.items[0].id, person_id=director.person_id))
    path = clerk.post(build_path(world.director), data={"last_day": PAST}).location

    def list_holders():
        return [case.responsible_id, meeting.convener_id, *db_session.scalars(select(ItemAuthor.person_id))]

    assert press(clerk, path).status_code == 422  # the question about the account has no default
    assert press(clerk, path, closes_account="no").status_code == 303

    assert list_holders() == [nora.person_id] * 3
    assert closed.responsible_id == director.person_id
    assert list_seats(db_session, world.director) == [(Role.DIRECTOR, date(2017, 2, 10))]
    assert world.director.closed_at is None
    assert not departure_queries.may_email(db_session, world.director.email)
    assert list_stranded(db_session) == []

    take_back(clerk, world.director)

    assert list_holders() == [director.person_id] * 3
    assert list_seats(db_session, world.director) == [(Role.DIRECTOR, None)]
    assert departure_queries.may_email(db_session, world.director.email)


def test_she_keeps_her_cases_and_account_through_a_future_last_day(db_session, world, director, as_user, case, clock):
    nora = add_director(db_session, date(2017, 2, 21))
    press(as_user(world.director), build_path(world.director, FUTURE), closes_account="yes")

    clock.stop("2017-02-20T23:00")
    later = register_cases.open_case(db_session, actor=director, heading="Sent", responsible_id=director.person_id)
    departures.carry_out_departures(db_session)
    assert (case.responsible_id, world.director.closed_at) == (director.person_id, None)

    clock.stop("2017-02-21T00:01")
    departures.carry_out_departures(db_session)
    assert case.responsible_id == later.responsible_id == nora.person_id
    assert world.director.closed_at == kernel_clock.now()


@pytest.mark.parametrize("day", [PAST, FUTURE])
def test_no_successor_is_a_task_until_one_is_added(db_session, world, clerk, case, clock, day):
    press(clerk, build_path(world.director, day), closes_account="yes")
    assert "Lämna över efter Maj Lindell" in clerk.get("/oversikt").words

    nora = add_director(db_session, date(2017, 2, 15))
    press(clerk, f"{build_path(world.director)}/lamna-over")
    clock.stop("2017-02-21T08:00")
    departures.carry_out_departures(db_session)

    assert case.responsible_id == nora.person_id
    assert world.director.closed_at is not None
    assert list_stranded(db_session) == []


def test_somebody_who_stays_in_another_role_has_not_left(db_session, world, director, clerk, case):
    seat = create_seat(db_session, world.director.person, Role.MEMBER, body=world.group)
    path = build_path(world.director, PAST)
    stays = {f"seat-{seat.id}": None, "cases": "keep"}

    assert "har uppdrag kvar" in press(clerk, path, closes_account="yes", **stays).words
    press(clerk, path, closes_account="no", **stays)

    assert list_seats(db_session, world.director) == [(Role.DIRECTOR, date(2017, 2, 10)), (Role.MEMBER, None)]
    assert case.responsible_id == director.person_id
    assert departure_queries.may_email(db_session, world.director.email)
    assert list_stranded(db_session) == []


def test_taking_back_leaves_what_was_changed_since(db_session, world, clerk, case):
    add_director(db_session, date(2017, 2, 11))
    press(clerk, build_path(world.director, PAST), closes_account="no")
    case.responsible_id = world.administrator.person_id

    take_back(clerk, world.director)

    assert case.responsible_id == world.administrator.person_id


def test_the_substitute_steps_in_and_out_again(db_session, world, clerk):
    regular, substitute = world.board_users[2], world.board_users[7]
    term_end = date(2019, 3, 31)
    press(clerk, build_path(regular, PAST), closes_account="no")
    assert list_seats(db_session, substitute) == [(Role.REGULAR, term_end), (Role.SUBSTITUTE, date(2017, 2, 10))]
    meetings.send_summons(db_session, world, meetings.create_meeting(db_session, world))

    take_back(clerk, regular)

    assert list_seats(db_session, regular) == [(Role.REGULAR, term_end)]
    assert list_seats(db_session, substitute) == [(Role.SUBSTITUTE, term_end)]


@pytest.mark.parametrize(("steps_in", "roles"), [("y", [Role.REGULAR, Role.SUBSTITUTE]), (None, [Role.SUBSTITUTE])])
def test_the_seats_form_offers_the_substitute_and_leads_on(db_session, world, clerk, steps_in, roles):
    meeting = meetings.create_meeting(db_session, world, convener_id=world.chair.person_id)
    (seat,) = seat_queries.list_person_seats(db_session, world.chair.person_id)

    response = press(clerk, f"/forbundet/platser/{seat.id}", valid_to=PAST, steps_in=steps_in)

    assert [role for role, _ in list_seats(db_session, world.board_users[5])] == roles
    assert response.location == f"{build_path(world.chair, PAST)}&uppdrag={seat.id}"
    assert "Sammankallande: vem tar över?" in clerk.get(response.location).words
    assert find_convener(db_session, meeting) == world.vice_chair.person
    assert list_stranded(db_session) == []


def test_saving_a_seat_unchanged_seats_nobody(db_session, world, clerk):
    (seat,) = seat_queries.list_person_seats(db_session, world.chair.person_id)
    assert press(clerk, f"/forbundet/platser/{seat.id}").location == f"/forbundet/organ/{world.board.id}"
    assert [role for role, _ in list_seats(db_session, world.board_users[5])] == [Role.SUBSTITUTE]


def test_a_guest_is_taken_off_the_meetings_after_her_last_day(db_session, world, director, clerk):
    guest = world.group_users[0]
    both = [meetings.create_meeting(db_session, world, held_on=date(2017, 2, day)) for day in (20, 24)]
    for meeting in both:
        planning.set_invitees(
            db_session, actor=director, meeting=meeting, invited=[(guest.person_id, InviteePart.OTHER)]
        )

    press(clerk, build_path(guest, FUTURE), closes_account="no")

    assert [len(deliveries.list_invitees(db_session, meeting)) for meeting in both] == [1, 0]
    take_back(clerk, guest)
    assert [len(deliveries.list_invitees(db_session, meeting)) for meeting in both] == [1, 1]


def test_a_contact_is_followed_by_somebody_with_an_account(db_session, world, clerk, outbox):
    contact, successor = world.group_users[:2]
    application = create_application(db_session, applicant=contact.person, state=ApplicationState.REGISTERED)

    press(clerk, build_path(contact, PAST), closes_account="yes", applications=str(successor.person_id))

    rows = list_collaborators(db_session, application.id)
    assert [(row.person_id, row.part) for row in rows] == [(successor.person_id, WriterPart.SUBMIT)]
    assert [message.recipient for message in outbox()] == [successor.email]
    take_back(clerk, contact)
    assert [row.person_id for row in list_collaborators(db_session, application.id)] == [contact.person_id]


def test_a_page_that_is_out_of_date_hands_nothing_over(db_session, world, director, clerk):
    path = build_path(world.director, PAST)
    values = clerk.get(path).form() | {"closes_account": "no"}
    register_cases.open_case(db_session, actor=director, heading="Nytt", responsible_id=director.person_id)

    assert clerk.post(path, data=values).status_code == 422
    assert list_seats(db_session, world.director) == [(Role.DIRECTOR, None)]


def test_the_chosen_convener_wins_over_the_next_holder_of_the_office(db_session, world, clerk):
    add_director(db_session, date(2017, 2, 11))
    meeting = meetings.create_meeting(db_session, world, convener_id=world.director.person_id)

    press(clerk, build_path(world.director, PAST), closes_account="no", convener=str(world.chair.person_id))

    assert meeting.convener_id == world.chair.person_id


def test_a_seat_in_the_next_term_is_removed_and_restored(db_session, world, clerk):
    user = world.group_users[0]
    create_seat(db_session, user.person, Role.AUDITOR, valid_from=date(2017, 4, 1), valid_to=date(2021, 3, 31))

    press(clerk, build_path(user, PAST), closes_account="yes")
    assert list_seats(db_session, user) == [(Role.MEMBER, date(2017, 2, 10))]

    take_back(clerk, user)
    assert list_seats(db_session, user) == [(Role.MEMBER, None), (Role.AUDITOR, date(2021, 3, 31))]


def elect(session, director, user, first_day):
    give_office(session, actor=director, person_id=user.person_id, office=Office.CHAIR, first_day=first_day)


@pytest.mark.parametrize(("index", "role"), [(0, Role.CHAIR), (2, Role.REGULAR)], ids=["chair", "chair-elect"])
def test_leaving_when_one_seat_ends_takes_the_later_ones_too(db_session, world, director, clerk, index, role):
    leaver = world.board_users[index]
    elect(db_session, director, world.board_users[2], date(2017, 2, 21))
    path = build_path(leaver, FUTURE)
    assert ("får inte tillbaka uppdraget" in clerk.get(path).words) == (role is Role.REGULAR)

    press(clerk, path, closes_account="yes")

    assert list_seats(db_session, leaver) == [(role, date(2017, 2, 20))]
    assert list_seats(db_session, world.board_users[index + 5])[0] == (Role.REGULAR, date(2019, 3, 31))
    take_back(clerk, leaver)
    assert len(list_seats(db_session, leaver)) == 2


@pytest.mark.parametrize(
    ("answer", "seat_count", "substitute_role"),
    [("remove", 1, Role.REGULAR), ("keep", 2, Role.SUBSTITUTE), (None, 2, Role.SUBSTITUTE)],
)
def test_the_seats_form_asks_about_later_seats(db_session, world, director, clerk, answer, seat_count, substitute_role):
    elect(db_session, director, world.board_users[2], date(2017, 3, 1))
    seat = seat_queries.list_person_seats(db_session, world.chair.person_id)[0]

    response = press(clerk, f"/forbundet/platser/{seat.id}", valid_to=PAST, later_seats=answer, steps_in="y")

    assert (response.status_code, len(list_seats(db_session, world.chair))) == (303, seat_count)
    is_warned = "är fortfarande registrerad som ledamot från 2017-03-01" in clerk.get(response.location).words
    assert is_warned is (seat_count == 2)
    assert list_seats(db_session, world.board_users[5])[0][0] is substitute_role


def test_the_vice_chair_convenes_until_there_is_a_new_chair(db_session, world, director, clerk, case):
    meeting = meetings.create_meeting(db_session, world, convener_id=world.chair.person_id)
    case.responsible_id = world.chair.person_id

    press(clerk, build_path(world.chair, FUTURE), closes_account="no")

    (departure,) = departure_queries.list_departures(db_session, world.chair.person_id)
    assert [row.successor_id for row in departure.handovers] == [None, None]
    assert find_convener(db_session, meeting) == world.vice_chair.person
    elect(db_session, director, world.board_users[2], date(2017, 2, 22))
    assert find_convener(db_session, meeting) == world.board_users[2].person


def test_a_later_seat_that_has_been_used_leads_to_a_later_last_day(db_session, world, director, clerk):
    meetings.send_summons(db_session, world, meetings.create_meeting(db_session, world))
    user = world.board_users[2]
    (seat,) = seat_queries.list_person_seats(db_session, user.person_id)

    page = clerk.get(build_path(user, "2014-01-01"))

    assert f"började {seat.valid_from} och har använts" in page.words
    assert "Ta bort uppdraget" not in page.words
    assert build_path(user, seat.valid_from) in [link.get("href") for link in page.tree.iter("a")]
    with pytest.raises(DomainError, match="seat_used"):
        departures.record_departure(
            db_session,
            actor=director,
            person_id=user.person_id,
            last_day=date(2014, 1, 1),
            choices=departures.Choices([seat.id]),
        )


@pytest.mark.parametrize("day", [PAST, FUTURE])
def test_a_new_last_day_waits_until_the_first_is_taken_back(db_session, world, director, clerk, day):
    user = world.group_users[0]
    later = date(2017, 2, 28)
    press(clerk, build_path(user, day), closes_account="no")

    assert clerk.get(build_path(user, later)).location == build_path(user)
    with pytest.raises(DomainError, match="other_day"):
        departures.record_departure(
            db_session, actor=director, person_id=user.person_id, last_day=later, choices=departures.Choices()
        )

    take_back(clerk, user)
    press(clerk, build_path(user, later), closes_account="no")
    assert list_seats(db_session, user) == [(Role.MEMBER, later)]


def test_a_seat_is_not_extended_past_a_coming_last_day(db_session, world, clerk):
    user = world.group_users[0]
    (seat,) = seat_queries.list_person_seats(db_session, user.person_id)
    press(clerk, build_path(user, FUTURE), closes_account="yes")

    refused = press(clerk, f"/forbundet/platser/{seat.id}", valid_to="2017-02-28")

    assert f"har redan {FUTURE} som sista dag" in refused.words
    assert list_seats(db_session, user) == [(Role.MEMBER, date(2017, 2, 20))]


def test_ending_one_of_two_seats_keeps_her_duties_until_she_leaves(db_session, world, director, clerk, case):
    user = world.group_users[0]
    (seat,) = seat_queries.list_person_seats(db_session, user.person_id)
    create_seat(db_session, user.person, Role.AUDITOR)
    case.responsible_id = user.person_id

    press(clerk, press(clerk, f"/forbundet/platser/{seat.id}", valid_to=PAST).location, closes_account="no")

    (departure,) = departure_queries.list_departures(db_session, user.person_id)
    assert [(row.duty, row.outcome) for row in departure.handovers] == [("cases", "keep")]
    register_cases.close_case(db_session, actor=director, case_id=case.id)
    press(clerk, build_path(user, "2017-02-14"), closes_account="yes")
    assert user.closed_at is not None


@pytest.mark.parametrize("ticks", [{}, {"steps_in": "y"}])
def test_the_seats_form_seats_the_substitute_only_if_asked_and_says_so(db_session, world, clerk, ticks):
    (seat,) = seat_queries.list_person_seats(db_session, world.board_users[2].person_id)
    substitute = world.board_users[7]

    page = clerk.get(press(clerk, f"/forbundet/platser/{seat.id}", valid_to=FUTURE, **ticks).location)

    assert (list_seats(db_session, substitute)[0][0] is Role.REGULAR) == bool(ticks)
    assert (f"{substitute.person.name} träder in som ledamot." in page.words) == bool(ticks)


def test_somebody_who_is_promoted_hands_nothing_over(db_session, world, clerk, case):
    user = world.group_users[0]
    (seat,) = seat_queries.list_person_seats(db_session, user.person_id)
    create_seat(db_session, user.person, Role.ADMINISTRATOR, valid_from=date(2017, 2, 21))
    case.responsible_id = user.person_id

    response = press(clerk, f"/forbundet/platser/{seat.id}", valid_to=FUTURE)

    assert response.location == f"/forbundet/organ/{seat.body_id}"


def test_a_typed_presenter_is_pointed_out(db_session, world):
    item = meetings.create_meeting(db_session, world).items[0]
    item.presenter = "Maj Lindell, förbundschef"

    assert [link.text for link in list_handover_links(db_session, world.director, "presenter")] == [item.heading]
    assert list_handover_links(db_session, world.administrator, "presenter") == []


def test_a_confirmed_approver_is_pointed_out(db_session, world):
    user = world.group_users[0]
    assert list_handover_links(db_session, user, "approver") == []

    db_session.add(ApproverConfirmation(person_id=user.person_id, confirmed_at=kernel_clock.now(), last_entry_id=0))

    assert [link.text for link in list_handover_links(db_session, user, "approver")] == ["Attestanter"]


def leave(session, actor, user, day=PAST, **choices):
    """Record a last day. All her seats end, unless ``ending_seat_ids`` says otherwise."""
    choices.setdefault("ending_seat_ids", [seat.id for seat in seat_queries.list_person_seats(session, user.person_id)])
    return departures.record_departure(
        session,
        actor=actor,
        person_id=user.person_id,
        last_day=date.fromisoformat(day),
        choices=departures.Choices(**choices),
    )


def undo(session, actor, departure):
    departures.take_back_departure(session, actor=actor, person_id=departure.person_id, departure_id=departure.id)


def hand_to(person_id):
    return departures.Answer(Outcome.HAND_OVER, person_id)


def test_a_successor_must_be_able_to_take_over_and_nobody_shuts_herself_out(db_session, world, director):
    gone_id = world.group_users[0].person_id
    record_leaving(db_session, director, gone_id)
    without_login = create_person(db_session)

    for choices, code, field in (
        ({"answers": {"cases": hand_to(director.person_id)}}, "leaving.successor_gone", "cases"),
        ({"answers": {"cases": hand_to(gone_id)}}, "leaving.successor_gone", "cases"),
        ({"answers": {"author": hand_to(without_login.id)}}, "leaving.successor_without_login", "author"),
        ({"closes_account": True}, "accounts.cannot_close_own", "closes_account"),
    ):
        with pytest.raises(DomainError) as refusal, db_session.begin_nested():
            leave(db_session, director, world.director, **choices)
        assert (refusal.value.code, refusal.value.field) == (code, field)


def test_a_substitute_needs_a_vacant_seat_and_stays_once_she_has_served(db_session, world, director, clock):
    regular = world.board_users[2]
    (seat,) = seat_queries.list_person_seats(db_session, regular.person_id)
    (substitute,) = seat_queries.list_person_seats(db_session, world.board_users[7].person_id)
    with pytest.raises(DomainError, match="seat_kept"), db_session.begin_nested():
        leave(db_session, director, regular, ending_seat_ids=[], substitute_seat_ids={seat.id: substitute.id})

    departure = leave(db_session, director, regular, substitute_seat_ids={seat.id: substitute.id})
    meetings.send_summons(db_session, world, meetings.create_meeting(db_session, world))
    clock.stop("2017-02-25T08:00")

    with pytest.raises(DomainError, match="has_served"):
        undo(db_session, director, departure)
    assert list_seats(db_session, regular) == [(Role.REGULAR, date(2017, 2, 10))]


def test_an_unused_seat_that_has_begun_since_the_last_day_is_removed(db_session, world, director):
    user = world.group_users[0]
    create_seat(db_session, user.person, Role.AUDITOR, valid_from=date(2017, 2, 13))

    leave(db_session, director, user)

    assert list_seats(db_session, user) == [(Role.MEMBER, date(2017, 2, 10))]


def test_nothing_goes_to_a_successor_who_has_left_since_she_was_chosen(db_session, world, director, case, clock):
    successor = world.group_users[0]
    departure = leave(db_session, director, world.director, FUTURE, answers={"cases": hand_to(successor.person_id)})
    leave(db_session, director, successor)
    clock.stop("2017-02-21T08:00")

    departures.carry_out_departures(db_session)

    assert [(row.outcome, row.successor_id) for row in departure.handovers] == [(Outcome.WAIT, None)]
    assert case.responsible_id == director.person_id
    assert list_stranded(db_session) == ["Maj Lindell"]


def test_a_successor_who_was_an_author_already_stays_one_when_it_is_taken_back(db_session, world, director):
    item = meetings.create_meeting(db_session, world).items[0]
    leaver, successor = world.group_users[:2]
    db_session.add_all(ItemAuthor(agenda_item_id=item.id, person_id=user.person_id) for user in (leaver, successor))
    authors = select(ItemAuthor.person_id)

    departure = leave(db_session, director, leaver, answers={"author": hand_to(successor.person_id)})
    assert db_session.scalars(authors).all() == [successor.person_id]

    undo(db_session, director, departure)
    assert set(db_session.scalars(authors)) == {leaver.person_id, successor.person_id}


def test_taking_back_leaves_an_edited_seat_a_closed_case_and_one_that_another_has_taken(db_session, world, director):
    user = world.group_users[0]
    untouched, closed, taken = (
        register_cases.open_case(db_session, actor=director, heading=heading, responsible_id=user.person_id)
        for heading in ("Hyra", "Städning", "Larm")
    )
    departure = leave(db_session, director, user, answers={"cases": departures.Answer(Outcome.DROP)})
    register_cases.close_case(db_session, actor=director, case_id=closed.id)
    taken.responsible_id = director.person_id
    db_session.scalars(select(Seat).filter_by(person_id=user.person_id)).one().valid_to = date(2017, 6, 30)

    undo(db_session, director, departure)

    assert [case.responsible_id for case in (untouched, closed, taken)] == [user.person_id, None, director.person_id]
    assert list_seats(db_session, user) == [(Role.MEMBER, date(2017, 6, 30))]


def test_a_seat_may_end_before_a_coming_last_day(db_session, world, director, clerk):
    user = world.group_users[0]
    (seat,) = seat_queries.list_person_seats(db_session, user.person_id)
    leave(db_session, director, user, FUTURE)

    press(clerk, f"/forbundet/platser/{seat.id}", valid_to="2017-02-17")

    assert list_seats(db_session, user) == [(Role.MEMBER, date(2017, 2, 17))]
