"""Posting and taking down notices, and the dates that follow (rules K19, K20, F7).

A posting date cannot be changed alone: the log, the proof of posting and the arithmetic of rule
K20 each say what it was.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import asdict
from datetime import date
from typing import TYPE_CHECKING, Any

from sqlalchemy import inspect
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.decisions.notice_board import domain, notifications, queries
from app.decisions.notice_board.models import Posting, RequiredNotice
from app.decisions.notice_board.services.last_day import notify_registrars
from app.decisions.notice_board.services.proofs import create_proof_if_complete, get_posted_minutes
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import QuestionHook
from app.kernel.core.panels import PanelLink
from app.kernel.core.settings import has_public_address
from app.kernel.database import audit_log, memo
from app.kernel.text.swedish import format_day
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.meeting.states import MeetingEvent, MeetingState
from app.meetings.agenda.services import transition_meeting
from app.meetings.minutes import queries as minutes_queries
from app.meetings.minutes import services as minutes_services
from app.meetings.minutes.domain.locking.freeze_checks import AttestedMinutes

if TYPE_CHECKING:
    from app.association.organisation.models import NoticeBoard


def record_on_meeting(
    session: Session, actor: Actor | None, meeting_id: int, action: str, sentence: str, **details: Any
) -> None:
    meeting = agenda_queries.get_meeting(session, meeting_id)
    audit_log.Recorder("publication")(session, actor, meeting, action, sentence, **details)


def lock_posting(session: Session, meeting_id: int, posting_id: int) -> Posting:
    """Return a notice as it is now, with its meeting locked; raises NotFound for another's."""
    agenda_queries.lock_meeting(session, meeting_id)
    posting = queries.get_posting(session, meeting_id=meeting_id, posting_id=posting_id)
    session.refresh(posting)
    return posting


def on_attested(session: Session, actor: Actor | None, minutes: AttestedMinutes) -> None:
    """Announce signed minutes. The notice of a transcript may be up already, so the office registers its days."""
    if minutes.is_transcript:
        _store_required_notices(session, minutes)
    else:
        announce_minutes(session, actor, minutes)


def announce_minutes(session: Session, actor: Actor | None, minutes: AttestedMinutes) -> None:
    """Post the notice on each digital board, and e-mail the registrars (rules K19, F7).

    Each member's registrar is asked to post it too (rule F7). The system does both by itself,
    whoever it was that signed last. A § attested at once has a notice of its own, which does not
    take the meeting further (rule IMM).
    """
    _store_required_notices(session, minutes)
    for board in queries.list_missing_boards(session, minutes.meeting_id, minutes.paragraph_id):
        if board.digital:
            _add_posting(session, None, minutes, board, clock.today())
        elif board.registrar_email:
            _request_posting(session, None, minutes, board)
    create_proof_if_complete(session, None, minutes)
    _advance_if_fully_posted(session, actor, minutes)


def _store_required_notices(session: Session, minutes: AttestedMinutes) -> None:
    """Store which members have to announce the minutes, unless announcing has begun (rule F7)."""
    if queries.is_announced(session, minutes.version_id):
        return
    session.add_all(
        RequiredNotice(
            minutes_version_id=minutes.version_id, member_organisation_id=member.id, attested_on=minutes.attested_on
        )
        for member in organisation.list_members_with_board_duty(session, minutes.attested_on)
    )
    session.flush()


def send_to_registrar(
    session: Session, *, actor: Actor | None, meeting_id: int, board_id: int, paragraph_id: int | None = None
) -> None:
    """Send the notice to the registrar of a board, for the first time or again (rule F7).

    Raises:
        DomainError: ``posting.no_registrar``, ``posting.no_such_board``, ``attest.not_done``.
    """
    agenda_queries.lock_meeting(session, meeting_id)
    minutes, board = (get_attested_minutes(session, meeting_id, paragraph_id), _get_active_board(session, board_id))
    if not board.registrar_email:
        raise DomainError("posting.no_registrar", board=board.name)
    _request_posting(session, actor, minutes, board)


def _request_posting(session: Session, actor: Actor | None, minutes: AttestedMinutes, board: NoticeBoard) -> None:
    due = max(domain.compute_posting_deadline(minutes.attested_on), clock.today())
    notifications.queue_request(session, minutes, board=board, due=due)
    sentence = f"begärde anslag om {minutes.paragraphs} på {board.name} hos {board.registrar_email}"
    record_on_meeting(session, actor, minutes.meeting_id, "requested", sentence)


