"""Queries on frozen minutes: versions, signatures, extracts, the year's decisions."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from datetime import date
from itertools import zip_longest
from typing import Any, NamedTuple

from sqlalchemy import ColumnElement, Select, and_, case, extract, false, func, or_, select, true
from sqlalchemy.orm import Session, joinedload, selectinload

from app.association.accounts.models import User
from app.association.organisation.models import Body, Seat
from app.association.organisation.queries import not_ended_before
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.queries.last_days import LAST_DAY
from app.association.register.models import Case, RecordFile
from app.documents.files.models import FileVersion
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import db, memo
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.erasure_log import ErasedRow
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.meetings.agenda.domain.items.agenda import PROCEDURAL_PARTS, ItemKind, StandingPart
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import AgendaItem, Annex, Meeting
from app.meetings.agenda.queries import AnnexRow
from app.meetings.legacy_minutes.models import EarlierMinutes
from app.meetings.minutes.domain.facts import ImmediateFacts
from app.meetings.minutes.domain.signatures.signing_deadline import AttestationDates, attestation_dates
from app.meetings.minutes.domain.terms import ATTESTED
from app.meetings.minutes.models import Attestation, DecisionClause, Extract, Minutes, MinutesVersion, Paragraph, Signer


class DecisionRow(NamedTuple):
    """One § in the list of the year's decisions."""

    paragraph_id: int
    number: int
    held_on: date
    body_id: int
    body_name: str
    state: MeetingState
    heading: str
    case_id: int | None
    case_number: str
    immediate: bool = False  # attested by itself, while its minutes are not
    clauses: tuple[str, ...] = ()
    standing: StandingPart = StandingPart.NONE

    def is_formality(self, standing_headings: Collection[str]) -> bool:
        """Whether this is a standing item that decides nothing beyond the meeting's own procedure."""
        if self.standing is StandingPart.NONE and self.heading not in standing_headings:
            return False
        usual_clauses = 1 if self.standing in PROCEDURAL_PARTS else 0
        return len(self.clauses) <= usual_clauses

    @property
    def attested(self) -> bool:
        """Whether the § has been attested, by itself or with its minutes (rule O5)."""
        return self.immediate or self.state in ATTESTED


@dataclass(frozen=True, slots=True)
class WaitingRow:
    """Somebody who has not yet signed frozen minutes, or a § that is frozen by itself."""

    held_on: date
    over_on: date
    person_id: int
    name: str
    body_id: int = 0
    number: int | None = None  # of the § by itself (rule IMM)
    is_gone: bool = False  # has no seat any longer, or a closed account
    is_transcript: bool = False


@dataclass(frozen=True, slots=True)
class SigningRow:
    """A signer of the current frozen version, and whether they have signed."""

    person_id: int
    name: str
    signed: bool
    over_on: date  # when the meeting ended


def list_signing_status(session: Session, meeting_id: int) -> list[SigningRow]:
    """List the signers of a meeting's frozen minutes and whether each has signed."""
    has_signed = Attestation.id.is_not(None).label("signed")
    statement = (
        select_current_signers(Signer.name, has_signed).where(is_version_of(meeting_id, None)).order_by(Signer.id)
    )
    return db.fetch_all(session, SigningRow, statement)


def select_current_signers(*columns: Any) -> Select[*tuple[Any, ...]]:
    """Select the signers of unvoided versions, their meeting's end date and more columns."""
    return (
        select(Signer.person_id, meeting_end_date().label("over_on"), *columns)
        .join(MinutesVersion, MinutesVersion.id == Signer.minutes_version_id)
        .join(Meeting, Meeting.id == MinutesVersion.meeting_id)
        .outerjoin(Minutes, Minutes.meeting_id == Meeting.id)
        .outerjoin(Attestation, _attestation_matches_signer())
        .where(MinutesVersion.voided_at.is_(None))
    )


def meeting_end_date() -> ColumnElement[date]:
    """Build the SQL expression for a meeting's actual or planned end date; needs Minutes."""
    actual_end = func.coalesce(Minutes.closed_on, Meeting.held_on)
    planned_end = func.coalesce(Meeting.ends_on, Meeting.held_on)
    return case((Minutes.closed_at.is_not(None), actual_end), else_=planned_end)


