"""Pages of decisions outside meetings: the list, one decision, a new one; the office's tasks."""

from datetime import date
from typing import TYPE_CHECKING

from flask import Blueprint, flash, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.register.domain.matters import CasePanel
from app.decisions.delegated import domain, queries, services
from app.decisions.delegated.forms import DecisionForm
from app.decisions.governing.queries import list_delegation_rules
from app.decisions.matters.queries.between_meetings import map_corrections, map_ruling_decisions
from app.decisions.matters.routes import between_meetings
from app.decisions.matters.services.between_meetings import find_undecided_matter, get_matter
from app.kernel.core.actor import Actor
from app.kernel.core.panels import PanelLink
from app.kernel.core.todo import Task
from app.kernel.database import audit_log, db, secrecy
from app.kernel.http import ui
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, download_stored, flash_and_redirect, redirect_to
from app.kernel.text.swedish import capfirst, pluralize
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.items.agenda import WaitingReason
from app.meetings.agenda.domain.meeting.panels import Panel, PanelLack
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN, UNSENT
from app.meetings.minutes.domain.decision.decision_list import ListedDecision

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.decisions.delegated.models import DelegatedDecision
    from app.meetings.agenda.models import Meeting

pages = Blueprint("delegation", __name__, url_prefix="/delegationsbeslut")


@pages.get("")
@requires(domain.READ_DELEGATED)
def index() -> ViewResponse:
    """Open the list of decisions at those made on delegation."""
    kind, year = request.args.get("slag", ""), request.args.get("ar", type=int)
    kind_filter = f"delegation-{kind}" if kind in set(domain.DecisionKind) else "delegation"
    if year in {listed_year for _, listed_year in list_years(db.session())}:
        return redirect_to("minutes.decisions", year=year, slag=kind_filter)
    return redirect_to("minutes.latest_decisions", slag=kind_filter)


def list_years(session: Session) -> set[tuple[str, int]]:
    return {(f"delegation-{kind}", year) for kind, year in queries.list_kinds_and_years(session)}


def list_decisions(session: Session, actor: Actor, year: int) -> list[ListedDecision]:
    """List a year's decisions, and all that are not yet notified (rules F17/K16)."""
    if not actor.may(domain.READ_DELEGATED):
        return []
    decisions = queries.list_decisions(session, year=year, with_unreported=True)
    corrections = map_corrections(session, decisions)
    return [_build_list_row(listed, corrections.get(listed.id)) for listed in decisions]


def _build_list_row(listed: DelegatedDecision, correction: DelegatedDecision | None) -> ListedDecision:
    status = ("warning", "Inte anmält")
    if correction:
        status = ("skipped", f"Ersatt av {correction.label}")
    elif listed.notified_in:
        status = ("done", f"Anmält {listed.notified_on}, {listed.notified_in}")
    return ListedDecision(
        kind=f"delegation-{listed.kind}",
        name=listed.heading,
        href=url_for("delegation.decision", decision_id=listed.id),
        source=listed.label,
        day=listed.decided_on,
        status=status,
        lines=[listed.decided_by],
        case_number=listed.case.number,
        case_id=listed.case_id,
        is_finished=bool(listed.replacement or listed.notified_in),
    )


@pages.route("/nytt", methods=GET_POST)
@requires(domain.REGISTER_DELEGATED)
def new() -> ViewResponse:
    """Register a decision; it is numbered, written in Word and queued for notification."""
    session = db.session()
    corrected_id = request.args.get("rattar", type=int)
    corrected = queries.get_decision(session, corrected_id) if corrected_id else None
    has_ruling = corrected and corrected in map_ruling_decisions(session, corrected.case_id).values()
    replaced = None if has_ruling else corrected
    form = _build_replacement_form(replaced) if replaced else _build_form(session, corrected)
    cases = services.build_case_choices(session)
    if replaced:
        cases.setdefault(str(replaced.case_id), replaced.case.number)  # it may be closed
    form.offer(queries.map_deciders(session, form.decided_on.data), cases)
    is_ready = (
        form.edit_rows_or_validate()
        and between_meetings.is_complete(form)
        and not between_meetings.hold_for_frame(form)
    )
    if (
        is_ready
        and not between_meetings.hold_for_warnings(form)
        and (new_decision := form.run_for_result(_register_from_form, form, replaced))
    ):
        message = f"{new_decision.label} är registrerat och väntar på att anmälas."
        return flash_and_redirect(message, "delegation.decision", decision_id=new_decision.id)
    is_correction = has_ruling and getattr(form, "corrected", None) is not None
    return between_meetings.render_form(
        form,
        "decisions/delegated/new.html",
        decider_id=(form.decided_by_id.data or None) if is_correction else None,
        is_correction=is_correction,
        replaced=replaced,
        kind_help=domain.KIND_HELP,
    )


def _build_replacement_form(replaced: DelegatedDecision) -> DecisionForm:
    """Build the form with all that a decision without a ruling says."""
    names = ("kind", "decided_on", "decided_by_id", "heading", "ground", "urgency", "background", "clauses", "case_id")
    values = {name: getattr(replaced, name) for name in names}
    return between_meetings.build_form(DecisionForm, values, leaves_matter=True, may_correct=True)


def _build_form(session: Session, corrected: DelegatedDecision | None) -> DecisionForm:
    """Build an empty form, or one that opens with the ruling of a decision to correct."""
    if corrected is None or request.method != "GET":
        return between_meetings.build_form(DecisionForm, _get_initial_values(session), may_correct=True)
    values = {name: getattr(corrected, name) for name in ("kind", "decided_by_id", "ground", "case_id")}
    values["heading"] = f"Rättelse av {corrected.label}"
    ruling = services.find_correctable_ruling(session, corrected)
    return between_meetings.build_form(DecisionForm, values, ruling, may_correct=True)


