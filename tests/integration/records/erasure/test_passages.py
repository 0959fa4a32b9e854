"""The office finds a text in everything that is stored, and blanks it with its copies."""

import json
import logging
from datetime import date, timedelta
from io import BytesIO

import docx
import pytest
from sqlalchemy import select, update
from sqlalchemy.exc import DBAPIError

from app.association.register.services import cases as register_cases
from app.documents.files import services as files
from app.documents.files.domain import MESSAGE_KIND
from app.documents.files.models import PdfCopy
from app.documents.sealing.models import PdfExport
from app.funding.applications.domain.states import OpinionState, Stance
from app.funding.applications.models import Opinion, Preparation
from app.funding.applying.models import SectionComment
from app.funding.applying.services import collaborators, completions, questions, submissions
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.core.state_machine import JobState
from app.kernel.database import audit_chain, audit_log, wordings
from app.kernel.database.audit_chain import verifications
from app.kernel.database.erasure_log import ERASED_TEXT, Erasure
from app.kernel.database.holds import Stays
from app.kernel.database.storage import get_storage
from app.kernel.mail.outbox import queue_mail
from app.kernel.text.rich.editor_tree import build_tree
from app.kernel.text.rich.rich_text import RichText
from app.meetings.agenda.models import AgendaItem
from app.meetings.agenda.queries.summons.deliveries import load_history
from app.meetings.agenda.services.items.agenda import add_item
from app.meetings.minutes.domain.terms import ChangeKind, Ruling
from app.meetings.minutes.models import Attendance, AttendanceChange, Paragraph
from app.meetings.minutes.queries import load_minutes
from app.meetings.minutes.services.decision import rulings
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.packets import services as packets
from app.meetings.reader.models import PrivateNote
from app.meetings.review.models import REMOVED_COMMENT
from app.meetings.review.services import drafts
from app.records.erasure.domain.grounds import Fate, Ground, GroundKind
from app.records.erasure.domain.passages import Passage
from app.records.erasure.queries import passage_search
from app.records.erasure.queries.hits import find_passage
from app.records.erasure.services import record_act
from app.records.erasure.services.files import erase_file_everywhere
from app.records.erasure.services.passages import blank_passage
from app.reporting.goals.models import GoalYear
from app.site.search import wiring as search
from tests.factories import cycle, meetings
from tests.factories.applications import create_application, full_answers
from tests.factories.people import PASSWORD, actor_for, create_login, create_person
from tests.integration.records.erasure.conftest import DIAGNOSIS, GROUND, NAME
from tests.support import tampering, traces
from tests.support.people import actor_of
from tests.support.second_factor import build_signing_credentials

SENTENCE = f"Petra {NAME} har {DIAGNOSIS}"
# Half of the name is bold.
RICH = RichText.from_blocks(
    [{"stycke": f"{SENTENCE}. Resten står kvar.", "utseende": [{"fran": 6, "till": 10, "fet": True}]}]
)


def find(session, actor, text=NAME):
    session.flush()
    return find_passage(session, actor, Passage(text))


def list_fates(findings):
    return {(hit.ref.table, hit.column, hit.fate) for group in findings.groups for hit in group.hits}


def settle(session):
    """Do what the worker does: seal the rows and index the files."""
    audit_chain.seal_new_rows(session)
    session.commit()
    while search.read_files():
        pass


@pytest.fixture
def applying(db_session, world):
    """A draft, and the arguments with which its applicant acts on it."""
    user = create_login(db_session, create_person(db_session, email="asa@sokande.example"))
    application = create_application(db_session, applicant=user.person)
    return application, {"actor": actor_for(user, (Role.APPLICANT, None)), "application_id": application.id}