def get_attestation_dates(session: Session, meeting_id: int) -> AttestationDates:
    """Return when the meeting's signers are reminded, and the last day (rule K7)."""
    day = execute(session, _select_end_date(meeting_id=meeting_id)).scalar_one()
    return attestation_dates(day, settings_queries.get_charter(session))


@prepared
def _select_end_date(*, meeting_id: int) -> Statement:
    statement = select(meeting_end_date()).outerjoin_from(Meeting, Minutes, Minutes.meeting_id == Meeting.id)
    return statement.where(Meeting.id == meeting_id)


def _attestation_matches_signer() -> ColumnElement[bool]:
    return and_(Attestation.minutes_version_id == Signer.minutes_version_id, Attestation.person_id == Signer.person_id)


def list_waiting_signatures(session: Session) -> list[WaitingRow]:
    """List all missing signatures on frozen minutes and §§, in one statement."""
    return db.fetch_all(session, WaitingRow, _select_waiting_signatures(today=clock.today()))


@prepared
def _select_waiting_signatures(*, today: date) -> Statement:
    seats = select(Seat.id).where(Seat.person_id == Signer.person_id)
    has_left = seats.exists() & ~seats.where(not_ended_before(LAST_DAY, today)).exists()
    is_closed = select(User.id).where(User.person_id == Signer.person_id, User.closed_at.is_not(None)).exists()
    is_frozen = or_(MinutesVersion.paragraph_id.is_not(None), Meeting.state == MeetingState.FROZEN)
    return (
        select_current_signers(Meeting.day.label("held_on"), Signer.name, Meeting.body_id, Paragraph.number)
        .add_columns(or_(has_left, is_closed).label("is_gone"), MinutesVersion.is_transcript)
        .outerjoin(Paragraph, Paragraph.id == MinutesVersion.paragraph_id)
        .where(is_frozen, Attestation.id.is_(None))
        .order_by(Meeting.held_on, Signer.id)
    )


def select_versions_with_signatures() -> Select[MinutesVersion]:
    """Select versions with file, signers and signatures, refreshed from the database."""
    return (
        select(MinutesVersion)
        .options(
            joinedload(MinutesVersion.file_version).joinedload(FileVersion.document),
            selectinload(MinutesVersion.signers),
            selectinload(MinutesVersion.attestations),
        )
        .execution_options(populate_existing=True)
    )


def find_frozen_row(session: Session, paragraph_id: int | None) -> dict[str, Any] | None:
    """Return a § as it was frozen for signing, with its motions and ballots."""
    if paragraph_id is None:
        return None
    paragraph = db.or_404(session.get(Paragraph, paragraph_id))
    version = find_current_version(session, paragraph.meeting_id, paragraph_id)
    version = version or find_current_version(session, paragraph.meeting_id)
    rows = version.data["paragrafer"] if version else ()
    return next((row for row in rows if row["tal"] == paragraph.number), None)


def find_current_version(session: Session, meeting_id: int, paragraph_id: int | None = None) -> MinutesVersion | None:
    """Return the unvoided frozen version with signers and signatures; None while drafting.

    With ``paragraph_id``, that of a § attested at once (rule IMM).
    """
    not_voided = MinutesVersion.voided_at.is_(None)
    return memo.memoize(
        session,
        f"current version {meeting_id} {paragraph_id}",
        lambda: session.scalar(
            select_versions_with_signatures().where(is_version_of(meeting_id, paragraph_id), not_voided)
        ),
    )


def is_version_of(meeting_id: int, paragraph_id: int | None) -> ColumnElement[bool]:
    """Build the SQL condition for versions of the whole minutes, or of one § attested alone."""
    matches_paragraph = MinutesVersion.paragraph_id == paragraph_id  # None: IS NULL
    return and_(MinutesVersion.meeting_id == meeting_id, matches_paragraph)


def find_version_id_of_record(session: Session, record_id: int) -> int | None:
    """Return the id of the attested version that a record in the register holds, or None."""
    version_id: int | None = execute(session, _select_version_id_of_record(record_id=record_id)).scalar()
    return version_id


@prepared
def _select_version_id_of_record(*, record_id: int) -> Statement:
    return (
        select(MinutesVersion.id)
        .join(RecordFile, RecordFile.file_version_id == MinutesVersion.file_version_id)
        .where(RecordFile.record_id == record_id)
    )


