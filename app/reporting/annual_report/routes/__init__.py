"""The list and main page of year documents, shared route helpers, tasks and case panels."""

from __future__ import annotations

from collections.abc import Callable
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import Blueprint, abort, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.register.domain import CasePanel, DecisionCited
from app.association.register.services import map_decision_urls
from app.documents.files.domain import DOCX
from app.finance.statements.queries import list_part_year_end_dates
from app.funding.figures.domain.exhibits import iter_tables
from app.funding.figures.services import render_word, render_workbook
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Permission, is_auditor
from app.kernel.core.hooks import PanelLink, Task
from app.kernel.database import audit_log, db
from app.kernel.http import ui, web
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import (
    GET_POST,
    ViewResponse,
    download_xlsx,
    flash_and_redirect,
    redirect_to,
)
from app.kernel.mail import outbox
from app.kernel.text.swedish import join_words
from app.meetings.agenda.queries.by_link import list_person_ids_with_login
from app.reporting.annual_report import documents, domain, queries, services
from app.reporting.annual_report.domain import (
    READ_DOCUMENT,
    DocumentState,
    PaperKind,
    journey,
    outline,
)
from app.reporting.annual_report.domain.initiatives import InitiativePage
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.queries import secrecy
from app.reporting.annual_report.services.writing import begin

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.documents.sealing.models import PdfExport

pages = Blueprint("annual_report", __name__)

YEAR = "<int(min=2000, max=2100):year>"
NAME = f"<any({', '.join(domain.KIND_PATHS.values())}):name>"
ONE = f"/aret/{YEAR}/{NAME}"
KINDS = {name: kind for kind, name in domain.KIND_PATHS.items()}


def load(year: int, name: str, needed: Permission) -> YearDocument:
    """Load the document named in the URL, and check the user's permission for it."""
    found = db.or_404(queries.find(db.session(), KINDS[name], year))
    authorize(needed, found)
    return found


def only_in(found: YearDocument, *states: DocumentState) -> YearDocument:
    """Return the document if it is in one of the states; otherwise redirect to its page."""
    if found.state not in states:
        abort(redirect_to("annual_report.document", **_at(found)))
    return found


def load_draft(year: int, name: str) -> YearDocument:
    """Load a document for editing, redirecting a GET of one that is no longer a draft.

    A POST goes through, so that the service rejects it and the form is shown again.
    """
    found = load(year, name, domain.WRITE_DOCUMENT)
    return found if request.method == "POST" else only_in(found, DocumentState.DRAFTING)


def _at(found: YearDocument) -> dict[str, Any]:
    return {"year": found.year, "name": domain.KIND_PATHS[found.kind]}


@pages.app_template_global("year_document_url")
def address(found: YearDocument, page: str = "document", **more: Any) -> str:
    """Build the URL of one of a document's pages."""
    return url_for(f"annual_report.{page}", **_at(found), **more)


def act(service: Callable[..., object], found: YearDocument, **more: Any) -> None:
    """Run a service on a document in a transaction; a domain error becomes an error page."""
    with db.transaction() as session:
        service(session, actor=require_actor(), document_id=found.id, **more)


def done(sentence: str, found: YearDocument, page: str = "document", **more: Any) -> ViewResponse:
    """Flash a message and redirect to one of a document's pages."""
    return flash_and_redirect(sentence, f"annual_report.{page}", **_at(found), **more)


def state_tag(found: YearDocument) -> dict[str, str]:
    """Return the label and style of a document's state tag."""
    return {"state": domain.STATE_WORDS[found.state], "kind": domain.STATE_MARKS[found.state]}


