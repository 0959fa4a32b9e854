"""What the office does with a submitted application: register, dismiss, reserve, overrule."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Concatenate, ParamSpec

from flask import flash, request
from sqlalchemy.orm import Session

from app.funding.applications import policies, queries, routes
from app.funding.applications.domain import SETTLED, Access
from app.funding.applications.models import Application
from app.funding.casework.forms import DismissForm, PartiesForm
from app.funding.casework.services import intake
from app.kernel.core.errors import DomainError, NotFound, format_reasons
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse

P = ParamSpec("P")


def done(act: Callable[Concatenate[Session, P], Any], *args: P.args, **given: P.kwargs) -> bool:
    """Run a service in a transaction; flash any domain error and return False."""
    try:
        with db.transaction() as session:
            act(session, *args, **given)
    except DomainError as error:
        flash(" ".join(format_reasons(error)), "error")
        return False
    return True


@routes.view(f"{routes.ONE}/registrera", policies.HANDLE_APPLICATION, routes.POST)
def register(found: Application, _: Access) -> ViewResponse:
    """Register a submitted application, so that it can be prepared."""
    registered = done(intake.register, actor=require_actor(), application_id=found.id)
    told = "Ansökan är registrerad." if registered else ""
    return routes.see_page("applications.workspace", found.id, told)


@routes.view(f"{routes.ONE}/avskriv", policies.HANDLE_APPLICATION, GET_POST)
def dismiss(found: Application, _: Access) -> ViewResponse:
    """Ask for a reason, then dismiss the application."""
    form = DismissForm()
    if form.saves(intake.dismiss, found):
        return routes.see_page("applications.workspace", found.id, "Ansökan är avskriven.")
    return form.render("funding/casework/dismiss.html", application=found)


@routes.view(f"{routes.ONE}/reservera", policies.HANDLE_APPLICATION, routes.POST)
def reserve(found: Application, _: Access) -> ViewResponse:
    """Count the amount as reserved in the frame, or no longer (rule FRAME)."""
    reserved = request.form.get("reserverad") == "ja"
    told = "Beloppet räknas " + ("" if reserved else "inte längre ") + "som reserverat i ramen."
    if not done(
        intake.set_reserved, actor=require_actor(), application_id=found.id, reserved=reserved
    ):
        told = ""
    return routes.see_page("applications.workspace", found.id, told)


@routes.pages.route(f"{routes.ONE}/parter", methods=GET_POST)
@requires(policies.OVERRULE_APPLICATION)
def override_parties(application_id: int) -> ViewResponse:
    """Ask for a reason, then accept one type of party (rule F5); drafts show only a name."""
    found = queries.application(db.session(), application_id)
    if found.state in SETTLED:
        raise NotFound
    form = PartiesForm(reason=found.parties_override)
    if form.run_on_submit(intake.override_parties, application_id=application_id):
        told = "Ansökan kan nu skickas in med ett slags part."
        return routes.back_from("applications.override_parties", found, told)
    return form.render("funding/casework/parties.html", application=found)
