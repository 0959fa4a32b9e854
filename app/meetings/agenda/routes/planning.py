"""Routes to list, plan, edit and cancel meetings, and for waiting and removed matters."""

from datetime import date
from functools import partial
from typing import Any
from zlib import crc32

from flask import flash, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts_queries
from app.association.organisation import queries as organisation_queries
from app.association.organisation.domain import MEETS, BodyKind
from app.association.register import services as register
from app.kernel.core import clock, settings
from app.kernel.core.errors import DomainError, NotFound, format_reasons
from app.kernel.database import audit_log, db
from app.kernel.http import ui
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.meetings.agenda import domain, queries, routes, services
from app.meetings.agenda.domain import ItemKind, MeetingState, WaitingReason, agenda
from app.meetings.agenda.forms import CancelForm, DropForm, InviteesForm, MeetingForm, WishForm
from app.meetings.agenda.models import Meeting, WaitingMatter
from app.meetings.agenda.policies import PLAN_MEETINGS, READ_AGENDA, READ_MEETINGS, WISH_MATTER
from app.meetings.agenda.queries import agenda as item_queries
from app.meetings.agenda.queries import sending
from app.meetings.agenda.queries.meetings import latest_meeting, year_and_next, years
from app.meetings.agenda.routes.parts import listed, listed_meetings
from app.meetings.agenda.services import planning, restoring, summoning, waiting
from app.meetings.legacy_minutes import routes as legacy_routes

_ONE = "/<day:day>"


@routes.pages.get("")
@requires(READ_MEETINGS)
def index() -> ViewResponse:
    """List one year's meetings, the next one on top."""
    session = db.session()
    today = clock.today()
    year = request.args.get("ar", today.year, type=int)
    year = min(max(year, 1), 9998)  # the years that have a plan
    # users see the meetings of their own bodies
    may = partial(require_actor().may, READ_MEETINGS)
    rows, upcoming = year_and_next(session, year, today)
    upcoming = upcoming if upcoming and year == today.year and may(upcoming) else None
    others = [row for row in rows if row != upcoming and may(row)]
    earlier = legacy_routes.list_meeting_links(session, require_actor())
    other_years = {today.year, *dict(earlier)} if earlier else ()
    return render_template(
        "meetings/agenda/index.html",
        year=year,
        years=tuple(sorted({*years(session), *other_years}, reverse=True)),
        earlier=tuple(link for held_in, link in earlier if held_in == year),
        upcoming=listed(upcoming) if upcoming else None,
        is_today=upcoming is not None and upcoming.held_on <= today,
        groups=listed_meetings(others, today),
        may_plan=require_actor().may(PLAN_MEETINGS),
    )


@routes.pages.route("/nytt", methods=GET_POST)
@requires(PLAN_MEETINGS)
def new() -> ViewResponse:
    """Plan a meeting of the board, or of another body that meets."""
    session = db.session()
    found = organisation_queries.list_bodies(session, clock.today())
    bodies = [body for body in found if body.kind in MEETS]  # the board first
    form = MeetingForm.for_meeting(None, accounts_queries.list_people(session), bodies)
    board = organisation_queries.get_board(session)
    if not form.is_submitted():
        form.suggest(require_actor().person_id, latest_meeting(session, body_id=board.id))
    values = {"body_id": board.id} | form.service_kwargs
    del values["version"]
    if form.validate_on_submit() and (
        made := form.run_for_result(services.create_meeting, actor=require_actor(), **values)
    ):
        if made.hours.ends <= clock.now():
            return redirect_to("minutes.record_held", day=made.day)
        words = "Sammanträdet är planerat. De fasta ärendena finns på dagordningen."
        return flash_and_redirect(words, "meetings.agenda", day=made.day, _anchor="nytt-arende")
    heading = "Registrera hållet sammanträde" if "hallet" in request.args else "Planera sammanträde"
    return _form_page(form, heading, url_for("meetings.index"))


def _form_page(form: Form, heading: str, back: str, meeting: Meeting | None = None) -> ViewResponse:
    return form.render(
        "meetings/agenda/form.html",
        page_heading=heading,
        held="hallet" in request.args,
        back=back,
        meeting=meeting,
        entries=audit_log.list_entries(db.session(), meeting, limit=20) if meeting else (),
    )


