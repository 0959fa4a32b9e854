"""The pages of one initiative. Their list is in ``casework``, with the applications."""

from collections.abc import Collection
from typing import TYPE_CHECKING, Any

from flask import Blueprint, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.organisation.queries import get_hidden_features
from app.association.register.domain.matters import DecisionCited
from app.association.register.services.hooks import decisions_published
from app.funding.agreements import queries as agreement_queries
from app.funding.agreements.queries import in_force
from app.funding.applications import queries as application_queries
from app.funding.applications.domain.form import FOLLOW_UP_METHODS
from app.funding.applications.queries.doubts import list_doubts
from app.funding.initiatives import domain, forms, queries, services
from app.funding.initiatives.domain import InitiativeEvent, InitiativeState
from app.funding.initiatives.models import Initiative
from app.funding.initiatives.queries import names as name_queries
from app.funding.ledger.domain.entries import Measure
from app.funding.ledger.queries import (
    build_initiative_activity,
    project_ledgers,
    read_grants,
    read_initiative,
    sum_granted,
)
from app.funding.payments.queries import debts
from app.funding.payments.routes import build_money_overview
from app.funding.reports.queries.schedules import get_schedule
from app.funding.reports.routes import panels as report_panels
from app.funding.rulings.queries import open_data as open_data_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_office
from app.kernel.core.errors import NotFound
from app.kernel.core.features import Feature
from app.kernel.core.money import format_kronor
from app.kernel.core.panels import PanelLink
from app.kernel.core.todo import sort_tasks
from app.kernel.database import audit_log, db
from app.kernel.http.authz import PUBLIC, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect
from app.kernel.text.sensitive_content import mask_personal_numbers

if TYPE_CHECKING:
    from app.funding.applications.models import Application

pages = Blueprint("followup", __name__, url_prefix="/insatser")
public = Blueprint("initiatives", __name__, url_prefix="/beviljade-insatser")

_LAST_MONTH_OF_YEAR_END = 3  # until then, the office is reporting last year


@pages.route("/nytt-projekt", methods=GET_POST)
@requires(domain.HANDLE_INITIATIVE)
def new_project() -> ViewResponse:
    """Create an own project, before any budget or books name it."""
    form = forms.OwnProjectForm(data={"method": "", "first_report_year": clock.today().year})
    if form.validate_on_submit() and (
        project := form.run_for_result(services.add_own_project, actor=require_actor(), **form.service_kwargs)
    ):
        return flash_and_redirect("Projektet är skapat.", "followup.initiative", initiative_id=project.id)
    return form.render("funding/initiatives/describe_own.html", initiative=None)


@pages.get("/<int:initiative_id>")
@requires(domain.READ_INITIATIVE)
def initiative(initiative_id: int) -> ViewResponse:
    """Show an initiative's summary: its next steps and its history."""
    session = db.session()
    shown_initiative = queries.get_permitted_initiative(session, require_actor(), initiative_id, domain.READ_INITIATIVE)
    actor, access = require_actor(), queries.load_access(session, shown_initiative)
    build_values = _build_own_values if shown_initiative.is_own else _build_grant_values
    values = build_values(session, shown_initiative, actor)
    tasks = values["funds"]["tasks"] if values.get("funds") else []
    tasks += report_panels.list_initiative_tasks(session, shown_initiative, actor)
    return render_template(
        f"funding/initiatives/{'own' if shown_initiative.is_own else 'granted'}.html",
        doubts=list_doubts(db.session(), shown_initiative.application_ids),
        initiative=shown_initiative,
        tasks=sort_tasks(tasks),
        today=clock.today(),
        may_manage=actor.may(domain.HANDLE_INITIATIVE, access),
        events=[
            *queries.list_events(session, actor, shown_initiative),
            *_list_import_entries(session, shown_initiative),
        ],
        **values,
    )


