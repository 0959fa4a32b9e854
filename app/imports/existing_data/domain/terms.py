"""The first and last day of a seat. What the file leaves open is asked once for all seats. Pure."""

import re
from datetime import date, timedelta

from app.association.organisation.domain.charter import Charter, compute_term
from app.imports.existing_data.domain.mapping import Mapper
from app.imports.existing_data.domain.mentions import MentionKind
from app.imports.existing_data.domain.people_lists import Facts
from app.imports.existing_data.domain.rows import Context
from app.imports.existing_data.domain.source import comparison_key

QUESTION = "Mandatperiod"
OPEN_ENDED = "open"

_OPEN_ENDED_WORDS = {"tv", "tillsvidare", "pågående"}
_YEAR = re.compile(r"(?:19|20)\d\d")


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


def _span_from_year(year: int, context: Context) -> tuple[date, date]:
    """Return the days of a seat that begins in a given year and is as long as a term."""
    first = date.fromisoformat(f"{year}-{context.term_starts}")
    return first, first.replace(year=year + context.term_years) - timedelta(days=1)


def _ask_for_term(context: Context, mapper: Mapper) -> tuple[str, str]:
    """Ask for the board's term. The suggestion ends with the current term (rule F11)."""
    end = compute_term(context.today, Charter(term_starts=context.term_starts, term_years=context.term_years)).last_day
    options = {f"/{end}": f"Från i dag till {end}"}
    new_years_eve = date((end + timedelta(days=1)).year - 1, 12, 31)  # many members appoint by calendar years
    if context.today <= new_years_eve:
        options[f"/{new_years_eve}"] = f"Från i dag till {new_years_eve}"
    this_year = context.today.year - (context.today < _span_from_year(context.today.year, context)[0])
    for year in range(this_year + 1, this_year - context.term_years, -1):
        first, last = _span_from_year(year, context)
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
    first, last = _span_from_year(int(first_year), context)
    by_term = (str(first), str(last) if last_year == str(last.year) else by_calendar[1])
    if by_term == by_calendar or mapper is None:
        return by_term
    choices = {"term": by_term, "calendar": by_calendar}
    options = {code: f"{starts} till {ends}" if ends else f"Från {starts}" for code, (starts, ends) in choices.items()}
    is_unknown = first.year == context.today.year and context.today < first
    answer = mapper.ask(QUESTION, f"{first_year}–{last_year}", options, "" if is_unknown else "term")
    return choices.get(answer, (f"år {first_year}", by_term[1]))  # no date, so it has to be answered
