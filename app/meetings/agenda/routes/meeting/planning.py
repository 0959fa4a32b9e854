"""Routes to plan, edit and cancel meetings, and for waiting and removed matters."""

from datetime import date
from itertools import chain
from typing import Any
from zlib import crc32

from flask import flash, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts_queries
from app.association.organisation import queries as organisation_queries
from app.association.organisation.domain.bodies import MEETS, BodyKind
from app.association.organisation.domain.offices import Office
from app.association.organisation.queries import seats as seat_queries
from app.association.register.services import hooks as register_hooks
from app.kernel.core import clock, settings
from app.kernel.core.actor import Role
from app.kernel.core.errors import DomainError, NotFound, format_reasons
from app.kernel.database import audit_log, db
from app.kernel.http import ui
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.meetings.agenda import queries, routes, services
from app.meetings.agenda.domain.items import agenda
from app.meetings.agenda.domain.items.agenda import ItemKind, Origin, WaitingReason
from app.meetings.agenda.domain.items.pasted_agenda import quote_headings
from app.meetings.agenda.domain.meeting.change_notices import Audience, list_names
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN, OPENED
from app.meetings.agenda.forms import (
    CancelForm,
    CarryForm,
    DropForm,
    InviteesForm,
    MeetingForm,
    ReinstateForm,
    WishForm,
)
from app.meetings.agenda.models import Meeting, WaitingMatter
from app.meetings.agenda.policies import PLAN_MEETINGS, READ_AGENDA, WISH_MATTER
from app.meetings.agenda.queries.items import agenda as item_queries
from app.meetings.agenda.queries.meeting.meetings import find_latest_meeting
from app.meetings.agenda.queries.meeting.notice_recipients import map_recipients
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.routes.items.reported_records import list_record_rows
from app.meetings.agenda.routes.meeting.change_notices import NOTIFIED_MESSAGE, redirect_after_change
from app.meetings.agenda.services.items import requeue, restore_item, vacant_offices, waiting_matters
from app.meetings.agenda.services.items.reported_records import take_up_records
from app.meetings.agenda.services.meeting import change_notices, conveners, early_notices, planning
from app.meetings.agenda.services.summons import send_summons

_MEETING_PATH = "/<day:day>"


@routes.pages.route("/nytt", methods=GET_POST)
@requires(PLAN_MEETINGS)
def new() -> ViewResponse:
    """Plan a meeting of the board, or of another body that meets."""
    session = db.session()
    all_bodies = organisation_queries.list_bodies(session, clock.today())
    bodies = [body for body in all_bodies if body.kind in MEETS]  # the board first
    form = MeetingForm.for_meeting(None, _list_conveners(None), bodies)
    board = organisation_queries.get_board(session)
    proposed_id = conveners.propose_convener_id(session, require_actor(), board.id)
    if not form.is_submitted():
        form.prefill(proposed_id, find_latest_meeting(session, body_id=board.id))
    if form.validate_on_submit() and (meeting := form.run_for_result(_create, form, board.id, proposed_id)):
        if meeting.hours.ends <= clock.now():
            return redirect_to("minutes.record_held", day=meeting.day)
        message = "Sammanträdet är planerat. De fasta ärendena finns på dagordningen."
        return flash_and_redirect(message, "meetings.agenda", day=meeting.day, _anchor="nytt-arende")
    heading = "Registrera hållet sammanträde" if "hallet" in request.args else "Planera sammanträde"
    return _render_meeting_form(form, heading, url_for("meetings.index"))


def _create(session: Session, form: MeetingForm, board_id: int, proposed_convener_id: int | None) -> Meeting:
    values = {"body_id": board_id, **form.service_kwargs}
    del values["version"]
    meeting = services.create_meeting(session, actor=require_actor(), **values)
    if form.convener_id.raw_data and meeting.convener_id != proposed_convener_id:
        conveners.remember_choice(session, require_actor(), meeting)
    return meeting


def _render_meeting_form(form: Form, heading: str, back_url: str, meeting: Meeting | None = None) -> ViewResponse:
    holders = map_recipients(db.session(), meeting) if meeting else {}
    return form.render(
        "meetings/agenda/form.html",
        names=list_names(holders, is_emailed=True),
        by_hand=list_names(holders, is_emailed=False),
        page_heading=heading,
        held="hallet" in request.args,
        back=back_url,
        meeting=meeting,
        entries=audit_log.list_entries(db.session(), meeting, limit=20) if meeting else (),
    )


