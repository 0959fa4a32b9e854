"""The Året page: a year's steps, the next one, what is missing, and links to its parts."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace
from typing import TYPE_CHECKING

from flask import Blueprint, current_app, flash, render_template, url_for
from werkzeug.exceptions import HTTPException

from app.finance.books import queries as books
from app.finance.budget import queries as budget
from app.finance.budget.domain.plan import STATE_TAGS
from app.finance.budget.queries import require_budget_year
from app.finance.statements import queries as statements
from app.finance.statements.domain import PaperKind, Statements, checks
from app.kernel.core import clock
from app.kernel.core.hooks import PanelLink
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires, url_if_allowed
from app.kernel.http.web import ViewResponse, flash_and_redirect, redirect_to, year_tabs
from app.kernel.text.swedish import format_day, join_words
from app.meetings.calendar import services as calendar
from app.meetings.calendar.domain import NOT_OURS
from app.reporting.annual_report import domain as life
from app.reporting.annual_report import queries as annual_report_queries
from app.reporting.annual_report.domain import journey
from app.reporting.year_end import domain, queries
from app.reporting.year_end.domain import AUDIT_YEAR, HANDLE_YEAR, SEE_YEAR, Facts, Stage, Want
from app.reporting.year_end.queries import Year

if TYPE_CHECKING:
    from app.reporting.annual_report.models import YearDocument


def opens(path: str, obj: object = None) -> str:
    """Return another package's URL path if the user may open it, otherwise ""."""
    try:
        endpoint, values = current_app.url_map.bind("").match(path)
    except HTTPException:
        return ""
    return path if url_if_allowed(endpoint, obj, **values) else ""


def document_link(document: YearDocument) -> PanelLink:
    """Build the link to a year document, with its state and where it was adopted."""
    adopted_on = document.adopted_on
    return PanelLink(
        life.KIND_WORDS[document.kind],
        opens(document.path, document),
        life.decided_in(document.paragraph_label, adopted_on) if adopted_on else "",
        life.STATE_WORDS[document.state],
        life.STATE_MARKS[document.state],
    )


pages = Blueprint("year", __name__, url_prefix="/aret")
_WAIVER = f"/<int:year>/galler-inte/<any({', '.join(domain.DUTY_OF)}):stage>"


@pages.get("")
@requires(SEE_YEAR)
def index() -> ViewResponse:
    """Redirect to the year with the most urgent step."""
    today = clock.today()
    near = [queries.of_year(db.session(), today.year + at).facts for at in (-1, 0, 1)]
    return redirect_to("year.show", year=domain.most_pressing(near, today))


@pages.get("/<int:year>")
@requires(SEE_YEAR)
def show(year: int) -> ViewResponse:
    """Show how far a year has come, and what is missing."""
    session, handles = db.session(), require_actor().may(HANDLE_YEAR)
    found = queries.of_year(session, require_budget_year(year))
    locked = found.facts.reached(PaperKind.ANNUAL, life.DocumentState.PROPOSED)
    booked = locked or found.facts.booked_to is not None
    closing = statements.build_closing_statements(session, year, overview=False) if booked else None
    facts = replace(found.facts, disagrees=closing is not None and closing.disagrees)
    every = domain.steps(facts)
    now = domain.current(every)
    wants = [*_wants(found, facts, now.stage)] if now else []
    early = now is not None and now.opens_on > facts.today
    besides = [*_besides(found, closing, now.stage if now else None)]
    missing = [*(() if early else wants), *besides]
    # While the present step is not due, what can be done meanwhile is the next thing.
    meanwhile = next((one for one in besides if one.label), None) if early else None
    return render_template(
        "reporting/year_end/show.html",
        year=year,
        years=year_tabs(queries.years(session, year), year, ".show"),
        steps=every,
        now=now,
        early=early,
        late=now is not None and now.day is not None and now.day < facts.today,
        first=wants[0] if wants and handles else None,
        meanwhile=meanwhile if handles else None,
        missing=missing if handles else [replace(one, href="") for one in missing],
        parts=parts(found, closing),
        waivable=now is not None and domain.can_be_waived(facts, now.stage),
        waived={one: domain.WAIVED_WORDS[one] for one in domain.waived(facts) if handles},
        entries=queries.events(session, year) if require_actor().may(AUDIT_YEAR) else None,
    )


