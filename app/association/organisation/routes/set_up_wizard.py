"""The wizard that sets up a new association, to which every page leads until it is done."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any

import flask
from flask import g, render_template, request, url_for
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.routes.sessions import start_session
from app.association.accounts.services import PersonFacts, sessions
from app.association.organisation import queries
from app.association.organisation.domain.bodies import MISSING_WORDS, PARTIES_WITH_BOARD, PARTY_WORDS, PartyType
from app.association.organisation.domain.features import check_features, list_labels
from app.association.organisation.domain.numbers import Numbered
from app.association.organisation.domain.seats import normalize_organisation_number
from app.association.organisation.forms.addresses import AddressRow, create_address_fields, read_addresses
from app.association.organisation.forms.association import SetUpAssociationForm
from app.association.organisation.forms.features import FeaturesForm
from app.association.organisation.forms.set_up_wizard import (
    SetUpBoardForm,
    SetUpCodeForm,
    SetUpDirectorForm,
    SetUpMembersForm,
    SetUpPasswordForm,
)
from app.association.organisation.routes import pages
from app.association.organisation.services import association as association_services
from app.association.organisation.services.addresses import save_addresses
from app.association.organisation.services.features import choose_features
from app.config import COMMAND
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.core.features import Feature
from app.kernel.core.settings import settings as kernel_settings
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, current_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.kernel.ops import startup

_ANSWERS_KEY = "kom-igang"
_CODE_ENTERED_KEY = "kom-igang-kod"  # set in the signed cookie once the set-up code has been entered


@dataclass(frozen=True, slots=True)
class _Step:
    """One page of the set-up; ``start`` is what the form holds the first time."""

    name: str
    label: str
    form: type[Form]
    start: dict[str, Any]
    check: Callable[[Any], None] = lambda _form: None


def _check_number(form: SetUpAssociationForm) -> None:
    """Validate the organisation number, and normalize it in the form."""
    number = form.organisation_number
    number.data = normalize_organisation_number(number.data or "")


def _check_members(form: SetUpMembersForm) -> None:
    """Reject an empty member list or a repeated name."""
    names = [name for name, _ in form.to_members()]
    if not names:
        raise DomainError("association.members_missing")
    for name in names:
        if names.count(name) > 1:
            raise DomainError("association.member_exists", name=name)


_STEPS = (
    _Step("forbundet", "Förbundet", SetUpAssociationForm, {}, _check_number),
    _Step(
        "medlemmar",
        "Medlemmarna",
        SetUpMembersForm,
        {"employment": "Arbetsförmedlingen", "insurance": "Försäkringskassan"},
        _check_members,
    ),
    _Step("styrelsen", "Styrelsen", SetUpBoardForm, {"board_name": "Styrelsen"}),
    _Step(
        "delar",
        "Delar",
        FeaturesForm,
        {"features": ["meetings", "applications"], "group_name": "Utvecklingsgruppen"},
        lambda form: check_features(form.to_features()),
    ),
    _Step("du", "Ditt konto", SetUpDirectorForm, {}),
)
_BY_NAME = {step.name: step for step in _STEPS}


def _require_not_set_up() -> None:
    if queries.find_association(db.session()) is not None:
        raise NotFound


def _may_set_up() -> bool:
    """Check that the visitor has entered the set-up code; only required in production."""
    return not kernel_settings().production or _CODE_ENTERED_KEY in flask.session


def _get_saved_answers() -> dict[str, dict[str, Any]]:
    answers: dict[str, dict[str, Any]] = flask.session.get(_ANSWERS_KEY, {})
    return answers


def _build_stepper(current: str) -> list[dict[str, Any]]:
    """Return the steps as the component ``stepper`` wants them."""
    states = dict.fromkeys(_get_saved_answers(), "done") | {current: "current"}
    names = [(step.name, step.label) for step in _STEPS] + [("kontrollera", "Kontrollera")]
    return [{"label": label, "state": states.get(name, "coming"), "date": None, "note": None} for name, label in names]


def _redirect_to_next_step() -> ViewResponse:
    """Go to the first step that has not been answered, or to the check."""
    step_name = next((step.name for step in _STEPS if step.name not in _get_saved_answers()), None)
    if step_name is None:
        return redirect_to("association.set_up_check")
    return redirect_to("association.set_up_step", name=step_name)


@pages.route("/kom-igang", methods=GET_POST)
@requires(PUBLIC)
def set_up() -> ViewResponse:
    """Introduce the set-up; in production, ask for the code that the server prints."""
    _require_not_set_up()
    if _may_set_up():
        return render_template("association/organisation/set_up.html", started=bool(_get_saved_answers()))
    form = SetUpCodeForm()
    if form.validate_on_submit():
        with form.catch_domain_errors():
            startup.check_set_up_code(kernel_settings().secret_key, form.code.data or "")
        if not form.summary_errors:
            flask.session[_CODE_ENTERED_KEY] = True
            return _redirect_to_next_step()
    return form.render("association/organisation/set_up_code.html", command=COMMAND)


@pages.route("/kom-igang/<name>", methods=GET_POST)
@requires(PUBLIC)
def set_up_step(name: str) -> ViewResponse:
    """Show one step of the set-up wizard, save its answers and go to the next."""
    _require_not_set_up()
    if not _may_set_up():
        return redirect_to("association.set_up")
    step = db.or_404(_BY_NAME.get(name))
    form = step.form(data=_get_saved_answers().get(name, step.start))
    if form.validate_on_submit():
        with form.catch_domain_errors():
            step.check(form)
        if not form.summary_errors:
            flask.session[_ANSWERS_KEY] = _get_saved_answers() | {name: form.service_kwargs}
            return _redirect_to_next_step()
    return form.render(
        f"association/organisation/set_up_{name}.html", steps=_build_stepper(name), back=_build_previous_step_url(step)
    )


def _build_previous_step_url(step: _Step) -> str:
    index = _STEPS.index(step)
    if index == 0:
        return url_for("association.set_up")
    return url_for("association.set_up_step", name=_STEPS[index - 1].name)


def _load_step_form[F: Form](form: type[F], name: str) -> F:
    """Return a step's form filled with what was kept, for reading."""
    return form(formdata=None, data=_get_saved_answers()[name])


