"""Declare the duties in the minutes that the office is shown when a person leaves.

These are the signatures still awaited from the person, and the meetings at which the person is recorded as serving
after the last day. Neither can be handed over, so each only has advice.

A ``Duty`` has a query for its open rows, and a function that turns a row into a link. A row's ``day`` is the meeting's
date, with ``slug`` for URLs and ``text`` for reading.
"""

from typing import Any

from sqlalchemy import Row

from app.association.organisation.services.duties import Duty
from app.kernel.core.panels import PanelLink
from app.meetings.minutes.models import Signer
from app.meetings.minutes.queries.frozen_versions import select_awaited_by_person
from app.meetings.minutes.queries.service_history import select_served_after


def _describe_signature(row: Row[*tuple[Any, ...]]) -> PanelLink:
    path = f"/sammantraden/{row.day.slug}/justering"
    if row.number is None:  # the whole minutes, rather than one § that is attested immediately
        return PanelLink(f"Protokollet {row.day.text}", path)
    return PanelLink(f"Paragraf {row.number}, {row.day.text}", f"{path}/paragraf/{row.number}")


def _describe_meeting(row: Row[*tuple[Any, ...]]) -> PanelLink:
    return PanelLink(f"Sammanträdet {row.day.text}", f"/sammantraden/{row.day.slug}/protokoll")


def list_duties() -> list[Duty]:
    advice = "En justering lämnas inte över. Kan personen inte justera anger du på justeringens sida vem som gör det."
    return [
        Duty(
            "signatures",
            "Protokoll att justera",
            select_open=select_awaited_by_person,
            describe=_describe_signature,
            column=Signer.person_id,
            advice=advice,
        ),
        Duty(
            "served",
            "Står som tjänstgörande efter sista dagen",
            select_open=select_served_after,
            describe=_describe_meeting,
            advice="Den som saknar uppdrag räknas inte för beslutsförheten. Kontrollera sista dagen, och uppdatera "
            "närvarolistan om protokollet inte är justerat. Är det justerat och för få återstår får du en uppgift.",
            is_task=False,
        ),
    ]
