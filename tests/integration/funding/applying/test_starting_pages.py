"""Starting an application and managing its collaborators."""

import re
from datetime import date

import pytest
from sqlalchemy import select

from app.association.accounts.models import Person
from app.funding.applications import queries
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Application, Collaborator
from app.kernel.core.actor import Role
from tests.factories.applications import create_application
from tests.factories.people import create_person
from tests.integration.funding.applying.applicant_acts import add_collaborator, open_call


class TestStart:
    def test_without_an_open_call_the_page_says_what_to_do(self, client, fatima):
        assert "Ingen utlysning är öppen" in client.get("/ansokningar/ny").words

    def test_application_starts_in_call_with_creator_as_submitter(self, client, db_session, fatima):
        call = open_call(db_session)
        open_call(db_session, title="Bara inbjudna", open_to_all=False)
        page = client.get(f"/ansokningar/ny?utlysning={call.id}")
        assert "Bara inbjudna" not in page.words
        form = {**page.form(), "kind": "pre_study"}
        assert client.post(f"/ansokningar/ny?utlysning={call.id}", data=form).status_code == 303
        (application,) = db_session.scalars(select(Application))
        assert (application.call_id, application.kind, application.on_paper) == (call.id, "pre_study", False)
        (member,) = db_session.scalars(select(Collaborator))
        assert (member.person_id, member.part) == (fatima.id, WriterPart.SUBMIT)

    def test_the_page_leads_to_own_drafts_only(self, client, db_session, fatima):
        call = open_call(db_session)
        create_application(db_session, applicant=create_person(db_session, "Annan Sökande"), call_id=call.id)
        assert "Du har redan" not in client.get("/ansokningar/ny").words

        own = create_application(db_session, applicant=fatima, call_id=call.id)

        page = client.get(f"/ansokningar/ny?utlysning={call.id}")
        assert "Du har redan ett utkast" in page.words
        assert re.findall(r'href="/ansokningar/(\d+)"', page.text) == [str(own.id)]

    def test_a_refused_visit_suggests_that_the_account_is_wrong(self, client, fatima):
        page = client.get("/forbundet/personer")

        assert (page.status_code, "inloggad med fel konto" in page.words) == (403, True)

    def test_new_application_is_prefilled_from_last_one(self, client, db_session, fatima):
        open_call(db_session)
        last = create_application(db_session, applicant=fatima, state=ApplicationState.SUBMITTED)
        form = {**client.get("/ansokningar/ny").form(), "kind": "new"}
        draft_url = client.post("/ansokningar/ny", data=form).headers["Location"]
        assert "kommer från er förra ansökan" in client.get(draft_url).words
        before = queries.get_answers(db_session, last.id)
        assert queries.get_answers(db_session, int(draft_url.rpartition("/")[2])) == {
            "organisation": {name: answer for name, answer in before["organisation"].items() if "giro" not in name},
            "contacts": before["contacts"],
        }

    def test_application_kind_is_required(self, client, db_session, fatima):
        open_call(db_session)
        page = client.post("/ansokningar/ny", data={"call_id": "1"})
        assert page.status_code == 422
        assert "Välj vad ansökan gäller." in page.words

    def test_extension_is_based_on_granted_application(self, client, db_session, fatima):
        earlier = create_application(db_session, applicant=fatima, state=ApplicationState.DECIDED)
        assert "Vägen vidare" in client.get("/ansokningar/ny").words
        url = f"/ansokningar/ny?utgar_fran={earlier.id}"
        page = client.get(url)
        assert page.heading == "Förläng eller ändra en insats"
        client.post(url, data={**page.form(), "kind": "extension"})
        extension = db_session.scalars(select(Application).order_by(Application.id.desc())).first()
        assert extension.extends_id == earlier.id
        assert extension.organisation == "Medlefors folkhögskola"

    def test_what_ended_long_ago_is_not_offered(self, client, db_session, fatima):
        ended = create_application(db_session, applicant=fatima, state=ApplicationState.DECIDED)
        ended.starts_on, ended.ends_on = date(2014, 1, 1), date(2015, 12, 31)
        db_session.flush()
        assert "Vägen vidare" not in client.get("/ansokningar/ny").words

    def test_other_applicants_application_cannot_be_extended(self, client, db_session, fatima):
        other = create_application(db_session, state=ApplicationState.DECIDED)
        for earlier in (other.id, 999, -1, 10**20):
            assert client.get(f"/ansokningar/ny?utgar_fran={earlier}").status_code == 404

    def test_the_office_writes_for_one_that_came_on_paper(self, office, db_session, world):
        page = office.get("/ansokningar/ny")
        assert page.heading == "Registrera en ansökan på papper"
        office.post("/ansokningar/ny", data={**page.form(), "kind": "new"})
        (application,) = db_session.scalars(select(Application))
        assert application.on_paper
        assert application.call_id is None
        assert queries.list_collaborators(db_session, application.id) == []

    @pytest.mark.parametrize("role", [Role.CHAIR, Role.AUDITOR])
    def test_others_do_not_apply(self, client, sign_in, world, role):
        sign_in(client, role)
        assert client.get("/ansokningar/ny").status_code == 403


