"""Queries about initiatives (insatser), and about who may see them.

An initiative has no list of people of its own. Its *owner's side* is the collaborators on the applications of its
current owner, the organisation that runs it. An own project has no application, and so no such people.

An *extension* is any later signed application that prolongs or changes the initiative. A collaborator's ``part`` is
what they may do with an application; FORMER marks the previous owner's people. ``moved_in`` means imported.
"""

from collections.abc import Collection, Mapping, Sequence
from datetime import date, timedelta
from typing import Any

from sqlalchemy import ColumnElement, Select, Subquery, func, select, union
from sqlalchemy.orm import Session, joinedload, selectinload

from app.association.accounts.models import Person
from app.association.register.domain.permissions import READ_REGISTER
from app.association.register.models import Case
from app.funding.applications import models
from app.funding.applications import queries as applications
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.domain.grant_changes import Topic
from app.funding.applications.domain.states import ApplicationState
from app.funding.applications.queries import HAS_LEFT, TOPIC
from app.funding.initiatives.domain import FINISHED_STATES, HANDED_OVER, InitiativeAccess, OwnAnswers
from app.funding.initiatives.models import Initiative, InitiativeExtension
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Permission
from app.kernel.core.errors import NotFound
from app.kernel.core.hooks import Hook
from app.kernel.database import audit_log, db, memo, secrecy
from app.kernel.database.prepared_statements import Statement, execute, prepared
from app.kernel.text.swedish import format_day

projects_with_money: Hook[[Session, int], Sequence[int]] = Hook()
"""Subscribers return the ``activity_id`` of the own projects that are budgeted or booked in a year or later."""


def get_initiative(session: Session, initiative_id: int) -> Initiative:
    """Return one initiative with its application and extensions; raises NotFound."""
    initiative = session.get(
        Initiative,
        initiative_id,
        options=[
            joinedload(Initiative.application),
            joinedload(Initiative.case),
            selectinload(Initiative.extensions).joinedload(InitiativeExtension.application),
        ],
    )
    return db.or_404(initiative)


def list_initiatives(
    session: Session,
    actor: Actor,
    *where: ColumnElement[bool],
    everything: bool,
    most_finished: int | None = None,
    keep: Collection[int] = (),
) -> Sequence[Initiative]:
    """List initiatives, the latest last day first; only the actor's own unless ``everything``.

    ``most_finished`` leaves out the older ones of those that are ended or cancelled, except the ids in ``keep``.

    An own project is created as soon as a budget names it, perhaps only in a draft. Until the office has described it,
    it is therefore listed only if it has money budgeted or booked last year or later.
    """
    today = clock.today()
    statement = select(Initiative).where(*where).order_by(Initiative.ends_on.desc(), Initiative.name, Initiative.id)
    if not everything:
        statement = statement.where(build_owned_filter(actor.person_id))
    if most_finished is not None:
        is_finished = Initiative.state.in_(FINISHED_STATES)
        latest = statement.with_only_columns(Initiative.id).where(is_finished).limit(most_finished).correlate(None)
        statement = statement.where(~is_finished | Initiative.id.in_(latest) | Initiative.id.in_(keep))
    rows = session.scalars(statement.options(joinedload(Initiative.extensions))).unique().all()
    if all(row.is_described for row in rows):
        return rows
    with_money = {key for keys in projects_with_money(session, today.year - 1) for key in keys}
    return [row for row in rows if row.is_described or row.activity_id in with_money]


def list_all_initiatives(session: Session) -> Sequence[Initiative]:
    """List all initiatives, each with its case and the application that it began with."""
    query = select(Initiative).options(joinedload(Initiative.application), joinedload(Initiative.case))
    return session.scalars(query.order_by(Initiative.id)).all()


def list_with_extensions(session: Session, *where: ColumnElement[bool]) -> Sequence[Initiative]:
    return session.scalars(select_with_extensions(*where)).unique().all()


def list_standing(session: Session, year: int) -> Sequence[Initiative]:
    """List a year's unfinished standing initiatives: those that each year's budget funds, without an application."""
    return list_with_extensions(session, Initiative.budgeted_from <= year, Initiative.state.not_in(FINISHED_STATES))


