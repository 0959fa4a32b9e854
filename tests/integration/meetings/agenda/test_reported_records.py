"""Records that are reported to the board gather in one item, and follow what becomes of them and of the meeting."""

from datetime import date
from io import BytesIO
from types import SimpleNamespace

import pytest
from pypdf import PdfReader

from app.association.register.domain.records import Confidentiality, RecordDirection, RecordFacts
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.association.register.services import records as register_records
from app.association.register.services.record_moves import move_record
from app.decisions.matters.services.invariants import list_violations
from app.kernel.core.errors import DomainError
from app.kernel.database import secrecy
from app.meetings.agenda import queries
from app.meetings.agenda.domain.items.agenda import ItemKind, WaitingReason
from app.meetings.agenda.queries.items import agenda as items
from app.meetings.agenda.services.annexes import annex_files, annex_withdrawal
from app.meetings.agenda.services.items import agenda, reported_records, restore_item, waiting_matters
from app.meetings.agenda.services.items.secrecy_marks import choose_mark_of_copy
from app.meetings.agenda.services.meeting import planning
from app.meetings.agenda.services.summons import send_summons
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.services.decision.outcomes import set_outcome
from app.meetings.packets.services import build_job
from app.records.erasure.domain.grounds import Ground, GroundKind
from app.records.erasure.domain.passages import Passage
from app.records.erasure.queries.hits import find_passage
from app.records.erasure.services import erase_record
from tests.factories import cycle, meetings, other_formats, saved_mail
from tests.factories.deciding import mark_secret
from tests.support.emails import build_eml

MARK = Confidentiality("21 kap. 1 § OSL", "Förbundet", date(2017, 2, 15))
MEETING = "/sammantraden/2017-02-24"


class Desk:
    """A meeting of the board, a case, and the office's steps with them."""

    def __init__(self, session, world):
        self.session = session
        self.world = world
        self.actor = meetings.director(world)
        self.meeting = meetings.create_meeting(session, world)
        self.case = self.run(register_cases.open_case, heading="Skrivelser")

    def run(self, service, **values):
        answer = service(self.session, actor=self.actor, **values)
        self.session.flush()
        return answer

    def receive(self, subject, files=None):
        message = build_eml(f"Text om {subject}.", subject=subject, date="10 Feb 2017 10:00 +0100", files=files or {})
        return saved_mail.register(self.session, self.actor, message, self.case.id)

    def note(self, content):
        return self.run(register_records.register_record, case_id=self.case.id, content=content)

    def report(self, record):
        self.run(reported_records.report_record, record=record, meeting_id=self.meeting.id, approves_title=True)
        return record

    def mark(self, record):
        self.run(register_marks.mark_case, case_id=record.case_id, serial=record.serial, mark=MARK)

    def plan_later(self):
        return meetings.create_meeting(self.session, self.world, held_on=date(2017, 3, 24))

    def summon(self):
        meetings.send_summons(self.session, self.world, self.meeting)

    def list_items(self):
        self.session.expire_all()
        return [
            row for row in items.list_item_entities(self.session, self.meeting.id) if row.kind is ItemKind.NOTIFICATION
        ]

    def list_annexes(self, meeting=None):
        return [(row.title, row.secrecy) for row in items.list_annexes(self.session, (meeting or self.meeting).id)]

    def list_waiting(self):
        matters = queries.list_waiting_matters(self.session, body_id=self.meeting.body_id, day=self.meeting.day)
        return [matter.record for matter in matters]


@pytest.fixture
def desk(db_session, world, clock):
    return Desk(db_session, world)


def as_annex(record, provision=""):
    return f"{record.content} ({record.number})", provision


def press(office, record, action="", **values):
    page = f"/diarium/{record.case_id}/handling/{record.serial}/anmal"
    form = office.get(page).form(page + action) if action else office.get(page).form()
    for _ in range(2):  # a double click changes nothing
        assert office.post(page + action, data=form | {"approves_title": "y"} | values).status_code == 303


