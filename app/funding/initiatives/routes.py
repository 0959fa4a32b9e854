"""Pages of initiatives: the list, and one initiative."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterable
from typing import TYPE_CHECKING

from flask import Blueprint, render_template, request, url_for
from markupsafe import Markup
from sqlalchemy.orm import Session

from app.association.organisation.queries import get_hidden_features
from app.association.register.domain import CasePanel, DecisionCited
from app.association.register.services import decisions_published, map_decision_urls
from app.funding.agreements import queries as agreement_queries
from app.funding.agreements.queries import in_force
from app.funding.applications import queries as application_queries
from app.funding.applications.domain import applicants_word
from app.funding.initiatives import domain, forms, queries, services
from app.funding.initiatives.domain import InitiativeEvent, InitiativePanel, InitiativeState
from app.funding.initiatives.models import Initiative
from app.funding.ledger.domain import Measure
from app.funding.ledger.queries import (
    list_totals_granted,
    read_grants,
    read_initiative,
    total_granted,
)
from app.funding.reports.routes import panels as report_panels
from app.funding.rulings.queries import open_data as open_data_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_auditor, is_board, is_office
from app.kernel.core.errors import NotFound
from app.kernel.core.features import filter_shown
from app.kernel.core.hooks import PanelLink, sort_tasks
from app.kernel.core.money import format_kronor
from app.kernel.database import audit_log, db
from app.kernel.http import ui
from app.kernel.http.authz import PUBLIC, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect
from app.kernel.text.sensitive import mask_personal_numbers

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.funding.applications.models import Application

pages = Blueprint("followup", __name__, url_prefix="/insatser")
public = Blueprint("initiatives", __name__, url_prefix="/beviljade-insatser")

STATE_MARKS = {
    InitiativeState.AGREED: "coming",
    InitiativeState.RUNNING: "current",
    InitiativeState.ENDED: "done",
    InitiativeState.CANCELLED: "skipped",
}
_PAGE_SIZE = 50


@pages.get("")
@requires(domain.SEE_INITIATIVES)
def index() -> ViewResponse:
    """List what the association finances; those on an owner's side see their own."""
    actor = require_actor()
    everything = any(holds(actor, None) for holds in (is_office, is_board, is_auditor))
    found = queries.initiatives(db.session(), actor, everything=everything)
    running = [initiative for initiative in found if initiative.state is not InitiativeState.ENDED]
    page_count = max(1, math.ceil(len(found) / _PAGE_SIZE))
    page = min(max(1, request.args.get("sida", 1, type=int)), page_count)
    shown = found[(page - 1) * _PAGE_SIZE : page * _PAGE_SIZE]
    granted = list_totals_granted(db.session(), [*shown, *running])
    return render_template(
        "funding/initiatives/index.html",
        initiatives=shown,
        page=page,
        page_count=page_count,
        word=_word,
        marks=STATE_MARKS,
        granted=granted,
        total=sum(granted.get(initiative.id, 0) for initiative in running),
    )


@pages.get("/<int:initiative_id>")
@requires(domain.READ_INITIATIVE)
def initiative(initiative_id: int) -> ViewResponse:
    """Show one initiative: who, when, goals, money, agreements, reports, extensions."""
    session = db.session()
    found = queries.initiative_for(session, require_actor(), initiative_id, domain.READ_INITIATIVE)
    actor, access = require_actor(), queries.access(session, found)
    grants = queries.grants(session, found)
    places = map_decision_urls(session, actor, {one.application.decision_cited for one in grants})
    ids = queries.application_ids(found)
    changes = [
        *agreement_queries.list_changes_under_way(session, ids),
        *agreement_queries.list_draft_changes(session, ids),
    ]
    opens = application_queries.readable(session, actor, [*ids, *(one.id for one in changes)])
    builders = filter_shown(services.initiative_panels, get_hidden_features(session))
    panels = [
        InitiativePanel(40, "funding/initiatives/_goals.html"),
        InitiativePanel(
            80,
            "funding/initiatives/_grants.html",
            {"grants": grants, "places": places, "opens": opens},
        ),
        *filter(None, (build_panel(session, found, actor) for build_panel in builders)),
    ]
    return render_template(
        "funding/initiatives/initiative.html",
        initiative=found,
        word=_word(found),
        mark=STATE_MARKS[found.state],
        steps=_steps(found),
        grants=grants,
        panels=_rendered(found, panels),
        tasks=sort_tasks([task for panel in panels for task in panel.tasks]),
        today=clock.today(),
        handles=actor.may(domain.HANDLE_INITIATIVE, access),
        extends=actor.may(domain.EXTEND_INITIATIVE, access)
        and _can_be_changed(session, found, actor),
        changes=[_change_link(one) for one in changes if one.id in opens],
        describes=services.can_be_described(session, found),
        owners=queries.owners(session, found),
        home=queries.owners_application(found),
        opens=opens,
        reasons=_reasons(found),
        states=InitiativeState,
        events=[*queries.list_events(session, require_actor(), found), *_moving_in(session, found)],
    )


