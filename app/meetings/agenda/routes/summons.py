"""Routes to preview, send and read the summons, and to follow its delivery."""

from datetime import date, timedelta
from typing import Any

from flask import render_template, request, url_for

from app.association.accounts.services.send_check import check_before_send
from app.association.organisation import queries as organisation_queries
from app.association.organisation.domain import MANAGE_ASSOCIATION
from app.documents.files.domain import DOCX
from app.documents.screening import queries as screening
from app.kernel.core import clock
from app.kernel.core.errors import format_error
from app.kernel.core.settings import absolute_url, settings
from app.kernel.database import db, editing
from app.kernel.http import ui
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import ViewResponse, download, download_stored, flash_and_redirect
from app.kernel.mail import statuses
from app.kernel.text.swedish import pluralize
from app.meetings.agenda import documents as papers
from app.meetings.agenda import domain, queries, services
from app.meetings.agenda.domain import changes, journey, replying
from app.meetings.agenda.forms import SendForm
from app.meetings.agenda.models import Meeting, Summons
from app.meetings.agenda.policies import PLAN_MEETINGS, READ_AGENDA
from app.meetings.agenda.queries import sending
from app.meetings.agenda.queries.by_link import can_log_in, readers
from app.meetings.agenda.queries.meetings import RecipientRow
from app.meetings.agenda.queries.sent import sent_papers
from app.meetings.agenda.routes import meeting_for, pages, parts
from app.meetings.agenda.services import by_link, resending, summoning
from app.meetings.agenda.services.replying import reply_link
from app.meetings.packets import routes as packet_routes

_SUMMONS = "/<day:day>/kallelse"
_VERSION = f"{_SUMMONS}/<int:version>"


def opened(sent_id: int) -> None:
    """Record that the current user has opened this summons."""
    summoning.remember_opening(
        db.session(), summons_id=sent_id, person_id=require_actor().person_id
    )


Marked = tuple[str, str, str]
"""A mark, a word beside it, and more about it."""


def _recipients(meeting: Meeting, sent: Summons) -> list[dict[str, Any]]:
    """Build a table row for each recipient: delivery, opening and reply."""
    session = db.session()
    answers = {row.person_id: row.answer for row in queries.replies(session, meeting.id)}
    return [
        {
            "name": row.name,
            "letter": _letter(row),
            "refused": row.message_id if row.letter.state in statuses.UNDELIVERED_STATES else None,
            "opened": _opened(row),
            "answer": (*replying.answer_words(answers[row.person_id]), "")
            if row.person_id in answers
            else None,
        }
        for row in sending.deliveries(session, sent.id)
    ]


def _letter(row: RecipientRow) -> Marked:
    """Return the mark, label and details of a recipient's e-mail delivery."""
    if not row.email:
        return "info", "På papper", ""
    letter = row.letter
    when = f", {ui.date_and_time(row.gone_at)}" if row.gone_at else ""
    return letter.mark, letter.word, f"{row.email}{when}{letter.why and '. '}{letter.why}"


def _opened(row: RecipientRow) -> Marked:
    """Return the mark, label and details of whether a recipient has opened the summons."""
    if row.opened_at:
        return "done", "Öppnad", ui.date_and_time(row.opened_at)
    if row.opened_earlier:
        return "warning", "Inte öppnad", "Har läst en tidigare version"
    return "coming", "Inte öppnad", ""


def reminder(meeting: Meeting) -> dict[str, Any]:
    """Return whether a reminder is wanted, and on which day it is sent."""
    days = organisation_queries.get_charter(db.session()).summons_reminder_days
    return {
        "wanted": meeting.remind_unopened,
        "day": meeting.day - timedelta(days=days),
        "days": days,
    }


@pages.post(f"{_SUMMONS}/paminnelse")
@requires(PLAN_MEETINGS)
def remind_unopened(day: date) -> ViewResponse:
    """Turn on or off the reminder to recipients who have not opened the summons."""
    meeting = meeting_for(day, PLAN_MEETINGS)
    wanted = request.form.get("wanted") == "1"
    with db.transaction() as session:
        summoning.set_reminder(session, actor=require_actor(), meeting=meeting, wanted=wanted)
    words = "Påminnelsen är påslagen." if wanted else "Påminnelsen är avstängd."
    return flash_and_redirect(words, "meetings.summons", day=day)


