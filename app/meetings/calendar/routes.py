"""Routes for the year's meeting plan, the yearly duties and calendar feeds."""

from collections.abc import Iterable, Iterator, Sequence
from datetime import date, timedelta
from typing import TYPE_CHECKING, Any

from flask import Blueprint, Response, render_template, request, url_for
from icalendar import Event
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.organisation import queries as organisation
from app.association.organisation.domain.charter import Charter
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.personal_links.queries import is_hash_returned
from app.documents.files.domain import DOCX
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_office
from app.kernel.core.todo import Task
from app.kernel.database import audit_log, db, edit_conflicts
from app.kernel.http.authz import PUBLIC, require_actor, requires
from app.kernel.http.forms import VersionForm
from app.kernel.http.web import GET_POST, ViewResponse, download, flash_and_redirect, redirect_to, year_tabs
from app.kernel.text.swedish import pluralize
from app.meetings.agenda.domain.meeting.calendar import CalendarEntry
from app.meetings.calendar import domain, notifications, queries, services
from app.meetings.calendar.domain import Duty, DutyOccurrence, PlanState, compute_deadlines
from app.meetings.calendar.forms import DayForm, DutyForm
from app.meetings.calendar.models import MeetingPlan, PlannedMeeting
from app.meetings.minutes.queries.draft_rows import list_day_adjournments
from app.meetings.minutes.queries.meeting_times import map_time_and_place

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

pages = Blueprint("planning", __name__)
YEAR = "/sammantraden/plan/<int(fixed_digits=4, min=1, max=9998):year>"
_DAY = f"{YEAR}/<int:day_id>"
_DUTY_STATUS_LABELS = {
    "earlier": ("skipped", "Före er tid i Klubba"),
    "done": ("done", "Gjort"),
    "coming": ("coming", "Kommer"),
    "due": ("warning", "Aktuellt nu"),
    "late": ("late", "Försenat"),
}


def _find_board_plan(session: Session, year: int) -> MeetingPlan | None:
    return queries.find_plan(session, body_id=organisation.get_board(session).id, year=year)


def _compute_plan_version(plan: MeetingPlan) -> int:
    """Return a checksum of the plan's days, start times and places, to detect edits."""
    return edit_conflicts.content_version([(day.held_on, day.starts_at, day.place) for day in plan.days])


def _get_board_plan_or_404(session: Session, year: int) -> MeetingPlan:
    return db.or_404(_find_board_plan(session, year))


@pages.get("/sammantraden/plan")
@requires(domain.SEE_PLAN)
def this_year() -> ViewResponse:
    """Redirect to the current year's meeting plan."""
    return redirect_to("planning.year", year=clock.today().year)


@pages.get("/sammantraden/plan/senaste")
@requires(domain.SEE_PLAN)
def latest() -> ViewResponse:
    """Redirect to the plan that most recently had a day added."""
    return redirect_to("planning.year", year=queries.find_last_planned_year(db.session()) or clock.today().year)


@pages.get(YEAR)
@requires(domain.SEE_PLAN)
def year(year: int) -> ViewResponse:
    """Show a year's proposed meetings, the annual wheel and the yearly duties."""
    session, today = db.session(), clock.today()
    charter = settings_queries.get_charter(session)
    plan = _find_board_plan(session, year)
    board_id = organisation.get_board(session).id
    days = queries.list_year_days(session, plan, body_id=board_id, year=year)
    year_duties = queries.list_duties(session, year)
    own_duties = queries.list_own_duties(session, year)
    planned_days = [day.held_on for day in days if not day.cancelled]
    return render_template(
        "meetings/calendar/year.html",
        year=year,
        years=year_tabs((year - 1, year, year + 1), year, "planning.year"),
        plan=plan,
        word=domain.PLAN_WORDS[plan.state] if plan else "",
        proposed=[_build_entry(session, require_actor(), day) for day in days if day.meeting is None],
        plan_warnings=domain.check_meeting_plan(planned_days, year, today) if plan else [],
        duties=[_build_duty_row(duty, today) for duty in year_duties],
        wheel=domain.build_wheel(year, _iter_wheel_marks(days, charter, [*year_duties, *own_duties]), today),
        own_duties=own_duties,
        earlier=queries.find_previous_meeting_year(session, body_id=board_id, year=year),
        may_plan=require_actor().may(domain.MAKE_PLAN),
        adopted=plan is not None and plan.state is PlanState.ADOPTED,
        plan_version=_compute_plan_version(plan) if plan else 0,
        events=audit_log.list_entries(session, plan) if plan else [],
    )


