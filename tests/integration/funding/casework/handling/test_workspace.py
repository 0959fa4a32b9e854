"""The page of one application: to the office, the board, the auditor."""

import pytest

from app.funding.applications.domain.states import ApplicationOutcome, ApplicationState
from app.funding.applying.services import completions
from app.funding.casework.services import intake
from app.kernel.core.actor import Role
from tests.factories.applications import full_answers
from tests.integration.funding.applications.handling import application_url

S = ApplicationState


class TestWorkspace:
    @pytest.mark.parametrize(
        ("state", "word", "next_step"),
        [
            (S.SUBMITTED, "Inkommen", "Markera som komplett"),
            (S.REGISTERED, "Registrerad", "Lämna till beredning"),
            (S.IN_PREPARATION, "Under beredning", "Lämna till beredning"),
        ],
    )
    def test_the_office_sees_where_it_is_and_the_one_next_step(self, office, make, state, word, next_step):
        page = office.get(application_url(make(state)))
        assert page.heading == "Vägen vidare"
        assert word in page.words
        assert next_step in page.words
        assert "Begär komplettering" in page.words

    @pytest.mark.parametrize("state", [s for s in S if s is not S.DRAFT])
    def test_page_renders_in_every_state(self, office, make, state):
        page = office.get(application_url(make(state)))
        for label in ("Utkast", "Beredning", "Överens\u00adkommelse", "Händelser"):
            assert label in page.words

    def test_page_shows_summary_and_answers(self, office, make):
        words = office.get(application_url(make())).words
        for expected_text in (
            "Medlefors folkhögskola",
            "Sökt belopp per år",
            "600 000 kr",
            "Skellefteå",
            "Behov och analys",
            "Fatima Hadad",
            "Version 1",
        ):
            assert expected_text in words

    def test_missing_answers_link_to_their_section(self, office, make):
        application = make(answers=full_answers(target_group={"men": None}))
        page = office.get(application_url(application))
        assert "Målgrupp: Fyll i ”Antal män”." in page.words
        assert 'href="#del-target_group"' in page.text
        assert 'id="del-target_group"' in page.text

    def test_what_is_being_completed_is_not_shown_before_it_is_sent(
        self, office, db_session, make, ask, fatima, world, change
    ):
        application = make()
        ask(application, points=[("need", "Beskriv behovet.")])
        change(application, "need", need="Halvskrivet om behovet.")
        assert "Halvskrivet" not in office.get(application_url(application)).words
        completions.submit_completion(
            db_session, actor=world.actor(fatima, Role.APPLICANT), application_id=application.id
        )
        assert "Halvskrivet" in office.get(application_url(application)).words

    def test_office_sees_submitted_attachments_until_completion_is_sent(
        self, office, applicant, make, ask, attach, answer
    ):
        application = make()
        ask(application, points=[("files", "Bifoga avtalet.")])
        sent = attach(application, b"Gammalt avtal")
        answer(application)
        ask(application, points=[("files", "Byt avtalet.")])
        sent.removed_at, unsent = sent.added_at, attach(application, b"Nytt avtal")
        old, new = (f"{application_url(application)}/bilagor/{attachment.id}" for attachment in (sent, unsent))
        page = office.get(application_url(application)).text
        assert (old in page, new in page) == (True, False)
        assert (office.get(old).status_code, office.get(new).status_code) == (200, 404)
        assert applicant.get(new).status_code == 200
        answer(application)
        assert (office.get(old).status_code, office.get(new).status_code) == (404, 200)

    def test_rule_f5_overridden_parties_check_is_not_listed_as_missing(self, office, db_session, make, office_actor):
        same_type_parties = full_answers()["parties"]["parties"][:1] * 2
        application = make(answers=full_answers(parties={"parties": same_type_parties}))
        assert "Minst två slags parter" in office.get(application_url(application)).words
        intake.override_parties(db_session, actor=office_actor, application_id=application.id, reason="Förstudie.")
        words = office.get(application_url(application)).words
        assert "Minst två slags parter" not in words
        assert "Förstudie." in words

    def test_rule_o1_what_is_not_registered_in_time_is_late(self, as_user, world, make, clock):
        application = make()
        office = as_user(world.administrator)
        assert "skulle ha registrerats" not in office.get(application_url(application)).words
        clock.stop("2017-02-17 09:00")
        words = as_user(world.administrator).get(application_url(application)).words
        assert "Ansökan skulle ha registrerats senast 2017-02-16" in words

    def test_case_and_application_link_to_each_other(self, office, make):
        application = make()
        response = office.get(application_url(application))
        (case,) = [a for a in response.tree.iter("a") if a.text == application.case.number]
        assert office.get(case.get("href")).location == f"/diarium/{application.case_id}"
        page = office.get(f"/diarium/{application.case_id}")
        assert f'href="{application_url(application)}"' in page.text
        assert "Medlefors folkhögskola" in page.words

    def test_decision_is_shown_once_attested(self, office, make):
        words = office.get(application_url(make(S.DECIDED, outcome=ApplicationOutcome.REJECTED))).words
        assert "Avslagen" in words
        assert "§ 62" in words

    def test_the_board_sees_it_from_the_agenda_on_and_only_reads(self, as_user, db_session, world, make):
        board, application = as_user(world.chair), make(S.READY_FOR_BOARD)
        assert board.get(application_url(application)).status_code == 404
        application.state = S.ON_AGENDA
        page = board.get(application_url(application))
        assert page.heading == "Vägen vidare"
        for act in ("Avskriv", "reserverat", "Det här saknas", "Begär komplettering"):
            assert act not in page.words

    def test_the_auditor_reads_what_has_been_sent(self, as_user, world, make):
        auditor = as_user(world.auditor)
        assert auditor.get(application_url(make())).heading == "Vägen vidare"
        assert auditor.get(application_url(make(S.DRAFT))).status_code == 404

    def test_a_draft_is_its_writers_own_except_on_paper(self, office, make):
        assert office.get(application_url(make(S.DRAFT))).status_code == 404
        page = office.get(application_url(make(S.DRAFT, on_paper=True)))
        assert page.heading == "Vägen vidare"

    def test_query_count_does_not_grow_with_completion_requests(
        self, office, db_session, make, ask, counting, office_actor
    ):
        application = make()
        office.get(application_url(application))
        with counting() as alone:
            office.get(application_url(application))
        for _ in range(3):
            request = ask(application)
            completions.withdraw_request(
                db_session, actor=office_actor, application_id=application.id, number=request.number
            )
        ask(application)
        with counting() as more:
            office.get(application_url(application))
        assert len(more) <= len(alone) + 1  # the points of the requests


