"""Submitting and freezing an application, and registering one that came on paper."""

from dataclasses import replace
from datetime import date

import pytest
from sqlalchemy import select, text
from sqlalchemy.exc import IntegrityError

from app.association.register import queries as register
from app.association.reminders.services import arrivals
from app.documents.files import services as files
from app.funding.applications import queries
from app.funding.applications.domain.call_form import FormPreset, serialize_form
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Application, Call
from app.funding.applications.services import Colleague
from app.funding.applying.domain.checks import hash_submission
from app.funding.applying.services import submissions
from app.funding.applying.services.drafts import add_file
from app.funding.applying.services.invitations import invite
from app.funding.applying.services.submissions import render_draft_document
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.database import audit_log
from tests.factories.applications import create_application, full_answers
from tests.factories.meetings import create_meeting
from tests.factories.people import create_login, create_person

PDF = b"%PDF-1.4\n% en liten skanning\n%%EOF\n"


@pytest.fixture
def fatima(db_session, world):
    person = create_person(db_session, "Fatima Hadad")
    person.email = "fatima@medlefors.example"
    return person


@pytest.fixture
def applicant(fatima):
    return Actor(901, fatima.id, fatima.name, frozenset({(Role.APPLICANT, None)}))


@pytest.fixture
def office(world):
    return world.actor(world.director, Role.DIRECTOR)


def create_application_for(session, fatima=None, **values):
    return create_application(session, applicant=fatima, **values)


def create_call_closing_on(session, closes_on):
    call = Call(
        title="Insatser 2017", text="Insatser.", opens_on=date(2017, 1, 1), closes_on=closes_on, open_to_all=True
    )
    session.add(call)
    session.flush()
    return call


def plan_board_meetings(session, world, *days):
    for day in days:
        create_meeting(session, world, held_on=day)


class TestSubmit:
    def test_the_office_is_told_by_email(self, db_session, world, fatima, applicant, clock, outbox):
        application = create_application_for(db_session, fatima)
        submissions.submit_application(db_session, actor=applicant, application_id=application.id)
        clock.move(minutes=11)

        arrivals.send_arrival_digest(db_session)

        recipients = {email.recipient for email in outbox() if email.heading.startswith("Ny ansökan: ")}
        assert recipients == {world.director.person.email, world.administrator.person.email}

    def test_it_gets_a_case_a_frozen_copy_a_record_and_a_receipt(self, db_session, fatima, applicant, outbox):
        create_login(db_session, fatima)
        application = create_application_for(db_session, fatima)

        submission = submissions.submit_application(
            db_session, actor=applicant, application_id=application.id, link="https://x/ansokan"
        )

        assert application.state is ApplicationState.SUBMITTED
        assert application.case.number == "2017/0001"
        assert application.case.heading == "Ansökan om medfinansiering, Vägen vidare"
        assert submission.number == 1
        assert submission.sha256 == hash_submission(submission.content)
        assert submission.content["sections"] == full_answers()
        (record,) = register.list_records(db_session, application.case_id)
        assert record.counterpart == "Medlefors folkhögskola"
        assert [file.filename for file in record.files] == ["Ansökan Vägen vidare.docx"]
        (mail,) = outbox()
        assert mail.recipient == "fatima@medlefors.example"
        assert "Vi har tagit emot er ansökan. Den har fått diarienummer 2017/0001." in mail.body
        assert submission.sha256 not in mail.body
        assert "https://x/ansokan" in mail.body
        assert "styrelsen" not in mail.body

    def test_the_receipt_promises_what_the_meeting_plan_says(self, db_session, world, fatima, applicant, outbox):
        plan_board_meetings(db_session, world, date(2017, 2, 24), date(2017, 3, 24), date(2017, 5, 12))
        application = create_application_for(db_session, fatima)

        submissions.submit_application(db_session, actor=applicant, application_id=application.id)

        assert "väntas tas upp av styrelsen den 24 mars 2017" in outbox()[0].body

    def test_one_submission_is_kept_as_a_word_document_with_the_fingerprint(self, db_session, fatima, applicant):
        application = create_application_for(db_session, fatima)
        submission = submissions.submit_application(db_session, actor=applicant, application_id=application.id)
        content = files.read_content(submission.file_version)
        assert content.startswith(b"PK")
        assert submission.file_version.data["inskickning"]["sha256"] == submission.sha256
        assert submission.file_version.data["dnr"] == "2017/0001"
        assert db_session.scalars(select(Application.state)).all() == [ApplicationState.SUBMITTED]
        assert [
            stored_submission.number for stored_submission in queries.list_submissions(db_session, application.id)
        ] == [1]

    def test_incomplete_application_is_refused_without_side_effects(self, db_session, fatima, applicant, outbox):
        application = create_application_for(db_session, fatima, answers=full_answers(initiative={"summary": ""}))
        db_session.commit()

        with pytest.raises(DomainError) as refused:
            submissions.submit_application(db_session, actor=applicant, application_id=application.id)
        db_session.rollback()

        assert refused.value.details["reasons"] == ["application.incomplete"]
        assert application.state is ApplicationState.DRAFT
        assert application.case_id is None
        assert list(register.list_unvoided_cases(db_session)) == []
        assert outbox() == []

    def test_rule_f5_the_office_may_overrule_that_two_party_types_are_needed(self, db_session, fatima, applicant):
        rows = [
            {"party_type": "municipality", "name": name, "contribution": "Handledare."}
            for name in ("Norsjö kommun", "Malå kommun")
        ]
        application = create_application_for(db_session, fatima, answers=full_answers(parties={"parties": rows}))
        with pytest.raises(DomainError):
            submissions.submit_application(db_session, actor=applicant, application_id=application.id)
        application.parties_override = "Förstudie."
        submissions.submit_application(db_session, actor=applicant, application_id=application.id)
        assert application.state is ApplicationState.SUBMITTED

    def test_after_the_last_day_it_is_refused_until_the_office_opens_it(
        self, db_session, fatima, applicant, office, outbox
    ):
        call = create_call_closing_on(db_session, date(2017, 2, 14))
        application = create_application_for(db_session, fatima, call_id=call.id)
        with pytest.raises(DomainError) as refused:
            submissions.submit_application(db_session, actor=applicant, application_id=application.id)
        assert "Kontakta kansliet" in format_error(refused.value)

        submissions.extend_submission_deadline(
            db_session,
            actor=office,
            application_id=application.id,
            until=date(2017, 2, 16),
            reason="Avbrott i nätet.",
            link="https://x/ansokan",
        )
        assert "till och med den 16 februari 2017" in outbox()[0].body
        submissions.submit_application(db_session, actor=applicant, application_id=application.id)
        assert application.state is ApplicationState.SUBMITTED

    def test_a_second_time_is_refused(self, db_session, fatima, applicant):
        application = create_application_for(db_session, fatima)
        submissions.submit_application(db_session, actor=applicant, application_id=application.id)
        with pytest.raises(DomainError) as refused:
            submissions.submit_application(db_session, actor=applicant, application_id=application.id)
        assert refused.value.code == "transition.not_allowed"

    def test_the_database_keeps_one_sending_per_number(self, db_session, fatima, applicant):
        application = create_application_for(db_session, fatima)
        submissions.submit_application(db_session, actor=applicant, application_id=application.id)
        with pytest.raises(IntegrityError), db_session.begin_nested():
            db_session.execute(
                text(
                    "INSERT INTO application_submission (application_id, number, form_version,"
                    " content, sha256, submitted_at, submitted_by, file_version_id)"
                    " SELECT application_id, number, form_version, content, sha256, submitted_at,"
                    " submitted_by, file_version_id FROM application_submission"
                )
            )


