"""The office replaces an application's contact when the only one has left."""

from datetime import date

import pytest
from sqlalchemy import select

from app.association.accounts.models import Person
from app.association.organisation.domain.departures import Outcome
from app.association.organisation.services import departures
from app.association.register.services.cases import open_case
from app.funding.agreements.exchange import merge_answers
from app.funding.applications import queries
from app.funding.applications.documents import find_contact
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.domain.grant_changes import Topic
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Collaborator
from app.funding.applications.notifications import Recipient, list_contacts, list_recipients
from app.funding.applications.queries import map_section_rows_by_key
from app.funding.applications.services import Colleague, add_collaborator
from app.funding.applying.services import collaborators, handover
from app.funding.applying.services.changes import begin_change
from tests.factories.applications import create_application
from tests.factories.changes import Story
from tests.factories.leaving import record_leaving

NILS = "nils@medlefors.example"


def test_new_contact_takes_over_and_both_are_notified(db_session, world, office, new_client, sign_in, fatima, outbox):
    application = create_application(db_session, state=ApplicationState.SUBMITTED, applicant=fatima)
    url = f"/ansokningar/{application.id}"
    assert f"{url}/byt-kontakt" in office.get(url).text

    form = office.get(f"{url}/byt-kontakt").form() | {
        "given_name": "Nils",
        "family_name": "Nyström",
        "email": "nils@medlefors.example",
        "leaving": str(fatima.id),
    }
    assert office.post(f"{url}/byt-kontakt", data=form).status_code == 303

    (collaborator,) = queries.list_collaborators(db_session, application.id)
    assert (collaborator.person.name, collaborator.part) == ("Nils Nyström", WriterPart.SUBMIT)
    headings_by_recipient = {email.recipient: email.heading for email in outbox()}
    assert headings_by_recipient["fatima@medlefors.example"] == "Ansökan har fått en ny kontakt"
    assert headings_by_recipient["nils@medlefors.example"] == "Du är inbjuden till en ansökan"
    nils = new_client()
    sign_in(nils, db_session.get_one(Person, collaborator.person_id).user)
    assert nils.get(f"{url}/medarbetare").status_code == 200
    assert "i stället för" in office.get(url).words


def test_the_office_lets_somebody_into_a_draft_without_reading_it(db_session, world, office, fatima, applicant, client):
    draft = create_application(db_session, state=ApplicationState.DRAFT, applicant=fatima)
    url = f"/ansokningar/{draft.id}/byt-kontakt"
    form = office.get(url).form() | {
        "given_name": fatima.given_name,
        "family_name": fatima.family_name,
        "email": fatima.user.email,
    }

    assert "Välj vem som ersätts" in office.post(url, data=form).words
    same = office.post(url, data=form | {"leaving": str(fatima.id)})
    assert same.status_code == 422
    assert "är den som ska ersättas" in same.words
    assert office.get(f"/ansokningar/{draft.id}").status_code == 404
    assert client.get(url).status_code == 403


def test_contact_can_be_added_without_removing_one(db_session, office, fatima):
    application = create_application(db_session, applicant=fatima)
    nils = {"given_name": "Nils", "family_name": "Nyström", "email": "nils@medlefors.example"}

    office.post(f"/ansokningar/{application.id}/byt-kontakt", data=nils | {"leaving": "0"})

    people = queries.list_collaborators(db_session, application.id)
    assert [collaborator.person.name for collaborator in people] == [fatima.name, "Nils Nyström"]


def test_a_contact_with_another_address_in_the_answers_is_offered_and_replaced_once(db_session, office, fatima):
    application = create_application(db_session, state=ApplicationState.SUBMITTED, applicant=fatima)
    in_answers = {"role": "contact", "name": fatima.name, "email": "fatima@hemma.example"}
    merge_answers(db_session, fatima.name, application, "contacts", {"people": [in_answers]})
    url = f"/ansokningar/{application.id}/byt-kontakt"

    (offered,) = office.get(url).tree.xpath("//option[text()=$name]/@value", name=fatima.name)
    office.post(url, data={"given_name": "Nils", "family_name": "Nyström", "email": NILS, "leaving": offered})

    assert [row.email for row in list_recipients(db_session, application)] == [NILS]
    assert find_contact(db_session, application)["email"] == NILS


def list_parts(session, application):
    return [(row.person_id, row.part) for row in queries.list_remaining_collaborators(session, application.id)]


def test_somebody_who_has_left_can_be_made_the_contact_again(db_session, world, director, clock):
    person = world.group_users[0].person
    clock.stop("2017-02-01T12:00")
    application = create_application(db_session, state=ApplicationState.SUBMITTED, applicant=person)
    clock.stop("2017-02-15T12:00")
    record_leaving(db_session, director, person.id, applications=Outcome.WAIT)
    assert list_parts(db_session, application) == []
    clock.move(days=1)

    collaborators.replace_contact(
        db_session,
        actor=director,
        application_id=application.id,
        colleague=Colleague(person.given_name, person.family_name, person.email),
        leaving_id=None,
        build_link=str,
        page=f"/ansokningar/{application.id}",
    )

    assert list_parts(db_session, application) == [(person.id, WriterPart.SUBMIT)]


