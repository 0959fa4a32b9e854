"""Send a preparatory group's summons, cancellation and meeting notes, and register each in its case (rule O2).

A fingerprint of the text and the files identifies a version. Sending an unchanged version again reaches only new
recipients, while a changed one goes to everybody. The registered text gives an application only its case number, so
that a later secrecy mark does not concern it. A member's e-mail also names those that are not confidential.

A *sending* is one registered version. A *consultation* is a meeting with the member organisations (medlemssamråd).
``check_typed_text`` refuses a personnummer, and asks the user about any confidential words.
"""

import hashlib
import json
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from datetime import date
from functools import partial
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.bounces.services import Misaddressed
from app.association.organisation import queries as organisation
from app.association.outgoing.services import approve_reviewed_file, check_typed_text
from app.association.personal_links.services import replace_token
from app.association.register.domain.records import RecordDirection
from app.association.register.services import cases as register_cases
from app.association.register.services import records as register_records
from app.documents.files import services as files
from app.documents.kinds import GRUPPRAPPORT
from app.funding.applications.models import GroupMeeting
from app.funding.preparation import documents, queries
from app.funding.preparation.domain import SendingKind
from app.funding.preparation.models import GroupRecipient, GroupSending
from app.funding.preparation.queries import group_meetings as meeting_queries
from app.funding.preparation.queries import summonses as summons_queries
from app.funding.preparation.services.group_meeting import recipients
from app.funding.preparation.services.group_meeting.calendar_events import add_invitation, explain_declining
from app.funding.preparation.services.group_meeting.summons_content import require_not_cancelled
from app.funding.preparation.services.opinions import opinion_requests
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log, db
from app.kernel.mail.outbox import to_attachment
from app.kernel.mail.templates import Email, queue_rendered, render_email, render_text
from app.kernel.text.rich.stored_text import spell_out_links
from app.meetings.calendar import services as calendar
from app.meetings.calendar.domain import DutyKind

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion

_record_audit = audit_log.Recorder("group_meeting")


@dataclass(frozen=True, slots=True)
class Draft:
    """The summons or the notes as they would be sent now. ``earlier`` is the latest sending of the same kind."""

    text: str
    names: dict[str, str]  # by address
    unreachable: list[str]  # the names of recipients who cannot be e-mailed
    fingerprint: str
    earlier: GroupSending | None

    @property
    def is_sent(self) -> bool:
        return self.earlier is not None and self.earlier.fingerprint == self.fingerprint

    @property
    def newcomers(self) -> dict[str, str]:
        """The names, by address, of the recipients who have not been sent this version."""
        reached = recipients.map_names(self.earlier.recipients) if self.earlier and self.is_sent else {}
        return {address: name for address, name in self.names.items() if address not in reached}


def _build_draft(session: Session, meeting: GroupMeeting, text: str, earlier: GroupSending | None) -> Draft:
    people = recipients.list_recipients(session, meeting)
    file_ids = [file.file_version_id for file in summons_queries.list_point_files(session, meeting.id)]
    fingerprint = hashlib.sha256(json.dumps([text, file_ids]).encode()).hexdigest()
    unreachable = [person.name for person in people if not person.email]
    return Draft(text, recipients.map_names(people), unreachable, fingerprint, earlier)


def _render_agenda(session: Session, meeting: GroupMeeting, titles: Mapping[str, str]) -> str:
    """Render the time, the place and the agenda. ``titles`` has the applications to name, by case number."""
    return render_text(
        "funding/preparation/email/_agenda.txt",
        meeting=meeting,
        points=summons_queries.list_points(session, meeting.id),
        numbers=summons_queries.list_case_numbers(session, meeting.id),
        titles=titles,
    )


def draft_summons(session: Session, meeting: GroupMeeting) -> Draft:
    text = _render_agenda(session, meeting, {})
    return _build_draft(session, meeting, text, summons_queries.find_summons(session, meeting.id))


def draft_notes(session: Session, meeting: GroupMeeting) -> Draft:
    context = documents.build_notes_context(session, meeting)
    text = json.dumps([context[name] for name in ("motesdag", "plats", "narvarande", "franvarande", "ovrigt")])
    return _build_draft(session, meeting, text, summons_queries.find_sending(session, meeting.id, SendingKind.NOTES))


def is_update_due(session: Session, meeting: GroupMeeting) -> bool:
    """Return whether a coming meeting has been summoned, and some recipient lacks the present version."""
    is_summoned = bool(meeting.calendar_sequence)  # it grows with each calendar invitation or cancellation
    has_report = bool(meeting.file_version_id)
    is_coming = meeting.held_on >= clock.today() and not (meeting.is_cancelled or has_report)
    if not (is_summoned and is_coming) or summons_queries.find_sending(session, meeting.id, SendingKind.NOTES):
        return False
    return bool(draft_summons(session, meeting).newcomers)


