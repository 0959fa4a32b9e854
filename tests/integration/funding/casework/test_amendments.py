"""Correcting and completing an application that the office has registered from a file."""

from datetime import date

import pytest
from sqlalchemy import func, select

from app.association.register.models import Record
from app.documents.files.models import FileVersion
from app.funding.agreements.queries.annex import cite_application
from app.funding.applications.domain.states import ApplicationState, CompletionState, DecisionKind
from app.funding.applications.models import Preparation
from app.funding.applications.queries import find_section_row
from app.funding.applying.services import completions
from app.funding.casework.domain.registration import Registration
from app.funding.casework.services import amendments
from app.funding.casework.services.received_files import Received, read_stored, store_uploads
from app.funding.rulings.domain.ruling import Ruling
from app.funding.rulings.queries import list_applied_lines
from app.funding.rulings.queries.history import load_history
from app.funding.rulings.services.proposals import save_proposal
from app.kernel.core.actor import Role
from app.kernel.core.clock import now
from app.kernel.mail.outbox import OutboxMessage
from app.kernel.text.emails import Attachment
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.queries.items.agenda import list_item_annexes, list_items_about_case
from app.meetings.minutes.queries.draft_rows import list_paragraphs
from tests.factories import board
from tests.factories.changes import Story
from tests.factories.economy import create_financed_initiative
from tests.factories.meetings import create_meeting, director
from tests.factories.minutes import seed_minutes_opened
from tests.factories.people import create_world
from tests.integration.funding.casework.test_registration import (
    BUDGET,
    FILE,
    PAGE,
    add_item,
    drop,
    find_latest,
    read_all,
    submit,
)
from tests.support.effects import refused
from tests.support.emails import build_eml


@pytest.fixture
def world(db_session, clock):
    return create_world(db_session)


@pytest.fixture
def placed(office, db_session, world):
    create_meeting(db_session, world)
    submit(
        office,
        drop(office),
        do="agenda",
        stance="grant",
        taken_on="2017-02-08",
        contact_name="Bo Ek",
        contact_email="bo@skola.example",
    )
    return find_latest(db_session)


def correct(office, application, status=303, **values):
    return submit(office, f"{PAGE}?rattar={application.id}", values, status)


def list_incoming(session, application):
    records = session.scalars(select(Record).filter_by(case_id=application.case_id, direction="in").order_by(Record.id))
    return [(record.dated.day, read_all(record.files)) for record in records]


@pytest.mark.parametrize(("is_own_slip", "emails", "outgoing"), [("y", 0, 0), ("", 1, 1)])
def test_an_application_that_was_registered_by_mistake_is_dismissed_without_e_mail(
    office, db_session, world, is_own_slip, emails, outgoing
):
    def count():
        records = select(func.count()).select_from(Record).filter_by(case_id=application.case_id, direction="out")
        return db_session.scalar(select(func.count()).select_from(OutboxMessage)), db_session.scalar(records)

    submit(office, drop(office), contact_name="Bo Ek", contact_email="bo@skola.example")
    application = find_latest(db_session)
    before = count()

    submit(office, f"/ansokningar/{application.id}/avskriv", reason="Dubblett.", is_own_slip=is_own_slip)

    db_session.refresh(application)
    assert (application.state, count()) == (ApplicationState.DISMISSED, (before[0] + emails, before[1] + outgoing))


@pytest.mark.parametrize(("group_saw", "seen_ore"), [("right", 550_000_00), ("wrong", 150_000_00)])
def test_corrected_amount_reaches_the_agenda_and_is_no_completion(office, db_session, placed, group_saw, seen_ore):
    emails = db_session.scalar(select(func.count(OutboxMessage.id)))
    correct(office, placed, 422, ore_2017="500 000")
    correct(office, placed, ore_2017="500 000", group_saw=group_saw)

    (item,) = list_items_about_case(db_session, placed.case_id)
    assert (placed.applied_ore, db_session.scalar(select(Preparation)).seen_ore) == (550_000_00, seen_ore)
    assert "550" in item.ruling_texts[0]
    assert load_history(db_session, placed).is_plain == (group_saw == "right")
    assert item.background.words.startswith("Älvsta folkhögskola ansöker om 550")
    assert "komplett" not in item.background.words + cite_application(db_session, placed)
    assert list_incoming(db_session, placed) == [(1, [FILE])]
    assert db_session.scalar(select(func.count(OutboxMessage.id))) == emails


