"""Posting and taking down notices, and the dates that follow (rules K19, K20, F7).

A posting date cannot be changed alone: the log, the proof of posting and the arithmetic of rule
K20 each say what it was.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping, Sequence
from dataclasses import asdict
from datetime import date, timedelta
from typing import TYPE_CHECKING, Any

from sqlalchemy import inspect
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.decisions.notice_board import domain, notifications, queries
from app.decisions.notice_board.models import Posting, RequiredNotice
from app.decisions.notice_board.services.proving import (
    attested_behind,
    prove_closing,
    prove_posting,
)
from app.kernel.core import clock, clock_jumps
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook, PanelLink
from app.kernel.core.settings import has_public_address
from app.kernel.database import audit_log
from app.kernel.database.audit_chain import Finding, Verification
from app.kernel.text.swedish import format_day
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain import MeetingEvent, MeetingState
from app.meetings.agenda.services import transition_meeting
from app.meetings.minutes import queries as minutes_queries
from app.meetings.minutes import services as minutes_services
from app.meetings.minutes.domain.freezing import AttestedMinutes

if TYPE_CHECKING:
    from app.association.organisation.models import NoticeBoard


def _note(
    session: Session, actor: Actor | None, meeting_id: int, action: str, sentence: str, **more: Any
) -> None:
    meeting = agenda_queries.get_meeting(session, meeting_id)
    audit_log.Recorder("publication")(session, actor, meeting, action, sentence, **more)


def _locked(session: Session, meeting_id: int, posting_id: int) -> Posting:
    """Return a notice as it is now, with its meeting locked; raises NotFound for another's."""
    agenda_queries.lock_meeting(session, meeting_id)
    found = queries.posting(session, meeting_id=meeting_id, posting_id=posting_id)
    session.refresh(found)
    return found


def announce(session: Session, actor: Actor | None, minutes: AttestedMinutes) -> None:
    """Post the notice on every digital board on the day of the last signature (rule K19).

    Each member's registrar is asked to post it too (rule F7). The system does both by itself,
    whoever it was that signed last. A § attested at once has a notice of its own, which does not
    take the meeting further (rule IMM).
    """
    _require_member_notices(session, minutes)
    for board in queries.missing_boards(session, minutes.meeting_id, minutes.paragraph_id):
        if board.digital:
            _put_up(session, None, minutes, board, clock.today())
        elif board.registrar_email:
            _request_posting(session, None, minutes, board)
    _step_when_on_every_board(session, actor, minutes)


def _require_member_notices(session: Session, minutes: AttestedMinutes) -> None:
    """Store which members have to announce the minutes, unless announcing has begun (rule F7)."""
    if queries.is_announced(session, minutes.version_id):
        return
    session.add_all(
        RequiredNotice(
            minutes_version_id=minutes.version_id,
            member_organisation_id=member.id,
            attested_on=minutes.attested_on,
        )
        for member in organisation.list_members_with_board_duty(session, minutes.attested_on)
    )
    session.flush()


def send_to_registrar(
    session: Session,
    *,
    actor: Actor | None,
    meeting_id: int,
    board_id: int,
    paragraph_id: int | None = None,
) -> None:
    """Send the notice to the registrar of a board, for the first time or again (rule F7).

    Raises:
        DomainError: ``posting.no_registrar``, ``posting.no_such_board``, ``attest.not_done``.
    """
    agenda_queries.lock_meeting(session, meeting_id)
    minutes, board = attested_of(session, meeting_id, paragraph_id), _board(session, board_id)
    if not board.registrar_email:
        raise DomainError("posting.no_registrar", board=board.name)
    _request_posting(session, actor, minutes, board)


def _request_posting(
    session: Session, actor: Actor | None, minutes: AttestedMinutes, board: NoticeBoard
) -> None:
    due = max(domain.post_by(minutes.attested_on), clock.today())
    notifications.queue_request(
        session, minutes, board_name=board.name, recipient=board.registrar_email, due=due
    )
    sentence = f"begärde anslag om {minutes.paragraphs} på {board.name} hos {board.registrar_email}"
    _note(session, actor, minutes.meeting_id, "requested", sentence)


def _board(session: Session, board_id: int) -> NoticeBoard:
    for board in organisation.list_notice_boards(session, clock.today()):
        if board.id == board_id:
            return board
    raise DomainError("posting.no_such_board")


