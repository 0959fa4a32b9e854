"""Queries for which initiatives may be named in public, and which names must be hidden wherever they occur.

An initiative is either an own project, or rests on one or more applications with signed agreements: the first, and any
extensions. If one of them is confidential, or its name is masked in the published minutes ("unnamed"), then all the
initiative's names are secret, including former ones.
"""

from collections.abc import Collection, Sequence
from datetime import date
from typing import Any

from sqlalchemy import ColumnElement, Select, extract, func, null, select, true, union, union_all
from sqlalchemy.orm import Session, aliased

from app.association.register.models import Case
from app.decisions.public_minutes.domain.findings import MarkedName
from app.documents.secrecy.queries import list_reports_naming
from app.documents.secret_text.domain import Passage, PassageKind
from app.funding.applications import models
from app.funding.initiatives.models import Initiative
from app.funding.initiatives.queries import list_with_extensions, select_own_ids, select_signed_applications
from app.funding.rulings.queries import open_data
from app.kernel.core import clock
from app.kernel.database import db, memo, secrecy
from app.kernel.database.prepared_statements import BoundStatement, Statement, prepared


def map_public_initiatives(session: Session) -> dict[int, Initiative]:
    """Map application ids to their initiatives, except secret or masked ones (rule O2)."""
    initiative_by_id = {row.id: row for row in list_with_extensions(session)}
    return {key: initiative_by_id[initiative_id] for key, initiative_id in map_public_ids(session).items()}


def map_public_ids(session: Session) -> dict[int, int]:
    """Return :func:`map_public_initiatives` with the initiatives' ids; memoized."""
    return memo.memoize(session, "open initiatives", lambda: _load_public_ids(session))


def _load_public_ids(session: Session) -> dict[int, int]:
    signed = select_signed_applications()
    rows = session.execute(
        select(
            signed.c.application_id, signed.c.initiative_id, secrecy.is_secret(models.Application.id).label("is_secret")
        )
        .join(models.Application, models.Application.id == signed.c.application_id)
        .where(models.Application.case_id.is_not(None))
    ).all()
    masked_ids = open_data.get_unnamed_application_ids(session)
    secret_ids = {row.initiative_id for row in rows if row.is_secret or row.application_id in masked_ids}
    return {row.application_id: row.initiative_id for row in rows if row.initiative_id not in secret_ids}


def list_public_in_year(session: Session, year: int) -> list[Initiative]:
    """List the initiatives of :func:`map_public_initiatives` that run during a year."""
    public_ids = set(map_public_ids(session).values())
    rows = list_with_extensions(
        session, extract("year", Initiative.starts_on) <= year, extract("year", Initiative.ends_on) >= year
    )
    return [row for row in rows if row.id in public_ids]


def list_secret_names(session: Session) -> frozenset[str]:
    """Return the names that nothing public may print (rule O3).

    They are the names of confidential applications and own projects, of grants whose names are masked in the minutes,
    and of the initiatives that those belong to.
    """

    def load() -> frozenset[str]:
        unnamed_ids = sorted(open_data.get_unnamed_application_ids(session))
        return _list_names(session, _select_secret_names(unnamed_ids=unnamed_ids))

    return memo.memoize(session, "secret names", load)


def list_name_passages(session: Session) -> list[Passage]:
    return [Passage(PassageKind.NAME, name) for name in sorted(list_secret_names(session))]


@prepared
def _select_secret_names(*, unnamed_ids: Sequence[int]) -> Statement:
    is_secret = secrecy.is_secret(models.Application.id) | models.Application.id.in_(unnamed_ids)
    return _select_names(is_secret, select_own_ids(secrecy.is_secret(Initiative.case_id)))


def list_files_naming(session: Session, case_ids: Collection[int]) -> set[int]:
    """Return the reports that name the cases' initiatives. Subscribes to the register's ``files_naming``."""
    return list_reports_naming(
        session, {name for case_id in case_ids for name in list_names_hidden_by(session, case_id)}
    )


