"""Everything that can be done about what is sent out after a meeting."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association import queries as association
from app.dispatch import queries
from app.dispatch.domain import Decided, Letter, State, Way, letter, state_of
from app.dispatch.models import Dispatch, DispatchRecipient
from app.kernel import clock, history, outbox, reading
from app.kernel.actor import Actor
from app.kernel.errors import DomainError
from app.kernel.words import counted
from app.meetings import queries as meetings
from app.minutes import queries as minutes_queries
from app.minutes import services as minutes_services
from app.minutes.domain.freezing import AttestedMinutes
from app.registry import services as registry
from app.registry.domain import Direction
from app.release import services as release

if TYPE_CHECKING:
    from app.meetings.models import Meeting
    from app.minutes.models import Extract, MinutesVersion


def queue(session: Session, extract: Extract, mail: Letter, address: str) -> outbox.OutboxMessage:
    """Put a mail with the extract attached in the outbox."""
    file = extract.file_version
    made = outbox.queue_mail(
        session,
        recipient=address,
        heading=mail.heading,
        body=mail.body,
        subject_type="extract",
        subject_id=extract.id,
        attachments=[
            {"sha256": file.sha256, "filename": file.filename, "media_type": file.media_type}
        ],
    )
    session.flush()
    return made


def register(
    session: Session,
    actor: Actor | None,
    meeting: Meeting,
    extract: Extract,
    lines: Iterable[DispatchRecipient],
    dated: date,
    how: str,
) -> None:
    """Register the extract as outgoing on the case of every § it was sent about (rule O1)."""
    by_case: dict[int, list[str]] = {}
    for line in lines:
        case_id = line.paragraph.case_id or meeting.case_id
        by_case.setdefault(case_id, []).append(line.name)
    for case_id, names in by_case.items():
        registry.register_record(
            session,
            actor=actor,
            case_id=case_id,
            direction=Direction.OUT,
            dated=dated,
            counterpart="; ".join(dict.fromkeys(names)),
            content=f"Protokollsutdrag {extract.paragraphs}, expedierat {how}",
            file_version_ids=[extract.file_version_id],
        )


_note = history.Noting("dispatch")


def list_recipients(session: Session, _actor: Actor | None, minutes: AttestedMinutes) -> None:
    """List whom each § goes to, from the frozen minutes, when the last one has signed.

    What a § attested at once listed before the minutes is not listed again (rule IMM).
    """
    version = minutes_queries.version(session, minutes.version_id)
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
            dispatch_id=None,
            not_needed="",
        )
        for paragraph, label, position, name in wanted
        if (paragraph.id, name) not in before
    ]
    session.add_all(made)
    if made:
        meeting = meetings.meeting(session, minutes.meeting_id)
        told = f"listade {counted(len(made), 'en mottagare', 'mottagare')} av protokollsutdrag"
        _note(session, None, meeting, "listed", told)


@dataclass(frozen=True, slots=True)
class Choice:
    """What is done for one recipient; ``address`` is that of the mail, the envelope's, or why not.

    The same recipient may stand at several §§: ``recipient_ids`` are all those lines.
    """

    recipient_ids: tuple[int, ...]
    way: Way
    address: str


@dataclass(frozen=True, slots=True)
class Outcome:
    """What came of a sending: how many mails and letters were made."""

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

    The extract is made once, registered as outgoing on the case of each §, and queued for those
    who get it by mail. Safe to run again: whoever has got it is left out, and nobody gets the same
    extract twice at the same address.

    Raises:
        DomainError: ``dispatch.secret`` on ``release_reason`` when something that may have to stay
            inside would go by mail and nobody has said why it may;
            ``dispatch.nothing_chosen``, ``dispatch.nothing_left``,
            ``dispatch.no_address``, ``dispatch.not_email``, ``dispatch.no_reason``; what
            :func:`minutes.services.extract_data` raises before the attestation.
    """
    meetings.lock_meeting(session, meeting_id)
    meeting = meetings.meeting(session, meeting_id)
    rows = _open_rows(session, meeting_id, numbers)
    picked = _picked(rows, choices)
    goes = [one for one in picked if one[0].way is not Way.NOT_NEEDED]
    mailed = any(choice.way is Way.MAIL for choice, _ in picked)
    if mailed:
        finds = queries.finds(session, [one.paragraph for one in rows.values()])
        if release.still_inside(session, actor=actor, finds=finds, reason=release_reason):
            raise DomainError("dispatch.secret", field="release_reason")
    for choice, lines in picked:
        if choice.way is Way.NOT_NEEDED:
            _not_needed(session, actor, meeting, lines, choice.address)
    if not goes:
        return Outcome(0, 0)
    version, extract = _extract(session, actor, meeting, numbers)
    mail = _letter(session, meeting, version, extract, numbers)
    return _send_all(session, actor, meeting, extract, mail, goes)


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


