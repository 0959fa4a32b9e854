"""Services for dispatching extracts after a meeting."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.domain.bodies import format_mid_sentence
from app.association.organisation.queries import settings as settings_queries
from app.association.register.domain.records import RecordDirection
from app.association.register.services import records as register_records
from app.decisions.circulation.services.sensitivity import list_extract_findings
from app.decisions.extracts import queries
from app.decisions.extracts.domain import DecidedParagraph, DeliveryMethod, ExtractEmail, correct_line
from app.decisions.extracts.models import Dispatch, DispatchRecipient
from app.documents.screening import queries as screening_queries
from app.documents.screening import services as screening
from app.documents.secrecy.queries import find_approval
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db
from app.kernel.database.secrecy import Approval
from app.kernel.mail import outbox
from app.kernel.mail.pdfs import MAX_ATTACHED_BYTES
from app.kernel.mail.templates import format_body, render_email
from app.kernel.text import parsing
from app.kernel.text.sensitive_content import SensitiveFinding
from app.kernel.text.swedish import pluralize
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.meeting.progress import map_annex_names_by_sha256
from app.meetings.corrections.domain.correction import format_correction_title, list_paragraph_texts
from app.meetings.minutes import queries as minutes_queries
from app.meetings.minutes import services as minutes_services
from app.meetings.minutes.domain.locking.freeze_checks import AttestedMinutes
from app.meetings.minutes.domain.terms import ALL_MEMBERS, AUDITORS

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting
    from app.meetings.agenda.queries import AnnexRow
    from app.meetings.corrections.models import Correction
    from app.meetings.minutes.models import Extract, MinutesVersion


_record_audit = audit_log.Recorder("dispatch")


def create_recipients(session: Session, _actor: Actor | None, minutes: AttestedMinutes) -> None:
    """Create the recipient rows of each § from the frozen minutes, once they are attested.

    What a § attested at once listed before the minutes is not listed again (rule IMM).
    """
    version = minutes_queries.get_version(session, minutes.version_id)
    paragraphs = queries.map_paragraphs_by_number(session, minutes.meeting_id)
    entries = [
        (paragraphs[row["tal"]], row["nummer"], position, name)
        for row in queries.get_frozen_paragraphs(version)
        if row["tal"] in paragraphs
        for position, name in enumerate(dict.fromkeys(row.get("expedieras") or ()))
        if minutes.paragraph_id in {None, paragraphs[row["tal"]].id}
    ]
    already_listed = {(row.paragraph_id, row.name) for row in queries.list_recipients(session, minutes.meeting_id)}
    recipients = [
        DispatchRecipient(
            meeting_id=minutes.meeting_id,
            minutes_version_id=version.id,
            paragraph_id=paragraph.id,
            label=label,
            position=position,
            name=name,
        )
        for paragraph, label, position, name in entries
        if (paragraph.id, name) not in already_listed
    ]
    session.add_all(recipients)
    if recipients:
        meeting = agenda_queries.get_meeting(session, minutes.meeting_id)
        sentence = f"listade {pluralize(len(recipients), 'en mottagare', 'mottagare')} av protokollsutdrag"
        _record_audit(session, None, meeting, "listed", sentence)


def correct_recipients(session: Session, actor: Actor, correction: Correction) -> None:
    """Let the recipients of a § follow "Expedieras till" as it reads with its rättelser.

    A rättelse does not say where its text stands. If the § has that text elsewhere too, both the old and the new
    recipient are listed, and the office chooses. Added recipients are struck with their line, and only then.
    """
    paragraph, version = correction.paragraph, correction.minutes_version
    frozen = next(row for row in queries.get_frozen_paragraphs(version) if row["tal"] == paragraph.number)
    other_texts = list_paragraph_texts(frozen | {"expedieras": ()})
    wordings = queries.map_wordings(session, correction.meeting_id)[paragraph.id]
    certain = {was: new for was, new in wordings.items() if not any(was in text for text in other_texts)}
    names = {
        correct_line(line, applied): position
        for position, line in enumerate(frozen.get("expedieras") or ())
        for applied in (certain, wordings)
    }
    rows = [row for row in queries.list_recipients(session, correction.meeting_id) if row.paragraph is paragraph]
    title = format_correction_title(correction.number).lower()
    for row in rows:
        if row.line.name not in names and not row.not_needed:
            earlier = " Ett utdrag gjordes före rättelsen." if row.dispatch else ""
            _detach(row, not_needed=f"Struken genom {title}.{earlier}")
            sentence = f"strök {row.name} som mottagare av {row.label} genom {title}"
            _record_audit(session, actor, correction.meeting, "not_needed", sentence)
    place = {"meeting_id": correction.meeting_id, "minutes_version_id": version.id, "paragraph_id": paragraph.id}
    for name, position in names.items():
        if all(row.name != name for row in rows):
            session.add(DispatchRecipient(**place, label=frozen["nummer"], position=position, name=name))


def _detach(recipient: DispatchRecipient, *, not_needed: str = "") -> None:
    """Part a recipient from its dispatch. An unsent e-mail that is for nobody else is stopped."""
    if recipient.dispatch and recipient.dispatch.recipient == recipient.name:
        _stop_unsent(recipient.dispatch.message)
    recipient.dispatch_id, recipient.not_needed = None, not_needed


def _stop_unsent(message: outbox.OutboxMessage | None) -> None:
    if message and not message.sent_at:
        if not message.failed_at:
            outbox.mark_refused(message, "Mottagaren, adressen eller utdraget har rättats.")
        outbox.dismiss(message)


@dataclass(frozen=True, slots=True)
class Choice:
    """The delivery chosen for one recipient; ``address`` is e-mail addresses, a postal address or a reason.

    The same recipient may appear at several §§: ``recipient_ids`` are all those lines.
    """

    recipient_ids: tuple[int, ...]
    way: DeliveryMethod
    address: str


@dataclass(frozen=True, slots=True)
class Outcome:
    """The number of e-mails and paper letters that a send produced."""

    mails: int
    letters: int


def send_extracts(
    session: Session,
    *,
    actor: Actor | None,
    meeting_id: int,
    numbers: Sequence[int],
    choices: Iterable[Choice],
    annex_ids: Collection[int] = (),
    release_reason: str = "",
) -> Outcome:
    """Send one certified extract of the §§ with these numbers to each chosen recipient.

    The extract is made once, registered as outgoing on the case of each §, and queued for the
    e-mail recipients. Safe to run again: recipients already served are left out, and no address
    gets the same extract twice, unless it lacks one of the annexes.

    Raises:
        DomainError: ``dispatch.secret`` on ``release_reason`` when something that may have to stay
            inside would go by mail and nobody has said why it may;
            ``dispatch.nothing_chosen``, ``dispatch.nothing_left``, ``dispatch.annex_gone``, ``dispatch.too_large``,
            ``dispatch.no_address``, ``dispatch.not_email``, ``dispatch.no_reason``; what
            :func:`minutes.services.prepare_extract` raises before the attestation.
    """
    agenda_queries.lock_meeting(session, meeting_id)
    meeting = agenda_queries.get_meeting(session, meeting_id)
    rows = _map_unsent_recipients(session, meeting_id, numbers)
    picked = [
        (choice, [rows[recipient_id] for recipient_id in choice.recipient_ids if recipient_id in rows])
        for choice in choices
    ]
    picked = [(choice, lines) for choice, lines in picked if lines]
    picked = [pair for choice, lines in picked for pair in _split_choice(session, choice, lines)]
    deliveries = [pair for pair in picked if pair[0].way is not DeliveryMethod.NOT_NEEDED]
    emails = [choice.address for choice, _ in picked if choice.way is DeliveryMethod.MAIL]
    annexes = _choose_annexes(session, meeting_id, numbers, annex_ids)
    approval = _require_release(session, actor, meeting, numbers, annexes, emails, release_reason) if emails else None
    _mark_not_needed(session, actor, meeting, picked)
    if not deliveries:
        return Outcome(0, 0)
    version, extract = _get_or_create_extract(session, actor, meeting, numbers)
    mail = _build_extract_email(session, meeting, version, extract, numbers)
    return _Sending(session, actor, meeting, extract, approval, annexes).dispatch_all(mail, deliveries)


Picked = tuple[Choice, list[DispatchRecipient]]


def _split_choice(session: Session, choice: Choice, lines: list[DispatchRecipient]) -> Iterator[Picked]:
    """Give each further address rows of its own, so that every delivery is followed by itself.

    So does each member or auditor, if the line stands for them all and no address is typed in their place.
    """
    name = lines[0].name
    address = validate_address(choice.way, choice.address, name)
    if choice.way is not DeliveryMethod.MAIL:
        yield choice, lines
    elif address:
        first, *others = address.split()
        yield replace(choice, address=first), lines
        for other in others:
            yield Choice((), DeliveryMethod.MAIL, other), [_add_recipient(session, row.line) for row in lines]
    else:
        group = queries.load_register(session).groups[name]
        if not group:
            raise DomainError("dispatch.no_address", name=name)
        yield Choice((), DeliveryMethod.NOT_NEEDED, "Var och en får ett eget utdrag."), lines
        for each in group:
            rows = [_add_recipient(session, row, each.name) for row in lines]
            if each.email:  # otherwise the rows wait for the office
                yield Choice((), DeliveryMethod.MAIL, each.email), rows


def _add_recipient(session: Session, line: DispatchRecipient, addressee: str = "") -> DispatchRecipient:
    """Return the row of a member or an auditor, or a new one for a typed address, under a line of the minutes."""
    added = {row.name: row for row in queries.list_added_recipients(session, line)}
    name = f"{addressee}, {line.name}" if addressee else f"{line.name}, adress {len(added) + 2}"
    row = added.get(name) or DispatchRecipient(
        meeting_id=line.meeting_id,
        minutes_version_id=line.minutes_version_id,
        paragraph=line.paragraph,
        label=line.label,
        position=line.position,
        name=name,
        added_to=line,
    )
    session.add(row)
    session.flush()
    return row


def _choose_annexes(session: Session, meeting_id: int, numbers: Sequence[int], ids: Collection[int]) -> list[AnnexRow]:
    annexes = [annex for annex in queries.list_attachable_annexes(session, meeting_id, numbers) if annex.id in ids]
    if len(annexes) < len(set(ids)):
        raise DomainError("dispatch.annex_gone")
    if sum(annex.size for annex in annexes) > MAX_ATTACHED_BYTES:
        raise DomainError("dispatch.too_large", field="annex_ids")
    return annexes


def list_findings(
    session: Session, meeting: Meeting, numbers: Sequence[int], annexes: Iterable[AnnexRow]
) -> list[SensitiveFinding]:
    """List the findings that keep these §§ and annexes from being e-mailed without a reason."""
    in_files = screening_queries.list_file_findings(session, map_annex_names_by_sha256(annexes), scan_all=True)
    return [*list_extract_findings(session, meeting, numbers), *in_files]


def needs_reason(
    session: Session, meeting: Meeting, findings: Sequence[SensitiveFinding], addresses: Iterable[str]
) -> bool:
    """Say whether any of the findings has yet to be approved for any of the addresses."""
    return bool(screening_queries.list_unapproved_findings(session, _address_findings(meeting, findings, addresses)))


def _address_findings(
    meeting: Meeting, findings: Sequence[SensitiveFinding], addresses: Iterable[str]
) -> list[SensitiveFinding]:
    """Repeat the findings for each address. An approval is stored by place, and so holds only for that address."""
    places = (f"extract:{meeting.id}:{address.lower()}" for address in addresses)
    return [replace(finding, place=f"{place}:{finding.place}") for place in places for finding in findings]


def _require_release(
    session: Session,
    actor: Actor | None,
    meeting: Meeting,
    numbers: Sequence[int],
    files: list[AnnexRow],
    addresses: Iterable[str],
    reason: str,
) -> Approval | None:
    """Refuse to e-mail sensitive §§ or annexes unless a reason is given, or is stored for each of the addresses."""
    findings = _address_findings(meeting, list_findings(session, meeting, numbers, files), addresses)
    screening.approve_findings(session, actor=actor, findings=findings, reason=reason)
    if screening_queries.list_unapproved_findings(session, findings):
        raise DomainError("dispatch.secret", field="release_reason")
    return find_approval(session, findings)


def _map_unsent_recipients(session: Session, meeting_id: int, numbers: Sequence[int]) -> dict[int, DispatchRecipient]:
    """Map id to each open recipient of these §§; raise DomainError if there is none."""
    if not numbers:
        raise DomainError("dispatch.nothing_chosen")
    recipients_by_id = {
        recipient.id: recipient
        for recipient in queries.list_recipients(session, meeting_id)
        if recipient.paragraph.number in numbers and recipient.dispatch_id is None and not recipient.not_needed
    }
    if not recipients_by_id:
        raise DomainError("dispatch.nothing_left")
    return recipients_by_id


def validate_address(way: DeliveryMethod, address: str, name: str) -> str:
    """Validate and normalise the address or reason that a delivery method requires."""
    if way is DeliveryMethod.NOT_NEEDED and not address.strip():
        raise DomainError("dispatch.no_reason", name=name)
    if way is not DeliveryMethod.MAIL:
        return address
    if not address.strip():
        if name in {ALL_MEMBERS, AUDITORS}:  # each of them has an address in the register
            return ""
        raise DomainError("dispatch.no_address", name=name)
    try:
        return " ".join(parsing.parse_emails(address))
    except parsing.ParseError as error:
        raise DomainError("dispatch.not_email", why=str(error)) from None


def _mark_not_needed(session: Session, actor: Actor | None, meeting: Meeting, picked: Iterable[Picked]) -> None:
    for choice, lines in picked:
        for line in lines if choice.way is DeliveryMethod.NOT_NEEDED else ():
            line.not_needed = choice.address.strip()
            sentence = f"registrerade att {line.name} inte behöver något utdrag av {line.label}"
            _record_audit(session, actor, meeting, "not_needed", f"{sentence}: {line.not_needed}")


def _get_or_create_extract(
    session: Session, actor: Actor | None, meeting: Meeting, numbers: Sequence[int]
) -> tuple[MinutesVersion, Extract]:
    """Return the extract of these §§: the one that was made before, unless a § is corrected or marked since."""
    version, context = minutes_services.prepare_extract(session, actor=actor, meeting=meeting, numbers=numbers)
    existing = queries.find_extract(session, version_id=version.id, paragraphs=str(context["paragrafspann"]))
    printed = (existing.file_version.data or {}) if existing else {}
    is_marked_alike = printed.get("sekretess") == context.get("sekretess")
    if existing is not None and is_marked_alike and _list_corrections(existing) == context["rattelser"]:
        return version, existing
    extract = minutes_services.make_extract(session, actor=actor, meeting=meeting, numbers=numbers)
    session.flush()
    return version, extract


def _list_corrections(extract: Extract) -> list[object]:
    """List the rättelser that an extract prints."""
    return list((extract.file_version.data or {}).get("rattelser", ()))


def _build_extract_email(
    session: Session, meeting: Meeting, version: MinutesVersion, extract: Extract, numbers: Sequence[int]
) -> ExtractEmail:
    association = organisation.get_association(session)
    email = render_email(
        "decisions/extracts/email/extract.txt",
        paragraphs=[
            DecidedParagraph(row["nummer"], row["rubrik"], row["beslut_inledning"], tuple(row["beslut"]))
            for row in queries.get_frozen_paragraphs(version)
            if row["tal"] in numbers
        ],
        association=association.name,
        telephone=association.telephone,
        address=association.email,
        body=format_mid_sentence(meeting.body.name),
        span=extract.paragraphs,
        held_on=meeting.held_on,
        attested_on=max(attestation.attested_on for attestation in version.attestations),
        how_to_appeal=settings_queries.get_charter(session).how_to_appeal,
        is_corrected=bool(_list_corrections(extract)),
    )
    return ExtractEmail(email.subject, format_body(email, sender=association.name))


def _join_names(lines: Iterable[DispatchRecipient]) -> str:
    return "; ".join(dict.fromkeys(line.name for line in lines))


@dataclass(frozen=True, slots=True)
class _Sending:
    """One extract of a meeting's minutes on its way out."""

    session: Session
    actor: Actor | None
    meeting: Meeting
    extract: Extract
    approval: Approval | None = None
    annexes: Sequence[AnnexRow] = ()

    def dispatch_all(self, mail: ExtractEmail, deliveries: Iterable[Picked]) -> Outcome:
        """Dispatch once per new address; queue, register and log those sent by e-mail."""
        lines_by_address: dict[tuple[DeliveryMethod, str], list[DispatchRecipient]] = {}
        for choice, lines in deliveries:
            address = choice.address.strip()
            address = address.lower() if choice.way is DeliveryMethod.MAIL else address or lines[0].name
            lines_by_address.setdefault((choice.way, address), []).extend(lines)
        mailed: list[DispatchRecipient] = []
        counts = dict.fromkeys(DeliveryMethod, 0)
        for (way, address), lines in lines_by_address.items():
            dispatch = queries.find_dispatch(self.session, extract_id=self.extract.id, address=address)
            sent = {file["sha256"] for file in dispatch.message.attachments} if dispatch and dispatch.message else None
            has_new_annex = sent is not None and any(annex.sha256 not in sent for annex in self.annexes)
            if dispatch and has_new_annex:
                dispatch.message = self.session.get_one(outbox.OutboxMessage, self.queue(mail, address))
            if dispatch is None or has_new_annex:
                dispatch = dispatch or self._create_dispatch(mail, way, address, lines)
                counts[way] += 1
                mailed += lines if way is DeliveryMethod.MAIL else []
            for line in lines:
                line.dispatch_id, line.not_needed = dispatch.id, ""
        self.session.flush()
        if mailed:
            self.register(mailed, clock.today(), "med e-post")
            sentence = f"skickade protokollsutdrag, {self.extract.paragraphs}, till {_join_names(mailed)}"
            _record_audit(self.session, self.actor, self.meeting, "sent", sentence)
        return Outcome(counts[DeliveryMethod.MAIL], counts[DeliveryMethod.LETTER])

    def _create_dispatch(
        self, mail: ExtractEmail, way: DeliveryMethod, address: str, lines: Sequence[DispatchRecipient]
    ) -> Dispatch:
        """Create a dispatch row, queueing the e-mail if it goes that way."""
        registered = queries.load_register(self.session).addresses
        dispatch = Dispatch(
            extract_id=self.extract.id,
            way=way,
            recipient=_join_names(lines),
            address=address,
            is_address_typed=any(registered.get(line.addressee) != address for line in lines),
            outbox_message_id=self.queue(mail, address) if way is DeliveryMethod.MAIL else None,
            made_at=clock.now(),
            made_by=self.actor.name if self.actor else audit_log.SYSTEM_NAME,
        )
        self.session.add(dispatch)
        self.session.flush()
        return dispatch

    def queue(self, mail: ExtractEmail, address: str) -> int:
        """Put a mail with the extract attached in the outbox, and return its id."""
        message = outbox.queue_mail(
            self.session,
            recipient=address,
            heading=mail.heading,
            body=mail.body,
            subject_type="extract",
            subject_id=self.extract.id,
            attachments=[outbox.to_attachment(file) for file in (self.extract.file_version, *self.annexes)],
            approval=self.approval,
        )
        self.session.flush()
        return message.id

    def register(self, lines: Iterable[DispatchRecipient], dated: date, how: str) -> None:
        """Register the extract as outgoing on the case of every § it was sent about (rule O1)."""
        how += "".join(f", bilaga {annex.number}" for annex in self.annexes)
        by_case: dict[int, list[DispatchRecipient]] = {}
        for line in lines:
            by_case.setdefault(line.paragraph.case_id or self.meeting.case_id, []).append(line)
        for case_id, case_lines in by_case.items():
            register_records.register_record(
                self.session,
                actor=self.actor,
                case_id=case_id,
                direction=RecordDirection.OUT,
                dated=dated,
                counterpart=_join_names(case_lines),
                content=f"Protokollsutdrag {self.extract.paragraphs}, expedierat {how}",
                is_public=True,
                file_version_ids=[self.extract.file_version_id],
            )


