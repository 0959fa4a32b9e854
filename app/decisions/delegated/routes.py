"""Pages of decisions outside meetings: the list, one decision, a new one; the office's tasks."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING

from flask import Blueprint, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.register.domain import CaseDeadline, CasePanel
from app.decisions.delegated import domain, queries, services
from app.decisions.delegated.forms import DecisionForm
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import PanelLink, Task
from app.kernel.database import audit_log, db
from app.kernel.http import ui
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, download_stored, flash_and_redirect
from app.kernel.text.swedish import pluralize
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain import AGENDA_OPEN, Panel, PanelLack, WaitingReason

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.decisions.delegated.models import DelegatedDecision
    from app.meetings.agenda.models import Meeting

pages = Blueprint("delegation", __name__, url_prefix="/delegationsbeslut")


@pages.get("")
@requires(domain.READ_DELEGATED)
def index() -> ViewResponse:
    """List a year's decisions, highlighting those not yet notified (rules F17/K16)."""
    session = db.session()
    years = queries.years(session) or [clock.today().year]
    wanted = request.args.get("ar", "")
    year = int(wanted) if wanted.isdigit() and int(wanted) in years else years[0]
    slag = request.args.get("slag", "")
    kind = domain.DecisionKind(slag) if slag in set(domain.DecisionKind) else None
    return render_template(
        "decisions/delegated/index.html",
        decisions=queries.decisions(session, year=year, kind=kind),
        unreported=queries.unreported(session),
        year=year,
        years=years,
        kind=kind,
        kinds=domain.KIND_WORDS,
        may_register=require_actor().may(domain.REGISTER_DELEGATED),
    )


@pages.route("/nytt", methods=GET_POST)
@requires(domain.REGISTER_DELEGATED)
def new() -> ViewResponse:
    """Register a decision; it is numbered, written in Word and queued for notification."""
    session = db.session()
    form = DecisionForm()
    form.offer(accounts.list_people(session), services.case_choices(session))
    if form.edit_rows_or_validate() and (
        made := form.run_for_result(
            services.register_decision, actor=require_actor(), **form.service_kwargs
        )
    ):
        told = f"{made.label} är registrerat och väntar på att anmälas."
        return flash_and_redirect(told, "delegation.decision", decision_id=made.id)
    return form.render("decisions/delegated/new.html", kind_help=domain.KIND_HELP)


@pages.get("/<int:decision_id>")
@requires(domain.READ_DELEGATED)
def decision(decision_id: int) -> ViewResponse:
    """Show one decision as it was written, and where it was notified."""
    session = db.session()
    found = queries.decision(session, decision_id)
    return render_template(
        "decisions/delegated/decision.html",
        decision=found,
        context=found.file_version.data,
        entries=audit_log.list_entries(session, found),
    )


@pages.get("/<int:decision_id>/beslut.docx")
@requires(domain.READ_DELEGATED)
def decision_file(decision_id: int) -> ViewResponse:
    """Download the decision's Word document, exactly as it was registered."""
    return download_stored(queries.decision(db.session(), decision_id).file_version)


def notification_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """Return the decisions that wait to be put on an agenda, for the office (rules F17/K16)."""
    found = queries.to_take_up(session) if actor.may(domain.REGISTER_DELEGATED) else ()
    ahead = agenda_queries.list_meetings_with_open_agenda(session, today) if found else ()
    # The next meeting of each body: the first of them stays.
    days = {one.body_id: one.held_on for one in reversed(ahead)}
    return [_task(one, days.get(one.body_id)) for one in found]


def deadlines(session: Session) -> dict[int, CaseDeadline]:
    """Return the cases whose decisions no § has notified, for the register's list."""
    return {one.case_id: CaseDeadline("Ska anmälas") for one in queries.unreported(session)}


def _task(made: DelegatedDecision, day: date | None) -> Task:
    own = url_for("delegation.decision", decision_id=made.id)
    return Task(
        text=f"Anmäl {made.label}, {made.heading}",
        href=url_for("meetings.agenda", day=day, _anchor="att-ta-upp") if day else own,
        due=day,
        rule="anmäls vid nästa sammanträde",
    )


def notification_panel(session: Session, meeting: Meeting, actor: Actor) -> Panel:
    """Build a warning about decisions that are on no agenda yet (F17/K16, PC)."""
    if meeting.state not in AGENDA_OPEN or not actor.may(domain.REGISTER_DELEGATED):
        return Panel()
    rows = agenda_queries.list_waiting_matters(session, body_id=meeting.body_id, day=meeting.day)
    number = sum(1 for row in rows if row.reason is WaitingReason.NOTIFICATION)
    if not number:
        return Panel()
    what = pluralize(number, "Ett beslut", "beslut")
    href = url_for("meetings.agenda", day=meeting.day, _anchor="att-ta-upp")
    text = f"{what} utanför sammanträde väntar på att anmälas"
    return Panel(lacks=(PanelLack(text, href, "warning"),))


def decisions_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Return the decisions outside meetings in a case, for the case's page."""
    if not actor.may(domain.READ_DELEGATED):
        return CasePanel()
    links = tuple(
        PanelLink(
            text=one.label,
            href=url_for("delegation.decision", decision_id=one.id),
            note=f"{one.heading}, {ui.full_date(one.decided_on)}",
        )
        for one in queries.of_case(session, case.id)
    )
    return CasePanel("Beslut utanför sammanträde", links)
