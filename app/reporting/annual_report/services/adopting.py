"""A document before the board: frozen, on an agenda, adopted by an attested § (rule DEC)."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register import services as register
from app.association.register.domain import AgendaMatter, DecisionRecorded, MatterPaper
from app.association.register.domain.rulings import MatterRuling, Verdict
from app.association.reminders.services import queue_reminder_email
from app.decisions.matters import services as matters
from app.documents.screening import queries as screening_queries
from app.documents.screening import services as screening
from app.finance.budget.queries import list_open_board_meetings
from app.finance.budget.services import adopting as budget
from app.funding.figures.domain import snapshots
from app.funding.figures.services import store_as_word
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db
from app.kernel.text.swedish import format_day
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.services.annexes import attach_stored_files, edit_annex
from app.reporting.annual_report import domain, notifications, queries
from app.reporting.annual_report.domain import DocumentEvent, DocumentState, PaperKind
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.services import (
    advance,
    build_paper,
    draft_of,
    locked_in,
    note,
    signing,
)

if TYPE_CHECKING:
    from app.meetings.agenda.models import AgendaItem


def freeze(session: Session, *, actor: Actor, document_id: int, release_reason: str = "") -> None:
    """Snapshot a draft's text, figures and Word file, and update any agenda that has it.

    Raises:
        DomainError: ``year_document.frozen``; ``.flawed`` while a field cannot be filled, a text is
            missing or a check is neither mended nor explained (rule ADD); ``.holds_number`` on
            ``release_reason`` (rule GDPR).
    """
    found = locked_in(session, document_id, DocumentState.DRAFTING)
    draft = draft_of(session, found)
    if stopping := [one.text for one in draft.flaws if one.stops]:
        raise DomainError("year_document.flawed", flaws=" ".join(stopping))
    finds = draft.finds(found.path)
    screening.approve_findings(session, actor=actor, findings=finds, reason=release_reason)
    if screening_queries.list_unapproved_findings(session, finds):
        raise DomainError("year_document.holds_number", field="release_reason")
    if found.kind is PaperKind.PLAN:
        found.budget_id = budget.hold_open_version(session, actor=actor, year=found.year)
        draft = draft_of(session, found)  # the budget is no longer called a draft
    found.case = found.case or register.open_case(session, actor=actor, heading=found.title)
    paper = build_paper(session, found, draft)
    found.frozen = store_as_word(
        session, paper, actor=actor, filename=f"{found.title}.docx", after=found.frozen
    )
    found.chapters, found.figures_sha256 = (
        snapshots.serialize_document(paper),
        snapshots.hash_figures(draft.tables),
    )
    sentence = f"låste dokumentet som version {found.frozen.number}"
    advance(session, actor, found, DocumentEvent.FREEZE, sentence)
    _renew_annex(session, actor, found)


def _renew_annex(session: Session, actor: Actor, found: YearDocument) -> None:
    """Replace the annex and ruling of existing agenda items, leaving their text as it is."""
    for ahead in list_open_board_meetings(session):
        at = {"meeting_id": ahead.meeting_id, "case_id": db.or_404(found.case_id)}
        if item := agenda_queries.find_item_about_case(session, **at):
            _exchange(session, actor, found, item, summoned=ahead.summoned)
            agenda_services.replace_ruling(session, actor, item, build_ruling(found, Verdict.ADOPT))
            stand_on(found, ahead.held_on)


def _exchange(
    session: Session, actor: Actor, found: YearDocument, item: AgendaItem, *, summoned: bool
) -> None:
    """Replace an item's annex; after the kallelse, retitle it and notify the board."""
    frozen = db.or_404(found.frozen)
    annex = agenda_queries.find_annex_of_document(
        session, item_id=item.id, file_version_id=frozen.id
    )
    if annex and summoned and annex.file_version_id != frozen.id:
        title = f"{found.title} (version {frozen.number}, utbytt den {format_day(clock.today())})"
        edit_annex(
            session,
            actor=actor,
            title=title,
            meeting=item.meeting,
            number=annex.number,
            secrecy=annex.secrecy,
        )
        letter = notifications.build_new_version_notice(
            session, found, item.meeting.body_id, item.meeting.held_on
        )
        queue_reminder_email(session, letter, found)
    papers = [(found.title, frozen.id, "")]
    attach_stored_files(session, actor=actor, meeting=item.meeting, item_id=item.id, papers=papers)


def reopen(session: Session, *, actor: Actor, document_id: int) -> None:
    """Turn a proposal back into a draft; the frozen file stays in the register.

    Raises:
        DomainError: ``year_document.not_proposed``.
    """
    found = locked_in(session, document_id, DocumentState.PROPOSED)
    _reopen(session, actor, found, "låste upp dokumentet")


