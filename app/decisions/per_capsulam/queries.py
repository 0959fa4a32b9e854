"""Queries about decisions per capsulam, with a deterministic order."""

from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any

from sqlalchemy import Select, and_, exists, func, or_, select
from sqlalchemy.orm import Session, aliased, joinedload, selectinload

from app.association.accounts import queries as accounts
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.queries.seats import SeatRow
from app.decisions.per_capsulam import domain
from app.decisions.per_capsulam.domain import Answer, AskingFacts, PcState
from app.decisions.per_capsulam.models import PerCapsulamAnswer, PerCapsulamDecision, PerCapsulamPaper, PerCapsulamVoter
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.database import db
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.meetings.agenda.models import WaitingMatter


def get_question(session: Session, decision_id: int, *, locked: bool = False) -> PerCapsulamDecision:
    """Return one question with papers, voters and answers; raises NotFound.

    It is ``locked`` to be changed: two answers at once are counted one after the other.
    """
    if locked:
        has_id = PerCapsulamDecision.id == decision_id
        session.execute(select(PerCapsulamDecision.id).where(has_id).with_for_update())
    options = (
        joinedload(PerCapsulamDecision.case),
        joinedload(PerCapsulamDecision.body),
        joinedload(PerCapsulamDecision.file_version),
        selectinload(PerCapsulamDecision.papers).joinedload(PerCapsulamPaper.file_version),
        selectinload(PerCapsulamDecision.voters),
        selectinload(PerCapsulamDecision.answers).joinedload(PerCapsulamAnswer.voter),
    )
    return db.or_404(session.get(PerCapsulamDecision, decision_id, options=options, populate_existing=locked))


def list_questions(session: Session, *, drafts: bool) -> Sequence[PerCapsulamDecision]:
    """Return every question, the latest first; those that are not sent only when asked for."""
    statement = select(PerCapsulamDecision).options(
        joinedload(PerCapsulamDecision.case),
        selectinload(PerCapsulamDecision.voters),
        selectinload(PerCapsulamDecision.answers),
    )
    if not drafts:
        statement = statement.where(PerCapsulamDecision.sent_at.is_not(None))
    return session.scalars(statement.order_by(PerCapsulamDecision.id.desc())).all()


def list_days(session: Session) -> Sequence[date]:
    """Return the day of each question that has been sent: that of the decision, or else the last day to answer."""
    day = func.coalesce(PerCapsulamDecision.decided_on, PerCapsulamDecision.deadline)
    return session.scalars(select(day).where(PerCapsulamDecision.sent_at.is_not(None))).all()


def list_open_question_ids(session: Session) -> Sequence[int]:
    """Return the ids of the questions that wait for answers, the first due first."""
    return session.scalars(
        select(PerCapsulamDecision.id)
        .where(PerCapsulamDecision.state == PcState.ASKED)
        .order_by(PerCapsulamDecision.deadline, PerCapsulamDecision.id)
    ).all()


def list_unanswered_by(session: Session, person_id: int) -> Sequence[PerCapsulamDecision]:
    """Return the questions that this person was asked and has not answered, the first due first.

    Whether the place is still the person's is for ``ANSWER_PER_CAPSULAM`` to say.
    """
    answered = select(PerCapsulamAnswer.voter_id)
    return session.scalars(
        select(PerCapsulamDecision)
        .join(PerCapsulamVoter, PerCapsulamVoter.decision_id == PerCapsulamDecision.id)
        .where(
            PerCapsulamDecision.state == PcState.ASKED,
            PerCapsulamVoter.person_id == person_id,
            PerCapsulamVoter.id.not_in(answered),
        )
        .order_by(PerCapsulamDecision.deadline, PerCapsulamDecision.id)
        .options(selectinload(PerCapsulamDecision.voters))
    ).all()


def list_unfinished(session: Session) -> Sequence[PerCapsulamDecision]:
    """List the questions that await answers or notification at a meeting, oldest first."""
    return execute(session, _select_unfinished()).scalars().all()


