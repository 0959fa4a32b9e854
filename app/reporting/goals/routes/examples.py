"""Pages of goda exempel: writing one, asking a second person, and the answer."""

from datetime import date

from flask import Blueprint, flash, render_template, request, url_for
from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.hooks import Task
from app.kernel.database import audit_log, db
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.reporting.goals import forms, queries, routes
from app.reporting.goals.domain import EDIT_GOALS, SEE_GOALS, chapters, examples
from app.reporting.goals.domain.examples import READ_EXAMPLE, ExampleState
from app.reporting.goals.services import examples as services

pages = Blueprint("good_examples", __name__)
_LIST = f"{routes.YEAR}/goda-exempel"
_ONE = f"{_LIST}/<int:example_id>"


@pages.get(_LIST)
@requires(SEE_GOALS)
def index(year: int) -> ViewResponse:
    """List the good examples that the user may open, and show the approved ones."""
    every = queries.examples(db.session(), year)
    return render_template(
        "reporting/goals/examples.html",
        rows=[one for one in every if require_actor().may(READ_EXAMPLE, one.access)],
        passed=[chapters.example(one.texts) for one in every if one.state is ExampleState.PASSED],
        words=examples.STATE_WORDS,
        **routes.frame(year, queries.plan(db.session(), year)),
    )


@pages.route(f"{_LIST}/nytt", methods=GET_POST)
@pages.route(f"{_ONE}/andra", methods=GET_POST)
@requires(EDIT_GOALS)
def write(year: int, example_id: int | None = None) -> ViewResponse:
    """Create or edit a good example."""
    row = None if example_id is None else queries.example(db.session(), year, example_id)
    form = forms.ExampleForm(obj=row)
    if form.validate_on_submit() and (
        made := form.run_for_result(
            services.write,
            actor=require_actor(),
            year=year,
            texts=form.texts,
            example=row,
            version=form.expected_version,
        )
    ):
        return flash_and_redirect("Exemplet är sparat.", ".example", year=year, example_id=made.id)
    return form.render("reporting/goals/write_example.html", year=year, example=row)


@pages.route(_ONE, methods=GET_POST)
@requires(READ_EXAMPLE)
def example(year: int, example_id: int) -> ViewResponse:
    """Show a good example with its identifying words, and save the reviewer's answer."""
    session, actor = db.session(), require_actor()
    row = queries.example(session, year, example_id)
    if row.asks_chair and not actor.may(READ_EXAMPLE, row.access):  # two are asked, one answers
        why = f"{row.read_by.name} har redan svarat" if row.read_by else "Kansliet skriver om det"
        flash(f"Exemplet väntar inte på något svar. {why}.", "info")
        return redirect_to(".index", year=year)
    authorize(READ_EXAMPLE, row.access)
    form = forms.AnswerForm()
    if form.run_on_submit(
        services.answer, example=row, recognisable=form.recognisable.data == "ja"
    ):
        passed = row.state is ExampleState.PASSED
        said = "Exemplet är godkänt." if passed else "Exemplet är återsänt till kansliet."
        return flash_and_redirect(said, ".index", year=year)
    form.version.data = row.version_id  # of the text that is shown now
    return form.render(
        "reporting/goals/example.html",
        year=year,
        example=row,
        parts=examples.PARTS,
        state=examples.STATE_WORDS[row.state],
        found=examples.pointed_out(row.texts, queries.places(session)),
        office=actor.may(EDIT_GOALS),
        may_answer=row.state is ExampleState.ASKED and actor.person_id not in row.access.writers,
        has_colleague=bool(queries.readers(session, row, chair=False)),
        events=audit_log.list_entries(session, row),
    )


@pages.post(f"{_ONE}/be-om-lasning")
@requires(EDIT_GOALS)
def ask(year: int, example_id: int) -> ViewResponse:
    """Ask a colleague or the chair to review a good example."""
    with db.transaction() as session:
        row = queries.example(session, year, example_id)
        services.ask(session, actor=require_actor(), example=row, chair="chair" in request.form)
    whom = "ordföranden och vice ordföranden" if row.asks_chair else "dina kolleger"
    said = f"Exemplet står nu under Att göra hos {whom}, som också får e-post."
    return flash_and_redirect(said, ".example", year=year, example_id=example_id)


@pages.route(f"{_ONE}/ta-bort", methods=GET_POST)
@requires(EDIT_GOALS)
def remove(year: int, example_id: int) -> ViewResponse:
    """Ask for confirmation, then delete a good example."""
    row, form = queries.example(db.session(), year, example_id), Form()
    if form.run_on_submit(services.remove, example=row):
        return flash_and_redirect("Exemplet är borttaget.", ".index", year=year)
    return form.render("reporting/goals/remove_example.html", year=year, example=row)


def example_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """List the user's tasks to review or rewrite good examples."""
    found = []
    for one in queries.waiting_examples(session) if actor.may(READ_EXAMPLE) else ():
        text = examples.task(actor, one.access)
        waits = one.asks_chair and one.state is ExampleState.ASKED and actor.may(EDIT_GOALS)
        if waits and not queries.readers(session, one, chair=True):
            text = "Be någon annan läsa ett gott exempel: förbundet har ingen ordförande"
        if text:
            href = url_for("good_examples.example", year=one.year, example_id=one.id)
            found.append(Task(text, href, mine=True))
    return found
