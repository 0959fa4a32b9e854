"""The register of people, kept by the office."""

from typing import Any

from flask import flash, render_template, request, url_for

from app.association.accounts import queries, services
from app.association.accounts.domain.permissions import MANAGE_PEOPLE, SEE_PEOPLE
from app.association.accounts.forms import ForgottenPasswordForm, InviteAllForm, InviteForm, PersonForm
from app.association.accounts.queries import LoginState
from app.association.accounts.routes import pages
from app.association.accounts.routes.login_pages import redirect_within_site
from app.association.accounts.services import PersonFacts
from app.association.accounts.services.person_lookup import list_address_holders
from app.association.bounces.services import RESEND_OFFER, has_mail_to_resend
from app.association.organisation.queries import seats as seat_queries
from app.kernel.core import clock
from app.kernel.core.settings import settings
from app.kernel.database import audit_log, db
from app.kernel.http.authz import PUBLIC, require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.rate_limits import client_network
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, sanitize_redirect_url
from app.kernel.text.swedish import join_words

_PEOPLE = "/forbundet/personer"
_PERSON = f"{_PEOPLE}/<int:person_id>"


@pages.get(_PEOPLE)
@requires(SEE_PEOPLE)
def people() -> ViewResponse:
    """List everybody, by Swedish alphabet."""
    session = db.session()
    assignments_by_person = seat_queries.describe_assignments(session, clock.today())
    rows = [(row, assignments_by_person.get(row.id, [])) for row in queries.list_people(session)]
    may_manage = require_actor().may(MANAGE_PEOPLE)
    return render_template("association/accounts/people.html", rows=rows, may_manage=may_manage)


@pages.get(_PERSON)
@requires(SEE_PEOPLE)
def person(person_id: int) -> ViewResponse:
    """Show a person's details, assignments, login and history."""
    session = db.session()
    person_row = queries.get_person(session, person_id)
    entity = queries.get_person_entity(session, person_id)
    return render_template(
        "association/accounts/person.html",
        person=person_row,
        assignments=seat_queries.describe_assignments(session, clock.today()).get(person_id, []),
        entries=audit_log.list_entries(session, entity),
        may_manage=require_actor().may(MANAGE_PEOPLE),
        bindings=entity.user.bindings if entity.user else [],
        has_factor=bool(person_row.user_id and queries.has_second_factor(session, person_row.user_id)),
    )


@pages.route(f"{_PEOPLE}/ny", methods=GET_POST)
@requires(MANAGE_PEOPLE)
def new_person() -> ViewResponse:
    """Add a person to the register."""
    form = PersonForm()
    form.prevent_double_submit = True
    if form.validate_on_submit() and (
        created_person := form.run_for_result(
            services.create_person, actor=require_actor(), facts=form.to_dataclass(PersonFacts)
        )
    ):
        _warn_of_shared_address(created_person.id, created_person.email)
        message = f"{created_person.name} finns nu i personregistret."
        if return_url := sanitize_redirect_url(request.args.get("next"), ""):
            flash(message, "success")
            return redirect_within_site(f"{return_url}?person={created_person.id}")
        return flash_and_redirect(message, "accounts.person", person_id=created_person.id)
    return form.render("association/accounts/person_form.html", person=None)


def _warn_of_shared_address(person_id: int, email: str) -> None:
    holders = list_address_holders(queries.list_people(db.session()), email) if email else []
    if names := [row.name for row in holders if row.id != person_id]:
        flash(f"Även {join_words(names)} har adressen {email}. Kontrollera att den stämmer.", "warning")


@pages.route(f"{_PERSON}/andra", methods=GET_POST)
@requires(MANAGE_PEOPLE)
def edit_person(person_id: int) -> ViewResponse:
    """Change what the register says about a person."""
    person_row = queries.get_person(db.session(), person_id)
    form = PersonForm(obj=person_row)
    if form.validate_on_submit():
        changes: dict[str, Any] = {"version": form.expected_version, "facts": form.to_dataclass(PersonFacts)}
        if form.run_service(services.edit_person, actor=require_actor(), person_id=person_id, **changes):
            if (address := form.email.data or "").lower() != person_row.email.lower():
                _warn_of_shared_address(person_id, address)
                if has_mail_to_resend(db.session(), address):
                    return flash_and_redirect(f"Uppgifterna är sparade. {RESEND_OFFER}", "letters.index")
            return flash_and_redirect("Uppgifterna är sparade.", "accounts.person", person_id=person_id)
    return form.render("association/accounts/person_form.html", person=person_row)


