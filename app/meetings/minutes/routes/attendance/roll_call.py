"""Attendance: the roster, the roll call, exceptions, guests, duties, distance."""

from datetime import date
from typing import TYPE_CHECKING, Any

from flask import flash, render_template, request, url_for

from app.association.accounts import queries as accounts_queries
from app.association.organisation.queries.seats import list_seats_on
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.kernel.text.swedish import join_words
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.minutes import queries, routes
from app.meetings.minutes.domain.attendance import attendance_sentences
from app.meetings.minutes.domain.attendance.arrivals import describe_presence
from app.meetings.minutes.domain.attendance.attendance_checks import check_roster
from app.meetings.minutes.domain.attendance.attendance_lists import list_quorum_runs
from app.meetings.minutes.domain.attendance.presence import Attendee, Presence, PresenceTable, list_movements
from app.meetings.minutes.domain.attendance.substitutes import list_available_substitutes, list_returned_to_service
from app.meetings.minutes.domain.decision.paragraph_status import list_undecided
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.signatures.officer_checks import are_duties_settled
from app.meetings.minutes.domain.terms import CAPACITY_WORDS, ChangeKind, Mode
from app.meetings.minutes.forms import attendance as forms
from app.meetings.minutes.policies import FREEZE_MINUTES, WRITE_MINUTES
from app.meetings.minutes.queries import draft_rows
from app.meetings.minutes.routes.attendance.arrivals import describe_saved_presence
from app.meetings.minutes.routes.decision.outcomes import describe_substitute
from app.meetings.minutes.routes.locking.margin_notes import confirm_roll
from app.meetings.minutes.services.attendance import arrivals, presence_changes, remote_attendance, roster
from app.meetings.minutes.services.attendance import roll_call as call_services
from app.meetings.minutes.services.lifecycle import open_and_close
from app.meetings.minutes.services.signatures import officers as duty_services

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

_PAGE = "/<day:day>/narvaro"
_PERSON = f"{_PAGE}/<int:attendance_id>"
_ROLL_CALL_PAGE = "/<day:day>/narvaro/upprop"
_CALL_PERSON_PATH = f"{_ROLL_CALL_PAGE}/<int:attendance_id>"


@routes.pages.route(_PAGE, methods=GET_POST)
@requires(WRITE_MINUTES)
def attendance(day: date) -> ViewResponse:
    """Show the roster and save it; before the opening, show the button that opens the meeting."""
    meeting = routes.get_meeting_for_minutes(day, WRITE_MINUTES)
    if meeting.state is MeetingState.SUMMONED:
        return _render_opening_page(meeting, forms.OpenForm(data={"opened_at": meeting.starts_at}))
    _, facts = routes.load_writable_or_redirect(day)
    form = forms.RosterForm.of(facts)
    if form.run_on_submit(call_services.mark_presence, meeting=meeting):
        confirm_roll(require_actor(), facts)
        _warn_of_overridden_ticks(facts)
        return flash_and_redirect("Närvaron är sparad.", "minutes.attendance", day=day)
    return _render_roster_page(meeting, facts, form)


def _warn_of_overridden_ticks(before: MinutesFacts) -> None:
    """Say so if a tick for the whole meeting had no effect, because an arrival or a departure overrides it."""
    facts = queries.load_minutes(db.session(), before.meeting_id)
    were_present = {person.id for person in before.attendees if person.present}
    for person in facts.attendees:
        is_toggled = person.present != (person.id in were_present)
        is_overridden = list_movements(person) if person.present else facts.table.ever_present(person)
        if is_toggled and is_overridden:
            advice = "Det följer av en närvaroändring, som du kan ta bort med Ändra på personens rad."
            flash(f"{describe_presence(facts, person)} {advice}", "warning")


def _render_opening_page(meeting: Meeting, form: forms.OpenForm) -> ViewResponse:
    is_early = clock.today() < meeting.day
    return form.render("meetings/minutes/attendance_open.html", meeting=meeting, early=is_early)


