"""The office replaces an application's contact when the only one has left."""

from __future__ import annotations

from app.association.accounts.models import Person
from app.funding.applications import queries
from app.funding.applications.domain import ApplicationState, WriterPart
from tests.factories.applications import create_application


def test_a_new_contact_takes_over_and_everybody_is_told(
    db_session, world, office, new_client, sign_in, fatima, outbox
):
    made = create_application(db_session, state=ApplicationState.SUBMITTED, applicant=fatima)
    page = f"/ansokningar/{made.id}"
    assert f"{page}/byt-kontakt" in office.get(page).text

    form = office.get(f"{page}/byt-kontakt").form() | {
        "given_name": "Nils",
        "family_name": "Nyström",
        "email": "nils@medlefors.example",
        "leaving": str(fatima.id),
    }
    assert office.post(f"{page}/byt-kontakt", data=form).status_code == 303

    (only,) = queries.list_collaborators(db_session, made.id)
    assert (only.person.name, only.part) == ("Nils Nyström", WriterPart.SUBMIT)
    told = {letter.recipient: letter.heading for letter in outbox()}
    assert told["fatima@medlefors.example"] == "Ansökan har fått en ny kontakt"
    assert told["nils@medlefors.example"] == "Du är inbjuden till en ansökan"
    nils = new_client()
    sign_in(nils, db_session.get_one(Person, only.person_id).user)
    assert nils.get(f"{page}/medarbetare").status_code == 200
    assert "i stället för" in office.get(page).words


def test_the_office_lets_somebody_into_a_draft_without_reading_it(
    db_session, world, office, fatima, applicant, client
):
    made = create_application(db_session, state=ApplicationState.DRAFT, applicant=fatima)
    page = f"/ansokningar/{made.id}/byt-kontakt"
    form = office.get(page).form() | {
        "given_name": fatima.given_name,
        "family_name": fatima.family_name,
        "email": fatima.user.email,
    }

    same = office.post(page, data=form | {"leaving": str(fatima.id)})
    assert same.status_code == 422
    assert "är den som ska ersättas" in same.words
    assert office.get(f"/ansokningar/{made.id}").status_code == 404
    assert client.get(page).status_code == 403


def test_a_contact_can_come_without_anybody_leaving(db_session, office, fatima):
    made = create_application(db_session, applicant=fatima)
    nils = {"given_name": "Nils", "family_name": "Nyström", "email": "nils@medlefors.example"}

    office.post(f"/ansokningar/{made.id}/byt-kontakt", data=nils | {"leaving": "0"})

    people = queries.list_collaborators(db_session, made.id)
    assert [one.person.name for one in people] == [fatima.name, "Nils Nyström"]
