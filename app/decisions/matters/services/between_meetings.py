"""What a decision between meetings says about the pending matter of its case."""

import hashlib
from collections.abc import Sequence
from typing import NamedTuple

from sqlalchemy.orm import Session

from app.association.register.domain.authority import DelegateRuling
from app.association.register.domain.rulings import MatterRuling, MatterStage, RuledMatter, Verdict
from app.association.register.services.hooks import find_funding_case, list_recusal_hints
from app.decisions.matters.queries.appeals import is_ruling_annulled
from app.decisions.matters.queries.between_meetings import map_ruling_decisions
from app.decisions.matters.services.matter import Matter, find_matter
from app.kernel.core.errors import DomainError
from app.kernel.text.swedish import format_day
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.services.decision.budget_warnings import describe_excesses

_POSTPONED_WORDS = {Outcome.TABLED: "bordlade", Outcome.REFERRED_BACK: "återremitterade"}


class Review(NamedTuple):
    """What is shown of a grant before it binds: its total, the frames that it exceeds and its cautions."""

    total: str = ""
    warnings: Sequence[str] = ()
    exceeds_frame: bool = False

    @property
    def digest(self) -> str:
        return hashlib.sha256(" ".join((self.total, *self.warnings)).encode()).hexdigest()


def review_ruling(matter: RuledMatter | None, ruling: MatterRuling | None) -> Review:
    if matter is None or ruling is None or ruling.verdict is not Verdict.ADOPT:
        return Review()
    excesses = describe_excesses(matter.list_frame_uses(ruling))
    return Review(matter.summarize(ruling), [*excesses, *matter.list_cautions(ruling)], bool(excesses))


def find_undecided_matter(session: Session, case_id: int | None) -> Matter | None:
    matter = find_matter(session, case_id) if case_id else None
    return matter if matter and matter.is_undecided else None


def find_delegate_ruling(matter: Matter | None) -> DelegateRuling | None:
    """Return the ruling in effect if a delegate made it, and so may correct it."""
    if matter is None or matter.stage is not MatterStage.DECIDED:
        return None
    for record_id, row in map_ruling_decisions(matter.session, matter.case_id).items():
        if ruling := matter.find_ruling_in_effect(record_id):
            is_annulled = is_ruling_annulled(matter.session, matter.case_id, record_id)
            return DelegateRuling(row.id, row.label, row.decided_by_id, row.decided_on, ruling, is_annulled)
    return None


def name_settled_matter(session: Session, case_id: int | None) -> str:
    """Name the case's application or grant if it no longer awaits a decision; else ""."""
    if not case_id:
        return ""
    if matter := find_matter(session, case_id):
        return "" if matter.is_undecided or matter.needs_meeting else matter.title
    imported = find_funding_case(session, case_id)
    return f"insatsen {imported.name}" if imported else ""


def list_case_warnings(session: Session, case_id: int, *, only_person_id: int | None = None) -> list[str]:
    """Say what somebody who decides between meetings must know: a postponement by the board, and who may be recused."""
    hints = [
        f"{hint.name} {'är' if hint.is_recorded else 'kan vara'} jävig: {hint.reason}."
        for hint in list_recusal_hints(session, case_id)
        if only_person_id in {None, hint.person_id}
    ]
    return [*_describe_postponement(session, case_id), *hints]


def _describe_postponement(session: Session, case_id: int) -> list[str]:
    """Describe the last § on the case, signed or not, if it postponed the matter."""
    treatments = [*minutes.list_signed_treatments(session, case_id), *minutes.list_open_treatments(session, case_id)]
    treated = [(row.meeting, row.paragraph) for row in treatments if row.paragraph]
    if not treated:
        return []
    meeting, paragraph = max(reversed(treated), key=lambda pair: pair[0].held_on)
    if paragraph.outcome not in _POSTPONED_WORDS:
        return []
    until = f", till den {format_day(paragraph.tabled_until)}" if paragraph.tabled_until else ""
    return [
        f"{meeting.body.name} {_POSTPONED_WORDS[paragraph.outcome]} ärendet den {format_day(meeting.held_on)}{until}."
    ]


def get_matter(session: Session, case_id: int | None) -> Matter:
    """Return the matter that a ruling is about."""
    matter = find_matter(session, case_id)
    if matter is None:
        raise DomainError("authority.not_pending")
    return matter


def word_decision(
    session: Session,
    case_id: int | None,
    clauses: Sequence[str],
    ruling: MatterRuling | None,
    *,
    leaves_matter: bool,
    may_correct: bool = False,
) -> Sequence[str]:
    """Return the att-satser: those of the ruling alone, or else the typed ones.

    Typed ones could be read as deciding a matter or changing a grant, so somebody must say that they do not.
    """
    if ruling is not None:
        if clauses:
            raise DomainError("matter.own_clauses", field="clauses")
        return ruling.clauses
    if leaves_matter:
        return clauses
    if matter := find_undecided_matter(session, case_id):
        raise DomainError("matter.unanswered", field="ruling_verdict", matter=matter.title)
    if may_correct and (earlier := find_delegate_ruling(find_matter(session, case_id))) and not earlier.is_annulled:
        raise DomainError("matter.unanswered_slip", field="ruling_verdict", label=earlier.label)
    if title := name_settled_matter(session, case_id):
        raise DomainError("matter.unanswered_settled", field="ruling_unchanged", matter=title)
    return clauses
