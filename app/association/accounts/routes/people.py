"""The register of people, kept by the office."""

from typing import Any

from flask import flash, render_template, request, url_for

from app.association.accounts import domain, queries, services
from app.association.accounts.forms import ForgottenForm, InviteAllForm, InviteForm, PersonForm
from app.association.accounts.queries import LoginState
from app.association.accounts.routes import go, pages
from app.association.accounts.services import PersonFacts
from app.association.accounts.services.matching import list_holders
from app.association.organisation import queries as organisation
from app.kernel.core import clock
from app.kernel.core.settings import settings
from app.kernel.database import audit_log, db
from app.kernel.http.authz import PUBLIC, require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.rate_limits import client_network
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect
from app.kernel.text.swedish import join_words

_PEOPLE = "/forbundet/personer"
_PERSON = f"{_PEOPLE}/<int:person_id>"


@pages.get(_PEOPLE)
@requires(domain.SEE_PEOPLE)
def people() -> ViewResponse:
    """List everybody, by Swedish alphabet."""
    session = db.session()
    words = organisation.assignments(session, clock.today())
    rows = [(row, words.get(row.id, [])) for row in queries.people(session)]
    may_manage = require_actor().may(domain.MANAGE_PEOPLE)
    return render_template("association/accounts/people.html", rows=rows, may_manage=may_manage)


@pages.get(_PERSON)
@requires(domain.SEE_PEOPLE)
def person(person_id: int) -> ViewResponse:
    """Show a person's details, assignments, login and history."""
    session = db.session()
    found = queries.person(session, person_id)
    entity = queries.person_entity(session, person_id)
    return render_template(
        "association/accounts/person.html",
        person=found,
        assignments=organisation.assignments(session, clock.today()).get(person_id, []),
        entries=audit_log.list_entries(session, entity),
        may_manage=require_actor().may(domain.MANAGE_PEOPLE),
        bindings=entity.user.bindings if entity.user else [],
        has_factor=bool(found.user_id and queries.has_second_factor(session, found.user_id)),
    )


@pages.route(f"{_PEOPLE}/ny", methods=GET_POST)
@requires(domain.MANAGE_PEOPLE)
def new_person() -> ViewResponse:
    """Add a person to the register."""
    form = PersonForm()
    form.prevent_double_submit = True
    if form.validate_on_submit() and (
        made := form.run_for_result(
            services.create_person, actor=require_actor(), facts=form.to_dataclass(PersonFacts)
        )
    ):
        _warn_of_shared_address(made.id, made.email)
        told = f"{made.name} finns nu i personregistret."
        if back := domain.local_target(request.args.get("next"), ""):
            flash(told, "success")
            return go(f"{back}?person={made.id}")
        return flash_and_redirect(told, "accounts.person", person_id=made.id)
    return form.render("association/accounts/person_form.html", person=None)


def _warn_of_shared_address(person_id: int, email: str) -> None:
    holders = list_holders(queries.people(db.session()), email) if email else []
    if names := [row.name for row in holders if row.id != person_id]:
        flash(
            f"Även {join_words(names)} har adressen {email}. Kontrollera att den stämmer.",
            "warning",
        )


@pages.route(f"{_PERSON}/andra", methods=GET_POST)
@requires(domain.MANAGE_PEOPLE)
def edit_person(person_id: int) -> ViewResponse:
    """Change what the register says about a person."""
    found = queries.person(db.session(), person_id)
    form = PersonForm(obj=found)
    if form.validate_on_submit():
        changed: dict[str, Any] = {
            "version": form.expected_version,
            "facts": form.to_dataclass(PersonFacts),
        }
        followed = form.run_for_result(
            services.edit_person, actor=require_actor(), person_id=person_id, **changed
        )
        if followed is not None:
            if (form.email.data or "").lower() != found.email.lower():
                _warn_of_shared_address(person_id, form.email.data or "")
            letters = (
                " E-post som inte kom fram kan skickas igen från Översikt." if followed else ""
            )
            told = f"Uppgifterna är sparade.{letters}"
            return flash_and_redirect(told, "accounts.person", person_id=person_id)
    return form.render("association/accounts/person_form.html", person=found)


