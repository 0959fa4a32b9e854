"""Riket's results for 2023 and 2024, the office's comments, and what is public of 2024."""

from datetime import date

from sqlalchemy.orm import Session

from app.devtools.demo import at
from app.devtools.demo.earlier_years import YEARS, are_over
from app.devtools.seed_files import read
from app.indicators import services
from app.indicators.domain.entries import Entry, Source, fingerprint
from app.kernel.actor import Actor

_WRITTEN = read("riket")
_CHOSEN = date(2025, 3, 24)


def _entry(key: str, everybody: int, women: int | None = None, men: int | None = None) -> Entry:
    return Entry(key, everybody, women_part=women, men_part=men)


def compare_with_riket(session: Session, office: Actor) -> None:
    """Enter riket's results in the February after each year, and comment on the last."""
    if not are_over():
        return
    for year in YEARS:
        given = {key: _entry(key, *shares) for key, shares in _WRITTEN[str(year)].items()}
        seen = fingerprint({}, given)
        with at(date(year + 1, 2, 10)):
            services.enter(
                session, actor=office, year=year, source=Source.NATIONAL, given=given, seen=seen
            )
    with at(date(YEARS[-1] + 1, 2, 17)):
        for key, text in _WRITTEN["comments"].items():
            services.comment(session, actor=office, year=YEARS[-1], key=key, text=text, version=0)


def show_to_everybody(session: Session, office: Actor) -> None:
    """Put all that is on offer of the last year on the public page."""
    if are_over():
        with at(_CHOSEN):
            keys = services.offers(session, YEARS[-1])
            services.choose_public(session, actor=office, year=YEARS[-1], keys=keys)