@pytest.mark.both_databases
def test_a_passage_goes_from_an_application_and_all_its_copies_through_the_pages(
    db_session, office, world, director, applying, outbox, caplog
):
    application, applicant = applying
    collaborators.add_comment(db_session, key="need", text=SENTENCE, **applicant)
    submissions.submit_application(db_session, **applicant)
    questions.ask_question(db_session, text=f"Hej. {SENTENCE}.", **applicant)
    request = completions.request_completion(
        db_session, points=[("budget", RICH)], due_on=date(2017, 3, 1), **applicant | {"actor": director}
    )
    unrelated = register_cases.open_case(db_session, actor=director, heading=f"Brev: {SENTENCE}")
    settle(db_session)
    caplog.set_level(logging.DEBUG)
    assert {"completion_point.text_blocks", "word files", "files", "search_passage.text"} <= traces.find_traces(
        DIAGNOSIS
    )

    found = office.post("/diarium/text", data={"text": SENTENCE.upper()})
    assert all(label in found.words for label in ("Punkt i en begäran om komplettering", "Fråga till kansliet"))
    own, other = sorted(find(db_session, director, SENTENCE).groups, key=lambda group: -len(group.hits))
    assert [place.ref for place in other.places] == [("case_file", unrelated.id)]

    def confirm(group, **changes):
        credentials = build_signing_credentials(db_session, world.director, PASSWORD)
        preview = office.post(
            "/diarium/text/gallra", data={"text": SENTENCE, "place": [choice.key for choice in group.choices]}
        )
        answers = preview.form("/diarium/text/gallra") | {"kind": "not_a_record", "reference": "Skrevs av misstag"}
        return office.post("/diarium/text/gallra", data=answers | credentials | changes)

    for fault in ({"code": "000000"}, {"reference": f"Om {NAME}"}, {"shown": "0" * 64}):
        assert confirm(own, **fault).status_code == 422
    assert db_session.scalars(select(Erasure)).all() == []
    assert f"Texten står kvar på {len(other.hits)} ställen" in confirm(own).words
    done = confirm(other)
    assert "Sökningen hittar den inte längre" in done.words
    assert done.tree.xpath("//form[@class='post-button']/input[@name='text']/@value") == ["Petra", NAME, DIAGNOSIS]

    db_session.expire_all()
    assert request.points[0].text == f"{ERASED_TEXT}. Resten står kvar."
    assert [mail.recipient for mail in outbox()[-2:]] == [world.chair.person.email] * 2
    assert office.get(f"/ansokningar/{application.id}").status_code == 200
    assert NAME not in caplog.text
    settle(db_session)
    traces.assert_erased(NAME, DIAGNOSIS)


def test_a_summons_is_made_again_and_its_unsent_email_is_stopped(db_session, world, director, outbox):
    meeting = meetings.create_seed_meeting(db_session, world)
    item = add_item(db_session, actor=director, meeting=meeting, heading=f"Brev från {NAME}", background=RICH)
    summons = meetings.send_summons(db_session, world, meeting)
    settle(db_session)
    old_sha256 = summons.file_version.sha256

    findings = find(db_session, director)
    assert len(findings.groups) == 1
    blank_passage(db_session, actor=director, findings=findings, ground=GROUND)

    assert item.heading == f"Brev från {ERASED_TEXT}"
    latest = load_history(db_session, meeting)[0]
    assert (latest.action, latest.who) == ("erasure.erased", director.name)
    assert item.background.blocks[0]["utseende"] == [{"fran": 6, "till": 6 + len(ERASED_TEXT), "fet": True}]
    assert summons.file_version.sha256 != old_sha256
    assert {attachment["sha256"] for mail in outbox() for attachment in mail.attachments} == {
        summons.file_version.sha256
    }
    settle(db_session)
    traces.assert_erased(NAME)
    assert "word files" in traces.find_traces("Resten står kvar")


def test_a_draft_is_found_but_not_shown_to_the_office(db_session, office, director, applying):
    _, applicant = applying
    collaborators.add_comment(db_session, key="need", text=SENTENCE, **applicant)

    page = office.post("/diarium/text", data={"text": NAME})

    assert "Ett utkast till ansökan" in page.words
    assert DIAGNOSIS not in page.text
    assert list_fates(find(db_session, director)) == {("section_comment", "text", Fate.BLANK)}


