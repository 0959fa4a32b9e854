"""E-mails about minutes that are read and signed, to the signers and to the office."""

from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.accounts.services import entry_links
from app.association.organisation import queries as organisation
from app.association.organisation.domain import bodies
from app.association.organisation.queries.departures import may_email
from app.association.organisation.queries.settings import get_charter
from app.association.reminders.services import ReminderEmail
from app.kernel.core import clock, settings
from app.kernel.core.actor import Actor
from app.kernel.http import ui
from app.kernel.mail.templates import Email, queue_rendered, render_email
from app.kernel.text.swedish import capfirst
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.signatures.substitute_signers import SIGNER_FIELDS
from app.meetings.minutes.domain.terms import SignerAbsence, list_signed_spans
from app.meetings.review import queries

if TYPE_CHECKING:
    from app.association.accounts.queries import PersonRow
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.domain.signatures.signing_deadline import AttestationDates
    from app.meetings.minutes.models import MinutesVersion
    from app.meetings.review.domain.draft_changes import WaitingSigner


def asks_signers(session: Session, version: MinutesVersion) -> bool:
    """Say whether a version's signers are asked and reminded by e-mail. They are not if they sign on paper."""
    return not (version.is_transcript or get_charter(session).signs_on_paper)


def queue_to_signers(session: Session, actor: Actor | None, version: MinutesVersion) -> None:
    """Ask every other signer with an address to sign a version that was just locked (rule K7)."""
    session.flush()
    if not asks_signers(session, version):
        return
    addresses = queries.map_signer_emails(session, version.id)
    dates = minutes.get_attestation_dates(session, version.meeting_id)
    first_day = clock.local_date(version.frozen_at)
    earlier = queries.find_version_before(session, version)
    is_changed = earlier is not None and _get_text(earlier) != _get_text(version)
    for signer, paragraphs in zip(version.signers, list_signed_spans(version.data), strict=True):
        if actor and actor.person_id == signer.person_id:
            continue  # she has just locked it, and is on the page where it is signed
        if address := addresses[signer.person_id]:
            email = render_email(
                "meetings/review/email/signature_request.txt",
                version=version,
                title=_describe_minutes(version),
                meeting=_describe_meeting(version.meeting),
                paragraphs=paragraphs,
                was_asked=earlier is not None and earlier.is_signer(signer.person_id),
                is_changed=is_changed,
                replaced_name=signer.replaced_name,
                first_day=first_day,
                last_day=dates.last_day,
                is_late=dates.late(first_day),
                link=entry_links.issue_link(
                    session, actor=actor, person_id=signer.person_id, target=build_signing_path(version)
                ),
            )
            _queue(session, email, version, signer.name, address)
    if earlier is not None:
        _queue_to_relieved(session, earlier, version)


def _get_text(version: MinutesVersion) -> dict[str, object]:
    return {name: value for name, value in version.data.items() if name not in SIGNER_FIELDS}


def _queue_to_relieved(session: Session, earlier: MinutesVersion, version: MinutesVersion) -> None:
    """Tell somebody who has got a stand-in, or no longer is one, that no signature is awaited."""
    reasons = {signer.replaced_name: signer.replaced_because for signer in version.signers}
    for signer in earlier.signers:
        reason = reasons.get(signer.name)
        if version.is_signer(signer.person_id) or reason is SignerAbsence.DECEASED:
            continue
        if reason or signer.replaced_name:
            email = render_email(
                "meetings/review/email/relieved.txt",
                title=_describe_minutes(version),
                meeting=_describe_meeting(version.meeting),
            )
            _queue(session, email, version, signer.name, signer.person.email)


def build_reminder(
    version: MinutesVersion, signer: WaitingSigner, dates: AttestationDates, today: date
) -> ReminderEmail:
    """Build the e-mail that reminds a signer of the last day (rule K7)."""
    email = render_email(
        "meetings/review/email/signature_reminder.txt",
        title=_describe_minutes(version),
        meeting=_describe_meeting(version.meeting),
        last_day=dates.last_day,
        is_late=dates.late(today),
        path=build_signing_path(version),
    )
    return ReminderEmail([(signer.name, signer.email)], email)