def test_corrected_name_leaves_the_position(office, db_session, placed):
    url = f"{PAGE}?rattar={placed.id}"
    stale = office.get(url).form()
    correct(office, placed, 422)
    correct(office, placed, name="Nästa steg")
    assert office.post(url, data=stale).status_code == 422

    (item,) = list_items_about_case(db_session, placed.case_id)
    assert all("Nästa steg" in text for text in (item.heading, placed.case.heading, item.ruling_texts[0]))
    assert not db_session.scalar(select(Preparation)).is_outdated
    assert load_history(db_session, placed).is_plain


def test_no_completion_once_the_meeting_has_begun(office, db_session, placed):
    list_items_about_case(db_session, placed.case_id)[0].meeting.state = MeetingState.MINUTES_DRAFTING
    db_session.commit()
    assert office.get(f"{PAGE}?kompletterar={placed.id}").location == f"/ansokningar/{placed.id}"


def test_completion_reaches_the_register_and_the_board(office, db_session, placed):
    url = drop(office, BUDGET, query=f"?kompletterar={placed.id}")
    submit(office, url, {"received_on": "2017-01-31"}, 422)
    submit(office, url, {"received_on": "2017-02-10", "ore_2017": "130 000"})
    submit(office, url, {"received_on": "2017-02-10"}, 422)

    (item,) = list_items_about_case(db_session, placed.case_id)
    assert list_incoming(db_session, placed) == [(1, [FILE]), (10, [BUDGET])]
    assert read_all(list_item_annexes(db_session, item))[1:] == [FILE, BUDGET]
    assert (placed.applied_ore, db_session.scalar(select(Preparation)).seen_ore) == (180_000_00, 150_000_00)
    assert load_history(db_session, placed).events[-1].day == date(2017, 2, 10)


def test_email_answers_the_request_but_a_correction_does_not(office, db_session, world):
    submit(office, drop(office))
    application = find_latest(db_session)
    assert application.begun_on == date(2017, 2, 1)
    assert "inte inskickad" not in office.get(f"/ansokningar/{application.id}").words
    request = ask_about_budget(db_session, world, application)
    correct(office, application, ore_2017="90 000")
    assert request.state is CompletionState.OPEN
    assert f"kompletterar={application.id}" in office.get(f"/ansokningar/{application.id}/komplettering/1").text
    email = build_eml("Hyran ingår.", date="Tue, 14 Feb 2017 09:00:00 +0100")
    submit(office, drop(office, email, "Svar.eml", f"?kompletterar={application.id}"), {})
    assert (request.state, request.answered_at.day, application.applied_ore) == (
        CompletionState.ANSWERED,
        14,
        140_000_00,
    )


def test_extension_can_be_corrected(office, db_session, world):
    initiative, _ = create_financed_initiative(db_session, world)
    url = drop(office, query=f"?insats={initiative.application_id}")
    submit(office, url, {"received_on": "2017-02-01", "ends_on": "2018-06-30"}, do="agenda")
    change = find_latest(db_session)
    correct(office, change, 422)
    correct(office, change, ends_on="2018-08-31")
    assert (change.ends_on, change.applied_ore) == (date(2018, 8, 31), 0)


def test_application_in_a_paragraph_is_completed_until_that_has_a_ruling(client, sign_in, db_session, clock):
    paragraphs = list_paragraphs(db_session, seed_minutes_opened(db_session).meeting.id)
    sign_in(client, Role.DIRECTOR)
    row = [row for row in paragraphs if row.kind == "decision" and not row.case_id][-1]
    submit(client, drop(client, query=f"?paragraf={row.id}"), received_on="2016-11-01")
    application = find_latest(db_session)
    correct(client, application, ore_2017="10 000")
    assert application.applied_ore == 60_000_00
    row.ruling = {"verdict": "adopt", "terms": {}, "clauses": ["bevilja ansökan"]}
    db_session.commit()
    assert client.get(f"{PAGE}?kompletterar={application.id}").location == f"/ansokningar/{application.id}"


@pytest.fixture
def registered(office, db_session, world):
    submit(office, drop(office))
    return find_latest(db_session)


def ask_about_budget(session, world, application):
    return completions.request_completion(
        session,
        actor=director(world),
        application_id=application.id,
        points=[("budget", "Hyran?")],
        due_on=date(2017, 3, 1),
    )


def amend_without_answers(session, world, application):
    facts = Registration({}, date(2017, 2, 15), ())
    amendments.amend(
        session, actor=director(world), application_id=application.id, version=1, received=Received(()), facts=facts
    )


def add_item_about(session, world, application):
    item = add_item(session, world, "bevilja ansökan")
    item.case_id = application.case_id
    session.commit()
    return item


def test_amount_of_a_withdrawn_application_cannot_be_corrected(office, db_session, registered):
    registered.state = ApplicationState.WITHDRAWN
    db_session.commit()
    assert "Återuppta den först" in correct(office, registered, 422, ore_2017="1").words
    assert registered.applied_ore == 150_000_00


