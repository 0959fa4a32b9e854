"""Routes for agenda headings: adding them, undoing a paste, and changing one's words or kind."""

from collections.abc import Sequence
from datetime import date

from flask import flash, request

from app.kernel.database import db
from app.kernel.http import web
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.text.swedish import join_words, pluralize
from app.meetings.agenda import forms
from app.meetings.agenda.domain.items.agenda import ItemKind, StandingPart
from app.meetings.agenda.domain.items.pasted_agenda import quote_headings
from app.meetings.agenda.policies import PLAN_MEETINGS
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.routes import get_authorized_meeting, pages
from app.meetings.agenda.routes.items import agenda_page
from app.meetings.agenda.services.items import agenda, headings, item_kinds

_MAX_NAMED = 3  # headings in one message


@pages.post("/<day:day>/dagordning/rubriker")
@requires(PLAN_MEETINGS)
def add_headings(day: date) -> web.ViewResponse:
    """Add an item for each line. After several, the page offers to undo them."""
    meeting, form = get_authorized_meeting(day, PLAN_MEETINGS), forms.NewHeadingsForm()
    under = agenda_page.is_under_other_questions()
    if not form.validate_on_submit():
        return agenda_page.render_sheet(meeting, new_form=form)
    added = form.run_for_result(
        headings.add_headings, actor=require_actor(), meeting=meeting, lines=form.lines, subordinate=under
    )
    if added is None:
        return agenda_page.render_sheet(meeting, new_form=form)
    if added.items:
        flash(f"{pluralize(len(added.items), 'Ett ärende', 'ärenden')} har lagts till.", "visually-hidden")
    if added.skipped:
        is_long = len(added.skipped) > _MAX_NAMED + 1  # "med flera" never hides just one
        names = quote_headings(added.skipped[:_MAX_NAMED] if is_long else added.skipped)
        more = " med flera" if is_long else ""
        flash(f"{names}{more} finns redan på dagordningen.", "info")
    can_undo = bool(added.items) and len(form.lines) > 1
    _flash_merges(added.merged, can_undo=can_undo)
    if added.is_reordered:
        flash("Ordningen är en annan än i din text, eftersom de fasta ärendena står kvar på sina platser.", "info")
    return web.redirect_to(
        "meetings.agenda",
        day=day,
        under="ovriga" if under else None,
        nya=[item.id for item in added.items] if can_undo else None,
        _anchor="nytt-arende",
    )


def _flash_merges(merged: Sequence[headings.MergedItem], *, can_undo: bool) -> None:
    """Say what the fixed items got from the text, and what of it was not used."""
    if sentences := [
        f"”{item.heading}” har fått {join_words(item.filled_fields)} ur din text."
        for item in merged
        if item.filled_fields
    ]:
        flash(" ".join(sentences) + (" Ångra tar bara bort de nya ärendena." if can_undo else ""), "info")
    if sentences := [
        f"”{item.heading}” behåller {join_words(item.unchanged_fields)} som redan stod där."
        for item in merged
        if item.unchanged_fields
    ]:
        flash(" ".join(sentences) + " Öppna ärendet om det ska stå som i din text.", "warning")


@pages.post("/<day:day>/dagordning/angra")
@requires(PLAN_MEETINGS)
def undo_paste(day: date) -> web.ViewResponse:
    """Remove the items that one paste added, unless somebody has written in them. They can be restored later."""
    meeting, form = get_authorized_meeting(day, PLAN_MEETINGS), Form()
    item_ids = request.form.getlist("item_id", type=int)
    kept_headings = form.run_for_result(
        headings.remove_untouched_items, actor=require_actor(), meeting=meeting, item_ids=item_ids
    )
    if kept_headings:
        names = quote_headings(kept_headings)
        flash(f"{names} står kvar, eftersom någon har skrivit där. Resten är borttaget.", "warning")
    elif kept_headings is not None:
        flash("De inklistrade ärendena är borttagna.", "success")
    form.flash_errors()
    return web.redirect_to("meetings.agenda", day=day, _anchor="nytt-arende")


@pages.post("/<day:day>/dagordning/typ")
@requires(PLAN_MEETINGS)
def change_kind(day: date) -> web.ViewResponse:
    """Change an item's kind from its folded row: "5:information", or "5:closing" for the close."""
    meeting = get_authorized_meeting(day, PLAN_MEETINGS)
    form = Form()
    number, _, kind = request.form.get("choice", "").partition(":")
    items = item_queries.list_item_entities(db.session(), meeting.id)
    item_id = next((item.id for item in items if str(item.id) == number), None)
    if item_id is None or kind not in {*ItemKind, StandingPart.CLOSING}:
        flash("Ärendetypen kunde inte ändras. Ladda om sidan och försök igen.", "warning")
        return agenda_page.redirect_to_row(day, "")
    if kind == StandingPart.CLOSING:
        form.run_service(item_kinds.make_close, actor=require_actor(), meeting=meeting, item_id=item_id)
    else:
        form.run_service(
            item_kinds.change_kind, actor=require_actor(), meeting=meeting, item_id=item_id, kind=ItemKind(kind)
        )
    form.flash_errors()
    added_ids = request.args.getlist("nya", type=int)
    open_id = request.args.get("oppen", type=int)
    return web.redirect_to("meetings.agenda", day=day, oppen=open_id, nya=added_ids, _anchor=f"arende-{item_id}")


@pages.post("/<day:day>/dagordning/<int:item_id>/rubrik")
@requires(PLAN_MEETINGS)
def rename_item(day: date, item_id: int) -> web.ViewResponse:
    """Save only the heading of an item, from its collapsed row."""
    meeting = get_authorized_meeting(day, PLAN_MEETINGS)
    item = item_queries.get_item(db.session(), meeting_id=meeting.id, item_id=item_id)
    form, is_autosave = forms.HeadingForm(obj=item), web.wants_json()
    if form.run_on_submit(agenda.edit_item, meeting=meeting, item_id=item_id, autosaved=is_autosave):
        if is_autosave:
            regions = agenda_page.render_regions(meeting)
            return web.autosave_ok(form, version=item.version_id, regions=regions)
        return agenda_page.redirect_to_row(day, item_id)
    if is_autosave:
        return web.autosave_failed(form)
    item_form = agenda_page.build_item_form(item, formdata=None)
    item_form.heading.data = form.heading.data
    return agenda_page.render_sheet(meeting, item_id, item_form=item_form, refused=form)
