"""Pages, panels and tasks for dispatching extracts after a meeting."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from datetime import date
from typing import TYPE_CHECKING

from flask import Blueprint, flash, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.register.domain import CasePanel
from app.decisions.extracts import domain, queries, services
from app.decisions.extracts.domain import Sent, State, Way
from app.decisions.extracts.forms import PostedForm, SendForm
from app.decisions.extracts.models import DispatchRecipient
from app.decisions.extracts.queries import LetterRow
from app.decisions.notice_board import queries as notice_board
from app.documents.screening import queries as screening
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Permission
from app.kernel.core.errors import NotFound
from app.kernel.core.hooks import Task
from app.kernel.database import db
from app.kernel.http import ui
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import (
    GET_POST,
    ViewResponse,
    download_stored,
    flash_and_redirect,
    redirect_to,
)
from app.kernel.mail.outbox import OutboxMessage, get_status
from app.kernel.mail.statuses import SENT, derive_status
from app.kernel.text.swedish import pluralize
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain import Panel, PanelLack, PanelLink
from app.meetings.minutes.domain.terms import ATTESTED

if TYPE_CHECKING:
    from app.association.register.models import Case
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import Paragraph

pages = Blueprint("dispatch", __name__, url_prefix="/sammantraden/<day:day>/expediering")


@dataclass(frozen=True, slots=True)
class RecipientLine:
    """One recipient of one §, as a page shows it."""

    row: DispatchRecipient
    state: State
    word: str
    application_id: int | None

    @property
    def mark(self) -> str:
        """The kind of status tag to show."""
        sent = self.row.dispatch
        return get_status(sent.message).mark if sent and sent.message else domain.MARKS[self.state]

    @property
    def waits(self) -> bool:
        """Say whether somebody at the office has to do something about it."""
        return self.state in domain.WAITING

    @property
    def address(self) -> str:
        """Return where it went, when that says more than the name."""
        sent = self.row.dispatch
        address = sent.message.recipient if sent and sent.message else sent.address if sent else ""
        return address if address != self.row.name else ""


@dataclass(frozen=True, slots=True)
class Section:
    """One § and its recipients."""

    paragraph: Paragraph
    label: str  # "§ 62"
    lines: list[RecipientLine]

    @property
    def open(self) -> bool:
        """Say whether somebody has not been sent to."""
        return any(line.state is State.OPEN for line in self.lines)


def attested_meeting(day: date, needed: Permission) -> Meeting:
    """Return the meeting of a day of which something is attested; 404 before that (rule O5)."""
    session = db.session()
    found = agenda_queries.get_meeting_on(session, day)
    authorize(needed, found)
    if not notice_board.attested_versions(session, found.id):
        raise NotFound
    return found


def sections(session: Session, meeting: Meeting) -> list[Section]:
    """Group a meeting's recipients by §, each with its delivery state."""
    rows = queries.recipients(session, meeting.id)
    cases = {one.paragraph.case_id for one in rows if one.paragraph.case_id is not None}
    letters = queries.decision_letters(session, cases)
    found: dict[int, Section] = {}
    for row in rows:
        section = found.setdefault(row.paragraph_id, Section(row.paragraph, row.label, []))
        section.lines.append(_line(row, meeting, letters))
    return list(found.values())


def _line(row: DispatchRecipient, meeting: Meeting, letters: Iterable[LetterRow]) -> RecipientLine:
    letter = queries.applicants_letter(row.name, row.paragraph.case_id, meeting.day, letters)
    sent = queries.sent_of(row.dispatch) if row.dispatch else None
    state = domain.state_of(sent, not_needed=row.not_needed, by_letter=letter is not None)
    return RecipientLine(
        row, state, _word(row, state, letter), letter.application_id if letter else None
    )


def _word(row: DispatchRecipient, state: State, letter: LetterRow | None) -> str:
    if state is State.NOT_NEEDED:
        return f"Behövs inte: {row.not_needed}"
    if state is State.DECISION_LETTER and letter is not None:
        when = (
            f", skickat {ui.date_and_time(letter.sent_at)}"
            if letter.sent_at
            else ", inte skickat ännu"
        )
        return f"Får ett beslutsmeddelande{when}"
    return _sent_word(row)


