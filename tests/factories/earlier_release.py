"""Minutes as releases 1 and 2 locked them: att-satser as text, and no ruling in the §."""

from collections.abc import Sequence
from datetime import time
from unittest import mock

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.meetings.agenda.models import Meeting
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services.decision.decision_clauses import write_clauses
from app.meetings.minutes.services.lifecycle.open_and_close import close_meeting
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import cycle
from tests.factories.people import World


def attest_as_text(session: Session, world: World, meeting: Meeting, case_id: int, clauses: Sequence[str] = ()) -> None:
    """Close an open meeting and sign it, with other ``clauses`` or those that the § has."""
    cycle.read_every_decision(session, world, meeting)
    close_meeting(session, actor=cycle.office(world), meeting=meeting, closed_at=time(14))
    paragraph = session.scalars(select(Paragraph).filter_by(meeting_id=meeting.id, case_id=case_id)).one()
    paragraph.draft = paragraph.ruling = paragraph.agenda_item.ruling = None
    if clauses:
        write_clauses(paragraph, clauses)
    with mock.patch.object(minutes_lock, "_run_blocking_checks", return_value=[]):  # their lock only warned
        cycle.freeze_and_sign(session, world, meeting)
