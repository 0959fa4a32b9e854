"""A styrdokument's version applies through its signed §, and each reader finds the right one."""

from datetime import date
from io import BytesIO

import pytest
from sqlalchemy import select

from app.association.organisation.services.board_size import confirm_board_seats
from app.association.register.domain.authority import CorrectorRole, SignedCorrection
from app.association.register.domain.rulings import Verdict
from app.association.register.services.readers import list_exposures_of
from app.decisions.governing.domain import Period, compute_periods
from app.decisions.governing.models import GoverningDocument, GoverningVersion
from app.decisions.governing.services import document_edits
from app.decisions.matters.domain import AppealCourse, AppealOutcome
from app.decisions.matters.queries import list_signed
from app.decisions.matters.queries.appeals import list_signed_paragraphs
from app.decisions.matters.services import appeals, audit, find_matter, late_rulings
from app.decisions.matters.services.signed_paragraphs import check_correction, on_corrected
from app.decisions.own_duties.models import OwnDuty
from app.decisions.own_duties.queries import list_active
from app.decisions.own_duties.services import DutyFacts, add_duty, set_ended
from app.kernel.core.errors import DomainError
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.models import AgendaItem, Annex, WaitingMatter, WithdrawnAnnex
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.summons import send_summons
from app.meetings.corrections.domain.correction import CorrectionRequest
from app.meetings.corrections.services.drafts import prepare_correction
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services.decision import outcomes
from app.meetings.minutes.services.decision.rulings import set_ruling
from app.meetings.minutes.services.locking import minutes_lock
from app.records.archive.queries import rows as archive
from app.records.erasure.domain.grounds import Protection
from app.records.erasure.queries.protection import find_file_protection
from tests.factories import cycle, immediately
from tests.factories.deciding import decide, finish, list_waiting, mark_secret, open_at, take_up_first, write_clauses
from tests.factories.decisions import record_paragraph
from tests.factories.meetings import create_meeting
from tests.factories.office_files import pdf
from tests.integration.decisions.matters.sitting import Sitting

pytestmark = [pytest.mark.usefixtures("clock"), pytest.mark.thorough(reason="a styrdokument changes seldom")]
NAME = "Delegationsordning"
LIST = "/forbundet/styrdokument"
OLD, NEW, THIRD = (pdf(words) for words in ("Gammal", "Ny", "Tredje"))
DECIDED = {"reference": "Styrelsen, § 8", "decided_on": "2015-02-26"}


def send(office, path, content=None, **values):
    upload = {"file": (BytesIO(content), "Regler.pdf")} if content else {}
    return office.post(path, data=office.get(path).form() | values | upload)


def add(office, content=OLD, **values):
    return send(
        office, f"{LIST}/nytt", content, **{"name": NAME, "kind": "delegation", "is_public": "y"} | DECIDED | values
    )


def propose(office, path, meeting=None, content=NEW, day="2017-06-01"):
    return send(
        office, f"{path}/forslag", content, applies_from=day, meeting_id=meeting.id if meeting else 0
    ).status_code


def find_links(reader, path, text):
    return reader.get(path, follow_redirects=True).tree.xpath("//main//a[normalize-space()=$text]/@href", text=text)


def read(reader, path):
    return [reader.get(href).data for href in find_links(reader, path, NAME)]


def read_on(reader, *days):
    return [content for day in days for content in read(reader, f"{LIST}?dag={day}") or [None]]


def get_document(session):
    session.expire_all()
    return session.scalars(select(GoverningDocument)).one()


def list_annexes(session, meeting):
    session.expire_all()
    return session.scalars(select(Annex).filter_by(meeting_id=meeting.id)).all()


def test_a_ledamot_reaches_the_delegationsordning_and_the_members_without_the_menu(db_session, world, office, as_user):
    add(office, review_on="2018-01-31")
    member = as_user(world.board_users[2])

    (first_press,) = find_links(member, "/oversikt", "Styrdokument och ledamöter")

    assert read(member, first_press) == [OLD]
    assert find_links(office, first_press, "Ändra ledamöter") == [f"/forbundet/organ/{world.board.id}"]
    assert not find_links(member, first_press, "Ändra ledamöter")
    assert (
        member.get(first_press).tree.xpath("normalize-space(//*[@id='styrelsen']//tbody//th)")
        == world.chair.person.name
    )
    review = db_session.scalars(select(OwnDuty)).one()
    assert (review.due_on, review.case_id) == (date(2018, 1, 31), get_document(db_session).case_id)


