"""The pages of a request for completion, and of what the answer changed."""

from __future__ import annotations

import pytest

from app.funding.applications import queries as application_queries
from app.funding.applications.domain import ApplicationState, CompletionState
from app.funding.applications.models import Submission
from app.funding.applications.queries import find_open_completion_request
from app.funding.applying import queries
from app.funding.applying.services import completions
from app.kernel.core.actor import Role
from tests.factories.applications import create_application, full_answers
from tests.integration.funding.applications.handling import page_of

S = ApplicationState


class TestCompletion:
    def test_the_office_asks_part_by_part(self, office, db_session, make, outbox, change):
        found = make()
        change(found, men=None)
        address = f"{page_of(found)}/komplettering/ny"
        page = office.get(address)
        form = page.form()
        assert form["point_target_group"] == "Fyll i ”Antal män”."
        assert form["due_on"] == "2017-03-01"
        assert "Skicka begäran till en person" in page.words

        form |= {"point_budget": "Ange lokaler.", "message": "Ring gärna."}
        answer = office.post(address, data=form)
        assert answer.headers["Location"].endswith(f"{page_of(found)}/komplettering/1")
        made = find_open_completion_request(db_session, found.id)
        assert [(p.key, p.text) for p in made.points] == [
            ("target_group", "Fyll i ”Antal män”."),
            ("budget", "Ange lokaler."),
        ]
        assert len(outbox()) == 1
        page = office.get(f"{page_of(found)}/komplettering/1")
        assert page.heading == "Begäran om komplettering"
        assert "Återkalla begäran" in page.words
        assert "Skicka kompletteringen" not in page.words

    @pytest.mark.parametrize(
        ("values", "said"),
        [
            ({}, "Skriv vid minst en del vad som saknas"),
            ({"point_budget": "Ange.", "due_on": ""}, "Fyll i senast vilken dag"),
            ({"point_budget": "Ange.", "due_on": "2017-02-30"}, "Datumet 2017-02-30 finns inte"),
            ({"point_budget": "Ange.", "due_on": "2017-02-15"}, "ger den sökande ingen tid"),
            ({"point_budget": "x" * 2001}, "Skriv högst 2000 tecken"),
        ],
    )
    def test_bad_input_is_refused_and_kept(self, office, make, outbox, values, said):
        address = f"{page_of(make())}/komplettering/ny"
        form = office.get(address).form() | {"message": "Ring gärna."}
        page = office.post(address, data=form | values)
        assert page.status_code == 422
        assert said in page.words
        assert page.form()["message"] == "Ring gärna."
        assert outbox() == []

    def test_a_request_that_reaches_nobody_is_not_said_to_be_sent(self, office, db_session, outbox):
        answers = full_answers(organisation={"email": None}) | {"contacts": {}}
        found = create_application(db_session, state=S.SUBMITTED, on_paper=True, answers=answers)
        address = f"{page_of(found)}/komplettering/ny"
        answer = office.post(address, data=office.get(address).form() | {"point_budget": "Mer."})
        words = office.get(answer.headers["Location"]).words
        assert outbox() == []
        assert "ingen e-post har skickats" in words
        assert "Begäran är skickad" not in words

    def test_an_open_request_is_shown_instead_of_a_second(self, office, make, ask):
        found = make()
        ask(found)
        answer = office.get(f"{page_of(found)}/komplettering/ny")
        assert answer.headers["Location"].endswith("/komplettering/1")
        words = office.get(page_of(found)).words
        assert "Väntar på komplettering" in words
        assert "Visa begäran om komplettering" in words
        assert "Kompletteringen väntas senast 2017-03-01" in words

    def test_the_document_is_what_was_sent(self, office, applicant, make, ask):
        found = make()
        ask(found)
        address = f"{page_of(found)}/komplettering/1/begaran.docx"
        assert office.get(address).data == applicant.get(address).data
        assert office.get(address).data.startswith(b"PK")
        assert office.get(f"{page_of(found)}/komplettering/2/begaran.docx").status_code == 404

    def test_the_applicant_sees_what_to_change_and_sends_it(
        self, applicant, office, db_session, make, ask, change
    ):
        found = make()
        ask(found)
        address = f"{page_of(found)}/komplettering/1"
        page = applicant.get(address)
        assert page.heading == "Komplettera ansökan"
        assert "Antalet män saknas." in page.words
        assert page.words.count("Inte ändrad ännu") == 2
        assert "Återkalla begäran" not in page.words

        assert "Ingenting är ändrat" in applicant.post(f"{address}/svara").words

        change(found, men=77)
        page = applicant.get(address)
        assert page.words.count("Inte ändrad ännu") == 1
        asked = applicant.post(f"{address}/svara", data=page.form(f"{address}/svara"))
        assert "Kansliet bad också om en ändring under Budget." in asked.words
        assert find_open_completion_request(db_session, found.id) is not None
        answer = applicant.post(f"{address}/svara", data=asked.form())
        assert answer.headers["Location"].endswith(page_of(found))
        assert find_open_completion_request(db_session, found.id) is None
        assert "kompletterade ansökan, version 2" in applicant.get(page_of(found)).words
        words = office.get(address).words
        assert "Kompletteringen kom" in words

    def test_the_applicant_writes_on_the_pages_that_were_asked_about_only(
        self, applicant, db_session, make, ask
    ):
        found = make()
        ask(found)
        address = f"{page_of(found)}/komplettering/1"
        part = f"{page_of(found)}/del/target_group"
        assert f'href="{part}"' in applicant.get(address).text
        page = applicant.get(part)
        assert "Antalet män saknas." in page.words
        assert applicant.post(part, data=page.form() | {"men": "77"}).status_code == 303
        assert "Ändrad" in applicant.get(address).words
        other = applicant.post(f"{page_of(found)}/del/need", data={"need": "Annat."})
        assert other.status_code in {403, 409, 422}
        assert (
            application_queries.get_answers(db_session, found.id)["need"] == full_answers()["need"]
        )
        applicant.post(f"{address}/svara", data={"anyway": "ja"})
        sent = queries.get_submission(db_session, found.id, 2).content["sections"]
        assert sent["target_group"]["men"] == 77

    def test_a_change_that_the_sender_has_not_seen_is_not_sent(
        self, applicant, db_session, make, ask
    ):
        found = make()
        ask(found)
        address, part = f"{page_of(found)}/komplettering/1", f"{page_of(found)}/del/target_group"
        answer = f"{address}/svara"
        applicant.post(part, data=applicant.get(part).form() | {"men": "45"})
        question = applicant.post(answer, data=applicant.get(address).form(answer))
        applicant.post(part, data=applicant.get(part).form() | {"men": "95"})

        refused = applicant.post(answer, data=question.form())

        assert refused.status_code == 422
        assert find_open_completion_request(db_session, found.id) is not None
        applicant.post(answer, data=refused.form(answer) | {"anyway": "ja"})
        sent = queries.get_submission(db_session, found.id, 2).content["sections"]
        assert sent["target_group"]["men"] == 95

    def test_saving_and_going_on_leads_through_what_was_asked_and_back(self, applicant, make, ask):
        found = make()
        ask(found)
        for key, following in (("target_group", "del/budget"), ("budget", "komplettering/1")):
            part = f"{page_of(found)}/del/{key}"
            answer = applicant.post(part, data=applicant.get(part).form(part) | {"do": "next"})
            assert answer.headers["Location"].endswith(f"{page_of(found)}/{following}")

    def test_the_applicant_is_told_that_something_is_asked_for(self, applicant, make, ask):
        found = make()
        assert "Behöver kompletteras" not in applicant.get("/ansokningar").words
        ask(found)
        assert "Behöver kompletteras" in applicant.get("/ansokningar").words
        assert "Lägg till eller ta bort bilagor" not in applicant.get(page_of(found)).words

    def test_what_must_be_there_is_listed(self, applicant, db_session, make, ask, change):
        found = make()
        ask(found)
        change(found, men=None)
        page = applicant.get(f"{page_of(found)}/komplettering/1")
        assert "Det här saknas innan ni kan skicka" in page.words
        assert "Fyll i ”Antal män”." in page.words

    def test_the_difference_is_shown_and_read(
        self, office, applicant, db_session, make, ask, fatima, world, change
    ):
        found = make()
        ask(found)
        change(found, men=77)
        completions.submit_completion(
            db_session, actor=world.actor(fatima, Role.APPLICANT), application_id=found.id
        )
        assert "Granska kompletteringen" in office.get(page_of(found)).words
        address = f"{page_of(found)}/skillnad/2"
        page = office.get(address)
        assert page.heading == "Skillnad mellan version 1 och 2"
        assert "<ins>77</ins>" in page.text
        assert "Antal män" in page.words
        assert "Antal kvinnor" not in page.words
        assert "Markera som granskad" not in applicant.get(address).words

        office.post(f"{page_of(found)}/komplettering/1/granskad")
        assert "Granska kompletteringen" not in office.get(page_of(found)).words
        assert "Visa ändringarna" in office.get(page_of(found)).words

    def test_a_difference_of_files_alone_says_so(self, office, db_session, make):
        found = make()
        first = queries.get_submission(db_session, found.id, 1)
        db_session.add(
            Submission(
                application_id=found.id,
                number=2,
                form_version=1,
                content={
                    **first.content,
                    "files": [{"title": "Intyg", "sha256": "a" * 64, "filename": "i.pdf"}],
                },
                sha256="b" * 64,
                submitted_at=first.submitted_at,
                submitted_by="Fatima Hadad",
                file_version_id=first.file_version_id,
            )
        )
        db_session.flush()
        words = office.get(f"{page_of(found)}/skillnad/2").words
        assert "Intyg" in words
        assert "Ny" in words

    @pytest.mark.parametrize("number", [1, 2, 7])
    def test_a_difference_needs_two_submissions(self, office, make, number):
        assert office.get(f"{page_of(make())}/skillnad/{number}").status_code == 404

    def test_the_office_takes_it_back(self, office, make, ask):
        found = make()
        made = ask(found)
        address = f"{page_of(found)}/komplettering/1"
        page = office.get(f"{address}/ta-tillbaka")
        assert page.heading == "Återkalla begäran om komplettering"
        for said in ("återkallad", "väntar inte på svar längre"):
            office.post(f"{address}/ta-tillbaka", data=page.form())
            assert said in office.get(page_of(found)).words
        assert made.state is CompletionState.WITHDRAWN
        assert "Ingenting behöver kompletteras" in office.get(address).words

    def test_a_late_one_is_red_for_both(self, as_user, world, fatima, make, ask, clock):
        found = make()
        ask(found)
        clock.stop("2017-03-02 09:00")
        late = "Svaret skulle ha kommit senast"
        assert late in as_user(fatima).get(f"{page_of(found)}/komplettering/1").words
        words = as_user(world.administrator).get(page_of(found)).words
        assert "Kompletteringen skulle ha kommit senast 2017-03-01" in words
