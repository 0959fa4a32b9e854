"""Offers each preparatory group's latest report as an annex to the item that is about it."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.funding.preparation import documents
from app.funding.preparation.queries import group_meetings as meeting_queries
from app.meetings.agenda.domain.annexes.annex_offers import AnnexOffer
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.queries import ItemRow

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


def offer_group_reports(session: Session, meeting: Meeting, items: Sequence[ItemRow]) -> list[AnnexOffer]:
    """Offer each group's latest report as an annex to a meeting's group report items.

    The report is not masked, so the annex inherits its applications' secrecy marks.
    """
    item_ids = [item.id for item in items if item.kind is ItemKind.GROUP_REPORT]
    offers = []
    for report in meeting_queries.list_latest_reports(session, until=meeting.held_on) if item_ids else ():
        title = documents.build_report_title(report)
        secrecy = ", ".join(meeting_queries.list_report_provisions(session, report))
        file_version_id = report.file_version_id or 0
        offers += [AnnexOffer(item_id, title, file_version_id, secrecy) for item_id in item_ids]
    return offers
