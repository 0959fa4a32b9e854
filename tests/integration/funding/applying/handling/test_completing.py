"""Requesting completion, withdrawing the request, and answering it."""

import pytest
from sqlalchemy import select

from app.association.accounts.models import EntryLink
from app.association.register import queries as register
from app.association.register.domain.records import RecordDirection
from app.association.reminders.queries import lock_arrivals
from app.documents.files import services as files
from app.funding.applications import queries
from app.funding.applications.domain.states import ApplicationState, CompletionState
from app.funding.applications.queries import find_open_completion_request, list_attachments
from app.funding.applying import queries as applying_queries
from app.funding.applying.services import completions
from app.funding.casework.queries.tasks import list_waiting_applications
from app.funding.casework.queries.workspace import list_events
from app.funding.casework.services import intake
from app.kernel.core import clock as kernel_clock
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log
from tests.factories.applications import create_application, full_answers
from tests.integration.funding.applications.handling import POINTS, error_code

S = ApplicationState


class TestRequest:
    def test_rule_o2_request_is_written_registered_and_emailed_with_document(self, db_session, make, ask, outbox):
        application = make()
        request = ask(application, message="Ring gärna.")

        assert (request.number, request.before_number, request.state) == (1, 1, CompletionState.OPEN)
        assert [(point.key, point.text) for point in request.points] == POINTS
        record = register.list_records(db_session, application.case_id)[-1]
        assert record.direction is RecordDirection.OUT
        assert record.content == "Begäran om komplettering, svar senast 2017-03-01"
        assert [file.id for file in record.files] == [request.file_version_id]
        (mail,) = outbox()
        assert mail.recipient == "fatima@medlefors.example"
        assert mail.attachments[0]["sha256"] == request.file_version.sha256
        assert "Målgrupp\nAntalet män saknas." in mail.body
        link = db_session.scalars(select(EntryLink)).one()  # she has not chosen a password
        assert (link.target, "/svara/konto/" in mail.body) == (f"/ansokningar/{application.id}/komplettering/1", True)
        assert files.read_content(request.file_version).startswith(b"PK")

    def test_request_document_has_intro_points_case_number_and_handler(self, db_session, make, ask):
        application = make()
        context = ask(application).file_version.data
        assert context["inledning"] == (
            "För att kunna bereda ansökan behöver vi att ni kompletterar följande senast den 1 mars 2017."
        )
        assert [point["del"] for point in context["punkter"]] == ["Målgrupp", "Budget"]
        assert context["dnr"] == application.case.number
        assert context["handlaggare"] == "Inga Stolt"

    def test_only_the_pages_asked_about_are_open(self, db_session, make, ask):
        application = make()
        ask(application)
        access = queries.load_access(db_session, application)
        assert access.completion_open
        assert access.pages_to_complete == {"target_group", "budget"}
        assert [key for key in ("budget", "goals") if access.can_edit_page(key)] == ["budget"]

    def test_only_one_request_can_be_open(self, make, ask):
        application = make()
        ask(application)
        with pytest.raises(DomainError) as refusal:
            ask(application)
        assert error_code(refusal) == "completion.already_open"

    def test_completion_cannot_be_requested_for_draft(self, make, ask):
        with pytest.raises(DomainError) as refusal:
            ask(make(S.DRAFT))
        assert error_code(refusal) == "completion.not_now"

    def test_paper_applicant_is_emailed_at_contact_address(self, db_session, ask, outbox):
        application = create_application(db_session, state=S.SUBMITTED, on_paper=True)
        ask(application)
        assert [mail.recipient for mail in outbox()] == ["fatima@medlefors.example"]
        assert "Svara på det här meddelandet med er komplettering." in outbox()[0].body

    def test_paper_application_without_contact_is_emailed_to_organisation(self, db_session, ask, outbox):
        answers = full_answers(organisation={"email": "info@skolan.example"}) | {"contacts": {}}
        ask(create_application(db_session, state=S.SUBMITTED, on_paper=True, answers=answers))
        assert [mail.recipient for mail in outbox()] == ["info@skolan.example"]


