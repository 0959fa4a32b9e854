"""The list and main page of year documents, shared route helpers, tasks and case panels."""

from collections.abc import Callable
from datetime import date
from typing import TYPE_CHECKING, Any

from flask import Blueprint, abort, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain import CasePanel, DecisionCited
from app.association.register.services.hooks import map_decision_urls
from app.decisions.matters.routes import list_between_notes
from app.decisions.matters.services import list_locked_adoptions
from app.documents.files.domain import DOCX
from app.documents.signed_papers.queries import describe_scans
from app.finance.statements.queries import list_part_year_end_dates
from app.funding.figures.domain.exhibits import iter_tables
from app.funding.figures.services import render_word, render_workbook
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Permission, is_auditor
from app.kernel.core.panels import PanelLink
from app.kernel.core.todo import Task
from app.kernel.database import audit_log, db
from app.kernel.http import ui, web
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, download_xlsx, flash_and_redirect, redirect_to
from app.kernel.mail import outbox
from app.kernel.text.swedish import join_words
from app.meetings.agenda.queries.summons.personal_links import list_person_ids_with_login
from app.reporting.annual_report import documents, domain, notifications, queries, services
from app.reporting.annual_report.domain import READ_DOCUMENT, DocumentState, PaperKind, outline, progress
from app.reporting.annual_report.domain.initiatives import InitiativePage
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.queries import secrecy
from app.reporting.annual_report.services.drafts import create_document

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.documents.sealing.models import PdfExport

pages = Blueprint("annual_report", __name__)

YEAR_SEGMENT = "<int(min=2000, max=2100):year>"
KIND_SEGMENT = f"<any({', '.join(domain.KIND_PATHS.values())}):name>"
DOCUMENT_PATH = f"/aret/{YEAR_SEGMENT}/{KIND_SEGMENT}"
KINDS_BY_SLUG = {name: kind for kind, name in domain.KIND_PATHS.items()}


def get_document_or_404(year: int, slug: str, permission: Permission) -> YearDocument:
    """Load the document named in the URL, and check the user's permission for it."""
    year_document = db.or_404(queries.find_document(db.session(), KINDS_BY_SLUG[slug], year))
    authorize(permission, year_document)
    return year_document


def redirect_unless_state(year_document: YearDocument, *states: DocumentState) -> YearDocument:
    """Return the document if it is in one of the states; otherwise redirect to its page."""
    if year_document.state not in states:
        abort(redirect_to("annual_report.document", **_url_args(year_document)))
    return year_document


def get_draft_for_editing(year: int, slug: str) -> YearDocument:
    """Load a document for editing, redirecting a GET of one that is no longer a draft.

    A POST goes through, so that the service rejects it and the form is shown again.
    """
    year_document = get_document_or_404(year, slug, domain.WRITE_DOCUMENT)
    return year_document if request.method == "POST" else redirect_unless_state(year_document, DocumentState.DRAFTING)


def _url_args(year_document: YearDocument) -> dict[str, Any]:
    return {"year": year_document.year, "name": domain.KIND_PATHS[year_document.kind]}


@pages.app_template_global("year_document_url")
def address(year_document: YearDocument, page: str = "document", **more: Any) -> str:
    """Build the URL of one of a document's pages."""
    return url_for(f"annual_report.{page}", **_url_args(year_document), **more)


def run_document_service(service: Callable[..., object], year_document: YearDocument, **service_kwargs: Any) -> None:
    """Run a service on a document in a transaction; a domain error becomes an error page."""
    with db.transaction() as session:
        service(session, actor=require_actor(), document_id=year_document.id, **service_kwargs)


def redirect_with_message(
    message: str, year_document: YearDocument, page: str = "document", **url_args: Any
) -> ViewResponse:
    """Flash a message and redirect to one of a document's pages."""
    return flash_and_redirect(message, f"annual_report.{page}", **_url_args(year_document), **url_args)


def render_confirmation(document: YearDocument, question: str, consequence: str, label: str) -> ViewResponse:
    texts = {"question": question, "consequence": consequence, "label": label}
    return render_template("reporting/annual_report/confirm.html", document=document, **texts)


def state_tag(year_document: YearDocument) -> dict[str, str]:
    """Return the label and style of a document's state tag."""
    return {"state": domain.STATE_LABELS[year_document.state], "kind": domain.STATE_MARKS[year_document.state]}


