"""What the office does with a submitted application: register, dismiss, resume, reserve, overrule."""

from collections.abc import Callable
from typing import Any, Concatenate

from flask import flash, request
from sqlalchemy.orm import Session

from app.funding.applications import policies, queries, routes
from app.funding.applications.domain.access import Access
from app.funding.applications.domain.states import SETTLED
from app.funding.applications.models import Application
from app.funding.casework.forms import DismissForm, PartiesForm
from app.funding.casework.services import intake
from app.kernel.core.errors import DomainError, NotFound, format_reasons
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse


def run_or_flash_error[**P](service: Callable[Concatenate[Session, P], Any], *args: P.args, **kwargs: P.kwargs) -> bool:
    """Run a service in a transaction; flash any domain error and return False."""
    try:
        with db.transaction() as session:
            service(session, *args, **kwargs)
    except DomainError as error:
        flash(" ".join(format_reasons(error)), "error")
        return False
    return True


@routes.application_view(f"{routes.ONE}/registrera", policies.HANDLE_APPLICATION, routes.POST)
def register(application: Application, _: Access) -> ViewResponse:
    """Register a submitted application, so that it can be prepared."""
    registered = run_or_flash_error(intake.register_application, actor=require_actor(), application_id=application.id)
    message = "Ansökan är registrerad." if registered else ""
    goes_on = registered and request.form.get("do") == "prepare"
    return routes.redirect_to_page(
        "applications.prepare" if goes_on else "applications.workspace", application.id, message
    )


@routes.application_view(f"{routes.ONE}/avskriv", policies.HANDLE_APPLICATION, GET_POST)
def dismiss(application: Application, _: Access) -> ViewResponse:
    """Ask for a reason, then dismiss the application."""
    form = DismissForm()
    if form.save_on_submit(intake.dismiss_application, application):
        return routes.redirect_to_page("applications.workspace", application.id, "Ansökan är avskriven.")
    return form.render("funding/casework/dismiss.html", application=application)


@routes.application_view(f"{routes.ONE}/ateruppta", policies.HANDLE_APPLICATION, routes.POST)
def resume(application: Application, _: Access) -> ViewResponse:
    """Take up again an application that was withdrawn or dismissed by mistake."""
    resumed = run_or_flash_error(intake.resume_application, actor=require_actor(), application_id=application.id)
    return routes.redirect_to_page(
        "applications.workspace", application.id, "Ansökan är återupptagen." if resumed else ""
    )


@routes.application_view(f"{routes.ONE}/reservera", policies.HANDLE_APPLICATION, routes.POST)
def reserve(application: Application, _: Access) -> ViewResponse:
    """Count the amount as reserved in the frame, or no longer (rule FRAME)."""
    reserved = request.form.get("reserverad") == "ja"
    message = "Beloppet räknas " + ("" if reserved else "inte längre ") + "som reserverat i ramen."
    if not run_or_flash_error(
        intake.set_reserved, actor=require_actor(), application_id=application.id, reserved=reserved
    ):
        message = ""
    return routes.redirect_to_page("applications.workspace", application.id, message)


@routes.pages.route(f"{routes.ONE}/parter", methods=GET_POST)
@requires(policies.OVERRULE_APPLICATION)
def override_parties(application_id: int) -> ViewResponse:
    """Ask for a reason, then accept one type of party (rule F5); drafts show only a name."""
    application = queries.get_application(db.session(), application_id)
    if application.state in SETTLED:
        raise NotFound
    form = PartiesForm(reason=application.parties_override)
    if form.run_on_submit(intake.override_parties, application_id=application_id):
        message = "Ansökan kan nu skickas in med ett slags part."
        return routes.redirect_to_workspace_or_back("applications.override_parties", application, message)
    return form.render("funding/casework/parties.html", application=application)
