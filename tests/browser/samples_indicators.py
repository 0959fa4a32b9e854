"""Sample URLs for indicator results, their entry pages and the exports."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

from sqlalchemy.orm import Session

from app.kernel.core import clock
from app.reporting.indicators import queries
from app.reporting.indicators.domain.report import SUMMARY

Values = Iterable[dict[str, Any]]


def _answered(session: Session) -> Values:
    years = [
        one
        for one in queries.list_years(session)
        if not queries.build_report(session, one).is_empty
    ]
    return [{"year": one} for one in years[:1]]


def _years(session: Session) -> Values:
    return [*_answered(session), {"year": clock.today().year}]


def _chapters(session: Session) -> Values:
    return [
        one | {"key": key}
        for one in _answered(session)
        for key in (SUMMARY, *list(queries.build_report(session, one["year"]).titles)[:1])
    ]


def _public(session: Session) -> Values:
    return [{"year": one} for one in queries.map_public_keys_by_year(session)]


def _public_parts(session: Session) -> Values:
    return [
        {"year": year, "key": keys[0]}
        for year, keys in queries.map_public_keys_by_year(session).items()
    ]


def _this_year(**choices: tuple[str, ...]) -> Callable[[Session], Values]:
    rows = [dict(zip(choices, one, strict=True)) for one in zip(*choices.values(), strict=True)]
    return lambda _session: [{"year": clock.today().year, **one} for one in rows]


BY_ENDPOINT: dict[str, Callable[[Session], Values]] = {
    "indicators.year": _years,
    "indicators.chapter": _chapters,
    "indicators.word": _answered,
    "indicators.excel": _answered,
    "indicators.publish": _years,
    "indicator_figures.paste": _this_year(whose=("riket", "egna")),
    "indicator_figures.sheet": _this_year(whose=("riket",)),
    "indicator_figures.type_in": _this_year(whose=("riket", "egna"), group=("staff", "ongoing")),
    "exports.page": _this_year(name=("finsam", "scb")),
    "exports.own": _this_year(name=("finsam",), key=("allotted",)),
    "exports.order": _this_year(name=("scb",)),
    "exports.excel": _this_year(name=("finsam",)),
    "public_results.year": _public,
    "public_results.part": _public_parts,
    "public_results.excel": _public_parts,
}
