"""Medlemssamråd: the proposal goes out, each member answers once, the answers become an annex."""

import secrets
from collections.abc import Mapping
from datetime import date

from sqlalchemy.orm import Session

from app.association.accounts.domain.login_limits import hash_token
from app.association.accounts.services import quotas
from app.association.outgoing.services import check_typed_text
from app.association.register.domain.records import RecordDirection
from app.association.register.services import records as register_records
from app.finance.budget import documents, notifications, queries
from app.finance.budget.domain import consultation as consultation_rules
from app.finance.budget.domain.consultation import NEEDS_TEXT, STANCE_LABELS, Answer
from app.finance.budget.models import BudgetYear, Consultation, MemberView
from app.finance.budget.services import get_or_open_case_id, lock_budget_year
from app.funding.applications.services import store_text_file
from app.funding.figures.domain.exhibits import WholeDocument
from app.funding.figures.services import store_as_word
from app.funding.payments.domain.requests import require_no_personal_numbers
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, LimitReached
from app.kernel.core.hooks import QuestionHook
from app.kernel.database import audit_log, db
from app.kernel.text.swedish import join_words
from app.meetings.calendar import services as calendar
from app.meetings.calendar.domain import DutyKind

plan_papers: QuestionHook[[Session, int], WholeDocument | None] = QuestionHook()
"""Answers with a year's whole verksamhetsplan och budget, when it is fit to leave the office."""

_record_audit = audit_log.Recorder("consultation")
_TOKEN_BYTES = 32  # the length by which the outbox recognizes a secret link


def send_proposal(
    session: Session,
    *,
    actor: Actor | None,
    year: int,
    due_on: date,
    message: str,
    emails: Mapping[int, str],
    whole: bool = False,
) -> Consultation:
    """Start a samråd: register the open budget version and e-mail it to the members.

    A member without an e-mail address must be asked some other way.

    Raises:
        DomainError: on ``due_on`` or ``message``; without a proposal, or when it has been sent.
    """
    budget_year, budget = lock_budget_year(session, year), queries.find_open_version(session, year)
    if queries.find_consultation(session, year):
        raise DomainError("consultation.exists")
    if budget is None or not budget.lines:
        raise DomainError("consultation.no_draft", year=year)
    if due_on < clock.today():
        raise DomainError("consultation.day", field="due_on")
    check_typed_text(session, budget, message=message)
    members, case_id = (queries.list_members(session, year), get_or_open_case_id(session, actor, budget_year))
    document = (plan_papers(session, year) if whole else None) or documents.build_budget_document(session, budget)
    file = store_as_word(session, document, actor=actor, filename=f"{document.title}, för samråd.docx")
    register_records.register_record(
        session,
        actor=actor,
        case_id=case_id,
        content=f"{document.title}, förslag för samråd",
        is_public=True,
        direction=RecordDirection.OUT,
        counterpart=join_words(member.name for member in members),
        file_version_ids=[file.id],
    )
    consultation = Consultation(
        year=year,
        budget_id=budget.id,
        amounts=[
            [item.line, item.name, item.activity and item.activity.initiative_id, *yearly_amounts]
            for item, yearly_amounts in queries.load_plan(session, budget).amounts.items()
        ],
        proposal=file,
        message=message,
        sent_on=clock.today(),
        due_on=due_on,
        views=[MemberView(member_id=member.id) for member in members],
    )
    session.add(consultation)
    _record_audit(session, actor, consultation, "sent", f"skickade budgetförslaget för {year} på samråd")
    for view in consultation.views:
        _email_answer_link(session, view, emails.get(view.member_id, ""))
    return consultation


def _email_answer_link(session: Session, view: MemberView, email: str) -> None:
    """Replace a member's link token and e-mail the proposal; skip without an address."""
    if email:
        token = secrets.token_urlsafe(_TOKEN_BYTES)
        view.email, view.token_hash = email, hash_token(token)
        notifications.queue_consultation(session, view, token)


def _lock_open_consultation(session: Session, consultation: Consultation, *, by_link: bool = False) -> BudgetYear:
    """Lock and return the budget year; raise DomainError if the samråd is closed."""
    budget_year = lock_budget_year(session, consultation.year)
    if consultation.closed_on:
        raise DomainError("consultation.over" if by_link else "consultation.closed")
    return budget_year


def has_link_expired(consultation: Consultation) -> bool:
    return clock.today() > consultation.due_on + consultation_rules.LINK_GRACE_PERIOD


def _check_and_bump_version(view: MemberView, version: int) -> None:
    if version != view.version_id:
        raise DomainError("consultation.changed")
    view.version_id += 1


