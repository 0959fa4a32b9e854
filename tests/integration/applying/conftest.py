"""The people that all tests about applications share."""

from tests.integration.applications.fixtures import applicant, fatima, office, world

__all__ = ["applicant", "fatima", "office", "world"]
