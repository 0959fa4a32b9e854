"""The pages for a change of a grant, or a new grant, that nobody has applied for.

The URL says where it is decided: ``sammantrade`` (a meeting's id), ``punkt`` (an agenda item) or ``paragraf``. If that
§ is signed, its words are carried out. Otherwise the terms become a proposal to the board.
"""

from dataclasses import replace
from http import HTTPStatus
from typing import TYPE_CHECKING, Any

from flask import Blueprint, flash, make_response, redirect, render_template, request, url_for

from app.decisions.matters.queries import describe_paragraph, findings, shared_paragraphs
from app.decisions.matters.routes import find_paragraph_url
from app.decisions.matters.services.late_rulings import find_waiting_change
from app.funding.agreements.queries import in_force
from app.funding.applications.models import Application
from app.funding.applications.policies import HANDLE_APPLICATION
from app.funding.applications.queries import find_application_for_case, get_answers
from app.funding.applications.routes import redirect_to_page
from app.funding.casework.domain.registration import Destination, Registration, Routing
from app.funding.casework.forms.board_initiative import offer_clauses, offer_meetings, require_reason
from app.funding.casework.forms.registration import ExtensionForm, NewApplicationForm, RegistrationForm
from app.funding.casework.queries import board_initiative as queries
from app.funding.casework.queries.registration import find_origin, list_running_grants
from app.funding.casework.routes.registration import build_origin_url, map_meeting_choices
from app.funding.casework.services import board_initiative as services
from app.funding.casework.services.received_files import Received
from app.funding.initiatives.queries import find_initiative_for_case
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import coerce_id
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect
from app.meetings.agenda.queries import get_meeting

if TYPE_CHECKING:
    from app.meetings.minutes.models import Paragraph

pages = Blueprint("board_initiative", __name__, url_prefix="/ansokningar/styrelsens-initiativ")


def _get_id(name: str) -> int:
    return coerce_id(request.args.get(name))


@pages.get("")
@requires(HANDLE_APPLICATION)
def index() -> ViewResponse:
    """Ask which grant the board is to change, or whether it is a new one."""
    place = {name: _get_id(name) or None for name in ("sammantrade", "punkt", "paragraf")}
    return render_template("funding/casework/choose_grant.html", grants=list_running_grants(db.session()), place=place)


@pages.get("/paragraf")
@requires(HANDLE_APPLICATION)
def paragraphs() -> ViewResponse:
    """Ask which signed § has decided on the grant of the case ``arende``, or on a new one."""
    signed = queries.list_deciding_paragraphs(db.session())
    return render_template("funding/casework/choose_paragraph.html", paragraphs=signed, case_id=_get_id("arende"))


@pages.route("/ny", methods=GET_POST)
@requires(HANDLE_APPLICATION)
def new() -> ViewResponse:
    """Ask for a new grant's owner, purpose, period and amounts."""
    return _handle(NewApplicationForm.for_received(Received(())))


@pages.route("/andring/<int:case_id>", methods=GET_POST)
@requires(HANDLE_APPLICATION)
def change(case_id: int) -> ViewResponse:
    """Ask for a grant's new end or amounts. The case is the grant's, or that of one of its changes."""
    session = db.session()
    initiative = find_initiative_for_case(session, case_id)
    application = db.or_404(initiative.application if initiative else find_application_for_case(session, case_id))
    current = in_force.find_in_force_in_chain(session, application)
    if current is None:
        flash("Insatsen kan ändras här när överenskommelsen om den är undertecknad.", "warning")
        return redirect_to_page("applications.workspace", application.id)
    form = ExtensionForm.for_grant(current.applications[0].id, current.grant, begun=current.begun)
    obstacle = in_force.check_change_allowed(session, current.applications[-1], current)
    if obstacle and not form.is_submitted():
        form.add_domain_error(obstacle)
    return _handle(form, current)


def _get_own_application(case_id: int) -> Application:
    application = find_application_for_case(db.session(), case_id)
    if application is None or not application.is_board_initiated:
        raise NotFound
    return application