def select_with_extensions(*where: ColumnElement[bool]) -> Select[Initiative]:
    statement = select(Initiative).where(*where).options(joinedload(Initiative.extensions))
    return statement.order_by(Initiative.id)


def build_owned_filter(person_id: int, *, writing: bool = False) -> ColumnElement[bool]:
    """Build the SQL condition for initiatives where a person is on the owner's side.

    With ``writing``, commenters do not count.
    """
    excluded_parts = {WriterPart.FORMER, WriterPart.COMMENT} if writing else {WriterPart.FORMER}
    own_application_ids = select(models.Collaborator.application_id).where(
        models.Collaborator.person_id == person_id, models.Collaborator.part.not_in(sorted(excluded_parts)), ~HAS_LEFT
    )
    sides = _select_owner_side_applications()
    return Initiative.id.in_(select(sides.c.initiative_id).where(sides.c.application_id.in_(own_application_ids)))


def select_signed_applications() -> Subquery:
    """Build a subquery of (application id, initiative id) for every signed application."""
    return (
        select(Initiative.application_id, Initiative.id.label("initiative_id"))
        .where(Initiative.application_id.is_not(None))
        .union_all(select(InitiativeExtension.application_id, InitiativeExtension.initiative_id))
        .subquery()
    )


def _select_owner_side_applications() -> Subquery:
    """Build a subquery with :func:`get_current_owner_application` of each grant."""
    taken_over = (
        select(func.max(models.Application.id))
        .join(InitiativeExtension, models.Application.id == InitiativeExtension.application_id)
        .where(InitiativeExtension.initiative_id == Initiative.id)
        .where(TOPIC.in_([Topic.OWNER.value]), ~models.Application.awaits_takeover)
        .scalar_subquery()
    )
    application_id = func.coalesce(taken_over, Initiative.application_id).label("application_id")
    return select(application_id, Initiative.id.label("initiative_id")).subquery()


def map_by_owner_application(session: Session, initiative_ids: Collection[int]) -> dict[int, int]:
    """Map the id of each grant's :func:`get_current_owner_application` to the grant's."""
    sides = _select_owner_side_applications()
    return dict(session.execute(select(sides).where(sides.c.initiative_id.in_(initiative_ids))).all())


def list_owner_side(session: Session, initiative: Initiative) -> list[models.Collaborator]:
    """List the people on the owner's side."""
    return memo.memoize(
        session, f"owner side {initiative.id}", lambda: list_owner_sides(session, [initiative])[initiative.id]
    )


def list_owner_sides(session: Session, initiatives: Sequence[Initiative]) -> dict[int, list[models.Collaborator]]:
    """Return :func:`list_owner_side` for several initiatives, by id."""
    sides: dict[int, list[models.Collaborator]] = {row.id: [] for row in initiatives}
    for collaborator, initiative_id in execute(session, _select_owner_sides(ids=list(sides))):
        sides[initiative_id].append(collaborator)
    return sides


@prepared
def _select_owner_sides(*, ids: list[int]) -> Statement:
    sides = _select_owner_side_applications()
    return (
        select(models.Collaborator, sides.c.initiative_id)
        .join(sides, sides.c.application_id == models.Collaborator.application_id)
        .where(sides.c.initiative_id.in_(ids), models.Collaborator.part != WriterPart.FORMER, ~HAS_LEFT)
        .options(joinedload(models.Collaborator.person))
        .order_by(models.Collaborator.id)
    )


def list_former_owners(session: Session, initiative: Initiative) -> list[tuple[str, Person]]:
    """List (former owner's name, person) for those who have handed the initiative over."""
    changes = {extension.application_id: extension.application.form.change for extension in initiative.extensions}
    query = select(models.Collaborator).where(
        models.Collaborator.application_id.in_(changes), models.Collaborator.part == WriterPart.FORMER
    )
    return [
        (change.before.owner, collaborator.person)
        for collaborator in session.scalars(query.order_by(models.Collaborator.id))
        if (change := changes[collaborator.application_id])
    ]


def select_own_ids(condition: ColumnElement[bool]) -> Select[int]:
    return select(Initiative.id).where(Initiative.application_id.is_(None), condition).correlate(None)


