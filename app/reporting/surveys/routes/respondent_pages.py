"""The respondents' pages: no login, no cookie, and only counts are stored (rule ANON)."""

import hmac
import secrets
from datetime import datetime
from http import HTTPStatus
from typing import Any

from flask import Blueprint, request
from sqlalchemy.orm import Session

from app.funding.initiatives.queries.names import list_secret_names
from app.kernel.core import clock
from app.kernel.core.app_state import cache_per_app
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.core.settings import settings
from app.kernel.database import audit_log, db
from app.kernel.http import ui
from app.kernel.http.authz import PUBLIC, anonymous_view, requires
from app.kernel.http.web import ViewResponse, redirect_to
from app.reporting.surveys import queries
from app.reporting.surveys.domain import counts, wording
from app.reporting.surveys.domain.survey import Questionnaire, SurveyState, is_overdue
from app.reporting.surveys.models import Survey
from app.reporting.surveys.services import answers

pages = Blueprint("answering", __name__, url_prefix="/svara")
_TICKET_HALF = 32  # hexadecimal digits: the random number, then its signature


def build_questionnaire_context(survey: Survey | queries.Link, questionnaire: Questionnaire) -> dict[str, Any]:
    """Build the template context for a group's questions, in the URL's language."""
    secret_names = _load_secret_names(audit_log.find_latest_id(db.session()), clock.now().replace(microsecond=0))
    languages = wording.list_offered_languages(survey.translations, questionnaire.questions)
    requested = (candidate for candidate in languages if candidate.code == request.args.get("sprak"))
    language = next(requested, wording.SWEDISH)
    return {
        "group": questionnaire.group,
        "questions": questionnaire.questions,
        "intro": survey.intro,
        "languages": languages,
        "translate": wording.Translator(language, survey.translations.get(language.code, {}), secret_names),
        "words": wording.WORDS,
        "genders": tuple(wording.GENDER_ANSWERS.items()),
    }


@cache_per_app(maxsize=1)
def _load_secret_names(_latest_entry_id: int | None, _second: datetime) -> frozenset[str]:
    """Return the secret names, which are cached until an action is logged, and for one second at most (ADR 71).

    Answers are not logged. On PostgreSQL each of them outdates ``secrecy_cache``, so without this cache every
    respondent's pages would run the secrecy query. The second covers a change that is not logged, or whose entry is
    committed after one with a higher id.
    """
    return list_secret_names(db.session())


def _get_link_or_404(session: Session, code: str) -> queries.Link:
    # tolerate punctuation copied along with the URL
    return db.or_404(queries.find_link_by_code(session, code.lower().strip().rstrip(".,)")))


@cache_per_app(maxsize=256)
def _load_cached_questionnaire(code: str) -> tuple[str, Questionnaire]:
    """Return a link's own code and its questions, which never change once its survey has opened."""
    # Use a separate session: on SQLite the request's one may block all other writers.
    with db.new_session(read_only=True) as read_session:
        link = _get_link_or_404(read_session, code)
        if link.state is SurveyState.DRAFT:
            raise DomainError("survey.not_open")  # raising keeps it out of the cache
        return link.code, queries.load_questionnaire(read_session, link.survey_id, link.group)


def _sign_ticket(code: str, number: str) -> str:
    """Append a signature to a form's random number, valid for this link only."""
    key, text = settings().secret_key.encode(), f"survey ticket:{code}:{number}".encode()
    return number + hmac.digest(key, text, "sha256").hex()[:_TICKET_HALF]


def _new_ticket(code: str) -> str:
    return _sign_ticket(code, secrets.token_hex(_TICKET_HALF // 2))


def _is_signed(code: str, ticket: str) -> bool:
    return hmac.compare_digest(_sign_ticket(code, ticket[:_TICKET_HALF]).encode(), ticket.encode())


def _accepts_answers(link: queries.Link) -> bool:
    return link.state is SurveyState.OPEN and not is_overdue(link.last_day, clock.today())


def _render_page(name: str, link: queries.Link, **context: Any) -> str:
    if link.state is SurveyState.DRAFT:
        questionnaire = queries.load_questionnaire(db.session(), link.survey_id, link.group)
    else:
        _, questionnaire = _load_cached_questionnaire(link.code)
    association = ui.association_of_page()
    context |= build_questionnaire_context(link, questionnaire)
    return ui.render_partial(f"reporting/surveys/{name}.html", association=association, link=link, **context)


@pages.errorhandler(NotFound)
def unknown(_error: NotFound) -> ViewResponse:
    """Render a plain-language 404 page for an unknown survey link."""
    page = ui.render_partial(
        "reporting/surveys/unknown.html", translate=wording.Translator(wording.SWEDISH, {}), languages=()
    )
    return page, HTTPStatus.NOT_FOUND


@pages.get("/<code>")
@requires(PUBLIC)
@anonymous_view
def form(code: str) -> ViewResponse:
    """Show the survey form, with a signed ticket so that each form is counted only once."""
    link = _get_link_or_404(db.session(), code)
    if not _accepts_answers(link):
        return _render_page("closed", link)
    if queries.is_full(db.session(), link.code):
        return _render_page("closed", link, is_full=True), HTTPStatus.TOO_MANY_REQUESTS
    return _render_page("answer", link, ticket=_new_ticket(link.code))


@pages.post("/<code>")
@requires(PUBLIC)
@anonymous_view
def send(code: str) -> ViewResponse:
    """Count a submitted survey form, ignoring values that are not valid answers."""
    formdata = request.form
    ticket = formdata.get("ticket", "")
    try:
        code, questionnaire = _load_cached_questionnaire(code)
        if not _is_signed(code, ticket):
            page = _render_page("answer", _get_link_or_404(db.session(), code), ticket=_new_ticket(code), stale=True)
            return page, HTTPStatus.UNPROCESSABLE_ENTITY
        if not (chosen := counts.parse_chosen_answers(formdata, questionnaire.questions)):
            page = _render_page("answer", _get_link_or_404(db.session(), code), ticket=ticket, empty=True)
            return page, HTTPStatus.UNPROCESSABLE_ENTITY
        genders = questionnaire.group.genders
        gender = next((candidate for candidate in genders if candidate == formdata.get("kon")), genders[-1])
        with db.transaction() as session:
            is_new = answers.record_answers(session, code=code, gender=gender, chosen=chosen, ticket=ticket)
    except DomainError as error:
        link = _get_link_or_404(db.session(), code)
        if error.code == "survey.link_full" and _accepts_answers(link):
            page = _render_page("answer", link, ticket=ticket, is_full=True, ticked=formdata)
            return page, HTTPStatus.TOO_MANY_REQUESTS
        return _render_page("closed", link, lost=True), HTTPStatus.CONFLICT
    language = request.args.get("sprak")
    return redirect_to("answering.thanks", code=code, sprak=language, igen=None if is_new else 1)


@pages.get("/<code>/tack")
@requires(PUBLIC)
@anonymous_view
def thanks(code: str) -> ViewResponse:
    """Show the thank-you page, ready for the next respondent."""
    return _render_page("thanks", _get_link_or_404(db.session(), code), again="igen" in request.args)
