"""Sample URLs for the year's documents."""

from collections.abc import Callable, Iterable, Iterator
from typing import Any

from sqlalchemy.orm import Session

from app.finance.statements.domain.tables import PaperKind
from app.reporting.annual_report import queries
from app.reporting.annual_report.domain.states import KIND_PATHS
from app.reporting.annual_report.models import YearDocument

Values = dict[str, Any]
Maker = Callable[[Session], Iterable[Values]]


def _sample_per_document(
    list_extra_values: Callable[[YearDocument], list[Values]], kind: PaperKind = PaperKind.ANNUAL
) -> Maker:
    def sample(session: Session) -> Iterator[Values]:
        for document in (candidate for candidate in queries.list_documents(session) if candidate.kind is kind):
            document_values = {"year": document.year, "name": KIND_PATHS[document.kind]}
            yield from (document_values | values for values in list_extra_values(document))

    return sample


def _sample_documents_and_one_not_started(session: Session) -> Iterator[Values]:
    yield from _sample_per_document(lambda _one: [{}])(session)
    yield {"year": 2010, "name": "arsredovisning"}


def _sample_reports_and_plans(session: Session) -> Iterator[Values]:
    for kind in (PaperKind.ANNUAL, PaperKind.PLAN):
        yield from _sample_per_document(lambda _one: [{}], kind)(session)


_PAGES = """read word workbook new_section discard annexes freeze reopen place decision sign
on_paper excuse correct send audit discharges public_file cover new_annex"""
_SECTIONS = _sample_per_document(lambda document: [{"section_id": document.sections[-1].id}])

_AUDITS = _sample_per_document(lambda document: [{"file_id": report.file_id} for report in document.audits[:1]])

BY_ENDPOINT: dict[str, Maker] = {
    **{f"annual_report.{page}": _sample_per_document(lambda _one: [{}]) for page in _PAGES.split()},
    "annual_report.document": _sample_documents_and_one_not_started,
    "annual_report.checks": _sample_reports_and_plans,  # the plan has a disclosure
    "annual_report.section": _SECTIONS,
    "annual_report.remove_section": _SECTIONS,
    "annual_report.new_picture": _SECTIONS,
    "annual_report.picture": _sample_per_document(
        lambda document: [{"picture_id": row.id} for row in document.pictures[:1]]
    ),
    "annual_report.initiative": _sample_per_document(
        lambda document: [{"initiative_id": int(key)} for key in list(document.initiative_reviews)[:1]]
    ),
    "annual_report.remove_audit": _AUDITS,
    "annual_report.publish_audit": _AUDITS,
    "annual_report.public_audit": _AUDITS,
    "annual_report.file": _sample_per_document(
        lambda document: [{"file_id": document.frozen_id}] if document.frozen else []
    ),
    "annual_report.discharge": _sample_per_document(
        lambda document: [{"member_id": row.member_id} for row in document.discharges[:1]]
    ),
}