def list_closed_ids(session: Session, actor: Actor) -> frozenset[int]:
    """Return the ids of confidential initiatives whose text the actor may not read (rule O3).

    The text is closed to all but the register's readers and those on the owner's side who may write.
    """
    if actor.may(READ_REGISTER):
        return frozenset()
    query = select(Initiative.id).where(
        secrecy.is_secret(Initiative.id), ~build_owned_filter(actor.person_id, writing=True)
    )
    key = f"closed initiatives {actor.person_id}"
    return memo.memoize(session, key, lambda: frozenset(session.scalars(query)))


def list_events(session: Session, actor: Actor, initiative: Initiative) -> Sequence[audit_log.AuditEntry]:
    """List the initiative's audit log; empty if its text is closed to the actor (rule O3).

    The log quotes reasons, so it is closed with them.
    """
    is_closed = initiative.id in list_closed_ids(session, actor)
    return () if is_closed else audit_log.list_entries(session, initiative)


def get_current_owner_application(initiative: Initiative) -> models.Application:
    """Return the application in which the current owner named its people and account."""
    handovers = [change for change in _list_owner_changes(initiative) if not change.awaits_takeover]
    return handovers[-1] if handovers else initiative.first_application


def _list_owner_changes(initiative: Initiative) -> list[models.Application]:
    return [row.application for row in initiative.extensions if row.application.topic is Topic.OWNER]


def describe_owners(initiative: Initiative, first_day: date, last_day: date) -> str:
    """Name a period's owner, or each one with its days. A change that states no day applies from its signing."""
    signed_on = {row.application_id: row.agreement_signed_on for row in initiative.extensions}
    owners, last_owner = [], initiative.owner
    for change in _list_owner_changes(initiative):
        day = change.owner_from or signed_on[change.id]
        if day > last_day:
            last_owner = change.applicant
            break
        if day > max(first_day, initiative.starts_on):
            owners.append(f"{change.applicant} till och med den {format_day(day - timedelta(days=1))}")
        last_owner = change.organisation
    return ", därefter ".join([*owners, last_owner])


def find_initiative_for_application(session: Session, application_id: int) -> Initiative | None:
    """Return the initiative that an application began or has been added to, or None."""
    extended_ids = select(InitiativeExtension.initiative_id).where(InitiativeExtension.application_id == application_id)
    return session.scalar(
        select(Initiative).where((Initiative.application_id == application_id) | Initiative.id.in_(extended_ids))
    )


def find_own_project(session: Session, activity_id: int) -> Initiative | None:
    """Return the initiative that budgets and books mean by an activity, if it is an own project."""
    return session.scalar(select(Initiative).filter_by(activity_id=activity_id))


def find_imported_application_id(session: Session, case_id: int) -> int | None:
    """Return the application id of the initiative imported with a case, or None."""
    initiative = find_initiative_for_case(session, case_id)
    return initiative.application_id if initiative and initiative.moved_in else None


def find_initiative_for_case(session: Session, case_id: int) -> Initiative | None:
    """Return the initiative that began in a case, an imported one first; memoized."""
    query = select(Initiative).filter_by(case_id=case_id).order_by(Initiative.moved_in.desc(), Initiative.id)
    return memo.memoize(session, f"initiative of case {case_id}", lambda: session.scalar(query))


def find_application_id_for_case(session: Session, case_id: int) -> int | None:
    """Return the id of a case's application, including an imported grant's placeholder."""
    application = applications.find_application_for_case(session, case_id)
    return application.id if application else find_imported_application_id(session, case_id)


def list_related_cases(session: Session, case_number: str) -> list[str]:
    """List the numbers of the cases of the same initiative: its application, extensions and changes."""
    application, own, every = models.Application, select_signed_applications(), select_signed_applications()
    own_id = select(application.id).join(Case).where(Case.number == case_number).correlate(None)
    initiative_ids = select(own.c.initiative_id).where(own.c.application_id.in_(own_id))
    ids = union(own_id, select(every.c.application_id).where(every.c.initiative_id.in_(initiative_ids)))
    related = select(Case.number).join(application).where(application.id.in_(ids) | application.extends_id.in_(ids))
    return list(session.scalars(related))


