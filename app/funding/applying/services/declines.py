"""Decline a grant, and report it to the board."""

from dataclasses import replace
from datetime import date

from sqlalchemy.orm import Session

from app.association.register.domain.matters import AgendaMatter
from app.association.register.domain.records import RecordDirection
from app.documents import kinds
from app.documents.files import domain
from app.documents.files import services as files
from app.funding.agreements import queries as agreement_queries
from app.funding.agreements import services as agreement_services
from app.funding.applications import notifications, services
from app.funding.applications import queries as application_queries
from app.funding.applications.domain.grant_changes import build_declined_table, format_table_markup
from app.funding.applications.domain.states import ApplicationEvent
from app.funding.applications.models import Application
from app.funding.applying import documents, queries
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.services import proposals
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_office
from app.kernel.core.errors import DomainError
from app.kernel.mail.templates import render_email
from app.kernel.text.swedish import format_day
from app.meetings.agenda import services as agenda_services


def may_decline(session: Session, actor: Actor, application: Application) -> bool:
    """Return whether the actor may decline; only the office if the decision freed money.

    The money that it freed may have been granted to another by now.
    """
    ore_by_year = ruling_queries.sum_granted_by_year(session, [application.id])
    return is_office(actor, None) or all(ore > 0 for ore in ore_by_year.values())


def decline_grant(session: Session, *, actor: Actor, application_id: int, reason: str) -> Application:
    """Decline a grant before it is signed, returning the money to the frame (rule FRAME).

    It is the applicant's own act and needs no §. It is registered, both sides are notified, and it
    waits for an agenda, so that the board learns that its decision is not carried out.

    Raises:
        DomainError: ``change.cannot_decline``, ``change.given_back``; on ``reason`` (rule F4).
    """
    application = application_queries.get_application_for_update(session, application_id)
    if not application.awaits_agreement:
        raise DomainError("change.cannot_decline")
    if not may_decline(session, actor, application):
        raise DomainError("change.given_back")
    services.require_no_personal_numbers(
        session, notifications.get_screening_place(application), services.IN_DECISION, reason=reason
    )
    if agreement_queries.find_agreement(session, application.id) is not None:
        agreement_services.give_up_agreement(session, actor=actor, application_id=application.id)
    log_text = "anmälde att sökanden avstår från det som beviljades"
    services.advance_application(session, actor, application, ApplicationEvent.CLOSE, log_text, reason=reason)
    application.declined_on = clock.today()
    context = documents.build_decline_context(session, application, reported_by=actor.name, reason=reason)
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
    services.register_in_case(session, actor, application, RecordDirection.IN, title, [file.id])
    attachments = notifications.screen_attachment(session, application, file)
    email = render_email("funding/applying/email/declined.txt", application=application, attachments=attachments)
    notifications.queue_emails(session, application, email, attachments=attachments)
    services.notify_office(session, actor, application, title)
    return application


def list_declines_awaiting_agenda(session: Session) -> tuple[AgendaMatter, ...]:
    """List the declined grants that are not yet reported to the board or on an agenda."""
    return tuple(
        _build_agenda_matter(session, application, day)
        for application in queries.list_unnoted_declined_grants(session)
        if (day := application.declined_on)
        and not any(
            meeting.held_on >= day and meeting.held_on != application.decided_on
            for meeting in proposals.list_meetings_with_case(session, application)
        )
    )


def _build_agenda_matter(session: Session, application: Application, day: date) -> AgendaMatter:
    table = format_table_markup(build_declined_table(ruling_queries.sum_granted_by_year(session, [application.id])))
    return AgendaMatter(
        case_id=application_queries.get_case_id(application),
        heading=f"Meddelande om avstående, {application.title}",
        background=(
            f"{application.applicant} anmälde den {format_day(day)} att de avstår från det som "
            f"beviljades i {application.decision_words}. Ramen för insatser är ändrad efter det."
            f"\n\n{table}"
        ),
        clauses=("lägga meddelandet till handlingarna",),
    )


def put_decline_on_agenda(session: Session, actor: Actor, case_id: int, meeting_id: int) -> bool:
    """Put a waiting declined grant on a meeting's agenda; return whether it was waiting."""
    waiting = {matter.case_id: matter for matter in list_declines_awaiting_agenda(session)}
    if case_id in waiting:
        agenda_services.put_case_on_agenda(session, actor, meeting_id, waiting[case_id])
    return case_id in waiting
