"""The papers as the summons sent them, which everyone but the office reads (rule SUM).

The agenda can still be edited after the summons. What was sent is frozen with the summons, and its
annexes are registered with it; nothing is copied for the readers. A withdrawn annex is left out.
"""

import json
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any

from sqlalchemy import Row, Select, Text, cast, func, select
from sqlalchemy.orm import Session, aliased

from app.association.register.models import Record, RecordFile
from app.documents.files.models import FileVersion
from app.kernel.core.errors import NotFound
from app.kernel.core.hooks import QuestionHook
from app.kernel.database import db, secrecy
from app.meetings.agenda.domain.items.agenda import ItemDetails, ItemKind, StandingPart, classify_standing_heading
from app.meetings.agenda.domain.meeting.hours import format_day_with_weekday
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN, UNSENT, MeetingState
from app.meetings.agenda.domain.summons.revision_text import COLUMNS
from app.meetings.agenda.models import AgendaItem, Annex, Meeting, Summons
from app.meetings.agenda.queries.annexes.annex_withdrawal import filter_readable, is_withdrawn
from app.meetings.agenda.queries.items.agenda import find_annex_by_number, list_annexes, load_agenda
from app.meetings.agenda.queries.meeting.meetings import AnnexRow, Convened, Convenee, ItemRow, Papers, SentPapers
from app.meetings.agenda.queries.meeting.time_and_place import get_announced_time

_MAX_VERSION = 2**31 - 1  # a version that no sending reaches
_IS_SENT = AgendaItem.sent_as != ""

settled_between_meetings: QuestionHook[[Session, Collection[str]], Mapping[str, str]] = QuestionHook()
"""Answers, by case number, with a sentence on each of these cases that was settled between meetings."""

withdrawn_cases: QuestionHook[[Session, Collection[str]], Mapping[str, bool]] = QuestionHook()
"""Answers, for those of these case numbers that are applications, whether each has been withdrawn."""

annex_text: QuestionHook[[Meeting, AnnexRow], object] = QuestionHook()
"""The reader answers with the annex as it stands among the papers, with its text."""

WITHDRAWN_SENTENCE = "Sökanden har återtagit ansökan."


def format_time_and_place(meeting: Meeting) -> dict[str, str]:
    """Build the ``tid`` part of a summons context; pages show the same texts."""
    return {
        "dag": format_day_with_weekday(meeting.held_on),
        "klockslag": meeting.hours.text,
        "plats": meeting.place,
        "detaljer": meeting.announced_details,
        "lank": meeting.digital_link,
    }


def is_moved(meeting: Meeting, sent: Summons) -> bool:
    """Return whether the meeting's day differs from the one in the summons."""
    return bool(sent.data["tid"]["dag"] != format_day_with_weekday(meeting.held_on))


def load_papers(session: Session, meeting: Meeting, *, as_draft: bool) -> Papers:
    """Return the meeting's items and annexes: the draft for the office, else as sent.

    Items added at the meeting itself are always included. A meeting without a summons shows its
    draft to everyone who may read it.
    """
    unsent = meeting.state in UNSENT and not meeting.calendar_sequence
    use_draft = as_draft or unsent
    sent = None if use_draft else find_sent_papers(session, meeting)
    if sent is None:
        annex_rows = filter_readable(list_annexes(session, meeting.id), for_office=as_draft)
        return Papers(load_agenda(session, meeting.id, annex_rows), annex_rows, format_time_and_place(meeting))
    current_time = format_time_and_place(meeting)
    # Pages show the current day, so do not put another day's hours beside it.
    told_time = get_announced_time(session, meeting, sent.time)
    shown_time = told_time if told_time.get("dag") == current_time["dag"] else current_time
    items = _mark_settled(session, meeting, sent)
    if meeting.state in AGENDA_OPEN:
        return Papers(items, sent.annexes, shown_time, sent)
    late_items = tuple(item for item in load_agenda(session, meeting.id, ()) if item.added_late)
    return Papers((*items, *late_items), sent.annexes, shown_time, sent)


def _mark_settled(session: Session, meeting: Meeting, sent: SentPapers) -> tuple[ItemRow, ...]:
    """Mark the sent items whose cases have been withdrawn or settled between meetings, and removed applications."""
    gone = _list_gone(session, meeting, sent.items) if sent.kept_count < len(sent.items) else []
    # An application that is withdrawn during the meeting keeps its item.
    candidates = sent.items if meeting.state is MeetingState.IN_SESSION else gone
    numbers = {item.case_number for item in candidates if item.case_number}
    applications = withdrawn_cases(session, numbers) if numbers else {}
    withdrawn = {number for number in applications if applications[number]}
    has_ruling = select(AgendaItem.id).where(AgendaItem.meeting_id == meeting.id, AgendaItem.ruling.is_not(None))
    ruled_ids = set(session.scalars(has_ruling)) if withdrawn else set()
    gone_numbers = {item.case_number for item in gone if item.case_number}
    sentences = settled_between_meetings(session, gone_numbers) if gone_numbers else {}
    taken_off = (gone_numbers & applications.keys()) - sentences.keys() - withdrawn
    if taken_off:
        taken_off -= {item.case_number for item in load_agenda(session, meeting.id, ())}

    def mark(item: ItemRow) -> ItemRow:
        if item.case_number in withdrawn and (item in gone or item.id in ruled_ids):
            return item._replace(settled=WITHDRAWN_SENTENCE, is_withdrawn=True)
        if item.case_number in taken_off:
            return item._replace(settled="Ärendet har tagits från dagordningen.", is_taken_off=True)
        return item._replace(settled=sentences.get(item.case_number, "")) if item in gone else item

    return tuple(map(mark, sent.items))


