"""Sample URLs for indicator results, their entry pages and the exports."""

from collections.abc import Callable, Iterable
from typing import Any

from sqlalchemy.orm import Session

from app.kernel.core import clock
from app.reporting.indicators import queries
from app.reporting.indicators.domain.report import SUMMARY

Values = Iterable[dict[str, Any]]


def _sample_year_with_results(session: Session) -> Values:
    years = [year for year in queries.list_years(session) if not queries.build_report(session, year).is_empty]
    return [{"year": year} for year in years[:1]]


def _sample_years(session: Session) -> Values:
    return [*_sample_year_with_results(session), {"year": clock.today().year}]


def _sample_chapters(session: Session) -> Values:
    return [
        year_values | {"key": key}
        for year_values in _sample_year_with_results(session)
        for key in (SUMMARY, *list(queries.build_report(session, year_values["year"]).titles)[:1])
    ]


def _sample_public_years(session: Session) -> Values:
    return [{"year": year} for year in queries.map_public_keys_by_year(session)]


def _sample_public_parts(session: Session) -> Values:
    return [{"year": year, "key": keys[0]} for year, keys in queries.map_public_keys_by_year(session).items()]


def _sample_current_year(**choices: tuple[str, ...]) -> Callable[[Session], Values]:
    rows = [dict(zip(choices, combination, strict=True)) for combination in zip(*choices.values(), strict=True)]
    return lambda _session: [{"year": clock.today().year, **arguments} for arguments in rows]


BY_ENDPOINT: dict[str, Callable[[Session], Values]] = {
    "indicators.year": _sample_years,
    "indicators.chapter": _sample_chapters,
    "indicators.word": _sample_year_with_results,
    "indicators.excel": _sample_year_with_results,
    "indicators.publish": _sample_years,
    "indicator_figures.paste": _sample_current_year(whose=("riket", "egna")),
    "indicator_figures.sheet": _sample_current_year(whose=("riket",)),
    "indicator_figures.type_in": _sample_current_year(whose=("riket", "egna"), group=("staff", "ongoing")),
    "exports.page": _sample_current_year(name=("finsam", "scb")),
    "exports.own": _sample_current_year(name=("finsam",), key=("allotted",)),
    "exports.order": _sample_current_year(name=("scb",)),
    "exports.excel": _sample_current_year(name=("finsam",)),
    "public_results.year": _sample_public_years,
    "public_results.part": _sample_public_parts,
    "public_results.excel": _sample_public_parts,
}
