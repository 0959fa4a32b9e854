"""The one query for secrecy, and what its doors do with the answer (rule O3)."""

import json
from datetime import date
from functools import partial

import pytest
from sqlalchemy import select

from app.association.register.domain.records import Confidentiality
from app.association.register.models import Record, RecordFile
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.decisions.delegated import services as delegated
from app.decisions.delegated.domain import DecisionKind
from app.decisions.public_minutes import queries as published
from app.decisions.public_minutes import services as publishing
from app.decisions.public_minutes.domain.findings import Kind, Verdict
from app.decisions.public_minutes.queries import WITHDRAWN
from app.documents.files.models import FileVersion
from app.funding.rulings.queries.open_data import list_public_grants
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import settings
from app.kernel.database import audit_log, secrecy
from app.kernel.mail import delivery, statuses, transport
from app.kernel.mail.outbox import Clearance, queue_mail, to_attachment
from app.meetings.agenda.domain.items.agenda import ItemDetails, ItemKind
from app.meetings.agenda.models import AgendaItem, WaitingMatter
from app.meetings.agenda.queries import find_last_summons
from app.meetings.agenda.services.annexes import annex_files, annex_withdrawal
from app.meetings.agenda.services.items import agenda, restore_item, waiting_matters
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.exchange import export_meeting
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services import make_extract
from app.meetings.minutes.services.decision import outcomes
from app.meetings.minutes.services.decision.decision_clauses import replace_typed_clauses
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import board, cycle
from tests.factories import meetings as make
from tests.integration.after_the_meeting import world

__all__ = ["world"]

PROVISION = "39 kap. 2 § OSL"


@pytest.fixture
def do(db_session, world):
    return lambda service, **arguments: service(db_session, actor=cycle.office(world), **arguments)


@pytest.fixture
def mark_case(do):
    return partial(do, register_marks.mark_case, mark=Confidentiality(PROVISION, "Förbundet", date(2016, 11, 21)))


@pytest.fixture
def mark_item(do):
    def mark(item, provision=PROVISION):
        details = ItemDetails(secrecy=provision)
        do(agenda.edit_item, meeting=item.meeting, item_id=item.id, version=item.version_id, details=details)

    return mark


@pytest.fixture
def publish(db_session, do):
    def publish(meeting, verdict):
        for finding in publishing.load_masking_review(db_session, meeting.id).left:
            words = {"provision": PROVISION} if verdict is Verdict.MASK else {"reason": "Ingen lider men."}
            do(publishing.decide_finding, meeting_id=meeting.id, key=finding.key, verdict=verdict, **words)
        review = publishing.load_masking_review(db_session, meeting.id)
        withdrawals = publishing.count_withdrawals(published.list_versions(db_session, review.version.id))
        arguments = {"sha256": review.sha256, "unpublish_on": None, "withdrawals": withdrawals}
        return do(publishing.publish_minutes, meeting_id=meeting.id, **arguments)

    return publish


def find_in_case(session, model):
    return session.scalars(select(model).where(model.case_id.is_not(None))).one()


def map_secret_rows(session):
    rows = {kind: set(secrecy.map_grounds(session, kind)) for kind in secrecy.list_kinds()}
    return {kind: ids for kind, ids in rows.items() if ids}


def list_on_the_web(session):
    return [row.meeting_id for row in published.list_published_minutes(session, clock.today())]


def test_a_mark_covers_what_was_traced_beforehand_and_lets_go_when_removed(db_session, world, do, mark_case, publish):
    meeting, version = cycle.create_attested_minutes(db_session, world)
    paragraph = find_in_case(db_session, Paragraph)
    own = do(make_extract, meeting=meeting, numbers=[paragraph.number])
    other = do(make_extract, meeting=meeting, numbers=[paragraph.number + 1])
    publish(meeting, Verdict.MASK)
    traced = secrecy.trace(db_session, paragraph.case)
    assert map_secret_rows(db_session) == {}

    mark_case(case_id=paragraph.case_id)

    assert map_secret_rows(db_session) == traced
    assert (traced["paragraph"], traced["agenda_item"]) == ({paragraph.id}, {paragraph.agenda_item_id})
    assert (traced["extract"], len(traced["summons"]), len(traced["published_version"])) == ({own.id}, 1, 1)
    assert secrecy.list_grounds(db_session, version.file_version) == [(PROVISION, "case_file", paragraph.case_id)]
    assert secrecy.list_grounds(db_session, other.file_version) == []
    do(register_marks.unmark_case, case_id=paragraph.case_id)
    assert map_secret_rows(db_session) == {}


