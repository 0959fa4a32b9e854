"""Routes to preview, send and read the summons, and to follow its delivery."""

from collections.abc import Sequence
from datetime import date
from typing import Any

from flask import render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts.services.send_check import check_before_send
from app.association.bounces.services import is_written_anew
from app.association.organisation.domain.permissions import MANAGE_ASSOCIATION
from app.association.organisation.queries import settings as settings_queries
from app.documents.confirmations import queries as confirmations
from app.documents.files.domain import DOCX
from app.documents.screening import queries as screening
from app.documents.screening.domain import Unscreened
from app.kernel.core import clock
from app.kernel.core.errors import format_error
from app.kernel.core.settings import absolute_url, settings
from app.kernel.database import db, edit_conflicts
from app.kernel.http import ui
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import ViewResponse, download, download_stored, flash_and_redirect, redirect_to
from app.kernel.mail import statuses
from app.kernel.mail.outbox import OutboxMessage, get_status
from app.kernel.text.margin_notes import Note
from app.kernel.text.swedish import pluralize
from app.meetings.agenda import queries, services
from app.meetings.agenda.domain.annexes.annex_withdrawal import hide_withdrawn_titles
from app.meetings.agenda.domain.meeting import progress
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN, MeetingState
from app.meetings.agenda.domain.summons import deadline, replies, revision_text
from app.meetings.agenda.domain.summons.kinds import InviteePart
from app.meetings.agenda.forms import SendForm
from app.meetings.agenda.models import Meeting, Summons
from app.meetings.agenda.policies import PLAN_MEETINGS, READ_AGENDA
from app.meetings.agenda.queries.items.agenda import list_annexes, load_agenda
from app.meetings.agenda.queries.meeting.meetings import RecipientRow
from app.meetings.agenda.queries.meeting.time_and_place import get_announced_time
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.queries.summons.addresses import find_summoned_meeting
from app.meetings.agenda.queries.summons.personal_links import (
    list_link_reader_ids,
    list_person_ids_with_login,
    list_summons_findings,
)
from app.meetings.agenda.queries.summons.sent_papers import find_sent_papers, list_settled_items
from app.meetings.agenda.routes import get_authorized_meeting, page_helpers, pages
from app.meetings.agenda.routes.annexes import annex_pages
from app.meetings.agenda.routes.items.case_links import list_link_notes
from app.meetings.agenda.routes.summons import summons_notes
from app.meetings.agenda.services.meeting import conveners
from app.meetings.agenda.services.summons import guests, personal_links, reminders, send_summons
from app.meetings.agenda.services.summons import resend_summons as summons_services
from app.meetings.agenda.services.summons.replies import build_reply_url
from app.meetings.packets import routes as packet_routes

_SUMMONS = "/<day:day>/kallelse"
_VERSION = f"{_SUMMONS}/<int:version>"


def record_opened(summons_id: int) -> None:
    """Record that the current user has opened this summons."""
    send_summons.record_opening_separately(db.session(), summons_id=summons_id, person_id=require_actor().person_id)


StatusCell = tuple[str, str, str]
"""A mark, a word beside it, and more about it."""


def _build_recipient_rows(meeting: Meeting, sent_summons_row: Summons) -> list[dict[str, Any]]:
    """Build a table row for each recipient: delivery, opening and reply."""
    session = db.session()
    answers = {row.person_id: row.answer for row in queries.list_replies(session, meeting.id)}
    return [
        {
            "person_id": row.person_id,
            "name": row.name,
            "letter": _describe_delivery(row),
            "refused": row.message_id if row.letter.state in statuses.UNDELIVERED_STATES else None,
            "is_stopped": row.letter.is_stopped,
            "is_bounced": row.letter.is_bounced,
            "opened": _describe_opening(row),
            "answer": (*replies.describe_answer(answers[row.person_id]), "") if row.person_id in answers else None,
        }
        for row in deliveries.list_deliveries(session, sent_summons_row.id)
    ]


