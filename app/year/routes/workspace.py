"""Året: the steps of a year, the next one, and what is missing."""

from collections.abc import Iterator
from dataclasses import replace

from flask import Blueprint, flash, render_template

from app.annual_report import queries as documents
from app.annual_report.domain import journey, life
from app.books import queries as books
from app.budget import queries as budget
from app.budget.queries import known_year
from app.kernel import clock, db
from app.kernel.authz import acting, requires
from app.kernel.web import Answer, see_done, see_other
from app.kernel.words import listed
from app.planning import services as planning
from app.planning.domain import NOT_OURS
from app.statements import queries as statements
from app.statements.domain import Kind, Statements, checks
from app.year import queries
from app.year.domain import AUDIT_YEAR, HANDLE_YEAR, SEE_YEAR, steps
from app.year.domain.steps import Facts, Stage, Want
from app.year.queries import Year
from app.year.routes import other_years
from app.year.routes.parts import parts

pages = Blueprint("year", __name__, url_prefix="/aret")
_WAIVER = f"/<int:year>/galler-inte/<any({', '.join(steps.DUTY_OF)}):stage>"


@pages.get("")
@requires(SEE_YEAR)
def index() -> Answer:
    """Lead to the year that has something to do."""
    today = clock.today()
    near = [queries.of_year(db.session(), today.year + at).facts for at in (-1, 0, 1)]
    return see_other("year.show", year=steps.most_pressing(near, today))


@pages.get("/<int:year>")
@requires(SEE_YEAR)
def show(year: int) -> Answer:
    """Show how far a year has come, and what is missing."""
    session, handles = db.session(), acting().may(HANDLE_YEAR)
    found = queries.of_year(session, known_year(year))
    booked = found.facts.booked_to is not None
    closing = statements.closing(session, year, overview=False) if booked else None
    facts = replace(found.facts, disagrees=closing is not None and closing.disagrees)
    every = steps.steps(facts)
    now = steps.current(every)
    wants = [*_wants(found, facts, now.stage)] if now else []
    early = now is not None and now.opens_on > facts.today
    besides = [*_besides(found, closing, now.stage if now else None)]
    missing = [*(() if early else wants), *besides]
    # While the present step is not due, what can be done meanwhile is the next thing.
    meanwhile = next((one for one in besides if one.label), None) if early else None
    return render_template(
        "year/show.html",
        year=year,
        years=other_years("year.show", year),
        steps=every,
        now=now,
        early=early,
        late=now is not None and now.day is not None and now.day < facts.today,
        first=wants[0] if wants and handles else None,
        meanwhile=meanwhile if handles else None,
        missing=missing if handles else [replace(one, href="") for one in missing],
        parts=parts(found, closing),
        waivable=now is not None and steps.can_be_waived(facts, now.stage),
        waived={one: steps.WAIVED_WORDS[one] for one in steps.waived(facts) if handles},
        entries=queries.events(session, year) if acting().may(AUDIT_YEAR) else None,
    )


def _wants(found: Year, facts: Facts, stage: Stage) -> Iterator[Want]:
    if stage is Stage.BUDGET and found.budgets and found.budgets[0].heard:
        text = "Paragrafen om budgeten är justerad, men säger något annat än förslaget."
        yield Want(text, f"/budget/{facts.year}", "Ange vad styrelsen beslutade")
    in_books = stage in {Stage.INTERIM, Stage.CLOSING} and not facts.is_booked
    waiting = books.waiting(db.session(), facts.year) if in_books else None
    if waiting:
        text = f"En fil för {facts.year} är inläst, men den används inte ännu."
        yield Want(text, waiting.place, "Gör klart bokföringen")
    yield from (
        one for one in steps.wants(facts, stage) if not (waiting and one.href == "/bokforing")
    )
    yield from _of_document(found, stage)


def _of_document(found: Year, stage: Stage) -> Iterator[Want]:
    """Yield the next step of the document that a step is done by, once it is begun."""
    kind = steps.DOCUMENT_OF.get(stage)
    document = found.documents.get(kind) if kind else None
    if document is None:
        return
    if document.state is life.DocumentState.DRAFTING:
        text = f"{document.title} är ett utkast. {documents.sent_back(db.session(), document)}"
        yield Want(text.strip(), document.path, "Fortsätt skriva")
        return
    step = journey.next_step(documents.standing(db.session(), document))
    if step.stage and step.page:
        yield Want(step.text, f"{document.path}/{step.page}", step.label)
    elif step.stage:
        yield Want(step.text, document.path, f"Öppna {life.THE_KIND[document.kind]}")


def _besides(found: Year, closing: Statements | None, stage: Stage | None) -> Iterator[Want]:
    """Yield what should be seen to, though the present step does not wait for it."""
    facts = found.facts
    for since in closing.faults if closing and stage else ():
        if since.key == checks.OVERTAKEN:
            yield Want(since.text, since.href, kind="warning")
    if closing and stage and not facts.reached(closing.kind, life.DocumentState.PROPOSED):
        planning_left = stage in {Stage.PLAN, Stage.CONSULTATION, Stage.BUDGET}
        for one in closing.faults if planning_left else closing.remarks:
            yield Want(one.text, one.href or f"/aret/{facts.year}/bokslut", kind="warning")
    for own in () if facts.is_over else (Stage.BUDGET, Stage.INTERIM):
        kind = steps.DOCUMENT_OF[own]
        decided = facts.reached(kind, life.DocumentState.ADOPTED)
        if decided or (kind is Kind.PLAN and facts.budget_adopted_on):
            for want in _of_document(found, own):
                text = f"{want.label}: {life.KIND_WORDS[kind].lower()}."
                yield replace(want, text=text, kind="warning")
    owing = budget.contributions(db.session(), facts.year) if facts.today.year == facts.year else ()
    if unasked := [one.name for one in owing if one.to_request and not one.requested]:
        text = f"Årets bidrag är inte begärt från {listed(unasked)}."
        yield Want(text, f"/bidrag/{facts.year}", "Begär medlemmarnas bidrag", "warning")


@pages.post(_WAIVER)
@requires(HANDLE_YEAR)
def waive(year: int, stage: str) -> Answer:
    """Note that a step does not concern the association that year."""
    kind = steps.DUTY_OF[Stage(stage)]
    with db.transaction() as session:
        facts = queries.of_year(session, known_year(year)).facts
        if allowed := steps.can_be_waived(facts, Stage(stage)):
            planning.mark_duty(
                session,
                actor=acting(),
                year=steps.duty_year(year, kind),
                kind=kind,
                done_on=facts.today,
                reference=NOT_OURS,
            )
    if allowed or facts.duties[kind].reference == NOT_OURS:
        return see_done("Det är noterat.", "year.show", year=year)
    flash("Steget är redan påbörjat eller gjort, så det kan inte hoppas över.", "error")
    return see_other("year.show", year=year)


@pages.post(f"{_WAIVER}/angra")
@requires(HANDLE_YEAR)
def unwaive(year: int, stage: str) -> Answer:
    """Take back that a step does not concern the association; what is really done stays."""
    kind = steps.DUTY_OF[Stage(stage)]
    with db.transaction() as session:
        if queries.of_year(session, known_year(year)).facts.duties[kind].reference != NOT_OURS:
            return see_other("year.show", year=year)
        planning.unmark_duty(session, actor=acting(), year=steps.duty_year(year, kind), kind=kind)
    return see_done("Noteringen är tillbakatagen.", "year.show", year=year)