@pytest.mark.parametrize("verdict", [Verdict.MASK, Verdict.STAND])
def test_minutes_leave_the_web_at_a_mark_and_return_after_a_review(
    db_session, world, client, mark_case, publish, verdict
):
    meeting, _ = cycle.create_attested_minutes(db_session, world)
    first = publish(meeting, verdict)
    address = f"/protokoll/2016/{cycle.HELD}"

    mark_case(case_id=find_in_case(db_session, Paragraph).case_id)

    assert (list_on_the_web(db_session), first.unpublished_at) == ([], None)
    assert [client.get(address + path).status_code for path in ("", "/version/1/protokoll.docx")] == [410, 410]
    second = publish(meeting, verdict)
    publishing.unpublish_secret(db_session)
    assert list_on_the_web(db_session) == [meeting.id]
    assert (first.unpublish_reason, second.unpublished_at) == (WITHDRAWN, None)
    assert ("Aktivitetscoach" in client.get(address).text) is (verdict is Verdict.STAND)


def test_a_passage_that_is_masked_as_secret_marks_its_own_paragraph_until_it_is_undone(db_session, world, do, publish):
    meeting, version = cycle.create_attested_minutes(db_session, world)
    paragraph = find_in_case(db_session, Paragraph)
    place = [printed["tal"] for printed in version.data["paragrafer"]].index(paragraph.number)
    passage = {"place": place, "part": "beslut", "text": "Aktivitetscoach"}

    do(publishing.mask_by_hand, meeting_id=meeting.id, kind=Kind.CONFIDENTIALITY, provision=PROVISION, **passage)
    publish(meeting, Verdict.MASK)

    assert (set(secrecy.map_grounds(db_session, Paragraph)), list_on_the_web(db_session)) == (
        {paragraph.id},
        [meeting.id],
    )
    (key,) = publishing.load_masking_review(db_session, meeting.id).decisions
    do(publishing.undo_masking_decision, meeting_id=meeting.id, key=key)
    assert map_secret_rows(db_session) == {}


@pytest.mark.parametrize(("verdict", "is_shown"), [(Verdict.MASK, False), (Verdict.STAND, True)])
def test_a_grant_behind_closed_doors_waits_for_the_review(db_session, world, do, publish, verdict, is_shown):
    application = board.create_ready_application(db_session, world)
    meeting = board.summon_and_open(db_session, world, board.place_on_agenda(db_session, world, application))
    board.enter_ruling(db_session, world, application)
    do(outcomes.set_closed_doors, meeting=meeting, paragraph_id=find_in_case(db_session, Paragraph).id, closed=True)
    board.close_and_attest(db_session, world, meeting)
    assert [grant.open for grant in list_public_grants(db_session)] == [False]

    publish(meeting, verdict)

    assert [grant.open for grant in list_public_grants(db_session)] == [is_shown]
    assert bool(secrecy.list_grounds(db_session, application)) is not is_shown


@pytest.mark.parametrize("serial", [None, 1], ids=["case", "record"])
@pytest.mark.parametrize("is_marked_first", [True, False])
def test_a_secret_decision_is_only_named_or_else_its_item_is_secret(
    db_session, world, do, mark_case, is_marked_first, serial
):
    meeting = make.create_meeting(db_session, world)
    case = do(register_cases.open_case, heading="Personalärende")
    facts = {"decided_on": clock.today(), "decided_by_id": world.director.person_id, "ground": "Punkt 2.4"}
    words = {"heading": "Ledighet för Tuva", "clauses": ["bevilja ledigheten"]}
    decision = do(delegated.register_decision, kind=DecisionKind.DELEGATED, case_id=case.id, **facts, **words)
    if is_marked_first:
        mark_case(case_id=case.id, serial=serial)

    item = do(waiting_matters.take_up_matter, meeting=meeting, waiting_id=find_in_case(db_session, WaitingMatter).id)
    mark_case(case_id=case.id, serial=serial)

    assert decision.label in item.background_words
    assert ("Tuva" in item.background_words) is not is_marked_first
    assert secrecy.find_provision(db_session, item) == ("" if is_marked_first else PROVISION)


