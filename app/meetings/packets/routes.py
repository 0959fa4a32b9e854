"""Routes to request the packet, follow its progress and download it."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING

from flask import Blueprint, render_template, url_for
from sqlalchemy.orm import Session

from app.documents.files.domain import format_size
from app.kernel.core.actor import Actor, is_office, permission
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.core.hooks import PanelLink
from app.kernel.core.state_machine import ACTIVE_JOB_STATES, JobState
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import ViewResponse, flash_and_redirect, stream_stored
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain import PaperPanel
from app.meetings.agenda.policies import READ_AGENDA, READ_MEETINGS
from app.meetings.packets import domain, queries, services
from app.meetings.packets.models import Packet

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

READ_PACKETS = permission("packets.read", *READ_AGENDA.grants)
MAKE_PACKETS = permission("packets.make", is_office)


pages = Blueprint("packets", __name__, url_prefix="/sammantraden")
_PACKET = "/<day:day>/handlingspaket"


def _meeting(day: date) -> Meeting:
    """Return the day's meeting if the user may read its papers; a draft gives 404 (O5)."""
    meeting = agenda_queries.meeting_on(db.session(), day)
    authorize(READ_MEETINGS, meeting)
    if not require_actor().may(READ_PACKETS, meeting):
        raise NotFound
    return meeting


@pages.get(_PACKET)
@requires(READ_PACKETS)
def packet(day: date) -> ViewResponse:
    """Show the packet's progress, and its download link when it is done."""
    return _page(_meeting(day))


def _page(meeting: Meeting, refusal: str = "") -> ViewResponse:
    session = db.session()
    office = require_actor().may(MAKE_PACKETS, meeting)
    last = queries.newest(session, meeting.id, drafts=office)
    done = queries.newest(session, meeting.id, drafts=office, states={JobState.DONE})
    contents = services.contents_of(session, meeting)
    page = render_template(
        "meetings/packets/packet.html",
        meeting=meeting,
        office=office,
        papers=1 + len(contents.papers),
        last=last,
        under_way=last is not None and last.state in ACTIVE_JOB_STATES,
        failed=last if last is not None and last.state is JobState.FAILED else None,
        done=done,
        size=format_size(done.file_version.size) if done and done.file_version else "",
        old=done is not None and done.fingerprint != contents.fingerprint(),
        refusal=refusal,
    )
    return page, 422 if refusal else 200


@pages.post(_PACKET)
@requires(MAKE_PACKETS)
def make(day: date) -> ViewResponse:
    """Request the packet; if one is already being built, show that one instead."""
    meeting = _meeting(day)
    authorize(MAKE_PACKETS, meeting)
    try:
        with db.transaction() as session:
            services.ask(session, actor=require_actor(), meeting=meeting)
    except DomainError as error:
        return _page(meeting, format_error(error))
    words = "Handlingspaketet är beställt. Du kan lämna sidan medan det skapas."
    return flash_and_redirect(words, "packets.packet", day=day)


@pages.get(f"{_PACKET}.pdf")
@requires(READ_PACKETS)
def packet_file(day: date) -> ViewResponse:
    """Download the newest finished packet, streamed since it may be large."""
    meeting = _meeting(day)
    drafts = require_actor().may(MAKE_PACKETS, meeting)
    found = queries.newest(db.session(), meeting.id, drafts=drafts, states={JobState.DONE})
    return stream_stored(db.or_404(found.file_version if found else None))


def packet_panel(session: Session, meeting: Meeting, actor: Actor) -> PaperPanel | None:
    """Build the summons page's panel on the packet; None if there is nothing to show."""
    office = actor.may(MAKE_PACKETS, meeting)
    last = queries.newest(session, meeting.id, drafts=office)
    if last is None and not office:
        return None
    here = url_for("packets.packet", day=meeting.day)
    if last is None:
        return PaperPanel("Handlingspaket", (), "Skapa hela handlingspaketet som PDF", here)
    old = last.fingerprint != services.contents_of(session, meeting).fingerprint()
    return PaperPanel("Handlingspaket", (_link(last, here, old=old),))


def _link(last: Packet, href: str, *, old: bool) -> PanelLink:
    """Build the link to the packet's page, with its progress or status."""
    text = "Hela handlingspaketet som PDF"
    if last.state in ACTIVE_JOB_STATES:
        note = domain.progress_words(last.done_papers, last.total_papers)
        return PanelLink(text, href, note, "Skapas", "current")
    if last.state is JobState.FAILED:
        return PanelLink(text, href, "", "Kunde inte skapas", "late")
    note = f"{last.pages} sidor, {ui.date_and_time(last.finished_at)}"
    return (
        PanelLink(text, href, note, "Inaktuellt", "warning") if old else PanelLink(text, href, note)
    )