def test_a_tabled_version_changes_nothing_and_the_auditor_sees_what_applied_on_any_day(
    db_session, world, office, as_user, new_client, clock
):
    first, second = (create_meeting(db_session, world, held_on=date(2017, month, 23)) for month in (3, 5))
    path = add(office).location
    (public,) = find_links(new_client(), "/styrdokument", NAME)
    propose(office, path, first)

    decide(db_session, world, clock, first, NAME, Outcome.TABLED)

    office = as_user(world.director)
    assert read_on(office, "2017-06-01") == [OLD]
    for day in ("2017-03-22", "2017-03-23"):
        assert send(office, f"{path}/registrera", NEW, **DECIDED | {"decided_on": day}).status_code == 422
    assert len(list_waiting(office, second)) == 1
    take_up_first(office, second)
    open_at(db_session, world, clock, second, NAME)
    office = as_user(world.director)
    assert (propose(office, path, content=THIRD), read_on(office, "2017-06-01")) == (422, [OLD])
    finish(db_session, world, second)

    auditor = as_user(world.auditor)
    assert read_on(auditor, "2015-02-26", "2017-05-31", "2017-06-01") == [OLD, OLD, NEW]
    assert read(auditor, "/aret/2017/revision") == [NEW, OLD]
    assert auditor.get(path).tree.xpath("//main//a[starts-with(@href, '/sammantraden/2017-05-23/protokoll#')]")
    assert new_client().get(public).data == OLD
    clock.stop("2017-06-01T00:30")
    assert new_client().get(public).data == NEW
    assert audit.list_findings(db_session) == []

    office = as_user(world.director)
    for day, content in (("2017-05-31", OLD), ("2017-06-01", NEW)):
        decision = {"heading": "Inköp", "ground": "Punkt 3", "clauses-0": "köpa en dator", "decided_on": day}
        response = send(office, "/delegationsbeslut/nytt", **decision, decided_by_id=world.director.person_id)
        assert read(office, response.location) == [content]


def test_after_an_adoption_come_a_corrected_file_a_rejection_and_an_annulment(
    db_session, world, office, director, as_user, clock
):
    first, second = (create_meeting(db_session, world, held_on=date(2017, month, 23)) for month in (3, 5))
    path = add(office).location
    propose(office, path, first)
    item_id = list_annexes(db_session, first)[0].agenda_item_id
    annex_files.add_annex(
        db_session, actor=director, meeting=first, item_id=item_id, title="PM", filename="PM.pdf", content=pdf("PM")
    )
    matter = find_matter(db_session, get_document(db_session).case_id)
    at = open_at(db_session, world, clock, first, NAME)
    with pytest.raises(DomainError, match=r"governing\.day"):
        set_ruling(db_session, **at, ruling=matter.build_ruling(Verdict.ADOPT, {}))
    assert len(matter.list_cautions(matter.build_ruling(Verdict.ADOPT, {"applies_from": "2017-03-22"}))) == 1
    set_ruling(db_session, **at, ruling=matter.build_ruling(Verdict.ADOPT, {"applies_from": "2017-04-01"}))
    finish(db_session, world, first)
    office = as_user(world.director)

    correct, _ = find_links(office, path, "Rätta filen")  # the adopted version, and the registered one
    send(office, correct, THIRD)
    assert read_on(office, "2017-03-31", "2017-04-01") == [OLD, THIRD]
    assert [office.get(href).data for href in find_links(office, path, "Regler.pdf")] == [THIRD, NEW, OLD]
    assert send(office, correct.replace("ratta", "ta-bort")).status_code == 422
    assert send(office, f"{path}/andra", kind="charter").status_code == 422
    send(office, find_links(office, path, "Ta bort versionen")[0])

    propose(office, path, second, pdf("Fjärde"))
    assert [annex.title for annex in list_annexes(db_session, second)] == [f"{NAME}, förslag"]
    with pytest.raises(DomainError):  # a rättelse of the old § cannot adopt the new proposal
        check_correction(db_session, at["paragraph_id"], matter.build_proposal().ruling)
    set_ruling(
        db_session, **open_at(db_session, world, clock, second, NAME), ruling=matter.build_ruling(Verdict.REJECT, {})
    )
    finish(db_session, world, second)
    office = as_user(world.director)
    assert (read_on(office, "2017-06-01"), get_document(db_session).proposed_file) == ([NEW], None)
    assert audit.list_findings(db_session) == []

    record_id = list_signed(db_session, matter.case_id)[0].record_id
    (decision,) = (each for each in list_signed_paragraphs(db_session, first) if each.record_id == record_id)
    course = AppealCourse(date(2017, 4, 3), outcome=AppealOutcome.ANNULLED)
    appeals.record_appeal(db_session, actor=director, decision=decision, course=course)
    assert read_on(office, "2017-06-01") == [OLD]