def test_extension_cannot_be_corrected_into_a_request_for_money(office, db_session, world):
    initiative, _ = create_financed_initiative(db_session, world)
    url = drop(office, query=f"?insats={initiative.application_id}")
    submit(office, url, {"received_on": "2017-02-01", "ends_on": "2018-06-30"})
    change = find_latest(db_session)

    page = correct(office, change, 422, ore_2018_1="40 000")

    assert "Uppgifterna gör ansökan till ett annat slags ändring" in page.words
    assert change.applied_ore == 0


def test_correction_is_refused_while_a_completion_is_half_written(db_session, world, registered):
    ask_about_budget(db_session, world, registered)
    row = find_section_row(db_session, registered.id, "budget")
    row.content = {**row.content, "applied": {"2017": 90_000_00}}

    with refused(db_session, "registering.unsent"):
        amend_without_answers(db_session, world, registered)


def test_completion_that_came_today_is_answered_at_the_present_time(office, db_session, world, registered, clock):
    request = ask_about_budget(db_session, world, registered)
    clock.stop("2017-02-15T12:05")

    submit(office, drop(office, BUDGET, query=f"?kompletterar={registered.id}"), {"received_on": "2017-02-15"})

    assert (request.state, request.answered_at) == (CompletionState.ANSWERED, now())


def test_correction_leaves_and_marks_a_background_that_a_person_wrote(office, db_session, world, registered):
    item = add_item_about(db_session, world, registered)

    correct(office, registered, ore_2017="500 000")

    assert (item.background.words, registered.has_unchecked_background) == ("Egen text.", True)


def test_correction_that_the_background_does_not_mention_leaves_it(office, db_session, world, registered):
    item = add_item_about(db_session, world, registered)

    correct(office, registered, signatory="Bo Ek, rektor")

    assert (len(registered.submissions), item.background.words) == (2, "Egen text.")


def test_correction_leaves_the_item_of_a_meeting_that_has_been_held(office, db_session, world, registered):
    item = add_item_about(db_session, world, registered)
    item.meeting.state = MeetingState.MINUTES_DRAFTING
    db_session.commit()

    correct(office, registered, ore_2017="500 000")

    assert (registered.applied_ore, item.background.words) == (550_000_00, "Egen text.")


def test_amount_cannot_be_corrected_to_less_than_the_proposal_grants(office, db_session, world, registered):
    (line,) = list_applied_lines(db_session, registered.id)
    ruling = Ruling(DecisionKind.GRANT_IN_PART, {(2017, line.position): 80_000_00}, reasons="Ramen räcker inte.")
    save_proposal(db_session, actor=director(world), application_id=registered.id, version=0, proposed_ruling=ruling)
    db_session.commit()

    page = correct(office, registered, 422, ore_2017="70 000")

    assert "Förslaget till beslut stämmer inte med de nya uppgifterna" in page.words
    assert registered.applied_ore == 150_000_00


def test_completion_is_refused_if_the_application_was_withdrawn_meanwhile(db_session, world, registered):
    actor = director(world)
    (file_id,) = store_uploads(db_session, actor=actor, uploads=[Attachment("Budget.pdf", BUDGET)])
    received = read_stored(db_session, [db_session.get(FileVersion, file_id)])
    facts = Registration({}, date(2017, 2, 15), (1,))
    registered.state = ApplicationState.WITHDRAWN
    db_session.commit()

    with refused(db_session, "registering.closed"):
        amendments.amend(
            db_session, actor=actor, application_id=registered.id, version=1, received=received, facts=facts
        )


def test_name_of_a_web_application_cannot_be_corrected_to_the_same(db_session, world):
    application = board.create_ready_application(db_session, world)

    with refused(db_session, "registering.unchanged"):
        amendments.correct_name(db_session, actor=director(world), application_id=application.id, name=application.name)


def test_decided_extension_gets_another_day_of_arrival_but_no_other_end(db_session, clock, new_client, sign_in):
    story = Story(db_session, clock, new_client, sign_in)
    url = drop(story.office, query=f"?insats={story.first.id}")
    submit(story.office, url, {"received_on": "2017-02-24", "ends_on": "2021-06-30"}, do="agenda")
    change = find_latest(db_session)
    story.decide(change)

    correct(story.office, change, 422, received_on="2017-02-23", ends_on="2021-08-31")
    correct(story.office, change, received_on="2017-02-23")

    assert (change.submitted_at.date(), change.ends_on) == (date(2017, 2, 23), date(2021, 6, 30))
    assert len(change.submissions) == 1
