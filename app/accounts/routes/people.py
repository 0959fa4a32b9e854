"""The register of people, kept by the office."""

from datetime import timedelta

from flask import flash, render_template, request, url_for

from app.accounts import domain, queries, services
from app.accounts.forms import ForgottenForm, InviteAllForm, InviteForm, PersonForm
from app.accounts.queries import LoginState
from app.accounts.routes.signing_in import go, pages
from app.kernel import clock, db, history, ui
from app.kernel.authz import PUBLIC, acting, requires
from app.kernel.forms import Form
from app.kernel.settings import full_address, settings
from app.kernel.web import Answer, see_done

_PEOPLE = "/forbundet/personer"
_SOON = 90  # days in which a new board may take over
_PERSON = f"{_PEOPLE}/<int:person_id>"


@pages.get(_PEOPLE)
@requires(domain.SEE_PEOPLE)
def people() -> Answer:
    """List everybody, by Swedish alphabet."""
    session = db.session()
    words = _assignments()
    rows = [(row, words.get(row.id, [])) for row in queries.people(session)]
    may_manage = acting().may(domain.MANAGE_PEOPLE)
    return render_template("accounts/people.html", rows=rows, may_manage=may_manage)


@pages.get(_PERSON)
@requires(domain.SEE_PEOPLE)
def person(person_id: int) -> Answer:
    """Show one person: facts, assignments, login, what has happened."""
    session = db.session()
    found = queries.person(session, person_id)
    entity = queries.person_entity(session, person_id)
    return render_template(
        "accounts/person.html",
        person=found,
        assignments=_assignments().get(person_id, []),
        entries=history.events(session, entity),
        may_manage=acting().may(domain.MANAGE_PEOPLE),
        has_factor=bool(found.user_id and queries.has_second_factor(session, found.user_id)),
    )


def _assignments(days_ahead: int = 0) -> dict[int, list[str]]:
    """Return what each person is today, or on a later day, from those who know."""
    words: dict[int, list[str]] = {}
    for answer in queries.assignments(db.session(), clock.today() + timedelta(days=days_ahead)):
        for person_id, found in answer.items():
            words.setdefault(person_id, []).extend(found)
    return words


@pages.route(f"{_PEOPLE}/ny", methods=["GET", "POST"])
@requires(domain.MANAGE_PEOPLE)
def new_person() -> Answer:
    """Add a person to the register."""
    form = PersonForm()
    if form.validate_on_submit() and (
        made := form.makes(services.create_person, actor=acting(), facts=form.to_facts())
    ):
        told = f"{made.name} finns nu i personregistret."
        if back := domain.local_target(request.args.get("next"), ""):
            flash(told, "success")
            return go(f"{back}?person={made.id}")
        return see_done(told, "accounts.person", person_id=made.id)
    return form.rendered("accounts/person_form.html", person=None)


@pages.route(f"{_PERSON}/andra", methods=["GET", "POST"])
@requires(domain.MANAGE_PEOPLE)
def edit_person(person_id: int) -> Answer:
    """Change what the register says about a person."""
    found = queries.person(db.session(), person_id)
    form = PersonForm(obj=found)
    if form.validate_on_submit():
        followed = form.makes(
            services.edit_person,
            actor=acting(),
            person_id=person_id,
            version=form.version.data or 0,
            facts=form.to_facts(),
            association_name=sender_name(),
        )
        if followed is not None:
            letters = " Brev som inte kom fram kan skickas igen från Översikt." if followed else ""
            told = f"Uppgifterna är sparade.{letters}"
            return see_done(told, "accounts.person", person_id=person_id)
    return form.rendered("accounts/person_form.html", person=found)