def find_stopped_summons_url(session: Session, message: OutboxMessage) -> str | None:
    """Return the page where a stopped or bounced summons is sent anew. Subscribes to ``addressed_at``."""
    is_sent_anew = get_status(message).is_stopped or is_written_anew(session, message)
    meeting = find_summoned_meeting(session, message) if is_sent_anew else None
    return url_for("meetings.summons", day=meeting.day) if meeting else None


def _describe_delivery(row: RecipientRow) -> StatusCell:
    """Return the mark, label and details of a recipient's e-mail delivery."""
    if not row.email:
        return "info", "På papper", ""
    delivery = row.letter
    when = f", {ui.date_and_time(row.gone_at)}" if row.gone_at else ""
    return delivery.mark, delivery.word, f"{row.email}{when}{delivery.why and '. '}{delivery.why}"


def _describe_opening(row: RecipientRow) -> StatusCell:
    """Return the mark, label and details of whether a recipient has opened the summons."""
    if row.opened_at:
        return "done", "Öppnad", ui.date_and_time(row.opened_at)
    if row.opened_earlier:
        return "warning", "Inte öppnad", "Har läst en tidigare version"
    return "coming", "Inte öppnad", ""


def build_reminder_context(meeting: Meeting, *, is_to_be_sent: bool) -> dict[str, Any]:
    """Return whether a reminder is wanted, and on which day it is sent, if any."""
    session = db.session()
    return {
        "wanted": meeting.remind_unopened,
        "day": reminders.find_reminder_day(session, meeting, is_to_be_sent=is_to_be_sent),
        "days": settings_queries.get_charter(session).summons_reminder_days,
    }


@pages.post(f"{_SUMMONS}/paminnelse")
@requires(PLAN_MEETINGS)
def remind_unopened(day: date) -> ViewResponse:
    """Turn on or off the reminder to recipients who have not opened the summons."""
    meeting = get_authorized_meeting(day, PLAN_MEETINGS)
    enabled = request.form.get("wanted") == "1"
    with db.transaction() as session:
        reminders.set_reminder(session, actor=require_actor(), meeting=meeting, enabled=enabled)
    message = "Påminnelsen är påslagen." if enabled else "Påminnelsen är avstängd."
    return flash_and_redirect(message, "meetings.summons", day=day)


@pages.post(f"{_SUMMONS}/skicka-igen")
@requires(PLAN_MEETINGS)
def resend_summons(day: date) -> ViewResponse:
    """Send the summons to those whom it has not reached; a second click sends nothing."""
    meeting = get_authorized_meeting(day, PLAN_MEETINGS)
    link = absolute_url(url_for("meetings.workspace", day=day))
    with db.transaction() as session:
        people = summons_services.resend_summons(session, actor=require_actor(), meeting=meeting, link=link)
    addresses = ", ".join(person.email for person in people)
    message = f"Kallelsen skickas till {addresses}." if people else "Inget nytt behövde skickas."
    return flash_and_redirect(message, "meetings.summons", day=day)


@pages.post(f"{_SUMMONS}/egna-lankar")
@requires(MANAGE_ASSOCIATION)
def turn_on_links(day: date) -> ViewResponse:
    """Turn on the setting that gives everybody who is summoned a link to the papers."""
    get_authorized_meeting(day, PLAN_MEETINGS)
    with db.transaction() as session:
        personal_links.turn_on_links(session, actor=require_actor())
    message = "Länken i kallelsen öppnar nu handlingarna utan inloggning."
    return flash_and_redirect(message, "meetings.summons", day=day)


