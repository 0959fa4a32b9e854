"""Where a passage stands, what can be done about each place, and how much of it the user may read."""

import hashlib
from collections import defaultdict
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
from app.kernel.database import db, holds, secrecy
from app.kernel.database.append_only import list_fixed_blanks
from app.kernel.database.holds import Erased, Holding
from app.kernel.text.swedish import join_words
from app.meetings.minutes.domain.terms import ChangeKind, Ruling
from app.meetings.minutes.models import Attendance, AttendanceChange, MinutesVersion, Paragraph
from app.records.erasure.domain.grounds import Fate, choose_fate_tag
from app.records.erasure.domain.passages import Excerpt, Passage
from app.records.erasure.queries import passage_search
from app.records.erasure.queries.choices import COPY_TABLES, Choice, fold, list_choices
from app.records.erasure.queries.links import DOCUMENT, FILE, Ref, get_table, map_owners, select_rows
from app.records.erasure.queries.passage_search import CONTENT, Match
from app.records.erasure.queries.protection import map_lasting_protections
from app.records.erasure.queries.unindexed_mail import UnsearchedMail, count_unsearched, select_dropped_ids

_LOCKED = "Protokollet är låst för justering. Texten kan gallras om protokollet låses upp."
_IN_FILE = "Texten kan inte tas bort ur filen. Hela filen kan gallras."
_IN_LOOSE_FILE = "Texten kan inte tas bort ur filen. Ta bort filen där den laddades upp."
_IN_DROPPED = "Meddelandet är inte diariefört. Öppna det och välj Avbryt, annars tas det bort efter ett dygn."
_RECUSED = "Du har jäv i ärendet. Be någon annan på kansliet."
_WHOLE = "Hela texten gallras."
_PART = "Texten är en del av ett längre ord. Bara hela ord gallras."
_LOG_TEXT = "audit_text"
_MAX_NAMED = 4  # places and labels in the record of an erasure
MAX_SHOWN = 60  # choices and other hits on one page, and so choices in one erasure
_FEW_MATTERS = 3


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
    is_name: bool = False  # the text is, or is a whole word of, the name of something
    place: Place | None = None

    @property
    def cell(self) -> str:
        return f"{self.ref}:{self.column}"

    @property
    def description(self) -> str:
        """The kind of text and its matter, for a refusal."""
        return f"”{self.label}” ({self.place.number})" if self.place else f"”{self.label}”"

    @property
    def tag(self) -> tuple[str, str]:
        return choose_fate_tag(self.fate, in_longer_word=bool(self.excerpt and self.excerpt.longer_word))

    def find_owner(self, table: str) -> Ref | None:
        return _find_owner(self.owners, table)


@dataclass(frozen=True, slots=True)
class Group:
    """Hits that stored links join: one matter, or several that share a text."""

    places: Sequence[Place]
    hits: Sequence[Hit]
    choices: Sequence[Choice]

    @property
    def blankable(self) -> list[Hit]:
        return [hit for hit in self.hits if hit.fate is Fate.BLANK]

    @property
    def folded_others(self) -> list[tuple[Hit, int]]:
        """The hits that are not blanked here; first those that can be erased in another way."""
        others = [hit for hit in self.hits if hit.fate is not Fate.BLANK]
        return fold(sorted(others, key=lambda hit: list(Fate).index(hit.fate)))

    def only(self, keys: Collection[str]) -> Group:
        choices = [choice for choice in self.choices if choice.key in keys]
        cells = {hit.cell for choice in choices for hit in choice.hits}
        hits = [hit for hit in self.hits if hit.cell in cells]
        return Group(list(dict.fromkeys(hit.place for hit in hits if hit.place)), hits, choices)


@dataclass(frozen=True, slots=True)
class ShownGroup:
    """As much of a group as the page has room for."""

    group: Group
    choices: Sequence[Choice]
    others: Sequence[tuple[Hit, int]]


@dataclass(frozen=True, slots=True)
class Findings:
    """The hits of one passage. If they are not ``complete``, nothing may be blanked."""

    passage: Passage
    groups: Sequence[Group]
    complete: bool
    unsearched_post: UnsearchedMail

    @property
    def count(self) -> int:
        return sum(len(group.hits) for group in self.groups)

    @property
    def blankable(self) -> list[Hit]:
        return [hit for group in self.groups for hit in group.blankable] if self.complete else []

    @property
    def choices(self) -> list[Choice]:
        """The choices that are offered."""
        return [choice for group in self.groups for choice in group.choices][:MAX_SHOWN] if self.complete else []

    def only(self, keys: Collection[str]) -> Findings:
        """Narrow to the offered choices that have these keys."""
        offered = {choice.key for choice in self.choices}.intersection(keys)
        return replace(self, groups=[chosen for group in self.groups if (chosen := group.only(offered)).choices])

    @property
    def name_labels(self) -> list[str]:
        """What the text is the name of, also where it cannot be blanked."""
        return list(dict.fromkeys(hit.label for group in self.groups for hit in group.hits if hit.is_name))

    @property
    def is_widespread(self) -> bool:
        hits = [choice.hit for group in self.groups for choice in group.choices]
        matters = {hit.place.number if hit.place else hit.ref for hit in hits}
        return len(matters) > _FEW_MATTERS or len(hits) > MAX_SHOWN

    @property
    def suggested_keys(self) -> list[str]:
        """The choices that start ticked. A name is repeated in other texts, so it leaves those unticked too."""
        return [] if self.is_widespread or self.name_labels else [choice.key for choice in self.choices]

    def list_shown(self) -> list[ShownGroup]:
        """Fill the page with the choices, and what room is left with the other hits."""
        choice_room = MAX_SHOWN
        other_room = max(0, MAX_SHOWN - sum(len(group.choices) for group in self.groups))
        shown = []
        for group in self.groups:
            choices, others = group.choices[:choice_room], group.folded_others[:other_room]
            choice_room -= len(choices)
            other_room -= len(others)
            if choices or others:
                shown.append(ShownGroup(group, choices, others))
        return shown

    @property
    def is_cut_short(self) -> bool:
        return sum(len(group.choices) + len(group.folded_others) for group in self.groups) > MAX_SHOWN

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
        cells = sorted(hit.cell for hit in self.blankable)
        return hashlib.sha256(f"gallra text {cells}".encode()).hexdigest()


