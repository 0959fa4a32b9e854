"""The people that all tests about applications share."""

from tests.integration.funding.applications.fixtures import applicant, fatima, office, world

__all__ = ["applicant", "fatima", "office", "world"]
