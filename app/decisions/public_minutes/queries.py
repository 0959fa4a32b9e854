"""Queries about published minutes, with a deterministic order.

Everything public starts from published versions, so a draft can never appear (rule O5).
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from datetime import date, datetime, time
from functools import cache
from typing import Any, Literal, NamedTuple

from sqlalchemy import ColumnElement, and_, exists, extract, func, or_, select, text, true
from sqlalchemy.orm import Session, aliased, joinedload

from app.association.register import queries as register
from app.association.register.domain.matters import DecisionCited
from app.association.register.models import Case, Record, RecordFile
from app.decisions.matters.queries.appeals import has_meeting_appeals
from app.decisions.public_minutes.domain import attendees, findings
from app.decisions.public_minutes.domain.copies import Copy
from app.decisions.public_minutes.domain.findings import Decision, Kind, MarkedName, ParagraphGround, Passage, Verdict
from app.decisions.public_minutes.domain.masking import find_names
from app.decisions.public_minutes.domain.public_text import Data, Formality, iter_texts, list_substantive_clauses
from app.decisions.public_minutes.models import Masking, PublishedParagraph, PublishedVersion, is_own_mask
from app.documents.files.models import FileVersion
from app.documents.sealing.models import PdfExport
from app.documents.secret_text import queries as secret_text
from app.documents.secret_text.domain import PassageKind
from app.kernel.core import clock
from app.kernel.core.hooks import QuestionHook
from app.kernel.database import db, memo, secrecy, text_search
from app.kernel.database.audit_log import AuditEntry
from app.kernel.database.prepared_statements import Statement, prepared
from app.kernel.text import search_keys, search_terms
from app.meetings.agenda.domain.items.agenda import PROCEDURAL_PARTS, ItemKind
from app.meetings.agenda.models import AgendaItem, Meeting
from app.meetings.corrections.models import Correction
from app.meetings.minutes.domain.terms import ATTESTED, Outcome
from app.meetings.minutes.models import MinutesVersion, Paragraph

case_names: QuestionHook[[Session, str | None], list[MarkedName]] = QuestionHook()
"""Answers with the names of a case (its number), or without a number of all marked cases."""

related_cases: QuestionHook[[Session, str], list[str]] = QuestionHook()
"""Answers with the numbers of the cases that are about the same thing as the case with this number."""

MaskSelection = Literal["chosen", "secrecy", "late"]
"""Masks whose words a person chose, those for secrecy, or those that are newer than a version on the web."""

WITHDRAWN = "Protokollet visade text som är maskad eller kan omfattas av sekretess."
"""The reason on a version that Klubba has taken off the web, and that the office should publish again."""
MOST_HITS = 100
PUBLISHED = "disclosure.published"
"""The action of the log row that says what was published, with its SHA-256."""
_TAKES_NOTE = (Outcome.NOTED, Outcome.FILED)
_REPORTED = (ItemKind.INFORMATION, ItemKind.NOTIFICATION, ItemKind.GROUP_REPORT)


class NewestRow(NamedTuple):
    """Published minutes as they read now, masked."""

    meeting_id: int
    meeting_on: date
    body_name: str
    minutes_version_id: int
    published_at: datetime
    data: dict[str, Any]
    paragraphs: str = ""
    number: int = 1


class PublishedDecision(NamedTuple):
    """A published § that decides a matter."""

    minutes: NewestRow
    paragraph: dict[str, Any]
    clauses: list[str]


class Hit(NamedTuple):
    """One published § that holds what was searched for."""

    meeting_on: date
    body_name: str
    label: str
    anchor: str
    heading: str
    text: str
    meeting_id: int
    has_appeals: bool  # the meeting has


class DecidedRow(NamedTuple):
    """A published § of the minutes that the record of a decision comes from."""

    record_id: int
    label: str
    anchor: str
    meeting_on: date


class Waiting(NamedTuple):
    """Attested minutes that have never been published, or have been corrected or withdrawn since."""

    held_on: date
    published: bool
    is_withdrawn: bool


@cache  # an alias takes longer to build than the notice board takes to query
def _is_newest_version() -> ColumnElement[bool]:
    newer = aliased(PublishedVersion)
    same_minutes = newer.minutes_version_id == PublishedVersion.minutes_version_id
    return ~select(newer.id).where(same_minutes, newer.number > PublishedVersion.number).exists()


def is_currently_published(today: date, *, or_secret: bool = False) -> ColumnElement[bool]:
    """Build the SQL condition for the newest version of minutes, while it is published.

    One whose day has come is gone at midnight, and one that has become secret at once, before the worker has noted it.
    """
    return and_(
        PublishedVersion.unpublished_at.is_(None),
        or_(PublishedVersion.unpublish_on.is_(None), PublishedVersion.unpublish_on > today),
        _is_newest_version(),
        true() if or_secret else ~secrecy.is_secret(PublishedVersion.id),
    )


def list_years(session: Session, today: date) -> list[int]:
    """Return the years that have published minutes, the newest first."""
    year = extract("year", PublishedVersion.meeting_on)
    years = session.scalars(select(year).where(is_currently_published(today)).distinct())
    return sorted(map(int, years), reverse=True)


def search_paragraphs(session: Session, query: str, today: date) -> list[Hit]:
    """Search the published §§ for all words of a query, latest meeting first.

    Those of a case are also found by its number, however it is written, and a meeting by its day.
    Returns one hit more than the page shows, so that it can say that there are others.
    """
    search_text = register.resolve_search_text(session, " ".join(query.split()))
    texts = (PublishedParagraph.text, PublishedParagraph.label)
    words = map(search_keys.stem, search_terms.split_query(search_text))
    holds_every_word = and_(*(text_search.contains_any_spelling(session, word, *texts) for word in words))
    of_day = and_(
        PublishedVersion.meeting_on == search_terms.try_parse_date(search_text), PublishedParagraph.position == 0
    )
    of_case = _OF_CASE[session.get_bind().dialect.name].bindparams(number=search_text)
    statement = (
        select(
            Meeting.day.label("meeting_on"),
            PublishedVersion.body_name,
            PublishedParagraph.label.label("label"),
            PublishedParagraph.anchor,
            PublishedParagraph.heading,
            PublishedParagraph.text,
            Meeting.id.label("meeting_id"),
            has_meeting_appeals(Meeting.id).label("has_appeals"),
        )
        .join(PublishedVersion, PublishedVersion.id == PublishedParagraph.published_version_id)
        .join(MinutesVersion, MinutesVersion.id == PublishedVersion.minutes_version_id)
        .join(Meeting, Meeting.id == MinutesVersion.meeting_id)
        .where(is_currently_published(today), or_(holds_every_word, of_case, of_day))
        .order_by(PublishedVersion.meeting_on.desc(), PublishedParagraph.position)
        .limit(MOST_HITS + 1)
    )
    return db.fetch_all(session, Hit, statement)


# The case of a §, and of the meeting, which its first § stands for.
_OF_CASE = {
    "sqlite": text(
        "(:number = json_extract(data, '$.paragrafer[' || published_paragraph.position || '].dnr')"
        " OR published_paragraph.position = 0 AND :number = json_extract(data, '$.dnr'))"
    ),
    "postgresql": text(
        "(:number = data #>> ARRAY['paragrafer', CAST(published_paragraph.position AS TEXT), 'dnr']"
        " OR published_paragraph.position = 0 AND :number = data ->> 'dnr')"
    ),
}


def list_published_minutes(
    session: Session,
    today: date,
    *,
    year: int | None = None,
    day: date | None = None,
    limit: int | None = None,
    or_secret: bool = False,
) -> list[NewestRow]:
    """List the current published version of each meeting's minutes, latest first."""
    statement = (
        select(
            MinutesVersion.meeting_id,
            Meeting.day.label("meeting_on"),
            PublishedVersion.body_name,
            PublishedVersion.minutes_version_id,
            PublishedVersion.published_at,
            PublishedVersion.data,
            PublishedVersion.paragraphs,
            PublishedVersion.number,
        )
        .join(MinutesVersion, MinutesVersion.id == PublishedVersion.minutes_version_id)
        .join(Meeting, Meeting.id == MinutesVersion.meeting_id)
        .where(is_currently_published(today, or_secret=or_secret))
        .order_by(PublishedVersion.meeting_on.desc(), PublishedVersion.id.desc())
        .limit(limit)
    )
    if year is not None:
        statement = statement.where(extract("year", PublishedVersion.meeting_on) == year)
    if day is not None:
        statement = statement.where(PublishedVersion.meeting_on == day)
    return db.fetch_all(session, NewestRow, statement)


