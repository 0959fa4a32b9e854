"""Sample URLs for every page of the demo, built from the application's URL map."""

from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass
from datetime import date
from typing import Any

from flask import Flask
from sqlalchemy import select
from sqlalchemy.orm import Session
from werkzeug.routing import Rule

from app.association.organisation.models import Body, MemberOrganisation, NoticeBoard, Seat
from app.association.register.models import Record, RecordFile
from app.decisions.assignments.models import Commission
from app.decisions.governing.models import GoverningDocument, GoverningVersion
from app.decisions.notice_board.models import Posting
from app.decisions.own_duties.models import OwnDuty
from app.funding.agreements.models import Agreement
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.models import (
    Application,
    ApplicationFile,
    Call,
    Collaborator,
    CompletionRequest,
    GroupMeeting,
    Opinion,
    Preparation,
    Submission,
)
from app.funding.applying.models import Question
from app.funding.initiatives.models import Initiative
from app.kernel.database import db
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import AgendaItem, Annex, Meeting, Reply, Summons
from app.meetings.minutes.domain.terms import Capacity
from app.meetings.minutes.models import (
    Attendance,
    AttendanceChange,
    Ballot,
    Dissent,
    Extract,
    MinutesVersion,
    Motion,
    Paragraph,
    Proposition,
    Statement,
)
from tests.browser import samples_after

Values = dict[str, Any]
Maker = Callable[[Session], Iterable[Values]]

# Pages of an association that is not set up yet; test_set_up walks through them.
BEFORE_THE_START = {"association.set_up", "association.set_up_step", "association.set_up_check"}
# Pages reached only through an e-mailed token are sampled with an invalid one.
_TOKEN = "a" * 43


@dataclass(frozen=True)
class SampleUrl:
    """One sample URL of one route."""

    endpoint: str
    path: str


def list_sample_meetings(session: Session) -> list[Meeting]:
    """Return one meeting in every state, the oldest first, and the one of 2016-11-18."""
    meeting_by_state: dict[object, Meeting] = {}
    for meeting in session.scalars(select(Meeting).order_by(Meeting.held_on.desc())):
        meeting_by_state.setdefault(meeting.state, meeting)
    missing = set(MeetingState) - set(meeting_by_state)
    assert not missing, f"the demonstration has no meeting that is {missing}"
    return [*reversed(meeting_by_state.values()), _get_seed_meeting(session)]


def _get_seed_meeting(session: Session) -> Meeting:
    return session.scalars(select(Meeting).where(Meeting.held_on == date(2016, 11, 18))).one()


def _list_meetings_in_states(session: Session, *states: MeetingState) -> list[Meeting]:
    return [meeting for meeting in list_sample_meetings(session) if meeting.state in states]


def _sample_meeting_days(session: Session) -> list[Values]:
    return [{"day": meeting.held_on} for meeting in list_sample_meetings(session)]


def _sample_agenda_items(session: Session) -> Iterator[Values]:
    for meeting in _list_meetings_in_states(session, MeetingState.DRAFTING, MeetingState.SUMMONED):
        rows = select(AgendaItem).where(AgendaItem.meeting_id == meeting.id)
        items = session.scalars(rows.order_by(AgendaItem.position)).all()
        for item in (items[0], items[4]):  # a fixed one, and one of the meeting's own
            yield {"day": meeting.held_on, "item_id": item.id}


def _sample_first_row_per_meeting(model: Any, argument: str, column: str = "id") -> Maker:
    """Build a sampler that yields the model's first row in every meeting that has one."""

    def make(session: Session) -> Iterator[Values]:
        for meeting in list_sample_meetings(session):
            row = session.scalars(select(model).where(model.meeting_id == meeting.id).order_by(model.id)).first()
            if row is not None:
                yield {"day": meeting.held_on, argument: getattr(row, column)}

    return make


