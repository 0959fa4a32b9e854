"""What the applicant sees after the board: decision letter, agreement and next steps."""

from datetime import date, timedelta

import pytest

from app.decisions.notice_board.services import postings
from app.funding.agreements import services
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.domain.states import DecisionKind
from app.funding.casework.routes.tasks import list_applicant_tasks
from app.funding.rulings import queries
from app.funding.rulings.services import letters
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.kernel.http.ui import long_date
from tests.factories import board, cycle
from tests.factories.applications import create_application
from tests.factories.people import create_world
from tests.integration.funding.applying.applicant_acts import add_collaborator, open_call


@pytest.fixture
def world(db_session, clock):
    return create_world(db_session)


class TestTheDecision:
    @pytest.fixture
    def granted(self, db_session, world, fatima):
        return board.create_decided_application(
            db_session, world, application=board.create_ready_application(db_session, world, applicant=fatima)
        )

    def test_rule_dec_the_letter_is_read_when_it_has_been_sent(self, client, db_session, world, granted):
        page = f"/ansokningar/{granted.id}"
        assert client.get(f"{page}/besked").status_code == 404
        assert "Beslutet skickas till er med e-post." in client.get(page).words

        letters.send_letter(db_session, actor=cycle.office(world), application_id=granted.id)

        assert "Läs beslutet" in client.get(page).words
        letter = client.get(f"{page}/besked")
        assert letter.heading == "Beslutet om ansökan"
        assert "600 000 kr" in letter.words

    def test_the_agreement_is_read_when_it_has_been_offered(self, client, db_session, world, granted):
        url = f"/ansokningar/{granted.id}/overenskommelse/las"
        actor = cycle.office(world)
        agreement = services.begin_agreement(db_session, actor=actor, application_id=granted.id)
        assert client.get(url).status_code == 404

        agreement.our_signatory = "Maj Lindell, förbundschef"
        services.offer_agreement(db_session, actor=actor, application_id=granted.id)

        agreement_page = client.get(url)
        assert agreement_page.heading == "Överenskommelse om Vägen vidare"
        assert "Väntar på underskrift" in agreement_page.words
        application_page = client.get(f"/ansokningar/{granted.id}")
        assert "Läs överenskommelsen" in application_page.words
        assert url in application_page.tree.xpath("//a/@href")
        status = application_page.tree.xpath("//*[@class='workspace-line']/*[@class='tag tag-done']/span/text()")
        assert status == ["Beviljad"]
        assert "Beviljat belopp 600 000 kr" in application_page.words
        assert "Läs beslutet" not in application_page.words
        letters.send_letter(db_session, actor=actor, application_id=granted.id)
        assert "Läs beslutet" in client.get(f"/ansokningar/{granted.id}").words
        assert "Se till att överenskommelsen om Vägen vidare undertecknas" in client.get("/oversikt").words

    def test_rejection_shows_reasons_before_next_steps(
        self, client, db_session, world, applicant, fatima, clock, sign_in, outbox
    ):
        refused = board.create_decided_application(
            db_session,
            world,
            DecisionKind.REJECT,
            application=board.create_ready_application(db_session, world, applicant=fatima),
            reasons="Insatsen ryms inte i ramen.",
        )
        url = f"/ansokningar/{refused.id}"
        assert "Vad ni kan göra nu" not in client.get(url).words  # nothing has been told yet

        letters.send_letter(db_session, actor=cycle.office(world), application_id=refused.id)

        mail = outbox()[-1].body
        assert mail.index("/svara/konto/") < mail.index("ryms inte i ramen") < mail.index("Så överklagar man")
        assert mail.count("ryms inte i ramen") == 1
        response = client.get(url)
        assert response.words.index("Insatsen ryms inte i ramen.") < response.words.index("Sök igen")
        assert 'class="tag tag-rejected"' in response.text
        assert "Ingen utlysning är öppen just nu." in response.words
        assert "Läs hur man överklagar" in response.words
        assert "Sista dagen är" not in response.words
        board.post_decision(db_session, world, refused)
        response = client.get(url)
        last_day = postings.find_last_day_to_appeal(
            db_session, queries.find_decision_with_paragraph(db_session, refused.id)[1].record_id
        )
        assert f"Sista dagen är den {long_date(last_day)}." in response.words

        call = open_call(db_session, open_to_all=True, opens_on=last_day, closes_on=None)
        clock.stop(f"{last_day + timedelta(days=1)}T09:00")
        sign_in(client, applicant)
        later = client.get(url)
        assert f"Tiden gick ut den {long_date(last_day)}." in later.words
        assert f"{call.title} är öppen." in later.words


class TestToDo:
    def test_drafts_are_tasks_until_call_closes(self, app, db_session, applicant, fatima):
        call = open_call(db_session)
        create_application(db_session, applicant=fatima, call_id=call.id)
        create_application(db_session, applicant=fatima, answers={})
        others = create_application(db_session)
        add_collaborator(db_session, others, fatima, WriterPart.COMMENT)
        today = kernel_clock.today()
        with app.test_request_context():
            tasks_today = list_applicant_tasks(db_session, applicant, today)
            later = list_applicant_tasks(db_session, applicant, today + timedelta(days=90))
        assert [(task.text, task.due) for task in tasks_today] == [
            ("Skriv klart ansökan Vägen vidare", date(2017, 3, 31)),
            ("Skriv klart ansökan utan namn", None),
        ]
        assert [task.text for task in later] == ["Skriv klart ansökan utan namn"]

    def test_non_applicants_have_no_applicant_tasks(self, db_session, world):
        chair = world.actor(world.chair, Role.CHAIR)
        assert list_applicant_tasks(db_session, chair, kernel_clock.today()) == []
