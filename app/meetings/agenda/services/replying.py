"""Answers to the summons, and substitutes asked in the order of call (rule SUB)."""

import hmac
from collections.abc import Callable
from dataclasses import dataclass
from datetime import date

from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts_queries
from app.association.accounts.domain import FAILURE_WINDOW, FAILURES_PER_ADDRESS, hash_token
from app.association.accounts.services import strong
from app.association.organisation import queries as organisation_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import absolute_url
from app.kernel.database import audit_log
from app.kernel.mail.templating import Email, queue_rendered
from app.meetings.agenda import notifications, queries
from app.meetings.agenda.domain import ANSWER_WORDS, ReplyAnswer, replying
from app.meetings.agenda.models import Meeting, Reply
from app.meetings.agenda.queries.meetings import Convened, moves
from app.meetings.agenda.queries.replies import (
    called_by_seats,
    is_called,
    left_by_substitutes,
    reply_of,
    reply_rows,
    reply_with,
)
from app.meetings.agenda.services import tokens

LinkOf = Callable[[str], str]
"""Makes a whole address from a token; without it the letters have no link."""

_note = audit_log.Recorder("reply")


def token_for(meeting_id: int, person_id: int, day: date) -> str:
    """Return the key of a person's reply link; stable for a meeting on a given day.

    It is derived from the installation's secret, so a later e-mail can repeat it although only its
    hash is stored. A meeting that is moved gets new links.
    """
    return tokens.sign(f"reply:{meeting_id}:{person_id}:{day.isoformat()}")


def seal_token(meeting: Meeting, person_id: int, email: str) -> str:
    """Return the token of a person's link for an e-mail to this address."""
    return tokens.seal(token_for(meeting.id, person_id, meeting.held_on), email)


def reply_link(token: str) -> str:
    """Return the absolute URL of the reply page for a token."""
    return absolute_url(f"/sammantraden/svar/{token}")


def ask(
    session: Session, *, meeting: Meeting, called: Convened, link_of: LinkOf | None = None
) -> dict[int, str]:
    """Create a reply row for everyone convened, and return their reply links by person id.

    People who get the summons for information are not asked. Answers are kept when the summons is
    revised, but reset when the meeting has moved to another day.
    """
    people = (*called.regulars, *called.substitutes, *called.others)
    rows = {row.person_id: row for row in reply_rows(session, meeting.id)}
    wanted = {one.person_id for one in people}
    for person_id in rows.keys() - wanted:
        session.delete(rows[person_id])
    for person_id in wanted:
        _asked(session, meeting, person_id, rows.get(person_id))
    session.flush()
    _settle(session, meeting, link_of=link_of)
    if link_of is None:
        return {}
    return {
        person.person_id: link_of(seal_token(meeting, person.person_id, person.email))
        for person in people
    }


def _asked(session: Session, meeting: Meeting, person_id: int, row: Reply | None) -> None:
    token = token_for(meeting.id, person_id, meeting.held_on)
    if row is None:
        row = Reply(meeting_id=meeting.id, person_id=person_id)
        session.add(row)
    elif row.asked_for == meeting.held_on:
        row.token_hash = hash_token(token)  # changes if the installation's secret has changed
        return
    row.token_hash, row.asked_for, row.asked_at = hash_token(token), meeting.held_on, clock.now()
    row.answer = row.answered_at = row.serves_for_id = None
    row.comment = row.answered_by = ""


def give_answer(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    person_id: int,
    answer: ReplyAnswer,
    comment: str = "",
    link_of: LinkOf | None = None,
) -> Reply:
    """Save a person's reply; when a regular declines, ask the next substitute (rule SUB).

    ``actor`` is None when the reply came through the e-mailed link. Repeating the same answer
    changes nothing and sends no e-mail.

    Raises:
        DomainError: ``reply.closed`` once the meeting is open, over or cancelled; ``reply.moved``
            while the moved meeting has not been summoned to; ``reply.not_called`` when the
            person's seat has ended since.
        NotFound: the person has not been asked.
    """
    queries.lock_meeting(session, meeting.id)
    session.refresh(meeting, ["state", "held_on"])
    row = reply_of(session, meeting_id=meeting.id, person_id=person_id)
    if not replying.may_answer(meeting.state, meeting.held_on, clock.today()):
        raise DomainError("reply.closed")
    if row.asked_for != meeting.held_on:
        raise DomainError("reply.moved")
    if not is_called(session, row):
        raise DomainError("reply.not_called")
    changed = row.answer is not answer
    if not changed and row.comment == comment.strip():
        return row
    row.answer, row.comment = answer, comment.strip()
    row.answered_at, row.answered_by = clock.now(), actor.name if actor else row.person.name
    session.flush()
    if changed:
        sentence = _log_sentence(actor, row, ANSWER_WORDS[answer].lower())
        _note(session, actor, meeting, "answered", sentence)
        _settle(session, meeting, link_of=link_of, by=row)
    return row


def _log_sentence(actor: Actor | None, row: Reply, word: str) -> str:
    if actor is None:
        return f"tog emot svar på kallelsen från {row.person.name}: {word}"
    if actor.person_id == row.person_id:
        return f"svarade på kallelsen: {word}"
    return f"registrerade svar på kallelsen från {row.person.name}: {word}"


