"""Load the searchable text of each kind, both to index it and to show hits."""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Mapping
from typing import Any, NamedTuple

from sqlalchemy import Select, func, literal_column, select
from sqlalchemy.orm import InstrumentedAttribute, Session, joinedload

from app.association.accounts.models import Person
from app.association.organisation.domain.bodies import format_genitive
from app.association.organisation.models import Body
from app.association.organisation.queries import settings as settings_queries
from app.association.register.models import Case, Record
from app.decisions.delegated.domain import format_label as delegated_label
from app.decisions.delegated.models import DelegatedDecision
from app.decisions.governing.domain import KIND_LABELS
from app.decisions.governing.models import GoverningDocument
from app.decisions.matters.queries.appeals import has_meeting_appeals, map_public_doubts
from app.decisions.matters.queries.between_meetings import map_corrections
from app.decisions.own_duties.models import OwnDuty
from app.decisions.per_capsulam.models import PerCapsulamDecision
from app.decisions.public_minutes.models import PublishedParagraph, PublishedVersion
from app.documents.files.models import FileVersion
from app.funding.applications.domain.answer_diff import format_answers
from app.funding.applications.models import Application, Call, GroupMeeting, Submission
from app.funding.initiatives.domain import OwnAnswers
from app.funding.initiatives.models import Initiative
from app.funding.ledger.queries import sum_granted
from app.funding.payments.models import PaymentRequest
from app.funding.preparation.models import GroupPoint
from app.funding.reports.domain.questions import is_prose
from app.funding.reports.models import ProgressReport, ReportVersion
from app.kernel.core import clock
from app.kernel.core.days import format_meeting_number
from app.kernel.core.money import format_kronor
from app.kernel.database import secrecy
from app.kernel.database.db import Base
from app.kernel.text.swedish import capfirst, format_day
from app.meetings.agenda.models import AgendaItem, Meeting, ProposalClause, Summons
from app.meetings.legacy_minutes.domain import join_text
from app.meetings.legacy_minutes.models import EarlierMinutes, EarlierParagraph
from app.meetings.minutes.domain.facts import WRITING_STATES
from app.meetings.minutes.domain.terms import format_label
from app.meetings.minutes.models import DecisionClause, MinutesVersion, Paragraph
from app.site.search.domain import Kind, SearchDocument

Ids = Collection[int]
_CONTACTS = "contacts"


class Source(NamedTuple):
    """A searchable kind: its table, its loader, and the rows whose changes affect it.

    ``parts`` are {model: (its attribute, the column on this side that has the same value)}.
    """

    table: type[Base]
    load_documents: Callable[[Session, Ids], Iterator[SearchDocument]]
    parts: Mapping[type[Base], tuple[str, Any]] = {}


def load_documents(session: Session, kind: Kind, ids: Ids) -> dict[int, SearchDocument]:
    """Load the search documents of a kind by id, omitting rows that no longer exist."""
    return {document.id: document for document in SOURCES[kind].load_documents(session, ids)} if ids else {}


def _join_texts(*texts: str | None) -> str:
    return "\n".join(text for text in texts if text)


def _map_clauses_by_owner(
    session: Session, owner: InstrumentedAttribute[int], text: InstrumentedAttribute[str], ids: Ids
) -> dict[int, list[str]]:
    table = owner.class_
    clauses_by_owner: dict[int, list[str]] = defaultdict(list)
    rows = select(owner, text).where(owner.in_(ids)).order_by(owner, table.position)
    for owner_id, clause in session.execute(rows):
        clauses_by_owner[owner_id].append(clause)
    return clauses_by_owner


def _format_meeting_label(body: str, day: Any) -> str:
    return f"{body} {day.isoformat()}{format_meeting_number(day)}"


def _load_meetings(session: Session, ids: Ids) -> Iterator[SearchDocument]:
    rows = select(Meeting, Body.name).join(Meeting.body).where(Meeting.id.in_(ids))
    for meeting, body in session.execute(rows):
        heading = _format_meeting_label(f"{capfirst(format_genitive(body))} sammanträde", meeting.day)
        place = _join_texts(meeting.place, meeting.details)
        yield SearchDocument(meeting.id, heading, meeting.held_on, text=place, place=(meeting.day,))


_MEETING = (Meeting.day.label("day"), Meeting.held_on, Body.name.label("body"))