def attested_of(
    session: Session, meeting_id: int, paragraph_id: int | None = None
) -> AttestedMinutes:
    """Return the fully signed minutes, or one § attested at once (rule IMM).

    Raises:
        DomainError: ``attest.not_done`` before that.
    """
    found = queries.attested_versions(session, meeting_id)
    version = next((one for one in found if one.paragraph_id == paragraph_id), None)
    if version is None:
        raise DomainError("attest.not_done")
    return minutes_services.build_attested_minutes(session, version)


def register_posting(
    session: Session,
    *,
    actor: Actor | None,
    meeting_id: int,
    board_id: int,
    posted_on: date,
    paragraph_id: int | None = None,
) -> Posting:
    """Register that the notice has been put up on a member's or a physical board (K19, F7).

    ``paragraph_id`` is the § when the notice is about one attested at once (rule IMM).

    Raises:
        DomainError: on ``posted_on``; ``posting.already_up``, ``posting.no_such_board``,
            ``attest.not_done``.
    """
    return register_postings(
        session,
        actor=actor,
        meeting_id=meeting_id,
        board_ids=[board_id],
        posted_on=posted_on,
        paragraph_id=paragraph_id,
    )[0]


def register_postings(
    session: Session,
    *,
    actor: Actor | None,
    meeting_id: int,
    board_ids: Sequence[int],
    posted_on: date,
    paragraph_id: int | None = None,
) -> list[Posting]:
    """Register the same day on several boards, all or none; raises as ``register_posting``.

    The proofs are made last, since the last day to appeal depends on every board.
    """
    agenda_queries.lock_meeting(session, meeting_id)
    minutes = attested_of(session, meeting_id, paragraph_id)
    _require_member_notices(session, minutes)  # minutes that were attested elsewhere
    postings = []
    for board_id in board_ids:
        board = _board(session, board_id)
        posted = queries.postings_about(session, meeting_id, paragraph_id)
        if any(posting.notice_board_id == board.id for posting in posted):
            raise DomainError("posting.already_up", board=board.name)
        _check_day(minutes, board, posted_on)
        postings.append(_add_posting(session, actor, minutes, board, posted_on))
    for posting in postings:
        prove_posting(session, actor, posting, minutes, again=False)
    _step_when_on_every_board(session, actor, minutes)
    return postings


def post_anew(
    session: Session, *, actor: Actor | None, meeting_id: int, posting_id: int, posted_on: date
) -> Posting:
    """Repost a broken notice as a new posting with a new appeal period (rule K20).

    Raises:
        DomainError: ``posting.not_broken``; on ``posted_on`` as :func:`register_posting`.
        NotFound: when the posting is not about this meeting's minutes.
    """
    broken = _locked(session, meeting_id, posting_id)
    if broken.broken_at is None or broken.taken_down_at is not None:
        raise DomainError("posting.not_broken")
    minutes = attested_behind(session, broken)
    _check_day(minutes, broken.notice_board, posted_on)
    broken.taken_down_at = clock.now()
    prove_closing(session, actor, broken, minutes, down_on=clock.today())
    posting = _put_up(session, actor, minutes, broken.notice_board, posted_on, anew=True)
    _step_when_on_every_board(session, actor, minutes)
    return posting


def mark_broken(session: Session, *, actor: Actor | None, meeting_id: int, posting_id: int) -> None:
    """Mark a notice as not displayed for the whole period, so that it is reposted (K20).

    Raises:
        DomainError: ``posting.already_down``.
        NotFound: when the posting is not about this meeting's minutes.
    """
    found = _locked(session, meeting_id, posting_id)
    if found.taken_down_at is not None:
        raise DomainError("posting.already_down")
    found.broken_at = found.broken_at or clock.now()
    sentence = f"registrerade att anslaget på {found.notice_board.name} inte visades hela tiden"
    _note(session, actor, meeting_id, "broken", sentence)


