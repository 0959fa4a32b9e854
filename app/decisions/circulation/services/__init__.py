"""Sending signed minutes, and registering that they were sent."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.accounts.queries import get_sender_name
from app.association.accounts.services import entry_links
from app.association.organisation.domain.bodies import format_mid_sentence
from app.association.register.domain.records import RecordDirection
from app.association.register.services import records as register_records
from app.decisions.circulation import domain, queries
from app.decisions.circulation.domain import Audience, Delivery, Recipient
from app.decisions.circulation.models import Circulation
from app.decisions.circulation.services.sensitivity import list_sensitive_findings
from app.decisions.public_minutes import queries as published_queries
from app.documents.screening.queries import list_file_findings
from app.documents.sealing import queries as sealing
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db, memo
from app.kernel.mail import outbox
from app.kernel.mail.templates import Email, queue_rendered, render_email
from app.kernel.text.swedish import join_words, pluralize
from app.meetings.agenda import queries as agenda_queries
from app.meetings.corrections import queries as corrections
from app.meetings.corrections.domain.correction import format_target
from app.meetings.minutes import queries as minutes_queries
from app.meetings.minutes.domain.terms import ATTESTED
from app.meetings.signing import queries as signing

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion
    from app.meetings.agenda.models import Meeting
    from app.meetings.corrections.queries import CorrectionRow
    from app.meetings.minutes.models import MinutesVersion


@dataclass(frozen=True, slots=True)
class SignedMinutes:
    """A meeting's signed minutes, who should get them, and who has."""

    meeting: Meeting
    version: MinutesVersion
    document: FileVersion  # with the signatures filled in
    is_sensitive: bool
    publication_fault: str  # the code of what keeps a link to the published minutes from being sent
    corrections: Sequence[CorrectionRow]
    recipients: dict[Audience, list[Recipient]]
    circulations: Sequence[Circulation]

    def list_unsent(self, audience: Audience) -> list[Recipient]:
        """List those who have not got them with every rättelse, with or without an address."""
        current = (row for row in self.circulations if row.correction_count == len(self.corrections))
        sent = {row.member_organisation_id for row in current if row.audience is audience}
        return [recipient for recipient in self.recipients.get(audience, ()) if recipient.member_id not in sent]

    def has_sent_uncorrected(self, audience: Audience) -> bool:
        count = len(self.corrections)
        return any(row.audience is audience and row.correction_count < count for row in self.circulations)

    def get_obstacle(self, audience: Audience) -> str:
        """Return the code of what has to be done before the audience gets them; "" if nothing."""
        return self.publication_fault if self.get_delivery(audience) is Delivery.PUBLISHED else ""

    def get_delivery(self, audience: Audience) -> Delivery:
        return domain.choose_delivery(audience, is_sensitive=self.is_sensitive)

    def name_audience(self, audience: Audience) -> str:
        names = {Audience.AUDITORS: "revisorerna", Audience.MEMBERS: "medlemmarna"}
        return names.get(audience) or format_mid_sentence(self.meeting.body.name)


def find_signed_minutes(session: Session, meeting: Meeting) -> SignedMinutes | None:
    """Return None until all have signed, and for minutes that were signed in another installation."""
    if meeting.state not in ATTESTED:
        return None
    return memo.memoize_in_batch(session, f"signed {meeting.id}", lambda: _load_signed_minutes(session, meeting))


def _load_signed_minutes(session: Session, meeting: Meeting) -> SignedMinutes | None:
    version = db.require(minutes_queries.find_current_version(session, meeting.id))
    document = signing.find_attested_document(session, version.id)
    if document is None:
        return None
    is_sensitive = bool(list_sensitive_findings(session, version))
    correction_rows = corrections.list_meeting_corrections(session, meeting.id)
    return SignedMinutes(
        meeting,
        version,
        document,
        is_sensitive=is_sensitive,
        publication_fault=_find_publication_fault(session, version, correction_rows) if is_sensitive else "",
        corrections=correction_rows,
        recipients=queries.map_recipients(session, meeting, clock.today()),
        circulations=queries.list_circulations(session, version.id),
    )


