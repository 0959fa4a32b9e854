"""Prepare the demonstration so that a visitor can lock today's minutes and send the next summons straight away.

Where Klubba has assumed a value in a document, a margin note asks the office to confirm it first. This module answers
those notes in advance. Each ``confirm`` must give the same key and value as its note, or the note stays open.
"""

from sqlalchemy import select

from app.association.organisation.domain.grant_terms import PaymentRhythm
from app.devtools.demo.play import CLOSING_TEXTS, Player
from app.documents.confirmations.domain import ASSOCIATION
from app.documents.confirmations.services import confirm
from app.funding.agreements.services import choose_payment_rhythm
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.domain.locking.unconfirmed_defaults import summarize_roster
from app.meetings.minutes.queries import load_minutes
from app.meetings.minutes.services.attendance.roll_call import set_distance

_DISTANCE_BASIS = "styrelsens beslut om deltagande på distans i arbetsordningen"


def prepare_first_steps(player: Player) -> None:
    """Complete today's minutes, and confirm the margin notes on the minutes and agreements."""
    cast = player.cast  # the demonstration's people; ``cast.office`` and ``cast.on`` make a call as the director
    meeting = cast.session.scalars(select(Meeting).filter_by(state=MeetingState.IN_SESSION)).one()
    set_distance(**cast.on(meeting), basis=_DISTANCE_BASIS)
    player.decide_as_proposed(meeting, backgrounds=CLOSING_TEXTS)
    roster = summarize_roster(load_minutes(cast.session, meeting.id))
    confirm(**cast.office, subject=f"minutes:{meeting.id}", key="attendance", value=roster)
    confirm(**cast.office, subject=ASSOCIATION, key="general_clauses", value="")
    confirm(**cast.office, subject=ASSOCIATION, key="report_dates", value="")
    choose_payment_rhythm(**cast.office, rhythm=PaymentRhythm.YEAR_IN_ADVANCE)