def list_misaddressed(session: Session) -> Iterator[Misaddressed]:
    """Yield the unchanged summonses that went to an address which is no longer a recipient's."""
    for meeting in summons_queries.list_summoned_meetings(session, clock.today()):
        draft = draft_summons(session, meeting)
        has_former = recipients.map_summoned(session, meeting).keys() - draft.names.keys()
        if has_former and draft.is_sent and is_update_due(session, meeting):
            send = partial(send_summons, session, meeting_id=meeting.id)
            yield Misaddressed(f"Kallelse: {meeting.name} {meeting.held_on}", list(draft.newcomers), send)


def send_summons(session: Session, *, actor: Actor, meeting_id: int) -> int:
    """Send the summons to the recipients who lack this version, and return their number."""
    meeting = require_not_cancelled(meeting_queries.lock_group_meeting(session, meeting_id))
    if meeting.held_on < clock.today():
        raise DomainError("group.has_been")
    if meeting.starts_at is None:
        raise DomainError("group.hours_missing")
    draft = draft_summons(session, meeting)
    names = _require_unsent_recipients(draft)
    # Leave out the video meeting's link, whose digits may look like a personnummer.
    check_typed_text(session, meeting, summons=draft.text.replace(meeting.digital_link, ""))
    dismiss_former(session, meeting)
    already_summoned = recipients.map_summoned(session, meeting)
    meeting.calendar_sequence += 1
    # Keep the first organiser address. If it changed, calendars would treat an update as another person's meeting.
    meeting.calendar_organiser = (
        meeting.calendar_organiser or organisation.get_association(session).email or "kansliet@klubba.invalid"
    )
    if draft.earlier and draft.is_sent:  # an unchanged version for new recipients is not registered again
        sending = draft.earlier
    else:
        title = "Uppdaterad kallelse" if draft.earlier else "Kallelse"
        sending = _register_text(session, actor, meeting, SendingKind.SUMMONS, title, draft.text, draft.fingerprint)
        approve_reviewed_file(session, actor, sending.file_version)
        _register_files(session, actor, meeting)
    rounds = queries.list_meeting_rounds(session, meeting.id)
    secret_ids = queries.filter_confidential_ids(session, [round_.application_id for round_ in rounds])
    titles = {r.application.case_number: r.application.title for r in rounds if r.application_id not in secret_ids}
    agenda = _render_agenda(session, meeting, titles)
    for round_ in rounds:
        round_.awaits_summons = False
    due_days = [r.due_on or meeting.held_on for r in rounds if r.open and not r.meeting_only]
    due_on = min((day for day in due_days if day >= clock.today()), default=None)
    for address, name in names.items():
        is_member = bool(recipients.list_seats(session, meeting.body_id, address))
        email = render_email(
            "funding/preparation/email/summons.txt",
            group=meeting.name,
            day=meeting.held_on,
            is_update=address in already_summoned,
            is_consultation=meeting.is_consultation,
            agenda=agenda if is_member else draft.text,
            declining=explain_declining(session, meeting, address),
            link=_issue_link(sending, address, name),
            due_on=due_on if is_member else None,
        )
        _queue(session, sending, email, {address: name})
    _record_audit(session, actor, meeting, "summon", f"skickade kallelsen till {len(names)} mottagare")
    return len(names)


def skip_summons(session: Session, *, actor: Actor, meeting_id: int) -> None:
    """Record that the group is summoned outside Klubba, and send the requests that waited for the summons."""
    meeting = meeting_queries.lock_group_meeting(session, meeting_id)
    meeting.is_summoned_elsewhere = True
    _record_audit(session, actor, meeting, "save", "angav att gruppen kallas på annat sätt")
    opinion_requests.request_unless_summons_is_due(session, queries.list_meeting_rounds(session, meeting.id))


def dismiss_former(session: Session, meeting: GroupMeeting) -> None:
    """Send a cancellation to the people who were summoned to a coming meeting but are not among its recipients now."""
    summons = summons_queries.find_summons(session, meeting.id)
    if summons is None or meeting.held_on < clock.today():
        return
    names = recipients.map_names(recipients.list_recipients(session, meeting))
    summoned = recipients.map_summoned(session, meeting)
    former = {address: name for address, name in summoned.items() if address not in names}
    for row in summons.recipients:
        row.is_dismissed = row.email in former
    session.flush()
    session.expire(summons, ["recipients"])  # the relationship leaves out dismissed rows when it is loaded again
    if former:
        meeting.calendar_sequence += 1
        _queue(session, summons, _render_cancellation(meeting, summons.held_on), former, is_cancelled=True)