def _load_paragraphs(session: Session, ids: Ids) -> Iterator[SearchDocument]:
    charter = settings_queries.get_charter(session)
    clauses = _map_clauses_by_owner(session, DecisionClause.paragraph_id, DecisionClause.text, ids)
    rows = (
        select(Paragraph, Meeting.state, Meeting.body_id, *_MEETING, Case.number)
        .add_columns(has_meeting_appeals(Meeting.id).label("has_appeals"))
        .join(Meeting, Meeting.id == Paragraph.meeting_id)
        .join(Meeting.body)
        .outerjoin(Case, Case.id == Paragraph.case_id)
        .where(Paragraph.id.in_(ids))
    )
    found = session.execute(rows).all()
    doubts = map_public_doubts(session, {row.Paragraph.meeting_id for row in found if row.has_appeals})
    for row in found:
        paragraph, year = row.Paragraph, row.held_on.year
        name = (
            format_label(charter.get_paragraph_pattern(row.body_id, year), paragraph.number, year)
            if paragraph.number
            else ""
        )
        text = _join_texts(*clauses[paragraph.id], paragraph.background, paragraph.notes, row.number)
        note, draft = _format_meeting_label(row.body, row.day), row.state in WRITING_STATES
        hit = SearchDocument(paragraph.id, paragraph.heading, row.held_on, name, note, text, (row.day, name), draft)
        doubt = doubts.get((paragraph.meeting_id, name))
        yield hit._replace(warning=doubt.public_sentence) if doubt else hit


def _load_legacy_meetings(session: Session, ids: Ids) -> Iterator[SearchDocument]:
    for minutes in session.scalars(select(EarlierMinutes).where(EarlierMinutes.id.in_(ids))):
        heading = f"{format_genitive(minutes.body.name)} sammanträde {minutes.held_on.isoformat()}"
        text = _join_texts(minutes.place, *(person["name"] for person in minutes.attendance))
        yield SearchDocument(minutes.id, capfirst(heading), minutes.held_on, text=text)


def _load_legacy_paragraphs(session: Session, ids: Ids) -> Iterator[SearchDocument]:
    for paragraph in session.scalars(select(EarlierParagraph).where(EarlierParagraph.id.in_(ids))):
        day, place = paragraph.minutes.held_on, (paragraph.minutes_id, paragraph.number)
        body_texts = (join_text(paragraph.blocks), paragraph.background, *_flatten_strings(paragraph.tables))
        text = _join_texts(*paragraph.clauses, *body_texts, paragraph.case_number)
        note = f"{paragraph.minutes.body.name} {day.isoformat()}"
        hit_label = "" if paragraph.confirmed else "Paragraf"
        yield SearchDocument(
            paragraph.id, paragraph.heading, day, f"§ {paragraph.number}", note, text, place, label=hit_label
        )


def _load_agenda_items(session: Session, ids: Ids) -> Iterator[SearchDocument]:
    clauses = _map_clauses_by_owner(session, ProposalClause.agenda_item_id, ProposalClause.text, ids)
    rows = (
        select(AgendaItem, *_MEETING, Case.number)
        .join(Meeting, Meeting.id == AgendaItem.meeting_id)
        .join(Meeting.body)
        .outerjoin(Case, Case.id == AgendaItem.case_id)
        .where(AgendaItem.id.in_(ids))
    )
    for row in session.execute(rows):
        item, note = row.AgendaItem, _format_meeting_label(row.body, row.day)
        text = _join_texts(*clauses[item.id], item.background, item.presenter, row.number)
        yield SearchDocument(item.id, item.heading, row.held_on, note=note, text=text, place=(row.day, item.id))


def _load_summonses(session: Session, ids: Ids) -> Iterator[SearchDocument]:
    rows = (
        select(Summons.id, FileVersion.data, *_MEETING)
        .join(Meeting, Meeting.id == Summons.meeting_id)
        .join(Meeting.body)
        .join(FileVersion, FileVersion.id == Summons.file_version_id)
        .where(Summons.id.in_(ids))
    )
    for row in session.execute(rows):
        text = _join_texts(*(_format_summons_item(item) for item in (row.data or {}).get("arenden", ())))
        heading = f"Dagordning, {_format_meeting_label(row.body, row.day)}"
        yield SearchDocument(row.id, heading, row.held_on, text=text, place=(row.day,))


