"""The case of a §, and what the § says about an application."""

from dataclasses import replace

import pytest

from app.association.organisation.domain.bodies import BodyKind
from app.funding.applications.domain.states import ApplicationState
from app.funding.applying.services.submissions import withdraw_application
from app.funding.casework.services.intake import resume_application
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.meetings.agenda.queries.summons.sent_papers import WITHDRAWN_SENTENCE
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.facts import MotionFacts
from app.meetings.minutes.domain.terms import MotionKind
from app.meetings.minutes.services.decision import decision_clauses, rulings
from app.meetings.minutes.services.paragraphs import case_links
from app.meetings.minutes.services.voting import deliberation
from tests.factories import board
from tests.factories.people import create_body
from tests.integration.meetings.minutes.outcome_help import HeldMeeting


@pytest.fixture
def application(db_session, world, held_meeting):
    return board.create_ready_application(db_session, world, state=ApplicationState.REGISTERED)


def test_a_case_that_does_not_exist_is_refused(held_meeting):
    with pytest.raises(DomainError, match=r"minutes\.no_such_case"):
        held_meeting.do(case_links.set_case, case_id=999_999)


def test_a_paragraph_keeps_the_case_that_a_motion_rules_on(db_session, held_meeting, application):
    held_meeting.do(case_links.set_case, case_id=application.case_id)
    ruling = board.build_ruling(db_session, application)
    motion = MotionFacts(0, MotionKind.AMENDMENT, (held_meeting.facts.chair.id,), ruling=ruling)
    held_meeting.do(deliberation.save_motion, motion=motion)

    with pytest.raises(DomainError, match=r"minutes\.case_is_moved"):
        held_meeting.do(case_links.set_case, case_id=None)


def test_naming_another_case_is_a_warning_unless_the_paragraph_only_takes_note(db_session, held_meeting, application):
    def list_warnings(clause):
        decision_clauses.replace_typed_clauses(db_session, held_meeting.row(), [clause])
        return list(case_links.warn_of_named_cases(db_session, held_meeting.facts, held_meeting.about("Förlängning")))

    assert list_warnings(f"tacka för besöket från {application.name}") == []
    (warning,) = list_warnings(f"förlänga {application.name}")
    assert f"Koppla paragrafen till ärende {application.case.number} om något beslutas där." in warning.sentence


def test_an_att_sats_beside_the_ruling_is_dropped_only_as_it_was_read(db_session, held_meeting, application):
    def read_digest():
        return compute_decision(held_meeting.facts, held_meeting.about("Förlängning")).digest

    held_meeting.do(case_links.set_case, case_id=application.case_id)
    ruling = board.build_ruling(db_session, application)
    held_meeting.do(rulings.set_ruling, ruling=ruling)
    outdated = read_digest()
    decision_clauses.replace_typed_clauses(db_session, held_meeting.row(), ["avslå ansökan"])

    with pytest.raises(DomainError, match=r"decision\.changed"):
        held_meeting.do(rulings.drop_second_verdicts, digest=outdated)
    for _ in range(2):
        held_meeting.do(rulings.drop_second_verdicts, digest=read_digest())

    logged = [entry.sentence for entry in audit_log.list_entries(db_session, held_meeting.row())]
    assert held_meeting.row().texts == ruling.clauses
    assert logged.count("tog bort en egen att-sats bredvid beslutet") == 1


def test_the_note_follows_withdrawals_until_the_secretary_rewords_it(db_session, world, clock):
    clock.stop("2017-02-15T12:00")
    application = board.create_ready_application(db_session, world)
    meeting = board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    sitting = HeldMeeting(db_session, world, meeting)
    heading = next(row.heading for row in sitting.facts.paragraphs if row.case_id == application.case_id)
    about = {"actor": sitting.actor, "application_id": application.id}

    for step in (withdraw_application, resume_application, withdraw_application):
        step(db_session, **about)
    assert sitting.about(heading).notes == WITHDRAWN_SENTENCE

    sitting.row(heading).notes = "Sökanden ringde."
    resume_application(db_session, **about)
    assert sitting.about(heading).notes == "Sökanden ringde."
    assert application.state is ApplicationState.ON_AGENDA


def test_a_day_that_its_month_does_not_have_is_a_warning(db_session, held_meeting):
    decision_clauses.replace_typed_clauses(db_session, held_meeting.row(), ["förlänga avtalet till den 31 juni 2017"])

    (warning,) = case_links.warn_of_named_cases(db_session, held_meeting.facts, held_meeting.about("Förlängning"))

    assert (warning.code, warning.field) == ("freeze.impossible_day", "clauses")


def test_only_the_boards_words_about_another_case_hold_its_payments(db_session, held_meeting, application):
    decision_clauses.replace_typed_clauses(db_session, held_meeting.row(), [f"förlänga {application.name}"])
    committee = create_body(db_session, "Arbetsutskottet", BodyKind.COMMITTEE)

    def says_payments_wait(facts):
        (warning,) = case_links.warn_of_named_cases(db_session, facts, held_meeting.about("Förlängning"))
        return "utbetalningar där väntar" in warning.sentence

    assert says_payments_wait(held_meeting.facts)
    assert not says_payments_wait(replace(held_meeting.facts, body_id=committee.id))
