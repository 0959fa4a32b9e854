"""What makes a database the demonstration, whichever release loaded it and whatever it is called now."""

from datetime import UTC, datetime

PUBLISHED_PASSWORD = "klubbslag-i-norr"  # noqa: S105 -- it is in the README

LOGINS_CREATED_AT = datetime(2015, 4, 1, 8, 0, tzinfo=UTC)
"""The mark: every release dates the demonstration's logins to this moment, years before Klubba existed.

The first login cannot be removed and its date never changes, so the mark follows the data through renaming, upgrades
and backups. Never change it.
"""
