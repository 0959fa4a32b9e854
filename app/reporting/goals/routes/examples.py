"""Pages of goda exempel: writing one, asking a second person, and the answer."""

from datetime import date

from flask import Blueprint, flash, render_template, request, url_for
from sqlalchemy.orm import Session

from app.kernel.core.actor import Actor
from app.kernel.core.todo import Task
from app.kernel.database import audit_log, db
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.reporting.goals import forms, queries, routes
from app.reporting.goals.domain import EDIT_GOALS, SEE_GOALS, chapters, examples
from app.reporting.goals.domain.examples import READ_EXAMPLE, ExampleState
from app.reporting.goals.services import examples as services

pages = Blueprint("good_examples", __name__)
_LIST_PATH = f"{routes.YEAR_PATH}/goda-exempel"
_EXAMPLE_PATH = f"{_LIST_PATH}/<int:example_id>"


@pages.get(_LIST_PATH)
@requires(SEE_GOALS)
def index(year: int) -> ViewResponse:
    """List the good examples that the user may open, and show the approved ones."""
    rows = queries.list_examples(db.session(), year)
    return render_template(
        "reporting/goals/examples.html",
        rows=[row for row in rows if require_actor().may(READ_EXAMPLE, row.access)],
        passed=[chapters.build_example_chapter(row.texts) for row in rows if row.state is ExampleState.PASSED],
        words=examples.STATE_TAGS,
        **routes.build_year_context(year, queries.find_goal_year(db.session(), year)),
    )


@pages.route(f"{_LIST_PATH}/nytt", methods=GET_POST)
@pages.route(f"{_EXAMPLE_PATH}/andra", methods=GET_POST)
@requires(EDIT_GOALS)
def write(year: int, example_id: int | None = None) -> ViewResponse:
    """Create or edit a good example."""
    row = None if example_id is None else queries.get_example(db.session(), year, example_id)
    form = forms.ExampleForm(obj=row)
    if form.validate_on_submit() and (
        saved := form.run_for_result(
            services.save_example,
            actor=require_actor(),
            year=year,
            texts=form.texts,
            example=row,
            version=form.expected_version,
        )
    ):
        return flash_and_redirect("Exemplet är sparat.", ".example", year=year, example_id=saved.id)
    return form.render("reporting/goals/write_example.html", year=year, example=row)


@pages.route(_EXAMPLE_PATH, methods=GET_POST)
@requires(READ_EXAMPLE)
def example(year: int, example_id: int) -> ViewResponse:
    """Show a good example with its identifying words, and save the reviewer's answer."""
    session, actor = db.session(), require_actor()
    row = queries.get_example(session, year, example_id)
    if row.asks_chair and not actor.may(READ_EXAMPLE, row.access):  # two are asked, one answers
        reason = f"{row.read_by.name} har redan svarat" if row.read_by else "Kansliet skriver om det"
        flash(f"Exemplet väntar inte på något svar. {reason}.", "info")
        return redirect_to(".index", year=year)
    authorize(READ_EXAMPLE, row.access)
    form = forms.AnswerForm()
    if form.run_on_submit(services.record_review, example=row, recognisable=form.recognisable.data == "ja"):
        is_passed = row.state is ExampleState.PASSED
        message = "Exemplet är godkänt." if is_passed else "Exemplet är återsänt till kansliet."
        return flash_and_redirect(message, ".index", year=year)
    form.version.data = row.version_id  # of the text that is shown now
    return form.render(
        "reporting/goals/example.html",
        year=year,
        example=row,
        parts=examples.PARTS,
        state=examples.STATE_TAGS[row.state],
        identifying_words=examples.find_identifying_words(row.texts, queries.list_kommun_names(session)),
        office=actor.may(EDIT_GOALS),
        may_answer=row.state is ExampleState.ASKED and actor.person_id not in row.access.writers,
        has_colleague=bool(queries.list_eligible_readers(session, row, chair=False)),
        events=audit_log.list_entries(session, row),
    )


@pages.post(f"{_EXAMPLE_PATH}/be-om-lasning")
@requires(EDIT_GOALS)
def ask(year: int, example_id: int) -> ViewResponse:
    """Ask a colleague or the chair to review a good example."""
    with db.transaction() as session:
        row = queries.get_example(session, year, example_id)
        services.request_review(session, actor=require_actor(), example=row, chair="chair" in request.form)
    reviewers = "ordföranden och vice ordföranden" if row.asks_chair else "dina kolleger"
    message = f"Exemplet står nu under Att göra hos {reviewers}, som också får e-post."
    return flash_and_redirect(message, ".example", year=year, example_id=example_id)


@pages.route(f"{_EXAMPLE_PATH}/ta-bort", methods=GET_POST)
@requires(EDIT_GOALS)
def remove(year: int, example_id: int) -> ViewResponse:
    """Ask for confirmation, then delete a good example."""
    row, form = queries.get_example(db.session(), year, example_id), Form()
    if form.run_on_submit(services.remove_example, example=row):
        return flash_and_redirect("Exemplet är borttaget.", ".index", year=year)
    return form.render("reporting/goals/remove_example.html", year=year, example=row)


def list_example_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """List the user's tasks to review or rewrite good examples."""
    tasks = []
    for pending in queries.list_pending_examples(session) if actor.may(READ_EXAMPLE) else ():
        text = examples.describe_task(actor, pending.access)
        awaits_chair = pending.asks_chair and pending.state is ExampleState.ASKED and actor.may(EDIT_GOALS)
        if awaits_chair and not queries.list_eligible_readers(session, pending, chair=True):
            text = "Be någon annan läsa ett gott exempel: förbundet har ingen ordförande"
        if text:
            href = url_for("good_examples.example", year=pending.year, example_id=pending.id)
            tasks.append(Task(text, href, mine=True))
    return tasks