def _render_roster_page(meeting: Meeting, facts: MinutesFacts, form: forms.RosterForm) -> ViewResponse:
    table = facts.table
    groups = (
        ("Ledamöter", [p for p in facts.attendees if p.seated]),
        ("Ersättare", [p for p in facts.attendees if p.substitute]),
        ("Övriga", [p for p in facts.attendees if not p.seated and not p.substitute]),
    )
    duties = (("Ordförande", facts.chair), ("Sekreterare", facts.secretary))
    return form.render(
        "meetings/minutes/attendance.html",
        meeting=meeting,
        facts=facts,
        groups=[(name, [_build_roster_row(facts, form, p) for p in people]) for name, people in groups],
        quorum=list_quorum_runs(facts),
        warnings=_list_roster_warnings(facts),
        seat_changes=roster.list_seat_changes(db.session(), facts),
        vacant=attendance_sentences.describe_vacant_seats(table.vacant).capitalize() if table.vacant else "",
        remote=[(p.name, forms.MODE_WORDS[p.mode].lower()) for p in attendance_sentences.list_remote_attendees(table)],
        duties=[(duty_name, holder.name if holder else "") for duty_name, holder in duties],
        attesters=join_words(person.name for person in facts.attesters),
    )


def _build_roster_row(facts: MinutesFacts, form: forms.RosterForm, person: Attendee) -> dict[str, Any]:
    usual_mode = Mode.VIDEO if facts.is_remote else Mode.IN_ROOM
    distance = [] if person.mode is usual_mode else [forms.MODE_WORDS[person.mode].lower()]
    return {
        "person": person,
        "role": person.role,
        "fields": form.row_of(person.id),
        "changes": [*distance, *(attendance_sentences.describe_change(facts, c) for c in person.changes)],
        "serves": any(facts.table.places_served(person)),
    }


def _list_roster_warnings(facts: MinutesFacts) -> list[str]:
    """List warnings about the roster, such as a return to service or an empty seat (rule SUB)."""
    warnings = [
        f"{person.name} har lämnat sammanträdet och tjänstgör igen. Den som har avbrutit sin "
        "tjänstgöring av annat skäl än jäv ska normalt inte börja tjänstgöra på nytt."
        for person in list_returned_to_service(facts.table)
    ]
    warnings += [problem.sentence for problem in check_roster(facts)]
    return warnings + [text for person in facts.table.attendees if (text := _suggest_substitute(facts, person))]


def _suggest_substitute(facts: MinutesFacts, person: Attendee) -> str:
    """Return a sentence on who is next in call order for a regular's empty seat (rule SUB)."""
    empty_places = [place for place in facts.table.every if _is_seat_empty(facts.table, person, place)]
    available = list_available_substitutes(facts.table, empty_places[0], person) if empty_places else []
    if not available:
        return ""
    next_substitute, spans = available[0], facts.spans(empty_places)
    return (
        f"Ingen tjänstgör för {person.name} vid {spans}. "
        f"Närmast i tur är {next_substitute.name} ({next_substitute.where})."
    )


def _is_seat_empty(table: PresenceTable, person: Attendee, place: int) -> bool:
    """Return whether neither a regular nor a substitute fills the seat at a §."""
    if not person.seated or table.presence_of(person, place) is Presence.WHOLE:
        return False
    return all(s.replaces is None or s.replaces.id != person.id for s in table.serving(place))


@routes.pages.post(f"{_PAGE}/ledamoter")
@requires(WRITE_MINUTES)
def follow_seats(day: date) -> ViewResponse:
    """Update the roster from the seats that are valid on the meeting's day."""
    meeting, _ = routes.load_writable_or_redirect(day)
    form = Form()
    if form.run_on_submit(roster.sync_roster_with_seats, meeting=meeting):
        flash("Närvarolistan är uppdaterad. Pricka av dem som har tillkommit.")
    form.flash_errors()
    return redirect_to("minutes.attendance", day=day)


