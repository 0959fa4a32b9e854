"""Minutes of these tests, attested by everybody."""

import pytest
from sqlalchemy.orm import Session

from app.decisions.public_minutes import services as public_minutes
from app.kernel.core.errors import DomainError
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.services.decision import outcomes
from app.meetings.minutes.services.paragraphs import paragraph_edits
from tests.factories import cycle
from tests.factories.people import World
from tests.support.snapshots import snapshot

SECRET = "811228-9874"
SENSITIVE_TEXT = (
    f"Anna Persson, {SECRET}, nås på 070-123 45 67 eller anna.persson@post.example. Hon bor på Strandvägen 4."
)
PLACE = 4  # the index of the § that the tests write in


def draft_with_background(
    session: Session, world: World, background: str, held_on=cycle.HELD, *, doors: bool = False
) -> Meeting:
    """Hold a meeting and write a background in its fifth §."""
    meeting = cycle.create_closed_meeting(session, world, held_on)
    paragraph = cycle.load_minutes_facts(session, meeting).paragraphs[PLACE]
    actor = cycle.office(world)
    if doors:
        outcomes.set_closed_doors(session, actor=actor, meeting=meeting, paragraph_id=paragraph.id, closed=True)
        paragraph = cycle.load_minutes_facts(session, meeting).paragraphs[PLACE]
    paragraph_edits.save_paragraph(
        session,
        actor=actor,
        meeting=meeting,
        paragraph_id=paragraph.id,
        version=paragraph.version,
        heading=paragraph.heading,
        background=background,
        clauses=paragraph.clauses,
        notes=paragraph.notes,
        confirmed=True,
    )
    return meeting


@snapshot
def attest_with_background(
    session: Session, world: World, background: str, held_on=cycle.HELD, *, doors: bool = False
) -> Meeting:
    """Freeze such minutes and let everybody sign them."""
    meeting = draft_with_background(session, world, background, held_on, doors=doors)
    cycle.freeze_and_sign(session, world, meeting)
    return meeting


def catch_error(service, *args, **values):
    with pytest.raises(DomainError) as refused:
        service(*args, **values)
    return refused.value.code, refused.value.field


def decide(session, office, meeting, kind, verdict, **texts):
    review = public_minutes.load_masking_review(session, meeting.id)
    key = next(finding.key for finding in review.left if finding.kind is kind)
    public_minutes.decide_finding(session, actor=office, meeting_id=meeting.id, key=key, verdict=verdict, **texts)
