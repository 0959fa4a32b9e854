"""Attendance: the roster, the roll call, exceptions, guests, duties, distance."""

from __future__ import annotations

from datetime import date
from typing import TYPE_CHECKING, Any

from flask import render_template, request, url_for

from app.accounts import queries as accounts_queries
from app.kernel import clock, db
from app.kernel.authz import acting, requires
from app.kernel.errors import NotFound
from app.kernel.web import Answer, see_done, see_other
from app.kernel.words import listed
from app.meetings.domain import MeetingState
from app.minutes import queries, services
from app.minutes.domain.attending import roster_problems
from app.minutes.domain.facts import MinutesFacts
from app.minutes.domain.presence import Attendee, Presence, PresenceTable, offered, returned
from app.minutes.domain.roster import quorum_runs
from app.minutes.domain.sentences import at_distance, change_words, vacant_words
from app.minutes.domain.terms import CAPACITY_WORDS, ChangeKind, Mode, runs
from app.minutes.domain.wall import undecided
from app.minutes.forms.attendance import (
    KIND_CHOICES,
    MODE_WORDS,
    CloseForm,
    DetailsForm,
    DistanceForm,
    DutiesForm,
    ExceptionForm,
    GuestForm,
    OpenForm,
    RosterForm,
)
from app.minutes.policies import WRITE_MINUTES
from app.minutes.routes import FROM_LEADING, meeting_with_minutes, origin, pages
from app.minutes.routes.outcomes import substitute_words

if TYPE_CHECKING:
    from app.meetings.models import Meeting

_PAGE = "/<day:day>/narvaro"
_PERSON = f"{_PAGE}/<int:attendance_id>"
_ROLL_CALL_PAGE = "/<day:day>/narvaro/upprop"
_ONE = f"{_ROLL_CALL_PAGE}/<int:attendance_id>"


def _opened(meeting: Meeting) -> MinutesFacts:
    return queries.minutes_whole(db.session(), meeting.id)


@pages.route(_PAGE, methods=["GET", "POST"])
@requires(WRITE_MINUTES)
def attendance(day: date) -> Answer:
    """Show the roster and save it; before the opening, show the button that opens the meeting."""
    meeting = meeting_with_minutes(day, WRITE_MINUTES)
    if meeting.state is MeetingState.SUMMONED:
        return _opening(meeting, OpenForm(data={"opened_at": meeting.starts_at}))
    facts = _opened(meeting)
    if not facts.writable:
        return see_other("minutes.read", day=day)
    form = RosterForm.of(facts)
    if form.validate_on_submit():
        with form.refusals(), db.transaction() as session:
            services.set_attendance(session, actor=acting(), meeting=meeting, marks=form.marks())
        if not form.summary_errors:
            return see_done("Närvaron är sparad.", "minutes.attendance", day=day)
    return _roster_page(meeting, facts, form)


def _opening(meeting: Meeting, form: OpenForm) -> Answer:
    early = clock.today() < meeting.day
    return form.rendered("minutes/attendance_open.html", meeting=meeting, early=early)


def _roster_page(meeting: Meeting, facts: MinutesFacts, form: RosterForm) -> Answer:
    table = facts.table
    groups = (
        ("Ledamöter", [p for p in facts.attendees if p.seated]),
        ("Ersättare", [p for p in facts.attendees if p.substitute]),
        ("Övriga", [p for p in facts.attendees if not p.seated and not p.substitute]),
    )
    return form.rendered(
        "minutes/attendance.html",
        meeting=meeting,
        facts=facts,
        groups=[(name, [_row(facts, form, p) for p in people]) for name, people in groups],
        quorum=quorum_runs(facts),
        warnings=_warnings(facts),
        vacant=vacant_words(table.vacant).capitalize() if table.vacant else "",
        remote=[(p.name, MODE_WORDS[p.mode].lower()) for p in at_distance(table)],
        duties=_duties(facts),
        attesters=listed([person.name for person in facts.attesters]) if facts.attesters else "",
    )