def list_marked_names(session: Session, held_on: date) -> list[MarkedName]:
    """List the names by which the minutes of a day may mention confidential cases."""
    return [name for name in case_names(session, None) if name.since <= held_on]


def list_paragraphs_mentioning(session: Session, case_number: str, today: date) -> list[tuple[NewestRow, str]]:
    """List (minutes, label) of the published §§ that concern a case, unless fully masked.

    They belong to the case or to a related one. Nothing links a § of another case to an initiative that it lists,
    so there the name counts too, but only with its capital letter and from the day that it came into use.
    """
    numbers = {case_number, *related_cases(session, case_number)}
    names = case_names(session, case_number)
    mentions = []
    for minutes in list_published_minutes(session, today, or_secret=True):
        places = {
            finding.passage.place
            for name in names
            if name.since <= minutes.meeting_on
            for finding in find_names(minutes.data, [name])
            if name.name.islower() or not finding.text.islower()
        }
        mentions += [
            (minutes, paragraph["nummer"])
            for place, paragraph in enumerate(minutes.data["paragrafer"])
            if place in places or paragraph["dnr"] in numbers
            if not findings.MASK.fullmatch(paragraph["rubrik"])  # the whole § is masked already
        ]
    return mentions


def _list_paragraph_facts(session: Session, meeting_ids: Collection[int]) -> Sequence[Any]:
    statement = select(
        Paragraph.meeting_id,
        Paragraph.number,
        Paragraph.standing.in_(PROCEDURAL_PARTS).label("is_standing"),
        (Paragraph.outcome.in_(_TAKES_NOTE) | Paragraph.kind.in_(_REPORTED)).label("takes_note"),
        Paragraph.at_once,
        has_meeting_appeals(Paragraph.meeting_id).label("has_appeals"),
    ).where(Paragraph.meeting_id.in_(meeting_ids))
    return memo.memoize(session, f"paragraph facts of {sorted(meeting_ids)}", lambda: session.execute(statement).all())


