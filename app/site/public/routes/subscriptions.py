"""Subscribe to new decisions by e-mail; one link both confirms and unsubscribes."""

from collections.abc import Callable
from http import HTTPStatus

from flask import render_template

from app.association.organisation.queries import settings as settings_queries
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, requires
from app.kernel.http.forms import EmailField, Form
from app.kernel.http.rate_limits import client_network
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.site.public import queries, routes, services


class SubscribeForm(Form):
    """The e-mail address to subscribe."""

    email = EmailField("Din e-postadress", "Skriv din e-postadress.")


@routes.pages.route("/med-e-post", methods=GET_POST)
@requires(PUBLIC)
def ask() -> ViewResponse:
    """Take a subscription request; the response never reveals an existing subscription."""
    if not settings_queries.get_charter(db.session()).decisions_by_mail:
        raise NotFound
    form = SubscribeForm()
    if form.validate_on_submit() and form.run_service(
        services.request_subscription, email=form.email.data or "", network=client_network()
    ):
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
    subscription = queries.find_subscription_by_key(db.session(), key)
    page = render_template("site/public/answer.html", subscription=subscription, key=key, form=Form())
    return page, HTTPStatus.OK if subscription else HTTPStatus.GONE


@routes.pages.post("/med-e-post/<key>/bekrafta")
@requires(PUBLIC)
def confirm(key: str) -> ViewResponse:
    """Confirm an e-mail subscription."""
    return _run_subscription_action(
        services.confirm_subscription, key, "Klart. Du får ett e-postmeddelande nästa gång ett protokoll är justerat."
    )


@routes.pages.post("/med-e-post/<key>/sluta")
@requires(PUBLIC)
def leave(key: str) -> ViewResponse:
    """Unsubscribe and delete the e-mail address."""
    return _run_subscription_action(
        services.unsubscribe, key, "Du får inga fler meddelanden, och din adress är borttagen."
    )


def _run_subscription_action(service: Callable[..., None], key: str, message: str) -> ViewResponse:
    """Run the service for a subscription, or show the link's page if it is used up."""
    if not Form().validate_on_submit() or queries.find_subscription_by_key(db.session(), key) is None:
        return answer(key)
    with db.transaction() as session:
        service(session, key=key)
    return flash_and_redirect(message, "decisions.index")
