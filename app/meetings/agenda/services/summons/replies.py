"""Answers to the summons, and substitutes asked in the order of call (rule SUB)."""

from collections.abc import Callable, Iterator
from dataclasses import dataclass, replace
from datetime import date
from itertools import groupby

from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts_queries
from app.association.accounts.domain.login_limits import FAILURE_WINDOW, FAILURES_PER_ADDRESS, hash_token
from app.association.accounts.services import authentication
from app.association.organisation import queries as organisation_queries
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.queries.departures import may_email
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import absolute_url
from app.kernel.database import audit_log
from app.kernel.mail.templates import Email, queue_rendered
from app.meetings.agenda import notifications, queries
from app.meetings.agenda.domain.summons import replies
from app.meetings.agenda.domain.summons.replies import ANSWER_WORDS, ReplyAnswer
from app.meetings.agenda.models import Meeting, Reply
from app.meetings.agenda.queries.meeting.meetings import Convened, list_moved_meetings
from app.meetings.agenda.queries.summons.replies import (
    build_summoned_from_seats,
    find_reply,
    get_reply,
    is_still_summoned,
    list_meetings_with_lapsed_substitutions,
    list_outdated_reply_ids,
    list_reply_entities,
    list_upcoming_replies,
)
from app.meetings.agenda.queries.summons.returned_links import list_replies_with_returned_links
from app.meetings.agenda.services.summons import link_tokens

ReplyUrlBuilder = Callable[[str], str]
"""Makes a whole address from a token; without it the letters have no link."""

_record_audit = audit_log.Recorder("reply")


def build_reply_key(meeting_id: int, person_id: int, day: date) -> str:
    """Return the first key of a person's reply link; stable for a meeting on a given day.

    It is derived from the installation's secret, so a later e-mail can repeat it although only its
    hash is stored. A meeting that is moved gets new links.
    """
    return link_tokens.sign(f"reply:{meeting_id}:{person_id}:{day.isoformat()}")


def seal_token(session: Session, meeting: Meeting, person_id: int, email: str) -> str:
    """Return the token of a person's link for an e-mail to this address."""
    return link_tokens.seal(_map_current_keys(session, meeting, {person_id})[person_id], email)


def _map_current_keys(session: Session, meeting: Meeting, person_ids: set[int]) -> dict[int, str]:
    first_keys = {person_id: build_reply_key(meeting.id, person_id, meeting.held_on) for person_id in person_ids}
    return link_tokens.map_current_keys(session, first_keys)


def build_reply_url(token: str) -> str:
    """Return the absolute URL of the reply page for a token."""
    return absolute_url(f"/sammantraden/svar/{token}")


def request_replies(
    session: Session, *, meeting: Meeting, convened: Convened, build_link: ReplyUrlBuilder | None = None
) -> dict[int, str]:
    """Sync reply rows with the convened, update substitutes, and return the reply links.

    The links are keyed by person id. Rows of people no longer convened are deleted, and people who
    get the summons for information are not asked. Answers are kept when the summons is revised, but
    reset when the meeting has another day or start, or ends later.
    """
    people = (*convened.regulars, *convened.substitutes, *convened.others)
    rows = {row.person_id: row for row in list_reply_entities(session, meeting.id)}
    person_ids = {convenee.person_id for convenee in people}
    for person_id in rows.keys() - person_ids:
        session.delete(rows[person_id])
    for person_id in person_ids - rows.keys():
        reply = Reply(meeting_id=meeting.id, person_id=person_id)
        _ask(meeting, reply)
        session.add(reply)
    for person_id in person_ids & rows.keys():  # the installation's secret may have changed
        rows[person_id].token_hash = hash_token(build_reply_key(meeting.id, person_id, meeting.held_on))
    ask_again(session, meeting)
    _update_substitutes(session, meeting, build_link=build_link)
    if build_link is None:
        return {}
    keys = _map_current_keys(session, meeting, person_ids)
    return {person.person_id: build_link(link_tokens.seal(keys[person.person_id], person.email)) for person in people}


