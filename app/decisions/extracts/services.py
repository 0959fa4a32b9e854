"""Services for dispatching extracts after a meeting."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.register import services as register
from app.association.register.domain import RecordDirection
from app.decisions.extracts import queries
from app.decisions.extracts.domain import Decided, Letter, Way
from app.decisions.extracts.models import Dispatch, DispatchRecipient
from app.decisions.extracts.notifications import render_extract_email
from app.documents.screening import queries as screening_queries
from app.documents.screening import services as screening
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log
from app.kernel.mail import outbox
from app.kernel.text import parsing
from app.kernel.text.swedish import pluralize
from app.meetings.agenda import queries as agenda_queries
from app.meetings.minutes import queries as minutes_queries
from app.meetings.minutes import services as minutes_services
from app.meetings.minutes.domain.freezing import AttestedMinutes

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import Extract, MinutesVersion


_note = audit_log.Recorder("dispatch")


def list_recipients(session: Session, _actor: Actor | None, minutes: AttestedMinutes) -> None:
    """Create the recipient rows of each § from the frozen minutes, once they are attested.

    What a § attested at once listed before the minutes is not listed again (rule IMM).
    """
    version = minutes_queries.get_version(session, minutes.version_id)
    paragraphs = queries.numbered(session, minutes.meeting_id)
    wanted = [
        (paragraphs[row["tal"]], row["nummer"], position, name)
        for row in queries.frozen_rows(version)
        if row["tal"] in paragraphs
        for position, name in enumerate(dict.fromkeys(row.get("expedieras") or ()))
        if minutes.paragraph_id in {None, paragraphs[row["tal"]].id}
    ]
    before = queries.listed(session, {paragraph.id for paragraph, *_ in wanted})
    made = [
        DispatchRecipient(
            meeting_id=minutes.meeting_id,
            minutes_version_id=version.id,
            paragraph_id=paragraph.id,
            label=label,
            position=position,
            name=name,
        )
        for paragraph, label, position, name in wanted
        if (paragraph.id, name) not in before
    ]
    session.add_all(made)
    if made:
        meeting = agenda_queries.get_meeting(session, minutes.meeting_id)
        told = f"listade {pluralize(len(made), 'en mottagare', 'mottagare')} av protokollsutdrag"
        _note(session, None, meeting, "listed", told)


@dataclass(frozen=True, slots=True)
class Choice:
    """The delivery chosen for one recipient; ``address`` is an e-mail, postal address or reason.

    The same recipient may appear at several §§: ``recipient_ids`` are all those lines.
    """

    recipient_ids: tuple[int, ...]
    way: Way
    address: str


@dataclass(frozen=True, slots=True)
class Outcome:
    """The number of e-mails and paper letters that a send produced."""

    mails: int
    letters: int


def send(
    session: Session,
    *,
    actor: Actor | None,
    meeting_id: int,
    numbers: Sequence[int],
    choices: Iterable[Choice],
    release_reason: str = "",
) -> Outcome:
    """Send one certified extract of the §§ with these numbers to each chosen recipient.

    The extract is made once, registered as outgoing on the case of each §, and queued for the
    e-mail recipients. Safe to run again: recipients already served are left out, and no address
    gets the same extract twice.

    Raises:
        DomainError: ``dispatch.secret`` on ``release_reason`` when something that may have to stay
            inside would go by mail and nobody has said why it may;
            ``dispatch.nothing_chosen``, ``dispatch.nothing_left``,
            ``dispatch.no_address``, ``dispatch.not_email``, ``dispatch.no_reason``; what
            :func:`minutes.services.extract_data` raises before the attestation.
    """
    agenda_queries.lock_meeting(session, meeting_id)
    meeting = agenda_queries.get_meeting(session, meeting_id)
    rows = _open_rows(session, meeting_id, numbers)
    picked = [(one, [rows[n] for n in one.recipient_ids if n in rows]) for one in choices]
    picked = [(choice, lines) for choice, lines in picked if lines]
    for choice, lines in picked:
        checked(choice.way, choice.address, lines[0].name)
    goes = [one for one in picked if one[0].way is not Way.NOT_NEEDED]
    if any(choice.way is Way.MAIL for choice, _ in picked):
        every = queries.numbered(session, meeting_id)  # also a § that has nobody left to go to
        finds = queries.finds(session, [one for at, one in every.items() if at in numbers])
        screening.approve_findings(session, actor=actor, findings=finds, reason=release_reason)
        if screening_queries.list_unapproved_findings(session, finds):
            raise DomainError("dispatch.secret", field="release_reason")
    _not_needed(session, actor, meeting, picked)
    if not goes:
        return Outcome(0, 0)
    version, extract = _extract(session, actor, meeting, numbers)
    mail = _letter(session, meeting, version, extract, numbers)
    return _Sending(session, actor, meeting, extract).to_all(mail, goes)


Picked = tuple[Choice, list[DispatchRecipient]]


def _open_rows(
    session: Session, meeting_id: int, numbers: Sequence[int]
) -> dict[int, DispatchRecipient]:
    if not numbers:
        raise DomainError("dispatch.nothing_chosen")
    found = {
        one.id: one
        for one in queries.recipients(session, meeting_id)
        if one.paragraph.number in numbers and one.dispatch_id is None and not one.not_needed
    }
    if not found:
        raise DomainError("dispatch.nothing_left")
    return found


def checked(way: Way, address: str, name: str) -> str:
    """Validate and normalise the address or reason that a delivery method requires."""
    if way is Way.NOT_NEEDED and not address.strip():
        raise DomainError("dispatch.no_reason", name=name)
    if way is not Way.MAIL:
        return address
    if not address.strip():
        raise DomainError("dispatch.no_address", name=name)
    try:
        return parsing.parse_email(address)
    except parsing.ParseError as error:
        raise DomainError("dispatch.not_email", why=str(error)) from None


def _not_needed(
    session: Session, actor: Actor | None, meeting: Meeting, picked: Iterable[Picked]
) -> None:
    for choice, lines in picked:
        for line in lines if choice.way is Way.NOT_NEEDED else ():
            line.not_needed = choice.address.strip()
            sentence = f"registrerade att {line.name} inte behöver något utdrag av {line.label}"
            _note(session, actor, meeting, "not_needed", f"{sentence}: {line.not_needed}")


def _extract(
    session: Session, actor: Actor | None, meeting: Meeting, numbers: Sequence[int]
) -> tuple[MinutesVersion, Extract]:
    """Return the extract of these §§: the one that was made before, or a new one."""
    version, context = minutes_services.prepare_extract(
        session, actor=actor, meeting=meeting, numbers=numbers
    )
    before = queries.extract_of(
        session, version_id=version.id, paragraphs=str(context["paragrafspann"])
    )
    if before is not None:
        return version, before
    made = minutes_services.make_extract(session, actor=actor, meeting=meeting, numbers=numbers)
    session.flush()
    return version, made


def _letter(
    session: Session,
    meeting: Meeting,
    version: MinutesVersion,
    extract: Extract,
    numbers: Sequence[int],
) -> Letter:
    head = organisation.get_association(session)
    return render_extract_email(
        [
            Decided(row["nummer"], row["rubrik"], row["beslut_inledning"], tuple(row["beslut"]))
            for row in queries.frozen_rows(version)
            if row["tal"] in numbers
        ],
        association=head.name,
        telephone=head.telephone,
        address=head.email,
        body_name=meeting.body.name,
        span=extract.paragraphs,
        held_on=meeting.held_on,
        attested_on=max(attestation.attested_on for attestation in version.attestations),
        how_to_appeal=organisation.get_charter(session).how_to_appeal,
    )


def _names(lines: Iterable[DispatchRecipient]) -> str:
    return "; ".join(dict.fromkeys(line.name for line in lines))


@dataclass(frozen=True, slots=True)
class _Sending:
    """One extract of a meeting's minutes on its way out."""

    session: Session
    actor: Actor | None
    meeting: Meeting
    extract: Extract

    def to_all(self, mail: Letter, goes: Iterable[Picked]) -> Outcome:
        """Create one dispatch for each address that has none yet."""
        together: dict[tuple[Way, str], list[DispatchRecipient]] = {}
        for choice, lines in goes:
            address = choice.address.strip()
            address = address.lower() if choice.way is Way.MAIL else address or lines[0].name
            together.setdefault((choice.way, address), []).extend(lines)
        mailed: list[DispatchRecipient] = []
        counts = dict.fromkeys(Way, 0)
        for (way, address), lines in together.items():
            made = queries.dispatch_to(self.session, extract_id=self.extract.id, address=address)
            if made is None:
                made = self._dispatch(mail, way, address, _names(lines))
                counts[way] += 1
                mailed += lines if way is Way.MAIL else []
            for line in lines:
                line.dispatch_id = made.id
        self.session.flush()
        if mailed:
            self.register(mailed, clock.today(), "med e-post")
            sentence = (
                f"skickade protokollsutdrag, {self.extract.paragraphs}, till {_names(mailed)}"
            )
            _note(self.session, self.actor, self.meeting, "sent", sentence)
        return Outcome(counts[Way.MAIL], counts[Way.LETTER])

    def _dispatch(self, mail: Letter, way: Way, address: str, name: str) -> Dispatch:
        made = Dispatch(
            extract_id=self.extract.id,
            way=way,
            recipient=name,
            address=address,
            outbox_message_id=self.queue(mail, address) if way is Way.MAIL else None,
            made_at=clock.now(),
            made_by=self.actor.name if self.actor else audit_log.SYSTEM_NAME,
        )
        self.session.add(made)
        self.session.flush()
        return made

    def queue(self, mail: Letter, address: str) -> int:
        """Put a mail with the extract attached in the outbox, and return its id."""
        made = outbox.queue_mail(
            self.session,
            recipient=address,
            heading=mail.heading,
            body=mail.body,
            subject_type="extract",
            subject_id=self.extract.id,
            attachments=[outbox.to_attachment(self.extract.file_version)],
        )
        self.session.flush()
        return made.id

    def register(self, lines: Iterable[DispatchRecipient], dated: date, how: str) -> None:
        """Register the extract as outgoing on the case of every § it was sent about (rule O1)."""
        by_case: dict[int, list[DispatchRecipient]] = {}
        for line in lines:
            by_case.setdefault(line.paragraph.case_id or self.meeting.case_id, []).append(line)
        for case_id, own in by_case.items():
            register.register_record(
                self.session,
                actor=self.actor,
                case_id=case_id,
                direction=RecordDirection.OUT,
                dated=dated,
                counterpart=_names(own),
                content=f"Protokollsutdrag {self.extract.paragraphs}, expedierat {how}",
                is_public=True,
                file_version_ids=[self.extract.file_version_id],
            )