def _reopen(
    session: Session, actor: Actor | None, found: YearDocument, sentence: str, sent_back: str = ""
) -> None:
    if found.budget_id is not None:
        budget.release_held_version(session, actor=actor, budget_id=found.budget_id)
    found.budget_id = found.meeting_on = None
    advance(session, actor, found, DocumentEvent.REOPEN, sentence, sent_back=sent_back)


def place(session: Session, *, actor: Actor, document_id: int, meeting_id: int) -> None:
    """Put a proposal on the agenda of a meeting of the board, and off any other.

    Raises:
        DomainError: ``year_document.not_proposed``; ``.no_meeting`` on ``meeting_id``.
    """
    found = locked_in(session, document_id, DocumentState.PROPOSED)
    meeting = next(
        (one for one in list_open_board_meetings(session) if one.meeting_id == meeting_id), None
    )
    if meeting is None:
        raise DomainError("year_document.no_meeting", field="meeting_id")
    matter = _matter(session, found)
    if agenda_queries.find_item_about_case(session, meeting_id=meeting_id, case_id=matter.case_id):
        _renew_annex(session, actor, found)
    else:
        board_matter = db.or_404(matters.find_matter(session, matter.case_id))
        matters.place_on_agenda(board_matter, actor=actor, meeting_id=meeting_id, proposal=matter)
    stand_on(found, meeting.held_on)
    sentence = f"satte upp ärendet på dagordningen den {format_day(meeting.held_on)}"
    note(session, actor, found, "placed", sentence)


def stand_on(found: YearDocument, day: date) -> None:
    found.meeting_on = date(day.year, day.month, day.day)
    forget_paragraph(found)


def forget_paragraph(found: YearDocument) -> None:
    found.record_id, found.paragraph_label, found.clauses = None, "", []


def build_ruling(document: YearDocument, verdict: Verdict) -> MatterRuling:
    """Return the adoption or the rejection of the file that is frozen now."""
    clauses = domain.proposal(document.kind, document.year)
    if verdict is Verdict.REJECT:
        clauses = (f"inte {clauses[0]}",)
    elif document.replaces:
        clauses += (
            f"låta den rättade versionen ersätta den som fastställdes i {document.replaces}",
        )
    return MatterRuling(verdict, {}, clauses, document.frozen.sha256 if document.frozen else "")


def _matter(session: Session, found: YearDocument) -> AgendaMatter:
    background = domain.background(found.kind, found.year)
    return AgendaMatter(
        db.or_404(found.case_id),
        found.title,
        background=f"{queries.withdrawn(session, found)} {background}".strip(),
        ruling=build_ruling(found, Verdict.ADOPT),
        papers=(MatterPaper(found.title, db.or_404(found.frozen_id)),),
    )


def _waits(found: YearDocument) -> bool:
    return found.state is DocumentState.PROPOSED and not (found.meeting_on or found.record_id)


def waiting(session: Session) -> tuple[AgendaMatter, ...]:
    """List the proposed documents that are on no agenda."""
    proposed = queries.in_state(session, DocumentState.PROPOSED)
    return tuple(_matter(session, one) for one in proposed if _waits(one))


def send_back(
    session: Session, actor: Actor | None, found: YearDocument, came: DecisionRecorded
) -> None:
    """Turn a proposal that the board did not adopt back into a draft."""
    where = domain.decided_in(came.paragraph_label, came.meeting_on)
    why = f"Styrelsen beslutade i {where} att {' och att '.join(came.clauses)}".rstrip(".") + "."
    sentence = f"låste upp dokumentet, som inte fastställdes i {where}"
    _reopen(session, actor, found, sentence, sent_back=why if came.clauses else "")


def adopt(
    session: Session, actor: Actor | None, found: YearDocument, came: DecisionRecorded
) -> None:
    """Record the adoption; request signatures for an årsredovisning, or else finalize."""
    day = came.meeting_on
    where = domain.decided_in(came.paragraph_label, day)
    found.adopted_on = date(day.year, day.month, day.day)
    sentence = f"registrerade att styrelsen fastställde dokumentet i {where}"
    advance(session, actor, found, DocumentEvent.ADOPT, sentence)
    if found.budget_id is not None:
        budget.adopt_with_plan(session, actor=actor, budget_id=found.budget_id, decision=came)
    if found.kind is PaperKind.ANNUAL:
        board = queries.awaited(session, found)
        queue_reminder_email(
            session, notifications.build_signature_request(session, found, board), found
        )
    else:
        signing.make_final(session, actor, found)
