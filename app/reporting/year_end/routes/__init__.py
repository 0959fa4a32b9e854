"""The Året page: a year's steps, the next one, what is missing, and links to its parts."""

from collections.abc import Iterator
from dataclasses import replace
from typing import TYPE_CHECKING

from flask import Blueprint, current_app, flash, render_template, url_for
from werkzeug.exceptions import HTTPException

from app.association.organisation.queries import get_hidden_features
from app.finance.books import queries as books
from app.finance.budget import queries as budget
from app.finance.budget.domain.plan import STATE_TAGS
from app.finance.budget.queries import require_budget_year
from app.finance.statements import queries as statements
from app.finance.statements.domain import checks
from app.finance.statements.domain.tables import PaperKind, Statements
from app.kernel.core import clock
from app.kernel.core.features import Feature
from app.kernel.core.panels import PanelLink
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires, url_if_allowed
from app.kernel.http.web import ViewResponse, flash_and_redirect, redirect_to, year_tabs
from app.kernel.text.swedish import format_day, join_words
from app.meetings.calendar import services as calendar
from app.meetings.calendar.domain import NOT_OURS
from app.reporting.annual_report import queries as annual_report_queries
from app.reporting.annual_report.domain import clauses, progress, states
from app.reporting.year_end import queries
from app.reporting.year_end.domain.year_steps import (
    AUDIT_YEAR,
    DOCUMENT_BY_STAGE,
    DUTY_BY_STAGE,
    HANDLE_YEAR,
    SEE_YEAR,
    WAIVABLE_LABELS,
    Facts,
    MissingItem,
    Stage,
    build_steps,
    can_be_waived,
    choose_year_tag,
    duty_year,
    find_current_step,
    find_most_urgent_year,
    list_missing_items,
    list_waived_stages,
)
from app.reporting.year_end.queries import Year

if TYPE_CHECKING:
    from app.reporting.annual_report.models import YearDocument


def path_if_allowed(path: str, subject: object = None) -> str:
    """Return another package's URL path if the user may open it, otherwise ""."""
    try:
        endpoint, values = current_app.url_map.bind("").match(path)
    except HTTPException:
        return ""
    return path if url_if_allowed(endpoint, subject, **values) else ""


def document_link(document: YearDocument) -> PanelLink:
    """Build the link to a year document, with its state and where it was adopted."""
    adopted_on = document.adopted_on
    return PanelLink(
        states.KIND_LABELS[document.kind],
        path_if_allowed(document.path, document),
        clauses.format_decision_reference(document.paragraph_label, adopted_on) if adopted_on else "",
        states.STATE_LABELS[document.state],
        states.STATE_MARKS[document.state],
    )


pages = Blueprint("year", __name__, url_prefix="/aret")
_WAIVER = f"/<int:year>/galler-inte/<any({', '.join(DUTY_BY_STAGE)}):stage>"


@pages.get("")
@requires(SEE_YEAR)
def index() -> ViewResponse:
    """Redirect to the year with the most urgent step."""
    today = clock.today()
    nearby_years = [queries.load_year(db.session(), today.year + offset).facts for offset in (-1, 0, 1)]
    return redirect_to("year.show", year=find_most_urgent_year(nearby_years, today))


@pages.get("/<int:year>")
@requires(SEE_YEAR)
def show(year: int) -> ViewResponse:
    """Show how far a year has come, and what is missing."""
    session, may_handle = db.session(), require_actor().may(HANDLE_YEAR)
    year_status = queries.load_year(session, require_budget_year(year))
    locked = year_status.facts.reached(PaperKind.ANNUAL, states.DocumentState.PROPOSED)
    booked = locked or year_status.facts.booked_to is not None
    closing = statements.build_closing_statements(session, year, overview=False) if booked else None
    facts = replace(year_status.facts, disagrees=closing is not None and closing.disagrees)
    year_steps = build_steps(facts)
    current_step = find_current_step(year_steps)
    step_items = [*_list_step_missing_items(year_status, facts, current_step.stage)] if current_step else []
    is_early = current_step is not None and current_step.opens_on > facts.today
    side_items = [*_list_side_warnings(year_status, closing, current_step.stage if current_step else None)]
    missing = [*(() if is_early else step_items), *side_items]
    # While the present step is not due, what can be done meanwhile is the next thing.
    meanwhile = next((side_item for side_item in side_items if side_item.label), None) if is_early else None
    return render_template(
        "reporting/year_end/show.html",
        year=year,
        years=year_tabs(queries.list_years(session, year), year, ".show"),
        steps=year_steps,
        now=current_step,
        early=is_early,
        tag=choose_year_tag(year_steps, facts.today),
        first=step_items[0] if step_items and may_handle else None,
        meanwhile=meanwhile if may_handle else None,
        missing=missing if may_handle else [replace(missing_item, href="") for missing_item in missing],
        parts=group_year_links(year_status, closing),
        other_pages=_list_pages_of_all_years(),
        waivable=current_step is not None and can_be_waived(facts, current_step.stage),
        waived={stage: WAIVABLE_LABELS[stage] for stage in list_waived_stages(facts) if may_handle},
        entries=queries.list_audit_entries(session, year) if require_actor().may(AUDIT_YEAR) else None,
    )


