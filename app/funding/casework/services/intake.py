"""What the office does with a submitted application: register, dismiss, reserve, overrule."""

from sqlalchemy.orm import Session

from app.association.register import services as register_services
from app.association.register.domain import CaseState, RecordDirection
from app.funding.applications import domain, notifications, queries, services
from app.funding.applications.models import Application
from app.funding.applications.notifications import get_screening_place
from app.funding.applications.services import advance, note, put_in_case, refuse_personal_numbers
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.mail.templating import render_email


def register(session: Session, *, actor: Actor, application_id: int) -> Application:
    """Register a submitted application, and give its case a responsible person (rule O1).

    The case has had its number since the submission; the actor becomes responsible if nobody is.

    Raises:
        DomainError: while a request for completion is open, or when it is registered already.
    """
    application = queries.application_for_update(session, application_id)
    advance(session, actor, application, domain.ApplicationEvent.REGISTER, "registrerade ansökan")
    case = application.case
    if case is not None and case.responsible_id is None:
        register_services.edit_case(
            session,
            actor=actor,
            case_id=case.id,
            version=case.version_id,
            heading=case.heading,
            counterpart=case.counterpart,
            responsible_id=actor.person_id,
        )
    return application


def dismiss(session: Session, *, actor: Actor, application_id: int, reason: str) -> Application:
    """Dismiss an application without a board decision, and e-mail the applicant why.

    The reason is registered in the case, which is closed; nothing is deleted (rule O7).

    Raises:
        DomainError: on ``reason`` when it is empty or holds a personnummer; from the board's
            agenda on.
    """
    reason = _given(reason)
    application = queries.application_for_update(session, application_id)
    refuse_personal_numbers(
        session, get_screening_place(application), services.IN_LETTER, reason=reason
    )
    sentence = f"avskrev ansökan: {reason}"
    advance(session, actor, application, domain.ApplicationEvent.DISMISS, sentence, reason=reason)
    if waiting := queries.open_request(session, application.id):
        sentence = "tog tillbaka begäran om komplettering"
        services.advance_request(session, actor, waiting, domain.CompletionEvent.WITHDRAW, sentence)
    application.reserved = False
    told = f"Besked om att ansökan är avskriven: {reason}"
    put_in_case(session, actor, application, RecordDirection.OUT, told)
    if application.case and application.case.state is CaseState.OPEN:
        register_services.close_case(session, actor=actor, case_id=application.case.id)
    email = render_email(
        "funding/casework/email/dismissed.txt", application=application, cause=reason
    )
    notifications.queue_emails(session, application, email)
    return application


def _given(reason: str) -> str:
    """Return the stripped reason; raise if it is empty."""
    if not reason.strip():
        raise DomainError("application.reason_missing", field="reason")
    return reason.strip()


def set_reserved(
    session: Session, *, actor: Actor, application_id: int, reserved: bool
) -> Application:
    """Set whether the amount applied for is reserved in the frame (rule FRAME).

    Raises:
        DomainError: ``application.not_pending`` for one that is decided or has ended.
    """
    application = queries.application_for_update(session, application_id)
    if application.state in domain.SETTLED | {domain.ApplicationState.DRAFT}:
        raise DomainError("application.not_pending")
    if application.reserved is not reserved:
        application.reserved = reserved
        what = "reserverade" if reserved else "släppte reservationen av"
        sentence = f"{what} det sökta beloppet i ramen"
        note(session, actor, application, "reserve", sentence, reserved=reserved)
    return application


def override_parties(
    session: Session, *, actor: Actor, application_id: int, reason: str
) -> Application:
    """Accept an application although only one type of party shares the need (rule F5).

    Raises:
        DomainError: on ``reason`` when it is empty; ``application.not_pending`` for one that is
            decided or has ended.
    """
    reason = _given(reason)
    application = queries.application_for_update(session, application_id)
    if application.state in domain.SETTLED:
        raise DomainError("application.not_pending")
    application.parties_override = reason
    sentence = f"godtog att bara ett slags part deltar: {reason}"
    note(session, actor, application, "override_parties", sentence, reason=reason)
    return application