def count_after_all(session: Session, *, actor: Actor | None, posting: Posting) -> Posting:
    """Reinstate a notice that the program marked as broken, with its original dates.

    A posting's fields are never changed back, so a copy with the same dates replaces it.
    """
    posting.taken_down_at = clock.now()
    session.flush()
    columns = (column.key for column in inspect(Posting).columns)
    own = {"id", "broken_at", "taken_down_at"}
    made = Posting(**{name: getattr(posting, name) for name in columns if name not in own})
    session.add(made)
    session.flush()
    sentence = (
        f"lät anslaget på {posting.notice_board.name} gälla som det sattes upp, sista dag "
        f"för överklagande är {made.last_day.isoformat()}"
    )
    _note(session, actor, posting.minutes_version.meeting_id, "posted", sentence, posting=made.id)
    return made


def announced_sentence(session: Session, version_id: int) -> str:
    """Return a sentence on when the attestation was announced, for extracts; or nothing."""
    postings = [row for row in queries.postings_of_version(session, version_id) if row.reachable]
    if not postings:
        return ""
    period = queries.appeal_period(session, version_id)
    if period.by_members:
        if period.last_day is None:
            return ""
        last = format_day(max(posting.posted_on for posting in postings))
        return f"Justeringen har tillkännagetts hos varje kommun och region, senast den {last}."
    first = min(one.posted_on for one in postings)
    return f"Justeringen tillkännagavs på förbundets anslagstavla den {format_day(first)}."


def find_last_day_to_appeal(session: Session, record_id: int) -> date | None:
    """Return the last day to appeal a decision, by its record; None while nobody can tell (K20)."""
    version_id = minutes_queries.find_version_id_of_record(session, record_id)
    return queries.appeal_period(session, version_id).last_day if version_id else None


def _check_day(minutes: AttestedMinutes, board: NoticeBoard, posted_on: date) -> None:
    if posted_on < minutes.attested_on:
        day = minutes.attested_on.isoformat()
        raise DomainError("posting.before_attestation", field="posted_on", day=day)
    if posted_on > clock.today():
        raise DomainError("posting.in_future", field="posted_on")
    if board.digital and posted_on != clock.today():
        raise DomainError("posting.digital_today", field="posted_on")


def _put_up(
    session: Session,
    actor: Actor | None,
    minutes: AttestedMinutes,
    board: NoticeBoard,
    posted_on: date,
    *,
    anew: bool = False,
) -> Posting:
    posting = _add_posting(session, actor, minutes, board, posted_on, anew=anew)
    prove_posting(session, actor, posting, minutes, again=anew)
    return posting


def _add_posting(
    session: Session,
    actor: Actor | None,
    minutes: AttestedMinutes,
    board: NoticeBoard,
    posted_on: date,
    *,
    anew: bool = False,
) -> Posting:
    days = domain.period(posted_on)
    made = Posting(
        notice_board=board,
        minutes_version_id=minutes.version_id,
        body_name=minutes.body_name,
        meeting_on=minutes.meeting_on,
        paragraphs=minutes.paragraphs,
        attested_on=minutes.attested_on,
        **asdict(days),
        posted_at=clock.now(),
        posted_by=actor.name if actor else audit_log.SYSTEM_NAME,
        kept_at=minutes.kept_at,
        reachable=not board.digital or has_public_address(),
    )
    session.add(made)
    session.flush()
    what = "" if minutes.paragraph_id is None else f"av {minutes.paragraphs} "
    again = "på nytt " if anew else ""
    sentence = (
        f"anslog justeringen {what}{again}på {board.name}, där anslaget ska vara uppe till och "
        f"med {days.last_day.isoformat()}"
    )
    _note(session, actor, minutes.meeting_id, "posted", sentence, posting=made.id)
    return made


def _step_when_on_every_board(
    session: Session, actor: Actor | None, minutes: AttestedMinutes
) -> None:
    session.flush()
    meeting = agenda_queries.get_meeting(session, minutes.meeting_id)
    postings = queries.postings_about(session, minutes.meeting_id)
    if meeting.state is not MeetingState.ATTESTED or not postings:
        return
    if queries.missing_boards(session, minutes.meeting_id):
        return
    if queries.appeal_period(session, postings[0].minutes_version_id).last_day is not None:
        sentence = "registrerade att justeringen är anslagen på alla anslagstavlor"
        transition_meeting(
            session, actor=actor, meeting=meeting, event=MeetingEvent.POST, sentence=sentence
        )


Pauses = tuple[domain.Pause, ...]