def _list_step_missing_items(year_status: Year, facts: Facts, stage: Stage) -> Iterator[MissingItem]:
    """Yield what a step lacks: an unread §, a pending file, its document's next step."""
    if stage is Stage.BUDGET and year_status.budgets and year_status.budgets[0].heard:
        text = "Paragrafen om budgeten är justerad, men avviker från förslaget."
        yield MissingItem(text, f"/budget/{facts.year}", "Ange vad styrelsen beslutade")
    in_books = stage in {Stage.INTERIM, Stage.CLOSING} and not facts.is_booked
    pending_book = books.find_pending_book(db.session(), facts.year) if in_books else None
    if pending_book:
        text = f"En fil för {facts.year} är inläst, men den används inte ännu."
        yield MissingItem(text, pending_book.place, "Slutför bokföringen")
    yield from (
        missing for missing in list_missing_items(facts, stage) if not (pending_book and missing.href == "/bokforing")
    )
    yield from _list_document_next_step(year_status, stage)


def _list_document_next_step(year_status: Year, stage: Stage) -> Iterator[MissingItem]:
    """Yield the next action on the document that completes a stage, if it has been started."""
    kind = DOCUMENT_BY_STAGE.get(stage)
    document = year_status.documents.get(kind) if kind else None
    if document is None:
        return
    if document.state is states.DocumentState.DRAFTING:
        text = f"{document.title} är ett utkast. {annual_report_queries.get_referral_text(db.session(), document)}"
        yield MissingItem(text.strip(), document.path, "Fortsätt skriva")
        return
    step = progress.next_step(annual_report_queries.load_progress(db.session(), document))
    if step.stage and step.page:
        yield MissingItem(step.text, f"{document.path}/{step.page}", step.label)
    elif step.stage:
        yield MissingItem(step.text, document.path, f"Öppna {states.KIND_DEFINITE_FORMS[document.kind]}")


def _list_side_warnings(year_status: Year, closing: Statements | None, stage: Stage | None) -> Iterator[MissingItem]:
    """Yield the things that need attention but do not block the current step."""
    facts = year_status.facts
    for fault in closing.faults if closing and stage else ():
        if fault.key == checks.OUTDATED_CHECK_KEY:
            yield MissingItem(fault.text, fault.href, kind="warning")
    if closing and stage and not facts.reached(closing.kind, states.DocumentState.PROPOSED):
        planning_left = stage in {Stage.PLAN, Stage.CONSULTATION, Stage.BUDGET}
        for remark in closing.faults if planning_left else closing.remarks:
            yield MissingItem(remark.text, remark.href or f"/aret/{facts.year}/bokslut", kind="warning")
    for document_stage in () if facts.is_over else (Stage.BUDGET, Stage.INTERIM):
        kind = DOCUMENT_BY_STAGE[document_stage]
        decided = facts.reached(kind, states.DocumentState.ADOPTED)
        if decided or (kind is PaperKind.PLAN and facts.budget_adopted_on):
            for missing in _list_document_next_step(year_status, document_stage):
                text = f"{missing.label}: {states.KIND_LABELS[kind].lower()}."
                yield replace(missing, text=text, kind="warning")
    shares = budget.list_shares_for_year(db.session(), facts.year) if facts.today.year == facts.year else ()
    if unasked := [share.name for share in shares if share.to_request and not share.requested]:
        text = f"Årets bidrag är inte begärt från {join_words(unasked)}."
        yield MissingItem(text, f"/bidrag/{facts.year}", "Begär medlemmarnas bidrag", "warning")


@pages.post(_WAIVER)
@requires(HANDLE_YEAR)
def waive(year: int, stage: str) -> ViewResponse:
    """Record that a step does not apply to the association that year."""
    kind = DUTY_BY_STAGE[Stage(stage)]
    with db.transaction() as session:
        facts = queries.load_year(session, require_budget_year(year)).facts
        if allowed := can_be_waived(facts, Stage(stage)):
            calendar.mark_duty(
                session,
                actor=require_actor(),
                year=duty_year(year, kind),
                kind=kind,
                done_on=facts.today,
                reference=NOT_OURS,
            )
    if allowed or facts.duties[kind].reference == NOT_OURS:
        return flash_and_redirect("Det är registrerat.", "year.show", year=year)
    flash("Steget är redan påbörjat eller gjort, så det kan inte hoppas över.", "error")
    return redirect_to("year.show", year=year)


@pages.post(f"{_WAIVER}/angra")
@requires(HANDLE_YEAR)
def unwaive(year: int, stage: str) -> ViewResponse:
    """Undo that a step was marked as not applying; a step that is really done stays."""
    kind = DUTY_BY_STAGE[Stage(stage)]
    with db.transaction() as session:
        if queries.load_year(session, require_budget_year(year)).facts.duties[kind].reference != NOT_OURS:
            return redirect_to("year.show", year=year)
        calendar.unmark_duty(session, actor=require_actor(), year=duty_year(year, kind), kind=kind)
    return flash_and_redirect("Markeringen är ångrad.", "year.show", year=year)


