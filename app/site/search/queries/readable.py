"""Search permissions: the pages' own conditions and policies, applied at each search.

A policy that depends on few facts of a row (its body, its state) is evaluated once for each
combination, and the results become the SQL condition, so the policy is not duplicated.
"""

from collections import defaultdict
from collections.abc import Collection
from datetime import date, datetime
from functools import lru_cache
from typing import Any

from sqlalchemy import (
    ColumnElement,
    CompoundSelect,
    Select,
    and_,
    case,
    false,
    func,
    not_,
    or_,
    select,
    true,
    union_all,
)
from sqlalchemy.orm import InstrumentedAttribute, Session, aliased

from app.association.accounts.domain.permissions import SEE_PEOPLE
from app.association.accounts.models import Person
from app.association.organisation.models import Body
from app.association.register.domain.permissions import READ_REGISTER
from app.association.register.models import Record, RecordFile
from app.decisions.delegated.domain import READ_DELEGATED
from app.decisions.governing.domain import READ_GOVERNING
from app.decisions.governing.models import GoverningDocument
from app.decisions.own_duties.domain import READ_DUTIES
from app.decisions.own_duties.models import OwnDuty
from app.decisions.per_capsulam.models import PerCapsulamDecision
from app.decisions.per_capsulam.policies import READ_PER_CAPSULAM
from app.decisions.public_minutes import queries as public_minutes
from app.decisions.public_minutes.models import PublishedParagraph, PublishedVersion
from app.documents.files.models import FileVersion
from app.funding.applications import queries as application_queries
from app.funding.applications.models import Application, Call, GroupMeeting
from app.funding.applications.policies import MANAGE_CALLS, READ_GROUPS
from app.funding.calls import queries as call_queries
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives.domain import READ_INITIATIVE, InitiativeAccess
from app.funding.initiatives.models import Initiative
from app.funding.payments import queries as payments
from app.funding.payments.models import PaymentRequest
from app.funding.reports.models import ProgressReport
from app.funding.reports.queries import access
from app.kernel.core.actor import Actor, Permission
from app.kernel.database import secrecy
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN, UNSENT, MeetingState
from app.meetings.agenda.models import AgendaItem, Annex, Meeting, Summons
from app.meetings.agenda.policies import PLAN_MEETINGS, READ_AGENDA, READ_MEETINGS
from app.meetings.agenda.queries.annexes.annex_withdrawal import is_withdrawn
from app.meetings.legacy_minutes import queries as legacy_minutes
from app.meetings.legacy_minutes.models import EarlierMinutes, EarlierParagraph
from app.meetings.legacy_minutes.policies import READ_EARLIER
from app.meetings.minutes.models import MinutesVersion, Paragraph
from app.meetings.minutes.policies import READ_MINUTES, select_meetings_minuted_by
from app.meetings.signing.models import AttestedDocument
from app.site.search.domain import Kind
from app.site.search.models import SearchEntry
from app.site.search.queries.files import select_registered_file_ids

Ids = Select[int]


def list_body_ids(session: Session) -> tuple[int, ...]:
    return tuple(session.scalars(select(Body.id).order_by(Body.id)))


def build_readable_condition(
    actor: Actor | None, bodies: tuple[int, ...], today: date, kinds: Collection[Kind] = ()
) -> ColumnElement[bool]:
    """Build the condition that an entry is readable by the actor and of these kinds."""
    # As an OR, SQLite could look up all that may be read instead of checking what is found.
    branches = [
        (SearchEntry.kind == kind, true() if ids is None else SearchEntry.subject_id.in_(ids))
        for kind, ids in map_readable_ids(actor, bodies, today).items()
        if kind in kinds or not kinds
    ]
    return case(*branches, else_=false()) if branches else false()