@pages.get("/aret/dokument")
@requires(READ_DOCUMENT)
def index() -> ViewResponse:
    """List the documents by year, including those that are due to be started."""
    session, this_year = db.session(), clock.today().year
    rows = {(row.year, row.kind): state_tag(row) for row in queries.list_documents(session)}
    if require_actor().may(domain.WRITE_DOCUMENT):
        due_keys = [
            (this_year - 1, PaperKind.ANNUAL),
            (this_year, PaperKind.PLAN),
            (this_year, PaperKind.ANNUAL),
            (this_year + 1, PaperKind.PLAN),
        ]
        due_keys += [(this_year, PaperKind.INTERIM)] if settings_queries.get_charter(session).interim_report else []
        rows = {key: {"state": "Inte påbörjad"} for key in due_keys} | rows
    years: dict[int, list[dict[str, str]]] = {}
    for year, kind in sorted(rows, key=lambda key: (-key[0], list(PaperKind).index(key[1]))):
        link = {"text": domain.format_title(kind, year), "href": domain.document_path(kind, year)}
        years.setdefault(year, []).append(link | rows[year, kind])
    return render_template("reporting/annual_report/index.html", years=years)


@pages.route(DOCUMENT_PATH, methods=GET_POST)
@requires(READ_DOCUMENT)
def document(year: int, name: str) -> ViewResponse:
    """Show a document's progress and next step; a POST creates the document."""
    session, actor, kind = db.session(), require_actor(), KINDS_BY_SLUG[name]
    if request.method == "POST":
        authorize(domain.WRITE_DOCUMENT, kind)
        with db.transaction():
            create_document(session, actor=actor, kind=kind, year=year)
        return web.redirect_to("annual_report.document", year=year, name=name)
    year_document = queries.find_document(session, kind, year)
    if year_document is None or not actor.may(READ_DOCUMENT, year_document):
        return render_template(
            "reporting/annual_report/unbegun.html",
            name=domain.format_title(kind, year),
            may_write=actor.may(domain.WRITE_DOCUMENT),
            too_early=year > domain.latest_allowed_year(kind, clock.today()),
            earlier=queries.find_previous_document(session, kind, year),
            sent_back=queries.get_referral_text(session, year_document)
            or queries.describe_correction(session, year_document),
        )
    step = progress.next_step(queries.load_progress(session, year_document))
    is_draft = year_document.state is DocumentState.DRAFTING
    is_proposed = year_document.state is DocumentState.PROPOSED
    return render_template(
        "reporting/annual_report/draft.html" if is_draft else "reporting/annual_report/frozen.html",
        document=year_document,
        tag=state_tag(year_document),
        step=step,
        step_url=_build_step_url(session, year_document, step),
        between=list_between_notes(session, year_document.case_id) if is_proposed else (),
        compared=[] if is_draft else _describe_papers(session, year_document),
        withdrawn=queries.describe_correction(session, year_document),
        publication_version=queries.publication_version(year_document),
        steps=_build_stepper(year_document, step.stage),
        entries=audit_log.list_entries(session, year_document),
        **(_build_draft_context if is_draft else _build_frozen_context)(session, year_document),
    )


def _build_step_url(session: Session, year_document: YearDocument, step: progress.NextStep) -> str:
    if treatment := queries.find_paragraph_after_relock(session, year_document):
        position = db.require(treatment.paragraph).position
        return url_for("minutes.edit", day=treatment.meeting.day, oppen=position, _anchor="ruling_verdict")
    return f"{year_document.path}/{step.page}"


def _describe_papers(session: Session, year_document: YearDocument) -> list[str]:
    """Say what the comparisons of the signed papers showed."""
    scan_ids = [signature.paper_id for signature in year_document.signatures if signature.paper_id]
    return list(dict.fromkeys(describe_scans(session, scan_ids).values()))


def _build_stepper(year_document: YearDocument, current: progress.Stage | None) -> list[dict[str, str]]:
    stages = progress.list_stages(year_document.kind)
    current_index = stages.index(current) if current else len(stages)
    days = {
        progress.Stage.DECIDE: year_document.adopted_on or year_document.meeting_on,
        progress.Stage.SIGN: year_document.signed_on,
        progress.Stage.AUDIT: year_document.audited_on,
    }
    return ui.stepper({stage.value: str(days.get(stage) or "") for stage in stages}, current_index)