def unanswered(session: Session, postings: Sequence[Posting]) -> dict[int, Pauses]:
    """Map posting ids to the display gaps that somebody has yet to answer for.

    Only digital notices that are up are included: unbroken ones, and those that an earlier release
    marked as broken without asking. Nothing is returned right after a clock jump.
    """
    watched = [row for row in postings if row.notice_board.digital and row.reachable]
    up = [posting for posting in watched if posting.taken_down_at is None]
    broken = [one.id for one in up if one.broken_at is not None]
    marked = queries.marked_by_machine(session, broken) if broken else set()
    asked = [one for one in up if one.broken_at is None or one.id in marked]
    if not asked or not clock_jumps.is_steady():
        return {}
    found = _unseen(session, asked)
    for one in asked:
        if one.broken_at is not None:
            found.setdefault(one.id, (domain.Pause(one.posted_at, one.broken_at),))
    return found


def _unseen(session: Session, postings: Sequence[Posting]) -> dict[int, Pauses]:
    since = min(one.posted_at for one in postings)
    tolerance = timedelta(hours=organisation.get_charter(session).board_shown_tolerance_hours)
    spans, vouched = queries.spans(session, since), list[domain.Pause]()

    def pauses(one: Posting) -> Pauses:
        until = min(clock.now(), domain.midnight(one.take_down_on))
        return domain.unseen(
            spans, vouched, posted_at=one.posted_at, until=until, tolerance=tolerance
        )

    if any(pauses(one) for one in postings):  # rare, so the audit log is only queried then
        vouched += [domain.Pause(row.begins, row.ends) for row in queries.vouched(session, since)]
    return {one.id: found for one in postings if (found := pauses(one))}


def answer(
    session: Session, *, actor: Actor | None, meeting_id: int, posting_id: int, shown: bool
) -> None:
    """Vouch that a notice was displayed during its gaps, or else repost it (rule K20).

    Raises:
        DomainError: ``posting.not_asked`` when nobody needs to know.
        NotFound: when the posting is not about this meeting's minutes.
    """
    found = _locked(session, meeting_id, posting_id)
    pauses = unanswered(session, [found]).get(found.id)
    if pauses is None:
        raise DomainError("posting.not_asked")
    if shown:
        _vouch(session, actor, found, pauses)
        if found.broken_at is not None:
            count_after_all(session, actor=actor, posting=found)
        return
    if found.broken_at is None:
        mark_broken(session, actor=actor, meeting_id=meeting_id, posting_id=posting_id)
    today = clock.today()
    post_anew(session, actor=actor, meeting_id=meeting_id, posting_id=posting_id, posted_on=today)


def _vouch(session: Session, actor: Actor | None, posting: Posting, pauses: Pauses) -> None:
    """Log that the actor vouches for the gaps; it covers every notice that was up then."""
    sentence = (
        f"intygade att anslaget på {posting.notice_board.name} visades "
        f"{domain.between(pauses)}, då Klubba inte hade sett det"
    )
    _note(
        session,
        actor,
        posting.minutes_version.meeting_id,
        "vouched",
        sentence,
        posting=posting.id,
        pauses=[[one.begins.isoformat(), one.ends.isoformat()] for one in pauses],
    )


def take_down_due(session: Session) -> None:
    """Take down the digital notices whose appeal period is over, from midnight on (rule K20).

    One that may not have been displayed waits until somebody has answered; nothing is done right
    after a clock jump.
    """
    today = clock.today()
    due = [
        one
        for one in queries.still_up(session)
        if one.notice_board.digital and one.broken_at is None and one.take_down_on <= today
    ]
    if not due or not clock_jumps.is_steady():
        return
    asked = unanswered(session, due)
    for one in due:
        if one.id in asked:
            continue
        one.taken_down_at = clock.now()
        meeting_id = one.minutes_version.meeting_id
        sentence = f"tog ned anslaget på {one.notice_board.name}"
        _note(session, None, meeting_id, "taken_down", sentence, posting=one.id)
        # The page itself shows it no more from midnight, whenever the worker comes to it.
        behind = attested_behind(session, one)
        prove_closing(session, None, one, behind, down_on=one.take_down_on)
        finish_when_all_are_down(session, None, meeting_id)