def ask_again(session: Session, meeting: Meeting) -> None:
    """Clear the answers that no longer count, and let the others hold for the present end. Call it on telling."""
    session.flush()
    outdated_ids = list_outdated_reply_ids(session, meeting.id)
    for reply in list_reply_entities(session, meeting.id):
        if reply.id in outdated_ids:
            _ask(meeting, reply)
        reply.asked_ends_at, reply.asked_ends_on = meeting.ends_at, meeting.ends_on
    session.flush()


def _ask(meeting: Meeting, reply: Reply) -> None:
    """Make the row an unanswered question about the meeting's present time."""
    reply.token_hash = hash_token(build_reply_key(meeting.id, reply.person_id, meeting.held_on))
    reply.asked_at = clock.now()
    reply.asked_for = meeting.held_on
    reply.asked_starts_at = meeting.starts_at
    reply.asked_ends_at = meeting.ends_at
    reply.asked_ends_on = meeting.ends_on
    reply.answer = reply.answered_at = reply.serves_for_id = None
    reply.serves_vacancy = False
    reply.comment = reply.answered_by = ""


def give_answer(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    person_id: int,
    answer: ReplyAnswer,
    comment: str = "",
    build_link: ReplyUrlBuilder | None = None,
) -> Reply:
    """Save a person's reply; when a regular declines, ask the next substitute (rule SUB).

    ``actor`` is None when the reply came through the e-mailed link. Repeating the same answer
    changes nothing and sends no e-mail.

    Raises:
        DomainError: ``reply.closed`` once the meeting is open, over or cancelled; ``reply.moved``
            while the moved meeting has not been told; ``reply.not_called`` when the
            person's seat has ended since.
        NotFound: the person has not been asked.
    """
    queries.lock_meeting(session, meeting.id)
    session.refresh(meeting, ["state", "held_on"])
    reply = get_reply(session, meeting_id=meeting.id, person_id=person_id)
    if not replies.accepts_replies(meeting.state, meeting.held_on, clock.today()):
        raise DomainError("reply.closed")
    if reply.id in list_outdated_reply_ids(session, meeting.id):
        raise DomainError("reply.moved")
    if not is_still_summoned(session, reply):
        raise DomainError("reply.not_called")
    changed = reply.answer is not answer
    if not changed and reply.comment == comment.strip():
        return reply
    reply.answer, reply.comment = answer, comment.strip()
    reply.answered_at, reply.answered_by = clock.now(), actor.name if actor else reply.person.name
    session.flush()
    if changed:
        sentence = _describe_reply_for_log(actor, reply, ANSWER_WORDS[answer].lower())
        _record_audit(session, actor, meeting, "answered", sentence)
        _update_substitutes(session, meeting, build_link=build_link, changed_reply=reply)
    return reply


def _describe_reply_for_log(actor: Actor | None, reply: Reply, answer_label: str) -> str:
    if actor is None:
        return f"tog emot svar på kallelsen från {reply.person.name}: {answer_label}"
    if actor.person_id == reply.person_id:
        return f"svarade på kallelsen: {answer_label}"
    return f"registrerade svar på kallelsen från {reply.person.name}: {answer_label}"


def update_substitutes_after_lost_seats(session: Session) -> None:
    """Ask and release substitutes where somebody has lost their seat; run by the worker."""
    meeting_ids = {meeting.id for meeting in list_meetings_with_lapsed_substitutions(session, clock.today())}
    for meeting_id in sorted(meeting_ids.union(_list_meetings_with_changed_vacancies(session))):
        queries.lock_meeting(session, meeting_id)
        _update_substitutes(session, queries.get_meeting(session, meeting_id), build_link=build_reply_url)