def cancel_meeting(session: Session, *, actor: Actor, meeting_id: int, tell: bool = False) -> int:
    """Cancel a meeting, and return the number of people notified. Its applications wait for another meeting.

    Those whom Klubba has given the day are always notified. With ``tell``, so is a group that has not been summoned.
    """
    meeting = require_not_cancelled(meeting_queries.lock_group_meeting(session, meeting_id))
    rounds = queries.list_meeting_rounds(session, meeting.id)
    is_written_up = meeting.file_version_id or summons_queries.find_sending(session, meeting.id, SendingKind.NOTES)
    if is_written_up or any(round_.position for round_ in rounds):
        raise DomainError("group.was_held")
    notified = recipients.map_notified(session, meeting, rounds, assumes_known=tell)
    for round_ in rounds:
        opinion_requests.leave_summons(round_)
        round_.meeting, round_.has_lost_meeting = None, True
    meeting.is_cancelled = True
    opinion_requests.request_unless_summons_is_due(session, rounds)
    _record_audit(session, actor, meeting, "cancel", "ställde in mötet")
    summons = summons_queries.find_summons(session, meeting.id)
    if not notified:
        return 0
    if summons:
        meeting.calendar_sequence += 1
    email = _render_cancellation(meeting, (summons or meeting).held_on)
    sending = _register_text(session, actor, meeting, SendingKind.CANCELLATION, "Inställt möte", email.text)
    _queue(session, sending, email, notified, is_cancelled=True)
    return len(notified)


def reinstate_meeting(session: Session, *, actor: Actor, meeting_id: int) -> None:
    meeting = meeting_queries.lock_group_meeting(session, meeting_id)
    meeting.is_cancelled = False
    _record_audit(session, actor, meeting, "reinstate", "angav att mötet ska hållas")


def is_too_early_for_notes(meeting: GroupMeeting) -> bool:
    return meeting.held_on > clock.today() or not meeting.present


def send_notes(session: Session, *, actor: Actor, meeting_id: int, marks_duty: bool = False) -> int:
    """Render, register and send the notes to the recipients who lack this version, and return their number."""
    meeting = require_not_cancelled(meeting_queries.lock_group_meeting(session, meeting_id))
    if is_too_early_for_notes(meeting):
        raise DomainError("group.notes_too_early")
    draft = draft_notes(session, meeting)
    names = _require_unsent_recipients(draft) if draft.is_sent else draft.names
    texts = [text for point in summons_queries.list_points(session, meeting.id) for text in (point.heading, point.note)]
    texts += [meeting.place, meeting.present, meeting.other_points]
    text = "\n".join(map(spell_out_links, texts))
    check_typed_text(session, meeting, notes=text)
    sending = draft.earlier if draft.earlier and draft.is_sent else _register_notes(session, actor, meeting, draft)
    approve_reviewed_file(session, actor, sending.file_version)
    for address, name in names.items():
        email = render_email(
            "funding/preparation/email/notes.txt",
            group=meeting.name,
            day=meeting.held_on,
            is_consultation=meeting.is_consultation,
            version=sending.file_version.number,
            link=_issue_link(sending, address, name),
        )
        _queue(session, sending, email, {address: name})
    _record_audit(session, actor, meeting, "notes", f"skickade anteckningarna till {len(names)} mottagare")
    if marks_duty and meeting.is_consultation:  # tick off the yearly consultation with the members
        day = meeting.held_on
        reference = f"Ärende {meeting.case_number}"
        calendar.mark_duty(
            session, actor=actor, year=day.year, kind=DutyKind.CONSULTATION, done_on=day, reference=reference
        )
    return len(names)


def announce_report(session: Session, meeting: GroupMeeting, names: Mapping[str, str]) -> None:
    """E-mail the group's members a personal link to the meeting's page, which decides who may read the report."""
    sending = _add_sending(session, meeting, SendingKind.REPORT, db.require(meeting.file_version), "")
    for address, name in names.items():
        link = _issue_link(sending, address, name)
        email = render_email(
            "funding/preparation/email/report_ready.txt", group=meeting.name, day=meeting.held_on, link=link
        )
        _queue(session, sending, email, {address: name})


def _require_unsent_recipients(draft: Draft) -> dict[str, str]:
    if not draft.newcomers:
        raise DomainError("group.already_sent" if draft.is_sent else "group.no_recipients")
    return draft.newcomers


