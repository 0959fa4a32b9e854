"""Shared helpers for tests of motions, ballots and dissents."""

from typing import Any

from app.association.organisation.domain.charter import Charter
from app.association.organisation.services import association as association_services
from app.kernel.database import edit_conflicts
from app.meetings.minutes.domain.facts import ActKind, BallotFacts, Deliberation, DissentFacts, MotionFacts, Option
from app.meetings.minutes.domain.terms import BallotKind, Choice, Majority, MotionKind, OptionKind
from app.meetings.minutes.domain.voting.question_wording import PROPOSAL, REJECTION
from app.meetings.minutes.services.voting import deliberation
from tests.factories.minutes import SeedMeeting

YES, NO, ABSTAINS = Choice
PARAGRAPH_NUMBER = 62
SIDES = {"yes": PROPOSAL, "no": REJECTION}


def call_for_paragraph(seed_meeting: SeedMeeting, service: Any, number: int = PARAGRAPH_NUMBER, **values: Any) -> Any:
    """Call a service for a § number."""
    return service(
        seed_meeting.session,
        actor=seed_meeting.actor,
        meeting=seed_meeting.meeting,
        paragraph_id=seed_meeting.paragraph(number),
        **values,
    )


def get_deliberation(seed_meeting: SeedMeeting, number: int = PARAGRAPH_NUMBER) -> Deliberation:
    """Return the motions, ballots and dissents recorded at a §."""
    paragraph = seed_meeting.facts.paragraph(seed_meeting.paragraph(number))
    assert paragraph is not None
    return paragraph.deliberation


def save_motion(seed_meeting: SeedMeeting, *movers: str, **values: Any) -> Any:
    version = values.pop("version", 0)
    fact = MotionFacts(
        values.pop("id", 0),
        values.pop("kind", MotionKind.REJECTION),
        tuple(seed_meeting.attendee(key) for key in movers),
        **values,
    )
    return call_for_paragraph(seed_meeting, deliberation.save_motion, motion=fact, version=version)


def build_option(row: Any) -> Option:
    """Return a saved motion as one side of a question."""
    return Option(OptionKind.MOTION, row.id)


def save_ballot(seed_meeting: SeedMeeting, choices: dict[str, Choice], **values: Any) -> Any:
    """Save a ballot whose votes are keyed by the seed's person keys."""
    version = values.pop("version", 0)
    votes = tuple((seed_meeting.attendee(key), choice) for key, choice in choices.items())
    fact = BallotFacts(values.pop("id", 0), votes=votes, **{**SIDES, **values})
    return call_for_paragraph(seed_meeting, deliberation.save_ballot, ballot=fact, version=version)


def save_dissent(seed_meeting: SeedMeeting, key: str, **values: Any) -> Any:
    version = values.pop("version", 0)
    fact = DissentFacts(values.pop("id", 0), seed_meeting.attendee(key), **values)
    return call_for_paragraph(seed_meeting, deliberation.save_dissent, dissent=fact, version=version)


def allow_qualified_majority(seed_meeting: SeedMeeting) -> None:
    """Let the charter name a decision that needs a qualified majority (rule F15)."""
    charter = Charter(qualified_majorities="Ändring av arbetsordningen: två tredjedelar")
    association_services.change_settings(seed_meeting.session, actor=seed_meeting.actor, charter=charter)


def get_content_version(seed_meeting: SeedMeeting, part: ActKind, index: int = 0) -> int:
    """Return the version of a stored motion, ballot or dissent, as a form would send it."""
    return edit_conflicts.content_version(getattr(get_deliberation(seed_meeting), part)[index])


def ballot_values(seed_meeting: SeedMeeting, **values: Any) -> dict[str, Any]:
    """Return column values for inserting a ballot without the service."""
    return {
        "paragraph_id": seed_meeting.paragraph(PARAGRAPH_NUMBER),
        "position": 1,
        "kind": BallotKind.QUESTION,
        "secret": False,
        "yes_means": "bifall",
        "no_means": "avslag",
        "majority": Majority.SIMPLE,
        "lot_fell_on": "",
        **values,
    }
