"""The page that registers an application which came as a file or by e-mail.

Its URL holds all state, so a refused form keeps the file: ``fil`` (stored files) or ``meddelande`` (in Inkommet),
``punkt`` or ``paragraf`` (where it is decided), and ``insats`` (the granted application that it continues).
With ``rattar`` or ``kompletterar`` (an application), the page corrects or completes one that is already registered;
with ``ersatter`` too, the file corrects one that the office chose by mistake.
An ``Origin`` is the agenda item or § that ``punkt`` or ``paragraf`` names.
"""

from dataclasses import replace
from http import HTTPStatus
from typing import Any

from flask import Blueprint, flash, make_response, redirect, request, url_for
from sqlalchemy.orm import Session

from app.association.inbox import documents as previews
from app.association.personal_links.services.revocation import read_uploads_ahead
from app.association.saved_mail.queries import screen_message
from app.association.saved_mail.queries.related_records import find_kinship
from app.documents.files.domain import EMAIL_KIND, RECEIVED_KIND, clean_filename, detect_incoming_type, format_size
from app.documents.files.queries import get_file_version
from app.funding.agreements.queries import in_force
from app.funding.applications.domain.grant_changes import describe_applied_amount
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Application
from app.funding.applications.policies import HANDLE_APPLICATION
from app.funding.applications.queries import calls as call_queries
from app.funding.applications.queries import get_answers
from app.funding.applications.routes import get_application_or_404, redirect_to_page
from app.funding.casework.domain.registration import Destination, Routing
from app.funding.casework.forms.registration import ExtensionForm, NameForm, NewApplicationForm, RegistrationForm
from app.funding.casework.queries import registration as queries
from app.funding.casework.queries.registration import Origin
from app.funding.casework.services import amendments
from app.funding.casework.services.received_files import Received, read_inbox, read_stored, store_uploads
from app.funding.casework.services.registration import register_file
from app.funding.preparation import queries as preparation
from app.funding.preparation.queries import group_meetings as meeting_queries
from app.funding.preparation.services.board.send_to_board import list_board_meetings
from app.funding.rulings.queries import find_proposal
from app.kernel.core import clock
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.core.settings import settings
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form, coerce_id
from app.kernel.http.web import GET_POST, ViewResponse, download, show_inline
from app.kernel.text.emails import Attachment
from app.kernel.text.swedish import capfirst, format_day
from app.meetings.agenda.domain.items.case_links import list_deciding_clauses
from app.meetings.minutes.queries.case_paragraphs import list_signed_treatments

pages = Blueprint("registering", __name__, url_prefix="/ansokningar/registrera")

_STATE = ("fil", "meddelande", "punkt", "paragraf", "insats", "rattar", "kompletterar", "ersatter")
_NEXT_STEPS = {
    ApplicationState.IN_PREPARATION: " Ansökan är under beredning.",
    ApplicationState.READY_FOR_BOARD: " Ansökan är inte på någon dagordning ännu.",
    ApplicationState.ON_AGENDA: " Ansökan är på dagordningen med förslaget till beslut.",
}


@pages.route("", methods=GET_POST)
@requires(HANDLE_APPLICATION)
def register() -> ViewResponse:
    """Ask for the file, and then show it beside the form for registering or amending the application."""
    if request.method == "POST":
        with db.reading_ahead():  # scan the files before the write lock is taken
            if received := _find_received(_find_origin()):
                read_uploads_ahead(file.content for file in received.files)
    origin = _find_origin()
    amended = _find_amended()
    if amended and _get_id("rattar"):
        no_files = Received((), arrived_on=clock.local_date(db.require(amended.submitted_at)))
        return _amend(amended, no_files) if amended.has_registered_facts else _correct_name(amended)
    if amended and (obstacle := amendments.find_file_obstacle(db.session(), amended)):
        flash(format_error(obstacle), "warning")
        return redirect_to_page("applications.workspace", amended.id)
    if origin and origin.is_taken:  # the item or § already has a case that cannot be replaced
        flash("Ärendet har redan ett diarienummer. Ta bort kopplingen om det ska gälla en ny ansökan.", "warning")
        return make_response(redirect(build_origin_url(origin), HTTPStatus.SEE_OTHER))
    try:
        received = _find_received(origin)
    except DomainError as error:
        flash(format_error(error), "warning")
        return make_response(redirect(_build_url(fil=0, meddelande=None), HTTPStatus.SEE_OTHER))
    if received is None:
        return _take_upload(origin, amended)
    return _amend(amended, received) if amended else _register_new(received, origin)


