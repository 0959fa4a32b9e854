"""The signatures that minutes still await from somebody who leaves."""

from typing import Any

from sqlalchemy import Row

from app.association.organisation.services.duties import Duty
from app.kernel.core.hooks import PanelLink
from app.meetings.minutes.models import Signer
from app.meetings.minutes.queries.frozen import select_awaited_by_person


def _describe(row: Row[*tuple[Any, ...]]) -> PanelLink:
    path = f"/sammantraden/{row.day.slug}/justering"
    if row.number is None:
        return PanelLink(f"Protokollet {row.day.text}", path)
    return PanelLink(f"Paragraf {row.number}, {row.day.text}", f"{path}/paragraf/{row.number}")


def list_duties() -> list[Duty]:
    advice = "En justering lämnas inte över. Kan personen inte justera anger du på justeringens sida vem som gör det."
    return [Duty("signatures", "Protokoll att justera", select_awaited_by_person, _describe, Signer.person_id, advice)]