@pages.route(f"{_PERSON}/bjud-in", methods=GET_POST)
@requires(domain.MANAGE_PEOPLE)
def invite(person_id: int) -> ViewResponse:
    """Invite a person to log in; without a mail server, show the link once."""
    found = queries.person(db.session(), person_id)
    form = InviteForm(data={"email": found.login_email or found.email})
    if form.validate_on_submit() and (
        link := form.run_for_result(
            services.invite, actor=require_actor(), person_id=person_id, **form.service_kwargs
        )
    ):
        if not settings().smtp_host:
            return render_template("association/accounts/invited.html", person=found, link=link)
        told = f"Inbjudan till {found.name} skickas nu."
        return flash_and_redirect(told, "accounts.person", person_id=person_id)
    user = queries.person_entity(db.session(), person_id).user
    alternatives = queries.name_password_alternatives(user)
    return form.render("association/accounts/invite.html", person=found, alternatives=alternatives)


@pages.route(f"{_PEOPLE}/bjud-in", methods=GET_POST)
@requires(domain.MANAGE_PEOPLE)
def invite_all() -> ViewResponse:
    """Invite everybody who has an assignment, or soon will, and cannot log in."""
    session, day = db.session(), clock.today()
    words: dict[int, list[str]] = {}
    for first_day in (*organisation.list_coming_starts(session, day), day):
        words |= organisation.assignments(session, first_day)
    without = {LoginState.NONE: "", LoginState.INVITED: ", har redan fått en inbjudan"}
    found = [one for one in queries.people(session) if one.id in words and one.login in without]
    reached = [one for one in found if one.email]
    form = InviteAllForm(people=[str(one.id) for one in reached if one.login is LoginState.NONE])
    form.people.choices = {str(one.id): one.label for one in reached}
    back, links = domain.local_target(request.args.get("next"), url_for("accounts.people")), None
    if form.validate_on_submit():
        chosen = sorted({int(one) for one in form.people.data or ()})
        links = form.run_for_result(services.invite_all, actor=require_actor(), person_ids=chosen)
    if links and settings().smtp_host:
        to = f"{len(links)} personer" if links[1:] else links[0][0]
        flash(f"Inbjudan till {to} skickas nu.", "success")
        return go(back)
    return form.render(
        "association/accounts/invite_all.html",
        links=links,
        back=back,
        lacking=[one for one in found if not one.email],
        notes={str(p.id): ", ".join([p.email, *words[p.id]]) + without[p.login] for p in reached},
    )


@pages.route("/logga-in/glomt-losenord", methods=GET_POST)
@requires(PUBLIC)
def forgotten() -> ViewResponse:
    """Ask for an e-mail address, and send a password reset link if it has a login."""
    form = ForgottenForm()
    sent = form.validate_on_submit() and form.run_service(
        services.forgotten, network=client_network(), **form.service_kwargs
    )
    return form.render("association/accounts/forgotten.html", sent=form.email.data if sent else "")


@pages.route(f"{_PERSON}/stang-inloggningen", methods=GET_POST)
@requires(domain.MANAGE_PEOPLE)
def close_user(person_id: int) -> ViewResponse:
    """Confirm and then close a person's login."""
    found = queries.person(db.session(), person_id)
    form = Form()
    if form.run_on_submit(services.close_user, person_id=person_id):
        told = f"Kontot för {found.name} är stängt."
        return flash_and_redirect(told, "accounts.person", person_id=person_id)
    return form.render("association/accounts/close_login.html", person=found)


@pages.route(f"{_PERSON}/ta-bort", methods=GET_POST)
@requires(domain.MANAGE_PEOPLE)
def remove_person(person_id: int) -> ViewResponse:
    """Confirm and then remove a person who was added by mistake."""
    found = queries.person(db.session(), person_id)
    form = Form()
    if form.run_on_submit(services.remove_person, person_id=person_id):
        return flash_and_redirect(f"{found.name} är borttagen.", "accounts.people")
    return form.render("association/accounts/remove_person.html", person=found)
