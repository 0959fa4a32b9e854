"""Offer the overview of the initiatives (Insatsuppföljning) as an annex on agenda items whose heading suggests it."""

import re
from collections.abc import Sequence
from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.queries import settings as settings_queries
from app.documents.kinds.reports import LAGET
from app.funding.initiatives.queries.names import list_secret_names
from app.funding.ledger.queries import read_year
from app.funding.reports import documents
from app.funding.reports.queries import results
from app.funding.reports.queries.schedules import list_schedules_since, load_reporting_years
from app.kernel.core import clock
from app.kernel.core.errors import DomainError
from app.kernel.core.features import Feature
from app.meetings.agenda.domain.annexes.annex_offers import DocumentData, ReportOffer, list_report_offers
from app.meetings.agenda.queries import ItemRow

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_HEADING = re.compile(
    r"insatsuppfölj|\b(?:uppföljning|läget|lägesrapport\w*|rapport\w*)\b.*\b(?:insatser|projekten)", re.IGNORECASE
)


def offer_situation(session: Session, _meeting: Meeting, items: Sequence[ItemRow]) -> list[ReportOffer]:
    if Feature.APPLICATIONS in organisation.get_hidden_features(session):
        return []
    return list_report_offers(
        items,
        _HEADING,
        name="insatsuppfoljning",
        title=LAGET.title,
        kind=LAGET,
        document_type=documents.SITUATION_TYPE,
        build=partial(_build_data, session),
    )


def _build_data(session: Session, year: int | None) -> DocumentData:
    """Build the overview without small groups (rule SMALL) and secret names (rule O3), since annexes are passed on."""
    today = clock.today()
    year = year or load_reporting_years(session, today).latest  # if the item's heading names no single year
    schedules = list_schedules_since(session, year - 1)
    smallest_shown_group = settings_queries.get_charter(session).smallest_group
    situation = results.load_situation(session, schedules, year=year, today=today, least=smallest_shown_group)
    if not situation.initiative_years:
        raise DomainError("report.no_initiatives", year=year)
    return documents.build_situation_context(
        situation,
        read_year(session, year),
        organisation.get_association(session),
        body=organisation.get_board(session).name,
        today=today,
        secret_names=list_secret_names(session),
    )