def ask_after_lost_seats(session: Session) -> None:
    """Ask and release substitutes where somebody has lost their seat; run by the worker."""
    for meeting in left_by_substitutes(session, clock.today()):
        queries.lock_meeting(session, meeting.id)
        _settle(session, meeting, link_of=reply_link)


def _settle(
    session: Session, meeting: Meeting, *, link_of: LinkOf | None, by: Reply | None = None
) -> None:
    """Ask and release substitutes according to the replies, and notify them (rule SUB)."""
    rows = reply_rows(session, meeting.id)
    seats = organisation_queries.list_seats_on(
        session, body_id=meeting.body_id, day=meeting.held_on
    )
    called = called_by_seats(seats, rows)
    found = replying.shift(called)
    regulars = {one.person_id for one in called if one.regular}
    substitutes = {one.person_id for one in called if one.substitute}
    of = {row.person_id: row for row in rows}
    post = _Post(session, meeting, link_of)
    for substitute, regular in found.released:
        row = of[substitute]
        if substitute in substitutes and row.answer is not ReplyAnswer.ABSENT:
            post.release(
                row,
                accounts_queries.get_person_entity(session, regular).name,
                comes=regular in regulars,
            )
        row.serves_for_id = None
    for substitute, regular in found.asked:
        post.ask(of[substitute], of[regular])
    left = {regular for _, regular in found.released} | {by.person_id if by else 0}
    for regular in found.unserved:
        if regular in left:  # the others have already been notified
            post.queue_to_regular(of[regular])
    session.flush()


@dataclass(frozen=True, slots=True)
class _Post:
    """Asks and releases the substitutes of one meeting, and queues the e-mails about it."""

    session: Session
    meeting: Meeting
    link_of: LinkOf | None

    def release(self, row: Reply, other: str, *, comes: bool) -> None:
        """Notify a substitute that the regular attends after all, or has lost the seat."""
        email = notifications.render_substitute_released(
            self.meeting, regular=other, regular_attends=comes
        )
        self._send(row, email)
        self._log(f"löste {row.person.name} från att tjänstgöra för {other}")

    def ask(self, row: Reply, regular: Reply) -> None:
        """Ask a substitute to serve for a regular, and notify the regular."""
        row.serves_for_id = regular.person_id
        other = regular.person.name
        email = notifications.render_substitute_request(
            self.meeting,
            regular=other,
            has_answered=row.answer is not None,
            link=self._build_link(row),
        )
        self._send(row, email)
        self.queue_to_regular(regular, row.person.name)
        self._log(f"frågade {row.person.name} om att tjänstgöra för {other}")

    def queue_to_regular(self, regular: Reply, substitute: str = "") -> None:
        """E-mail a regular the name of the substitute asked, or that none is left."""
        email = notifications.render_absence_receipt(
            self.meeting, substitute=substitute, link=self._build_link(regular)
        )
        self._send(regular, email)

    def _build_link(self, row: Reply) -> str:
        if self.link_of is None:
            return ""
        return self.link_of(seal_token(self.meeting, row.person_id, row.person.email))

    def _send(self, to: Reply, email: Email) -> None:
        if to.person.email:
            queue_rendered(
                self.session,
                email,
                sender=organisation_queries.get_association(self.session).name,
                address=to.person.email,
                name=to.person.name,
                subject_type=Reply.__tablename__,
                subject_id=to.id,
            )

    def _log(self, sentence: str) -> None:
        _note(self.session, None, self.meeting, "substitute", sentence)


def reply_behind(session: Session, *, token: str, address: str) -> Reply:
    """Return the reply that a link's token belongs to, with its person.

    Raises:
        DomainError: ``reply.unknown``; ``reply.too_many`` after many unknown links from the same
            address (20 in a quarter of an hour).
    """
    since = clock.now() - FAILURE_WINDOW
    if (
        len(accounts_queries.list_failure_times(session, _key(address), since=since))
        >= FAILURES_PER_ADDRESS
    ):
        raise DomainError("reply.too_many")
    key = tokens.get_key(token)
    found = reply_with(session, token_hash=hash_token(key)) or _before_the_move(session, key)
    if found is None or not tokens.fits_address(
        session, token, meeting_id=found.meeting_id, person_id=found.person_id
    ):
        raise DomainError("reply.unknown")
    return found


def _before_the_move(session: Session, token: str) -> Reply | None:
    """Find the reply for a link sent before the meeting moved; it applies to the new day."""
    for meeting_id, day in moves(session):
        if queries.meeting(session, meeting_id).held_on < clock.today():
            continue
        for row in reply_rows(session, meeting_id):
            own = token_for(meeting_id, row.person_id, day)
            if hmac.compare_digest(own.encode(), token.encode()):
                return row
    return None


def count_unknown(session: Session, address: str) -> None:
    """Count a failed attempt with an unknown reply link against a network address."""
    strong.record_failure(session, {_key(address): FAILURES_PER_ADDRESS})


def _key(address: str) -> str:
    return f"reply:{address}"
