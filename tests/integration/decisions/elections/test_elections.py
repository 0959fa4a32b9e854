"""A signed election of chair or vice chair reaches the seats, and a board without one is offered the election."""

from datetime import date, time, timedelta

import pytest
from sqlalchemy import select

from app.association.organisation.domain.offices import Office
from app.association.organisation.domain.seats import group_ending_seats
from app.association.organisation.models import Seat
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services.offices import give_office
from app.association.organisation.services.seat_takeover import list_offers
from app.decisions.elections import queries, routes, services
from app.funding.agreements.queries import signatory
from app.funding.applications.models import Application
from app.funding.approvers.queries import list_approvers
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError
from app.meetings.agenda import documents as agenda_documents
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.queries.summons.deliveries import load_convened
from app.meetings.agenda.queries.summons.personal_links import compute_link_expiry
from app.meetings.agenda.services.items import agenda, vacant_offices
from app.meetings.agenda.services.summons import send_summons
from app.meetings.corrections.domain.correction import CorrectionRequest
from app.meetings.corrections.services import drafts, signatures
from app.meetings.minutes.domain.terms import Capacity, ChangeKind
from app.meetings.minutes.services.attendance import presence_changes
from app.meetings.minutes.services.attendance.roster import list_seat_changes
from app.meetings.minutes.services.lifecycle.open_and_close import open_meeting
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.signatures.officers import set_duties
from tests.factories import cycle, immediately
from tests.factories.decisions import countersign_correction
from tests.factories.meetings import create_meeting
from tests.factories.people import PASSWORD, TERM, create_world
from tests.integration.decisions.after_meeting.page import map_rows, press
from tests.support.second_factor import build_signing_credentials

HELD = date(2017, 2, 24)
EVE = HELD - timedelta(days=1)
END = date(2019, 3, 31)
DAY = f"/sammantraden/{HELD}"
AFTER = f"{DAY}/efter"
CHAIR, VICE, KENT, MIA = "Bo Almqvist", "Ann Edvall", "Kent Arvidsson", "Mia Brolin"


@pytest.fixture
def world(db_session, clock):
    clock.stop("2017-02-24T16:00")
    return create_world(db_session)


@pytest.fixture
def browser(world, as_user):
    return as_user(world.director)


def open_with_election(session, world):
    meeting = create_meeting(session, world, held_on=HELD)
    agenda.add_item(session, actor=cycle.office(world), meeting=meeting, heading="Val", kind=ItemKind.ELECTION)
    send_summons.send_summons(session, actor=cycle.office(world), meeting=meeting, after_version=0, late_accepted=True)
    cycle.open_with_duties(session, world, meeting)
    return meeting


def get_election(session, meeting, heading="Val"):
    return next(row for row in cycle.load_minutes_facts(session, meeting).paragraphs if row.heading == heading)


def get_attendance_id(session, meeting, name):
    return next(row.id for row in cycle.load_minutes_facts(session, meeting).attendees if row.name == name)


def elect(session, world, browser, name=None, **values):
    """Hold a meeting with an election as the form takes it, up to the lock."""
    meeting = open_with_election(session, world)
    paragraph = get_election(session, meeting)
    if name:
        values["attendance_id"] = get_attendance_id(session, meeting, name)
    answer = browser.post(f"{DAY}/protokoll/skriv/{paragraph.place}/val", data={"paragraph": paragraph.id, **values})
    assert answer.status_code == 303, answer.words
    return cycle.close(session, world, meeting)


def list_seats(session, world, name):
    session.expire_all()
    seats = seat_queries.list_body_seats(session, body_id=world.board.id)
    return sorted((seat.valid_from, seat.valid_to, seat.role) for seat in seats if seat.name == name)


def list_tasks(app, session, world):
    session.commit()
    with app.test_request_context():
        return [task.text for task in routes.list_tasks(session, cycle.office(world), HELD)]


