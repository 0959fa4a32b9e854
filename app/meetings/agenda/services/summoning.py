"""Sending the summons: frozen, registered and mailed in one transaction (rule SUM)."""

from __future__ import annotations

import logging
from collections.abc import Container, Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import date, datetime, time, timedelta
from types import MappingProxyType
from typing import TYPE_CHECKING, Any, NamedTuple

from sqlalchemy import update
from sqlalchemy.exc import IntegrityError, OperationalError
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation_queries
from app.association.register import services as register
from app.association.register.domain import RecordDirection
from app.documents.files import services as files
from app.documents.files.services import RenderedFile
from app.documents.kinds import KALLELSE
from app.documents.screening import queries as screening_queries
from app.documents.screening import services as screening
from app.documents.word import Rendered
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.core.settings import absolute_url
from app.kernel.database import audit_log, db
from app.kernel.mail.outbox import messages_about
from app.kernel.text.swedish import pluralize
from app.meetings.agenda import documents as papers
from app.meetings.agenda import domain, notifications, queries
from app.meetings.agenda.domain import MeetingEvent, MeetingFacts, SummonsKind, changes
from app.meetings.agenda.domain.by_link import PACKET_WAIT
from app.meetings.agenda.domain.journey import annex_files, finds_in_summons
from app.meetings.agenda.models import (
    AgendaItem,
    Meeting,
    Summons,
    SummonsOpening,
    SummonsRecipient,
)
from app.meetings.agenda.notifications import REMINDER_SUBJECT_TYPE, Mailing
from app.meetings.agenda.queries import agenda, sending
from app.meetings.agenda.queries.meetings import Convenee, RecipientRow
from app.meetings.agenda.queries.sent import is_moved
from app.meetings.agenda.services import by_link
from app.meetings.agenda.services.agenda import (
    begin_agenda,
    following,
    step,
    update_case,
    wait_again,
)
from app.meetings.agenda.services.replying import LinkOf, ask

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion

summons_sent: Hook[[Session, Actor | None, Meeting], None] = Hook()
"""Called when a summons, a revised one or a cancellation has been sent, here or outside."""


class Concerned(NamedTuple):
    """Who is e-mailed a summons, who already has it, and who is no longer convened."""

    told: tuple[Convenee, ...]
    kept: tuple[SummonsRecipient, ...] = ()
    removed: tuple[Convenee, ...] = ()
    new: frozenset[int] = frozenset()  # the ids of those who have had no summons to the meeting

    @property
    def letters(self) -> int:
        """The number of people who are sent a summons or a cancellation."""
        return len(self.told) + len(self.removed)


def whom_it_concerns(
    called: Sequence[Convenee], newest: Summons | None, context: Mapping[str, Any]
) -> Concerned:
    """Work out who must be e-mailed this summons, given the ``newest`` one already sent."""
    had = {row.person_id: row for row in newest.recipients} if newest else {}
    now = {person.person_id for person in called}
    new = frozenset(now - had.keys())
    if newest is None or newest.file_version is None or newest.outside:
        return Concerned(tuple(called), new=new)
    removed = tuple(who_got(row for row in had.values() if row.person_id not in now))
    added = tuple(person for person in called if person.person_id in new)
    alike = changes.only_called_changed(newest.data, context)
    if not alike or not (added or removed):
        return Concerned(tuple(called), (), removed, new)
    return Concerned(added, tuple(had[one] for one in had if one in now), removed, new)


def who_got(rows: Iterable[SummonsRecipient]) -> list[Convenee]:
    """Convert a summons's recipients to convenees with their current names and addresses."""
    people = (row.person for row in rows)
    return [Convenee(one.id, one.name, "", "", one.email, required=True) for one in people]


def _got(
    sent: Summons, who: Convenee | SummonsRecipient, message_id: int | None
) -> SummonsRecipient:
    return SummonsRecipient(
        summons_id=sent.id,
        person_id=who.person_id,
        name=who.name,
        email=who.email,
        outbox_message_id=message_id,
    )


def _keep(session: Session, sent: Summons, kept: Iterable[SummonsRecipient]) -> None:
    """Copy unaffected recipients to the new summons, with their e-mail and opening time."""
    for row in kept:
        session.add(_got(sent, row, row.outbox_message_id))
        person_id = row.person_id
        read_at = sending.opened_at(session, summons_id=row.summons_id, person_id=person_id)
        if read_at is not None:
            read = SummonsOpening(summons_id=sent.id, person_id=person_id, first_at=read_at)
            session.add(read)
    session.flush()


