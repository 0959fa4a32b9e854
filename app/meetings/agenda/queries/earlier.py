"""The items that a matter has had without being decided."""

from collections.abc import Collection, Sequence
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.register.models import Record, RecordFile
from app.documents.files.models import Document, FileVersion
from app.kernel.core.hooks import Hook
from app.meetings.agenda.domain import ItemKind
from app.meetings.agenda.models import AgendaItem, Annex, ItemCopy, LeftMark, Meeting, QuotedMatter
from app.meetings.agenda.queries.agenda import list_item_annexes, list_items_about_case
from app.meetings.agenda.queries.meetings import ItemRow


class ParagraphSummary(NamedTuple):
    """What an item's § says."""

    is_decided: bool
    is_signed: bool
    heading: str
    background: str
    free_texts: Sequence[str]  # the proposal beside a ruling, as it read when the § was left untreated


paragraph_summary: Hook[[Session, int], ParagraphSummary | None] = Hook()
"""The minutes answer for the id of an item that has a §."""


def find_paragraph_summary(session: Session, item: AgendaItem) -> ParagraphSummary | None:
    return next(filter(None, paragraph_summary(session, item.id)), None)


def list_for_matters(session: Session, matter_ids: Collection[int]) -> Sequence[AgendaItem]:
    """List the items that were made from these waiting matters, the newest first."""
    item_ids = select(QuotedMatter.agenda_item_id).where(QuotedMatter.waiting_matter_id.in_(matter_ids))
    return session.scalars(select(AgendaItem).where(AgendaItem.id.in_(item_ids)).order_by(AgendaItem.id.desc())).all()


def list_for_case(session: Session, case_id: int) -> list[AgendaItem]:
    """List a case's items for decision since its last ruling, the newest first."""
    items = []
    for item in sorted(list_items_about_case(session, case_id), key=lambda item: -item.id):
        if item.ruling and (paragraph := find_paragraph_summary(session, item)) and paragraph.is_decided:
            break
        if item.kind is ItemKind.DECISION:
            items.append(item)
    return items


def find_outdated_ids(session: Session, item: AgendaItem, matter_ids: Collection[int], case_id: int | None) -> set[int]:
    """Return the other items that no longer say whether this one is secret.

    A later item has replaced them, and got their mark then; or the same body has decided and signed them.
    """
    lines = [
        [each.id for each in list_for_matters(session, [matter_id]) if each is not item] for matter_id in matter_ids
    ]
    outdated = {item_id for line in lines for item_id in line[1:]} - {line[0] for line in lines if line}
    of_case = [each for each in list_for_case(session, case_id) if each is not item] if case_id else []
    copied = select(ItemCopy.original_id).where(ItemCopy.agenda_item_id.in_([each.id for each in of_case]))
    outdated.update(session.scalars(copied) if of_case else ())
    subjects = set()
    for each in of_case:
        subject = (each.meeting.body_id, None if each.ruling else each.heading)
        paragraph = find_paragraph_summary(session, each) if each.meeting.body_id == item.meeting.body_id else None
        if subject in subjects or (paragraph and paragraph.is_decided and paragraph.is_signed):
            outdated.add(each.id)
        subjects.add(subject)
    return outdated


def list_paragraph_annexes(session: Session, paragraph_id: int) -> Sequence[Annex]:
    """List what was uploaded to a § at the meeting."""
    statement = select(Annex).filter_by(paragraph_id=paragraph_id, ruling_digest=None)
    return session.scalars(statement.order_by(Annex.number)).all()


def list_left_marks(session: Session, matter_ids: Collection[int], case_id: int | None) -> Sequence[LeftMark]:
    is_wanted = LeftMark.waiting_matter_id.in_(matter_ids) | LeftMark.case_id.in_([case_id] if case_id else [])
    return session.scalars(select(LeftMark).where(is_wanted).order_by(LeftMark.id.desc())).all()


def list_added_annexes(session: Session, item: AgendaItem) -> Sequence[Annex]:
    """List what was uploaded to an item. The papers of its case are chosen or made anew each time."""
    case_file_ids = select(RecordFile.file_version_id).join(Record).where(Record.case_id == item.case_id)
    return session.scalars(
        select(Annex)
        .join(FileVersion, FileVersion.id == Annex.file_version_id)
        .join(Document, Document.id == FileVersion.document_id)
        .where(Annex.agenda_item_id == item.id, Document.kind == "bilaga", FileVersion.id.not_in(case_file_ids))
        .order_by(Annex.number)
    ).all()


class Difference(NamedTuple):
    """What a case's earlier item has and its present one lacks."""

    label: str
    meeting: Meeting
    has_other_text: bool
    annex_titles: list[str]


def list_differences(session: Session, rows: Sequence[ItemRow]) -> list[Difference]:
    """Compare the items that propose a ruling with those that they replace."""
    ruled = {row.id: row for row in rows if row.ruled}
    if not ruled:
        return []
    statement = select(ItemCopy.agenda_item_id, AgendaItem).join(AgendaItem, AgendaItem.id == ItemCopy.original_id)
    differences = []
    for item_id, earlier in session.execute(statement.where(ItemCopy.agenda_item_id.in_(ruled))).all():
        row = ruled[item_id]
        titles = {annex.title for annex in row.annexes}
        lacking = [annex.title for annex in list_item_annexes(session, earlier) if annex.title not in titles]
        last = find_paragraph_summary(session, earlier) or earlier
        has_other_text = str(last.background) not in row.background or not set(last.free_texts) <= set(row.clauses)
        if lacking or has_other_text:
            differences.append(Difference(row.label, earlier.meeting, has_other_text, lacking))
    return differences