def resend_extract(
    session: Session,
    *,
    actor: Actor | None,
    meeting_id: int,
    dispatch_id: int,
    address: str = "",
    annex_ids: Collection[int] = (),
    release_reason: str = "",
) -> None:
    """Send an extract once more, to ``address`` or else the current one; a new extract if a § has been corrected since.

    An e-mail without annexes that was never sent is retried at once.

    Raises:
        DomainError: ``dispatch.is_letter``, ``dispatch.replaced``; ``dispatch.secret`` as when it was first sent.
        NotFound: when the sending is not about this meeting.
    """
    agenda_queries.lock_meeting(session, meeting_id)
    dispatch = queries.get_dispatch(session, meeting_id=meeting_id, dispatch_id=dispatch_id)
    if dispatch.message is None:
        raise DomainError("dispatch.is_letter")
    addresses = queries.map_next_addresses(session, meeting_id, dispatch)
    if not addresses:
        raise DomainError("dispatch.replaced")
    if address:
        addresses = dict.fromkeys(addresses, address.lower())
    meeting = agenda_queries.get_meeting(session, meeting_id)
    numbers = queries.list_numbers(dispatch.extract)
    annexes = _choose_annexes(session, meeting_id, numbers, annex_ids)
    approval = _require_release(session, actor, meeting, numbers, annexes, addresses.values(), release_reason)
    version, current = _get_or_create_extract(session, actor, meeting, numbers)
    sending = _Sending(session, actor, meeting, current, approval, annexes)
    is_moved = set(addresses.values()) != {dispatch.message.recipient}
    if is_moved or _list_corrections(current) != _list_corrections(dispatch.extract):
        if _replace_dispatch(sending, version, dispatch, addresses).mails:
            return
        # That address has had this extract before, so its e-mail is the one to repeat.
        dispatch = db.require(queries.find_dispatch(session, extract_id=current.id, address=min(addresses.values())))
    message = db.require(dispatch.message)
    if message.sent_at or message.recipient not in addresses.values() or message.attachments[1:] or annexes:
        _stop_unsent(message)  # it may have an annex that has been withdrawn or marked since
        sending = replace(sending, extract=dispatch.extract)
        mail = ExtractEmail(message.heading, message.body)
        dispatch.outbox_message_id = sending.queue(mail, min(addresses.values()))
        sending.register(addresses, clock.today(), "med e-post igen")
    else:
        outbox.resend(message, approval)
    sentence = f"skickade protokollsutdrag, {dispatch.extract.paragraphs}, igen till {dispatch.recipient}"
    _record_audit(session, actor, meeting, "sent_again", sentence)