def _sample_attendances(session: Session) -> Iterator[Values]:
    """Somebody of the board, a substitute who serves, a guest with an exception."""
    rows = select(Attendance, Meeting).join(Meeting, Meeting.id == Attendance.meeting_id)
    for row, meeting in session.execute(rows.order_by(Attendance.id)):
        if meeting.state in {MeetingState.IN_SESSION, MeetingState.MINUTES_DRAFTING}:
            yield {"day": meeting.held_on, "attendance_id": row.id}
    changed = select(AttendanceChange.attendance_id)
    seed = session.scalars(select(Attendance).where(Attendance.id.in_(changed))).first()
    if seed is not None:
        yield {"day": date(2016, 11, 18), "attendance_id": seed.id}


def _sample_roll_call_attendances(session: Session) -> Iterator[Values]:
    """Yield a regular member and a substitute of a meeting whose roll can be called."""
    for capacity in (Capacity.REGULAR, Capacity.SUBSTITUTE):
        rows = select(Attendance, Meeting).join(Meeting, Meeting.id == Attendance.meeting_id)
        for row, meeting in session.execute(rows.where(Attendance.capacity == capacity)):
            if meeting.state in {MeetingState.IN_SESSION, MeetingState.MINUTES_DRAFTING}:
                yield {"day": meeting.held_on, "attendance_id": row.id}
                break


def _sample_paragraph_positions(session: Session) -> Iterator[Values]:
    for meeting in _list_meetings_in_states(session, MeetingState.IN_SESSION, MeetingState.MINUTES_DRAFTING):
        rows = select(Paragraph.position).where(Paragraph.meeting_id == meeting.id)
        for place in session.scalars(rows.order_by(Paragraph.position)):
            yield {"day": meeting.held_on, "place": place}


def _sample_paragraph_rows(model: Any) -> Maker:
    """Build a sampler for a paragraph's form for a new row, and for each existing row."""

    def make(session: Session) -> Iterator[Values]:
        for meeting in _list_meetings_in_states(session, MeetingState.IN_SESSION, MeetingState.MINUTES_DRAFTING):
            yield {"day": meeting.held_on, "place": 5}
            rows = select(model.id, Paragraph.position).join(Paragraph, Paragraph.id == model.paragraph_id)
            for row_id, place in session.execute(rows.where(Paragraph.meeting_id == meeting.id)):
                yield {"day": meeting.held_on, "place": place, "row_id": row_id}

    return make


def _sample_paragraph_numbers(session: Session) -> Iterator[Values]:
    rows = select(Paragraph).where(Paragraph.number.is_not(None)).order_by(Paragraph.id.desc())
    for row in session.scalars(rows.limit(1)):
        meeting = session.get_one(Meeting, row.meeting_id)
        yield {"day": meeting.held_on, "number": row.number}
    yield {"day": date(2016, 11, 18), "number": 63}


def _sample_postings(session: Session) -> Iterator[Values]:
    for posting in session.scalars(select(Posting).where(Posting.proof_id.is_not(None)).order_by(Posting.id)):
        yield {"day": posting.meeting_on, "posting_id": posting.id}


def _sample_extracts(session: Session) -> Iterator[Values]:
    for extract in session.scalars(select(Extract).order_by(Extract.id).limit(1)):
        version = session.get_one(MinutesVersion, extract.minutes_version_id)
        meeting = session.get_one(Meeting, version.meeting_id)
        yield {"day": meeting.held_on, "extract_id": extract.id}


def _sample_records(session: Session) -> Iterator[Values]:
    for record in session.scalars(select(Record).order_by(Record.id).limit(3)):
        yield {"case_id": record.case_id, "serial": record.serial}


def _sample_record_files(session: Session) -> Iterator[Values]:
    for file in session.scalars(select(RecordFile).order_by(RecordFile.record_id).limit(2)):
        record = session.get_one(Record, file.record_id)
        yield {"case_id": record.case_id, "serial": record.serial, "file_version_id": file.file_version_id}


def _sample_case_files(session: Session) -> Iterator[Values]:
    for values in _sample_record_files(session):
        yield {name: values[name] for name in ("case_id", "file_version_id")}


