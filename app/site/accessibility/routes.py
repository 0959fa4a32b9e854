"""The public accessibility statement, and the page where the office keeps it current (rule DOS)."""

from dataclasses import asdict

from flask import Blueprint, render_template

from app.association.organisation.domain.permissions import MANAGE_ASSOCIATION
from app.association.organisation.queries import get_association
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import PUBLIC, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect
from app.site.accessibility import domain, queries, services
from app.site.accessibility.forms import StatementForm

pages = Blueprint("accessibility", __name__, url_prefix="/tillganglighet")


@pages.get("")
@requires(PUBLIC)
def show() -> ViewResponse:
    """Show how accessible the pages are and where to complain."""
    statement, updated_on = queries.get_statement(db.session())
    return render_template(
        "site/accessibility/show.html",
        statement=statement,
        conformance=domain.CONFORMANCE_WORDS[statement.conformance],
        shortcomings=domain.list_shortcomings(statement),
        method=domain.METHOD_WORDS[statement.method],
        updated_on=updated_on,
    )


@pages.route("/andra", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def edit() -> ViewResponse:
    """Change the statement, beginning from Klubba's own."""
    stored = queries.find_stored(db.session())
    suggested = asdict(domain.KLUBBAS_OWN) | {"assessed_on": clock.today()}
    form = StatementForm(
        obj=stored,
        data=None if stored else suggested,
        owner_id=get_association(db.session()).id,
        owner_part="accessibility",
    )
    if form.validate_on_submit() and form.run_service(
        services.save_statement,
        actor=require_actor(),
        version=form.expected_version,
        statement=form.to_dataclass(domain.Statement),
    ):
        return flash_and_redirect("Redogörelsen är publicerad.", "accessibility.show")
    return form.render("site/accessibility/edit.html")
