"""The first and last day of a seat. What the file leaves open is asked once for all seats. Pure."""

import re
from datetime import date, timedelta

from app.imports.existing_data.domain.mapping import Mapper
from app.imports.existing_data.domain.mentions import MentionKind
from app.imports.existing_data.domain.people_lists import Facts
from app.imports.existing_data.domain.rows import Context
from app.imports.existing_data.domain.source import comparison_key

QUESTION = "Mandatperiod"
OPEN_ENDED = "open"

_OPEN_ENDED_WORDS = {"tv", "tillsvidare", "pågående"}
_YEAR = re.compile(r"(?:19|20)\d\d")
_YEAR_AFTER_AN_ELECTION = 2023
_SHORTEST_SUGGESTION = timedelta(days=183)


def is_open_ended(text: str) -> bool:
    return comparison_key(text) in _OPEN_ENDED_WORDS


def read_term(
    facts: Facts, own_facts: Facts, context: Context, mapper: Mapper, *, in_board: bool, may_ask: bool
) -> dict[str, str]:
    """Return a seat's first and last day by field; "" means today, and until further notice."""
    first, last = facts.get(MentionKind.FROM, ""), facts.get(MentionKind.TO, "")
    first_year, last_year = (text if _YEAR.fullmatch(text) else "" for text in (first, last))
    if years := facts.get(MentionKind.YEARS):
        first_year, last_year = first_year or years[:4], last_year or f"20{years[-2:]}"
        if MentionKind.YEARS in own_facts:
            first, last = own_facts.get(MentionKind.FROM, ""), own_facts.get(MentionKind.TO, "")
        first, last = first or first_year, last or last_year
    if first_year or last_year:
        starts, ends = _fit_years(first_year, last_year, context, mapper if may_ask else None, in_board=in_board)
        first, last = starts if _YEAR.fullmatch(first) else first, ends if _YEAR.fullmatch(last) else last
    elif may_ask and not (first or last) and context.today != date.min:
        first, last = _ask_for_term(context, mapper)
    days = {"valid_from": first, "valid_to": last}
    return {name: "" if is_open_ended(text) or not comparison_key(text) else text for name, text in days.items()}


def _compute_term(year: int, context: Context) -> tuple[date, date]:
    first = date.fromisoformat(f"{year}-{context.term_starts}")
    return first, first.replace(year=year + context.term_years) - timedelta(days=1)


def _ask_for_term(context: Context, mapper: Mapper) -> tuple[str, str]:
    """Ask for the board's term. The suggestion ends with the term that followed the last election.

    When little is left of that, the board may well be the new one, which must not lose its seats within weeks. The
    suggestion is then the longest term that rule F11 allows from today.
    """
    this_year = context.today.year - (context.today < _compute_term(context.today.year, context)[0])
    _, end = _compute_term(this_year - (this_year - _YEAR_AFTER_AN_ELECTION) % context.term_years, context)
    options = {f"/{end}": f"Från i dag till {end}"}
    if end - context.today < _SHORTEST_SUGGESTION:
        _, end = _compute_term(this_year, context)
        options[f"/{end}"] = f"Från i dag till {end}"
    for year in range(this_year + 1, this_year - context.term_years, -1):
        first, last = _compute_term(year, context)
        options[f"{first}/{last}"] = f"{first} till {last}"
    options[OPEN_ENDED] = "Från i dag och tills vidare"
    answer = mapper.ask("Styrelsens uppdrag", QUESTION, options, f"/{end}")
    starts, _, ends = answer.partition("/")
    return ("", "") if answer == OPEN_ENDED else (starts, ends)


def _fit_years(
    first_year: str, last_year: str, context: Context, mapper: Mapper | None, *, in_board: bool
) -> tuple[str, str]:
    """Turn bare years into days: by the board's term of office (rule F11), or else by the calendar.

    Before this year's term begins, only the office knows whether the board is in office already.
    """
    by_calendar = (first_year and f"{first_year}-01-01", last_year and f"{last_year}-12-31")
    if not (in_board and first_year):
        return by_calendar
    first, last = _compute_term(int(first_year), context)
    by_term = (str(first), str(last) if last_year == str(last.year) else by_calendar[1])
    if by_term == by_calendar or mapper is None:
        return by_term
    choices = {"term": by_term, "calendar": by_calendar}
    options = {code: f"{starts} till {ends}" if ends else f"Från {starts}" for code, (starts, ends) in choices.items()}
    is_unknown = first.year == context.today.year and context.today < first
    answer = mapper.ask(QUESTION, f"{first_year}–{last_year}", options, "" if is_unknown else "term")
    return choices.get(answer, (f"år {first_year}", by_term[1]))  # no date, so it has to be answered