def queue_unlocked(session: Session, version: MinutesVersion, to: tuple[str, str]) -> None:
    """Tell someone who had signed that the signature is void, and why (rule UNL)."""
    email = render_email(
        "meetings/review/email/unlocked.txt",
        version=version,
        title=_describe_minutes(version),
        meeting=_describe_meeting(version.meeting),
    )
    _queue(session, email, version, *to)


def queue_sent_back(
    session: Session, version: MinutesVersion, to: tuple[str, str], *, signer: str, reason: str
) -> None:
    """E-mail someone in the office that a signer has sent the minutes back, and why."""
    email = render_email(
        "meetings/review/email/sent_back.txt",
        meeting=_describe_meeting(version.meeting),
        signer=signer,
        cause=reason,
        link=_build_editor_url(version.meeting),
    )
    _queue(session, email, version, *to)


def queue_draft(session: Session, actor: Actor, meeting: Meeting, chair: PersonRow) -> None:
    """Ask the chair to read the draft. The e-mail holds none of its text (rule O5)."""
    target = f"/sammantraden/{meeting.day.slug}/granskning/utkast"
    link = entry_links.issue_link(session, actor=actor, person_id=chair.id, target=target)
    email = render_email(
        "meetings/review/email/draft.txt", meeting=_describe_meeting(meeting), sender=actor.name, link=link
    )
    _queue(session, email, meeting, chair.name, chair.email)


def queue_draft_commented(session: Session, chair: Actor, meeting: Meeting, sender: PersonRow) -> None:
    """E-mail the draft's sender that the chair has commented on it."""
    email = render_email(
        "meetings/review/email/draft_commented.txt",
        meeting=_describe_meeting(meeting),
        chair=chair.name,
        link=_build_editor_url(meeting),
    )
    _queue(session, email, meeting, sender.name, sender.email)


def queue_draft_read(session: Session, chair: Actor, meeting: Meeting, sender: PersonRow, comments: int) -> None:
    """E-mail the draft's sender that the chair has read it, with the comment count."""
    email = render_email(
        "meetings/review/email/draft_read.txt",
        meeting=_describe_meeting(meeting),
        chair=chair.name,
        comments=comments,
        link=_build_editor_url(meeting),
    )
    _queue(session, email, meeting, sender.name, sender.email)


def _queue(session: Session, email: Email, about: MinutesVersion | Meeting, name: str, address: str) -> None:
    """Queue an e-mail about a version or meeting; does nothing without an address, or for a leaver."""
    if may_email(session, address):
        queue_rendered(
            session,
            email,
            sender=organisation.get_association(session).name,
            address=address,
            name=name,
            subject_type=about.__tablename__,
            subject_id=about.id,
        )


def describe_version(version: MinutesVersion) -> str:
    """Return "Protokollet från sammanträdet den …", or the same for a § signed at once."""
    return capfirst(f"{_describe_minutes(version)} från {_describe_meeting(version.meeting)}")


def _describe_minutes(version: MinutesVersion) -> str:
    if version.paragraph_id is None:
        return "protokollet"
    return f"{version.data['paragrafer'][0]['nummer']} i protokollet"


def _describe_meeting(meeting: Meeting) -> str:
    return f"sammanträdet den {ui.long_date(meeting.day)} ({bodies.strip_abbreviation(meeting.body.name)})"


def _build_editor_url(meeting: Meeting) -> str:
    return settings.absolute_url(f"/sammantraden/{meeting.day.slug}/protokoll/skriv")


def build_signing_path(version: MinutesVersion) -> str:
    path = f"/sammantraden/{version.meeting.day.slug}/justering"
    if version.paragraph_id is not None:
        path += f"/paragraf/{version.data['paragrafer'][0]['tal']}"
    return path
