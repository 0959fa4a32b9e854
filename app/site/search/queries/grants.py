"""Merge the search hits for one grant, whose application, initiative and case are indexed separately, into one hit."""

from collections.abc import Collection
from typing import Any

from sqlalchemy import CompoundSelect, null, or_, select, union_all
from sqlalchemy.orm import Session

from app.funding.applications.models import Application
from app.funding.applications.queries import build_visibility_filter
from app.funding.initiatives.models import Initiative
from app.kernel.core.actor import Actor
from app.kernel.database import db
from app.kernel.database.prepared_statements import Statement, prepared
from app.site.search.domain import HitKey, Kind
from app.site.search.queries.readable import build_initiative_condition
from app.site.search.queries.terms import build_parameter, select_keys

PARTS = (Kind.APPLICATION, Kind.CASE)  # the kinds of hit that may be merged into another


def map_homes(session: Session, actor: Actor, parts: Collection[HitKey]) -> dict[HitKey, HitKey]:
    """Map each hit that is part of a grant to its home, the hit to show instead.

    That is the initiative if the actor may open it, and otherwise the application.
    """
    statement = _select_grants(
        actor,
        application_ids=build_parameter(part_id for kind, part_id in parts if kind is Kind.APPLICATION),
        case_ids=build_parameter(part_id for kind, part_id in parts if kind is Kind.CASE),
    )
    homes: dict[HitKey, HitKey] = {}
    for initiative_id, application_id, case_id in db.fetch_rows(session, statement):
        if initiative_id:
            homes[Kind.CASE, case_id] = (Kind.INITIATIVE, initiative_id)
            homes[Kind.APPLICATION, application_id] = (Kind.INITIATIVE, initiative_id)
        else:
            homes.setdefault((Kind.CASE, case_id), (Kind.APPLICATION, application_id))
    return {part: home for part, home in homes.items() if part in parts}


@prepared
def _select_grants(actor: Actor, *, application_ids: Any, case_ids: Any) -> Statement:
    """Select (initiative, application, case) ids: a row for each readable initiative, and for each application."""
    applications = select_keys(application_ids, as_numbers=True)
    cases = select_keys(case_ids, as_numbers=True)
    grants: CompoundSelect[*tuple[Any, ...]] = union_all(
        select(Initiative.id, Initiative.application_id, Initiative.case_id).where(
            or_(Initiative.application_id.in_(applications), Initiative.case_id.in_(cases)),
            build_initiative_condition(actor),
        ),
        select(null(), Application.id, Application.case_id).where(
            Application.case_id.in_(cases), build_visibility_filter(actor)
        ),
    )
    return select(grants.subquery())
