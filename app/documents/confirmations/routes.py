"""Confirms a value that Klubba has assumed in a document and asks about in its margin, or undoes the confirmation."""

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
    """Read the note's document (such as "minutes:12"), its key there, and a hash of the value that the page showed."""
    return {name: request.form.get(name, "") for name in ("subject", "key", "digest")}


def _return_to_page() -> ViewResponse:
    return cast("ViewResponse", redirect(sanitize_redirect_url(request.form.get("next")), 303))