class TestFreeze:
    def test_each_is_numbered_and_the_earlier_one_stays(self, db_session, fatima, applicant):
        application = create_application_for(db_session, fatima)
        first = submissions.submit_application(db_session, actor=applicant, application_id=application.id)
        row = queries.find_section_row(db_session, application.id, "initiative")
        row.content = {**row.content, "summary": "Kortare."}
        db_session.flush()

        second = submissions.create_submission(db_session, actor=None, application=application)

        assert (first.number, second.number) == (1, 2)
        assert first.sha256 != second.sha256
        assert second.submitted_by == audit_log.SYSTEM_NAME
        assert second.file_version.filename == "Ansökan Vägen vidare 2.docx"

    def test_the_attachments_are_named_with_their_fingerprints(self, db_session, fatima, applicant):

        application = create_application_for(db_session, fatima)
        add_file(db_session, actor=applicant, application_id=application.id, filename="avsikt.pdf", content=PDF)
        submission = submissions.submit_application(db_session, actor=applicant, application_id=application.id)
        (file,) = submission.content["files"]
        assert file["filename"] == "avsikt.pdf"
        assert len(file["sha256"]) == 64
        (record,) = register.list_records(db_session, application.case_id)
        assert len(record.files) == 2

    def test_a_draft_is_printed_with_its_mark_and_the_same_all_day(self, db_session, fatima):
        application = create_application_for(db_session, fatima, answers={})
        first, second = (render_draft_document(db_session, application), render_draft_document(db_session, application))
        assert first.filename == "Ansökan utan namn utkast.docx"
        assert first.rendered.content == second.rendered.content


