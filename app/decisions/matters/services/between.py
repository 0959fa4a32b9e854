"""What a decision between meetings says about the pending matter of its case."""

import hashlib
from collections.abc import Sequence
from typing import NamedTuple

from sqlalchemy.orm import Session

from app.association.register.domain.rulings import MatterRuling, RuledMatter, Verdict
from app.decisions.matters.services.matter import Matter, find_matter
from app.kernel.core.errors import DomainError
from app.meetings.minutes.services.frame_warnings import describe_excesses


class Review(NamedTuple):
    """What is shown of a grant before it binds: its total, and the frames that it exceeds."""

    total: str = ""
    warnings: Sequence[str] = ()

    @property
    def digest(self) -> str:
        return hashlib.sha256(" ".join((self.total, *self.warnings)).encode()).hexdigest()


def review_ruling(matter: RuledMatter | None, ruling: MatterRuling | None) -> Review:
    if matter is None or ruling is None or ruling.verdict is not Verdict.ADOPT:
        return Review()
    return Review(matter.summarize(ruling), describe_excesses(matter.list_frame_uses(ruling)))


def find_undecided_matter(session: Session, case_id: int | None) -> Matter | None:
    matter = find_matter(session, case_id) if case_id else None
    return matter if matter and matter.is_undecided else None


def get_matter(session: Session, case_id: int | None) -> Matter:
    """Return the matter that a ruling is about."""
    matter = find_matter(session, case_id)
    if matter is None:
        raise DomainError("authority.not_pending")
    return matter


def word_decision(
    session: Session, case_id: int | None, clauses: Sequence[str], ruling: MatterRuling | None, *, leaves_matter: bool
) -> Sequence[str]:
    """Return the att-satser: those of the ruling alone, or else the typed ones.

    Typed ones could be read as deciding a pending matter, so somebody must say that they do not.
    """
    if ruling is not None:
        if clauses:
            raise DomainError("matter.own_clauses", field="clauses")
        return ruling.clauses
    if not leaves_matter and (matter := find_undecided_matter(session, case_id)):
        raise DomainError("matter.unanswered", field="ruling_verdict", matter=matter.title)
    return clauses
