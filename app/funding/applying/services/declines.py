"""Decline a grant, and report it to the board."""

from dataclasses import replace
from datetime import date

from sqlalchemy.orm import Session

from app.association.register.domain import AgendaMatter, RecordDirection
from app.documents import kinds
from app.documents.files import domain
from app.documents.files import services as files
from app.funding.agreements import queries as agreement_queries
from app.funding.agreements import services as agreement_services
from app.funding.applications import notifications, services
from app.funding.applications import queries as application_queries
from app.funding.applications.domain import ApplicationEvent
from app.funding.applications.domain.changes import as_text, declined
from app.funding.applications.models import Application
from app.funding.applying import documents as papers
from app.funding.applying import queries
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.services import proposals
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_office
from app.kernel.core.errors import DomainError
from app.kernel.mail.templating import render_email
from app.kernel.text.swedish import format_day
from app.meetings.agenda import services as agenda_services


def may_decline(session: Session, actor: Actor, application: Application) -> bool:
    """Return whether the actor may decline; only the office if the decision freed money.

    The money that it freed may have been granted to another by now.
    """
    years = ruling_queries.granted_by_year(session, [application.id])
    return is_office(actor, None) or all(ore > 0 for ore in years.values())


def decline(session: Session, *, actor: Actor, application_id: int, reason: str) -> Application:
    """Decline a grant before it is signed, returning the money to the frame (rule FRAME).

    It is the applicant's own act and needs no §. It is registered, both sides are notified, and it
    waits for an agenda, so that the board learns that its decision is not carried out.

    Raises:
        DomainError: ``change.cannot_decline``, ``change.given_back``; on ``reason`` (rule F4).
    """
    application = application_queries.application_for_update(session, application_id)
    if not application.awaits_agreement:
        raise DomainError("change.cannot_decline")
    if not may_decline(session, actor, application):
        raise DomainError("change.given_back")
    services.refuse_personal_numbers(
        session, notifications.get_screening_place(application), services.IN_DECISION, reason=reason
    )
    if agreement_queries.agreement(session, application.id) is not None:
        agreement_services.give_up_agreement(session, actor=actor, application_id=application.id)
    sentence = "anmälde att sökanden avstår från det som beviljades"
    services.advance(session, actor, application, ApplicationEvent.CLOSE, sentence, reason=reason)
    application.declined_on = clock.today()
    context = papers.declining_context(session, application, by=actor.name, reason=reason)
    title = f"{context['dokumenttyp']}, {application.name}"
    file = files.render_and_store(
        session,
        kinds.ANSOKAN,
        context,
        replace(kinds.ANSOKAN.properties(context, clock.now()), title=title),
        actor=actor,
        filename=f"{context['dokumenttyp']} {domain.clean_filename_part(application.name)}.docx",
        title=title,
    )
    services.put_in_case(session, actor, application, RecordDirection.IN, title, [file.id])
    attachments = notifications.screen_attachment(session, application, file)
    email = render_email(
        "funding/applying/email/declined.txt", application=application, attachments=attachments
    )
    notifications.queue_emails(session, application, email, attachments=attachments)
    services.news(session, actor, application, title)
    return application


def declines_waiting(session: Session) -> tuple[AgendaMatter, ...]:
    """List the declined grants that are not yet reported to the board or on an agenda."""
    return tuple(
        _for_the_board(session, one, day)
        for one in queries.declined_unnoted(session)
        if (day := one.declined_on)
        and not any(
            meeting.held_on >= day and meeting.held_on != one.decided_on
            for meeting in proposals.standing_on(session, one)
        )
    )


def _for_the_board(session: Session, application: Application, day: date) -> AgendaMatter:
    table = as_text(declined(ruling_queries.granted_by_year(session, [application.id])))
    return AgendaMatter(
        case_id=application_queries.case_id_of(application),
        heading=f"Meddelande om avstående, {application.title}",
        background=(
            f"{application.applicant} anmälde den {format_day(day)} att de avstår från det som "
            f"beviljades i {application.decision_words}. Ramen för insatser är ändrad efter det."
            f"\n\n{table}"
        ),
        clauses=("lägga meddelandet till handlingarna",),
    )


def call_up_decline(session: Session, actor: Actor, case_id: int, meeting_id: int) -> bool:
    """Put a waiting declined grant on a meeting's agenda; return whether it was waiting."""
    waiting = {one.case_id: one for one in declines_waiting(session)}
    if case_id in waiting:
        agenda_services.put_case_on_agenda(session, actor, meeting_id, waiting[case_id])
    return case_id in waiting