def _sent_word(row: DispatchRecipient) -> str:
    made = row.dispatch
    if made is None:
        return "Inte skickat"
    message = made.message
    if message is None:
        posted = made.posted_on
        return f"Postat {ui.short_date(posted)}" if posted else "Brev att skriva ut och posta"
    letter = get_status(message)
    return f"Skickat {ui.date_and_time(message.sent_at)}" if letter == SENT else letter.sentence


def open_lines(found: Sequence[Section]) -> list[tuple[str, list[int], list[str]]]:
    """Return each name that has not been sent to: the name, its lines' ids, its §§."""
    names: dict[str, tuple[list[int], list[str]]] = {}
    for section in found:
        for line in section.lines:
            if line.state is State.OPEN:
                ids, labels = names.setdefault(line.row.name, ([], []))
                ids.append(line.row.id)
                labels.append(section.label)
    return [(name, ids, labels) for name, (ids, labels) in names.items()]


@pages.get("")
@requires(domain.READ_DISPATCHES)
def index(day: date) -> ViewResponse:
    """Show each § that has recipients, with their delivery states."""
    meeting = attested_meeting(day, domain.READ_DISPATCHES)
    found = sections(db.session(), meeting)
    lines = [line for section in found for line in section.lines]
    return render_template(
        "decisions/extracts/index.html",
        meeting=meeting,
        sections=found,
        waiting=sum(line.waits for line in lines),
        total=len(lines),
        sends=require_actor().may(domain.SEND_EXTRACTS),
    )


@pages.get("/<int:dispatch_id>/utdrag.docx")
@requires(domain.READ_DISPATCHES)
def extract_file(day: date, dispatch_id: int) -> ViewResponse:
    """Download the extract as it was sent, for instance to print it for posting."""
    meeting = attested_meeting(day, domain.READ_DISPATCHES)
    found = queries.dispatch(db.session(), meeting_id=meeting.id, dispatch_id=dispatch_id)
    return download_stored(found.extract.file_version)


@pages.route("/skicka", methods=GET_POST)
@requires(domain.SEND_EXTRACTS)
def send(day: date) -> ViewResponse:
    """Ask how each recipient gets the extract, with suggested addresses, and send it.

    The §§ are given in the query string: ?p=62&p=63.
    """
    meeting = attested_meeting(day, domain.SEND_EXTRACTS)
    wanted = {int(one) for one in request.args.getlist("p") if one.isdecimal()}
    chosen = [one for one in sections(db.session(), meeting) if one.paragraph.number in wanted]
    lines = open_lines(chosen)
    if not lines:
        why = "dispatch.nothing_left" if chosen else "dispatch.nothing_chosen"
        flash(domain.SENTENCES[why], "info")
        return redirect_to("dispatch.index", day=day)
    known = queries.known(db.session())
    found = {name: domain.suggest(name, known) for name, _, _ in lines}
    form = SendForm.of([(name, ids, found[name]) for name, ids, _ in lines])
    if form.validate_on_submit() and (
        done := form.run_for_result(
            services.send,
            actor=require_actor(),
            meeting_id=meeting.id,
            numbers=[one.paragraph.number or 0 for one in chosen],
            choices=form.choices(),
            release_reason=form.release_reason.data or "",
        )
    ):
        return flash_and_redirect(_outcome_words(done), "dispatch.index", day=day)
    rows = [
        (name, labels, found[name], fields)
        for name, _, labels in lines
        if (fields := form.row_of(name)) is not None
    ]
    finds = queries.finds(db.session(), [one.paragraph for one in chosen])
    inside = screening.list_unapproved_findings(db.session(), finds)
    return form.render(
        "decisions/extracts/send.html", meeting=meeting, chosen=chosen, rows=rows, inside=inside
    )


def _outcome_words(done: services.Outcome) -> str:
    parts = []
    if done.mails:
        parts.append(
            f"Utdraget skickas med e-post till {pluralize(done.mails, 'en adress', 'adresser')}."
        )
    if done.letters:
        letters = pluralize(done.letters, "ett brev", "brev")
        parts.append(f"{letters.capitalize()} väntar på att skrivas ut och postas.")
    return " ".join(parts) or "Det är registrerat vilka som inte behöver något utdrag."