@prepared
def _select_unfinished() -> Statement:
    state = PerCapsulamDecision.state
    unreported = and_(state == PcState.DECIDED, PerCapsulamDecision.notified_in.is_(None))
    return (
        select(PerCapsulamDecision)
        .where(or_(state == PcState.ASKED, unreported))
        .order_by(PerCapsulamDecision.id)
        .options(selectinload(PerCapsulamDecision.voters))
    )


def list_for_case(session: Session, case_id: int) -> Sequence[PerCapsulamDecision]:
    """Return the sent questions in a case, the latest first."""
    return session.scalars(
        select(PerCapsulamDecision)
        .where(PerCapsulamDecision.case_id == case_id, PerCapsulamDecision.sent_at.is_not(None))
        .order_by(PerCapsulamDecision.id.desc())
    ).all()


def get_paper(question: PerCapsulamDecision, paper_id: int) -> PerCapsulamPaper:
    """Return one paper of a question; raises NotFound."""
    return db.or_404(next((paper for paper in question.papers if paper.id == paper_id), None))


def find_by_file_version(session: Session, file_version_id: int) -> PerCapsulamDecision | None:
    """Return the decision whose document a file version is."""
    return session.scalar(select(PerCapsulamDecision).where(PerCapsulamDecision.file_version_id == file_version_id))


def list_regulars(session: Session, body_id: int) -> list[SeatRow]:
    """Return the regulars of a body today, the chair first."""
    seats = seat_queries.list_seats_on(session, body_id=body_id, day=clock.today())
    return [seat for seat in seats if seat.role in domain.REGULARS]


def find_tie_breaker(seats: Iterable[SeatRow]) -> int | None:
    """Return the person id of the chair, or else of the vice chair who is first in order (rule F14)."""
    by_role = {seat.role: seat.person_id for seat in reversed(list(seats))}
    return by_role.get(Role.CHAIR, by_role.get(Role.VICE_CHAIR))


@dataclass(frozen=True, slots=True)
class Places:
    """Who answers for the places of a question as the board sits today (rule PC)."""

    seated: tuple[PerCapsulamVoter, ...]
    vacant: tuple[PerCapsulamVoter, ...]  # whose seat has ended and nobody has taken
    # Regulars not yet asked, each with the voter replaced
    new: tuple[tuple[SeatRow, PerCapsulamVoter | None], ...]
    substitutes: tuple[SeatRow, ...]  # who can be called in, in the order of call

    @property
    def complete(self) -> bool:
        """Say whether every regular of today has been asked, and every place has somebody."""
        return not self.vacant and not self.new


def load_places(session: Session, question: PerCapsulamDecision) -> Places:
    """Work out who holds each of a question's places as the board sits today."""
    sitting = seat_queries.list_seats_on(session, body_id=question.body_id, day=clock.today())
    roles = {seat.person_id: seat.role for seat in sitting}
    seated: list[PerCapsulamVoter] = []
    departed: list[PerCapsulamVoter] = []
    for voter in question.holders:
        voter_roles = [roles[voter.person_id]] if voter.person_id in roles else []
        (seated if domain.answers_for_place(voter_roles, called_in=voter.serves) else departed).append(voter)
    seated_ids = {voter.person_id for voter in seated}
    others = [seat for seat in sitting if seat.person_id not in seated_ids]
    successions = _pair_successors([seat for seat in others if seat.role in domain.REGULARS], seated, departed)
    replaced_ids = {voter.id for _, voter in successions if voter is not None}
    return Places(
        seated=tuple(voter for voter in seated if voter.id not in replaced_ids),
        vacant=tuple(voter for voter in departed if voter.id not in replaced_ids),
        new=tuple(successions),
        substitutes=tuple(seat for seat in others if seat.role is Role.SUBSTITUTE),
    )