def get_or_open_case_id(session: Session, actor: Actor, meeting: GroupMeeting) -> int:
    if meeting.case is None:
        meeting.case = register_cases.open_case(
            session, actor=actor, heading=_build_case_heading(meeting, meeting.held_on)
        )
    return meeting.case.id


def _build_case_heading(meeting: GroupMeeting, day: date) -> str:
    return f"{meeting.name} {day}" if meeting.is_consultation else f"Möte i {meeting.name} {day}"


def redate_case(session: Session, actor: Actor, meeting: GroupMeeting, earlier_day: date) -> None:
    """Put a moved meeting's day in its case's heading, unless the office has reworded it."""
    if meeting.case:
        headings = (_build_case_heading(meeting, earlier_day), _build_case_heading(meeting, meeting.held_on))
        register_cases.follow_source(session, actor, meeting.case, heading=headings)


def _register(session: Session, actor: Actor, meeting: GroupMeeting, title: str, file: FileVersion) -> None:
    register_records.register_record(
        session,
        actor=actor,
        case_id=get_or_open_case_id(session, actor, meeting),
        content=f"{title}, {meeting.name} {meeting.held_on}",
        direction=RecordDirection.OUT,
        counterpart="Medlemmarna" if meeting.is_consultation else meeting.name,
        file_version_ids=[file.id],
    )


def _add_sending(
    session: Session, meeting: GroupMeeting, kind: SendingKind, file: FileVersion, fingerprint: str
) -> GroupSending:
    sending = GroupSending(
        meeting=meeting,
        kind=kind,
        held_on=meeting.held_on,
        sent_at=clock.now(),
        file_version=file,
        fingerprint=fingerprint,
    )
    session.add(sending)
    session.flush()
    return sending


def _register_text(
    session: Session,
    actor: Actor,
    meeting: GroupMeeting,
    kind: SendingKind,
    title: str,
    text: str,
    fingerprint: str = "",
) -> GroupSending:
    filename = f"{title} {meeting.held_on}.txt"
    file = files.store_message(session, actor=actor, title=title, filename=filename, content=text.encode(), sources=())
    _register(session, actor, meeting, title, file)
    sending = _add_sending(session, meeting, kind, file, fingerprint)
    points = summons_queries.list_points(session, meeting.id) if kind is SendingKind.SUMMONS else []
    files.link_sources(session, file, [(sending, ""), *((point, "heading") for point in points)])
    return sending


def _register_notes(session: Session, actor: Actor, meeting: GroupMeeting, draft: Draft) -> GroupSending:
    get_or_open_case_id(session, actor, meeting)  # the document prints its number
    file = files.render_and_store(
        session,
        GRUPPRAPPORT,
        documents.build_notes_context(session, meeting),
        actor=actor,
        filename=documents.build_filename("Anteckningar", meeting.name, meeting.held_on),
        after=draft.earlier.file_version if draft.earlier else None,
    )
    _register(session, actor, meeting, "Anteckningar", file)
    _register_files(session, actor, meeting)
    return _add_sending(session, meeting, SendingKind.NOTES, file, draft.fingerprint)


def _register_files(session: Session, actor: Actor, meeting: GroupMeeting) -> None:
    """Give each new file a record of its own, so that it can be marked or erased alone."""
    for file in summons_queries.list_point_files(session, meeting.id):
        if file.sent_under is None:  # the number of the point that it was last sent under
            _register(session, actor, meeting, f"Bilaga till punkt {file.point.position}", file.file_version)
        file.sent_under = file.point.position


def _issue_link(sending: GroupSending, address: str, name: str) -> str:
    recipient = GroupRecipient(email=address, name=name)
    link = replace_token(recipients.PATH, recipient)
    sending.recipients.append(recipient)
    return link


def _render_cancellation(meeting: GroupMeeting, day: date) -> Email:
    return render_email("funding/preparation/email/cancelled.txt", meeting=meeting, day=day)


def _queue(
    session: Session, sending: GroupSending, email: Email, names: Mapping[str, str], *, is_cancelled: bool = False
) -> None:
    sender = accounts.get_sender_name(session)
    is_notes = sending.kind is SendingKind.NOTES
    for address, name in names.items():
        message = queue_rendered(
            session,
            email,
            sender=sender,
            address=address,
            name=name,
            subject_type=sending.__tablename__,
            subject_id=sending.id,
            attachments=[to_attachment(sending.file_version)] if is_notes else (),
        )
        if sending.kind in {SendingKind.SUMMONS, SendingKind.CANCELLATION} and sending.meeting.calendar_sequence:
            add_invitation(session, message, sending.meeting, sender=sender, is_cancelled=is_cancelled)