@pages.get("/aret/dokument")
@requires(READ_DOCUMENT)
def index() -> ViewResponse:
    """List the documents by year, including those that are due to be started."""
    session, now = db.session(), clock.today().year
    rows = {(one.year, one.kind): state_tag(one) for one in queries.documents(session)}
    if require_actor().may(domain.WRITE_DOCUMENT):
        due = [
            (now - 1, PaperKind.ANNUAL),
            (now, PaperKind.PLAN),
            (now, PaperKind.ANNUAL),
            (now + 1, PaperKind.PLAN),
        ]
        due += (
            [(now, PaperKind.INTERIM)] if organisation.get_charter(session).interim_report else []
        )
        rows = {key: {"state": "Inte påbörjad"} for key in due} | rows
    years: dict[int, list[dict[str, str]]] = {}
    for year, kind in sorted(rows, key=lambda key: (-key[0], list(PaperKind).index(key[1]))):
        link = {"text": domain.title(kind, year), "href": domain.path(kind, year)}
        years.setdefault(year, []).append(link | rows[year, kind])
    return render_template("reporting/annual_report/index.html", years=years)


@pages.route(ONE, methods=GET_POST)
@requires(READ_DOCUMENT)
def document(year: int, name: str) -> ViewResponse:
    """Show a document's progress and next step; a POST creates the document."""
    session, actor, kind = db.session(), require_actor(), KINDS[name]
    if request.method == "POST":
        authorize(domain.WRITE_DOCUMENT, kind)
        with db.transaction():
            begin(session, actor=actor, kind=kind, year=year)
        return web.redirect_to("annual_report.document", year=year, name=name)
    found = queries.find(session, kind, year)
    if found is None or not actor.may(READ_DOCUMENT, found):
        return render_template(
            "reporting/annual_report/unbegun.html",
            name=domain.title(kind, year),
            may_write=actor.may(domain.WRITE_DOCUMENT),
            too_early=year > domain.last_year_to_begin(kind, clock.today()),
            earlier=queries.before(session, kind, year),
            sent_back=queries.sent_back(session, found) or queries.withdrawn(session, found),
        )
    step = journey.next_step(queries.standing(session, found))
    drafting = found.state is DocumentState.DRAFTING
    return render_template(
        "reporting/annual_report/draft.html" if drafting else "reporting/annual_report/frozen.html",
        found=found,
        tag=state_tag(found),
        step=step,
        withdrawn=queries.withdrawn(session, found),
        publication_version=queries.publication_version(session, found),
        steps=_steps(found, step.stage),
        entries=audit_log.list_entries(session, found),
        **(_drafted if drafting else _frozen)(session, found),
    )


def _steps(found: YearDocument, current: journey.Stage | None) -> list[dict[str, str]]:
    every = journey.stages(found.kind)
    now = every.index(current) if current else len(every)
    days = {
        journey.Stage.DECIDE: found.adopted_on or found.meeting_on,
        journey.Stage.SIGN: found.signed_on,
        journey.Stage.AUDIT: found.audited_on,
    }
    return ui.stepper({one.value: ui.day_and_month(days.get(one)) for one in every}, now)


def flaw_lines(found: YearDocument, flaws: list[outline.Flaw]) -> list[dict[str, str]]:
    """Build the "Det här saknas" rows, each linking to the page where the flaw is fixed."""

    def where(one: outline.Flaw) -> str:
        if one.section_id:
            return address(found, "section", section_id=one.section_id)
        if one.initiative_id:
            return address(found, "initiative", initiative_id=one.initiative_id)
        return address(found, "checks") if one.check else one.href

    return [
        {"text": one.text, "href": where(one), "kind": "missing" if one.stops else "warning"}
        for one in flaws
    ]


def section_state(draft: outline.Draft, one: outline.Written) -> tuple[str, str]:
    """Return the style and label of a section's status tag."""
    if one.text and any(remark.stops for remark in draft.remarks(one)):
        return "missing", f"Från {one.from_year}, se fälten" if one.from_year else "Rätta ett fält"
    if one.from_year:
        return "warning", f"Från {one.from_year}"
    if one.text or one.id in draft.pictures:
        return "done", "Skrivet"
    usual = outline.usual(draft.computed.kind, one.key)
    if usual.required:
        return "missing", "Text saknas"
    return "coming", "Räknas fram" if usual.exhibits else "Valfritt"