def _list_meetings_with_changed_vacancies(session: Session) -> Iterator[int]:
    ahead = (row for row in list_upcoming_replies(session, clock.today()) if not row.moved)
    for meeting_id, group in groupby(ahead, key=lambda row: row.meeting_id):
        rows = list(group)
        first = rows[0]
        asked = {row.person_id for row in rows if row.serves_vacancy}
        vacant = settings_queries.count_body_seats(session, first.body_kind, first.held_on).vacant_member_ids
        if asked or vacant:
            seats = seat_queries.list_seats_on(session, body_id=first.body_id, day=first.held_on)
            if asked != replies.choose_for_vacancies(build_summoned_from_seats(seats, rows), vacant):
                yield meeting_id


def _update_substitutes(
    session: Session, meeting: Meeting, *, build_link: ReplyUrlBuilder | None, changed_reply: Reply | None = None
) -> None:
    """Ask and release substitutes according to the replies, and notify them (rule SUB)."""
    if list_outdated_reply_ids(session, meeting.id):  # nobody has answered for the new time
        return
    rows = list_reply_entities(session, meeting.id)
    seats = seat_queries.list_seats_on(session, body_id=meeting.body_id, day=meeting.held_on)
    summoned = build_summoned_from_seats(seats, rows)
    size = settings_queries.count_body_seats(session, meeting.body.kind, meeting.held_on)
    for_vacancies = replies.choose_for_vacancies(summoned, size.vacant_member_ids)
    summoned = [replace(person, serves_vacancy=person.person_id in for_vacancies) for person in summoned]
    changes = replies.compute_substitute_changes(summoned)
    regular_ids = {person.person_id for person in summoned if person.regular}
    replies_by_person = {row.person_id: row for row in rows}
    notifier = _SubstituteNotifier(session, meeting, build_link)
    former_names = {
        substitute: accounts_queries.get_person_entity(session, regular).name
        for substitute, regular in changes.released
    }
    # One who is asked to serve elsewhere is released in that request. One who has declined or left is told nothing.
    idle_ids = {
        person.person_id for person in summoned if person.substitute and person.answer is not ReplyAnswer.ABSENT
    }
    idle_ids -= for_vacancies | {substitute for substitute, _ in changes.called_in}
    for substitute, regular in changes.released:
        if substitute in idle_ids:
            notifier.release(replies_by_person[substitute], former_names[substitute], comes=regular in regular_ids)
        replies_by_person[substitute].serves_for_id = None
    for row in rows:
        is_chosen = row.person_id in for_vacancies
        if is_chosen and not row.serves_vacancy:
            notifier.ask(row, None, former_names.get(row.person_id, ""))
        elif row.serves_vacancy and row.person_id in idle_ids:
            notifier.release(row, "", comes=False)
        row.serves_vacancy = is_chosen
    for substitute, regular in changes.called_in:
        notifier.ask(replies_by_person[substitute], replies_by_person[regular], former_names.get(substitute, ""))
    affected_regular_ids = {regular for _, regular in changes.released} | {
        changed_reply.person_id if changed_reply else 0
    }
    for regular in changes.unserved:
        if regular in affected_regular_ids:  # the others have already been notified
            notifier.queue_to_regular(replies_by_person[regular])
    session.flush()


def _name_seat(regular_name: str) -> str:
    return f"för {regular_name}" if regular_name else "på en vakant plats"


