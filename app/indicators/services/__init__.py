"""What the office does with results."""

from collections.abc import Sequence

from sqlalchemy.orm import Session

from app.indicators.domain import Offer
from app.kernel.hooks import Hook

public_offers: Hook[[Session, int], Sequence[Offer]] = Hook("indicators.public_offers")
"""Answers with what of a year may be put on the public page; the office chooses among it."""
