"""The meeting of 2016-11-18, played through the services up to closed."""

from __future__ import annotations

from dataclasses import dataclass
from typing import Any

from sqlalchemy.orm import Session

from app.association.accounts.models import User
from app.devtools import seed_minutes, seed_minutes_play
from app.devtools.demo.people import Cast, load_association
from app.kernel.core.actor import Actor
from app.meetings.agenda.models import Meeting
from app.meetings.minutes import queries
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.terms import ChangeKind
from app.meetings.minutes.queries import writing
from app.meetings.minutes.services import attendance, changes
from app.meetings.minutes.services.attendance import RosterMark
from app.meetings.minutes.services.session import open_meeting
from tests.support.kept import kept


@dataclass
class SeedMeeting:
    """The meeting with everybody in it."""

    session: Session
    meeting: Meeting
    cast: Cast

    @property
    def actor(self) -> Actor:
        """Return the director, who takes the minutes."""
        return self.cast.director

    @property
    def facts(self) -> MinutesFacts:
        """Return the current minutes."""
        return queries.load_minutes(self.session, self.meeting.id)

    def user(self, key: str) -> User:
        """Return the login of one of the seed's people."""
        found = self.cast.people[key].user
        assert found is not None
        return found

    def attendee(self, key: str) -> int:
        """Return the id on the roster of one of the seed's people."""
        wanted, rows = (
            self.cast.people[key].id,
            writing.list_attendances(self.session, self.meeting.id),
        )
        return next(one.id for one in rows if one.person_id == wanted)

    def paragraph(self, number: int) -> int:
        """Return the id of a § by its (preliminary) number."""
        rows = queries.list_paragraphs(self.session, self.meeting.id)
        return rows[number - seed_minutes.CONTINUE_FROM - 1].id


@kept
def seed_minutes_opened(session: Session) -> SeedMeeting:
    """Play the meeting up to its opening: roster and §§ as they come from seats and agenda."""
    made = seed_minutes_summoned(session)
    open_meeting(session, actor=made.actor, meeting=made.meeting)
    session.commit()
    return made


@kept
def seed_minutes_summoned(session: Session) -> SeedMeeting:
    """Play the meeting up to the sent summons."""
    cast = load_association(session)
    meeting = seed_minutes_play.plan_meeting(cast)
    seed_minutes_play.mark_summoned(cast, meeting)
    seed_minutes_play.add_late_items(cast, meeting)
    session.commit()
    return SeedMeeting(session, meeting, cast)


@kept
def seed_minutes_closed(session: Session) -> SeedMeeting:
    """Play the whole meeting, written and closed."""
    made = seed_minutes_summoned(session)
    seed_minutes_play.hold_meeting(made.cast, made.meeting)
    session.commit()
    return made


def mark_present(made: SeedMeeting, key: str, **values: Any) -> None:
    """Mark one person of the roster."""
    marks = [RosterMark(made.attendee(key), **values)]
    attendance.set_attendance(made.session, actor=made.actor, meeting=made.meeting, marks=marks)


def add_change(made: SeedMeeting, key: str, kind: ChangeKind, first: int, **values: Any) -> None:
    """Add an attendance change that starts at a paragraph number."""
    if "last" in values:
        values["to_paragraph_id"] = made.paragraph(values.pop("last"))
    changes.add_change(
        made.session,
        actor=made.actor,
        meeting=made.meeting,
        attendance_id=made.attendee(key),
        kind=kind,
        from_paragraph_id=made.paragraph(first),
        **values,
    )
