"""The page on which the office reviews and sends the decision letter."""

from typing import TYPE_CHECKING

from flask import request

from app.association.accounts.services.send_check import check_before_send
from app.documents import kinds
from app.funding.agreements import queries, services
from app.funding.agreements.forms import ApproveFindingsForm, LetterForm
from app.funding.agreements.queries import by_letter
from app.funding.agreements.routes import notes, page_helpers
from app.funding.agreements.routes.page_helpers import RELEASE
from app.funding.applications import documents, notifications, routes
from app.funding.applications.domain.access import Access
from app.funding.applications.models import Application
from app.funding.applications.policies import HANDLE_APPLICATION, READ_APPLICATION
from app.funding.applications.queries.doubts import list_doubts
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.services import letters
from app.kernel.core import settings
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import db, edit_conflicts
from app.kernel.http.authz import require_actor
from app.kernel.http.forms import coerce_id
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect
from app.kernel.mail.statuses import UNDELIVERED_STATES, MailState
from app.meetings.agenda.queries import get_meeting

if TYPE_CHECKING:
    from app.funding.rulings.models import ApplicationDecision


@routes.application_view(f"{routes.ONE}/beslutsmeddelande", HANDLE_APPLICATION, GET_POST)
def letter(application: Application, _: Access) -> ViewResponse:
    """Show an application's decision letter; on POST, send it or approve its findings."""
    session = db.session()
    if request.form.get("do") == RELEASE:
        page_helpers.approve_findings(application, _get_letter_or_404(application)[1])
        return routes.redirect_to_page("applications.letter", application.id)
    decision, context = _get_letter_or_404(application)
    sent_letter, version = (ruling_queries.find_letter(session, decision.id), edit_conflicts.content_version(context))
    if sent_letter and request.method == "POST":
        raise DomainError("agreement.letter_sent")
    form = LetterForm(version=version)
    if form.validate_on_submit() and (
        sent_letter := form.run_for_result(
            letters.send_letter, actor=require_actor(), application_id=application.id, **form.service_kwargs
        )
    ):
        sent_to = sent_letter.sent_to
        outcome = f" och skickat till {sent_to}." if sent_to and settings.settings().smtp_host else "."
        message = routes.message_if_emailed(application, f"Beslutsmeddelandet är registrerat{outcome}")
        return routes.redirect_to_page("applications.letter", application.id, message)
    unapproved_findings = page_helpers.list_unapproved_findings(application, context)
    is_secret = notifications.is_secret(session, application)
    is_withheld = is_secret or bool(unapproved_findings)
    recipients, by_post = notifications.split_by_delivery(session, application, is_withheld=is_withheld)
    states: set[MailState] = set()
    if sent_letter:
        created_at = sent_letter.file_version.created_at
        states = page_helpers.list_mail_states(application, created_at, sent_letter.sent_at or created_at)
        by_post = [row for row in by_post if row.email not in sent_letter.sent_to.split(", ")]
    return form.render(
        "funding/agreements/letter.html",
        doubts=list_doubts(db.session(), [application.id]),
        application=application,
        d=context,
        notes=[] if sent_letter else notes.list_letter_notes(session, decision, context),
        subject=f"letter:{application.id}",
        sent=sent_letter,
        kept_as_file=MailState.KEPT in states,
        undelivered=not states.isdisjoint(UNDELIVERED_STATES),
        send_check=check_before_send(session),
        recipients=recipients,
        by_post=by_post,
        is_secret=is_secret,
        granting=application.awaits_agreement,
        change_clause=by_letter.can_choose(session, application) and by_letter.describe_clause(session, application),
        agreement=queries.find_agreement(session, application.id),
        inside=unapproved_findings,
        approval_form=ApproveFindingsForm(formdata=None),
    )


@routes.application_view(f"{routes.ONE}/beslutsmeddelande/val", HANDLE_APPLICATION, routes.POST)
def choose_letter(application: Application, _: Access) -> ViewResponse:
    """Store whether a change needs a new agreement, and return to the letter or to the page after the meeting."""
    suffices = "overenskommelse" not in request.args
    with db.transaction() as session:
        services.choose_letter(session, actor=require_actor(), application_id=application.id, suffices=suffices)
    when = "beslutsmeddelandet har skickats" if suffices else "en ny överenskommelse är undertecknad"
    message = f"Ändringen av {application.name} gäller när {when}."
    if meeting_id := coerce_id(request.args.get("sammantrade")):
        return flash_and_redirect(message, "after.index", day=get_meeting(db.session(), meeting_id).day)
    return routes.redirect_to_page("applications.letter", application.id, message)


def _get_letter_or_404(application: Application) -> tuple[ApplicationDecision, documents.Context]:
    try:
        return letters.get_decision_and_letter(db.session(), application)
    except DomainError as error:
        raise NotFound from error


@routes.application_view(f"{routes.ONE}/beslutsmeddelande/word", READ_APPLICATION)
def letter_document(application: Application, access: Access) -> ViewResponse:
    """Download the decision letter in Word: as sent, or as a preview for the office."""
    decision, context = _get_letter_or_404(application)
    sent_letter = ruling_queries.find_letter(db.session(), decision.id)
    if sent_letter is not None:
        return routes.download_file_or_404(sent_letter.file_version)
    return page_helpers.download_preview(access, kinds.BESLUTSMEDDELANDE, context)
