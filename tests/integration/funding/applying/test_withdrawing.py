"""Reopening a draft after the deadline, and withdrawing an application."""

from datetime import date

import pytest
from sqlalchemy import select

from app.association.register import queries as register
from app.funding.applications.domain.states import ApplicationState, CompletionState
from app.funding.applications.models import Submission
from app.funding.applying.services import submissions
from app.funding.preparation.queries.group_meetings import list_calendar_rows
from app.funding.preparation.services.opinions import rounds
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError
from app.meetings.agenda import queries as agenda_queries
from tests.factories import board
from tests.factories.applications import create_application
from tests.factories.meetings import create_meeting, send_summons
from tests.factories.people import create_login, create_person, create_seat
from tests.integration.funding.applying.applicant_acts import ask_for_completion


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


class TestReopen:
    @pytest.mark.parametrize(
        ("values", "field"), [({"until": date(2017, 2, 14)}, "until"), ({"reason": " "}, "reason")]
    )
    def test_a_day_to_come_and_a_reason_are_needed(self, db_session, fatima, office, values, field):
        application = create_application_for(db_session, fatima)
        kwargs = {"until": date(2017, 2, 20), "reason": "Sjukdom.", **values}
        with pytest.raises(DomainError) as refused:
            submissions.extend_submission_deadline(db_session, actor=office, application_id=application.id, **kwargs)
        assert refused.value.field == field

    def test_submitted_application_cannot_be_reopened(self, db_session, fatima, office):
        application = create_application_for(db_session, fatima, state=ApplicationState.SUBMITTED)
        with pytest.raises(DomainError, match="only_drafts"):
            submissions.extend_submission_deadline(
                db_session, actor=office, application_id=application.id, until=date(2017, 2, 20), reason="Sjukdom."
            )


class TestWithdraw:
    def test_a_draft_leaves_no_trace_in_the_register(self, db_session, fatima, applicant):
        application = create_application_for(db_session, fatima)
        submissions.withdraw_application(db_session, actor=applicant, application_id=application.id)
        assert application.state is ApplicationState.WITHDRAWN
        assert application.case_id is None

    def test_one_that_was_sent_stays_in_its_case(self, db_session, fatima, applicant):
        application = create_application_for(db_session, fatima, state=ApplicationState.IN_PREPARATION)
        submissions.withdraw_application(
            db_session, actor=applicant, application_id=application.id, reason="Vi hittade annan finansiering."
        )
        assert application.state is ApplicationState.WITHDRAWN
        records = register.list_records(db_session, application.case_id)
        assert "Återtagande av ansökan: Vi hittade annan finansiering." in {record.content for record in records}
        assert db_session.scalars(select(Submission)).all()

    def test_writers_and_preparation_group_are_notified(self, db_session, world, office, fatima, applicant, outbox):
        application = create_application_for(db_session, fatima, state=ApplicationState.REGISTERED)
        rounds.assign_to_group(db_session, actor=office, application_id=application.id, body_id=world.group.id)
        submissions.withdraw_application(db_session, actor=applicant, application_id=application.id)
        sent_emails = {(mail.recipient, mail.heading) for mail in outbox()}
        assert ("fatima@medlefors.example", f"Ansökan är återtagen: {application.name}") in sent_emails
        group_recipients = {
            recipient for recipient, subject in sent_emails if subject == f"Inget yttrande behövs: {application.name}"
        }
        assert group_recipients
        assert "fatima@medlefors.example" not in group_recipients

    def test_it_leaves_the_meeting_that_the_group_was_to_treat_it_in(
        self, db_session, world, office, fatima, applicant
    ):
        application = create_application_for(db_session, fatima, state=ApplicationState.REGISTERED)
        round_ = rounds.assign_to_group(
            db_session, actor=office, application_id=application.id, body_id=world.group.id, meets_on=date(2017, 2, 20)
        )
        meeting = round_.meeting
        assert list_calendar_rows(db_session, date.min) == [(meeting, 1, False)]
        submissions.withdraw_application(db_session, actor=applicant, application_id=application.id)
        assert list_calendar_rows(db_session, date.min) == [(meeting, 0, False)]

    def test_open_completion_request_is_withdrawn(self, db_session, fatima, applicant, clock):
        application = create_application_for(db_session, fatima, state=ApplicationState.SUBMITTED)
        request = ask_for_completion(db_session, application)
        submissions.withdraw_application(db_session, actor=applicant, application_id=application.id)
        assert request.state is CompletionState.WITHDRAWN

    @pytest.mark.parametrize("state", [ApplicationState.DECIDED, ApplicationState.CLOSED, ApplicationState.WITHDRAWN])
    def test_after_the_decision_it_is_refused(self, db_session, fatima, applicant, state):
        application = create_application_for(db_session, fatima, state=state)
        with pytest.raises(DomainError) as refused:
            submissions.withdraw_application(db_session, actor=applicant, application_id=application.id)
        assert refused.value.code == "transition.not_allowed"


class TestWithdrawFromAnAgenda:
    @pytest.fixture
    def application(self, db_session, world):
        return board.create_ready_application(db_session, world)

    def test_the_case_leaves_the_agenda(self, db_session, world, application, applicant):
        meeting = board.place_on_agenda(db_session, world, application)
        submissions.withdraw_application(db_session, actor=applicant, application_id=application.id)
        assert application.state is ApplicationState.WITHDRAWN
        assert not agenda_queries.find_item_about_case(db_session, meeting_id=meeting.id, case_id=application.case_id)

    def test_it_is_too_late_on_the_day_of_the_meeting(self, db_session, world, application, applicant, clock):
        board.place_on_agenda(db_session, world, application)
        clock.stop("2017-02-24 08:00")
        with pytest.raises(DomainError, match="board_treats_it"):
            submissions.withdraw_application(db_session, actor=applicant, application_id=application.id)

    def test_withdraw_page_explains_that_it_is_too_late(self, client, sign_in, db_session, world, fatima, clock):
        application = board.create_ready_application(db_session, world, applicant=fatima)
        create_seat(db_session, fatima, Role.APPLICANT)
        board.place_on_agenda(db_session, world, application)
        clock.stop("2017-02-24 08:00")
        sign_in(client, create_login(db_session, fatima, password=None))
        words = client.get(f"/ansokningar/{application.id}/aterta").words
        assert "Styrelsen behandlar ansökan" in words
        assert "behandlas inte längre" not in words

    def test_no_meeting_is_promised_whose_summons_is_sent(self, db_session, world, application):
        first, second = (create_meeting(db_session, world, held_on=date(2017, month, 28)) for month in (4, 6))
        assert submissions.get_expected_schedule(db_session, application).board_on == first.held_on

        send_summons(db_session, world, first)

        assert submissions.get_expected_schedule(db_session, application).board_on == second.held_on

    def test_the_promise_is_the_day_of_the_agenda(self, db_session, world, application):
        board.place_on_agenda(db_session, world, application)
        assert submissions.get_expected_schedule(db_session, application).board_on == date(2017, 2, 24)

    def test_application_on_agenda_without_meeting_can_be_withdrawn(self, db_session, fatima, applicant):
        application = create_application_for(db_session, fatima, state=ApplicationState.ON_AGENDA)
        submissions.withdraw_application(db_session, actor=applicant, application_id=application.id)
        assert application.state is ApplicationState.WITHDRAWN
