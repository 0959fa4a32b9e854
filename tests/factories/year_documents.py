"""An årsredovisning for 2016 taken through its life by the services, as far as a test wants it."""

from datetime import date
from typing import Any

from sqlalchemy.orm import Session

from app.association.register.domain.rulings import Verdict
from app.devtools.seed_files import one_page_pdf
from app.finance.books import queries as book_queries
from app.finance.books import services as books
from app.finance.books.domain.states import AccountChart
from app.finance.statements.domain.tables import PaperKind
from app.kernel.core import clock
from app.reporting.annual_report import queries, services
from app.reporting.annual_report.domain import outline
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.services import adoption, drafts, signatures
from tests.factories import decisions, meetings
from tests.factories.cycle import office
from tests.factories.people import World
from tests.support.snapshots import snapshot

SCAN = services.Upload("Underskrifter.pdf", one_page_pdf("Underskrifter"))
AUDIT = services.Upload("Revisionsberättelse.pdf", one_page_pdf("Revisionsberättelse"))


def sie(year: int = 2016, *, costs: int = 900_000, equity: int = 200_000) -> bytes:
    """Return a year's books: 1 000 000 kr in, ``costs`` out, the rest in the bank."""
    lines = (
        '#FLAGGA 0\n#FORMAT PC8\n#SIETYP 1\n#FNAMN "Förbundet"\n#KPTYP EUBAS97',
        f"#RAR 0 {year}0101 {year}1231",
        '#KONTO 1930 "Bank"\n#KONTO 2067 "Balanserat resultat"',
        '#KONTO 3010 "Bidrag från staten"\n#KONTO 5010 "Lokalhyra"',
        f"#IB 0 1930 {equity}\n#UB 0 1930 {equity + 1_000_000 - costs}",
        f"#IB 0 2067 -{equity}\n#UB 0 2067 -{equity}",
        f"#RES 0 3010 -1000000\n#RES 0 5010 {costs}",
    )
    return "\n".join(lines).encode("cp437")


def import_books(
    session: Session, world: World, year: int = 2016, month: int = 12, day: int = 31, **amounts: int
) -> None:
    """Read in a year's books and use them."""
    actor = office(world)
    imported_book = books.add_book(session, actor=actor, upload=books.parse_upload("bok.se", sie(year, **amounts)))
    period = books.Period(date(year, month, day), AccountChart.BAS, imported_book.dimension)
    books.confirm_period(session, actor=actor, book=imported_book, version=imported_book.version_id, period=period)
    places = book_queries.suggest_placements(session, imported_book)
    books.place_accounts(session, actor=actor, book=imported_book, version=imported_book.version_id, places=places)
    books.use_book(session, actor=actor, book=imported_book, version=imported_book.version_id)


def write_section(session: Session, world: World, document: YearDocument, key: str, text: str) -> None:
    """Write the section with a key."""
    candidate = next(section for section in document.sections if section.key == key)
    section_args = {"document_id": document.id, "section_id": candidate.id, "version": candidate.version_id}
    drafts.save_section(session, actor=office(world), **section_args, heading=candidate.heading, text=text)


def create_written_document(
    session: Session, world: World, kind: PaperKind = PaperKind.ANNUAL, year: int = 2016
) -> YearDocument:
    """Begin a document and write the sections that it must have."""
    document = drafts.create_document(session, actor=office(world), kind=kind, year=year)
    for section in outline.OUTLINES[kind]:
        if section.required:
            write_section(session, world, document, section.key, f"Om {section.heading.lower()} {{{{ar}}}}.")
    return document


@snapshot
def create_frozen_report(session: Session, world: World) -> YearDocument:
    """Freeze the årsredovisning, whose result is 100 000 kr."""
    import_books(session, world)
    document = create_written_document(session, world)
    write_section(session, world, document, "events", "Resultatet blev {{resultat}}.")
    adoption.freeze_document(session, actor=office(world), document_id=document.id)
    return document


def place_on_agenda(session: Session, world: World, document: YearDocument) -> None:
    """Put a proposal on the agenda of a meeting of today."""
    meeting = meetings.create_meeting(session, world, held_on=clock.today())
    adoption.place_on_agenda(session, actor=office(world), document_id=document.id, meeting_id=meeting.id)


def decide(session: Session, document: YearDocument, verdict: Verdict = Verdict.ADOPT, **paragraph: Any) -> None:
    """Let an attested § of today rule on the file that is frozen now."""
    ruling = decisions.build_ruling(session, document.case_id, verdict)
    decisions.record_paragraph(session, document.case_id, ruling=ruling, **paragraph)


@snapshot
def create_adopted_report(session: Session, world: World) -> YearDocument:
    """Let the board adopt the årsredovisning today."""
    document = create_frozen_report(session, world)
    place_on_agenda(session, world, document)
    decide(session, document)
    return document


def sign_on_paper(session: Session, world: World, document: YearDocument, part: slice) -> None:
    """Register paper signatures for a slice of the awaited signers."""
    person_ids = [signer.person_id for signer in queries.list_awaited_signers(session, document)[part]]
    document_args = {"actor": office(world), "document_id": document.id}
    signatures.sign_on_paper(session, **document_args, person_ids=person_ids, day=clock.today(), file=SCAN)


@snapshot
def create_signed_report(session: Session, world: World) -> YearDocument:
    """Let every regular sign."""
    document = create_adopted_report(session, world)
    sign_on_paper(session, world, document, slice(None))
    return document