def list_grant_cases(session: Session) -> list[set[int]]:
    """Group the case ids of each grant with those of all applications that change or continue it, granted or not."""
    application = models.Application
    is_linked = application.extends_id.is_not(None) | application.id.in_(select(application.extends_id).correlate(None))
    # An imported grant has its case on the initiative only.
    statement = select(application.id, application.extends_id, application.case_id, Initiative.case_id)
    statement = statement.outerjoin(Initiative, Initiative.application_id == application.id).where(is_linked)
    first_ids: dict[int | None, int] = {}  # of each chain; an application is stored after the one that it extends
    groups: dict[int, set[int]] = {}
    for application_id, extends_id, *case_ids in session.execute(statement.order_by(application.id)):
        first_ids[application_id] = first_ids.get(extends_id, application_id)
        groups.setdefault(first_ids[application_id], set()).update(filter(None, case_ids))
    return list(groups.values())


def load_access(session: Session, initiative: Initiative) -> InitiativeAccess:
    """Load the facts about an initiative that the access policies check."""
    return InitiativeAccess(frozenset(collaborator.person_id for collaborator in list_owner_side(session, initiative)))


def get_permitted_initiative(session: Session, actor: Actor, initiative_id: int, permission: Permission) -> Initiative:
    """Return an initiative if the actor has the permission; otherwise raise NotFound."""
    initiative = get_initiative(session, initiative_id)
    if not actor.may(permission, load_access(session, initiative)):
        is_former_owner = any(person.id == actor.person_id for _, person in list_former_owners(session, initiative))
        raise NotFound(HANDED_OVER.format(name=initiative.name, owner=initiative.owner) if is_former_owner else "")
    return initiative


def get_permitted_grant(session: Session, actor: Actor, initiative_id: int, permission: Permission) -> Initiative:
    """Return an initiative for the pages about a grant's money, which an own project does not have."""
    initiative = get_permitted_initiative(session, actor, initiative_id, permission)
    if initiative.is_own:
        raise NotFound
    return initiative


def map_first_answers(session: Session, initiatives: Sequence[Initiative]) -> dict[int, Mapping[str, Any]]:
    """Map initiative ids to the sections of their first application, or what the office entered in its place."""
    answers = applications.map_answers_by_application(
        session, [row.grant.application_id for row in initiatives if not row.is_own]
    )
    return {
        row.id: OwnAnswers(**row.own_answers).sections if row.is_own else answers[row.grant.application_id]
        for row in initiatives
    }


def list_owner_people(session: Session, initiative: Initiative) -> Sequence[Person]:
    """List the people now on the owner's side, who get e-mail about the initiative."""
    return [collaborator.person for collaborator in list_owner_side(session, initiative)]


def select_live_collaborations(_after: date) -> Select[*tuple[Any, ...]]:
    """Select who works with an application that is under way, or with an initiative that is not finished."""
    application, collaborator = models.Application, models.Collaborator
    sides = _select_owner_side_applications()
    running = select(sides.c.application_id).join(Initiative, Initiative.id == sides.c.initiative_id)
    running = running.where(Initiative.state.not_in(sorted(FINISHED_STATES)))
    over = (ApplicationState.CLOSED, ApplicationState.WITHDRAWN, ApplicationState.DISMISSED)
    is_granted = application.id.in_(select(select_signed_applications().c.application_id))
    return (
        select(collaborator.person_id, application.id.label("row_id"), application.name)
        .join(application, application.id == collaborator.application_id)
        .where(collaborator.part != WriterPart.FORMER)
        .where((application.state.not_in(over) & ~is_granted) | application.id.in_(running))
    )


def list_followed(session: Session, actor: Actor) -> Sequence[Initiative]:
    """List the initiatives that the actor's groups follow, without the secret ones."""
    is_followed = Initiative.following_body_id.in_([body_id for _, body_id in actor.seats if body_id])
    statement = select(Initiative).where(is_followed, ~secrecy.is_secret(Initiative.id))
    return session.scalars(statement.order_by(Initiative.ends_on.desc(), Initiative.id)).all()
