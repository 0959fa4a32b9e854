"""Routes for editing the agenda: its order, items, annexes and co-authors."""

from collections.abc import Iterator, Sequence
from datetime import date
from functools import partial
from typing import Any

from flask import flash, jsonify, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.organisation.queries import settings as settings_queries
from app.association.register.services import readers
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import NotFound
from app.kernel.core.todo import Task
from app.kernel.database import db
from app.kernel.http import ui, web
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.forms import VersionForm
from app.kernel.http.web import GET_POST, ViewResponse
from app.kernel.text.swedish import format_day, pluralize
from app.meetings.agenda import forms, queries, routes
from app.meetings.agenda.domain.items.agenda import KIND_WORDS, ItemAccess, StandingPart, format_starting_times
from app.meetings.agenda.domain.meeting import states
from app.meetings.agenda.domain.summons import deadline
from app.meetings.agenda.models import AgendaItem, Meeting
from app.meetings.agenda.policies import PLAN_MEETINGS, READ_AGENDA, READ_ANNEX, WISH_MATTER, WRITE_ITEM
from app.meetings.agenda.queries.annexes.annex_withdrawal import filter_readable
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.routes import page_helpers
from app.meetings.agenda.routes.annexes import annex_pages, annex_references
from app.meetings.agenda.routes.annexes.annex_offers import press_offer
from app.meetings.agenda.routes.items import agenda_page
from app.meetings.agenda.services.annexes import annex_files, annex_withdrawal
from app.meetings.agenda.services.items import agenda as agenda_services
from app.meetings.agenda.services.items import requeue, waiting_matters
from app.meetings.minutes.queries.frozen_versions import is_signer_for_annex

_AGENDA = "/<day:day>/dagordning"
_ITEM = f"{_AGENDA}/<int:item_id>"
_COPIED = "Ärendena är kopierade. Läs igenom dem."
_ANNEX = "/<day:day>/bilaga/<int:number>"


def _iter_summary_parts(item: queries.ItemRow, start_time: str) -> Iterator[str]:
    """Yield "ca kl. 10.15", "Beslut", "2 att-satser", "bilaga 5", whichever apply."""
    if start_time:
        yield start_time
    if item.standing is StandingPart.NONE:
        yield KIND_WORDS[item.kind]
    if item.clauses:
        yield pluralize(len(item.clauses), "1 att-sats", "att-satser")
    if item.annexes:
        yield "bilaga " + ", ".join(str(annex.number) for annex in item.annexes)
    if item.case_number:
        yield f"dnr {item.case_number}"
    if item.details.planned_minutes:
        yield f"{item.details.planned_minutes}\N{NO-BREAK SPACE}min"


@routes.pages.get(_AGENDA)
@requires(READ_AGENDA)
def agenda(day: date) -> ViewResponse:
    """Show the agenda: editable for the office until the meeting begins, else read-only."""
    meeting = routes.get_authorized_meeting(day, READ_AGENDA)
    may_plan = require_actor().may(PLAN_MEETINGS, meeting)
    is_open = meeting.state in states.AGENDA_OPEN
    if may_plan and is_open:
        return agenda_page.render_sheet(meeting, request.args.get("oppen", type=int))
    items = queries.load_papers(db.session(), meeting, as_draft=may_plan).items
    return render_template(
        "meetings/agenda/agenda.html",
        meeting=meeting,
        items=items,
        times=page_helpers.list_item_start_times(items, meeting.starts_at),
        may_wish=is_open and require_actor().may(WISH_MATTER, meeting),
        kinds=KIND_WORDS,
        may_plan=may_plan,
    )