@public.get("/<int:initiative_id>", endpoint="show")
@requires(PUBLIC)
def public_initiative(initiative_id: int) -> ViewResponse:
    """Show an initiative's public page; a confidential one has none."""
    session = db.session()
    found = queries.initiative(session, initiative_id)
    ids = queries.application_ids(found)
    changes = agreement_queries.list_changes_under_way(session, ids)
    unsigned = [change.id for change in changes if change.awaits_agreement]
    grants = open_data_queries.granted(session, among=[*ids, *unsigned])
    # Imported grants are not published.
    if not grants or not all(one.open for one in grants):
        raise NotFound
    cited = {DecisionCited(one.record_id, one.paragraph_label) for one in grants}
    results = report_panels.public_panel(session, found)
    panels = [results] if results else []
    if open_data_queries.masked(session).isdisjoint(one.application_id for one in grants):
        money = {"ledger": read_initiative(session, found), "measures": Measure}
        panels.insert(0, InitiativePanel(20, "funding/initiatives/_money.html", money))
    return render_template(
        "funding/initiatives/public.html",
        initiative=found,
        owner=mask_personal_numbers(found.owner),
        word=_word(found),
        grants=grants[::-1],
        unsigned=[grant for grant in grants if grant.application_id in unsigned],
        pages={
            key: page for one in decisions_published(session, cited) for key, page in one.items()
        },
        panels=_rendered(found, panels),
    )


def public_addresses(session: Session, application_ids: Collection[int]) -> dict[int, PanelLink]:
    """Map application ids to links to their initiatives' public pages, where they exist."""
    every, masked = queries.open_initiatives(session), open_data_queries.masked(session)
    listed = {key: every[key] for key in application_ids if key in every}
    granted = read_grants(session).by_initiative(Measure.GRANTED) if listed else {}
    no_sum = {one.id for application_id, one in every.items() if application_id in masked}
    return {
        application_id: PanelLink(
            one.name,
            url_for("initiatives.show", initiative_id=one.id),
            note=domain.STATE_WORDS[one.state]
            if one.state is InitiativeState.CANCELLED
            else f"{'Medel' if one.id in no_sum else format_kronor(granted.get(one.id, 0))} "
            f"till och med {one.ends_on}, med {mask_personal_numbers(one.owner)} som insatsägare",
        )
        for application_id, one in listed.items()
    }


def _word(found: Initiative) -> str:
    return domain.status_word(found.state, found.ends_on, clock.today())


def _can_be_changed(session: Session, found: Initiative, actor: Actor) -> bool:
    now = in_force.find_in_force(session, found.application_id)
    writes = is_office(actor, None) or (now is not None and now.is_written_by(actor))
    return writes and in_force.obstacle(session, found.application, now) is None


def _change_link(application: Application) -> PanelLink:
    waits = application.awaits_agreement
    return PanelLink(
        application.kind_words,
        url_for("applications.workspace", application_id=application.id),
        note="Gäller när den nya överenskommelsen är undertecknad",
        state="Beviljad" if waits else applicants_word(application.state),
        kind="current",
    )


