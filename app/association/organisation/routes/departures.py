"""Pages for *Någon slutar*: enter a person's last day, hand over her seats and duties, or undo that."""

from datetime import date

from flask import flash, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.organisation.domain.permissions import MANAGE_ASSOCIATION
from app.association.organisation.forms.departures import HandoverForm, LastDayForm, describe_seat
from app.association.organisation.queries import departures as departure_queries
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.routes import pages
from app.association.organisation.services import departures as departure_services
from app.association.organisation.services import duties
from app.association.organisation.services.numbering import FIRST_YEAR, LAST_YEAR
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.todo import Task
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form, coerce_id
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.kernel.text.swedish import format_day, join_words

_PATH = "/forbundet/personer/<int:person_id>/slutar"


@pages.route(_PATH, methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def last_day(person_id: int) -> ViewResponse:
    """Ask for a person's last day, and list the departures that can be undone."""
    session = db.session()
    person = accounts.get_person(session, person_id)
    form = LastDayForm(last_day=departure_services.find_last_day(session, person_id))
    if form.validate_on_submit():
        return redirect_to("association.hand_over", person_id=person_id, dag=form.last_day.data)
    departures = departure_queries.list_departures(session, person_id)
    return form.render("association/organisation/last_day.html", person=person, departures=departures)


def _parse_day() -> date | None:
    day = request.args.get("dag", type=date.fromisoformat)
    return day if day and FIRST_YEAR <= day.year <= LAST_YEAR else None


@pages.route(f"{_PATH}/lamna-over", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def hand_over(person_id: int) -> ViewResponse:
    """Show the seats and duties that a person has after her last day, and hand them over in one submission."""
    session = db.session()
    person = accounts.get_person(session, person_id)
    day = _parse_day() or departure_services.find_last_day(session, person_id) or clock.today()
    if other_day := departure_services.find_conflicting_day(session, person_id, day):
        flash(f"{person.name} har redan {other_day} som sista dag. Ångra det först, och ange sedan {day}.", "warning")
        return redirect_to("association.last_day", person_id=person_id)
    plan = departure_services.build_plan(session, person_id, day)
    not_offered = {person_id, *departure_queries.list_ids_of_leavers(session)}
    possible_successors = [other for other in accounts.list_people(session) if other.id not in not_offered]
    # If this last day is already recorded, the form is prefilled with the saved choices.
    departure = next(
        (row for row in departure_queries.list_departures(session, person_id) if row.last_day == day), None
    )
    handovers = departure.handovers if departure else []
    answered = {row.duty: departure_services.Answer(row.outcome, row.successor_id) for row in handovers}
    closes = None
    if departure:
        closes = "yes" if departure.closes_account else "no"
    # Propose ending every seat, unless choices are already saved or the user came from editing one seat ("uppdrag").
    ends_all = departure is None and "uppdrag" not in request.args
    form = HandoverForm.of(plan, person, possible_successors, answered, closes=closes, ends_all=ends_all)
    if form.validate_on_submit() and form.run_service(
        departure_services.record_departure,
        actor=require_actor(),
        person_id=person_id,
        last_day=day,
        choices=form.to_choices(),
    ):
        seats = seat_queries.list_person_seats(session, person_id)
        if kept := [describe_seat(seat) for seat in seats if (seat.valid_to or date.max) > day]:
            flash(f"{person.name} är fortfarande registrerad som {join_words(dict.fromkeys(kept))}.", "warning")
        message = "Överlämningen är klar."
        if day >= clock.today():
            message = f"Överlämningen är sparad. Den gäller efter den {format_day(day)}."
        return flash_and_redirect(message, "accounts.person", person_id=person_id)
    return form.render(
        "association/organisation/hand_over.html",
        person=person,
        day=day,
        plan=plan,
        describe_seat=describe_seat,
        has_passed=day < clock.today(),
    )


@pages.post(f"{_PATH}/angra")
@requires(MANAGE_ASSOCIATION)
def take_back_departure(person_id: int) -> ViewResponse:
    """Undo a departure that was a mistake."""
    person = accounts.get_person(db.session(), person_id)
    form = Form()
    departure_id = coerce_id(request.form.get("departure"))
    if not form.run_on_submit(departure_services.take_back_departure, person_id=person_id, departure_id=departure_id):
        form.flash_errors()
        return redirect_to("association.last_day", person_id=person_id)
    if person.closed_at:
        flash("Kontot är fortfarande stängt. Skicka en ny inbjudan för att öppna det.", "warning")
    return flash_and_redirect("Överlämningen är ångrad.", "accounts.person", person_id=person_id)


def list_handover_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List a task for each person who has left, or is leaving, and still has duties that nobody has taken over."""
    if not actor.may(MANAGE_ASSOCIATION):
        return []
    return [
        Task(
            text=f"Lämna över efter {row.name}",
            href=url_for("association.hand_over", person_id=row.person_id),
            due=row.last_day or today,
            rule="den som har slutat eller har ett stängt konto påminns inte",
        )
        for row in duties.list_stranded(session, today)
    ]