@pytest.mark.parametrize("doubt", ["words", "file at the table", "withdrawn", "notes", "background"])
def test_a_file_that_the_board_may_have_changed_waits_for_the_offices_check(
    db_session, world, office, as_user, new_client, clock, doubt
):
    def read_as_others():
        return read(new_client(), "/styrdokument") + read(as_user(world.chair), LIST)

    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 23))
    path = add(office).location
    propose(office, path, meeting, day="2017-03-23")
    at = open_at(db_session, world, clock, meeting, NAME)
    if doubt == "words":
        write_clauses(db_session, at, "punkt 4 stryks")
    elif doubt in {"notes", "background"}:
        setattr(db_session.get_one(Paragraph, at["paragraph_id"]), doubt, "Punkt 4 stryks.")
    elif doubt == "withdrawn":
        db_session.add(WithdrawnAnnex(meeting_id=meeting.id, file_version_id=get_document(db_session).proposed_file_id))
    else:
        upload = {"title": "Ny lydelse", "filename": "Ny.pdf", "content": THIRD, "secrecy": ""}
        annex_files.add_paragraph_annex(
            db_session, **at, item_id=list_annexes(db_session, meeting)[0].agenda_item_id, **upload
        )
    finish(db_session, world, meeting)
    office = as_user(world.director)
    assert (read(as_user(world.auditor), LIST), read_as_others()) == ([NEW], [])

    send(office, find_links(office, path, "Rätta filen")[0], THIRD)
    assert read_as_others() == [THIRD, THIRD]
    assert len(find_links(as_user(world.chair), path, "Regler.pdf")) == 2
    send(office, find_links(office, path, "Ta bort versionen")[0])
    assert read_as_others() == []
    (check,) = find_links(office, path, "lydelsen kontrolleras")
    send(office, f"{check}/gjord/1", note="Filen stämmer.")
    assert read_as_others() == [NEW, NEW]


def test_a_wrong_file_that_the_office_registered_is_replaced_in_one_step(db_session, office, new_client):
    path = add(office).location

    send(office, find_links(office, path, "Rätta filen")[0], NEW)

    (version,) = get_document(db_session).versions
    assert (version.reference, version.decided_on) == (DECIDED["reference"], date(2015, 2, 26))
    assert read(new_client(), "/styrdokument") == read(office, LIST) == [NEW]


def test_the_signers_are_told_that_an_added_clause_changes_the_wording(db_session, world, office, as_user, clock):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 23))
    propose(office, add(office).location, meeting)
    row = db_session.get_one(Paragraph, open_at(db_session, world, clock, meeting, NAME)["paragraph_id"])
    office, editor = as_user(world.director), "/sammantraden/2017-03-23/protokoll/skriv"

    for values in ({"clauses-0": "beloppsgränsen i punkt 3 ska vara 100 000 kr"}, {"do": "confirm_wording"}):
        url = f"{editor}/{row.position}"
        office.post(url, data=office.get(f"{editor}?oppen={row.position}").form(url) | values)
    db_session.expire_all()
    finish(db_session, world, meeting)

    statement = f"Den fritt skrivna texten ändrar lydelsen i {NAME}, men inte utgången eller dagen"
    assert row.draft["confirmation"]["statement"] == statement
    assert sum(bool(version.wording_check) for version in get_document(db_session).versions) == 1