def test_a_private_note_and_its_earlier_wording_are_blanked_unread(db_session, world, director):
    meeting = meetings.create_meeting(db_session, world)
    note = PrivateNote(
        meeting_id=meeting.id, person_id=world.chair.person_id, heading="", text=SENTENCE, written_at=clock.now()
    )
    db_session.add(note)
    db_session.flush()
    replaced = wordings.Text("text", "Anteckning", SENTENCE, json.dumps(build_tree(RICH.blocks)))
    wordings.keep(db_session, wordings.Owner("private_note", note.id), [replaced], user_id=None)

    findings = find(db_session, director)
    blank_passage(db_session, actor=director, findings=findings, ground=GROUND)

    assert [(hit.ref.table, hit.excerpt) for hit in findings.blankable] == [
        ("private_note", None),
        ("earlier_wording", None),
    ]
    assert db_session.execute(select(wordings.EarlierWording.words, wordings.EarlierWording.tree)).all() == [
        (note.text, "")
    ]
    assert note.text == f"Petra {ERASED_TEXT} har {DIAGNOSIS}"


def test_an_uploaded_file_leads_to_its_own_erasure(db_session, office, director, letter):
    page = office.post("/diarium/text", data={"text": DIAGNOSIS})

    assert f"/diarium/{letter.case_id}/fil/{letter.files[0].file_version_id}/gallra" in page.text
    with pytest.raises(DomainError, match=r"erasure\.nothing_to_blank"):
        blank_passage(db_session, actor=director, findings=find(db_session, director, DIAGNOSIS), ground=GROUND)


def test_too_many_hits_cannot_be_blanked(db_session, director, monkeypatch):
    monkeypatch.setattr(passage_search, "MAX_ROWS", 1)
    for number in range(2):
        register_cases.open_case(db_session, actor=director, heading=f"{NAME} {number}")

    findings = find(db_session, director)

    assert (findings.complete, findings.blankable) == (False, [])


def test_a_writer_removes_only_her_own_comment_on_an_application(db_session, director, applying):
    _, applicant = applying
    comment = collaborators.add_comment(db_session, key="need", text=SENTENCE, **applicant)
    db_session.commit()

    with pytest.raises(NotFound):
        collaborators.remove_comment(db_session, comment_id=comment.id, **applicant | {"actor": director})
    collaborators.remove_comment(db_session, comment_id=comment.id, **applicant)

    assert db_session.scalars(select(SectionComment)).all() == []
    db_session.commit()
    traces.assert_erased(NAME)


@pytest.fixture
def paragraph(db_session, world):
    """The first § of draft minutes, with the sentence in its background."""
    meeting = cycle.create_closed_meeting(db_session, world)
    first = db_session.scalars(select(Paragraph).filter_by(meeting_id=meeting.id).order_by(Paragraph.position)).first()
    first.background = SENTENCE
    return meeting, first


def test_minutes_are_blanked_only_until_they_are_locked(db_session, office, world, director, paragraph):
    meeting, first = paragraph
    blank_passage(db_session, actor=director, findings=find(db_session, director, DIAGNOSIS), ground=GROUND)
    version = cycle.freeze_and_sign(db_session, world, meeting)
    sha256 = version.file_version.sha256

    page = office.post("/diarium/text/gallra", data={"text": NAME})

    fates = list_fates(find(db_session, director))
    assert {("paragraph", "background", Fate.STAY), ("file_version", "data", Fate.STAY)} <= fates
    assert {fate for *_, fate in fates} == {Fate.STAY}
    assert Stays.MINUTES.value in page.words
    assert "Grund för gallringen" not in page.words
    assert (first.background, version.file_version.sha256) == (f"Petra {NAME} har {ERASED_TEXT}", sha256)


