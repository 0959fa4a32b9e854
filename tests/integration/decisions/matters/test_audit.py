"""What the audit of decisions says about rows that the program would not write, and about old §§."""

from dataclasses import replace
from datetime import date

import pytest
from sqlalchemy import select

from app.association.organisation.services.board_size import confirm_board_seats
from app.association.register.domain.matters import AgendaMatter
from app.association.register.domain.rulings import Verdict
from app.decisions.assignments.services import give_commission
from app.decisions.matters.models import DecisionFinding
from app.decisions.matters.queries import list_signed
from app.decisions.matters.services import audit, find_matter, invariants, late_rulings, lifecycle
from app.funding.applications.domain.states import ApplicationState, DecisionKind
from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.models import AgendaItem, WaitingMatter
from app.meetings.agenda.services.items import agenda
from app.meetings.minutes.domain.decision.standard_clauses import NOTED_CLAUSE, Ending, outcome_clause
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.services.decision import outcomes
from tests.factories import board, cycle, decisions, earlier_release, immediately
from tests.factories.meetings import create_meeting
from tests.support import audit_trace, tampering


def list_sentences(session):
    session.flush()
    session.expire_all()
    return [finding.sentence for finding in audit.list_findings(session)]


def test_a_finding_is_closed_only_with_a_note_and_a_slower_check_does_not_reopen_it(db_session, world, application):
    application.state = ApplicationState.READY_FOR_BOARD
    assert list_sentences(db_session) == ["Ärendet räknas som väntande men står på en dagordning."]
    (finding,) = audit.list_findings(db_session)
    audit.store_findings(db_session, [finding])
    row = db_session.scalars(select(DecisionFinding)).one()
    arguments = {"actor": cycle.office(world), "key": finding.key, "shown": finding.key}

    with pytest.raises(DomainError, match=r"matter\.no_note"):
        audit.close_findings(db_session, note=" ", **arguments)
    assert row.closed_at is None
    audit.close_findings(db_session, note="Läst.", **arguments)
    audit.store_findings(db_session, [finding])

    assert db_session.scalars(select(DecisionFinding.note)).all() == ["Läst."]


def test_a_later_paragraph_that_only_takes_note_is_no_finding_but_a_missing_signature_is(db_session, world):
    application = board.create_decided_application(db_session, world)
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    item = {"heading": "Läget i insatsen", "kind": ItemKind.INFORMATION, "case_id": application.case_id}
    agenda.add_item(db_session, actor=cycle.office(world), meeting=meeting, **item)
    board.summon_and_open(db_session, world, meeting)
    earlier_release.attest_as_text(db_session, world, meeting, application.case_id, [NOTED_CLAUSE])
    assert list_sentences(db_session) == []

    tampering.execute(db_session, "DELETE FROM attestation WHERE id = (SELECT min(id) FROM attestation)")

    assert list_sentences(db_session) == ["Beslutet gäller, fast alla inte har justerat paragrafen."]


