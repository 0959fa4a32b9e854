"""Which meetings are announced as public, on which boards, and with what proposal (rule F19)."""

from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.models import NoticeBoard
from app.decisions.budget_meeting import domain
from app.decisions.budget_meeting.models import MeetingAnnouncement
from app.kernel.core import clock
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.kernel.text.swedish import format_time
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.meeting.change_notices import Audience, Recipient
from app.meetings.agenda.domain.meeting.hours import format_day_with_weekday
from app.meetings.agenda.domain.meeting.states import UNSENT, MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries.meeting.time_and_place import get_announced_time
from app.meetings.minutes.domain.terms import Outcome
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.queries.draft_rows import find_adjournment_of


def get_announced_occasion(session: Session, meeting: Meeting) -> str:
    """Return when and where a public meeting has been announced to be held, or ""."""
    if meeting.state in UNSENT or meeting.state is MeetingState.CANCELLED:
        return ""
    summons = agenda_queries.find_last_summons_with_document(session, meeting.id)
    if summons is None or not summons.data.get("offentligt"):
        return ""
    time = get_announced_time(session, meeting, summons.data["tid"], Audience.NOTICE_BOARDS)
    is_budget = Paragraph.agenda_item_id.in_(summons.data.get("budgetarenden", ()))
    row = find_adjournment_of(session, is_budget) if meeting.resumes_at is not None else None
    if row is not None and row.resumes_on:
        time = {**time, "dag": format_day_with_weekday(row.resumes_on), "klockslag": f"kl. {format_time(row.ends_at)}"}
    return domain.describe_occasion(time, is_remote=meeting.is_remote)


def is_budget_untreated(session: Session, meeting: Meeting) -> bool:
    """Return whether the meeting never got to the budget that it was announced for."""
    summons = agenda_queries.find_last_summons_with_document(session, meeting.id)
    item_ids = summons.data.get("budgetarenden", ()) if summons else ()
    outcomes = session.scalars(select(Paragraph.outcome).where(Paragraph.agenda_item_id.in_(item_ids)))
    return set(outcomes) == {Outcome.UNTREATED}


def map_recipients_by_board(session: Session, meeting: Meeting) -> dict[NoticeBoard, Recipient]:
    """Return the boards that announce a meeting. After a summons outside Klubba, the office tells the registrars."""
    summons = agenda_queries.find_last_summons_with_document(session, meeting.id)
    if summons is None or not summons.data.get("offentligt"):
        return {}
    return {
        board: Recipient(
            Audience.NOTICE_BOARDS, board.name, is_emailed=bool(board.registrar_email and not summons.outside)
        )
        for board in list_boards(session, clock.today())
    }


def list_notice_recipients(session: Session, meeting: Meeting) -> list[Recipient]:
    return list(map_recipients_by_board(session, meeting).values())


def list_boards(session: Session, day: date) -> list[NoticeBoard]:
    """List the physical notice boards of the association and of members with board duty."""
    owners = {None, *(member.id for member in organisation.list_members_with_board_duty(session, day))}
    return [
        board
        for board in organisation.list_notice_boards(session, day)
        if not board.digital and board.member_organisation_id in owners
    ]


def map_announcements_by_board(session: Session, meeting_id: int) -> dict[int, MeetingAnnouncement]:
    rows = session.scalars(select(MeetingAnnouncement).filter_by(meeting_id=meeting_id))
    return {row.notice_board_id: row for row in rows}


def list_unposted_meetings(session: Session, today: date) -> list[Meeting]:
    """Return the coming meetings whose announcement is not up on some board in force."""
    return list(execute(session, _select_unposted_meetings(today=today)).scalars())


@prepared
def _select_unposted_meetings(*, today: date) -> Statement:
    unposted = (
        select(MeetingAnnouncement.meeting_id)
        .join(NoticeBoard, NoticeBoard.id == MeetingAnnouncement.notice_board_id)
        .where(
            MeetingAnnouncement.posted_on.is_(None), NoticeBoard.ended_on.is_(None) | (NoticeBoard.ended_on >= today)
        )
    )
    return (
        select(Meeting)
        .where(Meeting.id.in_(unposted), Meeting.state.in_((MeetingState.SUMMONED, MeetingState.IN_SESSION)))
        .where((Meeting.held_on >= today) | ((Meeting.ends_on >= today) & Meeting.resumes_at.is_not(None)))
        .order_by(Meeting.held_on, Meeting.id)
    )


def list_proposal_annexes(session: Session, meeting: Meeting) -> list[agenda_queries.AnnexRow]:
    """List the budget items' annexes as sent with the summons, except withheld ones."""
    summons = agenda_queries.find_last_summons_with_document(session, meeting.id)
    papers = agenda_queries.find_sent_papers(session, meeting)
    if summons is None or papers is None:
        return []
    item_ids = summons.data.get("budgetarenden", ())
    withheld = agenda_queries.compute_withheld(session, meeting, summons.data)
    return [annex for annex in papers.annexes if annex.item_id in item_ids and annex.sha256 not in withheld.files]
