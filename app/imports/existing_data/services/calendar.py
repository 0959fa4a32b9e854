"""Import meetings into the annual plan; they get no case number until it is adopted."""

from collections.abc import Iterator

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.imports.existing_data.domain import calendar
from app.imports.existing_data.domain.rows import ImportRow
from app.imports.existing_data.services.kind import CreatedIds, Kind, SaveContext
from app.meetings.calendar import queries as plans
from app.meetings.calendar import services as calendar_services
from app.meetings.legacy_minutes import queries as legacy_minutes


def _describe_duplicate(saving: SaveContext, row: ImportRow) -> str:
    """Describe the imported minutes or overlapping planned meeting that day, else ""."""
    session, year = saving.session, row["held_on"].year
    board_id = organisation.get_board(session).id
    for imported_minutes in legacy_minutes.list_minutes(session):
        if (imported_minutes.body_id, imported_minutes.held_on) == (board_id, row["held_on"]):
            return f"Sammanträdet {row['held_on']} har hållits, och protokollet är importerat."
    plan = plans.find_plan(session, body_id=board_id, year=year)
    for day in plans.list_year_days(session, plan, body_id=board_id, year=year):
        hours = day.hours
        if hours.held_on == row["held_on"] and (
            hours.starts_at == row["starts_at"]
            or max(hours.starts_at, row["starts_at"]) < min(hours.ends_at, row["ends_at"])
        ):
            return f"Sammanträdet {hours.held_on} finns redan i sammanträdesplanen."
    return ""


def _save_planned_meeting(saving: SaveContext, row: ImportRow) -> None:
    board_id = organisation.get_board(saving.session).id
    facts = calendar_services.DayFacts(**row.values)
    calendar_services.import_day(saving.session, actor=saving.actor, body_id=board_id, facts=facts)


def _list_undo_blockers(session: Session, created_ids: CreatedIds) -> Iterator[str]:
    for day in plans.list_dates_with_meetings(session, created_ids.get("planned_meeting", ())):
        yield f"Dagen {day} har blivit ett sammanträde. Ställ in det om det inte ska hållas."


KIND = Kind(
    name="calendar",
    label="Årets sammanträden",
    hint="En kalender från Outlook, eller en lista med dag, tid och plats.",
    groups=calendar.GROUPS,
    read=calendar.read_calendar,
    as_json=calendar.as_json,
    describe_duplicate=_describe_duplicate,
    save=_save_planned_meeting,
    list_undo_obstacles=_list_undo_blockers,
    shown_at="planning.latest",
)
