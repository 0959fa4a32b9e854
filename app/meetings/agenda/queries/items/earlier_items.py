"""Find the earlier agenda items of a waiting matter or a case that comes before a meeting again.

A matter that is tabled, left untreated or moved gets a new item. That item takes over the text, annexes and secrecy
marks of the earlier ones. An item's ``ruling`` is the decision that it proposes on an application or another matter.
"""

from collections.abc import Collection, Sequence
from typing import NamedTuple

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.register.models import Record, RecordFile
from app.documents.files.models import Document, FileVersion
from app.kernel.core.hooks import QuestionHook
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.models import AgendaItem, Annex, ItemCopy, LeftMark, Meeting, QuotedMatter
from app.meetings.agenda.queries.items.agenda import list_item_annexes, list_items_about_case
from app.meetings.agenda.queries.meeting.meetings import ItemRow


class ParagraphSummary(NamedTuple):
    """The state and text of the § that an agenda item has in the minutes."""

    is_decided: bool
    is_signed: bool
    heading: str
    background: str
    free_texts: Sequence[str]  # the att-satser that no ruling generates, as they read when the § was left untreated


paragraph_summary: QuestionHook[[Session, int], ParagraphSummary | None] = QuestionHook()
"""Given an item's id, the minutes package returns the summary of its §, or None if it has no §."""


def find_paragraph_summary(session: Session, item: AgendaItem) -> ParagraphSummary | None:
    return paragraph_summary(session, item.id)


def list_for_matters(session: Session, matter_ids: Collection[int]) -> Sequence[AgendaItem]:
    """List the items that were made from these waiting matters, the newest first."""
    # A ``QuotedMatter`` links a waiting matter to each item that has copied its text.
    item_ids = select(QuotedMatter.agenda_item_id).where(QuotedMatter.waiting_matter_id.in_(matter_ids))
    return session.scalars(select(AgendaItem).where(AgendaItem.id.in_(item_ids)).order_by(AgendaItem.id.desc())).all()


def list_for_case(session: Session, case_id: int) -> list[AgendaItem]:
    """List a case's decision items since its last decided ruling, the newest first."""
    items = []
    for item in sorted(list_items_about_case(session, case_id), key=lambda item: -item.id):
        paragraph = find_paragraph_summary(session, item) if item.ruling else None
        if paragraph and paragraph.is_decided:
            break
        if item.kind is ItemKind.DECISION:
            items.append(item)
    return items


def find_outdated_ids(session: Session, item: AgendaItem, matter_ids: Collection[int], case_id: int | None) -> set[int]:
    """Return the ids of the other items whose secrecy mark ``item`` should not inherit.

    Only a matter's newest item passes its mark on, so that a mark which the office has cleared there does not come
    back from an older item. An item that the same body has decided in signed minutes passes nothing on either.
    """
    newest_ids: set[int] = set()
    older_ids: set[int] = set()
    for matter_id in matter_ids:
        item_ids = [other.id for other in list_for_matters(session, [matter_id]) if other is not item]
        newest_ids.update(item_ids[:1])
        older_ids.update(item_ids[1:])
    outdated_ids = older_ids - newest_ids
    if case_id:
        outdated_ids |= _find_outdated_in_case(session, item, case_id)
    return outdated_ids


def _find_outdated_in_case(session: Session, item: AgendaItem, case_id: int) -> set[int]:
    """Return the case's other items that have been copied, repeated by a newer item, or decided and signed."""
    others = [other for other in list_for_case(session, case_id) if other is not item]
    if not others:
        return set()
    original_ids = select(ItemCopy.original_id).where(ItemCopy.agenda_item_id.in_([other.id for other in others]))
    outdated_ids = set(session.scalars(original_ids))
    newer_subjects = set()
    for other in others:  # the newest first
        # One body's items have the same subject if both propose a ruling, or have the same heading.
        subject = (other.meeting.body_id, None if other.ruling else other.heading)
        is_same_body = other.meeting.body_id == item.meeting.body_id
        paragraph = find_paragraph_summary(session, other) if is_same_body else None
        if subject in newer_subjects or (paragraph and paragraph.is_decided and paragraph.is_signed):
            outdated_ids.add(other.id)
        newer_subjects.add(subject)
    return outdated_ids


def list_paragraph_annexes(session: Session, paragraph_id: int) -> Sequence[Annex]:
    """List the annexes that were uploaded to a § at the meeting, without any that is generated from its ruling."""
    statement = select(Annex).filter_by(paragraph_id=paragraph_id, ruling_digest=None)
    return session.scalars(statement.order_by(Annex.number)).all()


def list_left_marks(session: Session, matter_ids: Collection[int], case_id: int | None) -> Sequence[LeftMark]:
    """List the secrecy marks that were saved when items of these matters or this case were removed."""
    is_wanted = LeftMark.waiting_matter_id.in_(matter_ids) | LeftMark.case_id.in_([case_id] if case_id else [])
    return session.scalars(select(LeftMark).where(is_wanted).order_by(LeftMark.id.desc())).all()


def list_added_annexes(session: Session, item: AgendaItem) -> Sequence[Annex]:
    """List the annexes uploaded to an item. Its case's documents are left out: they are attached anew each time."""
    case_file_ids = select(RecordFile.file_version_id).join(Record).where(Record.case_id == item.case_id)
    return session.scalars(
        select(Annex)
        .join(FileVersion, FileVersion.id == Annex.file_version_id)
        .join(Document, Document.id == FileVersion.document_id)
        .where(Annex.agenda_item_id == item.id, Document.kind == "bilaga", FileVersion.id.not_in(case_file_ids))
        .order_by(Annex.number)
    ).all()


class Difference(NamedTuple):
    """The text and annexes that a case's earlier item has and its present item lacks."""

    label: str
    meeting: Meeting
    has_other_text: bool
    annex_titles: list[str]


def list_differences(session: Session, rows: Sequence[ItemRow]) -> list[Difference]:
    """Compare each item that proposes a ruling with the earlier item that it was copied from."""
    rows_by_id = {row.id: row for row in rows if row.ruled}  # ``ruled`` counts the att-satser of its ruling
    if not rows_by_id:
        return []
    statement = select(ItemCopy.agenda_item_id, AgendaItem).join(AgendaItem, AgendaItem.id == ItemCopy.original_id)
    differences = []
    for item_id, earlier in session.execute(statement.where(ItemCopy.agenda_item_id.in_(rows_by_id))).all():
        row = rows_by_id[item_id]
        titles = {annex.title for annex in row.annexes}
        missing_titles = [annex.title for annex in list_item_annexes(session, earlier) if annex.title not in titles]
        # If the earlier item became a §, that has the latest wording.
        earlier_text = find_paragraph_summary(session, earlier) or earlier
        has_background = str(earlier_text.background) in row.background
        has_other_text = not (has_background and set(earlier_text.free_texts).issubset(row.clauses))
        if missing_titles or has_other_text:
            differences.append(Difference(row.label, earlier.meeting, has_other_text, missing_titles))
    return differences
