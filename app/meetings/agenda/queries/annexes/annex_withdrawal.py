"""Hide an annex that was sent by mistake, and has been withdrawn, from everybody but the office."""

from collections.abc import Iterable

from sqlalchemy import ColumnElement, Select, exists, select
from sqlalchemy.orm import QueryableAttribute

from app.meetings.agenda.models import Meeting, WithdrawnAnnex
from app.meetings.agenda.queries.meeting.meetings import AnnexRow


def is_withdrawn(meeting_id: int | QueryableAttribute[int], file_id: QueryableAttribute[int]) -> ColumnElement[bool]:
    """Build the SQL condition that the office has withdrawn a file from a meeting."""
    return exists().where(WithdrawnAnnex.meeting_id == meeting_id, WithdrawnAnnex.file_version_id == file_id)


def select_withdrawn_file_ids(case_id: int) -> Select[int]:
    """Select the withdrawn files of a meeting's case. They stay attached to the summons's record in the register."""
    return select(WithdrawnAnnex.file_version_id).join(Meeting).where(Meeting.case_id == case_id)


def filter_readable(annexes: Iterable[AnnexRow], *, for_office: bool = False) -> tuple[AnnexRow, ...]:
    """Return the annexes that may be read. Any code that shows or serves annexes must call this."""
    return tuple(annex for annex in annexes if for_office or not annex.is_withdrawn)
