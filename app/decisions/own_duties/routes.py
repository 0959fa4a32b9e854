"""Pages for the office's own duties (deadlines that it sets for itself), with their tasks and their panel in a case.

A duty with a ``body_id`` goes to the board. Each numbered occurrence is then queued as a waiting matter, whose ``part``
is that number. It is *unanswered* if its § is signed, but the office has yet to say whether that completed it.
"""

from datetime import date, timedelta
from typing import TYPE_CHECKING

from flask import Blueprint, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.register import queries as register
from app.association.register.domain.matters import CasePanel
from app.decisions.own_duties import domain, queries, services
from app.decisions.own_duties.domain import KEEP_DUTIES, READ_DUTIES
from app.decisions.own_duties.forms import DoneForm, OwnDutyForm
from app.decisions.own_duties.services import DutyFacts
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.panels import PanelLink
from app.kernel.core.todo import Task
from app.kernel.database import audit_log, db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import DateField, Form
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.kernel.text.swedish import format_day

if TYPE_CHECKING:
    from app.association.register.models import Case

pages = Blueprint("own_duties", __name__, url_prefix="/uppgifter")


def _build_staff_choices() -> dict[str, str]:
    seats = seat_queries.list_office_seats(db.session(), clock.today())
    return {"0": "Kansliet"} | {str(seat.person_id): seat.name for seat in seats}


@pages.route("/ny", methods=GET_POST)
@pages.route("/ny/<int:case_id>", methods=GET_POST, endpoint="watch")
@requires(KEEP_DUTIES)
def new(case_id: int | None = None) -> ViewResponse:
    case = None if case_id is None else register.get_case(db.session(), case_id)
    form = OwnDutyForm()
    form.prevent_double_submit = True
    form.responsible_id.choices = _build_staff_choices()
    if form.validate_on_submit():
        facts = form.to_dataclass(DutyFacts)
        if duty := form.run_for_result(services.add_duty, actor=require_actor(), facts=facts, case_id=case_id):
            return flash_and_redirect("Uppgiften är sparad.", ".show", duty_id=duty.id)
    return form.render("decisions/own_duties/form.html", duty=None, case=case)


@pages.route("/forslag", methods=GET_POST)
@requires(KEEP_DUTIES)
def suggestions() -> ViewResponse:
    """Offer a list of common duties. Those that the user gives a due day are added."""
    offered = {f"day_{index}": suggestion for index, suggestion in enumerate(domain.SUGGESTIONS)}
    fields = {
        name: DateField(
            heading,
            description=domain.RECURRENCE_LABELS[recurrence] + (", till styrelsen." if is_for_board else "."),
            looks_ahead=True,
        )
        for name, (heading, recurrence, is_for_board) in offered.items()
    }
    form = Form.with_fields({**fields, "prevent_double_submit": True})
    if form.validate_on_submit():
        chosen = [
            DutyFacts(heading, form[name].data, recurrence, is_for_board)
            for name, (heading, recurrence, is_for_board) in offered.items()
            if form[name].data
        ]
        if form.run_service(services.add_duties, actor=require_actor(), chosen=chosen):
            year = min(facts.due_on for facts in chosen).year
            return flash_and_redirect("Uppgifterna är sparade.", "planning.year", year=year)
    return form.render("decisions/own_duties/suggestions.html", names=offered)


@pages.get("/<int:duty_id>")
@requires(READ_DUTIES)
def show(duty_id: int) -> ViewResponse:
    session = db.session()
    duty = queries.get_duty(session, duty_id)
    open_days = services.map_open_days(duty) if duty.body_id else {}
    return render_template(
        "decisions/own_duties/show.html",
        duty=duty,
        recurrence=domain.RECURRENCE_LABELS[duty.recurrence],
        rows=queries.list_occurrences(session, [duty], clock.today()),
        results={done.number: done.note for done in duty.completions},
        # Each postponement at a meeting adds a waiting matter to an occurrence's chain. The last is the current one.
        matters={
            number: chain[-1] for number, chain in queries.map_matters(session, duty).items() if number in open_days
        },
        unanswered=services.map_unanswered(session, duty),
        may_keep=require_actor().may(KEEP_DUTIES),
        entries=audit_log.list_entries(session, duty),
    )


@pages.route("/<int:duty_id>/andra", methods=GET_POST)
@requires(KEEP_DUTIES)
def edit(duty_id: int) -> ViewResponse:
    duty = queries.get_duty(db.session(), duty_id)
    _, due_on = duty.next_occurrence
    stored = DutyFacts(
        duty.heading, due_on, duty.recurrence, bool(duty.body_id), duty.proposal, duty.note, duty.responsible_id or 0
    )
    form = OwnDutyForm(obj=stored, owner_id=duty.id)
    current_choice = {str(duty.responsible.id): duty.responsible.name} if duty.responsible else {}
    form.responsible_id.choices = _build_staff_choices() | current_choice
    if form.validate_on_submit() and form.run_service(
        services.edit_duty, actor=require_actor(), duty=duty, facts=form.to_dataclass(DutyFacts)
    ):
        return flash_and_redirect("Uppgiften är sparad.", ".show", duty_id=duty_id)
    return form.render("decisions/own_duties/form.html", duty=duty, case=duty.case)


