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
from tests.integration.decisions.extracts.test_sending import TO_ASA, choices, lines, send
from tests.integration.meetings.corrections.test_correction import WANTED, correct


def test_rule_o3_an_extract_that_may_be_secret_is_mailed_only_when_somebody_says_so(
    db_session, world, decided
):
    paragraph = lines(db_session, decided)[5, TO_ASA[1]].paragraph
    db_session.execute(
        update(AgendaItem)
        .where(AgendaItem.id == paragraph.agenda_item_id)
        .values(secrecy="26 kap. 1 § OSL")
    )
    with pytest.raises(DomainError, match=r"dispatch\.secret"):
        send(db_session, world, decided, TO_ASA)

    letter = services.send_extracts(
        db_session,
        actor=cycle.office(world),
        meeting_id=decided.id,
        numbers=(5,),
        choices=choices(db_session, decided, (5, "Akten", DeliveryMethod.LETTER, "")),
    )
    assert (letter.mails, letter.letters) == (0, 1)
    mailed = services.send_extracts(
        db_session,
        actor=cycle.office(world),
        meeting_id=decided.id,
        numbers=(5,),
        choices=choices(db_session, decided, TO_ASA),
        release_reason="Prövat enligt 26 kap. 1 § OSL: inget skyddas här.",
    )
    assert mailed.mails == 1
    assert db_session.scalar(select(FindingApproval)).found_in == "§ 5"


def test_rule_o3_a_paragraph_that_has_nobody_left_to_go_to_is_looked_through_too(
    db_session, world, decided
):
    other = queries.map_paragraphs_by_number(db_session, decided.id)[1]
    secret = update(AgendaItem).where(AgendaItem.id == other.agenda_item_id)
    db_session.execute(secret.values(secrecy="26 kap. 1 § OSL"))

    with pytest.raises(DomainError, match=r"dispatch\.secret"):
        services.send_extracts(
            db_session,
            actor=cycle.office(world),
            meeting_id=decided.id,
            numbers=(1, 5),
            choices=choices(db_session, decided, TO_ASA),
        )


def test_rule_gdpr_what_was_said_at_a_paragraph_is_looked_through_too(db_session, world):
    meeting = cycle.drafted(db_session, world)
    fifth, sixth = (
        db_session.get_one(Paragraph, cycle.facts(db_session, meeting).at(place).id)
        for place in (5, 6)
    )
    said = StatementFacts(0, next(iter(StatementKind)), "Det gäller 850101-1236.")
    save_statement(db_session, actor=None, meeting=meeting, paragraph_id=fifth.id, statement=said)

    assert [one.place for one in queries.list_sensitive_findings(db_session, [fifth, sixth])] == [
        f"paragraph:{fifth.id}"
    ]


def test_rule_gdpr_a_rattelse_is_looked_through_too(db_session, world):
    meeting, _ = cycle.attested(db_session, world)
    paragraph = db_session.get_one(Paragraph, immediately.the_paragraph(db_session, meeting).id)
    assert queries.list_sensitive_findings(db_session, [paragraph]) == []

    correct(db_session, world, meeting, CorrectionRequest.of(WANTED.was, "850101-1236", "Fel."))

    assert [one.where for one in queries.list_sensitive_findings(db_session, [paragraph])] == [
        f"§ {paragraph.number}"
    ]