def _redirect_opened(endpoint: str, day: date) -> ViewResponse:
    """Lead to what can be done instead, once the meeting has been opened."""
    if request.method == "POST":
        flash("Inget är sparat, eftersom sammanträdet har öppnats. Här ser du vad som går att göra.", "warning")
    return redirect_to(endpoint, day=day)


@routes.pages.route(f"{_MEETING_PATH}/andra", methods=GET_POST)
@requires(PLAN_MEETINGS)
def edit(day: date) -> ViewResponse:
    """Change when and where the meeting is held."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    if meeting.state in OPENED:
        return _redirect_opened("minutes.correct_day", day)
    form = MeetingForm.for_meeting(meeting, _list_conveners(meeting.convener_id))
    if form.validate_on_submit() and (message := form.run_for_result(_save_and_tell, meeting, form)):
        flash(message, "success")
        return redirect_after_change(meeting)
    back_url = url_for("meetings.workspace", day=day)
    return _render_meeting_form(form, "Ändra tid och plats", back_url, meeting)


def _save_and_tell(session: Session, meeting: Meeting, form: MeetingForm) -> str:
    """Save the change, tell those who hold the old version if that is ticked, and return the receipt."""
    actor = require_actor()
    former_convener_id = meeting.convener_id
    planning.edit_meeting(session, actor=actor, meeting=meeting, **form.service_kwargs)
    if meeting.convener_id != former_convener_id:
        conveners.remember_choice(session, actor, meeting)
    is_told = form.tell.data and change_notices.notify_recipients(
        session, actor=actor, meeting=meeting, late_accepted=form.late_accepted.data
    )
    return f"Ändringen är sparad. {NOTIFIED_MESSAGE}" if is_told else "Ändringen är sparad."


@routes.pages.route(f"{_MEETING_PATH}/stall-in", methods=GET_POST)
@requires(PLAN_MEETINGS)
def cancel(day: date) -> ViewResponse:
    """Ask for a reason, cancel the meeting, and notify those whom Klubba has summoned."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    if meeting.state in OPENED:
        is_due = meeting.held_on <= clock.today()
        return _redirect_opened("minutes.record_not_held" if is_due else "minutes.take_back_opening", day)
    form = CancelForm()
    form.carry.offer(requeue.list_own_items(db.session(), meeting))
    if form.validate_on_submit() and form.run_service(_cancel_and_tell, meeting, form):
        flash("Sammanträdet är inställt.", "success")
        return redirect_after_change(meeting)
    holders = map_recipients(db.session(), meeting)
    applicants = [holder for holder in holders if holder.audience is Audience.APPLICANTS]
    newest = deliveries.find_last_summons(db.session(), meeting.id)
    from_klubba = deliveries.has_sent_from_klubba(db.session(), meeting.id)
    return form.render(
        "meetings/agenda/cancel.html",
        meeting=meeting,
        recipient_count=len(newest.recipients) if newest and from_klubba else 0,
        summoned_outside=newest is not None and not from_klubba,
        names=list_names([holder for holder in holders if holder not in applicants], is_emailed=True),
        applicants=list_names(applicants, is_emailed=True),
        by_hand=list_names(holders, is_emailed=False),
        members=[seat.name for seat in early_notices.list_members(db.session(), meeting, of_cancellation=True)],
    )


def _cancel_and_tell(session: Session, meeting: Meeting, form: CancelForm) -> None:
    link = settings.absolute_url(url_for("meetings.workspace", day=meeting.day))
    send_summons.cancel_meeting(
        session, actor=require_actor(), meeting=meeting, link=link, **form.service_kwargs_except("tell")
    )
    if form.tell.data:
        change_notices.notify_recipients(session, actor=require_actor(), meeting=meeting)
        early_notices.notify_members(session, meeting)


@routes.pages.post(f"{_MEETING_PATH}/for-over")
@requires(PLAN_MEETINGS)
def carry_over(day: date) -> ViewResponse:
    """Put the chosen items of a cancelled meeting among the waiting matters."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    form = CarryForm()
    form.carry.offer(requeue.list_own_items(db.session(), meeting))
    if not form.carry.data:
        flash("Välj minst ett ärende att föra över.", "error")
    elif form.validate_on_submit() and form.run_service(
        requeue.carry_over, actor=require_actor(), meeting=meeting, item_ids=form.carry.data
    ):
        flash("De valda ärendena finns nu bland Väntande ärenden.", "success")
    form.flash_errors()
    return redirect_to("meetings.workspace", day=day)


@routes.pages.post(f"{_MEETING_PATH}/hall-anda")
@requires(PLAN_MEETINGS)
def reinstate(day: date) -> ViewResponse:
    """Reinstate a cancelled meeting, and name the items dropped as already taken up."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    with db.transaction() as session:
        removed_headings = planning.reinstate_meeting(session, actor=require_actor(), meeting=meeting)
        is_told = ReinstateForm().tell.data and change_notices.notify_recipients(
            session, actor=require_actor(), meeting=meeting, late_accepted=True
        )
        if ReinstateForm().tell.data:
            early_notices.notify_members(session, meeting)
    message = f"Sammanträdet hålls. {NOTIFIED_MESSAGE}" if is_told else "Sammanträdet hålls."
    if removed_headings:
        message += f" Följande har redan tagits upp och har därför tagits bort: {quote_headings(removed_headings)}."
    flash(message, "success")
    return redirect_after_change(meeting)