@pages.get(_SUMMONS)
@requires(READ_AGENDA)
def summons(day: date) -> ViewResponse:
    """Show the office a preview while the agenda is open; else show the sent summons."""
    meeting = get_authorized_meeting(day, READ_AGENDA)
    if meeting.needs_notes:
        return redirect_to("meetings.workspace", day=day)
    if require_actor().may(PLAN_MEETINGS, meeting) and meeting.state in AGENDA_OPEN:
        return _render_preview(meeting, SendForm())
    last_sent = queries.find_last_summons_with_document(db.session(), meeting.id)
    if last_sent is None:
        return render_template(
            "meetings/agenda/unsent.html",
            meeting=meeting,
            held=meeting.state not in {*AGENDA_OPEN, MeetingState.CANCELLED},
            sendings=[*map(page_helpers.build_summons_view, deliveries.list_summonses(db.session(), meeting.id))],
        )
    return _render_sent_summons(meeting, last_sent)


def _build_send_form(meeting: Meeting) -> SendForm:
    """Build the send form with the content's current version, to detect later edits.

    If the summons has been sent since the page was shown, the submitted version is accepted.
    """
    session = db.session()
    context = send_summons.build_draft_context(session, meeting)
    form = SendForm(version=edit_conflicts.content_version(context))
    newest = deliveries.find_last_summons(session, meeting.id)
    if newest and newest.version > (form.after_version.data or 0):
        return SendForm(version=form.expected_version)  # a second click, which sends nothing
    return form


def _is_screening_slow(session: Session, annexes: Sequence[queries.AnnexRow]) -> bool:
    """Whether the annexes that the worker has not screened yet are too long for the preview to wait for."""
    if not annexes or annex_pages.is_waiting_request():
        return False
    to_parse = screening.list_files_to_parse(session, {annex.sha256 for annex in annexes})
    return annex_pages.are_slow_to_parse(annex for annex in annexes if annex.sha256 in to_parse)