def send_corrected_extract(session: Session, *, actor: Actor | None, meeting_id: int, dispatch_id: int) -> None:
    """Give those who hold an extract a new one with its rättelser, the same way and to their current addresses.

    Raises:
        DomainError: ``dispatch.secret`` as when it was first sent.
        NotFound: when the sending is not about this meeting.
    """
    agenda_queries.lock_meeting(session, meeting_id)
    dispatch = queries.get_dispatch(session, meeting_id=meeting_id, dispatch_id=dispatch_id)
    meeting = agenda_queries.get_meeting(session, meeting_id)
    numbers = queries.list_numbers(dispatch.extract)
    annexes = queries.list_annexes_to_repeat(session, meeting_id, dispatch)
    addresses = queries.map_next_addresses(session, meeting_id, dispatch)
    emails = addresses.values() if dispatch.message else ()
    approval = _require_release(session, actor, meeting, numbers, annexes, emails, "")
    version, current = _get_or_create_extract(session, actor, meeting, numbers)
    _replace_dispatch(_Sending(session, actor, meeting, current, approval, annexes), version, dispatch, addresses)


def _replace_dispatch(
    sending: _Sending, version: MinutesVersion, earlier: Dispatch, addresses: Mapping[DispatchRecipient, str]
) -> Outcome:
    session, message = sending.session, earlier.message
    _stop_unsent(message)
    deliveries = []
    for line, address in addresses.items():
        validate_address(earlier.way, address, line.name)
        deliveries.append((Choice((line.id,), earlier.way, address), [line]))
        if message and address != message.recipient:
            sentence = f"rättade adressen till {line.name} från {message.recipient} till {address}"
            _record_audit(session, sending.actor, sending.meeting, "readdressed", sentence)
    mail = _build_extract_email(
        session, sending.meeting, version, sending.extract, queries.list_numbers(earlier.extract)
    )
    return sending.dispatch_all(mail, deliveries)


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
    dispatch = queries.get_dispatch(session, meeting_id=meeting_id, dispatch_id=dispatch_id)
    if dispatch.way is not DeliveryMethod.LETTER:
        raise DomainError("dispatch.not_letter")
    if dispatch.posted_on is not None:
        raise DomainError("dispatch.already_posted")
    made_on = clock.local_date(dispatch.extract.made_at)
    if posted_on > clock.today():
        raise DomainError("dispatch.posted_in_future", field="posted_on")
    if posted_on < made_on:
        raise DomainError("dispatch.posted_too_early", field="posted_on", day=made_on.isoformat())
    dispatch.posted_on = posted_on
    session.flush()
    meeting = agenda_queries.get_meeting(session, meeting_id)
    lines = [line for line in queries.list_recipients(session, meeting_id) if line.dispatch_id == dispatch.id]
    _Sending(session, actor, meeting, dispatch.extract).register(lines, posted_on, "som brev")
    sentence = f"registrerade att utdraget av {dispatch.extract.paragraphs} till {dispatch.recipient} postades"
    _record_audit(session, actor, meeting, "posted", f"{sentence} {posted_on.isoformat()}")


def reopen_recipient(session: Session, *, actor: Actor | None, meeting_id: int, recipient_id: int) -> int:
    """Reopen a recipient for sending and dismiss its e-mail; return the § number.

    What was sent before stays as it was.

    Raises:
        NotFound: when the recipient is not this meeting's.
    """
    agenda_queries.lock_meeting(session, meeting_id)
    recipients = {row.id: row for row in queries.list_recipients(session, meeting_id)}
    recipient = db.or_404(recipients.get(recipient_id))
    _detach(recipient)
    session.flush()
    number = recipient.paragraph.number or 0
    meeting = agenda_queries.get_meeting(session, meeting_id)
    _record_audit(session, actor, meeting, "reopened", f"öppnade {recipient.name} vid {recipient.label} igen")
    return number
