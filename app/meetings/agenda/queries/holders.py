"""Who has been given a meeting's day, and who of them has an old version (ADR 74)."""

from collections.abc import Mapping
from dataclasses import replace

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import Person
from app.kernel.core import clock
from app.kernel.core.hooks import Hook
from app.meetings.agenda.domain import AGENDA_OPEN, UNSENT, MeetingState
from app.meetings.agenda.domain.telling import Audience, Holder, Occasion
from app.meetings.agenda.models import Meeting, Summons, SummonsRecipient
from app.meetings.agenda.queries import sending
from app.meetings.agenda.queries.told import get_present_occasion, map_told

other_holders: Hook[[Session, Meeting], list[Holder]] = Hook()
"""Answers with those who have the day of a summoned meeting without being summoned."""


def map_holders(session: Session, meeting: Meeting) -> dict[Holder, Occasion]:
    """Return everybody who has the day of a meeting, each with what they were last told. Nobody before the summons."""
    is_open = meeting.state in AGENDA_OPEN or (meeting.state is MeetingState.CANCELLED and not meeting.not_held_cause)
    summons = sending.find_last_summons_with_document(session, meeting.id) if is_open else None
    if summons is None:
        return {}
    from_klubba = not summons.outside or sending.has_sent_from_klubba(session, meeting.id)
    people = select(Person).join(SummonsRecipient).where(SummonsRecipient.summons_id == summons.id)
    holders = [
        Holder(Audience.SUMMONED, person.name, is_emailed=from_klubba and bool(person.email))
        for person in session.scalars(people.order_by(SummonsRecipient.id))
    ]
    holders += [holder for answer in other_holders(session, meeting) for holder in answer]
    by_channel = map_told(session, meeting)
    return {holder: by_channel.get(holder.channel) or _assume_known(meeting, summons, holder) for holder in holders}


def _assume_known(meeting: Meeting, summons: Summons, holder: Holder) -> Occasion:
    """Return what somebody knows for whom nothing is stored: the summons, or the day on the application's page."""
    present = get_present_occasion(meeting)
    if holder.audience is Audience.APPLICANTS:
        return present
    time = summons.data.get("tid", {})
    return replace(
        present,
        day=time.get("dag", present.day),
        hours=time.get("klockslag", present.hours),
        place=time.get("plats", present.place),
        link=time.get("lank", present.link),
        is_cancelled=meeting.state is not MeetingState.SUMMONED,
    )


def map_untold(session: Session, meeting: Meeting) -> dict[Holder, Occasion]:
    """Return those who hold an old version, each with that version. Nobody once the meeting's time has passed."""
    if not meeting.calendar_sequence or meeting.hours.ends <= clock.now():
        return {}
    present = get_present_occasion(meeting)
    return {
        holder: known
        for holder, known in map_holders(session, meeting).items()
        if known.as_seen_by(holder.audience) != present.as_seen_by(holder.audience)
        # A reinstated meeting is announced again with its new summons.
        and not (holder.audience is Audience.NOTICE_BOARDS and meeting.state in UNSENT)
    }


def list_told_cancelled(holders: Mapping[Holder, Occasion]) -> list[Holder]:
    """List those who must be told if a cancelled meeting is held after all."""
    return [
        holder
        for holder, known in holders.items()
        if known.is_cancelled and holder.audience is not Audience.NOTICE_BOARDS
    ]