@pytest.mark.parametrize("is_swapped", [False, True])
def test_a_file_that_was_swapped_after_the_summons_is_checked(db_session, world, office, director, clock, is_swapped):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 23))
    path = add(office).location
    propose(office, path, meeting)
    send_summons.send_summons(db_session, actor=director, meeting=meeting, after_version=0)
    assert propose(office, path, meeting, THIRD if is_swapped else None) == 303

    clock.stop("2017-03-23T15:00")
    cycle.open_with_duties(db_session, world, meeting)
    finish(db_session, world, meeting)

    assert sum(bool(version.wording_check) for version in get_document(db_session).versions) == is_swapped


def test_the_proposed_file_is_replaced_and_not_removed_and_the_background_stays(db_session, world, office, director):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 23))
    path = add(office).location
    propose(office, path, meeting)
    (annex,) = list_annexes(db_session, meeting)
    item = db_session.get_one(AgendaItem, annex.agenda_item_id)
    item.background = "Beloppen har setts över."

    with pytest.raises(DomainError, match=r"governing\.proposed_annex"):
        annex_files.remove_annex(db_session, actor=director, meeting=meeting, number=annex.number)
    assert propose(office, path, meeting, THIRD) == 303

    assert [annex.file_version.number for annex in list_annexes(db_session, meeting)] == [2]
    assert item.background == "Beloppen har setts över."


def test_a_waiting_proposal_needs_a_new_first_day_for_a_later_meeting(db_session, world, office, director):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 23))
    path = add(office).location
    assert [propose(office, path, content=content, day="2017-03-22") for content in (None, NEW)] == [422, 303]

    with pytest.raises(DomainError, match=r"governing\.day_passed"):
        find_matter(db_session, get_document(db_session).case_id).call_up(director, meeting.id)
    propose(office, path, meeting, content=None, day="2017-04-01")

    assert [annex.file_version.number for annex in list_annexes(db_session, meeting)] == [1]
    assert get_document(db_session).proposed_from == date(2017, 4, 1)


def test_a_proposal_is_replaced_moved_and_withdrawn(db_session, world, office):
    first, second = (create_meeting(db_session, world, held_on=date(2017, month, 23)) for month in (3, 5))
    path = add(office, None, reference="", decided_on="").location
    propose(office, path, first)
    stale = office.get(path).form(f"{path}/forslag/aterta")

    for number, meeting in enumerate((first, second, None, second), start=2):
        assert propose(office, path, meeting, pdf(f"Version {number}"), f"2017-06-0{number}") == 303
        annexed = [
            (each, annex.file_version.number) for each in (first, second) for annex in list_annexes(db_session, each)
        ]
        assert annexed == ([(meeting, number)] if meeting else [])
        assert len(list_waiting(office, first)) == (meeting is None)
    assert send(office, f"{path}/andra", repealed_on="2017-03-01", repeal_reference="§ 3").status_code == 422
    office.post(f"{path}/forslag/aterta", data=stale)
    assert get_document(db_session).meeting_on == second.held_on

    for _ in range(2):
        office.post(f"{path}/forslag/aterta")
    assert (list_annexes(db_session, second), list_waiting(office, second)) == ([], [])


def test_the_forbundsordning_is_registered_preserved_and_repealed(db_session, office, new_client):
    faults = ({"content": None}, {"content": b"x"}, {"reference": ""}, {"decided_on": ""}, {"decided_on": "2017-02-16"})
    assert {add(office, **fault).status_code for fault in faults} == {422}
    path = add(office, kind="charter").location
    assert propose(office, path) == 422

    send(
        office,
        f"{path}/registrera",
        NEW,
        reference="Älvby, § 4\nRegionen, § 9",
        decided_on="2016-11-01",
        applies_from="2017-01-01",
    )

    assert read_on(office, "2016-12-31", "2017-01-01") == [OLD, NEW]
    assert {find_file_protection(db_session, row.file) for row in get_document(db_session).versions} == {
        Protection.DECISION
    }
    assert GoverningVersion.__table__ in [table for _, table in archive.list_tables()]
    assert len(archive.list_rows(db_session, GoverningVersion.__table__, 2019)) == 2
    assert send(office, f"{path}/andra", repealed_on="2017-02-15").status_code == 422
    send(office, f"{path}/andra", kind="other", repealed_on="2017-02-15", repeal_reference="Medlemmarna")
    assert (read_on(office, "2017-02-14"), read(new_client(), "/styrdokument"), propose(office, path)) == (
        [NEW],
        [],
        422,
    )