@pages.route("/<int:dispatch_id>/igen", methods=GET_POST)
@requires(domain.SEND_EXTRACTS)
def again(day: date, dispatch_id: int) -> ViewResponse:
    """Confirm and then resend an extract to the same address."""
    meeting = attested_meeting(day, domain.SEND_EXTRACTS)
    found = queries.dispatch(db.session(), meeting_id=meeting.id, dispatch_id=dispatch_id)
    if found.way is not Way.MAIL:
        raise NotFound
    form = Form()
    if form.validate_on_submit():
        with db.transaction() as session:
            services.send_again(
                session, actor=require_actor(), meeting_id=meeting.id, dispatch_id=dispatch_id
            )
        return flash_and_redirect("Utdraget skickas igen.", "dispatch.index", day=day)
    return render_template(
        "decisions/extracts/again.html",
        meeting=meeting,
        dispatch=found,
        arrived=domain.state_of(queries.sent_of(found)) is State.SENT,
        form=form,
    )


@pages.route("/<int:dispatch_id>/postat", methods=GET_POST)
@requires(domain.SEND_EXTRACTS)
def posted(day: date, dispatch_id: int) -> ViewResponse:
    """Register the day when a letter was posted."""
    meeting = attested_meeting(day, domain.SEND_EXTRACTS)
    found = queries.dispatch(db.session(), meeting_id=meeting.id, dispatch_id=dispatch_id)
    if found.way is not Way.LETTER or found.posted_on is not None:
        raise NotFound
    form = PostedForm(data={"posted_on": clock.today()})
    if form.run_on_submit(services.register_posted, meeting_id=meeting.id, dispatch_id=dispatch_id):
        return flash_and_redirect(
            "Det är registrerat att brevet är postat.", "dispatch.index", day=day
        )
    return form.render("decisions/extracts/posted.html", meeting=meeting, dispatch=found)


@pages.post("/mottagare/<int:recipient_id>/oppna")
@requires(domain.SEND_EXTRACTS)
def reopen(day: date, recipient_id: int) -> ViewResponse:
    """Reopen a recipient for sending, and redirect to the send page."""
    meeting = attested_meeting(day, domain.SEND_EXTRACTS)
    with db.transaction() as session:
        number = services.reopen(
            session, actor=require_actor(), meeting_id=meeting.id, recipient_id=recipient_id
        )
    return redirect_to("dispatch.send", day=day, p=number)


_WORDS = {
    State.PRINTED: "Brev att posta",
    State.POSTED: "Postat",
}


def dispatch_panel(session: Session, meeting: Meeting, actor: Actor) -> Panel:
    """Build the meeting's panel with the extracts that remain to be sent."""
    if meeting.state not in ATTESTED or not actor.may(domain.READ_DISPATCHES, meeting):
        return Panel()
    href = url_for("dispatch.index", day=meeting.day)
    left = [one for one in queries.waiting(session) if one.meeting_id == meeting.id]
    who = pluralize(len(left), "En mottagare", "mottagare")
    lacks = (PanelLack(f"{who} väntar på protokollsutdrag", href, "warning"),)
    return Panel(
        heading="Expediering",
        links=(PanelLink("Expediera beslut", href),),
        lacks=lacks if left else (),
    )


def case_panel(session: Session, case: Case, actor: Actor) -> CasePanel:
    """Return the extracts that were sent about a case."""
    if not actor.may(domain.READ_DISPATCHES):
        return CasePanel()
    links = []
    for row in queries.about_case(session, case.id):
        if row.way is Way.MAIL:
            letter = derive_status(row.sent_at, row.failed_at, row.last_error)
            mark, word = letter.mark, letter.word
        else:
            state = domain.state_of(Sent(row.way, posted_on=row.posted_on))
            mark, word = domain.MARKS[state], _WORDS[state]
        links.append(
            PanelLink(
                f"{row.recipient}, {row.paragraphs}",
                url_for("dispatch.index", day=row.held_on),
                note=f"Sammanträdet den {ui.long_date(row.held_on)}",
                state=word,
                kind=mark,
            )
        )
    return CasePanel("Expediering", tuple(links))


def addressed_at(session: Session, message: OutboxMessage) -> str | None:
    """Return the page where another address for an extract is chosen."""
    day = queries.day_of(session, message.id)
    return url_for("dispatch.index", day=day) if day else None


def dispatch_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """List a task for each meeting with extracts left to send.

    Failed e-mails are left out, since they appear among the undelivered e-mails.
    """
    if not actor.may(domain.SEND_EXTRACTS):
        return []
    left = queries.waiting(session)
    days = dict.fromkeys(one.held_on for one in left if one.way is not Way.MAIL)
    return [
        Task(
            f"Expediera beslut från den {ui.long_date(day)}",
            url_for("dispatch.index", day=day),
        )
        for day in days
    ]