@routes.pages.route(f"{_ONE}/andra", methods=GET_POST)
@requires(PLAN_MEETINGS)
def edit(day: date) -> ViewResponse:
    """Change when and where the meeting is held."""
    meeting = routes.meeting_for(day, PLAN_MEETINGS)
    form = MeetingForm.for_meeting(meeting, accounts_queries.list_people(db.session()))
    if form.run_on_submit(planning.edit_meeting, meeting=meeting):
        flash("Ändringen är sparad.", "success")
        if meeting.state is MeetingState.SUMMONED:
            flash("De kallade får veta det när du skickar en reviderad kallelse.", "warning")
        return redirect_to("meetings.workspace", day=meeting.day)
    back = url_for("meetings.workspace", day=day)
    return _form_page(form, "Ändra tid och plats", back, meeting)


@routes.pages.route(f"{_ONE}/stall-in", methods=GET_POST)
@requires(PLAN_MEETINGS)
def cancel(day: date) -> ViewResponse:
    """Ask why, then cancel the meeting."""
    meeting = routes.meeting_for(day, PLAN_MEETINGS)
    form = CancelForm()
    link = settings.absolute_url(url_for("meetings.workspace", day=day))
    if form.run_on_submit(summoning.cancel_meeting, meeting=meeting, link=link):
        return flash_and_redirect("Sammanträdet är inställt.", "meetings.workspace", day=day)
    newest = sending.last_summons(db.session(), meeting.id)
    from_klubba = sending.has_sent_from_klubba(db.session(), meeting.id)
    return form.render(
        "meetings/agenda/cancel.html",
        meeting=meeting,
        told=len(newest.recipients) if newest and from_klubba else 0,
        summoned_outside=newest is not None and not from_klubba,
    )


@routes.pages.post(f"{_ONE}/hall-anda")
@requires(PLAN_MEETINGS)
def reinstate(day: date) -> ViewResponse:
    """Reinstate a cancelled meeting."""
    meeting = routes.meeting_for(day, PLAN_MEETINGS)
    with db.transaction() as session:
        gone = planning.reinstate_meeting(session, actor=require_actor(), meeting=meeting)
    words = "Sammanträdet hålls."
    if gone:
        words += f" Följande har redan tagits upp och har därför tagits bort: {', '.join(gone)}."
    return flash_and_redirect(words, "meetings.workspace", day=day)


@routes.pages.route(f"{_ONE}/kallade", methods=GET_POST)
@requires(PLAN_MEETINGS)
def invitees(day: date) -> ViewResponse:
    """Choose who outside the body gets the summons, and in which column."""
    meeting = routes.meeting_for(day, PLAN_MEETINGS)
    session = db.session()
    chosen = {row.person_id: row.part for row in sending.invitees(session, meeting)}
    convened = sending.convened(session, meeting)
    seated = {p.person_id for p in (*convened.regulars, *convened.substitutes)}
    people = [p for p in accounts_queries.list_people(session) if p.id not in seated]
    form = InviteesForm.of(people, chosen)
    if form.run_on_submit(planning.set_invitees, meeting=meeting):
        return flash_and_redirect("Listan över kallade är sparad.", "meetings.workspace", day=day)
    return form.render(
        "meetings/agenda/invitees.html",
        meeting=meeting,
        convened=convened,
        people=sorted(people, key=lambda p: p.id not in chosen),
        assignments=organisation_queries.describe_assignments(session, meeting.day),
    )


_WAITING = "/<day:day>/dagordning/vantar"


def waiting_part(session: Session, meeting: Meeting) -> list[dict[str, Any]]:
    """Build the agenda page's rows for waiting matters, then for cases ready for the board."""
    rows = queries.waiting(session, body_id=meeting.body_id, day=meeting.day)
    return [*(_row(matter, meeting.day) for matter in rows), *_cases(session, meeting)]


def _row(matter: WaitingMatter, day: date) -> dict[str, Any]:
    until = matter.not_before
    why = "Ska redovisas" if matter.reason is WaitingReason.COMMISSION else "Bordlagt till"
    put_off = f"{why} den {ui.long_date(until)}" if until else ""
    number = f"dnr {matter.case.number}" if matter.case else ""
    reason = agenda.WAITING_WORDS[matter.reason]
    if put_off.startswith(reason) or matter.told.startswith(reason):
        reason = ""
    return {
        "act": f"take:{matter.id}",
        "id": matter.id,
        "heading": matter.heading,
        "notes": [note for note in (reason, put_off, matter.told, number) if note],
        "due": until is not None and until <= day,
        "later": until is not None and until > day,
        "may_drop": matter.reason is not WaitingReason.NOTIFICATION,
    }


