"""An applicant's application at the office."""

from tests.integration.funding.applications.handling_fixtures import (
    answer,
    applicant,
    applicant_actor,
    ask,
    attach,
    browser_for,
    change,
    fatima,
    make,
    office,
    office_actor,
)

__all__ = [
    "answer",
    "applicant",
    "applicant_actor",
    "ask",
    "attach",
    "browser_for",
    "change",
    "fatima",
    "make",
    "office",
    "office_actor",
]