@pages.get("/<int:initiative_id>/rapporter")
@requires(domain.READ_INITIATIVE)
def reports(initiative_id: int) -> ViewResponse:
    """List an initiative's reports, with its results, goals and surveys."""
    session, actor = db.session(), require_actor()
    shown_initiative = queries.get_permitted_initiative(session, actor, initiative_id, domain.READ_INITIATIVE)
    uses_surveys = Feature.SURVEYS not in get_hidden_features(session)
    return render_template(
        "funding/initiatives/reports.html",
        initiative=shown_initiative,
        periods=get_schedule(session, shown_initiative).periods,
        results=report_panels.build_results_panel(session, shown_initiative, actor),
        links=services.survey_links(session, shown_initiative, actor) if uses_surveys else (),
        today=clock.today(),
    )


def _build_own_values(session: Session, project: Initiative, actor: Actor) -> dict[str, Any]:
    """Build an own project's part of the page: its description and its money."""
    is_closed = project.id in queries.list_closed_ids(session, actor)
    answers = None if is_closed or not project.is_described else domain.OwnAnswers(**project.own_answers)
    money = {} if Feature.MONEY in get_hidden_features(session) else _build_own_money(session, project)
    return {"answers": answers, "methods": FOLLOW_UP_METHODS, **money}


def _build_own_money(session: Session, project: Initiative) -> dict[str, Any]:
    """Build the amounts of every year in which the project has money."""
    activity = build_initiative_activity(project)
    ledgers = project_ledgers(session, activity)
    measures = (Measure.BUDGET, Measure.BOOKED, Measure.FORECAST)
    amounts = {
        year: [ledger.amount(measure, year, activity) for measure in measures] for year, (ledger, _) in ledgers.items()
    }
    incomes = {year: income for year, (_, income) in ledgers.items() if income}
    return {"measures": measures, "amounts": amounts, "incomes": incomes}


def _build_grant_values(session: Session, shown_initiative: Initiative, actor: Actor) -> dict[str, Any]:
    """Build a granted initiative's part of the page: its money, decisions, changes and people."""
    access = queries.load_access(session, shown_initiative)
    ids = shown_initiative.application_ids
    changes = [
        *agreement_queries.list_changes_under_way(session, ids),
        *agreement_queries.list_draft_changes(session, ids),
    ]
    readable_ids = application_queries.filter_readable_ids(session, actor, [*ids, *(change.id for change in changes)])
    ledger = read_initiative(session, shown_initiative) if shown_initiative.budgeted_from else None
    may_extend = actor.may(domain.EXTEND_INITIATIVE, access)
    shows_money = Feature.APPLICATIONS not in get_hidden_features(session)
    return {
        "funds": build_money_overview(session, shown_initiative, actor) if shows_money else None,
        "budgeted": ledger.list_entries(Measure.GRANTED) if ledger else (),
        "extends": may_extend and _can_be_changed(session, shown_initiative, actor),
        "changes": [_build_change_link(change) for change in changes if change.id in readable_ids],
        "describes": services.can_be_described(session, shown_initiative),
        "owners": queries.list_owner_people(session, shown_initiative),
        "home": queries.get_current_owner_application(shown_initiative),
        "opens": readable_ids,
        "reasons": _list_start_blockers(shown_initiative),
        "reopens": actor.may(domain.HANDLE_INITIATIVE, access) and services.can_be_reopened(session, shown_initiative),
        "states": InitiativeState,
    }


@public.get("/<int:initiative_id>", endpoint="show")
@requires(PUBLIC)
def public_initiative(initiative_id: int) -> ViewResponse:
    """Show an initiative's public page; a confidential one has none."""
    session = db.session()
    shown_initiative = queries.get_initiative(session, initiative_id)
    if shown_initiative.is_own:  # nothing has been granted
        raise NotFound
    ids = shown_initiative.application_ids
    changes = agreement_queries.list_changes_under_way(session, ids)
    unsigned = [change.id for change in changes if change.awaits_agreement]
    grants = open_data_queries.list_public_grants(session, among=[*ids, *unsigned])
    # Imported grants are not published.
    if not grants or not all(grant.open for grant in grants):
        raise NotFound
    cited = {DecisionCited(grant.record_id, grant.paragraph_label) for grant in grants}
    shows_money = open_data_queries.get_masked_application_ids(session).isdisjoint(row.application_id for row in grants)
    return render_template(
        "funding/initiatives/public.html",
        initiative=shown_initiative,
        owner=mask_personal_numbers(shown_initiative.owner),
        word=domain.get_status_label(shown_initiative.state, shown_initiative.ends_on, clock.today()),
        grants=grants[::-1],
        unsigned=[grant for grant in grants if grant.application_id in unsigned],
        pages={
            key: page
            for url_by_decision in decisions_published(session, cited)
            for key, page in url_by_decision.items()
        },
        ledger=read_initiative(session, shown_initiative) if shows_money else None,
        measures=Measure,
        results=report_panels.build_public_panel(session, shown_initiative),
    )