@pytest.mark.both_databases
def test_records_gather_in_one_item_which_goes_with_the_last(desk, office):
    macros = other_formats.with_vba(other_formats.DOC)
    letter = desk.receive("Yttrande", {"Tabell.txt": b"Siffror", "Makro.doc": macros, "Program.exe": b"MZ\0"})
    note = desk.note("Årsbok på papper")

    press(office, letter)
    press(office, note)

    (item,) = desk.list_items()
    assert item.heading == "Meddelanden"
    assert list(item.background.blocks) == [{"punkt": f"Handling {note.number}: Årsbok på papper"}]
    assert desk.list_annexes() == [as_annex(letter), (f"Tabell ({letter.number})", "")]
    assert office.get(f"/diarium/{desk.case.id}").words.count("sammanträde den 24 februari 2017") == 2
    press(office, letter, "/aterkalla")
    assert (desk.list_items(), desk.list_annexes()) == ([item], [])
    press(office, note, "/aterkalla")
    assert (desk.list_items(), desk.list_waiting()) == ([], [])
    assert not any(link.file_version.is_erased for link in letter.files)


@pytest.mark.parametrize(("background", "more"), [("", []), ("Kansliet flyttar.", ["Anmälda handlingar"])])
def test_the_offices_own_item_is_used_if_it_is_empty_and_is_never_removed(desk, background, more):
    values = {"heading": "Meddelanden", "kind": ItemKind.NOTIFICATION, "background": background}
    own = desk.run(agenda.add_item, meeting=desk.meeting, **values)

    letter = desk.report(desk.receive("Yttrande"))

    assert [item.heading for item in desk.list_items()] == ["Meddelanden", *more]
    desk.run(reported_records.take_back_report, record=letter)
    assert desk.list_items() == [own]


def test_a_member_reads_an_email_as_text_until_it_is_taken_back(desk, office, world, as_user):
    letter = desk.report(desk.receive("Årsmötet", {"Tabell.txt": b"Siffror"}))
    desk.summon()
    member = as_user(world.chair)
    original = letter.files[0].file_version
    paper = SimpleNamespace(name="Bilaga 1", sha256=original.sha256, media_type=original.media_type)

    assert "Text om Årsmötet." in PdfReader(BytesIO(build_job._convert_to_pdf(paper))).pages[0].extract_text()
    assert "Text om Årsmötet." in member.get(f"{MEETING}/las-handlingar").words
    assert "Text om Årsmötet." in member.get(f"{MEETING}/bilaga/1/las").words
    assert as_annex(letter)[0] in office.get(f"{MEETING}/kallelse/1").words
    download = member.get(f"{MEETING}/las-handlingar/bilaga/1")
    assert (download.mimetype, download.text.splitlines()[-1]) == ("text/plain", "Bilaga: Tabell.txt")
    assert member.get(f"{MEETING}/bilaga/1").data == download.data

    press(office, letter, "/aterkalla")
    assert member.get(f"{MEETING}/las-handlingar/bilaga/1").status_code == 404
    press(office, letter, meeting_id=desk.meeting.id)
    assert member.get(f"{MEETING}/las-handlingar/bilaga/1").status_code == 200


def test_a_sent_agenda_is_not_proposed(desk, office):
    desk.summon()
    first = desk.receive("Yttrande")
    press(office, first)
    later = desk.plan_later()
    second = desk.receive("Inbjudan")
    press(office, second)

    assert (desk.list_annexes(), desk.list_waiting(), desk.list_annexes(later)) == ([], [first], [as_annex(second)])
    assert "En handling väntar på att anmälas" in office.get("/sammantraden/2017-03-24").words
    action = "/sammantraden/2017-03-24/dagordning/vantar"
    office.post(action, data=office.get("/sammantraden/2017-03-24/dagordning").form(action))
    assert desk.list_annexes(later) == [as_annex(second), as_annex(first)]


@pytest.mark.both_databases
@pytest.mark.parametrize("direction", [RecordDirection.IN, RecordDirection.OUT])
def test_rule_o3_a_mark_follows_the_records_own_files_whenever_it_is_set(desk, direction):
    early, late, unmarked = (desk.receive(subject) for subject in ("Klagomål", "Intyg", "Inbjudan"))
    early.direction = late.direction = direction
    desk.mark(early)
    for record in (early, late, unmarked):
        desk.report(record)
    assert [provision for _, provision in desk.list_annexes()] == [MARK.provision, "", ""]
    desk.summon()

    desk.mark(late)
    desk.run(register_marks.unmark_case, case_id=desk.case.id, serial=early.serial)

    assert [provision for _, provision in desk.list_annexes()] == ["", MARK.provision, ""]
    assert not secrecy.list_grounds(desk.session, desk.list_items()[0])
    assert secrecy.list_grounds(desk.session, queries.find_last_summons_with_document(desk.session, desk.meeting.id))


