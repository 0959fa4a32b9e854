"""This year's delårsrapport and next year's verksamhetsplan, as drafts that are ready to lock."""

from datetime import date

from sqlalchemy.orm import Session

from app.devtools.demo import bookkeeping, earlier_years, following_goals
from app.devtools.seed_files import read_seed
from app.finance.statements.domain.tables import PaperKind
from app.kernel.core.actor import Actor
from app.kernel.database import memo
from app.reporting.annual_report import services
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.services import drafts

_SEED = read_seed("year-documents")


def play_drafts(session: Session, office: Actor, today: date) -> None:
    """Write the verksamhetsplan, and the delårsrapport once its period is over."""
    last_day = date(today.year, 8, 31)
    if last_day < today:
        _write_interim(session, office, last_day)
    following_goals.begin_goal_year(session, office, today.year + 1)
    plan = drafts.create_document(session, actor=office, kind=PaperKind.PLAN, year=today.year + 1)
    write_sections(session, office, plan, _SEED["plan"])
    answer_disclosures(session, office, plan)


def _write_interim(session: Session, office: Actor, last_day: date) -> None:
    interim = drafts.create_document(session, actor=office, kind=PaperKind.INTERIM, year=last_day.year)
    if interim.until and interim.until > last_day:
        if earlier_years.are_seed_years_past():  # else last year is only a comparison column
            bookkeeping.import_part_year(session, office, last_day.replace(year=last_day.year - 1))
        bookkeeping.import_part_year(session, office, last_day)
        drafts.choose_period(session, actor=office, document_id=interim.id, until=str(last_day))
    write_sections(session, office, interim, _SEED["interim"])
    answer_disclosures(session, office, interim)


def write_sections(session: Session, office: Actor, document: YearDocument, texts: dict[str, str]) -> None:
    with memo.memoizing(session):  # each save reads all figures, which no text changes
        for section in document.sections:
            if text := texts.get(section.key):
                drafts.save_section(
                    session,
                    actor=office,
                    document_id=document.id,
                    section_id=section.id,
                    version=section.version_id,
                    heading=section.heading,
                    text=text,
                )


def answer_disclosures(session: Session, office: Actor, document: YearDocument) -> None:
    for disclosure in services.build_draft(session, document, annexes=False).disclosures:
        text = _SEED["disclosures"][disclosure.key]
        drafts.explain_check(session, actor=office, document_id=document.id, key=disclosure.key, text=text)
