"""Papers for a board without logins: personal links, and the packet sent with the summons."""

from collections.abc import Collection, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services.association import change_settings
from app.documents.files.domain import format_size
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.core.settings import absolute_url
from app.kernel.database import audit_log
from app.meetings.agenda import notifications, queries
from app.meetings.agenda.domain.summons.personal_links import MAX_PACKET_BYTES
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.queries.annexes import shared_annexes
from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.queries.summons import personal_links
from app.meetings.agenda.services.summons import link_tokens

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion

PATH = "/handlingar/{meeting_id}/{token}"

packet_wanted: Hook[[Session, Actor | None, Meeting], None] = Hook()
"""Called when letters wait for the meeting's packet, which is then given to :func:`attach`."""

_record_audit = audit_log.Recorder("meeting")


def build_link_key(meeting: Meeting, person_id: int) -> str:
    """Return the first key of a person's link to a meeting's papers."""
    return link_tokens.sign(f"papers:{meeting.calendar_uid}:{person_id}")


def map_personal_links(session: Session, meeting: Meeting) -> dict[int, str]:
    """Return each reader's link to the papers by person id; stable per meeting and address."""
    return _map_links(session, meeting, personal_links.list_link_reader_ids(session, meeting))


def _map_first_keys(meeting: Meeting, person_ids: Collection[int]) -> dict[int, str]:
    return {person_id: build_link_key(meeting, person_id) for person_id in person_ids}


def _map_links(session: Session, meeting: Meeting, person_ids: Collection[int]) -> dict[int, str]:
    links = {}
    for person_id, key in link_tokens.map_current_keys(session, _map_first_keys(meeting, person_ids)).items():
        token = link_tokens.seal(key, accounts.get_person_entity(session, person_id).email)
        links[person_id] = absolute_url(PATH.format(meeting_id=meeting.id, token=token))
    return links


def find_own_link(session: Session, meeting: Meeting, actor: Actor) -> str | None:
    """Return a logged-in user's personal link, which works even if links are turned off."""
    has_papers = queries.find_last_summons_with_document(session, meeting.id) is not None
    is_entitled = has_papers and actor.person_id in personal_links.list_entitled_person_ids(session, meeting)
    return _map_links(session, meeting, [actor.person_id])[actor.person_id] if is_entitled else None


def turn_on_links(session: Session, *, actor: Actor | None) -> None:
    """Turn on the association's setting for reading papers by link, for all meetings."""
    charter = replace(settings_queries.get_charter(session), papers_by_link=True)
    change_settings(session, actor=actor, charter=charter)


def find_link_owner_id(session: Session, meeting: Meeting, token: str, actor: Actor | None) -> int | None:
    """Return the id of the person that a link token belongs to, or None if it is invalid."""
    person_ids = personal_links.list_link_reader_ids(session, meeting)
    if actor is not None:
        person_ids |= {actor.person_id} & personal_links.list_entitled_person_ids(session, meeting)
    person_id = link_tokens.find_owner(session, _map_first_keys(meeting, person_ids), link_tokens.get_key(token))
    if person_id is None:
        return None
    fits = link_tokens.matches_current_address(session, token, meeting_id=meeting.id, person_id=person_id)
    return person_id if fits else None


def find_packet_obstacle(
    session: Session, meeting: Meeting, context: Mapping[str, Any], *, if_approved: bool = False
) -> DomainError | None:
    """Return why the packet cannot go with a summons that is about to be sent, or None.

    An unscreened annex is no obstacle: the packet's job scans it, and :func:`attach` asks again.
    With ``if_approved``, nor is a finding in an annex, which the sender can still give a reason for.
    """
    if personal_links.compute_withheld(session, meeting, context, if_approved=if_approved).needs_decision:
        return DomainError("summons.packet_secret")
    size = sum(annex.size for annex in agenda.list_annexes(session, meeting.id))
    if size > MAX_PACKET_BYTES:
        return DomainError("summons.packet_large", size=format_size(size))
    return None


def attach(session: Session, meeting: Meeting, packet: FileVersion) -> None:
    """Release the waiting e-mails, with the packet unless it is too large or may be secret."""
    summons = queries.find_last_summons_with_document(session, meeting.id)
    if summons is None or personal_links.compute_withheld(session, meeting, summons.data):
        send_without_packet(session, meeting, "något i handlingarna behöver prövas först")
    elif packet.size > MAX_PACKET_BYTES:
        send_without_packet(session, meeting, f"det blev {format_size(packet.size)} och gränsen är 10 MB")
    else:
        for email in personal_links.lock_emails_waiting_for_packet(session, meeting.id):
            notifications.attach_packet(email, packet)
            email.next_try_at = clock.now()
        _record_audit(session, None, meeting, "packet_attached", "bifogade handlingspaketet till kallelsen")


def send_without_packet(session: Session, meeting: Meeting, reason: str) -> None:
    """Release the e-mails that wait for the packet, without it."""
    emails = personal_links.lock_emails_waiting_for_packet(session, meeting.id)
    for email in emails:
        email.next_try_at = clock.now()
    if emails:
        sentence = f"skickade kallelsen utan handlingspaketet, eftersom {reason}"
        _record_audit(session, None, meeting, "packet_left_out", sentence)


def detach_queued_packets(session: Session, meeting: Meeting, checksums: Collection[str]) -> None:
    """Take these packets off the summons's e-mails that have not left."""
    detached = False
    for email in shared_annexes.lock_unsent_summons_emails(session, meeting.id):
        for sha256 in {attachment["sha256"] for attachment in email.attachments}.intersection(checksums):
            notifications.detach_packet(email, sha256)
            detached = True
    if detached:
        _record_audit(session, None, meeting, "packet_left_out", "tog bort handlingspaketet ur e-post som var i kö")
