"""One's own account: password, sessions and second factors; the office's reset."""

import re

import flask
from flask import abort, flash, g, render_template, request, url_for

from app.accounts import domain, queries
from app.accounts.domain import Purpose
from app.accounts.forms import AppCodeForm, AppPasswordForm, PasskeyForm, PasswordForm
from app.accounts.routes import as_json, go, pages
from app.accounts.services import factors, passkeys, sessions
from app.kernel import clock, db
from app.kernel.authz import acting, requires
from app.kernel.errors import NotFound
from app.kernel.forms import Form, StrongForm
from app.kernel.web import BOTH, Answer, see_done, see_other


@pages.get("/mitt-konto")
@requires(domain.OWN_ACCOUNT)
def account() -> Answer:
    """Show one's own facts, the form for a new password and the open sessions."""
    return _page(PasswordForm())


@pages.post("/mitt-konto")
@requires(domain.OWN_ACCOUNT)
def change_password() -> Answer:
    """Change one's own password; other sessions are closed."""
    form = PasswordForm()
    if form.validate_on_submit() and form.does(
        sessions.change_password,
        actor=acting(),
        present=form.present.data or "",
        password=form.password.data or "",
        token=_token(),
    ):
        told = "Lösenordet är bytt. Andra inloggningar är avslutade."
        return see_done(told, "accounts.account")
    return _page(form)


@pages.post("/mitt-konto/inloggningar/<int:session_id>/avsluta")
@requires(domain.OWN_ACCOUNT)
def revoke_session(session_id: int) -> Answer:
    """Close one of one's own sessions."""
    with db.transaction() as session:
        sessions.revoke_session(session, actor=acting(), session_id=session_id)
    return see_done("Inloggningen är avslutad.", "accounts.account")


def _token() -> str:
    return str(flask.session.get("_user_id", ""))


def _page(form: PasswordForm) -> Answer:
    session, actor = db.session(), acting()
    present = domain.hash_token(_token())
    opened = [
        {
            "id": row.id,
            "device": domain.device_words(row.user_agent),
            "created_at": row.created_at,
            "last_seen_at": row.last_seen_at,
            "present": row.token_hash == present,
        }
        for row in queries.open_sessions(session, actor.user_id, now=clock.now())
    ]
    user = queries.user(session, actor.user_id)
    return form.rendered(
        "accounts/account.html",
        user=user,
        opened=opened,
        assignments=queries.assignment_words(session, clock.today()).get(actor.person_id, []),
        enrolled=queries.has_second_factor(session, user.id),
    )


_BASE = "/mitt-konto/tvasteg"
# What a passkey may be asked here, and how what it is about is written.
_ASKED: dict[str, str] = {Purpose.SIGN: "[0-9a-f]{64}", Purpose.MANAGE: ""}


@pages.get(_BASE)
@requires(domain.OWN_ACCOUNT)
def second_factors() -> Answer:
    """Show what there is beside the password, and what can be added."""
    session = db.session()
    return render_template(
        "accounts/second_factors.html",
        has=queries.second_factors(session, acting().user_id),
        asked_at_login=queries.login_rule(session),
        limited=g.get("limited_login", False),
    )


@pages.route(f"{_BASE}/kodapp/ny", methods=BOTH)
@requires(domain.OWN_ACCOUNT)
def begin_totp() -> Answer:
    """Ask for the password, and make the secret of an authenticator app."""
    form = AppPasswordForm()
    if form.submits(factors.begin_totp):
        return see_other("accounts.confirm_totp", next=request.args.get("next"))
    return form.rendered("accounts/totp_begin.html")


@pages.route(f"{_BASE}/kodapp", methods=BOTH)
@requires(domain.OWN_ACCOUNT)
def confirm_totp() -> Answer:
    """Show the secret as a picture and as text until a first code shows that the app has it."""
    form = AppCodeForm()
    try:
        if form.validate_on_submit() and (
            codes := form.makes(factors.confirm_totp, actor=acting(), code=form.code.data or "")
        ):
            return _added("Kodappen är tillagd.", codes)
        return _totp_page(form)
    except NotFound:
        return see_other("accounts.second_factors", next=request.args.get("next"))


def _totp_page(form: AppCodeForm) -> Answer:
    import segno  # noqa: PLC0415 -- only here, and it takes memory

    session, actor = db.session(), acting()
    secret = factors.waiting_secret(session, actor=actor)
    email = queries.user(session, actor.user_id).email
    address = domain.key_address(secret, issuer=queries.sender_name(session), email=email)
    picture = segno.make(address, error="l").svg_data_uri(scale=5, border=3, light="#fff")
    return form.rendered(
        "accounts/totp_confirm.html",
        picture=picture,
        address=address,
        secret=domain.in_groups(secret),
    )


