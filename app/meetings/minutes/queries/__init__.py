"""Queries on minutes that other packages may use."""

from app.meetings.minutes.queries.frozen import (
    attestation,
    current_version,
    immediate_versions,
    is_attested_immediately,
    version,
    version_behind,
    voided_versions,
)
from app.meetings.minutes.queries.treatments import (
    Treatment,
    has_locked_ruling,
    list_open_treatments,
    list_signed_treatments,
)
from app.meetings.minutes.queries.whole import (
    has_deliberation,
    minutes_whole,
    read_alone,
    with_saved_paragraph,
)
from app.meetings.minutes.queries.writing import numbers_in, paragraph, paragraphs_of, unsaved