def test_a_removed_item_keeps_its_summons_secret_and_is_not_quoted_in_the_next(
    db_session, world, do, mark_item, outbox
):
    meeting = make.create_meeting(db_session, world)
    without = make.send_summons(db_session, world, meeting)
    item = do(agenda.add_item, meeting=meeting, heading="Omplacering av Tuva")
    with_item = make.send_summons(db_session, world, meeting)
    mark_item(item)
    sent_before = len(outbox())

    do(agenda.remove_item, meeting=meeting, item_id=item.id)
    after = make.send_summons(db_session, world, meeting)

    provisions = [secrecy.find_provision(db_session, summons.file_version) for summons in (without, with_item, after)]
    assert provisions == ["", PROVISION, ""]
    assert "Tuva" not in str(after.data)
    assert {(message.clearance, "Tuva" in message.body) for message in outbox()[sent_before:]} == {
        (Clearance.OPEN, False)
    }


def test_a_copy_follows_a_later_mark_until_the_office_clears_its_own(db_session, world, do, mark_item):
    original = do(agenda.add_item, meeting=make.create_meeting(db_session, world), heading="Omplacering av Tuva")
    later = make.create_meeting(db_session, world, held_on=date(2017, 3, 24))
    early_copy = do(waiting_matters.copy_item, meeting=later, item_id=original.id)
    mark_item(original)
    late_copy = do(waiting_matters.copy_item, meeting=later, item_id=original.id)
    assert (early_copy.secrecy, late_copy.secrecy) == ("", PROVISION)
    assert set(secrecy.map_grounds(db_session, AgendaItem)) == {original.id, early_copy.id, late_copy.id}

    mark_item(late_copy, "")
    do(agenda.remove_item, meeting=original.meeting, item_id=original.id)

    assert set(secrecy.map_grounds(db_session, AgendaItem)) == {early_copy.id}


def test_the_outbox_refuses_a_secret_text_and_a_secret_file(db_session, world, mark_item):
    meeting = cycle.create_summoned_meeting(db_session, world)
    mark_item(find_in_case(db_session, AgendaItem))
    summons = find_last_summons(db_session, meeting.id)
    queue = partial(queue_mail, db_session, recipient="a@example.se", heading="Kallelse", body="Text")
    file = db_session.get_one(FileVersion, summons.file_version_id)

    for code, arguments in (
        ("outbox.secret_text", {"subject_type": "summons", "subject_id": summons.id}),
        ("outbox.secret_file", {"subject_type": "person", "subject_id": 1, "attachments": [to_attachment(file)]}),
    ):
        with pytest.raises(DomainError) as refusal:
            queue(**arguments)
        assert refusal.value.code == code


def test_a_queued_email_is_stopped_by_a_later_mark_but_a_closed_one_goes(db_session, world, do, mark_item, outbox):
    meeting = cycle.create_summoned_meeting(db_session, world)
    opened = [message for message in outbox() if message.subject_type == "summons"]
    mark_item(find_in_case(db_session, AgendaItem))
    do(agenda.add_item, meeting=meeting, heading="Ett ärende till")
    make.send_summons(db_session, world, meeting)
    closed = outbox()[-len(opened) :]
    db_session.commit()

    mailer = transport.create_mailer(settings())
    while delivery.deliver_next(settings(), mailer):
        pass

    db_session.expire_all()
    assert {(message.sent_at, message.last_error) for message in opened} == {(None, statuses.STOPPED_NOTE)}
    assert {(message.clearance, message.sent_at) for message in closed} == {(Clearance.WITHHELD, clock.now())}


@pytest.mark.parametrize("marked", ["decision", "minutes", "meeting"])
def test_a_mark_on_a_record_of_the_minutes_takes_them_off_the_web(db_session, world, mark_case, publish, marked):
    meeting, version = cycle.create_attested_minutes(db_session, world)
    publish(meeting, Verdict.STAND)
    with_minutes = select(Record).join(RecordFile).where(RecordFile.file_version_id == version.file_version_id)
    is_in_case = Record.case_id != meeting.case_id if marked == "decision" else Record.case_id == meeting.case_id
    record = db_session.scalars(with_minutes.where(is_in_case)).first()

    mark_case(case_id=record.case_id, serial=None if marked == "meeting" else record.serial)

    assert list_on_the_web(db_session) == []
    publish(meeting, Verdict.STAND)
    assert list_on_the_web(db_session) == [meeting.id]


