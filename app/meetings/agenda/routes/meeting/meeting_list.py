"""The list of meetings, which has those of all bodies and groups together."""

from collections.abc import Container
from datetime import date

from flask import render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.queries import get_hidden_features, list_bodies
from app.association.organisation.queries.tasks import map_next_steps
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.days import date_slug
from app.kernel.core.features import Feature, filter_shown
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import ViewResponse, year_tabs
from app.meetings.agenda import routes, services
from app.meetings.agenda.domain.meeting import states
from app.meetings.agenda.domain.meeting.calendar import CalendarEntry, group_entries
from app.meetings.agenda.policies import READ_MEETINGS
from app.meetings.agenda.queries.meeting.meetings import MeetingRow, list_meeting_rows
from app.meetings.agenda.routes.page_helpers import STATE_MARKS
from app.meetings.calendar.services import describe_deadlines
from app.meetings.minutes.queries.meeting_times import map_time_and_place

_TASK_PACKAGES = ("app.meetings", "app.decisions", "app.funding.casework", "app.funding.preparation")


@routes.pages.get("")
@requires(READ_MEETINGS)
def index() -> ViewResponse:
    """Show the list of meetings."""
    return render_list()


def render_list() -> ViewResponse:
    """List the meetings that the user may read. The finished ones are folded, one year at a time."""
    session, actor, today = db.session(), require_actor(), clock.today()
    hidden = get_hidden_features(session)
    steps = map_next_steps(session, actor, *_TASK_PACKAGES)
    entries = []
    for list_other_entries in filter_shown(services.calendar_entries, hidden):
        entries += list_other_entries(session, actor, date.min)
    # A meeting that has a task for the reader is never folded.
    entries = [entry._replace(is_finished=False) if entry.href in steps else entry for entry in entries]
    rows = [row for row in list_meeting_rows(session) if actor.may(READ_MEETINGS, row)]
    list_url = url_for("meetings.index")
    with_steps = {url.removeprefix(f"{list_url}/") for url in steps}  # quicker than building every meeting's URL
    over = [row for row in rows if row.state in states.FINISHED]
    folded = {row.id: row.held_on.year for row in over if date_slug(row.held_on) not in with_steps}
    years = {*folded.values(), *(entry.day.year for entry in entries if entry.is_finished)}
    year = request.args.get("ar", min(max(years, default=today.year), today.year), type=int)
    entries += _list_entries(session, actor, [row for row in rows if folded.get(row.id, year) == year], folded)
    finished = sorted((entry for entry in entries if entry.is_finished), reverse=True)
    return render_template(
        "meetings/agenda/index.html",
        groups=group_entries(entries, today),
        unscheduled=[link for hook in filter_shown(services.unscheduled, hidden) for link in hook(session, actor)],
        finished=[entry for entry in finished if entry.day.year == year],
        year=year,
        years=year_tabs({*years, year}, year, str(request.endpoint), "ar", _anchor="tidigare"),
        steps=steps,
        uses_plan=Feature.YEAR not in hidden,
        uses_groups=Feature.APPLICATIONS not in hidden,
        has_presidium=Feature.APPLICATIONS in hidden
        and any(body.kind is BodyKind.PRESIDIUM for body in list_bodies(session, today)),
    )


def _list_entries(
    session: Session, actor: Actor, rows: list[MeetingRow], folded: Container[int]
) -> list[CalendarEntry]:
    """Build the entries for meetings of the board and the committees."""
    today = clock.today()
    shown = map_time_and_place(session, rows)
    entries = []
    for row in rows:
        hours, place = shown[row.id]
        is_coming = row.state in states.NOT_OVER and row.hours.last_day >= today
        is_summoned = row.state not in states.UNSENT
        entry = CalendarEntry(
            day=(row.hours.get_resumption_day(today) if is_coming else None) or row.held_on,
            starts_at=hours.starts_at,
            name=row.body_name,
            href=url_for("meetings.workspace", day=row.held_on),
            note=f"{hours.describe_next(today) if is_coming else hours.text}, {place}",
            tag=(STATE_MARKS[row.state], states.describe_state(row.state, row.not_held_cause)),
            is_coming=is_coming,
            is_finished=row.id in folded,
            is_summoned=is_summoned,
            deadlines="" if is_summoned else describe_deadlines(session, actor, row.body_id, row.held_on),
        )
        entries.append(entry)
    return entries