@pages.route(f"{_PERSON}/bjud-in", methods=["GET", "POST"])
@requires(domain.MANAGE_PEOPLE)
def invite(person_id: int) -> Answer:
    """Give a person a login; without a mail server the link is shown, this once."""
    found = queries.person(db.session(), person_id)
    form = InviteForm(data={"email": found.login_email or found.email})
    if form.validate_on_submit() and (
        link := form.makes(
            services.invite,
            actor=acting(),
            person_id=person_id,
            email=form.email.data or "",
            link_of=invitation_link,
            association_name=sender_name(),
        )
    ):
        if not settings().smtp_host:
            return render_template("accounts/invited.html", person=found, link=link)
        told = f"Inbjudan till {found.name} skickas nu."
        return see_done(told, "accounts.person", person_id=person_id)
    return form.rendered("accounts/invite.html", person=found)


@pages.route(f"{_PEOPLE}/bjud-in", methods=["GET", "POST"])
@requires(domain.MANAGE_PEOPLE)
def invite_all() -> Answer:
    """Invite everybody who has an assignment, or soon will, and cannot log in."""
    words = _assignments(_SOON) | _assignments()
    without = {LoginState.NONE: "", LoginState.INVITED: ", har redan fått en inbjudan"}
    found = [
        one for one in queries.people(db.session()) if one.id in words and one.login in without
    ]
    reached = [one for one in found if one.email]
    form = InviteAllForm(people=[str(one.id) for one in reached if one.login is LoginState.NONE])
    form.people.choices = {str(one.id): one.name for one in reached}
    back, links = domain.local_target(request.args.get("next"), url_for("accounts.people")), None
    if form.validate_on_submit():
        links = form.makes(
            services.invite_all,
            actor=acting(),
            person_ids=sorted({int(one) for one in form.people.data or ()}),
            link_of=invitation_link,
            association_name=sender_name(),
        )
    if links and settings().smtp_host:
        to = f"{len(links)} personer" if links[1:] else links[0][0]
        flash(f"Inbjudan till {to} skickas nu.", "success")
        return go(back)
    return form.rendered(
        "accounts/invite_all.html",
        links=links,
        back=back,
        lacking=[one for one in found if not one.email],
        notes={str(p.id): ", ".join([p.email, *words[p.id]]) + without[p.login] for p in reached},
    )


@pages.route("/logga-in/glomt-losenord", methods=["GET", "POST"])
@requires(PUBLIC)
def forgotten() -> Answer:
    """Ask for the address, and send a link to a new password if somebody logs in with it."""
    form = ForgottenForm()
    if form.validate_on_submit() and form.does(
        services.forgotten,
        email=form.email.data or "",
        link_of=invitation_link,
        association_name=sender_name(),
    ):
        return form.rendered("accounts/forgotten.html", sent=form.email.data)
    return form.rendered("accounts/forgotten.html", sent="")


def invitation_link(token: str) -> str:
    """Return the whole address of a one-time link."""
    path = url_for("accounts.use_invitation", token=token)
    return full_address(path)


def sender_name() -> str:
    """Return who the mail is from."""
    association = next(iter(ui.association_of_page()), None)
    return str(association.name) if association else "Klubba"


@pages.route(f"{_PERSON}/stang-inloggningen", methods=["GET", "POST"])
@requires(domain.MANAGE_PEOPLE)
def close_user(person_id: int) -> Answer:
    """Ask, and then close a person's login."""
    found = queries.person(db.session(), person_id)
    form = Form()
    if form.validate_on_submit() and form.does(
        services.close_user, actor=acting(), person_id=person_id
    ):
        told = f"Inloggningen för {found.name} är stängd."
        return see_done(told, "accounts.person", person_id=person_id)
    return form.rendered("accounts/close_login.html", person=found)


@pages.route(f"{_PERSON}/ta-bort", methods=["GET", "POST"])
@requires(domain.MANAGE_PEOPLE)
def remove_person(person_id: int) -> Answer:
    """Ask, and then remove somebody who was added by mistake."""
    found = queries.person(db.session(), person_id)
    form = Form()
    if form.validate_on_submit() and form.does(
        services.remove_person, actor=acting(), person_id=person_id
    ):
        return see_done(f"{found.name} är borttagen.", "accounts.people")
    return form.rendered("accounts/remove_person.html", person=found)
