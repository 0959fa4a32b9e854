"""What the applicant sees after the board: decision letter, agreement and next steps."""

from __future__ import annotations

from datetime import date, timedelta

import pytest

from app.decisions.notice_board import services as notice_board
from app.funding.agreements import services
from app.funding.applications.domain import DecisionKind, WriterPart
from app.funding.casework.routes.tasks import list_applicant_tasks
from app.funding.rulings import queries
from app.funding.rulings.services import letters
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Role
from app.kernel.http.ui import long_date
from tests.factories import board, cycle
from tests.factories.applications import create_application
from tests.factories.people import create_world
from tests.integration.funding.applying.applicant_acts import add_part, open_call


@pytest.fixture
def world(db_session, clock):
    return create_world(db_session)


class TestTheDecision:
    @pytest.fixture
    def granted(self, db_session, world, fatima):
        return board.decided(
            db_session, world, application=board.ready(db_session, world, applicant=fatima)
        )

    def test_rule_dec_the_letter_is_read_when_it_has_been_sent(
        self, client, db_session, world, granted
    ):
        page = f"/ansokningar/{granted.id}"
        assert client.get(f"{page}/besked").status_code == 404
        assert "Beslutet skickas till er med e-post." in client.get(page).words

        letters.send_letter(db_session, actor=cycle.office(world), application_id=granted.id)

        assert "Läs beslutet" in client.get(page).words
        letter = client.get(f"{page}/besked")
        assert letter.heading == "Beslutet om ansökan"
        assert "600 000 kr" in letter.words

    def test_the_agreement_is_read_when_it_has_been_offered(
        self, client, db_session, world, granted
    ):
        page = f"/ansokningar/{granted.id}/overenskommelse/las"
        actor = cycle.office(world)
        row = services.begin_agreement(db_session, actor=actor, application_id=granted.id)
        assert client.get(page).status_code == 404

        row.our_signatory = "Maj Lindell, förbundschef"
        services.offer_agreement(db_session, actor=actor, application_id=granted.id)

        shown = client.get(page)
        assert shown.heading == "Överenskommelse om Vägen vidare"
        assert "Väntar på underskrift" in shown.words
        own = client.get(f"/ansokningar/{granted.id}")
        assert "Läs överenskommelsen" in own.words
        assert 'class="tag tag-warning"' in own.text
        assert "Beviljat belopp 600 000 kr" in own.words
        assert "Läs beslutet" not in own.words
        letters.send_letter(db_session, actor=actor, application_id=granted.id)
        assert "Läs beslutet" in client.get(f"/ansokningar/{granted.id}").words
        assert (
            "Se till att överenskommelsen om Vägen vidare undertecknas"
            in client.get("/oversikt").words
        )

    def test_a_no_says_why_first_and_then_what_one_can_do(
        self, client, db_session, world, applicant, fatima, clock, sign_in, outbox
    ):
        refused = board.decided(
            db_session,
            world,
            DecisionKind.REJECT,
            application=board.ready(db_session, world, applicant=fatima),
            reasons="Insatsen ryms inte i ramen.",
        )
        page = f"/ansokningar/{refused.id}"
        assert "Vad ni kan göra nu" not in client.get(page).words  # nothing has been told yet

        letters.send_letter(db_session, actor=cycle.office(world), application_id=refused.id)

        mail = outbox()[-1].body
        assert mail.index(page) < mail.index("ryms inte i ramen") < mail.index("Så överklagar man")
        assert mail.count("ryms inte i ramen") == 1
        shown = client.get(page)
        assert shown.words.index("Insatsen ryms inte i ramen.") < shown.words.index("Sök igen")
        assert 'class="tag tag-rejected"' in shown.text
        assert "Ingen utlysning är öppen just nu." in shown.words
        assert "Läs hur man överklagar" in shown.words
        assert "Sista dagen är" not in shown.words
        board.announced(db_session, world, refused)
        shown = client.get(page)
        last_day = notice_board.find_last_day_to_appeal(
            db_session, queries.find_decision_with_paragraph(db_session, refused.id)[1].record_id
        )
        assert f"Sista dagen är den {long_date(last_day)}." in shown.words

        call = open_call(db_session, open_to_all=True, opens_on=last_day, closes_on=None)
        clock.stop(f"{last_day + timedelta(days=1)}T09:00")
        sign_in(client, applicant)
        later = client.get(page)
        assert f"Tiden gick ut den {long_date(last_day)}." in later.words
        assert f"{call.title} är öppen." in later.words


class TestToDo:
    def test_drafts_wait_until_their_last_day(self, app, db_session, applicant, fatima):
        call = open_call(db_session)
        create_application(db_session, applicant=fatima, call_id=call.id)
        create_application(db_session, applicant=fatima, answers={})
        others = create_application(db_session)
        add_part(db_session, others, fatima, WriterPart.COMMENT)
        today = kernel_clock.today()
        with app.test_request_context():
            found = list_applicant_tasks(db_session, applicant, today)
            later = list_applicant_tasks(db_session, applicant, today + timedelta(days=90))
        assert [(one.text, one.due) for one in found] == [
            ("Skriv klart ansökan Vägen vidare", date(2017, 3, 31)),
            ("Skriv klart ansökan utan namn", None),
        ]
        assert [one.text for one in later] == ["Skriv klart ansökan utan namn"]

    def test_others_have_nothing_of_the_kind(self, db_session, world):
        chair = world.actor(world.chair, Role.CHAIR)
        assert list_applicant_tasks(db_session, chair, kernel_clock.today()) == []
