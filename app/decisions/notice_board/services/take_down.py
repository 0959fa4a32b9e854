"""Take down notices when the appeal period has ended, unless there is a gap in their display (rule K20)."""

from collections.abc import Sequence
from datetime import timedelta

from sqlalchemy.orm import Session

from app.association.organisation.queries import settings as settings_queries
from app.decisions.notice_board import domain, queries
from app.decisions.notice_board.models import Posting
from app.decisions.notice_board.services.postings import (
    lock_posting,
    mark_broken,
    record_on_meeting,
    reinstate_posting,
    repost_notice,
)
from app.decisions.notice_board.services.proofs import create_proof_if_complete, get_posted_minutes
from app.kernel.core import clock, clock_jumps
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import write_lock
from app.kernel.text.swedish import join_words
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.meeting.states import MeetingEvent, MeetingState
from app.meetings.agenda.services import transition_meeting

Pauses = tuple[domain.Pause, ...]


def map_unanswered_gaps(session: Session, postings: Sequence[Posting]) -> dict[int, Pauses]:
    """Map posting ids to the display gaps that somebody has yet to answer for.

    Only digital notices that are up are included: unbroken ones, and those that an earlier release
    marked as broken without asking. Nothing is returned right after a clock jump.
    """
    watched = [row for row in postings if row.notice_board.digital and row.reachable]
    active = [posting for posting in watched if posting.taken_down_at is None]
    broken_ids = [candidate.id for candidate in active if candidate.broken_at is not None]
    auto_marked_ids = queries.filter_auto_marked_broken(session, broken_ids) if broken_ids else set()
    candidates = [candidate for candidate in active if candidate.broken_at is None or candidate.id in auto_marked_ids]
    if not candidates or not clock_jumps.is_steady():
        return {}
    gaps = _map_display_gaps(session, candidates)
    for candidate in candidates:
        if candidate.broken_at is not None:
            gaps.setdefault(candidate.id, (domain.Pause(candidate.posted_at, candidate.broken_at),))
    return gaps


def _map_display_gaps(session: Session, postings: Sequence[Posting]) -> dict[int, Pauses]:
    since = min(posting.posted_at for posting in postings)
    tolerance = timedelta(hours=settings_queries.get_charter(session).board_shown_tolerance_hours)
    spans, vouched = queries.list_watch_spans(session, since), list[domain.Pause]()

    def find_gaps(candidate: Posting) -> Pauses:
        until = queries.find_display_end(session, candidate)
        return domain.find_display_gaps(spans, vouched, posted_at=candidate.posted_at, until=until, tolerance=tolerance)

    if any(find_gaps(posting) for posting in postings):  # rare, so the audit log is only queried then
        vouched += [domain.Pause(row.begins, row.ends) for row in queries.list_vouched_periods(session, since)]
    return {posting.id: gaps for posting in postings if (gaps := find_gaps(posting))}


def resolve_display_gaps(
    session: Session, *, actor: Actor | None, meeting_id: int, posting_id: int, was_displayed: bool
) -> None:
    """Vouch that a notice was displayed during its gaps, or else repost it (rule K20).

    Raises:
        DomainError: ``posting.not_asked`` when nobody needs to know.
        NotFound: when the posting is not about this meeting's minutes.
    """
    posting = lock_posting(session, meeting_id, posting_id)
    pauses = map_unanswered_gaps(session, [posting]).get(posting.id)
    if pauses is None:
        raise DomainError("posting.not_asked")
    if was_displayed:
        _vouch(session, actor, posting, pauses)
        if posting.broken_at is not None:
            reinstate_posting(session, actor=actor, posting=posting)
        return
    if posting.broken_at is None:
        mark_broken(session, actor=actor, meeting_id=meeting_id, posting_id=posting_id)
    today = clock.today()
    repost_notice(session, actor=actor, meeting_id=meeting_id, posting_id=posting_id, posted_on=today)