@routes.pages.post(_AGENDA)
@requires(PLAN_MEETINGS)
def order(day: date) -> ViewResponse:
    """Move one item ("up:5", "down:5"), or put all in the order that was dragged."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    dragged = request.form.get("order", "")
    direction, _, number = request.form.get("do", "").partition(":")
    page_order = [int(part) for part in dragged.split(",") if part.isdigit()]
    moved_id = request.form.get("moved", 0, type=int)
    with db.transaction() as session:
        if dragged:
            new_order = _apply_drag_to_stored_order(meeting, page_order, moved_id)
            agenda_services.order_items(session, actor=require_actor(), meeting=meeting, order=new_order)
        elif direction in {"up", "down"} and number.isdigit():
            step = -1 if direction == "up" else 1
            agenda_services.move_item(session, actor=require_actor(), meeting=meeting, item_id=int(number), step=step)
    if web.wants_json():
        rows = item_queries.load_agenda(db.session(), meeting.id)
        if dragged and [row.id for row in rows] != page_order:
            return jsonify(error=409), 409  # the browser reloads the page
        times = format_starting_times(meeting.starts_at, [row.details.planned_minutes for row in rows])
        summaries = {
            row.id: {"number": row.label, "note": ", ".join(_iter_summary_parts(row, start_time))}
            for row, start_time in zip(rows, times, strict=True)
        }
        return jsonify(rows=summaries)
    moved_id = int(number) if number.isdigit() else moved_id
    _announce_position(meeting, moved_id)
    return agenda_page.redirect_to_row(day, moved_id)


def _announce_position(meeting: Meeting, item_id: int) -> None:
    """Flash the item's new number in the agenda."""
    for row in item_queries.load_agenda(db.session(), meeting.id):
        if row.id == item_id:
            flash(f"”{row.heading}” är nu ärende {row.label}.", "visually-hidden")


def _apply_drag_to_stored_order(meeting: Meeting, page_order: list[int], moved_id: int) -> list[int]:
    """Return the stored order with the dragged item placed as it is on the user's page."""
    stored_order = [item.id for item in item_queries.list_item_entities(db.session(), meeting.id)]
    if moved_id not in page_order or sorted(page_order) != sorted(stored_order):
        return page_order
    stored_order.remove(moved_id)
    index = page_order.index(moved_id)
    stored_order.insert(stored_order.index(page_order[index - 1]) + 1 if index else 0, moved_id)
    groups = agenda_services.map_moving_groups(db.session(), meeting, moved_id)
    return [each for first in stored_order for each in groups.get(first, ())]


@routes.pages.route(f"{_AGENDA}/nytt", methods=GET_POST)
@requires(PLAN_MEETINGS)
def new_item(day: date) -> ViewResponse:
    """Add an agenda item from the full form; GET redirects to the agenda's new row."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    if request.method != "POST":
        under = request.args.get("under")
        return web.redirect_to("meetings.agenda", day=day, under=under, _anchor="nytt-arende")
    form_token = request.form.get("once", "")
    # If the item exists, the form was submitted before but the response was lost.
    return _handle_item_form(meeting, item_queries.find_item_created_by_form(db.session(), meeting, form_token))


@routes.pages.route(_ITEM, methods=GET_POST)
@requires(PLAN_MEETINGS)
def item(day: date, item_id: int) -> ViewResponse:
    """Save an agenda item; an autosave gets the new version number in the response."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    agenda_item = item_queries.get_item(db.session(), meeting_id=meeting.id, item_id=item_id)
    if request.method != "POST":
        return agenda_page.redirect_to_item(day, item_id)
    return _handle_item_form(meeting, agenda_item)


def _handle_item_form(meeting: Meeting, agenda_item: AgendaItem | None) -> ViewResponse:
    """Validate and save the item form, or show it again; without an item, create one."""
    form = agenda_page.build_item_form(agenda_item)
    if form.edit_rows_or_validate():
        saved_item = None
        for _ in form.save_attempts():
            saved_item = form.run_for_result(_save_item, meeting, agenda_item, form)
        if saved_item:
            return _finish_save(meeting, form, saved_item)
    if form.summary_errors and web.wants_json():
        return web.autosave_failed(form)
    return agenda_page.render_sheet(meeting, agenda_item.id if agenda_item else None, item_form=form)


def _save_item(session: Session, meeting: Meeting, agenda_item: AgendaItem | None, form: forms.ItemForm) -> AgendaItem:
    """Update the item from the form, or add a new one if ``agenda_item`` is None."""
    common_kwargs: dict[str, Any] = {"actor": require_actor(), "meeting": meeting}
    if agenda_item is None:
        return agenda_services.add_item(session, **common_kwargs, once=form.once.data or "", **form.to_values())
    version, is_autosave = form.version.data or 0, web.wants_json()
    return agenda_services.edit_item(
        session, **common_kwargs, item_id=agenda_item.id, version=version, autosaved=is_autosave, **form.to_values()
    )


