"""Subscribe to new decisions by e-mail; one link both confirms and unsubscribes."""

from collections.abc import Callable
from http import HTTPStatus

from flask import render_template

from app.association.organisation import queries as organisation
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, requires
from app.kernel.http.forms import EmailField, Form
from app.kernel.http.rate_limits import client_network
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.site.public import queries, routes, services


class AskForm(Form):
    """The e-mail address to subscribe."""

    email = EmailField("Din e-postadress", "Skriv din e-postadress.")


@routes.pages.route("/med-e-post", methods=GET_POST)
@requires(PUBLIC)
def ask() -> ViewResponse:
    """Take a subscription request; the response never reveals an existing subscription."""
    if not organisation.get_charter(db.session()).decisions_by_mail:
        raise NotFound
    form = AskForm()
    if form.validate_on_submit():
        try:
            with db.transaction() as session:
                services.ask(session, email=form.email.data or "", place=client_network())
        except DomainError as error:
            form.add_domain_error(error)
        else:
            return redirect_to("decisions.asked")
    return form.render("site/public/ask.html")


@routes.pages.get("/med-e-post/brevet")
@requires(PUBLIC)
def asked() -> ViewResponse:
    """Tell the visitor that a confirmation e-mail is on its way."""
    return render_template("site/public/asked.html")


@routes.pages.get("/med-e-post/<key>")
@requires(PUBLIC)
def answer(key: str) -> ViewResponse:
    """Show the confirm or unsubscribe button; mail scanners open the link too."""
    found = queries.subscription(db.session(), key)
    page = render_template("site/public/answer.html", found=found, key=key, form=Form())
    return page, HTTPStatus.OK if found else HTTPStatus.GONE


@routes.pages.post("/med-e-post/<key>/bekrafta")
@requires(PUBLIC)
def confirm(key: str) -> ViewResponse:
    """Confirm an e-mail subscription."""
    return _does(
        services.confirm,
        key,
        "Klart. Du får ett e-postmeddelande nästa gång ett protokoll är justerat.",
    )


@routes.pages.post("/med-e-post/<key>/sluta")
@requires(PUBLIC)
def leave(key: str) -> ViewResponse:
    """Unsubscribe and delete the e-mail address."""
    return _does(services.leave, key, "Du får inga fler meddelanden, och din adress är borttagen.")


def _does(act: Callable[..., None], key: str, told: str) -> ViewResponse:
    """Run the service for a subscription, or show the link's page if it is used up."""
    if not Form().validate_on_submit() or queries.subscription(db.session(), key) is None:
        return answer(key)
    with db.transaction() as session:
        act(session, key=key)
    return flash_and_redirect(told, "decisions.index")
