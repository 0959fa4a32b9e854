"""The meeting of 2016-11-18, played through the services up to closed."""

from dataclasses import dataclass
from typing import Any

from sqlalchemy.orm import Session

from app.association.accounts.models import User
from app.devtools.demo.people import Cast, load_association
from app.kernel.core.actor import Actor
from app.meetings.agenda.models import Meeting
from app.meetings.minutes import queries
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.terms import ChangeKind
from app.meetings.minutes.queries import draft_rows
from app.meetings.minutes.services.attendance import presence_changes, roll_call
from app.meetings.minutes.services.attendance.roll_call import RosterMark
from app.meetings.minutes.services.lifecycle.open_and_close import open_meeting
from tests.factories import seed_minutes, seed_minutes_play
from tests.support.snapshots import snapshot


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
        user = self.cast.people[key].user
        assert user is not None
        return user

    def attendee(self, key: str) -> int:
        """Return the id on the roster of one of the seed's people."""
        person_id, attendances = (self.cast.people[key].id, draft_rows.list_attendances(self.session, self.meeting.id))
        return next(attendance.id for attendance in attendances if attendance.person_id == person_id)

    def paragraph(self, number: int) -> int:
        """Return the id of a § by its (preliminary) number."""
        rows = queries.list_paragraphs(self.session, self.meeting.id)
        return rows[number - seed_minutes.CONTINUE_FROM - 1].id


@snapshot
def seed_minutes_opened(session: Session) -> SeedMeeting:
    """Play the meeting up to its opening: roster and §§ as they come from seats and agenda."""
    seed = seed_minutes_summoned(session)
    open_meeting(session, actor=seed.actor, meeting=seed.meeting)
    session.commit()
    return seed


@snapshot
def seed_minutes_summoned(session: Session) -> SeedMeeting:
    """Play the meeting up to the sent summons."""
    cast = load_association(session)
    meeting = seed_minutes_play.plan_meeting(cast)
    seed_minutes_play.mark_summoned(cast, meeting)
    seed_minutes_play.add_late_items(cast, meeting)
    session.commit()
    return SeedMeeting(session, meeting, cast)


@snapshot
def seed_minutes_closed(session: Session) -> SeedMeeting:
    """Play the whole meeting, written and closed."""
    seed = seed_minutes_summoned(session)
    seed_minutes_play.hold_meeting(seed.cast, seed.meeting)
    session.commit()
    return seed


def mark_present(seed: SeedMeeting, key: str, **values: Any) -> None:
    """Mark one person of the roster."""
    marks = [RosterMark(seed.attendee(key), **values)]
    roll_call.set_attendance(seed.session, actor=seed.actor, meeting=seed.meeting, marks=marks)


def add_change(seed: SeedMeeting, key: str, kind: ChangeKind, first_number: int, **values: Any) -> None:
    """Add an attendance change that starts at a paragraph number."""
    if "last" in values:
        values["to_paragraph_id"] = seed.paragraph(values.pop("last"))
    presence_changes.add_change(
        seed.session,
        actor=seed.actor,
        meeting=seed.meeting,
        attendance_id=seed.attendee(key),
        kind=kind,
        from_paragraph_id=seed.paragraph(first_number),
        **values,
    )
