"""A document before the board: frozen, and put on an agenda."""

from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register.domain.matters import AgendaMatter, MatterPaper
from app.association.register.domain.rulings import MatterRuling, Verdict
from app.association.register.services import cases as register_cases
from app.association.reminders.services import queue_reminder_email
from app.decisions.matters import services as matters
from app.documents.screening import queries as screening_queries
from app.documents.screening import services as screening
from app.finance.budget.queries import find_open_board_meeting, list_open_board_meetings
from app.finance.budget.services import proposal as budget
from app.finance.statements.domain.tables import PaperKind
from app.funding.figures.domain import snapshots
from app.funding.figures.services import store_as_word
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.text.swedish import format_day
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.services.annexes.annex_files import attach_stored_files, edit_annex
from app.reporting.annual_report import documents, notifications, queries
from app.reporting.annual_report.domain.clauses import build_agenda_background, build_proposed_clauses
from app.reporting.annual_report.domain.states import DocumentEvent, DocumentState
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.services import build_draft, lock_document_in_state, record_audit, transition
from app.reporting.annual_report.services.drafts import confirm_texts

if TYPE_CHECKING:
    from app.meetings.agenda.models import AgendaItem


def freeze_document(
    session: Session, *, actor: Actor, document_id: int, release_reason: str = "", confirms_texts: bool = False
) -> None:
    """Freeze a draft as a Word file, hold a plan's budget, and update open agendas.

    ``confirms_texts`` says that the actor has read the texts from earlier years and those whose figures have
    changed, and that they hold.

    Raises:
        DomainError: ``year_document.frozen``; ``.flawed`` while a field cannot be filled, a text is
            missing or unconfirmed, a disclosure is missing, or a check is neither mended nor
            explained (rule ADD); ``.holds_number`` on ``release_reason`` (rule GDPR).
    """
    document = lock_document_in_state(session, document_id, DocumentState.DRAFTING)
    draft = build_draft(session, document)
    remaining = (flaw for flaw in draft.flaws if not (flaw.is_confirmable and confirms_texts))
    if blocking_flaws := [flaw.text for flaw in remaining if flaw.stops]:
        raise DomainError("year_document.flawed", flaws=" ".join(blocking_flaws))
    findings = draft.scan_for_personal_numbers(document.path)
    screening.approve_findings(session, actor=actor, findings=findings, reason=release_reason)
    if screening_queries.list_unapproved_findings(session, findings):
        raise DomainError("year_document.holds_number", field="release_reason")
    confirm_texts(session, actor, document, draft)
    if document.kind is PaperKind.PLAN:
        document.budget_id = budget.hold_open_version(session, actor=actor, year=document.year)
        draft = build_draft(session, document)  # the budget is no longer called a draft
    document.case = document.case or register_cases.open_case(session, actor=actor, heading=document.title)
    paper = documents.build_paper(session, document, draft)
    document.frozen = store_as_word(
        session,
        paper,
        actor=actor,
        filename=f"{document.title}.docx",
        after=document.frozen,
        when_final=documents.build_final_stand_in(document, paper),
    )
    document.chapters = snapshots.serialize_document(paper)
    document.figures_sha256 = snapshots.hash_figures(draft.tables)
    message = f"låste dokumentet som version {document.frozen.number}"
    transition(session, actor, document, DocumentEvent.FREEZE, message)
    _update_agenda_items(session, actor, document)


def _update_agenda_items(session: Session, actor: Actor, document: YearDocument) -> None:
    """Replace the annex and ruling of existing agenda items, leaving their text as it is."""
    for meeting in list_open_board_meetings(session):
        item_filter = {"meeting_id": meeting.meeting_id, "case_id": db.require(document.case_id)}
        if item := agenda_queries.find_item_about_case(session, **item_filter):
            _replace_agenda_annex(session, actor, document, item, summoned=meeting.summoned)
            agenda_services.replace_ruling(session, actor, item, build_ruling(document, Verdict.ADOPT))
            set_meeting_date(document, meeting.held_on)


