"""The page where a meeting's papers are read, with own notes, also without network."""

import logging
from collections.abc import Iterable, Mapping
from datetime import date
from typing import TYPE_CHECKING

from flask import Blueprint, g, make_response, render_template, request, url_for
from sqlalchemy.exc import IntegrityError, OperationalError
from sqlalchemy.orm import Session

from app.association.register.domain.permissions import READ_REGISTER
from app.documents.files.domain import CSV, TXT
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.database.wordings import Owner, list_wordings
from app.kernel.http import web
from app.kernel.http.authz import authorize, current_actor, require_actor, requires
from app.kernel.http.web import ViewResponse
from app.kernel.text.charsets import decode_text
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import KIND_WORDS
from app.meetings.agenda.domain.summons.replies import accepts_replies
from app.meetings.agenda.policies import FOLLOW_SUMMONS, PLAN_MEETINGS, READ_AGENDA, READ_MEETINGS
from app.meetings.agenda.routes.annexes import annex_pages
from app.meetings.agenda.services.summons import send_summons
from app.meetings.reader import queries, services
from app.meetings.reader.domain import read_state
from app.meetings.reader.queries import NoteRow
from app.meetings.reader.routes import annexes
from app.meetings.reader.routes.note_form import NoteForm
from app.meetings.reader.services import saved_copies

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


pages = Blueprint("reading", __name__, url_prefix="/sammantraden")

log = logging.getLogger(__name__)
_PAPERS = "/<day:day>/las-handlingar"
_SIZE_COOKIE = "klubba-text"
_YEAR_SECONDS = 365 * 24 * 3600
RECEIPT_HEADER = "X-Saved-Copy"


def _get_readable_meeting(day: date) -> Meeting:
    """Return the meeting of a day; 404 for those who may not read its agenda (rule O5)."""
    meeting = agenda_queries.get_meeting_on(db.session(), day)
    authorize(READ_MEETINGS, meeting)
    if not READ_AGENDA.allows(current_actor(), meeting):
        raise NotFound
    return meeting


def _load_papers_for_user(session: Session, meeting: Meeting) -> agenda_queries.Papers:
    """Load the papers for the current user: the draft for the office, else as sent."""
    return agenda_queries.load_papers(session, meeting, as_draft=require_actor().may(PLAN_MEETINGS, meeting))


def _get_annex_for_user(meeting: Meeting, number: int) -> agenda_queries.AnnexRow:
    may_plan = require_actor().may(PLAN_MEETINGS, meeting)
    return agenda_queries.get_annex_for_reader(db.session(), meeting, number, as_draft=may_plan)


@pages.get(_PAPERS)
@requires(READ_AGENDA)
def papers(day: date) -> ViewResponse:
    """Show a meeting's papers with changes and own notes, and record the user's reading.

    The first visit marks the papers as read. It also counts as opening the summons, and so does a
    visit after they have changed.
    """
    meeting, actor, session = _get_readable_meeting(day), require_actor(), db.session()
    meeting_papers = _load_papers_for_user(session, meeting)
    items = meeting_papers.items
    owner_filter = {"meeting_id": meeting.id, "person_id": actor.person_id}
    mark, item_digests = (queries.find_read_mark(session, **owner_filter), queries.compute_item_digests(items))
    changed = read_state.describe_changes_since_read(mark.digests if mark else None, item_digests)
    if mark is None and items:
        _mark_first_read(meeting, item_digests)
    if mark is None or changed:
        _record_summons_opened(meeting)
    notes = _reattach_orphan_notes(queries.list_notes(session, **owner_filter), items)
    is_seated = any(body_id == meeting.body_id for _, body_id in actor.seats)
    may_be_saved = saved_copies.may_be_saved(meeting)
    page_url = url_for("reading.papers", day=meeting.day)
    page = render_template(
        "meetings/reader/papers.html",
        meeting=meeting,
        time=meeting_papers.time,
        sent=meeting_papers.sent,
        may_reply=is_seated and accepts_replies(meeting.state, meeting.held_on, clock.today()),
        address=page_url,
        items=items,
        kinds=KIND_WORDS,
        news=_map_change_labels(meeting_papers, meeting, changed),
        register=actor.may(READ_REGISTER),
        notes={note.item_id: note for note in notes},
        wordings={note.item_id: list_wordings(session, Owner(NoteForm.text_owner, note.id)) for note in notes},
        annexes=annexes.map_listed_papers(meeting, meeting_papers.annexes, page_url),
        inline_types=annexes.INLINE_TYPES,
        images=annexes.IMAGES,
        changed=[item for item in items if str(item.id) in changed],
        read_at=mark.read_at if mark else None,
        left=[note for note in notes if note.item_id is None and note.text],
        size=_get_text_size(),
        sizes=read_state.SIZE_WORDS,
        last_day=meeting.hours.last_day,
        offline=may_be_saved,
        shown_at=clock.now(),
        far_off=read_state.may_be_cleared(meeting.held_on, clock.today()),
    )
    response = make_response(page)
    response.headers["X-Reader"] = str(actor.user_id)
    if may_be_saved:
        response.headers[RECEIPT_HEADER] = saved_copies.build_receipt(
            meeting, meeting_papers, user_id=actor.user_id, login_id=g.login.id
        )
    return response


