"""What a case has beside its §§. Most have nothing, so the case's page asks once before it loads any of it."""

from typing import NamedTuple

from sqlalchemy import exists, select
from sqlalchemy.orm import Session

from app.decisions.delegated.models import DelegatedDecision
from app.decisions.matters.models import Appeal, RecusalRelease
from app.decisions.matters.queries.recusals import select_entries
from app.decisions.per_capsulam.models import PerCapsulamDecision
from app.kernel.database import db, memo
from app.kernel.database.prepared import Statement, prepared


class Contents(NamedTuple):
    has_delegated: bool
    has_per_capsulam: bool
    has_recusals: bool
    has_appeals: bool


def get_contents(session: Session, case_id: int) -> Contents:
    return memo.memoize(
        session, f"contents of case {case_id}", lambda: db.fetch_all(session, Contents, _select(case_id=case_id))[0]
    )


@prepared
def _select(*, case_id: int) -> Statement:
    has_release = exists().where(RecusalRelease.case_id == case_id)
    return select(
        exists().where(DelegatedDecision.case_id == case_id).label("has_delegated"),
        exists().where(PerCapsulamDecision.case_id == case_id).label("has_per_capsulam"),
        (select_entries([case_id]).exists() | has_release).label("has_recusals"),
        exists().where(Appeal.case_id == case_id).label("has_appeals"),
    )