@pytest.mark.parametrize("serial", [None, 1])
def test_nothing_unapproved_or_secret_is_handed_out(db_session, world, office, as_user, new_client, serial):
    path = add(office, pdf("Firman tecknas av 19811218-9876")).location
    document = get_document(db_session)
    (file,) = find_links(office, path, "Regler.pdf")
    readers = ((new_client(), f"/styrdokument/{document.id}"), (as_user(world.chair), file), (office, file))

    def list_answers():
        return [reader.get(address).status_code for reader, address in readers]

    assert list_answers() == [404, 200, 200]
    send(office, path, release_reason="Numret är ett exempel.")
    assert list_answers() == [200, 200, 200]
    send(office, f"{path}/andra", is_public="")
    assert list_answers() == [404, 200, 200]
    send(office, f"{path}/andra", is_public="y")
    assert [exposure.what for exposure in list_exposures_of(db_session, document.case)] == [f"Styrdokument: {NAME}"]
    mark_secret(db_session, document.case_id, serial)
    assert list_answers() == [404, 404, 200]
    assert NAME not in new_client().get("/styrdokument").words


def test_a_version_never_applies_if_a_later_decision_begins_first():
    january, july, june = (date(2027, month, 1) for month in (1, 7, 6))
    assert compute_periods([january, july, june], None) == [
        Period(january, date(2027, 5, 31)),
        None,
        Period(june, None),
    ]


def test_the_first_day_is_set_in_the_paragraph_and_no_correction_moves_it(
    db_session, world, office, director, as_user, clock
):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 23))
    propose(office, add(office).location, meeting)
    matter = find_matter(db_session, get_document(db_session).case_id)
    open_at(db_session, world, clock, meeting, NAME)
    sitting = Sitting(db_session, world, as_user(world.director), meeting, matter.case_id)
    assert sitting.read_form()["ruling_applies_from"] == "2017-06-01"
    sitting.save(ruling_applies_from="2017-04-01")
    finish(db_session, world, meeting)
    paragraph = sitting.paragraph
    in_words = CorrectionRequest("april", "maj", "Fel månad")
    ruling = matter.build_ruling(Verdict.ADOPT, {"applies_from": "2017-05-01"})
    signers = [(world.chair.person_id, CorrectorRole.CHAIR), (world.board_users[2].person_id, CorrectorRole.ATTESTER)]

    with pytest.raises(DomainError, match=r"correction\.in_ruling"):
        prepare_correction(db_session, actor=director, meeting=meeting, number=paragraph.number, request=in_words)
    with pytest.raises(DomainError, match=r"matter\.not_open"):
        on_corrected(db_session, director, paragraph.id, ruling, SignedCorrection(signers), "Rättelse 1")

    assert [row.applies_from for row in get_document(db_session).versions if row.record_id] == [date(2017, 4, 1)]


def test_a_replaced_file_is_the_annex_and_a_second_correction_leaves_its_check_done(
    db_session, world, office, director, clock
):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 23))
    path = add(office).location
    for content in (NEW, THIRD):
        propose(office, path, meeting, content)
    (annex,) = list_annexes(db_session, meeting)
    document = get_document(db_session)
    matter = find_matter(db_session, document.case_id)
    assert matter.store_annex(director, matter.build_proposal().ruling) == (NAME, annex.file_version_id)
    write_clauses(db_session, open_at(db_session, world, clock, meeting, NAME), "punkt 4 stryks")
    finish(db_session, world, meeting)
    (adopted,) = (version for version in document.versions if version.record_id)

    for words in ("Rättad", "Rättad igen"):
        upload = document_edits.Upload("Rättad.pdf", pdf(words))
        document_edits.correct_file(db_session, actor=director, document=document, version=adopted, file=upload)
        assert [done.number for done in adopted.wording_check.completions] == [1]


