"""Shared by the year document services: locking, auditing, uploads and draft building."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date
from typing import TYPE_CHECKING, NamedTuple

from sqlalchemy.orm import Session

from app.association.register.domain.records import RecordDirection
from app.association.register.services import records as register_records
from app.documents.files.services import store, validate_upload
from app.finance.statements.domain import checks, earlier_form, thousands
from app.finance.statements.domain.tables import MissingInput, PaperKind, Statements
from app.finance.statements.queries import build_statements
from app.funding.figures.domain import secrecy, snapshots
from app.funding.figures.domain.exhibits import WholeDocument, iter_tables
from app.funding.initiatives.queries import names as name_queries
from app.funding.ledger.queries import read_grants
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db
from app.kernel.text.swedish import format_day
from app.reporting.annual_report import documents, queries
from app.reporting.annual_report.domain import commitments, states
from app.reporting.annual_report.domain.outline import ANNEXES, AnnexKind, Draft, DraftSection
from app.reporting.annual_report.domain.states import DOCUMENT_MACHINE, DocumentState
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.queries import contents as content_queries
from app.reporting.annual_report.services.annexes import build_annex, build_initiative_pages
from app.reporting.goals import queries as goal_queries

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion

record_audit = audit_log.Recorder("year_document")
transition = audit_log.Transitioner(DOCUMENT_MACHINE)


def lock_document_in_state(session: Session, document_id: int, state: DocumentState) -> YearDocument:
    """Lock and return a document, requiring it to be in the given state.

    Raises:
        DomainError: ``year_document.frozen`` or ``.not_proposed`` when it is in another state.
    """
    document = queries.get_document(session, document_id, locked=True)
    if document.state is state:
        return document
    if state is DocumentState.DRAFTING:
        raise DomainError("year_document.frozen")
    raise DomainError("year_document.not_proposed")


def require_day_in_range(day: date, earliest: date) -> None:
    """Reject a day before the earliest possible one, or in the future.

    Raises:
        DomainError: ``year_document.day_outside`` on ``day``.
    """
    if not earliest <= day <= clock.today():
        raise DomainError("year_document.day_outside", field="day", first=format_day(earliest))


@dataclass(frozen=True, slots=True)
class Upload:
    """A file as it was handed in."""

    filename: str
    content: bytes


def register_incoming_file(
    session: Session, actor: Actor | None, document: YearDocument, file: Upload, *, title: str, sender: str
) -> FileVersion:
    """Store an upload and register it as incoming in the document's case (rule O1).

    Raises:
        DomainError: on ``file`` when it is not what its name says.
    """
    stored = store(
        session,
        actor=actor,
        kind="bilaga",
        title=title,
        filename=file.filename,
        media_type=validate_upload(file.filename, file.content),
        content=file.content,
    )
    register_records.register_record(
        session,
        actor=actor,
        case_id=db.require(document.case_id),
        content=title,
        direction=RecordDirection.IN,
        counterpart=sender,
        file_version_ids=[stored.id],
    )
    return stored


_UNADOPTED_STATES = {DocumentState.DRAFTING, DocumentState.PROPOSED}


def build_draft(session: Session, document: YearDocument, *, annexes: bool = True) -> Draft:
    """Build a document's draft with today's figures; ``annexes=False`` skips the annexes."""
    signed_tables = queries.list_signed_tables(session, document.year - 1)
    computed = build_statements(session, document.kind, document.year, signed=signed_tables, until=document.until)
    computed = _add_commitments(session, computed)
    computed = thousands.convert_statements(computed) if document.in_thousands else computed
    goals = goal_queries.build_goals_table(
        session, document.year, results=document.kind is not PaperKind.PLAN, as_of=computed.as_of
    )
    last_day = computed.as_of or date(document.year, 12, 31)
    is_annual, lacks = document.kind is PaperKind.ANNUAL, list(computed.lacks)
    if goals is None and is_annual:
        text = f"Inga mål är registrerade för {document.year}, så dokumentet får ingen tabell över förbundets mål."
        lacks.append(MissingInput(text, f"/mal/{document.year}", stops=False))
    elif is_annual and (text := _describe_goals_problem(session, document, check_outdated=annexes)):
        lacks.append(MissingInput(text, f"/mal/{document.year}", stops=False))
    has_period = document.kind is PaperKind.INTERIM and "income_statement" in computed.exhibits
    if has_period and (text := states.check_interim_period(last_day)):
        lacks.append(MissingInput(text, "/bokforing", stops=False))
    computed = replace(computed, lacks=tuple(lacks))
    chosen_annexes = [annex_kind for annex_kind in ANNEXES[document.kind] if annexes and annex_kind in document.annexes]
    pages = []
    if AnnexKind.INITIATIVES in chosen_annexes:
        pages = build_initiative_pages(session, document, computed, last_day)
    pictures = defaultdict(list)
    for picture in document.pictures:
        pictures[picture.section_id].append(content_queries.to_exhibit(document, picture))
    return Draft(
        [db.from_row(DraftSection, section) for section in document.sections],
        computed,
        goals,
        {
            annex: build_annex(session, document, annex, computed=computed, goals=goals, pages=pages)
            for annex in chosen_annexes
        },
        document.explanations,
        annex_order=document.annexes,
        pictures=dict(pictures),
        board=content_queries.build_board_table(session, document.year) if is_annual else None,
        pages=pages,
        secret_names=sorted(name_queries.list_secret_names(session)),
        confirmed_figures=document.confirmed_figures or {},
    )


def _add_commitments(session: Session, computed: Statements) -> Statements:
    if computed.kind is not PaperKind.ANNUAL:
        return computed
    balance_day = date(computed.year, 12, 31)
    table = commitments.build_table(read_grants(session, as_of=balance_day), balance_day)
    return replace(computed, exhibits={**computed.exhibits, commitments.KEY: (table,)}) if table else computed


def _describe_goals_problem(session: Session, document: YearDocument, *, check_outdated: bool) -> str:
    """Return a warning if the year's goal results are not final or are outdated, else ""."""
    final_year = goal_queries.find_final_year(session, document.year)
    if final_year is None:
        return f"Resultaten av förbundets mål för {document.year} är inte fastställda."
    if check_outdated and document.state is DocumentState.DRAFTING and goal_queries.is_outdated(session, final_year):
        return (
            f"Underlaget för målen {document.year} har ändrats sedan de fastställdes, och dokumentet "
            "har de gamla siffrorna. Lås upp uppföljningen under Mål om de nya ska komma med."
        )
    return ""