def _build_document_link(year_status: Year, kind: PaperKind) -> PanelLink:
    """Build the link to a document, or for the office to start one if it is not too late."""
    if kind in year_status.documents:
        return document_link(year_status.documents[kind])
    in_time = kind is PaperKind.ANNUAL or not year_status.facts.is_over
    path = states.document_path(kind, year_status.facts.year) if in_time and require_actor().may(HANDLE_YEAR) else ""
    return PanelLink(states.KIND_LABELS[kind], path, state="Inte påbörjad")


def _build_statements_link(name: str, year: int, closing: Statements | None) -> PanelLink:
    state_label, mark = "", ""
    if closing and closing.disagrees:
        state_label, mark = "Stämmer inte", "missing"
    elif closing:
        state_label, mark = ("Att se över", "warning") if closing.faults else ("Stämmer", "done")
    return PanelLink(name, url_for("statements.year", year=year), "Tabeller och noter", state_label, mark)


def _list_links_before_year(year_status: Year) -> Iterator[PanelLink]:
    year, consultation = year_status.facts.year, year_status.consultation
    yield PanelLink("Medlemsbidrag", f"/bidrag/{year}")
    mark, state_label = STATE_TAGS[year_status.budgets[0].state] if year_status.budgets else ("", "Inte påbörjad")
    version = f"Version {year_status.budgets[0].number}" if year_status.budgets[1:] else ""
    yield PanelLink("Budget", f"/budget/{year}", version, state_label, mark)
    yield PanelLink("Förbundets mål", url_if_allowed("social_accounts.year", year=year), "Styrkort och socialt bokslut")
    if consultation:
        note = f"{sum(bool(view.answer) for view in consultation.views)} av {len(consultation.views)} har svarat"
        state_label, mark = ("Avslutat", "done") if consultation.closed_on else ("Pågår", "current")
        yield PanelLink("Medlemssamråd", f"/samrad/{year}", note, state_label, mark)
    elif year_status.budgets and not year_status.facts.budget_adopted_on:
        yield PanelLink("Medlemssamråd", f"/samrad/{year}", state="Inte utskickat")
    yield _build_document_link(year_status, PaperKind.PLAN)


def _list_links_during_year(year_status: Year, closing: Statements | None) -> Iterator[PanelLink]:
    facts, year = year_status.facts, year_status.facts.year
    yield PanelLink("Budgetuppföljning", f"/ekonomi/{year}", "Budget, beviljat, bokfört och prognos")
    yield PanelLink("Insatser", url_if_allowed("followup.index"))
    if facts.booked_to:
        note = f"Inläst till och med den {format_day(facts.booked_to)}"
        yield PanelLink("Bokföring", f"/bokforing/{year}", note)
    else:
        yield PanelLink("Bokföring", "/bokforing", state="Inte inläst")
    if closing and closing.kind is PaperKind.INTERIM:
        yield _build_statements_link("Delårsbokslut", year, closing)
    if Feature.SURVEYS not in get_hidden_features(db.session()):
        yield PanelLink("Indikatorer", url_if_allowed("indicators.year", year=year))
    if facts.wants_interim or PaperKind.INTERIM in year_status.documents:
        yield _build_document_link(year_status, PaperKind.INTERIM)


def _list_links_after_year(year_status: Year, closing: Statements | None) -> Iterator[PanelLink]:
    year = year_status.facts.year
    if closing is None or closing.kind is PaperKind.ANNUAL:
        yield _build_statements_link("Bokslut", year, closing)
    yield _build_document_link(year_status, PaperKind.ANNUAL)
    yield PanelLink("Revision", url_if_allowed("audit.show", year=year), "Underlag för revisorerna")
    yield PanelLink("Uppföljning Finsam", url_if_allowed("exports.page", year=year, name="finsam"))
    yield PanelLink("Räkenskapssammandrag till SCB", url_if_allowed("exports.page", year=year, name="scb"))


def _list_pages_of_all_years() -> list[PanelLink]:
    links = [
        PanelLink("Årets dokument", url_for("annual_report.index"), "Planer, delårsrapporter och årsredovisningar")
    ]
    if Feature.SURVEYS not in get_hidden_features(db.session()):
        links.append(PanelLink("Enkäter", url_for("surveys.index")))
    return links


def group_year_links(year_status: Year, closing: Statements | None) -> dict[str, list[PanelLink]]:
    """Return the pages of the year that this reader may open, by heading."""
    links_by_heading = {"Inför året": _list_links_before_year(year_status)}
    if year_status.facts.year <= year_status.facts.today.year:
        links_by_heading |= {
            "Under året": _list_links_during_year(year_status, closing),
            "Efter året": _list_links_after_year(year_status, closing),
        }
    return {
        heading: [link for link in links if link.href and path_if_allowed(link.href)]
        for heading, links in links_by_heading.items()
    }
