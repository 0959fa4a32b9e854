"""The office's side of the preparation."""

from flask import flash

from app.funding.applications import routes
from app.funding.applications.domain.access import Access
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import Application
from app.funding.applications.policies import HANDLE_APPLICATION, READ_PREPARATION
from app.funding.preparation import queries
from app.funding.preparation.forms import ReasonForm
from app.funding.preparation.forms.group_meetings import PositionForm
from app.funding.preparation.queries import for_board as board_queries
from app.funding.preparation.services.board.briefs import build_brief, find_sent_brief, make_brief
from app.funding.preparation.services.group_meeting.meeting_page import load_sheet
from app.funding.preparation.services.opinions import rounds as services
from app.funding.preparation.services.opinions.member_opinions import can_see_round_opinions, is_recused_in_any
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse
from app.kernel.text.swedish import pluralize

_PAGE = f"{routes.ONE}/beredning"


@routes.application_view(_PAGE, READ_PREPARATION)
def preparation(_: Application, access: Access) -> ViewResponse:
    """Lead from the preparation's own address to its part of the application's page."""
    return routes.redirect_to_reviewers_page(access, "beredning")


def _show_refusal(application: Application, form: Form) -> ViewResponse:
    form.flash_errors()
    return routes.redirect_to_page("applications.workspace", application.id)


@routes.application_view(f"{_PAGE}/utan", HANDLE_APPLICATION, GET_POST)
def preparation_skip(application: Application, _: Access) -> ViewResponse:
    """Ask for a reason, then send the application to the board without preparation."""
    if application.state is not ApplicationState.REGISTERED:
        raise NotFound
    form = ReasonForm()
    if form.save_on_submit(services.skip_preparation, application):
        message = "Ansökan är klar för styrelsen, utan beredning."
        return routes.redirect_to_page("applications.workspace", application.id, message)
    return form.render("funding/preparation/preparation_skip.html", application=application)


@routes.application_view(f"{_PAGE}/ratta", HANDLE_APPLICATION, GET_POST)
def correct_position(application: Application, _: Access) -> ViewResponse:
    """Correct a position that has gone on to the board. The application stays on its agenda."""
    round_ = db.or_404(queries.find_latest_round(db.session(), application.id))
    if round_.open or round_.meeting is None:
        return routes.redirect_to_page("applications.position", application.id)
    if services.is_position_final(db.session(), round_):
        flash(format_error(DomainError("preparation.position_final")), "warning")
        return routes.redirect_to_page("applications.workspace", application.id)
    columns = load_sheet(db.session(), round_.meeting, require_actor()).columns
    form = PositionForm.for_column(next(column for column in columns if column.round is round_))
    if Form().validate_on_submit() and form.is_posted and form.validate() and form.run_service(form.save):
        return routes.redirect_to_page("applications.workspace", application.id, "Ställningstagandet är rättat.")
    return form.render("funding/preparation/correct_position.html", application=application)


@routes.application_view(f"{_PAGE}/klar", HANDLE_APPLICATION, routes.POST)
def preparation_close(application: Application, _: Access) -> ViewResponse:
    """End the preparation: the application is ready for the board."""
    form = Form()
    if form.run_service(services.close_round, actor=require_actor(), application_id=application.id):
        message = "Beredningen är klar. Ansökan väntar på att läggas på en dagordning."
        return routes.redirect_to_page("applications.workspace", application.id, message)
    return _show_refusal(application, form)


@routes.application_view(f"{_PAGE}/begar-igen", HANDLE_APPLICATION, routes.POST)
def preparation_request_again(application: Application, _: Access) -> ViewResponse:
    """Resend the request for opinions to the members who have not answered."""
    form = Form()
    if count := form.run_for_result(
        services.resend_opinion_request, actor=require_actor(), application_id=application.id
    ):
        message = f"Begäran om yttrande skickas till {pluralize(count, 'en person', 'personer')}."
        return routes.redirect_to_page("applications.workspace", application.id, message)
    return _show_refusal(application, form)


@routes.application_view(f"{_PAGE}/ta-tillbaka", HANDLE_APPLICATION, routes.POST)
def preparation_take_back(application: Application, _: Access) -> ViewResponse:
    """Return an application that is ready for the board to its preparatory group."""
    form = Form()
    if form.run_service(services.reopen_preparation, actor=require_actor(), application_id=application.id):
        return routes.redirect_to_page("applications.workspace", application.id, "Ansökan bereds igen.")
    return _show_refusal(application, form)


@routes.pages.route(f"{_PAGE}/underlag", methods=GET_POST)
@requires(READ_PREPARATION)
def preparation_brief(application_id: int) -> ViewResponse:
    """Preview the brief to the board; on POST, the office stores it in Word."""
    session = db.session()
    application, access = _get_for_brief_or_404(application_id)
    can_handle = require_actor().may(HANDLE_APPLICATION, access)
    form = Form()
    if can_handle and form.run_on_submit(make_brief, application_id=application_id):
        message = "Underlaget är upprättat och registrerat i ärendet."
        return routes.redirect_to_page("applications.preparation_brief", application_id, message)
    sent_brief = find_sent_brief(session, application)
    stored_brief = sent_brief or board_queries.find_stored_brief(session, application.case_id or 0)
    context = sent_brief.data if sent_brief else build_brief(session, application)
    return form.render(
        "funding/preparation/brief.html",
        application=application,
        d=context,
        stored=stored_brief,
        is_sent=sent_brief is not None,
        is_up_to_date=stored_brief is not None and stored_brief.data == context,
        office=can_handle,
    )


def _get_for_brief_or_404(application_id: int) -> tuple[Application, Access]:
    """Return an application and its access facts; 404 unless its opinions are visible."""
    session = db.session()
    application, access = routes.get_application_or_404(application_id, READ_PREPARATION)
    actor, rounds = require_actor(), queries.list_rounds(session, application_id)
    if rounds and not can_see_round_opinions(session, actor=actor, access=access, round_=rounds[0]):
        raise NotFound
    if is_recused_in_any(session, actor, rounds):
        raise NotFound
    return application, access


@routes.pages.get(f"{_PAGE}/underlag.docx")
@requires(READ_PREPARATION)
def preparation_document(application_id: int) -> ViewResponse:
    """Download the brief as it was sent, or else the latest stored one."""
    application, _ = _get_for_brief_or_404(application_id)
    sent_brief = find_sent_brief(db.session(), application)
    return routes.download_file_or_404(
        sent_brief or board_queries.find_stored_brief(db.session(), application.case_id or 0)
    )
