"""Lists the confidential agenda items and §§, with the documents of their meeting that contain them.

The check for disclosures then looks up where those summonses, minutes, extracts and files were sent or published.
"""

from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass
from itertools import groupby
from typing import Any

from sqlalchemy import CompoundSelect, select, union
from sqlalchemy.orm import Session, joinedload

from app.association.organisation.queries import settings as settings_queries
from app.association.register.models import Record, RecordFile
from app.documents.sealing.models import PdfExport
from app.kernel.database import secrecy
from app.kernel.database.secrecy import Ground
from app.kernel.text.sensitive_content import SensitiveKind
from app.kernel.text.swedish import format_day
from app.meetings.agenda.domain.meeting.progress import scan_summons
from app.meetings.agenda.models import AgendaItem, Annex, Meeting, Summons
from app.meetings.corrections.models import Correction
from app.meetings.minutes.domain.terms import format_label
from app.meetings.minutes.models import Extract, MinutesVersion, Paragraph
from app.meetings.packets.models import Packet
from app.meetings.signing.models import AttestedDocument


@dataclass(frozen=True, slots=True)
class Topic:
    """A confidential agenda item with its §. Either may be missing."""

    meeting: Meeting
    reference: str  # its number and date, in Swedish
    item_id: int | None
    paragraph: Paragraph | None
    grounds: frozenset[Ground]  # the marks that make it confidential; empty if the item has been removed
    rows: Mapping[str, Collection[int]]  # the ids of the documents that contain it, by table

    @property
    def key(self) -> str:
        """An identifier that stays the same when the item gets its §."""
        if self.item_id is None and self.paragraph:
            return f"meeting:{self.meeting.id}:paragraph:{self.paragraph.id}"
        return f"meeting:{self.meeting.id}:item:{self.item_id}"


def list_marked_places(summons: Summons) -> set[str]:
    """Return the places, such as "agenda_item:7", that had a mark when the summons was sent."""
    return {finding.place for finding in scan_summons(summons.data) if finding.what is SensitiveKind.SECRECY}


def iter_topics(session: Session, wanted: Collection[Ground]) -> Iterator[Topic]:
    """Yield the topics that are confidential on any of the ``wanted`` grounds."""
    item_grounds = secrecy.map_grounds(session, AgendaItem)
    paragraph_grounds = secrecy.map_grounds(session, Paragraph)
    is_secret = Paragraph.id.in_(paragraph_grounds) | Paragraph.agenda_item_id.in_(item_grounds)
    paragraphs = session.scalars(select(Paragraph).where(is_secret).order_by(Paragraph.id)).all()
    # A topic is a pair of an item's id and its §. An item has no § until the minutes are begun.
    without_paragraph = item_grounds.keys() - {paragraph.agenda_item_id for paragraph in paragraphs}
    pairs: list[tuple[int | None, Paragraph | None]] = [(row.agenda_item_id, row) for row in paragraphs]
    pairs += [(item_id, None) for item_id in sorted(without_paragraph)]
    for item_id, paragraph in pairs:
        item = session.get_one(AgendaItem, item_id) if item_id else None
        grounds = frozenset(item_grounds.get(item_id or 0, ()))
        if paragraph:
            grounds = grounds.union(paragraph_grounds.get(paragraph.id, ()))
        row = paragraph or item
        if row is not None and not grounds.isdisjoint(wanted):
            meeting = session.get_one(Meeting, row.meeting_id)
            reference = _format_reference(session, meeting, item.sent_as if item else "", paragraph)
            rows = _keep_rows_of_meeting(session, meeting, secrecy.trace(session, row))
            yield Topic(meeting, reference, item_id, paragraph, grounds, rows)


def iter_removed_topics(session: Session) -> Iterator[Topic]:
    """Yield the items that were marked in a summons and later removed from the agenda.

    The next version of the summons announced the removal by the item's heading, so that version counts too.
    """
    on_agenda = {(row.meeting_id, row.id) for row in session.execute(select(AgendaItem.meeting_id, AgendaItem.id))}
    statement = (
        select(Summons)
        .join(Meeting)
        .where(Summons.file_version_id.is_not(None), ~Meeting.is_imported)  # an import renumbers the items
        .options(joinedload(Summons.file_version))
    )
    every_summons = session.scalars(statement.order_by(Summons.meeting_id, Summons.version))
    for meeting_id, group in groupby(every_summons, key=lambda summons: summons.meeting_id):
        versions = list(group)
        number_by_removed_id = {}
        for summons in versions:
            for entry in summons.data.get("arenden", ()):  # its agenda items
                is_removed = (meeting_id, entry["id"]) not in on_agenda
                if is_removed and f"agenda_item:{entry['id']}" in list_marked_places(summons):
                    number_by_removed_id[entry["id"]] = entry["nr"]
        for item_id, number in number_by_removed_id.items():
            has_item = [any(entry["id"] == item_id for entry in row.data.get("arenden", ())) for row in versions]
            # The versions that name the item: those that have it, and each that follows one that had it.
            naming = [row for n, row in enumerate(versions) if has_item[n] or (n > 0 and has_item[n - 1])]
            meeting = session.get_one(Meeting, meeting_id)
            rows = {
                "summons": {summons.id for summons in naming},
                "file_version": _add_pdfs(session, {summons.file_version_id or 0 for summons in naming}),
            }
            reference = f"{_format_reference(session, meeting, number, None)} (utgått)"
            yield Topic(meeting, reference, item_id, None, frozenset(), rows)


def _format_reference(session: Session, meeting: Meeting, item_number: str, paragraph: Paragraph | None) -> str:
    day = format_day(meeting.held_on)
    if paragraph is not None and paragraph.number:
        year = meeting.held_on.year
        pattern = settings_queries.get_charter(session).get_paragraph_pattern(meeting.body_id, year)
        return f"{format_label(pattern, paragraph.number, year)} den {day}"
    return f"Ärende {item_number} i kallelsen till den {day}" if item_number else f"Ett ärende den {day}"


def _keep_rows_of_meeting(session: Session, meeting: Meeting, traced: dict[str, set[int]]) -> dict[str, set[int]]:
    """Narrow the traced rows to this meeting's documents. A later meeting on the matter has a topic of its own."""
    summonses = select(Summons.id).filter_by(meeting_id=meeting.id)
    versions = select(MinutesVersion.id).filter_by(meeting_id=meeting.id)
    extracts = select(Extract.id).where(Extract.minutes_version_id.in_(versions))
    files: CompoundSelect[Any] = union(
        *(
            select(model.file_version_id).filter_by(meeting_id=meeting.id)
            for model in (Summons, Packet, Annex, MinutesVersion, Correction)
        ),
        *(
            select(model.file_version_id).where(model.minutes_version_id.in_(versions))
            for model in (AttestedDocument, Extract)
        ),
        select(RecordFile.file_version_id).join(Record).where(Record.case_id == meeting.case_id),
    )
    meeting_rows = {
        "summons": set(session.scalars(summonses)),
        "minutes_version": set(session.scalars(versions)),
        "extract": set(session.scalars(extracts)),
        "file_version": _add_pdfs(session, set(filter(None, session.scalars(files)))),
    }
    return {kind: ids & traced.get(kind, set()) for kind, ids in meeting_rows.items()}


def _add_pdfs(session: Session, file_ids: set[int]) -> set[int]:
    pdf_ids = session.scalars(select(PdfExport.file_version_id).where(PdfExport.source_id.in_(file_ids)))
    return file_ids | set(filter(None, pdf_ids))