def map_readable_ids(actor: Actor | None, bodies: tuple[int, ...], today: date) -> dict[Kind, Ids | None]:
    """Map each kind to a select of the ids that the actor may find; None is the public.

    None instead of ids means all of a kind whose rows the database lets nobody remove, so that
    their thousands are not read at each search. ``bodies`` are all that the association has and
    has had.
    """
    published = (
        select(PublishedParagraph.id)
        .join(PublishedVersion, PublishedVersion.id == PublishedParagraph.published_version_id)
        .where(public_minutes.is_currently_published(today))
    )
    ids_by_kind: dict[Kind, Ids | None] = {
        Kind.CALL: select(Call.id).where(call_queries.build_public_filter(today)),
        Kind.PUBLISHED: published,
    }
    if actor is None:
        return ids_by_kind
    is_minute_taker = Meeting.id.in_(select_meetings_minuted_by(actor.person_id))
    minutes = select(Meeting.id).where(or_(_build_meeting_condition(READ_MINUTES, actor, bodies), is_minute_taker))
    minutes_cte = minutes.cte("minutes_read")
    readable_meeting_ids = select(minutes_cte.c.id)
    # The same § is found once: where one reads all of it.
    ids_by_kind[Kind.PUBLISHED] = published.where(
        PublishedVersion.minutes_version_id.not_in(
            select(MinutesVersion.id).where(MinutesVersion.meeting_id.in_(readable_meeting_ids))
        )
    )
    ids_by_kind[Kind.MEETING] = select(Meeting.id).where(_build_meeting_condition(READ_MEETINGS, actor, bodies))
    ids_by_kind[Kind.PARAGRAPH] = select(Paragraph.id).where(Paragraph.meeting_id.in_(readable_meeting_ids))
    ids_by_kind |= _map_readable_agendas(
        actor, _build_meeting_condition(READ_AGENDA, actor, bodies), readable_meeting_ids
    )
    ids_by_kind |= _map_readable_legacy_minutes(actor, bodies)
    ids_by_kind[Kind.APPLICATION] = select(Application.id).where(application_queries.build_visibility_filter(actor))
    ids_by_kind[Kind.INITIATIVE] = select(Initiative.id).where(build_initiative_condition(actor))
    ids_by_kind |= _map_readable_reports_and_requests(actor)
    ids_by_kind[Kind.PER_CAPSULAM] = select(PerCapsulamDecision.id).where(_build_per_capsulam_condition(actor))
    ids_by_kind[Kind.FILE] = _select_readable_files(actor, bodies)
    group_ids = [body_id for body_id in bodies if READ_GROUPS.allows(actor, body_id)]
    group_meetings = _select_unless_secret(GroupMeeting.id, actor).where(GroupMeeting.body_id.in_(group_ids))
    for kind, ids, permission in (
        (Kind.GROUP_MEETING, group_meetings, READ_GROUPS),
        (Kind.GOVERNING, _select_unless_secret(GoverningDocument.id, actor), READ_GOVERNING),
        (Kind.DUTY, _select_unless_secret(OwnDuty.id, actor), READ_DUTIES),
        (Kind.CALL, select(Call.id), MANAGE_CALLS),
        (Kind.PERSON, select(Person.id), SEE_PEOPLE),
        (Kind.DELEGATED, None, READ_DELEGATED),
        (Kind.CASE, None, READ_REGISTER),
        (Kind.RECORD, None, READ_REGISTER),
    ):
        if permission.allows(actor):
            ids_by_kind[kind] = ids
    # Most of what there is comes first: a database tries the kinds in their order.
    return {kind: ids_by_kind[kind] for kind in (Kind.RECORD, *ids_by_kind) if kind in ids_by_kind}


def _select_unless_secret(key: InstrumentedAttribute[int], actor: Actor) -> Ids:
    """Select a table's ids; those of secret rows only for the register's readers (rule O3)."""
    return select(key) if READ_REGISTER.allows(actor) else select(key).where(~secrecy.is_secret(key))


