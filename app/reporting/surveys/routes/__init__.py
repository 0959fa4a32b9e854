"""The office's survey pages: the list, one survey, its details and its state changes."""

from datetime import date
from typing import Any

from flask import Blueprint, render_template, request, url_for
from sqlalchemy.orm import Session

from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import NotFound
from app.kernel.core.todo import Task
from app.kernel.database import audit_log, db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import VersionForm
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.kernel.text.swedish import join_words
from app.reporting.surveys import forms, queries, services
from app.reporting.surveys.domain import error_messages
from app.reporting.surveys.domain.survey import (
    HAND_OUT,
    HANDLE_SURVEYS,
    SEE_SURVEYS,
    STATE_TAGS,
    SURVEY_MACHINE,
    SurveyEvent,
    SurveyState,
    is_overdue,
    list_steps,
)
from app.reporting.surveys.domain.wording import LANGUAGES, list_page_texts, list_question_texts
from app.reporting.surveys.models import Survey
from app.reporting.surveys.services import questionnaire

pages = Blueprint("surveys", __name__, url_prefix="/enkater")
SURVEY_PATH = "/<int:year>/<int:survey_id>"
_STEPS = {
    "oppna": (SurveyEvent.OPEN, "Enkäten är öppen. Nu kan länkarna delas ut."),
    "stang": (SurveyEvent.CLOSE, "Enkäten är stängd."),
    "publicera": (SurveyEvent.PUBLISH, "Enkäten är publicerad."),
    "ta-tillbaka": (SurveyEvent.WITHDRAW, "Resultatet är avpublicerat."),
}


def get_survey_or_404(year: int, survey_id: int) -> Survey:
    """Return the survey named in the URL; raises NotFound."""
    survey = queries.get_survey(db.session(), survey_id)
    if survey.year != year:
        raise NotFound
    return survey


@pages.app_template_global("survey_url")
def address(survey: Survey, page: str = "survey", **values: Any) -> str:
    """Build the URL of one of a survey's pages."""
    return url_for(f"surveys.{page}", year=survey.year, survey_id=survey.id, **values)


def redirect_with_message(message: str, survey: Survey, page: str = "survey", **url_args: Any) -> ViewResponse:
    """Flash a message and redirect to one of a survey's pages."""
    return flash_and_redirect(message, f"surveys.{page}", year=survey.year, survey_id=survey.id, **url_args)