def _finish_save(meeting: Meeting, form: forms.ItemForm, item: AgendaItem) -> ViewResponse:
    """Respond to a saved item, after any upload, move or annex offer in the same form.

    The row's buttons save first, so that no text is lost.
    """
    if web.wants_json():
        url = url_for("meetings.item", day=meeting.day, item_id=item.id)
        regions = agenda_page.render_regions(meeting) | annex_references.render_region(form, item)
        regions |= agenda_page.render_readers_region(item)
        return web.autosave_ok(form, version=item.version_id, address=url, regions=regions)
    annex_references.apply_button(form, item)
    if any(request.files.getlist("file")):
        annex_form = forms.AnnexForm()
        if not _save_uploaded_annexes(annex_form, meeting, item.id):
            return agenda_page.render_sheet(meeting, item.id, refused=annex_form)
        _announce_annexes(annex_form)
    if step := {"up": -1, "down": 1}.get(request.form.get("move", "")):
        form.run_service(agenda_services.move_item, actor=require_actor(), meeting=meeting, item_id=item.id, step=step)
        _announce_position(meeting, item.id)
    if key := request.form.get("offer"):
        press_offer(form, meeting, key)
    if "withdraw" in request.form and form.run_for_result(
        _withdraw_ticked, readers.list_exposures_of(db.session(), item)
    ):
        flash("Återkallelsen är gjord.", "success")
    if request.form.get("do") == "save":
        flash(f"Ärendet ”{item.heading}” är sparat.", "success")
    form.flash_errors()
    return agenda_page.redirect_to_item(meeting.day, item.id)


@routes.pages.route(f"{_ITEM}/ta-bort", methods=GET_POST)
@requires(PLAN_MEETINGS)
def remove_item(day: date, item_id: int) -> ViewResponse:
    """Remove an item from the agenda. The row's button asks first if it is shared, or has sub-items or co-authors."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    item_row = _get_item_row_or_404(meeting, item_id)
    stored_item = item_queries.get_item(db.session(), meeting_id=meeting.id, item_id=item_id)
    exposures = annex_withdrawal.list_removal_exposures(db.session(), meeting, stored_item)
    sub_item_ids = item_queries.list_sub_item_ids(db.session(), meeting.id, item_id)
    has_authors = bool(item_queries.list_author_ids(db.session(), item_id))
    if (exposures or sub_item_ids or has_authors) and request.form.get("do") == "ask_if_shared":
        return web.redirect_to("meetings.remove_item", day=day, item_id=item_id)
    if request.method == "POST":
        with db.transaction() as session:
            ticked_ids = request.form.getlist("sub_item", type=int)
            for removed_id in (*(each for each in sub_item_ids if each in ticked_ids), item_id):
                agenda_services.remove_item(session, actor=require_actor(), meeting=meeting, item_id=removed_id)
            is_withdrawn = _withdraw_ticked(session, exposures)
        message = f"Ärendet ”{item_row.heading}” är borttaget från dagordningen. Det kan återställas under Borttaget."
        if is_withdrawn:
            message += " De valda bilagorna är återkallade."
        return web.flash_and_redirect(message, "meetings.agenda", day=day)
    context = {
        "meeting": meeting,
        "item": item_row,
        "exposures": exposures,
        "back": page_helpers.item_url(day, item_id),
    }
    sub_items = [row for row in item_queries.load_agenda(db.session(), meeting.id) if row.id in sub_item_ids]
    return render_template("meetings/agenda/remove_item.html", sub_items=sub_items, has_authors=has_authors, **context)


@routes.pages.route(f"{_ITEM}/flytta", methods=GET_POST)
@requires(PLAN_MEETINGS)
def move_to_meeting(day: date, item_id: int) -> ViewResponse:
    """Move an item that the office has written to another meeting of the body."""
    meeting, session = routes.get_authorized_meeting(day, PLAN_MEETINGS), db.session()
    item_row = _get_item_row_or_404(meeting, item_id)
    own_ids = {own_item.id for own_item in requeue.list_own_items(session, meeting)}
    for moved_id in (item_id, *item_queries.list_sub_item_ids(session, meeting.id, item_id)):
        if moved_id not in own_ids:
            heading = _get_item_row_or_404(meeting, moved_id).heading
            flash(f"Ta bort ärendet ”{heading}” här, och lägg sedan till det på det andra sammanträdet.", "info")
            return agenda_page.redirect_to_item(day, moved_id)
    coming = item_queries.list_meetings_with_open_agenda(session, clock.today())
    targets = {other.id: other for other in coming if other.body_id == meeting.body_id and other is not meeting}
    form = forms.MoveItemForm()
    form.target_id.choices = {str(other.id): format_day(other.held_on) for other in targets.values()}
    if form.validate_on_submit():
        target = targets[form.target_id.data]
        if form.run_service(requeue.move_item, actor=require_actor(), meeting=meeting, item_id=item_id, target=target):
            message = f"Ärendet ”{item_row.heading}” är flyttat till den {format_day(target.held_on)}."
            return web.flash_and_redirect(message, "meetings.agenda", day=day)
    return form.render("meetings/agenda/move_item.html", meeting=meeting, item=item_row)


def _withdraw_ticked(session: Session, exposures: Sequence[readers.Exposure]) -> bool:
    ticked = request.form.getlist("withdraw")
    return readers.withdraw_ticked(session, actor=require_actor(), among=exposures, ticked=ticked)


def _get_item_row_or_404(meeting: Meeting, item_id: int) -> queries.ItemRow:
    rows = item_queries.load_agenda(db.session(), meeting.id)
    return db.or_404(next((row for row in rows if row.id == item_id), None))


@routes.pages.route(f"{_ITEM}/bilagor", methods=GET_POST)
@requires(PLAN_MEETINGS)
def item_annexes(day: date, item_id: int) -> ViewResponse:
    """Add the files dropped on an agenda row as annexes, all or none."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    _get_item_row_or_404(meeting, item_id)
    if request.method != "POST":
        return agenda_page.redirect_to_item(day, item_id)
    if meeting.state not in states.AGENDA_OPEN:
        raise NotFound
    form = forms.AnnexForm()
    if not _save_uploaded_annexes(form, meeting, item_id):
        return agenda_page.render_sheet(meeting, item_id, refused=form)
    _announce_annexes(form)
    return agenda_page.redirect_to_row(day, item_id)