@pages.post(f"{_SUMMONS}/skicka-igen")
@requires(PLAN_MEETINGS)
def resend_summons(day: date) -> ViewResponse:
    """Send the summons to corrected addresses; a second click sends nothing."""
    meeting = meeting_for(day, PLAN_MEETINGS)
    link = absolute_url(url_for("meetings.workspace", day=day))
    with db.transaction() as session:
        people = resending.resend_summons(
            session, actor=require_actor(), meeting=meeting, link=link
        )
    addresses = ", ".join(person.email for person in people)
    message = f"Kallelsen skickas till {addresses}." if people else "Inget nytt behövde skickas."
    return flash_and_redirect(message, "meetings.summons", day=day)


@pages.post(f"{_SUMMONS}/egna-lankar")
@requires(MANAGE_ASSOCIATION)
def turn_on_links(day: date) -> ViewResponse:
    """Turn on the setting that gives everybody who is summoned a link to the papers."""
    meeting_for(day, PLAN_MEETINGS)
    with db.transaction() as session:
        by_link.turn_on_links(session, actor=require_actor())
    message = "Länken i kallelsen öppnar nu handlingarna utan inloggning."
    return flash_and_redirect(message, "meetings.summons", day=day)


@pages.get(_SUMMONS)
@requires(READ_AGENDA)
def summons(day: date) -> ViewResponse:
    """Show the summons: as it would be sent, to the office; as it was sent, to everybody else."""
    meeting = meeting_for(day, READ_AGENDA)
    if require_actor().may(PLAN_MEETINGS, meeting) and meeting.state in domain.AGENDA_OPEN:
        return _preview(meeting, SendForm())
    sent = queries.last_document(db.session(), meeting.id)
    if sent is None:
        return render_template(
            "meetings/agenda/unsent.html",
            meeting=meeting,
            held=meeting.state not in {*domain.AGENDA_OPEN, domain.MeetingState.CANCELLED},
            sendings=[*map(parts.sending_shown, sending.summonses(db.session(), meeting.id))],
        )
    return _read(meeting, sent)


def _submitted_form(meeting: Meeting) -> SendForm:
    session = db.session()
    context = papers.summons_context(session, meeting, queries.last_document(session, meeting.id))
    form = SendForm(version=editing.content_version(context))
    newest = sending.last_summons(session, meeting.id)
    if newest and newest.version > (form.after_version.data or 0):
        return SendForm(version=form.expected_version)  # a second click, which sends nothing
    return form


def _preview(meeting: Meeting, form: SendForm) -> ViewResponse:
    session = db.session()
    newest = sending.last_summons(session, meeting.id)
    before = queries.last_document(session, meeting.id)
    context = papers.summons_context(session, meeting, before)
    changed = before is None or bool(context["andringar"])
    days = organisation_queries.get_charter(session).summons_days
    whole = sending.meeting_whole(session, meeting)
    form.version.data = editing.content_version(context)
    if not form.is_submitted():
        form.after_version.data = newest.version if newest else 0
    who = summoning.whom_it_concerns(whole.convened.everybody, newest, context)
    rows = _recipients(meeting, newest) if newest and not newest.outside else []
    opened = sum(row["opened"][0] == "done" for row in rows)
    inside = screening.list_unapproved_findings(session, journey.finds_in_summons(context))
    in_annexes = screening.list_unapproved_findings(
        session, screening.list_file_findings(session, journey.annex_files(whole.annexes))
    )
    able, linked = can_log_in(session), readers(session, meeting)
    no_login = [one for one in who.told if one.email and one.person_id not in able]
    what = "den reviderade kallelsen" if before else "kallelsen"
    no_packet = by_link.obstacle(session, meeting, context)
    return form.render(
        "meetings/agenda/summons.html",
        meeting=meeting,
        packet=packet_routes.packet_panel(db.session(), meeting, require_actor()),
        context=before.data if before and not changed else context,
        before=before,
        changed=changed,
        awaits_record=journey.awaits_record(meeting.state, meeting.hours.last_day, clock.today()),
        late=domain.summons_is_late(meeting.day, clock.today(), days),
        last_day=domain.last_summons_day(meeting.day, days),
        days=days,
        button_label=f"Skicka {what} till {pluralize(who.letters, 'en person', 'personer')}",
        called=who.told,
        removed=who.removed,
        missing=[
            *parts.put_right(meeting, journey.before_sending(parts.facts_of(whole, days))),
            *(
                lack
                for panel in services.workspace_panels(session, meeting, require_actor())
                for lack in panel.lacks
            ),
        ],
        # Those without an address are already in the list of what is missing.
        send_check=check_before_send(
            session, (person.person_id for person in who.told if person.email), with_own_link=linked
        ),
        inside=inside,
        in_annexes=in_annexes,
        no_login=[one.name for one in no_login],
        linked=bool(linked),
        offers_links=not organisation_queries.get_charter(session).papers_by_link
        and require_actor().may(MANAGE_ASSOCIATION),
        no_packet=no_packet and format_error(no_packet),
        rows=rows,
        unreached=resending.list_unreached(session, meeting),
        read_by=f"{opened} av {len(rows)} har öppnat kallelsen i Klubba.",
        reminder=reminder(meeting),
        sendings=[*map(parts.sending_shown, whole.summonses)],
    )


