"""Sending the summons: frozen, registered and mailed in one transaction (rule SUM)."""

import logging
from collections.abc import Collection, Container, Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import date, datetime, time
from types import MappingProxyType
from typing import TYPE_CHECKING, Any, NamedTuple

from sqlalchemy import update
from sqlalchemy.exc import IntegrityError, OperationalError
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation_queries
from app.association.organisation.queries import departures as departure_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.outgoing import services as outgoing
from app.association.register.domain.records import RecordDirection
from app.association.register.services import records as register_records
from app.documents.files import services as files
from app.documents.files.services import RenderedFile
from app.documents.kinds import KALLELSE
from app.documents.screening import queries as screening_queries
from app.documents.screening import services as screening
from app.documents.secrecy import queries as secret_files
from app.documents.word import Rendered
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook, QuestionHook
from app.kernel.database import audit_log, db, secrecy
from app.kernel.mail.outbox import messages_about
from app.kernel.text.swedish import pluralize
from app.meetings.agenda import documents, notifications, queries
from app.meetings.agenda.domain.meeting.change_notices import Audience
from app.meetings.agenda.domain.meeting.progress import map_annex_names_by_sha256
from app.meetings.agenda.domain.meeting.states import MeetingEvent, MeetingFacts
from app.meetings.agenda.domain.summons import deadline, revision_text
from app.meetings.agenda.domain.summons.kinds import SUMMONS_WORDS, SummonsKind
from app.meetings.agenda.domain.summons.personal_links import PACKET_WAIT
from app.meetings.agenda.models import AgendaItem, Meeting, Summons, SummonsOpening, SummonsRecipient
from app.meetings.agenda.notifications import Mailing
from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.queries.meeting.meetings import Convenee
from app.meetings.agenda.queries.meeting.time_and_place import get_announced_time, map_last_notified
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.queries.summons.guests import find_convener
from app.meetings.agenda.queries.summons.personal_links import list_summons_findings
from app.meetings.agenda.queries.summons.replies import list_outdated_reply_ids
from app.meetings.agenda.services.items import requeue
from app.meetings.agenda.services.items.agenda import begin_agenda, syncing_previous_minutes, transition_meeting
from app.meetings.agenda.services.meeting import last_notified
from app.meetings.agenda.services.summons import personal_links
from app.meetings.agenda.services.summons.replies import ReplyUrlBuilder, request_replies

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion

summons_leaving: Hook[[Session, Actor | None, Meeting], None] = Hook()
"""Called just before a summons is frozen, to renew the annexes that Klubba has made."""

outdated_annexes: QuestionHook[[Session, Meeting], list[str]] = QuestionHook()
"""Answers with the checksums of the annexes that ``summons_leaving`` would renew."""

summons_sent: Hook[[Session, Actor | None, Meeting], None] = Hook()
"""Called when a summons, a revised one or a cancellation has been sent, here or outside."""


class SummonsAudience(NamedTuple):
    """Who is e-mailed a summons, who already has it, and who is no longer convened."""

    to_email: tuple[Convenee, ...]
    already_summoned: tuple[SummonsRecipient, ...] = ()
    removed: tuple[Convenee, ...] = ()
    new: frozenset[int] = frozenset()  # the ids of those who have had no summons to the meeting

    @property
    def letters(self) -> int:
        """The number of people who are sent a summons or a cancellation."""
        return len(self.to_email) + len(self.removed)


def compute_audience(
    convenees: Sequence[Convenee], newest: Summons | None, context: Mapping[str, Any]
) -> SummonsAudience:
    """Work out who must be e-mailed this summons, given the ``newest`` one already sent."""
    previous_recipients = {row.person_id: row for row in newest.recipients} if newest else {}
    current_ids = {person.person_id for person in convenees}
    new_ids = frozenset(current_ids - previous_recipients.keys())
    if newest is None or newest.file_version is None or newest.outside:
        return SummonsAudience(tuple(convenees), new=new_ids)
    removed = tuple(
        recipients_to_convenees(row for row in previous_recipients.values() if row.person_id not in current_ids)
    )
    added = tuple(person for person in convenees if person.person_id in new_ids)
    only_people_changed = revision_text.only_convened_changed(newest.data, context)
    if not only_people_changed or not (added or removed):
        return SummonsAudience(tuple(convenees), (), removed, new_ids)
    already_summoned = tuple(row for row in previous_recipients.values() if row.person_id in current_ids)
    return SummonsAudience(added, already_summoned, removed, new_ids)


