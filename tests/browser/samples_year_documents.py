"""Sample URLs for the year's documents."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator
from typing import Any

from sqlalchemy.orm import Session

from app.reporting.annual_report import queries
from app.reporting.annual_report.domain import KIND_PATHS
from app.reporting.annual_report.models import YearDocument

Values = dict[str, Any]
Maker = Callable[[Session], Iterable[Values]]


def _each(more: Callable[[YearDocument], list[Values]]) -> Maker:
    def addresses(session: Session) -> Iterator[Values]:
        for one in queries.list_documents(session):
            at = {"year": one.year, "name": KIND_PATHS[one.kind]}
            yield from (at | values for values in more(one))

    return addresses


def _also_unbegun(session: Session) -> Iterator[Values]:
    yield from _each(lambda _one: [{}])(session)
    yield {"year": 2010, "name": "arsredovisning"}


_PAGES = """read word workbook new_section discard annexes checks freeze reopen place decision sign
on_paper excuse correct send audit discharges public_file cover new_annex"""
_SECTIONS = _each(lambda one: [{"section_id": one.sections[-1].id}])

_AUDITS = _each(lambda one: [{"file_id": report.file_id} for report in one.audits[:1]])

BY_ENDPOINT: dict[str, Maker] = {
    **{f"annual_report.{page}": _each(lambda _one: [{}]) for page in _PAGES.split()},
    "annual_report.document": _also_unbegun,
    "annual_report.section": _SECTIONS,
    "annual_report.remove_section": _SECTIONS,
    "annual_report.new_picture": _SECTIONS,
    "annual_report.picture": _each(
        lambda one: [{"picture_id": row.id} for row in one.pictures[:1]]
    ),
    "annual_report.initiative": _each(
        lambda one: [{"initiative_id": int(key)} for key in list(one.initiative_reviews)[:1]]
    ),
    "annual_report.remove_audit": _AUDITS,
    "annual_report.publish_audit": _AUDITS,
    "annual_report.public_audit": _AUDITS,
    "annual_report.file": _each(lambda one: [{"file_id": one.frozen_id}] if one.frozen else []),
    "annual_report.discharge": _each(
        lambda one: [{"member_id": row.member_id} for row in one.discharges[:1]]
    ),
}