def _drafted(session: Session, found: YearDocument) -> dict[str, Any]:
    draft = services.draft_of(session, found)
    rows, numbers = [], draft.numbers
    for one in (section for section in draft.sections if not section.is_annex):
        kind, state = section_state(draft, one)
        href = address(found, "section", section_id=one.id)
        rows.append(
            {"id": one.id, "anchor": f"avsnitt-{one.id}", "text": one.heading, "href": href}
            | {"kind": kind, "state": state, "number": numbers.get(one.id, "")}
            | {"note": "Skrivs ut bland noterna" if draft.is_note(one) else ""}
        )
    # The section list already shows the warnings about sections.
    flaws = [one for one in draft.flaws if one.stops or not one.section_id]
    days = list_part_year_end_dates(session, found.year) if found.kind is PaperKind.INTERIM else []
    return {
        "rows": rows,
        "periods": days,
        "sent_back": queries.sent_back(session, found),
        "until": found.until if found.until in days else max(days, default=None),
        "flaws": flaw_lines(found, flaws),
        "annexes": _list_annex_rows(found, draft),
        "initiatives": [_build_initiative_row(found, page) for page in draft.pages],
        "cover": draft.cover,
        "checks": len(draft.checks),
    }


def _list_annex_rows(document: YearDocument, draft: outline.Draft) -> list[dict[str, Any]]:
    own = {section.key: section for section in draft.sections if section.is_annex}
    rows: list[dict[str, Any]] = []
    numbers = draft.annex_numbers
    for key in draft.chosen_annexes:
        kind, state, href = "coming", "Räknas fram" if key in numbers else "Tom", ""
        if key in own:
            kind, state = section_state(draft, own[key])
            href = address(document, "section", section_id=own[key].id)
        rows.append(
            {
                "id": key,
                "text": draft.get_annex_name(key),
                "href": href,
                "kind": kind,
                "state": state,
                "number": numbers.get(key, ""),
            }
        )
    return rows


def _build_initiative_row(document: YearDocument, page: InitiativePage) -> dict[str, str]:
    kind, state = ("done", "Granskad") if page.is_reviewed else ("coming", "Ingen text")
    if page.needs_review:
        kind, state = "warning", "Inte granskad"
    href = address(document, "initiative", initiative_id=page.facts.id)
    return {"text": page.facts.name, "href": href, "kind": kind, "state": state}


def _frozen(session: Session, found: YearDocument) -> dict[str, Any]:
    actor, awaited = require_actor(), queries.awaited(session, found)
    able = list_person_ids_with_login(session) if awaited else ()
    cited = [DecisionCited(found.record_id, found.paragraph_label)] if found.record_id else []
    return {
        "may_write": actor.may(domain.WRITE_DOCUMENT),
        "is_public": secrecy.is_public(session, found),
        "may_audit": actor.may(domain.HAND_IN_AUDIT),
        "awaited": awaited,
        "no_login": join_words(one.name for one in awaited if one.person_id not in able),
        "may_sign": any(one.person_id == actor.person_id for one in awaited),
        "how": documents.how,
        "letter_of": outbox.get_status,
        "changed": services.changed_since(session, found),
        "export": queries.sealed(session, found),
        "decision_href": next(iter(map_decision_urls(session, actor, cited).values()), ""),
        "meeting": queries.meeting(session, found),
        "answers": queries.members_answers(session, found) if found.audit_id else [],
    }


@pages.get(f"{ONE}/text")
@requires(READ_DOCUMENT)
def read(year: int, name: str) -> ViewResponse:
    """Show the whole document as it is printed."""
    found = load(year, name, READ_DOCUMENT)
    paper = services.paper_of(db.session(), found)
    changed = services.changed_since(db.session(), found)
    return render_template(
        "reporting/annual_report/read.html",
        found=found,
        paper=paper,
        tag=state_tag(found),
        changed=changed,
    )