def _row(facts: MinutesFacts, form: RosterForm, person: Attendee) -> dict[str, Any]:
    return {
        "person": person,
        "role": person.title or CAPACITY_WORDS[person.capacity],
        "fields": form.row_of(person.id),
        "changes": [*_distance(person), *(change_words(facts, c) for c in person.changes)],
        "serves": any(facts.table.places_served(person)),
    }


def _distance(person: Attendee) -> list[str]:
    return [] if person.mode is Mode.IN_ROOM else [MODE_WORDS[person.mode].lower()]


def _warnings(facts: MinutesFacts) -> list[str]:
    """Return what is odd but allowed: somebody back again, a seat nobody fills (rule SUB)."""
    found = [
        f"{person.name} har lämnat sammanträdet och tjänstgör igen. Den som har avbrutit sin "
        "tjänstgöring av annat skäl än jäv ska normalt inte börja tjänstgöra på nytt."
        for person in returned(facts.table)
    ]
    found += [problem.sentence for problem in roster_problems(facts)]
    return found + [text for person in facts.table.attendees if (text := _offer(facts, person))]


def _offer(facts: MinutesFacts, person: Attendee) -> str:
    """Say who is next in order of call for a regular's empty seat (rule SUB)."""
    empty = [
        place for place in range(1, facts.table.places + 1) if _is_empty(facts.table, person, place)
    ]
    free = offered(facts.table, empty[0], person) if empty else []
    if not free:
        return ""
    first, spans = free[0], facts.spans(runs(empty))
    return (
        f"Ingen tjänstgör för {person.name} vid {spans}. "
        f"Närmast i tur är {first.name} ({first.where})."
    )


def _is_empty(table: PresenceTable, person: Attendee, place: int) -> bool:
    """Say whether a regular's seat is filled by nobody at a place."""
    if not person.seated or table.of(person, place) is Presence.WHOLE:
        return False
    return all(s.replaces is None or s.replaces.id != person.id for s in table.serving(place))


def _duties(facts: MinutesFacts) -> list[tuple[str, str]]:
    chair = next((person.name for person in facts.attendees if person.chairs), "")
    secretary = facts.secretary.name if facts.secretary else ""
    return [("Ordförande", chair), ("Sekreterare", secretary)]


@pages.post(f"{_PAGE}/oppna")
@requires(WRITE_MINUTES)
def open_meeting(day: date) -> Answer:
    """Open the meeting; a second click finds it open and changes nothing."""
    meeting = meeting_with_minutes(day, WRITE_MINUTES)
    if meeting.state is not MeetingState.SUMMONED:
        return see_other("minutes.attendance", day=day)
    form = OpenForm()
    if not form.validate_on_submit():
        return _opening(meeting, form)
    with db.transaction() as session:
        services.open_meeting(
            session, actor=acting(), meeting=meeting, opened_at=form.opened_at.data
        )
    return see_done(
        "Sammanträdet är öppnat. Pricka av vilka som är här.", "minutes.attendance", day=day
    )


@pages.route(f"{_PAGE}/avsluta", methods=["GET", "POST"])
@requires(WRITE_MINUTES)
def close_meeting(day: date) -> Answer:
    """Ask when the meeting ended, and close it."""
    meeting = meeting_with_minutes(day, WRITE_MINUTES)
    facts = _opened(meeting)
    if meeting.state is not MeetingState.IN_SESSION:
        return see_other("minutes.edit", day=day)
    hours = facts.hours.until(clock.local())
    closed_on = hours.last_day if facts.planned.several_days else None
    form = CloseForm(data={"closed_at": hours.ends_at, "closed_on": closed_on})
    if form.validate_on_submit():
        with form.refusals(), db.transaction() as session:
            services.close_meeting(
                session,
                actor=acting(),
                meeting=meeting,
                closed_at=form.closed_at.data or facts.ends_at,
                closed_on=form.closed_on.data,
            )
            services.refuse_ahead(session, meeting=meeting)
        if not form.summary_errors:
            return see_done(
                "Sammanträdet är avslutat. Protokollet kan skrivas klart.", "minutes.edit", day=day
            )
    return form.rendered(
        "minutes/attendance_close.html", meeting=meeting, facts=facts, undecided=undecided(facts)
    )