def drop_leavers(session: Session, audience: SummonsAudience) -> SummonsAudience:
    """Do not tell somebody who has left that she is no longer called."""
    to_notify = (row for row in audience.removed if not row.email or departure_queries.may_email(session, row.email))
    return audience._replace(removed=tuple(to_notify))


def recipients_to_convenees(rows: Iterable[SummonsRecipient]) -> list[Convenee]:
    """Convert a summons's recipients to convenees with their current names and addresses."""
    people = (row.person for row in rows)
    return [Convenee(person.id, person.name, "", "", person.email, required=True) for person in people]


def _build_recipient(summons: Summons, person: Convenee | SummonsRecipient, message_id: int | None) -> SummonsRecipient:
    return SummonsRecipient(
        summons_id=summons.id,
        person_id=person.person_id,
        name=person.name,
        email=person.email,
        outbox_message_id=message_id,
    )


def _carry_over_recipients(session: Session, summons: Summons, recipients: Iterable[SummonsRecipient]) -> None:
    """Copy unaffected recipients to the new summons, with their e-mail and opening time."""
    for row in recipients:
        session.add(_build_recipient(summons, row, row.outbox_message_id))
        if read_at := deliveries.find_opened_at(session, summons_id=row.summons_id, person_id=row.person_id):
            session.add(SummonsOpening(summons_id=summons.id, person_id=row.person_id, first_at=read_at))
    session.flush()


def send_summons(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    after_version: int,
    late_accepted: bool = False,
    link: str = "",
    reply_link: ReplyUrlBuilder | None = None,
    release_reason: str = "",
    unseen_files: Collection[str] = (),
    with_packet: bool = False,
    leaves_out_removed: bool = False,
    own_lines: str = "",
) -> Summons:
    """Freeze, register and e-mail the summons, ask for replies, mark the meeting summoned.

    ``after_version`` is the last version that the sender knew of: if a later one exists, it is
    returned and nothing is sent again. ``link`` is the URL of the meeting's page, and
    ``reply_link`` builds the reply URL from a token. Content that may be secret needs a login to
    read, unless ``release_reason`` says why it may go by plain e-mail. The reason does not cover
    ``unseen_files`` (SHA-256), which were unscreened on the sender's page. With ``with_packet`` the
    e-mails wait until the worker has built the packet.

    Raises:
        DomainError: on ``late_accepted`` when the sending is late and nobody has said that it
            shall be sent all the same (rule SUM); ``summons.nothing_changed``; what the
            meeting's state does not allow; why the packet cannot go with it.
    """
    queries.lock_meeting(session, meeting.id)
    newest = deliveries.find_last_summons(session, meeting.id)
    if newest is not None and newest.version > after_version:
        return newest
    late = _confirm_lateness(session, meeting, accepted=late_accepted)
    previous_summons = queries.find_last_summons_with_document(session, meeting.id)
    context = documents.build_summons_context(session, meeting, previous_summons)
    if previous_summons and not context["andringar"]:
        raise DomainError("summons.nothing_changed")
    if _renews_annexes(previous_summons, context):
        unseen_files = _renew_annexes(session, actor, meeting, unseen_files)
        context = documents.build_summons_context(session, meeting, previous_summons)
    convened = deliveries.load_convened(session, meeting)
    audience = drop_leavers(session, compute_audience(convened.everybody, newest, context))
    if leaves_out_removed:
        audience = audience._replace(removed=())
    is_emailed = any(person.email for person in audience.to_email)
    outgoing.check_typed_text(session, meeting, place=meeting.place, details=meeting.announced_details)
    lines = outgoing.accept_own_lines(session, actor, own_lines, about=[meeting], is_emailed=is_emailed)
    version = (newest.version if newest else 0) + 1
    _transition_to_summoned(session, actor, meeting, context, audience, late=late)
    file = freeze_document(session, actor, meeting, context, version, previous_summons)
    kind = SummonsKind.REVISED if previous_summons else SummonsKind.FIRST
    summons = _create_summons(session, actor, meeting, kind, version, audience.letters, file=file, late=late)
    _approve_findings(session, actor, meeting, context, release_reason, unseen_files)
    summons_email = enclose(session, build_summons_email(session, meeting, kind, link, previous_summons), summons)
    if lines:
        summons_email = replace(summons_email, own_lines=lines)
        _register_own_lines(session, actor, meeting, summons, lines.text, len(audience.to_email))
    reply_links = request_replies(session, meeting=meeting, convened=convened, build_link=reply_link)
    _send_to_recipients(session, meeting, summons, summons_email, audience.to_email, reply_links, audience.new)
    if with_packet:
        _delay_emails_for_packet(session, actor, meeting, summons)
        meeting.body.attaches_packet = True
    elif meeting.body.attaches_packet and kind is SummonsKind.FIRST:
        # The choice stands if this packet could not have been attached.
        meeting.body.attaches_packet = personal_links.find_packet_obstacle(session, meeting, context) is not None
    _carry_over_recipients(session, summons, audience.already_summoned)
    cancellation = replace(summons_email, kind=SummonsKind.CANCELLATION, file=None)
    for person in audience.removed:  # so that the meeting leaves their calendars
        if person.email:
            notifications.queue_summons(session, meeting=meeting, mailing=cancellation, person=person, summons=summons)
    last_notified.on_summoned(session, meeting)
    summons_sent(session, actor, meeting)
    return summons


