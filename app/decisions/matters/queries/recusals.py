"""Queries for the recusals (jäv) recorded in a case, in minutes or in answers per capsulam (rules K12, K13)."""

from collections.abc import Collection, Sequence
from datetime import date, datetime
from typing import NamedTuple

from sqlalchemy import and_, false, null, or_, select, type_coerce
from sqlalchemy.orm import Session, aliased

from app.association.accounts.models import Person
from app.decisions.matters.models import RecusalRelease, SignedRuling
from app.decisions.matters.queries.shared_paragraphs import IS_SHARED
from app.decisions.per_capsulam.domain import FormAnswer
from app.decisions.per_capsulam.models import PerCapsulamAnswer, PerCapsulamDecision, PerCapsulamVoter
from app.kernel.core import clock
from app.kernel.core.hooks import QuestionHook
from app.kernel.database import db, memo
from app.kernel.database.prepared_statements import Statement, prepared
from app.kernel.text.swedish import format_day
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.domain.terms import ChangeKind, Ruling
from app.meetings.minutes.models import Attendance, AttendanceChange, Paragraph

grant_cases: QuestionHook[[Session], Sequence[Collection[int]]] = QuestionHook()
"""Returns, for each grant that has been changed or continued, its own case id and those of the changes."""


class Recusal(NamedTuple):
    """A person's recusal that is in force in a case. It may have been recorded in a related case."""

    case_id: int
    person_id: int
    name: str
    recorded_on: date

    @property
    def sentence(self) -> str:
        return f"{self.name} antecknades som jävig i ärendet den {format_day(self.recorded_on)}."


class _Entry(NamedTuple):
    """A row of ``_select_entries``. One from minutes has ``held_on``; one per capsulam has ``answered_at``."""

    case_id: int
    person_id: int
    name: str
    held_on: date | None
    answered_at: datetime | None
    is_dismissed: bool  # the body has tried the question and found no jäv

    @property
    def day(self) -> date:
        return self.held_on or clock.local_date(db.require(self.answered_at))


def map_related_cases(session: Session, case_ids: Collection[int]) -> dict[int, set[int]]:
    """Map each case to itself and the cases that share its recusals: a grant and all its changes count as one."""
    groups = memo.memoize(session, "cases of grants", lambda: grant_cases(session)) if case_ids else ()
    return {case_id: {case_id}.union(*(group for group in groups if case_id in group)) for case_id in case_ids}


def list_recusals(session: Session, case_ids: Collection[int | None], on: date | None = None) -> list[Recusal]:
    """List the recusals in force in these cases, today or on the day ``on``. Every check of jäv asks this function.

    Only a person's latest entry in the related cases counts. A recusal ends when the body later finds no jäv, or the
    office releases it.
    """
    related = map_related_cases(session, list(filter(None, case_ids)))
    ids = sorted(set[int]().union(*related.values()))
    entries = db.fetch_all(session, _Entry, _select_entries(case_ids=ids)) if ids else []
    # On the same day, a recusal sorts after a dismissal and so overrides it.
    entries.sort(key=lambda entry: (entry.day, not entry.is_dismissed, entry.name))
    releases = list_releases(session, related) if entries else ()
    recusals = []
    for case_id, related_ids in related.items():
        own_releases = [row for row in releases if row.case_id in related_ids]
        latest = {}
        for entry in entries:
            is_mistake = any(_is_mistake(entry, row) for row in own_releases)
            if entry.case_id in related_ids and (on is None or entry.day <= on) and not is_mistake:
                latest[entry.person_id] = entry
        recusals += [
            Recusal(case_id, entry.person_id, entry.name, entry.day)
            for entry in latest.values()
            if not (entry.is_dismissed or any(_has_ceased(entry, row, on) for row in own_releases))
        ]
    return recusals


def _is_mistake(entry: _Entry, release: RecusalRelease) -> bool:
    """Return whether the office says that this day's recusal was recorded by mistake. An earlier one then stands."""
    is_same = (release.person_id, release.recorded_through) == (entry.person_id, entry.day)
    return is_same and release.ceased_on is None and not entry.is_dismissed


def _has_ceased(entry: _Entry, release: RecusalRelease, on: date | None) -> bool:
    """Return whether the office has ended the recusal. A release covers those recorded up to ``recorded_through``."""
    has_ceased = release.ceased_on is not None and (on is None or release.ceased_on <= on)
    return release.person_id == entry.person_id and entry.day <= release.recorded_through and has_ceased


def list_releases(session: Session, case_ids: Collection[int]) -> Sequence[RecusalRelease]:
    ids = set[int]().union(*map_related_cases(session, case_ids).values())
    statement = select(RecusalRelease).where(RecusalRelease.case_id.in_(ids))
    return session.scalars(statement.order_by(RecusalRelease.id)).all()


@prepared
def _select_entries(*, case_ids: Sequence[int]) -> Statement:
    """Select the recusals in minutes, which span a range of §§, together with those in answers per capsulam."""
    first = aliased(Paragraph)  # the recusal's first §
    last = aliased(Paragraph)  # its last §; without one it lasts for the rest of the meeting
    covers = and_(first.position <= Paragraph.position, or_(last.id.is_(None), Paragraph.position <= last.position))
    own = select(Paragraph.id, Paragraph.case_id).where(Paragraph.case_id.in_(case_ids))
    shared = select(SignedRuling.paragraph_id, SignedRuling.case_id).where(
        IS_SHARED, SignedRuling.case_id.in_(case_ids)
    )
    treated = own.union(shared).subquery()
    minuted = (
        select(
            treated.c.case_id,
            Attendance.person_id,
            Person.name.label("name"),
            Meeting.held_on,
            type_coerce(null(), PerCapsulamAnswer.answered_at.type).label("answered_at"),
            (AttendanceChange.ruling == Ruling.NOT_RECUSED).label("is_dismissed"),
        )
        .select_from(treated)
        .join(Paragraph, Paragraph.id == treated.c.id)
        .join(Meeting, Meeting.id == Paragraph.meeting_id)
        .join(Attendance, Attendance.meeting_id == Paragraph.meeting_id)
        .join(Person, Person.id == Attendance.person_id)
        .join(AttendanceChange, AttendanceChange.attendance_id == Attendance.id)
        .join(first, first.id == AttendanceChange.from_paragraph_id)
        .outerjoin(last, last.id == AttendanceChange.to_paragraph_id)
        .where(AttendanceChange.kind == ChangeKind.RECUSED, covers)
    )
    answered = (
        select(
            PerCapsulamDecision.case_id,
            PerCapsulamVoter.person_id,
            Person.name,
            null(),
            PerCapsulamAnswer.answered_at,
            false(),
        )
        .select_from(PerCapsulamAnswer)
        .join(PerCapsulamDecision, PerCapsulamDecision.id == PerCapsulamAnswer.decision_id)
        .join(PerCapsulamVoter, PerCapsulamVoter.id == PerCapsulamAnswer.voter_id)
        .join(Person, Person.id == PerCapsulamVoter.person_id)
        .where(PerCapsulamDecision.case_id.in_(case_ids), PerCapsulamAnswer.form == FormAnswer.RECUSED)
    )
    return minuted.union_all(answered)
