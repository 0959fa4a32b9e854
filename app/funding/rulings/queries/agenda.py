"""A proposal as the deciding body's agenda has it, and as its summons sent it."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from sqlalchemy import ColumnElement, Select, and_, func, join, select
from sqlalchemy.orm import Session, contains_eager, joinedload

from app.association.register.domain.rulings import MatterRuling, Verdict
from app.documents import kinds
from app.documents.files.models import Document, FileVersion
from app.funding.applications.domain.states import ApplicationState, DecisionKind
from app.funding.applications.models import Application
from app.funding.rulings import queries
from app.funding.rulings.domain import terms
from app.funding.rulings.domain.ruling import GRANTING, Amounts, Cell, Ruling, Stage, get_full_amounts
from app.funding.rulings.models import ApplicationDecision, GrantLine
from app.kernel.database import memo
from app.kernel.database.prepared_statements import BoundStatement, Statement, execute, prepared
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN, UNSENT, MeetingState
from app.meetings.agenda.models import AgendaItem, Annex, Meeting, Summons


@dataclass(frozen=True, slots=True)
class Placement:
    """An application on the agenda of the body that decides it, beside the office's proposal."""

    item: AgendaItem
    proposal: ApplicationDecision

    @property
    def application(self) -> Application:
        return self.proposal.application

    @property
    def differs(self) -> bool:
        """Whether the item proposes anything else than the office does now."""
        placed = MatterRuling.from_json(self.item.ruling)
        if placed is None:
            return False
        if self.item.meeting.state in AGENDA_OPEN and terms.lacks_reasons(placed):
            return True
        return not terms.is_same(placed, queries.read_ruling(self.proposal), queries.build_subject(self.application))


def _is_up_for_decision() -> ColumnElement[bool]:
    """Hold for the latest proposal of an application that is on an agenda."""
    latest_round = (
        select(func.max(ApplicationDecision.round))
        .where(ApplicationDecision.application_id == Application.id)
        .correlate(Application)
        .scalar_subquery()
    )
    return and_(
        Application.state == ApplicationState.ON_AGENDA,
        ApplicationDecision.stage == Stage.PROPOSAL,
        ApplicationDecision.round == latest_round,
    )


def _is_its_item() -> ColumnElement[bool]:
    return and_(
        AgendaItem.ruling.is_not(None),
        ApplicationDecision.meeting_on == Meeting.held_on,  # a meeting that has tabled the matter keeps its item
        Meeting.state != MeetingState.CANCELLED,
    )


def map_placed_amounts(session: Session) -> dict[int, Amounts]:
    """Return what the agendas propose to grant each application, whatever the office has saved since.

    An item of 0.1.0 and 0.2.0 has no ruling, and counts as the office's proposal.
    """
    rows = session.execute(
        select(Application.id, ApplicationDecision.kind, AgendaItem.ruling, GrantLine)
        .select_from(Application)
        .join(ApplicationDecision, ApplicationDecision.application_id == Application.id)
        .outerjoin(GrantLine, GrantLine.decision_id == ApplicationDecision.id)
        .outerjoin(
            join(AgendaItem, Meeting, AgendaItem.meeting_id == Meeting.id),
            and_(AgendaItem.case_id == Application.case_id, _is_its_item()),
        )
        .where(_is_up_for_decision())
        .order_by(Meeting.starts_at, AgendaItem.position)
    ).all()
    saved: defaultdict[int, dict[Cell, int]] = defaultdict(dict)
    for row in rows:
        if (line := row.GrantLine) is not None and row.kind in GRANTING:
            saved[row.id][line.year, line.position] = line.ore
    placed: dict[int, Amounts] = {}
    for application_id, row in {row.id: row for row in rows}.items():
        ruling = MatterRuling.from_json(row.ruling)
        amounts = terms.read_amounts(ruling) if ruling else saved[application_id]
        if amounts is None and row.kind is not DecisionKind.GRANT:
            amounts = get_full_amounts(queries.list_applied_lines(session, application_id))
        placed[application_id] = saved[application_id] if amounts is None else amounts
    return placed


def _select_placements() -> Select[AgendaItem, ApplicationDecision]:
    return (
        select(AgendaItem, ApplicationDecision)
        .select_from(AgendaItem)
        .join(AgendaItem.meeting)
        .join(Application, Application.case_id == AgendaItem.case_id)
        .join(ApplicationDecision, ApplicationDecision.application_id == Application.id)
        .where(_is_up_for_decision(), _is_its_item())
        .options(contains_eager(AgendaItem.meeting).joinedload(Meeting.body))
        .options(contains_eager(ApplicationDecision.application), joinedload(ApplicationDecision.lines))
        .order_by(Meeting.held_on, Meeting.starts_at, AgendaItem.position)
    )