def send_summons(
    session: Session,
    *,
    actor: Actor | None,
    meeting: Meeting,
    after_version: int,
    late_accepted: bool = False,
    link: str = "",
    reply_link: LinkOf | None = None,
    release_reason: str = "",
    with_packet: bool = False,
) -> Summons:
    """Freeze the summons, register it and queue one e-mail per recipient.

    ``after_version`` is the last version that the sender knew of: if a later one exists, it is
    returned and nothing is sent again. ``link`` is the URL of the meeting's page, and
    ``reply_link`` builds the reply URL from a token. Content that may be secret needs a login to
    read, unless ``release_reason`` says why it may go by plain e-mail. With ``with_packet`` the
    e-mails wait until the worker has built the packet.

    Raises:
        DomainError: on ``late_accepted`` when the sending is late and nobody has said that it
            shall be sent all the same (rule SUM); ``summons.nothing_changed``; what the
            meeting's machine says no to; why the packet cannot go with it.
    """
    queries.lock_meeting(session, meeting.id)
    newest = sending.last_summons(session, meeting.id)
    if newest is not None and newest.version > after_version:
        return newest
    late = _check_late(session, meeting, accepted=late_accepted)
    before = queries.last_document(session, meeting.id)
    context = papers.summons_context(session, meeting, before)
    if before and not context["andringar"]:
        raise DomainError("summons.nothing_changed")
    called = sending.convened(session, meeting)
    who = whom_it_concerns(called.everybody, newest, context)
    version = (newest.version if newest else 0) + 1
    _advance(session, actor, meeting, context, who, late=late)
    file = files.render_and_store(
        session,
        KALLELSE,
        context,
        actor=actor,
        filename=papers.summons_filename(meeting, version),
        title=f"Kallelse {meeting.day.text}",
        after=before.file_version if before else None,
    )
    keep_numbers(session, context)
    kind = SummonsKind.REVISED if before else SummonsKind.FIRST
    sent = _record(session, actor, meeting, kind, version, who.letters, file=file, late=late)
    closed = _stays_inside(session, actor, meeting, context, release_reason)
    letter = build_letter(session, meeting, kind, link, before)
    letter = replace(letter, context=context, closed=closed, file=None if closed else file)
    links = ask(session, meeting=meeting, called=called, link_of=reply_link)
    _mail(session, meeting, sent, letter, who.told, links, who.new)
    if with_packet:
        _wait_for_packet(session, actor, meeting, sent)
    _keep(session, sent, who.kept)
    gone = replace(letter, kind=SummonsKind.CANCELLATION, file=None)
    for person in who.removed:  # so that the meeting leaves their calendars
        if person.email:
            notifications.queue_summons(
                session, meeting=meeting, mailing=gone, person=person, sent=sent
            )
    summons_sent(session, actor, meeting)
    return sent


def _wait_for_packet(
    session: Session, actor: Actor | None, meeting: Meeting, sent: Summons
) -> None:
    if obstacle := by_link.obstacle(session, meeting, sent.data):
        raise obstacle
    for message in messages_about(session, subject_type=Summons.__tablename__, subject_id=sent.id):
        message.next_try_at = clock.now() + PACKET_WAIT
    by_link.packet_wanted(session, actor, meeting)


def _stays_inside(
    session: Session, actor: Actor | None, meeting: Meeting, context: dict[str, Any], reason: str
) -> bool:
    """Approve findings with the given reason; return whether the summons needs a login.

    Annexes always need one (rules O3, GDPR).
    """
    mailed = list(finds_in_summons(context))
    annexes = screening_queries.list_file_findings(
        session, annex_files(agenda.annexes(session, meeting.id))
    )
    screening.approve_findings(session, actor=actor, findings=[*mailed, *annexes], reason=reason)
    return bool(screening_queries.list_unapproved_findings(session, mailed))


def _check_late(session: Session, meeting: Meeting, *, accepted: bool) -> bool:
    """Return whether the summons is late; refuse unless that is accepted (rule SUM)."""
    days = organisation_queries.get_charter(session).summons_days
    late = domain.summons_is_late(meeting.held_on, clock.today(), days)
    if late and not accepted:
        last_day = domain.last_summons_day(meeting.held_on, days).isoformat()
        raise DomainError("summons.late", field="late_accepted", last_day=last_day, days=days)
    return late


def _advance(
    session: Session,
    actor: Actor | None,
    meeting: Meeting,
    context: dict[str, Any],
    who: Concerned,
    *,
    late: bool,
) -> None:
    begin_agenda(session, actor=actor, meeting=meeting)
    what = "reviderad kallelse" if context["reviderad"] else "kallelsen"
    sentence = f"skickade {what} till {pluralize(who.letters, 'en person', 'personer')}"
    sentence += ", senare än arbetsordningen säger" * late
    facts = MeetingFacts(items=len(context["arenden"]), recipients=len(who.told) + len(who.kept))
    event = MeetingEvent.SUMMON
    step(session, actor=actor, meeting=meeting, event=event, facts=facts, sentence=sentence)


