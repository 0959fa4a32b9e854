"""Turn the preparatory groups' meetings into entries for the calendar and the start page (Översikt)."""

from datetime import date, time

from sqlalchemy.orm import Session

from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.queries import get_hidden_features
from app.funding.applications.models import GroupMeeting
from app.funding.applications.policies import KEEP_GROUPS, READ_GROUPS
from app.funding.preparation import queries
from app.funding.preparation.domain import choose_meeting_tag
from app.funding.preparation.queries import group_meetings as meeting_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.features import Feature
from app.kernel.core.panels import PanelLink
from app.kernel.text.swedish import pluralize
from app.meetings.agenda.domain.meeting.calendar import CalendarEntry


def is_shown(session: Session, meeting: GroupMeeting) -> bool:
    """Turning applications off hides the groups' meetings, but not the presidium's."""
    return meeting.body.kind is BodyKind.PRESIDIUM or Feature.APPLICATIONS not in get_hidden_features(session)


def list_meetings(session: Session, actor: Actor, since: date) -> list[CalendarEntry]:
    """List the meetings that the actor may read from a day on, the earliest first."""
    rows = meeting_queries.list_calendar_rows(session, since) if actor.may(READ_GROUPS) else []
    rows = [row for row in rows if is_shown(session, row.meeting)]
    return sorted(_build_entry(row) for row in rows if actor.may(READ_GROUPS, row.meeting.body_id))


def list_unscheduled(session: Session, actor: Actor) -> list[PanelLink]:
    """List, for the office, the applications that a group has been given without a meeting."""
    rounds = queries.list_open_rounds(session) if actor.may(KEEP_GROUPS) else ()
    return [
        PanelLink(
            f"Välj möte för {row.application.name}", f"/ansokningar/{row.application_id}/beredning/tid", row.group
        )
        for row in rounds
        if row.meeting_id is None
    ]


def _build_entry(row: meeting_queries.CalendarRow) -> CalendarEntry:
    meeting = row.meeting
    has_report = meeting.file_version_id is not None
    is_still_to_be_held_today = meeting.held_on == clock.today() and not (has_report or row.has_notes)
    is_coming = not meeting.is_cancelled and (is_still_to_be_held_today or meeting.held_on > clock.today())
    is_summoned = meeting.calendar_sequence > 0  # it grows with each calendar invitation or cancellation
    mark, label = choose_meeting_tag(
        is_cancelled=meeting.is_cancelled,
        has_report=has_report,
        has_notes=row.has_notes,
        is_coming=is_coming,
        is_summoned=is_summoned,
        matters=row.matters,
    )
    matters = pluralize(row.matters, "ett ärende", "ärenden") if row.matters else ""
    return CalendarEntry(
        day=meeting.held_on,
        starts_at=meeting.starts_at or time.max,  # a meeting without a time sorts last on its day
        name=meeting.name,
        href=f"/ansokningar/grupper/{meeting.id}",
        note=", ".join(filter(None, (meeting.hours, meeting.place, matters))),
        tag=(mark, label),
        is_coming=is_coming,
        is_finished=not is_coming and mark != "missing",  # "missing": its report or its notes are lacking
        is_summoned=is_summoned,
    )