@pytest.mark.both_databases
def test_unlocked_minutes_lose_the_text_also_when_a_later_version_is_signed(db_session, world, director, paragraph):
    meeting, first = paragraph
    voided = minutes_lock.freeze_minutes(db_session, actor=director, meeting=meeting)
    cycle.sign(db_session, meeting, voided, world.chair)
    assert {hit.remark for hit in find(db_session, director).groups[0].hits} == {
        "Protokollet är låst för justering. Texten kan gallras om protokollet låses upp."
    }
    minutes_lock.unlock_minutes(db_session, actor=director, meeting=meeting, reason="Fel uppgift")
    first.background = "En annan text"
    signed = cycle.freeze_and_sign(db_session, world, meeting)
    settle(db_session)

    blank_passage(db_session, actor=director, findings=find(db_session, director), ground=GROUND)

    assert f"Petra {ERASED_TEXT} har {DIAGNOSIS}" in str(voided.data)
    assert (voided.file_version.sha256 == voided.sha256, signed.file_version.sha256 == signed.sha256) == (False, True)
    settle(db_session)
    traces.assert_erased(NAME)
    assert [finding for checks in verifications(db_session) for check in checks for finding in check.findings] == []


def test_the_lock_asks_about_a_clause_with_blanked_text(db_session, director, paragraph):
    meeting, _ = paragraph
    decided = next(row for row in load_minutes(db_session, meeting.id).paragraphs if row.draft.clauses)
    word = max(decided.draft.clauses[0].text.split(), key=len)
    blank_passage(db_session, actor=director, findings=find(db_session, director, word), ground=GROUND)

    def list_questioned():
        problems = minutes_lock.list_freezing_problems(db_session, load_minutes(db_session, meeting.id))
        return [row.position for row in problems if row.code == "freeze.unconfirmed" and ERASED_TEXT in row.sentence]

    assert decided.place in list_questioned()
    with pytest.raises(DomainError, match=r"freeze\.incomplete"):
        minutes_lock.freeze_minutes(db_session, actor=director, meeting=meeting)
    rulings.confirm_text(db_session, actor=director, meeting=meeting, paragraph_id=decided.id)
    assert decided.place not in list_questioned()


def test_a_paragraph_is_labelled_by_its_own_heading(db_session, director, paragraph):
    _, first = paragraph
    db_session.get(AgendaItem, first.agenda_item_id).heading = f"Plan för {ERASED_TEXT}"
    first.heading = f"Plan för {NAME}"

    (group,) = find(db_session, director).groups

    assert {(hit.column, hit.within) for hit in group.hits} == {("heading", ""), ("background", first.heading)}


def test_a_recused_officer_neither_reads_nor_blanks(db_session, director, paragraph):
    meeting, first = paragraph
    attendance = db_session.scalars(select(Attendance).filter_by(meeting_id=meeting.id, person_id=director.person_id))
    span = {"from_paragraph_id": first.id, "to_paragraph_id": first.id}
    db_session.add(
        AttendanceChange(attendance_id=attendance.one().id, kind=ChangeKind.RECUSED, ruling=Ruling.UNDISPUTED, **span)
    )

    (group,) = find(db_session, director).groups

    assert [(hit.excerpt, hit.fate) for hit in group.hits] == [(None, Fate.ELSEWHERE)]


@pytest.mark.both_databases
def test_a_comment_on_draft_minutes_is_removed_by_its_writer_or_blanked_by_the_office(
    db_session, office, world, director, paragraph
):
    meeting, first = paragraph
    first.background = ""
    chair, place = actor_of(db_session, world.chair), {"meeting": meeting, "paragraph_id": first.id}
    own = drafts.comment_on_draft(db_session, actor=director, text=f"Stryk {DIAGNOSIS}", **place)
    other = drafts.comment_on_draft(db_session, actor=chair, text=f"Stryk {NAME}", **place)
    settle(db_session)
    draft = f"/sammantraden/{meeting.day.isoformat()}/granskning/utkast"

    assert office.get(draft).text.count("/ta-bort") == 1
    assert [office.post(f"{draft}/kommentar/{row.id}/ta-bort").status_code for row in (other, own)] == [404, 303]
    blank_passage(db_session, actor=director, findings=find(db_session, director), ground=GROUND)

    db_session.expire_all()
    assert [(row.text, row.open) for row in (own, other)] == [(REMOVED_COMMENT, False), (f"Stryk {ERASED_TEXT}", True)]
    db_session.commit()
    traces.assert_erased(NAME, DIAGNOSIS)