def _render_preview(meeting: Meeting, form: SendForm) -> ViewResponse:
    """Render the office's summons page: preview, checks, recipients and delivery status."""
    session = db.session()
    newest = deliveries.find_last_summons(session, meeting.id)
    previous_summons = queries.find_last_summons_with_document(session, meeting.id)
    context, renewed_annexes = send_summons.build_draft(session, meeting, previous_summons)
    changed = previous_summons is None or bool(context["andringar"])
    summons_days = settings_queries.get_charter(session).summons_days
    whole = deliveries.load_meeting_whole(session, meeting)
    facts = page_helpers.build_agenda_facts(whole, summons_days)
    form.version.data = edit_conflicts.content_version(context)
    if not form.is_submitted():
        form.after_version.data = newest.version if newest else 0
    audience = send_summons.compute_audience(whole.convened.everybody, newest, context)
    audience = send_summons.drop_leavers(session, audience)
    rows = _build_recipient_rows(meeting, newest) if newest and not newest.outside else []
    opened_count = sum(row["opened"][0] == "done" for row in rows)
    summons_findings = screening.list_unapproved_findings(session, list_summons_findings(session, context))
    # A pending page has no form, and is replaced by one that has waited for the findings.
    is_pending = not form.is_submitted() and _is_screening_slow(session, whole.annexes)
    annex_names = {} if is_pending else progress.map_annex_names_by_sha256(whole.annexes)
    annex_findings = screening.list_unapproved_findings(session, screening.list_file_findings(session, annex_names))
    unscreened = [finding for finding in annex_findings if isinstance(finding, Unscreened)]
    form.unseen_files.data = " ".join(finding.sha256 for finding in unscreened)
    ids_with_login, link_reader_ids = (list_person_ids_with_login(session), list_link_reader_ids(session, meeting))
    no_login = [person.name for person in audience.to_email if person.email and person.person_id not in ids_with_login]
    document_name = "den reviderade kallelsen" if previous_summons else "kallelsen"
    panels = services.workspace_panels(session, meeting, require_actor())
    panel_lacks = [lack for panel in panels for lack in panel.lacks]
    packet_obstacle = (
        None if is_pending else personal_links.find_packet_obstacle(session, meeting, context, if_approved=True)
    )
    in_annexes = [finding for finding in annex_findings if finding not in unscreened]
    if not form.is_submitted():
        form.with_packet.data = meeting.body.attaches_packet and not in_annexes  # those need a reason first
    withdrawn = [annex for annex in whole.annexes if changed and annex.is_withdrawn]
    notes: list[Note] = [
        *summons_notes.list_panel_notes(panel_lacks),
        *summons_notes.list_annex_notes(meeting, annex_pages.list_failed_conversions(whole.annexes), withdrawn),
    ]
    if changed:
        notes += summons_notes.list_lack_notes(meeting, facts)
        notes += list_link_notes(session, meeting, whole.items)
        if summons_findings:
            has_links = bool(link_reader_ids)
            notes.append(summons_notes.build_withheld_note(summons_findings, has_links=has_links, no_login=no_login))
        if in_annexes:
            offers_packet = not packet_obstacle
            notes.append(
                summons_notes.build_annex_findings_note(in_annexes, whole.annexes, offers_packet=offers_packet)
            )
        if unscreened:
            notes.append(summons_notes.build_unscreened_note(unscreened, whole.annexes))
    if changed and conveners.is_assumed(session, meeting, context["sammankallande"]):
        notes.append(summons_notes.build_convener_note(meeting, context["sammankallande"]))
    last_guests = [] if previous_summons else guests.list_previous_invitees(session, meeting, InviteePart.OTHER)
    subject = f"summons:{meeting.id}"
    return form.render(
        "meetings/agenda/summons.html",
        subject=subject,
        notes=confirmations.list_with_answers(session, subject, notes),
        meeting=meeting,
        agenda_rows=load_agenda(session, meeting.id, ()),
        packet=packet_routes.build_packet_panel(db.session(), meeting, require_actor()),
        context=previous_summons.data if previous_summons and not changed else context,
        before=previous_summons,
        changed=changed,
        renewed_annexes=renewed_annexes,
        renumbered=page_helpers.add_fix_links(meeting, progress.list_renumbered_references(facts)),
        awaits_record=progress.awaits_record(meeting.state, meeting.hours.last_day, clock.today()),
        late=deadline.is_summons_late(meeting.day, clock.today(), summons_days),
        last_day=deadline.last_summons_day(meeting.day, summons_days),
        days=summons_days,
        button_label=f"Skicka {document_name} till {pluralize(audience.letters, 'en person', 'personer')}"
        if audience.letters
        else f"Registrera {document_name}",
        recipients=audience.to_email,
        removed=audience.removed,
        last_guests=[guest for guest in last_guests if guest.person_id not in audience.new],
        # Those without an address already have a note.
        send_check=check_before_send(
            session, (person.person_id for person in audience.to_email if person.email), with_own_link=link_reader_ids
        ),
        is_withheld=bool(summons_findings),
        asks_reason=bool(summons_findings or in_annexes),
        pending_url=annex_pages.build_waiting_url() if is_pending and changed else "",
        has_unscreened=bool(unscreened),
        offers_links=not settings_queries.get_charter(session).papers_by_link
        and require_actor().may(MANAGE_ASSOCIATION),
        no_packet=packet_obstacle and format_error(packet_obstacle),
        rows=rows,
        unreached=summons_services.list_unreached(session, meeting),
        read_by=f"{opened_count} av {len(rows)} har öppnat kallelsen i Klubba.",
        reminder=build_reminder_context(meeting, is_to_be_sent=changed),
        sendings=[*map(page_helpers.build_summons_view, whole.summonses)],
    )


@pages.post(_SUMMONS)
@requires(PLAN_MEETINGS)
def send(day: date) -> ViewResponse:
    """Send the summons; a second click finds it sent and sends nothing."""
    meeting = get_authorized_meeting(day, PLAN_MEETINGS)
    if request.form.get("release_reason") or request.form.get("with_packet"):  # only then are the annexes screened
        with db.reading_ahead() as reading:
            screening.list_file_findings(reading, {annex.sha256: "" for annex in list_annexes(reading, meeting.id)})
    form, link = _build_send_form(meeting), absolute_url(url_for("meetings.workspace", day=day))
    unseen_files = (form.unseen_files.data or "").split()
    if form.run_on_submit(
        send_summons.send_summons, meeting=meeting, link=link, reply_link=build_reply_url, unseen_files=unseen_files
    ):
        message = "Kallelsen är skickad och registrerad i diariet."
        if not settings().smtp_host:
            message = "Kallelsen är registrerad i diariet."
        if form.with_packet.data:
            message = "Kallelsen är registrerad i diariet. Meddelandena går när handlingspaketet är klart."
        return flash_and_redirect(message, "meetings.workspace", day=day)
    return _render_preview(meeting, form)


