"""Offers the previous meeting's minutes as an annex to "Föregående protokoll"."""

from collections.abc import Sequence
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.kernel.database import secrecy
from app.meetings.agenda.domain.annexes.annex_offers import AnnexOffer
from app.meetings.agenda.domain.items.agenda import StandingPart
from app.meetings.agenda.queries import ItemRow
from app.meetings.legacy_minutes import queries as legacy_minutes
from app.meetings.signing import queries

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_NOT_MARKS = ("paragraph", "masking")  # closed doors, and what was masked at publication


def offer_previous_minutes(session: Session, meeting: Meeting, items: Sequence[ItemRow]) -> list[AnnexOffer]:
    """Offer the previous meeting's minutes, once attested, as an annex to the item on them.

    The minutes are not masked, so the annex inherits the secrecy marks of their items.
    """
    item = next((item for item in items if item.standing is StandingPart.PREVIOUS_MINUTES), None)
    if item is None:
        return []
    if imported := legacy_minutes.find_previous_file(session, meeting.body_id, meeting.held_on):
        day, file_ids = imported.held_on.isoformat(), [imported.file_version_id]
    elif attested := queries.find_previous_if_attested(session, meeting):
        earlier_meeting, version, attested_file_id = attested
        original = queries.find_original(session, version)
        day = earlier_meeting.day.text
        file_ids = [original.id if original else attested_file_id, version.file_version_id]
    else:
        return []
    grounds = secrecy.map_grounds(session, secrecy.FILES, file_ids)
    # The file needs a login whatever the ground. Only a mark of the office's is printed, and closes the summons.
    marks = (ground for of_file in grounds.values() for ground in of_file if ground.table not in _NOT_MARKS)
    provisions = ", ".join(sorted({ground.provision for ground in marks}))
    return [AnnexOffer(item.id, f"Protokoll {day}", file_ids[0], provisions)]