def build_flaw_rows(year_document: YearDocument, flaws: list[outline.Flaw]) -> list[dict[str, str]]:
    """Build the "Det här saknas" rows, each linking to the page where the flaw is fixed."""

    def flaw_url(flaw: outline.Flaw) -> str:
        if flaw.section_id:
            return address(year_document, "section", section_id=flaw.section_id)
        if flaw.initiative_id:
            return address(year_document, "initiative", initiative_id=flaw.initiative_id)
        return address(year_document, "checks") if flaw.check else flaw.href

    return [
        {"text": flaw.text, "href": flaw_url(flaw), "kind": "missing" if flaw.stops else "warning"} for flaw in flaws
    ]


def section_state(draft: outline.Draft, section: outline.DraftSection) -> tuple[str, str]:
    """Return the style and label of a section's status tag."""
    if section.text and any(remark.stops for remark in draft.remarks(section)):
        return ("missing", f"Från {section.from_year}, se fälten" if section.from_year else "Rätta ett fält")
    if section.from_year:
        return "warning", f"Från {section.from_year}"
    if section.text_key in draft.outdated_texts:
        return "warning", "Nya siffror"
    if section.text or section.id in draft.pictures:
        return "done", "Skrivet"
    template = outline.get_section_template(draft.computed.kind, section.key)
    if template.required:
        return "missing", "Text saknas"
    return "coming", "Räknas fram" if template.exhibits else "Valfritt"


def _build_draft_context(session: Session, year_document: YearDocument) -> dict[str, Any]:
    draft = services.build_draft(session, year_document)
    rows, numbers = [], draft.numbers
    for body_section in (section for section in draft.sections if not section.is_annex):
        kind, state = section_state(draft, body_section)
        href = address(year_document, "section", section_id=body_section.id)
        rows.append(
            {"id": body_section.id, "anchor": f"avsnitt-{body_section.id}", "text": body_section.heading, "href": href}
            | {"kind": kind, "state": state, "number": numbers.get(body_section.id, "")}
            | {"note": "Skrivs ut bland noterna" if draft.is_note(body_section) else ""}
        )
    # The section list already shows the warnings about sections.
    flaws = [flaw for flaw in draft.flaws if (flaw.stops and not flaw.is_confirmable) or not flaw.section_id]
    period_ends = (
        list_part_year_end_dates(session, year_document.year) if year_document.kind is PaperKind.INTERIM else []
    )
    return {
        "rows": rows,
        "periods": period_ends,
        "sent_back": queries.get_referral_text(session, year_document),
        "until": year_document.until if year_document.until in period_ends else max(period_ends, default=None),
        "flaws": build_flaw_rows(year_document, flaws),
        "annexes": _list_annex_rows(year_document, draft),
        "initiatives": [_build_initiative_row(year_document, page) for page in draft.pages],
        "cover": draft.cover,
        "checks": len(draft.checks) + len(draft.disclosures),
        "has_carried_over": bool(draft.confirmable_sections),
        "has_outdated": bool(draft.outdated_texts),
    }


def _list_annex_rows(document: YearDocument, draft: outline.Draft) -> list[dict[str, Any]]:
    custom_annexes = {section.key: section for section in draft.sections if section.is_annex}
    rows: list[dict[str, Any]] = []
    numbers = draft.annex_numbers
    for key in draft.chosen_annexes:
        kind, state, href = "coming", "Räknas fram" if key in numbers else "Tom", ""
        if key in custom_annexes:
            kind, state = section_state(draft, custom_annexes[key])
            href = address(document, "section", section_id=custom_annexes[key].id)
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


def _build_frozen_context(session: Session, year_document: YearDocument) -> dict[str, Any]:
    actor, awaited = require_actor(), queries.list_awaited_signers(session, year_document)
    ids_with_login = list_person_ids_with_login(session) if awaited else ()
    cited = [DecisionCited(year_document.record_id, year_document.paragraph_label)] if year_document.record_id else []
    is_proposed = year_document.state is DocumentState.PROPOSED
    is_open = is_proposed and not list_locked_adoptions(session, year_document.case_id)
    return {
        "may_write": actor.may(domain.WRITE_DOCUMENT),
        "may_reopen": is_open and actor.may(domain.WRITE_DOCUMENT),
        "is_public": secrecy.is_public(session, year_document),
        "may_audit": actor.may(domain.HAND_IN_AUDIT),
        "awaited": awaited,
        "no_login": join_words(s.name for s in awaited if s.person_id not in ids_with_login and not s.has_left),
        "may_sign": any(signer.person_id == actor.person_id and not signer.has_left for signer in awaited),
        "describe_signature": documents.describe_signature,
        "letter_of": outbox.get_status,
        "changed": services.find_changes_since_freeze(session, year_document),
        "export": queries.find_sealed_export(session, year_document),
        "decision_href": next(iter(map_decision_urls(session, actor, cited).values()), ""),
        "meeting": queries.find_deciding_meeting(session, year_document),
        "answers": queries.list_member_answers(session, year_document) if year_document.audit_id else [],
    }


