"""What happens at the demonstration's §§ besides the decisions: a vote, a dissent, commissions."""

from datetime import timedelta
from typing import Any

from sqlalchemy import select

from app.decisions.assignments import services as assignments
from app.decisions.assignments.models import Commission
from app.devtools.demo.people import Cast
from app.devtools.demo.plans import ITEMS, DemoMeeting
from app.kernel.core import clock
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries.items.agenda import list_waiting_matters
from app.meetings.agenda.services.items import waiting_matters
from app.meetings.minutes import queries
from app.meetings.minutes.domain.facts import BallotFacts, DissentFacts, MotionFacts, PropositionFacts
from app.meetings.minutes.domain.terms import Choice, MotionKind
from app.meetings.minutes.domain.voting.question_wording import PROPOSAL, REJECTION
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services.voting import deliberation

_COMMISSIONED = {  # at which item, what, and the days until it is due
    -166: ("follow_up", "ta fram en gemensam mall för uppföljning av insatserna", 120),
    -33: ("lsg_report", "föreslå hur LSG:s rapporter ska sammanfattas", 60),
}


def play_meeting_events(cast: Cast, meeting: Meeting, demo: DemoMeeting) -> None:
    """Play the extra events that some demo meetings have: a vote or a commission."""
    if demo.has_vote:
        _play_vote(cast, meeting)
    if demo.days in _COMMISSIONED:
        item, task, due_in = _COMMISSIONED[demo.days]
        assignments.give_commission(
            **cast.on(meeting),
            paragraph_id=get_item_paragraph(cast, meeting, item).id,
            what=task,
            to_words="förbundschefen",
            person_id=cast.director.person_id,
            due_on=meeting.held_on + timedelta(days=due_in),
        )


def take_up_waiting(cast: Cast, meeting: Meeting) -> None:
    """Report the commissions that fall due around the meeting, and put all that waits on its agenda."""
    is_due = Commission.reported_on.is_(None) & (Commission.due_on < meeting.held_on + timedelta(days=14))
    for commission_id in cast.session.scalars(select(Commission.id).where(is_due)).all():
        text = "Uppdraget är utfört. Kansliet redovisar resultatet vid sammanträdet."
        assignments.report_commission(**cast.office, commission_id=commission_id, text=text, reported_on=clock.today())
    for matter in list_waiting_matters(cast.session, body_id=meeting.body_id, day=meeting.held_on):
        waiting_matters.take_up_matter(**cast.on(meeting), waiting_id=matter.id)


def get_item_paragraph(cast: Cast, meeting: Meeting, item_key: str) -> Paragraph:
    """Return the § that a demo agenda item became."""
    rows = queries.list_paragraphs(cast.session, meeting.id)
    return next(paragraph for paragraph in rows if paragraph.heading == ITEMS[item_key].heading)


def _play_vote(cast: Cast, meeting: Meeting) -> None:
    rows = cast.attendance(meeting)
    keys = ("ingrid", "osten", "karin", "goran", "anneli")
    ingrid, osten, karin, goran, anneli = (rows[key] for key in keys)
    paragraph = get_item_paragraph(cast, meeting, "competence")
    paragraph_args: dict[str, Any] = {**cast.on(meeting), "paragraph_id": paragraph.id}
    approval = MotionFacts(0, MotionKind.APPROVAL, (karin,))
    rejection = MotionFacts(0, MotionKind.REJECTION, (goran,))
    deliberation.save_motion(motion=approval, **paragraph_args)
    against = deliberation.save_motion(motion=rejection, **paragraph_args)
    proposition = PropositionFacts(0, winner=PROPOSAL, loser=REJECTION)
    deliberation.save_proposition(proposition=proposition, **paragraph_args)
    yes, no = Choice.YES, Choice.NO
    votes = ((ingrid, yes), (osten, Choice.ABSTAINS), (karin, yes), (goran, no), (anneli, yes))
    ballot = BallotFacts(0, yes=PROPOSAL, no=REJECTION, votes=votes)
    deliberation.save_ballot(ballot=ballot, **paragraph_args)
    reason = "Medlen gör större nytta i de insatser som redan pågår."
    dissent = DissentFacts(0, goran, against.id, reason)
    deliberation.save_dissent(dissent=dissent, **paragraph_args)
