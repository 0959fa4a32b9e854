"""Collects the URL samplers that are defined in one module per feature."""

from collections.abc import Callable, Iterable
from typing import Any

from sqlalchemy.orm import Session

from tests.browser import (
    samples_agenda,
    samples_board,
    samples_books,
    samples_budget,
    samples_decisions,
    samples_disclosure,
    samples_economy,
    samples_goals,
    samples_immediate,
    samples_indicators,
    samples_outside,
    samples_records,
    samples_reports,
    samples_review,
    samples_sealing,
    samples_signing,
    samples_surveys,
    samples_year,
    samples_year_documents,
)

BY_ENDPOINT: dict[str, Callable[[Session], Iterable[dict[str, Any]]]] = {
    **samples_agenda.BY_ENDPOINT,
    **samples_immediate.BY_ENDPOINT,
    **samples_board.BY_ENDPOINT,
    **samples_books.BY_ENDPOINT,
    **samples_budget.BY_ENDPOINT,
    **samples_decisions.BY_ENDPOINT,
    **samples_disclosure.BY_ENDPOINT,
    **samples_economy.BY_ENDPOINT,
    **samples_indicators.BY_ENDPOINT,
    **samples_goals.BY_ENDPOINT,
    **samples_outside.BY_ENDPOINT,
    **samples_records.BY_ENDPOINT,
    **samples_reports.BY_ENDPOINT,
    **samples_review.BY_ENDPOINT,
    **samples_sealing.BY_ENDPOINT,
    **samples_signing.BY_ENDPOINT,
    **samples_surveys.BY_ENDPOINT,
    **samples_year.BY_ENDPOINT,
    **samples_year_documents.BY_ENDPOINT,
    # The demonstration has not moved in; test_earlier_minutes looks at the page.
    "earlier.read": lambda _session: [],
    "earlier.file": lambda _session: [],
    "earlier.correct": lambda _session: [],
}
WITH_A_QUESTION = samples_board.WITH_A_QUESTION