def _picked(rows: dict[int, DispatchRecipient], choices: Iterable[Choice]) -> list[Picked]:
    """Return each choice with its lines that are still open; choices are checked first."""
    found = []
    for choice in choices:
        lines = [rows[one] for one in choice.recipient_ids if one in rows]
        if lines:
            _check(choice, lines[0].name)
            found.append((choice, lines))
    return found


def _check(choice: Choice, name: str) -> None:
    address = choice.address.strip()
    if choice.way is Way.NOT_NEEDED and not address:
        raise DomainError("dispatch.no_reason", name=name)
    if choice.way is Way.MAIL and not address:
        raise DomainError("dispatch.no_address", name=name)
    if choice.way is Way.MAIL:
        try:
            reading.email(address)
        except reading.UnreadableError:
            raise DomainError("dispatch.not_email", address=address) from None


def _not_needed(
    session: Session,
    actor: Actor | None,
    meeting: Meeting,
    lines: Iterable[DispatchRecipient],
    reason: str,
) -> None:
    for line in lines:
        line.not_needed = reason.strip()
        told = f"noterade att {line.name} inte behöver något utdrag av {line.label}: "
        _note(session, actor, meeting, "not_needed", f"{told}{reason.strip()}")


def _extract(
    session: Session, actor: Actor | None, meeting: Meeting, numbers: Sequence[int]
) -> tuple[MinutesVersion, Extract]:
    """Return the extract of these §§: the one that was made before, or a new one."""
    version, context = minutes_services.extract_data(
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
    head = association.get_association(session)
    return letter(
        [
            Decided(row["nummer"], row["rubrik"], row["beslut_inledning"], tuple(row["beslut"]))
            for row in queries.frozen_rows(version)
            if row["tal"] in numbers
        ],
        association=head.name,
        body_name=meeting.body.name,
        span=extract.paragraphs,
        held_on=meeting.held_on,
        attested_on=max(one.attested_on for one in version.attestations),
        appeal_text=association.charter(session).how_to_appeal,
        contact=_contact(head.telephone, head.email),
    )


def _contact(telephone: str, email: str) -> str:
    ways = [f"telefon {telephone}" if telephone else "", email]
    reached = " eller ".join(filter(None, ways))
    return f"Har du frågor? Hör av dig till förbundets kansli: {reached}." if reached else ""


def _send_all(
    session: Session,
    actor: Actor | None,
    meeting: Meeting,
    extract: Extract,
    mail: Letter,
    goes: Iterable[Picked],
) -> Outcome:
    together: dict[tuple[Way, str], list[DispatchRecipient]] = {}
    for choice, lines in goes:
        address = _address(choice, lines[0].name)
        together.setdefault((choice.way, address), []).extend(lines)
    told: list[DispatchRecipient] = []
    counts = dict.fromkeys(Way, 0)
    for (way, address), lines in together.items():
        made = queries.dispatch_to(session, extract_id=extract.id, address=address)
        if made is None:
            made = _dispatch(session, actor, extract, mail, way, address, _names(lines))
            counts[way] += 1
            told += lines if way is Way.MAIL else []
        for line in lines:
            line.dispatch_id = made.id
    session.flush()
    if told:
        register(session, actor, meeting, extract, told, clock.today(), "med e-post")
        sentence = f"skickade protokollsutdrag, {extract.paragraphs}, till {_names(told)}"
        _note(session, actor, meeting, "sent", sentence)
    return Outcome(counts[Way.MAIL], counts[Way.LETTER])


def _address(choice: Choice, name: str) -> str:
    address = choice.address.strip()
    return address.lower() if choice.way is Way.MAIL else address or name


def _names(lines: Iterable[DispatchRecipient]) -> str:
    return "; ".join(dict.fromkeys(line.name for line in lines))


def _dispatch(
    session: Session,
    actor: Actor | None,
    extract: Extract,
    mail: Letter,
    way: Way,
    address: str,
    name: str,
) -> Dispatch:
    made = Dispatch(
        extract_id=extract.id,
        way=way,
        recipient=name,
        address=address,
        outbox_message_id=queue(session, extract, mail, address).id if way is Way.MAIL else None,
        posted_on=None,
        made_at=clock.now(),
        made_by=actor.name if actor else history.SYSTEM,
    )
    session.add(made)
    session.flush()
    return made


def send_again(
    session: Session, *, actor: Actor | None, meeting_id: int, dispatch_id: int, sure: bool = False
) -> None:
    """Send the same extract once more to the same address.

    What did not leave is tried again at once. What has left is sent again only when somebody is
    ``sure``.

    Raises:
        DomainError: ``dispatch.is_letter``; ``dispatch.already_sent`` unless ``sure``.
        NotFound: when the sending is not about this meeting.
    """
    meetings.lock_meeting(session, meeting_id)
    found = queries.dispatch(session, meeting_id=meeting_id, dispatch_id=dispatch_id)
    message = found.message
    if message is None:
        raise DomainError("dispatch.is_letter")
    state = state_of(queries.sent_of(found))
    if state is State.SENT and not sure:
        raise DomainError("dispatch.already_sent", address=message.recipient)
    meeting = meetings.meeting(session, meeting_id)
    if state is State.SENT:
        mail = Letter(message.heading, message.body)
        found.outbox_message_id = queue(session, found.extract, mail, message.recipient).id
        lines = [
            one for one in queries.recipients(session, meeting_id) if one.dispatch_id == found.id
        ]
        register(session, actor, meeting, found.extract, lines, clock.today(), "med e-post igen")
    else:
        outbox.send_again(message)
    sentence = f"skickade protokollsutdrag, {found.extract.paragraphs}, igen till {found.recipient}"
    _note(session, actor, meeting, "sent_again", sentence)


def register_posted(
    session: Session, *, actor: Actor | None, meeting_id: int, dispatch_id: int, posted_on: date
) -> None:
    """Register that somebody has posted the extract as a letter.

    Raises:
        DomainError: ``dispatch.not_letter``, ``dispatch.already_posted``; on ``posted_on`` a day
            that has not been, or before the extract was made.
        NotFound: when the sending is not about this meeting.
    """
    meetings.lock_meeting(session, meeting_id)
    found = queries.dispatch(session, meeting_id=meeting_id, dispatch_id=dispatch_id)
    if found.way is not Way.LETTER:
        raise DomainError("dispatch.not_letter")
    if found.posted_on is not None:
        raise DomainError("dispatch.already_posted")
    made_on = clock.day_of(found.extract.made_at)
    if posted_on > clock.today():
        raise DomainError("dispatch.posted_in_future", field="posted_on")
    if posted_on < made_on:
        raise DomainError("dispatch.posted_too_early", field="posted_on", day=made_on.isoformat())
    found.posted_on = posted_on
    session.flush()
    meeting = meetings.meeting(session, meeting_id)
    lines = [one for one in queries.recipients(session, meeting_id) if one.dispatch_id == found.id]
    register(session, actor, meeting, found.extract, lines, posted_on, "som brev")
    sentence = (
        f"noterade att utdraget av {found.extract.paragraphs} till {found.recipient} postades"
    )
    _note(session, actor, meeting, "posted", f"{sentence} {posted_on.isoformat()}")


def reopen(session: Session, *, actor: Actor | None, meeting_id: int, recipient_id: int) -> int:
    """Let a recipient be sent to anew, at another address or after all; return the § number.

    What was sent before stays as it was.

    Raises:
        NotFound: when the recipient is not this meeting's.
    """
    meetings.lock_meeting(session, meeting_id)
    found = queries.recipient(session, meeting_id=meeting_id, recipient_id=recipient_id)
    if found.dispatch and found.dispatch.message:
        outbox.set_aside(found.dispatch.message)
    found.dispatch_id, found.not_needed = None, ""
    session.flush()
    number = found.paragraph.number or 0
    meeting = meetings.meeting(session, meeting_id)
    _note(session, actor, meeting, "reopened", f"öppnade {found.name} vid {found.label} igen")
    return number