def load_paper(session: Session, document: YearDocument) -> WholeDocument:
    """Return the printable document: built now for a draft, otherwise as it was frozen."""
    if document.state is not DocumentState.DRAFTING:
        return queries.load_frozen_paper(document)
    return documents.build_paper(session, document, build_draft(session, document), documents.DRAFT_LABEL)


def find_plan_for_consultation(session: Session, year: int) -> WholeDocument | None:
    """Return a year's unadopted verksamhetsplan, unless flawed, unconfirmed or naming a secret."""
    document = queries.map_documents_by_kind(session, year).get(PaperKind.PLAN)
    if document is None:
        return None
    if document.state is DocumentState.DRAFTING:
        draft = build_draft(session, document)
        if draft.scan_for_personal_numbers(document.path) or any(flaw.stops for flaw in draft.flaws):
            return None
    if document.state not in _UNADOPTED_STATES:
        return None
    paper, secret_names = (load_paper(session, document), name_queries.list_secret_names(session))
    return None if secrecy.find_names_in_paper(paper, secret_names) else paper


class FigureChanges(NamedTuple):
    """How today's figures differ from a frozen document: table captions and key amounts."""

    captions: Sequence[str]
    amounts: Sequence[str]


def find_changes_since_freeze(session: Session, document: YearDocument) -> FigureChanges | None:
    """Return what has changed since a document was frozen, if anything."""
    if not states.must_match_books(document.kind, document.state):
        return None
    current_tables = build_draft(session, document).tables
    if snapshots.hash_figures(current_tables) == document.figures_sha256:
        return None
    frozen = queries.load_frozen_paper(document)
    frozen_tables = [*iter_tables((*frozen.chapters, *frozen.annexes))]
    if frozen.edition < documents.EDITION:  # a table that came, went or got other rows says nothing of the figures
        shared_keys = {table.key for table in frozen_tables} & {table.key for table in current_tables}
        shared_keys = {key for key in shared_keys if key != "costs" and not key.startswith("amounts-")}
        frozen_tables = [table for table in frozen_tables if table.key in shared_keys]
        current_tables = tuple(table for table in current_tables if table.key in shared_keys)
    captions = snapshots.list_changed_tables(frozen_tables, earlier_form.restate(current_tables, frozen_tables))
    if not captions:
        return None
    return FigureChanges(captions, [*checks.describe_changed_key_amounts(frozen_tables, current_tables)])