def open_confirmation(browser):
    (key,) = (key for key in map_rows(browser.get(AFTER), "aterstar") if key.startswith("election-"))
    path = f"{AFTER}/val/{key.removeprefix('election-')}"
    return path, browser.get(path).form()


def test_one_press_makes_the_elected_chair_and_the_earlier_one_a_ledamot(app, db_session, world, browser):
    meeting = elect(db_session, world, browser, MIA, board_office="chair")
    assert list_tasks(app, db_session, world) == []
    cycle.freeze_and_sign(db_session, world, meeting)
    assert list_tasks(app, db_session, world) == ["Ändra uppdragen efter val av Mia Brolin till ordförande"]
    coming = cycle.create_summoned_meeting(db_session, world, date(2017, 3, 24))
    expiry = compute_link_expiry(db_session, coming, world.chair.person_id)
    places = {
        (row.name, row.member_organisation_id, row.order_of_call)
        for row in seat_queries.list_seats_on(db_session, body_id=world.board.id, day=EVE)
    }

    press(browser, AFTER, only="election")

    assert list_seats(db_session, world, MIA) == [(TERM, EVE, Role.REGULAR), (HELD, END, Role.CHAIR)]
    assert list_seats(db_session, world, CHAIR) == [(TERM, EVE, Role.CHAIR), (HELD, END, Role.REGULAR)]
    seats = seat_queries.list_seats_on(db_session, body_id=world.board.id, day=HELD)
    assert {(row.name, row.member_organisation_id, row.order_of_call) for row in seats} == places
    assert list_tasks(app, db_session, world) == []
    facts = cycle.load_minutes_facts(db_session, meeting)
    assert (facts.chair.name, facts.chair.capacity, facts.table.vacant) == (CHAIR, Capacity.CHAIR, 0)
    assert compute_link_expiry(db_session, coming, world.chair.person_id) == expiry
    sent = agenda_queries.find_last_summons_with_document(db_session, coming.id)
    context = agenda_documents.build_summons_context(db_session, coming, sent)
    audience = send_summons.compute_audience(load_convened(db_session, coming).everybody, sent, context)
    assert (audience.new, audience.removed) == (frozenset(), ())
    approvers = {row.name for row in list_approvers(db_session)}
    assert (MIA in approvers, CHAIR in approvers) == (True, False)
    application = Application()
    assert signatory.propose_signatory(db_session, application, f"{CHAIR}, ordförande") == f"{MIA}, ordförande"
    (error,) = signatory.check_signatory(db_session, application, f"{CHAIR}, ordförande")
    assert error.code == "agreement.former_signatory"


@pytest.mark.parametrize("replaces", [True, False])
def test_the_office_says_whom_a_vice_chair_replaces(db_session, world, browser, replaces):
    cycle.freeze_and_sign(db_session, world, elect(db_session, world, browser, MIA, board_office="vice_chair"))
    path, form = open_confirmation(browser)
    assert browser.post(path, data=form).status_code == 422

    browser.post(path, data=form | {"replaces_id": world.vice_chair.person_id if replaces else 0})

    assert list_seats(db_session, world, MIA)[-1] == (HELD, END, Role.VICE_CHAIR)
    assert list_seats(db_session, world, VICE)[-1][2] is (Role.REGULAR if replaces else Role.VICE_CHAIR)


def test_typed_names_are_proposed_and_can_be_declined_and_then_entered(app, db_session, world, browser):
    meeting = elect(db_session, world, browser, people=MIA, office="ordförande", first="2017-03-01", last="2017-12-31")
    cycle.freeze_and_sign(db_session, world, meeting)
    path, form = open_confirmation(browser)

    browser.post(path, data=form | {"do": "decline"})
    assert (list_tasks(app, db_session, world), len(list_seats(db_session, world, MIA))) == ([], 1)

    for _ in range(2):
        browser.post(path, data=form)
    assert list_seats(db_session, world, MIA) == [
        (TERM, date(2017, 2, 28), Role.REGULAR),
        (date(2017, 3, 1), date(2017, 12, 31), Role.CHAIR),
        (date(2018, 1, 1), END, Role.REGULAR),
    ]


