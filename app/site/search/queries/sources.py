"""Load the searchable text of each kind, both to index it and to show hits."""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping
from typing import Any, NamedTuple

from sqlalchemy import Select, func, literal_column, select
from sqlalchemy.orm import InstrumentedAttribute, Session

from app.association.accounts.models import Person
from app.association.organisation import queries as organisation
from app.association.organisation.domain import format_genitive
from app.association.organisation.models import Body
from app.association.register.models import Case, Record
from app.decisions.delegated.domain import format_label as delegated_label
from app.decisions.delegated.models import DelegatedDecision
from app.decisions.per_capsulam.models import PerCapsulamDecision
from app.decisions.public_minutes.models import PublishedParagraph, PublishedVersion
from app.documents.files.models import FileVersion
from app.funding.applications.domain.differences import format_answers
from app.funding.applications.models import Application, Call, Submission
from app.funding.initiatives.models import Initiative
from app.funding.ledger.queries import sum_granted
from app.funding.payments.models import PaymentRequest
from app.funding.reports.domain.sheet import is_prose
from app.funding.reports.models import ProgressReport, ReportVersion
from app.kernel.core import clock
from app.kernel.core.days import format_meeting_number
from app.kernel.core.money import format_kronor
from app.kernel.database.db import Base
from app.kernel.text.swedish import capfirst
from app.meetings.agenda.models import AgendaItem, Meeting, ProposalClause, Summons
from app.meetings.legacy_minutes.domain import join_text
from app.meetings.legacy_minutes.models import EarlierMinutes, EarlierParagraph
from app.meetings.minutes.domain.facts import WRITING_STATES
from app.meetings.minutes.domain.terms import format_label
from app.meetings.minutes.models import DecisionClause, MinutesVersion, Paragraph
from app.site.search.domain import Kind, Told

Ids = Collection[int]
_CONTACTS = "contacts"


class Source(NamedTuple):
    """A searchable kind: its table, its loader, and the rows whose changes affect it.

    ``parts`` are {model: (its attribute, the column on this side that has the same value)}.
    """

    table: type[Base]
    told: Callable[[Session, Ids], Iterator[Told]]
    parts: Mapping[type[Base], tuple[str, Any]] = {}


def read(session: Session, kind: Kind, ids: Ids) -> dict[int, Told]:
    """Load the search documents of a kind by id, omitting rows that no longer exist."""
    return {one.id: one for one in SOURCES[kind].told(session, ids)} if ids else {}


def _texts(*texts: str | None) -> str:
    return "\n".join(text for text in texts if text)


def _clauses(
    session: Session, owner: InstrumentedAttribute[int], text: InstrumentedAttribute[str], ids: Ids
) -> dict[int, list[str]]:
    table = owner.class_
    found: dict[int, list[str]] = defaultdict(list)
    rows = select(owner, text).where(owner.in_(ids)).order_by(owner, table.position)
    for number, clause in session.execute(rows):
        found[number].append(clause)
    return found


def _of_meeting(body: str, day: Any) -> str:
    return f"{body} {day.isoformat()}{format_meeting_number(day)}"


def _meetings(session: Session, ids: Ids) -> Iterator[Told]:
    rows = select(Meeting, Body.name).join(Meeting.body).where(Meeting.id.in_(ids))
    for meeting, body in session.execute(rows):
        heading = _of_meeting(f"{capfirst(format_genitive(body))} sammanträde", meeting.day)
        place = _texts(meeting.place, meeting.details)
        yield Told(meeting.id, heading, meeting.held_on, text=place, place=(meeting.day,))


_MEETING = (Meeting.day.label("day"), Meeting.held_on, Body.name.label("body"))


def _paragraphs(session: Session, ids: Ids) -> Iterator[Told]:
    charter = organisation.get_charter(session)
    clauses = _clauses(session, DecisionClause.paragraph_id, DecisionClause.text, ids)
    rows = (
        select(Paragraph, Meeting.state, Meeting.body_id, *_MEETING, Case.number)
        .join(Meeting, Meeting.id == Paragraph.meeting_id)
        .join(Meeting.body)
        .outerjoin(Case, Case.id == Paragraph.case_id)
        .where(Paragraph.id.in_(ids))
    )
    for row in session.execute(rows):
        one, year = row.Paragraph, row.held_on.year
        name = (
            format_label(charter.get_paragraph_pattern(row.body_id, year), one.number, year)
            if one.number
            else ""
        )
        text = _texts(*clauses[one.id], one.background, one.notes, row.number)
        note, draft = _of_meeting(row.body, row.day), row.state in WRITING_STATES
        yield Told(one.id, one.heading, row.held_on, name, note, text, (row.day, name), draft)