def _map_readable_agendas(actor: Actor, agenda: ColumnElement[bool], readable_meeting_ids: Ids) -> dict[Kind, Ids]:
    """Select the agenda items as written or the agendas as sent, whichever the actor reads.

    This mirrors ``agenda.queries.summons.sent_papers.load_papers``. An item that has become a readable § is found
    there instead.
    """
    unsent = and_(Meeting.state.in_(UNSENT), Meeting.calendar_sequence == 0)
    can_plan = PLAN_MEETINGS.allows(actor)
    treated = select(Paragraph.agenda_item_id).where(
        Paragraph.agenda_item_id.is_not(None), Paragraph.meeting_id.in_(readable_meeting_ids)
    )
    items = (
        select(AgendaItem.id)
        .join(Meeting, Meeting.id == AgendaItem.meeting_id)
        .where(agenda, true() if can_plan else unsent, AgendaItem.id.not_in(treated))
    )
    if can_plan:
        return {Kind.ITEM: items}
    newest = select(func.max(Summons.id)).where(Summons.file_version_id.is_not(None)).group_by(Summons.meeting_id)
    opened = select(Paragraph.meeting_id).where(Paragraph.meeting_id.in_(readable_meeting_ids))
    sent = (
        select(Summons.id)
        .join(Meeting, Meeting.id == Summons.meeting_id)
        .where(agenda, not_(unsent), Summons.id.in_(newest), Meeting.id.not_in(opened))
    )
    return {Kind.ITEM: items, Kind.SUMMONS: sent}


def _select_readable_files(actor: Actor, bodies: tuple[int, ...]) -> Ids:
    """Select the files of records, annexes and imported minutes that the actor may find.

    A file that is marked confidential anywhere is found only by the register's readers, even if a
    member may open it.
    """
    annexes = (
        select(Annex.file_version_id)
        .join(Meeting, Meeting.id == Annex.meeting_id)
        .where(_build_meeting_condition(READ_AGENDA, actor, bodies))
    )
    confidential_ids = _select_confidential_files()
    if not PLAN_MEETINGS.allows(actor):
        annexes = annexes.where(_is_annex_sent(), Annex.file_version_id.not_in(confidential_ids))
        annexes = annexes.where(~is_withdrawn(Annex.meeting_id, Annex.file_version_id))
    if READ_REGISTER.allows(actor):
        record_files = select_registered_file_ids()
    else:
        readable_bodies = [body for body in bodies if READ_EARLIER.allows(actor, EarlierMinutes(body_id=body))]
        record_files = (
            select(RecordFile.file_version_id)
            .join(Record, Record.id == RecordFile.record_id)
            .join(EarlierMinutes, EarlierMinutes.case_id == Record.case_id)
            .where(EarlierMinutes.body_id.in_(readable_bodies), Record.moved_in, Record.struck_at.is_(None))
            .where(EarlierMinutes.id.not_in(_hoist(legacy_minutes.select_secret_minutes_ids())))
            .where(RecordFile.file_version_id.not_in(confidential_ids))
        )
    return select(union_all(record_files, annexes).subquery().c[0])


def _is_annex_sent() -> ColumnElement[bool]:
    """Build the SQL counterpart of ``get_annex_for_reader``: annexes open beyond the office."""
    newest = (
        select(Summons.file_version_id)
        .where(Summons.meeting_id == Meeting.id, Summons.file_version_id.is_not(None))
        .order_by(Summons.version.desc())
        .limit(1)
        .correlate(Meeting)
        .scalar_subquery()
    )
    summons, sent = aliased(RecordFile), aliased(RecordFile)
    went_along = (
        select(sent.id)
        .join_from(Record, summons, summons.record_id == Record.id)
        .join(sent, sent.record_id == Record.id)
        .where(Record.case_id == Meeting.case_id, summons.file_version_id == newest)
        .where(sent.file_version_id == Annex.file_version_id)
        .correlate(Meeting, Annex)
    )
    return or_(Meeting.state.not_in(AGENDA_OPEN), newest.is_(None), went_along.exists())


def _select_confidential_files() -> Ids:
    """Select the secret files. Attested minutes and groups' reports tell of many cases, so their bytes always count."""
    compiled = union_all(select(AttestedDocument.file_version_id), select(GroupMeeting.file_version_id)).subquery()
    twin = aliased(FileVersion)
    checksums = select(twin.sha256).where(twin.id.in_(select(compiled.c[0])))
    secret = secrecy.select_grounds(FileVersion)
    return _hoist(union_all(select(secret.c.id), select(FileVersion.id).where(FileVersion.sha256.in_(checksums))))