@pages.route("/<int:duty_id>/gjord/<int:number>", methods=GET_POST)
@requires(KEEP_DUTIES)
def mark_done(duty_id: int, number: int) -> ViewResponse:
    duty = queries.get_duty(db.session(), duty_id)
    if request.form.get("do") == "paragraph":  # the office confirms that the board's signed § completed it
        with db.transaction() as session:
            services.accept_paragraph(session, actor=require_actor(), duty=duty, number=number)
        return flash_and_redirect("Uppgiften är markerad som gjord.", ".show", duty_id=duty_id)
    due_on = services.map_open_days(duty).get(number)
    form = DoneForm(done_on=clock.today())
    if due_on is None and not form.is_submitted():  # already done or ended; a submission gets the service's error
        return redirect_to(".show", duty_id=duty_id)
    records = queries.list_record_choices(db.session(), duty)
    form.record_id.choices = {"0": "Ingen"} | {str(row.id): f"{row.number} {row.content[:80]}" for row in records}
    if form.run_on_submit(services.mark_done, duty=duty, number=number):
        return flash_and_redirect("Uppgiften är markerad som gjord.", ".show", duty_id=duty_id)
    return form.render("decisions/own_duties/done.html", duty=duty, due_on=due_on)


@pages.post("/<int:duty_id>/gjord/<int:number>/angra")
@requires(KEEP_DUTIES)
def undo(duty_id: int, number: int) -> ViewResponse:
    with db.transaction() as session:
        duty = queries.get_duty(session, duty_id)
        former_day = services.undo_done(session, actor=require_actor(), duty=duty, number=number)
        day = duty.schedule.compute_day(number)
    message = "Markeringen är ångrad."
    if day != former_day:
        message += (
            f" Sista dag var den {format_day(former_day)}, men är nu den {format_day(day)}"
            " eftersom uppgiften har ändrats. Kontrollera datumet."
        )
    return flash_and_redirect(message, ".show", duty_id=duty_id)


@pages.post("/<int:duty_id>/avsluta")
@requires(KEEP_DUTIES)
def end(duty_id: int) -> ViewResponse:
    is_ended = request.form.get("do") != "resume"
    with db.transaction() as session:
        services.set_ended(session, actor=require_actor(), duty=queries.get_duty(session, duty_id), is_ended=is_ended)
    return flash_and_redirect(f"Uppgiften är {'avslutad' if is_ended else 'återupptagen'}.", ".show", duty_id=duty_id)


@pages.post("/<int:duty_id>/till-styrelsen")
@requires(KEEP_DUTIES)
def requeue(duty_id: int) -> ViewResponse:
    with db.transaction() as session:
        duty = queries.get_duty(session, duty_id)
        services.requeue(session, actor=require_actor(), duty=duty, number=request.form.get("number", type=int))
    return flash_and_redirect("Uppgiften ska till styrelsen igen.", ".show", duty_id=duty_id)


def build_case_panel(session: Session, case: Case, _actor: Actor) -> CasePanel:
    links = []
    for row in queries.list_occurrences(session, queries.list_for_case(session, case.id), clock.today()):
        kind, state = row.tag
        href = url_for("own_duties.show", duty_id=row.duty_id)
        links.append(PanelLink(row.heading, href, f"Senast {row.due_on}", state, kind))
    return CasePanel("Bevakningar", tuple(links))


def list_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List the occurrences that are due soon. One that is queued for a meeting is due when the summons must be sent."""
    if not actor.may(KEEP_DUTIES):
        return []
    tasks = []
    for duty in queries.list_active(session):
        # The intended meeting day of each occurrence that is queued but not yet on an agenda, by its number.
        agenda_days = {matter.part: matter.not_before for matter in duty.matters if matter.waits}
        unanswered = services.map_unanswered(session, duty)
        for number, last_day in services.map_open_days(duty).items():
            due_on = last_day
            rule = "ange om styrelsens beslut avslutar uppgiften" if number in unanswered else ""
            if agenda_day := agenda_days.get(number):
                due_on = agenda_day - timedelta(days=settings_queries.get_charter(session).summons_days)
                rule = "ska med i kallelsen"
            if number in unanswered or due_on - today <= domain.TASK_LEAD_TIME:
                href = url_for("own_duties.show", duty_id=duty.id, _anchor=f"gang-{number}")
                is_mine = duty.responsible_id == actor.person_id
                about = url_for("registry.case", case_id=duty.case_id) if duty.case_id else ""
                heading = queries.get_listed_heading(session, duty)
                tasks.append(Task(heading, href, due_on, rule, mine=is_mine, about=(about,)))
    return tasks
