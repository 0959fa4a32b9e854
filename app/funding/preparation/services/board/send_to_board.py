"""From a group's meeting to the board in one step: the report, the proposals, the briefs and the agenda items."""

import re
from collections.abc import Collection, Mapping
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.funding.applications import queries as application_queries
from app.funding.applications.models import Application, GroupMeeting, Preparation
from app.funding.preparation import documents, queries
from app.funding.preparation.models import ReportMatter
from app.funding.preparation.queries import group_meetings as meeting_queries
from app.funding.preparation.services.board import briefs
from app.funding.preparation.services.board.matter import ApplicationMatter
from app.funding.preparation.services.group_meeting import meeting_page, meetings, recipients, send_summons
from app.funding.preparation.services.opinions import rounds
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.domain.positions import draft_proposal, needs_division
from app.funding.rulings.domain.ruling import Ruling
from app.funding.rulings.queries.positions import get_position
from app.funding.rulings.services import proposals
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, format_reasons
from app.kernel.database import db
from app.kernel.text.swedish import format_day
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import ItemKind, WaitingReason
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN
from app.meetings.agenda.queries.items.agenda import list_item_annexes

if TYPE_CHECKING:
    from app.association.register.domain.matters import MeetingAhead
    from app.meetings.agenda.models import Meeting, WaitingMatter


@dataclass(slots=True)
class Handover:
    """The names of the applications that went on to the board, and of those that stayed with the group."""

    excess: Mapping[int, int]  # öre by year that the positions take beyond what is left
    proposed: list[str] = field(default_factory=list)
    without_position: list[str] = field(default_factory=list)
    awaiting_completion: list[str] = field(default_factory=list)
    awaiting_amounts: list[Application] = field(default_factory=list)


def list_board_meetings(session: Session) -> list[MeetingAhead]:
    """List the board's meetings whose agenda can still be written, nearest first."""
    return [meeting for meeting in proposals.list_open_meetings(session) if meeting.is_board]


def hand_over(
    session: Session, *, actor: Actor, meeting_id: int, board_meeting_id: int | None, replacing: Collection[int] = ()
) -> Handover:
    """Make the report and a proposal from each position, and put them on a board meeting's agenda.

    Without ``board_meeting_id`` they wait for one. A proposal that the office has written stays,
    unless its round's id is in ``replacing``. Doing it twice adds nothing.

    Raises:
        DomainError: ``board.no_such_meeting``, ``group.not_proposed``; as ``meetings.make_report``.
    """
    if board_meeting_id is not None and all(row.meeting_id != board_meeting_id for row in list_board_meetings(session)):
        raise DomainError("board.no_such_meeting")
    meeting = meeting_queries.lock_group_meeting(session, meeting_id)
    loaded = meeting_page.load_sheet(session, meeting, actor)
    handover = Handover(excess=loaded.excess)
    ready = []
    for round_ in (column.round for column in loaded.pending):
        if round_.position is None:
            handover.without_position.append(round_.application.name)
        elif application_queries.find_open_completion_request(session, round_.application_id):
            handover.awaiting_completion.append(round_.application.name)
        elif _needs_amounts(session, round_, replaces=round_.id in replacing):
            handover.awaiting_amounts.append(round_.application)
        else:
            handover.proposed.append(round_.application.name)
            ready.append(round_)
    deliver_report(session, actor=actor, meeting_id=meeting_id, board_meeting_id=board_meeting_id, again=bool(ready))
    for round_ in ready:
        _send_on(session, actor, round_, board_meeting_id, replaces=round_.id in replacing)
    return handover


def _send_on(
    session: Session, actor: Actor, round_: Preparation, board_meeting_id: int | None, *, replaces: bool
) -> None:
    """Propose, and put the application on the agenda or leave it waiting; a refusal names the application."""
    try:
        _propose(session, actor, round_, replaces=replaces)
        if board_meeting_id is not None:
            ApplicationMatter(session, round_.application).call_up(actor, board_meeting_id)
        elif round_.open:
            rounds.close_round(session, actor=actor, application_id=round_.application_id)
    except DomainError as error:
        reasons = " ".join(format_reasons(error))
        raise DomainError("group.not_proposed", name=round_.application.name, reasons=reasons) from error


def _propose(session: Session, actor: Actor, round_: Preparation, *, replaces: bool) -> None:
    stored = ruling_queries.find_proposal(session, round_.application_id)
    if stored is not None and not replaces:
        return
    ruling = draft_ruling(session, round_)
    if stored is not None:
        ruling = replace(ruling, conditions=ruling_queries.read_ruling(stored).conditions)
    version = stored.version_id if stored else 0
    proposals.save_proposal(
        session, actor=actor, application_id=round_.application_id, version=version, proposed_ruling=ruling
    )


