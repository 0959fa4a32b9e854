"""Tells the office that its proposal is not the agenda's, and lets it choose one of them."""

from collections.abc import Callable
from typing import TYPE_CHECKING

from flask import flash, url_for
from sqlalchemy.orm import Session

from app.funding.applications.domain.access import Access
from app.funding.applications.models import Application
from app.funding.applications.policies import HANDLE_APPLICATION
from app.funding.applications.routes import ONE, POST, application_view, redirect_to_page
from app.funding.rulings import queries
from app.funding.rulings.queries.agenda import Placement, list_placements
from app.funding.rulings.services import agenda_updates, proposals
from app.kernel.core.actor import Actor
from app.kernel.core.todo import Task
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import require_actor
from app.kernel.http.forms import VersionForm
from app.kernel.http.web import ViewResponse, redirect_to
from app.meetings.agenda.domain.meeting.panels import Panel, PanelLack
from app.meetings.agenda.domain.meeting.states import NOT_OVER
from app.meetings.agenda.queries.items.agenda import has_item_with_ruling

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def _describe(placement: Placement) -> str:
    return f"Förslaget om {placement.application.name} är ett annat än det på dagordningen"


def _build_url(placement: Placement) -> str:
    return url_for("applications.proposal", application_id=placement.application.id)


def build_meeting_panel(session: Session, meeting: Meeting, actor: Actor) -> Panel:
    """List the differences on the meeting's page and beside its summons."""
    if meeting.state not in NOT_OVER or not actor.may(HANDLE_APPLICATION):
        return Panel()
    if not has_item_with_ruling(session, meeting.id):  # answered from the rows that the page has loaded
        return Panel()
    placements = list_placements(session, meeting.id)
    lacks = [PanelLack(_describe(each), _build_url(each), "warning") for each in placements if each.differs]
    for application in (placement.application for placement in placements):
        if application.has_unchecked_proposal or application.has_unchecked_background:
            text = f"Stämmer kansliets egen text om {application.name}? Underlaget har rättats sedan den skrevs"
            lacks.append(PanelLack(text, url_for("applications.workspace", application_id=application.id), "warning"))
    return Panel(lacks=tuple(lacks))


def list_tasks(session: Session) -> list[Task]:
    return [
        Task(
            text=f"Välj vilket förslag om {placement.application.name} som gäller",
            href=_build_url(placement),
            due=placement.item.meeting.held_on,
            rule=f"dagordningen {ui.long_date(placement.item.meeting.held_on)} har ett annat förslag",
        )
        for placement in list_placements(session)
        if placement.item.meeting.state in NOT_OVER and placement.differs
    ]


@application_view(f"{ONE}/forslag/till-dagordningen", HANDLE_APPLICATION, POST)
def proposal_to_agenda(application: Application, _: Access) -> ViewResponse:
    """Put the changed proposal in the place of the one that was sent."""
    message = "Dagordningen har det nya förslaget. Skicka en reviderad kallelse, så får de kallade läsa det."
    return _settle(application, agenda_updates.update_item, message)


@application_view(f"{ONE}/forslag/aterga", HANDLE_APPLICATION, POST)
def proposal_from_agenda(application: Application, _: Access) -> ViewResponse:
    """Give up the changed proposal for the one on the agenda."""
    return _settle(application, proposals.restore_placed_proposal, "Förslaget är åter det som står på dagordningen.")


@application_view(f"{ONE}/forslag/stammer", HANDLE_APPLICATION, POST)
def confirm_edits(application: Application, _: Access) -> ViewResponse:
    """Keep the office's own proposal and background after a correction."""
    with db.transaction() as session:
        proposals.confirm_edits(session, actor=require_actor(), application_id=application.id)
    return redirect_to_page("applications.workspace", application.id, "Kansliets text står kvar.")


def _settle(application: Application, service: Callable[..., None], message: str) -> ViewResponse:
    proposal = db.or_404(queries.find_proposal(db.session(), application.id))
    form = VersionForm(version=proposal.version_id)
    if not (form.validate_on_submit() and form.expected_version == proposal.version_id):
        flash("Förslaget har ändrats sedan sidan visades. Läs det och välj igen.", "warning")
        return redirect_to("applications.proposal", application_id=application.id)
    with db.transaction() as session:
        service(session, actor=require_actor(), application_id=application.id)
    return redirect_to_page("applications.proposal", application.id, message)
