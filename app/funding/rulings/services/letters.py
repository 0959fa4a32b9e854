"""The decision letter to the applicant."""

from dataclasses import replace

from sqlalchemy.orm import Session

from app.association.outgoing import services as outgoing
from app.association.register.domain.records import RecordDirection
from app.decisions.notice_board.services import postings
from app.documents import kinds
from app.documents.files import services as files
from app.funding.agreements.services import apply_by_letter
from app.funding.applications import documents as application_documents
from app.funding.applications import notifications
from app.funding.applications import queries as application_queries
from app.funding.applications.documents import Context
from app.funding.applications.domain.states import ApplicationEvent, ApplicationState, DecisionKind
from app.funding.applications.models import Application
from app.funding.applications.queries.doubts import require_no_doubt
from app.funding.applications.services import advance_application, get_case_id, record_audit, register_in_case
from app.funding.rulings import documents, queries
from app.funding.rulings.models import ApplicationDecision, DecisionLetter
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import settings
from app.kernel.mail.templates import render_email
from app.kernel.text.swedish import pluralize

_REFUSED = {DecisionKind.REJECT, DecisionKind.GRANT_IN_PART}


def get_decision_and_letter(
    session: Session, application: Application, built: Context | None = None
) -> tuple[ApplicationDecision, Context]:
    """Return the decision in effect and its letter's template data, as sent or built now.

    Data that was ``built`` earlier in the transaction only gets the last day to appeal, which a notice may have set.

    Raises:
        DomainError: ``agreement.nothing_decided`` before a § has been attested (rule DEC).
    """
    decision, paragraph = queries.get_decision_with_paragraph(session, application.id)
    sent_letter = queries.find_letter(session, decision.id)
    if sent_letter is not None and sent_letter.file_version.data is not None:
        return decision, sent_letter.file_version.data
    last_day = postings.find_last_day_to_appeal(session, paragraph.record_id)
    if built:
        return decision, {**built, "overklagande": documents.format_appeal_text(session, decision, last_day)}
    return decision, documents.build_letter_context(session, application, decision, paragraph, appeal_ends=last_day)


def send_letter(
    session: Session, *, actor: Actor, application_id: int, own_lines: str = "", built: Context | None = None
) -> DecisionLetter:
    """Store, register and e-mail the decision letter; close a rejected application, or a change that needs no more.

    Those who could not read it through the e-mail get none: the office sends it to them by post.

    Raises:
        DomainError: ``agreement.nothing_decided``; ``agreement.letter_sent`` the second time; on ``own_lines``.
    """
    application = application_queries.get_application(session, application_id)
    decision, context = get_decision_and_letter(session, application, built)
    if queries.find_letter(session, decision.id) is not None:
        raise DomainError("agreement.letter_sent")
    require_no_doubt(session, application.id)
    file = files.render_and_store(
        session,
        kinds.BESLUTSMEDDELANDE,
        context,
        actor=actor,
        filename=application_documents.build_filename(context),
        title=f"Beslutsmeddelande, {application.name}",
    )
    appeal = context["overklagande"] if decision.kind in _REFUSED else ""  # rule A5
    attachments = notifications.screen_attachment(session, application, file)
    is_withheld = not attachments or notifications.is_secret(session, application)
    recipients, by_post = notifications.split_by_delivery(session, application, is_withheld=is_withheld)
    lines = outgoing.accept_own_lines(session, actor, own_lines, about=[application], is_emailed=bool(recipients))
    email = render_email(
        "funding/rulings/email/decision.txt",
        application=application,
        decision=context,
        grounds=decision.reasons if context["skal"] else "",
        appeal=appeal,
        attachments=attachments,
        link=notifications.build_application_url(application),
    )
    email = replace(email, own_lines=lines)
    count = notifications.queue_emails(session, application, email, to=recipients, attachments=attachments)
    decision_letter = DecisionLetter(
        decision_id=decision.id,
        file_version_id=file.id,
        sent_at=clock.now(),
        sent_to=", ".join(recipient.email for recipient in recipients),
    )
    session.add(decision_letter)
    content = f"Beslutsmeddelande, {context['beslutet']}"
    register_in_case(session, actor, application, RecordDirection.OUT, content, [file.id])
    if lines:
        outgoing.register_typed_text(
            session,
            actor,
            lines.text,
            case_id=get_case_id(application),
            content=f"Följebrev till beslutsmeddelande, {context['beslutet']}",
            counterpart=application.organisation,
            sources=[(application, "")],
        )
    verb = "skickade" if settings().smtp_host else "registrerade"
    log_text = "registrerade beslutsmeddelandet, som skickas på papper"
    if count:
        log_text = f"{verb} beslutsmeddelandet till {pluralize(count, 'en person', 'personer')}"
    if count and by_post:
        log_text += f"; till {pluralize(len(by_post), 'en person', 'personer')} skickas det på papper"
    record_audit(session, actor, application, "letter_sent", log_text)
    if decision.kind is DecisionKind.REJECT and application.state is ApplicationState.DECIDED:
        log_text = "avslutade ärendet sedan avslaget har meddelats"
        advance_application(session, actor, application, ApplicationEvent.CLOSE, log_text)
    if application.letter_suffices and application.awaits_agreement:
        apply_by_letter(session, actor, application)
    return decision_letter
