"""What the office does with a submitted application: register, dismiss, resume, reserve, overrule."""

from sqlalchemy.orm import Session

from app.association.outgoing.services import check_typed_text
from app.association.register.domain.records import CaseState, RecordDirection
from app.association.register.services import cases as register_cases
from app.association.register.services import hooks as register_hooks
from app.funding.agreements.queries.in_force import find_in_force_in_chain
from app.funding.applications import notifications, queries, services
from app.funding.applications.domain.states import (
    ENDED,
    SETTLED,
    ApplicationEvent,
    ApplicationState,
    CompletionEvent,
    CompletionState,
    DecisionKind,
)
from app.funding.applications.models import Application
from app.funding.applications.services import advance_application, record_audit, register_in_case
from app.funding.applying.queries import find_change_obstacle
from app.funding.applying.services.completions import restore_last_submission
from app.funding.preparation import queries as preparation_queries
from app.funding.preparation.services.opinions.change_notices import release_group
from app.funding.preparation.services.opinions.rounds import resume_preparation
from app.funding.rulings.queries import find_decision_in_effect
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.mail.templates import render_email
from app.meetings.minutes.queries import list_open_treatments
from app.meetings.minutes.services.paragraphs import omitted_items


def register_application(session: Session, *, actor: Actor, application_id: int) -> Application:
    """Register a submitted application, and give its case a responsible person (rule O1).

    The case has had its number since the submission; the actor becomes responsible if nobody is.

    Raises:
        DomainError: while a request for completion is open, or when it is registered already.
    """
    application = queries.get_application_for_update(session, application_id)
    log_text = f"registrerade {application.noun}"
    advance_application(session, actor, application, ApplicationEvent.REGISTER, log_text)
    case = application.case
    if case is not None and case.responsible_id is None:
        register_cases.edit_case(
            session,
            actor=actor,
            case_id=case.id,
            version=case.version_id,
            heading=case.heading,
            counterpart=case.counterpart,
            responsible_id=actor.person_id,
        )
    return application


def dismiss_application(
    session: Session, *, actor: Actor, application_id: int, reason: str, is_own_slip: bool = False
) -> Application:
    """Dismiss an application and close its case. The applicant is e-mailed the reason, unless ``is_own_slip``.

    No board decision is needed. An open request for completion is withdrawn and any reservation is
    released. The reason is registered in the case; nothing is deleted (rule O7).

    Raises:
        DomainError: on ``reason`` when it is empty or holds a personnummer; from the board's
            agenda on.
    """
    reason = _require_reason(reason)
    application = queries.get_application_for_update(session, application_id)
    check_typed_text(session, application, reason=reason)
    log_text = f"avskrev {application.noun}: {reason}"
    advance_application(session, actor, application, ApplicationEvent.DISMISS, log_text, reason=reason)
    if open_completion := queries.find_open_completion_request(session, application.id):
        log_text = "tog tillbaka begäran om komplettering"
        services.advance_request(session, actor, open_completion, CompletionEvent.WITHDRAW, log_text)
    application.reserved = False
    if not (is_own_slip and application.on_paper):
        record_text = f"Besked om att ansökan är avskriven: {reason}"
        register_in_case(session, actor, application, RecordDirection.OUT, record_text)
        email = render_email("funding/casework/email/dismissed.txt", application=application, cause=reason)
        notifications.queue_emails(session, application, email)
    if application.case and application.case.state is CaseState.OPEN:
        register_cases.close_case(session, actor=actor, case_id=application.case.id)
    if round_ := preparation_queries.find_open_round_for_update(session, application.id):
        release_group(session, round_, "Kansliet har avskrivit ansökan.")
    return application


def resume_application(session: Session, *, actor: Actor, application_id: int) -> Application:
    """Take up again what was withdrawn or dismissed by mistake, as it was last sent, and e-mail the applicant.

    Raises:
        DomainError: ``application.never_sent``, ``transition.not_allowed``; for a change of a grant, what would stop
            it from being sent today.
    """
    application = queries.get_application_for_update(session, application_id)
    if application.case is None:
        raise DomainError("application.never_sent")
    if application.extends_id is not None and application.state in ENDED:
        queries.get_application_for_update(session, application.extends_id)
        if obstacle := find_change_obstacle(session, application, find_in_force_in_chain(session, application)):
            raise obstacle
    advance_application(session, actor, application, ApplicationEvent.RESUME, "återupptog ansökan")
    requests = queries.list_completion_requests(session, application.id)
    latest = max(requests, key=lambda request: request.number, default=None)
    if latest and latest.state is CompletionState.WITHDRAWN:
        restore_last_submission(session, actor=actor, completion=latest)
    if application.case.state is not CaseState.OPEN:
        register_cases.reopen_case(session, actor=actor, case_id=application.case.id)
    register_in_case(session, actor, application, RecordDirection.OUT, "Besked om att ansökan är återupptagen")
    email = render_email("funding/casework/email/resumed.txt", application=application)
    notifications.queue_emails(session, application, email)
    decision = find_decision_in_effect(session, application.id)
    is_referred_back = decision is not None and decision.kind is DecisionKind.REFER_BACK
    resume_preparation(session, actor, application, is_referred_back=is_referred_back)
    omitted_items.record_resumption(session, actor=actor, case_id=application.case.id)
    _return_to_begun_meeting(session, actor, application, application.case.id)
    return application


def _return_to_begun_meeting(session: Session, actor: Actor, application: Application, case_id: int) -> None:
    """Count a resumed application as on the agenda again, if an unsigned § still has its proposal."""
    if not any(treatment.is_proposed for treatment in list_open_treatments(session, case_id)):
        return
    if application.state is ApplicationState.REGISTERED:
        log_text = "lämnade ansökan till styrelsen igen"
        advance_application(session, actor, application, ApplicationEvent.MAKE_READY, log_text)
    register_hooks.treatment_changed(session, actor, case_id)


def _require_reason(reason: str) -> str:
    """Return the stripped reason; raise if it is empty."""
    if not reason.strip():
        raise DomainError("application.reason_missing", field="reason")
    return reason.strip()


def set_reserved(session: Session, *, actor: Actor, application_id: int, reserved: bool) -> Application:
    """Set whether the amount applied for is reserved in the frame (rule FRAME).

    Raises:
        DomainError: ``application.not_pending`` for one that is decided or has ended.
    """
    application = queries.get_application_for_update(session, application_id)
    if application.state in SETTLED | {ApplicationState.DRAFT}:
        raise DomainError("application.not_pending")
    if application.reserved is not reserved:
        application.reserved = reserved
        verb = "reserverade" if reserved else "släppte reservationen av"
        log_text = f"{verb} det sökta beloppet i ramen"
        record_audit(session, actor, application, "reserve", log_text, reserved=reserved)
    return application


def override_parties(session: Session, *, actor: Actor, application_id: int, reason: str) -> Application:
    """Accept an application although only one type of party shares the need (rule F5).

    Raises:
        DomainError: on ``reason`` when it is empty; ``application.not_pending`` for one that is
            decided or has ended.
    """
    reason = _require_reason(reason)
    application = queries.get_application_for_update(session, application_id)
    if application.state in SETTLED:
        raise DomainError("application.not_pending")
    application.parties_override = reason
    log_text = f"godtog att bara ett slags part deltar: {reason}"
    record_audit(session, actor, application, "override_parties", log_text, reason=reason)
    return application
