"""Where a passage stands, what can be done about each place, and how much of it the user may read."""

import hashlib
from collections import Counter, defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from sqlalchemy import or_, select
from sqlalchemy.orm import Session, aliased

from app.documents.files.domain import ERASED_SHA256, MESSAGE_KIND
from app.documents.files.models import Document, FileVersion
from app.documents.kinds import KINDS
from app.funding.applications.models import Application, Submission
from app.funding.applications.queries import filter_readable_ids
from app.kernel.core.actor import Actor
from app.kernel.database import db, holds
from app.kernel.database.append_only import list_fixed_blanks
from app.kernel.database.holds import Erased, Holding
from app.kernel.text.swedish import join_words
from app.meetings.minutes.domain.terms import ChangeKind, Ruling
from app.meetings.minutes.models import Attendance, AttendanceChange, MinutesVersion, Paragraph
from app.records.erasure.domain import Fate
from app.records.erasure.domain.passages import Excerpt, Passage
from app.records.erasure.queries import scanning
from app.records.erasure.queries.links import DOCUMENT, FILE, Ref, get_table, map_owners, select_rows
from app.records.erasure.queries.protection import map_lasting_protections
from app.records.erasure.queries.scanning import CONTENT, Match

_LOCKED = "Protokollet är låst för justering. Texten kan gallras om protokollet låses upp."
_IN_FILE = "Texten kan inte tas bort ur filen. Hela filen kan gallras."
_IN_LOOSE_FILE = "Texten kan inte tas bort ur filen. Ta bort filen där den laddades upp."
_RECUSED = "Du har jäv i ärendet. Be någon annan på kansliet."
_WHOLE = "Hela texten gallras."
_LOG_TEXT = "audit_text"
_MAX_NAMED = 4  # places and labels in the record of an erasure

Owners = Mapping[Ref, Sequence[Ref]]


@dataclass(frozen=True, slots=True)
class Place:
    """A matter that the office knows by name. ``number`` identifies it without any typed text."""

    ref: Ref
    name: str
    number: str
    key: Any  # of its page
    is_secret: bool = False


@dataclass(frozen=True, slots=True)
class Hit:
    """One cell or file with the passage. ``excerpt`` is None if the user may not read it."""

    ref: Ref
    column: str
    owners: Sequence[Ref]
    label: str
    within: str  # the file, the item or the §
    excerpt: Excerpt | None
    fate: Fate
    remark: str = ""
    file_case_id: int | None = None  # the case whose page erases the whole file

    def find_owner(self, table: str) -> Ref | None:
        return _find_owner(self.owners, table)


@dataclass(frozen=True, slots=True)
class Group:
    """Hits that stored links join: a text and its copies."""

    places: Sequence[Place]
    hits: Sequence[Hit]

    @property
    def key(self) -> str:
        return str(self.hits[0].ref)

    @property
    def blankable(self) -> list[Hit]:
        return [hit for hit in self.hits if hit.fate is Fate.BLANK]

    @property
    def folded_hits(self) -> list[tuple[Hit, int]]:
        """Each hit with the number that read alike, such as one e-mail to fourteen people."""
        looks = [(hit.label, hit.within, hit.excerpt, hit.remark, hit.file_case_id and hit.ref) for hit in self.hits]
        first_hits = dict(zip(reversed(looks), reversed(self.hits), strict=True))
        return [(first_hits[look], count) for look, count in Counter(looks).items()]