def filter_appealed_meetings(session: Session, meeting_ids: Collection[int]) -> set[int]:
    """Keep the meetings that have an appealed §. It shares its statement with :func:`list_decisions`."""
    rows = _list_paragraph_facts(session, meeting_ids) if meeting_ids else ()
    return {row.meeting_id for row in rows if row.has_appeals}


def list_decisions(session: Session, minutes: Sequence[NewestRow]) -> list[PublishedDecision]:
    """Return the §§ of published minutes that decide a matter, in the order of the minutes."""
    if not minutes:
        return []
    rows = _list_paragraph_facts(session, {row.meeting_id for row in minutes})
    formalities = {
        (row.meeting_id, row.number): Formality(row.is_standing, row.takes_note, row.at_once) for row in rows
    }
    decisions = []
    for row in minutes:
        for paragraph in row.data["paragrafer"]:
            formality = formalities.get((row.meeting_id, paragraph["tal"]), Formality())
            if clauses := list_substantive_clauses(paragraph, formality):
                decisions.append(PublishedDecision(row, paragraph, clauses))
    return decisions


def list_published_decisions(session: Session, record_ids: Collection[int], today: date) -> list[DecidedRow]:
    """Return the published §§ of the minutes that records of decisions come from."""
    frozen = aliased(MinutesVersion)  # of the whole minutes, or of one § by itself
    statement = (
        select(
            RecordFile.record_id,
            PublishedParagraph.label.label("label"),
            PublishedParagraph.anchor,
            Meeting.day.label("meeting_on"),
        )
        .join(frozen, frozen.file_version_id == RecordFile.file_version_id)
        .join(Meeting, Meeting.id == frozen.meeting_id)
        .join(MinutesVersion, MinutesVersion.meeting_id == Meeting.id)
        .join(PublishedVersion, PublishedVersion.minutes_version_id == MinutesVersion.id)
        .join(PublishedParagraph, PublishedParagraph.published_version_id == PublishedVersion.id)
        .where(is_currently_published(today), RecordFile.record_id.in_(record_ids))
    )
    return db.fetch_all(session, DecidedRow, statement)


@prepared
def _select_masked() -> Statement:
    frozen, later = aliased(MinutesVersion), aliased(PublishedVersion)
    whole = PublishedParagraph.heading + " " + PublishedParagraph.text
    return (
        select(RecordFile.record_id, PublishedParagraph.label, whole)
        .join(frozen, frozen.file_version_id == RecordFile.file_version_id)
        .join(MinutesVersion, MinutesVersion.meeting_id == frozen.meeting_id)
        .join(PublishedVersion, PublishedVersion.minutes_version_id == MinutesVersion.id)
        .join(PublishedParagraph, PublishedParagraph.published_version_id == PublishedVersion.id)
        .where(
            whole.contains("[maskat: "),
            ~exists().where(later.minutes_version_id == MinutesVersion.id, later.number > PublishedVersion.number),
        )
    )


