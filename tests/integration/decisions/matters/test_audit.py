"""What the audit of decisions says about rows that the program would not write, and about old §§."""

from __future__ import annotations

from datetime import date

import pytest
from sqlalchemy import select

from app.association.register.domain.rulings import Verdict
from app.decisions.matters.models import DecisionFinding
from app.decisions.matters.services import audit
from app.funding.applications.domain import ApplicationState
from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain import ItemKind
from app.meetings.agenda.services import agenda
from app.meetings.minutes.domain.endings import NOTED_CLAUSE
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.services import outcomes
from tests.factories import board, cycle, decisions, earlier_release, immediately
from tests.factories.meetings import create_meeting
from tests.support import tampering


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