class TestWithdrawRequest:
    def test_withdrawal_notifies_applicant_and_closes_sections(self, db_session, make, ask, office_actor, outbox):
        application = make()
        request = ask(application)
        completions.withdraw_request(
            db_session, actor=office_actor, application_id=application.id, number=request.number
        )
        assert request.state is CompletionState.WITHDRAWN
        assert not queries.load_access(db_session, application).completion_open
        assert outbox()[-1].heading == "Ni behöver inte komplettera ansökan Vägen vidare"
        assert ask(application).number == 2

    def test_request_cannot_be_withdrawn_twice(self, db_session, make, ask, office_actor):
        application = make()
        ask(application)
        kwargs = {"actor": office_actor, "application_id": application.id, "number": 1}
        completions.withdraw_request(db_session, **kwargs)
        with pytest.raises(DomainError) as refusal:
            completions.withdraw_request(db_session, **kwargs)
        assert error_code(refusal) == "transition.not_allowed"

    def test_unsent_changes_are_reverted_and_logged(self, db_session, make, ask, office_actor, applicant_actor, change):
        application = make()
        before = queries.get_answers(db_session, application.id)
        ask(application)
        change(application, men=77)
        completions.withdraw_request(db_session, actor=office_actor, application_id=application.id, number=1)
        assert queries.get_answers(db_session, application.id) == before
        (log_entry,) = [entry for entry in audit_log.list_entries(db_session, application) if entry.details]
        assert log_entry.details["replaced"] == [["Målgrupp, Antal män", "77"]]

    def test_withdrawal_restores_submitted_attachments(
        self, db_session, make, ask, office_actor, applicant_actor, attach, change
    ):
        application = make()
        ask(application, points=[("files", "Bifoga intyget.")])
        attach(application, b"Intyg")
        change(application, men=39)
        completions.submit_completion(db_session, actor=applicant_actor, application_id=application.id)
        (sent,) = list_attachments(db_session, application.id)

        ask(application, points=[("files", "Bifoga planen.")])
        sent.removed_at = kernel_clock.now()
        added = attach(application, b"Plan")
        completions.withdraw_request(db_session, actor=office_actor, application_id=application.id, number=2)
        assert list(list_attachments(db_session, application.id)) == [sent]
        assert added.removed_at is not None

    def test_unknown_request_number_is_not_found(self, db_session, make, ask, office_actor):
        application = make()
        ask(application)
        with pytest.raises(NotFound):
            completions.withdraw_request(db_session, actor=office_actor, application_id=application.id, number=2)


