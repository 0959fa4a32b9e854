"""Applicants' questions and requests for more time, and the office's answers."""

from datetime import date

from sqlalchemy.orm import Session

from app.association.accounts.services import quotas
from app.association.register.domain import RecordDirection
from app.funding.applications import domain, notifications, queries, services
from app.funding.applications.models import Application
from app.funding.applications.notifications import build_application_url, get_screening_place
from app.funding.applications.services import (
    keep_text,
    news,
    note,
    put_in_case,
    refuse_personal_numbers,
)
from app.funding.applying import queries as rows
from app.funding.applying.domain import limits
from app.funding.applying.domain.completions import check_given, check_wanted
from app.funding.applying.models import Question
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.mail.templating import render_email

_ASKED, _ANSWERED = "Fråga från den sökande", "Svar på den sökandes fråga"


def last_day(session: Session, application: Application) -> date | None:
    """Return the applicant's deadline: of an open completion, or of a draft's call."""
    if asked := queries.open_request(session, application.id):
        return asked.due_on
    return application.last_day if application.state is domain.ApplicationState.DRAFT else None


def ask(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    text: str,
    wanted_until: date | None = None,
) -> Question:
    """Ask the office a question, or for more time up to and including ``wanted_until``.

    It is registered in the case (rule O1); for a draft, once it is submitted and has a case.

    Raises:
        DomainError: on ``text`` when it is empty or holds a personnummer; on ``wanted_until``
            when it gives no more time.
    """
    application = queries.application(session, application_id)
    _check(session, application, text)
    if wanted_until is not None:
        check_wanted(wanted_until, last_day(session, application), clock.today())
    quotas.spend_unless_office(session, limits.QUESTIONS, actor)
    made = Question(
        application=application,
        text=text.strip(),
        wanted_until=wanted_until,
        asked_by_id=actor.person_id,
        asked_by=actor.name,
        asked_at=clock.now(),
    )
    session.add(made)
    session.flush()
    about = "bad om mer tid" if wanted_until else "ställde en fråga till kansliet"
    note(session, actor, application, "asked", about)
    if application.case_id is not None:
        _register_question(session, actor, made)
    what = "Önskan om mer tid" if wanted_until else "Fråga"
    name = application.name or "utan namn"
    news(session, actor, application, f"{what} om ansökan {name}", f"/fragor/{made.id}")
    return made


def _check(session: Session, application: Application, text: str) -> None:
    if not text.strip():
        raise DomainError("question.empty", field="text")
    refuse_personal_numbers(
        session, get_screening_place(application), services.IN_LETTER, text=text
    )


def _register_question(session: Session, actor: Actor | None, found: Question) -> None:
    file = keep_text(session, actor, _ASKED, found.registered_text)
    dated = clock.local_date(found.asked_at)
    put_in_case(
        session, None, found.application, RecordDirection.IN, _ASKED, [file.id], dated=dated
    )


def _register_answer(session: Session, actor: Actor | None, found: Question) -> None:
    file = keep_text(session, actor, _ANSWERED, found.registered_answer)
    dated = clock.local_date(found.answered_at or clock.now())
    put_in_case(
        session, actor, found.application, RecordDirection.OUT, _ANSWERED, [file.id], dated=dated
    )


def register_earlier(session: Session, application: Application) -> None:
    """Register the questions and answers about a draft, now that it has a case."""
    for one in reversed(rows.questions(session, application.id)):
        _register_question(session, None, one)
        if one.answered_at is not None:
            _register_answer(session, None, one)


def answer(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    question_id: int,
    text: str,
    given_until: date | None = None,
) -> Question:
    """Answer a question by e-mail to the applicant; ``given_until`` is a new deadline.

    Raises:
        DomainError: on ``text`` or ``given_until``; ``question.answered`` for an answered one.
        NotFound: when there is no such question.
    """
    application = queries.application_for_update(session, application_id)
    found = rows.question(session, application_id, question_id)
    if found.answered_at is not None:
        raise DomainError("question.answered")
    _check(session, application, text)
    if given_until is not None:
        _give_time(session, actor, application, given_until)
    found.answer, found.given_until = text.strip(), given_until
    found.answered_by, found.answered_at = actor.name, clock.now()
    note(session, actor, application, "answered", "svarade på en fråga från den sökande")
    if application.case_id is not None:
        _register_answer(session, actor, found)
    _mail(session, application, found)
    return found


def _give_time(session: Session, actor: Actor, application: Application, until: date) -> None:
    check_given(until, last_day(session, application), clock.today())
    if asked := queries.open_request(session, application.id):
        asked.due_on = until
    else:
        application.reopened_until = until
    sentence = f"gav den sökande tid till och med {until}"
    note(session, actor, application, "more_time", sentence, until=until.isoformat())


def _mail(session: Session, application: Application, question: Question) -> None:
    email = render_email(
        "funding/applying/email/question_answered.txt",
        application=application,
        question=question,
        link=build_application_url(application, "/fragor"),
    )
    notifications.queue_emails(session, application, email)
