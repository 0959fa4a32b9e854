"""The table of a year's board members and auditors. Pure."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from datetime import date, timedelta

from app.funding.figures.domain.exhibits import Cell, Row, RowWeight, Table
from app.kernel.text.swedish import capfirst, format_day


@dataclass(frozen=True, slots=True)
class Term:
    person_id: int
    name: str
    function: str
    member: str
    starts_on: date
    ends_on: date


def build_board_table(year: int, board: Iterable[Term], auditors: Iterable[Term]) -> Table | None:
    """Return the table; it has a column of dates only if somebody sat for a part of the year."""
    groups = {"Styrelse": _merge_terms(board, year), "Revisorer": _merge_terms(auditors, year)}
    terms = [term for group in groups.values() for term in group]
    has_dates = any(_describe_period(term, year) for term in terms)

    def build_rows() -> Iterator[Row]:
        for heading, group in groups.items():
            if group:
                yield Row(heading, heading, weight=RowWeight.HEADING)
            for term in group:
                texts = [capfirst(term.function), term.member or "–"]
                texts += [_describe_period(term, year) or "Hela året"] if has_dates else []
                yield Row(f"person-{term.person_id}", term.name, tuple(map(Cell, texts)))

    columns = ("Namn", "Uppdrag", "Utsedd av", *["Tid"] * has_dates)
    caption = f"Styrelse och revisorer {year}"
    return Table("board", caption, columns, tuple(build_rows())) if terms else None


def _merge_terms(terms: Iterable[Term], year: int) -> list[Term]:
    """Keep the year's terms in their order, and join those where somebody was appointed again."""
    current = [term for term in terms if term.starts_on.year <= year <= term.ends_on.year]
    merged: dict[int, Term] = {}
    for position, term in sorted(enumerate(current), key=lambda pair: pair[1].starts_on):
        for key, earlier in merged.items():
            is_same_seat = replace(earlier, starts_on=term.starts_on, ends_on=term.ends_on) == term
            if is_same_seat and term.starts_on - earlier.ends_on <= timedelta(days=1):
                merged[key] = replace(earlier, ends_on=max(earlier.ends_on, term.ends_on))
                break
        else:
            merged[position] = term
    return [merged[position] for position in sorted(merged)]


def _describe_period(term: Term, year: int) -> str:
    """Return "från 1 juli", "till 30 juni" or both; nothing for the whole year."""
    phrases = []
    if term.starts_on > date(year, 1, 1):
        phrases.append(f"från {format_day(term.starts_on, 'd MMMM')}")
    if term.ends_on < date(year, 12, 31):
        phrases.append(f"till {format_day(term.ends_on, 'd MMMM')}")
    return capfirst(" ".join(phrases))
