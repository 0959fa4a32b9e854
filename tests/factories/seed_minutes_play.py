"""Plays the meeting of 2016-11-18 through the services, from an empty agenda to closed."""

from app.devtools.demo.people import Cast
from app.devtools.seed_files import one_page_pdf
from app.kernel.database import counters
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.meeting.states import MeetingEvent, MeetingFacts
from app.meetings.agenda.models import AgendaItem, Meeting
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from app.meetings.minutes import queries
from app.meetings.minutes.domain.terms import Capacity, ChangeKind, counter_name, series_of
from app.meetings.minutes.queries import draft_rows
from app.meetings.minutes.services.attendance import presence_changes, roll_call
from app.meetings.minutes.services.lifecycle import open_and_close
from app.meetings.minutes.services.paragraphs import paragraph_edits
from app.meetings.minutes.services.signatures import officers
from tests.factories import seed_minutes as seed
from tests.factories.seed_minutes import SeedParagraph


def plan_meeting(cast: Cast) -> Meeting:
    """Plan the meeting with its agenda, annexes and the number series that it continues."""
    series = series_of(cast.board.id, seed.HELD_ON.year)
    counters.continue_from(cast.session, counter_name(series), seed.CONTINUE_FROM)
    meeting = agenda_services.create_meeting(
        **cast.office,
        body_id=cast.board.id,
        held_on=seed.HELD_ON,
        starts_at=seed.STARTS_AT,
        ends_at=seed.ENDS_AT,
        place=seed.PLACE,
        convener_id=cast.people["ingrid"].id,
    )
    for paragraph in seed.PARAGRAPHS:
        if not paragraph.fixed and not paragraph.late:
            _add_item(cast, meeting, paragraph)
    items = {item.heading: item for item in draft_rows.list_agenda_items(cast.session, meeting.id)}
    for paragraph in seed.PARAGRAPHS:
        if paragraph.fixed:
            _add_annex(cast, meeting, paragraph, items[paragraph.heading])
    return meeting


def add_late_items(cast: Cast, meeting: Meeting) -> None:
    """Put on the agenda what came in after the summons."""
    for paragraph in seed.PARAGRAPHS:
        if paragraph.late:
            _add_item(cast, meeting, paragraph)


def _add_item(cast: Cast, meeting: Meeting, paragraph: SeedParagraph) -> None:
    item = agenda.add_item(
        **cast.on(meeting),
        heading=paragraph.heading,
        kind=paragraph.kind,
        background=paragraph.background,
        presenter=paragraph.presenter,
        clauses=paragraph.proposal or paragraph.clauses,
        added_late=paragraph.late,
    )
    _add_annex(cast, meeting, paragraph, item)


def _add_annex(cast: Cast, meeting: Meeting, paragraph: SeedParagraph, item: AgendaItem) -> None:
    if paragraph.annex is None:
        return
    annex_files.add_annex(
        **cast.on(meeting),
        item_id=item.id,
        filename=paragraph.annex.filename,
        content=one_page_pdf(paragraph.annex.title),
        title=paragraph.annex.title,
    )


def mark_summoned(cast: Cast, meeting: Meeting) -> None:
    """Move a meeting to the summoned state without sending any e-mail."""
    facts = MeetingFacts(items=len(seed.PARAGRAPHS), recipients=len(seed.ATTENDANCE))
    agenda_services.transition_meeting(
        **cast.on(meeting), event=MeetingEvent.SUMMON, sentence="skickade kallelsen", facts=facts
    )


def hold_meeting(cast: Cast, meeting: Meeting) -> None:
    """Open the meeting, mark attendance, write every § and close."""
    open_and_close.open_meeting(**cast.on(meeting))
    mark_attendance(cast, meeting)
    write_paragraphs(cast, meeting)
    open_and_close.close_meeting(**cast.on(meeting), closed_at=seed.ENDS_AT)


def mark_attendance(cast: Cast, meeting: Meeting) -> None:
    """Record the seeded attendance, guests, late arrivals, chair, secretary and attesters."""
    meeting_args, attendance_ids = cast.on(meeting), cast.attendance(meeting)
    rows = queries.list_paragraphs(cast.session, meeting.id)
    paragraph_ids = {number: row.id for number, row in enumerate(rows, seed.CONTINUE_FROM + 1)}
    for guest in (attendee for attendee in seed.ATTENDANCE if attendee.key not in attendance_ids):
        roll_call.add_person(
            **meeting_args,
            capacity=Capacity.PRESENTER if guest.only_at else Capacity.OFFICIAL,
            person_id=cast.people[guest.key].id,
            from_paragraph_id=paragraph_ids[guest.only_at] if guest.only_at else None,
        )
    ids = cast.attendance(meeting)
    marks = [
        roll_call.RosterMark(
            ids[person.key],
            present=person.present and person.only_at is None,
            replaces_id=ids[person.serves_for] if person.serves_for else None,
        )
        for person in seed.ATTENDANCE
    ]
    roll_call.set_attendance(**meeting_args, marks=marks)
    for person in seed.ATTENDANCE:
        if person.arrives_before:
            presence_changes.add_change(
                **meeting_args,
                attendance_id=ids[person.key],
                kind=ChangeKind.ARRIVED,
                from_paragraph_id=paragraph_ids[person.arrives_before],
                at=person.clock,
            )
    officers.set_duties(
        **meeting_args,
        chair_id=ids["ingrid"],
        secretary_id=ids["helena"],
        attester_ids=[ids[person.key] for person in seed.ATTENDANCE if person.attests],
        attestation_place=seed.ATTESTATION_PLACE,
        attestation_on=seed.ATTESTATION_ON,
        attestation_time=seed.ATTESTATION_TIME,
    )


def write_paragraphs(cast: Cast, meeting: Meeting) -> None:
    """Write the seeded text of every §."""
    rows = queries.list_paragraphs(cast.session, meeting.id)
    for row, paragraph in zip(rows, seed.PARAGRAPHS, strict=True):
        paragraph_edits.save_paragraph(
            **cast.on(meeting),
            paragraph_id=row.id,
            version=row.version_id,
            heading=paragraph.heading,
            kind=paragraph.kind,
            background=paragraph.background or row.background,
            clauses=paragraph.clauses,
            notes=paragraph.notes,
            dispatch_to=paragraph.dispatch_to,
            confirmed=True,
        )