def _announce_annexes(form: forms.AnnexForm) -> None:
    """Flash that the uploaded annexes have been added."""
    is_single = len(form.file.data) == 1
    flash("Bilagan är tillagd." if is_single else "Bilagorna är tillagda.", "visually-hidden")


def _save_uploaded_annexes(form: forms.AnnexForm, meeting: Meeting, item_id: int) -> bool:
    """Save all uploaded files as annexes, or none; return whether they were saved."""
    if not form.validate_on_submit():
        return False
    title = (form.title.data or "") if len(form.file.data) == 1 else ""
    with form.catch_domain_errors(), db.transaction() as session:
        for file in form.file.data:
            annex_files.add_annex(
                session,
                actor=require_actor(),
                meeting=meeting,
                item_id=item_id,
                filename=file.filename or "",
                content=file.read(),
                title=title,
            )
    return not form.summary_errors


@routes.pages.get(_ANNEX)
@requires(READ_ANNEX)
def annex(day: date, number: int) -> ViewResponse:
    """Download an annex; users outside the office get the version that was sent.

    ``?kallelse=2`` asks for the one sent with that version of the summons.
    """
    return annex_pages.send_annex(_get_readable_annex(day, number, request.args.get("kallelse", type=int)))


@routes.pages.get(f"{_ANNEX}/las")
@requires(READ_ANNEX)
def annex_page(day: date, number: int) -> ViewResponse:
    """Show an annex in place. This and the next two choose the version as ``annex`` does."""
    version = request.args.get("kallelse", type=int)
    annex_row = _get_readable_annex(day, number, version)
    return annex_pages.render_annex_page(
        queries.get_meeting_on(db.session(), day),
        annex_row,
        url=url_for("meetings.annex", day=day, number=number),
        query=f"?kallelse={version}" if version else "",
        back=None,
    )


