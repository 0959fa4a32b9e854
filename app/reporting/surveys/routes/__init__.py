"""The office's survey pages: the list, one survey, its details and its state changes."""

from datetime import date
from typing import Any

from flask import Blueprint, render_template, request, url_for
from sqlalchemy.orm import Session

from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import NotFound
from app.kernel.core.hooks import Task
from app.kernel.database import audit_log, db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import VersionForm
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.kernel.text.swedish import join_words
from app.reporting.surveys import domain, forms, queries, services
from app.reporting.surveys.domain import (
    HANDLE_SURVEYS,
    SEE_SURVEYS,
    SurveyEvent,
    SurveyState,
    counting,
)
from app.reporting.surveys.domain.wording import LANGUAGES, page_texts, question_texts
from app.reporting.surveys.models import Survey
from app.reporting.surveys.services import designing

pages = Blueprint("surveys", __name__, url_prefix="/enkater")
SURVEY = "/<int:year>/<int:survey_id>"
_STEPS = {
    "oppna": (SurveyEvent.OPEN, "Enkäten är öppen. Nu kan länkarna delas ut."),
    "stang": (SurveyEvent.CLOSE, "Enkäten är stängd."),
    "publicera": (SurveyEvent.PUBLISH, "Enkäten är publicerad."),
    "ta-tillbaka": (SurveyEvent.WITHDRAW, "Resultatet är avpublicerat."),
}


def found(year: int, survey_id: int) -> Survey:
    """Return the survey named in the URL; raises NotFound."""
    survey = queries.survey(db.session(), survey_id)
    if survey.year != year:
        raise NotFound
    return survey


@pages.app_template_global("survey_url")
def address(survey: Survey, page: str = "survey", **values: Any) -> str:
    """Build the URL of one of a survey's pages."""
    return url_for(f"surveys.{page}", year=survey.year, survey_id=survey.id, **values)


def back(sentence: str, survey: Survey, page: str = "survey", **values: Any) -> ViewResponse:
    """Flash a message and redirect to one of a survey's pages."""
    return flash_and_redirect(
        sentence, f"surveys.{page}", year=survey.year, survey_id=survey.id, **values
    )


def tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List tasks: overdue surveys for the office, or links to hand out for an owner."""
    if actor.may(HANDLE_SURVEYS):
        late = queries.overdue(session)
        return [Task(f"Stäng eller förläng enkäten {one.title}", address(one)) for one in late]
    own = queries.to_hand_out(session, actor.person_id) if actor.may(domain.HAND_OUT) else ()
    return [
        Task(
            f"Dela ut enkäten och ange antalet tillfrågade: {link.label}",
            address(link.survey, "link", link_id=link.id),
            link.survey.last_day,
            mine=True,
        )
        for link in own
        if not domain.is_overdue(link.survey.last_day, today)
    ]


@pages.get("")
@requires(SEE_SURVEYS)
def index() -> ViewResponse:
    """List the surveys."""
    return render_template(
        "reporting/surveys/index.html", surveys=queries.every(db.session()), tags=domain.TAGS
    )


@pages.route("/ny", methods=GET_POST)
@requires(HANDLE_SURVEYS)
def new() -> ViewResponse:
    """Create a survey from an earlier one, from the national questions, or empty."""
    earlier = {str(one.id): one for one in queries.every(db.session())}
    year = clock.today().year
    last = next((key for key, one in earlier.items() if one.year < year), "national")
    form = forms.NewForm(year=year, title=f"Indikatorenkät {year}", start=last)
    form.start.choices = {
        "national": "De nationella indikatorerna",
        "empty": "Inga frågor, jag skriver egna",
    } | {key: f"En kopia av {one.title}" for key, one in earlier.items()}
    made = None
    if form.validate_on_submit():
        named: dict[str, Any] = {"year": form.year.data, "title": form.title.data}
        if source := earlier.get(form.start.data):
            made = form.run_for_result(services.copy, actor=require_actor(), source=source, **named)
        else:
            national = form.start.data == "national"
            made = form.run_for_result(
                designing.start, actor=require_actor(), national=national, **named
            )
    return back("Utkastet är skapat.", made) if made else form.render("reporting/surveys/new.html")


@pages.get(SURVEY)
@requires(SEE_SURVEYS)
def survey(year: int, survey_id: int) -> ViewResponse:
    """Show a survey: its groups, links and languages, and nothing of its answers (rule ANON)."""
    one, session = found(year, survey_id), db.session()
    facts, stops = services.readiness(one), []
    if one.state is SurveyState.DRAFT:
        stops = domain.SURVEY_MACHINE.blocking_reasons(one.state, SurveyEvent.OPEN, facts)
    linked = {link.initiative_id for link in one.invitations} - {None}
    running = queries.with_participants(session, year) if linked else []
    return render_template(
        "reporting/surveys/survey.html",
        survey=one,
        tags=domain.TAGS,
        stops=[domain.SENTENCES[code] for code in stops],
        overdue=facts.overdue,
        unreached=[group for key, group in one.groups.items() if key in facts.asked - facts.linked],
        unlinked=[initiative for initiative in running if initiative.id not in linked],
        overused=queries.list_overused_links(session, one)
        if one.state is not SurveyState.DRAFT
        else [],
        sheets_in=counting.sheets_in,
        languages=LANGUAGES,
        texts={*page_texts(one.intro), *question_texts(one.questions)},
        links=sorted(one.invitations, key=lambda link: list(one.groups).index(link.group)),
        events=audit_log.list_entries(session, one),
    )


@pages.route(f"{SURVEY}/uppgifter", methods=GET_POST)
@requires(HANDLE_SURVEYS)
def details(year: int, survey_id: int) -> ViewResponse:
    """Change the name, the year, the introduction and the last day."""
    one = found(year, survey_id)
    form = forms.DetailsForm(obj=one)
    if form.run_on_submit(services.describe, survey=one):
        return back("Uppgifterna är sparade.", one)
    return form.render("reporting/surveys/details.html", survey=one)


@pages.route(f"{SURVEY}/steg/<name>", methods=GET_POST)
@requires(HANDLE_SURVEYS)
def step(year: int, survey_id: int, name: str) -> ViewResponse:
    """Ask for confirmation, then open, close, publish or unpublish a survey."""
    one, (event, done) = found(year, survey_id), db.or_404(_STEPS.get(name))
    if event not in domain.SURVEY_MACHINE.allowed_events(one.state):
        return redirect_to("surveys.survey", year=year, survey_id=survey_id)
    form = VersionForm(version=one.version_id)
    if form.is_stale():
        return redirect_to("surveys.survey", year=year, survey_id=survey_id)
    if request.method != "POST":
        asked = services.readiness(one).asked if event is SurveyEvent.OPEN else one.groups
        unasked = [group.name for key, group in one.groups.items() if key not in asked]
        return render_template(
            "reporting/surveys/step.html",
            survey=one,
            form=form,
            event=event,
            unasked=unasked and join_words(unasked),
        )
    with db.transaction() as session:
        services.advance(session, actor=require_actor(), survey=one, event=event)
    if event is SurveyEvent.CLOSE:
        db.truncate_wal()  # two versions of a link's counts differ by one answer
    return back(done, one)


@pages.route(f"{SURVEY}/ta-bort", methods=GET_POST)
@requires(HANDLE_SURVEYS)
def remove(year: int, survey_id: int) -> ViewResponse:
    """Remove a survey that is not published."""
    one = found(year, survey_id)
    if request.method != "POST":
        return render_template(
            "reporting/surveys/step.html",
            survey=one,
            event="remove" if one.state is SurveyState.DRAFT else "discard",
        )
    with db.transaction() as session:
        services.remove(session, actor=require_actor(), survey=one)
    db.truncate_wal()
    return flash_and_redirect("Enkäten är borttagen.", "surveys.index")