class RecordVersion(NamedTuple):
    """The attested version that a record holds; ``number`` is that of a § attested at once."""

    record_id: int
    version: MinutesVersion
    number: int | None


def list_versions_of_records(session: Session, record_ids: Collection[int]) -> list[RecordVersion]:
    """Return the attested versions that records in the register hold, with their meetings."""
    rows = session.execute(
        select(RecordFile.record_id, MinutesVersion, Paragraph.number)
        .join(MinutesVersion, MinutesVersion.file_version_id == RecordFile.file_version_id)
        .outerjoin(Paragraph, Paragraph.id == MinutesVersion.paragraph_id)
        .where(RecordFile.record_id.in_(record_ids))
        .order_by(RecordFile.record_id)
        .options(
            joinedload(MinutesVersion.meeting).joinedload(Meeting.body),
            selectinload(MinutesVersion.signers),
            selectinload(MinutesVersion.attestations),
        )
    )
    return [RecordVersion(row.record_id, row.MinutesVersion, row.number) for row in rows]


def get_version(session: Session, version_id: int) -> MinutesVersion:
    """Return one frozen version with signers and signatures; raises NotFound."""
    statement = _select_version(version_id=version_id)
    version: MinutesVersion | None = memo.memoize_in_batch(
        session, f"version {version_id}", lambda: execute(session, statement).scalar()
    )
    return db.or_404(version)


@prepared
def _select_version(*, version_id: int) -> Statement:
    return select_versions_with_signatures().where(MinutesVersion.id == version_id)


def list_versions(session: Session, meeting_id: int, paragraph_id: int | None = None) -> Sequence[MinutesVersion]:
    """Return all frozen versions of the minutes, or of one §, the oldest first."""
    return session.scalars(
        select(MinutesVersion)
        .where(is_version_of(meeting_id, paragraph_id))
        .order_by(MinutesVersion.number)
        .options(joinedload(MinutesVersion.file_version))
    ).all()


def list_voided_versions(
    session: Session, meeting_id: int, paragraph_id: int | None = None
) -> Sequence[MinutesVersion]:
    """Return the versions that unlocking has voided (rule UNL), the newest first."""
    return session.scalars(
        select(MinutesVersion)
        .where(is_version_of(meeting_id, paragraph_id), MinutesVersion.voided_at.is_not(None))
        .order_by(MinutesVersion.number.desc())
    ).all()


def list_unnumbered_paragraphs(session: Session, meeting_id: int) -> Sequence[Paragraph]:
    """Return the §§ that have no number yet, in order."""
    return session.scalars(
        select(Paragraph)
        .where(Paragraph.meeting_id == meeting_id, Paragraph.number.is_(None))
        .order_by(Paragraph.position, Paragraph.id)
    ).all()


def list_items_left_out(session: Session, meeting_id: int) -> list[tuple[int, str]]:
    """Return (position, heading) of the items on the agenda that no § is about."""
    rows = session.execute(
        select(AgendaItem.position, AgendaItem.heading, AgendaItem.subordinate, AgendaItem.kind, Paragraph.is_lettered)
        .outerjoin(Paragraph, Paragraph.agenda_item_id == AgendaItem.id)
        .where(AgendaItem.meeting_id == meeting_id)
        .order_by(AgendaItem.position, AgendaItem.id)
    ).all()
    left_out = []
    for row, following in zip_longest(rows, rows[1:]):
        is_part = row.subordinate and row.kind is ItemKind.INFORMATION  # of its item's §
        is_heading = not row.subordinate and following and following.subordinate and following.is_lettered
        if row.is_lettered is None and not (is_part or is_heading):
            left_out.append((row.position, row.heading))
    return left_out


def list_extracts(session: Session, meeting_id: int) -> Sequence[Extract]:
    """Return the extracts that have been taken of the meeting's minutes, the newest first."""
    return session.scalars(
        select(Extract)
        .join(MinutesVersion, MinutesVersion.id == Extract.minutes_version_id)
        .where(MinutesVersion.meeting_id == meeting_id)
        .order_by(Extract.id.desc())
        .options(joinedload(Extract.file_version))
    ).all()


def listed_states(*, attested_only: bool) -> list[MeetingState]:
    """Return the meeting states shown in the list of decisions; never drafts (rule O5)."""
    return [*sorted(ATTESTED), *([] if attested_only else [MeetingState.FROZEN])]