@pages.get(f"{_PAPERS}/kallelse")
@requires(FOLLOW_SUMMONS)
def from_summons(day: date) -> ViewResponse:
    """Lead from the summons's e-mail to the papers. The meeting's page explains it to one who may not read them."""
    meeting = agenda_queries.get_meeting_on(db.session(), day)
    actor = require_actor()
    if not (actor.may(READ_MEETINGS, meeting) and actor.may(READ_AGENDA, meeting)):
        return web.redirect_to("meetings.workspace", day=day)
    _record_summons_opened(meeting)
    return web.redirect_to("reading.papers", day=day)


def _map_change_labels(
    meeting_papers: agenda_queries.Papers, meeting: Meeting, changed: Mapping[str, str]
) -> Mapping[str, str]:
    """Return a change label by item id; the office also sees changes since the summons."""
    if meeting_papers.sent is not None:
        return changed
    marks = agenda_services.compute_changes_since_summons(db.session(), meeting, meeting_papers.items).marks
    return {str(item_id): mark for item_id, mark in marks.items()} | dict(changed)


def _reattach_orphan_notes(notes: Iterable[NoteRow], items: Iterable[agenda_queries.ItemRow]) -> list[NoteRow]:
    """Match notes on removed items, by heading, to the items that the summons still has."""
    note_rows = list(notes)
    noted_item_ids = {note.item_id for note in note_rows}
    ids_by_heading = {item.heading: item.id for item in items if item.id not in noted_item_ids}
    for index, note in enumerate(note_rows):
        if note.item_id is None and note.heading in ids_by_heading:
            note_rows[index] = note._replace(item_id=ids_by_heading.pop(note.heading))
    return note_rows


def _mark_first_read(meeting: Meeting, item_digests: read_state.Digests) -> None:
    """Mark the papers as read on the first visit, so that later visits show changes."""
    try:
        with db.new_transaction() as session:
            services.mark_read(session, actor=require_actor(), meeting=meeting, item_digests=item_digests)
    except IntegrityError, OperationalError:
        # Another tab was first, or the database is busy: no reason to keep anybody from reading.
        log.warning("Det gick inte att notera vad som har lästs.")


def _record_summons_opened(meeting: Meeting) -> None:
    """Record that the user has opened the newest summons, so that no reminder is sent."""
    session = db.session()
    summons = agenda_queries.find_last_summons_with_document(session, meeting.id)
    if summons is not None:
        send_summons.record_opening_separately(session, summons_id=summons.id, person_id=require_actor().person_id)


def _get_text_size() -> read_state.TextSize:
    """Return the text size that this device has chosen."""
    cookie = request.cookies.get(_SIZE_COOKIE, "")
    return read_state.TextSize(cookie) if cookie in set(read_state.TextSize) else read_state.TextSize.ORDINARY


