"""What is awaited from applicants and groups, for the reminders."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import replace
from datetime import date, timedelta
from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.reminders.services import Awaited, ReminderLetter
from app.funding.applications import notifications, queries, services
from app.funding.applications.domain import OpinionState, WriterPart
from app.funding.applications.models import Application, CompletionRequest, Preparation
from app.funding.applications.notifications import link_to, page_of
from app.funding.applying.domain import completions
from app.funding.applying.services.completions import letter_of
from app.funding.casework.queries import reminders
from app.funding.preparation import queries as preparation_queries
from app.funding.preparation.services import links
from app.kernel.core import clock
from app.kernel.text.swedish import format_day

if TYPE_CHECKING:
    from app.funding.agreements.models import Agreement


_DRAFT_DAYS = (-7, -2)
_AGREEMENT_TIME = timedelta(days=14)
_AGREEMENT_DAYS = (0, 14)


def awaited(session: Session, today: date) -> list[Awaited]:
    """Return what applicants and groups are to do; what is done is not there."""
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
    text: str,
    *,
    heading: str,
    people: Iterable[tuple[str, str]] | None = None,
    why: str = "arbetar med",
) -> ReminderLetter:
    """Return a reminder about an application; nobody looks at it before it leaves."""
    if people is None:
        people = ((one.name, one.email) for one in notifications.recipients(session, application))
    return ReminderLetter(
        people=list(people),
        heading=f"Påminnelse: {heading}",
        text=services.masked(session, text, place=notifications.letter_place(application)),
        why=f"du {why} ansökan {_name(application).rstrip('.')}",
    )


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
            place=page_of(found.application, f"/komplettering/{found.number}"),
            letter=partial(_completion_letter, session, found),
            noted=partial(setattr, found, "reminded_at"),
        )


def _completion_letter(session: Session, found: CompletionRequest, today: date) -> ReminderLetter:
    application = found.application
    text = completions.reminder_text(letter_of(found), late=today > found.due_on)
    return _letter(session, application, text, heading=f"komplettera ansökan {application.name}")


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
                place=page_of(found.application, "/beredning"),
                letter=partial(_opinion_letter, session, found, due_on),
            )


def _opinion_letter(
    session: Session, round_: Preparation, due_on: date, today: date
) -> ReminderLetter:
    application = round_.application
    verb = "skulle ha lämnats" if today > due_on else "ska lämnas"
    text = (
        f"Yttrandet från er som medlem {verb} senast den {format_day(due_on)}. Ni som företräder "
        "samma medlem lämnar ett yttrande tillsammans."
    )
    seats = links.list_unanswered_seats(session, round_)
    letter = _letter(
        session,
        application,
        text,
        heading=f"yttrande över ansökan {application.name}",
        people=[(seat.name, seat.email) for seat in seats],
        why="är med och bereder",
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
) -> ReminderLetter:
    text = (
        f"Ansökan är inte inskickad. Sista dagen att skicka in den är den {format_day(last_day)}. "
        f"Allt ni har skrivit är sparat.\n\nSkriv klart och skicka in här: {link_to(found)}\n\n"
        "Ska ni inte söka behöver ni inte göra något."
    )
    return _letter(
        session,
        found,
        text,
        heading=f"skicka in ansökan {_name(found)}",
        people=_writers(session, found, WriterPart.SUBMIT, WriterPart.WRITE),
    )


def _agreements(session: Session) -> Iterator[Awaited]:
    """Yield what the owner has to sign before the initiative begins (rule AGR)."""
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
            place=page_of(found.application, "/overenskommelse"),
            letter=partial(_agreement_letter, session, found, offered_on),
        )


def _agreement_letter(
    session: Session, found: Agreement, offered_on: date, _today: date
) -> ReminderLetter:
    application = found.application
    text = (
        f"Vi skickade överenskommelsen om insatsen den {format_day(offered_on)} och väntar på er "
        "underskrift. Insatsen kan börja när båda parter har skrivit under.\n\n"
        f"Läs och hämta den här: {link_to(application, '/overenskommelse/las')}"
    )
    heading = f"underteckna överenskommelsen om {application.name}"
    return _letter(session, application, text, heading=heading)