def _replace_agenda_annex(
    session: Session, actor: Actor, document: YearDocument, item: AgendaItem, *, summoned: bool
) -> None:
    """Replace an item's annex; after the kallelse, retitle it and notify the board."""
    frozen = db.require(document.frozen)
    annex = agenda_queries.find_annex_of_document(session, item_id=item.id, file_version_id=frozen.id)
    if annex and summoned and annex.file_version_id != frozen.id:
        title = f"{document.title} (version {frozen.number}, utbytt den {format_day(clock.today())})"
        edit_annex(session, actor=actor, title=title, meeting=item.meeting, number=annex.number, secrecy=annex.secrecy)
        email = notifications.build_new_version_notice(session, document, item.meeting.body_id, item.meeting.held_on)
        queue_reminder_email(session, email, document)
    papers = [(document.title, frozen.id, "")]
    attach_stored_files(session, actor=actor, meeting=item.meeting, item_id=item.id, papers=papers)


def reopen_document(session: Session, *, actor: Actor, document_id: int) -> None:
    """Turn a proposal back into a draft; the frozen file stays in the register.

    Raises:
        DomainError: ``year_document.not_proposed``, ``matter.adoption_locked``.
    """
    document = lock_document_in_state(session, document_id, DocumentState.PROPOSED)
    matters.require_no_locked_adoption(session, document.case_id)
    return_to_draft(session, actor, document, "låste upp dokumentet")


def return_to_draft(
    session: Session, actor: Actor | None, document: YearDocument, message: str, sent_back: str = ""
) -> None:
    """Reopen a document, releasing its held budget and clearing its meeting date."""
    if document.budget_id is not None:
        budget.release_held_version(session, actor=actor, budget_id=document.budget_id)
    document.budget_id = document.meeting_on = None
    transition(session, actor, document, DocumentEvent.REOPEN, message, sent_back=sent_back)


def place_on_agenda(session: Session, *, actor: Actor, document_id: int, meeting_id: int) -> None:
    """Put a proposal on the agenda of a meeting of the board, and off any other.

    Raises:
        DomainError: ``year_document.not_proposed``; ``.no_meeting`` on ``meeting_id``.
    """
    document = lock_document_in_state(session, document_id, DocumentState.PROPOSED)
    meeting = find_open_board_meeting(session, meeting_id)
    if meeting is None:
        raise DomainError("year_document.no_meeting", field="meeting_id")
    matter = _build_agenda_matter(session, document)
    if agenda_queries.find_item_about_case(session, meeting_id=meeting_id, case_id=matter.case_id):
        _update_agenda_items(session, actor, document)
    else:
        board_matter = db.require(matters.find_matter(session, matter.case_id))
        matters.place_on_agenda(board_matter, actor=actor, meeting_id=meeting_id, proposal=matter)
    set_meeting_date(document, meeting.held_on)
    message = f"satte upp ärendet på dagordningen den {format_day(meeting.held_on)}"
    record_audit(session, actor, document, "placed", message)


def set_meeting_date(document: YearDocument, day: date) -> None:
    """Set the day of the deciding meeting, and clear any recorded §."""
    document.meeting_on = date(day.year, day.month, day.day)
    clear_paragraph(document)


def clear_paragraph(document: YearDocument) -> None:
    document.record_id, document.paragraph_label, document.clauses = None, "", []


def build_ruling(document: YearDocument, verdict: Verdict) -> MatterRuling:
    """Return the adoption or the rejection of the file that is frozen now."""
    clauses = build_proposed_clauses(document.kind, document.year)
    if verdict is Verdict.REJECT:
        clauses = (f"inte {clauses[0]}",)
    elif document.replaces:
        clauses += (f"låta den rättade versionen ersätta den som fastställdes i {document.replaces}",)
    return MatterRuling(verdict, {}, clauses, document.frozen.sha256 if document.frozen else "")


def _build_agenda_matter(session: Session, document: YearDocument) -> AgendaMatter:
    background = build_agenda_background(document.kind, document.year)
    return AgendaMatter(
        db.require(document.case_id),
        document.title,
        background=f"{queries.describe_correction(session, document)} {background}".strip(),
        ruling=build_ruling(document, Verdict.ADOPT),
        papers=(MatterPaper(document.title, db.require(document.frozen_id)),),
    )


def list_waiting_matters(session: Session) -> tuple[AgendaMatter, ...]:
    """List the proposed documents that are on no agenda."""
    proposed = queries.list_documents_in_state(session, DocumentState.PROPOSED)
    waiting = (document for document in proposed if not (document.meeting_on or document.record_id))
    return tuple(_build_agenda_matter(session, document) for document in waiting)