@pages.post(_PAPERS)
@requires(READ_AGENDA)
def mark_read(day: date) -> ViewResponse:
    """Mark the papers as read, which clears the labels on changed items."""
    meeting = _get_readable_meeting(day)
    with db.transaction() as session:
        items = _load_papers_for_user(session, meeting).items
        services.mark_read(
            session, actor=require_actor(), meeting=meeting, item_digests=queries.compute_item_digests(items)
        )
    return web.flash_and_redirect("Allt är markerat som läst.", "reading.papers", day=day)


@pages.post(f"{_PAPERS}/textstorlek")
@requires(READ_AGENDA)
def text_size(day: date) -> ViewResponse:
    """Store the chosen text size in a cookie on this device."""
    size = request.form.get("size", "")
    response = make_response(web.redirect_to("reading.papers", day=day))
    if size in set(read_state.TextSize):
        response.set_cookie(
            _SIZE_COOKIE, size, max_age=_YEAR_SECONDS, samesite="Lax", secure=request.is_secure, path="/"
        )
    return response


@pages.post(f"{_PAPERS}/anteckning/<int:item_id>")
@requires(READ_AGENDA)
def note(day: date, item_id: int) -> ViewResponse:
    """Save the user's private note on an item; an autosave gets the new version number."""
    meeting = _get_readable_meeting(day)
    items = _load_papers_for_user(db.session(), meeting).items
    notes = queries.list_notes(db.session(), meeting_id=meeting.id, person_id=require_actor().person_id)
    stored = next((row for row in _reattach_orphan_notes(notes, items) if row.item_id == item_id), None)
    form = NoteForm.of(stored)
    if not form.validate_on_submit():
        if web.wants_json():
            return web.autosave_failed(form)
        return form.render_refused(url_for("reading.papers", day=day), "Handlingar")
    with form.keeping_wordings(), db.transaction() as session:
        version = services.save_note(
            session,
            actor=require_actor(),
            meeting=meeting,
            item_id=item_id,
            **form.service_kwargs,
            sent={item.id: item.heading for item in items},
        )
    if web.wants_json():
        return web.autosave_ok(form, version=version)
    anchor = f"anteckning-{item_id}"
    return web.flash_and_redirect("Anteckningen är sparad.", "reading.papers", day=day, _anchor=anchor)


@pages.get(f"{_PAPERS}/bilaga/<int:number>")
@requires(READ_AGENDA)
def paper(day: date, number: int) -> ViewResponse:
    """Serve an annex inline if the browser can show it, else as a download."""
    annex = _get_annex_for_user(_get_readable_meeting(day), number)
    content, filename, media_type = annex_pages.read_shared(annex)
    if media_type in {TXT, CSV}:  # a table of values is read as text
        # Browsers know no DOS encoding. The byte order mark lets Excel read a saved copy.
        content, media_type = decode_text(content).encode("utf-8-sig"), f"{TXT}; charset=utf-8"
    response = web.download(content, filename=filename, media_type=media_type)
    return web.show_inline(response) if annex.media_type in annexes.INLINE_TYPES else response


@pages.get(f"{_PAPERS}/bilaga/<int:number>/pdf")
@requires(READ_AGENDA)
def paper_as_pdf(day: date, number: int) -> ViewResponse:
    """Serve the PDF copy of an annex inline."""
    return annex_pages.send_pdf(_get_annex_for_user(_get_readable_meeting(day), number))


@pages.get(f"{_PAPERS}/bilaga/<int:number>/sida/<int:page>.webp")
@requires(READ_AGENDA)
def paper_page(day: date, number: int, page: int) -> ViewResponse:
    """Serve one page of an annex as a WebP image."""
    response = annex_pages.send_page_image(_get_annex_for_user(_get_readable_meeting(day), number), page)
    response.headers["Cache-Control"] = f"private, max-age={_YEAR_SECONDS}, immutable"
    return response