@routes.pages.post(f"{_PAGE}/oppna")
@requires(WRITE_MINUTES)
def open_meeting(day: date) -> ViewResponse:
    """Open the meeting; a second click finds it open and changes nothing."""
    meeting = routes.get_meeting_for_minutes(day, WRITE_MINUTES)
    if meeting.state is not MeetingState.SUMMONED:
        return redirect_to("minutes.edit", day=day)
    form = forms.OpenForm()
    if not form.validate_on_submit():
        return _render_opening_page(meeting, form)
    routes.run_in_transaction(open_and_close.open_meeting, meeting, opened_at=form.opened_at.data)
    return flash_and_redirect("Sammanträdet är öppnat. Pricka av vilka som är här.", "minutes.edit", day=day)


@routes.pages.route(f"{_PAGE}/avsluta", methods=GET_POST)
@requires(WRITE_MINUTES)
def close_meeting(day: date) -> ViewResponse:
    """Ask when the meeting ended, and close it."""
    meeting, facts = routes.load_for_writer(day)
    if meeting.state is not MeetingState.IN_SESSION:
        return redirect_to("minutes.edit", day=day)
    form = forms.CloseForm(data=facts.suggest_closing(clock.local_now()))
    if form.validate_on_submit():
        with form.catch_domain_errors(), db.transaction() as session:
            open_and_close.close_meeting(session, actor=require_actor(), meeting=meeting, **form.service_kwargs)
            open_and_close.refuse_future_closing(session, meeting=meeting)
        if not form.summary_errors and routes.is_from_lock():
            return flash_and_redirect("Sammanträdet är avslutat.", "minutes.freeze", day=day)
        if not form.summary_errors:
            return flash_and_redirect(
                "Sammanträdet är avslutat. Protokollet kan skrivas klart.", "minutes.edit", day=day
            )
    return form.render(
        "meetings/minutes/attendance_close.html", meeting=meeting, facts=facts, undecided=list_undecided(facts)
    )


@routes.pages.route(f"{_PAGE}/ny", methods=GET_POST)
@requires(WRITE_MINUTES)
def add_person(day: date) -> ViewResponse:
    """Put somebody from outside the board on the roster."""
    meeting, facts = routes.load_for_writer(day)
    people = accounts_queries.list_people(db.session())
    form = forms.GuestForm.of(facts, people)
    linked_paragraph = facts.paragraph(request.args.get("paragraf", type=int) or 0)
    if linked_paragraph is not None and not form.is_submitted():
        form.from_paragraph.data = linked_paragraph.id
        if "foredragande" in request.args:
            form.suggest_presenter(linked_paragraph, people)
    back = url_for("minutes.attendance", day=day)
    if linked_paragraph is not None:
        back = routes.build_return_url(day, linked_paragraph.place)
    if form.run_on_submit(call_services.add_person, meeting=meeting):
        flash("Personen är med i närvaron.", "success")
        return routes.see_other(back)
    return form.render("meetings/minutes/attendance_guest.html", meeting=meeting, back=back)


@routes.pages.route(f"{_PAGE}/uppdrag", methods=GET_POST)
@requires(WRITE_MINUTES)
def duties(day: date) -> ViewResponse:
    """Show and save the chair, secretary, attesters, attestation, actual times and place."""
    meeting, facts = routes.load_for_writer(day)
    form = forms.DutiesForm.of(facts)
    if not form.is_submitted() and (chosen_ids := request.args.getlist("justerare", type=int)):
        form.attesters.data = chosen_ids
    is_valid = form.validate_on_submit()
    if is_valid and form.change.data == forms.REPLACEMENT:
        dropped = form.find_dropped(facts)
        flash("Uppdrag och tider är oförändrade. Ange här vem som justerar i stället.")
        return redirect_to("minutes.replace_signer", day=day, person=dropped.person_id if dropped else None)
    if is_valid and not form.change.data and form.rewrites(facts):
        form.change.errors = ["Valet står redan i protokollet. Ange varför det ändras."]
    elif is_valid:
        with form.catch_domain_errors(), db.transaction() as session:
            duty_services.set_duties(session, actor=require_actor(), meeting=meeting, **form.duties())
            open_and_close.set_times(session, actor=require_actor(), meeting=meeting, **form.times())
            open_and_close.refuse_future_closing(session, meeting=meeting)
        if not form.summary_errors:
            endpoint = "minutes.lead" if routes.get_origin_args() == routes.FROM_LEADING else "minutes.attendance"
            return flash_and_redirect("Uppdrag och tider är sparade.", endpoint, day=day)
    return form.render(
        "meetings/minutes/attendance_duties.html",
        meeting=meeting,
        facts=facts,
        asks_why=are_duties_settled(facts) or facts.has_unexplained_duties,
    )


