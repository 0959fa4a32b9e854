"""Managing calls: creating, publishing, inviting applicants and reopening drafts."""

from datetime import date

import pytest
from sqlalchemy import select

from app.association.accounts.models import EntryLink, Person, User
from app.funding.applications.models import Application, Call, Collaborator
from app.funding.calls.services import CallFacts, create_call
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.kernel.database import audit_log
from tests.factories.applications import create_application
from tests.factories.people import create_person

CALLS_URL = "/ansokningar/utlysningar"
CALL_FORM = {
    "title": "Insatser 2017",
    "text": "Insatser för unga.",
    "criteria": "",
    "opens_on": "2017-01-01",
    "closes_on": "2017-03-31",
    "open_to_all": "y",
}
INVITATION_FORM = {"given_name": "Asta", "family_name": "Forssman", "email": "asta@kommunen.example"}


@pytest.fixture
def office(client, sign_in, world):
    sign_in(client, world.director)
    return client


@pytest.fixture
def call(db_session, world):
    published_call = Call(
        title="Insatser 2017",
        text="Insatser för unga.",
        opens_on=date(2017, 1, 1),
        closes_on=date(2017, 3, 31),
        open_to_all=True,
        published_at=kernel_clock.now(),
    )
    db_session.add(published_call)
    db_session.flush()
    return published_call


class TestWriting:
    def test_an_empty_list_says_what_to_do_first(self, office):
        assert "Ingen utlysning ännu" in office.get(CALLS_URL).words

    def test_call_is_created_published_and_unpublished(self, office, db_session):
        response = office.post(f"{CALLS_URL}/ny", data={**office.get(f"{CALLS_URL}/ny").form(), **CALL_FORM})
        call_url = response.headers["Location"]
        assert "Bara kansliet ser utlysningen" in office.get(call_url).words
        call = db_session.scalars(select(Call)).one()
        assert office.get(f"/sok-medel/{call.id}").status_code == 404

        office.post(f"{call_url}/publicera")
        office.post(f"{call_url}/publicera")
        assert office.get(f"/sok-medel/{call.id}").status_code == 200
        assert "Öppen" in office.get(CALLS_URL).words

        office.post(f"{call_url}/avpublicera")
        office.post(f"{call_url}/avpublicera")
        assert office.get(f"/sok-medel/{call.id}").status_code == 404
        words = office.get(call_url).words
        assert "publicerade utlysningen Insatser 2017" in words

    @pytest.mark.parametrize(
        ("change", "error"),
        [
            ({"title": " "}, "Skriv vad utlysningen heter."),
            ({"text": ""}, "Skriv vad man kan söka medel för."),
            ({"closes_on": "2016-12-31"}, "Sista ansökningsdagen ligger före den första."),
            ({"opens_on": ""}, "Fyll i första dagen att söka."),
        ],
    )
    def test_invalid_call_shows_field_error(self, office, db_session, change, error):
        page = office.post(f"{CALLS_URL}/ny", data={**CALL_FORM, **change})
        assert page.status_code == 422
        assert error in page.words
        assert db_session.scalars(select(Call)).all() == []

    def test_two_who_change_it_at_once_both_see_both_texts(self, office, call):
        address = f"{CALLS_URL}/{call.id}/andra"
        first = office.get(address).form()
        second = dict(first)
        assert office.post(address, data={**first, "text": "Ny text."}).status_code == 303
        page = office.post(address, data={**second, "text": "Min text."})
        assert page.status_code == 409
        assert "Ny text." in page.words
        assert "Min text." in page.words

    @pytest.mark.parametrize(("changes", "field"), [({"title": " "}, "title"), ({"text": " "}, "text")])
    def test_the_service_itself_refuses_what_the_form_would(self, db_session, world, changes, field):
        from app.kernel.core.errors import DomainError

        facts = {
            "title": "x",
            "text": "y",
            "criteria": "",
            "opens_on": date(2017, 1, 1),
            "closes_on": None,
            "open_to_all": True,
        }
        actor = world.actor(world.director, Role.DIRECTOR)
        with pytest.raises(DomainError) as refused:
            create_call(db_session, actor=actor, facts=CallFacts(**{**facts, **changes}))
        assert refused.value.field == field


