"""Pages for a year's budget: viewing, editing, proposing and adopting its versions."""

from __future__ import annotations

from collections.abc import Callable, Iterator
from datetime import date, timedelta
from typing import TYPE_CHECKING, Any

from flask import Blueprint, flash, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.register import services as register
from app.association.register.domain import CasePanel
from app.decisions.matters.routes import redirect_to_paragraph
from app.documents.files.domain import DOCX
from app.finance.budget import documents, forms, queries, routes, services
from app.finance.budget.domain import HANDLE_BUDGET, SEE_BUDGET, pasting, weighing
from app.finance.budget.domain import plan as rules
from app.finance.budget.models import Budget
from app.finance.budget.services import adopting
from app.finance.ledger import queries as ledger_queries
from app.funding.figures.services import render_word, render_workbook
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.hooks import PanelLink, Task
from app.kernel.core.money import format_kronor
from app.kernel.database import audit_log, db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import (
    GET_POST,
    ViewResponse,
    download,
    download_xlsx,
    flash_and_redirect,
    redirect_to,
)
from app.kernel.text import table_reader
from app.kernel.text.swedish import format_day, join_words, pluralize
from app.meetings.agenda import queries as agenda_queries

if TYPE_CHECKING:
    from app.association.register.models import Case

pages = Blueprint("budget", __name__, url_prefix="/budget")
_ONE = "/<int:year>/<int:number>"
_PLANNING_FROM = 9  # from this month on, next year's budget is shown by default
_MORE_ROWS = 3
_TO_AND_FROM_THE_BOARD = {"budget.proposed", "budget.put_off"}


@pages.get("")
@requires(SEE_BUDGET)
def index() -> ViewResponse:
    """Show this year's budget, or next year's from September on."""
    today = clock.today()
    return _page(today.year + (today.month >= _PLANNING_FROM))


@pages.get("/<int:year>")
@requires(SEE_BUDGET)
def year(year: int) -> ViewResponse:
    """Show a year's latest version."""
    return _page(year)


@pages.get(_ONE)
@requires(SEE_BUDGET)
def show(year: int, number: int) -> ViewResponse:
    """Show one version of a year's budget."""
    return _page(year, _version(year, number))


def _version(year: int, number: int) -> Budget:
    return queries.version(db.session(), year, number)


def _seen(year: int) -> int:
    return db.or_404(queries.budget_year(db.session(), year)).version_id


def _page(year: int, row: Budget | None = None) -> ViewResponse:
    session, around = db.session(), routes.of_year("budget.year", year)
    every, found = queries.versions(session, year), queries.budget_year(session, year)
    if found is None or not every:
        return render_template("finance/budget/no_budget.html", **around)
    row = row or every[0]
    plan = queries.plan_of(session, row)
    standing = (
        agenda_queries.list_meetings_for_case(session, found.case_id or 0) if row.clause else ()
    )
    holding = next((one for one in every if one.state is rules.BudgetState.ADOPTED), None)
    since = holding.decided_on + timedelta(days=1) if holding and holding.decided_on else date.min
    events = audit_log.list_entries(session, found)
    last = next((one for one in events if one.action in _TO_AND_FROM_THE_BOARD), None)
    put_off = last.details if last and last.action == "budget.put_off" else None
    if put_off:
        since = date.fromisoformat(put_off["day"]) + timedelta(days=1)
    return render_template(
        "finance/budget/version.html",
        row=row,
        plan=plan,
        found=found,
        versions=every,
        holding=holding,
        this_year=clock.today().year,
        meetings=[meeting for meeting in standing if meeting.held_on >= since],
        consulted=queries.consultation(session, year),
        revision=queries.revision(session, plan),
        places=register.map_decision_urls(
            session, require_actor(), {v.cited for v in every if v.adopted_by_id}
        ),
        put_off=put_off,
        events=events,
        **around,
        **(_weighed(session, plan) if row is every[0] else {"cautions": (), "equity": None}),
    )


def _weighed(session: Session, plan: rules.BudgetPlan) -> dict[str, Any]:
    """Build the template context with a version's projected equity and warnings."""
    equity = None if plan.adopted else ledger_queries.equity(session, plan)
    cautions = [
        {"text": text, "href": url_for(endpoint, year=year), "kind": "warning"}
        for text, endpoint, year in _cautions(session, plan)
    ]
    if equity and equity.warning:
        cautions.append({"text": equity.warning, "kind": "warning"})
    return {"cautions": cautions, "equity": equity}


