"""Maintain the agenda item "Meddelanden", which collects the records that are reported to the board.

A record's files become annexes of the item. A record without a readable file gets a bullet in the item's text.
Each reported record has a waiting matter (``matter``). A title may reveal anything, so a record is cited only by its
number until the office has approved the title (``record.is_public``).
"""

from typing import TYPE_CHECKING

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.association.register.services.followers import FormerRecord
from app.documents.files import services as files
from app.documents.files.domain import OCTET_STREAM, choose_annex_title
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import db, secrecy
from app.kernel.text.rich.rich_text import RichText
from app.meetings.agenda import queries
from app.meetings.agenda.domain.items import reported_records
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.domain.meeting.states import is_agenda_shared
from app.meetings.agenda.models import AgendaItem, Meeting, QuotedMatter, WaitingMatter
from app.meetings.agenda.queries.annexes.shared_annexes import list_shared_annexes, list_withdrawn_file_ids
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.queries.items.reported_records import is_withdrawn_annex, list_own_annexes
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.annexes.annex_withdrawal import set_withdrawn
from app.meetings.agenda.services.items import agenda

if TYPE_CHECKING:
    from app.association.register.models import Record
    from app.documents.files.models import FileVersion


def map_obstacles(session: Session, record: Record) -> dict[FileVersion, str]:
    """Map each of the record's files to the reason why it cannot be an annex, or to "" if it can."""
    record_files = (link.file_version for link in record.files)
    return {file: _find_obstacle(session, file) for file in record_files if not file.is_erased}


def _find_obstacle(session: Session, file: FileVersion) -> str:
    try:
        files.refuse_macros(file.sha256, file.filename, file.media_type)
    except DomainError:
        return "filen innehåller makron"
    if file.media_type == OCTET_STREAM:
        return "filen kan inte visas i Klubba"
    return "filen har återkallats från ett sammanträde" if is_withdrawn_annex(session, file.id) else ""


def add_record(session: Session, actor: Actor | None, meeting: Meeting, matter: WaitingMatter) -> AgendaItem:
    """Add a record's files to the item, or a bullet if it has none that the board can read."""
    record = db.require(matter.record)
    queries.lock_meeting(session, meeting.id)
    item = _find_or_add_item(session, actor, meeting)
    matter.heading = reported_records.name_record(record.number)
    readable = [file for file, obstacle in map_obstacles(session, record).items() if not obstacle]
    for position, file in enumerate(readable, start=1):
        annex_file = (_choose_title(session, record, file, position), file.id, _choose_mark(session, record, file))
        annex_files.attach_stored_files(session, actor=actor, meeting=meeting, item_id=item.id, papers=[annex_file])
    for file_id in list_withdrawn_file_ids(session, meeting.id) & {file.id for file in readable}:
        # The file was withdrawn when an earlier report of the record was cancelled.
        set_withdrawn(session, actor, meeting=meeting, file_id=file_id, withdrawn=False)
    if not readable:
        _add_bullet(session, actor, item, matter)
    return item


def _choose_title(session: Session, record: Record, file: FileVersion, position: int) -> str:
    """Return an annex's title: the record's own if it is approved and not secret, else only its number."""
    if not record.is_public or secrecy.list_grounds(session, record):
        return reported_records.format_citation(record.number, position)
    # ``content`` is the record's title. The first file gets that, and the others are named after their filenames.
    words = record.content if position == 1 else choose_annex_title("", file.filename, record.content)
    return reported_records.format_title(words, record.number)


def _choose_mark(session: Session, record: Record, file: FileVersion) -> str:
    """Return the provision to store on the annex, or "" (rule O3). A mark on the record or case needs no copy."""
    linked = {(row.__tablename__, row.id) for row in (record, record.case)}
    grounds = secrecy.list_grounds(session, file)
    return next((ground.provision for ground in grounds if (ground.table, ground.row_id) not in linked), "")


def _find_or_add_item(session: Session, actor: Actor | None, meeting: Meeting) -> AgendaItem:
    """Return the item that has the reported records, else an empty item with the right heading, else a new item."""
    for matter in queries.list_matters_on_agenda(session, meeting.id):
        if matter.record_id:
            return session.get_one(AgendaItem, matter.agenda_item_id)
    items = item_queries.list_item_entities(session, meeting.id)
    same_heading = next(
        (item for item in items if item.heading.casefold() == reported_records.HEADING.casefold()), None
    )
    if same_heading and _is_empty(session, same_heading):
        return same_heading
    heading = reported_records.OTHER_HEADING if same_heading else reported_records.HEADING
    return agenda.add_item(
        session,
        actor=actor,
        meeting=meeting,
        heading=heading,
        kind=ItemKind.NOTIFICATION,
        clauses=reported_records.CLAUSES,
    )


