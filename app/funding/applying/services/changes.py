"""Beginning a change of what was granted."""

from sqlalchemy.orm import Session

from app.funding.agreements.queries import in_force
from app.funding.applications import queries, services
from app.funding.applications.domain.changes import Change, Topic
from app.funding.applications.models import Application
from app.funding.applying.services import drafts
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError


def begin_change(
    session: Session, *, actor: Actor, application_id: int, topic: Topic, on_paper: bool = False
) -> Application:
    """Create a draft change of an application's initiative, based on its current terms.

    Everybody on the owner's side becomes a collaborator.

    Raises:
        DomainError: ``agreement.no_initiative``, ``change.begun``; see ``in_force.obstacle``.
    """
    now = in_force.in_force(session, queries.application(session, application_id))
    if now is None:
        raise DomainError("agreement.no_initiative")
    if topic is Topic.CANCEL and now.begun:
        raise DomainError("change.begun")
    change = Change(topic, now.grant, now.begun, tuple(now.moved.items()))
    made = drafts.create_draft(
        session,
        actor=actor,
        kind=change.kind,
        extends_id=application_id,
        on_paper=on_paper,
        change=change,
    )
    there = {one.person_id: one for one in queries.collaborators(session, made.id)}
    for one in now.people:
        if one.person_id in there:  # beginning a change gives nobody the right to send it
            there[one.person_id].part = one.part
        else:
            services.add(session, actor, made, one.person, one.part)
    return made
