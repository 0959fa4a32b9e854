"""Every question about applications, with a deterministic order."""

from app.applications.queries.applications import (
    access,
    answers,
    application,
    application_of_case,
    collaborators,
    section_row,
    submission,
    submissions,
    was_removed,
    writers,
)