def test_rule_o3_a_quoted_record_makes_the_item_secret_until_it_is_reported_by_number(desk):
    desk.report(desk.receive("Inbjudan"))
    note = desk.report(desk.note("Klagomål"))
    desk.mark(note)
    (item,) = desk.list_items()
    assert secrecy.find_provision(desk.session, item) == MARK.provision

    desk.run(reported_records.take_back_report, record=note)
    desk.report(note)

    assert (secrecy.find_provision(desk.session, item), "Klagomål" in item.background) == ("", False)


def test_the_item_follows_a_move_and_a_correction(desk):
    desk.report(desk.receive("Yttrande", {"Tabell.txt": b"Siffror"}))
    desk.report(desk.note("Årsbok"))
    case = desk.run(register_cases.open_case, heading="Budget")

    letter, note = (desk.run(move_record, case_id=desk.case.id, serial=n, to_case_id=case.id) for n in (1, 2))
    facts = RecordFacts(direction=letter.direction, dated=letter.dated, counterpart="Åsa", content="Remissvar")
    desk.run(register_records.correct_record, case_id=case.id, serial=1, facts=facts)
    assert desk.list_annexes()[0] == (f"Handling {case.number}-1", "")
    desk.report(letter)
    desk.report(note)

    assert desk.list_annexes() == [(f"Remissvar ({case.number}-1)", ""), (f"Tabell ({case.number}-1)", "")]
    assert list(desk.list_items()[0].background.blocks) == [{"punkt": f"Handling {note.number}: Årsbok"}]
    desk.summon()
    desk.run(
        reported_records.take_back_report,
        record=desk.run(move_record, case_id=case.id, serial=2, to_case_id=desk.case.id),
    )
    assert desk.list_items()[0].background == ""


def test_an_erased_or_voided_record_leaves_the_agenda(desk):
    erased, voided, remaining = (desk.report(desk.receive(subject)) for subject in ("Krusbär", "Import", "Inbjudan"))

    desk.run(erase_record, record_id=erased.id, ground=Ground(GroundKind.PLAN, "3.1"))
    desk.run(register_cases.void_imported, record_ids=[voided.id])

    assert (desk.list_annexes(), desk.list_waiting()) == ([as_annex(remaining)], [])
    assert not find_passage(desk.session, desk.actor, Passage("Krusbär")).groups
    with pytest.raises(DomainError, match="record_gone"):
        desk.report(erased)


@pytest.mark.parametrize("is_cancelled", [True, False])
def test_an_item_that_comes_back_lacks_what_was_taken_back_meanwhile(desk, is_cancelled):
    first, second = (desk.report(desk.receive(subject)) for subject in ("Yttrande", "Inbjudan"))
    if is_cancelled:
        desk.run(send_summons.cancel_meeting, meeting=desk.meeting, reason="Snö")
    else:
        desk.run(agenda.remove_item, meeting=desk.meeting, item_id=desk.list_items()[0].id)
    assert desk.list_waiting() == [first, second]
    desk.run(reported_records.take_back_report, record=first)

    if is_cancelled:
        desk.run(planning.reinstate_meeting, meeting=desk.meeting)
    else:
        (entry,) = items.list_removal_entries(desk.session, desk.meeting.id)
        desk.run(restore_item.restore_removed, meeting=desk.meeting, entry_id=entry.id)

    assert (desk.list_annexes(), desk.list_waiting()) == ([as_annex(second)], [])