def _find_publication_fault(session: Session, version: MinutesVersion, correction_rows: Sequence[CorrectionRow]) -> str:
    newest = next(iter(published_queries.list_versions(session, version.id)), None)
    if newest is None or newest.unpublished_at:
        return "circulation.unpublished"
    return "circulation.uncorrected" if any(row.made_at > newest.published_at for row in correction_rows) else ""


def send_minutes(session: Session, *, actor: Actor, meeting_id: int, audience: Audience) -> None:
    """E-mail the minutes to those of an audience who have not got them, and register it (rule O1)."""
    agenda_queries.lock_meeting(session, meeting_id)
    meeting = agenda_queries.get_meeting(session, meeting_id)
    minutes = db.or_404(find_signed_minutes(session, meeting))
    recipients = [recipient for recipient in minutes.list_unsent(audience) if recipient.email]
    if not recipients:
        raise DomainError("circulation.nobody")
    if obstacle := minutes.get_obstacle(audience):
        raise DomainError(obstacle)
    files = _list_files(session, minutes) if minutes.get_delivery(audience) is Delivery.ATTACHED else []
    sender = get_sender_name(session)
    circulations = {
        member_id: Circulation(
            minutes_version_id=minutes.version.id,
            audience=audience,
            member_organisation_id=member_id,
            sent_at=clock.now(),
            correction_count=len(minutes.corrections),
        )
        for member_id in dict.fromkeys(recipient.member_id for recipient in recipients)
    }
    session.add_all(circulations.values())
    session.flush()
    for recipient in recipients:
        queue_rendered(
            session,
            _render_email(minutes, audience, sender, _issue_link(session, actor, minutes, audience, recipient)),
            sender=sender,
            address=recipient.email,
            name="" if recipient.member_id else recipient.name,
            subject_type=Circulation.__tablename__,
            subject_id=circulations[recipient.member_id].id,
            attachments=[outbox.to_attachment(file) for file in files],
        )
    is_to_members = audience is Audience.MEMBERS
    what = "Justerat protokoll med rättelse" if minutes.corrections else "Justerat protokoll"
    register_records.register_record(
        session,
        actor=actor,
        case_id=meeting.case_id,
        direction=RecordDirection.OUT,
        counterpart="; ".join(row.name for row in recipients)
        if is_to_members
        else _name_counterpart(minutes, audience),
        content=f"{what}, {'expedierat' if files else 'länk skickad'} med e-post",
        is_public=True,
        file_version_ids=[file.id for file in files],
    )
    sentence = f"skickade det justerade protokollet till {pluralize(len(recipients), 'en mottagare', 'mottagare')}"
    audit_log.Recorder("circulation")(session, actor, meeting, "sent", sentence, audience=audience)


def _name_counterpart(minutes: SignedMinutes, audience: Audience) -> str:
    return minutes.meeting.body.name if audience is Audience.BODY else "Revisorerna"


def _list_files(session: Session, minutes: SignedMinutes) -> list[FileVersion]:
    """List the minutes and each rättelse of them, since the signed document never changes."""
    notes = corrections.list_files_correcting(session, minutes.version.file_version_id)
    # The signed file may say more than its transcript, which is sent instead unless the file is found to be harmless.
    original = signing.find_original(session, minutes.version)
    if original is None or list_file_findings(session, {original.sha256: original.filename}):
        original = minutes.document
    return [_choose_file(session, document) for document in (original, *notes)]


def _issue_link(session: Session, actor: Actor, minutes: SignedMinutes, audience: Audience, to: Recipient) -> str:
    """Return a link that also lets in a reader who has no account yet; "" if no login is needed."""
    if minutes.get_delivery(audience) is not Delivery.AFTER_LOGIN:
        return ""
    target = f"/sammantraden/{minutes.meeting.day.slug}/protokoll"
    return entry_links.issue_link(session, actor=actor, person_id=db.require(to.person_id), target=target)


def _choose_file(session: Session, document: FileVersion) -> FileVersion:
    """Return the sealed PDF if the worker has made it, or else the Word file."""
    export = sealing.find_export(session, document.id, sealed=True)
    return export.file_version if export and export.file_version else document


def _render_email(minutes: SignedMinutes, audience: Audience, association: str, link: str) -> Email:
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
        link=link,
        corrected=join_words(map(format_target, sorted({row.target for row in minutes.corrections}))),
    )