@routes.pages.get(f"{_ANNEX}/pdf")
@requires(READ_ANNEX)
def annex_pdf(day: date, number: int) -> ViewResponse:
    return annex_pages.send_pdf(_get_readable_annex(day, number, request.args.get("kallelse", type=int)))


@routes.pages.get(f"{_ANNEX}/sida/<int:page>.webp")
@requires(READ_ANNEX)
def annex_image(day: date, number: int, page: int) -> ViewResponse:
    return annex_pages.send_page_image(_get_readable_annex(day, number, request.args.get("kallelse", type=int)), page)


def _get_annex_or_404(meeting: Meeting, number: int) -> queries.AnnexRow:
    return db.or_404(item_queries.find_annex_by_number(item_queries.list_annexes(db.session(), meeting.id), number))


def _get_readable_annex(day: date, number: int, version: int | None) -> queries.AnnexRow:
    """Return an annex that the user may read; a signer may even after their seat has ended."""
    session = db.session()
    meeting = queries.get_meeting_on(session, day)
    annex_row = item_queries.find_annex_by_number(
        filter_readable(item_queries.list_annexes(session, meeting.id)), number
    )
    if version or annex_row is None or not is_signer_for_annex(session, require_actor(), annex_row):
        may_plan = require_actor().may(PLAN_MEETINGS, routes.get_authorized_meeting(day, READ_AGENDA))
        annex_row = queries.get_annex_for_reader(session, meeting, number, as_draft=may_plan, version=version)
    authorize(READ_ANNEX, annex_row)
    return annex_row


@routes.pages.route(f"{_ANNEX}/andra", methods=GET_POST)
@requires(PLAN_MEETINGS)
def edit_annex(day: date, number: int) -> ViewResponse:
    """Give an annex another title, or mark it as one that may be secret."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    annex_row = _get_annex_or_404(meeting, number)
    stored_annex = item_queries.get_annex(db.session(), meeting_id=meeting.id, number=number)
    form = forms.RenameForm(obj=stored_annex, version=annex_row.id)  # with its own mark, not one that covers it
    if form.is_stale():  # numbers move
        return web.redirect_to("meetings.agenda", day=day)
    back_url = page_helpers.item_url(day, annex_row.item_id)
    exposures = []
    if states.is_agenda_shared(meeting.state, meeting.calendar_sequence):
        exposures = readers.list_exposures_of(db.session(), stored_annex)
    if form.run_on_submit(annex_files.edit_annex, meeting=meeting, number=number):
        flash("Bilagan är ändrad.", "success")
        form.run_service(_withdraw_ticked, exposures)
        return agenda_page.redirect_to_item(day, annex_row.item_id)
    context = {"meeting": meeting, "annex": annex_row, "exposures": exposures, "back": back_url}
    return form.render("meetings/agenda/rename_annex.html", **context)


@routes.pages.route(f"{_ANNEX}/ta-bort", methods=GET_POST)
@requires(PLAN_MEETINGS)
def remove_annex(day: date, number: int) -> ViewResponse:
    """Confirm, then remove an annex. With ``ny``, the id of a newer annex, its file is replaced by that one's."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    annex_row = _get_annex_or_404(meeting, number)
    form = VersionForm(version=annex_row.id)
    if form.is_stale():
        return web.redirect_to("meetings.agenda", day=day)
    stored_annex = item_queries.get_annex(db.session(), meeting_id=meeting.id, number=number)
    exposures = annex_withdrawal.list_removal_exposures(db.session(), meeting, stored_annex)
    items = item_queries.load_agenda(db.session(), meeting.id)
    newer = next((item.newer_annexes.get(number) for item in items if item.id == annex_row.item_id), None)
    if "ny" not in request.args:
        newer = None
    elif newer is None or newer.id != request.args.get("ny", type=int):  # from a page that is out of date
        return web.redirect_to("meetings.agenda", day=day)
    if request.method == "POST":
        service = partial(annex_files.replace_annex, by_number=newer.number) if newer else annex_files.remove_annex
        outcome = "utbytt" if newer else "borttagen"
        with db.transaction() as session:
            service(session, actor=require_actor(), meeting=meeting, number=number)
            if _withdraw_ticked(session, exposures):
                outcome += ", och den förra filen är återkallad" if newer else " och återkallad"
        flash(f"Bilagan ”{annex_row.title}” är {outcome}.", "success")
        return agenda_page.redirect_to_item(day, annex_row.item_id)
    back_url = page_helpers.item_url(day, annex_row.item_id)
    quotes = [quote for item in items for quote in item.citing_text.quote_references(annex_row.id)]
    context = {"meeting": meeting, "annex": annex_row, "quotes": quotes, "exposures": exposures, "back": back_url}
    return form.render("meetings/agenda/remove_annex.html", newer=newer, **context)


