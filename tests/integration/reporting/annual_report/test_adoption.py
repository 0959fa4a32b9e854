"""A document before the board: only an attested § adopts it, and only the file that it had."""

from datetime import date

import pytest

from app.association.register.domain.rulings import Verdict
from app.association.register.services import hooks as register_hooks
from app.decisions.matters.queries import list_signed
from app.decisions.matters.services import late_rulings, lifecycle
from app.decisions.matters.services.invariants import list_violations
from app.finance.books.domain.lines import STATE
from app.finance.budget import queries as budgets
from app.finance.budget import services as drafting
from app.finance.budget.domain.plan import BudgetItem
from app.finance.statements.domain.tables import PaperKind
from app.kernel.core import clock as kernel_clock
from app.kernel.core.errors import DomainError
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import WaitingMatter
from app.meetings.agenda.queries.items.agenda import list_item_annexes
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.meeting import planning
from app.meetings.calendar import queries as calendar
from app.meetings.calendar.domain import DutyKind
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services.locking import minutes_lock
from app.reporting.annual_report import notifications, queries
from app.reporting.annual_report.domain.states import DocumentState
from app.reporting.annual_report.services import adoption as adoption_services
from app.reporting.annual_report.services import dispatch
from tests.factories import board, cycle, deciding, decisions, earlier_release
from tests.factories import meetings as make_meetings
from tests.factories import year_documents as make
from tests.integration.decisions.matters.sitting import Sitting, hold
from tests.integration.reporting.annual_report.conftest import REPORT

pytestmark = pytest.mark.thorough(reason="done once a year; CI's whole year does it once")


@pytest.fixture
def proposal(db_session, world):
    """A frozen årsredovisning on the agenda of a meeting of today."""
    document = make.create_frozen_report(db_session, world)
    make.place_on_agenda(db_session, world, document)
    return document


def list_annex_file_ids(session, document):
    (meeting,) = agenda_queries.list_meetings_about_case(session, document.case_id)
    item = agenda_queries.find_item_about_case(session, meeting_id=meeting.id, case_id=document.case_id)
    return [paper.file_version_id for paper in list_item_annexes(session, item)]


def test_the_week_for_signing_begins_when_the_minutes_are_attested(db_session, world, director, clock):
    document = make.create_frozen_report(db_session, world)
    meeting = make_meetings.create_meeting(db_session, world)
    adoption_services.place_on_agenda(db_session, actor=director, document_id=document.id, meeting_id=meeting.id)
    make_meetings.send_summons(db_session, world, meeting)
    clock.stop("2017-02-24T15:00")
    cycle.hold(db_session, world, meeting)
    clock.stop("2017-03-08T10:00")
    cycle.freeze_and_sign.__wrapped__(db_session, world, meeting)

    [awaited] = notifications.list_awaited(db_session, date(2017, 3, 8))

    assert (document.adopted_on, awaited.since, awaited.due_on) == (
        date(2017, 2, 24),
        date(2017, 3, 8),
        date(2017, 3, 15),
    )


def test_rule_dec_the_attested_minutes_adopt_it(office, db_session, world, director, clock, outbox):
    document = make.create_frozen_report(db_session, world)
    assert "inget kommande sammanträde" in office.get(f"{REPORT}/dagordning").words
    assert "Årsredovisning 2016: lägg på dagordningen" in office.get("/oversikt").words
    meeting = make_meetings.create_meeting(db_session, world)
    office.post(f"{REPORT}/dagordning", data=office.get(f"{REPORT}/dagordning").form())
    assert "på dagordningen den 24 februari 2017" in office.get(REPORT).words
    assert list_annex_file_ids(db_session, document) == [document.frozen_id]
    make_meetings.send_summons(db_session, world, meeting)
    clock.stop("2017-02-24T15:00")
    cycle.hold(db_session, world, meeting)
    assert document.state is DocumentState.PROPOSED
    cycle.freeze_and_sign.__wrapped__(db_session, world, meeting)
    assert (document.state, document.adopted_on) == (DocumentState.ADOPTED, date(2017, 2, 24))
    signing_emails = [email for email in outbox() if email.heading == "Underteckna inom en vecka: Årsredovisning 2016"]
    assert len(signing_emails) == 5
    assert f"{REPORT}/skriv-under" in signing_emails[0].body
    make.decide(db_session, document, Verdict.REFER_BACK)
    assert document.state is DocumentState.ADOPTED
    assert adoption_services.list_waiting_matters(db_session) == ()