def _format_summons_item(item: Mapping[str, Any]) -> str:
    """Return an item of a summons as text, its heading first."""
    blocks = item["bakgrund"] or item["punkter"]
    words = [text for block in blocks for text in _flatten_strings(block)]
    return _join_texts(f"{item['nr']}. {item['rubrik']}", *item["att"], *words, item["dnr"])


def _flatten_strings(value: Any) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif isinstance(value, Mapping):
        yield from _flatten_strings(list(value.values()))
    elif isinstance(value, list):
        for element in value:
            yield from _flatten_strings(element)


def _load_delegated_decisions(session: Session, ids: Ids) -> Iterator[SearchDocument]:
    rows = select(DelegatedDecision, Case.number).join(DelegatedDecision.case).where(DelegatedDecision.id.in_(ids))
    for decision, case_number, is_secret in session.execute(rows.add_columns(secrecy.is_secret(DelegatedDecision.id))):
        name = delegated_label(decision.kind, decision.number, decision.year)
        text = _join_texts(*decision.clauses, decision.background, case_number)
        document = SearchDocument(decision.id, decision.heading, decision.decided_on, name, decision.decided_by, text)
        correction = map_corrections(session, [decision]).get(decision.id)
        warnings = ("Sekretess." if is_secret else "", f"Ersatt av {correction.label}." if correction else "")
        yield document._replace(warning=" ".join(filter(None, warnings)))


def _load_per_capsulam_decisions(session: Session, ids: Ids) -> Iterator[SearchDocument]:
    rows = (
        select(PerCapsulamDecision, Case.number)
        .outerjoin(PerCapsulamDecision.case)
        .where(PerCapsulamDecision.id.in_(ids))
    )
    for decision, case_number in session.execute(rows):
        day = decision.decided_on or clock.local_date(decision.created_at)
        text = _join_texts(*decision.clauses, decision.background, case_number)
        yield SearchDocument(
            decision.id, decision.heading, day, decision.label, text=text, draft=decision.decided_on is None
        )


def _load_cases(session: Session, ids: Ids) -> Iterator[SearchDocument]:
    for case in session.scalars(select(Case).where(Case.id.in_(ids), Case.struck_at.is_(None))):
        yield SearchDocument(case.id, case.heading, case.opened_on, case.number, case.counterpart)


def _load_records(session: Session, ids: Ids) -> Iterator[SearchDocument]:
    rows = select(Record, Case.number).join(Record.case).where(Record.id.in_(ids))
    for record, number in session.execute(rows.where(Record.struck_at.is_(None))):
        name, place = f"{number}-{record.serial}", (record.case_id, record.serial)
        yield SearchDocument(record.id, record.content, record.dated, name, record.counterpart, place=place)


def _load_applications(session: Session, ids: Ids) -> Iterator[SearchDocument]:
    """Yield applications with their submitted answers only; drafts are private."""
    newest = (
        select(func.max(Submission.id)).where(Submission.application_id.in_(ids)).group_by(Submission.application_id)
    )
    submissions = session.scalars(select(Submission).where(Submission.id.in_(newest)))
    submissions_by_application = {submission.application_id: submission for submission in submissions}
    rows = select(Application, Case.number).outerjoin(Application.case).where(Application.id.in_(ids))
    for application, number in session.execute(rows):
        day = clock.local_date(application.submitted_at or application.created_at)
        submission = submissions_by_application.get(application.id)
        answers = _list_answer_texts(submission) if submission else ()
        sums = [format_kronor(ore) for ore in (application.applied_ore, application.granted_ore) if ore]
        text = _join_texts(*answers, application.organisation_number, *sums)
        heading = application.name or "Ansökan utan namn"
        yield SearchDocument(application.id, heading, day, number or "", application.organisation, text)


def _list_answer_texts(submission: Submission) -> Iterator[str]:
    for section in format_answers(submission.form, submission.content["sections"]):
        if section.key != _CONTACTS:  # people's telephones are no way to find an application
            yield from (answer.words for answer in section.answers)


def _load_initiatives(session: Session, ids: Ids) -> Iterator[SearchDocument]:
    rows = select(Initiative, Case.number).join(Initiative.case).where(Initiative.id.in_(ids))
    for initiative, number in session.execute(rows):
        answers = OwnAnswers(**initiative.own_answers)
        about = (
            [answers.summary, answers.target_group]
            if initiative.is_own
            else [format_kronor(sum_granted(session, initiative))]
        )
        text = _join_texts(*_flatten_strings(initiative.goals), *about)
        yield SearchDocument(initiative.id, initiative.name, initiative.starts_on, number, initiative.owner, text)