def _earlier_meetings(session: Session, ids: Ids) -> Iterator[Told]:
    for one in session.scalars(select(EarlierMinutes).where(EarlierMinutes.id.in_(ids))):
        heading = f"{format_genitive(one.body.name)} sammanträde {one.held_on.isoformat()}"
        text = _texts(one.place, *(person["name"] for person in one.attendance))
        yield Told(one.id, capfirst(heading), one.held_on, text=text)


def _earlier_paragraphs(session: Session, ids: Ids) -> Iterator[Told]:
    for one in session.scalars(select(EarlierParagraph).where(EarlierParagraph.id.in_(ids))):
        day, place = one.minutes.held_on, (one.minutes_id, one.number)
        written = join_text(one.blocks), one.background, *_strings(one.tables)
        text = _texts(*one.clauses, *written, one.case_number)
        note = f"{one.minutes.body.name} {day.isoformat()}"
        called = "" if one.confirmed else "Paragraf"
        yield Told(one.id, one.heading, day, f"§ {one.number}", note, text, place, label=called)


def _items(session: Session, ids: Ids) -> Iterator[Told]:
    clauses = _clauses(session, ProposalClause.agenda_item_id, ProposalClause.text, ids)
    rows = (
        select(AgendaItem, *_MEETING, Case.number)
        .join(Meeting, Meeting.id == AgendaItem.meeting_id)
        .join(Meeting.body)
        .outerjoin(Case, Case.id == AgendaItem.case_id)
        .where(AgendaItem.id.in_(ids))
    )
    for row in session.execute(rows):
        one, note = row.AgendaItem, _of_meeting(row.body, row.day)
        text = _texts(*clauses[one.id], one.background, one.presenter, row.number)
        yield Told(one.id, one.heading, row.held_on, note=note, text=text, place=(row.day, one.id))


def _summonses(session: Session, ids: Ids) -> Iterator[Told]:
    rows = (
        select(Summons.id, FileVersion.data, *_MEETING)
        .join(Meeting, Meeting.id == Summons.meeting_id)
        .join(Meeting.body)
        .join(FileVersion, FileVersion.id == Summons.file_version_id)
        .where(Summons.id.in_(ids))
    )
    for row in session.execute(rows):
        text = _texts(*(_sent(item) for item in (row.data or {}).get("arenden", ())))
        heading = f"Dagordning, {_of_meeting(row.body, row.day)}"
        yield Told(row.id, heading, row.held_on, text=text, place=(row.day,))


def _sent(item: Mapping[str, Any]) -> str:
    """Return an item of a summons as text, its heading first."""
    blocks = item["bakgrund"] or item["punkter"]
    words = [text for block in blocks for text in _strings(block)]
    return _texts(f"{item['nr']}. {item['rubrik']}", *item["att"], *words, item["dnr"])


def _strings(value: Any) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif isinstance(value, Mapping):
        yield from _strings(list(value.values()))
    elif isinstance(value, list):
        for one in value:
            yield from _strings(one)


def _delegated(session: Session, ids: Ids) -> Iterator[Told]:
    rows = (
        select(DelegatedDecision, Case.number)
        .join(DelegatedDecision.case)
        .where(DelegatedDecision.id.in_(ids))
    )
    for one, case_number in session.execute(rows):
        name = delegated_label(one.kind, one.number, one.year)
        text = _texts(*one.clauses, one.background, case_number)
        yield Told(one.id, one.heading, one.decided_on, name, one.decided_by, text)