def decide_at_meeting(session, world, office, document, **ruling):
    (meeting,) = agenda_queries.list_meetings_about_case(session, document.case_id)
    sitting = Sitting(session, world, office, hold(session, world, meeting), document.case_id)
    sitting.save(**ruling)
    sitting.attest()


def test_a_referral_back_reopens_it(office, browser_of, db_session, world, proposal):
    referral = {"ruling_verdict": "refer_back", "ruling_reason": "för att rätta not 2"}
    decide_at_meeting(db_session, world, office, proposal, **referral)
    assert (proposal.state, proposal.meeting_on) == (DocumentState.DRAFTING, None)
    assert db_session.query(WaitingMatter).all() == []  # it comes back with its newest file
    why = "Styrelsen beslutade i § 5 den 15 februari 2017 att återremittera ärendet för att rätta"
    assert why in office.get(proposal.path).words
    assert why in browser_of(world.chair).get(proposal.path).words
    assert "Årsredovisning 2016: gör klart och lås igen" in office.get("/oversikt").words


def test_a_tabled_one_waits_for_the_next_meeting(office, db_session, world, director, proposal):
    decide_at_meeting(db_session, world, office, proposal, ruling_verdict="table")
    assert [matter.heading for matter in adoption_services.list_waiting_matters(db_session)] == ["Årsredovisning 2016"]
    later = make_meetings.create_meeting(db_session, world)
    assert lifecycle.call_up_matter(db_session, director, proposal.case_id, later.id)
    assert not lifecycle.call_up_matter(db_session, director, proposal.case_id, later.id)
    decisions.record_paragraph(db_session, proposal.case_id, ["fastställa"])  # of the earlier day
    make.decide(db_session, proposal, day=later.held_on, body=world.group)
    assert (proposal.state, proposal.meeting_on) == (DocumentState.PROPOSED, later.held_on)


def test_document_follows_agenda_item_and_item_gets_newest_file(db_session, director, proposal, refusal):
    kwargs = {"actor": director, "document_id": proposal.id}
    (meeting,) = agenda_queries.list_meetings_about_case(db_session, proposal.case_id)
    adoption_services.reopen_document(db_session, **kwargs)
    adoption_services.freeze_document(db_session, **kwargs)
    adoption_services.place_on_agenda(db_session, **kwargs, meeting_id=meeting.id)
    assert (proposal.frozen.number, list_annex_file_ids(db_session, proposal)) == (2, [proposal.frozen_id])
    planning.edit_meeting(
        db_session,
        actor=director,
        meeting=meeting,
        version=meeting.version_id,
        held_on=date(2017, 3, 1),
        starts_at=meeting.starts_at,
        ends_at=meeting.ends_at,
        place=meeting.place,
    )
    assert proposal.meeting_on == date(2017, 3, 1)
    item = agenda_queries.find_item_about_case(db_session, meeting_id=meeting.id, case_id=proposal.case_id)
    agenda.remove_item(db_session, actor=director, meeting=meeting, item_id=item.id)
    register_hooks.treatment_changed(db_session, director, proposal.case_id)
    assert proposal.meeting_on is None
    assert refusal(adoption_services.place_on_agenda, proposal, meeting_id=999) == "no_meeting"


@pytest.mark.parametrize(
    ("verdict", "state"), [(Verdict.ADOPT, DocumentState.ADOPTED), (Verdict.REJECT, DocumentState.DRAFTING)]
)
def test_rule_dec_a_paragraph_that_was_signed_as_text_is_read_by_two_people(
    office, db_session, world, proposal, verdict, state
):
    (meeting,) = agenda_queries.list_meetings_about_case(db_session, proposal.case_id)
    board.summon_and_open(db_session, world, meeting)
    clauses = ["fastställa årsredovisningen med ändring av not 2"]
    earlier_release.attest_as_text(db_session, world, meeting, proposal.case_id, clauses)
    (link,) = office.get(REPORT).tree.xpath("//a[contains(., 'Ange vad styrelsen beslutade')]/@href")
    assert clauses[0] in office.get(link, follow_redirects=True).words
    assert proposal.state is DocumentState.PROPOSED

    ruling = decisions.build_ruling(db_session, proposal.case_id, verdict)
    decisions.state_and_confirm(db_session, world, proposal.case_id, ruling)

    assert proposal.state is state