@dataclass(frozen=True, slots=True)
class _SubstituteNotifier:
    """Asks and releases the substitutes of one meeting, and queues the e-mails about it."""

    session: Session
    meeting: Meeting
    build_link: ReplyUrlBuilder | None

    def release(self, row: Reply, regular_name: str, *, comes: bool) -> None:
        """Notify a substitute that the regular attends or has lost the seat. Without a name, a vacancy is filled."""
        email = notifications.render_substitute_released(self.meeting, regular=regular_name, regular_attends=comes)
        self._send(row, email)
        self._log(f"löste {row.person.name} från att tjänstgöra {_name_seat(regular_name)}")

    def ask(self, row: Reply, regular: Reply | None, former_name: str) -> None:
        """Ask a substitute to serve for a regular, who is notified too, or on a vacant seat.

        ``former_name`` is the regular that she has served for until now, if any.
        """
        name = regular.person.name if regular else ""
        email = notifications.render_substitute_request(
            self.meeting, regular=name, former=former_name, has_answered=bool(row.answer), link=self._build_link(row)
        )
        self._queue(row, email)
        if regular:
            row.serves_for_id = regular.person_id
            self.queue_to_regular(regular, row.person.name)
        self._log(f"frågade {row.person.name} om att tjänstgöra {_name_seat(name)}")

    def queue_to_regular(self, regular: Reply, substitute: str = "") -> None:
        """E-mail a regular the name of the substitute asked, or that none is left."""
        email = notifications.render_absence_receipt(
            self.meeting, substitute=substitute, link=self._build_link(regular)
        )
        self._send(regular, email)

    def _build_link(self, row: Reply) -> str:
        if self.build_link is None:
            return ""
        return self.build_link(seal_token(self.session, self.meeting, row.person_id, row.person.email))

    def _send(self, recipient: Reply, email: Email) -> None:
        if may_email(self.session, recipient.person.email):
            self._queue(recipient, email)

    def _queue(self, recipient: Reply, email: Email) -> None:
        """A substitute with a seat is asked to serve, as she is summoned, even if her account is closed."""
        if recipient.person.email:
            queue_rendered(
                self.session,
                email,
                sender=organisation_queries.get_association(self.session).name,
                address=recipient.person.email,
                name=recipient.person.name,
                subject_type=Reply.__tablename__,
                subject_id=recipient.id,
            )

    def _log(self, sentence: str) -> None:
        _record_audit(self.session, None, self.meeting, "substitute", sentence)


def get_reply_by_token(session: Session, *, token: str, address: str) -> Reply:
    """Return the reply that a link's token belongs to, with its person.

    Raises:
        DomainError: ``reply.unknown``; ``reply.too_many`` after many unknown links from the same
            address (20 in a quarter of an hour).
    """
    since = clock.now() - FAILURE_WINDOW
    if len(accounts_queries.list_failure_times(session, _throttle_key(address), since=since)) >= FAILURES_PER_ADDRESS:
        raise DomainError("reply.too_many")
    reply = find_reply_by_token(session, token)
    if reply is None:
        raise DomainError("reply.unknown")
    return reply


def find_reply_by_token(session: Session, token: str) -> Reply | None:
    key = link_tokens.get_key(token)
    reply = find_reply(session, token_hash=hash_token(key)) or _find_reply_by_other_key(session, key)
    if reply is None:
        return None
    fits = link_tokens.matches_current_address(session, token, meeting_id=reply.meeting_id, person_id=reply.person_id)
    return reply if fits else None


def _find_reply_by_other_key(session: Session, key: str) -> Reply | None:
    """Find the reply for a link that replaces a returned one, or that was sent before the meeting moved."""
    asked = [(row, row.asked_for) for row in list_replies_with_returned_links(session)]
    for meeting_id, day in list_moved_meetings(session):
        if queries.get_meeting(session, meeting_id).held_on >= clock.today():
            asked += [(row, day) for row in list_reply_entities(session, meeting_id)]
    first_keys = {(row, day): build_reply_key(row.meeting_id, row.person_id, day) for row, day in asked}
    owner = link_tokens.find_owner(session, first_keys, key)
    return owner[0] if owner else None


def count_unknown_token(session: Session, address: str) -> None:
    """Count a failed attempt with an unknown reply link against a network address."""
    authentication.record_failure(session, {_throttle_key(address): FAILURES_PER_ADDRESS})


def _throttle_key(address: str) -> str:
    return f"reply:{address}"
