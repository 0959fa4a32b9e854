"""Shared helpers for tests of the preparation."""

from datetime import timedelta
from types import SimpleNamespace
from typing import Any

from sqlalchemy.orm import Session

from app.funding.applications.domain.states import ApplicationState, Stance
from app.funding.applications.models import Application, Preparation
from app.funding.preparation import queries
from app.funding.preparation.services.opinions import member_opinions, rounds
from app.kernel.core.actor import Actor, Role
from tests.factories.applications import create_application, full_answers
from tests.factories.people import World, actor_for
from tests.support.snapshots import snapshot


def director_actor(world: World) -> Actor:
    return world.actor(world.director, Role.DIRECTOR)


def member(world: World, index: int) -> Actor:
    """Return the group's member of one of the five member organisations."""
    return actor_for(world.group_users[index], (Role.MEMBER, world.group.id))


@snapshot
def create_application_in_preparation(session: Session, world: World, days_old: int = 0, **values: Any) -> Application:
    """Create an application that came ``days_old`` days ago, and assign it to the preparation group."""
    application = create_application(session, state=ApplicationState.REGISTERED)
    application.submitted_at -= timedelta(days=days_old)
    rounds.assign_to_group(
        session, actor=director_actor(world), application_id=application.id, body_id=world.group.id, **values
    )
    session.flush()
    return application


def get_latest_round(session: Session, application: Application) -> Preparation:
    """Reload and return the application's latest preparation round."""
    session.flush()
    session.expire_all()  # a browser may have written
    preparation = queries.find_latest_round(session, application.id)
    assert preparation is not None
    return preparation


def snapshot_opinion(session: Session, application: Application, index: int) -> SimpleNamespace:
    """Return a detached copy of one member organisation's current opinion."""
    opinion = get_latest_round(session, application).opinions[index]
    return SimpleNamespace(**vars(opinion), text=opinion.text, organisation=opinion.organisation)


def send_opinion_for_member(
    session: Session,
    world: World,
    application: Application,
    index: int,
    *,
    stance: Stance = Stance.GRANT,
    ore: int | None = None,
    text: str = "Behovet är känt.",
) -> None:
    """Write and send the opinion of one member organisation."""
    opinion = snapshot_opinion(session, application, index)
    saved = member_opinions.save_opinion(
        session,
        actor=member(world, index),
        opinion_id=opinion.id,
        version=opinion.version_id,
        stance=stance,
        ore=ore,
        text=text,
    )
    session.flush()
    member_opinions.send_opinion(session, actor=member(world, index), opinion_id=opinion.id, version=saved.version_id)
    session.flush()


def page_url(application: Application) -> str:
    """Return the address of the application's page, where opinions are written and read."""
    return f"/ansokningar/{application.id}"


def create_competing_application(session: Session, name: str, kronor: dict[int, int], **values: Any) -> Application:
    """Create a registered application that asks for these amounts by year."""
    answers = full_answers(initiative={"name": name, "in_short": f"{name} ger stöd till unga"})
    answers["budget"] = {"applied": {str(year): amount * 100 for year, amount in kronor.items()}}
    return create_application(session, state=ApplicationState.REGISTERED, answers=answers, **values)