@dataclass(frozen=True, slots=True)
class Findings:
    """The hits of one passage. If they are not ``complete``, nothing may be blanked."""

    passage: Passage
    groups: Sequence[Group]
    complete: bool

    @property
    def count(self) -> int:
        return sum(len(group.hits) for group in self.groups)

    @property
    def blankable(self) -> list[Hit]:
        return [hit for group in self.groups for hit in group.blankable] if self.complete else []

    def only(self, key: str) -> "Findings":
        """Narrow to the group with this key, if one is given."""
        return replace(self, groups=[group for group in self.groups if group.key == key]) if key else self

    @property
    def places(self) -> list[Place]:
        """The places where something would be blanked."""
        return [place for group in self.groups if group.blankable for place in group.places]

    @property
    def subject(self) -> str:
        """What blanking is recorded as, in words that can be kept for good."""
        numbers = list(dict.fromkeys(place.number for place in self.places))
        labels = list(dict.fromkeys(hit.label[0].lower() + hit.label[1:] for hit in self.blankable))
        return " ".join(["text", *([f"i {_name_some(numbers)}"] if numbers else []), f"({_name_some(labels)})"])

    @property
    def sha256(self) -> str:
        """A hash of the cells to blank. It is stored with the confirmation, so it must not depend on the words."""
        cells = sorted(f"{hit.ref}:{hit.column}" for hit in self.blankable)
        return hashlib.sha256(f"gallra text {cells}".encode()).hexdigest()


def _name_some(names: Sequence[str]) -> str:
    return join_words(names) if len(names) <= _MAX_NAMED else f"{', '.join(names[:_MAX_NAMED])} med mera"


def find_passage(session: Session, actor: Actor, passage: Passage) -> Findings:
    """Find the passage in everything that is stored, and group the hits by what they belong to."""
    scan = scanning.scan(session, passage)
    matches = _drop_repetitions(scan.matches)
    owners = map_owners(session, {_get_owner_key(match.ref) for match in matches})
    rows = {ref for found in owners.values() for ref in found}
    judge = _Judge(session, actor, rows)
    hits = [judge.describe(match, owners[_get_owner_key(match.ref)]) for match in matches]
    places, recused = _map_places(session, rows, judge.unreadable), _list_recused_rows(session, actor)
    groups = [_build_group(linked, places, recused) for linked in _join_linked(hits)]
    groups.sort(key=lambda group: (not group.blankable, not group.places))
    crowded = [hit for hit in hits if hit.ref.table in scan.crowded_tables]
    return Findings(passage, groups, complete=not any(_get_holding(hit).erased is Erased.BLANKED for hit in crowded))


def _get_owner_key(ref: Ref) -> Ref:
    """A log entry's words have the entry's id."""
    return Ref("audit_entry", ref.key) if ref.table == _LOG_TEXT else ref


def _drop_repetitions(matches: Sequence[Match]) -> list[Match]:
    """Count a generated document once, by its data, and not again by its indexed text."""
    generated = {match.ref for match in matches if match.ref.table == FILE and match.column == "data"}
    return [match for match in matches if not (match.column == CONTENT and match.ref in generated)]


def _get_holding(cell: Match | Hit) -> Holding:
    if cell.column == CONTENT:
        return Holding("Text i en fil", Erased.BLANKED)
    return holds.get_holding(get_table(cell.ref.table).c[cell.column])


def _find_owner(owners: Sequence[Ref], table: str) -> Ref | None:
    return next((ref for ref in owners if ref.table == table), None)


