"""Find the initiatives that are settled, and those that await settlement (slutreglering).

The office settles an initiative's money against one accepted version of its final report. A corrected report is a new
version, and needs a new settlement.
"""

from datetime import date

from sqlalchemy import exists, select
from sqlalchemy.orm import Session, aliased

from app.funding.initiatives.domain import FINISHED_STATES
from app.funding.initiatives.models import Initiative
from app.funding.payments import models
from app.funding.reports.models import ProgressReport, ReportVersion
from app.kernel.database.prepared_statements import Statement, execute, prepared


def is_settled_against(session: Session, version: ReportVersion) -> bool:
    return find_settlement_day(session, version) is not None


def find_settlement_day(session: Session, version: ReportVersion) -> date | None:
    return session.scalar(select(models.Settlement.made_on).filter_by(report_version_id=version.id))


def map_unsettled_initiatives(session: Session) -> dict[Initiative, int]:
    """Map each initiative that awaits settlement to its final report's version id."""
    return {initiative: version for initiative, version, settled in list_ending_initiatives(session) if not settled}


def list_ending_initiatives(session: Session) -> list[tuple[Initiative, int, bool]]:
    """List initiatives with an accepted final report that await settlement or closing.

    Each comes with that report's version id, and whether it is settled.
    """
    rows = execute(session, _select_ending())
    return [(initiative, version, bool(is_settled)) for initiative, version, is_settled in rows]


@prepared
def _select_ending() -> Statement:
    """Select grants with an accepted final report that are unsettled or unfinished."""
    later = aliased(ReportVersion)
    is_latest_version = ~exists().where(later.report_id == ProgressReport.id, later.id > ReportVersion.id)
    settled = exists().where(models.Settlement.report_version_id == ReportVersion.id)
    return (
        select(Initiative, ReportVersion.id, settled)
        .join(ProgressReport, ProgressReport.initiative_id == Initiative.id)
        .join(ReportVersion, ReportVersion.report_id == ProgressReport.id)
        .where(
            Initiative.application_id.is_not(None),  # the association's own projects have no grant to settle
            ProgressReport.final,
            ProgressReport.ends_on >= Initiative.ends_on,  # an extension makes an earlier final report obsolete
            ReportVersion.accepted_at.is_not(None),
            is_latest_version,
            ~settled | Initiative.state.not_in(sorted(FINISHED_STATES)),
        )
        .order_by(ReportVersion.id)
    )