def map_masked_paragraphs(session: Session) -> dict[DecisionCited, str]:
    """Map decisions to the last published text of §§ with masks, even if unpublished since."""
    rows = db.fetch_rows(session, _select_masked())
    return {DecisionCited(record_id, label): masked_text for record_id, label, masked_text in rows}


def map_versions_on_day(session: Session, day: date, today: date) -> dict[PublishedVersion, date | None]:
    """Map all versions of a meeting's published minutes, newest first, to the day they left the web, if they have."""
    rows = session.execute(
        select(PublishedVersion, secrecy.is_secret(PublishedVersion.id))
        .join(MinutesVersion, MinutesVersion.id == PublishedVersion.minutes_version_id)
        .join(Meeting, Meeting.id == MinutesVersion.meeting_id)
        .where(Meeting.day == day)
        .order_by(PublishedVersion.minutes_version_id.desc(), PublishedVersion.number.desc())
        .options(joinedload(PublishedVersion.word), joinedload(PublishedVersion.minutes_version))
    )
    return {version: _find_end_date(version, today, is_secret=is_secret) for version, is_secret in rows}


def _find_end_date(version: PublishedVersion, today: date, *, is_secret: bool) -> date | None:
    if version.unpublished_at is not None:
        return clock.local_date(version.unpublished_at)
    if version.unpublish_on is not None and version.unpublish_on <= today:
        return version.unpublish_on
    return today if is_secret else None


def list_versions(session: Session, minutes_version_id: int) -> list[PublishedVersion]:
    """Return every published version of frozen minutes, the newest first."""
    return list(
        session.scalars(
            select(PublishedVersion)
            .where(PublishedVersion.minutes_version_id == minutes_version_id)
            .order_by(PublishedVersion.number.desc())
            .options(joinedload(PublishedVersion.word))
        )
    )


def list_masking_decisions(session: Session, minutes_version_id: int) -> list[Decision]:
    """Return every decision about frozen minutes, in the order they were made."""
    rows = session.scalars(select(Masking).where(Masking.minutes_version_id == minutes_version_id).order_by(Masking.id))
    return [db.from_row(Decision, row, passage=Passage(row.path, row.starts_at, row.ends_at)) for row in rows]


def map_confidentiality_marks(session: Session, numbers: Iterable[str]) -> dict[str, list[str]]:
    """Return the provisions that cases and their records are marked with, by case number (O3)."""
    case_numbers = sorted({number for number in numbers if number})
    cases = secrecy.select_grounds(Case)
    records = secrecy.select_grounds(Record)
    of_case = select(Case.number, cases.c.provision).join(cases, cases.c.id == Case.id)
    of_record = (
        select(Case.number, records.c.provision)
        .join(Record, Record.case_id == Case.id)
        .join(records, (records.c.mark_table == Record.__tablename__) & (records.c.mark_id == Record.id))
    )
    provisions_by_case: dict[str, list[str]] = {}
    for number, provision in session.execute(
        of_case.where(Case.number.in_(case_numbers))
        .union(of_record.where(Case.number.in_(case_numbers)))
        .order_by("number", "provision")
    ):
        provisions_by_case.setdefault(number, []).append(provision)
    return provisions_by_case


def list_open_case_numbers(session: Session, numbers: Collection[str]) -> Sequence[str]:
    """Return those of the cases that are not secret as a whole."""
    statement = select(Case.number).where(Case.number.in_(numbers), ~secrecy.is_secret(Case.id))
    return session.scalars(statement).all() if numbers else []


def list_paragraph_grounds(session: Session, meeting_id: int) -> list[ParagraphGround]:
    """List why each § of a meeting is secret, apart from what has been masked in these very minutes."""
    return db.fetch_all(session, ParagraphGround, _select_paragraph_grounds(meeting_id=meeting_id))


@prepared
def _select_paragraph_grounds(*, meeting_id: int) -> Statement:
    grounds = secrecy.select_grounds(Paragraph)
    table = grounds.c.mark_table
    is_own = or_(
        *(
            (table == name) & (grounds.c.mark_id == own_id)
            for name, own_id in (
                (Case.__tablename__, Paragraph.case_id),
                (AgendaItem.__tablename__, Paragraph.agenda_item_id),
                (Paragraph.__tablename__, Paragraph.id),
                (Record.__tablename__, Paragraph.record_id),
            )
        )
    )
    return (
        select(Paragraph.id.label("paragraph_id"), Paragraph.number, grounds.c.provision, table, grounds.c.mark_id)
        .add_columns(is_own.label("is_own"))
        .join(grounds, grounds.c.id == Paragraph.id)
        .where(Paragraph.meeting_id == meeting_id, ~is_own_mask(secrecy.GroundColumns(table, grounds.c.mark_id)))
        .order_by(Paragraph.id, table, grounds.c.mark_id)
    )


