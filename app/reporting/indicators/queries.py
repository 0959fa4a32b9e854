"""Queries for a year's survey results."""

from collections.abc import Mapping, Sequence
from dataclasses import fields
from datetime import date

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.organisation.queries import settings as settings_queries
from app.funding.initiatives.queries import names as name_queries
from app.kernel.database import db, memo
from app.reporting.indicators.domain.entries import FigureEntry, Source
from app.reporting.indicators.domain.key_figures import MIN_ANSWERS
from app.reporting.indicators.domain.report import Report
from app.reporting.indicators.domain.results import Results, aggregate_results
from app.reporting.indicators.models import IndicatorComment, IndicatorFigure, IndicatorYear
from app.reporting.surveys import queries as surveys
from app.reporting.surveys.domain.counts import Counted
from app.reporting.surveys.domain.survey import COUNTED_STATES, SurveyState


def find_indicator_year(session: Session, year: int) -> IndicatorYear | None:
    """Return a year's row, or None until the office has changed something for it."""
    return session.scalar(select(IndicatorYear).where(IndicatorYear.year == year))


def list_years(session: Session) -> list[int]:
    """Return the years that have figures, the latest first."""
    entered_years = session.scalars(select(IndicatorFigure.year).distinct())
    return sorted({*entered_years, *surveys.list_counted_years(session)}, reverse=True)


def map_figure_rows(session: Session, year: int, source: Source) -> dict[str, IndicatorFigure]:
    """Return the stored rows of entered or pasted figures, by key."""
    statement = select(IndicatorFigure).filter_by(year=year, source=source).order_by(IndicatorFigure.id)
    return {row.key: row for row in session.scalars(statement)}


def load_entries(session: Session, year: int, source: Source) -> dict[str, FigureEntry]:
    """Return the entered or pasted figures of a year and source, by key."""
    columns = (getattr(IndicatorFigure, entry_field.name) for entry_field in fields(FigureEntry))
    statement = select(*columns).filter_by(year=year, source=source)
    return {entry.key: entry for entry in db.fetch_all(session, FigureEntry, statement)}


def map_comments(session: Session, year: int) -> dict[str, IndicatorComment]:
    """Return the office's comments, by chapter."""
    return {comment.key: comment for comment in session.scalars(select(IndicatorComment).filter_by(year=year))}


def compute_results(session: Session, year: int, *, exact: bool = False, public: bool = False) -> Results:
    """Compute one year's results, memoized; see :func:`build_report` for the options."""
    counted = memo.memoize(session, f"counted {year}", lambda: surveys.load_counted_surveys(session, year))
    included = [survey for survey in counted if not public or survey.state is SurveyState.PUBLISHED]
    key = f"results {year} {exact} {[survey.id for survey in included]}"
    return memo.memoize(session, key, lambda: _aggregate_year(session, year, included, exact=exact))


def _aggregate_year(session: Session, year: int, counted: Sequence[Counted], *, exact: bool) -> Results:
    charter = settings_queries.get_charter(session)
    linked_ids = {link.initiative_id for survey in counted for link in survey.links if link.initiative_id}
    non_secret = name_queries.map_public_ids(session).values() if linked_ids else ()
    return aggregate_results(
        year,
        surveys=counted,
        own_entries=load_entries(session, year, Source.OWN).values(),
        national=load_entries(session, year, Source.NATIONAL).values(),
        secret=linked_ids.difference(non_secret),  # rule O2
        min_group_size=MIN_ANSWERS if exact else charter.smallest_answers,
        fewest_persons=0 if exact else charter.smallest_group,
    )


def build_report(session: Session, year: int, *, exact: bool = False, public: bool = False) -> Report:
    """Build a year's report beside the year before, hiding small groups (rule SMALL).

    ``exact`` is for the office's screen only. ``public`` leaves out the surveys of both years that
    are not published: they can still change, and the difference would show.
    """
    comments = {key: comment.text for key, comment in map_comments(session, year).items() if comment.text}
    current = compute_results(session, year, exact=exact, public=public)
    return Report(current, compute_results(session, year - 1, exact=exact, public=public), comments)


def is_answered_by(session: Session, day: date) -> bool:
    """Return whether all of a year's results are known to be from before a day. Entered figures have no date."""
    counted = (survey for survey in surveys.list_surveys(session) if survey.state in COUNTED_STATES)
    last_days = [survey.last_day or date.max for survey in counted if survey.year == day.year]
    return max(last_days, default=day) <= day and not load_entries(session, day.year, Source.OWN)


def list_surveyed_keys(session: Session, year: int) -> set[str]:
    """Return the keys of the entries that a closed survey has answers to already."""
    survey_results = aggregate_results(
        year, surveys=surveys.load_counted_surveys(session, year), min_group_size=MIN_ANSWERS
    )
    return {figure.ask.key for figure in survey_results.answered}


def map_public_keys_by_year(session: Session) -> Mapping[int, list[str]]:
    """Map each year with public offers to their keys, latest year first."""
    rows = session.scalars(select(IndicatorYear).order_by(IndicatorYear.year.desc()))
    return {row.year: row.public for row in rows if row.public}


def is_public(session: Session, year: int, key: str) -> bool:
    """Say whether the association has chosen to show an offer on its public page."""
    return key in map_public_keys_by_year(session).get(year, ())