@pytest.mark.parametrize("is_marked_first", [True, False])
def test_a_secret_sub_item_has_its_own_paragraph_or_makes_the_shared_one_secret(
    db_session, world, do, mark_item, is_marked_first
):
    meeting = make.create_meeting(db_session, world)
    do(agenda.add_item, meeting=meeting, heading="Hyror", kind=ItemKind.INFORMATION)
    above = do(agenda.add_item, meeting=meeting, heading="Rapporter", kind=ItemKind.INFORMATION)
    item = do(agenda.add_item, meeting=meeting, heading="Tuva", kind=ItemKind.INFORMATION)
    item.subordinate = True
    do(agenda.add_item, meeting=meeting, heading="Kurser", kind=ItemKind.INFORMATION).subordinate = True
    if is_marked_first:
        mark_item(item)
    board.summon_and_open(db_session, world, meeting)

    item.secrecy = PROVISION  # as 1.0.0 left a marked sub-item

    secret = [db_session.get_one(Paragraph, key).agenda_item_id for key in secrecy.map_grounds(db_session, Paragraph)]
    assert secret == [item.id if is_marked_first else above.id]
    holders = [row.agenda_item_id for row in db_session.scalars(select(Paragraph)) if "Kurser" in row.background]
    assert holders == [above.id]  # and never under the secret heading


def test_an_items_mark_covers_its_sub_items_and_no_others(db_session, world, do, mark_item):
    add = partial(do, agenda.add_item, meeting=make.create_meeting(db_session, world), heading="Ett ärende")
    items = [add() for _ in range(5)]
    for place in (1, 2, 4):
        items[place].subordinate = True

    mark_item(items[0])

    assert set(secrecy.map_grounds(db_session, AgendaItem)) == {item.id for item in items[:3]}


@pytest.mark.parametrize("heading", ["Varning till Tuva", "Personalärende"], ids=["as added", "renamed"])
def test_the_decision_on_the_agenda_is_secret_while_it_quotes_a_secret_addition(db_session, world, do, heading):
    meeting = board.summon_and_open(db_session, world, make.create_meeting(db_session, world))
    added = do(paragraph_edits.add_paragraph, meeting=meeting, heading="Varning till Tuva", kind=ItemKind.DECISION)
    decision = do(paragraph_edits.write_additions_to_agenda_decision, meeting=meeting)
    added.heading = heading
    do(outcomes.set_closed_doors, meeting=meeting, paragraph_id=added.id, closed=True)
    assert set(secrecy.map_grounds(db_session, Paragraph)) == {added.id, decision.id}
    with pytest.raises(DomainError) as refusal:
        do(paragraph_edits.remove_paragraph, meeting=meeting, paragraph_id=added.id)
    assert refusal.value.code == "minutes.secret_is_quoted"

    do(paragraph_edits.write_additions_to_agenda_decision, meeting=meeting)

    assert set(secrecy.map_grounds(db_session, Paragraph)) == {added.id}
    assert "att ytterligare ett ärende tas upp" in decision.texts[0]


def test_a_reworded_decision_on_the_agenda_stays_secret_while_it_quotes_anything(db_session, world, do):
    meeting = board.summon_and_open(db_session, world, make.create_meeting(db_session, world))
    added = do(paragraph_edits.add_paragraph, meeting=meeting, heading="Varning till Tuva", kind=ItemKind.DECISION)
    decision = do(paragraph_edits.write_additions_to_agenda_decision, meeting=meeting)
    replace_typed_clauses(db_session, decision, [decision.texts[0].replace("godkänna", "fastställa")])
    added.heading = "Personalärende"
    do(outcomes.set_closed_doors, meeting=meeting, paragraph_id=added.id, closed=True)

    do(paragraph_edits.write_additions_to_agenda_decision, meeting=meeting)

    assert "Tuva" in decision.texts[1]
    assert set(secrecy.map_grounds(db_session, Paragraph)) == {added.id, decision.id}


def restore_last(session, world, meeting, action, restore):
    entry = session.scalars(select(audit_log.AuditEntry).where(audit_log.AuditEntry.action.endswith(action))).one()
    restore(session, cycle.office(world), meeting, entry)


def test_a_restored_paragraph_is_still_behind_closed_doors(db_session, world, do):
    meeting = board.summon_and_open(db_session, world, make.create_meeting(db_session, world))
    added = do(paragraph_edits.add_paragraph, meeting=meeting, heading="Varning till Tuva", kind=ItemKind.DECISION)
    do(outcomes.set_closed_doors, meeting=meeting, paragraph_id=added.id, closed=True)
    do(paragraph_edits.remove_paragraph, meeting=meeting, paragraph_id=added.id)

    restore_last(db_session, world, meeting, "paragraph_removed", paragraph_edits.restore_paragraph)

    secret = [db_session.get_one(Paragraph, key).heading for key in secrecy.map_grounds(db_session, Paragraph)]
    assert secret == ["Varning till Tuva"]