class TestOnPaper:
    def create_paper_application(self, session, **values):
        return create_application_for(session, on_paper=True, **values)

    def scan(self):
        return submissions.Scan("ansokan.pdf", PDF)

    def test_it_is_registered_as_of_the_day_it_came_with_the_scan(self, db_session, world, office, outbox):
        application = self.create_paper_application(db_session)
        submissions.submit_application(
            db_session, actor=office, application_id=application.id, received_on=date(2017, 2, 10), scan=self.scan()
        )
        (record,) = register.list_records(db_session, application.case_id)
        assert record.dated == date(2017, 2, 10)
        assert [file.filename for file in record.files][-1] == "ansokan.pdf"
        assert application.submitted_at.date() == date(2017, 2, 10)
        assert [mail.recipient for mail in outbox()] == ["fatima@medlefors.example"]

    @pytest.mark.parametrize("kind", ["extension", "change"])
    def test_extension_or_change_without_earlier_application_is_refused(self, db_session, world, office, kind):
        answers = full_answers(initiative={"kind": kind})
        application = self.create_paper_application(db_session, answers=answers)
        with pytest.raises(DomainError) as refused:
            submissions.submit_application(
                db_session, actor=office, application_id=application.id, received_on=date(2017, 2, 10), scan=self.scan()
            )
        assert refused.value.details["reasons"] == ["application.incomplete"]

    def test_one_that_came_in_time_is_taken_in_after_the_last_day(self, db_session, world, office):
        call = create_call_closing_on(db_session, date(2017, 2, 12))
        application = self.create_paper_application(db_session, call_id=call.id)
        submissions.submit_application(
            db_session, actor=office, application_id=application.id, received_on=date(2017, 2, 12), scan=self.scan()
        )
        assert application.state is ApplicationState.SUBMITTED

    def test_one_that_came_late_needs_a_reason(self, db_session, world, office):
        call = create_call_closing_on(db_session, date(2017, 2, 9))
        application = self.create_paper_application(db_session, call_id=call.id)
        values = {"received_on": date(2017, 2, 10), "scan": self.scan()}
        with pytest.raises(DomainError) as refused:
            submissions.submit_application(db_session, actor=office, application_id=application.id, **values)
        assert refused.value.details["reasons"] == ["application.after_last_day"]
        submissions.submit_application(
            db_session, actor=office, application_id=application.id, late_reason="Posten var sen.", **values
        )
        assert application.state is ApplicationState.SUBMITTED
        notes = [
            row.details["note"] for row in audit_log.list_entries(db_session, application) if "note" in row.details
        ]
        assert notes == ["Posten var sen."]

    @pytest.mark.parametrize(
        ("change", "code"),
        [
            ({"received_on": None}, "application.received_missing"),
            ({"received_on": date(2017, 2, 16)}, "application.received_in_future"),
            ({"scan": None}, "application.scan_missing"),
            ({"scan": submissions.Scan("ansokan.docm", PDF)}, "documents.macros"),
        ],
    )
    def test_missing_or_invalid_receipt_date_or_scan_gives_field_error(self, db_session, world, office, change, code):
        application = self.create_paper_application(db_session)
        values = {"received_on": date(2017, 2, 10), "scan": self.scan(), **change}
        with pytest.raises(DomainError) as refused:
            submissions.submit_application(db_session, actor=office, application_id=application.id, **values)
        assert refused.value.code == code
        assert refused.value.field in {"received_on", "scan"}

    def test_late_reason_is_refused_unless_application_is_on_paper(self, db_session, fatima, applicant):
        application = create_application_for(db_session, fatima)
        with pytest.raises(DomainError, match="only_paper"):
            submissions.submit_application(
                db_session, actor=applicant, application_id=application.id, late_reason="Vi hann inte."
            )


@pytest.mark.parametrize("state", [ApplicationState.DRAFT, ApplicationState.DECIDED, ApplicationState.WITHDRAWN])
def test_rule_dec_no_board_date_is_promised_unless_application_is_pending(db_session, fatima, state):
    application = create_application_for(db_session, fatima, state=state)
    assert submissions.get_expected_schedule(db_session, application).board_on is None


def test_one_that_does_not_exist_cannot_be_sent(db_session, applicant):
    with pytest.raises(NotFound):
        submissions.submit_application(db_session, actor=applicant, application_id=999)


def test_inviting_colleague_requires_email_address(db_session, fatima, applicant):
    application = create_application_for(db_session, fatima)
    nobody = Colleague("Arvid", "Tornberg", " ")
    with pytest.raises(DomainError, match="collaborator_email_missing"):
        invite(db_session, actor=applicant, application_id=application.id, colleague=nobody)


def test_a_scan_that_is_already_attached_becomes_the_application_without_a_copy(db_session, office):
    application = create_application_for(db_session, on_paper=True)
    application.own_form = serialize_form(replace(application.form, start=FormPreset.FILE))
    for filename, content in (("budget.pdf", PDF + b"\n"), ("skanning.pdf", PDF)):
        add_file(db_session, actor=office, application_id=application.id, filename=filename, content=content)
    scan = submissions.Scan("ansokan.pdf", PDF)

    submissions.submit_application(
        db_session, actor=office, application_id=application.id, received_on=date(2017, 2, 10), scan=scan
    )

    titles = {row.file_version.filename: row.title for row in queries.list_attachments(db_session, application.id)}
    assert titles.keys() == {"budget.pdf", "skanning.pdf"}
    assert titles["skanning.pdf"] == submissions.RECEIVED_TITLE != titles["budget.pdf"]
