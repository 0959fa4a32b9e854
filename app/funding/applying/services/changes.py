"""Beginning a change of what was granted."""

from sqlalchemy.orm import Session

from app.funding.agreements.queries import in_force
from app.funding.applications import queries
from app.funding.applications.domain.grant_changes import Change, Topic
from app.funding.applications.models import Application
from app.funding.applying.services import drafts
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError


def begin_change(
    session: Session, *, actor: Actor, application_id: int, topic: Topic, on_paper: bool = False, as_file: bool = False
) -> Application:
    """Create a draft change of an application's initiative, based on its current terms.

    Raises:
        DomainError: ``agreement.no_initiative``, ``change.begun``; see
            ``in_force.check_change_allowed``.
    """
    current = in_force.find_in_force_in_chain(session, queries.get_application(session, application_id))
    if current is None:
        raise DomainError("agreement.no_initiative")
    if topic is Topic.CANCEL and current.begun:
        raise DomainError("change.begun")
    change = Change(
        topic,
        current.grant,
        current.begun,
        moved=tuple(current.moved.items()),
        carried=tuple(current.carried.items()),
        carries_from=current.carries_from,
    )
    return drafts.create_draft(
        session,
        actor=actor,
        kind=change.kind,
        extends_id=application_id,
        on_paper=on_paper,
        as_file=as_file,
        change=change,
    )