def _cases(session: Session, meeting: Meeting) -> list[dict[str, Any]]:
    """Build rows for the cases that other packages report as ready for the board."""
    if meeting.body.kind is not BodyKind.BOARD:
        return []
    return [
        {
            "act": f"case:{matter.case_id}",
            "heading": matter.heading,
            "notes": ["Klart för styrelsen"],
            "lacks": matter.lacks,
        }
        for answer in register.matters_waiting(session)
        for matter in answer
    ]


@routes.pages.post(_WAITING)
@requires(PLAN_MEETINGS)
def take_up(day: date) -> ViewResponse:
    """Put a waiting matter ("take:5") or a case that is ready ("case:7") on the agenda."""
    meeting = routes.meeting_for(day, PLAN_MEETINGS)
    act, _, number = request.form.get("do", "").partition(":")
    if act not in {"take", "case"} or not number.isdigit():
        raise NotFound
    with db.transaction() as session:
        if act == "take":
            waiting.take_up(session, actor=require_actor(), meeting=meeting, waiting_id=int(number))
        elif not any(register.matter_called(session, require_actor(), int(number), meeting.id)):
            raise NotFound
    return flash_and_redirect("Ärendet står nu på dagordningen.", "meetings.agenda", day=day)


@routes.pages.route(f"{_WAITING}/<int:waiting_id>/stryk", methods=GET_POST)
@requires(PLAN_MEETINGS)
def drop_matter(day: date, waiting_id: int) -> ViewResponse:
    """Drop a waiting matter, with a reason."""
    meeting = routes.meeting_for(day, PLAN_MEETINGS)
    found = item_queries.waiting_matter(db.session(), waiting_id)
    if found.body_id != meeting.body_id:
        raise NotFound
    form = DropForm()
    if form.run_on_submit(services.drop, waiting_id=waiting_id):
        return flash_and_redirect(
            f"Ärendet ”{found.heading}” är struket.", "meetings.agenda", day=day
        )
    return form.render("meetings/agenda/drop_matter.html", meeting=meeting, matter=found)


@routes.pages.route("/<day:day>/dagordning/onska", methods=GET_POST)
@requires(WISH_MATTER)
def wish(day: date) -> ViewResponse:
    """Let a member request an agenda matter; it waits until the office takes it up."""
    meeting = routes.meeting_for(day, WISH_MATTER)
    if meeting.state not in domain.AGENDA_OPEN:
        raise NotFound
    form, actor = WishForm(), require_actor()
    # the same text submitted twice is one request
    words = crc32(repr(form.service_kwargs).encode())
    if form.run_on_submit(
        services.wait,
        body_id=meeting.body_id,
        reason=WaitingReason.WISHED,
        kind=ItemKind.DECISION,
        told=f"Föreslaget av {actor.name}",
        source=f"wish:{meeting.id}:{actor.person_id}:{words}",
    ):
        flash("Förslaget är sparat. Kansliet avgör när ärendet tas upp.", "success")
        reads = actor.may(READ_AGENDA, meeting)
        return redirect_to("meetings.agenda" if reads else "meetings.workspace", day=day)
    return form.render("meetings/agenda/wish.html", meeting=meeting)


@routes.pages.get("/<day:day>/borttaget")
@requires(PLAN_MEETINGS)
def removed(day: date) -> ViewResponse:
    """Show every item and § that has been removed, with its text."""
    meeting = routes.meeting_for(day, PLAN_MEETINGS)
    rows = [
        {
            "id": entry.id,
            "heading": item_queries.heading_of(entry),
            "what": "Paragraf" if entry.action == item_queries.PARAGRAPH_REMOVED else "Ärende",
            "at": entry.at,
            "by": entry.actor_name,
            "texts": [entry.details.get(key) for key in ("background", "notes", "dispatch_to")],
            "clauses": entry.details.get("clauses", ()),
            "annexes": entry.details.get("annexes", ()),
        }
        for entry in item_queries.removed(db.session(), meeting.id)
    ]
    return render_template("meetings/agenda/removed.html", meeting=meeting, rows=rows)


@routes.pages.post("/<day:day>/borttaget/<int:entry_id>")
@requires(PLAN_MEETINGS)
def put_back(day: date, entry_id: int) -> ViewResponse:
    """Restore a removed agenda item or §."""
    meeting = routes.meeting_for(day, PLAN_MEETINGS)
    try:
        with db.transaction() as session:
            name = restoring.put_back(
                session, actor=require_actor(), meeting=meeting, entry_id=entry_id
            )
    except DomainError as error:
        flash(" ".join(format_reasons(error)), "error")
    else:
        flash(f"”{name}” är tillbaka.", "success")
    return redirect_to("meetings.removed", day=day)
