"""Queries on minutes that other packages may use."""

from app.meetings.minutes.queries.case_paragraphs import (
    Treatment,
    has_locked_ruling,
    list_locked_rulings,
    list_open_treatments,
    list_signed_treatments,
)
from app.meetings.minutes.queries.draft_rows import (
    get_paragraph,
    list_paragraphs,
    list_unsaved_texts,
    list_used_numbers,
)
from app.meetings.minutes.queries.frozen_versions import (
    find_current_version,
    find_version_id_of_record,
    get_attestation_dates,
    get_version,
    is_attested_immediately,
    list_immediate_versions,
    list_voided_versions,
)
from app.meetings.minutes.queries.minutes_facts import (
    has_deliberation,
    load_minutes,
    load_single_paragraph,
    with_saved_paragraph,
)
