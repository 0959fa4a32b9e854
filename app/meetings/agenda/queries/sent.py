"""The papers as the summons sent them, which everyone but the office reads (rule SUM).

The agenda can still be edited after the summons. What was sent is frozen with the summons, and its
annexes are registered with it; nothing is copied for the readers.
"""

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any

from sqlalchemy import Select, Text, cast, select
from sqlalchemy.orm import Session, aliased

from app.association.register.models import Record, RecordFile
from app.documents.files.models import FileVersion
from app.kernel.database import db
from app.meetings.agenda.domain import AGENDA_OPEN, UNSENT, day_in_words
from app.meetings.agenda.domain.agenda import ItemDetails, ItemKind, StandingPart, standing_of
from app.meetings.agenda.domain.changes import COLUMNS
from app.meetings.agenda.models import Meeting, Summons
from app.meetings.agenda.queries.agenda import agenda, annexes, numbered
from app.meetings.agenda.queries.meetings import (
    AnnexRow,
    Convened,
    Convenee,
    ItemRow,
    Papers,
    SentPapers,
)

_LAST = 2**31 - 1  # a version that no sending reaches


def time_and_place(meeting: Meeting) -> dict[str, str]:
    """Build the ``tid`` part of a summons context; pages show the same texts."""
    return {
        "dag": day_in_words(meeting.held_on),
        "klockslag": meeting.hours.text,
        "plats": meeting.place,
        "detaljer": meeting.details,
        "lank": meeting.digital_link,
    }


def is_moved(meeting: Meeting, sent: Summons) -> bool:
    """Return whether the meeting's day differs from the one in the summons."""
    return bool(sent.data["tid"]["dag"] != day_in_words(meeting.held_on))


def papers(session: Session, meeting: Meeting, *, written: bool) -> Papers:
    """Return the meeting's items and annexes: the draft for the office, else as sent.

    Items added at the meeting itself are always included. A meeting without a summons shows its
    draft to everyone who may read it.
    """
    unsent = meeting.state in UNSENT and not meeting.calendar_sequence
    drafted = written or unsent
    sent = None if drafted else sent_papers(session, meeting)
    if sent is None:
        found = annexes(session, meeting.id)
        return Papers(agenda(session, meeting.id, found), found, time_and_place(meeting))
    now = time_and_place(meeting)
    # Pages show the current day, so do not put another day's hours beside it.
    at = sent.time if sent.time.get("dag") == now["dag"] else now
    if meeting.state in AGENDA_OPEN:
        return Papers(sent.items, sent.annexes, at, sent)
    late = tuple(item for item in agenda(session, meeting.id, ()) if item.added_late)
    return Papers((*sent.items, *late), sent.annexes, at, sent)


def sent_papers(
    session: Session, meeting: Meeting, version: int | None = None
) -> SentPapers | None:
    """Return the contents of the newest summons with a document, optionally up to a version."""
    newest = session.execute(_document(meeting.id, min(version or _LAST, _LAST))).first()
    if newest is None:
        return None
    number, file_id, data = newest
    files = session.execute(_files(meeting.case_id, file_id)).all()
    return _read(number, data or "{}", files)


def annex_read(
    session: Session, meeting: Meeting, number: int, *, written: bool, version: int | None = None
) -> AnnexRow:
    """Return the annex with a number, as this reader sees the papers; raises NotFound.

    With ``version`` it is the annex sent with that summons. An annex that the office has removed
    since is still available to readers of the summons. Once the meeting has begun, the numbers are
    those of the minutes.
    """
    if version is None:
        written = written or meeting.state not in AGENDA_OPEN
        found = numbered(papers(session, meeting, written=written).annexes, number)
        if found is not None:
            return found
    sent = sent_papers(session, meeting, version)
    return db.or_404(numbered(sent.annexes, number) if sent else None)


def sent_data(session: Session, meeting_id: int) -> str | None:
    """Return the newest summons's template context as JSON; None if none has been sent."""
    newest = session.execute(_document(meeting_id, _LAST)).first()
    return newest.data if newest else None


