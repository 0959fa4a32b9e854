"""Let the office record an incoming e-mail or calendar response as a member's reply to a group's summons.

When an e-mail is registered, the page offers actions (``FollowUp``) to carry out with it. This adds two.
"""

from datetime import datetime
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.saved_mail.services.follow_ups import FollowUp, IncomingEmail
from app.funding.applications.models import GroupMeeting
from app.funding.applications.policies import KEEP_GROUPS
from app.funding.preparation.queries import summonses as summons_queries
from app.funding.preparation.services.group_meeting.attendance import Respondent, find_respondent, record_reply
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.database import db
from app.kernel.text import emails

if TYPE_CHECKING:
    from app.association.register.models import Record


def list_follow_ups(session: Session, actor: Actor, incoming: IncomingEmail) -> list[FollowUp]:
    """Offer "cannot come" and "will come" for the meeting whose case or calendar event the e-mail belongs to."""
    event = incoming.letter.event  # the calendar response in the message, if any
    if not actor.may(KEEP_GROUPS) or not (event or incoming.case_id):
        return []
    follow_ups = []
    for meeting in summons_queries.list_summoned_meetings(session, clock.today()):
        is_match = event.uid == meeting.calendar_uid if event else incoming.case_id == meeting.case_id
        if is_match and (respondent := find_respondent(session, meeting, addresses=incoming.addresses)):
            follow_ups += [
                _offer(incoming.letter, meeting, respondent, declines=declines) for declines in (True, False)
            ]
    return follow_ups


def _offer(letter: emails.Message, meeting: GroupMeeting, respondent: Respondent, *, declines: bool) -> FollowUp:
    """Build one of the two choices. It is preselected if the member's own calendar sent that answer for this time."""
    seat = respondent.seat
    words = f"{seat.name} {'kan inte komma' if declines else 'kommer'}"

    def run(session: Session, actor: Actor, _record: Record) -> str:
        record_reply(session, actor=actor, meeting_id=meeting.id, person_id=seat.person_id, declines=declines)
        return f"Svaret på kallelsen är registrerat: {words}."

    begins = datetime.combine(meeting.held_on, db.require(meeting.starts_at), clock.STOCKHOLM)
    answer = emails.DECLINED if declines else emails.ACCEPTED
    matches_calendar = letter.event is not None and (letter.event.start, letter.event.answer) == (begins, answer)
    is_from_member = letter.sender.email.lower() == seat.email.lower()
    # Withdrawing a recorded "cannot come" is never preselected, since that may be a later answer than this e-mail.
    withdraws = respondent.has_declined and not declines
    return FollowUp(
        key=f"group:{meeting.id}:{meeting.held_on}:{seat.person_id}:{answer.lower()}",
        label=f"{words} ({meeting.name} {meeting.held_on})",
        help="Det anmälda förhindret återkallas." if withdraws else "",
        case_id=meeting.case_id,
        run=run,
        is_stated=matches_calendar and is_from_member and not withdraws,  # preselects it
    )
