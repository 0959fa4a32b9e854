"""Shared by the year document services: locking, auditing, uploads and draft building."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass, replace
from datetime import date
from typing import TYPE_CHECKING, NamedTuple

from sqlalchemy.orm import Session

from app.association.register import services as register
from app.association.register.domain import RecordDirection
from app.documents.files.services import store, validate_upload
from app.finance.statements.domain import MissingInput, checks, thousands
from app.finance.statements.queries import build_statements
from app.funding.figures.domain import secrecy, snapshots
from app.funding.figures.domain.exhibits import WholeDocument, iter_tables
from app.funding.initiatives import queries as initiative_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db
from app.kernel.text.swedish import format_day
from app.reporting.annual_report import documents, domain, queries
from app.reporting.annual_report.domain import DOCUMENT_MACHINE, DocumentState, PaperKind
from app.reporting.annual_report.domain.outline import (
    ANNEXES,
    AnnexKind,
    Draft,
    Written,
)
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.queries import contents as content_queries
from app.reporting.annual_report.services.annexes import build_annex, build_initiative_pages
from app.reporting.goals import queries as goal_queries

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion

note = audit_log.Recorder("year_document")
advance = audit_log.Transitioner(DOCUMENT_MACHINE)


def locked_in(session: Session, document_id: int, state: DocumentState) -> YearDocument:
    """Lock and return a document, requiring it to be in the given state.

    Raises:
        DomainError: ``year_document.frozen`` or ``.not_proposed`` when it is in another state.
    """
    found = queries.document(session, document_id, locked=True)
    if found.state is state:
        return found
    if state is DocumentState.DRAFTING:
        raise DomainError("year_document.frozen")
    raise DomainError("year_document.not_proposed")


def check_day(day: date, first: date) -> None:
    """Reject a day before the earliest possible one, or in the future.

    Raises:
        DomainError: ``year_document.day_outside`` on ``day``.
    """
    if not first <= day <= clock.today():
        raise DomainError("year_document.day_outside", field="day", first=format_day(first))


@dataclass(frozen=True, slots=True)
class Upload:
    """A file as it was handed in."""

    filename: str
    content: bytes


def take_in(
    session: Session,
    actor: Actor | None,
    found: YearDocument,
    file: Upload,
    *,
    what: str,
    sender: str,
) -> FileVersion:
    """Store an upload and register it as incoming in the document's case (rule O1).

    Raises:
        DomainError: on ``file`` when it is not what its name says.
    """
    stored = store(
        session,
        actor=actor,
        kind="bilaga",
        title=what,
        filename=file.filename,
        media_type=validate_upload(file.filename, file.content),
        content=file.content,
    )
    register.register_record(
        session,
        actor=actor,
        case_id=db.or_404(found.case_id),
        content=what,
        direction=RecordDirection.IN,
        counterpart=sender,
        file_version_ids=[stored.id],
    )
    return stored


_BEFORE_THE_BOARD = {DocumentState.DRAFTING, DocumentState.PROPOSED}


def draft_of(session: Session, found: YearDocument, *, annexes: bool = True) -> Draft:
    """Build a document's draft with today's figures; ``annexes=False`` skips the annexes."""
    signed = queries.signed_tables(session, found.year - 1)
    computed = build_statements(session, found.kind, found.year, signed=signed, until=found.until)
    computed = thousands.convert_statements(computed) if found.in_thousands else computed
    goals = goal_queries.goals_table(
        session, found.year, results=found.kind is not PaperKind.PLAN, as_of=computed.as_of
    )
    last_day = computed.as_of or date(found.year, 12, 31)
    annual = goals and found.kind is PaperKind.ANNUAL
    if annual and (text := _goals_lack(session, found, whole=annexes)):
        open_goals = MissingInput(text, f"/mal/{found.year}", stops=False)
        computed = replace(computed, lacks=(*computed.lacks, open_goals))
    has_period = found.kind is PaperKind.INTERIM and "income_statement" in computed.exhibits
    if has_period and (text := domain.check_interim_period(last_day)):
        period = MissingInput(text, "/bokforing", stops=False)
        computed = replace(computed, lacks=(*computed.lacks, period))
    chosen = [one for one in ANNEXES[found.kind] if annexes and one in found.annexes]
    pages = []
    if AnnexKind.INITIATIVES in chosen:
        pages = build_initiative_pages(session, found, computed, last_day)
    pictures = defaultdict(list)
    for picture in found.pictures:
        pictures[picture.section_id].append(content_queries.to_exhibit(found, picture))
    is_annual = found.kind is PaperKind.ANNUAL
    return Draft(
        [db.from_row(Written, one) for one in found.sections],
        computed,
        goals,
        {
            annex: build_annex(session, found, annex, computed=computed, goals=goals, pages=pages)
            for annex in chosen
        },
        found.explanations,
        annex_order=found.annexes,
        pictures=dict(pictures),
        board=content_queries.build_board_table(session, found.year) if is_annual else None,
        pages=pages,
        secret_names=sorted(initiative_queries.list_secret_names(session)),
    )


def _goals_lack(session: Session, found: YearDocument, *, whole: bool) -> str:
    """Return a warning if the year's goal results are not final or are outdated, else ""."""
    final = goal_queries.final_year(session, found.year)
    if final is None:
        return f"Resultaten av förbundets mål för {found.year} är inte fastställda."
    if whole and found.state is DocumentState.DRAFTING and goal_queries.is_outdated(session, final):
        return (
            f"Underlaget för målen {found.year} har ändrats sedan de fastställdes, och dokumentet "
            "har de gamla siffrorna. Lås upp uppföljningen under Mål om de nya ska komma med."
        )
    return ""