def test_an_election_whose_time_is_over_is_not_proposed(app, db_session, world, browser, clock):
    meeting = elect(db_session, world, browser, people=MIA, office="ordförande", first="2017-03-01", last="2017-12-31")
    cycle.freeze_and_sign(db_session, world, meeting)
    assert len(list_tasks(app, db_session, world)) == 1

    clock.stop("2018-01-01T12:00")

    assert list_tasks(app, db_session, world) == []


def test_a_paragraph_signed_at_once_is_offered_and_its_meeting_keeps_its_roles(db_session, world, browser):
    meeting = elect(db_session, world, browser, MIA, board_office="chair")
    arguments = {"actor": cycle.office(world), "meeting": meeting, "paragraph_id": get_election(db_session, meeting).id}
    minutes_lock.declare_immediate(db_session, **arguments)
    version = minutes_lock.freeze_immediate(db_session, **arguments)
    for user in cycle.signers(world):
        immediately.sign(db_session, version, user)

    press(browser, AFTER, only="election")

    assert list_seats(db_session, world, MIA)[-1] == (HELD, END, Role.CHAIR)
    assert list_seat_changes(db_session, cycle.load_minutes_facts(db_session, meeting)) == []
    whole = minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)
    assert whole.signers[0].name == CHAIR


def test_a_correction_of_the_name_is_offered_anew(db_session, world, browser):
    meeting = elect(db_session, world, browser, MIA, board_office="chair")
    cycle.freeze_and_sign(db_session, world, meeting)
    press(browser, AFTER, only="election")
    number = get_election(db_session, meeting).number
    request = CorrectionRequest(MIA, "Mats Lundvall", "Fel namn")
    arguments = {"actor": cycle.office(world), "meeting": meeting, "number": number, "request": request}
    sha256 = drafts.prepare_correction(db_session, **arguments).sha256
    proof = build_signing_credentials(db_session, world.director, PASSWORD)
    signatures.sign_correction(db_session, sha256=sha256, credentials=proof, **arguments)
    countersign_correction(db_session, world, meeting, number, sha256)

    path, form = open_confirmation(browser)
    browser.post(path, data=form)

    assert list_seats(db_session, world, "Mats Lundvall")[-1] == (HELD, END, Role.CHAIR)
    assert {role for _, _, role in list_seats(db_session, world, MIA)} == {Role.REGULAR}


def test_a_coming_change_of_role_is_no_resignation(db_session, world):
    person_id = world.board_users[3].person_id
    give_office(
        db_session, actor=cycle.office(world), person_id=person_id, office=Office.CHAIR, first_day=date(2017, 3, 15)
    )

    seats = seat_queries.list_body_seats(db_session, body_id=world.board.id)

    assert group_ending_seats(seats, HELD) == {}
    assert list_offers(db_session, seats, HELD) == []
    assert settings_queries.get_board_register(db_session).count_seats(date(2017, 3, 15)).seats == 5


def test_only_a_ledamot_gets_an_office_and_there_is_no_third_vice_chair(db_session, world):
    def give(user):
        give_office(
            db_session, actor=cycle.office(world), person_id=user.person_id, office=Office.VICE_CHAIR, first_day=HELD
        )

    with pytest.raises(DomainError) as substitute:
        give(world.board_users[5])
    give(world.board_users[2])
    with pytest.raises(DomainError) as third:
        give(world.board_users[3])

    assert (substitute.value.code, third.value.field) == ("association.not_regular", "role")