@routes.pages.route(_PERSON, methods=GET_POST)
@requires(WRITE_MINUTES)
def exceptions(day: date, attendance_id: int) -> ViewResponse:
    """Show one person's exceptions and add one."""
    meeting, facts = routes.load_for_writer(day)
    person = db.or_404(facts.attendee(attendance_id))
    form = _build_exception_form(facts, person)
    if form.run_on_submit(arrivals.record_change, meeting=meeting, attendance_id=attendance_id):
        message = f"Närvaron är ändrad. {describe_saved_presence(meeting.id, attendance_id)}"
        if place := request.args.get("oppen", type=int):
            return routes.redirect_to_paragraph(message, day, place)
        if routes.is_from_lock():
            return flash_and_redirect(message, "minutes.freeze", day=day)
        return _redirect_to_person(message, day, attendance_id)
    return _render_person_page(meeting, facts, person, form, forms.DetailsForm.of(person))


def _build_exception_form(facts: MinutesFacts, person: Attendee) -> forms.ExceptionForm:
    table = facts.table
    regulars = [p for p in facts.attendees if p.seated]
    organisation_id = person.member_organisation_id
    regulars.sort(key=lambda p: (p.member_organisation_id != organisation_id, p.position))
    form = forms.ExceptionForm.of(facts, person, offered=regulars, vacant=table.vacant > 0)
    linked_kind = request.args.get("vad", "")
    if not form.is_submitted() and linked_kind in {str(kind) for kind in forms.KIND_CHOICES}:
        form.kind.data = ChangeKind(linked_kind)
    return form


def _render_person_page(
    meeting: Meeting, facts: MinutesFacts, person: Attendee, form: forms.ExceptionForm, details_form: forms.DetailsForm
) -> ViewResponse:
    seats = list_seats_on(db.session(), body_id=facts.body_id, day=facts.held_on)
    page = render_template(
        "meetings/minutes/attendance_person.html",
        seat_id=next((seat.id for seat in seats if seat.person_id == person.person_id), None),
        meeting=meeting,
        person=person,
        form=form,
        about=details_form,
        role=person.role,
        removable=person.capacity in call_services.NON_MEMBER_CAPACITIES and not person.takes_minutes,
        changes=[(change.id, attendance_sentences.describe_change(facts, change)) for change in person.changes],
    )
    return page, 422 if form.summary_errors or details_form.summary_errors else 200


@routes.pages.post(f"{_PERSON}/uppgifter")
@requires(WRITE_MINUTES)
def details(day: date, attendance_id: int) -> ViewResponse:
    """Save a person's capacity, way of attending, title and organisation."""
    meeting, facts = routes.load_for_writer(day)
    person = db.or_404(facts.attendee(attendance_id))
    form = forms.DetailsForm.of(person)
    if form.run_on_submit(call_services.edit_person, meeting=meeting, attendance_id=attendance_id):
        return _redirect_to_person(f"Uppgifterna om {person.name} är sparade.", day, attendance_id)
    return _render_person_page(meeting, facts, person, _build_exception_form(facts, person), form)