def _get_active_board(session: Session, board_id: int) -> NoticeBoard:
    for board in organisation.list_notice_boards(session, clock.today()):
        if board.id == board_id:
            return board
    raise DomainError("posting.no_such_board")


def get_attested_minutes(session: Session, meeting_id: int, paragraph_id: int | None = None) -> AttestedMinutes:
    """Return the fully signed minutes, or one § attested at once (rule IMM).

    Raises:
        DomainError: ``attest.not_done`` before that.
    """
    versions = queries.list_attested_versions(session, meeting_id)
    version = next((candidate for candidate in versions if candidate.paragraph_id == paragraph_id), None)
    if version is None:
        raise DomainError("attest.not_done")
    return minutes_services.build_attested_minutes(session, version)


def register_postings(
    session: Session,
    *,
    actor: Actor | None,
    meeting_id: int,
    board_ids: Sequence[int],
    posted_on: date,
    paragraph_id: int | None = None,
) -> list[Posting]:
    """Register that the notice has been put up on members' or physical boards, and advance the meeting (K19, F7).

    All or none. ``paragraph_id`` is the § when the notice is about one attested at once (rule IMM).

    Raises:
        DomainError: on ``posted_on``; ``posting.already_up``, ``posting.no_such_board``, ``attest.not_done``.
    """
    agenda_queries.lock_meeting(session, meeting_id)
    minutes = get_attested_minutes(session, meeting_id, paragraph_id)
    _store_required_notices(session, minutes)  # minutes that were attested elsewhere
    postings = []
    for board_id in board_ids:
        board = _get_active_board(session, board_id)
        earlier = [
            row for row in queries.list_version_postings(session, minutes.version_id) if row.notice_board is board
        ]
        if any(not (posting.broken_at and posting.taken_down_at) for posting in earlier):
            raise DomainError("posting.already_up", board=board.name)
        _check_posting_day(session, minutes, board, posted_on)
        if earlier and posted_on <= earlier[-1].last_day:
            raise DomainError("posting.before_earlier", field="posted_on")
        postings.append(_add_posting(session, actor, minutes, board, posted_on, is_repost=bool(earlier)))
    create_proof_if_complete(session, actor, minutes)
    notify_registrars(session, minutes.version_id)
    _advance_if_fully_posted(session, actor, minutes)
    return postings


def repost_notice(
    session: Session, *, actor: Actor | None, meeting_id: int, posting_id: int, posted_on: date
) -> Posting:
    """Repost a broken notice as a new posting with a new appeal period (rule K20).

    Raises:
        DomainError: ``posting.not_broken``; on ``posted_on`` as :func:`register_postings`.
        NotFound: when the posting is not about this meeting's minutes.
    """
    broken = lock_posting(session, meeting_id, posting_id)
    if broken.broken_at is None or broken.taken_down_at is not None:
        raise DomainError("posting.not_broken")
    minutes = get_posted_minutes(session, broken)
    _check_posting_day(session, minutes, broken.notice_board, posted_on)
    broken.taken_down_at = clock.now()
    posting = _add_posting(session, actor, minutes, broken.notice_board, posted_on, is_repost=True)
    create_proof_if_complete(session, actor, minutes)
    notify_registrars(session, minutes.version_id)
    _advance_if_fully_posted(session, actor, minutes)
    return posting


def announce_again(session: Session, *, actor: Actor | None, meeting_id: int, posting_id: int) -> None:
    """Announce minutes again after a notice came down early (rule K20).

    The new period needs every board, so all notices that are down are replaced. Those still up stay longer.
    """
    early = lock_posting(session, meeting_id, posting_id)
    if early.id not in queries.get_appeal_period(session, early.minutes_version_id).early_ids:
        raise DomainError("posting.not_early")
    minutes = get_posted_minutes(session, early)
    for posting in queries.list_version_postings(session, minutes.version_id):
        if posting.taken_down_at and not posting.broken_at:
            posting.broken_at = clock.now()
    sentence = f"anslog justeringen av {minutes.paragraphs} på nytt, eftersom ett anslag togs ned för tidigt"
    record_on_meeting(session, actor, meeting_id, "broken", sentence)
    session.flush()
    announce_minutes(session, actor, minutes)
    notify_registrars(session, minutes.version_id)