def _register_own_lines(
    session: Session, actor: Actor | None, meeting: Meeting, summons: Summons, text: str, recipient_count: int
) -> None:
    """Register the lines beside the summons, since every file in its own record counts as an annex."""
    outgoing.register_typed_text(
        session,
        actor,
        text,
        case_id=meeting.case_id,
        content=f"Följebrev till {SUMMONS_WORDS[summons.kind].lower()}, sammanträde {meeting.day.text}",
        counterpart=f"{recipient_count} kallade",
        sources=[(summons, "")],
        is_public=True,
    )


def _renews_annexes(previous_summons: Summons | None, context: Mapping[str, Any]) -> bool:
    """A summons that only adds or removes people goes to them alone, so its papers must stay."""
    return previous_summons is None or not revision_text.only_convened_changed(previous_summons.data, context)


def _renew_annexes(session: Session, actor: Actor | None, meeting: Meeting, unseen_files: Collection[str]) -> set[str]:
    """Let annexes be made anew, and add to the unseen files those with a finding that the sender was not shown."""
    shown = {annex.id: annex.sha256 for annex in agenda.list_annexes(session, meeting.id)}
    summons_leaving(session, actor, meeting)
    unseen = set(unseen_files)
    for annex in agenda.list_annexes(session, meeting.id):
        former = shown.get(annex.id, "")
        if former != annex.sha256:
            seen = set() if former in unseen else _list_found(session, former)
            if not _list_found(session, annex.sha256) <= seen:
                unseen.add(annex.sha256)
    return unseen


def _list_found(session: Session, sha256: str) -> set[tuple[str, str]]:
    return {(finding.what, finding.text) for finding in screening_queries.list_file_findings(session, {sha256: ""})}


def _delay_emails_for_packet(session: Session, actor: Actor | None, meeting: Meeting, summons: Summons) -> None:
    """Hold the summons e-mails and order the packet; raise if it cannot go with them."""
    if obstacle := personal_links.find_packet_obstacle(session, meeting, summons.data):
        raise obstacle
    for message in messages_about(session, subject_type=Summons.__tablename__, subject_id=summons.id):
        message.next_try_at = clock.now() + PACKET_WAIT
    personal_links.packet_wanted(session, actor, meeting)