@routes.pages.post(f"{_PERSON}/ta-bort")
@requires(WRITE_MINUTES)
def remove_person(day: date, attendance_id: int) -> ViewResponse:
    """Remove a guest or other non-member from the roster."""
    meeting = routes.get_meeting_for_minutes(day, WRITE_MINUTES)
    routes.run_in_transaction(call_services.remove_person, meeting, attendance_id=attendance_id)
    return flash_and_redirect("Personen är borttagen ur närvaron.", "minutes.attendance", day=day)


@routes.pages.post(f"{_PERSON}/<int:change_id>/ta-bort")
@requires(WRITE_MINUTES)
def remove_change(day: date, attendance_id: int, change_id: int) -> ViewResponse:
    """Remove an exception from a person's attendance."""
    meeting = routes.get_meeting_for_minutes(day, WRITE_MINUTES)
    routes.run_in_transaction(presence_changes.remove_change, meeting, attendance_id=attendance_id, change_id=change_id)
    return _redirect_to_person("Närvaroändringen är borttagen.", day, attendance_id)


def _redirect_to_person(message: str, day: date, attendance_id: int) -> ViewResponse:
    return flash_and_redirect(message, "minutes.exceptions", day=day, attendance_id=attendance_id)


@routes.pages.route("/<day:day>/narvaro/distans", methods=GET_POST)
@requires(WRITE_MINUTES)
def distance(day: date) -> ViewResponse:
    """Show and save who attends remotely, and the decision that allows it."""
    meeting, facts = routes.load_writable_or_redirect(day)
    suggestion = "" if facts.distance_basis else draft_rows.find_earlier_distance_basis(db.session(), facts)
    form = forms.DistanceForm.of(facts, suggestion)
    if form.run_on_submit(remote_attendance.save_distance, meeting=meeting):
        return flash_and_redirect("Deltagandet på distans är sparat.", "minutes.attendance", day=day)
    return form.render(
        "meetings/minutes/distance.html",
        meeting=meeting,
        suggested=suggestion,
        rows=[(p, p.role, form.row_of(p.id)) for p in facts.attendees],
    )


@routes.pages.post("/<day:day>/narvaro/distans/svar")
@requires(FREEZE_MINUTES)
def answer_link(day: date) -> ViewResponse:
    """Save the lock page's answer on a meeting with a link: everybody was remote, or nobody."""
    meeting, facts = routes.load_writable_or_redirect(day)
    authorize(FREEZE_MINUTES, meeting)
    if request.form.get("remote") != "all":
        routes.run_in_transaction(remote_attendance.confirm_nobody_remote, meeting)
        return flash_and_redirect("Ingen står som deltagare på distans.", "minutes.freeze", day=day)
    routes.run_in_transaction(remote_attendance.set_wholly_remote, meeting, is_remote=True)
    if facts.distance_basis:
        return flash_and_redirect("Alla står som deltagare på distans.", "minutes.freeze", day=day)
    message = "Alla står som deltagare på distans. Ange beslutet som tillåter det."
    return flash_and_redirect(message, "minutes.distance", day=day)


_ANSWERS = {"here": {"present": True}, "distance": {"present": True, "distance": True}, "away": {"present": False}}


def _list_roll_call_order(facts: MinutesFacts) -> list[Attendee]:
    """Return the people in roll call order: regulars, then substitutes in call order."""
    regulars = [p for p in facts.attendees if p.seated]
    return regulars + sorted((p for p in facts.attendees if p.substitute), key=lambda p: p.position)


@routes.pages.get(_ROLL_CALL_PAGE)
@requires(WRITE_MINUTES)
def roll_call(day: date) -> ViewResponse:
    """Start the roll call by redirecting to the first person."""
    _, facts = routes.load_for_writer(day)
    people = _list_roll_call_order(facts)
    if not people:
        return redirect_to("minutes.attendance", day=day)
    return redirect_to("minutes.call", day=day, attendance_id=people[0].id)