def _vouch(session: Session, actor: Actor | None, posting: Posting, pauses: Pauses) -> None:
    """Log that the actor vouches for the gaps; it covers every notice that was up then."""
    sentence = (
        f"intygade att anslaget på {posting.notice_board.name} visades "
        f"{domain.describe_pauses(pauses)}, då Klubba inte hade sett det"
    )
    record_on_meeting(
        session,
        actor,
        posting.minutes_version.meeting_id,
        "vouched",
        sentence,
        posting=posting.id,
        pauses=[[pause.begins.isoformat(), pause.ends.isoformat()] for pause in pauses],
    )


def take_down_due_notices(session: Session) -> None:
    """Take down expired digital notices (K20), and finish their meetings.

    One that may not have been displayed waits until somebody has answered; nothing is done right
    after a clock jump.
    """
    due = [
        posting
        for posting in queries.list_active_postings(session)
        if posting.notice_board.digital
        and posting.broken_at is None
        and queries.find_due_take_down_day(session, posting)
    ]
    if not due or not clock_jumps.is_steady():
        return
    gaps = map_unanswered_gaps(session, due)
    for posting in due:
        if posting.id in gaps:
            continue
        posting.taken_down_at = clock.now()
        meeting_id = posting.minutes_version.meeting_id
        sentence = f"tog ned anslaget på {posting.notice_board.name}"
        record_on_meeting(session, None, meeting_id, "taken_down", sentence, posting=posting.id)
        # The page itself shows it no more from midnight, whenever the worker comes to it.
        # A period that was shortened afterwards did not take it off the page before the correction.
        siblings = queries.list_version_postings(session, posting.minutes_version_id)
        corrected_days = [row.corrected_on for row in siblings]
        posting.down_on = max(filter(None, [queries.find_due_take_down_day(session, posting), *corrected_days]))
        finish_when_all_are_down(session, None, meeting_id)
        if write_lock.is_batch_over(session):
            return  # the next round continues


def needs_confirmation(session: Session, posting: Posting) -> bool:
    """Say whether a notice's last day has passed on a board that Klubba cannot see, and nobody has confirmed it."""
    if posting.notice_board.digital or posting.taken_down_at or posting.broken_at:
        return False
    return queries.find_due_take_down_day(session, posting) is not None


def confirm_stayed_up(session: Session, *, actor: Actor | None, meeting_id: int, posting_id: int) -> None:
    """Confirm that this notice and the others of the same minutes were up through their last day (KL 13:5).

    Raises:
        DomainError: ``posting.nothing_to_confirm``.
    """
    version_id = lock_posting(session, meeting_id, posting_id).minutes_version_id
    postings = [row for row in queries.list_version_postings(session, version_id) if needs_confirmation(session, row)]
    if not postings:
        raise DomainError("posting.nothing_to_confirm")
    for posting in postings:
        posting.down_on = queries.find_due_take_down_day(session, posting)
        posting.taken_down_at = clock.now()
    boards = join_words(posting.notice_board.name for posting in postings)
    sentence = f"bekräftade att anslaget om {postings[0].paragraphs} var uppe hela överklagandetiden på {boards}"
    record_on_meeting(session, actor, meeting_id, "taken_down", sentence)
    # The notices can become complete without a registration, as when a board is taken out of use.
    create_proof_if_complete(session, actor, get_posted_minutes(session, postings[0]))
    finish_when_all_are_down(session, actor, meeting_id)


def finish_when_all_are_down(session: Session, actor: Actor | None, meeting_id: int) -> None:
    """Finish the meeting once every notice is down after an unbroken appeal period.

    The notices of the whole minutes decide; those of §§ attested at once have their own (IMM).
    """
    session.flush()
    meeting = agenda_queries.get_meeting(session, meeting_id)
    postings = queries.list_postings_about(session, meeting_id)
    newest = {posting.notice_board_id: posting for posting in postings}.values()
    if meeting.state is not MeetingState.POSTED or not newest:
        return
    if all(posting.taken_down_at is not None and posting.broken_at is None for posting in newest):
        sentence = "avslutade ärendegången: överklagandetiden är slut och anslaget är nedtaget"
        transition_meeting(session, actor=actor, meeting=meeting, event=MeetingEvent.FINISH, sentence=sentence)
