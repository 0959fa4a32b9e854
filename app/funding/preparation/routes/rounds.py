"""The office's side of the preparation."""

from __future__ import annotations

from app.funding.applications import routes
from app.funding.applications.domain import OFFICE_WORDS, Access, ApplicationState
from app.funding.applications.models import Application, Preparation
from app.funding.applications.policies import (
    HANDLE_APPLICATION,
    READ_GROUPS,
    READ_PREPARATION,
)
from app.funding.preparation import queries
from app.funding.preparation.forms import (
    AssignForm,
    PositionForm,
    ReasonForm,
    TimesForm,
)
from app.funding.preparation.services import rounds as services
from app.funding.preparation.services.briefs import brief, make_brief
from app.funding.preparation.services.links import check_request
from app.funding.preparation.services.opinions import may_see
from app.funding.rulings import queries as ruling_queries
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse
from app.kernel.text.swedish import pluralize

_PAGE = f"{routes.ONE}/beredning"
_ASSIGNABLE = frozenset({ApplicationState.REGISTERED, ApplicationState.IN_PREPARATION})


@routes.pages.get(_PAGE)
@requires(READ_PREPARATION)
def preparation(application_id: int) -> ViewResponse:
    """Show every round: who has answered, their opinions and the group's position."""
    return _preparation_page(*routes.opened(application_id, READ_PREPARATION), Form())


def _preparation_page(application: Application, access: Access, form: Form) -> ViewResponse:
    session, actor = db.session(), require_actor()
    found = queries.rounds(session, application.id)
    shown = [(one, may_see(session, actor=actor, access=access, round_=one)) for one in found]
    return form.render(
        "funding/preparation/preparation.html",
        application=application,
        state_word=OFFICE_WORDS[application.state],
        rounds=shown,
        meetings=[one for one in found if one.meeting_id and actor.may(READ_GROUPS, one.body_id)],
        office=actor.may(HANDLE_APPLICATION, access),
        has_proposal=ruling_queries.proposal(session, application.id) is not None,
        own=found and queries.own_opinions(session, found[0], actor.person_id),
        brief_shown=all(visible for _, visible in shown),
    )


def _in_state(application_id: int, *states: ApplicationState) -> Application:
    """Return an application for the office; 404 unless it is in one of the states."""
    application, _ = routes.opened(application_id, HANDLE_APPLICATION)
    if application.state not in states:
        raise NotFound
    return application


@routes.pages.route(f"{_PAGE}/ny", methods=GET_POST)
@requires(HANDLE_APPLICATION)
def prepare(application_id: int) -> ViewResponse:
    """Choose which group prepares the application, and by when."""
    application = _in_state(application_id, *_ASSIGNABLE)
    groups = queries.list_groups(db.session())
    form = AssignForm.for_bodies(groups)
    if form.validate_on_submit() and (
        made := form.run_for_result(
            services.assign,
            actor=require_actor(),
            application_id=application_id,
            body_id=int(form.body_id.data),
            meets_on=form.meets_on.data,
            due_on=form.due_on.data,
            meeting_only=bool(form.meeting_only.data),
            notify=True,
        )
    ):
        if made.meeting_only:
            message = f"Ansökan bereds av {made.group}. Ingen e-post har skickats."
            return routes.see_page("applications.preparation", application_id, message)
        asked = len(made.opinions)
        words = pluralize(asked, "en medlem", "medlemmar")
        told = f"Ansökan bereds nu, och {words} är ombedda att yttra sig."
        return routes.see_page("applications.preparation", application_id, told)
    session, today = db.session(), clock.today()
    return form.render(
        "funding/preparation/prepare.html",
        application=application,
        groups=groups,
        members={
            body.id: queries.seated_members(session, body_id=body.id, day=today) for body in groups
        },
        latest=queries.standing(session, application_id),
        send_check=check_request(session, application, [body.id for body in groups]),
    )


@routes.pages.route(f"{_PAGE}/tid", methods=GET_POST)
@requires(HANDLE_APPLICATION)
def preparation_times(application_id: int) -> ViewResponse:
    """Change the date of the group's meeting or the due date for opinions."""
    application, standing = _open_round(application_id)
    form = TimesForm(obj=standing)
    if form.run_on_submit(services.reschedule, application_id=application_id):
        return routes.see_page("applications.preparation", application_id, "Tiden är ändrad.")
    page = "funding/preparation/preparation_times.html"
    return form.render(page, application=application, standing=standing)