def test_a_restored_item_still_follows_its_original(db_session, world, do, mark_item):
    original = do(agenda.add_item, meeting=make.create_meeting(db_session, world), heading="Omplacering av Tuva")
    later = make.create_meeting(db_session, world, held_on=date(2017, 3, 24))
    copy = do(waiting_matters.copy_item, meeting=later, item_id=original.id)
    do(agenda.remove_item, meeting=later, item_id=copy.id)
    restore_last(db_session, world, later, "item_removed", restore_item._restore_item)

    mark_item(original)

    secret = [db_session.get_one(AgendaItem, key) for key in secrecy.map_grounds(db_session, AgendaItem)]
    assert {(item.meeting_id, item.heading) for item in secret} == {
        (row.id, original.heading) for row in (original.meeting, later)
    }


@pytest.mark.parametrize("change", ["moved", "removed", "promoted", "restored alone"])
def test_a_sub_item_stays_secret_when_it_is_parted_from_its_item(db_session, world, do, mark_item, change):
    meeting = make.create_meeting(db_session, world)
    _, parent, item = (do(agenda.add_item, meeting=meeting, heading=name) for name in ("Hyror", "Personal", "Tuva"))
    item.subordinate = True
    mark_item(parent)

    if change == "moved":
        do(agenda.move_item, meeting=meeting, item_id=item.id, step=-1)
    elif change == "removed":
        do(agenda.remove_item, meeting=meeting, item_id=parent.id)
    elif change == "promoted":
        do(agenda.edit_item, meeting=meeting, item_id=item.id, version=item.version_id, subordinate=False)
    else:
        do(agenda.remove_item, meeting=meeting, item_id=item.id)
        mark_item(parent, "")
        restore_last(db_session, world, meeting, "item_removed", restore_item._restore_item)

    assert db_session.scalar(select(AgendaItem.secrecy).filter_by(heading="Tuva")) == PROVISION


@pytest.mark.parametrize("is_sent", [True, False])
def test_only_a_sent_annex_keeps_its_removed_items_mark_and_the_office_can_take_it_away(
    db_session, world, do, mark_item, is_sent
):
    meeting = make.create_meeting(db_session, world)
    item = do(agenda.add_item, meeting=meeting, heading="Personal")
    annex = do(
        annex_files.add_annex, meeting=meeting, item_id=item.id, title="Rapport", filename="a.pdf", content=make.PDF
    )
    file = annex.file_version
    mark_item(item)
    if is_sent:
        make.send_summons(db_session, world, meeting)

    do(agenda.remove_item, meeting=meeting, item_id=item.id)

    assert bool(secrecy.list_grounds(db_session, file)) is is_sent
    if is_sent:
        do(annex_withdrawal.unmark_file, meeting=meeting, file_id=file.id)
        assert secrecy.list_grounds(db_session, file) == []


def test_the_meetings_own_mark_follows_a_tabled_paragraph(db_session, world, do, mark_case):
    meeting = cycle.create_summoned_meeting(db_session, world)
    cycle.open_with_duties(db_session, world, meeting)
    cycle.read_every_decision(db_session, world, meeting)
    do(
        outcomes.set_outcome,
        meeting=meeting,
        paragraph_id=find_in_case(db_session, Paragraph).id,
        outcome=Outcome.TABLED,
    )
    board.close_and_attest(db_session, world, meeting)
    matter = find_in_case(db_session, WaitingMatter)
    item = do(waiting_matters.take_up_matter, meeting=make.create_meeting(db_session, world), waiting_id=matter.id)

    mark_case(case_id=meeting.case_id)

    assert set(secrecy.map_grounds(db_session, AgendaItem)) == {item.id}


def test_an_exported_item_states_the_mark_of_its_case(db_session, world, mark_case):
    cycle.create_attested_minutes(db_session, world)
    item = find_in_case(db_session, AgendaItem)
    mark_case(case_id=item.case_id)

    exported = json.loads(export_meeting(db_session, cycle.HELD))

    assert {entry["heading"]: entry["secrecy"] for entry in exported["agenda"] if entry.get("secrecy")} == {
        item.heading: PROVISION
    }
    assert item.secrecy == ""


def test_published_minutes_stay_public_though_a_secret_item_has_them_as_an_annex(
    db_session, world, client, do, mark_item, publish
):
    version = publish(cycle.create_attested_minutes(db_session, world)[0], Verdict.MASK)
    item = do(agenda.add_item, meeting=make.create_meeting(db_session, world), heading="Personal")
    do(
        annex_files.attach_stored_files,
        meeting=item.meeting,
        item_id=item.id,
        papers=[("Protokoll", version.word_id, "")],
    )

    mark_item(item)

    assert client.get(f"/protokoll/2016/{cycle.HELD}/version/1/protokoll.docx").status_code == 200