def _register_new(received: Received, origin: Origin | None) -> ViewResponse:
    form = _build_form(received, origin)
    if form.validate_on_submit():
        routing = form.to_routing()
        if origin:
            routing = replace(
                routing, meeting_id=origin.meeting.id, item_id=origin.item_id, paragraph_id=origin.paragraph_id
            )
        if application := form.run_for_result(
            register_file,
            actor=require_actor(),
            received=received,
            registration=form.to_registration(),
            routing=routing,
        ):
            amount = describe_applied_amount(application.applied_ore)
            message = f"Ansökan är registrerad med diarienummer {application.case_number}. Den gäller {amount}."
            flash(message + _NEXT_STEPS.get(application.state, ""), "success")
            return make_response(redirect(_build_next_url(application, routing, origin), HTTPStatus.SEE_OTHER))
    return _render_form(form, received, origin)


@pages.get("/fil")
@requires(HANDLE_APPLICATION)
def file() -> ViewResponse:
    """Download the received file ``nr``, or with ``sida`` show one of its pages as a picture."""
    received = db.or_404(_find_received(_find_origin()))
    chosen = db.or_404(dict(enumerate(received.documents, start=1)).get(_get_id("nr")))
    filename = clean_filename(chosen.filename)
    if page := _get_id("sida"):
        image, media_type = db.or_404(previews.render_page(chosen, page))
        return show_inline(download(image, filename=filename, media_type=media_type))
    return download(chosen.content, filename=filename, media_type=detect_incoming_type(filename, chosen.content))


def _get_id(name: str) -> int:
    return coerce_id(request.args.get(name))


def _build_url(endpoint: str = "registering.register", **changes: Any) -> str:
    """Build a URL that keeps the page's state, except for ``changes``. None removes an argument."""
    state: dict[str, Any] = {name: request.args.getlist(name) for name in _STATE}
    return url_for(endpoint, **state | changes)


def _find_amended() -> Application | None:
    application_id = _get_id("rattar") or _get_id("kompletterar")
    if not application_id:
        return None
    application, _ = get_application_or_404(application_id, HANDLE_APPLICATION)
    if not application.submitted_at or not (application.has_registered_facts or _get_id("rattar")):
        raise NotFound
    return application


def _correct_name(application: Application) -> ViewResponse:
    form = NameForm(name=application.name)
    if form.run_on_submit(amendments.correct_name, application_id=application.id):
        return redirect_to_page("applications.workspace", application.id, "Namnet är rättat.")
    return form.render("funding/casework/correct_name.html", application=application)


def _amend(application: Application, received: Received) -> ViewResponse:
    answers = get_answers(db.session(), application.id)
    before = application.submissions[-1]
    form: RegistrationForm
    if change := application.form.change:  # it asks to change an existing grant
        granted_id = db.require(application.extends_id)
        form = ExtensionForm.for_grant(granted_id, change.before, begun=change.begun, answers=answers)
    else:
        form = NewApplicationForm.for_application(application, answers)
    form.offer(received, calls={}, groups={}, meetings={})  # an amendment does not choose where the application goes
    if not form.is_submitted():
        form.version.data = before.number
        if _get_id("ersatter"):
            form.received_on.data = clock.local_date(db.require(application.submitted_at))
    is_completion = bool(received.files) and not _get_id("ersatter")
    if not form.validate_on_submit() or not form.run_for_result(
        amendments.amend,
        actor=require_actor(),
        application_id=application.id,
        version=form.version.data or 0,
        received=received,
        facts=replace(form.to_registration(), is_correction=not is_completion),
    ):
        return _render_form(form, received, None, application)
    message = "Kompletteringen är registrerad." if is_completion else "Uppgifterna är rättade."
    if is_completion or application.applied_ore != before.applied_ore:
        message += f" Ansökan gäller {describe_applied_amount(application.applied_ore)}."
    if application.applied_ore != before.applied_ore and find_proposal(db.session(), application.id):
        return redirect_to_page("applications.proposal", application.id, f"{message} Kontrollera förslaget.")
    return redirect_to_page("applications.workspace", application.id, message)


def _find_origin() -> Origin | None:
    return queries.find_origin(db.session(), item_id=_get_id("punkt"), paragraph_id=_get_id("paragraf"))


def _find_received(origin: Origin | None) -> Received | None:
    """Return the files or the e-mail that the URL names, or else an item's only annex. ``fil=0`` asks for an upload."""
    session = db.session()
    if "file" in request.files:  # a new upload replaces what the URL names
        return None
    if message_id := _get_id("meddelande"):
        return read_inbox(session, message_id)
    annex_ids = [annex.file_version_id for annex in origin.annexes] if origin else []
    file_ids = request.args.getlist("fil", type=coerce_id)
    if not file_ids and len(annex_ids) == 1:
        file_ids = annex_ids
    stored = [get_file_version(session, file_id) for file_id in dict.fromkeys(file_ids) if file_id]
    # The URL must not give access to just any stored file: only to the origin's annexes, and to received files.
    if any(each.id not in annex_ids and each.document.kind not in {RECEIVED_KIND, EMAIL_KIND} for each in stored):
        raise NotFound
    return read_stored(session, stored) if stored else None