def test_a_marked_and_a_withdrawn_annex_stay_so_after_a_cancellation(desk):
    letter = desk.report(desk.receive("Yttrande", {"Tabell.txt": b"Siffror"}))
    desk.run(annex_files.edit_annex, meeting=desk.meeting, number=1, title="", secrecy=MARK.provision)
    desk.summon()
    desk.run(
        annex_withdrawal.set_withdrawn, meeting=desk.meeting, file_id=letter.files[1].file_version_id, withdrawn=True
    )
    desk.run(send_summons.cancel_meeting, meeting=desk.meeting, reason="Snö")
    later = desk.plan_later()

    desk.run(reported_records.take_up_records, meeting=later)

    assert desk.list_annexes(later) == [as_annex(letter, MARK.provision)]


@pytest.mark.parametrize("outcome", [None, Outcome.TABLED, Outcome.WITHDRAWN])
def test_after_the_meeting_only_what_was_not_dealt_with_waits(desk, world, clock, outcome):
    records = [desk.report(desk.receive("Yttrande")), desk.report(desk.note("Årsbok"))]
    desk.summon()
    clock.stop("2017-02-24T15:00")
    cycle.hold(desk.session, world, desk.meeting)
    with pytest.raises(DomainError, match="meeting_opened"):
        desk.run(reported_records.take_back_report, record=records[0])
    if outcome:
        paragraphs = cycle.load_minutes_facts(desk.session, desk.meeting).paragraphs
        (paragraph,) = (row for row in paragraphs if row.heading == "Meddelanden")
        desk.run(set_outcome, meeting=desk.meeting, paragraph_id=paragraph.id, outcome=outcome)

    cycle.freeze_and_sign(desk.session, world, desk.meeting)

    assert desk.list_waiting() == (records if outcome else [])
    assert list_violations(desk.session) == []


def test_records_are_taken_up_apart_from_other_matters(desk):
    values = {"body_id": desk.meeting.body_id, "reason": WaitingReason.WISHED, "kind": ItemKind.DECISION}
    taken, left = (
        desk.run(waiting_matters.enqueue_matter, heading=heading, **values) for heading in ("Hyran", "Resan")
    )
    other_item = desk.run(waiting_matters.take_up_matter, meeting=desk.meeting, waiting_id=taken.id)
    desk.run(reported_records.report_record, record=desk.note("Årsbok"), meeting_id=None)

    desk.run(reported_records.take_up_records, meeting=desk.meeting)

    assert [item.heading for item in desk.list_items()] == ["Meddelanden"]
    assert (other_item.background, left.waits) == ("", True)


def test_rule_o3_a_record_is_cited_by_number_until_its_title_is_approved(desk, office):
    letter, note = desk.receive("Klagomål", {"Intyg.txt": b"Text"}), desk.note("Samtal")
    for record in (letter, note):
        press(office, record, approves_title="")

    assert desk.list_annexes() == [(f"Handling {letter.number}", ""), (f"Handling {letter.number}, fil 2", "")]
    assert "Samtal" not in desk.list_items()[0].background

    press(office, letter)
    assert desk.list_annexes() == [as_annex(letter), (f"Intyg ({letter.number})", "")]


def test_a_file_that_another_item_also_has_stays_readable_when_its_record_is_taken_back(desk, world, as_user):
    letter = desk.report(desk.receive("Årsmötet"))
    other = desk.run(agenda.add_item, meeting=desk.meeting, heading="Ombud till årsmötet")
    papers = [("Inbjudan", letter.files[0].file_version.id, "")]
    desk.run(annex_files.attach_stored_files, meeting=desk.meeting, item_id=other.id, papers=papers)
    desk.summon()
    (number,) = (row.number for row in items.list_annexes(desk.session, desk.meeting.id) if row.item_id == other.id)

    desk.run(reported_records.take_back_report, record=letter)

    assert desk.list_annexes() == [("Inbjudan", "")]
    assert as_user(world.chair).get(f"{MEETING}/las-handlingar/bilaga/{number}").status_code == 200


def test_a_copy_of_an_item_gets_no_mark_of_its_own_from_their_common_case(desk):
    item = desk.run(agenda.add_item, meeting=desk.meeting, heading="Skrivelser", case_id=desk.case.id)
    mark_secret(desk.session, desk.case.id)
    desk.session.flush()

    assert secrecy.list_grounds(desk.session, item)
    assert choose_mark_of_copy(desk.session, item) == ""