def enclose(session: Session, mailing: notifications.Mailing, summons: Summons) -> notifications.Mailing:
    """Attach the summons to its e-mail, or close the e-mail if something in it needs a login (rules O3, GDPR)."""
    file = db.require(summons.file_version)
    grounds = secrecy.map_file_grounds(session, [file.sha256])  # first, since that run answers for all other kinds too
    findings = list_summons_findings(session, summons.data)
    approval = secret_files.find_approval(session, findings)
    is_secret = approval is None and grounds
    closed = bool(is_secret or screening_queries.list_unapproved_findings(session, findings))
    return replace(mailing, context=summons.data, closed=closed, file=None if closed else file, approval=approval)


def _approve_findings(
    session: Session,
    actor: Actor | None,
    meeting: Meeting,
    context: dict[str, Any],
    reason: str,
    unseen_files: Container[str],
) -> None:
    """Approve the findings in the summons and its annexes with the given reason."""
    if not reason.strip():
        return
    summons_findings = list_summons_findings(session, context)
    annexes = [annex for annex in agenda.list_annexes(session, meeting.id) if annex.sha256 not in unseen_files]
    annex_findings = screening_queries.list_file_findings(session, map_annex_names_by_sha256(annexes))
    screening.approve_findings(session, actor=actor, findings=[*summons_findings, *annex_findings], reason=reason)


def _confirm_lateness(session: Session, meeting: Meeting, *, accepted: bool) -> bool:
    """Return whether the summons is late; refuse unless that is accepted (rule SUM)."""
    summons_days = settings_queries.get_charter(session).summons_days
    late = deadline.is_summons_late(meeting.held_on, clock.today(), summons_days)
    if late and not accepted:
        last_day = deadline.last_summons_day(meeting.held_on, summons_days).isoformat()
        raise DomainError("summons.late", field="late_accepted", last_day=last_day, days=summons_days)
    return late


def _transition_to_summoned(
    session: Session,
    actor: Actor | None,
    meeting: Meeting,
    context: dict[str, Any],
    audience: SummonsAudience,
    *,
    late: bool,
) -> None:
    begin_agenda(session, actor=actor, meeting=meeting)
    document_name = "reviderad kallelse" if context["reviderad"] else "kallelsen"
    sentence = f"skickade {document_name} till {pluralize(audience.letters, 'en person', 'personer')}"
    sentence += ", senare än arbetsordningen säger" * late
    facts = MeetingFacts(
        items=len(context["arenden"]), recipients=len(audience.to_email) + len(audience.already_summoned)
    )
    event = MeetingEvent.SUMMON
    transition_meeting(session, actor=actor, meeting=meeting, event=event, facts=facts, sentence=sentence)


def freeze_document(
    session: Session,
    actor: Actor | None,
    meeting: Meeting,
    context: dict[str, Any],
    version: int,
    previous_summons: Summons | None,
) -> FileVersion:
    """Store the summons's document, and each item's number as sent."""
    file = files.render_and_store(
        session,
        KALLELSE,
        context,
        actor=actor,
        filename=documents.summons_filename(meeting, version),
        title=f"Kallelse {meeting.day.text}",
        mark=files.mark_version(context, version),
        after=previous_summons.file_version if previous_summons else None,
    )
    # Without bumping the item's version: it is no edit conflict.
    for item in context["arenden"]:
        session.execute(
            update(AgendaItem)
            .where(AgendaItem.id == item["id"], AgendaItem.sent_as != item["nr"])
            .values(sent_as=item["nr"])
        )
    return file


def _create_summons(
    session: Session,
    actor: Actor | None,
    meeting: Meeting,
    kind: SummonsKind,
    version: int,
    recipient_count: int,
    *,
    file: FileVersion | None = None,
    late: bool = False,
) -> Summons:
    """Create and register a Summons; a later one releases e-mails that await a packet.

    It is registered with its annexes (rules O1, O2). Every summons after the first is a new version
    in people's calendars.
    """
    if version > 1:
        personal_links.send_without_packet(session, meeting, "ett nytt meddelande följde innan det var klart")
        meeting.calendar_sequence += 1
    summons = Summons(
        meeting_id=meeting.id,
        version=version,
        kind=kind,
        sent_at=clock.now(),
        sent_by=actor.name if actor else audit_log.SYSTEM_NAME,
        file_version_id=file.id if file else None,
        late=late,
    )
    session.add(summons)
    session.flush()
    annex_file_ids = [annex.file_version_id for annex in agenda.list_annexes(session, meeting.id)]
    register_records.register_record(
        session,
        actor=actor,
        case_id=meeting.case_id,
        direction=RecordDirection.OUT,
        counterpart=f"{recipient_count} kallade",
        content=f"{SUMMONS_WORDS[kind]}, sammanträde {meeting.day.text}",
        is_public=True,
        file_version_ids=tuple(dict.fromkeys([file.id, *annex_file_ids])) if file else (),
    )
    return summons