def test_rule_dec_a_version_that_the_board_never_had_is_not_adopted_by_itself(
    db_session, world, director, proposal, clock
):
    held_on, ruling = kernel_clock.today(), decisions.build_ruling(db_session, proposal.case_id)
    clock.move(days=1)
    adoption_services.reopen_document(db_session, actor=director, document_id=proposal.id)
    make.write_section(db_session, world, proposal, "events", "En faktura saknades.")
    adoption_services.freeze_document(db_session, actor=director, document_id=proposal.id)
    decisions.record_paragraph(db_session, proposal.case_id, ruling=ruling, day=held_on)
    assert (proposal.state, proposal.paragraph_label) == (DocumentState.PROPOSED, "§ 7")


def test_rule_f18_the_plans_paragraph_adopts_the_budget_that_it_printed(office, db_session, world, director):
    row = drafting.create_draft(db_session, actor=director, year=2018)
    amounts = {BudgetItem(STATE): (100_000_000,) * 3}
    version = drafting.lock_budget_year(db_session, 2018).version_id
    drafting.save_draft(db_session, actor=director, budget=row, version=version, amounts=amounts)
    document = make.create_written_document(db_session, world, PaperKind.PLAN, 2018)
    kwargs = {"actor": director, "document_id": document.id}
    adoption_services.freeze_document(db_session, **kwargs)
    assert row.held
    adoption_services.reopen_document(db_session, **kwargs)
    assert not row.held
    adoption_services.freeze_document(db_session, **kwargs)
    assert "Siffrorna har ändrats" not in office.get(document.path).words
    make.place_on_agenda(db_session, world, document)
    meeting = agenda_queries.get_meeting_on(db_session, document.meeting_on)
    assert len(agenda_queries.list_budget_item_ids(db_session, meeting)) == 1  # rule F19
    make.decide(db_session, document)
    assert budgets.find_plan(db_session, 2018).adopted
    assert calendar.find_duty_done(db_session, 2017, DutyKind.BUDGET) is not None
    page = office.get(document.path).words
    assert "PDF för arkivet" in page
    assert "Skicka till medlemmarna" in page


def test_a_delarsrapport_is_frozen_adopted_and_sent(office, db_session, world, director, outbox, clock, sign_in):
    make.import_books(db_session, world, 2016)
    make.import_books(db_session, world, 2017, month=1, equity=300_000)
    document = make.create_written_document(db_session, world, PaperKind.INTERIM, 2017)
    clock.stop("2017-04-10T12:00")
    make.import_books(db_session, world, 2017, month=3, equity=300_000)
    sign_in(office, world.director)
    assert "till och med den 31 januari 2017. Nyare" in office.get(document.path).words
    assert office.post(f"{document.path}/period", data={"until": "2017-02-28"}).status_code == 404
    office.post(f"{document.path}/period", data={"until": "2017-03-31"})
    assert "jan–mar 2017" in office.get(f"{document.path}/text").words
    office.post(f"{document.path}/period", data={"until": "2017-01-31"})
    adoption_services.freeze_document(db_session, actor=director, document_id=document.id)
    make.place_on_agenda(db_session, world, document)
    make.decide(db_session, document)
    assert document.final.data["underrubrik"] == "1 januari–31 januari 2017"
    assert (document.final.data["underskrifter"], queries.list_awaited_signers(db_session, document)) == ([], [])
    recipients = [dispatch.Recipient("Revisorn", "revisor@example.org")]
    dispatch.send_document(db_session, actor=director, document_id=document.id, recipients=recipients)
    assert "Dokumentet är fastställt och skickat." in office.get(document.path).words
    assert outbox()[-1].attachments[0]["filename"] == "Delårsrapport 2017.docx"