def list_placements(session: Session, meeting_id: int | None = None) -> list[Placement]:
    """List the applications that are up for a decision, at one meeting or at any."""
    statement = _select_placements() if meeting_id is None else _select_placements_at(meeting_id=meeting_id)
    return _fetch_placements(session, statement)


@prepared
def _select_placements_at(*, meeting_id: int) -> Statement:
    return _select_placements().where(Meeting.id == meeting_id)


@prepared
def _select_placements_of(*, application_id: int) -> Statement:
    return _select_placements().where(Application.id == application_id)


def _fetch_placements(session: Session, statement: Statement | BoundStatement) -> list[Placement]:
    return [Placement(item, proposal) for item, proposal in execute(session, statement).unique()]


def find_placement(session: Session, application: Application) -> Placement | None:
    """Return where an application is up for a decision; None also for an item of 0.1.0 and 0.2.0."""
    if application.state is not ApplicationState.ON_AGENDA:
        return None
    statement = _select_placements_of(application_id=application.id)
    placements = memo.memoize(session, f"placement of {application.id}", lambda: _fetch_placements(session, statement))
    return placements[-1] if placements else None


def list_application_items(session: Session, meeting_id: int) -> Sequence[tuple[AgendaItem, Application]]:
    """List a meeting's items that are about an application, whether the body decides or prepares it."""
    statement = select(AgendaItem, Application).join(Application, Application.case_id == AgendaItem.case_id)
    return session.execute(statement.where(AgendaItem.meeting_id == meeting_id).order_by(AgendaItem.position)).all()


def read_placed_ruling(session: Session, placement: Placement) -> Ruling:
    """Return what the agenda item proposes."""
    placed = placement.item.ruling or {}
    application = placement.application
    lines = queries.list_applied_lines(session, application.id)
    return terms.from_terms(Verdict(placed["verdict"]), placed["terms"], queries.build_subject(application), lines)


@dataclass(frozen=True, slots=True)
class Difference:
    """The agenda's proposal with its att-satser, and the other one that the office has saved."""

    placed: Ruling
    clauses: tuple[str, ...]
    proposed: Ruling
    version: int
    is_open: bool  # whether the agenda can still be changed

    @property
    def can_be_restored(self) -> bool:
        return self.placed != self.proposed


def find_difference(session: Session, application: Application) -> Difference | None:
    placement = find_placement(session, application)
    if placement is None or not placement.differs:
        return None
    return Difference(
        placed=read_placed_ruling(session, placement),
        clauses=placement.item.ruling_texts,
        proposed=queries.read_ruling(placement.proposal),
        version=placement.proposal.version_id,
        is_open=placement.item.meeting.state in AGENDA_OPEN,
    )


def list_shown_clauses(session: Session, application: Application, *, for_office: bool) -> tuple[str, ...]:
    """Return the att-satser that a page shows as the proposal: the agenda's, and to readers as they were sent."""
    if placement := find_placement(session, application):
        sent_item = None if for_office else find_sent_item(session, placement.item)
        return tuple(sent_item["att"]) if sent_item else placement.item.ruling_texts
    proposal = queries.find_proposal(session, application.id)
    return queries.build_matter_ruling(session, application, queries.read_ruling(proposal)).clauses if proposal else ()


def is_unsent(item: AgendaItem) -> bool:
    return item.meeting.state in UNSENT or (item.meeting.state is MeetingState.SUMMONED and not item.sent_as)


def find_sent_item(session: Session, item: AgendaItem) -> Mapping[str, Any] | None:
    """Return an item as the newest summons has it, or None if that lacks it."""
    if not item.sent_as:
        return None
    newest = (
        select(FileVersion.data)
        .join(Summons, Summons.file_version_id == FileVersion.id)
        .where(Summons.meeting_id == item.meeting_id)
        .order_by(Summons.version.desc())
        .limit(1)
    )
    sent = memo.memoize(session, f"newest summons of {item.meeting_id}", lambda: session.scalar(newest))
    return next((each for each in (sent or {}).get("arenden", ()) if each["id"] == item.id), None)


def find_attached_brief(session: Session, item_id: int) -> FileVersion | None:
    """Return the brief among an item's annexes."""
    return session.scalar(
        _select_briefs().join(Annex, Annex.file_version_id == FileVersion.id).where(Annex.agenda_item_id == item_id)
    )


def find_sent_brief(session: Session, sent_item: Mapping[str, Any]) -> FileVersion | None:
    """Return the brief that a summons sent with an item."""
    checksums = [annex.get("sha256", "") for annex in sent_item["bilagor"]]
    return session.scalar(_select_briefs().where(FileVersion.sha256.in_(checksums)))


def _select_briefs() -> Select[FileVersion]:
    return (
        select(FileVersion)
        .join(Document, Document.id == FileVersion.document_id)
        .where(Document.kind == kinds.BEREDNINGSUNDERLAG.name)
        .order_by(FileVersion.id.desc())
        .limit(1)
    )