@pages.get(f"{DOCUMENT_PATH}/text")
@requires(READ_DOCUMENT)
def read(year: int, name: str) -> ViewResponse:
    """Show the whole document as it is printed."""
    year_document = get_document_or_404(year, name, READ_DOCUMENT)
    paper = services.load_paper(db.session(), year_document)
    changed = services.find_changes_since_freeze(db.session(), year_document)
    return render_template(
        "reporting/annual_report/read.html",
        document=year_document,
        paper=paper,
        tag=state_tag(year_document),
        changed=changed,
    )


@pages.get(f"{DOCUMENT_PATH}/dokument.docx")
@requires(READ_DOCUMENT)
def word(year: int, name: str) -> ViewResponse:
    """Download the Word file: the stored one, or a freshly rendered draft."""
    session, year_document = db.session(), get_document_or_404(year, name, READ_DOCUMENT)
    if year_document.state is not DocumentState.DRAFTING:
        return web.download_stored(db.or_404(year_document.final or year_document.frozen))
    content = render_word(session, services.load_paper(session, year_document))
    return web.download(content, filename=f"{year_document.title}, utkast.docx", media_type=DOCX)


@pages.get(f"{DOCUMENT_PATH}/tabeller.xlsx")
@requires(READ_DOCUMENT)
def workbook(year: int, name: str) -> ViewResponse:
    """Download the document's tables as an Excel file."""
    year_document = get_document_or_404(year, name, READ_DOCUMENT)
    paper = services.load_paper(db.session(), year_document)
    content = render_workbook(year_document.title, iter_tables((*paper.chapters, *paper.annexes)))
    return download_xlsx(content, year_document.title)


@pages.get(f"{DOCUMENT_PATH}/filer/<int:file_id>")
@requires(READ_DOCUMENT)
def file(year: int, name: str, file_id: int) -> ViewResponse:
    """Download the frozen file, or another file that belongs to the document."""
    year_document = get_document_or_404(year, name, READ_DOCUMENT)
    return web.download_stored(queries.get_document_file(db.session(), year_document, file_id))


def list_document_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """List the user's tasks for the documents that have been frozen."""
    if not actor.may(READ_DOCUMENT):
        return []
    tasks = (_find_task(session, actor, row) for row in queries.list_documents_in_progress(session))
    return [task for task in tasks if task]


def _find_task(session: Session, actor: Actor, year_document: YearDocument) -> Task | None:
    """Return the user's next task for a document: to sign, to audit, or the office's."""
    if year_document.state is DocumentState.ADOPTED and actor.may(domain.SIGN_DOCUMENT):
        if any(signer.person_id == actor.person_id for signer in queries.list_awaited_signers(session, year_document)):
            text = f"Underteckna {year_document.title.lower()}"
            due = notifications.compute_signing_deadline(session, year_document)
            return Task(text, address(year_document, "sign"), due, mine=True, act="Läs och underteckna")
    elif year_document.state is DocumentState.SIGNED and is_auditor(actor, None):
        text = f"Lämna revisionsberättelsen för {year_document.year}"
        return Task(text, address(year_document, "audit"), mine=True)
    return _find_office_task(session, year_document) if actor.may(domain.WRITE_DOCUMENT) else None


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
    href = _build_step_url(session, year_document, step)
    text = f"{year_document.title}: {step.label.lower()}"
    if step.page != "ansvarsfrihet":
        return Task(text, href)
    discharges = notifications.list_awaited_discharges(session, year_document)
    return Task(text, href, min((discharge.due_on for discharge in discharges), default=None), others=True)


def build_case_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Build the case page's panel with a link to the case's year document."""
    year_document = queries.find_document_by_case(session, case.id)
    if year_document is None or not actor.may(READ_DOCUMENT, year_document):
        return CasePanel()
    state_label = (
        "Ersatt av en rättad version" if year_document.replaced_on else domain.STATE_LABELS[year_document.state]
    )
    link = PanelLink(year_document.title, address(year_document), note=state_label)
    return CasePanel("Årets dokument", (link,))


def build_withheld_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Build the office's panel of documents that a case's secrecy keeps off the web (rule O3)."""
    if not (case.confidentiality_provision and actor.may(domain.WRITE_DOCUMENT)):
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
    return year_document is not None and READ_DOCUMENT.allows(actor, year_document)
