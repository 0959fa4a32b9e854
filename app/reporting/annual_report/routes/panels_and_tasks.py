"""What a year document adds to *Att göra* and to its case's page, and who may read its PDF."""

from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.register.domain.matters import CasePanel
from app.kernel.core.actor import Actor, is_auditor
from app.kernel.core.panels import PanelLink
from app.kernel.core.todo import Task
from app.reporting.annual_report import notifications, queries, services
from app.reporting.annual_report.domain import progress, states
from app.reporting.annual_report.domain.states import DocumentState
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.queries import secrecy
from app.reporting.annual_report.routes.document_page import build_step_url
from app.reporting.annual_report.routes.page_helpers import address

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.documents.sealing.models import PdfExport


def list_document_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """List the user's tasks for the documents that have been frozen."""
    if not actor.may(states.READ_DOCUMENT):
        return []
    tasks = (_find_task(session, actor, row) for row in queries.list_documents_in_progress(session))
    return [task for task in tasks if task]


def _find_task(session: Session, actor: Actor, year_document: YearDocument) -> Task | None:
    """Return the user's next task for a document: to sign, to audit, or the office's."""
    if year_document.state is DocumentState.ADOPTED and actor.may(states.SIGN_DOCUMENT):
        if any(signer.person_id == actor.person_id for signer in queries.list_awaited_signers(session, year_document)):
            text = f"Underteckna {year_document.title.lower()}"
            due = notifications.compute_signing_deadline(session, year_document)
            return Task(text, address(year_document, "sign"), due, mine=True, act="Läs och underteckna")
    elif year_document.state is DocumentState.SIGNED and is_auditor(actor, None):
        text = f"Lämna revisionsberättelsen för {year_document.year}"
        return Task(text, address(year_document, "audit"), mine=True)
    return _find_office_task(session, year_document) if actor.may(states.WRITE_DOCUMENT) else None


def _find_office_task(session: Session, year_document: YearDocument) -> Task | None:
    if year_document.state is DocumentState.DRAFTING:
        return Task(f"{year_document.title}: gör klart och lås igen", year_document.path)
    is_undecided = year_document.state is DocumentState.PROPOSED and not year_document.record_id
    if is_undecided and services.find_changes_since_freeze(session, year_document):
        text = f"{year_document.title}: se över siffrorna, som har ändrats efter låsningen"
        return Task(text, year_document.path, year_document.meeting_on)
    if year_document.state is DocumentState.ADOPTED:
        awaited = queries.list_awaited_signers(session, year_document)
        if not awaited or any(signer.has_left or signer.replaces_id for signer in awaited):
            text = f"{year_document.title}: följ upp underskrifterna efter ändringen i styrelsen"
            return Task(text, f"{year_document.path}#underskrifter")
    step = progress.next_step(queries.load_progress(session, year_document))
    if not step.page or step.stage is progress.Stage.AUDIT:
        return None
    href = build_step_url(session, year_document, step)
    text = f"{year_document.title}: {step.label.lower()}"
    if step.page != "ansvarsfrihet":
        return Task(text, href)
    discharges = notifications.list_awaited_discharges(session, year_document)
    return Task(text, href, min((discharge.due_on for discharge in discharges), default=None), others=True)


def build_case_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Build the case page's panel with a link to the case's year document."""
    year_document = queries.find_document_by_case(session, case.id)
    if year_document is None or not actor.may(states.READ_DOCUMENT, year_document):
        return CasePanel()
    state_label = (
        "Ersatt av en rättad version" if year_document.replaced_on else states.STATE_LABELS[year_document.state]
    )
    link = PanelLink(year_document.title, address(year_document), note=state_label)
    return CasePanel("Årets dokument", (link,))


def build_withheld_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Build the office's panel of documents that a case's secrecy keeps off the web (rule O3)."""
    if not (case.confidentiality_provision and actor.may(states.WRITE_DOCUMENT)):
        return CasePanel()
    note = "Dokumentet nämner en insats med sekretess."
    links = tuple(
        PanelLink(document.title, address(document), note, "Pröva om det kan publiceras", "warning")
        for document in secrecy.list_withheld_documents(session, case.id)
    )
    return CasePanel("Visas inte längre på webben", links)


def may_read_pdf(session: Session, actor: Actor | None, export: PdfExport) -> bool:
    """Say whether somebody may read a PDF of a document of the year."""
    year_document = queries.find_document_by_file(session, export.source_id)
    return year_document is not None and states.READ_DOCUMENT.allows(actor, year_document)
