"""Declares open cases as a duty to hand over when the person responsible for them leaves the association."""

from datetime import date
from typing import Any

from sqlalchemy import Select, select

from app.association.organisation.services.duties import Duty, SoleHolder
from app.association.register.domain.records import CaseState
from app.association.register.models import Case
from app.kernel.core.panels import PanelLink


def _select_open_cases(_after: date) -> Select[*tuple[Any, ...]]:
    """Select the open cases that have a responsible person. A case has no date, so her last day does not matter."""
    columns = (Case.responsible_id.label("person_id"), Case.id.label("row_id"), Case.number, Case.heading)
    return select(*columns).where(
        Case.responsible_id.is_not(None), Case.state == CaseState.OPEN, Case.struck_at.is_(None)
    )


def list_duties() -> list[Duty]:
    return [
        Duty(
            key="cases",
            heading="Ärenden i diariet",
            select_open=_select_open_cases,
            describe=lambda row: PanelLink(f"{row.number} {row.heading}", f"/diarium/{row.row_id}"),
            column=Case.responsible_id,
            slot=SoleHolder(Case.responsible_id),  # the handover writes the successor's id in this column
            subject=Case,
            is_still_open=lambda session, case_id: session.get_one(Case, case_id).state is CaseState.OPEN,
        )
    ]
