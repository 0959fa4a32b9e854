"""A group's meeting as its page shows it: the applications side by side, and the money left (rules PREP, FRAME)."""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation.queries import get_hidden_features
from app.funding.applications.domain import grant_changes
from app.funding.applications.domain.access import Access
from app.funding.applications.domain.form import Content
from app.funding.applications.domain.group_amounts import Share, derive_position, express_position
from app.funding.applications.domain.states import ApplicationState, DecisionKind, OpinionState, Stance
from app.funding.applications.domain.summary_line import describe_in_short
from app.funding.applications.models import Application, Call, GroupMeeting, Preparation
from app.funding.preparation import queries
from app.funding.preparation.domain import (
    InvolvedParties,
    MoneyYear,
    describe_interested_attendees,
    describe_participating_writers,
    extract_involved_parties,
)
from app.funding.preparation.queries import for_board as board_queries
from app.funding.preparation.queries import group_meetings as meeting_queries
from app.funding.preparation.services.opinions.member_opinions import can_see_round_opinions
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.domain.clauses import summarize_ruling
from app.funding.rulings.domain.ruling import Ruling, get_full_amounts
from app.funding.rulings.queries import frame as frame_queries
from app.funding.rulings.queries.positions import get_position
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_office
from app.kernel.core.features import Feature

if TYPE_CHECKING:
    from app.funding.rulings.models import ApplicationDecision


@dataclass(frozen=True, slots=True)
class Column:
    """One application at the meeting, as one person may see it. Amounts are öre by year."""

    round: Preparation
    about: str
    applied: Mapping[int, int]
    takes_in_full: Mapping[int, int]  # from the frame; a change may give back less than it says
    is_divisible: bool
    is_pending: bool  # on no agenda and undecided, so the frame has not counted its proposal
    placed: Mapping[int, int] | None  # what its item takes from the frame, if it is on an agenda and shown
    is_hidden: bool  # the opinions and the position, from this person
    is_recused: bool  # this person's organisation
    share: Share
    undivided_ore: int | None  # a partial grant that was stored as one total for several years
    proposal: ApplicationDecision | None
    parties: InvolvedParties
    writers: Sequence[str]

    @property
    def application(self) -> Application:
        return self.round.application

    @property
    def is_open(self) -> bool:
        return self.round.is_in_progress

    @property
    def position(self) -> tuple[Stance | None, int | None]:
        """The stance that the share stands for, and the öre of a partial grant."""
        if self.undivided_ore and self.share == Share():
            return Stance.GRANT_IN_PART, self.undivided_ore
        return derive_position(self.share, self.applied)

    def describe_interested(self, attendees: Sequence[str]) -> list[str]:
        """Return what the report says of the attendees who represent the applicant or the owner, or write for them."""
        representatives = describe_interested_attendees(attendees, self.parties)
        return representatives + describe_participating_writers(self.writers, attendees, self.round.opinion_givers)

    @property
    def competes(self) -> bool:
        """Whether it is counted among the meeting's proposals, rather than deducted before them."""
        return self.is_pending or self.placed is not None

    @property
    def takes(self) -> Mapping[int, int]:
        """What it would take from the money left: its share, or else what its agenda item proposes."""
        return self.share_takes if self.is_pending else self.placed or {}

    @property
    def share_takes(self) -> Mapping[int, int]:
        if self.share.chosen:
            return self.takes_in_full if self.share.chosen is Stance.GRANT else {}
        return self.share.years

    @property
    def office_proposal(self) -> str:
        """The stored proposal in one line, unless it is known to be the group's."""
        if self.proposal is None:
            return ""
        ruling = ruling_queries.read_ruling(self.proposal)
        position = get_position(self.round)
        return summarize_ruling(ruling) if self.is_open or position is None or position.differs_from(ruling) else ""


@dataclass(frozen=True, slots=True)
class Sheet:
    """A meeting's applications, and what is available for them in each year that has a frame."""

    columns: Sequence[Column]
    available: Mapping[int, int]

    @property
    def pending(self) -> list[Column]:
        return [column for column in self.columns if column.is_pending]

    @property
    def hidden(self) -> list[Column]:
        return [column for column in self.columns if column.is_hidden]

    @property
    def shows_money(self) -> bool:
        """False if the money left counts a proposal that is hidden, whose amount could then be worked out."""
        return all(column.application.state is not ApplicationState.ON_AGENDA for column in self.hidden)

    @property
    def calls(self) -> list[Call]:
        return list(dict.fromkeys(column.application.call for column in self.columns if column.application.call))

    @property
    def years(self) -> list[MoneyYear]:
        return self._list_years([column.takes for column in self.columns])

    @property
    def years_by_positions(self) -> list[MoneyYear] | None:
        """The money if the board follows the positions taken; None once no application competes for it."""
        competing = [column for column in self.columns if column.competes]
        if not competing:
            return None
        if any(column.undivided_ore for column in competing):
            return []
        return self._list_years([column.share_takes for column in competing if column.round.position])

    @property
    def excess(self) -> dict[int, int]:
        """The öre by year that the positions take beyond what is left."""
        return {row.year: row.excess for row in self.years_by_positions or () if row.excess}

    def _list_years(self, takes: Sequence[Mapping[int, int]]) -> list[MoneyYear]:
        return [
            MoneyYear(
                year,
                self.available.get(year),
                applied=sum(column.applied.get(year, 0) for column in self.columns if column.competes),
                proposed=sum(taken.get(year, 0) for taken in takes),
            )
            for year in sorted({year for column in self.columns for year in column.applied})
        ]

    def with_shares(self, shares: Mapping[int, Share]) -> Sheet:
        """Return the sheet with other shares, by round id."""
        columns = [replace(column, share=shares.get(column.round.id, column.share)) for column in self.columns]
        return replace(self, columns=columns)