@routes.pages.route(f"{_MEETING_PATH}/kallade", methods=GET_POST)
@requires(PLAN_MEETINGS)
def invitees(day: date) -> ViewResponse:
    """Choose who outside the body gets the summons, and in which column."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    session = db.session()
    chosen = {row.person_id: row.part for row in deliveries.list_invitees(session, meeting)}
    convened = deliveries.load_convened(session, meeting)
    seated = {p.person_id for p in (*convened.regulars, *convened.substitutes)}
    people = [p for p in accounts_queries.list_people(session) if p.id not in seated]
    form = InviteesForm.of(people, chosen)
    if form.run_on_submit(planning.set_invitees, meeting=meeting):
        endpoint = "meetings.summons" if request.args.get("fran") == "kallelse" else "meetings.workspace"
        return flash_and_redirect("Listan över kallade är sparad.", endpoint, day=day)
    return form.render(
        "meetings/agenda/invitees.html",
        meeting=meeting,
        convened=convened,
        people=sorted(people, key=lambda p: p.id not in chosen),
        assignments=seat_queries.describe_assignments(session, meeting.day),
    )


_WAITING = "/<day:day>/dagordning/vantar"


def list_waiting_rows(session: Session, meeting: Meeting) -> list[dict[str, Any]]:
    """Build the agenda page's rows for waiting matters, then for cases ready for the board."""
    matters = queries.list_waiting_matters(session, body_id=meeting.body_id, day=meeting.day)
    rows: list[dict[str, Any]] = []
    for office in vacant_offices.list_offices_to_elect(session, meeting):
        heading, notes = vacant_offices.format_heading(office), [f"Styrelsen saknar {office.word}"]
        rows.append({"act": f"elect:{office}", "heading": heading, "notes": notes, "due": True})
    rows += [_build_waiting_row(matter, meeting.day) for matter in matters if not matter.record_id]
    rows += list_record_rows(matters)
    if meeting.body.kind is BodyKind.BOARD:  # the cases that other packages report as ready for it
        notes = ["Klart för styrelsen"]
        for case in chain.from_iterable(register_hooks.matters_waiting(session)):
            rows.append({"act": f"case:{case.case_id}", "heading": case.heading, "notes": notes, "lacks": case.lacks})
    return rows


def _build_waiting_row(matter: WaitingMatter, day: date) -> dict[str, Any]:
    until = matter.not_before
    prefix = "Ska redovisas" if matter.reason is WaitingReason.COMMISSION else "Bordlagt till"
    postponement = f"{prefix} den {ui.long_date(until)}" if until and not matter.own_duty_id else ""
    case_label = f"dnr {matter.case.number}" if matter.case else ""
    reason = "Egen uppgift" if matter.own_duty_id else agenda.WAITING_WORDS[matter.reason]
    if matter.is_carried or postponement.startswith(reason) or matter.told.startswith(reason):
        reason = ""
    return {
        "act": f"take:{matter.id}",
        "id": matter.id,
        "heading": matter.heading,
        "notes": [note for note in (reason, postponement, matter.told, case_label) if note],
        "due": until is not None and until <= day,
        "later": until is not None and until > day,
        "may_drop": matter.reason is not WaitingReason.NOTIFICATION,
    }