def register_taken_down(
    session: Session,
    *,
    actor: Actor | None,
    meeting_id: int,
    posting_id: int,
    taken_down_on: date,
) -> None:
    """Register that somebody has taken the notice down from a physical board (rule K19).

    Raises:
        DomainError: on ``taken_down_on``; ``posting.is_digital``, ``posting.already_down``.
        NotFound: when the posting is not about this meeting's minutes.
    """
    found = _locked(session, meeting_id, posting_id)
    if found.notice_board.digital:
        raise DomainError("posting.is_digital")
    if found.taken_down_at is not None:
        raise DomainError("posting.already_down")
    if taken_down_on < found.take_down_on:
        last = found.last_day.isoformat()
        raise DomainError("posting.down_too_early", field="taken_down_on", day=last)
    if taken_down_on > clock.today():
        raise DomainError("posting.in_future", field="taken_down_on")
    found.taken_down_at = clock.now()
    sentence = (
        f"registrerade att anslaget på {found.notice_board.name} togs ned "
        f"{taken_down_on.isoformat()}"
    )
    _note(session, actor, meeting_id, "taken_down", sentence)
    prove_closing(session, actor, found, attested_behind(session, found), down_on=taken_down_on)
    finish_when_all_are_down(session, actor, meeting_id)


def finish_when_all_are_down(session: Session, actor: Actor | None, meeting_id: int) -> None:
    """Finish the meeting once every notice is down after an unbroken appeal period.

    The notices of the whole minutes decide; those of §§ attested at once have their own (IMM).
    """
    session.flush()
    meeting = agenda_queries.get_meeting(session, meeting_id)
    postings = queries.postings_about(session, meeting_id)
    newest = {one.notice_board_id: one for one in postings}.values()
    if meeting.state is not MeetingState.POSTED or not newest:
        return
    if all(one.taken_down_at is not None and one.broken_at is None for one in newest):
        sentence = "avslutade ärendegången: överklagandetiden är slut och anslaget är nedtaget"
        transition_meeting(
            session, actor=actor, meeting=meeting, event=MeetingEvent.FINISH, sentence=sentence
        )


read_at: Hook[[Session, Collection[int]], Mapping[int, PanelLink]] = Hook()
"""Asked with ids of postings: where everybody reads what they are about, of what is published."""

decided_at: Hook[[Session, int], tuple[domain.DecisionLine, ...]] = Hook()
"""Asked with the id of a posting: the published decisions that it is about, a line each."""


def verify_postings(session: Session) -> list[Verification]:
    """Verify that every notice still has the dates it was posted with (rules K19, K20)."""
    told = queries.logged_postings(session)
    postings = queries.every_posting(session)
    findings = [
        Finding(f"posting {one.id}", f"Anslaget om {one.paragraphs} från {one.meeting_on}: {what}")
        for one in postings
        for what in _wrong(one, told.get(one.id))
    ]
    gone = sorted(set(told) - {one.id for one in postings})
    findings += [
        Finding(f"posting {number}", "Anslaget finns i loggen men har tagits bort.")
        for number in gone
    ]
    return [Verification(f"{len(postings)} anslag", tuple(findings))]


def _wrong(one: Posting, told: str | None) -> Iterator[str]:
    days = domain.period(one.posted_on)
    if (one.last_day, one.take_down_on) != (days.last_day, days.take_down_on):
        yield (
            f"dagarna stämmer inte, anslaget den {one.posted_on.isoformat()} ska sitta till och "
            f"med den {days.last_day.isoformat()}."
        )
    if one.posted_on > clock.local_date(one.posted_at):
        yield "dagen för anslaget ligger efter den dag då det registrerades."
    down = one.taken_down_at
    if down and not one.broken_at and down < domain.midnight(one.take_down_on):
        yield f"det togs ned före den {one.take_down_on.isoformat()}."
    if told is None:
        yield "det finns inte i loggen."
    elif one.last_day.isoformat() not in told:
        yield "loggen anger en annan sista dag för överklagande."
    proof: dict[str, Any] = (one.proof.data if one.proof else None) or {}
    if "anslaget_tas_ned" not in proof:
        return
    # The proof's last day to appeal weighs all boards; this one's own is the day before it is down.
    take_down_on = date.fromisoformat(proof["anslaget_tas_ned"])
    for proved, stored in (
        (date.fromisoformat(proof["anslaget_satts_upp"]), one.posted_on),
        (take_down_on - timedelta(days=1), one.last_day),
        (take_down_on, one.take_down_on),
    ):
        if proved != stored:
            yield f"beviset om anslag anger {proved} i stället för {stored}."