def test_a_review_that_is_tabled_with_its_proposal_waits_again_when_all_the_minutes_are_signed(
    db_session, world, office, director, clock
):
    def list_queued_duty_ids():
        return [row.own_duty_id for row in db_session.scalars(select(WaitingMatter)) if row.waits]

    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 23))
    path = add(office).location
    facts = DutyFacts("Översyn", date(2017, 3, 31), is_for_board=True)
    review = add_duty(db_session, actor=director, facts=facts, case_id=get_document(db_session).case_id)
    take_up_first(office, meeting)
    propose(office, path, meeting)
    at = open_at(db_session, world, clock, meeting, "Översyn")  # the item keeps its heading
    outcomes.set_outcome(db_session, **at, outcome=Outcome.TABLED)
    cycle.close(db_session, world, meeting)
    minutes_lock.declare_immediate(db_session, **at)
    version = minutes_lock.freeze_immediate(db_session, **at)

    for user in cycle.signers(world):
        immediately.sign(db_session, version, user)
    assert list_queued_duty_ids() == []
    cycle.freeze_and_sign(db_session, world, meeting)

    assert (list_queued_duty_ids(), review.completions) == ([review.id], [])


def test_a_first_proposal_needs_a_file_and_words_alone_never_adopt_it(db_session, office, director):
    path = add(office).location
    document = get_document(db_session)
    proposal = {"file": None, "applies_from": date(2017, 6, 1), "meeting_id": 0}
    with pytest.raises(DomainError, match=r"governing\.no_proposal"):
        document_edits.propose_version(db_session, actor=director, document=document, **proposal)
    db_session.rollback()
    propose(office, path)
    matter = find_matter(db_session, get_document(db_session).case_id)

    signed = record_paragraph(db_session, matter.case_id, matter.build_proposal().ruling.clauses)

    assert (document.awaiting_record_id, len(document.versions)) == (signed.record_id, 1)
    assert late_rulings.describe_obstacle(matter, signed) == ""


def test_a_finding_on_a_review_leads_to_the_document_but_adopts_nothing(
    db_session, world, office, director, as_user, clock
):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 23))
    path = add(office).location
    case_id = get_document(db_session).case_id
    agenda.add_item(
        db_session, actor=director, meeting=meeting, heading="Översyn", case_id=case_id, clauses=["se över beloppen"]
    )
    decide(db_session, world, clock, meeting, "Översyn")
    office = as_user(world.director)
    propose(office, path)
    confirm_board_seats(db_session, actor=None, seats=10)
    (finding,) = (row for row in audit.list_findings(db_session) if row.case_id == case_id)
    audit.store_findings(db_session, [finding])

    assert find_links(office, f"/sammantraden/beslut/kontroll/{finding.key}", f"Öppna {NAME}") == [path]
    (signed,) = list_signed(db_session, case_id)
    assert not signed.text_only
    ruling = find_matter(db_session, get_document(db_session).case_id).build_proposal().ruling
    with pytest.raises(DomainError, match=r"matter\.signed_with_ruling"):
        late_rulings.state_ruling(
            db_session, actor=director, case_id=case_id, record_id=signed.record_id, ruling=ruling
        )


@pytest.mark.parametrize("is_replaced", [False, True])
def test_a_reinstated_meeting_decides_on_the_present_proposal(db_session, world, office, as_user, clock, is_replaced):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 23))
    path = add(office).location
    propose(office, path, meeting, day="2017-04-01")
    send(office, "/sammantraden/2017-03-23/stall-in", reason="Sjukdom")
    if is_replaced:
        propose(office, path, content=THIRD, day="2017-06-01")

    office.post("/sammantraden/2017-03-23/hall-anda")
    decide(db_session, world, clock, meeting, NAME)

    in_force = read_on(as_user(world.board_users[2]), "2017-04-01", "2017-06-01")
    assert in_force == ([OLD, THIRD] if is_replaced else [NEW, NEW])


def test_a_proposal_keeps_the_clauses_of_a_review_at_the_same_meeting(db_session, world, office):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 23))
    path = add(office).location
    case_id = get_document(db_session).case_id
    review = {"heading": "Översyn", "due_on": "2017-04-01", "is_for_board": "y", "proposal": "att godkänna översynen"}
    send(office, f"/uppgifter/ny/{case_id}", **review)
    take_up_first(office, meeting)

    propose(office, path, meeting)
    propose(office, path, meeting, content=THIRD)

    item = db_session.scalars(select(AgendaItem).filter_by(case_id=case_id)).one()
    assert (item.ruling["verdict"], list(item.free_texts)) == ("adopt", ["godkänna översynen"])


