"""Find the recipients who have been given a meeting's day, and which of them have outdated information (ADR 74).

An ``Occasion`` is whether, when and where a meeting is held. The one that was last announced is stored for each channel
of recipients. A recipient needs a notice when that differs from the meeting's present occasion.
"""

from collections.abc import Mapping
from dataclasses import replace

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import Person
from app.kernel.core import clock
from app.kernel.core.hooks import Hook
from app.meetings.agenda.domain.meeting.change_notices import Audience, Occasion, Recipient
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN, UNSENT, MeetingState
from app.meetings.agenda.models import Meeting, Summons, SummonsRecipient
from app.meetings.agenda.queries.meeting.time_and_place import get_present_occasion, map_last_notified
from app.meetings.agenda.queries.summons import deliveries

other_recipients: Hook[[Session, Meeting], list[Recipient]] = Hook()
"""Subscribers return the recipients who know a meeting's day without being summoned, such as applicants."""


def map_recipients(session: Session, meeting: Meeting) -> dict[Recipient, Occasion]:
    """Map each recipient to the occasion that they were last notified of. Empty until a summons has been sent."""
    # A meeting that was due but could not be held is also stored as cancelled, but nobody is notified of that.
    is_called_off = meeting.state is MeetingState.CANCELLED and not meeting.not_held_cause
    if meeting.state not in AGENDA_OPEN and not is_called_off:
        return {}
    summons = deliveries.find_last_summons_with_document(session, meeting.id)
    if summons is None:
        return {}
    # If every summons was sent outside Klubba, the office also sends the notices itself.
    is_sent_from_klubba = not summons.outside or deliveries.has_sent_from_klubba(session, meeting.id)
    people = select(Person).join(SummonsRecipient).where(SummonsRecipient.summons_id == summons.id)
    recipients = [
        Recipient(Audience.SUMMONED, person.name, is_emailed=is_sent_from_klubba and bool(person.email))
        for person in session.scalars(people.order_by(SummonsRecipient.id))
    ]
    for others in other_recipients(session, meeting):
        recipients += others
    last_notified = map_last_notified(session, meeting)
    return {
        recipient: last_notified.get(recipient.channel) or _assume_occasion(meeting, summons, recipient)
        for recipient in recipients
    }


def _assume_occasion(meeting: Meeting, summons: Summons, recipient: Recipient) -> Occasion:
    """Return the occasion in the summons. Applicants get none, and are assumed to know the present occasion."""
    present = get_present_occasion(meeting)
    if recipient.audience is Audience.APPLICANTS:
        return present
    summoned_time = summons.data.get("tid", {})
    return replace(
        present,
        day=summoned_time.get("dag", present.day),
        hours=summoned_time.get("klockslag", present.hours),
        place=summoned_time.get("plats", present.place),
        link=summoned_time.get("lank", present.link),
        # After a summons, any other state means cancelled, or reinstated and not yet summoned again.
        is_cancelled=meeting.state is not MeetingState.SUMMONED,
    )


def map_unnotified_recipients(session: Session, meeting: Meeting) -> dict[Recipient, Occasion]:
    """Map each recipient who needs a notice to their outdated occasion. Empty once the meeting's time has passed."""
    is_unchanged = not meeting.calendar_sequence  # it counts the changes since the first summons
    if is_unchanged or meeting.hours.ends <= clock.now():
        return {}
    present = get_present_occasion(meeting)
    unnotified = {}
    for recipient, last_notified in map_recipients(session, meeting).items():
        if recipient.audience is Audience.NOTICE_BOARDS and meeting.state in UNSENT:
            continue  # a reinstated meeting is announced again with its new summons
        if last_notified.as_seen_by(recipient.audience) != present.as_seen_by(recipient.audience):
            unnotified[recipient] = last_notified
    return unnotified


def list_notified_of_cancellation(recipients: Mapping[Recipient, Occasion]) -> list[Recipient]:
    """List the people who know of the cancellation, and must be notified if the meeting is held after all."""
    return [
        recipient
        for recipient, last_notified in recipients.items()
        if last_notified.is_cancelled and recipient.audience is not Audience.NOTICE_BOARDS
    ]
