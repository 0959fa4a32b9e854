"""The list of year documents, the main page of each, and its downloads."""

from typing import Any

from flask import render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain.matters import DecisionCited
from app.association.register.services.hooks import map_decision_urls
from app.decisions.matters.routes import list_between_notes
from app.decisions.matters.services import list_locked_adoptions
from app.documents.files.domain import DOCX
from app.documents.signed_papers.queries import describe_scans
from app.finance.statements.domain.tables import PaperKind
from app.finance.statements.queries import list_part_year_end_dates
from app.funding.figures.domain.exhibits import iter_tables
from app.funding.figures.services import render_word, render_workbook
from app.kernel.core import clock
from app.kernel.database import audit_log, db
from app.kernel.http import ui, web
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, download_xlsx
from app.kernel.mail import outbox
from app.kernel.text.swedish import join_words
from app.meetings.agenda.queries.summons.personal_links import list_person_ids_with_login
from app.reporting.annual_report import documents, queries, services
from app.reporting.annual_report.domain import outline, progress, states
from app.reporting.annual_report.domain.initiatives import InitiativePage
from app.reporting.annual_report.domain.states import READ_DOCUMENT, DocumentState
from app.reporting.annual_report.models import YearDocument
from app.reporting.annual_report.queries import secrecy
from app.reporting.annual_report.routes import DOCUMENT_PATH, KINDS_BY_SLUG, page_helpers, pages
from app.reporting.annual_report.services.drafts import create_document


@pages.get("/aret/dokument")
@requires(READ_DOCUMENT)
def index() -> ViewResponse:
    """List the documents by year, including those that are due to be started."""
    session, this_year = db.session(), clock.today().year
    rows = {(row.year, row.kind): page_helpers.state_tag(row) for row in queries.list_documents(session)}
    if require_actor().may(states.WRITE_DOCUMENT):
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
        link = {"text": states.format_title(kind, year), "href": states.document_path(kind, year)}
        years.setdefault(year, []).append(link | rows[year, kind])
    return render_template("reporting/annual_report/index.html", years=years)


@pages.route(DOCUMENT_PATH, methods=GET_POST)
@requires(READ_DOCUMENT)
def document(year: int, name: str) -> ViewResponse:
    """Show a document's progress and next step; a POST creates the document."""
    session, actor, kind = db.session(), require_actor(), KINDS_BY_SLUG[name]
    if request.method == "POST":
        authorize(states.WRITE_DOCUMENT, kind)
        with db.transaction():
            create_document(session, actor=actor, kind=kind, year=year)
        return web.redirect_to("annual_report.document", year=year, name=name)
    year_document = queries.find_document(session, kind, year)
    if year_document is None or not actor.may(READ_DOCUMENT, year_document):
        return render_template(
            "reporting/annual_report/unbegun.html",
            name=states.format_title(kind, year),
            may_write=actor.may(states.WRITE_DOCUMENT),
            too_early=year > states.latest_allowed_year(kind, clock.today()),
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
        tag=page_helpers.state_tag(year_document),
        step=step,
        step_url=build_step_url(session, year_document, step),
        between=list_between_notes(session, year_document.case_id) if is_proposed else (),
        compared=[] if is_draft else _describe_papers(session, year_document),
        withdrawn=queries.describe_correction(session, year_document),
        publication_version=queries.publication_version(year_document),
        steps=_build_stepper(year_document, step.stage),
        entries=audit_log.list_entries(session, year_document),
        **(_build_draft_context if is_draft else _build_frozen_context)(session, year_document),
    )


def build_step_url(session: Session, year_document: YearDocument, step: progress.NextStep) -> str:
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


def _build_draft_context(session: Session, year_document: YearDocument) -> dict[str, Any]:
    draft = services.build_draft(session, year_document)
    rows, numbers = [], draft.numbers
    for body_section in (section for section in draft.sections if not section.is_annex):
        kind, state = page_helpers.section_state(draft, body_section)
        href = page_helpers.address(year_document, "section", section_id=body_section.id)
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
        "flaws": page_helpers.build_flaw_rows(year_document, flaws),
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
            kind, state = page_helpers.section_state(draft, custom_annexes[key])
            href = page_helpers.address(document, "section", section_id=custom_annexes[key].id)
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
    href = page_helpers.address(document, "initiative", initiative_id=page.facts.id)
    return {"text": page.facts.name, "href": href, "kind": kind, "state": state}


def _build_frozen_context(session: Session, year_document: YearDocument) -> dict[str, Any]:
    actor, awaited = require_actor(), queries.list_awaited_signers(session, year_document)
    ids_with_login = list_person_ids_with_login(session) if awaited else ()
    cited = [DecisionCited(year_document.record_id, year_document.paragraph_label)] if year_document.record_id else []
    is_proposed = year_document.state is DocumentState.PROPOSED
    is_open = is_proposed and not list_locked_adoptions(session, year_document.case_id)
    return {
        "may_write": actor.may(states.WRITE_DOCUMENT),
        "may_reopen": is_open and actor.may(states.WRITE_DOCUMENT),
        "is_public": secrecy.is_public(session, year_document),
        "may_audit": actor.may(states.HAND_IN_AUDIT),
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
    year_document = page_helpers.get_document_or_404(year, name, READ_DOCUMENT)
    paper = services.load_paper(db.session(), year_document)
    changed = services.find_changes_since_freeze(db.session(), year_document)
    return render_template(
        "reporting/annual_report/read.html",
        document=year_document,
        paper=paper,
        tag=page_helpers.state_tag(year_document),
        changed=changed,
    )


@pages.get(f"{DOCUMENT_PATH}/dokument.docx")
@requires(READ_DOCUMENT)
def word(year: int, name: str) -> ViewResponse:
    """Download the Word file: the stored one, or a freshly rendered draft."""
    session, year_document = db.session(), page_helpers.get_document_or_404(year, name, READ_DOCUMENT)
    if year_document.state is not DocumentState.DRAFTING:
        return web.download_stored(db.or_404(year_document.final or year_document.frozen))
    content = render_word(session, services.load_paper(session, year_document))
    return web.download(content, filename=f"{year_document.title}, utkast.docx", media_type=DOCX)


@pages.get(f"{DOCUMENT_PATH}/tabeller.xlsx")
@requires(READ_DOCUMENT)
def workbook(year: int, name: str) -> ViewResponse:
    """Download the document's tables as an Excel file."""
    year_document = page_helpers.get_document_or_404(year, name, READ_DOCUMENT)
    paper = services.load_paper(db.session(), year_document)
    content = render_workbook(year_document.title, iter_tables((*paper.chapters, *paper.annexes)))
    return download_xlsx(content, year_document.title)


@pages.get(f"{DOCUMENT_PATH}/filer/<int:file_id>")
@requires(READ_DOCUMENT)
def file(year: int, name: str, file_id: int) -> ViewResponse:
    """Download the frozen file, or another file that belongs to the document."""
    year_document = page_helpers.get_document_or_404(year, name, READ_DOCUMENT)
    return web.download_stored(queries.get_document_file(db.session(), year_document, file_id))
