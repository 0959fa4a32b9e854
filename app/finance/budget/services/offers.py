"""Offer the budget follow-up (Budgetuppföljning) as a ready-made annex, suggested for agenda items about finances."""

import re
from collections.abc import Sequence
from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation.queries import get_hidden_features
from app.documents.kinds import RAPPORT
from app.finance.books.queries import find_last_booked_day
from app.finance.budget import documents
from app.funding.figures.services import build_word_data
from app.kernel.core import clock
from app.kernel.core.features import Feature
from app.meetings.agenda.domain.annexes.annex_offers import DocumentData, ReportOffer, list_report_offers
from app.meetings.agenda.queries import ItemRow

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_HEADING = re.compile(r"\bekonomi(?:n|rapport\w*|uppföljning\w*|ska?)?\b|budgetuppfölj|prognos|utfall", re.IGNORECASE)
_LAST_MONTH_OF_CLOSING = 3  # last year's accounts are closed from January to March


def offer_follow_up(session: Session, _meeting: Meeting, items: Sequence[ItemRow]) -> list[ReportOffer]:
    if Feature.MONEY in get_hidden_features(session):
        return []
    return list_report_offers(
        items,
        _HEADING,
        name="budgetuppfoljning",
        title=documents.FOLLOW_UP,
        kind=RAPPORT,
        document_type=documents.FOLLOW_UP,
        build=partial(_build_data, session),
    )


def _choose_year(session: Session) -> int:
    """Return this year, or last year while that is being closed and this one has no books."""
    today = clock.today()
    is_early = today.month <= _LAST_MONTH_OF_CLOSING and not find_last_booked_day(session, today.year)
    return today.year - 1 if is_early and find_last_booked_day(session, today.year - 1) else today.year


def _build_data(session: Session, year: int | None) -> DocumentData:
    return build_word_data(session, documents.build_follow_up_document(session, year or _choose_year(session)))
