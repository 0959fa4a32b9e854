"""The remarks on annex numbers in an item's form, and their buttons."""

from flask import render_template, request

from app.kernel.database import db
from app.kernel.http.authz import require_actor
from app.meetings.agenda.forms import WordingForm
from app.meetings.agenda.models import AgendaItem
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.services.items import agenda


def render_region(form: WordingForm, item: AgendaItem) -> dict[str, str]:
    """Return the remarks as a part of the page that autosave renews."""
    row = next(row for row in item_queries.load_agenda(db.session(), item.meeting_id) if row.id == item.id)
    return {"hanvisningar": render_template("meetings/agenda/_references.html", form=form, item=row)}


def apply_button(form: WordingForm, item: AgendaItem) -> None:
    """Settle the reference whose button was pressed, if any; the form has been saved."""
    key, _, annex_id = request.form.get("reference", "").partition(":")
    if key:
        form.run_service(
            agenda.settle_reference,
            actor=require_actor(),
            item=item,
            key=key,
            annex_id=int(annex_id) if annex_id.isdecimal() else None,
        )