@pytest.mark.both_databases
def test_a_sent_opinion_changes_only_by_an_erasure(db_session, world, director, applying):
    application, applicant = applying
    submissions.submit_application(db_session, **applicant)
    sent = {"state": OpinionState.SENT, "stance": next(iter(Stance)), "sent_at": clock.now(), "text_words": SENTENCE}
    opinion = Opinion(member_organisation_id=world.members[0].id, position=1, **sent)
    facts = {"number": 1, "assigned_at": clock.now()}
    db_session.add(Preparation(application_id=application.id, body_id=world.board.id, opinions=[opinion], **facts))
    db_session.flush()
    with pytest.raises(DBAPIError), db_session.begin_nested():
        db_session.execute(update(Opinion).values(text_words="Andra ord"))

    blank_passage(db_session, actor=director, findings=find(db_session, director, SENTENCE), ground=GROUND)

    assert db_session.scalars(select(Opinion.text_words)).all() == [ERASED_TEXT]


def store(session, filename, content=b"Innehall", kind="handling"):
    names = {"kind": kind, "title": "Fil", "filename": filename, "media_type": "text/plain"}
    return files.store(session, actor=None, content=content, **names)


def add_pdf_exports(session, file):
    """Add a finished PDF/A of the file and one that waits, as the worker leaves them. Return the PDF."""
    pdf = store(session, file.filename.replace(".txt", ".pdf"), b"%PDF-1.4")
    job = {"source_id": file.id, "asked_at": clock.now(), "claimed_until": clock.now()}
    session.add(PdfExport(sealed=False, state=JobState.DONE, file_version=pdf, **job))
    session.add(PdfExport(sealed=True, **job))
    return pdf


def queue_email(session, heading="Kallelse", **details):
    removed_meeting = {"subject_type": "meeting", "subject_id": 999}
    return queue_mail(session, recipient="ek@example.org", heading=heading, body="Hej", **removed_meeting, **details)


def test_a_files_name_is_blanked_also_in_its_pdf_and_its_content_stays(db_session, director):
    file = store(db_session, f"Intyg {NAME}.txt")
    pdf = add_pdf_exports(db_session, file)
    findings = find(db_session, director)

    blank_passage(db_session, actor=director, findings=findings, ground=GROUND)

    assert (file.filename, pdf.filename) == (f"Intyg {ERASED_TEXT}.txt", f"Intyg {ERASED_TEXT}.pdf")
    assert (files.read_content(file), files.read_content(pdf)) == (b"Innehall", b"%PDF-1.4")


def test_a_blanked_message_loses_its_pdfs_and_one_that_was_erased_meanwhile_stays_erased(db_session, director):
    message, erased = (store(db_session, "Fråga.txt", f"{word} {NAME}".encode(), MESSAGE_KIND) for word in ("Om", "Av"))
    pdf = add_pdf_exports(db_session, message)
    findings = find(db_session, director)
    assert {hit.ref.key for hit in findings.blankable} == {message.id, erased.id}
    erase_file_everywhere(db_session, record_act(db_session, director, "fil", GROUND), erased)

    blank_passage(db_session, actor=director, findings=findings, ground=GROUND)

    assert files.read_content(message).decode() == f"Om {ERASED_TEXT}"
    assert (pdf.is_erased, erased.is_erased, db_session.scalars(select(PdfExport)).all()) == (True, True, [])


def test_an_invitation_to_a_removed_meeting_and_frozen_json_are_blanked_and_it_is_logged(db_session, director):
    email = queue_email(db_session, calendar=f"SUMMARY:Om {NAME[:4]}\r\n {NAME[4:]}", calendar_method="REQUEST")
    year = GoalYear(year=2016, final_at=clock.now(), frozen=json.dumps({"text": f"Om {NAME}", "antal": 3}))
    db_session.add(year)

    act = blank_passage(db_session, actor=director, findings=find(db_session, director), ground=GROUND)

    assert (email.calendar, json.loads(year.frozen)) == (None, {"text": f"Om {ERASED_TEXT}", "antal": 3})
    assert [entry.action for entry in audit_log.list_entries(db_session, act)] == ["erasure.erased"]