def list_names_hidden_by(session: Session, case_id: int) -> frozenset[str]:
    """Return the names that a mark on one case makes secret."""
    return _list_names(
        session, _select_names(models.Application.case_id == case_id, select_own_ids(Initiative.case_id == case_id))
    )


def _list_names(session: Session, statement: Statement | BoundStatement) -> frozenset[str]:
    rows = db.fetch_rows(session, statement)
    return frozenset(name for row in rows for name in (row.name, *(row.former_names or ())) if name.strip())


def _select_names(is_secret: ColumnElement[bool], own_ids: Select[int]) -> Statement:
    """Select the names of secret applications, of their initiatives and related applications, and of own projects."""
    application = models.Application
    signed = select_signed_applications()
    secret = select(application.id, application.name).where(is_secret).cte()  # so that the links are followed once
    secret_ids = select(signed.c.initiative_id).where(signed.c.application_id.in_(select(secret.c.id)))
    related_application_ids = select(signed.c.application_id).where(signed.c.initiative_id.in_(secret_ids))
    return union_all(
        select(Initiative.name, Initiative.former_names).where(
            Initiative.id.in_(secret_ids) | Initiative.id.in_(own_ids)
        ),
        select(application.name, null()).where(application.id.in_(related_application_ids)),
        select(secret.c.name, null()),
    )


def list_names_with_case_ids(session: Session) -> list[tuple[int, str]]:
    """List the names of initiatives and applications. An extension or a change counts only until it is decided."""
    application = models.Application
    is_current = application.extends_id.is_(None) | application.decided_on.is_(None)
    names = union(
        select(Initiative.case_id, Initiative.name), select(application.case_id, application.name).where(is_current)
    )
    return sorted((row.case_id, row.name) for row in session.execute(names) if row.case_id)


def list_case_names(session: Session, case_number: str | None) -> list[MarkedName]:
    """List the names of the applications and initiatives in one case or, given None, in all confidential cases.

    The statement is a UNION of applications and own projects. ``place`` is the row's id, used only for sorting.
    """
    application = models.Application
    signed = select_signed_applications()
    first = aliased(application)  # the application that the initiative began with
    secret = secrecy.select_provisions(Case)  # the confidential cases, each with its legal provision
    provision = func.coalesce(secret.c.provision, "").label("provision")
    is_wanted = Case.number == case_number if case_number else secret.c.id.is_not(None)
    # An own project had its name before it got a case, so it is selected like an imported grant: ``created_at`` is
    # NULL, ``moved_in`` (imported) is true and ``extends_id`` is NULL.
    own_projects = (
        select(Initiative.name, Initiative.name, Case.number, provision, Case.opened_on)
        .add_columns(null(), true(), null(), Initiative.id, Initiative.former_names)
        .join(Initiative.case)
        .outerjoin(secret, secret.c.id == Case.id)
        .where(Initiative.application_id.is_(None), is_wanted)
    )
    rows = session.execute(
        select(application.name, Initiative.name.label("initiative_name"))
        .add_columns(Case.number, provision, Case.opened_on)
        .add_columns(first.created_at, first.moved_in, first.extends_id, application.id.label("place"))
        .add_columns(Initiative.former_names)
        .select_from(application)
        .join(Case, Case.id == application.case_id)
        .outerjoin(secret, secret.c.id == Case.id)
        .outerjoin(signed, signed.c.application_id == application.id)
        .outerjoin(Initiative, Initiative.id == signed.c.initiative_id)
        .join(first, first.id == func.coalesce(Initiative.application_id, application.id))
        .where(is_wanted)
        .union_all(own_projects)
        .order_by("place")
    )
    return [
        MarkedName(name, row.number, row.provision, _get_first_day(row))
        for row in rows
        for name in dict.fromkeys([row.name, row.initiative_name, *(row.former_names or ())])
        if name and name.strip()
    ]


def _get_first_day(row: Any) -> date:
    """Return the day when the name came into use. It is unknown (``date.min``) for an import or an extension."""
    return date.min if row.moved_in or row.extends_id else min(row.opened_on, clock.local_date(row.created_at))