def iter_copies(session: Session, snapshot: Data, grounds: Sequence[ParagraphGround]) -> Iterator[Copy]:
    """Yield the confidential words in minutes, unless their § has the same mark and is asked about as a whole.

    The names of initiatives are left to ``find_names``, which knows from what day each was in use.
    """
    check = secret_text.load_check(session)
    for path, whole_text in iter_texts(snapshot):
        for match in check.list_matches(whole_text):
            source = match.passage
            passage = Passage(path, match.start, match.end)
            if source.kind is PassageKind.MASK:
                provision = source.provision
            else:
                number = None if passage.place is None else snapshot["paragrafer"][passage.place]["tal"]
                asked = {(ground.mark_table, ground.mark_id) for ground in grounds if ground.number == number}
                marks = [
                    mark for mark in secret_text.list_marks(session, source) if (mark.table, mark.row_id) not in asked
                ]
                if not marks:
                    continue
                provision = marks[0].provision
            kind = Kind.CONFIDENTIALITY if provision else Kind.PERSONAL_DATA
            proposed = "" if provision == secrecy.CLOSED_DOORS else provision
            yield Copy(passage, whole_text, secret_text.describe_source(session, source), kind, proposed)


def list_masks(session: Session, which: MaskSelection) -> Sequence[Any]:
    """List masks of words that are in force, with their frozen minutes."""
    return db.fetch_rows(session, _select_masks(which)).all()


@prepared
def _select_masks(which: MaskSelection, /) -> Statement:
    latest = select(func.max(Masking.id)).group_by(Masking.minutes_version_id, Masking.key).correlate(None)
    live = select(PublishedVersion.id).filter_by(minutes_version_id=Masking.minutes_version_id, unpublished_at=None)
    is_selected = {
        "chosen": Masking.key.startswith("hand:") | Masking.key.startswith(attendees.KEY_PREFIX),
        "secrecy": Masking.kind == Kind.CONFIDENTIALITY,
        "late": live.where(PublishedVersion.published_at <= Masking.decided_at).exists(),
    }[which]
    return (
        select(Masking.id, Masking.path, Masking.starts_at, Masking.ends_at, Masking.provision)
        .add_columns(MinutesVersion.meeting_id, FileVersion.data)
        .join(MinutesVersion, MinutesVersion.id == Masking.minutes_version_id)
        .join(FileVersion, FileVersion.id == MinutesVersion.file_version_id)
        .where(
            Masking.id.in_(latest), Masking.verdict == Verdict.MASK, Masking.starts_at < Masking.ends_at, is_selected
        )
        .order_by(Masking.id)
    )


def list_secret_versions(session: Session) -> Sequence[PublishedVersion]:
    """List the versions that a mark keeps off the web, and that are not yet noted as unpublished."""
    is_live = PublishedVersion.unpublished_at.is_(None)
    statement = select(PublishedVersion).where(is_live, secrecy.is_secret(PublishedVersion.id))
    return session.scalars(statement.order_by(PublishedVersion.id)).all()


def list_covered_minutes_ids(session: Session, case: Case) -> set[int]:
    """Return the ids of the minutes that a mark on the case takes off the web."""
    version_ids = secrecy.trace(session, case).get(PublishedVersion.__tablename__, ())
    statement = select(PublishedVersion.minutes_version_id).where(PublishedVersion.id.in_(version_ids))
    return set(session.scalars(statement.where(PublishedVersion.unpublished_at.is_(None))))


def list_corrected_since(session: Session, minutes_version_id: int, moment: datetime) -> list[tuple[int, datetime]]:
    """Return the numbers of the §§ corrected after a moment, and when each was last corrected."""
    rows = session.execute(
        select(Paragraph.number, func.max(Correction.made_at))
        .join(Correction, Correction.paragraph_id == Paragraph.id)
        .join(MinutesVersion, MinutesVersion.meeting_id == Correction.meeting_id)
        .where(MinutesVersion.id == minutes_version_id, Correction.made_at > moment)
        .group_by(Paragraph.number)
        .order_by(Paragraph.number)
    ).all()
    return [(number, at) for number, at in rows if number is not None]


