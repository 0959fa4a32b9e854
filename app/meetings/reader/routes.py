"""The page where a meeting's papers are read, with own notes, also without network."""

from __future__ import annotations

import logging
from collections.abc import Iterable, Mapping
from datetime import date
from functools import lru_cache
from typing import TYPE_CHECKING, NamedTuple

from flask import Blueprint, Response, make_response, render_template, request, url_for
from sqlalchemy.exc import IntegrityError, OperationalError
from sqlalchemy.orm import Session

from app.association.register.domain import READ_REGISTER
from app.config import ROOT
from app.documents.files import services as files
from app.documents.files.domain import CSV, JPEG, PDF, PNG, TXT
from app.documents.pdf import page_images
from app.kernel.core import clock
from app.kernel.core.errors import NotFound
from app.kernel.database import db
from app.kernel.database.storage import get_storage
from app.kernel.http import web
from app.kernel.http.authz import PUBLIC, authorize, current_actor, require_actor, requires
from app.kernel.http.forms import Form, LongTextField, VersionField
from app.kernel.http.web import ViewResponse
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain import MeetingState
from app.meetings.agenda.domain.agenda import KIND_WORDS
from app.meetings.agenda.policies import PLAN_MEETINGS, READ_AGENDA, READ_MEETINGS
from app.meetings.agenda.services import summoning
from app.meetings.packets import queries as packets
from app.meetings.reader import domain, queries, services
from app.meetings.reader.queries import NoteRow

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting


pages = Blueprint("reading", __name__, url_prefix="/sammantraden")


class NoteForm(Form):
    """A note and the version that it builds on."""

    text = LongTextField("Min anteckning")
    version = VersionField()


@pages.get("/<day:day>/las-handlingar/arbetare.js")
@requires(PUBLIC)
def worker(day: date) -> ViewResponse:
    """Serve the service worker that stores this meeting's papers on the device (ADR 19).

    It is the same for everybody and holds no personal data; its scope is only this page.
    """
    agenda_queries.meeting_on(db.session(), day)
    return _script("papers-worker.js", scope=url_for("reading.papers", day=day))


@pages.get("/utan-nat.js")
@requires(PUBLIC)
def way_in() -> ViewResponse:
    """Serve the service worker that leads from any page to stored papers when offline."""
    return _script("way-in-worker.js", scope=f"{request.script_root}/")


def _script(name: str, *, scope: str) -> Response:
    script = (ROOT / "static" / "js" / name).read_bytes()
    answer = Response(script, content_type="text/javascript; charset=utf-8")
    answer.headers["Service-Worker-Allowed"] = scope
    return answer


log = logging.getLogger(__name__)
_PAPERS = "/<day:day>/las-handlingar"
_SIZE_COOKIE = "klubba-text"
_YEAR = 365 * 24 * 3600
_MEASURED = 2048  # files whose pages are known
_DRAWN = 256  # pages, some 50 to 100 kB each
_IMAGES = frozenset({PNG, JPEG})
# the browser shows these itself, without running anything
_SHOWN = frozenset({PDF, TXT, CSV}) | _IMAGES


def _meeting(day: date) -> Meeting:
    """Return the meeting of a day; 404 for those who may not read its agenda (rule O5)."""
    found = agenda_queries.meeting_on(db.session(), day)
    authorize(READ_MEETINGS, found)
    if not READ_AGENDA.allows(current_actor(), found):
        raise NotFound
    return found


def _read(session: Session, meeting: Meeting) -> agenda_queries.Papers:
    """Load the papers for the current user: the draft for the office, else as sent."""
    return agenda_queries.papers(
        session, meeting, written=require_actor().may(PLAN_MEETINGS, meeting)
    )


def _annex(meeting: Meeting, number: int) -> agenda_queries.AnnexRow:
    office = require_actor().may(PLAN_MEETINGS, meeting)
    return agenda_queries.annex_read(db.session(), meeting, number, written=office)