@pages.route(f"{_PAGE}/ny", methods=["GET", "POST"])
@requires(WRITE_MINUTES)
def add_person(day: date) -> Answer:
    """Put somebody from outside the board on the roster."""
    meeting = meeting_with_minutes(day, WRITE_MINUTES)
    facts = _opened(meeting)
    form = GuestForm.of(facts, accounts_queries.people(db.session()))
    asked = facts.paragraph(request.args.get("paragraf", type=int) or 0)
    if asked is not None and not form.is_submitted():
        form.from_paragraph.data = asked.id
    if form.validate_on_submit():
        with form.refusals(), db.transaction() as session:
            services.add_person(session, actor=acting(), meeting=meeting, **form.to_values())
        if not form.summary_errors:
            return see_done("Personen är med i närvaron.", "minutes.attendance", day=day)
    return form.rendered("minutes/attendance_guest.html", meeting=meeting)


@pages.route(f"{_PAGE}/uppdrag", methods=["GET", "POST"])
@requires(WRITE_MINUTES)
def duties(day: date) -> Answer:
    """Say who leads, takes the minutes and attests, and when the meeting really was."""
    meeting = meeting_with_minutes(day, WRITE_MINUTES)
    facts = _opened(meeting)
    form = DutiesForm.of(facts)
    if form.validate_on_submit():
        with form.refusals(), db.transaction() as session:
            services.set_duties(session, actor=acting(), meeting=meeting, **form.duties())
            services.set_times(session, actor=acting(), meeting=meeting, **form.times())
            services.refuse_ahead(session, meeting=meeting)
        if not form.summary_errors:
            back = "minutes.lead" if origin() == FROM_LEADING else "minutes.attendance"
            return see_done("Uppdrag och tider är sparade.", back, day=day)
    return form.rendered("minutes/attendance_duties.html", meeting=meeting, facts=facts)


def _attendee(facts: MinutesFacts, attendance_id: int) -> Attendee:
    return db.required(facts.attendee(attendance_id))


@pages.route(_PERSON, methods=["GET", "POST"])
@requires(WRITE_MINUTES)
def exceptions(day: date, attendance_id: int) -> Answer:
    """Show one person's exceptions and add one."""
    meeting = meeting_with_minutes(day, WRITE_MINUTES)
    facts = _opened(meeting)
    person = _attendee(facts, attendance_id)
    form = _exception_form(facts, person)
    if form.validate_on_submit():
        with form.refusals(), db.transaction() as session:
            services.add_change(
                session,
                actor=acting(),
                meeting=meeting,
                attendance_id=attendance_id,
                **form.to_values(),
            )
        if not form.summary_errors:
            return see_done(
                f"Närvaron för {person.name} är ändrad.",
                "minutes.exceptions",
                day=day,
                attendance_id=attendance_id,
            )
    return _person_page(meeting, facts, person, form, DetailsForm.of(person))


def _exception_form(facts: MinutesFacts, person: Attendee) -> ExceptionForm:
    table = facts.table
    regulars = [p for p in facts.attendees if p.seated]
    own = person.member_organisation_id
    regulars.sort(key=lambda p: (p.member_organisation_id != own, p.position))
    form = ExceptionForm.of(facts, person, offered=regulars, vacant=table.vacant > 0)
    asked = request.args.get("vad", "")
    if not form.is_submitted() and asked in {str(kind) for kind in KIND_CHOICES}:
        form.kind.data = ChangeKind(asked)
    return form


def _person_page(
    meeting: Meeting,
    facts: MinutesFacts,
    person: Attendee,
    form: ExceptionForm,
    about: DetailsForm,
) -> Answer:
    page = render_template(
        "minutes/attendance_person.html",
        meeting=meeting,
        facts=facts,
        person=person,
        form=form,
        about=about,
        role=person.title or CAPACITY_WORDS[person.capacity],
        removable=person.capacity in services.OUTSIDE and not person.takes_minutes,
        changes=[(change.id, change_words(facts, change)) for change in person.changes],
    )
    return page, 422 if form.summary_errors or about.summary_errors else 200


