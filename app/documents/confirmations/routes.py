"""The endpoints that confirm the value in a document's margin note, and that undo the confirmation."""

from typing import cast

from flask import Blueprint, flash, redirect, request

from app.documents.confirmations import services
from app.documents.confirmations.domain import CONFIRM
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import ViewResponse, sanitize_redirect_url

pages = Blueprint("confirmations", __name__, url_prefix="/svar-i-marginalen")


@pages.post("")
@requires(CONFIRM)
def confirm() -> ViewResponse:
    with db.transaction() as session:
        services.confirm_digest(session, actor=require_actor(), **_read_note())
    flash("Svaret är sparat.", "success")
    return _return_to_page()


@pages.post("/angra")
@requires(CONFIRM)
def take_back() -> ViewResponse:
    with db.transaction() as session:
        services.take_back(session, actor=require_actor(), **_read_note())
    flash("Svaret är ångrat.", "success")
    return _return_to_page()


def _read_note() -> dict[str, str]:
    return {name: request.form.get(name, "") for name in ("subject", "key", "digest")}


def _return_to_page() -> ViewResponse:
    return cast("ViewResponse", redirect(sanitize_redirect_url(request.form.get("next")), 303))
