"""The att-sats that records who has been elected. Pure."""

from collections.abc import Iterable
from datetime import date

from app.kernel.core.errors import DomainError
from app.kernel.text.swedish import format_day, join_words


def election_clause(
    people: Iterable[str], *, office: str, first: date | None = None, last: date | None = None, term: str = ""
) -> str:
    """Return "utse Karin Wallmark till vice ordförande för tiden 1 april 2017–31 mars 2021".

    ``term`` are the association's own words ("för mandatperioden 2019–2022"), used when there is
    no first day; without an end the election is "från och med" the first day.

    Raises:
        DomainError: ``election.nobody`` on ``people``, ``election.no_office`` on ``office``,
            ``election.backwards`` on ``last``, ``election.no_first`` on ``first``.
    """
    names = [" ".join(name.split()) for name in people if name.strip()]
    if not names:
        raise DomainError("election.nobody", field="people")
    if not office.strip():
        raise DomainError("election.no_office", field="office")
    if last is not None and first is None:
        raise DomainError("election.no_first", field="first")
    if first is not None and last is not None and last < first:
        raise DomainError("election.backwards", field="last")
    office, term = (" ".join(text.split()).rstrip(".") for text in (office, term))
    return f"utse {join_words(names)} till {office} {_format_term(first, last) or term}".rstrip()


def _format_term(first: date | None, last: date | None) -> str:
    if first is None:
        return ""
    if last is None:
        return f"från och med den {format_day(first)}"
    return f"för tiden {format_day(first)}–{format_day(last)}"