def _cautions(session: Session, plan: rules.BudgetPlan) -> Iterator[tuple[str, str, int]]:
    """Yield (text, endpoint, year) where a version conflicts with decided or booked amounts."""
    for year, text in weighing.shortfalls(
        plan, ledger_queries.committed_by_item(session, plan.year)
    ):
        yield text, "outlook.year", year
    if plan.number > 1 and not plan.adopted:
        for text in weighing.overspent(
            ledger_queries.read_outlook(session, plan.year, plan=plan).rows
        ):
            yield text, "outlook.year", plan.year
    decided = sum(queries.decided_by_line(session, plan.year).values())
    if decided != plan.contributions() and (decided or not plan.adopted):
        text = (
            f"Medlemmarnas bidrag är {format_kronor(decided)}, men budgeten har "
            f"{format_kronor(plan.contributions())}."
            if decided
            else f"Medlemmarnas bidrag för {plan.year} är inte fördelade."
        )
        yield text, "contributions.year", plan.year


@pages.post("/<int:year>")
@requires(HANDLE_BUDGET)
def begin(year: int) -> ViewResponse:
    """Create a new draft of a year's budget, and redirect to its edit page."""
    done = "Utkastet är påbörjat med det som redan är känt. Ändra beloppen och spara."
    routes.press(done, services.begin, versioned=False, year=year)
    row = db.or_404(queries.open_version(db.session(), year))
    return redirect_to(".write", year=year, number=row.number)


@pages.route(f"{_ONE}/andra", methods=GET_POST)
@requires(HANDLE_BUDGET)
def write(year: int, number: int) -> ViewResponse:
    """Type or paste the amounts of a draft."""
    session, row = db.session(), _version(year, number)
    posted, act = request.method == "POST", request.form.get("do", "save")
    if row.state is not rules.BudgetState.DRAFT and not posted:
        return redirect_to(".show", year=year, number=number)
    # pasted rows are previewed before saving
    if act == "save" and request.form.get("pasted", "").strip():
        act = "paste"
    plan, granted = queries.plan_of(session, row), ledger_queries.committed_by_item(session, year)
    lines = rules.budgeted(plan.lines)
    amounts = rules.to_write(plan.amounts, granted, lines)

    def filled(sent: forms.Sent, more: int) -> forms.BudgetForm:
        stored = {"version": _seen(year), "comment": row.comment}
        return forms.budget_form(year, amounts, lines, sent, more, row.reserved, **stored)

    form = filled(request.form, _MORE_ROWS * (act == "add")) if posted else filled(None, 1)
    told, pasted = "", None
    if posted and act == "paste":
        form.pasted.errors = []
        with form.catch_domain_errors():
            pasted = pasting.read(table_reader.parse_pasted(request.form.get("pasted", "")), year)
            form = filled(form.with_pasted(request.form, pasted), 0)
            told = (
                f"{pluralize(len(pasted.rows), 'En rad', 'rader')} från Excel står nu i tabellen."
            )
            if pasted.passed_over:
                told += f" Summor som inte är medtagna: {join_words(pasted.passed_over)}."
            if pasted.headings:
                told += f" Rubriker och rader utan belopp: {join_words(pasted.headings)}."
    elif posted and act == "save" and form.validate_on_submit():
        typed = form.typed()
        if not form.summary_errors and form.run_service(
            services.write, actor=require_actor(), row=row, version=form.expected_version, **typed
        ):
            if apart := pasting.apart(form.stated.data or "", queries.plan_of(session, row)):
                flash(apart, "warning")
            return flash_and_redirect("Budgeten är sparad.", ".show", year=year, number=number)
    return form.render(
        "finance/budget/write.html",
        row=row,
        plan=plan,
        groups=rules.grouped(amounts, lines),
        granted={one: years for one in amounts for g, years in granted.items() if one.is_same(g)},
        group_words=rules.GROUP_WORDS,
        sums=rules.sums(lines),
        told=told,
        remarks=pasted.remarks if pasted else (),
        unread=pasted.unread if pasted else (),
        added=act == "add",
    )