def _per_capsulam(session: Session, ids: Ids) -> Iterator[Told]:
    rows = (
        select(PerCapsulamDecision, Case.number)
        .outerjoin(PerCapsulamDecision.case)
        .where(PerCapsulamDecision.id.in_(ids))
    )
    for one, case_number in session.execute(rows):
        day = one.decided_on or clock.local_date(one.created_at)
        text = _texts(*one.clauses, one.background, case_number)
        yield Told(one.id, one.heading, day, one.label, text=text, draft=one.decided_on is None)


def _cases(session: Session, ids: Ids) -> Iterator[Told]:
    for one in session.scalars(select(Case).where(Case.id.in_(ids), Case.struck_at.is_(None))):
        yield Told(one.id, one.heading, one.opened_on, one.number, one.counterpart)


def _records(session: Session, ids: Ids) -> Iterator[Told]:
    rows = select(Record, Case.number).join(Record.case).where(Record.id.in_(ids))
    for one, number in session.execute(rows.where(Record.struck_at.is_(None))):
        name, place = f"{number}-{one.serial}", (one.case_id, one.serial)
        yield Told(one.id, one.content, one.dated, name, one.counterpart, place=place)


def _applications(session: Session, ids: Ids) -> Iterator[Told]:
    """Yield applications with their submitted answers only; drafts are private."""
    newest = (
        select(func.max(Submission.id))
        .where(Submission.application_id.in_(ids))
        .group_by(Submission.application_id)
    )
    submissions = session.scalars(select(Submission).where(Submission.id.in_(newest)))
    sent = {one.application_id: one for one in submissions}
    rows = (
        select(Application, Case.number).outerjoin(Application.case).where(Application.id.in_(ids))
    )
    for one, number in session.execute(rows):
        day = clock.local_date(one.submitted_at or one.created_at)
        answers = _answers(sent[one.id]) if one.id in sent else ()
        sums = [format_kronor(ore) for ore in (one.applied_ore, one.granted_ore) if ore]
        text = _texts(*answers, one.organisation_number, *sums)
        heading = one.name or "Ansökan utan namn"
        yield Told(one.id, heading, day, number or "", one.organisation, text)


def _answers(sent: Submission) -> Iterator[str]:
    for section in format_answers(sent.form, sent.content["sections"]):
        if section.key != _CONTACTS:  # people's telephones are no way to find an application
            yield from (answer.words for answer in section.answers)


def _initiatives(session: Session, ids: Ids) -> Iterator[Told]:
    rows = select(Initiative, Case.number).join(Initiative.case).where(Initiative.id.in_(ids))
    for one, number in session.execute(rows):
        text = _texts(*_strings(one.goals), format_kronor(sum_granted(session, one)))
        yield Told(one.id, one.name, one.starts_on, number, one.owner, text)


def _reports(session: Session, ids: Ids) -> Iterator[Told]:
    """Yield progress reports with the free text of their last submitted version."""
    rows = select(ProgressReport, Initiative).join(Initiative).where(ProgressReport.id.in_(ids))
    for one, found in session.execute(rows):
        sent = select(ReportVersion).filter_by(report_id=one.id).order_by(ReportVersion.id.desc())
        for version in session.scalars(sent.limit(1)):
            words = [text for name, text in version.answers.items() if is_prose(name)]
            heading, place = f"{one.period.title}: {found.name}", (found.id, one.number)
            day = clock.local_date(version.file_version.created_at)
            yield Told(one.id, heading, day, note=found.owner, text=_texts(*words), place=place)


def _requisitions(session: Session, ids: Ids) -> Iterator[Told]:
    """Yield payment requests as submitted; a returned one may have been edited since."""
    rows = select(PaymentRequest).where(PaymentRequest.id.in_(ids))
    for one in session.scalars(rows.where(PaymentRequest.sent_on.is_not(None))):
        sent, place = one.frozen, (one.initiative_id, one.number)
        text = _texts(*_strings(sent["avser"]), sent["referens"], sent["summa"]["nu"])
        yield Told(one.id, sent["rubrik"], one.sent_on, "", sent["mottagare"], text, place)


def _calls(session: Session, ids: Ids) -> Iterator[Told]:
    for one in session.scalars(select(Call).where(Call.id.in_(ids))):
        yield Told(one.id, one.title, one.opens_on, text=_texts(one.text, one.criteria))


