"""Possibly secret content is e-mailed only after explicit approval (rule O3)."""

import pytest
from sqlalchemy import select, update

from app.decisions.circulation.services.sensitivity import list_extract_findings
from app.decisions.extracts import queries, services
from app.decisions.extracts.domain import DeliveryMethod
from app.documents.screening.models import FindingApproval
from app.kernel.core.errors import DomainError
from app.kernel.mail.outbox import OutboxMessage, change_recipient, has_become_secret, mark_refused, undelivered_filters
from app.meetings.agenda.models import AgendaItem
from app.meetings.corrections.domain.correction import CorrectionRequest
from app.meetings.minutes.domain.facts import StatementFacts
from app.meetings.minutes.domain.terms import StatementKind
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services.voting.deliberation import save_statement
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
    cycle.freeze_and_sign(db_session, world, meeting)

    findings = list_extract_findings(db_session, meeting, [fifth.number, sixth.number])
    assert [finding.place for finding in findings] == [f"paragraph:{fifth.id}"]


def test_rule_gdpr_corrections_are_screened_too(db_session, world):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    paragraph = db_session.get_one(Paragraph, immediately.get_case_paragraph(db_session, meeting).id)
    assert list_extract_findings(db_session, meeting, [paragraph.number]) == []

    sign_correction(db_session, world, meeting, CorrectionRequest.of(CORRECTION.was, "850101-1236", "Fel."))

    assert [finding.where for finding in list_extract_findings(db_session, meeting, [paragraph.number])] == [
        f"§ {paragraph.number}"
    ]


def test_rule_o3_an_extract_that_has_become_secret_is_sent_again_only_with_a_reason(
    db_session, world, decided, as_user, outbox
):
    send(db_session, world, decided, TO_ASA)
    recipient = map_recipients(db_session, decided)[5, TO_ASA[1]]
    outbox()[0].sent_at = outbox()[0].created_at
    db_session.get_one(AgendaItem, recipient.paragraph.agenda_item_id).secrecy = "26 kap. 1 § OSL"
    office, again = as_user(world.director), f"/sammantraden/2016-11-18/expediering/{recipient.dispatch_id}/igen"
    form = office.get(again).form()

    assert (office.post(again, data=form).status_code, len(outbox())) == (422, 1)
    assert (office.post(again, data=form | {"release_reason": "Prövat."}).status_code, len(outbox())) == (303, 2)


def test_an_extract_that_is_sent_after_a_correction_has_it(db_session, world, decided):
    send(db_session, world, decided, TO_ASA)
    assert immediately.get_case_paragraph(db_session, decided).number == 5
    sign_correction(db_session, world, decided)

    send(db_session, world, decided, (5, "Akten", DeliveryMethod.LETTER, ""))

    sent = map_recipients(db_session, decided)
    assert [len(sent[5, name].dispatch.extract.file_version.data["rattelser"]) for name in (TO_ASA[1], "Akten")] == [
        0,
        1,
    ]


@pytest.mark.parametrize("was_refused", [False, True])
def test_sending_again_after_a_correction_sends_a_corrected_extract(
    db_session, world, decided, as_user, outbox, was_refused
):
    send(db_session, world, decided, TO_ASA)
    first = outbox()[0]
    if was_refused:
        mark_refused(first, "550 okänd mottagare")
    else:
        first.sent_at = first.created_at
    dispatch_id = map_recipients(db_session, decided)[5, TO_ASA[1]].dispatch_id
    sign_correction(db_session, world, decided)
    office, again = as_user(world.director), f"/sammantraden/2016-11-18/expediering/{dispatch_id}/igen"

    assert office.post(again, data=office.get(again).form()).status_code == 303

    dispatch = map_recipients(db_session, decided)[5, TO_ASA[1]].dispatch
    assert len(dispatch.extract.file_version.data["rattelser"]) == 1
    assert (dispatch.message.recipient, dispatch.message.subject_id) == (first.recipient, dispatch.extract_id)
    assert ["har rättats" in mail.body for mail in (first, dispatch.message)] == [False, True]
    assert db_session.scalars(select(OutboxMessage).where(*undelivered_filters())).all() == []


@pytest.fixture
def released(db_session, world, decided):
    """The recipient of a secret § 5 that has been e-mailed to her with a reason."""
    recipient = map_recipients(db_session, decided)[5, TO_ASA[1]]
    db_session.get_one(AgendaItem, recipient.paragraph.agenda_item_id).secrecy = "26 kap. 1 § OSL"
    values = {"meeting_id": decided.id, "numbers": (5,), "choices": build_choices(db_session, decided, TO_ASA)}
    services.send_extracts(db_session, actor=cycle.office(world), release_reason="Hon är part.", **values)
    return recipient


def test_a_reason_holds_for_no_other_recipient(db_session, world, decided, released, outbox):
    with pytest.raises(DomainError, match=r"dispatch\.secret"):
        send(db_session, world, decided, (5, "Vilma vuxenutbildning", DeliveryMethod.MAIL, "vilma@example.se"))

    assert [mail.recipient for mail in outbox()] == [TO_ASA[3]]


@pytest.mark.parametrize(("address", "status"), [(TO_ASA[3].upper(), 303), ("annan@example.se", 422)])
def test_sending_again_needs_a_new_reason_only_for_a_new_address(world, released, as_user, outbox, address, status):
    outbox()[0].sent_at = outbox()[0].created_at
    office, again = as_user(world.director), f"/sammantraden/2016-11-18/expediering/{released.dispatch_id}/igen"
    form = office.get(again).form()

    answer = office.post(again, data=form | {"address": address})

    assert ("release_reason" in form, answer.status_code, len(outbox())) == (False, status, 1 + (status == 303))
    assert status == 303 or "release_reason" in answer.form()


@pytest.mark.both_databases
def test_a_reason_does_not_follow_a_queued_extract_to_a_changed_address(db_session, released, outbox):
    assert not has_become_secret(db_session, outbox()[0])

    (moved,) = change_recipient(db_session, old=TO_ASA[3], new="ny@example.se")

    assert has_become_secret(db_session, moved)