def keep_numbers(session: Session, context: dict[str, Any]) -> None:
    """Store each item's number as sent, without bumping its version: it is no edit conflict."""
    for item in context["arenden"]:
        session.execute(
            update(AgendaItem)
            .where(AgendaItem.id == item["id"], AgendaItem.sent_as != item["nr"])
            .values(sent_as=item["nr"])
        )


def _record(
    session: Session,
    actor: Actor | None,
    meeting: Meeting,
    kind: SummonsKind,
    version: int,
    recipients: int,
    *,
    file: FileVersion | None = None,
    late: bool = False,
) -> Summons:
    """Create the Summons row, and register it with its annexes (rules O1, O2).

    Every summons after the first is a new version in people's calendars.
    """
    if version > 1:
        by_link.let_go(session, meeting, "ett nytt meddelande följde innan det var klart")
        meeting.calendar_sequence += 1
    sent = Summons(
        meeting_id=meeting.id,
        version=version,
        kind=kind,
        sent_at=clock.now(),
        sent_by=actor.name if actor else audit_log.SYSTEM_NAME,
        file_version_id=file.id if file else None,
        late=late,
    )
    session.add(sent)
    session.flush()
    annexes = [paper.file_version_id for paper in agenda.annexes(session, meeting.id)]
    register.register_record(
        session,
        actor=actor,
        case_id=meeting.case_id,
        direction=RecordDirection.OUT,
        counterpart=f"{recipients} sammankallade",
        content=f"{domain.SUMMONS_WORDS[kind]}, sammanträde {meeting.day.text}",
        is_public=True,
        file_version_ids=tuple(dict.fromkeys([file.id, *annexes])) if file else (),
    )
    return sent


def build_letter(
    session: Session, meeting: Meeting, kind: SummonsKind, link: str, before: Summons | None
) -> Mailing:
    association = organisation_queries.get_association(session)
    # The organiser stays through all versions, or calendars take a later one for another's.
    known = notifications.read_organiser(sending.last_invitation(session, meeting.id))
    called_by = meeting.convener.email if meeting.convener else ""
    organiser = known or association.email or called_by or "kansliet@klubba.invalid"
    return Mailing(kind, association.name, organiser, link, before.data if before else {})


def _mail(
    session: Session,
    meeting: Meeting,
    sent: Summons,
    letter: Mailing,
    people: Iterable[Convenee],
    links: Mapping[int, str] = MappingProxyType({}),
    new: Container[int] = frozenset(),
) -> None:
    """Add a recipient row for each person, and queue e-mail to those with an address.

    ``reply_links`` is keyed by person id. People in ``new_ids`` get it as a first summons, whatever
    it is to the others.
    """
    own_links = by_link.links(session, meeting) if sent.file_version_id else {}
    for person in people:
        message = None
        own = replace(letter, kind=SummonsKind.FIRST) if person.person_id in new else letter
        if person.person_id in own_links:
            own = replace(own, link=own_links[person.person_id], own_link=True)
        if person.email:
            message = notifications.queue_summons(
                session,
                meeting=meeting,
                mailing=own,
                person=person,
                sent=sent,
                reply_link=links.get(person.person_id, ""),
            )
            session.flush()
        session.add(_got(sent, person, message.id if message else None))
    session.flush()


def summons_data(session: Session, meeting: Meeting) -> dict[str, Any]:
    """Return the template context that the summons would have today; nothing is stored."""
    return papers.summons_context(session, meeting, queries.last_document(session, meeting.id))


def draft_summons(session: Session, meeting: Meeting) -> Rendered:
    """Return the summons as Word, as it would be sent today; nothing is kept."""
    context = summons_data(session, meeting)
    begun = datetime.combine(clock.today(), time(), clock.STOCKHOLM)  # it is dated, but not sent
    return files.render_document(session, KALLELSE, context, KALLELSE.properties(context, begun))


def render_summons(session: Session, day: date, _paragraph: int | None) -> RenderedFile:
    """Return the board's summons of a day for the command line: the sent one, else a draft."""
    meeting = queries.meeting_on(session, day)
    sent = queries.last_document(session, meeting.id)
    if sent is None or sent.file_version is None:
        return RenderedFile(papers.summons_filename(meeting, 1), draft_summons(session, meeting))
    file = sent.file_version
    return RenderedFile(file.filename, Rendered(files.read_content(file), file.sha256, ()))