def draft_ruling(session: Session, round_: Preparation) -> Ruling:
    return draft_proposal(get_position(round_), ruling_queries.list_applied_lines(session, round_.application_id))


def _needs_amounts(session: Session, round_: Preparation, *, replaces: bool) -> bool:
    """Say whether a person must write the proposal: to divide a reduced amount, or since the amount has changed."""
    if not replaces and ruling_queries.find_proposal(session, round_.application_id):
        return False
    if round_.seen_ore != round_.application.applied_ore:
        return True
    if round_.position_ore and not round_.share.years and len(queries.map_seen_years(session, [round_])[round_.id]) > 1:
        raise DomainError("group.undivided", name=round_.application.name)
    return needs_division(draft_ruling(session, round_))


def deliver_report(
    session: Session, *, actor: Actor, meeting_id: int, board_meeting_id: int | None = None, again: bool = False
) -> None:
    """Bring the report in Word up to date, and with it the annex on an agenda that is still open.

    The first report is announced to the group and queued for the board. So is an older one that
    was never queued, with ``again``. With ``board_meeting_id``, a queued report is taken up there.
    """
    meeting = meeting_queries.lock_group_meeting(session, meeting_id)
    is_first = meeting.file_version is None
    if not documents.is_report_current(meeting, meetings.build_report(session, actor, meeting)):
        meetings.make_report(session, actor=actor, meeting_id=meeting_id)
    if is_first and not meeting.is_consultation:
        send_summons.announce_report(session, meeting, recipients.map_group_recipients(session, meeting.body_id))
    matter = meeting_queries.find_report_matter(session, meeting_id)
    if matter is None and (is_first or again):
        matter = _enqueue_report(session, actor, meeting)
    if matter is not None and matter.waits and board_meeting_id is not None:
        board_meeting = agenda_queries.get_meeting(session, board_meeting_id)
        agenda_services.take_up_matter(session, actor=actor, meeting=board_meeting, waiting_id=matter.id)
    elif matter is not None:
        attach_report(session, actor, matter)


def _list_outdated_reports(session: Session, board_meeting: Meeting) -> list[GroupMeeting]:
    """List the group meetings whose reports on an agenda are outdated, and can be made anew."""
    return [
        meeting
        for meeting in meeting_queries.list_reporting_meetings(session, board_meeting.id)
        if meeting.file_version and meeting.present and meeting.held_on <= clock.today() and not meeting.is_cancelled
        if not documents.is_report_current(meeting, documents.build_group_report_context(session, meeting))
    ]


def list_outdated_annexes(session: Session, board_meeting: Meeting) -> list[str]:
    """List the checksums of the briefs and the reports that a summons would make anew."""
    reports = [db.require(meeting.file_version).sha256 for meeting in _list_outdated_reports(session, board_meeting)]
    return briefs.list_outdated_briefs(session, board_meeting) + reports


def renew_reports(session: Session, actor: Actor | None, board_meeting: Meeting) -> None:
    """Make the groups' outdated reports on an agenda anew, as its summons is sent."""
    for meeting in _list_outdated_reports(session, board_meeting):
        deliver_report(session, actor=db.require(actor), meeting_id=meeting.id)


def _enqueue_report(session: Session, actor: Actor, meeting: GroupMeeting) -> WaitingMatter:
    matter = agenda_services.enqueue_matter(
        session,
        actor=actor,
        body_id=organisation.get_board(session).id,
        reason=WaitingReason.WISHED,
        kind=ItemKind.GROUP_REPORT,
        heading=f"Rapport från {meeting.name}",
        source_label=f"gruppens möte den {format_day(meeting.held_on)}",
    )
    session.flush()
    session.add(ReportMatter(group_meeting_id=meeting.id, waiting_matter_id=matter.id))
    session.flush()
    return matter


def attach_report(session: Session, actor: Actor | None, matter: WaitingMatter) -> None:
    """Make a queued report's latest version an annex to its item, with its applications' secrecy marks."""
    if matter.kind is not ItemKind.GROUP_REPORT:
        return
    meeting = meeting_queries.find_meeting_of_report_matter(session, matter.id)
    item = meeting_queries.find_report_item(session, meeting.id) if meeting else None
    if meeting is None or meeting.file_version_id is None or item is None or item.meeting.state not in AGENDA_OPEN:
        return
    secrecy = ", ".join(meeting_queries.list_report_provisions(session, meeting))
    title = documents.build_report_title(meeting)
    any_day_title = rf"Rapport från {re.escape(meeting.name)} [\d-]{{10}}"  # the day may be corrected
    for annex in list_item_annexes(session, item):
        if re.fullmatch(any_day_title, annex.title):
            annex.title = title
    paper = (title, meeting.file_version_id, secrecy)
    agenda_services.attach_stored_files(session, actor=actor, meeting=item.meeting, item_id=item.id, papers=[paper])