@pages.route("/<int:case_id>", methods=GET_POST)
@requires(HANDLE_APPLICATION)
def edit(case_id: int) -> ViewResponse:
    """Correct the terms, until they are locked in a § or confirmed."""
    application = _get_own_application(case_id)
    answers = get_answers(db.session(), application.id)
    change = application.form.change
    if change is None:
        return _handle(NewApplicationForm.for_application(application, answers), edited=application)
    form = ExtensionForm.for_grant(
        db.require(application.extends_id), change.before, begun=change.begun, answers=answers
    )
    return _handle(form, in_force.find_in_force_in_chain(db.session(), application), application)


@pages.post("/<int:case_id>/ta-bort")
@requires(HANDLE_APPLICATION)
def remove(case_id: int) -> ViewResponse:
    """Close the case without a decision."""
    application = _get_own_application(case_id)
    with db.transaction() as session:
        services.remove(session, actor=require_actor(), application_id=application.id)
    return redirect_to_page("applications.workspace", application.id, "Ärendet är avskrivet. Ingen har fått e-post.")


def _handle(
    form: RegistrationForm, current: in_force.InForce | None = None, edited: Application | None = None
) -> ViewResponse:
    """Show the form for the terms, and save them as a proposal, a correction or what a signed § has decided."""
    session = db.session()
    link = shared_paragraphs.find_shared(session, db.require(edited.case_id)) if edited else None
    paragraph = queries.find_signed_paragraph(session, (link and link.paragraph_id) or _get_id("paragraf"))
    origin = None if paragraph else find_origin(session, item_id=_get_id("punkt"), paragraph_id=_get_id("paragraf"))
    name = current.applications[-1].name if current else ""
    offer_meetings(form, map_meeting_choices(session), _get_id("sammantrade"))
    if paragraph:
        clauses = shared_paragraphs.map_typed_clauses(
            paragraph, shared_paragraphs.list_corrections(session, paragraph.id)
        )
        offer_clauses(form, clauses, name, link.clause_positions if link else None)
    else:
        require_reason(form)
    if form.validate_on_submit():
        terms = Registration(
            form.to_answers(), clock.today(), (), form.extends_id, what_number=form.what_number.data or ""
        )
        values: dict[str, Any] = {"actor": require_actor(), "registration": terms}
        if paragraph:
            values |= {"paragraph": paragraph, "positions": sorted(form.clause_positions.data or ())}
            saved = form.run_for_result(services.carry_out, application_id=edited.id if edited else None, **values)
        elif edited:
            saved = form.run_for_result(services.correct, application_id=edited.id, **values)
        else:
            routing = Routing(Destination.AGENDA, meeting_id=form.meeting_id.data or None)
            if origin:
                routing = replace(
                    routing, meeting_id=origin.meeting.id, item_id=origin.item_id, paragraph_id=origin.paragraph_id
                )
            saved = form.run_for_result(services.propose, routing=routing, **values)
        if saved and paragraph:
            return _go_to_next_grant(saved, paragraph)
        if saved:
            flash(f"Förslaget om {saved.name} är sparat, med diarienummer {saved.case_number}.", "success")
            url = build_origin_url(origin) if origin else _build_proposal_url(saved)
            return make_response(redirect(url, HTTPStatus.SEE_OTHER))
    return form.render(
        "funding/casework/board_initiative.html",
        continued=current,
        amended=edited,
        origin=origin,
        paragraph=paragraph,
        signed=paragraph and describe_paragraph(session, paragraph, case_id=0, record_id=0),
    )


def _build_proposal_url(application: Application) -> str:
    """Return to the agenda that the office came from, or else show the case."""
    if meeting_id := _get_id("sammantrade"):
        return url_for("meetings.agenda", day=get_meeting(db.session(), meeting_id).day)
    return url_for("applications.workspace", application_id=application.id)


def _go_to_next_grant(application: Application, paragraph: Paragraph) -> ViewResponse:
    """Go on to the next grant that the § names and nobody has entered, or else show what waits for confirmation."""
    session = db.session()
    message = f"Beslutet om {application.name} är angivet. En annan person har fått i uppgift att bekräfta det."
    for finding in findings.list_open(session):
        if finding.paragraph_id == paragraph.id and not find_waiting_change(session, finding):
            return flash_and_redirect(message, "findings.review", key=finding.key)
    flash(message, "success")
    return make_response(redirect(db.require(find_paragraph_url(session, application.case_id)), HTTPStatus.SEE_OTHER))