def test_file_replaced_after_summons_is_labelled_and_board_is_notified(db_session, world, director, proposal, outbox):
    kwargs = {"actor": director, "document_id": proposal.id}
    (meeting,) = agenda_queries.list_meetings_about_case(db_session, proposal.case_id)
    meeting.state = MeetingState.SUMMONED
    adoption_services.reopen_document(db_session, **kwargs)
    adoption_services.freeze_document(db_session, **kwargs)
    item = agenda_queries.find_item_about_case(db_session, meeting_id=meeting.id, case_id=proposal.case_id)
    ask = {"item_id": item.id, "file_version_id": proposal.frozen_id}
    title = agenda_queries.find_annex_of_document(db_session, **ask).title
    assert title == "Årsredovisning 2016 (version 2, utbytt den 15 februari 2017)"
    recipients = {email.recipient for email in outbox() if email.heading == "Ny version: Årsredovisning 2016"}
    assert world.chair.email in recipients


def test_a_file_that_is_replaced_after_the_meeting_becomes_the_paragraphs_annex(
    office, db_session, world, director, proposal
):
    (meeting,) = agenda_queries.list_meetings_about_case(db_session, proposal.case_id)
    sitting, first = (
        Sitting(db_session, world, office, hold(db_session, world, meeting), proposal.case_id),
        proposal.frozen_id,
    )
    adoption_services.reopen_document(db_session, actor=director, document_id=proposal.id)
    make.write_section(db_session, world, proposal, "events", "En faktura saknades.")
    adoption_services.freeze_document(db_session, actor=director, document_id=proposal.id)

    sitting.save(do="annex")

    assert sitting.paragraph.annexes[-1].title == "Årsredovisning 2016, enligt styrelsens beslut"
    assert list_annex_file_ids(db_session, proposal) == [first, proposal.frozen_id]


@pytest.mark.parametrize("frozen", ["before the signing", "after the signing", "after an earlier release's signing"])
def test_two_people_cannot_rest_a_later_file_on_an_earlier_paragraph(db_session, world, director, clock, frozen):
    document = make.create_frozen_report(db_session, world)
    adoption_services.reopen_document(db_session, actor=director, document_id=document.id)
    meeting = make_meetings.create_meeting(db_session, world)
    item = {"heading": "Läget", "case_id": document.case_id, "clauses": ["lägga informationen till handlingarna"]}
    agenda.add_item(db_session, actor=director, meeting=meeting, **item)
    at = deciding.open_at(db_session, world, clock, meeting, "Läget")
    minutes_lock.freeze_minutes(db_session, actor=director, meeting=cycle.close(db_session, world, meeting))
    if frozen == "before the signing":
        adoption_services.freeze_document(db_session, actor=director, document_id=document.id)
    if "earlier release" in frozen:
        db_session.get_one(Paragraph, at["paragraph_id"]).draft = None
    cycle.freeze_and_sign(db_session, world, meeting)
    if frozen != "before the signing":
        clock.move(minutes=1)
        adoption_services.freeze_document(db_session, actor=director, document_id=document.id)
    (signed,) = list_signed(db_session, document.case_id)
    assert (signed.text_only, document.record_id) == ("earlier release" in frozen, None)
    ruling = decisions.build_ruling(db_session, document.case_id, Verdict.ADOPT)

    with pytest.raises(DomainError, match=r"matter\.signed_with_ruling"):
        late_rulings.state_ruling(
            db_session, actor=director, case_id=signed.case_id, record_id=signed.record_id, ruling=ruling
        )


def lock_at_meeting(session, world, office, document, verdict):
    (meeting,) = agenda_queries.list_meetings_about_case(session, document.case_id)
    Sitting(session, world, office, hold(session, world, meeting), document.case_id).save(ruling_verdict=verdict)
    minutes_lock.freeze_minutes(session, actor=cycle.office(world), meeting=meeting)
    return meeting


def test_the_file_stays_while_its_adoption_is_locked(office, db_session, world, director, proposal):
    meeting = lock_at_meeting(db_session, world, office, proposal, "adopt")
    unlock = "//main//a[normalize-space()='Lås upp']"

    with pytest.raises(DomainError, match=r"matter\.adoption_locked"):
        adoption_services.reopen_document(db_session, actor=director, document_id=proposal.id)
    assert office.get(proposal.path).tree.xpath(unlock) == []

    minutes_lock.unlock_minutes(db_session, actor=director, meeting=meeting, reason="Not 2 ändrades vid sammanträdet.")
    assert len(office.get(proposal.path).tree.xpath(unlock)) == 1
    adoption_services.reopen_document(db_session, actor=director, document_id=proposal.id)
    assert proposal.state is DocumentState.DRAFTING