@pages.route("/kom-igang/kontrollera", methods=GET_POST)
@requires(PUBLIC)
def set_up_check() -> ViewResponse:
    """Show all set-up answers, ask for the members' addresses and a password, and create the association."""
    _require_not_set_up()
    if not _may_set_up():
        return redirect_to("association.set_up")
    if any(step.name not in _get_saved_answers() for step in _STEPS):
        return _redirect_to_next_step()
    address_rows = [
        AddressRow(position, name, party in PARTIES_WITH_BOARD)
        for position, (name, party) in enumerate(_collect_answers()["members"])
    ]
    form = SetUpPasswordForm.with_fields(create_address_fields(address_rows))
    if form.validate_on_submit() and (login := form.run_for_result(_create_association, form, address_rows)):
        start_session(login)  # also forgets the answers and the code
        return flash_and_redirect("Förbundet är skapat och du är inloggad.", "overview.index")
    features_form = _load_step_form(FeaturesForm, "delar")
    features = features_form.to_features()
    answers = _collect_answers()
    party_types = {party for _, party in answers["members"]}
    answers["members"] = [(name, PARTY_WORDS[party]) for name, party in answers["members"]]
    missing = [MISSING_WORDS[party] for party in PartyType if party not in party_types]
    steps = _build_stepper("kontrollera")
    return form.render(
        "association/organisation/set_up_check.html",
        steps=steps,
        address_rows=address_rows,
        missing=missing,
        numbered=Numbered,
        used=list_labels(features),
        group_name=features_form.group_name.data if Feature.APPLICATIONS in features else "",
        **answers,
    )


def _collect_answers() -> dict[str, Any]:
    """Return the answers of all set-up steps as arguments for the service."""
    return {
        "facts": _load_step_form(SetUpAssociationForm, "forbundet").to_dataclass(association_services.AssociationFacts),
        "members": _load_step_form(SetUpMembersForm, "medlemmar").to_members(),
        "board_name": _load_step_form(SetUpBoardForm, "styrelsen").board_name.data,
        "appeal_court": _load_step_form(SetUpBoardForm, "styrelsen").appeal_court.data or "",
        "next_numbers": _load_step_form(SetUpBoardForm, "styrelsen").to_numbers(),
        "director": _load_step_form(SetUpDirectorForm, "du").to_dataclass(PersonFacts, title="förbundschef"),
    }


def _create_association(
    session: Session, form: SetUpPasswordForm, address_rows: Sequence[AddressRow]
) -> sessions.SignedInAs:
    """Create the association from the saved answers, set features, log in the director."""
    if form.password.data != form.again.data:
        raise DomainError("accounts.passwords_differ", field="again")
    answers, features_form = _collect_answers(), _load_step_form(FeaturesForm, "delar")
    association_services.set_up(session, password=form.password.data or "", **answers)
    user = db.or_404(accounts.find_user_by_email(session, answers["director"].email))
    actor = sessions.build_actor(user)
    members = zip(queries.list_members(session), address_rows, strict=True)
    save_addresses(session, actor=actor, addresses={member.id: read_addresses(form, row) for member, row in members})
    choose_features(
        session, actor=actor, features=features_form.to_features(), group_name=features_form.group_name.data or ""
    )
    return sessions.open_session(session, user, user_agent=request.user_agent.string)


def _get_cached_page_head() -> queries.PageHead | None:
    """Return the association; one statement per request."""
    if "association" not in g:
        g.association = queries.find_page_head(db.session())
    head: queries.PageHead | None = g.association
    return head


def find_association_for_header() -> queries.PageHead | None:
    """Return the association for the page's head; None when the database does not answer."""
    try:
        return _get_cached_page_head()
    except SQLAlchemyError:
        # This may be the page that tells that the database is gone.
        return None


def redirect_to_set_up() -> ViewResponse | None:
    """Redirect anonymous GETs of pages to the set-up while there is no association."""
    endpoint = request.endpoint or "static"
    if request.method != "GET" or endpoint in {"static", "health", "metrics"}:
        return None
    if endpoint.startswith(("association.set_up", "handbook.")) or current_actor() is not None:
        return None
    return None if _get_cached_page_head() else redirect_to("association.set_up")
