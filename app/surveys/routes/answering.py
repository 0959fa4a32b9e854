"""The pages of those who answer: no login, no cookie, and nothing kept but counts (rule ANON)."""

from __future__ import annotations

import secrets
from http import HTTPStatus
from typing import TYPE_CHECKING, Any

from flask import Blueprint, render_template, request
from sqlalchemy.orm import Session

from app.figures.domain import Gender
from app.kernel import clock, db
from app.kernel.authz import PUBLIC, nameless, requires
from app.kernel.errors import DomainError, NotFound
from app.kernel.web import Answer, see_other
from app.surveys import domain, queries
from app.surveys.domain import SurveyState, wording
from app.surveys.services import answering

if TYPE_CHECKING:
    from app.surveys.models import Survey, SurveyInvitation

pages = Blueprint("answering", __name__, url_prefix="/svara")


def shown(session: Session, survey: Survey, group: str) -> dict[str, Any]:
    """Return what a group's pages are made of, in the language that the address asks for."""
    questions = queries.questions(session, survey.id, group)
    languages = wording.offered(survey.translations, questions)
    asked = (one for one in languages if one.code == request.args.get("sprak"))
    language = next(asked, wording.SWEDISH)
    return {
        "group": survey.groups[group],
        "questions": questions,
        "intro": survey.intro,
        "languages": languages,
        "say": wording.Voice(language, survey.translations.get(language.code, {})),
        "words": wording.WORDS,
        "genders": tuple(wording.GENDER_ANSWERS.items()),
    }


def _link(session: Session, code: str) -> SurveyInvitation:
    link = queries.invitation(session, code.lower().rstrip(".,)"))  # as it is copied from a text
    if link is None:
        raise NotFound("Kontrollera adressen, eller fråga den som gav dig länken.")
    return link


@pages.get("/<code>")
@requires(PUBLIC)
@nameless
def form(code: str) -> Answer:
    """Show the questions; each page has a random number of its own, by which it counts once."""
    link = _link(db.session(), code)
    survey = link.survey
    values = {"link": link, **shown(db.session(), survey, link.group)}
    if survey.state is not SurveyState.OPEN or domain.is_overdue(survey.last_day, clock.today()):
        return render_template("surveys/closed.html", **values)
    return render_template("surveys/answer.html", ticket=secrets.token_hex(16), **values)


@pages.post("/<code>")
@requires(PUBLIC)
@nameless
def send(code: str) -> Answer:
    """Count what was answered; what is no answer to one of the questions is passed over."""
    # Read beside the request's session: on SQLite that one keeps everybody else from writing.
    with db.new_session(read_only=True) as reading:
        link = _link(reading, code)
        values = {"link": link, **shown(reading, link.survey, link.group)}
    sent = request.form
    ticket = sent.get("ticket") or secrets.token_hex(16)
    chosen = {
        one.key: at
        for one in values["questions"]
        for at in range(len(one.answers))
        if sent.get(one.key) == str(at)
    }
    if not chosen:
        page = render_template("surveys/answer.html", ticket=ticket, empty=True, **values)
        return page, HTTPStatus.UNPROCESSABLE_ENTITY
    genders: tuple[Gender, ...] = values["group"].genders
    gender = next((one for one in genders if one == sent.get("kon")), genders[-1])
    try:
        with db.transaction() as session:
            new = answering.answer(session, link=link, gender=gender, chosen=chosen, ticket=ticket)
    except DomainError:
        return render_template("surveys/closed.html", lost=True, **values), HTTPStatus.CONFLICT
    language = request.args.get("sprak")
    return see_other("answering.thanks", code=link.code, sprak=language, igen=None if new else 1)


@pages.get("/<code>/tack")
@requires(PUBLIC)
@nameless
def thanks(code: str) -> Answer:
    """Thank, and be ready for the next person."""
    link = _link(db.session(), code)
    values = {"link": link, **shown(db.session(), link.survey, link.group)}
    return render_template("surveys/thanks.html", again="igen" in request.args, **values)
