"""The pages of a request for completion, and of what the answer changed."""

import pytest

from app.funding.applications import queries as application_queries
from app.funding.applications.domain.states import ApplicationState, CompletionState
from app.funding.applications.models import Submission
from app.funding.applications.queries import find_open_completion_request
from app.funding.applying import queries
from app.funding.applying.services import completions
from app.kernel.core.actor import Role
from tests.factories.applications import create_application, full_answers
from tests.integration.funding.applications.handling import application_url

S = ApplicationState


class TestCompletion:
    def test_the_office_asks_part_by_part(self, office, db_session, make, outbox, change):
        application = make()
        change(application, men=None)
        url = f"{application_url(application)}/komplettering/ny"
        page = office.get(url)
        form = page.form()
        assert form["point_target_group"] == "Fyll i ”Antal män”."
        assert form["due_on"] == "2017-03-01"
        assert "Skicka begäran till en person" in page.words

        form |= {"point_budget": "Ange lokaler.", "message": "Ring gärna."}
        response = office.post(url, data=form)
        assert response.headers["Location"].endswith(f"{application_url(application)}/komplettering/1")
        request = find_open_completion_request(db_session, application.id)
        assert [(point.key, point.text) for point in request.points] == [
            ("target_group", "Fyll i ”Antal män”."),
            ("budget", "Ange lokaler."),
        ]
        assert len(outbox()) == 1
        page = office.get(f"{application_url(application)}/komplettering/1")
        assert page.heading == "Begäran om komplettering"
        assert "Återkalla begäran" in page.words
        assert "Skicka kompletteringen" not in page.words

    @pytest.mark.parametrize(
        ("values", "error"),
        [
            ({}, "Skriv vid minst en del vad som saknas"),
            ({"point_budget": "Ange.", "due_on": ""}, "Fyll i senast vilken dag"),
            ({"point_budget": "Ange.", "due_on": "2017-02-30"}, "Datumet 2017-02-30 finns inte"),
            ({"point_budget": "Ange.", "due_on": "2017-02-15"}, "ger den sökande ingen tid"),
            ({"point_budget": "x" * 2001}, "Skriv högst 2000 tecken"),
        ],
    )
    def test_bad_input_is_refused_and_kept(self, office, make, outbox, values, error):
        url = f"{application_url(make())}/komplettering/ny"
        form = office.get(url).form() | {"message": "Ring gärna."}
        page = office.post(url, data=form | values)
        assert page.status_code == 422
        assert error in page.words
        assert page.form()["message"] == "Ring gärna."
        assert outbox() == []

    def test_a_request_that_reaches_nobody_is_not_said_to_be_sent(self, office, db_session, outbox):
        answers = full_answers(organisation={"email": None}) | {"contacts": {}}
        application = create_application(db_session, state=S.SUBMITTED, on_paper=True, answers=answers)
        url = f"{application_url(application)}/komplettering/ny"
        response = office.post(url, data=office.get(url).form() | {"point_budget": "Mer."})
        words = office.get(response.headers["Location"]).words
        assert outbox() == []
        assert "ingen e-post har skickats" in words
        assert "Begäran är skickad" not in words

    def test_an_open_request_is_shown_instead_of_a_second(self, office, make, ask):
        application = make()
        ask(application)
        response = office.get(f"{application_url(application)}/komplettering/ny")
        assert response.headers["Location"].endswith("/komplettering/1")
        words = office.get(application_url(application)).words
        assert "Väntar på komplettering" in words
        assert "Visa begäran om komplettering" in words
        assert "Kompletteringen väntas senast 2017-03-01" in words

    def test_the_document_is_what_was_sent(self, office, applicant, make, ask):
        application = make()
        ask(application)
        url = f"{application_url(application)}/komplettering/1/begaran.docx"
        assert office.get(url).data == applicant.get(url).data
        assert office.get(url).data.startswith(b"PK")
        assert office.get(f"{application_url(application)}/komplettering/2/begaran.docx").status_code == 404

    def test_the_applicant_sees_what_to_change_and_sends_it(self, applicant, office, db_session, make, ask, change):
        application = make()
        ask(application)
        url = f"{application_url(application)}/komplettering/1"
        page = applicant.get(url)
        assert page.heading == "Komplettera ansökan"
        assert "Antalet män saknas." in page.words
        assert page.words.count("Inte ändrad ännu") == 2
        assert "Återkalla begäran" not in page.words

        assert "Ingenting är ändrat" in applicant.post(f"{url}/svara").words

        change(application, men=77)
        page = applicant.get(url)
        assert page.words.count("Inte ändrad ännu") == 1
        confirmation = applicant.post(f"{url}/svara", data=page.form(f"{url}/svara"))
        assert "Kansliet bad också om en ändring under Budget." in confirmation.words
        assert find_open_completion_request(db_session, application.id) is not None
        response = applicant.post(f"{url}/svara", data=confirmation.form())
        assert response.headers["Location"].endswith(application_url(application))
        assert find_open_completion_request(db_session, application.id) is None
        assert "kompletterade ansökan, version 2" in applicant.get(application_url(application)).words
        words = office.get(url).words
        assert "Kompletteringen kom" in words

    def test_the_applicant_writes_on_the_pages_that_were_asked_about_only(self, applicant, db_session, make, ask):
        application = make()
        ask(application)
        url = f"{application_url(application)}/komplettering/1"
        section_url = f"{application_url(application)}/del/target_group"
        assert f'href="{section_url}"' in applicant.get(url).text
        page = applicant.get(section_url)
        assert "Antalet män saknas." in page.words
        assert applicant.post(section_url, data=page.form() | {"men": "77"}).status_code == 303
        assert "Ändrad" in applicant.get(url).words
        other = applicant.post(f"{application_url(application)}/del/need", data={"need": "Annat."})
        assert other.status_code in {403, 409, 422}
        assert application_queries.get_answers(db_session, application.id)["need"] == full_answers()["need"]
        applicant.post(f"{url}/svara", data={"anyway": "ja"})
        sent = queries.get_submission(db_session, application.id, 2).content["sections"]
        assert sent["target_group"]["men"] == 77

    def test_a_change_that_the_sender_has_not_seen_is_not_sent(self, applicant, db_session, make, ask):
        application = make()
        ask(application)
        url, section_url = (
            f"{application_url(application)}/komplettering/1",
            f"{application_url(application)}/del/target_group",
        )
        answer_url = f"{url}/svara"
        applicant.post(section_url, data=applicant.get(section_url).form() | {"men": "45"})
        question = applicant.post(answer_url, data=applicant.get(url).form(answer_url))
        applicant.post(section_url, data=applicant.get(section_url).form() | {"men": "95"})

        refused = applicant.post(answer_url, data=question.form())

        assert refused.status_code == 422
        assert find_open_completion_request(db_session, application.id) is not None
        applicant.post(answer_url, data=refused.form(answer_url) | {"anyway": "ja"})
        sent = queries.get_submission(db_session, application.id, 2).content["sections"]
        assert sent["target_group"]["men"] == 95

    def test_save_and_continue_visits_requested_sections_then_returns(self, applicant, make, ask):
        application = make()
        ask(application)
        for key, following in (("target_group", "del/budget"), ("budget", "komplettering/1")):
            section_url = f"{application_url(application)}/del/{key}"
            response = applicant.post(section_url, data=applicant.get(section_url).form(section_url) | {"do": "next"})
            assert response.headers["Location"].endswith(f"{application_url(application)}/{following}")

    def test_applicants_list_shows_that_completion_is_needed(self, applicant, make, ask):
        application = make()
        assert "Behöver kompletteras" not in applicant.get("/ansokningar").words
        ask(application)
        assert "Behöver kompletteras" in applicant.get("/ansokningar").words
        assert "Lägg till eller ta bort bilagor" not in applicant.get(application_url(application)).words

    def test_missing_required_answers_are_listed(self, applicant, db_session, make, ask, change):
        application = make()
        ask(application)
        change(application, men=None)
        page = applicant.get(f"{application_url(application)}/komplettering/1")
        assert "Det här saknas innan ni kan skicka" in page.words
        assert "Fyll i ”Antal män”." in page.words

    def test_diff_between_submissions_is_shown_and_marked_reviewed(
        self, office, applicant, db_session, make, ask, fatima, world, change
    ):
        application = make()
        ask(application)
        change(application, men=77)
        completions.submit_completion(
            db_session, actor=world.actor(fatima, Role.APPLICANT), application_id=application.id
        )
        assert "Granska kompletteringen" in office.get(application_url(application)).words
        url = f"{application_url(application)}/skillnad/2"
        page = office.get(url)
        assert page.heading == "Skillnad mellan version 1 och 2"
        assert "<ins>77</ins>" in page.text
        assert "Antal män" in page.words
        assert "Antal kvinnor" not in page.words
        assert "Markera som granskad" not in applicant.get(url).words

        office.post(f"{application_url(application)}/komplettering/1/granskad")
        assert "Granska kompletteringen" not in office.get(application_url(application)).words
        assert "Visa ändringarna" in office.get(application_url(application)).words

    def test_diff_shows_added_file_when_answers_are_unchanged(self, office, db_session, make):
        application = make()
        first = queries.get_submission(db_session, application.id, 1)
        db_session.add(
            Submission(
                application_id=application.id,
                number=2,
                form_version=1,
                content={**first.content, "files": [{"title": "Intyg", "sha256": "a" * 64, "filename": "i.pdf"}]},
                sha256="b" * 64,
                submitted_at=first.submitted_at,
                submitted_by="Fatima Hadad",
                file_version_id=first.file_version_id,
            )
        )
        db_session.flush()
        words = office.get(f"{application_url(application)}/skillnad/2").words
        assert "Intyg" in words
        assert "Ny" in words

    @pytest.mark.parametrize("number", [1, 2, 7])
    def test_a_difference_needs_two_submissions(self, office, make, number):
        assert office.get(f"{application_url(make())}/skillnad/{number}").status_code == 404

    def test_office_withdraws_request(self, office, make, ask):
        application = make()
        request = ask(application)
        url = f"{application_url(application)}/komplettering/1"
        page = office.get(f"{url}/ta-tillbaka")
        assert page.heading == "Återkalla begäran om komplettering"
        for message in ("återkallad", "väntar inte på svar längre"):
            office.post(f"{url}/ta-tillbaka", data=page.form())
            assert message in office.get(application_url(application)).words
        assert request.state is CompletionState.WITHDRAWN
        assert "Ingenting behöver kompletteras" in office.get(url).words

    def test_overdue_request_is_flagged_for_applicant_and_office(self, as_user, world, fatima, make, ask, clock):
        application = make()
        ask(application)
        clock.stop("2017-03-02 09:00")
        late = "Svaret skulle ha kommit senast"
        assert late in as_user(fatima).get(f"{application_url(application)}/komplettering/1").words
        words = as_user(world.administrator).get(application_url(application)).words
        assert "Kompletteringen skulle ha kommit senast 2017-03-01" in words


def test_an_application_is_not_called_complete_while_a_completion_is_awaited(office, applicant, make, ask):
    application = make()
    ask(application)

    check = applicant.get(f"/ansokningar/{application.id}/kontroll").words
    assert "Kompletteringen är inte skickad" in check
    for words in (check, office.get(f"/ansokningar/{application.id}").words):
        assert "är komplett" not in words
        assert "Inget saknas" not in words