def map_decision_years(session: Session, *, attested_only: bool) -> dict[int, bool]:
    """Map each year with §§, newest first, to whether some are from before Klubba."""
    states = listed_states(attested_only=attested_only)
    numbered = select(Paragraph.id).where(Paragraph.meeting_id == Meeting.id, Paragraph.number.is_not(None))
    klubba_years = select(extract("year", Meeting.held_on).label("year"), false().label("earlier"))
    imported_years = select(extract("year", EarlierMinutes.held_on), true())
    statement = klubba_years.where(Meeting.state.in_(states), numbered.exists()).union(imported_years)
    rows = db.fetch_rows(session, statement)
    year_sources = {(int(row.year), bool(row.earlier)) for row in rows}
    return {year: (year, True) in year_sources for year, _ in sorted(year_sources, reverse=True)}


def list_decisions(session: Session, *, year: int, attested_only: bool) -> list[DecisionRow]:
    """Return the year's frozen or attested §§ with their decisions, by body and number."""
    states = listed_states(attested_only=attested_only)
    first, last = date(year, 1, 1), date(year, 12, 31)
    clauses: dict[int, tuple[str, ...]] = {}
    for row in db.fetch_rows(session, _select_decision_clauses(states=states, first=first, last=last)):
        clauses[row.paragraph_id] = (*clauses.get(row.paragraph_id, ()), row.text)
    rows = db.fetch_rows(session, _select_decision_paragraphs(states=states, first=first, last=last)).mappings()
    return [DecisionRow(**row, clauses=clauses.get(row["paragraph_id"], ())) for row in rows]


def is_attested_immediately() -> ColumnElement[bool]:
    """Build the SQL condition that a § is fully attested by itself (rule IMM)."""
    unsigned = (
        select(Signer.id)
        .outerjoin(Attestation, _attestation_matches_signer())
        .where(Signer.minutes_version_id == MinutesVersion.id, Attestation.id.is_(None))
    )
    return Paragraph.id.in_(
        select(MinutesVersion.paragraph_id).where(
            MinutesVersion.paragraph_id.is_not(None),
            MinutesVersion.voided_at.is_(None),
            ~unsigned.correlate(MinutesVersion).exists(),
        )
    )


def _is_listed_paragraph(states: Sequence[MeetingState], first: date, last: date) -> ColumnElement[bool]:
    """Build the SQL condition that a § is in the period's list of decisions.

    It has a number, and either its meeting is in one of the states or it is attested by itself.
    """
    return and_(
        or_(Meeting.state.in_(states), is_attested_immediately()),
        Meeting.held_on.between(first, last),
        Paragraph.number.is_not(None),
    )


def _select_decision_clauses(*, states: Sequence[MeetingState], first: date, last: date) -> Statement:
    # By a join, SQLite would go through the clauses of every year.
    paragraphs = (
        select(Paragraph.id)
        .join(Meeting, Meeting.id == Paragraph.meeting_id)
        .where(_is_listed_paragraph(states, first, last))
    )
    return (
        select(DecisionClause.paragraph_id, DecisionClause.text)
        .where(DecisionClause.paragraph_id.in_(paragraphs))
        .order_by(DecisionClause.paragraph_id, DecisionClause.position)
    )


@prepared
def _select_decision_paragraphs(*, states: Sequence[MeetingState], first: date, last: date) -> Statement:
    return (
        select(
            Paragraph.id.label("paragraph_id"),
            func.coalesce(Paragraph.number, 0).label("number"),
            Meeting.day.label("held_on"),
            Meeting.body_id,
            Body.name.label("body_name"),
            Meeting.state,
            Paragraph.heading,
            Paragraph.standing,
            Paragraph.case_id,
            func.coalesce(Case.number, "").label("case_number"),
            and_(Meeting.state.not_in(ATTESTED), is_attested_immediately()).label("immediate"),
        )
        .join(Meeting, Meeting.id == Paragraph.meeting_id)
        .join(Body, Body.id == Meeting.body_id)
        .outerjoin(Case, Case.id == Paragraph.case_id)
        .where(_is_listed_paragraph(states, first, last))
        .order_by(Body.id, Paragraph.number)
    )


