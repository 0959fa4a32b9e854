"""List the recipients of a preparatory group's summons and notes, and check their login-free links (rules O3, GDPR)."""

from collections.abc import Iterable, Sequence
from datetime import timedelta
from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.accounts.domain.login_limits import hash_token
from app.association.accounts.queries import find_user_by_email
from app.association.organisation.queries import departures as departure_queries
from app.association.organisation.queries import seats as seat_queries
from app.association.personal_links.domain import LinkShape
from app.association.personal_links.services import Holder, LinkKind, replace_token
from app.decisions.circulation.queries import list_member_recipients
from app.documents.screening import queries as screening
from app.documents.screening.domain import FileFinding
from app.documents.secret_text.queries.files import list_marked_files
from app.funding.applications.models import GroupMeeting, Preparation
from app.funding.applications.notifications import Recipient
from app.funding.preparation.models import GroupRecipient
from app.funding.preparation.queries import summonses as summons_queries
from app.kernel.core import clock
from app.kernel.mail.outbox import messages_about

if TYPE_CHECKING:
    from app.association.organisation.queries.seats import SeatRow
    from app.documents.files.models import FileVersion

PATH = "/svara/grupp"  # the proxy does not log paths under /svara/, so the tokens stay out of its log
_LINK_TERM = timedelta(days=60)  # a link works this long after the meeting, or after a later sending


def list_recipients(session: Session, meeting: GroupMeeting) -> list[Recipient]:
    """List the guests, and the group's current members or, for a medlemssamråd, the member organisations.

    A recipient who may not be e-mailed gets an empty address.
    """
    today = clock.today()
    if meeting.is_consultation:
        people = [(member.name, member.email) for member in list_member_recipients(session, today)]
    else:
        people = [
            (row.name, row.email) for row in seat_queries.list_seats_on(session, body_id=meeting.body_id, day=today)
        ]
    people += [(guest.name, guest.email) for guest in summons_queries.list_guests(session, meeting.id)]
    return [
        Recipient(name, email.lower() if departure_queries.may_email(session, email) else "") for name, email in people
    ]


def map_names(people: Iterable[Recipient | GroupRecipient]) -> dict[str, str]:
    """Return the names by address, so that a shared mailbox gets one e-mail."""
    return {person.email: person.name for person in people if person.email}


def map_summoned(session: Session, meeting: GroupMeeting) -> dict[str, str]:
    """Map address to name for the recipients of the latest summons who may still be e-mailed."""
    summons = summons_queries.find_summons(session, meeting.id)
    return map_names(
        row for row in (summons.recipients if summons else ()) if departure_queries.may_email(session, row.email)
    )


def map_group_recipients(session: Session, body_id: int) -> dict[str, str]:
    """Return the names of those who have a seat in a group today, by e-mail address."""
    seats = seat_queries.list_seats_on(session, body_id=body_id, day=clock.today())
    return {seat.email.lower(): seat.name for seat in seats if departure_queries.may_email(session, seat.email)}


def map_notified(
    session: Session, meeting: GroupMeeting, rounds: Iterable[Preparation], *, assumes_known: bool = False
) -> dict[str, str]:
    """Map address to name for those who expect a coming meeting with these rounds.

    Without a summons from Klubba, the group knows the day from another summons, a request for opinions or a move.
    """
    if meeting.held_on < clock.today():
        return {}
    if assumes_known and not meeting.calendar_sequence:
        return map_names(list_recipients(session, meeting))
    if meeting.calendar_sequence or meeting.is_consultation:
        return map_summoned(session, meeting)
    is_asked = any(not (round_.meeting_only or round_.awaits_summons) for round_ in rounds)
    is_known = meeting.is_summoned_elsewhere or is_asked
    is_known = is_known or bool(messages_about(session, subject_type=meeting.__tablename__, subject_id=meeting.id))
    return map_group_recipients(session, meeting.body_id) if is_known else {}


def resolve_link(session: Session, token: str) -> GroupRecipient | None:
    """Return a link's recipient, unless it has expired, her account is closed or she would not be summoned today."""
    recipient = summons_queries.find_recipient(session, hash_token(token))
    if recipient is None:
        return None
    user = find_user_by_email(session, recipient.email)
    if user and user.closed_at:
        return None
    meeting = recipient.sending.meeting  # a sending is one mailing of the summons or the notes
    last_day = max(meeting.held_on, clock.local_date(recipient.sending.sent_at)) + _LINK_TERM
    is_summoned = recipient.email in map_names(list_recipients(session, meeting))
    return recipient if is_summoned and clock.today() <= last_day else None


def list_seats(session: Session, body_id: int, email: str) -> list[SeatRow]:
    """List the group's current seats whose holders have this lower-case address. A guest has none."""
    seats = seat_queries.list_seats_on(session, body_id=body_id, day=clock.today())
    return [seat for seat in seats if seat.email.lower() == email]


def list_findings(session: Session, uploads: Iterable[FileVersion]) -> list[FileFinding]:
    """List the possibly sensitive data in the files that nobody has approved for sending."""
    findings = screening.list_file_findings(session, {file.sha256: file.filename for file in uploads})
    return screening.list_unapproved_findings(session, findings)


def list_withheld(session: Session, uploads: Sequence[FileVersion]) -> set[str]:
    """Return the checksums of the files that need a login: confidential ones, and those with unapproved findings."""
    secret = list_marked_files(session, [file.sha256 for file in uploads])
    return secret | {finding.sha256 for finding in list_findings(session, uploads)}


def list_link_kinds() -> list[LinkKind]:
    return [LinkKind(LinkShape(f"{PATH}/<token>"), "till mötets handlingar", find_holder)]


def find_holder(session: Session, token: str) -> Holder | None:
    row = resolve_link(session, token)
    return Holder(row.name, row.email, row, partial(replace_token, PATH, row)) if row else None
