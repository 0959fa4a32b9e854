"""What applicants and preparatory groups still owe, with their reminder e-mails."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from datetime import date, timedelta
from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.reminders.services import Awaited, ReminderEmail
from app.funding.applications import notifications, queries, services
from app.funding.applications.domain import OpinionState, WriterPart
from app.funding.applications.models import Application, CompletionRequest, Preparation
from app.funding.applications.notifications import build_application_path, build_application_url
from app.funding.applying.services.completions import letter_of
from app.funding.casework.queries import reminders
from app.funding.preparation import queries as preparation_queries
from app.funding.preparation.services import links
from app.kernel.core import clock
from app.kernel.mail.templating import Email, render_email

if TYPE_CHECKING:
    from app.funding.agreements.models import Agreement


_DRAFT_DAYS = (-7, -2)
_AGREEMENT_TIME = timedelta(days=14)
_AGREEMENT_DAYS = (0, 14)


def awaited(session: Session, today: date) -> list[Awaited]:
    """List the outstanding completions, opinions, drafts and signatures to remind about."""
    return [
        *_completions(session),
        *_opinions(session),
        *_drafts(session, today),
        *_agreements(session),
    ]


def _name(application: Application) -> str:
    return application.name or "utan namn"


def _letter(
    session: Session,
    application: Application,
    email: Email,
    *,
    people: Iterable[tuple[str, str]] | None = None,
) -> ReminderEmail:
    """Build a reminder e-mail, masking personnummer since nobody reviews it before sending."""
    if people is None:
        people = (
            (one.name, one.email) for one in notifications.list_recipients(session, application)
        )
    text = services.masked(
        session, email.text, place=notifications.get_screening_place(application)
    )
    return ReminderEmail(list(people), replace(email, text=text))


def _writers(
    session: Session, application: Application, *parts: WriterPart
) -> list[tuple[str, str]]:
    return [
        (one.person.name, one.person.email or "")
        for one in queries.collaborators(session, application.id)
        if one.part in parts
    ]


def _completions(session: Session) -> Iterator[Awaited]:
    for found in reminders.open_requests(session):
        yield Awaited(
            subject=found,
            filed=found.application,
            title=_name(found.application),
            thing="kompletteringen",
            who=found.application.organisation,
            since=clock.local_date(found.reminded_at or found.sent_at),
            due_on=found.due_on,
            place=build_application_path(found.application, f"/komplettering/{found.number}"),
            letter=partial(_completion_letter, session, found),
            noted=partial(setattr, found, "reminded_at"),
        )


def _completion_letter(session: Session, found: CompletionRequest, today: date) -> ReminderEmail:
    application = found.application
    email = render_email(
        "funding/casework/email/completion_reminder.txt",
        name=_name(application),
        request=letter_of(found),
        is_late=today > found.due_on,
    )
    return _letter(session, application, email)


def _opinions(session: Session) -> Iterator[Awaited]:
    """Yield each round with a last day in which somebody has not given an opinion (rule PREP)."""
    for found in preparation_queries.open_rounds(session):
        due_on = found.by_when
        silent = {
            one.member_organisation_id: one.organisation
            for one in found.opinions
            if one.state is OpinionState.OPEN
        }
        if due_on and silent and not found.meeting_only and found.position is None:
            yield Awaited(
                subject=found,
                title=_name(found.application),
                thing="yttrandet",
                who=", ".join(silent.values()),
                since=clock.local_date(found.assigned_at),
                due_on=due_on,
                place=build_application_path(found.application, "/beredning"),
                letter=partial(_opinion_letter, session, found, due_on),
            )


def _opinion_letter(
    session: Session, round_: Preparation, due_on: date, today: date
) -> ReminderEmail:
    application = round_.application
    email = render_email(
        "funding/casework/email/opinion_reminder.txt",
        name=_name(application),
        due_on=due_on,
        is_late=today > due_on,
    )
    seats = links.list_unanswered_seats(session, round_)
    letter = _letter(
        session, application, email, people=[(seat.name, seat.email) for seat in seats]
    )
    personal = {seat.email.lower(): links.issue_link(session, round_, seat) for seat in seats}
    return replace(letter, personal=personal)


def _drafts(session: Session, today: date) -> Iterator[Awaited]:
    for found, last_day in reminders.closing_drafts(session, today):
        yield Awaited(
            subject=found,
            title=_name(found),
            thing="att skicka in ansökan",
            who=found.organisation or "Den sökande",
            since=clock.local_date(found.created_at),
            due_on=last_day,
            days=_DRAFT_DAYS,
            letter=partial(_draft_letter, session, found, last_day),
        )


def _draft_letter(
    session: Session, found: Application, last_day: date, _today: date
) -> ReminderEmail:
    email = render_email(
        "funding/casework/email/draft_reminder.txt",
        name=_name(found),
        last_day=last_day,
        link=build_application_url(found),
    )
    writers = _writers(session, found, WriterPart.SUBMIT, WriterPart.WRITE)
    return _letter(session, found, email, people=writers)


def _agreements(session: Session) -> Iterator[Awaited]:
    """Yield the agreements that the owner must sign before the initiative begins (rule AGR)."""
    for found, offered_at in reminders.unsigned_agreements(session):
        offered_on = clock.local_date(offered_at)
        yield Awaited(
            subject=found,
            filed=found.application,
            title=_name(found.application),
            thing="att underteckna överenskommelsen",
            who=found.application.organisation,
            since=offered_on,
            due_on=offered_on + _AGREEMENT_TIME,
            days=_AGREEMENT_DAYS,
            place=build_application_path(found.application, "/overenskommelse"),
            letter=partial(_agreement_letter, session, found, offered_on),
        )


def _agreement_letter(
    session: Session, found: Agreement, offered_on: date, _today: date
) -> ReminderEmail:
    application = found.application
    email = render_email(
        "funding/casework/email/agreement_reminder.txt",
        name=_name(application),
        offered_on=offered_on,
        link=build_application_url(application, "/overenskommelse/las"),
    )
    return _letter(session, application, email)