def cancel_meeting(
    session: Session, *, actor: Actor | None, meeting: Meeting, reason: str, link: str = ""
) -> None:
    """Cancel a meeting that has not begun, and e-mail the recipients of its summons.

    Raises:
        DomainError: ``meeting.no_reason`` on ``reason``; when the meeting has begun.
    """
    if not reason.strip():
        raise DomainError("meeting.no_reason", field="reason")
    queries.lock_meeting(session, meeting.id)
    matters = queries.taken_up_at(session, meeting.id)
    with following(session, actor=actor, body_id=meeting.body_id):
        step(
            session,
            actor=actor,
            meeting=meeting,
            event=MeetingEvent.CANCEL,
            sentence="ställde in sammanträdet",
            note_text=reason.strip(),
            matters=[[matter.id, matter.agenda_item_id] for matter in matters],
        )
    meeting.cancelled_because = reason.strip()
    for case_id in agenda.cases_on_agenda(session, meeting.id):
        update_case(session, actor=actor, case_id=case_id)
    wait_again(session, matters)
    newest = sending.last_summons(session, meeting.id)
    if newest is None:
        return
    # the office notifies them itself
    if not sending.has_sent_from_klubba(session, meeting.id):
        meeting.calendar_sequence += 1
        summons_sent(session, actor, meeting)
        return
    kind = SummonsKind.CANCELLATION
    people = who_got(newest.recipients)
    sent = _record(session, actor, meeting, kind, newest.version + 1, len(people))
    before = queries.last_document(session, meeting.id)
    _mail(session, meeting, sent, build_letter(session, meeting, kind, link, before), people)
    summons_sent(session, actor, meeting)


MORNING = 7  # the hour in Sweden before which nobody is reminded
MEETING_PATH = "/sammantraden/{day}"

_note = audit_log.Recorder("meeting")


def set_reminder(session: Session, *, actor: Actor | None, meeting: Meeting, wanted: bool) -> None:
    """Turn on or off the e-mail reminder to people who have not opened the summons."""
    if meeting.remind_unopened is wanted:
        return
    meeting.remind_unopened = wanted
    act = "slog på" if wanted else "slog av"
    sentence = f"{act} påminnelsen till dem som inte har öppnat kallelsen"
    _note(session, actor, meeting, "reminder", sentence)


def remind_unopened(session: Session) -> None:
    """Send the due reminders to people who have not opened a summons; run by the worker.

    Safe to run again: nobody is reminded twice about the same meeting.
    """
    if clock.local_now().hour < MORNING:
        return
    today = clock.today()
    days = organisation_queries.get_charter(session).summons_reminder_days
    tomorrow, last = today + timedelta(days=1), today + timedelta(days=days)
    for meeting in sending.to_remind(session, first=tomorrow, last=last):
        _remind(session, meeting)


def _remind(session: Session, meeting: Meeting) -> None:
    queries.lock_meeting(session, meeting.id)
    sent = queries.last_document(session, meeting.id)
    if sent is None or sent.outside:
        return
    if is_moved(meeting, sent):  # the reminder would name the wrong day
        return
    link = absolute_url(MEETING_PATH.format(day=meeting.day.slug))
    people = list(_unopened(session, meeting, sending.deliveries(session, sent.id)))
    own_links = by_link.links(session, meeting)
    for person in people:
        own = own_links.get(person.person_id, link)
        notifications.queue_reminder(session, meeting=meeting, sent=sent, person=person, link=own)
    if people:
        who = pluralize(len(people), "en person", "personer")
        sentence = f"påminde {who} som inte hade öppnat kallelsen"
        _note(session, None, meeting, "reminded", sentence)


def _unopened(
    session: Session, meeting: Meeting, rows: Iterable[RecipientRow]
) -> Iterable[Convenee]:
    """Yield the convened people who have not opened the summons or been reminded before."""
    reminded = {
        message.recipient
        for message in messages_about(
            session, subject_type=REMINDER_SUBJECT_TYPE, subject_id=meeting.id
        )
    }
    convened = sending.convened(session, meeting)
    expected = (*convened.regulars, *convened.substitutes, *convened.others)
    waiting = {row.person_id for row in rows if row.opened_at is None}
    for person in expected:
        if person.person_id in waiting and person.email and person.email not in reminded:
            yield person


log = logging.getLogger(__name__)


def note_opened(session: Session, *, summons_id: int, person_id: int) -> None:
    """Record the first time that a person opens a summons; later times change nothing.

    It is not a deliberate act, so it is left out of the meeting's audit log.
    """
    if sending.opened_at(session, summons_id=summons_id, person_id=person_id) is None:
        made = SummonsOpening(summons_id=summons_id, person_id=person_id, first_at=clock.now())
        session.add(made)
        session.flush()


def remember_opening(session: Session, *, summons_id: int, person_id: int) -> None:
    """Record that a person opened a summons, in its own transaction beside a read-only page."""
    if sending.opened_at(session, summons_id=summons_id, person_id=person_id) is not None:
        return
    try:
        with db.new_transaction() as own:
            note_opened(own, summons_id=summons_id, person_id=person_id)
    except (IntegrityError, OperationalError):
        # Another tab was first, or the database is busy: no reason to keep anybody from reading.
        log.warning("Det gick inte att notera att kallelse %s har öppnats.", summons_id)