@pages.post(_SUMMONS)
@requires(PLAN_MEETINGS)
def send(day: date) -> ViewResponse:
    """Send the summons; a second click finds it sent and sends nothing."""
    meeting = meeting_for(day, PLAN_MEETINGS)
    form, link = _submitted_form(meeting), absolute_url(url_for("meetings.workspace", day=day))
    if form.run_on_submit(
        summoning.send_summons, meeting=meeting, link=link, reply_link=reply_link
    ):
        words = "Kallelsen är skickad och registrerad i diariet."
        if not settings().smtp_host:
            words = (
                "Kallelsen är registrerad. Meddelandena ligger som filer: ingen e-post är inställd."
            )
        if form.with_packet.data:
            words = (
                "Kallelsen är registrerad i diariet. Meddelandena går när handlingspaketet är "
                "klart."
            )
        return flash_and_redirect(words, "meetings.workspace", day=day)
    return _preview(meeting, form)


@pages.get(f"{_SUMMONS}/utkast.docx")
@requires(PLAN_MEETINGS)
def summons_draft(day: date) -> ViewResponse:
    """Download the summons as a Word document as it would be sent now; nothing is stored."""
    meeting = meeting_for(day, PLAN_MEETINGS)
    content = services.draft_summons(db.session(), meeting).content
    name = f"Utkast till kallelse {day.isoformat()}.docx"
    return download(content, filename=name, media_type=DOCX)


@pages.get(_VERSION)
@requires(READ_AGENDA)
def sent_summons(day: date, version: int) -> ViewResponse:
    """Show one version of the summons as it was sent."""
    meeting = meeting_for(day, READ_AGENDA)
    found = sending.summons(db.session(), meeting_id=meeting.id, version=version)
    return _read(meeting, found)


def _read(meeting: Meeting, found: Summons) -> ViewResponse:
    newest = queries.last_document(db.session(), meeting.id)
    newest_version = newest.version if newest else found.version
    sent = sent_papers(db.session(), meeting, found.version)
    # For the office and in the minutes, an annex number may refer to another annex.
    apart = require_actor().may(PLAN_MEETINGS, meeting) or meeting.state not in domain.AGENDA_OPEN
    person_id = require_actor().person_id
    earlier, read_at = sending.read_before(db.session(), sent=found, person_id=person_id)
    opened(found.id)
    return render_template(
        "meetings/agenda/summons_read.html",
        meeting=meeting,
        packet=packet_routes.packet_panel(db.session(), meeting, require_actor()),
        summons=found,
        context=changes.since_read(earlier.data, found.data) if earlier else found.data,
        news=changes.change_sentences(earlier.data, found.data) if earlier else (),
        read_at=read_at,
        newest=newest_version,
        annexes=sent.annexes if sent else (),
        sending=found.version if apart or found.version != newest_version else None,
        sendings=[*map(parts.sending_shown, sending.summonses(db.session(), meeting.id))],
    )


@pages.get(f"{_VERSION}.docx")
@requires(READ_AGENDA)
def summons_file(day: date, version: int) -> ViewResponse:
    """Download the Word document of one summons, exactly as it was sent."""
    meeting = meeting_for(day, READ_AGENDA)
    found = sending.summons(db.session(), meeting_id=meeting.id, version=version)
    opened(found.id)
    return download_stored(db.or_404(found.file_version))