def list_survey_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List tasks: overdue surveys for the office, or links to hand out for an owner."""
    if actor.may(HANDLE_SURVEYS):
        overdue = queries.list_overdue_surveys(session)
        return [Task(f"Stäng eller förläng enkäten {survey.title}", address(survey)) for survey in overdue]
    own_links = queries.list_links_to_hand_out(session, actor.person_id) if actor.may(HAND_OUT) else ()
    return [
        Task(
            f"Dela ut enkäten och ange antalet tillfrågade: {link.label}",
            address(link.survey, "link", link_id=link.id),
            link.survey.last_day,
            mine=True,
        )
        for link in own_links
        if not is_overdue(link.survey.last_day, today)
    ]


@pages.get("")
@requires(SEE_SURVEYS)
def index() -> ViewResponse:
    """List the surveys."""
    return render_template("reporting/surveys/index.html", surveys=queries.list_surveys(db.session()), tags=STATE_TAGS)


@pages.route("/ny", methods=GET_POST)
@requires(HANDLE_SURVEYS)
def new() -> ViewResponse:
    """Create a survey from an earlier one, from the national questions, or empty."""
    surveys_by_id = {str(earlier.id): earlier for earlier in queries.list_surveys(db.session())}
    year = clock.today().year
    default_start = next((key for key, earlier in surveys_by_id.items() if earlier.year < year), "national")
    form = forms.NewForm(year=year, title=f"Indikatorenkät {year}", start=default_start)
    form.start.choices = {"national": "De nationella indikatorerna", "empty": "Inga frågor, jag skriver egna"} | {
        key: f"En kopia av {earlier.title}" for key, earlier in surveys_by_id.items()
    }
    created = None
    if form.validate_on_submit():
        title_and_year: dict[str, Any] = {"year": form.year.data, "title": form.title.data}
        if source := surveys_by_id.get(form.start.data):
            created = form.run_for_result(services.copy_survey, actor=require_actor(), source=source, **title_and_year)
        else:
            national = form.start.data == "national"
            created = form.run_for_result(
                questionnaire.create_standard_survey, actor=require_actor(), national=national, **title_and_year
            )
    return (
        redirect_with_message("Utkastet är skapat.", created) if created else form.render("reporting/surveys/new.html")
    )


@pages.get(SURVEY_PATH)
@requires(SEE_SURVEYS)
def survey(year: int, survey_id: int) -> ViewResponse:
    """Show a survey: its groups, links and languages, and nothing of its answers (rule ANON)."""
    survey, session = get_survey_or_404(year, survey_id), db.session()
    facts, blocking_codes = services.compute_readiness(survey), []
    if survey.state is SurveyState.DRAFT:
        blocking_codes = SURVEY_MACHINE.blocking_reasons(survey.state, SurveyEvent.OPEN, facts)
    linked_ids = {link.initiative_id for link in survey.invitations} - {None}
    running = queries.list_initiatives_with_participants(session, year) if linked_ids else []
    return render_template(
        "reporting/surveys/survey.html",
        survey=survey,
        tags=STATE_TAGS,
        steps=list_steps(survey.state),
        stops=[error_messages.SENTENCES[code] for code in blocking_codes],
        overdue=facts.overdue,
        unreached=[group for key, group in survey.groups.items() if key in facts.with_questions - facts.with_links],
        unlinked=[initiative for initiative in running if initiative.id not in linked_ids],
        overused=queries.list_overused_links(session, survey) if survey.state is not SurveyState.DRAFT else [],
        languages=LANGUAGES,
        texts={*list_page_texts(survey.intro), *list_question_texts(survey.questions)},
        links=sorted(survey.invitations, key=lambda link: list(survey.groups).index(link.group)),
        events=audit_log.list_entries(session, survey),
    )


@pages.route(f"{SURVEY_PATH}/uppgifter", methods=GET_POST)
@requires(HANDLE_SURVEYS)
def details(year: int, survey_id: int) -> ViewResponse:
    """Change the name, the year, the introduction and the last day."""
    survey = get_survey_or_404(year, survey_id)
    form = forms.DetailsForm(obj=survey)
    if form.run_on_submit(services.update_details, survey=survey):
        return redirect_with_message("Uppgifterna är sparade.", survey)
    return form.render("reporting/surveys/details.html", survey=survey)


@pages.route(f"{SURVEY_PATH}/steg/<name>", methods=GET_POST)
@requires(HANDLE_SURVEYS)
def step(year: int, survey_id: int, name: str) -> ViewResponse:
    """Ask for confirmation, then open, close, publish or unpublish a survey."""
    survey, (event, message) = (get_survey_or_404(year, survey_id), db.or_404(_STEPS.get(name)))
    if event not in SURVEY_MACHINE.allowed_events(survey.state):
        return redirect_to("surveys.survey", year=year, survey_id=survey_id)
    form = VersionForm(version=survey.version_id)
    if form.is_stale():
        return redirect_to("surveys.survey", year=year, survey_id=survey_id)
    if request.method != "POST":
        asked_groups = services.compute_readiness(survey).with_questions
        unasked = [group.name for key, group in survey.groups.items() if key not in asked_groups]
        return render_template(
            "reporting/surveys/step.html",
            survey=survey,
            form=form,
            event=event,
            unasked=join_words(unasked) if event is SurveyEvent.OPEN else "",
        )
    with db.transaction() as session:
        services.transition_survey(session, actor=require_actor(), survey=survey, event=event)
    if event is SurveyEvent.CLOSE:
        db.truncate_wal()  # two versions of a link's counts differ by one answer
    return redirect_with_message(message, survey)


@pages.route(f"{SURVEY_PATH}/ta-bort", methods=GET_POST)
@requires(HANDLE_SURVEYS)
def remove(year: int, survey_id: int) -> ViewResponse:
    """Remove a survey that is not published."""
    survey = get_survey_or_404(year, survey_id)
    if request.method != "POST":
        return render_template(
            "reporting/surveys/step.html",
            survey=survey,
            event="remove" if survey.state is SurveyState.DRAFT else "discard",
        )
    with db.transaction() as session:
        services.remove_survey(session, actor=require_actor(), survey=survey)
    db.truncate_wal()
    return flash_and_redirect("Enkäten är borttagen.", "surveys.index")