def _list_gone(session: Session, meeting: Meeting, items: Sequence[ItemRow]) -> list[ItemRow]:
    """List the sent items that have left the agenda. An imported summons has the ids of another installation."""
    present_rows = session.execute(
        select(AgendaItem.id, AgendaItem.sent_as).filter_by(meeting_id=meeting.id).where(_IS_SENT)
    ).all()
    if meeting.is_imported:
        return [item for item in items if item.label not in {row.sent_as for row in present_rows}]
    return [item for item in items if item.id not in {row.id for row in present_rows}]


def list_items_taken_off(session: Session, meeting: Meeting) -> list[ItemRow]:
    """List the last summons's items that are not on the agenda, not even as a new item about the same case."""
    sent = find_sent_papers(session, meeting)
    if sent is None or sent.kept_count >= len(sent.items):
        return []
    numbers = {item.case_number for item in load_agenda(session, meeting.id, ()) if item.case_number}
    gone = _list_gone(session, meeting, _mark_settled(session, meeting, sent))
    return [item for item in gone if item.case_number not in numbers]


def list_settled_items(session: Session, meeting: Meeting) -> list[ItemRow]:
    """List the last summons's items that have been withdrawn or settled since."""
    sent = find_sent_papers(session, meeting)
    return [item for item in _mark_settled(session, meeting, sent) if item.settled] if sent else []


def find_sent_papers(session: Session, meeting: Meeting, version: int | None = None) -> SentPapers | None:
    """Return the contents of the newest summons with a document, optionally up to a version."""
    newest = session.execute(_select_summons_document(meeting.id, min(version or _MAX_VERSION, _MAX_VERSION))).first()
    if newest is None:
        return None
    summons_version, file_id, context_json, kept_count = newest
    rows = session.execute(_select_summons_files(meeting, file_id)).all()
    # The board reads a secret annex only while it is on the agenda.
    closed_ids = secrecy.map_grounds(session, FileVersion, [row.id for row in rows if row.is_removed])
    files = [_build_file_row(row, is_closed=row.id in closed_ids) for row in rows]
    return _parse_sent_papers(summons_version, context_json or "{}", files)._replace(kept_count=kept_count)


def get_annex_for_reader(
    session: Session, meeting: Meeting, number: int, *, as_draft: bool, version: int | None = None
) -> AnnexRow:
    """Return the annex with a number, as this reader sees the papers; raises NotFound.

    With ``version`` it is the annex sent with that summons. An annex that the office has removed
    since is available to readers of the summons until it is withdrawn. Once the meeting has begun, the
    numbers are those of the minutes. ``as_draft`` is for the office.
    """
    if version is None:
        papers = load_papers(session, meeting, as_draft=as_draft or meeting.state not in AGENDA_OPEN)
        annex_row = find_annex_by_number(filter_readable(papers.annexes, for_office=as_draft), number)
        if annex_row is not None:
            return annex_row
    sent = db.or_404(find_sent_papers(session, meeting, version))
    annexes = filter_readable((*sent.annexes, *sent.withdrawn), for_office=as_draft)
    annex_row = find_annex_by_number(annexes, number)
    if annex_row is None and find_annex_by_number((*sent.annexes, *sent.withdrawn), number):
        raise NotFound("Bilagan är återkallad. Fråga kansliet om du behöver den.")
    return db.or_404(annex_row)


def find_sent_context_json(session: Session, meeting_id: int) -> str | None:
    """Return the newest summons's template context as JSON; None if none has been sent."""
    newest = session.execute(_select_summons_document(meeting_id, _MAX_VERSION)).first()
    return newest.data if newest else None


def _select_summons_document(meeting_id: int, version: int) -> Select[*tuple[Any, ...]]:
    """Select the newest summons document up to a version, with its context as JSON."""
    kept_count = select(func.count()).where(AgendaItem.meeting_id == meeting_id, _IS_SENT).scalar_subquery()
    return (
        select(Summons.version, FileVersion.id, cast(FileVersion.data, Text).label("data"), kept_count)
        .join(FileVersion, FileVersion.id == Summons.file_version_id)
        .where(Summons.meeting_id == meeting_id, Summons.version <= version)
        .order_by(Summons.version.desc())
        .limit(1)
    )


