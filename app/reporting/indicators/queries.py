"""Queries for a year's survey results."""

from collections.abc import Mapping, Sequence
from dataclasses import fields

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.funding.initiatives import queries as initiatives
from app.kernel.database import audit_log, db
from app.reporting.indicators.domain import FEWEST, KeyFigure
from app.reporting.indicators.domain.entries import FigureEntry, Source
from app.reporting.indicators.domain.report import Report
from app.reporting.indicators.domain.results import Results, results
from app.reporting.indicators.models import IndicatorComment, IndicatorFigure, IndicatorYear
from app.reporting.surveys import queries as surveys
from app.reporting.surveys.domain import SurveyState
from app.reporting.surveys.domain.counting import Counted


def year_row(session: Session, year: int) -> IndicatorYear | None:
    """Return a year's row, or None until the office has changed something for it."""
    return session.scalar(select(IndicatorYear).where(IndicatorYear.year == year))


def years(session: Session) -> list[int]:
    """Return the years that have figures, the latest first."""
    typed = session.scalars(select(IndicatorFigure.year).distinct())
    return sorted({*typed, *surveys.counted_years(session)}, reverse=True)


def figure_rows(session: Session, year: int, source: Source) -> dict[str, IndicatorFigure]:
    """Return the stored rows of entered or pasted figures, by key."""
    rows = select(IndicatorFigure).filter_by(year=year, source=source).order_by(IndicatorFigure.id)
    return {one.key: one for one in session.scalars(rows)}


def entries(session: Session, year: int, source: Source) -> dict[str, FigureEntry]:
    """Return the entered or pasted figures of a year and source, by key."""
    columns = (getattr(IndicatorFigure, one.name) for one in fields(FigureEntry))
    rows = select(*columns).filter_by(year=year, source=source)
    return {one.key: one for one in db.fetch_all(session, FigureEntry, rows)}


def comment_rows(session: Session, year: int) -> dict[str, IndicatorComment]:
    """Return the office's comments, by chapter."""
    return {one.key: one for one in session.scalars(select(IndicatorComment).filter_by(year=year))}


def compute_results(
    session: Session, year: int, *, exact: bool = False, public: bool = False
) -> Results:
    """Compute one year's results, memoized; see :func:`build_report` for the options."""
    counted = db.memoize(session, f"counted {year}", lambda: surveys.counted(session, year))
    included = [survey for survey in counted if not public or survey.state is SurveyState.PUBLISHED]
    key = f"results {year} {exact} {[survey.id for survey in included]}"
    return db.memoize(session, key, lambda: _add_up(session, year, included, exact=exact))


def _add_up(session: Session, year: int, counted: Sequence[Counted], *, exact: bool) -> Results:
    charter = organisation.get_charter(session)
    linked = {link.initiative_id for one in counted for link in one.links if link.initiative_id}
    opens = initiatives.map_public_initiatives(session).values() if linked else ()
    return results(
        year,
        surveys=counted,
        own=entries(session, year, Source.OWN).values(),
        national=entries(session, year, Source.NATIONAL).values(),
        secret=linked - {one.id for one in opens},  # rule O2
        least=FEWEST if exact else charter.smallest_answers,
        fewest_persons=0 if exact else charter.smallest_group,
    )


def report(session: Session, year: int, *, exact: bool = False, public: bool = False) -> Report:
    """Build a year's report beside the year before, hiding small groups (rule SMALL).

    ``exact`` is for the office's screen only. ``public`` leaves out the surveys of both years that
    are not published: they can still change, and the difference would show.
    """
    comments = {key: one.text for key, one in comment_rows(session, year).items() if one.text}
    now = compute_results(session, year, exact=exact, public=public)
    return Report(now, compute_results(session, year - 1, exact=exact, public=public), comments)


def key_figures(session: Session, year: int) -> list[KeyFigure]:
    """Return the year's key figures as they may be shown outside the office (rule SMALL)."""
    return [
        figure for figure in compute_results(session, year).figures.values() if figure.ask.positive
    ]


def surveyed(session: Session, year: int) -> set[str]:
    """Return the keys of the entries that a closed survey has answers to already."""
    found = results(year, surveys=surveys.counted(session, year), least=FEWEST)
    return {one.ask.key for one in found.answered}


def count_choices(session: Session, year: int) -> int:
    """Return how many times the choice of what is public has been changed for a year."""
    row = year_row(session, year)
    return audit_log.count_entries(session, row, "indicators.published") if row else 0


def chosen(session: Session) -> Mapping[int, list[str]]:
    """Map each year with public offers to their keys, latest year first."""
    rows = session.scalars(select(IndicatorYear).order_by(IndicatorYear.year.desc()))
    return {one.year: one.public for one in rows if one.public}


def is_public(session: Session, year: int, key: str) -> bool:
    """Say whether the association has chosen to show an offer on its public page."""
    return key in chosen(session).get(year, ())
