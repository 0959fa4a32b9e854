"""Medlemssamråd: the proposal goes out, each member answers once, the answers become an annex."""

import secrets
from collections.abc import Mapping
from datetime import date

from sqlalchemy.orm import Session

from app.association.accounts.domain import hash_token
from app.association.accounts.services import quotas
from app.association.register import services as register
from app.association.register.domain import RecordDirection
from app.finance.budget import documents, notifications, queries
from app.finance.budget.domain import consulting
from app.finance.budget.domain.consulting import NEEDS_TEXT, STANCE_WORDS, Answer
from app.finance.budget.models import BudgetYear, Consultation, MemberView
from app.finance.budget.services import case_of, locked
from app.funding.applications.services import store_text_file
from app.funding.figures.domain.exhibits import WholeDocument
from app.funding.figures.services import store_as_word
from app.funding.payments.domain import require_no_personal_numbers
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, LimitReached
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log, db
from app.kernel.text.swedish import join_words
from app.meetings.calendar import services as calendar
from app.meetings.calendar.domain import DutyKind

plan_papers: Hook[[Session, int], WholeDocument | None] = Hook()
"""Answers with a year's whole verksamhetsplan och budget, when it is fit to leave the office."""

_note = audit_log.Recorder("consultation")
_SECRET = 32  # the length by which the outbox recognizes a secret link


def whole_plan(session: Session, year: int) -> WholeDocument | None:
    """Return the full verksamhetsplan that can be sent instead of the budget alone."""
    return next(filter(None, plan_papers(session, year)), None)