def _wants(found: Year, facts: Facts, stage: Stage) -> Iterator[Want]:
    if stage is Stage.BUDGET and found.budgets and found.budgets[0].heard:
        text = "Paragrafen om budgeten är justerad, men avviker från förslaget."
        yield Want(text, f"/budget/{facts.year}", "Ange vad styrelsen beslutade")
    in_books = stage in {Stage.INTERIM, Stage.CLOSING} and not facts.is_booked
    waiting = books.find_pending_book(db.session(), facts.year) if in_books else None
    if waiting:
        text = f"En fil för {facts.year} är inläst, men den används inte ännu."
        yield Want(text, waiting.place, "Slutför bokföringen")
    yield from (
        one for one in domain.wants(facts, stage) if not (waiting and one.href == "/bokforing")
    )
    yield from _of_document(found, stage)


def _of_document(found: Year, stage: Stage) -> Iterator[Want]:
    """Yield the next action on the document that completes a stage, if it has been started."""
    kind = domain.DOCUMENT_OF.get(stage)
    document = found.documents.get(kind) if kind else None
    if document is None:
        return
    if document.state is life.DocumentState.DRAFTING:
        text = (
            f"{document.title} är ett utkast. "
            f"{annual_report_queries.sent_back(db.session(), document)}"
        )
        yield Want(text.strip(), document.path, "Fortsätt skriva")
        return
    step = journey.next_step(annual_report_queries.standing(db.session(), document))
    if step.stage and step.page:
        yield Want(step.text, f"{document.path}/{step.page}", step.label)
    elif step.stage:
        yield Want(step.text, document.path, f"Öppna {life.THE_KIND[document.kind]}")


def _besides(found: Year, closing: Statements | None, stage: Stage | None) -> Iterator[Want]:
    """Yield the things that need attention but do not block the current step."""
    facts = found.facts
    for since in closing.faults if closing and stage else ():
        if since.key == checks.OUTDATED_CHECK_KEY:
            yield Want(since.text, since.href, kind="warning")
    if closing and stage and not facts.reached(closing.kind, life.DocumentState.PROPOSED):
        planning_left = stage in {Stage.PLAN, Stage.CONSULTATION, Stage.BUDGET}
        for one in closing.faults if planning_left else closing.remarks:
            yield Want(one.text, one.href or f"/aret/{facts.year}/bokslut", kind="warning")
    for own in () if facts.is_over else (Stage.BUDGET, Stage.INTERIM):
        kind = domain.DOCUMENT_OF[own]
        decided = facts.reached(kind, life.DocumentState.ADOPTED)
        if decided or (kind is PaperKind.PLAN and facts.budget_adopted_on):
            for want in _of_document(found, own):
                text = f"{want.label}: {life.KIND_WORDS[kind].lower()}."
                yield replace(want, text=text, kind="warning")
    owing = (
        budget.list_shares_for_year(db.session(), facts.year)
        if facts.today.year == facts.year
        else ()
    )
    if unasked := [one.name for one in owing if one.to_request and not one.requested]:
        text = f"Årets bidrag är inte begärt från {join_words(unasked)}."
        yield Want(text, f"/bidrag/{facts.year}", "Begär medlemmarnas bidrag", "warning")