def build_summons_email(
    session: Session, meeting: Meeting, kind: SummonsKind, link: str, previous_summons: Summons | None
) -> Mailing:
    """Build what all e-mails of one summons share, keeping the calendar's organiser. Call it before ``ask_again``."""
    association = organisation_queries.get_association(session)
    # The organiser stays through all versions, or calendars take a later one for another's.
    previous_organiser = notifications.read_organiser(deliveries.find_last_calendar_invitation(session, meeting.id))
    convener = find_convener(session, meeting)
    convener_email = convener.email if convener else ""
    organiser = previous_organiser or association.email or convener_email or "kansliet@klubba.invalid"
    mailing = Mailing(kind, association.name, organiser, link)
    if not (previous_summons and (sent_time := previous_summons.data.get("tid"))):
        return mailing
    emailed = map_last_notified(session, meeting).get((Audience.SUMMONED, True))
    return replace(
        mailing,
        announced_day=get_announced_time(session, meeting, sent_time)["dag"],
        told=revision_text.describe_changes({"tid": sent_time}, {"tid": sent_time | emailed.as_time()})
        if emailed
        else (),
        asks_again=bool(list_outdated_reply_ids(session, meeting.id)),
    )


def _send_to_recipients(
    session: Session,
    meeting: Meeting,
    summons: Summons,
    summons_email: Mailing,
    people: Iterable[Convenee],
    reply_links: Mapping[int, str] = MappingProxyType({}),
    new_ids: Container[int] = frozenset(),
) -> None:
    """Add a recipient row for each person, and queue e-mail to those with an address.

    ``reply_links`` is keyed by person id. People in ``new_ids`` get it as a first summons, whatever
    it is to the others.
    """
    own_links = personal_links.map_personal_links(session, meeting) if summons.file_version_id else {}
    for person in people:
        message = None
        personal_email = summons_email
        if person.person_id in new_ids:
            personal_email = replace(personal_email, kind=SummonsKind.FIRST)
        if person.person_id in own_links:
            personal_email = replace(personal_email, link=own_links[person.person_id], own_link=True)
        if person.email:
            message = notifications.queue_summons(
                session,
                meeting=meeting,
                mailing=personal_email,
                person=person,
                summons=summons,
                reply_link=reply_links.get(person.person_id, ""),
            )
            session.flush()
        session.add(_build_recipient(summons, person, message.id if message else None))
    session.flush()


class Draft(NamedTuple):
    """The template context that a summons would be sent with, and the annexes that a revised one would renew."""

    context: dict[str, Any]
    renewed_annexes: Sequence[str] = ()


def build_draft(session: Session, meeting: Meeting, previous_summons: Summons | None) -> Draft:
    """Return the summons as it would be sent today, with the changes that the sending itself makes."""
    context = documents.build_summons_context(session, meeting, previous_summons)
    if not context["andringar"] or not _renews_annexes(previous_summons, context):
        return Draft(context)
    outdated = set(outdated_annexes(session, meeting))
    if not outdated:
        return Draft(context)
    names = [annex["text"] for item in context["arenden"] for annex in item["bilagor"] if annex["sha256"] in outdated]
    return Draft(documents.build_summons_context(session, meeting, previous_summons, outdated), names)


def build_draft_context(session: Session, meeting: Meeting) -> dict[str, Any]:
    """Return the template context that the summons would have today; nothing is stored."""
    return build_draft(session, meeting, queries.find_last_summons_with_document(session, meeting.id)).context