def _get_initial_values(session: Session) -> dict[str, object]:
    """With ``?arende=ID``, choose that case, so that the ruling's fields are shown from the start.

    With ``?slag=urgent``, choose the chair's urgent decision.
    """
    if request.args.get("slag") == domain.DecisionKind.URGENT:
        return {"kind": domain.DecisionKind.URGENT}
    case_id = request.args.get("arende", "") if request.method == "GET" else ""
    if not case_id or case_id not in services.build_case_choices(session):
        return {}
    matter = find_undecided_matter(session, int(case_id))
    return {"case_id": matter.case_id, "heading": capfirst(matter.title)} if matter else {}


def _register_from_form(session: Session, form: DecisionForm, replaced: DelegatedDecision | None) -> DelegatedDecision:
    values = form.service_kwargs | between_meetings.read_ruling(form)
    return services.register_decision(session, actor=require_actor(), replaces=replaced, **values)


@pages.get("/<int:decision_id>")
@requires(domain.FOLLOW_DELEGATED)
def decision(decision_id: int) -> ViewResponse:
    """Show one decision as it was written, and where it was notified. An e-mail to the decider links here."""
    session, actor = db.session(), require_actor()
    stored_decision = queries.get_decision(session, decision_id)
    if stored_decision.decided_by_id == actor.person_id and not actor.may(domain.READ_DELEGATED):
        flash(f"Ditt uppdrag har upphört. Kontakta kansliet om du vill läsa {stored_decision.label}.", "info")
        return redirect_to("overview.index")
    authorize(domain.READ_DELEGATED, stored_decision)
    is_office = actor.may(domain.REGISTER_DELEGATED)
    may_correct = is_office and services.find_correctable_ruling(session, stored_decision) is not None
    return render_template(
        "decisions/delegated/decision.html",
        decision=stored_decision,
        delegation_rules=list_delegation_rules(session, actor, stored_decision.decided_on),
        correction=map_corrections(session, [stored_decision]).get(stored_decision.id),
        may_correct=may_correct or (is_office and services.is_replaceable(session, stored_decision)),
        matter_path=get_matter(session, stored_decision.case_id).path if may_correct else "",
        context=stored_decision.file_version.data,
        provision=secrecy.find_provision(session, stored_decision),
        entries=audit_log.list_entries(session, stored_decision),
    )


@pages.get("/<int:decision_id>/beslut.docx")
@requires(domain.READ_DELEGATED)
def decision_file(decision_id: int) -> ViewResponse:
    """Download the decision's Word document, exactly as it was registered."""
    return download_stored(queries.get_decision(db.session(), decision_id).file_version)


def list_notification_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """Return the decisions that wait to be put on an agenda, for the office (rules F17/K16)."""
    decisions = queries.list_unscheduled(session) if actor.may(domain.REGISTER_DELEGATED) else ()
    meetings = agenda_queries.list_meetings_with_open_agenda(session, today) if decisions else ()
    # Reversed, so that each body's earliest meeting wins.
    days_by_body = {meeting.body_id: meeting.held_on for meeting in reversed(meetings)}
    return [_build_task(pending, days_by_body.get(pending.body_id)) for pending in decisions]


def _build_task(pending: DelegatedDecision, day: date | None) -> Task:
    decision_url = url_for("delegation.decision", decision_id=pending.id)
    return Task(
        text=f"Anmäl {pending.label}, {pending.heading}",
        href=url_for("meetings.agenda", day=day, _anchor="att-ta-upp") if day else decision_url,
        due=day,
        rule="nästa sammanträde",
        about=(decision_url, url_for("registry.case", case_id=pending.case_id)),
    )


def build_notification_panel(session: Session, meeting: Meeting, actor: Actor) -> Panel:
    """Build a warning about decisions, rättelser and records that are on no agenda yet (F17/K16, PC)."""
    if meeting.state not in AGENDA_OPEN or not actor.may(domain.REGISTER_DELEGATED):
        return Panel()
    rows = agenda_queries.list_waiting_matters(session, body_id=meeting.body_id, day=meeting.day)
    record_count = sum(1 for row in rows if row.record_id)
    correction_count = sum(1 for row in rows if row.correction_id)
    count = sum(1 for row in rows if row.reason is WaitingReason.NOTIFICATION) - record_count - correction_count
    subjects = [f"{pluralize(count, 'Ett beslut', 'beslut')} utanför sammanträde"] if count else []
    if correction_count:
        subjects.append(pluralize(correction_count, "En rättelse", "rättelser"))
    if record_count and meeting.state in UNSENT:
        subjects.append(pluralize(record_count, "En handling", "handlingar"))
    href = url_for("meetings.agenda", day=meeting.day, _anchor="att-ta-upp")
    return Panel(lacks=tuple(PanelLack(f"{subject} väntar på att anmälas", href, "warning") for subject in subjects))


def build_case_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Return the decisions outside meetings in a case, for the case's page."""
    if not actor.may(domain.READ_DELEGATED):
        return CasePanel()
    decisions = queries.list_for_case(session, case.id)
    corrections = map_corrections(session, decisions)
    links = tuple(
        PanelLink(
            text=row.label,
            href=url_for("delegation.decision", decision_id=row.id),
            note=f"Ersatt av {corrections[row.id].label}"
            if row.id in corrections
            else f"{row.heading}, {ui.iso_date(row.decided_on)}",
        )
        for row in decisions
    )
    return CasePanel("Beslut utanför sammanträde", links)
