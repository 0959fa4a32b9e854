"""What the office does with an application: register, dismiss, reserve, overrule."""

from datetime import date

import pytest

from app.association.register import queries as register
from app.association.register.domain.records import CaseState, RecordDirection
from app.funding.applications.domain.states import ApplicationOutcome, ApplicationState, CompletionState
from app.funding.casework.queries.tasks import list_own_open_completions, list_waiting_applications
from app.funding.casework.queries.workspace import list_events, load_handling_progress
from app.funding.casework.services import intake
from app.kernel.core import clock
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log
from tests.integration.funding.applications.handling import DUE, error_code

S = ApplicationState


class TestRegister:
    def test_rule_o1_registering_sets_state_and_responsible_person(self, db_session, make, office_actor):
        application = make()
        intake.register_application(db_session, actor=office_actor, application_id=application.id)

        assert application.state is S.REGISTERED
        assert application.case.responsible_id == office_actor.person_id
        assert audit_log.list_state_changes(db_session, application)[-1].event == "register"

    def test_the_one_who_is_responsible_already_stays(self, db_session, make, office_actor, world):
        application = make()
        application.case.responsible_id = world.director.person_id
        intake.register_application(db_session, actor=office_actor, application_id=application.id)
        assert application.case.responsible_id == world.director.person_id

    def test_registering_is_refused_while_completion_is_open(self, db_session, make, office_actor, ask):
        application = make()
        ask(application)
        with pytest.raises(DomainError) as refusal:
            intake.register_application(db_session, actor=office_actor, application_id=application.id)
        assert refusal.value.details["reasons"] == ["application.completion_open"]
        assert application.state is S.SUBMITTED

    def test_an_unknown_one_is_not_found(self, db_session, office_actor):
        with pytest.raises(NotFound):
            intake.register_application(db_session, actor=office_actor, application_id=99)


class TestDismiss:
    def test_rule_o7_reason_is_registered_and_applicant_is_notified(self, db_session, make, office_actor, outbox):
        application = make(S.REGISTERED, reserved=True)
        intake.dismiss_application(db_session, actor=office_actor, application_id=application.id, reason=" Dubblett. ")

        assert (application.state, application.reserved) == (S.DISMISSED, False)
        assert application.case.state is CaseState.CLOSED
        record = register.list_records(db_session, application.case_id)[-1]
        assert record.content == "Besked om att ansökan är avskriven: Dubblett."
        assert record.direction is RecordDirection.OUT
        (mail,) = outbox()
        assert mail.recipient == "fatima@medlefors.example"
        assert "Skäl: Dubblett." in mail.body

    def test_open_completion_request_is_withdrawn(self, db_session, make, office_actor, ask):
        application = make()
        request = ask(application)
        intake.dismiss_application(db_session, actor=office_actor, application_id=application.id, reason="Dubblett.")
        assert request.state is CompletionState.WITHDRAWN

    def test_a_case_that_is_closed_already_is_left_alone(self, db_session, make, office_actor):
        application = make()
        application.case.state = CaseState.CLOSED
        intake.dismiss_application(db_session, actor=office_actor, application_id=application.id, reason="Dubblett.")
        assert application.case.state is CaseState.CLOSED

    def test_dismissal_requires_reason(self, db_session, make, office_actor):
        with pytest.raises(DomainError) as refusal:
            intake.dismiss_application(db_session, actor=office_actor, application_id=make().id, reason=" ")
        assert (error_code(refusal), refusal.value.field) == ("application.reason_missing", "reason")

    def test_application_on_agenda_cannot_be_dismissed(self, db_session, make, office_actor):
        application = make(S.ON_AGENDA)
        with pytest.raises(DomainError) as refusal:
            intake.dismiss_application(db_session, actor=office_actor, application_id=application.id, reason="Nej.")
        assert error_code(refusal) == "transition.not_allowed"


class TestReserve:
    def test_rule_frame_reservation_is_toggled_and_only_changes_are_logged(self, db_session, make, office_actor):
        application = make(S.IN_PREPARATION)
        for reserved in (True, True, False):
            intake.set_reserved(db_session, actor=office_actor, application_id=application.id, reserved=reserved)
            assert application.reserved is reserved
        messages = [event.sentence for event in list_events(db_session, application.id)]
        assert len([message for message in messages if "i ramen" in message]) == 2

    @pytest.mark.parametrize("state", [S.DECIDED, S.CLOSED, S.DISMISSED, S.WITHDRAWN])
    def test_settled_application_cannot_be_reserved(self, db_session, make, office_actor, state):
        application = make(state)
        with pytest.raises(DomainError) as refusal:
            intake.set_reserved(db_session, actor=office_actor, application_id=application.id, reserved=True)
        assert error_code(refusal) == "application.not_pending"


class TestOverrideParties:
    @pytest.mark.parametrize("state", [S.DRAFT, S.SUBMITTED])
    def test_rule_f5_office_can_accept_single_party_type(self, db_session, make, office_actor, state):
        application = make(state)
        intake.override_parties(db_session, actor=office_actor, application_id=application.id, reason="Förstudie. ")
        assert application.parties_override == "Förstudie."
        assert "godtog" in list_events(db_session, application.id)[0].sentence

    def test_rule_f5_override_requires_reason(self, db_session, make, office_actor):
        with pytest.raises(DomainError) as refusal:
            intake.override_parties(db_session, actor=office_actor, application_id=make().id, reason="")
        assert (error_code(refusal), refusal.value.field) == ("application.reason_missing", "reason")

    def test_rule_f5_not_when_it_is_decided(self, db_session, make, office_actor):
        with pytest.raises(DomainError) as refusal:
            intake.override_parties(db_session, actor=office_actor, application_id=make(S.DECIDED).id, reason="Nej.")
        assert error_code(refusal) == "application.not_pending"


class TestQueries:
    def test_rule_o1_waiting_applications_are_listed_with_submission_date(self, db_session, make):
        make(S.DRAFT)
        registered, submitted, day = make(S.REGISTERED), make(), date(2017, 2, 15)
        assert [
            (row.application_id, row.state, clock.local_date(row.submitted_at), row.number)
            for row in list_waiting_applications(db_session)
        ] == [(registered.id, S.REGISTERED, day, None), (submitted.id, S.SUBMITTED, day, None)]

    def test_applicant_gets_only_own_open_requests(self, db_session, make, ask, fatima, world):
        application = make()
        ask(application)
        own_requests = list_own_open_completions(db_session, fatima.person_id)
        assert [(row.application_id, row.due_on) for row in own_requests] == [(application.id, DUE)]
        assert list_own_open_completions(db_session, world.director.person_id) == []

    def test_handling_progress_reflects_completed_steps(self, db_session, make, office_actor):
        assert load_handling_progress(db_session, make(S.DRAFT)).taken == {}
        decided = load_handling_progress(db_session, make(S.DECIDED, outcome=ApplicationOutcome.REJECTED))
        assert decided.board_on is None
        assert (decided.proposal_made, decided.letter_sent) == (False, False)
        application = make()
        intake.register_application(db_session, actor=office_actor, application_id=application.id)
        assert list(load_handling_progress(db_session, application).taken.values()) == [date(2017, 2, 15)] * 2

    def test_events_of_other_applications_are_not_mixed_in(self, db_session, make, ask, office_actor):
        other, application = make(), make()
        ask(other)
        intake.register_application(db_session, actor=office_actor, application_id=application.id)
        assert [event.sentence for event in list_events(db_session, application.id)] == ["registrerade ansökan"]