@pages.route(f"{_ONE}/styrelsen", methods=GET_POST)
@requires(HANDLE_BUDGET)
def propose(year: int, number: int) -> ViewResponse:
    """Put a version on the agenda of one of the board's meetings."""
    session, row = db.session(), _version(year, number)
    if row.state is rules.BudgetState.ADOPTED:
        return redirect_to(".show", year=year, number=number)
    form = forms.ProposeForm(version=_seen(year))
    form.meeting.choices = {
        str(one.meeting_id): format_day(one.held_on)
        + (" (kallelsen är skickad)" if one.summoned else "")
        for one in queries.board_meetings(session)
    }
    if form.validate_on_submit() and form.run_service(
        adopting.propose,
        actor=require_actor(),
        row=row,
        version=form.expected_version,
        meeting_id=form.meeting.data,
    ):
        return flash_and_redirect(
            "Budgeten står på dagordningen.", ".show", year=year, number=number
        )
    plan = queries.plan_of(session, row)
    consulted = queries.consultation(session, year)
    return form.render(
        "finance/budget/propose.html",
        row=row,
        plan=plan,
        consulted=consulted,
        **_weighed(session, plan),
    )


@pages.route(f"{_ONE}/beslut", methods=GET_POST)
@requires(HANDLE_BUDGET)
def enter(year: int, number: int) -> ViewResponse:
    """Record that a budget was adopted by a decision taken outside Klubba."""
    row, form = _version(year, number), forms.DecisionForm(version=_seen(year))
    if form.run_on_submit(adopting.enter_decision, row=row):
        done = f"Budgeten är registrerad som fastställd, och ramen för {year} följer den."
        return flash_and_redirect(done, ".show", year=year, number=number)
    plan = queries.plan_of(db.session(), row)
    return form.render(
        "finance/budget/enter.html", row=row, plan=plan, **_weighed(db.session(), plan)
    )


_ACTS: dict[str, tuple[str, Callable[..., None]]] = {
    "las-upp": ("Versionen är ett utkast igen.", adopting.withdraw),
    "ta-tillbaka": ("Versionen är ett utkast igen.", adopting.take_back),
    "ta-bort": ("Utkastet är borttaget.", services.discard),
}


@pages.post(_ONE)
@requires(HANDLE_BUDGET)
def act(year: int, number: int) -> ViewResponse:
    """Unlock, revert or delete a budget version, depending on the button pressed."""
    if request.form.get("do") in {"faststall", "faststall-inte"}:  # buttons of releases 1 and 2
        case_id = db.or_404(queries.budget_year(db.session(), year)).case_id
        return redirect_to_paragraph(case_id, url_for(".year", year=year))
    done, service = db.or_404(_ACTS.get(request.form.get("do", "")))
    routes.press(done, service, row=_version(year, number))
    return redirect_to(".year", year=year)


@pages.get(f"{_ONE}/budget.xlsx")
@requires(SEE_BUDGET)
def workbook(year: int, number: int) -> ViewResponse:
    """Download a budget version as Excel, in a form that can be pasted back."""
    plan = queries.plan_of(db.session(), _version(year, number))
    title = f"Budget {year}, version {number}"
    return download_xlsx(render_workbook(title, [plan.table]), title)


@pages.get(f"{_ONE}/budget.docx")
@requires(SEE_BUDGET)
def word(year: int, number: int) -> ViewResponse:
    """Download a budget version as a Word document."""
    content = render_word(
        db.session(), documents.budget_paper(db.session(), _version(year, number))
    )
    return download(content, filename=f"Budget {year}, version {number}.docx", media_type=DOCX)


def tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List the office's tasks: overdue contributions, and § that need interpreting."""
    return [
        Task(
            f"Påminn {one.name} om bidraget för {one.year}, eller registrera att det har kommit",
            url_for("contributions.member", year=one.year, member_id=one.member_id),
        )
        if one.member_id
        else Task(
            f"Ange om {one.name} fastställer budgeten för {one.year}",
            url_for("budget.year", year=one.year),
        )
        for one in (queries.waiting(session, today) if actor.may(HANDLE_BUDGET) else ())
    ]


def case_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Build the case page's panel with links to the budget versions of the case."""
    found = queries.year_of_case(session, case.id) if actor.may(SEE_BUDGET) else None
    links = [
        PanelLink(
            f"Budget {one.year}, version {one.number}",
            url_for("budget.show", year=one.year, number=one.number),
            one.reference,
            *reversed(one.tag),
        )
        for one in (queries.versions(session, found.year) if found else ())
    ]
    return CasePanel("Budget", tuple(links))