@pages.post(f"{_PERSON}/uppgifter")
@requires(WRITE_MINUTES)
def details(day: date, attendance_id: int) -> Answer:
    """Save what is printed after a person's name."""
    meeting = meeting_with_minutes(day, WRITE_MINUTES)
    facts = _opened(meeting)
    person = _attendee(facts, attendance_id)
    form = DetailsForm.of(person)
    if form.validate_on_submit() and form.does(
        services.edit_person,
        actor=acting(),
        meeting=meeting,
        attendance_id=attendance_id,
        capacity=form.capacity.data,
        mode=form.mode.data,
        mode_reason=form.mode_reason.data or "",
        title=form.title.data or "",
        organisation=form.organisation.data or "",
    ):
        return see_done(
            f"Uppgifterna om {person.name} är sparade.",
            "minutes.exceptions",
            day=day,
            attendance_id=attendance_id,
        )
    return _person_page(meeting, facts, person, _exception_form(facts, person), form)


@pages.post(f"{_PERSON}/ta-bort")
@requires(WRITE_MINUTES)
def remove_person(day: date, attendance_id: int) -> Answer:
    """Take somebody from outside off the roster."""
    meeting = meeting_with_minutes(day, WRITE_MINUTES)
    with db.transaction() as session:
        services.remove_person(
            session, actor=acting(), meeting=meeting, attendance_id=attendance_id
        )
    return see_done("Personen är borttagen ur närvaron.", "minutes.attendance", day=day)


@pages.post(f"{_PERSON}/<int:change_id>/ta-bort")
@requires(WRITE_MINUTES)
def remove_change(day: date, attendance_id: int, change_id: int) -> Answer:
    """Remove an exception."""
    meeting = meeting_with_minutes(day, WRITE_MINUTES)
    with db.transaction() as session:
        services.remove_change(
            session,
            actor=acting(),
            meeting=meeting,
            attendance_id=attendance_id,
            change_id=change_id,
        )
    return see_done(
        "Undantaget är borttaget.", "minutes.exceptions", day=day, attendance_id=attendance_id
    )


@pages.route("/<day:day>/narvaro/distans", methods=["GET", "POST"])
@requires(WRITE_MINUTES)
def distance(day: date) -> Answer:
    """Show and save the decision and everybody's way of taking part."""
    meeting = meeting_with_minutes(day, WRITE_MINUTES)
    facts = queries.minutes_whole(db.session(), meeting.id)
    if not facts.writable:
        return see_other("minutes.read", day=day)
    suggestion = "" if facts.distance_basis else queries.earlier_distance_basis(db.session(), facts)
    form = DistanceForm.of(facts, suggestion)
    if form.validate_on_submit():
        with form.refusals(), db.transaction() as session:
            services.set_distance(
                session,
                actor=acting(),
                meeting=meeting,
                basis=form.basis.data or "",
                marks=form.marks(),
            )
        if not form.summary_errors:
            return see_done("Deltagandet på distans är sparat.", "minutes.attendance", day=day)
    return form.rendered(
        "minutes/distance.html",
        meeting=meeting,
        suggested=suggestion,
        rows=[
            (p, p.title or CAPACITY_WORDS[p.capacity], form.row_of(p.id)) for p in facts.attendees
        ],
    )


_ANSWERS = {"here": (True, False), "distance": (True, True), "away": (False, False)}


def _called(facts: MinutesFacts) -> list[Attendee]:
    """Return who is called: the seats in order, then the substitutes in order of call."""
    seats = [p for p in facts.attendees if p.seated]
    return seats + sorted((p for p in facts.attendees if p.substitute), key=lambda p: p.position)


@pages.get(_ROLL_CALL_PAGE)
@requires(WRITE_MINUTES)
def roll_call(day: date) -> Answer:
    """Begin with the first seat."""
    meeting = meeting_with_minutes(day, WRITE_MINUTES)
    people = _called(queries.minutes_whole(db.session(), meeting.id))
    if not people:
        return see_other("minutes.attendance", day=day)
    return see_other("minutes.call", day=day, attendance_id=people[0].id)