@pages.get(f"{_SUMMONS}/utkast.docx")
@requires(PLAN_MEETINGS)
def summons_draft(day: date) -> ViewResponse:
    """Download the summons as a Word document as it would be sent now; nothing is stored."""
    meeting = get_authorized_meeting(day, PLAN_MEETINGS)
    content = services.render_draft_summons(db.session(), meeting).content
    filename = f"Utkast till kallelse {day.isoformat()}.docx"
    return download(content, filename=filename, media_type=DOCX)


@pages.get(_VERSION)
@requires(READ_AGENDA)
def sent_summons(day: date, version: int) -> ViewResponse:
    """Show one version of the summons as sent, and record that the user opened it."""
    meeting = get_authorized_meeting(day, READ_AGENDA)
    summons_row = deliveries.get_summons(db.session(), meeting_id=meeting.id, version=version)
    return _render_sent_summons(meeting, summons_row)


def _render_sent_summons(meeting: Meeting, summons_row: Summons) -> ViewResponse:
    """Render a sent summons with changes since last read, and record the user's opening."""
    newest = queries.find_last_summons_with_document(db.session(), meeting.id)
    newest_version = newest.version if newest else summons_row.version
    sent_contents = find_sent_papers(db.session(), meeting, summons_row.version)
    # For the office and in the minutes, an annex number may refer to another annex.
    numbers_may_differ = require_actor().may(PLAN_MEETINGS, meeting) or meeting.state not in AGENDA_OPEN
    person_id = require_actor().person_id
    last_read, read_at = deliveries.find_previously_opened_summons(
        db.session(), current_summons=summons_row, person_id=person_id
    )
    record_opened(summons_row.id)
    context = revision_text.mark_changes_since_read(last_read.data, summons_row.data) if last_read else summons_row.data
    withdrawn = sent_contents.withdrawn if sent_contents else ()
    settled = {item.id: f"{item.settled_word}. {item.settled}" for item in list_settled_items(db.session(), meeting)}
    context = revision_text.mark_items(context, settled)
    sent_time = summons_row.data.get("tid", {})
    told_time = get_announced_time(db.session(), meeting, sent_time) if sent_time else sent_time
    return render_template(
        "meetings/agenda/summons_read.html",
        meeting=meeting,
        packet=packet_routes.build_packet_panel(db.session(), meeting, require_actor()),
        summons=summons_row,
        told_time=told_time if told_time != sent_time else None,
        context=hide_withdrawn_titles(context, {annex_row.number for annex_row in withdrawn}),
        office=require_actor().may(PLAN_MEETINGS, meeting),
        news=revision_text.describe_changes(last_read.data, summons_row.data) if last_read else (),
        read_at=read_at,
        newest=newest_version,
        annexes=sent_contents.annexes if sent_contents else (),
        sending=summons_row.version if numbers_may_differ or summons_row.version != newest_version else None,
        sendings=[*map(page_helpers.build_summons_view, deliveries.list_summonses(db.session(), meeting.id))],
    )


@pages.get(f"{_VERSION}.docx")
@requires(READ_AGENDA)
def summons_file(day: date, version: int) -> ViewResponse:
    """Download a sent summons as Word, and record that the user opened it."""
    meeting = get_authorized_meeting(day, READ_AGENDA)
    summons_row = deliveries.get_summons(db.session(), meeting_id=meeting.id, version=version)
    record_opened(summons_row.id)
    return download_stored(db.or_404(summons_row.file_version))