def send_again(session: Session, *, actor: Actor | None, meeting_id: int, dispatch_id: int) -> None:
    """Send the same extract once more to the same address.

    An e-mail that was never sent is retried at once.

    Raises:
        DomainError: ``dispatch.is_letter``.
        NotFound: when the sending is not about this meeting.
    """
    agenda_queries.lock_meeting(session, meeting_id)
    found = queries.dispatch(session, meeting_id=meeting_id, dispatch_id=dispatch_id)
    message = found.message
    if message is None:
        raise DomainError("dispatch.is_letter")
    meeting = agenda_queries.get_meeting(session, meeting_id)
    if message.sent_at:
        sending = _Sending(session, actor, meeting, found.extract)
        mail = Letter(message.heading, message.body)
        found.outbox_message_id = sending.queue(mail, message.recipient)
        sending.register(_lines_of(session, meeting, found), clock.today(), "med e-post igen")
    else:
        outbox.resend(message)
    sentence = f"skickade protokollsutdrag, {found.extract.paragraphs}, igen till {found.recipient}"
    _note(session, actor, meeting, "sent_again", sentence)


def _lines_of(session: Session, meeting: Meeting, sent: Dispatch) -> list[DispatchRecipient]:
    return [one for one in queries.recipients(session, meeting.id) if one.dispatch_id == sent.id]