@pages.get(f"{ONE}/dokument.docx")
@requires(READ_DOCUMENT)
def word(year: int, name: str) -> ViewResponse:
    """Download the Word file: the stored one, or a freshly rendered draft."""
    session, found = db.session(), load(year, name, READ_DOCUMENT)
    if found.state is not DocumentState.DRAFTING:
        return web.download_stored(db.or_404(found.final or found.frozen))
    content = render_word(session, services.paper_of(session, found))
    return web.download(content, filename=f"{found.title}, utkast.docx", media_type=DOCX)


@pages.get(f"{ONE}/tabeller.xlsx")
@requires(READ_DOCUMENT)
def workbook(year: int, name: str) -> ViewResponse:
    """Download the document's tables as an Excel file."""
    found = load(year, name, READ_DOCUMENT)
    paper = services.paper_of(db.session(), found)
    content = render_workbook(found.title, iter_tables((*paper.chapters, *paper.annexes)))
    return download_xlsx(content, found.title)


@pages.get(f"{ONE}/filer/<int:file_id>")
@requires(READ_DOCUMENT)
def file(year: int, name: str, file_id: int) -> ViewResponse:
    """Download the frozen file, or another file that belongs to the document."""
    found = load(year, name, READ_DOCUMENT)
    return web.download_stored(queries.file_of(db.session(), found, file_id))


def tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """List the user's tasks for the documents that have been frozen."""
    if not actor.may(READ_DOCUMENT):
        return []
    return [task for one in queries.under_way(session) if (task := _task(session, actor, one))]


def _task(session: Session, actor: Actor, found: YearDocument) -> Task | None:
    if found.state is DocumentState.ADOPTED and actor.may(domain.SIGN_DOCUMENT):
        if any(one.person_id == actor.person_id for one in queries.awaited(session, found)):
            text, due = f"Underteckna {found.title.lower()}", date(found.year + 1, 3, 31)
            return Task(text, address(found, "sign"), due, mine=True, act="Läs och underteckna")
    elif found.state is DocumentState.SIGNED and is_auditor(actor, None):
        text = f"Lämna revisionsberättelsen för {found.year}"
        return Task(text, address(found, "audit"), mine=True)
    if not actor.may(domain.WRITE_DOCUMENT):
        return None
    if found.state is DocumentState.DRAFTING:
        return Task(f"{found.title}: gör klart och lås igen", found.path)
    step = journey.next_step(queries.standing(session, found))
    if not step.page or step.stage is journey.Stage.AUDIT:
        return None
    href = f"{found.path}/{step.page}"
    return Task(f"{found.title}: {step.label.lower()}", href, others=step.page == "ansvarsfrihet")


def case_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Build the case page's panel with a link to the case's year document."""
    found = queries.of_case(session, case.id)
    if found is None or not actor.may(READ_DOCUMENT, found):
        return CasePanel()
    said = "Ersatt av en rättad version" if found.replaced_on else domain.STATE_WORDS[found.state]
    link = PanelLink(found.title, address(found), note=said)
    return CasePanel("Årets dokument", (link,))


def withheld_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Build the office's panel of documents that a case's secrecy keeps off the web (rule O3)."""
    if not (case.confidentiality_provision and actor.may(domain.WRITE_DOCUMENT)):
        return CasePanel()
    note = "Dokumentet nämner en insats med sekretess."
    links = tuple(
        PanelLink(document.title, address(document), note, "Pröva om det kan publiceras", "warning")
        for document in secrecy.list_withheld(session, case.id)
    )
    return CasePanel("Visas inte längre på webben", links)


def may_read_pdf(session: Session, actor: Actor | None, export: PdfExport) -> bool:
    """Say whether somebody may read the sealed PDF of a document of the year."""
    found = queries.of_final(session, export.source_id)
    return found is not None and READ_DOCUMENT.allows(actor, found)