def render_draft_summons(session: Session, meeting: Meeting) -> Rendered:
    """Return the summons as Word, as it would be sent today; nothing is kept."""
    context = build_draft_context(session, meeting)
    start_of_day = datetime.combine(clock.today(), time(), clock.STOCKHOLM)  # it is dated, but not sent
    return files.render_document(session, KALLELSE, context, KALLELSE.properties(context, start_of_day))


def render_summons(session: Session, day: date, _paragraph: int | None) -> RenderedFile:
    """Return the board's summons of a day for the command line: the sent one, else a draft."""
    meeting = queries.get_meeting_on(session, day)
    sent = queries.find_last_summons_with_document(session, meeting.id)
    if sent is None or sent.file_version is None:
        return RenderedFile(
            files.name_as_draft(documents.summons_filename(meeting, 1)), render_draft_summons(session, meeting)
        )
    file = sent.file_version
    return RenderedFile(file.filename, Rendered(files.read_content(file), file.sha256, ()))


def cancel_meeting(
    session: Session, *, actor: Actor | None, meeting: Meeting, reason: str, link: str = "", carry: Collection[int] = ()
) -> None:
    """Cancel a meeting, requeue its matters, and e-mail those whom Klubba has summoned.

    ``carry`` has the ids of the meeting's own items that are to wait for another meeting.

    Raises:
        DomainError: ``meeting.no_reason`` on ``reason``; when the meeting has begun.
    """
    if not reason.strip():
        raise DomainError("meeting.no_reason", field="reason")
    queries.lock_meeting(session, meeting.id)
    last_notified.store_before_change(session, meeting)
    with syncing_previous_minutes(session, actor=actor, body_id=meeting.body_id):
        transition_meeting(
            session,
            actor=actor,
            meeting=meeting,
            event=MeetingEvent.CANCEL,
            sentence="ställde in sammanträdet",
            note_text=reason.strip(),
        )
    meeting.cancelled_because = reason.strip()
    requeue.return_matters(session, actor=actor, meeting=meeting, item_ids=carry)
    newest = deliveries.find_last_summons(session, meeting.id)
    if newest is None:
        return
    # The summons was sent outside Klubba, so the office notifies the recipients itself.
    if not deliveries.has_sent_from_klubba(session, meeting.id):
        meeting.calendar_sequence += 1
        summons_sent(session, actor, meeting)
        return
    outgoing.check_typed_text(session, meeting, reason=reason)
    kind = SummonsKind.CANCELLATION
    people = recipients_to_convenees(newest.recipients)
    cancellation = _create_summons(session, actor, meeting, kind, newest.version + 1, len(people))
    previous_summons = queries.find_last_summons_with_document(session, meeting.id)
    _send_to_recipients(
        session, meeting, cancellation, build_summons_email(session, meeting, kind, link, previous_summons), people
    )
    last_notified.mark_notified(session, meeting, [(Audience.SUMMONED, True), (Audience.NOTICE_BOARDS, True)])
    summons_sent(session, actor, meeting)


MEETING_PATH = "/sammantraden/{day}"

_record_audit = audit_log.Recorder("meeting")


log = logging.getLogger(__name__)


def record_opening(session: Session, *, summons_id: int, person_id: int) -> None:
    """Record the first time that a person opens a summons; later times change nothing.

    It is not a deliberate act, so it is left out of the meeting's audit log.
    """
    if deliveries.find_opened_at(session, summons_id=summons_id, person_id=person_id) is None:
        opening = SummonsOpening(summons_id=summons_id, person_id=person_id, first_at=clock.now())
        session.add(opening)
        session.flush()


def record_opening_separately(session: Session, *, summons_id: int, person_id: int) -> None:
    """Record that a person opened a summons, in its own transaction beside a read-only page."""
    if deliveries.find_opened_at(session, summons_id=summons_id, person_id=person_id) is not None:
        return
    try:
        with db.new_transaction() as write_session:
            record_opening(write_session, summons_id=summons_id, person_id=person_id)
    except IntegrityError, OperationalError:
        # Another tab was first, or the database is busy: no reason to keep anybody from reading.
        log.warning("Det gick inte att notera att kallelse %s har öppnats.", summons_id)
