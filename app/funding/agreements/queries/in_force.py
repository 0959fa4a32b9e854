"""What holds of the initiative that an application would change, and what stands in its way."""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from sqlalchemy import and_, or_, select
from sqlalchemy.orm import Session

from app.funding.agreements import domain
from app.funding.applications import domain as application_domain
from app.funding.applications import queries
from app.funding.applications.domain import ApplicationState, WriterPart, changes
from app.funding.applications.domain.changes import STILL_CHANGED, Change, Grant, Line, Topic
from app.funding.applications.models import Application, Collaborator
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook


@dataclass(frozen=True, slots=True)
class InForce:
    """An initiative after all its signed agreements; ``applications`` are theirs, in order."""

    grant: Grant
    terms: domain.Terms
    paid: Mapping[Line, int]
    moved: Mapping[Line, int]
    used: Mapping[Line, int]
    released: Mapping[Line, int]
    applications: Sequence[Application]
    people: Sequence[Collaborator]
    begun: bool
    over: bool

    def moved_since(self, change: Change) -> dict[Line, int]:
        """Return what the office has moved since a change was begun."""
        found = Counter(self.moved)
        found.subtract(dict(change.moved))
        return {line: ore for line, ore in found.items() if ore}

    def least(self, change: Change, after: Grant) -> dict[Line, int]:
        """Return what each line must keep; moves made since the change was begun come on top."""
        late = self.moved_since(change)
        advances = Counter(self.paid) - Counter(self.released)
        found = Counter(changes.following(advances, change.before.plus(late), after.plus(late)))
        # What the frame has back is not moved; an end takes its place in a year without payments.
        ends = change.topic in {Topic.END, Topic.CANCEL}
        found.update(
            {line: ore for line, ore in self.released.items() if line in self.paid or not ends}
        )
        found.subtract(late)
        return found

    def is_written_by(self, actor: Actor) -> bool:
        """Say whether somebody writes for the owner."""
        writing = (one for one in self.people if one.part is not WriterPart.COMMENT)
        return any(one.person_id == actor.person_id for one in writing)


initiative_in_force: Hook[[Session, int], InForce | None] = Hook("applications.in_force")
"""Answers with the initiative that an application (its id) began or has been added to."""


def in_force(session: Session, application: Application) -> InForce | None:
    """Return the initiative that an application belongs to or goes on from, or None."""
    asked = (initiative_in_force(session, one.id) for one in queries.chain(session, application))
    return next((found for answers in asked for found in answers if found), None)


def replaced_by(session: Session, application: Application) -> Application | None:
    """Return the last change whose agreement has taken the place of this application's."""
    now = in_force(session, application)
    later = [one for one in (now.applications if now else ()) if one.id > application.id]
    return next((one for one in reversed(later) if one.topic), None)


def under_way(session: Session, application_ids: Sequence[int]) -> Sequence[Application]:
    """Return the changes of these that have been sent and are neither signed nor at an end."""
    unsigned = and_(
        Application.state == ApplicationState.DECIDED,
        Application.outcome.in_(application_domain.GRANTED),
    )
    return session.scalars(
        select(Application)
        .where(
            Application.extends_id.in_(application_ids),
            or_(Application.state.in_(application_domain.UNDECIDED), unsigned),
        )
        .order_by(Application.id)
    ).all()


def drafts(session: Session, application_ids: Sequence[int]) -> Sequence[Application]:
    """Return the changes of these that are being written."""
    return session.scalars(
        select(Application)
        .where(
            Application.extends_id.in_(application_ids),
            Application.state == ApplicationState.DRAFT,
        )
        .order_by(Application.id)
    ).all()


def obstacle(session: Session, earlier: Application, now: InForce | None) -> DomainError | None:
    """Return why no change of what was granted can be begun or sent today, or None.

    One is handled at a time, so that what it is compared with still holds when it is signed.
    """
    if now.over if now else earlier.declined_on:
        return DomainError("change.over")
    ends_on = now.grant.ends_on if now else earlier.ends_on
    if ends_on and ends_on < clock.today() - STILL_CHANGED:
        return DomainError("change.too_late", day=ends_on.isoformat())
    for other in under_way(session, [one.id for one in (now.applications if now else [earlier])]):
        return DomainError("change.under_way", number=other.case and other.case.number)
    return None