@routes.pages.route(f"{_ITEM}/medforfattare", methods=GET_POST)
@requires(PLAN_MEETINGS)
def authors(day: date, item_id: int) -> ViewResponse:
    """Show and save the choice of an item's co-authors."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    session = db.session()
    item = item_queries.get_item(session, meeting_id=meeting.id, item_id=item_id)
    form = forms.AuthorsForm(data={"people": item_queries.list_author_ids(session, item.id)})
    names_by_id = item_queries.map_possible_authors(session)
    form.people.choices = {str(person_id): name for person_id, name in names_by_id.items()}
    if form.validate_on_submit() and form.run_service(
        waiting_matters.set_authors,
        actor=require_actor(),
        meeting=meeting,
        item_id=item_id,
        person_ids=form.people.data or (),
    ):
        flash("Medförfattarna är sparade.", "success")
        return agenda_page.redirect_to_item(day, item_id)
    return form.render("meetings/agenda/authors.html", meeting=meeting, item=item)


def _get_writable_item_or_404(day: date, item_id: int) -> tuple[Meeting, AgendaItem]:
    """Return the meeting and item if the user may write the item; else raise NotFound."""
    session = db.session()
    meeting = queries.get_meeting_on(session, day)
    item = item_queries.get_item(session, meeting_id=meeting.id, item_id=item_id)
    access = ItemAccess(item_queries.get_remaining_author_ids(session, item.id))
    if meeting.state not in states.AGENDA_OPEN or not require_actor().may(WRITE_ITEM, access):
        raise NotFound
    return meeting, item


@routes.pages.route(f"{_ITEM}/skriv", methods=GET_POST)
@requires(WRITE_ITEM)
def write_item(day: date, item_id: int) -> ViewResponse:
    """Let a co-author edit an item's background and proposal."""
    meeting, item = _get_writable_item_or_404(day, item_id)
    form = forms.AuthorForm(data=forms.item_form_data(item), owner_id=item.id)
    rows_changed = form.is_submitted() and form.apply_row_action(request.form.get("do", ""))
    if not rows_changed and form.run_on_submit(
        agenda_services.edit_item,
        meeting=meeting,
        item_id=item_id,
        clauses=form.clause_texts,
        shown_annexes=form.shown_numbering,
        autosaved=web.wants_json(),
    ):
        if web.wants_json():
            return web.autosave_ok(form, version=item.version_id, regions=annex_references.render_region(form, item))
        annex_references.apply_button(form, item)
        form.flash_errors()
        message = f"Ärendet ”{item.heading}” är sparat."
        return web.flash_and_redirect(message, "meetings.write_item", day=day, item_id=item_id)
    if form.summary_errors and web.wants_json():
        return web.autosave_failed(form)
    session = db.session()
    return form.render(
        "meetings/agenda/write_item.html",
        meeting=meeting,
        item=item,
        lead=settings_queries.get_charter(session).proposal_words,
        row=_get_item_row_or_404(meeting, item_id),
    )


@routes.pages.route(f"{_ITEM}/skriv/bilagor", methods=GET_POST)
@requires(WRITE_ITEM)
def written_annexes(day: date, item_id: int) -> ViewResponse:
    """Let a co-author upload annexes to the item."""
    meeting, item = _get_writable_item_or_404(day, item_id)
    form = forms.AnnexForm()
    if _save_uploaded_annexes(form, meeting, item_id):
        message = "Bilagorna är tillagda."
        return web.flash_and_redirect(message, "meetings.write_item", day=day, item_id=item_id)
    return form.render("meetings/agenda/written_annexes.html", meeting=meeting, item=item)