@routes.pages.post(_WAITING)
@requires(PLAN_MEETINGS)
def take_up(day: date) -> ViewResponse:
    """Take up a waiting matter ("take:5"), a ready case ("case:7"), an election ("elect:chair") or the "records"."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    action, _, number = request.form.get("do", "").partition(":")
    is_election = action == "elect" and number in set(Office)
    if not is_election and action != "records" and (action not in {"take", "case"} or not number.isdigit()):
        raise NotFound
    with db.transaction() as session:
        if is_election:
            vacant_offices.take_up_election(session, actor=require_actor(), meeting=meeting, office=Office(number))
        elif action == "records":
            take_up_records(session, actor=require_actor(), meeting=meeting)
        elif action == "take":
            waiting_matters.take_up_matter(session, actor=require_actor(), meeting=meeting, waiting_id=int(number))
        elif not any(register_hooks.matter_called(session, require_actor(), int(number), meeting.id)):
            raise NotFound
    return flash_and_redirect("Ärendet står nu på dagordningen.", "meetings.agenda", day=day)


@routes.pages.route(f"{_WAITING}/<int:waiting_id>/stryk", methods=GET_POST)
@requires(PLAN_MEETINGS)
def drop_matter(day: date, waiting_id: int) -> ViewResponse:
    """Drop a waiting matter, with a reason."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    matter = item_queries.lock_waiting_matter(db.session(), waiting_id)
    if matter.body_id != meeting.body_id:
        raise NotFound
    form = DropForm()
    if form.run_on_submit(services.drop_matter, waiting_id=waiting_id):
        return flash_and_redirect(f"Ärendet ”{matter.heading}” är struket.", "meetings.agenda", day=day)
    return form.render("meetings/agenda/drop_matter.html", meeting=meeting, matter=matter)


@routes.pages.route("/<day:day>/dagordning/onska", methods=GET_POST)
@requires(WISH_MATTER)
def wish(day: date) -> ViewResponse:
    """Let a member request an agenda matter; it waits until the office takes it up."""
    meeting = routes.get_authorized_meeting(day, WISH_MATTER)
    if meeting.state not in AGENDA_OPEN:
        raise NotFound
    form, actor = WishForm(), require_actor()
    # the same text submitted twice is one request
    checksum = crc32(repr(form.service_kwargs).encode())
    if form.run_on_submit(
        services.enqueue_matter,
        body_id=meeting.body_id,
        reason=WaitingReason.WISHED,
        kind=ItemKind.DECISION,
        source_label=f"Föreslaget av {actor.name}",
        origin=Origin(wished_for_id=meeting.id, wished_by_id=actor.person_id, checksum=checksum),
    ):
        flash("Förslaget är sparat. Kansliet avgör när ärendet tas upp.", "success")
        may_read_agenda = actor.may(READ_AGENDA, meeting)
        return redirect_to("meetings.agenda" if may_read_agenda else "meetings.workspace", day=day)
    return form.render("meetings/agenda/wish.html", meeting=meeting)


@routes.pages.get("/<day:day>/borttaget")
@requires(PLAN_MEETINGS)
def removed(day: date) -> ViewResponse:
    """Show every item and § that has been removed, with its text."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    rows = [
        {
            "id": entry.id,
            "heading": item_queries.get_removed_heading(entry),
            "what": "Paragraf" if entry.action == item_queries.PARAGRAPH_REMOVED else "Ärende",
            "at": entry.at,
            "by": entry.actor_name,
            "texts": [entry.details.get(key) for key in ("background", "notes", "dispatch_to", "beside")],
            "clauses": entry.details.get("clauses", ()),
            "annexes": entry.details.get("annexes", ()),
        }
        for entry in item_queries.list_removal_entries(db.session(), meeting.id)
    ]
    return render_template("meetings/agenda/removed.html", meeting=meeting, rows=rows)


@routes.pages.post("/<day:day>/borttaget/<int:entry_id>")
@requires(PLAN_MEETINGS)
def put_back(day: date, entry_id: int) -> ViewResponse:
    """Restore a removed agenda item or §."""
    meeting = routes.get_authorized_meeting(day, PLAN_MEETINGS)
    try:
        with db.transaction() as session:
            heading = restore_item.restore_removed(session, actor=require_actor(), meeting=meeting, entry_id=entry_id)
    except DomainError as error:
        flash(" ".join(format_reasons(error)), "error")
    else:
        flash(f"”{heading}” är tillbaka.", "success")
    return redirect_to("meetings.removed", day=day)


def _list_conveners(chosen_id: int | None) -> list[accounts_queries.PersonRow]:
    """List who can convene: not those who came in as applicants, unless they have since got another seat."""
    people = accounts_queries.list_people(db.session())
    outsiders = {person.id for person in people if person.self_registered} - {chosen_id}
    seats = seat_queries.list_all_seats_on(db.session(), clock.today()) if outsiders else []
    outsiders -= {seat.person_id for seat in seats if seat.role is not Role.APPLICANT}
    return [person for person in people if person.id not in outsiders]