@pytest.mark.parametrize("is_withdrawn", [False, True])
def test_a_reinstated_item_has_only_the_present_file_and_day(db_session, world, office, is_withdrawn):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 23))
    path = add(office).location
    propose(office, path, meeting, day="2017-04-01")
    item = db_session.scalars(select(AgendaItem).filter_by(case_id=get_document(db_session).case_id)).one()
    item.heading = "Reviderad ordning"
    annex_files.add_annex(
        db_session, actor=None, meeting=meeting, item_id=item.id, filename="PM.pdf", content=pdf("Skäl")
    )
    memo = max(list_annexes(db_session, meeting), key=lambda annex: annex.number).file_version
    send(office, "/sammantraden/2017-03-23/stall-in", reason="Sjukdom")
    if is_withdrawn:
        office.post(f"{path}/forslag/aterta")
    propose(office, path, content=THIRD if is_withdrawn else None, day="2017-06-01")

    office.post("/sammantraden/2017-03-23/hall-anda")

    files = {annex.number: annex.file_version for annex in list_annexes(db_session, meeting)}
    assert files == {1: get_document(db_session).proposed_file, 2: memo}
    assert (item.heading, item.ruling["terms"]) == ("Reviderad ordning", {"applies_from": "2017-06-01"})


def test_a_reinstated_review_does_not_take_up_a_waiting_proposal(db_session, world, office):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 23))
    path = add(office).location
    case_id = get_document(db_session).case_id
    item = agenda.add_item(db_session, actor=None, meeting=meeting, heading="Översyn", case_id=case_id)
    send(office, "/sammantraden/2017-03-23/stall-in", reason="Sjukdom")
    propose(office, path)

    office.post("/sammantraden/2017-03-23/hall-anda")

    assert get_document(db_session).meeting_on is None
    assert (item.heading, item.ruling, list_annexes(db_session, meeting)) == ("Översyn", None, [])


def test_a_repeal_ends_the_review_until_it_is_taken_back(db_session, office):
    path = add(office, review_on="2017-04-01").location

    def list_due_days(repealed_on):
        assert send(office, f"{path}/andra", repealed_on=repealed_on, repeal_reference="§ 9").status_code == 303
        return [duty.due_on for duty in list_active(db_session)]

    assert [list_due_days(day) for day in ("2017-02-15", "2017-03-01", "")] == [[], [], [date(2017, 4, 1)]]


@pytest.mark.both_databases
@pytest.mark.parametrize(
    ("is_public", "annex_mark", "is_open"), [("y", "", True), ("", "", False), ("y", "OSL", False)]
)
def test_rule_o3_an_inherited_mark_spares_a_published_file(
    db_session, world, office, as_user, is_public, annex_mark, is_open
):
    add(office, is_public=is_public)
    on_meeting = {"actor": cycle.office(world), "meeting": create_meeting(db_session, world)}
    item = agenda.add_item(db_session, **on_meeting, heading="Personal", kind=ItemKind.INFORMATION)
    item.secrecy = "39 kap. 2 § OSL"

    annex_files.add_annex(
        db_session, **on_meeting, item_id=item.id, filename="Kopia.pdf", content=OLD, title="Kopia", secrecy=annex_mark
    )

    assert read(as_user(world.board_users[2]), LIST) == [OLD] * is_open


def test_a_review_that_had_ended_before_a_repeal_stays_ended_when_that_is_taken_back(db_session, world, office):
    path = add(office, review_on="2017-04-01").location
    review = db_session.scalars(select(OwnDuty)).one()
    set_ended(db_session, actor=cycle.office(world), duty=review, is_ended=True, day=date(2017, 2, 1))
    db_session.commit()

    for repealed_on in ("2017-02-15", ""):
        assert send(office, f"{path}/andra", repealed_on=repealed_on, repeal_reference="§ 9").status_code == 303

    db_session.expire_all()
    assert review.ended_on == date(2017, 2, 1)