class TestColleagues:
    @pytest.fixture
    def application(self, db_session, fatima):
        return create_application(db_session, applicant=fatima)

    @pytest.fixture
    def people(self, application):
        return f"/ansokningar/{application.id}/medarbetare"

    @pytest.fixture
    def arvid(self, db_session, application):
        person = create_person(db_session, "Arvid Tornberg", email="arvid@medlefors.example")
        add_collaborator(db_session, application, person, WriterPart.WRITE)
        return person.id

    def test_the_same_person_is_not_added_twice(self, client, arvid, people):
        names = {"given_name": "A", "family_name": "T", "part": "write"}
        page = client.post(people, data=names | {"email": "Arvid@medlefors.example"})
        assert page.status_code == 422
        assert "Arvid Tornberg arbetar redan med ansökan." in page.words

    def test_collaborator_roles_can_change_but_one_must_be_able_to_submit(self, client, fatima, arvid, people):
        own_role_url = f"{people}/{fatima.id}/uppgift"
        page = client.post(own_role_url, data={f"p{fatima.id}-part": "comment"})
        assert page.status_code == 422
        assert "Någon måste kunna skicka in ansökan." in page.words

        colleague_role_url = f"{people}/{arvid}/uppgift"
        assert client.post(colleague_role_url, data={f"p{arvid}-part": "submit"}).status_code == 303
        assert client.post(colleague_role_url, data={f"p{arvid}-part": "submit"}).status_code == 303
        assert client.post(own_role_url, data={f"p{fatima.id}-part": "write"}).status_code == 303
        assert client.get(people).status_code == 200
        assert client.post(colleague_role_url, data={f"p{arvid}-part": "comment"}).status_code == 404

    def test_a_part_that_does_not_exist_is_refused(self, client, fatima, application, people):
        page = client.post(f"{people}/{fatima.id}/uppgift", data={f"p{fatima.id}-part": "chef"})
        assert page.status_code == 422
        assert "Välj ett av alternativen" in page.words

    def test_colleague_is_removed_after_confirmation(self, client, fatima, arvid, people):
        assert client.get(f"{people}/{arvid}/ta-bort").heading == "Ta bort Arvid Tornberg"
        client.post(f"{people}/{arvid}/ta-bort")
        client.get(people)
        assert "Arvid" not in client.get(people).words
        assert client.get(f"{people}/{arvid}/ta-bort").status_code == 404
        last = client.post(f"{people}/{fatima.id}/ta-bort")
        assert last.status_code == 422

    def test_one_may_leave_oneself(self, client, fatima, arvid, application, people):
        link = f'href="{people}/{fatima.id}/ta-bort"'
        assert link not in client.get(people).text  # nobody else can submit
        client.post(f"{people}/{arvid}/uppgift", data={f"p{arvid}-part": "submit"})
        assert link in client.get(people).text
        answer = client.post(f"{people}/{fatima.id}/ta-bort")
        assert answer.headers["Location"] == "/ansokningar"
        assert client.get(f"/ansokningar/{application.id}").status_code == 404

    def test_only_submitters_can_invite(self, new_client, sign_in, db_session, application, people):
        reader = new_client()
        actor = sign_in(reader, Role.APPLICANT)
        add_collaborator(db_session, application, db_session.get(Person, actor.person_id), WriterPart.WRITE)
        page = reader.get(people)
        assert "Bjud in en kollega" not in page.words
        assert reader.post(people, data={"email": "x@y.se"}).status_code == 404

    def test_collaborators_are_hidden_from_office_and_strangers(self, new_client, sign_in, office, application, people):
        assert office.get(people).status_code == 404
        stranger = new_client()
        sign_in(stranger, Role.APPLICANT)
        assert stranger.get(people).status_code == 404