def test_a_rejection_is_no_finding_if_the_office_took_the_file_back_before_the_signatures(
    office, db_session, world, director, proposal, clock
):
    meeting = lock_at_meeting(db_session, world, office, proposal, "reject")
    adoption_services.reopen_document(db_session, actor=director, document_id=proposal.id)

    cycle.freeze_and_sign(db_session, world, meeting)

    assert (proposal.state, list_violations(db_session)) == (DocumentState.DRAFTING, [])
    clock.move(days=1)
    adoption_services.freeze_document(db_session, actor=director, document_id=proposal.id)
    assert (proposal.state, list_violations(db_session)) == (DocumentState.PROPOSED, [])


def test_a_new_file_stays_proposed_when_the_rejection_of_the_old_one_is_signed(
    office, db_session, world, director, proposal
):
    meeting = lock_at_meeting(db_session, world, office, proposal, "reject")
    adoption_services.reopen_document(db_session, actor=director, document_id=proposal.id)
    make.write_section(db_session, world, proposal, "events", "En faktura saknades.")
    adoption_services.freeze_document(db_session, actor=director, document_id=proposal.id)

    cycle.freeze_and_sign(db_session, world, meeting)

    assert (proposal.state, proposal.record_id, list_violations(db_session)) == (DocumentState.PROPOSED, None, [])


@pytest.mark.parametrize("verdict", ["reject", "table"])
def test_two_people_cannot_turn_another_verdict_into_the_adoption_of_a_new_file(
    office, db_session, world, director, proposal, verdict
):
    meeting = lock_at_meeting(db_session, world, office, proposal, verdict)
    adoption_services.reopen_document(db_session, actor=director, document_id=proposal.id)
    make.write_section(db_session, world, proposal, "events", "En faktura saknades.")
    adoption_services.freeze_document(db_session, actor=director, document_id=proposal.id)
    cycle.freeze_and_sign(db_session, world, meeting)
    (signed,) = list_signed(db_session, proposal.case_id)
    adoption = decisions.build_ruling(db_session, proposal.case_id)

    with pytest.raises(DomainError, match=r"authority\.beyond_paragraph"):
        late_rulings.state_ruling(
            db_session, actor=director, case_id=signed.case_id, record_id=signed.record_id, ruling=adoption
        )


def test_a_file_that_release_4_let_in_after_the_lock_goes_to_a_new_meeting(
    office, db_session, world, director, proposal
):
    meeting = lock_at_meeting(db_session, world, office, proposal, "adopt")
    adoption_services.return_to_draft(db_session, director, proposal, "låste upp dokumentet")
    make.write_section(db_session, world, proposal, "events", "En faktura saknades.")
    adoption_services.freeze_document(db_session, actor=director, document_id=proposal.id)
    cycle.freeze_and_sign(db_session, world, meeting)
    adoption = decisions.build_ruling(db_session, proposal.case_id)

    with pytest.raises(DomainError, match=r"authority\.other_version"):
        decisions.state_and_confirm(db_session, world, proposal.case_id, adoption)
    decisions.state_and_confirm(db_session, world, proposal.case_id, None)

    assert [matter.heading for matter in adoption_services.list_waiting_matters(db_session)] == ["Årsredovisning 2016"]


def list_task_links(office):
    return office.get("/oversikt/att-gora").tree.xpath("//main//a[contains(., 'Årsredovisning 2016:')]/@href")


def test_corrected_books_raise_one_task_until_the_adoption(office, db_session, world, proposal):
    assert list_task_links(office) == []

    make.import_books(db_session, world, costs=925_000)
    assert list_task_links(office) == [REPORT]

    make.decide(db_session, proposal)
    assert list_task_links(office) == []


def test_a_change_at_the_meeting_leads_to_the_open_paragraph(office, db_session, world, director, proposal):
    meeting = hold(db_session, world, queries.find_deciding_meeting(db_session, proposal))
    sitting = Sitting(db_session, world, office, meeting, proposal.case_id)
    adoption_services.reopen_document(db_session, actor=director, document_id=proposal.id)
    make.write_section(db_session, world, proposal, "events", "Ny lydelse.")
    adoption_services.freeze_document(db_session, actor=director, document_id=proposal.id)
    assert list_task_links(office) == [f"{sitting.opened}#ruling_verdict"]

    sitting.save(ruling_verdict="adopt")

    assert list_task_links(office) == []
