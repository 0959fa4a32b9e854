"""Sending signed minutes, and registering that they were sent."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.accounts.queries import get_sender_name
from app.association.organisation.domain import format_mid_sentence
from app.association.register import services as register
from app.association.register.domain import RecordDirection
from app.decisions.circulation import domain, queries
from app.decisions.circulation.domain import Audience, Delivery, Recipient
from app.decisions.circulation.models import Circulation
from app.decisions.public_minutes import queries as published_queries
from app.decisions.public_minutes import services as publishing
from app.decisions.public_minutes.domain import Kind, Verdict
from app.documents.sealing import queries as sealing
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db
from app.kernel.mail import outbox
from app.kernel.mail.templating import Email, queue_rendered, render_email
from app.kernel.text.sensitive import scan_data
from app.kernel.text.swedish import pluralize
from app.meetings.agenda import queries as agenda_queries
from app.meetings.corrections import queries as corrections
from app.meetings.minutes.domain.terms import ATTESTED
from app.meetings.signing import queries as signing

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import MinutesVersion


@dataclass(frozen=True, slots=True)
class SignedMinutes:
    """A meeting's signed minutes, who should get them, and who has."""

    meeting: Meeting
    version: MinutesVersion
    document: FileVersion  # with the signatures filled in
    is_sensitive: bool
    is_published: bool
    recipients: dict[Audience, list[Recipient]]
    circulations: Sequence[Circulation]

    def list_unsent(self, audience: Audience) -> list[Recipient]:
        """List those who have not got them, with or without an address."""
        sent = {row.member_organisation_id for row in self.circulations if row.audience is audience}
        return [recipient for recipient in self.recipients.get(audience, ()) if recipient.member_id not in sent]

    def get_delivery(self, audience: Audience) -> Delivery:
        return domain.choose_delivery(audience, is_sensitive=self.is_sensitive)

    def name_audience(self, audience: Audience) -> str:
        names = {Audience.AUDITORS: "revisorerna", Audience.MEMBERS: "medlemmarna"}
        return names.get(audience) or format_mid_sentence(self.meeting.body.name)


def find_signed_minutes(session: Session, meeting: Meeting) -> SignedMinutes | None:
    """Return None until all have signed, and for minutes that were signed in another installation."""
    if meeting.state not in ATTESTED:
        return None
    review = publishing.load_masking_review(session, meeting.id)
    version = review.version
    document = signing.find_attested_document(session, version.id)
    if document is None:
        return None
    is_sensitive = (
        any(finding.kind in {Kind.CONFIDENTIALITY, Kind.PERSONAL_NUMBER} for finding in review.findings)
        or any(decision.verdict is Verdict.MASK for decision in review.decisions.values())
        or any(scan_data(document.data, place="minutes", where="Protokollet"))
        or bool(signing.list_provisions(session, meeting, document.id, version.file_version_id))
    )
    status = published_queries.find_latest_version_status(session, meeting.id)
    return SignedMinutes(
        meeting,
        version,
        document,
        is_sensitive=is_sensitive,
        is_published=status is not None and status[1] is None,
        recipients=queries.map_recipients(session, meeting, clock.today()),
        circulations=queries.list_circulations(session, version.id),
    )


def send_minutes(session: Session, *, actor: Actor, meeting_id: int, audience: Audience) -> None:
    """E-mail the minutes to those of an audience who have not got them, and register it (rule O1)."""
    agenda_queries.lock_meeting(session, meeting_id)
    meeting = agenda_queries.get_meeting(session, meeting_id)
    minutes = db.or_404(find_signed_minutes(session, meeting))
    recipients = [recipient for recipient in minutes.list_unsent(audience) if recipient.email]
    if not recipients:
        raise DomainError("circulation.nobody")
    delivery = minutes.get_delivery(audience)
    if delivery is Delivery.PUBLISHED and not minutes.is_published:
        raise DomainError("circulation.unpublished")
    files = [_choose_file(session, minutes.document)] if delivery is Delivery.ATTACHED else []
    sender = get_sender_name(session)
    email = _render_email(session, minutes, audience, sender)
    circulations = {
        member_id: Circulation(
            minutes_version_id=minutes.version.id,
            audience=audience,
            member_organisation_id=member_id,
            sent_at=clock.now(),
        )
        for member_id in dict.fromkeys(recipient.member_id for recipient in recipients)
    }
    session.add_all(circulations.values())
    session.flush()
    for recipient in recipients:
        queue_rendered(
            session,
            email,
            sender=sender,
            address=recipient.email,
            name="" if recipient.member_id else recipient.name,
            subject_type=Circulation.__tablename__,
            subject_id=circulations[recipient.member_id].id,
            attachments=[outbox.to_attachment(file) for file in files],
        )
    is_to_members = audience is Audience.MEMBERS
    register.register_record(
        session,
        actor=actor,
        case_id=meeting.case_id,
        direction=RecordDirection.OUT,
        counterpart="; ".join(row.name for row in recipients)
        if is_to_members
        else _name_counterpart(minutes, audience),
        content=f"Justerat protokoll, {'expedierat' if files else 'länk skickad'} med e-post",
        is_public=True,
        file_version_ids=[file.id for file in files],
    )
    sentence = f"skickade det justerade protokollet till {pluralize(len(recipients), 'en mottagare', 'mottagare')}"
    audit_log.Recorder("circulation")(session, actor, meeting, "sent", sentence, audience=audience)


def _name_counterpart(minutes: SignedMinutes, audience: Audience) -> str:
    return minutes.meeting.body.name if audience is Audience.BODY else "Revisorerna"


def _choose_file(session: Session, document: FileVersion) -> FileVersion:
    """Return the sealed PDF if the worker has made it, or else the Word file."""
    export = sealing.find_export(session, document.id, sealed=True)
    return export.file_version if export and export.file_version else document


def _render_email(session: Session, minutes: SignedMinutes, audience: Audience, association: str) -> Email:
    meeting = minutes.meeting
    return render_email(
        "decisions/circulation/email/minutes.txt",
        association=association,
        body=format_mid_sentence(meeting.body.name),
        held_on=meeting.held_on,
        slug=meeting.day.slug,
        span=minutes.version.data["paragrafspann"],
        audience=minutes.name_audience(audience),
        delivery=minutes.get_delivery(audience),
        is_corrected=bool(corrections.list_meeting_corrections(session, meeting.id)),
    )