def _name_some(names: Sequence[str]) -> str:
    return join_words(names) if len(names) <= _MAX_NAMED else f"{', '.join(names[:_MAX_NAMED])} med mera"


def find_passage(session: Session, actor: Actor, passage: Passage) -> Findings:
    """Find the passage in everything that is stored, and group the hits by what they belong to."""
    unsearched_post = count_unsearched(session, passage)  # first, or what the worker reads meanwhile is in neither
    scan = passage_search.scan(session, passage)
    matches = _drop_repetitions(scan.matches)
    owners = map_owners(session, {_get_owner_key(match.ref) for match in matches})
    rows = {ref for found in owners.values() for ref in found}
    judge = _Judge(session, actor, rows)
    hits = [judge.describe(match, owners[_get_owner_key(match.ref)]) for match in matches]
    places, recused = _map_places(session, rows, judge.unreadable), _list_recused_rows(session, actor)
    places |= {ref: Place(ref, f"Släppt meddelande {ref.key}", f"fil {ref.key}", ref.key) for ref in judge.dropped}
    groups = [_build_group(linked, places, recused) for linked in _join_linked(hits)]
    groups.sort(key=lambda group: (min(list(Fate).index(hit.fate) for hit in group.hits), not group.places))
    crowded = [hit for hit in hits if hit.ref.table in scan.crowded_tables]
    is_complete = not any(_get_holding(hit).erased is Erased.BLANKED for hit in crowded)
    return Findings(passage, groups, is_complete, unsearched_post)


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
        self.dropped = {Ref(FILE, key) for key in session.scalars(select_dropped_ids())}.intersection(rows)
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
        if match.excerpt.longer_word and fate is not Fate.FILE:
            fate, remark = Fate.PART, _PART
        within = "" if is_hidden else self._name_surroundings(match, owners)
        case = _find_owner(owners, "case_file") if fate is Fate.FILE else None
        if fate is Fate.FILE and not (case and {ref.table for ref in owners} & {"record_file", "annex"}):
            case = None
            remark = _IN_DROPPED if match.ref in self.dropped else _IN_LOOSE_FILE
        excerpt = None if is_hidden else match.excerpt
        is_name = holding.is_name and fate is not Fate.PART
        case_id = case and case.key
        return Hit(match.ref, match.column, owners, holding.label, within, excerpt, fate, remark, case_id, is_name)

    def _name_surroundings(self, match: Match, owners: Sequence[Ref]) -> str:
        """Name the nearest file, § or item. A § keeps its own heading when its item's is blanked."""
        if match.column == "heading" and match.ref in self._names:
            return ""
        named = [ref for ref in (owners[1:] if match.column == "filename" else owners) if ref in self._names]
        return self._names[min(named, key=lambda ref: ref.table == "agenda_item")] if named else ""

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
        file_ids = _list_keys(owners, FILE) if match.ref.table == DOCUMENT else [file_ref.key]
        if protection := next(filter(None, map(self._protections.get, file_ids)), None):
            locks = self._list_locks(owners)
            is_unsigned = any(version.file_version_id == file_ref.key and version.waiting for version in locks)
            return Fate.STAY, _LOCKED if is_unsigned else protection.value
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
    hits = sorted(hits, key=lambda hit: hit.ref.table in COPY_TABLES)  # the original's place heads the group
    hits = [replace(hit, place=next((places[ref] for ref in hit.owners if ref in places), None)) for hit in hits]
    own_places = list(dict.fromkeys(hit.place for hit in hits if hit.place))
    if any(recused.intersection(hit.owners) for hit in hits):
        hidden = {"excerpt": None, "within": "", "fate": Fate.ELSEWHERE, "remark": _RECUSED, "file_case_id": None}
        hits = [replace(hit, **hidden) for hit in hits]  # type: ignore[arg-type]
        own_places = [replace(place, name=place.number.capitalize()) for place in own_places]
    return Group(own_places, hits, list_choices([hit for hit in hits if hit.fate is Fate.BLANK]))


def _map_places(session: Session, rows: Collection[Ref], unreadable: Collection[Ref]) -> dict[Ref, Place]:
    cases = dict(select_rows(session, rows, "case_file", "number", "heading"))
    secret_ids = secrecy.map_grounds(session, "case_file", _list_keys(rows, "case_file"))
    places = {
        ref: Place(ref, f"Ärende {number}, {heading}", f"ärende {number}", ref.key, ref.key in secret_ids)
        for ref, (number, heading) in cases.items()
    }
    for ref, (day,) in select_rows(session, rows, "meeting", "day"):
        places[ref] = Place(ref, f"Sammanträdet {day.isoformat()}", f"sammanträdet {day.isoformat()}", day)
    for ref in (ref for ref in rows if ref.table == "inbox_message"):
        places[ref] = Place(ref, f"Meddelande {ref.key} i Inkommet", f"meddelande {ref.key}", ref.key)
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
