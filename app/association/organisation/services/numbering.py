"""Lets the office set how §§ are numbered, and the next number of each series (§§, cases and other decisions).

A pattern says how a § number is printed. The charter has a default, and a body can have its own from a given year. A
printed number must never change, so a pattern cannot be changed for a body and year that already have numbered §§.
"""

from collections.abc import Sequence

from sqlalchemy.orm import Session

from app.association.organisation import models, queries
from app.association.organisation.domain import number_patterns
from app.association.organisation.domain.charter import Charter
from app.association.organisation.domain.number_patterns import Series, parse_pattern_fields
from app.association.organisation.domain.numbers import Numbered, NumberSeries, check_next_number
from app.association.organisation.queries import settings as settings_queries
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook, QuestionHook
from app.kernel.database import audit_log, counters

_record_audit = audit_log.Recorder("association")


FIRST_YEAR, LAST_YEAR = 1990, 2200

numbers_given: QuestionHook[[Session], Sequence[Series]] = QuestionHook()
"""Answers with the (body id, year) in which §§ have got numbers; those are never changed."""


def list_numbered_series(session: Session) -> list[Series]:
    """Return every body and year in which §§ have got numbers."""
    return sorted(set(numbers_given(session)))


def add_paragraph_pattern(
    session: Session, *, actor: Actor, body_id: int, from_year: int, pattern: str
) -> models.ParagraphPattern:
    """Let a body number its §§ in its own way from a year on (rule NUM).

    Raises:
        DomainError: on ``pattern`` if it is invalid; on ``from_year``
            ``association.year_out_of_range``, ``association.pattern_exists``,
            ``association.numbers_given``.
    """
    number_patterns.check_pattern("pattern", pattern)
    if not FIRST_YEAR <= from_year <= LAST_YEAR:
        raise DomainError("association.year_out_of_range", field="from_year", low=FIRST_YEAR, high=LAST_YEAR)
    body = queries.get_body(session, body_id)
    stored = settings_queries.get_charter(session).paragraph_patterns
    if any((existing.body_id, existing.from_year) == (body_id, from_year) for existing in stored):
        raise DomainError("association.pattern_exists", field="from_year", body=body.name, year=from_year)
    new_pattern = number_patterns.BodyPattern(body_id, from_year, pattern)
    if affected_series := number_patterns.list_reformatted_series(
        stored, [*stored, new_pattern], list_numbered_series(session)
    ):
        _, year = affected_series[-1]
        raise DomainError("association.numbers_given", field="from_year", body=body.name, year=year, first=year + 1)
    row = models.ParagraphPattern(body_id=body_id, from_year=from_year, pattern=pattern)
    session.add(row)
    sentence = f"lade till {_describe_pattern(row)} för {body.name}"
    _record_audit(session, actor, row, "add_pattern", sentence, body_id=body_id, pattern=pattern)
    return row


def remove_paragraph_pattern(session: Session, *, actor: Actor, pattern_id: int) -> None:
    """Remove a body's own pattern while no § has got a number by it (rule NUM).

    Raises:
        DomainError: ``association.pattern_in_use``.
    """
    row = queries.get_row(session, models.ParagraphPattern, pattern_id)
    body = queries.get_body(session, row.body_id)
    stored = settings_queries.get_charter(session).paragraph_patterns
    remaining = [pattern for pattern in stored if pattern.id != row.id]
    if affected_series := number_patterns.list_reformatted_series(stored, remaining, list_numbered_series(session)):
        _, year = affected_series[0]
        raise DomainError("association.pattern_in_use", body=body.name, year=year)
    sentence = f"tog bort {_describe_pattern(row)} för {body.name}"
    facts = {"body_id": body.id, "pattern": row.pattern}
    _record_audit(session, actor, row, "remove_pattern", sentence, **facts)
    session.delete(row)


def check_default_pattern_change(session: Session, charter: Charter) -> None:
    """Reject a change of the default § pattern once it has been used (NUM).

    Raises:
        DomainError: ``association.own_pattern_in_use`` on ``paragraph_pattern``.
    """
    current = settings_queries.get_charter(session)
    is_invalid = parse_pattern_fields(current.paragraph_pattern) is None  # it can then always be replaced
    if charter.paragraph_pattern == current.paragraph_pattern or is_invalid:
        return
    numbered_by_default = [
        (body_id, year)
        for body_id, year in list_numbered_series(session)
        if number_patterns.find_body_pattern(current.paragraph_patterns, body_id, year) is None
    ]
    if numbered_by_default:
        body_id, year = numbered_by_default[-1]
        raise DomainError(
            "association.own_pattern_in_use",
            field="paragraph_pattern",
            body=queries.get_body(session, body_id).name,
            year=year,
        )


def _describe_pattern(row: models.ParagraphPattern) -> str:
    return f"mönstret {number_patterns.fill_pattern(row.pattern, '1', row.from_year)} från {row.from_year}"


number_series: Hook[[Session, int], Sequence[NumberSeries]] = Hook()
"""Answers with the series that a package takes numbers from in a year."""


def list_number_series(session: Session, year: int) -> list[NumberSeries]:
    """Return every series of a year: §§ with the board's first, cases, then other decisions."""
    all_series = [series for answer in number_series(session, year) for series in answer]
    return sorted(all_series, key=lambda series: list(Numbered).index(series.numbered))


def set_next_numbers(session: Session, *, actor: Actor, next_numbers: Sequence[tuple[NumberSeries, int]]) -> None:
    """Set the next number of each series; it may be lowered if unused (rule NUM).

    Raises:
        DomainError: on the series' key, ``association.number_used`` or ``number_out_of_range``.
    """
    association = queries.get_association(session)
    for series, number in next_numbers:
        counter = counters.lock(session, series.counter)
        check_next_number(series, number, used=counter.used)
        before = counter.last + 1
        counter.said = number - 1  # the last number used, according to the office
        if number != before:
            change = f"från {series.format_number(before)} till {series.format_number(number)}"
            sentence = f"ändrade {series.label[0].lower()}{series.label[1:]} {change}"
            facts = {"series": series.counter, "before": before, "after": number}
            _record_audit(session, actor, association, "next_number", sentence, **facts)