def _people(session: Session, ids: Ids) -> Iterator[Told]:
    for one in session.scalars(select(Person).where(Person.id.in_(ids))):
        note = ", ".join(filter(None, (one.title, one.organisation)))
        yield Told(one.id, one.name, note=note, text=_texts(one.email, one.telephone))


def _published(session: Session, ids: Ids) -> Iterator[Told]:
    rows: Select[*tuple[Any, ...]] = (
        select(
            PublishedParagraph,
            PublishedVersion.body_name,
            PublishedVersion.meeting_on,
            Meeting.day.label("day"),
            literal_column(_NUMBER[session.get_bind().dialect.name]).label("number"),
        )
        .join(PublishedVersion, PublishedVersion.id == PublishedParagraph.published_version_id)
        .join(MinutesVersion, MinutesVersion.id == PublishedVersion.minutes_version_id)
        .join(Meeting, Meeting.id == MinutesVersion.meeting_id)
        .where(PublishedParagraph.id.in_(ids))
    )
    for row in session.execute(rows):
        one = row.PublishedParagraph
        text = _texts(one.text.removeprefix(one.heading).strip(), row.number)
        note, place = _of_meeting(row.body_name, row.day), (row.day, one.anchor)
        yield Told(one.id, one.heading, row.meeting_on, one.label, note, text, place)


# The case number of a § as it was published, where it may have been masked.
_NUMBER = {
    "sqlite": "json_extract(data, '$.paragrafer[' || published_paragraph.position || '].dnr')",
    "postgresql": "data #>> ARRAY['paragrafer', CAST(published_paragraph.position AS TEXT), 'dnr']",
}


def _body_of(meeting_id: InstrumentedAttribute[int]) -> Any:
    return select(Meeting.body_id).where(Meeting.id == meeting_id).scalar_subquery()


_EARLIER_BODY = (
    select(EarlierMinutes.body_id)
    .where(EarlierMinutes.id == EarlierParagraph.minutes_id)
    .scalar_subquery()
)

SOURCES: Mapping[Kind, Source] = {
    Kind.MEETING: Source(Meeting, _meetings, {Body: ("id", Meeting.body_id)}),
    Kind.PARAGRAPH: Source(
        Paragraph,
        _paragraphs,
        {
            DecisionClause: ("paragraph_id", Paragraph.id),
            Meeting: ("id", Paragraph.meeting_id),
            Body: ("id", _body_of(Paragraph.meeting_id)),
            MinutesVersion: ("meeting_id", Paragraph.meeting_id),  # numbers are given then
        },
    ),
    Kind.EARLIER_MEETING: Source(
        EarlierMinutes, _earlier_meetings, {Body: ("id", EarlierMinutes.body_id)}
    ),
    Kind.EARLIER_PARAGRAPH: Source(
        EarlierParagraph, _earlier_paragraphs, {Body: ("id", _EARLIER_BODY)}
    ),
    Kind.ITEM: Source(
        AgendaItem,
        _items,
        {
            ProposalClause: ("agenda_item_id", AgendaItem.id),
            Meeting: ("id", AgendaItem.meeting_id),
            Body: ("id", _body_of(AgendaItem.meeting_id)),
        },
    ),
    Kind.SUMMONS: Source(Summons, _summonses, {Meeting: ("id", Summons.meeting_id)}),
    Kind.DELEGATED: Source(DelegatedDecision, _delegated),
    Kind.PER_CAPSULAM: Source(PerCapsulamDecision, _per_capsulam),
    Kind.CASE: Source(Case, _cases),
    Kind.RECORD: Source(Record, _records),
    Kind.APPLICATION: Source(
        Application, _applications, {Submission: ("application_id", Application.id)}
    ),
    Kind.INITIATIVE: Source(Initiative, _initiatives),
    Kind.REPORT: Source(
        ProgressReport,
        _reports,
        {
            ReportVersion: ("report_id", ProgressReport.id),
            Initiative: ("id", ProgressReport.initiative_id),
        },
    ),
    Kind.REQUISITION: Source(PaymentRequest, _requisitions),
    Kind.CALL: Source(Call, _calls),
    Kind.PERSON: Source(Person, _people),
    Kind.PUBLISHED: Source(PublishedParagraph, _published),
}