def list_calendar_entries(session: Session, actor: Actor, since: date) -> list[CalendarEntry]:
    """List the coming days of the plans that are not meetings yet."""
    days = queries.list_proposed_days(session, max(since, clock.today())) if actor.may(domain.SEE_PLAN) else ()
    return [_build_entry(session, actor, day) for day in days]


def _build_entry(session: Session, actor: Actor, day: PlannedMeeting) -> CalendarEntry:
    board = organisation.get_board(session)
    return CalendarEntry(
        day=day.held_on,
        starts_at=day.starts_at,
        name=board.name,
        href=url_for("planning.edit_day", year=day.held_on.year, day_id=day.id) if actor.may(domain.MAKE_PLAN) else "",
        note=f"{day.hours.text}, {day.place}",
        tag=("draft", "I planen"),
        is_coming=True,
        is_finished=False,
        deadlines=services.describe_deadlines(session, actor, board.id, day.held_on),
    )


def _build_duty_row(duty: Duty, today: date) -> dict[str, Any]:
    mark, word = _DUTY_STATUS_LABELS[domain.compute_duty_status(duty, today)]
    return {"duty": duty, "mark": mark, "word": word}


def _iter_wheel_marks(
    days: list[PlannedMeeting], charter: Charter, year_duties: Iterable[Duty | DutyOccurrence]
) -> Iterator[tuple[str, date, str]]:
    for day in days:
        if day.cancelled:
            continue
        for deadline in compute_deadlines(day.held_on, charter):
            kind = "meeting" if deadline.kind == "meeting" else "deadline"
            yield kind, deadline.day, deadline.word
    for duty in year_duties:
        yield "duty", duty.due_on, duty.heading


@pages.get(f"{YEAR}.docx")
@requires(domain.SEE_PLAN)
def word(year: int) -> ViewResponse:
    """Download the year's meeting plan as a Word document."""
    session = db.session()
    rendered = services.render_plan(session, plan=_get_board_plan_or_404(session, year))
    filename = f"Sammanträdesplan {year}.docx"
    return download(rendered.content, filename=filename, media_type=DOCX)


@pages.post(f"{YEAR}/forslag")
@requires(domain.MAKE_PLAN)
def propose(year: int) -> ViewResponse:
    """Create a proposed meeting plan for the year, based on the previous year."""
    with db.transaction() as session:
        board = organisation.get_board(session)
        services.propose_plan(session, actor=require_actor(), body_id=board.id, year=year)
    message = "Förslaget är skapat. Gå igenom datumen och ändra det som inte passar."
    return flash_and_redirect(message, "planning.year", year=year)


@pages.post(f"{YEAR}/faststall")
@requires(domain.MAKE_PLAN)
def adopt(year: int) -> ViewResponse:
    """Adopt the year's plan, which creates a meeting for each of its days."""
    plan = _get_board_plan_or_404(db.session(), year)
    if VersionForm(version=_compute_plan_version(plan)).is_stale():
        return redirect_to("planning.year", year=year)
    with db.transaction() as session:
        created_count = services.adopt_plan(session, actor=require_actor(), plan=plan)
    count_text = pluralize(created_count, "1 sammanträde är planerat.", "sammanträden är planerade.")
    return flash_and_redirect(f"Planen är fastställd. {count_text}", "planning.year", year=year)