def _sample_first_ids(model: Any, argument: str) -> Maker:
    return lambda session: [{argument: row.id} for row in session.scalars(select(model).order_by(model.id).limit(3))]


def _sample_people(session: Session) -> list[Values]:
    seats = session.scalars(select(Seat).order_by(Seat.id)).all()
    return [{"person_id": seat.person_id} for seat in (seats[0], seats[2], seats[-1])]


def _sample_cases(session: Session) -> list[Values]:
    rows = select(Record.case_id).distinct().order_by(Record.case_id)
    return [{"case_id": case_id} for case_id in session.scalars(rows)][:4]


def _sample_granted_cases(session: Session) -> list[Values]:
    return [{"case_id": case_id} for case_id in session.scalars(select(Initiative.case_id).limit(2)) if case_id]


def _sample_applications(session: Session) -> Iterator[Values]:
    """Return one application in every state that the demonstration has, the latest of each."""
    seen_states: set[object] = set()
    for application in session.scalars(select(Application).order_by(Application.id.desc())):
        if application.state not in seen_states:
            seen_states.add(application.state)
            yield {"application_id": application.id}


def _sample_followed_reports(session):
    followed = select(Initiative.id).where(Initiative.following_body_id.is_not(None))
    return [{"initiative_id": initiative_id, "number": 1} for initiative_id in session.scalars(followed)]


def _sample_opinions(session: Session) -> Iterator[Values]:
    """Return the three latest opinions in each group."""
    rows = select(Opinion.id, Preparation.application_id).join(Preparation, Preparation.id == Opinion.preparation_id)
    for body_id in session.scalars(select(Preparation.body_id).distinct().order_by(Preparation.body_id)).all():
        latest = rows.where(Preparation.body_id == body_id).order_by(Opinion.id.desc()).limit(3)
        for opinion_id, application_id in session.execute(latest):
            yield {"application_id": application_id, "opinion_id": opinion_id}


def _sample_completion_requests(session: Session) -> Iterator[Values]:
    """Return the latest request for completion in every state."""
    seen_states: set[object] = set()
    for request in session.scalars(select(CompletionRequest).order_by(CompletionRequest.id.desc())):
        if request.state not in seen_states:
            seen_states.add(request.state)
            yield {"application_id": request.application_id, "number": request.number}


def _sample_completed_submissions(session: Session) -> Iterator[Values]:
    rows = select(Submission).where(Submission.number > 1).order_by(Submission.id.desc())
    for submission in session.scalars(rows.limit(2)):
        yield {"application_id": submission.application_id, "number": submission.number}


def _sample_first_submissions(session: Session) -> Iterator[Values]:
    """The latest thing sent, and one that has been completed since."""
    rows = select(Submission).order_by(Submission.number.desc(), Submission.id.desc())
    for submission in session.scalars(rows.limit(2)):
        yield {"application_id": submission.application_id, "number": 1}


def _sample_draft_collaborators(session: Session) -> Iterator[Values]:
    rows = select(Collaborator).join(Application, Application.id == Collaborator.application_id)
    rows = rows.where(Application.state == ApplicationState.DRAFT).order_by(Collaborator.id)
    for collaborator in session.scalars(rows.limit(2)):
        yield {"application_id": collaborator.application_id, "person_id": collaborator.person_id}


def _sample_drafts_in_calls(session: Session) -> Iterator[Values]:
    rows = select(Application).where(Application.state == ApplicationState.DRAFT, Application.call_id.is_not(None))
    for draft in session.scalars(rows.order_by(Application.id).limit(2)):
        yield {"call_id": draft.call_id, "application_id": draft.id}


def _sample_applications_with_agreement(session: Session) -> Iterator[Values]:
    """Applications with an agreement, in every state that the demonstration has."""
    for application_id in session.scalars(select(Agreement.application_id).distinct()):
        yield {"application_id": application_id}