def test_a_tabled_matter_that_does_not_wait_is_found(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    where = {"meeting": meeting, "paragraph_id": immediately.get_case_paragraph(db_session, meeting).id}
    outcomes.set_outcome(db_session, actor=cycle.office(world), outcome=Outcome.TABLED, **where)
    cycle.freeze_and_sign(db_session, world, meeting)
    assert list_sentences(db_session) == []

    tampering.execute(db_session, "DELETE FROM waiting_matter")

    (sentence,) = list_sentences(db_session)
    assert sentence.startswith("Det bordlagda eller återremitterade ärendet saknas bland de väntande")


def test_an_old_tabling_without_its_minutes_is_read_from_the_applications_own_copy(db_session, world):
    case_id = board.create_ready_application(db_session, world).case_id
    decisions.record_paragraph(db_session, case_id, ["bordlägga ärendet till nästa sammanträde"])
    decisions.state_and_confirm(db_session, world, case_id, decisions.build_ruling(db_session, case_id, Verdict.TABLE))
    tampering.execute(db_session, "DELETE FROM signed_ruling")  # release 2 stored none
    assert list_sentences(db_session) == []

    tampering.execute(db_session, """UPDATE recorded_decision SET clauses = '["bevilja 100 000 kr"]'""")

    assert list_sentences(db_session) == ["Paragrafens att-satser är inte exakt de som hör till det beslut som gäller."]


def test_a_finding_that_is_open_cannot_be_reopened(db_session, world, application):
    application.state = ApplicationState.READY_FOR_BOARD
    db_session.flush()
    (finding,) = audit.list_findings(db_session)
    audit.store_findings(db_session, [finding])

    with pytest.raises(DomainError, match=r"matter\.findings_changed"):
        audit.reopen_findings(db_session, actor=cycle.office(world), key=finding.key)


def test_only_the_latest_decision_on_a_matter_needs_a_quorum(db_session, world):
    application = board.create_decided_application(db_session, world)
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    agenda.add_item(
        db_session, actor=cycle.office(world), meeting=meeting, heading="Omprövning", case_id=application.case_id
    )
    board.summon_and_open(db_session, world, meeting)
    board.enter_ruling(db_session, world, application, DecisionKind.GRANT_IN_PART, amounts=board.HALF)
    board.close_and_attest(db_session, world, meeting)

    confirm_board_seats(db_session, actor=None, seats=10)

    findings = [finding for finding in audit.list_findings(db_session) if finding.invariant == "I20"]
    assert {finding.meeting_on for finding in findings} == {date(2017, 2, 24), date(2017, 3, 24)}
    assert [finding.meeting_on for finding in findings if finding.case_id == application.case_id] == [date(2017, 3, 24)]
    assert "app.decisions.matters.services.quorum_audit" not in audit_trace.check_independence(db_session)


@pytest.mark.parametrize(
    ("ending", "is_found"),
    [
        ({"outcome": Outcome.TABLED}, False),
        ({"outcome": Outcome.TABLED, "until": date(2017, 5, 19)}, False),
        ({"outcome": Outcome.REFERRED_BACK, "reason": "komplettera underlaget"}, True),
    ],
)
def test_tabling_needs_no_quorum_but_a_referral_back_does(db_session, world, ending, is_found):
    meeting = cycle.create_closed_meeting(db_session, world)
    paragraph_id = immediately.get_case_paragraph(db_session, meeting).id
    outcomes.set_outcome(db_session, actor=cycle.office(world), meeting=meeting, paragraph_id=paragraph_id, **ending)
    cycle.freeze_and_sign(db_session, world, meeting)

    confirm_board_seats(db_session, actor=None, seats=10)

    found = {finding.paragraph_id for finding in audit.list_findings(db_session) if finding.invariant == "I20"}
    assert (paragraph_id in found) is is_found


@pytest.mark.parametrize(
    ("clause", "is_found"),
    [
        (NOTED_CLAUSE, False),
        (outcome_clause(Ending(Outcome.TABLED, until=date(2017, 5, 19)), ["hyra lokalen"]), False),
        (outcome_clause(Ending(Outcome.TABLED), ["hyra lokalen", "köpa möbler"]), False),
        ("bordlägga ärendet till nästa sammanträde och bevilja 100 000 kr", True),
    ],
)
def test_the_need_for_a_quorum_is_read_from_the_locked_clauses(db_session, world, clause, is_found):
    """The draft says that the matter was tabled, as it would if the lock had computed the wrong att-sats."""
    meeting = cycle.create_closed_meeting(db_session, world)
    paragraph_id = immediately.get_case_paragraph(db_session, meeting).id
    where = {"meeting": meeting, "paragraph_id": paragraph_id}
    outcomes.set_outcome(db_session, actor=cycle.office(world), outcome=Outcome.TABLED, **where)
    cycle.freeze_and_sign(db_session, world, meeting)
    confirm_board_seats(db_session, actor=None, seats=10)

    tampering.execute(db_session, f"UPDATE decision_clause SET text = '{clause}' WHERE paragraph_id = {paragraph_id}")

    found = {finding.paragraph_id for finding in audit.list_findings(db_session) if finding.invariant == "I20"}
    assert (paragraph_id in found) is is_found


def test_an_old_paragraph_is_no_finding_while_it_waits_and_grants_nothing_once_referred_back(db_session, world):
    application = board.create_ready_application(db_session, world)
    case_id = application.case_id
    meeting = board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    earlier_release.attest_as_text(db_session, world, meeting, case_id, ["låta kansliet se över ansökan"])
    where = {"case_id": case_id, "record_id": find_matter(db_session, case_id).find_awaiting().record_id}
    grant = board.build_ruling(db_session, application)
    assert list_sentences(db_session) == []

    referral = decisions.build_ruling(db_session, case_id, Verdict.REFER_BACK)
    decisions.state_and_confirm(db_session, world, case_id, referral)

    with pytest.raises(DomainError, match=r"matter\.not_open"):
        late_rulings.state_ruling(db_session, actor=cycle.office(world), ruling=grant, **where)


def test_a_ruling_in_effect_that_differs_from_the_signed_one_is_found(db_session, world, monkeypatch):
    case_id = board.create_decided_application(db_session, world).case_id
    matter = find_matter(db_session, case_id)
    (signed,) = list_signed(db_session, case_id)
    rejection = replace(signed.ruling, verdict=Verdict.REJECT)
    monkeypatch.setattr(type(matter), "find_ruling_in_effect", lambda _matter, _record_id: rejection)

    found = [(each.invariant, each.sentence, each.paragraph_id) for each in invariants.check_matter(matter)]

    assert ("I1", "Det beslut som gäller är ett annat än det som justerades.", signed.paragraph_id) in found


def test_a_ruling_that_stays_in_effect_after_a_later_paragraph_is_found(db_session, world):
    application = board.create_decided_application(db_session, world)
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    agenda.add_item(
        db_session, actor=cycle.office(world), meeting=meeting, heading="Omprövning", case_id=application.case_id
    )
    board.summon_and_open(db_session, world, meeting)
    board.enter_ruling(db_session, world, application, DecisionKind.GRANT_IN_PART, amounts=board.HALF)
    board.close_and_attest(db_session, world, meeting)
    _, later = list_signed(db_session, application.case_id)
    assert list_sentences(db_session) == []

    tampering.execute(db_session, "DELETE FROM application_decision WHERE record_id = :later", later=later.record_id)
    tampering.execute(
        db_session,
        "UPDATE application_decision SET stage = 'decision', record_id = former_record_id, former_record_id = NULL "
        "WHERE former_record_id IS NOT NULL",
    )

    assert "Ärendet har avgjorts igen i en senare paragraf." in list_sentences(db_session)


def test_a_matter_that_is_proposed_at_two_meetings_is_found(db_session, world):
    application = board.create_ready_application(db_session, world)
    board.place_on_agenda(db_session, world, application)
    item = db_session.scalars(select(AgendaItem).filter_by(case_id=application.case_id)).one()
    later = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    copy = agenda.add_item(db_session, actor=cycle.office(world), meeting=later, heading=item.heading)

    copy.case_id, copy.ruling = item.case_id, item.ruling

    assert list_sentences(db_session) == ["Ärendet är uppe till beslut på flera sammanträden."]


def test_an_assignment_that_is_decided_but_not_registered_is_found(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    where = {"meeting": meeting, "paragraph_id": immediately.get_case_paragraph(db_session, meeting).id}
    assignment = {"what": "att ta fram en plan", "to_words": "kansliet", "due_on": date(2017, 6, 30)}
    give_commission(db_session, actor=cycle.office(world), **where, **assignment)
    cycle.freeze_and_sign(db_session, world, meeting)
    assert list_sentences(db_session) == []

    tampering.execute(db_session, "DELETE FROM commission")

    assert list_sentences(db_session) == ["Beslutet ger ett uppdrag som inte är registrerat."]


def test_a_matter_cannot_move_to_another_agenda_once_its_meeting_has_begun(db_session, world, application):
    later = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    matter, proposal = find_matter(db_session, application.case_id), AgendaMatter(application.case_id, "Ansökan")

    with pytest.raises(DomainError, match=r"matter\.meeting_begun"):
        lifecycle.place_on_agenda(matter, actor=cycle.office(world), meeting_id=later.id, proposal=proposal)


def test_an_application_that_an_earlier_release_tabled_in_words_waits_once(db_session, world):
    application = board.create_ready_application(db_session, world)
    meeting = board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    (paragraph,) = (row for row in cycle.load_minutes_facts(db_session, meeting).paragraphs if row.case_id)
    about = {"actor": cycle.office(world), "meeting": meeting, "paragraph_id": paragraph.id}
    outcomes.set_outcome(db_session, outcome=Outcome.TABLED, **about)

    earlier_release.attest_as_text(db_session, world, meeting, application.case_id)

    assert application.state is ApplicationState.READY_FOR_BOARD
    assert db_session.scalars(select(WaitingMatter)).all() == []
