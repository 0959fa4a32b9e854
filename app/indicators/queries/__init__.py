"""Questions about a year's results."""

from sqlalchemy.orm import Session

from app.indicators.domain import KeyFigure


def key_figures(_session: Session, _year: int) -> list[KeyFigure]:
    """Return the year's key figures as they may be shown outside the office (rule SMALL)."""
    return []


def is_public(_session: Session, _year: int, _key: str) -> bool:
    """Say whether the association has chosen to show an offer on its public page."""
    return False