# One part of the form for each sort of page: choices, rows, days and places, the table of money.
_PARTS = ("organisation", "contacts", "initiative", "budget")


def _sample_form_sections(session: Session) -> Iterator[Values]:
    """Return parts of a draft that is being written, and one of an application that is closed."""
    drafts = select(Application.id).where(Application.state == ApplicationState.DRAFT)
    for application_id in session.scalars(drafts.order_by(Application.id.desc()).limit(1)):
        for key in _PARTS:
            yield {"application_id": application_id, "key": key}
    submitted_ids = select(Application.id).where(Application.state != ApplicationState.DRAFT)
    for application_id in session.scalars(submitted_ids.order_by(Application.id.desc()).limit(1)):
        yield {"application_id": application_id, "key": "need"}


def _sample_attachments(session: Session) -> Iterator[Values]:
    rows = select(ApplicationFile).where(ApplicationFile.removed_at.is_(None))
    for attachment in session.scalars(rows.order_by(ApplicationFile.id.desc()).limit(2)):
        yield {"application_id": attachment.application_id, "file_id": attachment.id}


def _sample_call_sections(session: Session) -> Iterator[Values]:
    for call_id in session.scalars(select(Call.id).order_by(Call.id).limit(1)):
        for key in ("initiative", "budget", "files"):
            yield {"call_id": call_id, "key": key}


def _sample_questions(session: Session) -> Iterator[Values]:
    for question in session.scalars(select(Question).order_by(Question.id)):
        yield {"application_id": question.application_id, "question_id": question.id}


# Sample values by the route's arguments, or by its endpoint where those say too little.
def _sample_annex_first_pages(session: Session) -> Iterator[Values]:
    """The first page of an annex in every meeting that has one."""
    for values in _sample_first_row_per_meeting(Annex, "number", "number")(session):
        yield {**values, "page": 1}