def load_sheet(session: Session, meeting: GroupMeeting, actor: Actor) -> Sheet:
    """Load the meeting for one person, with the same statements however many applications it has."""
    rounds = queries.list_meeting_rounds(session, meeting.id)
    ids = [round_.application_id for round_ in rounds]
    writers = meeting_queries.map_writer_names(session, ids)
    applied_years = queries.map_seen_years(session, rounds)
    latest_ids = queries.get_latest_round_ids(session, ids)
    sees_drafts = is_office(actor, None)
    proposals = board_queries.map_proposals(session, ids) if sees_drafts else {}
    own_member_ids = queries.map_represented_members(session, actor.person_id, clock.today()).get(meeting.body_id, ())
    is_any_placed = any(round_.application.state is ApplicationState.ON_AGENDA for round_ in rounds)
    placed = frame_queries.map_agenda_usage(session) if is_any_placed else {}
    columns = []
    for round_ in rounds:
        application = round_.application
        applied = applied_years[round_.id]
        is_divisible = can_divide(application, applied, round_.seen_answers)
        is_hidden = not can_see_round_opinions(
            session, actor=actor, access=Access(application.id, application.state), round_=round_
        )
        is_shown = not is_hidden and (round_.position is not None or (sees_drafts and round_.open))
        share = read_share(round_, applied, divisible=is_divisible) if is_shown else Share()
        own_states = [row.state for row in round_.opinions if row.member_organisation_id in own_member_ids]
        column = Column(
            round=round_,
            about=describe_in_short(round_.seen_answers),
            applied=applied,
            takes_in_full=_compute_full_usage(session, application, applied),
            is_divisible=is_divisible,
            is_pending=round_.id in latest_ids and is_pending(round_),
            placed=placed.get(application.id) if round_.id in latest_ids and not is_hidden else None,
            is_hidden=is_hidden,
            is_recused=OpinionState.RECUSED in own_states,
            share=share,
            undivided_ore=round_.position_ore if is_shown and share == Share() else None,
            proposal=proposals.get(application.id) if round_.id in latest_ids else None,
            parties=extract_involved_parties(round_.seen_answers),
            writers=writers[application.id],
        )
        columns.append(column)
    return Sheet(columns, _compute_available(session, columns))


def is_pending(latest_round: Preparation) -> bool:
    """Say whether an application is with the group, or waits for an agenda with the group's position."""
    is_ready = latest_round.application.state is ApplicationState.READY_FOR_BOARD
    return latest_round.is_in_progress or (is_ready and latest_round.awaits_board)


def can_divide(application: Application, applied: Mapping[int, int], answers: Content) -> bool:
    """Say whether a part can be granted; it cannot of a change that moves money, gives it back or asks for none."""
    if change := application.form.change:
        moved = grant_changes.compute_difference(change.before, grant_changes.compute_requested_grant(change, answers))
        return min(moved.values(), default=0) > 0
    return min(applied.values(), default=0) > 0


def read_share(round_: Preparation, applied: Mapping[int, int], *, divisible: bool) -> Share:
    """Return what was entered for a round, or else what stands for its position.

    Support for the whole amount is read from the application, whose figures may have been corrected since.
    """
    if round_.share != Share() and round_.position is not Stance.GRANT:
        return round_.share
    return express_position(round_.position, round_.position_ore, applied, divisible=divisible)


def _compute_full_usage(session: Session, application: Application, applied: Mapping[int, int]) -> Mapping[int, int]:
    if min(applied.values(), default=0) >= 0:
        return applied
    amounts = get_full_amounts(ruling_queries.list_applied_lines(session, application.id))
    return frame_queries.compute_frame_usage(session, application, Ruling(DecisionKind.GRANT, amounts))


def _compute_available(session: Session, columns: Sequence[Column]) -> dict[int, int]:
    """Return what the frame has left if the agendas are followed, before these applications' items and reservations."""
    if Feature.MONEY in get_hidden_features(session):
        return {}
    own: Counter[int] = Counter()
    for column in columns:
        own.update(column.placed or {})
        if column.is_pending and column.application.reserved:
            own.update({year: ore for year, ore in column.applied.items() if ore > 0})
    years = {year for column in columns for year in column.applied}
    return {
        frame.year: frame.if_agenda + own[frame.year]
        for frame in frame_queries.load_frame_years(session, extra_years=years)
        if frame.if_agenda is not None
    }
