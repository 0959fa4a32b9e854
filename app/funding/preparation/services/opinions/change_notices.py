"""E-mail the members of a preparatory group when an application that they were asked about changes."""

from collections.abc import Collection
from dataclasses import dataclass, field

from sqlalchemy.orm import Session

from app.association.organisation.queries import departures as departure_queries
from app.association.organisation.queries import seats as seat_queries
from app.funding.applications.domain.states import OpinionState
from app.funding.applications.models import Application, Opinion, Preparation
from app.funding.applications.notifications import Recipient
from app.funding.preparation import domain, notifications, queries
from app.funding.preparation.services.group_meeting import meetings
from app.kernel.core import clock
from app.kernel.mail.templates import Email, render_email


@dataclass(frozen=True, slots=True)
class Answered:
    """The member organisations that have given an opinion in a round, and their present representatives."""

    round: Preparation | None = None
    members: list[str] = field(default_factory=list)
    people: list[Recipient] = field(default_factory=list)


def find_answered(session: Session, application: Application) -> Answered:
    round_ = queries.find_latest_round(session, application.id) if application.case_id else None
    if round_ is None:
        return Answered()
    sent = [opinion for opinion in round_.opinions if opinion.state is OpinionState.SENT]
    return Answered(round_, [opinion.organisation for opinion in sent], list_people(session, round_, sent))


def list_people(session: Session, round_: Preparation, opinions: Collection[Opinion]) -> list[Recipient]:
    """List the people who represent these opinions' member organisations in the group today."""
    member_ids = {opinion.member_organisation_id for opinion in opinions}
    seats = seat_queries.list_seats_on(session, body_id=round_.body_id, day=clock.today()) if member_ids else ()
    return [
        Recipient(seat.name, seat.email if departure_queries.may_email(session, seat.email) else "")
        for seat in seats
        if seat.member_organisation_id in member_ids
    ]


def _queue(session: Session, round_: Preparation, email: Email, people: list[Recipient]) -> int:
    by_address = {person.email.lower(): person for person in people if person.email}
    for person in by_address.values():
        notifications.queue_to_member(session, round_, email, person)
    return len(by_address)


def tell_answered(session: Session, application: Application, email: Email) -> int:
    """E-mail the members that have given an opinion in the latest round, and return the number of e-mails."""
    answered = find_answered(session, application)
    return _queue(session, answered.round, email, answered.people) if answered.round else 0


def tell_of_completion(session: Session, application: Application, *, is_new_file: bool = False) -> None:
    """Notify the members that have given an opinion of a completion, or that a wrong file has been replaced."""
    email = render_email("funding/preparation/email/completed.txt", application=application, is_new_file=is_new_file)
    tell_answered(session, application, email)


def release_group(session: Session, round_: Preparation, sentence: str) -> None:
    """Take an application off the group's coming meeting, and e-mail ``sentence`` to those asked for an opinion."""
    meetings.leave_meeting(round_)
    if round_.meeting_only or round_.awaits_summons or round_.position:  # no written opinion is awaited
        return
    email = render_email(
        "funding/preparation/email/opinion_not_needed.txt",
        application=round_.application,
        prefix=domain.TO_GROUP_NO_MORE,
        sentence=sentence,
    )
    _queue(session, round_, email, list_people(session, round_, round_.opinions))