def test_a_board_without_a_chair_is_offered_the_election_once_and_holds_it(db_session, world, browser):
    for seat in db_session.scalars(select(Seat).where(Seat.role.in_([Role.CHAIR, Role.VICE_CHAIR]))):
        seat.role = Role.REGULAR
    actor = cycle.office(world)
    meeting = create_meeting(db_session, world, held_on=HELD, convener_id=None)
    later = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    assert vacant_offices.list_offices_to_elect(db_session, later) == [Office.CHAIR, Office.VICE_CHAIR]
    assert "Styrelsen saknar ordförande" in browser.get(f"{DAY}/dagordning").words

    for _ in range(2):
        browser.post(f"{DAY}/dagordning/vantar", data={"do": "elect:chair"})

    headings = [item.heading for item in agenda_queries.load_agenda(db_session, meeting.id)]
    assert headings.count("Val av ordförande") == 1
    assert vacant_offices.list_offices_to_elect(db_session, later) == [Office.VICE_CHAIR]
    send_summons.send_summons(db_session, actor=actor, meeting=meeting, after_version=0, late_accepted=True)
    open_meeting(db_session, actor=actor, meeting=meeting)
    assert cycle.load_minutes_facts(db_session, meeting).chair is None
    ids = {name: get_attendance_id(db_session, meeting, name) for name in (CHAIR, KENT, MIA, "Maj Lindell")}
    set_duties(
        db_session,
        actor=actor,
        meeting=meeting,
        chair_id=ids[CHAIR],
        secretary_id=ids["Maj Lindell"],
        attester_ids=[ids[KENT]],
        attestation_place="Kansliet",
        attestation_on=date(2017, 2, 28),
        attestation_time=time(13),
    )
    paragraph = get_election(db_session, meeting, "Val av ordförande")
    path = f"{DAY}/protokoll/skriv/{paragraph.place}/val"
    browser.post(path, data=browser.get(path).form() | {"attendance_id": ids[MIA]})
    following = cycle.load_minutes_facts(db_session, meeting).at(paragraph.place + 1)
    presence_changes.add_change(
        db_session,
        actor=actor,
        meeting=meeting,
        attendance_id=ids[MIA],
        kind=ChangeKind.CHAIRING,
        from_paragraph_id=following.id,
    )
    version = minutes_lock.freeze_minutes(db_session, actor=actor, meeting=cycle.close(db_session, world, meeting))
    chairs = {row["namn"]: row["paragrafer"] for row in version.data["underskrifter"] if row["roll"] == "ordförande"}
    assert chairs == {CHAIR: f"§§ 1–{paragraph.place}", MIA: f"§§ {following.place}–{len(headings)}"}
    assert version.data["beslutande"][0]["roll"] == f"ledamot, ordförande §§ 1–{paragraph.place}"
    for user in (*cycle.signers(world), world.board_users[3]):
        cycle.sign(db_session, meeting, version, user)

    press(browser, AFTER, only="election")

    assert list_seats(db_session, world, MIA)[-1] == (HELD, END, Role.CHAIR)
    assert vacant_offices.list_offices_to_elect(db_session, later) == [Office.VICE_CHAIR]


def test_an_election_is_not_entered_during_its_correction_or_as_it_read_before(db_session, world, browser):
    actor = cycle.office(world)
    meeting = elect(db_session, world, browser, MIA, board_office="chair")
    cycle.freeze_and_sign(db_session, world, meeting)
    (election,) = queries.load_elections(db_session).elections
    as_read = {"election": election, "person_id": election.person_id, "office": Office.CHAIR, "first_day": HELD}
    number = get_election(db_session, meeting).number
    request = CorrectionRequest(MIA, "Mats Lundvall", "Fel namn")
    arguments = {"actor": actor, "meeting": meeting, "number": number, "request": request}
    sha256 = drafts.prepare_correction(db_session, **arguments).sha256
    proof = build_signing_credentials(db_session, world.director, PASSWORD)
    signatures.sign_correction(db_session, sha256=sha256, credentials=proof, **arguments)

    with pytest.raises(DomainError, match=r"elections\.being_corrected"):
        services.enter_election(db_session, actor=actor, **as_read)
    countersign_correction(db_session, world, meeting, number, sha256)
    with pytest.raises(DomainError, match=r"elections\.changed"):
        services.enter_election(db_session, actor=actor, **as_read)

    assert [role for _, _, role in list_seats(db_session, world, MIA)] == [Role.REGULAR]
