"""Routes to request the packet, follow its progress and download it."""

from dataclasses import replace
from datetime import date
from typing import TYPE_CHECKING

from flask import Blueprint, render_template, url_for
from sqlalchemy.orm import Session

from app.documents.files.domain import format_size
from app.kernel.core.actor import Actor, is_office, permission
from app.kernel.core.errors import DomainError, NotFound, format_error
from app.kernel.core.panels import PanelLink
from app.kernel.core.state_machine import ACTIVE_JOB_STATES, JobState
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import ViewResponse, flash_and_redirect, stream_stored
from app.kernel.text.swedish import join_words
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.meeting.panels import PaperPanel
from app.meetings.agenda.policies import READ_AGENDA, READ_MEETINGS
from app.meetings.agenda.queries.summons.sent_papers import list_settled_items
from app.meetings.packets import domain, queries, services
from app.meetings.packets.models import Packet
from app.meetings.packets.services.annex_withdrawal import is_closed

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

READ_PACKETS = permission("packets.read", *READ_AGENDA.grants)
MAKE_PACKETS = permission("packets.make", is_office)


pages = Blueprint("packets", __name__, url_prefix="/sammantraden")
_PACKET = "/<day:day>/handlingspaket"


def _get_readable_meeting(day: date) -> Meeting:
    """Return the day's meeting if the user may read its papers; a draft gives 404 (O5)."""
    meeting = agenda_queries.get_meeting_on(db.session(), day)
    authorize(READ_MEETINGS, meeting)
    if not require_actor().may(READ_PACKETS, meeting):
        raise NotFound
    return meeting


@pages.get(_PACKET)
@requires(READ_PACKETS)
def packet(day: date) -> ViewResponse:
    """Show the packet's progress, and its download link when it is done."""
    return _render_packet_page(_get_readable_meeting(day))


def _render_packet_page(meeting: Meeting, error_message: str = "") -> ViewResponse:
    session = db.session()
    may_make = require_actor().may(MAKE_PACKETS, meeting)
    newest_packet = queries.find_newest_packet(session, meeting.id, drafts=may_make)
    finished_packet = queries.find_newest_packet(session, meeting.id, drafts=may_make, states={JobState.DONE})
    contents = services.build_contents(session, meeting)
    closed = finished_packet is not None and is_closed(session, finished_packet)
    if closed and not may_make:
        finished_packet = None
    page = render_template(
        "meetings/packets/packet.html",
        meeting=meeting,
        office=may_make,
        papers=1 + len(contents.papers),
        last=newest_packet,
        is_in_progress=newest_packet is not None and newest_packet.state in ACTIVE_JOB_STATES,
        failed=newest_packet if newest_packet is not None and newest_packet.state is JobState.FAILED else None,
        done=finished_packet,
        size=format_size(finished_packet.file_version.size) if finished_packet and finished_packet.file_version else "",
        old=finished_packet is not None and finished_packet.fingerprint != contents.fingerprint(),
        closed=closed,
        settled=list_settled_items(session, meeting),
        refusal=error_message,
    )
    return page, 422 if error_message else 200


@pages.post(_PACKET)
@requires(MAKE_PACKETS)
def make(day: date) -> ViewResponse:
    """Request the packet; if one is already being built, show that one instead."""
    meeting = _get_readable_meeting(day)
    authorize(MAKE_PACKETS, meeting)
    try:
        with db.transaction() as session:
            services.request_packet(session, actor=require_actor(), meeting=meeting)
    except DomainError as error:
        return _render_packet_page(meeting, format_error(error))
    message = "Handlingspaketet är beställt. Du kan lämna sidan medan det skapas."
    return flash_and_redirect(message, "packets.packet", day=day)


@pages.get(f"{_PACKET}.pdf")
@requires(READ_PACKETS)
def packet_file(day: date) -> ViewResponse:
    """Download the newest finished packet, streamed since it may be large."""
    meeting = _get_readable_meeting(day)
    drafts = require_actor().may(MAKE_PACKETS, meeting)
    finished_packet = queries.find_newest_packet(db.session(), meeting.id, drafts=drafts, states={JobState.DONE})
    if finished_packet is None or (not drafts and is_closed(db.session(), finished_packet)):
        raise NotFound
    return stream_stored(db.require(finished_packet.file_version))


def build_packet_panel(session: Session, meeting: Meeting, actor: Actor) -> PaperPanel | None:
    """Build the summons page's panel on the packet; None if there is nothing to show."""
    may_make = actor.may(MAKE_PACKETS, meeting)
    newest_packet = queries.find_newest_packet(session, meeting.id, drafts=may_make)
    if newest_packet is None and not may_make:
        return None
    packet_url = url_for("packets.packet", day=meeting.day)
    if newest_packet is None:
        return PaperPanel("Handlingspaket", (), "Skapa hela handlingspaketet som PDF", packet_url)
    is_outdated = newest_packet.fingerprint != services.build_contents(session, meeting).fingerprint()
    link = _build_packet_link(newest_packet, packet_url, is_outdated=is_outdated)
    if labels := [item.label for item in list_settled_items(session, meeting)]:
        link = replace(link, note=f"{link.note}. Ärende {join_words(labels)} har utgått".removeprefix(". "))
    return PaperPanel("Handlingspaket", (link,))


def _build_packet_link(newest_packet: Packet, href: str, *, is_outdated: bool) -> PanelLink:
    """Build the link to the packet's page, with its progress or status."""
    text = "Hela handlingspaketet som PDF"
    if newest_packet.state in ACTIVE_JOB_STATES:
        note = domain.format_progress(newest_packet.done_papers, newest_packet.total_papers)
        return PanelLink(text, href, note, "Skapas", "current")
    if newest_packet.state is JobState.FAILED:
        return PanelLink(text, href, "", "Kunde inte skapas", "late")
    note = f"{newest_packet.pages} sidor, {ui.date_and_time(newest_packet.finished_at)}"
    return PanelLink(text, href, note, "Inaktuellt", "warning") if is_outdated else PanelLink(text, href, note)