def map_public_links(session: Session, application_ids: Collection[int]) -> dict[int, PanelLink]:
    """Map application ids to links to their initiatives' public pages, where they exist."""
    public_initiatives = name_queries.map_public_initiatives(session)
    masked = open_data_queries.get_masked_application_ids(session)
    listed = {key: public_initiatives[key] for key in application_ids if key in public_initiatives}
    ledger = read_grants(session) if listed else None
    granted = ledger.by_initiative(Measure.GRANTED) if ledger else {}
    returned = ledger.by_initiative(Measure.RETURNED) if ledger else {}
    ids_without_amount = {
        public_initiative.id
        for application_id, public_initiative in public_initiatives.items()
        if application_id in masked
    }
    links = {}
    for application_id, initiative in listed.items():
        if initiative.state is InitiativeState.CANCELLED:
            note = domain.STATE_WORDS[initiative.state]
        else:
            is_masked = initiative.id in ids_without_amount
            returned_ore = returned.get(initiative.id, 0)
            amount = "Medel" if is_masked else format_kronor(granted.get(initiative.id, 0) - returned_ore)
            owner = mask_personal_numbers(initiative.owner)
            note = f"{amount} till och med {initiative.ends_on}, med {owner} som insatsägare"
            if returned_ore and not is_masked:
                note += f". Av det beviljade har {format_kronor(returned_ore)} återförts till förbundet."
        url = url_for("initiatives.show", initiative_id=initiative.id)
        links[application_id] = PanelLink(initiative.name, url, note=note)
    return links


def get_status(initiative: Initiative) -> tuple[str, str]:
    """Return today's status as (icon, label)."""
    if initiative.is_own:
        return domain.get_own_status(initiative.starts_on, initiative.ends_on, clock.today())
    return domain.get_signed_status(initiative.state, initiative.starts_on, initiative.ends_on, clock.today())


def _can_be_changed(session: Session, shown_initiative: Initiative, actor: Actor) -> bool:
    current = in_force.find_in_force(session, shown_initiative.grant.application_id)
    can_write = is_office(actor, None) or (current is not None and current.is_written_by(actor))
    return can_write and in_force.check_change_allowed(session, shown_initiative.first_application, current) is None


def _build_change_link(application: Application) -> PanelLink:
    return PanelLink(
        application.kind_words,
        url_for("applications.workspace", application_id=application.id),
        note="Gäller när den nya överenskommelsen är undertecknad",
    )


def _list_import_entries(session: Session, shown_initiative: Initiative) -> list[audit_log.AuditEntry]:
    """Return the audit entry about the initiative's import, from its case's log."""
    entries = audit_log.list_entries(session, db.require(shown_initiative.case)) if shown_initiative.moved_in else ()
    return [entry for entry in entries if entry.action == "initiative.moved_in"][:1]


def find_readable_initiative(session: Session, application_id: int, actor: Actor) -> Initiative | None:
    """Return the initiative that an application's money goes to, if the actor may read it."""
    initiative = queries.find_initiative_for_application(session, application_id)
    if initiative and actor.may(domain.READ_INITIATIVE, queries.load_access(session, initiative)):
        return initiative
    return None