def _load_reports(session: Session, ids: Ids) -> Iterator[SearchDocument]:
    """Yield progress reports with the free text of their last submitted version."""
    rows = select(ProgressReport, Initiative).join(Initiative).where(ProgressReport.id.in_(ids))
    for report, initiative in session.execute(rows):
        versions = select(ReportVersion).filter_by(report_id=report.id).order_by(ReportVersion.id.desc())
        for version in session.scalars(versions.limit(1)):
            words = [text for name, text in version.answers.items() if is_prose(name)]
            heading, place = (f"{report.period.title}: {initiative.name}", (initiative.id, report.number))
            day = clock.local_date(version.file_version.created_at)
            yield SearchDocument(report.id, heading, day, note=initiative.owner, text=_join_texts(*words), place=place)


def _load_payment_requests(session: Session, ids: Ids) -> Iterator[SearchDocument]:
    """Yield payment requests as submitted; a returned one may have been edited since."""
    rows = select(PaymentRequest).where(PaymentRequest.id.in_(ids))
    for payment_request in session.scalars(rows.where(PaymentRequest.sent_on.is_not(None))):
        snapshot, place = (payment_request.frozen, (payment_request.initiative_id, payment_request.number))
        text = _join_texts(*_flatten_strings(snapshot["avser"]), snapshot["referens"], snapshot["summa"]["nu"])
        yield SearchDocument(
            payment_request.id, snapshot["rubrik"], payment_request.sent_on, "", snapshot["mottagare"], text, place
        )


def _load_calls(session: Session, ids: Ids) -> Iterator[SearchDocument]:
    for call in session.scalars(select(Call).where(Call.id.in_(ids))):
        yield SearchDocument(call.id, call.title, call.opens_on, text=_join_texts(call.text, call.criteria))


def _load_people(session: Session, ids: Ids) -> Iterator[SearchDocument]:
    for person in session.scalars(select(Person).where(Person.id.in_(ids))):
        note = ", ".join(filter(None, (person.title, person.organisation)))
        yield SearchDocument(person.id, person.name, note=note, text=_join_texts(person.email, person.telephone))


def _load_governing_documents(session: Session, ids: Ids) -> Iterator[SearchDocument]:
    for document in session.scalars(select(GoverningDocument).where(GoverningDocument.id.in_(ids))):
        warning = f"Upphävt från och med den {format_day(document.repealed_on)}." if document.repealed_on else ""
        yield SearchDocument(document.id, document.name, note=KIND_LABELS[document.kind], warning=warning)


def _load_group_meetings(session: Session, ids: Ids) -> Iterator[SearchDocument]:
    """Yield groups' meetings with their points and notes. The applications are left out: a member may be recused."""
    texts: dict[int, list[str]] = defaultdict(list)
    points = select(GroupPoint).where(GroupPoint.meeting_id.in_(ids)).order_by(GroupPoint.position)
    for point in session.scalars(points):
        texts[point.meeting_id] += [point.heading, point.note]
    meetings = select(GroupMeeting).where(GroupMeeting.id.in_(ids)).options(joinedload(GroupMeeting.body))
    for meeting in session.scalars(meetings):
        heading = f"{meeting.name} {format_day(meeting.held_on, 'EEEE d MMMM y')}"  # as on its page
        text = _join_texts(*texts[meeting.id], meeting.other_points, meeting.place)
        yield SearchDocument(meeting.id, heading, meeting.held_on, text=text)


def _load_duties(session: Session, ids: Ids) -> Iterator[SearchDocument]:
    for duty in session.scalars(select(OwnDuty).where(OwnDuty.id.in_(ids))):
        yield SearchDocument(duty.id, duty.heading, text=duty.note)


