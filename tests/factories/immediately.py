"""A § of the board's meeting attested at once, as far as a test wants it."""

from sqlalchemy.orm import Session

from app.association.accounts.models import User
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.meetings.agenda.models import Meeting
from app.meetings.minutes import services
from app.meetings.minutes.domain.facts import ParagraphFacts
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.minutes.models import MinutesVersion
from app.meetings.minutes.services.locking import minutes_lock
from tests.factories import cycle
from tests.factories.people import World
from tests.support.snapshots import snapshot

HEADING = "Förlängning av tre insatser"


def get_case_paragraph(session: Session, meeting: Meeting) -> ParagraphFacts:
    """Return the § that decides about the case."""
    paragraphs = cycle.load_minutes_facts(session, meeting).paragraphs
    return next(paragraph for paragraph in paragraphs if paragraph.heading == HEADING)


@snapshot
def create_immediate_paragraph(session: Session, world: World) -> tuple[Meeting, ParagraphFacts]:
    """Hold the meeting and declare its § attested at once."""
    meeting = cycle.create_closed_meeting(session, world)
    minutes_lock.declare_immediate(
        session, actor=cycle.office(world), meeting=meeting, paragraph_id=get_case_paragraph(session, meeting).id
    )
    return meeting, get_case_paragraph(session, meeting)


@snapshot
def create_frozen_paragraph(session: Session, world: World) -> tuple[Meeting, MinutesVersion]:
    """Hold the meeting and freeze its immediately attested § separately."""
    meeting, paragraph = create_immediate_paragraph(session, world)
    version = minutes_lock.freeze_immediate(
        session, actor=cycle.office(world), meeting=meeting, paragraph_id=paragraph.id
    )
    return meeting, version


def sign(session: Session, version: MinutesVersion, user: User) -> None:
    """Let one person sign in the tool."""
    services.sign_version(
        session,
        actor=Actor(user.id, user.person_id, user.person.name),
        version_id=version.id,
        person_id=user.person_id,
        sha256=version.sha256,
        proof=services.Proof(AttestationMethod.IN_TOOL, clock.today(), "password"),
    )


@snapshot
def create_attested_paragraph(session: Session, world: World) -> tuple[Meeting, MinutesVersion]:
    """Hold the meeting and have everybody sign its immediately attested §."""
    meeting, version = create_frozen_paragraph(session, world)
    for user in cycle.signers(world):
        sign(session, version, user)
    return meeting, version
