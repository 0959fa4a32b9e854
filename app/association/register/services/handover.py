"""Declares open cases as a duty to hand over when the person responsible for them leaves the association."""

from datetime import date
from typing import Any

from sqlalchemy import Select, select

from app.association.organisation.services.duties import Duty, SoleHolder
from app.association.register.domain import CaseState
from app.association.register.models import Case
from app.kernel.core.panels import PanelLink


def _select_open_cases(_after: date) -> Select[*tuple[Any, ...]]:
    columns = (Case.responsible_id.label("person_id"), Case.id.label("row_id"), Case.number, Case.heading)
    return select(*columns).where(
        Case.responsible_id.is_not(None), Case.state == CaseState.OPEN, Case.struck_at.is_(None)
    )


def list_duties() -> list[Duty]:
    return [
        Duty(
            "cases",
            "Ärenden i diariet",
            _select_open_cases,
            lambda row: PanelLink(f"{row.number} {row.heading}", f"/diarium/{row.row_id}"),
            Case.responsible_id,
            slot=SoleHolder(Case.responsible_id),
            subject=Case,
            is_still_open=lambda session, case_id: session.get_one(Case, case_id).state is CaseState.OPEN,
        )
    ]