def register_posted(
    session: Session, *, actor: Actor | None, meeting_id: int, dispatch_id: int, posted_on: date
) -> None:
    """Register that somebody has posted the extract as a letter.

    Raises:
        DomainError: ``dispatch.not_letter``, ``dispatch.already_posted``; on ``posted_on`` a day
            that has not been, or before the extract was made.
        NotFound: when the sending is not about this meeting.
    """
    agenda_queries.lock_meeting(session, meeting_id)
    found = queries.dispatch(session, meeting_id=meeting_id, dispatch_id=dispatch_id)
    if found.way is not Way.LETTER:
        raise DomainError("dispatch.not_letter")
    if found.posted_on is not None:
        raise DomainError("dispatch.already_posted")
    made_on = clock.local_date(found.extract.made_at)
    if posted_on > clock.today():
        raise DomainError("dispatch.posted_in_future", field="posted_on")
    if posted_on < made_on:
        raise DomainError("dispatch.posted_too_early", field="posted_on", day=made_on.isoformat())
    found.posted_on = posted_on
    session.flush()
    meeting = agenda_queries.get_meeting(session, meeting_id)
    lines = _lines_of(session, meeting, found)
    _Sending(session, actor, meeting, found.extract).register(lines, posted_on, "som brev")
    sentence = (
        f"registrerade att utdraget av {found.extract.paragraphs} till {found.recipient} postades"
    )
    _note(session, actor, meeting, "posted", f"{sentence} {posted_on.isoformat()}")


def reopen(session: Session, *, actor: Actor | None, meeting_id: int, recipient_id: int) -> int:
    """Reopen a recipient so that the extract can be sent again; return the § number.

    What was sent before stays as it was.

    Raises:
        NotFound: when the recipient is not this meeting's.
    """
    agenda_queries.lock_meeting(session, meeting_id)
    found = queries.recipient(session, meeting_id=meeting_id, recipient_id=recipient_id)
    if found.dispatch and found.dispatch.message:
        outbox.dismiss(found.dispatch.message)
    found.dispatch_id, found.not_needed = None, ""
    session.flush()
    number = found.paragraph.number or 0
    meeting = agenda_queries.get_meeting(session, meeting_id)
    _note(session, actor, meeting, "reopened", f"öppnade {found.name} vid {found.label} igen")
    return number