class _Judge:
    """Decides each hit's fate from its column's declaration and the rows that it belongs to."""

    def __init__(self, session: Session, actor: Actor, rows: Collection[Ref]) -> None:
        self._session, self._rows = session, rows
        self._set_rows: dict[str, set[Ref]] = {}
        declared = holds.list_holdings(db.Base.metadata)
        self._private_tables = {column.table.name for column, holding in declared if holding.private}
        application_ids = set(_list_keys(rows, "application"))
        imported = select(Application.id).where(Application.id.in_(application_ids), Application.moved_in)
        readable = filter_readable_ids(session, actor, application_ids).union(session.scalars(imported))
        self.unreadable = {Ref("application", key) for key in application_ids - readable}
        self._names = {
            ref: name
            for table, column in ((FILE, "filename"), ("paragraph", "heading"), ("agenda_item", "heading"))
            for ref, (name,) in select_rows(session, rows, table, column)
        }
        file_ids = _list_keys(rows, FILE)
        self._protections = map_lasting_protections(session, file_ids)
        files = select(FileVersion.id, Document.kind, FileVersion.edited_by_hand, FileVersion.sha256).join(Document)
        self._files = {row.id: row for row in session.execute(files.where(FileVersion.id.in_(file_ids)))}
        locks = select(MinutesVersion).where(
            MinutesVersion.meeting_id.in_(_list_keys(rows, "meeting")), MinutesVersion.voided_at.is_(None)
        )
        self._locks: dict[int, list[MinutesVersion]] = defaultdict(list)
        for version in session.scalars(locks):
            self._locks[version.meeting_id].append(version)

    def describe(self, match: Match, owners: Sequence[Ref]) -> Hit:
        holding = _get_holding(match)
        is_private = holding.private or any(ref.table in self._private_tables for ref in owners[1:])
        is_hidden = is_private or _find_owner(owners, "application") in self.unreadable
        fate, remark = self._decide(match, holding, owners)
        within = "" if is_hidden else next((self._names[ref] for ref in owners[1:] if ref in self._names), "")
        if match.ref.table == FILE and match.column != "filename" and not is_hidden:
            within = self._names.get(match.ref, "")
        case = _find_owner(owners, "case_file") if fate is Fate.FILE else None
        if fate is Fate.FILE and not (case and {ref.table for ref in owners} & {"record_file", "annex"}):
            case, remark = None, _IN_LOOSE_FILE
        excerpt = None if is_hidden else match.excerpt
        return Hit(match.ref, match.column, owners, holding.label, within, excerpt, fate, remark, case and case.key)

    def _decide(self, match: Match, holding: Holding, owners: Sequence[Ref]) -> tuple[Fate, str]:
        if holding.once == holds.LOCKED_MINUTES and (locks := self._list_locks(owners)):
            is_signed = holding.stays and any(not version.waiting for version in locks)
            return Fate.STAY, holding.stays.value if holding.stays and is_signed else _LOCKED
        if holding.stays and (holding.erased is None or self._is_set(holding.once, owners)):
            return Fate.STAY, holding.stays.value
        if holding.erased and holding.erased is not Erased.BLANKED:
            return Fate.ELSEWHERE, holding.erased.value
        if match.ref.table in {FILE, DOCUMENT}:
            return self._decide_for_file(match, owners)
        is_whole = match.column in list_fixed_blanks(match.ref.table) and match.ref.table != "audit_entry"
        return Fate.BLANK, _WHOLE if is_whole else ""

    def _decide_for_file(self, match: Match, owners: Sequence[Ref]) -> tuple[Fate, str]:
        file_ref = _find_owner(owners, FILE)
        if file_ref is None:
            return Fate.BLANK, ""
        if protection := self._protections.get(file_ref.key):
            return Fate.STAY, protection.value
        file = self._files[file_ref.key]
        if match.column == "data":
            is_blankable = file.sha256 == ERASED_SHA256 or (file.kind in KINDS and not file.edited_by_hand)
        else:
            is_blankable = match.column != CONTENT or file.kind == MESSAGE_KIND or self._lacks_data(file.id)
        return (Fate.BLANK, "") if is_blankable else (Fate.FILE, _IN_FILE)

    def _lacks_data(self, file_id: int) -> bool:
        """Tell whether the file is an application of an early release, which is made again from its answers."""
        submission = self._session.scalar(select(Submission).filter_by(file_version_id=file_id))
        return submission is not None and not submission.file_version.data

    def _list_locks(self, owners: Sequence[Ref]) -> list[MinutesVersion]:
        """List the locked versions that cover a row. What is not of one § is also printed with every single §."""
        meeting, paragraph_ids = _find_owner(owners, "meeting"), _list_keys(owners, "paragraph")
        is_general = not paragraph_ids or owners[0].table == AttendanceChange.__tablename__
        versions = self._locks.get(meeting.key, []) if meeting else []
        return [version for version in versions if is_general or version.paragraph_id in {None, *paragraph_ids}]

    def _is_set(self, once: str, owners: Sequence[Ref]) -> bool:
        if once == holds.LOCKED_MINUTES:
            return False
        table, column = once.split(".")
        if once not in self._set_rows:
            values = select_rows(self._session, self._rows, table, column)
            self._set_rows[once] = {ref for ref, (value,) in values if value is not None}
        return _find_owner(owners, table) in self._set_rows[once]