def _added(told: str, codes: list[str]) -> Answer:
    """Show new recovery codes, this once, or go on to where the person was."""
    onward = domain.local_target(request.args.get("next"), url_for("accounts.second_factors"))
    if codes:
        return render_template(
            "accounts/recovery_codes.html", told=told, codes=codes, onward=onward
        )
    flash(told, "success")
    return go(onward)


@pages.route(f"{_BASE}/kodapp/ta-bort", methods=BOTH)
@requires(domain.OWN_ACCOUNT)
def remove_totp() -> Answer:
    """Ask for password and a factor, and remove the authenticator app."""
    form = StrongForm()
    if form.submits(factors.remove_totp):
        return see_done("Kodappen är borttagen.", "accounts.second_factors")
    return _factor_page(form, "totp")


@pages.route(f"{_BASE}/passnyckel/<int:passkey_id>/ta-bort", methods=BOTH)
@requires(domain.OWN_ACCOUNT)
def remove_passkey(passkey_id: int) -> Answer:
    """Ask for password and a factor, and remove one of one's passkeys."""
    found = factors.own_passkey(db.session(), acting(), passkey_id)
    name, form = found.name, StrongForm()
    if form.submits(factors.remove_passkey, passkey_id=passkey_id):
        return see_done(f"Passnyckeln {name} är borttagen.", "accounts.second_factors")
    return _factor_page(form, "passkey", name)


@pages.route(f"{_BASE}/reservkoder", methods=BOTH)
@requires(domain.OWN_ACCOUNT)
def renew_recovery_codes() -> Answer:
    """Ask for password and a factor, and show new recovery codes, this once."""
    form = StrongForm()
    if form.validate_on_submit() and (
        codes := form.makes(factors.renew_recovery_codes, actor=acting(), **form.strong)
    ):
        return _added("Du har nya reservkoder. De gamla gäller inte längre.", codes)
    return _factor_page(form, "codes")


def _factor_page(form: StrongForm, what: str, name: str = "") -> Answer:
    has = queries.second_factors(db.session(), acting().user_id)
    if not has.enrolled:
        return see_other("accounts.second_factors")
    return form.rendered("accounts/factor_confirm.html", has=has, what=what, name=name)


@pages.route(f"{_BASE}/passnyckel/ny", methods=BOTH)
@requires(domain.OWN_ACCOUNT)
def add_passkey() -> Answer:
    """Keep the passkey that the browser makes on the page; needs JavaScript."""
    form = PasskeyForm()
    if form.validate_on_submit() and (
        codes := form.makes(factors.add_passkey, actor=acting(), **form.given)
    ):
        return _added("Passnyckeln är tillagd.", codes)
    return form.rendered("accounts/passkey_add.html")


@pages.post(f"{_BASE}/passnyckel/fraga")
@requires(domain.OWN_ACCOUNT)
def ask_new_passkey() -> Answer:
    """Tell the browser what passkey to make."""
    with db.transaction() as session:
        return as_json(passkeys.begin_registration(session, actor=acting()))


@pages.post(f"{_BASE}/fraga")
@requires(domain.OWN_ACCOUNT)
def ask_passkey() -> Answer:
    """Tell the browser what to ask a passkey: to sign these bytes, or to change the factors."""
    purpose, bound_to = request.form.get("purpose", ""), request.form.get("bound_to", "")
    if not re.fullmatch(_ASKED.get(purpose, "-"), bound_to):
        abort(400)
    with db.transaction() as session:
        options = passkeys.begin_assertion(session, acting().user_id, Purpose(purpose), bound_to)
    return as_json(options)


@pages.route("/forbundet/personer/<int:person_id>/aterstall-tvasteg", methods=BOTH)
@requires(domain.MANAGE_PEOPLE)
def reset_second_factor(person_id: int) -> Answer:
    """Ask, and then take away a person's second factors."""
    found = queries.person(db.session(), person_id)
    form = Form()
    if form.submits(factors.reset_second_factor, person_id=person_id):
        told = f"Tvåstegsinloggningen för {found.name} är återställd."
        return see_done(told, "accounts.person", person_id=person_id)
    return form.rendered("accounts/reset_factor.html", person=found)