@pages.get(_PAPERS)
@requires(READ_AGENDA)
def papers(day: date) -> ViewResponse:
    """Show everything about one meeting on one page, with what is new and one's own notes."""
    meeting, actor, session = _meeting(day), require_actor(), db.session()
    read = _read(session, meeting)
    items = read.items
    own = {"meeting_id": meeting.id, "person_id": actor.person_id}
    mark, shown = queries.read_mark(session, **own), queries.shown(items)
    changed = domain.changes(mark.digests if mark else None, shown)
    if mark is None and items:
        _first_time(meeting, shown)
    if mark is None or changed:
        _opened(meeting)
    notes = _at_their_items(queries.notes(session, **own), items)
    copies = queries.readable_as_pdf(session, meeting.id)
    here = url_for("reading.papers", day=meeting.day)
    page = render_template(
        "meetings/reader/papers.html",
        meeting=meeting,
        time=read.time,
        address=here,
        items=items,
        kinds=KIND_WORDS,
        news=_news(read, meeting, changed),
        register=actor.may(READ_REGISTER),
        notes={note.item_id: note for note in notes},
        annexes={item.id: _papers(item.annexes, here, copies) for item in items},
        shown=_SHOWN,
        images=_IMAGES,
        changed=[item for item in items if str(item.id) in changed],
        read_at=mark.read_at if mark else None,
        left=[note for note in notes if note.item_id is None],
        loose=_papers((one for one in read.annexes if one.item_id is None), here, copies),
        size=_size(),
        sizes=domain.SIZE_WORDS,
        last_day=meeting.hours.last_day,
        offline=domain.kept_offline(meeting.hours.last_day, clock.today())
        and meeting.state is not MeetingState.CANCELLED,
        far_off=domain.may_be_cleared(meeting.held_on, clock.today()),
    )
    answer = make_response(page)
    answer.headers["X-Reader"] = str(actor.user_id)
    return answer


def _news(
    read: agenda_queries.Papers, meeting: Meeting, changed: Mapping[str, str]
) -> Mapping[str, str]:
    """Return a change label by item id; the office also sees changes since the summons."""
    if read.sent is not None:
        return changed
    marks = agenda_services.since_sent(db.session(), meeting, read.items).marks
    return {str(item_id): mark for item_id, mark in marks.items()} | dict(changed)


class ListedPaper(NamedTuple):
    """An annex under its item; ``copied`` when it can be had as PDF too."""

    annex: agenda_queries.AnnexRow
    words: str
    path: str
    version: str
    kind: str
    copied: bool
    pages: page_images.PageSizes


def _papers(
    annexes: Iterable[agenda_queries.AnnexRow], here: str, copies: Mapping[str, str]
) -> list[ListedPaper]:
    """Build a display row for each annex, with its page sizes if it can be rendered."""
    return [
        ListedPaper(
            one,
            f"{one.number}, {one.title}",
            f"{here}/bilaga/{one.number}",
            f"?v={one.sha256[:12]}",
            one.filename.rpartition(".")[2].upper(),
            one.sha256 in copies,
            _pages(one, copies),
        )
        for one in annexes
    ]


def _pages(annex: agenda_queries.AnnexRow, copies: Mapping[str, str]) -> page_images.PageSizes:
    pdf = annex.sha256 if annex.media_type == PDF else copies.get(annex.sha256)
    try:
        return _sizes(pdf) if pdf else ()
    except (OSError, ValueError):  # the file is gone or broken, which its own link tells
        return ()


@lru_cache(maxsize=_MEASURED)
def _sizes(pdf: str) -> page_images.PageSizes:
    return page_images.get_page_sizes(get_storage().get(pdf))


@lru_cache(maxsize=_DRAWN)
def _picture(pdf: str, number: int) -> bytes | None:
    return page_images.render_page(get_storage().get(pdf), number)


def _at_their_items(
    notes: Iterable[NoteRow], items: Iterable[agenda_queries.ItemRow]
) -> list[NoteRow]:
    """Match notes on removed items, by heading, to the items that the summons still has."""
    kept = list(notes)
    taken = {note.item_id for note in kept}
    free = {item.heading: item.id for item in items if item.id not in taken}
    return [
        note._replace(item_id=free.pop(note.heading))
        if note.item_id is None and note.heading in free
        else note
        for note in kept
    ]


def _first_time(meeting: Meeting, shown: domain.Digests) -> None:
    """Mark the papers as read on the first visit, so that later visits show changes."""
    try:
        with db.new_transaction() as own:
            services.mark_read(own, actor=require_actor(), meeting=meeting, shown=shown)
    except (IntegrityError, OperationalError):
        # Another tab was first, or the database is busy: no reason to keep anybody from reading.
        log.warning("Det gick inte att notera vad som har lästs.")