def list_awaiting_publication(session: Session, since: date) -> list[Waiting]:
    """List recent minutes never published, and any corrected since their publication or withdrawn by Klubba.

    Recent means meetings, or withdrawals, from ``since`` on. The oldest meeting comes first.
    """
    withdrawn_since = datetime.combine(since, time.min, clock.STOCKHOLM)
    return db.fetch_all(session, Waiting, _select_waiting(since=since, withdrawn_since=withdrawn_since))


@prepared
def _select_waiting(*, since: date, withdrawn_since: datetime) -> Statement:
    published = select(PublishedVersion.id).where(PublishedVersion.minutes_version_id == MinutesVersion.id).exists()
    last = (
        select(func.max(PublishedVersion.published_at))
        .where(PublishedVersion.minutes_version_id == MinutesVersion.id, PublishedVersion.unpublished_at.is_(None))
        .scalar_subquery()
    )
    corrected = select(Correction.id).where(Correction.meeting_id == Meeting.id, Correction.made_at > last).exists()
    is_recent = PublishedVersion.unpublished_at >= withdrawn_since
    withdrawn = published.where(PublishedVersion.unpublish_reason == WITHDRAWN, is_recent, _is_newest_version())
    return (
        select(Meeting.day.label("held_on"), published.label("published"), withdrawn.label("is_withdrawn"))
        .join(MinutesVersion, MinutesVersion.meeting_id == Meeting.id)
        .where(
            Meeting.state.in_(sorted(ATTESTED)),
            MinutesVersion.paragraph_id.is_(None),
            MinutesVersion.voided_at.is_(None),
            or_(and_(Meeting.held_on >= since, ~published), corrected, withdrawn),
        )
        .order_by(Meeting.held_on, Meeting.id)
    )


def find_latest_version_status(session: Session, meeting_id: int) -> tuple[int, datetime | None] | None:
    """Return the number and unpublish time of a meeting's newest version, or None."""
    row = session.execute(
        select(PublishedVersion.number, PublishedVersion.unpublished_at)
        .join(MinutesVersion, MinutesVersion.id == PublishedVersion.minutes_version_id)
        .where(MinutesVersion.meeting_id == meeting_id)
        .order_by(PublishedVersion.number.desc())
        .limit(1)
    ).first()
    return (row.number, row.unpublished_at) if row else None


def list_expired_versions(session: Session, today: date) -> Sequence[PublishedVersion]:
    """List the versions whose publication period has ended, oldest first."""
    return session.scalars(
        select(PublishedVersion)
        .where(PublishedVersion.unpublished_at.is_(None), PublishedVersion.unpublish_on <= today)
        .order_by(PublishedVersion.id)
    ).all()


def list_all_versions(session: Session) -> Sequence[PublishedVersion]:
    """Return every version ever published, for the verification."""
    return session.scalars(select(PublishedVersion).order_by(PublishedVersion.id)).all()


def map_logged_hashes(session: Session) -> dict[int, str]:
    """Map each published version's id to the SHA-256 in the audit log."""
    rows = session.scalars(select(AuditEntry.details).where(AuditEntry.action == PUBLISHED).order_by(AuditEntry.id))
    return {row["published_version_id"]: row["sha256"] for row in rows}


def get_version_by_number(versions: Iterable[PublishedVersion], number: int) -> PublishedVersion:
    """Return the version with a number; raises NotFound."""
    return db.or_404(next((version for version in versions if version.number == number), None))


def find_public_pdf(session: Session, version: PublishedVersion) -> PdfExport | None:
    """Return a version's PDF export for the public, preferring a finished sealed one."""
    return session.scalar(
        select(PdfExport)
        .where(PdfExport.source_id == version.word_id)
        .order_by(PdfExport.file_version_id.is_(None), PdfExport.sealed.desc())
        .options(joinedload(PdfExport.file_version))
        .limit(1)
    )


def list_unsealed_versions(session: Session) -> Sequence[PublishedVersion]:
    """Return what is published and has no sealed PDF, not even asked for."""
    has_sealed_export = exists().where(PdfExport.source_id == PublishedVersion.word_id, PdfExport.sealed)
    return session.scalars(
        select(PublishedVersion)
        .where(PublishedVersion.unpublished_at.is_(None), ~has_sealed_export)
        .order_by(PublishedVersion.id)
    ).all()
