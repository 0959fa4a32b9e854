"""What other pages show of the documents of the year: tasks, the case's panel, the PDF."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.annual_report import queries
from app.annual_report.domain import STATE_WORDS, DocumentState, journey
from app.annual_report.domain.journey import Stage
from app.annual_report.models import YearDocument
from app.annual_report.policies import READ_DOCUMENT, SIGN_DOCUMENT, WRITE_DOCUMENT
from app.annual_report.routes.loading import address
from app.kernel.actor import Actor, auditor
from app.kernel.hooks import PanelLink, Task
from app.registry.domain import CasePanel

if TYPE_CHECKING:
    from app.registry.models import Case
    from app.sealing.models import PdfExport


def tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """Return what this person has to do about the frozen documents."""
    if not actor.may(READ_DOCUMENT):
        return []
    return [task for one in queries.under_way(session) if (task := _task(session, actor, one))]


def _task(session: Session, actor: Actor, found: YearDocument) -> Task | None:
    if found.state is DocumentState.ADOPTED and actor.may(SIGN_DOCUMENT):
        if any(one.person_id == actor.person_id for one in queries.awaited(session, found)):
            text, due = f"Skriv under {found.title.lower()}", date(found.year + 1, 3, 31)
            return Task(text, address(found, "sign"), due, mine=True, act="Läs och skriv under")
    elif found.state is DocumentState.SIGNED and auditor(actor, None):
        text = f"Lämna revisionsberättelsen för {found.year}"
        return Task(text, address(found, "audit"), mine=True)
    if not actor.may(WRITE_DOCUMENT):
        return None
    if found.state is DocumentState.DRAFTING:
        return Task(f"{found.title}: gör klart och lås igen", found.path)
    step = journey.next_step(queries.standing(session, found))
    if not step.page or step.stage is Stage.AUDIT:
        return None
    href = f"{found.path}/{step.page}"
    return Task(f"{found.title}: {step.label.lower()}", href, others=step.page == "ansvarsfrihet")


def case_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Return the way from a case to its document."""
    found = queries.of_case(session, case.id)
    if found is None or not actor.may(READ_DOCUMENT, found):
        return CasePanel()
    said = "Ersatt av en rättad version" if found.replaced_on else STATE_WORDS[found.state]
    link = PanelLink(found.title, address(found), note=said)
    return CasePanel("Årets dokument", (link,))


def may_read_pdf(session: Session, actor: Actor | None, export: PdfExport) -> bool:
    """Say whether somebody may read the sealed PDF of a document of the year."""
    found = queries.of_final(session, export.source_id)
    return found is not None and READ_DOCUMENT.allows(actor, found)