@pages.route(f"{YEAR}/nytt", methods=GET_POST)
@requires(domain.MAKE_PLAN)
def add_day(year: int) -> ViewResponse:
    """Add a day to the plan; in an adopted plan it becomes a meeting at once."""
    plan, form = _get_board_plan_or_404(db.session(), year), DayForm()
    if plan.days and not form.is_submitted():
        last = plan.days[-1]
        form.starts_at.data, form.ends_at.data, form.place.data = last.starts_at, last.ends_at, last.place
    if form.validate_on_submit() and form.run_service(
        services.add_day, actor=require_actor(), plan=plan, facts=form.to_dataclass(services.DayFacts)
    ):
        return flash_and_redirect("Sammanträdet är med i planen.", "planning.year", year=year)
    heading = "Lägg till ett sammanträde"
    return form.render("meetings/calendar/day.html", year=year, page_heading=heading, row=None)


@pages.route(_DAY, methods=GET_POST)
@requires(domain.MAKE_PLAN)
def edit_day(year: int, day_id: int) -> ViewResponse:
    """Change one meeting of the plan."""
    plan = _get_board_plan_or_404(db.session(), year)
    row = queries.get_planned_day(plan, day_id)
    form = DayForm(obj=row)
    if not form.is_submitted():
        form.ends_on.data = row.hours.other_day
    if form.validate_on_submit() and form.run_service(
        services.edit_day, actor=require_actor(), plan=plan, day_id=day_id, facts=form.to_dataclass(services.DayFacts)
    ):
        return flash_and_redirect("Sammanträdet är ändrat i planen.", "planning.year", year=year)
    heading = f"Ändra sammanträdet {row.held_on.isoformat()}"
    return form.render("meetings/calendar/day.html", year=year, page_heading=heading, row=row)


@pages.post(f"{_DAY}/ta-bort")
@requires(domain.MAKE_PLAN)
def remove_day(year: int, day_id: int) -> ViewResponse:
    """Take one meeting out of the plan."""
    with db.transaction() as session:
        plan = _get_board_plan_or_404(session, year)
        services.remove_day(session, actor=require_actor(), plan=plan, day_id=day_id)
    return flash_and_redirect("Sammanträdet är borttaget ur planen.", "planning.year", year=year)


_DUTY = f"{YEAR}/uppgift/<kind>"


def _get_duty_or_404(year: int, kind: str) -> Duty:
    year_duties = queries.list_duties(db.session(), year)
    return db.or_404(next((year_duty for year_duty in year_duties if year_duty.kind == kind), None))


@pages.route(_DUTY, methods=GET_POST)
@requires(domain.MAKE_PLAN)
def duty(year: int, kind: str) -> ViewResponse:
    """Record when a yearly duty was done, and where that is documented."""
    year_duty = _get_duty_or_404(year, kind)
    form = DutyForm(obj=year_duty)
    if form.run_on_submit(services.mark_duty, year=year, kind=year_duty.kind):
        return flash_and_redirect("Det är registrerat.", "planning.year", year=year)
    return form.render("meetings/calendar/duty.html", year=year, duty=year_duty)


@pages.post(f"{_DUTY}/galler-inte")
@requires(domain.MAKE_PLAN)
def not_ours(year: int, kind: str) -> ViewResponse:
    """Record that a yearly duty does not apply to the association that year."""
    duty_kwargs: dict[str, Any] = {"actor": require_actor(), "year": year, "kind": _get_duty_or_404(year, kind).kind}
    with db.transaction() as session:
        services.mark_duty(session, **duty_kwargs, done_on=clock.today(), reference=domain.NOT_OURS)
    return flash_and_redirect("Det är registrerat.", "planning.year", year=year)


@pages.post(f"{_DUTY}/angra")
@requires(domain.MAKE_PLAN)
def undo_duty(year: int, kind: str) -> ViewResponse:
    """Undo marking a yearly duty as done."""
    year_duty = _get_duty_or_404(year, kind)
    with db.transaction() as session:
        services.unmark_duty(session, actor=require_actor(), year=year, kind=year_duty.kind)
    return flash_and_redirect("Registreringen är ångrad.", "planning.year", year=year)