def build_initiative_link(session: Session, application_id: int, actor: Actor) -> PanelLink | None:
    """Link to an application's initiative, if the actor may read it."""
    linked_initiative = find_readable_initiative(session, application_id, actor)
    if linked_initiative is None:
        return None
    mark, label = get_status(linked_initiative)
    return PanelLink(
        linked_initiative.name,
        url_for("followup.initiative", initiative_id=linked_initiative.id),
        note=f"{linked_initiative.owner}, {format_kronor(sum_granted(session, linked_initiative))}",
        state=label,
        kind=mark,
    )


def _list_start_blockers(shown_initiative: Initiative) -> list[str]:
    """List the error codes that block starting; empty if none do or it has started."""
    if shown_initiative.state is not InitiativeState.AGREED:
        return []
    facts = services.load_initiative_facts(db.session(), shown_initiative)
    return domain.INITIATIVE_MACHINE.blocking_reasons(shown_initiative.state, InitiativeEvent.START, facts)


@pages.route("/<int:initiative_id>/mal", methods=GET_POST)
@requires(domain.HANDLE_INITIATIVE)
def describe(initiative_id: int) -> ViewResponse:
    """Describe an own project, or give goals to a grant that was imported or came as a file."""
    described = queries.get_permitted_initiative(db.session(), require_actor(), initiative_id, domain.HANDLE_INITIATIVE)
    if described.is_own:
        return _describe_own_project(described)
    form = forms.DescriptionForm(data={"direction": described.direction, "goals": described.goals})
    if form.run_on_submit(services.describe_grant, initiative_id=described.id):
        return flash_and_redirect("Uppgifterna är sparade.", "followup.initiative", initiative_id=described.id)
    is_editable = services.can_be_described(db.session(), described)
    return form.render("funding/initiatives/describe.html", initiative=described, still=is_editable)


def _describe_own_project(project: Initiative) -> ViewResponse:
    today = clock.today()
    data: dict[str, Any] = {"name": project.name, "direction": project.direction, "goals": project.goals, "method": ""}
    data |= project.own_answers
    data["first_report_year"] = project.first_report_year or today.year - (today.month <= _LAST_MONTH_OF_YEAR_END)
    if project.is_described:
        data |= {"starts_on": project.starts_on, "ends_on": project.ends_on}
    form = forms.OwnProjectForm(data=data)
    if form.run_on_submit(services.describe_own_project, initiative_id=project.id):
        return flash_and_redirect("Uppgifterna är sparade.", "followup.initiative", initiative_id=project.id)
    return form.render("funding/initiatives/describe_own.html", initiative=project)


@pages.post("/<int:initiative_id>")
@requires(domain.HANDLE_INITIATIVE)
def step(initiative_id: int) -> ViewResponse:
    """Start or end the initiative, or take its ending back."""
    target_initiative = queries.get_permitted_grant(
        db.session(), require_actor(), initiative_id, domain.HANDLE_INITIATIVE
    )
    if request.form.get("do") == "end":
        return _end(target_initiative)
    steps = {
        "start": (services.start_initiative, "Insatsen har börjat."),
        "reopen": (services.reopen_initiative, "Avslutet är ångrat. Det som är återfört till ramen ändras inte."),
    }
    service, message = db.or_404(steps.get(request.form.get("do", "")))
    with db.transaction() as session:
        service(session, actor=require_actor(), initiative_id=target_initiative.id)
    return flash_and_redirect(message, "followup.initiative", initiative_id=target_initiative.id)


def _end(grant: Initiative) -> ViewResponse:
    """Ask once more, and before the last day for the true one; then end the initiative."""
    form = forms.EndForm()
    is_confirmed = "fragat" in request.form
    if is_confirmed and form.run_on_submit(services.end_initiative, initiative_id=grant.id):
        return flash_and_redirect("Insatsen är avslutad.", "followup.initiative", initiative_id=grant.id)
    values = {
        "initiative": grant,
        "is_early": services.is_before_last_day(grant),
        "warnings": services.list_ending_warnings(db.session(), grant),
        "unclaimed": debts.sum_unclaimed(db.session(), grant),
    }
    template = "funding/initiatives/end.html"
    return form.render(template, **values) if is_confirmed else render_template(template, form=form, **values)