@routes.pages.route(_CALL_PERSON_PATH, methods=GET_POST)
@requires(WRITE_MINUTES)
def call(day: date, attendance_id: int) -> ViewResponse:
    """Show and save one person's roll call; for an absent regular, ask who serves."""
    meeting, facts = routes.load_writable_or_redirect(day)
    people = _list_roll_call_order(facts)
    index = db.or_404(next((n for n, person in enumerate(people) if person.id == attendance_id), None))
    if request.method == "POST":
        return _save_roll_call_answer(meeting, facts, people, index)
    person, table = people[index], facts.table
    substitute = next((p for p in people if p.replaces_id == person.id and p.present), None)
    return render_template(
        "meetings/minutes/roll_call.html",
        meeting=meeting,
        person=person,
        role=CAPACITY_WORDS[person.capacity],
        number=index + 1,
        total=len(people),
        marked=_describe_current_presence(facts, person),
        changes=[attendance_sentences.describe_change(facts, change) for change in person.changes],
        serving=substitute,
        offers=_build_substitute_choices(facts, person) if person.seated and not person.present else [],
        previous=_build_roll_call_url(facts, people, index - 1),
        following=_build_roll_call_url(facts, people, index + 1),
        vacant=attendance_sentences.describe_vacant_seats(table.vacant).capitalize() if table.vacant else "",
        quorum=table.quorum(1) if table.places else None,
    )


def _save_roll_call_answer(meeting: Meeting, facts: MinutesFacts, people: list[Attendee], index: int) -> ViewResponse:
    """Save a roll call answer, then ask for a substitute or go on to the next person."""
    person, answer = people[index], request.form.get("do", "")
    if answer in _ANSWERS:
        routes.run_in_transaction(call_services.record_roll_call, meeting, attendance_id=person.id, **_ANSWERS[answer])
    elif answer.isdecimal():
        routes.run_in_transaction(
            call_services.assign_substitute, meeting, absent_id=person.id, substitute_id=int(answer) or None
        )
    if answer == "away" and person.seated and _list_callable_substitutes(facts, person):
        return redirect_to("minutes.call", day=meeting.day, attendance_id=person.id, _anchor="ersattare")
    if index + 1 < len(people):
        return redirect_to("minutes.call", day=meeting.day, attendance_id=people[index + 1].id)
    confirm_roll(require_actor(), facts)
    table = queries.load_minutes(db.session(), meeting.id).table
    return flash_and_redirect(
        f"Uppropet är klart: {table.quorum(1).text}." if table.places else "Uppropet är klart.",
        "minutes.attendance",
        day=meeting.day,
    )


def _list_callable_substitutes(facts: MinutesFacts, absent: Attendee) -> list[Attendee]:
    """Return who may be called in for an absent regular, next in turn first (rule SUB)."""
    if not facts.paragraphs:
        return []
    return list_available_substitutes(facts.table, 1, absent, called=True)


def _describe_current_presence(facts: MinutesFacts, person: Attendee) -> str:
    """Describe a person's recorded presence: absent, present or remote, and for whom."""
    regular = facts.attendee(person.replaces_id)
    if not person.present:
        return "Frånvarande"
    presence_label = "Närvarande" if person.mode is Mode.IN_ROOM else "På distans"
    return f"{presence_label}, tjänstgör för {regular.name}" if regular else presence_label


def _build_substitute_choices(facts: MinutesFacts, absent: Attendee) -> list[dict[str, Any]]:
    choices = []
    for index, substitute in enumerate(_list_callable_substitutes(facts, absent)):
        words = [describe_substitute(facts.table, substitute, 1, first=index == 0)]
        words += [attendance_sentences.describe_change(facts, change) for change in substitute.changes]
        choices.append({"id": substitute.id, "words": ", ".join(words), "first": index == 0})
    return choices


def _build_roll_call_url(facts: MinutesFacts, people: list[Attendee], index: int) -> str:
    if not 0 <= index < len(people):
        return ""
    return url_for("minutes.call", day=facts.held_on, attendance_id=people[index].id)