def test_a_writer_who_takes_over_from_the_contact_may_submit(db_session, world, director):
    contact, writer = (user.person for user in world.group_users[:2])
    application = create_application(db_session, state=ApplicationState.SUBMITTED, applicant=contact)
    add_collaborator(db_session, director, application, writer, WriterPart.WRITE)
    choices = departures.Choices(set(), answers={"applications": departures.Answer(Outcome.HAND_OVER, writer.id)})

    departures.record_departure(
        db_session, actor=director, person_id=contact.id, last_day=date(2017, 2, 14), choices=choices
    )

    assert list_parts(db_session, application) == [(writer.id, WriterPart.SUBMIT)]


def test_a_handover_leaves_an_application_alone_that_the_leaver_is_no_longer_in(db_session, world, director, outbox):
    contact, leaver = (user.person for user in world.group_users[:2])
    application = create_application(db_session, applicant=contact)
    (duty,) = handover.list_duties()

    duty.slot.put(db_session, director, application.id, leaver.id, None)

    assert (list_parts(db_session, application), outbox()) == ([(contact.id, WriterPart.SUBMIT)], [])


def test_a_new_owners_contact_gets_no_right_to_the_initiative_before_the_change(db_session, clock, new_client, sign_in):
    story = Story(db_session, clock, new_client, sign_in)
    change = story.write(Topic.OWNER)
    change.case = open_case(db_session, actor=story.actor, heading="Ändring", responsible_id=story.actor.person_id)
    change.state, change.on_paper = ApplicationState.SUBMITTED, True
    db_session.flush()
    nils = {"given_name": "Nils", "family_name": "Nyström", "email": NILS, "leaving": "0"}

    assert story.office.post(f"/ansokningar/{change.id}/byt-kontakt", data=nils).status_code == 303

    assert [row.email for row in list_contacts(db_session, change)] == [NILS]
    assert NILS not in [row.email for row in list_contacts(db_session, story.first)]
    assert list_parts(db_session, story.first) == [(story.user.person_id, WriterPart.SUBMIT)]


@pytest.fixture
def extended(db_session, clock, new_client, sign_in):
    """Return a grant's story, and its signed extension."""
    story = Story(db_session, clock, new_client, sign_in)
    change = story.send(story.write(Topic.TIME, ends_on="2021-03-31"))
    story.decide(change)
    story.agree(change)
    return story, change


def begin_on_paper(story, topic=Topic.TIME):
    return begin_change(story.session, actor=story.actor, application_id=story.first.id, topic=topic, on_paper=True)


def replace_named(story, application, email):
    """Make Nils the contact without a login, in place of the one with this address."""
    collaborators.retire_contact(story.session, story.actor, application, email, Recipient("Nils Nyström", NILS))


@pytest.mark.parametrize("is_on_change", [False, True])
def test_a_successor_takes_over_the_signed_changes_and_is_named_in_the_next(db_session, extended, is_on_change):
    story, change = extended
    nils = {"given_name": "Nils", "family_name": "Nyström", "email": NILS, "leaving": story.user.person_id}

    story.office.post(f"/ansokningar/{(change if is_on_change else story.first).id}/byt-kontakt", data=nils)

    for application in (story.first, change, begin_on_paper(story)):
        assert [row.email for row in list_recipients(db_session, application)] == [NILS]
        assert find_contact(db_session, application)["email"] == NILS
        assert story.owner.get(f"/ansokningar/{application.id}").status_code == 404


def test_a_change_inherits_the_initiatives_contact_and_not_an_older_copy(db_session, extended):
    story, _ = extended
    merge_answers(
        db_session, "", story.first, "contacts", {"people": [{"role": "contact", "name": "N", "email": NILS}]}
    )

    assert [row.email for row in list_contacts(db_session, begin_on_paper(story))] == [NILS]


def test_a_replacement_leaves_a_new_owners_contacts_alone(db_session, clock, new_client, sign_in):
    story = Story(db_session, clock, new_client, sign_in)
    change, email = begin_on_paper(story, Topic.OWNER), story.user.person.email

    replace_named(story, story.first, email)

    assert (list_parts(db_session, change), list_contacts(db_session, change)) == ([], [])


def test_a_collaborator_who_is_removed_from_the_initiative_leaves_its_changes(db_session, extended):
    story, change = extended
    successor = story.world.group_users[0].person
    add_collaborator(db_session, story.actor, story.first, successor, WriterPart.SUBMIT)
    about = {"actor": story.actor, "person_id": story.user.person_id}

    collaborators.remove_collaborator(db_session, application_id=story.first.id, **about)

    assert list_parts(db_session, change) == [(successor.id, WriterPart.SUBMIT)]
    assert find_contact(db_session, begin_on_paper(story))["email"] == successor.email


def test_a_change_stores_no_owner_contacts_or_collaborators(db_session, extended):
    story, change = extended
    colleague = story.world.group_users[0].person

    add_collaborator(db_session, story.actor, change, colleague, WriterPart.WRITE)

    assert list_parts(db_session, story.first)[-1] == (colleague.id, WriterPart.WRITE)
    assert not db_session.scalars(select(Collaborator).filter_by(application_id=change.id)).all()
    assert not {"contacts", "organisation"} & map_section_rows_by_key(db_session, change.id).keys()