BY_ARGUMENTS: dict[frozenset[str], Maker] = {
    frozenset(): lambda _session: [{}],
    frozenset({"day"}): _sample_meeting_days,
    frozenset({"day", "item_id"}): _sample_agenda_items,
    frozenset({"day", "version"}): _sample_first_row_per_meeting(Summons, "version", "version"),
    frozenset({"day", "attendance_id"}): _sample_attendances,
    frozenset({"day", "place"}): _sample_paragraph_positions,
    frozenset({"day", "posting_id"}): _sample_postings,
    frozenset({"day", "extract_id"}): _sample_extracts,
    frozenset({"year"}): lambda _session: [{"year": 2016}, {"year": 2018}, {"year": 2014}],
    frozenset({"posting_id"}): _sample_first_ids(Posting, "posting_id"),
    frozenset({"person_id"}): _sample_people,
    frozenset({"body_id"}): _sample_first_ids(Body, "body_id"),
    frozenset({"member_id"}): _sample_first_ids(MemberOrganisation, "member_id"),
    frozenset({"move_id"}): lambda _session: [{"move_id": 1}],  # seen in test_moving_in
    frozenset({"move_id", "part_id"}): lambda _session: [{"move_id": 1, "part_id": 1}],
    frozenset({"seat_id"}): _sample_first_ids(Seat, "seat_id"),
    frozenset({"board_id"}): _sample_first_ids(NoticeBoard, "board_id"),
    frozenset({"case_id"}): _sample_cases,
    frozenset({"case_id", "serial"}): _sample_records,
    frozenset({"case_id", "serial", "file_version_id"}): _sample_record_files,
    frozenset({"case_id", "file_version_id"}): _sample_case_files,
    frozenset({"token"}): lambda _session: [{"token": _TOKEN}],
    frozenset({"application_id"}): _sample_applications,
    frozenset({"application_id", "key"}): _sample_form_sections,
    frozenset({"suffix"}): lambda _session: [{"suffix": "xlsx"}, {"suffix": "csv"}],
    frozenset({"view"}): lambda _session: [{"view": "pagar"}, {"view": "sammantraden"}],
    frozenset({"application_id", "file_id"}): _sample_attachments,
    frozenset({"document"}): lambda _session: [{"document": "kallelse"}],
    frozenset({"call_id"}): _sample_first_ids(Call, "call_id"),
    frozenset({"call_id", "key"}): _sample_call_sections,
    frozenset({"application_id", "question_id"}): _sample_questions,
    frozenset({"call_id", "application_id"}): _sample_drafts_in_calls,
    frozenset({"application_id", "opinion_id"}): _sample_opinions,
    frozenset({"meeting_id"}): _sample_first_ids(GroupMeeting, "meeting_id"),
    frozenset({"initiative_id"}): _sample_first_ids(Initiative, "initiative_id"),
    frozenset({"commission_id"}): _sample_first_ids(Commission, "commission_id"),
    frozenset({"duty_id"}): _sample_first_ids(OwnDuty, "duty_id"),
    frozenset({"duty_id", "number"}): lambda _session: [{"duty_id": 1, "number": 2}, {"duty_id": 1, "number": 1}],
    frozenset({"document_id"}): _sample_first_ids(GoverningDocument, "document_id"),
    frozenset({"document_id", "version_id"}): lambda session: [
        {"document_id": row.document_id, "version_id": row.id} for row in session.scalars(select(GoverningVersion))
    ],
}
BY_ENDPOINT: dict[str, Maker] = {
    **samples_after.BY_ENDPOINT,
    "applications.collaborator_remove": _sample_draft_collaborators,
    "applications.submission": _sample_first_submissions,
    "applications.submission_document": _sample_first_submissions,
    "applications.completion": _sample_completion_requests,
    "applications.completion_document": _sample_completion_requests,
    "applications.completion_withdraw": _sample_completion_requests,
    "applications.difference": _sample_completed_submissions,
    "applications.letter": _sample_applications_with_agreement,
    "applications.letter_document": _sample_applications_with_agreement,
    "applications.agreement_document": _sample_applications_with_agreement,
    "applications.give_up_agreement": _sample_applications_with_agreement,
    "applications.signed_document": _sample_applications_with_agreement,
    "meetings.annex": _sample_first_row_per_meeting(Annex, "number", "number"),
    "budget_meeting.proposal_file": _sample_first_row_per_meeting(Annex, "number", "number"),
    "meetings.edit_annex": _sample_first_row_per_meeting(Annex, "number", "number"),
    "meetings.remove_annex": _sample_first_row_per_meeting(Annex, "number", "number"),
    "meetings.reply_for": _sample_first_row_per_meeting(Reply, "person_id", "person_id"),
    "meetings.annex_page": _sample_first_row_per_meeting(Annex, "number", "number"),
    "meetings.annex_pdf": _sample_first_row_per_meeting(Annex, "number", "number"),
    "meetings.annex_image": _sample_annex_first_pages,
    "reading.paper": _sample_first_row_per_meeting(Annex, "number", "number"),
    "reading.paper_as_pdf": _sample_first_row_per_meeting(Annex, "number", "number"),
    "reading.paper_page": _sample_annex_first_pages,
    "association.paper_picture": lambda _session: [{"document": "kallelse", "sheet": 1}],
    # A link that has lapsed; test_replying looks at one that leads to the papers.
    "by_link.papers": lambda _session: [{"meeting_id": 1, "token": _TOKEN}],
    **dict.fromkeys(
        ("by_link.annex", "by_link.annex_page", "by_link.annex_pdf"),
        lambda _session: [{"meeting_id": 1, "token": _TOKEN, "number": 1}],
    ),
    "by_link.annex_image": lambda _session: [{"meeting_id": 1, "token": _TOKEN, "number": 1, "page": 1}],
    "applications.group_file": lambda _session: [],  # a download
    "board_initiative.change": _sample_granted_cases,
    "board_initiative.edit": lambda _session: [],  # the same page, filled in
    "following.report": _sample_followed_reports,
    "group_link.attachment": lambda _session: [{"token": _TOKEN, "file_id": 1}],
    "opinion_link.attachment": lambda _session: [{"token": _TOKEN, "file_id": 1}],
    "handbook.chapter": lambda _session: [{"name": "protokoll"}],
    "handbook.picture": lambda _session: [{"name": "protokoll"}],
    "letters.word_file": lambda _session: [],  # a download for one recipient
    "messages.answer": lambda _session: [],  # test_inbox looks at it
    "messages.from_meeting": lambda _session: [{"day": date(2016, 11, 18)}],
    "minutes.add_file": lambda session: [next(_sample_paragraph_positions(session))],
    "minutes.call": _sample_roll_call_attendances,
    "minutes.motion": _sample_paragraph_rows(Motion),
    "minutes.proposition": _sample_paragraph_rows(Proposition),
    "minutes.ballot": _sample_paragraph_rows(Ballot),
    "minutes.dissent": _sample_paragraph_rows(Dissent),
    "minutes.statement": _sample_paragraph_rows(Statement),
    "minutes.extract": _sample_paragraph_numbers,
    # A file only exists once the worker has made one; the page that leads to it is always there.
    "packets.packet_file": lambda _session: [],
    "registering.file": lambda _session: [],  # a download of what has just been dropped
    # The demonstration has no mailbox; test_inbox looks at these.
    **dict.fromkeys(
        ("inbox.index", "inbox.dismissed", "inbox.message", "inbox.original", "inbox.attachment"), lambda _session: []
    ),
    # These exist only in a trial; test_guide looks at them.
    **dict.fromkeys(
        ("sent_mail.index", "sent_mail.show", "sent_mail.attachment", "sent_mail.calendar"), lambda _session: []
    ),
    "signed_papers.recheck": lambda _session: [],  # the demonstration has no unfinished comparison
    "review.open_field": lambda _session: [],  # only leads to another page
}
# Query strings that give other variants of the same page.
WITH_A_QUESTION = {
    **samples_after.WITH_A_QUESTION,
    "handbook.index": ("?q=justera", "?q=giraff"),
    "meetings.index": ("?ar=2016", "?ar=1999"),
    "registry.index": ("?text=finns+inte", "?state=late"),
    "meetings.agenda": ("?under=ovriga",),
    "minutes.edit": ("?oppen=1", "?oppen=4", "?oppen=5"),
    "minutes.ballot": ("?slag=sluten", "?slag=val"),
}