def test_the_ground_may_not_repeat_the_passage_nor_be_the_plan_for_recent_bookkeeping(db_session, director):
    file = store(db_session, f"Lön till {NAME} om hon kan.txt", kind="underlag")

    for text, ground, code in (
        ("om hon kan", Ground(GroundKind.DECISION, "Stryk om hon kan"), "reference_has_passage"),
        (NAME, Ground(GroundKind.PLAN, "Rekvisitioner"), "bookkeeping_text_by_plan"),
    ):
        with pytest.raises(DomainError, match=code):
            blank_passage(db_session, actor=director, findings=find(db_session, director, text), ground=ground)

    assert (file.filename, db_session.scalars(select(Erasure)).all()) == (f"Lön till {NAME} om hon kan.txt", [])


@pytest.mark.sqlite_only
def test_a_copy_that_the_database_will_not_change_is_named(db_session, director):
    queue_email(db_session, heading=f"Om {NAME}")
    findings = find(db_session, director)
    db_session.connection().exec_driver_sql(
        "CREATE TRIGGER frozen BEFORE UPDATE ON outbox_message BEGIN SELECT RAISE(ABORT, 'frozen'); END"
    )

    with pytest.raises(DomainError, match="not_blankable") as refusal:
        blank_passage(db_session, actor=director, findings=findings, ground=GROUND)

    db_session.rollback()
    assert refusal.value.details == {"places": findings.blankable[0].description}


def test_an_application_of_an_early_release_is_made_again_from_its_blanked_answers(db_session, director, world):
    application = create_application(db_session, answers=full_answers(initiative={"name": f"Stöd till {NAME}"}))
    file = submissions.submit_application(db_session, actor=director, application_id=application.id).file_version
    tampering.execute(db_session, "UPDATE file_version SET data = NULL WHERE id = :id", id=file.id)
    db_session.expire_all()

    blank_passage(db_session, actor=director, findings=find(db_session, director), ground=GROUND)

    words = "".join(docx.Document(BytesIO(files.read_content(file))).element.xpath("//w:t/text()"))
    assert (f"Stöd till {ERASED_TEXT}" in words, NAME in words) == (True, False)


@pytest.mark.parametrize("is_summoned", [False, True])
def test_a_packet_that_is_being_made_of_blanked_text_starts_over(db_session, world, director, is_summoned):
    meeting = meetings.create_meeting(db_session, world)
    add_item(db_session, actor=director, meeting=meeting, heading=f"Brev från {NAME}")
    if is_summoned:
        meetings.send_summons(db_session, world, meeting)
    packet = packets.request_packet(db_session, actor=director, meeting=meeting)
    packet.state, packet.tries, packet.claimed_until = JobState.RUNNING, 1, clock.now() + timedelta(minutes=5)
    db_session.add(PdfCopy(source_sha256="a" * 64, pdf_sha256=get_storage().put(b"%PDF-1.4 utkast")))

    blank_passage(db_session, actor=director, findings=find(db_session, director), ground=GROUND)

    assert (packet.tries, packet.claimed_until) == (2, clock.now())
    assert db_session.scalars(select(PdfCopy)).all() == []


@pytest.mark.both_databases
@pytest.mark.parametrize("sought", ["7203154412", "19720315-4412"])
def test_a_mistyped_number_is_found_however_it_is_stored(db_session, sought):
    spellings = ("19720315-4412", "7203154412", "1972-03-15 4412")
    cases = [register_cases.open_case(db_session, actor=None, heading="Ärende") for _ in spellings]
    for case, spelling in zip(cases, spellings, strict=True):
        case.heading = f"Om {spelling}"
    db_session.flush()

    matches = passage_search._scan_table(db_session, "case_file", Passage(sought))

    assert {match.excerpt.found for match in matches} == set(spellings)