@pages.post(_WAIVER)
@requires(HANDLE_YEAR)
def waive(year: int, stage: str) -> ViewResponse:
    """Record that a step does not apply to the association that year."""
    kind = domain.DUTY_OF[Stage(stage)]
    with db.transaction() as session:
        facts = queries.of_year(session, require_budget_year(year)).facts
        if allowed := domain.can_be_waived(facts, Stage(stage)):
            calendar.mark_duty(
                session,
                actor=require_actor(),
                year=domain.duty_year(year, kind),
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
    kind = domain.DUTY_OF[Stage(stage)]
    with db.transaction() as session:
        if (
            queries.of_year(session, require_budget_year(year)).facts.duties[kind].reference
            != NOT_OURS
        ):
            return redirect_to("year.show", year=year)
        calendar.unmark_duty(
            session, actor=require_actor(), year=domain.duty_year(year, kind), kind=kind
        )
    return flash_and_redirect("Markeringen är ångrad.", "year.show", year=year)


def _document(found: Year, kind: PaperKind) -> PanelLink:
    """Build the link to a document, or for the office to start one if it is not too late."""
    if kind in found.documents:
        return document_link(found.documents[kind])
    in_time = kind is PaperKind.ANNUAL or not found.facts.is_over
    path = life.path(kind, found.facts.year) if in_time and require_actor().may(HANDLE_YEAR) else ""
    return PanelLink(life.KIND_WORDS[kind], path, state="Inte påbörjad")


def _tables(name: str, year: int, closing: Statements | None) -> PanelLink:
    word, mark = "", ""
    if closing and closing.disagrees:
        word, mark = "Stämmer inte", "missing"
    elif closing:
        word, mark = ("Att se över", "warning") if closing.faults else ("Stämmer", "done")
    return PanelLink(name, url_for("statements.year", year=year), "Tabeller och noter", word, mark)


def _before(found: Year) -> Iterator[PanelLink]:
    year, talks = found.facts.year, found.consultation
    yield PanelLink("Medlemmarnas bidrag", f"/bidrag/{year}")
    mark, word = STATE_TAGS[found.budgets[0].state] if found.budgets else ("", "Inte påbörjad")
    version = f"Version {found.budgets[0].number}" if found.budgets[1:] else ""
    yield PanelLink("Budget", f"/budget/{year}", version, word, mark)
    yield PanelLink("Förbundets mål", url_if_allowed("social_accounts.year", year=year))
    if talks:
        note = f"{sum(bool(one.answer) for one in talks.views)} av {len(talks.views)} har svarat"
        word, mark = ("Avslutat", "done") if talks.closed_on else ("Pågår", "current")
        yield PanelLink("Medlemssamråd", f"/samrad/{year}", note, word, mark)
    elif found.budgets and not found.facts.budget_adopted_on:
        yield PanelLink("Medlemssamråd", f"/samrad/{year}", state="Inte utskickat")
    yield _document(found, PaperKind.PLAN)


def _during(found: Year, closing: Statements | None) -> Iterator[PanelLink]:
    facts, year = found.facts, found.facts.year
    yield PanelLink("Ekonomi", f"/ekonomi/{year}", "Budget, beviljat, bokfört och prognos")
    if facts.booked_to:
        note = f"Inläst till och med den {format_day(facts.booked_to)}"
        yield PanelLink("Bokföring", f"/bokforing/{year}", note)
    else:
        yield PanelLink("Bokföring", "/bokforing", state="Inte inläst")
    if closing and closing.kind is PaperKind.INTERIM:
        yield _tables("Delårsbokslut", year, closing)
    yield PanelLink("Indikatorer", url_if_allowed("indicators.year", year=year))
    if facts.wants_interim or PaperKind.INTERIM in found.documents:
        yield _document(found, PaperKind.INTERIM)


def _after(found: Year, closing: Statements | None) -> Iterator[PanelLink]:
    year = found.facts.year
    if closing is None or closing.kind is PaperKind.ANNUAL:
        yield _tables("Bokslut", year, closing)
    yield _document(found, PaperKind.ANNUAL)
    yield PanelLink("Revision", url_if_allowed("audit.show", year=year), "Underlag för revisorerna")
    yield PanelLink("Uppföljning Finsam", url_if_allowed("exports.page", year=year, name="finsam"))
    yield PanelLink(
        "Räkenskapssammandrag till SCB", url_if_allowed("exports.page", year=year, name="scb")
    )


def parts(found: Year, closing: Statements | None) -> dict[str, list[PanelLink]]:
    """Return the pages of the year that this reader may open, by heading."""
    every = {"Inför året": _before(found)}
    if found.facts.year <= found.facts.today.year:
        every |= {"Under året": _during(found, closing), "Efter året": _after(found, closing)}
    return {
        name: [one for one in links if one.href and opens(one.href)]
        for name, links in every.items()
    }