def _is_empty(session: Session, item: AgendaItem) -> bool:
    has_content = item.background or item.case_id or item_queries.list_item_annexes(session, item)
    return not (has_content or queries.list_matters_of_item(session, item.id))


def remove_if_empty(session: Session, actor: Actor | None, item: AgendaItem) -> None:
    """Remove the item if it has only the default proposal and no other content."""
    if item.free_texts == reported_records.CLAUSES and _is_empty(session, item):
        agenda.remove_item(session, actor=actor, meeting=item.meeting, item_id=item.id)


def strike_record(session: Session, actor: Actor | None, item: AgendaItem, matter: WaitingMatter) -> None:
    """Take a record out of the item, and withdraw those of its files that a summons has shared."""
    meeting = item.meeting
    shared_ids = {annex.row.file_version_id for annex in list_shared_annexes(session, meeting)}
    for row in item_queries.list_annexes(session, meeting.id):
        if row.item_id != item.id:  # a file that is also annexed elsewhere on the agenda stays readable
            shared_ids.discard(row.file_version_id)
    for annex in list_own_annexes(session, item, matter):
        if annex.file_version_id in shared_ids:
            set_withdrawn(session, actor, meeting=meeting, file_id=annex.file_version_id, withdrawn=True)
        annex_files.remove_annex(session, actor=actor, meeting=meeting, number=annex.number)
    _strike_bullet(session, actor, item, matter)


def reword_record(
    session: Session, actor: Actor | None, item: AgendaItem, matter: WaitingMatter, former: FormerRecord
) -> None:
    """Update the item with a record's new number and title. Titles that the office has typed keep their words."""
    record = db.require(matter.record)
    retitle_annexes(session, item, matter, former)
    # The old bullet is found by ``matter.heading``, so remove it before that changes.
    had_bullet = _strike_bullet(session, actor, item, matter)
    matter.heading = reported_records.name_record(record.number)
    if had_bullet:
        _add_bullet(session, actor, item, matter)


def retitle_annexes(session: Session, item: AgendaItem, matter: WaitingMatter, former: FormerRecord) -> None:
    record = db.require(matter.record)
    for position, annex in enumerate(list_own_annexes(session, item, matter), start=1):
        if annex.title.startswith(f"{former.content} (") or reported_records.is_citation(annex.title):
            annex.title = _choose_title(session, record, annex.file_version, position)  # Klubba wrote the old one
        else:
            annex.title = annex.title.replace(f"({former.number})", f"({record.number})")


def _add_bullet(session: Session, actor: Actor | None, item: AgendaItem, matter: WaitingMatter) -> None:
    bullet = format_bullet(session, db.require(matter.record))
    agenda.update_item(session, actor, item, background=item.background.append({"punkt": bullet}))
    link_quotation(session, item, matter)


def format_bullet(session: Session, record: Record) -> str:
    is_secret = bool(secrecy.list_grounds(session, record))
    return reported_records.format_bullet(
        record.number, record.content, is_secret=is_secret, is_approved=record.is_public
    )


def link_quotation(session: Session, item: AgendaItem, matter: WaitingMatter) -> None:
    """If the record's bullet quotes its title, link the item to any later secrecy mark."""
    record = db.require(matter.record)
    if record.is_public and not secrecy.list_grounds(session, record):
        session.merge(QuotedMatter(waiting_matter_id=matter.id, agenda_item_id=item.id))


def _strike_bullet(session: Session, actor: Actor | None, item: AgendaItem, matter: WaitingMatter) -> bool:
    """Remove the record's bullet. Return False if there is none, or the office has rewritten it."""
    blocks = item.background.blocks
    others = [block for block in blocks if not reported_records.is_bullet_of(block.get("punkt"), matter.heading)]
    if len(others) == len(blocks):
        return False
    agenda.update_item(session, actor, item, background=RichText.from_blocks(others))
    # Once the agenda is shared, a summons may quote the bullet, so the link that carries secrecy must stay.
    if not is_agenda_shared(item.meeting.state, item.meeting.calendar_sequence):
        session.execute(delete(QuotedMatter).filter_by(waiting_matter_id=matter.id, agenda_item_id=item.id))
    return True
