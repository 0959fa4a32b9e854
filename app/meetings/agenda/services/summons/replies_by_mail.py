"""Let the office record an incoming e-mail from a summoned person as that person's reply to the summons.

The page of an incoming e-mail shows the actions (``FollowUp``) that packages offer for it. This module offers one
action for each possible answer, and flags the one that a calendar program's reply states. A ``Reply`` row exists for
each person who is asked to answer a summons, also before the answer has come.
"""

from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.saved_mail.services.follow_ups import FollowUp, IncomingEmail
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.text import emails
from app.meetings.agenda import queries
from app.meetings.agenda.domain.summons.replies import ANSWER_WORDS, ReplyAnswer
from app.meetings.agenda.models import Meeting, Reply
from app.meetings.agenda.policies import PLAN_MEETINGS
from app.meetings.agenda.queries.summons.replies import list_open_replies_by_address
from app.meetings.agenda.services.summons import replies as reply_services

if TYPE_CHECKING:
    from app.association.register.models import Record

_CALENDAR_ANSWERS = {emails.ACCEPTED: ReplyAnswer.ATTENDS, emails.DECLINED: ReplyAnswer.ABSENT}


def list_follow_ups(session: Session, actor: Actor, incoming: IncomingEmail) -> list[FollowUp]:
    """Offer the answers for the meeting that the e-mail is about, or else for each that its sender is summoned to."""
    if not actor.may(PLAN_MEETINGS):
        return []
    replies = list_open_replies_by_address(session, incoming.addresses, clock.today())
    invitations = [(queries.get_meeting(session, reply.meeting_id), reply) for reply in replies]
    calendar_uid = incoming.letter.event.uid if incoming.letter.event else None
    invitations_in_thread = [
        (meeting, reply)
        for meeting, reply in invitations
        if incoming.case_id == meeting.case_id or calendar_uid == meeting.calendar_uid
    ]
    follow_ups = []
    for meeting, reply in invitations_in_thread or invitations:
        for answer in (ReplyAnswer.ABSENT, ReplyAnswer.ATTENDS, ReplyAnswer.DISTANCE):
            follow_up = FollowUp(
                # The key has the meeting's time, so that a choice made before the meeting was moved is refused.
                key=f"reply:{reply.id}:{meeting.hours.begins.timestamp():.0f}:{answer}",
                label=f"{reply.person.name} {ANSWER_WORDS[answer].lower()} ({meeting.body.name} {meeting.day.text})",
                help=_build_help_text(incoming.letter, reply, answer),
                case_id=meeting.case_id,
                run=partial(_record_reply, meeting, reply, answer),
                is_stated=answer is _find_calendar_answer(incoming.letter, meeting, reply),
            )
            follow_ups.append(follow_up)
    return follow_ups


def _build_help_text(letter: emails.Message, reply: Reply, answer: ReplyAnswer) -> str:
    written_at = letter.sent_at or letter.received_at
    if written_at and written_at < reply.asked_at:
        return "Meddelandet skrevs innan personen kallades till den här tiden, och kan gälla en annan dag."
    if written_at and reply.answer and reply.answered_at and written_at < reply.answered_at:
        return f"Ett senare svar är registrerat: {ANSWER_WORDS[reply.answer].lower()}."
    if reply.answer is answer:
        return "Det svaret är redan registrerat."
    return "En ersättare tillfrågas om det behövs." if answer is ReplyAnswer.ABSENT else ""


def _find_calendar_answer(letter: emails.Message, meeting: Meeting, reply: Reply) -> ReplyAnswer | None:
    """Return the answer in a calendar reply, if it is the invitee's own and latest, and for the present time."""
    event = letter.event
    if event is None or (event.uid, event.start) != (meeting.calendar_uid, meeting.hours.begins):
        return None
    answer = _CALENDAR_ANSWERS.get(event.answer)
    is_latest = reply.answered_at is None or (letter.sent_at is not None and letter.sent_at > reply.answered_at)
    # A calendar can only accept or decline, so an acceptance must not replace the answer "attends remotely".
    would_hide_distance = answer is ReplyAnswer.ATTENDS and reply.answer is ReplyAnswer.DISTANCE
    is_from_invitee = letter.sender.email.lower() == reply.person.email.lower()
    return answer if is_from_invitee and is_latest and not would_hide_distance else None


def _record_reply(
    meeting: Meeting, reply: Reply, answer: ReplyAnswer, session: Session, actor: Actor, _record: Record
) -> str:
    reply_services.give_answer(
        session,
        actor=actor,
        meeting=meeting,
        person_id=reply.person_id,
        answer=answer,
        comment=reply.comment if reply.answer is answer else "",
        build_link=reply_services.build_reply_url,
    )
    return f"Svaret på kallelsen är registrerat: {reply.person.name} {ANSWER_WORDS[answer].lower()}."