def list_duty_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List the office's tasks for yearly duties that are due or late (F18, F20)."""
    if not is_office(actor, None):
        return []
    years = [today.year]
    if date.min < queries.get_start_date(session) < date(today.year, 1, 1):
        years.insert(0, today.year - 1)
    return [
        Task(
            year_duty.heading,
            url_for("planning.duty", year=year_duty.due_on.year, kind=year_duty.kind),
            year_duty.due_on,
        )
        for year_duty in domain.list_outstanding_duties(queries.list_duties(session, *years), today)
    ]


def list_plan_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List a task for the office to adopt the plan when one of its days is near."""
    day = queries.find_next_unadopted_day(session, today) if is_office(actor, None) else None
    if day is None or day - today > _ADOPTION_REMINDER_PERIOD:
        return []
    text = f"Fastställ sammanträdesplanen för {day.year}, så att dagarna blir sammanträden"
    return [Task(text, url_for("planning.year", year=day.year), max(day - _ADOPTION_LEAD_TIME, today))]


_ADOPTION_REMINDER_PERIOD, _ADOPTION_LEAD_TIME = timedelta(days=60), timedelta(days=21)
_FEED_HISTORY = timedelta(days=92)
_NO_USER = 0


@pages.route("/kalender", methods=GET_POST)
@requires(domain.OWN_CALENDAR)
def calendar() -> ViewResponse:
    """Show how to subscribe to the calendar; POST creates a secret URL, shown only once."""
    token = ""
    if request.method == "POST":
        with db.transaction() as session:
            token = services.create_feed_token(session, actor=require_actor())
    feed = queries.find_feed(db.session(), require_actor().person_id)
    return render_template(
        "meetings/calendar/calendar.html",
        address=url_for("planning.own_feed", token=token, _external=True) if token else "",
        public_address=url_for("planning.public_feed", _external=True),
        feed=feed,
        is_returned=feed is not None and is_hash_returned(db.session(), feed.token_hash),
    )


@pages.post("/kalender/sluta")
@requires(domain.OWN_CALENDAR)
def stop_calendar() -> ViewResponse:
    """Revoke the user's personal calendar URL."""
    with db.transaction() as session:
        services.remove_feed(session, actor=require_actor())
    return flash_and_redirect("Kalenderadressen fungerar inte längre.", "planning.calendar")


@pages.get("/kalender/sammantraden.ics")
@requires(PUBLIC)
def public_feed() -> Response:
    """Serve the public iCalendar feed of the board's summoned meetings (rule O5)."""
    meetings = queries.list_public_meetings(db.session(), clock.today() - _FEED_HISTORY)
    return _make_calendar_response(meetings, None, private=False)


@pages.get("/kalender/egen/<token>.ics")
@requires(PUBLIC)
def own_feed(token: str) -> Response:
    """Serve a personal iCalendar feed of the meetings that its owner may see today."""
    session = db.session()
    person = accounts.get_person_entity(session, queries.get_feed_owner_id(session, token))
    owner = seat_queries.load_seats(session, Actor(_NO_USER, person.id, person.name), clock.today())
    since = clock.today() - _FEED_HISTORY
    meetings = queries.list_feed_meetings(session, owner, since)
    charter = settings_queries.get_charter(session) if is_office(owner, None) else None
    others = [event for events in services.feed_events(session, owner, since) for event in events]
    return _make_calendar_response(meetings, charter, private=True, others=others)


def _make_calendar_response(
    meetings: Sequence[Meeting], charter: Charter | None, *, private: bool, others: Iterable[Event] = ()
) -> Response:
    name = organisation.get_association(db.session()).name
    adjournments = list_day_adjournments(db.session(), [meeting.id for meeting in meetings if meeting.ends_on])
    content = notifications.build_feed(
        meetings,
        shown=map_time_and_place(db.session(), meetings),
        adjournments=adjournments,
        name=name,
        charter=charter,
        private=private,
        others=others,
    )
    response = Response(content, content_type="text/calendar; charset=utf-8")
    response.headers["X-Robots-Tag"] = "noindex"
    return response