def _rendered(found: Initiative, panels: Iterable[InitiativePanel]) -> list[Markup]:
    """Render the panels in order; of two with the same order, the later one wins."""
    placed = {panel.order: panel for panel in panels}
    return [
        Markup(render_template(panel.template, **{"initiative": found, **panel.values}))  # noqa: S704 -- a template's own output
        for _, panel in sorted(placed.items())
    ]


def _moving_in(session: Session, found: Initiative) -> list[audit_log.AuditEntry]:
    """Return the audit entry about the initiative's import, from its case's log."""
    logged = audit_log.list_entries(session, found.case) if found.moved_in else ()
    return [one for one in logged if one.action == "initiative.moved_in"][:1]


def initiative_link(session: Session, application_id: int, actor: Actor) -> PanelLink | None:
    """Link to the initiative that an application's money goes to, if the actor may read it."""
    found = queries.initiative_of(session, application_id)
    if found is None or not actor.may(domain.READ_INITIATIVE, queries.access(session, found)):
        return None
    return PanelLink(
        found.name,
        url_for("followup.initiative", initiative_id=found.id),
        note=f"{found.owner}, {format_kronor(total_granted(session, found))}",
        state=_word(found),
        kind=STATE_MARKS[found.state],
    )


def initiative_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Build the case page's panel that links to the case's initiative."""
    carried = queries.granted_in(session, case.id)
    link = initiative_link(session, carried, actor) if carried else None
    return CasePanel("Insats", (link,)) if link else CasePanel()


def _steps(found: Initiative) -> list[dict[str, str]]:
    order = [one for one in InitiativeState if one is not InitiativeState.CANCELLED]
    if found.state is InitiativeState.CANCELLED:
        first, *rest = ({"label": domain.STATE_WORDS[one], "date": ""} for one in order)
        return [first | {"state": "done"}, *(one | {"state": "skipped"} for one in rest)]
    words = domain.STATE_WORDS | ({InitiativeState.AGREED: "Beviljad"} if found.moved_in else {})
    agreed_on = found.application.decided_on if found.moved_in else found.agreement_signed_on
    days = (agreed_on, found.starts_on, found.ends_on)
    dates = {words[one]: str(day or "") for one, day in zip(order, days, strict=True)}
    return ui.stepper(dates, order.index(found.state))


def _reasons(found: Initiative) -> list[str]:
    """List the error codes that block starting; empty if none do or it has started."""
    if found.state is not InitiativeState.AGREED:
        return []
    facts = services.facts(db.session(), found)
    return domain.INITIATIVE_MACHINE.blocking_reasons(found.state, InitiativeEvent.START, facts)


@pages.route("/<int:initiative_id>/mal", methods=GET_POST)
@requires(domain.HANDLE_INITIATIVE)
def describe(initiative_id: int) -> ViewResponse:
    """Edit an imported initiative's direction and goals, which lists seldom include."""
    found = queries.initiative_for(
        db.session(), require_actor(), initiative_id, domain.HANDLE_INITIATIVE
    )
    form = forms.DescriptionForm(data={"direction": found.direction, "goals": found.goals})
    if form.run_on_submit(services.describe, initiative_id=found.id):
        return flash_and_redirect(
            "Uppgifterna är sparade.", "followup.initiative", initiative_id=found.id
        )
    still = services.can_be_described(db.session(), found)
    return form.render("funding/initiatives/describe.html", initiative=found, still=still)


@pages.post("/<int:initiative_id>")
@requires(domain.HANDLE_INITIATIVE)
def step(initiative_id: int) -> ViewResponse:
    """Start or end the initiative."""
    found = queries.initiative_for(
        db.session(), require_actor(), initiative_id, domain.HANDLE_INITIATIVE
    )
    steps = {
        "start": (services.start, "Insatsen har börjat."),
        "end": (services.end, "Insatsen är avslutad."),
    }
    act, told = db.or_404(steps.get(request.form.get("do", "")))
    if act is services.end and "fragat" not in request.form:
        return render_template(
            "funding/initiatives/end.html", initiative=found, today=clock.today()
        )
    with db.transaction() as session:
        act(session, actor=require_actor(), initiative_id=found.id)
    return flash_and_redirect(told, "followup.initiative", initiative_id=found.id)