def _pair_successors(
    seats: Sequence[SeatRow], seated: Iterable[PerCapsulamVoter], departed: Iterable[PerCapsulamVoter]
) -> list[tuple[SeatRow, PerCapsulamVoter | None]]:
    """Pair new regulars with the places they take: their own member's first, a substitute's too."""
    free = [*departed, *(voter for voter in seated if voter.serves)]
    predecessors: dict[int, PerCapsulamVoter | None] = {}
    for same_member_only in (True, False):
        for seat in seats:
            if predecessors.get(seat.id) is None:
                candidates = (place for place in free if _is_same_member(place, seat) or not same_member_only)
                predecessors[seat.id] = next(candidates, None)
                free = [place for place in free if place is not predecessors[seat.id]]
    return [(seat, predecessors[seat.id]) for seat in seats]


def _is_same_member(voter: PerCapsulamVoter, seat: SeatRow) -> bool:
    regular = voter.successor_of if voter.serves else voter
    return regular is not None and regular.member == seat.member_organisation


def find_missing_prerequisite(session: Session, seat: SeatRow) -> str:
    """Name in Swedish what a person lacks to be asked (login or e-mail), or return ""."""
    person = accounts.get_person(session, seat.person_id)
    if person.login is not accounts.LoginState.ACTIVE:
        return "konto"
    return "" if person.email else "e-postadress"


def load_asking_facts(session: Session, question: PerCapsulamDecision, *, nobody_recused: bool) -> AskingFacts:
    """Load the facts that are checked before a question is sent."""
    charter = settings_queries.get_charter(session)
    seats = list_regulars(session, question.body_id)
    lacking = ((seat.name, find_missing_prerequisite(session, seat)) for seat in seats)
    return AskingFacts(
        allowed=charter.per_capsulam,
        clauses=tuple(question.clauses),
        deadline=question.deadline,
        today=clock.today(),
        regulars=len(seats),
        seats=settings_queries.count_board_seats(session, clock.today()).seats,
        chaired=find_tie_breaker(seats) is not None,
        unreachable=tuple(f"{name} ({missing})" for name, missing in lacking if missing),
        nobody_recused=nobody_recused,
    )


def list_counted_answers(question: PerCapsulamDecision, *, led_by: int | None = None) -> list[Answer]:
    """List the counted answers as domain objects; ``led_by`` is the tie-breaker's id."""
    return [Answer(answer.form, answer.matter, leads=answer.voter.person_id == led_by) for answer in question.counted]


def name_waiting_matter(session: Session, matter: WaitingMatter) -> str:
    return session.get_one(PerCapsulamDecision, matter.per_capsulam_id).label if matter.per_capsulam_id else ""


def list_sent_with(session: Session, ids: Collection[int], file_ids: Collection[int]) -> Sequence[PerCapsulamDecision]:
    """List the sent questions that have one of the ids, or one of the files as a paper."""
    holders = select(PerCapsulamPaper.decision_id).where(PerCapsulamPaper.file_version_id.in_(file_ids))
    is_meant = PerCapsulamDecision.id.in_(ids) | PerCapsulamDecision.id.in_(holders)
    statement = select(PerCapsulamDecision).where(is_meant, PerCapsulamDecision.sent_at.is_not(None))
    return session.scalars(statement.order_by(PerCapsulamDecision.id)).all()


def select_unanswered_by_person(_after: date) -> Select[*tuple[Any, ...]]:
    successor = aliased(PerCapsulamVoter)
    return (
        select(PerCapsulamVoter.person_id, PerCapsulamDecision.id.label("row_id"), PerCapsulamDecision.heading)
        .join(PerCapsulamDecision, PerCapsulamDecision.id == PerCapsulamVoter.decision_id)
        .where(
            PerCapsulamDecision.state == PcState.ASKED,
            ~exists().where(PerCapsulamAnswer.voter_id == PerCapsulamVoter.id),
            ~exists().where(successor.replaces_id == PerCapsulamVoter.id),
        )
    )