class TestAnswer:
    def test_the_earlier_version_stays_beside_the_new_one(self, db_session, make, ask, applicant_actor, outbox, change):
        application = make()
        request = ask(application)
        before = applying_queries.get_submission(db_session, application.id, 1).content["sections"]["target_group"]
        change(application, men=77)
        completions.submit_completion(db_session, actor=applicant_actor, application_id=application.id)

        assert (request.state, request.answer_number) == (CompletionState.ANSWERED, 2)
        first = applying_queries.get_submission(db_session, application.id, 1).content["sections"]["target_group"]
        second = applying_queries.get_submission(db_session, application.id, 2).content["sections"]["target_group"]
        assert first == before
        assert second == {**before, "men": 77}
        record = register.list_records(db_session, application.case_id)[-1]
        assert record.direction is RecordDirection.IN
        assert record.content == "Komplettering av ansökan, version 2"
        assert outbox()[-1].heading == "Kvitto: komplettering av ansökan Vägen vidare"

    def test_answer_is_refused_while_required_fields_are_missing(self, db_session, make, ask, applicant_actor, change):
        application = make()
        ask(application)
        change(application, men=None, women=None)
        with pytest.raises(DomainError) as refusal:
            completions.submit_completion(db_session, actor=applicant_actor, application_id=application.id)
        assert error_code(refusal) == "completion.still_missing"
        assert find_open_completion_request(db_session, application.id) is not None

    def test_answer_without_changes_is_refused(self, db_session, make, ask, applicant_actor):
        application = make()
        ask(application)
        with pytest.raises(DomainError) as refusal:
            completions.submit_completion(db_session, actor=applicant_actor, application_id=application.id)
        assert error_code(refusal) == "completion.nothing_changed"

    def test_rule_f5_overridden_parties_check_does_not_block_answer(
        self, db_session, make, ask, applicant_actor, office_actor, change
    ):
        application = make()
        intake.override_parties(db_session, actor=office_actor, application_id=application.id, reason="Förstudie.")
        ask(application, points=[("parties", "Skriv vad kommunen bidrar med.")])
        rows = full_answers()["parties"]["parties"][:1] * 2
        change(application, "parties", parties=rows)
        completions.submit_completion(db_session, actor=applicant_actor, application_id=application.id)
        assert find_open_completion_request(db_session, application.id) is None

    def test_without_a_request_there_is_nothing_to_answer(self, db_session, make, applicant_actor):
        with pytest.raises(DomainError) as refusal:
            completions.submit_completion(db_session, actor=applicant_actor, application_id=make().id)
        assert error_code(refusal) == "completion.none_open"

    def test_marking_answer_read_twice_logs_once(self, db_session, make, ask, applicant_actor, office_actor, change):
        application = make()
        ask(application)
        with pytest.raises(DomainError) as refusal:
            completions.mark_read(db_session, actor=office_actor, application_id=application.id, number=1)
        assert error_code(refusal) == "completion.not_answered"

        change(application, men=77)
        completions.submit_completion(db_session, actor=applicant_actor, application_id=application.id)
        assert [row.answer_number for row in list_waiting_applications(db_session)] == [2]
        for _ in range(2):
            request = completions.mark_read(db_session, actor=office_actor, application_id=application.id, number=1)
        assert request.read_at is not None
        assert [row.text for row in lock_arrivals(db_session) if "skillnad" in row.place] == []
        assert [row.number for row in list_waiting_applications(db_session)] == [None]
        messages = [event.sentence for event in list_events(db_session, application.id)]
        assert messages.count("granskade kompletteringen") == 1

    def test_a_new_file_is_an_answer(self, db_session, make, ask, applicant_actor, attach):
        application = make()
        request = ask(application, points=[("files", "Bifoga intyget.")])
        attach(application, b"Intyg")
        completions.submit_completion(db_session, actor=applicant_actor, application_id=application.id)
        assert request.state is CompletionState.ANSWERED
        assert applying_queries.get_submission(db_session, application.id, 2).content["files"][0]["title"] == "Intyg"

    def test_applied_amount_changes_only_when_answer_is_sent(self, db_session, make, ask, applicant_actor, change):
        application = make()
        ask(application, points=[("budget", "Sök mindre.")])
        budget = full_answers()["budget"]
        change(application, "budget", applied={**budget["applied"], "2017": 100_000_00})
        before = application.applied_ore
        assert before == 600_000_00
        lowered = before - budget["applied"]["2017"] + 100_000_00
        financing = [
            *budget["financing"],
            {"financier": "Medlefors folkhögskola", "form": "own", "ore": before - lowered},
        ]
        change(application, "budget", financing=financing)
        completions.submit_completion(db_session, actor=applicant_actor, application_id=application.id)
        assert application.applied_ore == lowered


def test_an_answer_cannot_move_the_period_away_from_the_budget(db_session, make, ask, change, answer):
    application = make()
    request = ask(application, points=[("initiative", "Se över tiden.")])
    change(application, "initiative", starts_on="2021-01-01", ends_on="2021-12-31")

    problems = completions.list_remaining_problems(db_session, application, request)

    assert {problem.code for problem in problems} == {"budget.year_outside"}
    assert "Ändra tillbaka" in problems[0].text
    with pytest.raises(DomainError, match="still_missing"):
        answer(application)