def send_out(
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
    found, row = locked(session, year), queries.open_version(session, year)
    if queries.consultation(session, year):
        raise DomainError("consultation.exists")
    if row is None or not row.lines:
        raise DomainError("consultation.no_draft", year=year)
    if due_on < clock.today():
        raise DomainError("consultation.day", field="due_on")
    require_no_personal_numbers(message=message)
    members, case_id = queries.members(session, year), case_of(session, actor, found)
    paper = (whole_plan(session, year) if whole else None) or documents.budget_paper(session, row)
    file = store_as_word(session, paper, actor=actor, filename=f"{paper.title}, för samråd.docx")
    register.register_record(
        session,
        actor=actor,
        case_id=case_id,
        content=f"{paper.title}, förslag för samråd",
        is_public=True,
        direction=RecordDirection.OUT,
        counterpart=join_words(one.name for one in members),
        file_version_ids=[file.id],
    )
    made = Consultation(
        year=year,
        budget_id=row.id,
        amounts=[
            [item.line, item.name, item.activity and item.activity.initiative_id, *years]
            for item, years in queries.plan_of(session, row).amounts.items()
        ],
        proposal=file,
        message=message,
        sent_on=clock.today(),
        due_on=due_on,
        views=[MemberView(member_id=one.id) for one in members],
    )
    session.add(made)
    _note(session, actor, made, "sent", f"skickade budgetförslaget för {year} på samråd")
    for view in made.views:
        _invite(session, view, emails.get(view.member_id, ""))
    return made


def _invite(session: Session, view: MemberView, email: str) -> None:
    if email:
        token = secrets.token_urlsafe(_SECRET)
        view.email, view.token_hash = email, hash_token(token)
        notifications.queue_consultation(session, view, token)


def _open(session: Session, found: Consultation, *, by_link: bool = False) -> BudgetYear:
    """Lock and return the budget year; raise DomainError if the samråd is closed."""
    year = locked(session, found.year)
    if found.closed_on:
        raise DomainError("consultation.over" if by_link else "consultation.closed")
    return year


def has_link_expired(consultation: Consultation) -> bool:
    return clock.today() > consultation.due_on + consulting.LINK_OUTLASTS


def _take_turn(view: MemberView, version: int) -> None:
    if version != view.version_id:
        raise DomainError("consultation.changed")
    view.version_id += 1


def send_again(
    session: Session, *, actor: Actor | None, view: MemberView, version: int, email: str
) -> None:
    """E-mail one member a new answer link, which invalidates the old one."""
    _open(session, view.consultation)
    if has_link_expired(view.consultation):
        raise DomainError("consultation.too_late_for_link")
    _take_turn(view, version)
    _invite(session, view, email)
    _note(session, actor, view.consultation, "sent", f"skickade en ny länk till {view.member.name}")


def answer(
    session: Session, *, actor: Actor | None, view: MemberView, version: int, said: Answer
) -> None:
    """Save and register a member's answer, replacing any earlier one.

    ``actor`` is None when the member answers through its link.

    Raises:
        DomainError: on ``text`` or ``answered_on``; when the samråd is closed.
    """
    year, found = _open(session, view.consultation, by_link=actor is None), view.consultation
    if actor is None and has_link_expired(found):
        raise DomainError("consultation.link_expired")
    if said == view.answer:  # sent twice
        return
    _take_turn(view, version)
    if said.stance in NEEDS_TEXT and not said.text:
        raise DomainError("consultation.no_text", field="text")
    if said.answered_on > clock.today():
        raise DomainError("budget.future", field="answered_on")
    if said.answered_on < found.sent_on:
        raise DomainError("consultation.early", field="answered_on", day=found.sent_on)
    require_no_personal_numbers(text=said.text, answered_by=said.answered_by)
    if actor is None:
        try:
            quotas.spend(session, consulting.ANSWERS_BY_LINK, view.token_hash)
        except LimitReached:  # the link usually expires before the quota resets
            raise LimitReached("consultation.link_used_up") from None
    replaced = [(view.member.name, view.answer.words)] if view.answer else []
    view.stance, view.text, view.answered_on = said.stance, said.text, said.answered_on
    view.answered_by, view.typed_by = said.answered_by, actor.name if actor else ""
    title = f"Svar i samrådet om budgeten för {found.year}"
    register.register_record(
        session,
        actor=actor,
        case_id=case_of(session, actor, year),
        content=title,
        direction=RecordDirection.IN,
        dated=said.answered_on,
        counterpart=view.member.name,
        file_version_ids=[store_text_file(session, actor, title, said.words).id],
    )
    how, stance = "registrerade" if actor else "tog emot", STANCE_WORDS[said.stance].lower()
    did = f"{how} svaret från {view.member.name}: {stance}"
    _note(session, actor, found, "answered", did, replaced=replaced)
    if actor is None:
        notifications.queue_consultation_receipt(session, view, said.words)


def close(session: Session, *, actor: Actor | None, found: Consultation) -> None:
    """Close the samråd, register the answers as an annex, and mark the duty done (rule F18)."""
    year = _open(session, found)
    paper = documents.views_paper(session, found.year)
    name = f"{paper.title}.docx"
    found.annex = store_as_word(session, paper, actor=actor, filename=name, after=found.annex)
    found.closed_on = clock.today()
    register.register_record(
        session,
        actor=actor,
        case_id=case_of(session, actor, year),
        content=paper.title,
        file_version_ids=[found.annex.id],
    )
    said = consulting.summary([one.answer for one in found.views])
    _note(session, actor, found, "closed", f"avslutade samrådet. {said}".rstrip("."))
    calendar.mark_duty(
        session,
        actor=actor,
        year=found.year - 1,
        kind=DutyKind.CONSULTATION,
        done_on=found.closed_on,
        reference=f"Ärende {db.or_404(year.case).number}",
    )


def reopen(session: Session, *, actor: Actor | None, found: Consultation) -> None:
    """Reopen a closed samråd for late answers, unless the budget is already adopted."""
    locked(session, found.year)
    if not found.closed_on or queries.adopted(session, found.year):
        raise DomainError("budget.changed")
    found.closed_on = None
    _note(session, actor, found, "reopened", "öppnade samrådet igen")
    calendar.unmark_duty(session, actor=actor, year=found.year - 1, kind=DutyKind.CONSULTATION)


def call_off(session: Session, *, actor: Actor | None, found: Consultation) -> None:
    """Delete a samråd that nobody has answered, so that another proposal can be sent."""
    _open(session, found)
    if any(one.answer for one in found.views):
        raise DomainError("consultation.answered")
    _note(session, actor, found, "called_off", "återkallade samrådet", gone=True)
    session.delete(found)