def _select_summons_files(meeting: Meeting, file_id: int) -> Select[*tuple[Any, ...]]:
    """Select the files that were registered with a summons, in annex order."""
    summons = aliased(RecordFile)
    current = aliased(FileVersion)
    on_agenda = select(current.document_id).join(Annex, Annex.file_version_id == current.id)
    return (
        select(FileVersion.id, FileVersion.filename, FileVersion.media_type, FileVersion.size, FileVersion.sha256)
        .add_columns(is_withdrawn(meeting.id, FileVersion.id).label("is_withdrawn"))
        .add_columns(
            FileVersion.document_id.not_in(on_agenda.where(Annex.meeting_id == meeting.id)).label("is_removed")
        )
        .join(RecordFile, RecordFile.file_version_id == FileVersion.id)
        .join(Record, Record.id == RecordFile.record_id)
        .join(summons, summons.record_id == Record.id)
        .where(Record.case_id == meeting.case_id, summons.file_version_id == file_id, FileVersion.id != file_id)
        .order_by(RecordFile.id)
    )


def _build_file_row(file: Row[*tuple[Any, ...]], *, is_closed: bool) -> AnnexRow:
    """Return a sent file as an annex that has no place yet."""
    row = AnnexRow(0, 0, "", None, file.id, file.filename, file.media_type, file.size, file.sha256)
    return row._replace(is_withdrawn=is_closed or bool(file.is_withdrawn))


def _parse_sent_papers(version: int, context_json: str, files: Sequence[AnnexRow]) -> SentPapers:
    context = json.loads(context_json)
    all_rows = tuple(_parse_annexes(context, files))
    annex_rows = filter_readable(all_rows)
    return SentPapers(
        version,
        context.get("tid", {}),
        str(context.get("sammankallande", "")),
        Convened(*(_parse_convenees(context.get(column, ())) for column in COLUMNS)),
        tuple(_parse_item(item, position, annex_rows) for position, item in enumerate(context.get("arenden", ()), 1)),
        tuple(sorted(annex_rows, key=lambda annex: annex.number)),
        withdrawn=tuple(annex for annex in all_rows if annex.is_withdrawn),
        round_table=context.get("ansokningar", ()),
    )


def _parse_convenees(column: Iterable[Mapping[str, str]]) -> tuple[Convenee, ...]:
    """Parse a column of a summons into convenees that have no id or e-mail address."""
    return tuple(
        Convenee(0, person["namn"], person["roll"], person["organisation"], "", required=True) for person in column
    )


def _parse_annexes(context: Mapping[str, Any], files: Sequence[AnnexRow]) -> Iterator[AnnexRow]:
    """Yield every annex that the summons names with its file.

    A summons of 0.1.0 names no checksums: there the files come in the numbers' order.
    """
    listed_annexes: list[tuple[int | None, Mapping[str, str]]] = [
        (item["id"], annex) for item in context.get("arenden", ()) for annex in item["bilagor"]
    ]
    listed_annexes += [(None, annex) for annex in context.get("ovriga_bilagor", ())]
    listed_annexes.sort(key=lambda pair: int(pair[1]["nr"]))
    files_by_sha256 = {file.sha256: file for file in files}
    in_order: Sequence[AnnexRow | None] = files if len(files) == len(listed_annexes) else [None] * len(listed_annexes)
    for (item_id, annex), file_by_position in zip(listed_annexes, in_order, strict=True):
        file = file_by_position  # two files may have the same bytes, and only one be withdrawn
        if file is None or file.sha256 != annex.get("sha256"):
            file = files_by_sha256.get(annex.get("sha256", ""), file)
        if file is not None:
            provision = annex.get("sekretess", "")
            yield file._replace(number=int(annex["nr"]), title=annex["titel"], item_id=item_id, secrecy=provision)


def _parse_item(item: Mapping[str, Any], position: int, annex_rows: Sequence[AnnexRow]) -> ItemRow:
    """Return an item as a row like those of the agenda; its background is the frozen blocks."""
    blocks = item["bakgrund"] or [{"punkt": point} for point in item["punkter"]]
    return ItemRow(
        label=item["nr"],
        clauses=tuple(item["att"]),
        annexes=tuple(annex for annex in annex_rows if annex.item_id == item["id"]),
        id=item["id"],
        position=position,
        kind=ItemKind(item["slag"]) if "slag" in item else _guess_item_kind(item),
        standing=StandingPart(item["fast"]) if "fast" in item else classify_standing_heading(item["rubrik"]),
        heading=item["rubrik"],
        background=json.dumps(blocks, ensure_ascii=False) if blocks else "",
        presenter=item["foredragande"].removeprefix("Föredragande: "),
        case_number=item["dnr"],
        sent_as=item["nr"],
        details=ItemDetails(election_of=item.get("val", "")),
        secrecy=item.get("sekretess", ""),
        frozen=True,
        at=item.get("tid", ""),
    )


def _guess_item_kind(item: Mapping[str, Any]) -> ItemKind:
    """Guess the kind of an item in a summons of 0.1.0, which does not name it."""
    if item.get("val"):
        return ItemKind.ELECTION
    return ItemKind.DECISION if item["att"] else ItemKind.INFORMATION