def _document(meeting_id: int, version: int) -> Select[*tuple[Any, ...]]:
    return (
        select(Summons.version, FileVersion.id, cast(FileVersion.data, Text).label("data"))
        .join(FileVersion, FileVersion.id == Summons.file_version_id)
        .where(Summons.meeting_id == meeting_id, Summons.version <= version)
        .order_by(Summons.version.desc())
        .limit(1)
    )


def _files(case_id: int, file_id: int) -> Select[*tuple[Any, ...]]:
    """Select the files that were registered with a summons, in annex order."""
    summons = aliased(RecordFile)
    return (
        select(
            FileVersion.id,
            FileVersion.filename,
            FileVersion.media_type,
            FileVersion.size,
            FileVersion.sha256,
        )
        .join(RecordFile, RecordFile.file_version_id == FileVersion.id)
        .join(Record, Record.id == RecordFile.record_id)
        .join(summons, summons.record_id == Record.id)
        .where(
            Record.case_id == case_id,
            summons.file_version_id == file_id,
            FileVersion.id != file_id,
        )
        .order_by(RecordFile.id)
    )


def _read(version: int, data: str, files: Sequence[tuple[Any, ...]]) -> SentPapers:
    context = json.loads(data)
    found = tuple(_annexes(context, files))
    return SentPapers(
        version,
        context.get("tid", {}),
        str(context.get("sammankallande", "")),
        Convened(*(_people(context.get(column, ())) for column in COLUMNS)),
        tuple(
            _item(item, place, found) for place, item in enumerate(context.get("arenden", ()), 1)
        ),
        tuple(sorted(found, key=lambda annex: annex.number)),
    )


def _people(column: Iterable[Mapping[str, str]]) -> tuple[Convenee, ...]:
    return tuple(
        Convenee(0, one["namn"], one["roll"], one["organisation"], "", required=True)
        for one in column
    )


def _annexes(context: Mapping[str, Any], files: Sequence[tuple[Any, ...]]) -> Iterator[AnnexRow]:
    """Yield every annex that the summons names with its file.

    A summons of the first release names no checksums: there the files come in the numbers' order.
    """
    named: list[tuple[int | None, Mapping[str, str]]] = [
        (item["id"], annex) for item in context.get("arenden", ()) for annex in item["bilagor"]
    ]
    named += [(None, annex) for annex in context.get("ovriga_bilagor", ())]
    named.sort(key=lambda pair: int(pair[1]["nr"]))
    by_sum = {file[-1]: file for file in files}
    in_order = files if len(files) == len(named) else [None] * len(named)
    for (item_id, annex), placed in zip(named, in_order, strict=True):
        file = by_sum.get(annex.get("sha256", ""), placed)
        if file is not None:
            found = AnnexRow(0, int(annex["nr"]), annex["titel"], item_id, *file)
            yield found._replace(secrecy=annex.get("sekretess", ""))


def _item(item: Mapping[str, Any], place: int, found: Sequence[AnnexRow]) -> ItemRow:
    """Return an item as a row like those of the agenda; its background is the frozen blocks."""
    blocks = item["bakgrund"] or [{"punkt": point} for point in item["punkter"]]
    return ItemRow(
        label=item["nr"],
        clauses=tuple(item["att"]),
        annexes=tuple(annex for annex in found if annex.item_id == item["id"]),
        id=item["id"],
        position=place,
        kind=ItemKind(item["slag"]) if "slag" in item else _kind(item),
        standing=StandingPart(item["fast"]) if "fast" in item else standing_of(item["rubrik"]),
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


def _kind(item: Mapping[str, Any]) -> ItemKind:
    """Guess the kind of an item in a summons of the first release, which does not name it."""
    if item.get("val"):
        return ItemKind.ELECTION
    return ItemKind.DECISION if item["att"] else ItemKind.INFORMATION