@routes.pages.get(f"{_ITEM}/skriv/bilagor/<int:number>")
@requires(WRITE_ITEM)
def written_annex(day: date, item_id: int, number: int) -> ViewResponse:
    """Let a co-author download one of the item's annexes."""
    meeting, item = _get_writable_item_or_404(day, item_id)
    annex_row = _get_annex_or_404(meeting, number)
    if annex_row.item_id != item.id or not filter_readable([annex_row], for_office=require_actor().may(PLAN_MEETINGS)):
        raise NotFound
    return annex_pages.send_annex(annex_row)


@routes.pages.route(f"{_AGENDA}/kopiera", methods=GET_POST)
@requires(PLAN_MEETINGS)
def copy_item(day: date) -> ViewResponse:
    """Choose another meeting, and one of its items to copy to this agenda."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    session = db.session()
    other_meetings = item_queries.list_meetings_to_copy_from(session, meeting)
    source_slug = request.args.get("fran", "")
    source = next((other for other in other_meetings if other.day.slug == source_slug), None)
    source = source or next((other for other in other_meetings if other.held_on < day), None)
    source = source or next(iter(other_meetings), None)
    form = forms.CopyForm()
    rows = item_queries.load_agenda(session, source.id) if source else ()
    form.item_id.choices = {str(row.id): f"{row.label}. {row.heading}" for row in rows}
    if form.validate_on_submit() and (
        new_item := form.run_for_result(
            waiting_matters.copy_item, actor=require_actor(), meeting=meeting, **form.service_kwargs
        )
    ):
        flash(f"Ärendet ”{new_item.heading}” är kopierat. Läs igenom det.", "success")
        return agenda_page.redirect_to_item(day, new_item.id)
    return form.render("meetings/agenda/copy_item.html", meeting=meeting, others=other_meetings, source=source)


@routes.pages.route("/<day:day>/dagordning/som-forra", methods=GET_POST)
@requires(PLAN_MEETINGS)
def copy_agenda(day: date) -> ViewResponse:
    """Copy items from the previous meeting's agenda; all are preselected."""
    meeting, session = routes.get_authorized_meeting(day, PLAN_MEETINGS), db.session()
    other_meetings = item_queries.list_meetings_to_copy_from(session, meeting)
    not_cancelled = (other for other in other_meetings if other.state is not states.MeetingState.CANCELLED)
    source = next((other for other in not_cancelled if other.hours.begins < meeting.hours.begins), None)
    if source is None:
        return _copy_from_imported_minutes(meeting)
    rows = waiting_matters.list_items_to_copy(session, meeting, source)
    form = forms.CopyAgendaForm(data={"items": [row.id for row in rows]})
    form.items.choices = {str(row.id): row.heading for row in rows}
    if form.run_on_submit(waiting_matters.copy_agenda, meeting=meeting, source=source):
        return web.flash_and_redirect(_COPIED, "meetings.agenda", day=day)
    return form.render("meetings/agenda/copy_agenda.html", meeting=meeting, held_on=source.held_on)


def _copy_from_imported_minutes(meeting: Meeting) -> ViewResponse:
    """Let the user copy headings from the latest imported minutes to the agenda."""
    held_on, headings = waiting_matters.list_imported_headings_to_copy(db.session(), meeting)
    form = forms.CopyAgendaForm(data={"items": list(headings)})
    form.items.choices = {str(number): heading for number, heading in headings.items()}
    if form.validate_on_submit() and form.run_service(
        waiting_matters.copy_imported_headings, actor=require_actor(), meeting=meeting, numbers=form.items.data or ()
    ):
        return web.flash_and_redirect(_COPIED, "meetings.agenda", day=meeting.day)
    return form.render("meetings/agenda/copy_agenda.html", meeting=meeting, held_on=held_on, bare=True)


def list_author_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """Return a task for each item that the user has been asked to write."""
    return [
        Task(
            text=f"Skriv underlaget till ”{item.heading}”, sammanträdet {ui.long_date(item.meeting.day)}",
            href=url_for("meetings.write_item", day=item.meeting.day, item_id=item.id),
            due=deadline.last_summons_day(item.meeting.day, settings_queries.get_charter(session).summons_days + 1),
            mine=True,
        )
        for item in item_queries.list_items_written_by(session, actor.person_id, today)
    ]