def _load_published_paragraphs(session: Session, ids: Ids) -> Iterator[SearchDocument]:
    statement: Select[*tuple[Any, ...]] = (
        select(
            PublishedParagraph,
            PublishedVersion.body_name,
            PublishedVersion.meeting_on,
            Meeting.day.label("day"),
            literal_column(_NUMBER[session.get_bind().dialect.name]).label("number"),
            Meeting.id.label("meeting_id"),
            has_meeting_appeals(Meeting.id).label("has_appeals"),
        )
        .join(PublishedVersion, PublishedVersion.id == PublishedParagraph.published_version_id)
        .join(MinutesVersion, MinutesVersion.id == PublishedVersion.minutes_version_id)
        .join(Meeting, Meeting.id == MinutesVersion.meeting_id)
        .where(PublishedParagraph.id.in_(ids))
    )
    rows = session.execute(statement).all()
    doubts = map_public_doubts(session, {row.meeting_id for row in rows if row.has_appeals})
    for row in rows:
        paragraph = row.PublishedParagraph
        doubt = doubts.get((row.meeting_id, paragraph.label))
        text = _join_texts(paragraph.text.removeprefix(paragraph.heading).strip(), row.number)
        note, place = _format_meeting_label(row.body_name, row.day), (row.day, paragraph.anchor)
        hit = SearchDocument(paragraph.id, paragraph.heading, row.meeting_on, paragraph.label, note, text, place)
        yield hit._replace(warning=doubt.public_sentence) if doubt else hit


# The case number of a § as it was published, where it may have been masked.
_NUMBER = {
    "sqlite": "json_extract(data, '$.paragrafer[' || published_paragraph.position || '].dnr')",
    "postgresql": "data #>> ARRAY['paragrafer', CAST(published_paragraph.position AS TEXT), 'dnr']",
}


def _select_meeting_body_id(meeting_id: InstrumentedAttribute[int]) -> Any:
    return select(Meeting.body_id).where(Meeting.id == meeting_id).scalar_subquery()


_EARLIER_BODY = select(EarlierMinutes.body_id).where(EarlierMinutes.id == EarlierParagraph.minutes_id).scalar_subquery()

SOURCES: Mapping[Kind, Source] = {
    Kind.MEETING: Source(Meeting, _load_meetings, {Body: ("id", Meeting.body_id)}),
    Kind.PARAGRAPH: Source(
        Paragraph,
        _load_paragraphs,
        {
            DecisionClause: ("paragraph_id", Paragraph.id),
            Meeting: ("id", Paragraph.meeting_id),
            Body: ("id", _select_meeting_body_id(Paragraph.meeting_id)),
            MinutesVersion: ("meeting_id", Paragraph.meeting_id),  # numbers are given then
        },
    ),
    Kind.EARLIER_MEETING: Source(EarlierMinutes, _load_legacy_meetings, {Body: ("id", EarlierMinutes.body_id)}),
    Kind.EARLIER_PARAGRAPH: Source(EarlierParagraph, _load_legacy_paragraphs, {Body: ("id", _EARLIER_BODY)}),
    Kind.ITEM: Source(
        AgendaItem,
        _load_agenda_items,
        {
            ProposalClause: ("agenda_item_id", AgendaItem.id),
            Meeting: ("id", AgendaItem.meeting_id),
            Body: ("id", _select_meeting_body_id(AgendaItem.meeting_id)),
        },
    ),
    Kind.SUMMONS: Source(Summons, _load_summonses, {Meeting: ("id", Summons.meeting_id)}),
    Kind.DELEGATED: Source(DelegatedDecision, _load_delegated_decisions),
    Kind.PER_CAPSULAM: Source(PerCapsulamDecision, _load_per_capsulam_decisions),
    Kind.CASE: Source(Case, _load_cases),
    Kind.RECORD: Source(Record, _load_records),
    Kind.APPLICATION: Source(Application, _load_applications, {Submission: ("application_id", Application.id)}),
    Kind.INITIATIVE: Source(Initiative, _load_initiatives),
    Kind.REPORT: Source(
        ProgressReport,
        _load_reports,
        {ReportVersion: ("report_id", ProgressReport.id), Initiative: ("id", ProgressReport.initiative_id)},
    ),
    Kind.REQUISITION: Source(PaymentRequest, _load_payment_requests),
    Kind.CALL: Source(Call, _load_calls),
    Kind.PERSON: Source(Person, _load_people),
    Kind.PUBLISHED: Source(PublishedParagraph, _load_published_paragraphs),
    Kind.GOVERNING: Source(GoverningDocument, _load_governing_documents),
    Kind.GROUP_MEETING: Source(
        GroupMeeting,
        _load_group_meetings,
        {GroupPoint: ("meeting_id", GroupMeeting.id), Body: ("id", GroupMeeting.body_id)},
    ),
    Kind.DUTY: Source(OwnDuty, _load_duties),
}