def build_paper(
    session: Session, document: YearDocument, draft: Draft, state: str = ""
) -> WholeDocument:
    """Build the printable form of a draft, dated today."""
    today = clock.today()
    members = content_queries.list_member_names(session, document.year)
    board = queries.regulars(session, today)
    return documents.paper(document, draft, board, today, state, members=members)


def paper_of(session: Session, found: YearDocument) -> WholeDocument:
    """Return the printable document: built now for a draft, otherwise as it was frozen."""
    if found.state is not DocumentState.DRAFTING:
        return queries.frozen_paper(found)
    return build_paper(session, found, draft_of(session, found), documents.DRAFT)


def plan_for_members(session: Session, year: int) -> WholeDocument | None:
    """Return a year's verksamhetsplan for samråd, unless something would stop its freezing."""
    found = queries.of_year(session, year).get(PaperKind.PLAN)
    if found is None:
        return None
    if found.state is DocumentState.DRAFTING:
        draft = draft_of(session, found)
        if draft.finds(found.path) or any(one.stops for one in draft.flaws):
            return None
    if found.state not in _BEFORE_THE_BOARD:
        return None
    paper, names = paper_of(session, found), initiative_queries.list_secret_names(session)
    return None if secrecy.find_names_in_paper(paper, names) else paper


class Changes(NamedTuple):
    """How today's figures differ from a frozen document: table captions and key amounts."""

    captions: Sequence[str]
    amounts: Sequence[str]


def changed_since(session: Session, found: YearDocument) -> Changes | None:
    """Return what has changed since a document was frozen, if anything."""
    if not domain.follows_books(found.kind, found.state):
        return None
    now = draft_of(session, found).tables
    if snapshots.hash_figures(now) == found.figures_sha256:
        return None
    frozen = queries.frozen_paper(found)
    then = [*iter_tables((*frozen.chapters, *frozen.annexes))]
    if frozen.edition < documents.EDITION:  # a table that came or went says nothing of the figures
        shared = {table.key for table in then} & {table.key for table in now}
        then = [table for table in then if table.key in shared]
        now = tuple(table for table in now if table.key in shared)
    captions = snapshots.list_changed_tables(then, checks.drop_newer_tables(now, then))
    return (
        Changes(captions, [*checks.describe_changed_key_amounts(then, now)]) if captions else None
    )
