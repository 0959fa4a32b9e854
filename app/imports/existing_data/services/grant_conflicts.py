"""Refuse to import a grant whose application or board decision is already handled in Klubba.

An imported grant takes effect at once, so it would bypass that decision.
"""

from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.register import queries as register
from app.funding.applications import queries as applications
from app.imports.existing_data import queries
from app.imports.existing_data.domain.initiatives import find_period
from app.imports.existing_data.domain.rows import ImportRow
from app.imports.existing_data.domain.source import comparison_key
from app.kernel.core import clock
from app.kernel.text.swedish import format_day
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.meeting.states import OPENED

if TYPE_CHECKING:
    from app.funding.applications.models import Application

_DECIDED_HERE = "Ansökan avgörs i sitt ärende och kan inte importeras. Utelämna raden"


def map_conflicts(session: Session, row: ImportRow) -> dict[str, str]:
    """Return a Swedish error, by field, for each application or set of minutes that the row conflicts with."""
    conflicts = {}
    case = register.find_case(session, row["case"]) if row["case"] else None
    if case and applications.find_application_for_case(session, case.id):
        conflicts["case"] = (
            f"Ärende {case.number} är en ansökan som finns i Klubba. {_DECIDED_HERE}, eller rätta diarienumret."
        )
    elif namesake := _find_namesake(session, row):
        conflicts["name"] = (
            f"En ansökan med samma namn och period finns i Klubba, i ärende {namesake.case_number}. {_DECIDED_HERE}, "
            "eller ange period och beslutsdatum om den gäller ett tidigare beslut."
        )
    is_board_decision = row["paragraph"] or not row["delegated"]  # it cites a §, or is not marked as delegated
    if row["decided_on"] and is_board_decision and _has_minutes_in_klubba(session, row["decided_on"]):
        conflicts["decided_on"] = (
            f"Styrelsens protokoll från den {format_day(row['decided_on'])} förs i Klubba, och då gäller det som står "
            "i paragrafen. Utelämna raden och handlägg insatsen som en ansökan, eller rätta beslutsdatumet."
        )
    return conflicts


def _find_namesake(session: Session, row: ImportRow) -> Application | None:
    """Find an application of the same name and an overlapping period, early enough to be the one that was decided."""
    first, last = find_period(row)
    for application in queries.list_standing_applications(session):  # submitted here, not withdrawn or dismissed
        if comparison_key(application.name) != comparison_key(row["name"] or ""):
            continue
        overlaps = first <= (application.ends_on or date.max) and (application.starts_on or date.min) <= last
        submitted_on = clock.local_date(application.submitted_at) if application.submitted_at else date.min
        if overlaps and submitted_on <= (row["decided_on"] or date.max):
            return application
    return None


def _has_minutes_in_klubba(session: Session, day: date) -> bool:
    """Return whether the board's minutes of a day are written in Klubba. Imported minutes do not count."""
    meetings = agenda_queries.list_meetings_on_day(session, body_id=organisation.get_board(session).id, day=day)
    return any(meeting.state in OPENED and not meeting.is_imported for meeting in meetings)