@pages.route(_ONE, methods=["GET", "POST"])
@requires(WRITE_MINUTES)
def call(day: date, attendance_id: int) -> Answer:
    """Call one person; for a regular who is away, ask who serves."""
    meeting = meeting_with_minutes(day, WRITE_MINUTES)
    facts = queries.minutes_whole(db.session(), meeting.id)
    if not facts.writable:
        return see_other("minutes.read", day=day)
    people = _called(facts)
    at = next((n for n, person in enumerate(people) if person.id == attendance_id), None)
    if at is None:
        raise NotFound
    if request.method == "POST":
        return _answered(meeting, facts, people, at)
    return _page(meeting, facts, people, at)


def _answered(meeting: Meeting, facts: MinutesFacts, people: list[Attendee], at: int) -> Answer:
    """Write down the answer, then ask who serves or go on to the next."""
    person, answer = people[at], request.form.get("do", "")
    with db.transaction() as session:
        if answer in _ANSWERS:
            present, distance = _ANSWERS[answer]
            services.answer_call(
                session,
                actor=acting(),
                meeting=meeting,
                attendance_id=person.id,
                present=present,
                distance=distance,
            )
        elif answer.isdecimal():
            services.call_in(
                session,
                actor=acting(),
                meeting=meeting,
                absent_id=person.id,
                substitute_id=int(answer) or None,
            )
    if answer == "away" and person.seated and _substitutes(facts, person):
        return see_other(
            "minutes.call", day=meeting.day, attendance_id=person.id, _anchor="ersattare"
        )
    if at + 1 < len(people):
        return see_other("minutes.call", day=meeting.day, attendance_id=people[at + 1].id)
    table = queries.minutes_whole(db.session(), meeting.id).table
    return see_done(
        f"Uppropet är klart: {table.quorum(1).text}." if table.places else "Uppropet är klart.",
        "minutes.attendance",
        day=meeting.day,
    )


def _substitutes(facts: MinutesFacts, absent: Attendee) -> list[Attendee]:
    """Return who may be called in for an absent regular, next in turn first (rule SUB)."""
    if not facts.paragraphs:
        return []
    return offered(facts.table, 1, absent, called=True)


def _page(meeting: Meeting, facts: MinutesFacts, people: list[Attendee], at: int) -> Answer:
    person, table = people[at], facts.table
    serving = next((p for p in people if p.replaces_id == person.id and p.present), None)
    return render_template(
        "minutes/roll_call.html",
        meeting=meeting,
        facts=facts,
        person=person,
        role=CAPACITY_WORDS[person.capacity],
        number=at + 1,
        total=len(people),
        marked=_mark(facts, person),
        changes=[change_words(facts, change) for change in person.changes],
        serving=serving,
        offers=_offers(facts, person) if person.seated and not person.present else [],
        previous=_address(facts, people, at - 1),
        following=_address(facts, people, at + 1),
        vacant=vacant_words(table.vacant).capitalize() if table.vacant else "",
        quorum=table.quorum(1) if table.places else None,
    )


def _mark(facts: MinutesFacts, person: Attendee) -> str:
    """Return what is written down about somebody now."""
    regular = facts.attendee(person.replaces_id)
    if not person.present:
        return "Frånvarande"
    where = "Närvarande" if person.mode is Mode.IN_ROOM else "På distans"
    return f"{where}, tjänstgör för {regular.name}" if regular else where


def _offers(facts: MinutesFacts, absent: Attendee) -> list[dict[str, Any]]:
    return [
        {
            "id": one.id,
            "words": ", ".join(
                [
                    substitute_words(facts.table, one, 1, first=number == 0),
                    *(change_words(facts, change) for change in one.changes),
                ]
            ),
            "first": number == 0,
        }
        for number, one in enumerate(_substitutes(facts, absent))
    ]


def _address(facts: MinutesFacts, people: list[Attendee], at: int) -> str:
    if not 0 <= at < len(people):
        return ""
    return url_for("minutes.call", day=facts.held_on, attendance_id=people[at].id)