class TestActs:
    def test_the_office_registers_it(self, office, db_session, make):
        application = make()
        page = office.get(application_url(application))
        office.post(
            f"{application_url(application)}/registrera", data=page.form(f"{application_url(application)}/registrera")
        )
        assert "Ansökan är registrerad." in office.get(application_url(application)).words

    def test_a_refusal_is_said_on_the_page(self, office, make, ask):
        application = make()
        ask(application)
        office.post(f"{application_url(application)}/registrera")
        assert "väntar på svar" in office.get(application_url(application)).words

    def test_the_office_dismisses_with_a_reason(self, office, make, outbox):
        application = make()
        url = f"{application_url(application)}/avskriv"
        page = office.post(url, data=office.get(url).form())
        assert page.status_code == 422
        assert "Skriv varför ansökan avskrivs." in page.words
        response = office.post(url, data=page.form() | {"reason": "Dubblett."})
        assert response.status_code == 303
        words = office.get(application_url(application)).words
        assert "Avskriven" in words
        assert "avskrev ansökan: Dubblett." in words
        assert len(outbox()) == 1

    def test_a_second_dismissal_is_refused_on_the_page(self, office, make):
        address = f"{application_url(make(S.DISMISSED))}/avskriv"
        page = office.post(address, data={"reason": "Dubblett."})
        assert page.status_code == 422
        assert "Det går inte med nuvarande status" in page.words

    def test_the_office_counts_it_as_reserved(self, office, db_session, make):
        application = make()
        for answer, message in (("ja", "räknas som reserverat"), ("nej", "räknas inte längre")):
            office.post(f"{application_url(application)}/reservera", data={"reserverad": answer})
            assert message in office.get(application_url(application)).words
        settled = make(S.CLOSED)
        office.post(f"{application_url(settled)}/reservera", data={"reserverad": "ja"})
        assert "redan avgjord" in office.get(application_url(settled)).words

    def test_rule_f5_the_office_lets_a_draft_through_and_sees_only_its_name(self, office, db_session, make):
        draft = make(S.DRAFT)
        url = f"{application_url(draft)}/parter"
        page = office.get(url)
        assert "Vägen vidare" in page.words
        assert "600 000" not in page.words
        assert office.post(url, data=page.form()).status_code == 422
        response = office.post(url, data=page.form() | {"reason": "Förstudie."})
        assert response.headers["Location"].endswith("/parter")
        assert "redan medgivet" in office.get(url).words

    def test_rule_f5_the_applicant_learns_where_to_turn(self, office, applicant, make):
        same_type_parties = full_answers()["parties"]["parties"][:1] * 2
        draft = make(S.DRAFT, answers=full_answers(parties={"parties": same_type_parties}))
        check = f"{application_url(draft)}/kontroll"
        assert f"{application_url(draft)}/parter" in applicant.get(check).words
        office.post(f"{application_url(draft)}/parter", data={"reason": "Förstudie."})
        words = applicant.get(check).words
        assert "Uppfylls inte partskravet" not in words
        assert "Ansökan är komplett" in words

    def test_rule_f5_paper_draft_check_links_to_parties_override(self, office, make):
        same_type_parties = full_answers()["parties"]["parties"][:1] * 2
        answers = full_answers(parties={"parties": same_type_parties})
        draft = make(S.DRAFT, answers=answers, on_paper=True)
        page = office.get(f"{application_url(draft)}/kontroll")
        assert f'{application_url(draft)}/parter">godta ett slags part</a>' in page.text

    def test_rule_f5_override_on_submitted_application_redirects_to_it(self, office, make):
        application = make()
        response = office.post(f"{application_url(application)}/parter", data={"reason": "Förstudie."})
        assert response.headers["Location"].endswith(application_url(application))

    @pytest.mark.parametrize("state", [S.DECIDED, S.WITHDRAWN])
    def test_rule_f5_override_is_unavailable_once_settled(self, office, make, state):
        assert office.get(f"{application_url(make(state))}/parter").status_code == 404
