"""Possibly secret content is e-mailed only after explicit approval (rule O3)."""

from __future__ import annotations

import pytest
from sqlalchemy import select, update

from app.decisions.extracts import queries, services
from app.decisions.extracts.domain import DeliveryMethod
from app.documents.screening.models import FindingApproval
from app.kernel.core.errors import DomainError
from app.meetings.agenda.models import AgendaItem
from app.meetings.corrections.domain import CorrectionRequest
from app.meetings.minutes.domain.facts import StatementFacts
from app.meetings.minutes.domain.terms import StatementKind
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services.deliberating import save_statement
from tests.factories import cycle, immediately
from tests.integration.decisions.extracts.test_sending import TO_ASA, build_choices, map_recipients, send
from tests.integration.meetings.corrections.test_correction import CORRECTION, sign_correction


def test_rule_o3_possibly_secret_extract_is_emailed_only_after_approval(db_session, world, decided):
    paragraph = map_recipients(db_session, decided)[5, TO_ASA[1]].paragraph
    db_session.execute(
        update(AgendaItem).where(AgendaItem.id == paragraph.agenda_item_id).values(secrecy="26 kap. 1 § OSL")
    )
    with pytest.raises(DomainError, match=r"dispatch\.secret"):
        send(db_session, world, decided, TO_ASA)

    letter = services.send_extracts(
        db_session,
        actor=cycle.office(world),
        meeting_id=decided.id,
        numbers=(5,),
        choices=build_choices(db_session, decided, (5, "Akten", DeliveryMethod.LETTER, "")),
    )
    assert (letter.mails, letter.letters) == (0, 1)
    mailed = services.send_extracts(
        db_session,
        actor=cycle.office(world),
        meeting_id=decided.id,
        numbers=(5,),
        choices=build_choices(db_session, decided, TO_ASA),
        release_reason="Prövat enligt 26 kap. 1 § OSL: inget skyddas här.",
    )
    assert mailed.mails == 1
    assert db_session.scalar(select(FindingApproval)).found_in == "§ 5"


def test_rule_o3_paragraph_without_open_recipients_is_screened_too(db_session, world, decided):
    other = queries.map_paragraphs_by_number(db_session, decided.id)[1]
    secret = update(AgendaItem).where(AgendaItem.id == other.agenda_item_id)
    db_session.execute(secret.values(secrecy="26 kap. 1 § OSL"))

    with pytest.raises(DomainError, match=r"dispatch\.secret"):
        services.send_extracts(
            db_session,
            actor=cycle.office(world),
            meeting_id=decided.id,
            numbers=(1, 5),
            choices=build_choices(db_session, decided, TO_ASA),
        )


def test_rule_gdpr_statements_are_screened_too(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    fifth, sixth = (
        db_session.get_one(Paragraph, cycle.load_minutes_facts(db_session, meeting).at(place).id) for place in (5, 6)
    )
    statement = StatementFacts(0, next(iter(StatementKind)), "Det gäller 850101-1236.")
    save_statement(db_session, actor=None, meeting=meeting, paragraph_id=fifth.id, statement=statement)

    assert [finding.place for finding in queries.list_sensitive_findings(db_session, [fifth, sixth])] == [
        f"paragraph:{fifth.id}"
    ]


def test_rule_gdpr_corrections_are_screened_too(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    paragraph = db_session.get_one(Paragraph, immediately.get_case_paragraph(db_session, meeting).id)
    assert queries.list_sensitive_findings(db_session, [paragraph]) == []

    sign_correction(db_session, world, meeting, CorrectionRequest.of(CORRECTION.was, "850101-1236", "Fel."))

    assert [finding.where for finding in queries.list_sensitive_findings(db_session, [paragraph])] == [
        f"§ {paragraph.number}"
    ]