def resend_link(session: Session, *, actor: Actor | None, view: MemberView, version: int, email: str) -> None:
    """E-mail one member a new answer link, which invalidates the old one."""
    _lock_open_consultation(session, view.consultation)
    if has_link_expired(view.consultation):
        raise DomainError("consultation.too_late_for_link")
    _check_and_bump_version(view, version)
    _email_answer_link(session, view, email)
    _record_audit(session, actor, view.consultation, "sent", f"skickade en ny länk till {view.member.name}")


def save_answer(session: Session, *, actor: Actor | None, view: MemberView, version: int, answer: Answer) -> None:
    """Save and register a member's answer; by link, also spend quota and send a receipt.

    It replaces any earlier answer. ``actor`` is None when the member answers through its link.

    Raises:
        DomainError: on ``text`` or ``answered_on``; when the samråd is closed.
    """
    budget_year = _lock_open_consultation(session, view.consultation, by_link=actor is None)
    consultation = view.consultation
    if actor is None and has_link_expired(consultation):
        raise DomainError("consultation.link_expired")
    if answer == view.answer:  # sent twice
        return
    _check_and_bump_version(view, version)
    if answer.stance in NEEDS_TEXT and not answer.text:
        raise DomainError("consultation.no_text", field="text")
    if answer.answered_on > clock.today():
        raise DomainError("budget.future", field="answered_on")
    if answer.answered_on < consultation.sent_on:
        raise DomainError("consultation.early", field="answered_on", day=consultation.sent_on)
    require_no_personal_numbers(text=answer.text, answered_by=answer.answered_by)
    if actor is None:
        try:
            quotas.spend(session, consultation_rules.ANSWERS_BY_LINK, view.token_hash)
        except LimitReached:  # the link usually expires before the quota resets
            raise LimitReached("consultation.link_used_up") from None
    replaced = [(view.member.name, view.answer.words)] if view.answer else []
    view.stance, view.text, view.answered_on = answer.stance, answer.text, answer.answered_on
    view.answered_by, view.typed_by = answer.answered_by, actor.name if actor else ""
    title = f"Svar i samrådet om budgeten för {consultation.year}"
    register_records.register_record(
        session,
        actor=actor,
        case_id=get_or_open_case_id(session, actor, budget_year),
        content=title,
        direction=RecordDirection.IN,
        dated=answer.answered_on,
        counterpart=view.member.name,
        file_version_ids=[
            store_text_file(session, actor, title, answer.words, [(view, "text"), (view, "answered_by")]).id
        ],
    )
    verb, stance = "registrerade" if actor else "tog emot", STANCE_LABELS[answer.stance].lower()
    message = f"{verb} svaret från {view.member.name}: {stance}"
    _record_audit(session, actor, consultation, "answered", message, replaced=replaced)
    if actor is None:
        notifications.queue_consultation_receipt(session, view, answer.words)


def close_consultation(session: Session, *, actor: Actor | None, consultation: Consultation) -> None:
    """Close the samråd, register the answers as an annex, and mark the duty done (rule F18)."""
    budget_year = _lock_open_consultation(session, consultation)
    document = documents.build_member_views_document(session, consultation.year)
    filename = f"{document.title}.docx"
    consultation.annex = store_as_word(session, document, actor=actor, filename=filename, after=consultation.annex)
    consultation.closed_on = clock.today()
    register_records.register_record(
        session,
        actor=actor,
        case_id=get_or_open_case_id(session, actor, budget_year),
        content=document.title,
        file_version_ids=[consultation.annex.id],
    )
    answers_summary = consultation_rules.summarize_answers([view.answer for view in consultation.views])
    _record_audit(session, actor, consultation, "closed", f"avslutade samrådet. {answers_summary}".rstrip("."))
    calendar.mark_duty(
        session,
        actor=actor,
        year=consultation.year - 1,
        kind=DutyKind.CONSULTATION,
        done_on=consultation.closed_on,
        reference=f"Ärende {db.require(budget_year.case).number}",
    )


def reopen_consultation(session: Session, *, actor: Actor | None, consultation: Consultation) -> None:
    """Reopen a closed samråd for late answers, unless the budget is already adopted."""
    lock_budget_year(session, consultation.year)
    if not consultation.closed_on or queries.find_adopted_version(session, consultation.year):
        raise DomainError("budget.changed")
    consultation.closed_on = None
    _record_audit(session, actor, consultation, "reopened", "öppnade samrådet igen")
    calendar.unmark_duty(session, actor=actor, year=consultation.year - 1, kind=DutyKind.CONSULTATION)


def cancel_consultation(session: Session, *, actor: Actor | None, consultation: Consultation) -> None:
    """Delete a samråd that nobody has answered, so that another proposal can be sent."""
    _lock_open_consultation(session, consultation)
    if any(view.answer for view in consultation.views):
        raise DomainError("consultation.answered")
    _record_audit(session, actor, consultation, "called_off", "återkallade samrådet", gone=True)
    session.delete(consultation)
