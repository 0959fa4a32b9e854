"""A test driver for acting on the §§ of a meeting with draft minutes."""

from app.meetings.agenda.models import Meeting
from app.meetings.minutes.domain.terms import ChangeKind
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services.attendance import presence_changes
from tests.factories import cycle


class HeldMeeting:
    """A meeting with draft minutes, and helpers that act on it as the office."""

    def __init__(self, session, world, meeting: Meeting) -> None:
        self.session, self.world, self.meeting = session, world, meeting
        self.actor = cycle.office(world)

    @property
    def facts(self):
        return cycle.load_minutes_facts(self.session, self.meeting)

    def about(self, heading: str):
        return next(p for p in self.facts.paragraphs if p.heading.startswith(heading))

    def row(self, heading: str = "Förlängning") -> Paragraph:
        paragraph = self.session.get(Paragraph, self.about(heading).id)
        assert paragraph is not None
        return paragraph

    def do(self, act, heading: str = "Förlängning", **values):
        return act(self.session, actor=self.actor, meeting=self.meeting, paragraph_id=self.about(heading).id, **values)

    def without_quorum(self) -> None:
        for attendee in self.facts.attendees:
            if attendee.seated and not attendee.chairs:
                presence_changes.add_change(
                    self.session,
                    actor=self.actor,
                    meeting=self.meeting,
                    attendance_id=attendee.id,
                    kind=ChangeKind.ABSENT,
                    from_paragraph_id=self.facts.at(1).id,
                    to_paragraph_id=None,
                )

    def attested(self) -> None:
        cycle.freeze_and_sign(self.session, self.world, self.meeting)