def mark_broken(session: Session, *, actor: Actor | None, meeting_id: int, posting_id: int) -> None:
    """Mark a notice as not displayed for the whole period, so that it is reposted (K20).

    Raises:
        DomainError: ``posting.already_down``.
        NotFound: when the posting is not about this meeting's minutes.
    """
    posting = lock_posting(session, meeting_id, posting_id)
    if posting.taken_down_at is not None:
        raise DomainError("posting.already_down")
    posting.broken_at = posting.broken_at or clock.now()
    sentence = f"registrerade att anslaget på {posting.notice_board.name} inte visades hela tiden"
    record_on_meeting(session, actor, meeting_id, "broken", sentence)


def reinstate_posting(session: Session, *, actor: Actor | None, posting: Posting) -> Posting:
    """Reinstate a notice that the program marked as broken, with its original dates.

    A posting's fields are never changed back, so a copy with the same dates replaces it.
    """
    copy = _replace_by_copy(session, posting)
    sentence = (
        f"lät anslaget på {posting.notice_board.name} gälla som det sattes upp, sista dag "
        f"för överklagande är {copy.last_day.isoformat()}"
    )
    record_on_meeting(session, actor, posting.minutes_version.meeting_id, "posted", sentence, posting=copy.id)
    return copy


def _replace_by_copy(session: Session, posting: Posting, **changes: Any) -> Posting:
    """Discard a posting for a copy that is up. The copy has the same ``posted_at``, which hides the original."""
    posting.broken_at = posting.broken_at or clock.now()
    posting.taken_down_at = posting.taken_down_at or clock.now()
    session.flush()
    columns = (column.key for column in inspect(Posting).columns)
    reset_columns = {"id", "broken_at", "taken_down_at", "down_on", "closing_proof_id"}
    copy = Posting(**{name: getattr(posting, name) for name in columns if name not in reset_columns} | changes)
    session.add(copy)
    session.flush()
    return copy


def list_with_same_day(postings: Sequence[Posting], posting: Posting) -> list[Posting]:
    """List the unbroken notices whose day was typed and is this one's. It is among them if its day can be corrected."""
    return [
        row
        for row in postings
        if row.posted_on == posting.posted_on and not (row.notice_board.digital or row.broken_at)
    ]


def correct_posting_day(
    session: Session, *, actor: Actor | None, meeting_id: int, posting_id: int, posted_on: date, all_boards: bool
) -> None:
    """Correct a mistyped day on one board, or on all that have it. The last day to appeal follows (rule K20).

    A notice that is down keeps the day when it came down. If that is within its new period, it must be put up anew,
    since the period expires only if the notice is up throughout (KL 13:5).
    """
    posting = lock_posting(session, meeting_id, posting_id)
    minutes, mistyped_day = get_posted_minutes(session, posting), posting.posted_on
    mistyped = list_with_same_day(queries.list_version_postings(session, minutes.version_id), posting)
    if posting not in mistyped:
        raise DomainError("posting.fixed_day")
    if posted_on == mistyped_day:
        raise DomainError("posting.same_day", field="posted_on")
    for old in mistyped if all_boards else [posting]:
        _check_posting_day(session, minutes, old.notice_board, posted_on)
        _redate(session, actor, old, posted_on)
    create_proof_if_complete(session, actor, minutes, mistyped_day=mistyped_day)
    notify_registrars(session, minutes.version_id)


def _redate(session: Session, actor: Actor | None, old: Posting, posted_on: date) -> None:
    period, taken_down_at = domain.compute_period(posted_on), old.taken_down_at
    copy = _replace_by_copy(session, old, **asdict(period), corrected_on=clock.today(), proof_id=None)
    if taken_down_at:
        down_on = old.down_on or clock.local_date(taken_down_at)
        if down_on > period.last_day:
            copy.taken_down_at, copy.down_on = taken_down_at, down_on
        else:
            copy.broken_at = clock.now()
    sentence = (
        f"rättade dagen för anslaget på {old.notice_board.name} från {old.posted_on} till {posted_on}, "
        f"så att det ska vara uppe minst till och med {period.last_day}"
    )
    record_on_meeting(session, actor, old.minutes_version.meeting_id, "posted", sentence, posting=copy.id)


