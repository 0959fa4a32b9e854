"""A file as a hit: the passage that holds most of the words, and where the reader opens it."""

from collections.abc import Collection, Iterator, Sequence
from functools import reduce
from operator import add
from typing import NamedTuple

from sqlalchemy import ColumnElement, case, false, or_, select
from sqlalchemy.orm import Session, aliased

from app.association.register.domain.permissions import READ_REGISTER
from app.association.register.models import Case, Record, RecordFile
from app.documents.files.models import FileVersion
from app.kernel.core.actor import Actor
from app.kernel.text.sensitive_content import mask_personal_numbers
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN
from app.meetings.agenda.models import Annex, Meeting
from app.meetings.agenda.policies import PLAN_MEETINGS, READ_AGENDA
from app.meetings.agenda.queries.annexes.annex_withdrawal import filter_readable
from app.meetings.agenda.queries.items.agenda import list_annexes
from app.meetings.agenda.queries.summons.sent_papers import load_papers
from app.meetings.legacy_minutes.models import EarlierMinutes
from app.meetings.legacy_minutes.policies import READ_EARLIER
from app.site.search.domain import Holder, SearchDocument
from app.site.search.models import SearchPassage


class WordPatterns(NamedTuple):
    """The substrings of a passage's ``words`` that match a search word: by itself, and inside another."""

    whole: list[str]
    inside: list[str]


def describe_files(
    session: Session, actor: Actor, ids: Collection[int], patterns: Sequence[WordPatterns], with_phrase: Collection[int]
) -> dict[int, SearchDocument]:
    """Build a hit for each file that the actor may find, with its best matching passage.

    ``with_phrase`` are the ids of passages that go before all others.
    """
    hits: dict[int, SearchDocument] = {}
    for list_holders in (_list_records, _list_earlier_minutes, _list_annexes):
        if remaining := set(ids) - hits.keys():
            for hit in list_holders(session, actor, remaining):
                hits.setdefault(hit.id, hit)
    order = [reduce(add, map(_score_passage, patterns)).desc(), SearchPassage.id.asc()]
    if with_phrase:
        order.insert(0, case((SearchPassage.id.in_(with_phrase), 0), else_=1).asc())
    best = (
        select(SearchPassage.id)
        .where(SearchPassage.file_id == FileVersion.id)
        .order_by(*order)
        .limit(1)
        .correlate(FileVersion)
        .scalar_subquery()
    )
    best_passage = aliased(SearchPassage)  # a file without text is found by its name
    rows = session.execute(
        select(FileVersion.id, FileVersion.filename, best_passage.page, best_passage.text)
        .outerjoin_from(FileVersion, best_passage, best_passage.id == best)
        .where(FileVersion.id.in_(hits))
    )
    return {
        row.id: hits[row.id]._replace(
            heading=mask_personal_numbers(row.filename), page=row.page or "", text=row.text or ""
        )
        for row in rows
    }


def _score_passage(patterns: WordPatterns) -> ColumnElement[int]:
    whole, inside = (or_(false(), *map(SearchPassage.words.contains, choices)) for choices in patterns)
    return case((whole, 3), (inside, 2), else_=0)


def _list_records(session: Session, actor: Actor, ids: Collection[int]) -> Iterator[SearchDocument]:
    """Yield a hit per non-voided record with one of the files, for register readers."""
    if not READ_REGISTER.allows(actor):
        return
    rows = session.execute(
        select(RecordFile.file_version_id, Record.dated, Case.number, Case.id, Record.serial)
        .join_from(RecordFile, Record)
        .join(Record.case)
        .where(RecordFile.file_version_id.in_(ids), Record.struck_at.is_(None))
        .order_by(Record.id)
    )
    for row in rows:
        place = Holder.RECORD, row.id, row.serial
        yield SearchDocument(row.file_version_id, "", row.dated, f"{row.number}-{row.serial}", place=place)


def _list_earlier_minutes(session: Session, actor: Actor, ids: Collection[int]) -> Iterator[SearchDocument]:
    rows = session.execute(
        select(RecordFile.file_version_id, EarlierMinutes)
        .join_from(RecordFile, Record)
        .join(EarlierMinutes, EarlierMinutes.case_id == Record.case_id)
        .where(RecordFile.file_version_id.in_(ids), Record.moved_in, Record.struck_at.is_(None))
        .order_by(Record.id)
    )
    for file_id, minutes in rows:
        if READ_EARLIER.allows(actor, minutes):
            yield SearchDocument(file_id, "", minutes.held_on, place=(Holder.EARLIER_MINUTES, minutes.id))


def _list_annexes(session: Session, actor: Actor, ids: Collection[int]) -> Iterator[SearchDocument]:
    """Yield hits for annexes, numbered as the reader sees them, possibly in the summons."""
    holding = select(Annex.meeting_id).where(Annex.file_version_id.in_(ids))
    meetings = select(Meeting).where(Meeting.id.in_(holding)).order_by(Meeting.id.desc())
    for meeting in session.scalars(meetings).all():
        if not READ_AGENDA.allows(actor, meeting):
            continue
        uses_current_agenda = PLAN_MEETINGS.allows(actor) or meeting.state not in AGENDA_OPEN
        rows = (
            list_annexes(session, meeting.id)
            if uses_current_agenda
            else load_papers(session, meeting, as_draft=False).annexes
        )
        for annex in filter_readable(rows, for_office=PLAN_MEETINGS.allows(actor)):
            if annex.file_version_id in ids:
                name, place = f"Bilaga {annex.number}", (Holder.ANNEX, meeting.day, annex.number)
                yield SearchDocument(annex.file_version_id, "", meeting.held_on, name, place=place)