def _hoist(ids: Ids | CompoundSelect[int]) -> Ids:
    """Move a select to the top of the statement, where it is written once. SQLite cannot parse deep nesting."""
    return select(ids.cte().c[0])


def _map_readable_legacy_minutes(actor: Actor, bodies: tuple[int, ...]) -> dict[Kind, Ids]:
    readable_bodies = [body_id for body_id in bodies if READ_EARLIER.allows(actor, EarlierMinutes(body_id=body_id))]
    minutes = select(EarlierMinutes.id).where(EarlierMinutes.body_id.in_(readable_bodies))
    paragraphs = select(EarlierParagraph.id).where(EarlierParagraph.minutes_id.in_(minutes))
    if not READ_REGISTER.allows(actor):
        secret_ids = _hoist(legacy_minutes.select_secret_minutes_ids())
        paragraphs = paragraphs.where(EarlierParagraph.minutes_id.not_in(secret_ids))
    return {Kind.EARLIER_MEETING: minutes, Kind.EARLIER_PARAGRAPH: paragraphs}


def build_initiative_condition(actor: Actor) -> ColumnElement[bool]:
    if READ_INITIATIVE.allows(actor, InitiativeAccess()):  # also when one is on no owner's side
        return true()
    return initiatives.build_owned_filter(actor.person_id) if READ_INITIATIVE.allows(actor) else false()


def _map_readable_reports_and_requests(actor: Actor) -> dict[Kind, Ids]:
    """Select sent reports and payment requests; marked ones for register readers and writers."""
    may_open_marked = (
        true() if READ_REGISTER.allows(actor) else initiatives.build_owned_filter(actor.person_id, writing=True)
    )
    may_read = build_initiative_condition(actor)
    return {
        kind: _hoist(select(key).join(Initiative).where(may_read, or_(may_open_marked, not_(is_confidential))))
        for kind, key, is_confidential in (
            (Kind.REPORT, ProgressReport.id, access.build_confidential_filter()),
            (Kind.REQUISITION, PaymentRequest.id, payments.build_confidential_filter()),
        )
    }


def _build_per_capsulam_condition(actor: Actor) -> ColumnElement[bool]:
    if READ_PER_CAPSULAM.allows(actor, PerCapsulamDecision(sent_at=None)):
        return true()
    sent = READ_PER_CAPSULAM.allows(actor, PerCapsulamDecision(sent_at=datetime.max))  # noqa: DTZ901 -- any moment
    return PerCapsulamDecision.sent_at.is_not(None) if sent else false()


def _build_meeting_condition(permission: Permission, actor: Actor, bodies: tuple[int, ...]) -> ColumnElement[bool]:
    """Build the condition for meetings that a permission allows, by body, state and summons."""
    alternatives: list[ColumnElement[bool]] = [false()]
    for (states, is_summoned), body_ids in _map_allowed_meeting_states(permission, actor, bodies).items():
        conditions: list[Any] = [Meeting.state.in_(states)]
        if is_summoned is not None:
            conditions.append(Meeting.calendar_sequence > 0 if is_summoned else Meeting.calendar_sequence == 0)
        alternatives.append(and_(Meeting.body_id.in_(body_ids), *conditions))
    return or_(*alternatives)


@lru_cache(maxsize=1024)
def _map_allowed_meeting_states(
    permission: Permission, actor: Actor, bodies: tuple[int, ...]
) -> dict[tuple[tuple[MeetingState, ...], bool | None], list[int]]:
    """Map (meeting states, summoned or None for both) to the bodies that are permitted."""
    bodies_by_states: dict[tuple[tuple[MeetingState, ...], bool | None], list[int]] = defaultdict(list)
    for body_id in bodies:
        summoned_states, unsummoned_states = (
            {
                state
                for state in MeetingState
                if permission.allows(actor, Meeting(body_id=body_id, state=state, calendar_sequence=int(is_summoned)))
            }
            for is_summoned in (True, False)
        )
        for states, is_summoned in (
            (summoned_states & unsummoned_states, None),
            (summoned_states - unsummoned_states, True),
            (unsummoned_states - summoned_states, False),
        ):
            if states:
                bodies_by_states[tuple(sorted(states)), is_summoned].append(body_id)
    return dict(bodies_by_states)