def describe_announcement(session: Session, version_id: int) -> str:
    """Return a sentence on when the attestation was announced, for extracts; or nothing."""
    postings = [row for row in queries.list_version_postings(session, version_id) if row.reachable]
    if not postings:
        return ""
    period = queries.get_appeal_period(session, version_id)
    if period.by_members:
        if period.last_day is None:
            return ""
        last_day_text = format_day(max(posting.posted_on for posting in postings))
        return f"Justeringen har tillkännagetts hos varje kommun och region, senast den {last_day_text}."
    first_day = min(posting.posted_on for posting in postings)
    return f"Justeringen tillkännagavs på förbundets anslagstavla den {format_day(first_day)}."


def find_last_day_to_appeal(session: Session, record_id: int) -> date | None:
    """Return the last day to appeal a decision, by its record; None while nobody can tell (K20)."""
    version_id = minutes_queries.find_version_id_of_record(session, record_id)
    if version_id is None:
        return None
    key = f"last day to appeal {version_id}"
    return memo.memoize(session, key, lambda: queries.get_appeal_period(session, version_id).last_day)


def _check_posting_day(session: Session, minutes: AttestedMinutes, board: NoticeBoard, posted_on: date) -> None:
    """Refuse a day before attestation, in the future, not today on a digital board, or that of a broken notice."""
    if posted_on < minutes.attested_on:
        day = minutes.attested_on.isoformat()
        raise DomainError("posting.before_attestation", field="posted_on", day=day)
    if posted_on > clock.today():
        raise DomainError("posting.in_future", field="posted_on")
    if board.digital and posted_on != clock.today():
        raise DomainError("posting.digital_today", field="posted_on")
    for row in queries.list_version_postings(session, minutes.version_id):
        # The same day will do only if the break was registered on that day.
        is_before_break = row.broken_at and posted_on < clock.local_date(row.broken_at)
        if row.notice_board is board and is_before_break and posted_on <= row.posted_on:
            raise DomainError("posting.before_earlier", field="posted_on")


def _add_posting(
    session: Session,
    actor: Actor | None,
    minutes: AttestedMinutes,
    board: NoticeBoard,
    posted_on: date,
    *,
    is_repost: bool = False,
) -> Posting:
    """Create and log a posting with its dates, without its proof."""
    period = domain.compute_period(posted_on)
    posting = Posting(
        notice_board=board,
        minutes_version_id=minutes.version_id,
        body_name=minutes.body_name,
        meeting_on=minutes.meeting_on,
        paragraphs=minutes.paragraphs,
        attested_on=minutes.attested_on,
        **asdict(period),
        posted_at=clock.now(),
        posted_by=actor.name if actor else audit_log.SYSTEM_NAME,
        kept_at=minutes.kept_at,
        reachable=not board.digital or has_public_address(),
    )
    session.add(posting)
    session.flush()
    paragraph_text = "" if minutes.paragraph_id is None else f"av {minutes.paragraphs} "
    repost_text = "på nytt " if is_repost else ""
    sentence = (
        f"anslog justeringen {paragraph_text}{repost_text}på {board.name}, där anslaget ska "
        "vara uppe minst till och "
        f"med {period.last_day.isoformat()}"
    )
    record_on_meeting(session, actor, minutes.meeting_id, "posted", sentence, posting=posting.id)
    return posting


def _advance_if_fully_posted(session: Session, actor: Actor | None, minutes: AttestedMinutes) -> None:
    """Move an attested meeting to POSTED once every required board has its notice."""
    session.flush()
    meeting = agenda_queries.get_meeting(session, minutes.meeting_id)
    postings = queries.list_postings_about(session, minutes.meeting_id)
    if meeting.state is not MeetingState.ATTESTED or not postings:
        return
    if queries.list_missing_boards(session, minutes.meeting_id):
        return
    if queries.get_appeal_period(session, postings[0].minutes_version_id).last_day is not None:
        sentence = "registrerade att justeringen är anslagen på alla anslagstavlor"
        transition_meeting(session, actor=actor, meeting=meeting, event=MeetingEvent.POST, sentence=sentence)


read_at: QuestionHook[[Session, Collection[int]], Mapping[int, PanelLink]] = QuestionHook()
"""Asked with ids of postings: where everybody reads what they are about, of what is published."""

decided_at: QuestionHook[[Session, int], tuple[domain.DecisionLine, ...]] = QuestionHook()
"""Asked with the id of a posting: the published decisions that it is about, a line each."""