def _take_upload(origin: Origin | None, amended: Application | None) -> ViewResponse:
    form = Form()
    if form.validate_on_submit():
        uploads = [Attachment(each.filename, each.read()) for each in request.files.getlist("file") if each.filename]
        if file_ids := form.run_for_result(store_uploads, actor=require_actor(), uploads=uploads):
            return make_response(redirect(_build_url(fil=file_ids, meddelande=None), HTTPStatus.SEE_OTHER))
    return form.render(
        "funding/casework/register_file.html",
        amended=amended,
        origin=origin,
        own_url=_build_url,
        upload_limit=settings().max_upload,
    )


def _build_form(received: Received, origin: Origin | None) -> RegistrationForm:
    session, today = db.session(), clock.today()
    form: RegistrationForm
    if granted_id := _get_id("insats"):
        current = db.or_404(in_force.find_in_force(session, granted_id))
        form = ExtensionForm.for_grant(granted_id, current.grant, begun=current.begun)
        calls = []
        obstacle = in_force.check_change_allowed(session, current.applications[-1], current)
        if obstacle and not form.is_submitted():
            form.add_domain_error(obstacle)
    else:
        form = NewApplicationForm.for_received(received)
        calls = [
            *call_queries.list_open_calls(session, today),
            *call_queries.list_recently_closed_calls(session, today),
        ]
    groups = {body.id: body.name for body in preparation.list_groups(session)}
    meetings = map_meeting_choices(session)
    form.offer(received, calls={call.id: call.title for call in calls}, groups=groups, meetings=meetings)
    if not form.is_submitted():
        form.sends_receipt.data = not (origin and origin.paragraph_id)  # the board has already met
        if len(groups) == 1 and (coming := meeting_queries.list_meetings_since(session, list(groups), today)):
            form.meets_on.data = coming[0].held_on
    return form


def map_meeting_choices(session: Session) -> dict[int, str]:
    """Label the board's coming meetings by id, first those whose summons is not sent."""
    meetings = {}
    for meeting in sorted(list_board_meetings(session), key=lambda each: each.summoned):
        note = ", kallelsen är skickad" if meeting.summoned else ""
        meetings[meeting.meeting_id] = f"{meeting.body_name} den {format_day(meeting.held_on)}{note}"
    return meetings


def _render_form(
    form: RegistrationForm, received: Received, origin: Origin | None, amended: Application | None = None
) -> ViewResponse:
    session, message, checksum = db.session(), received.message, received.message_sha256
    group_ids = [body.id for body in preparation.list_groups(session)]
    continued = in_force.find_in_force(session, form.extends_id) if form.extends_id else None
    left_behind = ""
    if continued and not amended:
        left_behind = in_force.describe_money_left_behind(session, continued, continued.grant, continued.carries_from)
    return form.render(
        "funding/casework/amend.html" if amended else "funding/casework/register.html",
        amended=amended,
        is_locked=amended and queries.is_decision_locked(session, amended),
        signed=list_signed_treatments(session, db.require(amended.case_id)) if amended else [],
        received=received,
        origin=origin,
        replaced=list_deciding_clauses(origin.clauses) if origin else [],
        own_url=_build_url,
        back=build_origin_url(origin) if origin else url_for("applications.index"),
        previews=previews.list_previews(received.documents, _get_id("visa")),
        format_size=format_size,
        screening=message and screen_message(session, message, sha256=checksum, size=received.message_size),
        kinship=message and find_kinship(session, checksum, message),  # the same e-mail or thread, in the register
        duplicates=queries.list_applications_with_bytes(session, received.checksums),
        grants=queries.list_running_grants(session),
        continued=continued,
        left_behind=capfirst(left_behind),
        has_groups=bool(group_ids),
        coming=meeting_queries.list_meetings_since(session, group_ids, clock.today()),
    )


def build_origin_url(origin: Origin) -> str:
    if origin.paragraph_id:
        return url_for("minutes.edit", day=origin.meeting.day, oppen=origin.position, _anchor="ruling_verdict")
    return url_for("meetings.agenda", day=origin.meeting.day, _anchor=f"arende-{origin.item_id}")


def _build_next_url(application: Application, routing: Routing, origin: Origin | None) -> str:
    if routing.destination is Destination.AGENDA and not find_proposal(db.session(), application.id):
        return url_for("applications.proposal", application_id=application.id)
    if origin:
        return build_origin_url(origin)
    if routing.destination is Destination.DELEGATE:
        return url_for("delegation.new", arende=application.case_id)
    return url_for("applications.workspace", application_id=application.id)