def list_get_routes(app: Flask) -> list[Rule]:
    """Return every GET route except set-up pages, static files and the style guide."""
    return [
        rule
        for rule in app.url_map.iter_rules()
        if "GET" in (rule.methods or set())
        and rule.endpoint not in {"static", *BEFORE_THE_START}
        and not rule.endpoint.startswith("style_guide.")
    ]


def find_sampler(rule: Rule) -> Maker | None:
    """Return the function that yields sample arguments for a route, if there is one."""
    # A value with a default is part of the address without it.
    arguments = frozenset(rule.arguments) - frozenset(rule.defaults or {})
    return BY_ENDPOINT.get(rule.endpoint) or BY_ARGUMENTS.get(arguments)


def list_sample_urls(app: Flask) -> list[SampleUrl]:
    """Return the sample URLs of every page, for the demo data in the app's database."""
    url_by_path: dict[str, SampleUrl] = {}
    with app.app_context(), db.new_session(read_only=True) as session:
        adapter = app.url_map.bind("127.0.0.1")
        for rule in list_get_routes(app):
            sampler = find_sampler(rule)
            assert sampler is not None, f"{rule.rule} has no sample values in {__name__}"
            for values in sampler(session):
                path = adapter.build(rule.endpoint, {**(rule.defaults or {}), **values})
                for query_string in ("", *WITH_A_QUESTION.get(rule.endpoint, ())):
                    url_by_path.setdefault(path + query_string, SampleUrl(rule.endpoint, path + query_string))
    return list(url_by_path.values())
