"""Pages of questions between an applicant and the office."""

from datetime import date

from flask import flash

from app.applications import notifications, policies
from app.applications.domain import Access
from app.applications.forms.handling import AnswerForm, QuestionForm
from app.applications.models import Application
from app.applications.queries import applicant as queries
from app.applications.routes import ONE, opened, pages, see_page
from app.applications.services import talking as services
from app.kernel import db
from app.kernel.authz import acting, requires
from app.kernel.web import Answer
from app.kernel.words import day_words

_ALL = f"{ONE}/fragor"


@pages.route(_ALL, methods=["GET", "POST"])
@requires(policies.READ_QUESTIONS)
def questions(application_id: int) -> Answer:
    """Show what has been asked and answered; those on the applicant's side ask here."""
    found, access = opened(application_id, policies.READ_QUESTIONS)
    form = QuestionForm()
    if form.is_submitted():
        opened(application_id, policies.ASK_OFFICE)
    day = services.last_day(db.session(), found)
    if day is None:
        del form.wanted_until
    else:
        form.wanted_until.description = _about(day)
    if form.validate_on_submit() and form.does(
        form.explaining(notifications.letter_place(found), services.ask),
        actor=acting(),
        application_id=application_id,
        text=form.text.data or "",
        wanted_until=form.wanted_until.data if day else None,
    ):
        told = "Frågan är skickad. Ni får svaret med e-post, och det står här."
        return see_page("applications.questions", application_id, told)
    return form.rendered(
        "applications/questions.html",
        found=queries.questions(db.session(), application_id),
        **_around(found, access),
    )


def _about(day: date) -> str:
    return f"Fyll bara i om ni inte hinner till den {day_words(day)}."


def _around(application: Application, access: Access) -> dict[str, object]:
    """Return what both pages need: of a draft the office sees the name only."""
    actor = acting()
    return {
        "application": application,
        "reads": actor.may(policies.READ_APPLICATION, access),
        "asks": actor.may(policies.ASK_OFFICE, access),
        "answers": actor.may(policies.ANSWER_QUESTION, access),
    }


@pages.route(f"{_ALL}/<int:question_id>", methods=["GET", "POST"])
@requires(policies.ANSWER_QUESTION)
def question(application_id: int, question_id: int) -> Answer:
    """Answer one question, maybe with more time."""
    found, access = opened(application_id, policies.ANSWER_QUESTION)
    asked = queries.question(db.session(), application_id, question_id)
    if asked.answered_at is not None:
        flash("Frågan är besvarad.", "info")
        return see_page("applications.questions", application_id)
    day = services.last_day(db.session(), found)
    form = AnswerForm(given_until=asked.wanted_until)
    if day is None:
        del form.given_until
    if form.validate_on_submit() and form.does(
        form.explaining(notifications.letter_place(found), services.answer),
        actor=acting(),
        application_id=application_id,
        question_id=question_id,
        text=form.text.data or "",
        given_until=form.given_until.data if day else None,
    ):
        return see_page("applications.questions", application_id, "Svaret är skickat.")
    return form.rendered(
        "applications/question.html", asked=asked, last_day=day, **_around(found, access)
    )