def _list_keys(refs: Collection[Ref], table: str) -> list[Any]:
    return [ref.key for ref in refs if ref.table == table]


def _join_linked(hits: Sequence[Hit]) -> Iterator[list[Hit]]:
    """Yield the sets of hits that belong to the same rows, directly or by way of each other."""
    leaders: dict[Ref, Ref] = {}

    def find_leader(ref: Ref) -> Ref:
        while (leader := leaders.setdefault(ref, ref)) != ref:
            leaders[ref] = ref = leaders.setdefault(leader, leader)
        return ref

    for hit in hits:
        for owner in hit.owners:
            leaders[find_leader(owner)] = find_leader(hit.owners[0])
    joined = defaultdict(list)
    for hit in hits:
        joined[find_leader(hit.owners[0])].append(hit)
    yield from joined.values()


def _build_group(hits: Sequence[Hit], places: Mapping[Ref, Place], recused: set[Ref]) -> Group:
    nearest = (next((places[ref] for ref in hit.owners if ref in places), None) for hit in hits)
    own_places = list(dict.fromkeys(filter(None, nearest)))
    if any(recused.intersection(hit.owners) for hit in hits):
        hidden = {"excerpt": None, "within": "", "fate": Fate.ELSEWHERE, "remark": _RECUSED, "file_case_id": None}
        hits = [replace(hit, **hidden) for hit in hits]  # type: ignore[arg-type]
        own_places = [replace(place, name=place.number.capitalize()) for place in own_places]
    copies = {FILE, DOCUMENT, _LOG_TEXT, "audit_entry", "state_change", "outbox_message", "earlier_wording"}
    return Group(own_places, sorted(hits, key=lambda hit: hit.ref.table in copies))


def _map_places(session: Session, rows: Collection[Ref], unreadable: Collection[Ref]) -> dict[Ref, Place]:
    cases = dict(select_rows(session, rows, "case_file", "number", "heading", "confidentiality_provision"))
    places = {
        ref: Place(ref, f"Ärende {number}, {heading}", f"ärende {number}", ref.key, bool(provision))
        for ref, (number, heading, provision) in cases.items()
    }
    for ref, (day,) in select_rows(session, rows, "meeting", "day"):
        places[ref] = Place(ref, f"Sammanträdet {day.isoformat()}", f"sammanträdet {day.isoformat()}", day)
    for table, noun in (("application", "Ansökan"), ("initiative", "Insatsen")):
        for ref, (name, case_id) in select_rows(session, rows, table, "name", "case_id"):
            case = places.get(Ref("case_file", case_id))
            if ref in unreadable:
                places[ref] = Place(ref, "Ett utkast till ansökan", "ett utkast till ansökan", None)
            else:
                number = case.number if case else f"{noun.lower()} {ref.key}"
                places[ref] = Place(ref, f"{noun} {name}", number, ref.key, bool(case and case.is_secret))
    return places


def _list_recused_rows(session: Session, actor: Actor) -> set[Ref]:
    """List the §§ in which minutes record the actor as recused, with their items and cases (rule K12)."""
    first, last = aliased(Paragraph), aliased(Paragraph)
    statement = (
        select(Paragraph.id, Paragraph.agenda_item_id, Paragraph.case_id)
        .join(Attendance, Attendance.meeting_id == Paragraph.meeting_id)
        .join(AttendanceChange, AttendanceChange.attendance_id == Attendance.id)
        .join(first, first.id == AttendanceChange.from_paragraph_id)
        .outerjoin(last, last.id == AttendanceChange.to_paragraph_id)
        .where(Attendance.person_id == actor.person_id, AttendanceChange.kind == ChangeKind.RECUSED)
        .where(AttendanceChange.ruling != Ruling.NOT_RECUSED, Paragraph.position >= first.position)
        .where(or_(last.id.is_(None), Paragraph.position <= last.position))
    )
    tables = ("paragraph", "agenda_item", "case_file")
    return {Ref(table, key) for row in session.execute(statement) for table, key in zip(tables, row, strict=True)}