class TestInviting:
    def test_new_person_gets_draft_login_and_emails(self, office, db_session, call, outbox):
        url = f"{CALLS_URL}/{call.id}/bjud-in"
        assert office.post(url, data={**office.get(url).form(), **INVITATION_FORM}).status_code == 303
        (application,) = db_session.scalars(select(Application))
        (member,) = db_session.scalars(select(Collaborator))
        assert member.person.name == "Asta Forssman"
        assert [mail.recipient for mail in outbox()] == ["asta@kommunen.example"] * 2
        assert "/inbjudan/" in outbox()[0].body
        assert "/svara/konto/" in outbox()[1].body
        assert db_session.scalars(select(EntryLink.target)).one() == f"/ansokningar/{application.id}"
        assert "Inte ifylld" in office.get(f"{CALLS_URL}/{call.id}").words
        assert office.get(f"/ansokningar/{application.id}").status_code == 404

    def test_somebody_known_gets_the_draft_only(self, office, db_session, world, call, outbox):
        world.auditor.password_hash = "x"
        office.post(f"{CALLS_URL}/{call.id}/bjud-in", data={**INVITATION_FORM, "email": world.auditor.email})
        assert len(outbox()) == 1
        (member,) = db_session.scalars(select(Collaborator))
        assert member.person_id == world.auditor.person_id
        assert len(db_session.scalars(select(User)).all()) == len(db_session.scalars(select(Person)).all())

    def test_after_the_last_day_nobody_is_invited(self, office, db_session, call, outbox):
        call.closes_on = date(2017, 2, 14)
        page = office.post(f"{CALLS_URL}/{call.id}/bjud-in", data=INVITATION_FORM)
        assert page.status_code == 422
        assert "tar inte emot ansökningar nu" in page.words
        assert db_session.scalars(select(Application)).all() == []


class TestOpeningAgain:
    @pytest.fixture
    def late(self, db_session, call):
        call.closes_on = date(2017, 2, 14)
        person = create_person(db_session, "Fatima Hadad")
        person.email = "fatima@medlefors.example"
        return create_application(db_session, applicant=person, call_id=call.id)

    def test_a_draft_can_be_let_in_with_a_reason(self, office, call, late, outbox):
        page = office.get(f"{CALLS_URL}/{call.id}")
        assert "Öppna igen" in page.words
        address = f"{CALLS_URL}/{call.id}/oppna/{late.id}"
        empty = office.post(address, data={"until": "2017-02-20"})
        assert empty.status_code == 422
        assert "Skriv skälet." in empty.words
        done = office.post(address, data={"until": "2017-02-20", "reason": "Sjukdom."})
        assert done.status_code == 303
        assert "öppen till och med 2017-02-20" in office.get(f"{CALLS_URL}/{call.id}").words
        assert [mail.recipient for mail in outbox()] == ["fatima@medlefors.example"]

    def test_what_is_not_a_draft_of_the_call_is_not_there(self, office, db_session, call, late):
        other = create_application(db_session)
        assert office.get(f"{CALLS_URL}/{call.id}/oppna/{other.id}").status_code == 404
        assert office.get(f"{CALLS_URL}/{call.id}/oppna/999").status_code == 404


@pytest.mark.parametrize("role", [Role.CHAIR, Role.MEMBER, Role.APPLICANT, Role.AUDITOR])
def test_only_office_manages_calls(client, sign_in, world, call, role):
    sign_in(client, role)
    assert client.get(CALLS_URL).status_code == 403
    assert client.get(f"{CALLS_URL}/{call.id}").status_code == 403


def test_a_call_that_does_not_exist_is_a_page_that_does_not_exist(office):
    assert office.get(f"{CALLS_URL}/999").status_code == 404


def test_a_call_saved_as_it_was_leaves_nothing_in_the_log(office, db_session, call):
    page = f"/ansokningar/utlysningar/{call.id}/andra"
    assert office.post(page, data=office.get(page).form()).status_code == 303
    assert not audit_log.list_entries(db_session, call)
