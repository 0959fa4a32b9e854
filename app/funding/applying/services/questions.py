"""Applicants' questions and requests for more time, and the office's answers."""

from datetime import date

from sqlalchemy.orm import Session

from app.association.accounts.services import quotas
from app.association.outgoing.services import check_typed_text, screen_typed_text
from app.association.register.domain.records import RecordDirection
from app.funding.applications import notifications, queries
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Application
from app.funding.applications.notifications import build_application_url
from app.funding.applications.services import notify_office, record_audit, register_in_case, store_text_file
from app.funding.applying import queries as rows
from app.funding.applying.domain import limits
from app.funding.applying.domain.completions import validate_granted_extension, validate_requested_extension
from app.funding.applying.models import Question
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.mail.templates import render_email

_ASKED, _ANSWERED = "Fråga från den sökande", "Svar på den sökandes fråga"


def find_current_deadline(session: Session, application: Application) -> date | None:
    """Return the applicant's deadline: of an open completion, or of a draft's call."""
    if completion := queries.find_open_completion_request(session, application.id):
        return completion.due_on
    return application.last_day if application.state is ApplicationState.DRAFT else None


def ask_question(
    session: Session, *, actor: Actor, application_id: int, text: str, wanted_until: date | None = None
) -> Question:
    """Store a question or request for more time, within the quota; e-mail the office.

    ``wanted_until`` is the requested last day. The question is registered in the case (rule O1);
    for a draft, once it is submitted and has a case.

    Raises:
        DomainError: on ``text`` when it is empty or holds a personnummer; on ``wanted_until``
            when it gives no more time.
    """
    application = queries.get_application(session, application_id)
    _require_text(text)
    # The answer quotes the text. Its words are not asked about, or the applicant would learn what is confidential.
    screen_typed_text(session, application, {"text": text}, place="")
    if wanted_until is not None:
        validate_requested_extension(wanted_until, find_current_deadline(session, application), clock.today())
    quotas.spend_unless_office(session, limits.QUESTIONS, actor)
    question = Question(
        application=application,
        text=text.strip(),
        wanted_until=wanted_until,
        asked_by_id=actor.person_id,
        asked_by=actor.name,
        asked_at=clock.now(),
    )
    session.add(question)
    session.flush()
    log_text = "bad om mer tid" if wanted_until else "ställde en fråga till kansliet"
    record_audit(session, actor, application, "asked", log_text)
    if application.case_id is not None:
        _register_question(session, actor, question)
    subject = "Önskan om mer tid" if wanted_until else "Fråga"
    name = application.name or "utan namn"
    notify_office(session, actor, application, f"{subject} om ansökan {name}", f"/fragor/{question.id}")
    return question


def _require_text(text: str) -> None:
    if not text.strip():
        raise DomainError("question.empty", field="text")


def _register_question(session: Session, actor: Actor | None, question: Question) -> None:
    file = store_text_file(session, actor, _ASKED, question.registered_text, [(question, "text")])
    dated = clock.local_date(question.asked_at)
    register_in_case(session, None, question.application, RecordDirection.IN, _ASKED, [file.id], dated=dated)


def _register_answer(session: Session, actor: Actor | None, question: Question) -> None:
    file = store_text_file(session, actor, _ANSWERED, question.registered_answer, [(question, "answer")])
    dated = clock.local_date(question.answered_at or clock.now())
    register_in_case(session, actor, question.application, RecordDirection.OUT, _ANSWERED, [file.id], dated=dated)


def register_draft_questions(session: Session, application: Application) -> None:
    """Register the questions and answers about a draft, now that it has a case."""
    for question in reversed(rows.list_questions(session, application.id)):
        _register_question(session, None, question)
        if question.answered_at is not None:
            _register_answer(session, None, question)


def answer_question(
    session: Session, *, actor: Actor, application_id: int, question_id: int, text: str, given_until: date | None = None
) -> Question:
    """Answer a question, register and e-mail it; ``given_until`` is a new deadline.

    Raises:
        DomainError: on ``text`` or ``given_until``; ``question.answered`` for an answered one.
        NotFound: when there is no such question.
    """
    application = queries.get_application_for_update(session, application_id)
    question = rows.get_question(session, application_id, question_id)
    if question.answered_at is not None:
        raise DomainError("question.answered")
    _require_text(text)
    check_typed_text(session, application, text=text)
    if given_until is not None:
        _extend_deadline(session, actor, application, given_until)
    question.answer, question.given_until = text.strip(), given_until
    question.answered_by, question.answered_at = actor.name, clock.now()
    record_audit(session, actor, application, "answered", "svarade på en fråga från den sökande")
    if application.case_id is not None:
        _register_answer(session, actor, question)
    email = render_email(
        "funding/applying/email/question_answered.txt",
        application=application,
        question=question,
        link=build_application_url(application, "/fragor"),
    )
    notifications.queue_emails(session, application, email)
    return question


def _extend_deadline(session: Session, actor: Actor, application: Application, until: date) -> None:
    """Set and log a new deadline for the open completion, or else for the draft."""
    validate_granted_extension(until, find_current_deadline(session, application), clock.today())
    if completion := queries.find_open_completion_request(session, application.id):
        completion.due_on = until
    else:
        application.reopened_until = until
    log_text = f"gav den sökande tid till och med {until}"
    record_audit(session, actor, application, "more_time", log_text, until=until.isoformat())