def _opened(meeting: Meeting) -> None:
    """Record that the user has opened the newest summons, so that no reminder is sent."""
    session = db.session()
    sent = agenda_queries.last_document(session, meeting.id)
    if sent is not None:
        summoning.remember_opening(session, summons_id=sent.id, person_id=require_actor().person_id)


def _size() -> domain.TextSize:
    """Return the text size that this device has chosen."""
    kept = request.cookies.get(_SIZE_COOKIE, "")
    return domain.TextSize(kept) if kept in set(domain.TextSize) else domain.TextSize.ORDINARY


@pages.post(_PAPERS)
@requires(READ_AGENDA)
def mark_read(day: date) -> ViewResponse:
    """Mark the papers as read, which clears the labels on changed items."""
    meeting = _meeting(day)
    with db.transaction() as session:
        items = _read(session, meeting).items
        services.mark_read(
            session, actor=require_actor(), meeting=meeting, shown=queries.shown(items)
        )
    return web.flash_and_redirect("Allt är markerat som läst.", "reading.papers", day=day)


@pages.post(f"{_PAPERS}/textstorlek")
@requires(READ_AGENDA)
def text_size(day: date) -> ViewResponse:
    """Store the chosen text size in a cookie on this device."""
    wanted = request.form.get("size", "")
    answer = make_response(web.redirect_to("reading.papers", day=day))
    if wanted in set(domain.TextSize):
        answer.set_cookie(
            _SIZE_COOKIE, wanted, max_age=_YEAR, samesite="Lax", secure=request.is_secure, path="/"
        )
    return answer


@pages.post(f"{_PAPERS}/anteckning/<int:item_id>")
@requires(READ_AGENDA)
def note(day: date, item_id: int) -> ViewResponse:
    """Save the user's private note on an item; an autosave gets the new version number."""
    meeting, form = _meeting(day), NoteForm()
    if not form.validate_on_submit():
        if web.wants_json():
            return web.autosave_failed(form)
        return form.render("meetings/reader/note.html", day=day, item_id=item_id)
    with db.transaction() as session:
        version = services.save_note(
            session,
            actor=require_actor(),
            meeting=meeting,
            item_id=item_id,
            **form.service_kwargs,
            sent={item.id: item.heading for item in _read(session, meeting).items},
        )
    if web.wants_json():
        return web.autosave_ok(form, version=version)
    anchor = f"anteckning-{item_id}"
    return web.flash_and_redirect(
        "Anteckningen är sparad.", "reading.papers", day=day, _anchor=anchor
    )


@pages.get(f"{_PAPERS}/bilaga/<int:number>")
@requires(READ_AGENDA)
def paper(day: date, number: int) -> ViewResponse:
    """Serve an annex inline if the browser can show it, else as a download."""
    found = _annex(_meeting(day), number)
    content = files.read_content(found)
    kind = found.media_type
    if kind in {TXT, CSV}:  # a table of values is read as text
        kind = f"{TXT}; charset={_encoding(content)}"
    answer = web.download(content, filename=found.filename, media_type=kind)
    return web.show_inline(answer) if found.media_type in _SHOWN else answer


@pages.get(f"{_PAPERS}/bilaga/<int:number>/pdf")
@requires(READ_AGENDA)
def paper_as_pdf(day: date, number: int) -> ViewResponse:
    """Serve the PDF copy of an office annex inline."""
    found = _annex(_meeting(day), number)
    copy = db.or_404(packets.copy_of(db.session(), found.sha256))
    name = f"{found.filename.rpartition('.')[0]}.pdf"
    return web.show_inline(web.download(get_storage().get(copy), filename=name, media_type=PDF))


@pages.get(f"{_PAPERS}/bilaga/<int:number>/sida/<int:page>.webp")
@requires(READ_AGENDA)
def paper_page(day: date, number: int, page: int) -> ViewResponse:
    """Serve one page of an annex as a WebP image."""
    found = _annex(_meeting(day), number)
    pdf = found.sha256 if found.media_type == PDF else packets.copy_of(db.session(), found.sha256)
    drawn = db.or_404(_picture(pdf, page) if pdf and _sizes(pdf) else None)
    answer = Response(drawn, content_type="image/webp")
    answer.headers["Cache-Control"] = f"private, max-age={_YEAR}, immutable"
    return answer


def _encoding(content: bytes) -> str:
    if content[:2] in {b"\xff\xfe", b"\xfe\xff"}:
        return "utf-16"
    try:
        content.decode("utf-8")
    except UnicodeDecodeError:
        return "windows-1252"
    return "utf-8"