def _open_round(application_id: int) -> tuple[Application, Preparation]:
    """Return an application in preparation with its open round; raises NotFound."""
    application = _in_state(application_id, ApplicationState.IN_PREPARATION)
    standing = queries.standing(db.session(), application_id)
    if standing is None or not standing.open:
        raise NotFound
    return application, standing


@routes.pages.route(f"{_PAGE}/stallningstagande", methods=GET_POST)
@requires(HANDLE_APPLICATION)
def position(application_id: int) -> ViewResponse:
    """Edit the group's position, shown beside its members' opinions."""
    application, standing = _open_round(application_id)
    form = PositionForm.for_round(standing)
    if form.saves(services.set_position, application):
        told = "Gruppens ställningstagande är sparat."
        return routes.see_page("applications.preparation", application_id, told)
    return form.render(
        "funding/preparation/position.html", application=application, standing=standing
    )


@routes.pages.route(f"{_PAGE}/utan", methods=GET_POST)
@requires(HANDLE_APPLICATION)
def preparation_skip(application_id: int) -> ViewResponse:
    """Ask for a reason, then send the application to the board without preparation."""
    application = _in_state(application_id, ApplicationState.REGISTERED)
    form = ReasonForm()
    if form.saves(services.go_without, application):
        told = "Ansökan är klar för styrelsen, utan beredning."
        return routes.see_page("applications.workspace", application_id, told)
    return form.render("funding/preparation/preparation_skip.html", application=application)


@routes.view(f"{_PAGE}/klar", HANDLE_APPLICATION, routes.POST)
def preparation_close(application: Application, access: Access) -> ViewResponse:
    """End the preparation: the application is ready for the board."""
    form = Form()
    if form.run_service(services.close, actor=require_actor(), application_id=application.id):
        told = "Beredningen är klar. Ansökan väntar på att läggas på en dagordning."
        return routes.see_page("applications.workspace", application.id, told)
    return _preparation_page(application, access, form)


@routes.view(f"{_PAGE}/begar-igen", HANDLE_APPLICATION, routes.POST)
def preparation_request_again(application: Application, access: Access) -> ViewResponse:
    form = Form()
    if count := form.run_for_result(
        services.request_again, actor=require_actor(), application_id=application.id
    ):
        message = f"Begäran om yttrande skickas till {pluralize(count, 'en person', 'personer')}."
        return routes.see_page("applications.preparation", application.id, message)
    return _preparation_page(application, access, form)


@routes.view(f"{_PAGE}/ta-tillbaka", HANDLE_APPLICATION, routes.POST)
def preparation_take_back(application: Application, access: Access) -> ViewResponse:
    """Return an application that is ready for the board to its preparatory group."""
    form = Form()
    if form.run_service(services.take_back, actor=require_actor(), application_id=application.id):
        return routes.see_page("applications.preparation", application.id, "Ansökan bereds igen.")
    return _preparation_page(application, access, form)


@routes.pages.route(f"{_PAGE}/underlag", methods=GET_POST)
@requires(READ_PREPARATION)
def preparation_brief(application_id: int) -> ViewResponse:
    """Preview the brief to the board; on POST, the office stores it in Word."""
    session = db.session()
    application, access = _briefed(application_id)
    office = require_actor().may(HANDLE_APPLICATION, access)
    form = Form()
    if office and form.run_on_submit(make_brief, application_id=application_id):
        told = "Underlaget är gjort och registrerat i ärendet."
        return routes.see_page("applications.preparation_brief", application_id, told)
    stored_brief = queries.stored_brief(session, application.case_id or 0)
    shown = brief(session, application)
    return form.render(
        "funding/preparation/brief.html",
        application=application,
        d=shown,
        stored=stored_brief,
        same=stored_brief is not None and stored_brief.data == shown,
        office=office,
    )


def _briefed(application_id: int) -> tuple[Application, Access]:
    """Return an application and its access facts; 404 unless its opinions are visible."""
    session = db.session()
    application, access = routes.opened(application_id, READ_PREPARATION)
    latest = queries.standing(session, application_id)
    if latest is not None and not may_see(
        session, actor=require_actor(), access=access, round_=latest
    ):
        raise NotFound
    return application, access


@routes.pages.get(f"{_PAGE}/underlag.docx")
@requires(READ_PREPARATION)
def preparation_document(application_id: int) -> ViewResponse:
    """Download the latest stored brief."""
    application, _ = _briefed(application_id)
    return routes.stored(queries.stored_brief(db.session(), application.case_id or 0))