def is_signer_for_annex(session: Session, actor: Actor, annex: AnnexRow) -> bool:
    """Return whether the user is a signer of frozen minutes or a § that has this annex."""
    covers_annex = or_(
        MinutesVersion.paragraph_id.is_(None),
        Paragraph.agenda_item_id == Annex.agenda_item_id,
        Paragraph.id == Annex.paragraph_id,
    )
    signer_id = session.scalar(
        select(Signer.id)
        .join(MinutesVersion, MinutesVersion.id == Signer.minutes_version_id)
        .join(Annex, Annex.meeting_id == MinutesVersion.meeting_id)
        .outerjoin(Paragraph, Paragraph.id == MinutesVersion.paragraph_id)
        .where(Annex.id == annex.id, Signer.person_id == actor.person_id, covers_annex)
    )
    return signer_id is not None


def list_immediate_versions(session: Session, meeting_id: int) -> Sequence[MinutesVersion]:
    """Return the unvoided versions of the §§ attested at once, in § order (IMM)."""
    return session.scalars(
        select_versions_with_signatures()
        .join(Paragraph, Paragraph.id == MinutesVersion.paragraph_id)
        .where(MinutesVersion.meeting_id == meeting_id, MinutesVersion.voided_at.is_(None))
        .order_by(Paragraph.position, Paragraph.id)
    ).all()


def has_immediate_version(session: Session, paragraph_id: int) -> bool:
    """Return whether a § is currently frozen by itself, fully signed or not."""
    statement = select(MinutesVersion.id).where(
        MinutesVersion.paragraph_id == paragraph_id, MinutesVersion.voided_at.is_(None)
    )
    return session.scalar(statement.limit(1)) is not None


def map_immediate_facts(session: Session, meeting_id: int) -> dict[int, ImmediateFacts]:
    """Return the unvoided version of each § that is frozen by itself, by § id."""
    rows = session.execute(
        select(
            MinutesVersion.paragraph_id,
            MinutesVersion.id,
            (func.count(Signer.id) == func.count(Attestation.id)).label("signed"),
            func.max(Attestation.attested_on).label("attested_on"),
        )
        .join(Signer, Signer.minutes_version_id == MinutesVersion.id)
        .outerjoin(Attestation, _attestation_matches_signer())
        .where(
            MinutesVersion.meeting_id == meeting_id,
            MinutesVersion.paragraph_id.is_not(None),
            MinutesVersion.voided_at.is_(None),
        )
        .group_by(MinutesVersion.paragraph_id, MinutesVersion.id)
    )
    return {row.paragraph_id: ImmediateFacts(row.id, row.attested_on if row.signed else None) for row in rows}


def list_all_versions(session: Session) -> Sequence[MinutesVersion]:
    """Return every frozen version with its meeting, the oldest first."""
    statement = select_versions_with_signatures().options(joinedload(MinutesVersion.meeting))
    return session.scalars(statement.order_by(MinutesVersion.id)).all()


def list_all_attestations(session: Session) -> Sequence[Attestation]:
    """Return every signature, the oldest first; also one that no longer fits its version."""
    return session.scalars(select(Attestation).order_by(Attestation.id)).all()


def list_audit_entries(session: Session, action: str) -> Sequence[AuditEntry]:
    """Return all audit entries with this action, the oldest first."""
    statement = select(AuditEntry).where(AuditEntry.action == action)
    return session.scalars(statement.order_by(AuditEntry.id)).all()


def list_redacted_version_ids(session: Session) -> set[int]:
    """Return the voided versions whose file an erasure has made again. The audit chain vouches for the new one."""
    erased_ids = select(ErasedRow.row_id).where(ErasedRow.table_name == "file_version")
    is_redacted = MinutesVersion.voided_at.is_not(None), MinutesVersion.file_version_id.in_(erased_ids)
    return set(session.scalars(select(MinutesVersion.id).where(*is_redacted)))


def select_awaited_by_person(_after: date) -> Select[*tuple[Any, ...]]:
    is_frozen = or_(MinutesVersion.paragraph_id.is_not(None), Meeting.state == MeetingState.FROZEN)
    return (
        select_current_signers(Signer.id.label("row_id"), Meeting.day, Paragraph.number)
        .outerjoin(Paragraph, Paragraph.id == MinutesVersion.paragraph_id)
        .where(is_frozen, Attestation.id.is_(None))
    )
