"""Save reported figures and their breakdowns (such as reasons for ending), and render reports as Word or Excel.

A Word report's table of contents gets its page numbers from a trial rendering; see ``contents_pages``.
"""

from collections.abc import Iterable
from dataclasses import asdict, replace
from datetime import UTC, date, datetime, time
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.documents.files import services as files
from app.documents.kinds import RAPPORT
from app.documents.word import Properties, Rendered, marks
from app.funding.figures import queries
from app.funding.figures.documents import Block, build_report_context, build_workbook, list_contents, with_entry_values
from app.funding.figures.domain.exhibits import Table, WholeDocument
from app.funding.figures.domain.goals import JudgedGoal
from app.funding.figures.domain.measures import UNKNOWN, BreakdownChoice, FigureCount
from app.funding.figures.models import Breakdown, Figure, FigureBatch, Goal
from app.funding.figures.services import contents_pages
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


_record_audit = audit_log.Recorder("breakdown")
# Keys in a Word file's data:
_PAGE = "sida"  # the page of an entry in the table of contents
_FINAL_PAGE = "sida_som_faststalld"  # its page in the adopted form of the document
_IS_PROBE = "provas"  # prints markers around an entry's page number, so that it can be read from the PDF
_LAYOUT = "layout_sha256"  # of the file as rendered at freezing; another template or letterhead gives another checksum


def save_batch(
    session: Session,
    *,
    actor: Actor,
    subject: audit_log.HasIdentity,
    source: str,
    counts: Iterable[FigureCount],
    goals: Iterable[JudgedGoal],
    replaces_id: int | None,
    reason: str,
) -> FigureBatch:
    """Save an immutable batch of figures and goals; the caller writes the audit log."""
    batch = FigureBatch(
        subject_type=subject.__tablename__,
        subject_id=subject.id,
        source=source,
        given_at=clock.now(),
        given_by=actor.name,
        replaces_id=replaces_id,
        reason=reason,
    )
    session.add(batch)
    session.flush()
    session.add_all(Figure(batch_id=batch.id, **asdict(count)) for count in counts)
    session.add_all(Goal(batch_id=batch.id, **asdict(goal)) for goal in goals)
    return batch


def save_breakdown(session: Session, *, actor: Actor, choice: BreakdownChoice) -> None:
    """Change a breakdown, or add one that has no key yet.

    Raises:
        DomainError: ``breakdown.unknown_stays``, ``.twice``, ``.years``, ``.used``.
    """
    others = {option.key: option for option in queries.list_breakdown_choices(session)}
    before = others.pop(choice.key, None)
    if choice.key in UNKNOWN:  # the built-in options "Okänd"
        raise DomainError("breakdown.unknown_stays")
    names = {option.name.casefold() for option in others.values() if option.listing is choice.listing}
    if choice.name.casefold() in names:
        raise DomainError("breakdown.twice", field="name")
    if choice.last_year and not choice.is_asked_in(choice.last_year):  # the last year is before the first
        raise DomainError("breakdown.years", field="last_year")
    # ``common`` is the standard class by which years are compared, so changing it would reclassify stored figures.
    if before and before.common is not choice.common and queries.is_breakdown_used(session, choice.key):
        raise DomainError("breakdown.used", field="common")
    if not before:
        choice = replace(choice, key=f"own{len(others)}")
    row = queries.find_breakdown(session, choice.key) or Breakdown()
    for name, value in asdict(choice).items():
        setattr(row, name, value)
    session.add(row)
    log_text = f"{'ändrade' if before else 'lade till'} {choice.name} i rapporternas indelningar"
    _record_audit(session, actor, row, "saved", log_text, before=asdict(before) if before else {})


def render_workbook(title: str, tables: Iterable[Table]) -> bytes:
    """Return the tables as an Excel file, a sheet for each."""
    return build_workbook(title, tables, clock.today())


def render_word(session: Session, document: WholeDocument, mark: marks.Mark | None = None) -> bytes:
    """Render a document in the association's Word template, as a draft unless ``mark`` says otherwise.

    Unless it is a draft, its contents get page numbers where ``contents_pages`` can measure them.
    """
    data = build_word_data(session, document)
    if mark and not mark.is_draft:
        data = with_entry_values(data, _PAGE, _measure_pages(session, data))
    return _render(session, data, mark).content


def store_as_word(
    session: Session,
    document: WholeDocument,
    *,
    actor: Actor | None,
    filename: str,
    after: FileVersion | None = None,
    when_final: WholeDocument | None = None,
) -> FileVersion:
    """Store a document as a Word file: a new one, or a new version ``after`` another.

    ``when_final`` is the document as it will read once adopted. Its page numbers are measured now and stored with the
    file's data, for ``store_final_word``.
    """
    data = build_word_data(session, document)
    pages = _measure_pages(session, data)
    final_pages = _measure_pages(session, build_word_data(session, when_final)) if pages and when_final else []
    data = with_entry_values(data, _PAGE, pages)
    data = with_entry_values(data, _FINAL_PAGE, final_pages)
    if final_pages:  # the checksum later shows whether the layout, and so these page numbers, are still the same
        data[_LAYOUT] = _render(session, data, marks.EXAMPLE).sha256
    # The first file is labelled "Låst handling", since "version 1" could be mistaken for the budget's own version.
    mark = None if after else files.mark_version(data, None, label="Låst handling")
    return files.render_and_store(
        session, RAPPORT, data, _build_properties(data), actor=actor, filename=filename, after=after, mark=mark
    )


def store_final_word(
    session: Session, document: WholeDocument, *, actor: Actor | None, frozen: FileVersion
) -> FileVersion:
    """Store the adopted form of a frozen document as its next version.

    This runs in a signature's transaction, where pages cannot be measured, so it falls back on the stored numbers.
    """
    data = build_word_data(session, document)
    pages = _measure_pages(session, data) or _recall_final_pages(session, frozen)
    data = with_entry_values(data, _PAGE, pages)
    mark = files.mark_copy("Fastställd,", frozen)
    return files.render_and_store(
        session, RAPPORT, data, _build_properties(data), actor=actor, filename=frozen.filename, after=frozen, mark=mark
    )


def _recall_final_pages(session: Session, frozen: FileVersion) -> list[str]:
    """Return the page numbers that were stored at freezing, or none if the template or letterhead has changed since."""
    data = db.require(frozen.data)
    pages = [entry[_FINAL_PAGE] for entry in list_contents(data) if _FINAL_PAGE in entry]
    return pages if pages and _render(session, data, marks.EXAMPLE).sha256 == data[_LAYOUT] else []


def _measure_pages(session: Session, data: Block) -> list[str]:
    """Return the page of each entry in the table of contents; none without a cover page or a way to measure."""
    measure = contents_pages.find_measure(session) if data["framsida"] else None
    if measure is None:
        return []
    probe = with_entry_values(data, _IS_PROBE, [True] * len(list_contents(data)))
    return measure(_render(session, probe, marks.EXAMPLE).content)  # any mark will do, since all take equal room


def build_word_data(session: Session, document: WholeDocument) -> Block:
    """Return a document as the data of the template ``rapport``."""
    return build_report_context(document, organisation.get_association(session), "Styrelsen")


def _build_properties(data: Block) -> Properties:
    return RAPPORT.properties(data, datetime.combine(date.fromisoformat(data["datum"]), time(12), UTC))


def _render(session: Session, data: Block, mark: marks.Mark | None) -> Rendered:
    return files.render_document(session, RAPPORT, data, _build_properties(data), mark=mark)