@pages.route(f"{_PERSON}/bjud-in", methods=GET_POST)
@requires(MANAGE_PEOPLE)
def invite(person_id: int) -> ViewResponse:
    """Invite a person to log in; without a mail server, show the link once."""
    person_row = queries.get_person(db.session(), person_id)
    form = InviteForm(data={"email": person_row.login_email or person_row.email})
    if form.validate_on_submit() and (
        link := form.run_for_result(services.invite, actor=require_actor(), person_id=person_id, **form.service_kwargs)
    ):
        if not settings().smtp_host:
            return render_template("association/accounts/invited.html", person=person_row, link=link)
        message = f"Inbjudan till {person_row.name} skickas nu."
        return flash_and_redirect(message, "accounts.person", person_id=person_id)
    user = queries.get_person_entity(db.session(), person_id).user
    alternatives = queries.describe_password_alternatives(user)
    return form.render("association/accounts/invite.html", person=person_row, alternatives=alternatives)


@pages.route(f"{_PEOPLE}/bjud-in", methods=GET_POST)
@requires(MANAGE_PEOPLE)
def invite_all() -> ViewResponse:
    """Invite everybody who has an assignment, or soon will, and cannot log in."""
    session, day = db.session(), clock.today()
    assignments_by_person: dict[int, list[str]] = {}
    for first_day in (*seat_queries.list_coming_starts(session, day), day):
        assignments_by_person |= seat_queries.describe_assignments(session, first_day)
    without_login = {LoginState.NONE, LoginState.INVITED}
    candidates = [
        row for row in queries.list_people(session) if row.id in assignments_by_person and row.login in without_login
    ]
    with_email = [row for row in candidates if row.email]
    form = InviteAllForm(people=[str(row.id) for row in with_email if not row.has_invitation])
    form.people.choices = {str(row.id): row.label for row in with_email}
    return_url, links = (sanitize_redirect_url(request.args.get("next"), url_for("accounts.people")), None)
    if form.validate_on_submit():
        person_ids = sorted({int(person_id) for person_id in form.people.data or ()})
        links = form.run_for_result(services.invite_all, actor=require_actor(), person_ids=person_ids)
    if links and settings().smtp_host:
        recipients = f"{len(links)} personer" if links[1:] else links[0][0]
        flash(f"Inbjudan till {recipients} skickas nu.", "success")
        return redirect_within_site(return_url)
    return form.render(
        "association/accounts/invite_all.html",
        links=links,
        back=return_url,
        without_email=[row for row in candidates if not row.email],
        notes={
            str(row.id): ", ".join([row.email, *assignments_by_person[row.id]])
            + (", har redan fått en inbjudan" if row.has_invitation else "")
            for row in with_email
        },
    )


@pages.route("/logga-in/glomt-losenord", methods=GET_POST)
@requires(PUBLIC)
def forgotten() -> ViewResponse:
    """Ask for an e-mail address, and send a password reset link if it has a login."""
    form = ForgottenPasswordForm()
    sent = form.validate_on_submit() and form.run_service(
        services.request_password_reset, network=client_network(), **form.service_kwargs
    )
    return form.render("association/accounts/forgotten.html", sent=form.email.data if sent else "")


@pages.route(f"{_PERSON}/stang-inloggningen", methods=GET_POST)
@requires(MANAGE_PEOPLE)
def close_user(person_id: int) -> ViewResponse:
    """Confirm and then close a person's login."""
    person_row = queries.get_person(db.session(), person_id)
    form = Form()
    if form.run_on_submit(services.close_user, person_id=person_id):
        message = f"Kontot för {person_row.name} är stängt."
        return flash_and_redirect(message, "accounts.person", person_id=person_id)
    staffed_until = seat_queries.find_last_staffed_day_without(db.session(), person_id, clock.today())
    return form.render("association/accounts/close_login.html", person=person_row, staffed_until=staffed_until)


@pages.route(f"{_PERSON}/ta-bort", methods=GET_POST)
@requires(MANAGE_PEOPLE)
def remove_person(person_id: int) -> ViewResponse:
    """Confirm and then remove a person who was added by mistake."""
    person_row = queries.get_person(db.session(), person_id)
    form = Form()
    if form.run_on_submit(services.remove_person, person_id=person_id):
        return flash_and_redirect(f"{person_row.name} är borttagen.", "accounts.people")
    return form.render("association/accounts/remove_person.html", person=person_row)
