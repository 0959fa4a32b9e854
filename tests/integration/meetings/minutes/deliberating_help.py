"""Shared helpers for tests of motions, ballots and dissents."""

from __future__ import annotations

from datetime import time
from typing import Any

from app.association.organisation import services as organisation
from app.association.organisation.domain import Charter
from app.kernel.database import editing
from app.meetings.minutes.domain.facts import (
    ActKind,
    BallotFacts,
    Deliberation,
    DissentFacts,
    MotionFacts,
    Option,
)
from app.meetings.minutes.domain.options import PROPOSAL, REJECTION
from app.meetings.minutes.domain.terms import BallotKind, Choice, Majority, MotionKind, OptionKind
from app.meetings.minutes.services import deliberating
from tests.factories.minutes import SeedMeeting

YES, NO, ABSTAINS = Choice
AT = 62
SIDES = {"yes": PROPOSAL, "no": REJECTION}


def call(made: SeedMeeting, service: Any, number: int = AT, **values: Any) -> Any:
    """Call a service for a § number."""
    return service(
        made.session,
        actor=made.actor,
        meeting=made.meeting,
        paragraph_id=made.paragraph(number),
        **values,
    )


def happened(made: SeedMeeting, number: int = AT) -> Deliberation:
    """Return the motions, ballots and dissents recorded at a §."""
    found = made.facts.paragraph(made.paragraph(number))
    assert found is not None
    return found.deliberation


def motion(made: SeedMeeting, *movers: str, **values: Any) -> Any:
    version = values.pop("version", 0)
    fact = MotionFacts(
        values.pop("id", 0),
        values.pop("kind", MotionKind.REJECTION),
        tuple(made.attendee(key) for key in movers),
        **values,
    )
    return call(made, deliberating.save_motion, motion=fact, version=version)


def option_of(row: Any) -> Option:
    """Return a saved motion as one side of a question."""
    return Option(OptionKind.MOTION, row.id)


def ballot(made: SeedMeeting, choices: dict[str, Choice], **values: Any) -> Any:
    """Save a ballot whose votes are keyed by the seed's person keys."""
    version = values.pop("version", 0)
    votes = tuple((made.attendee(key), choice) for key, choice in choices.items())
    fact = BallotFacts(values.pop("id", 0), votes=votes, **{**SIDES, **values})
    return call(made, deliberating.save_ballot, ballot=fact, version=version)


def dissent(made: SeedMeeting, key: str, at: time = time(10), **values: Any) -> Any:
    version = values.pop("version", 0)
    fact = DissentFacts(values.pop("id", 0), made.attendee(key), at, **values)
    return call(made, deliberating.save_dissent, dissent=fact, version=version)


def allow_qualified(made: SeedMeeting) -> None:
    """Let the charter name a decision that needs a qualified majority (rule F15)."""
    charter = Charter(qualified_majorities="Ändring av arbetsordningen: två tredjedelar")
    organisation.change_settings(made.session, actor=made.actor, charter=charter)


def seen(made: SeedMeeting, part: ActKind, at: int = 0) -> int:
    """Return the version of a stored motion, ballot or dissent, as a form would send it."""
    return editing.content_version(getattr(happened(made), part)[at])


def ballot_values(made: SeedMeeting, **values: Any) -> dict[str, Any]:
    """Return column values for inserting a ballot without the service."""
    return {
        "paragraph_id": made.paragraph(AT),
        "position": 1,
        "kind": BallotKind.QUESTION,
        "secret": False,
        "yes_means": "bifall",
        "no_means": "avslag",
        "majority": Majority.SIMPLE,
        "lot_fell_on": "",
        **values,
    }
