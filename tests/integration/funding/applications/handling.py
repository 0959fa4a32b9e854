"""Shared constants and helpers for tests of how the office handles an application."""

from datetime import date

DUE = date(2017, 3, 1)
POINTS = [("target_group", "Antalet män saknas."), ("budget", "Ange kostnaden för lokaler.")]


def application_url(application) -> str:
    return f"/ansokningar/{application.id}"


def error_code(exc_info) -> str:
    """Return the code of the DomainError caught by ``pytest.raises``."""
    return exc_info.value.code
