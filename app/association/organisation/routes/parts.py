"""Pages of member organisations, bodies with their seats and § numbers, and notice boards."""

from collections.abc import Callable
from dataclasses import dataclass
from datetime import date, timedelta
from typing import Any

from flask import Response, flash, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.services import PersonFacts
from app.association.accounts.services.person_lookup import match_typed_person
from app.association.organisation import queries
from app.association.organisation.domain import number_patterns
from app.association.organisation.domain.bodies import (
    BODY_WORDS,
    PARTIES_WITH_BOARD,
    ROLE_WORDS,
    ROLES_IN,
    ROLES_OUTSIDE,
    BodyKind,
)
from app.association.organisation.domain.charter import compute_term
from app.association.organisation.domain.offices import covers
from app.association.organisation.domain.permissions import MANAGE_ASSOCIATION, SEE_ASSOCIATION
from app.association.organisation.domain.terms import list_vacancies
from app.association.organisation.forms.addresses import (
    AddressesForm,
    AddressRow,
    create_address_fields,
    read_addresses,
)
from app.association.organisation.forms.association import (
    BoardForm,
    BodyForm,
    MemberBoardForm,
    MemberEditForm,
    MemberForm,
    NewBodyForm,
    NewNoticeBoardForm,
    NoticeBoardForm,
    ParagraphPatternForm,
)
from app.association.organisation.forms.departures import (
    create_later_seats_field,
    create_stepping_in_field,
    describe_coming_seats,
    read_later_seats,
)
from app.association.organisation.forms.seats import (
    AssignmentForm,
    BoardNewcomerForm,
    BoardSeatForm,
    NewcomerForm,
    SeatForm,
)
from app.association.organisation.models import Body, MemberOrganisation, NoticeBoard, Seat
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.routes import pages
from app.association.organisation.services import body_closure, departures, duties, notice_boards, numbering, succession
from app.association.organisation.services import members as member_services
from app.association.organisation.services import seats as seat_services
from app.association.organisation.services.addresses import save_addresses
from app.association.organisation.services.seat_takeover import propose_substitute_for_leaver
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to, wants_json
from app.kernel.text.swedish import join_words


@pages.route("/forbundet/medlemmar/ny", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def new_member() -> ViewResponse:
    """Add a member organisation."""
    form = MemberForm()
    # Before the board is registered, a member that is added was most likely forgotten in the set-up.
    if not form.is_submitted() and settings_queries.get_board_register(db.session()).tenures:
        form.joined_on.data = clock.today()
    if form.run_on_submit(member_services.add_member):
        message = f"{form.name.data} är nu medlem."
        return flash_and_redirect(message, "association.index", _anchor="medlemmar")
    return form.render("association/organisation/member.html", stored=None)


@pages.route("/forbundet/medlemmar/<int:member_id>", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def edit_member(member_id: int) -> ViewResponse:
    """Change a member organisation, or note that it has left."""
    member = queries.get_row(db.session(), MemberOrganisation, member_id)
    form = MemberEditForm(obj=member)
    if form.run_on_submit(member_services.edit_member, member_id=member_id):
        _warn_of_remaining_seats(member_id, form.left_on.data)
        return flash_and_redirect("Medlemmen är sparad.", "association.index", _anchor="medlemmar")
    return form.render("association/organisation/member.html", stored=member)


def _warn_of_remaining_seats(member_id: int, left_on: date | None) -> None:
    if left_on is None:
        return
    seats = seat_queries.list_body_seats(db.session(), body_id=queries.get_board(db.session()).id)
    remaining = (seat for seat in seats if (seat.valid_to or date.max) > left_on)
    if names := sorted({seat.name for seat in remaining if seat.member_organisation_id == member_id}):
        text = f"{join_words(names)} har uppdrag för medlemmen efter {left_on}. Välj Någon slutar på personens sida."
        flash(text, "warning")


@pages.route("/forbundet/medlemmar/adresser", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def member_addresses() -> ViewResponse:
    """Enter every member's address and registrar in one table."""
    members = {member.member_id: member for member in queries.list_member_boards(db.session(), clock.today())}
    rows = [AddressRow(key, member.member_name, member.board_id is not None) for key, member in members.items()]
    emails = {row.email_field: members[row.key].email for row in rows}
    registrars = {row.registrar_field: members[row.key].registrar_email for row in rows if row.has_registrar}
    form = AddressesForm.with_fields(create_address_fields(rows), data=emails | registrars)
    if form.validate_on_submit() and form.run_service(
        save_addresses, actor=require_actor(), addresses={row.key: read_addresses(form, row) for row in rows}
    ):
        if unreachable := [row.name for row in rows if not any(read_addresses(form, row))]:
            flash(f"E-postadress saknas för {join_words(unreachable)}. Klubba kan inte skicka något dit.", "warning")
        return flash_and_redirect("Adresserna är sparade.", "association.index")
    without_board = {key for key, member in members.items() if member.lacks_board}
    return form.render("association/organisation/addresses.html", rows=rows, without_board=without_board)


@pages.post("/forbundet/medlemmar")
@requires(MANAGE_ASSOCIATION)
def order_members() -> ViewResponse:
    """Put the member organisations in another order, by a button or by dragging."""
    member_ids = [member.id for member in queries.list_members(db.session())]
    with db.transaction() as session:
        member_services.order_members(session, actor=require_actor(), order=_parse_requested_order(member_ids))
    if wants_json():
        return "", 204
    return redirect_to("association.index", _anchor="medlemmar")


def _parse_requested_order(ids: list[int]) -> list[int]:
    """Return the posted dragged order, or ``ids`` with one moved up or down in place."""
    if "order" in request.form:
        return [int(part) for part in request.form["order"].split(",") if part.isdigit()]
    action, _, number = request.form.get("do", "").partition(":")
    step = {"up": -1, "down": 1}.get(action, 0)
    if not number.isdigit() or int(number) not in ids:
        return ids
    old_index = ids.index(int(number))
    new_index = max(0, min(old_index + step, len(ids) - 1))
    ids.insert(new_index, ids.pop(old_index))
    return ids


@pages.route("/forbundet/organ/ny", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def new_body() -> ViewResponse:
    """Add a body."""
    form = NewBodyForm(kind=BodyKind.PREPARATORY)
    if form.validate_on_submit() and (
        created_body := form.run_for_result(member_services.add_body, actor=require_actor(), **form.service_kwargs)
    ):
        return flash_and_redirect(f"{created_body.name} har lagts till.", "association.body", body_id=created_body.id)
    return form.render("association/organisation/body_form.html", stored=None)


@pages.route("/forbundet/organ/<int:body_id>/andra", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def edit_body(body_id: int) -> ViewResponse:
    """Change a body, or note that it has ended; the board only gets another name."""
    stored_body = queries.get_body(db.session(), body_id)
    is_board = stored_body.kind is BodyKind.BOARD
    form = BoardForm(obj=stored_body) if is_board else BodyForm(obj=stored_body)
    if form.validate_on_submit():
        values = {"kind": stored_body.kind, "ended_on": None, **form.service_kwargs}
        if form.run_service(body_closure.save_body, actor=require_actor(), body_id=body_id, **values):
            message = "Styrelsen är sparad." if is_board else "Organet är sparat."
            if stored_body.ended_on:
                message += f" Uppdragen gäller längst till {stored_body.ended_on}, och senare möten är inställda."
            return flash_and_redirect(message, "association.body", body_id=body_id)
    return form.render(
        "association/organisation/body_form.html",
        stored=stored_body,
        seats=body_closure.list_seats_after(db.session(), body_id, clock.today()),
        work=body_closure.load_open_work(db.session(), require_actor(), stored_body),
    )


@pages.route("/forbundet/anslagstavlor/ny", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def new_notice_board() -> ViewResponse:
    """Add a board on which the association announces (rule F7)."""
    form = NewNoticeBoardForm()
    form.set_choices(_list_possible_board_owners())
    if form.run_on_submit(notice_boards.add_notice_board):
        return flash_and_redirect("Anslagstavlan är tillagd.", "association.index", _anchor="anslagstavlor")
    return form.render("association/organisation/notice_board.html", stored=None)


@pages.route("/forbundet/anslagstavlor/<int:board_id>", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def edit_notice_board(board_id: int) -> ViewResponse:
    """Change a notice board, or note that it is used no longer."""
    board = queries.get_row(db.session(), NoticeBoard, board_id)
    form = NoticeBoardForm(obj=board)
    form.set_choices(_list_possible_board_owners(board.member_organisation_id))
    if form.run_on_submit(notice_boards.edit_notice_board, board_id=board_id):
        return flash_and_redirect("Anslagstavlan är sparad.", "association.index", _anchor="anslagstavlor")
    return form.render("association/organisation/notice_board.html", stored=board)


def _list_possible_board_owners(current_id: int | None = None) -> list[MemberOrganisation]:
    """Return the members that may own a notice board, plus the current owner."""
    return [
        member
        for member in queries.list_members(db.session())
        if member.party_type in PARTIES_WITH_BOARD or member.id == current_id
    ]


@pages.route("/forbundet/medlemmar/<int:member_id>/anslagstavla", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def member_board(member_id: int) -> ViewResponse:
    """Ask which notice board belongs to a kommun or region that has none (rule F7)."""
    session = db.session()
    member, form = queries.get_row(session, MemberOrganisation, member_id), MemberBoardForm()
    boards = queries.list_notice_boards(session, clock.today())
    form.set_choices(board for board in boards if not (board.digital or board.member_organisation_id))
    if form.validate_on_submit() and form.run_service(
        notice_boards.set_member_board,
        actor=require_actor(),
        member_id=member_id,
        board_id=form.board_id.data or None,
        registrar_email=form.registrar_email.data or "",
    ):
        message = f"Anslagstavlan hos {member.name} är sparad."
        return flash_and_redirect(message, "association.index", _anchor="anslagstavlor")
    return form.render("association/organisation/member_board.html", member=member)


@dataclass(frozen=True, slots=True)
class _Place:
    """Where a seat is: a body, or the office with those outside bodies."""

    body: Body | None

    @property
    def name(self) -> str:
        return self.body.name if self.body else "Kansli, revisorer och sökande"

    @property
    def href(self) -> str:
        if self.body:
            return url_for("association.body", body_id=self.body.id)
        return url_for("association.office")

    @property
    def roles(self) -> tuple[Role, ...]:
        return ROLES_IN[self.body.kind] if self.body else ROLES_OUTSIDE

    @property
    def form(self) -> type[AssignmentForm]:
        if self.body is None:
            return AssignmentForm
        return BoardSeatForm if self.of_board else SeatForm

    @property
    def of_board(self) -> bool:
        return self.body is not None and self.body.kind is BodyKind.BOARD

    def redirect_back(self, message: str) -> Response:
        """Flash a message and redirect to this place's list of seats."""
        if self.body:
            return flash_and_redirect(message, "association.body", body_id=self.body.id)
        return flash_and_redirect(message, "association.office")


@pages.get("/forbundet/organ/<int:body_id>")
@requires(SEE_ASSOCIATION)
def body(body_id: int) -> ViewResponse:
    """Show a body's current, past and future seats."""
    stored_body = queries.get_body(db.session(), body_id)
    rows = seat_queries.list_body_seats(db.session(), body_id=body_id)
    return _render_seats(_Place(stored_body), rows)


@pages.get("/forbundet/kansli")
@requires(SEE_ASSOCIATION)
def office() -> ViewResponse:
    """Show the office, the auditors and the applicants."""
    return _render_seats(_Place(None), seat_queries.list_seats_outside_bodies(db.session()))


def _render_seats(place: _Place, rows: list[seat_queries.SeatRow]) -> str:
    day = clock.today()
    return render_template(
        "association/organisation/seats.html",
        members=seat_queries.list_seats_on(db.session(), body_id=place.body.id, day=day) if place.body else [],
        place=place,
        kind=BODY_WORDS[place.body.kind] if place.body else "",
        now=[row for row in rows if covers(row, day)],
        coming=[row for row in rows if row.valid_from > day],
        past=[row for row in rows if row.valid_to and row.valid_to < day],
        may_manage=require_actor().may(MANAGE_ASSOCIATION),
    )


@pages.route("/forbundet/organ/<int:body_id>/platser/ny", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def new_seat(body_id: int) -> ViewResponse:
    """Give a person a seat in a body."""
    return _handle_seat_form(_Place(queries.get_body(db.session(), body_id)))


@pages.route("/forbundet/organ/<int:body_id>/personer/ny", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def newcomer(body_id: int) -> ViewResponse:
    """Add a new person with a seat, then show the form again with the next vacancy."""
    session, day = db.session(), clock.today()
    place, members = _Place(queries.get_body(session, body_id)), queries.list_members(session, day)
    seats = seat_queries.list_body_seats(session, body_id=body_id)
    previous_seat = next((other for other in seats if other.id == request.args.get("efter", type=int)), None)
    first_day, last_day = (
        (previous_seat.valid_from, previous_seat.valid_to) if previous_seat else (day, _suggest_last_day(place))
    )
    current_seats = [other for other in seats if (other.valid_to or date.max) >= max(first_day, day)]
    defaults: dict[str, Any] = {
        "valid_from": first_day,
        "valid_to": last_day,
        "role": previous_seat and previous_seat.role,
    }
    if place.of_board:
        vacancies = list_vacancies([candidate.id for candidate in members], current_seats)
        defaults["member_organisation_id"], defaults["role"] = vacancies[0] if vacancies else (None, Role.REGULAR)
    defaults["order_of_call"] = max((other.order_of_call for other in current_seats), default=0) + 1
    form = (BoardNewcomerForm if place.of_board else NewcomerForm)(**defaults)
    form.set_choices((), members, place.roles)
    if form.is_submitted():
        name = f"{form.given_name.data} {form.family_name.data}"
        match = match_typed_person(accounts.list_people(session), name, form.email.data or "")
        form.same_as.choices = match.choices
    if form.validate_on_submit() and (
        seat := form.run_for_result(
            _with_room(form, seat_services.add_newcomer),
            facts=form.to_dataclass(PersonFacts),
            values=form.to_values(body_id),
            same_as=form.same_as.data or "",
        )
    ):
        member = f" för {seat.member_organisation.name}" if seat.member_organisation else ""
        message = f"{seat.person.name} är nu {ROLE_WORDS[seat.role]}{member}."
        if request.form.get("do") == "done":
            return place.redirect_back(message)
        return flash_and_redirect(message, "association.newcomer", body_id=body_id, efter=seat.id)
    return form.render("association/organisation/newcomer.html", place=place)


def _with_room[T](form: Form, service: Callable[..., T], *, is_new: bool = True) -> Callable[..., T]:
    """Wrap a service that saves a seat, so that a new ledamot in a full board first replaces somebody."""

    def run(session: Session, *, values: seat_services.SeatValues, **arguments: Any) -> T:
        if is_new and isinstance(form, BoardSeatForm):
            form.offer_predecessors(succession.map_predecessors(session, values))
            succession.make_room(session, require_actor(), values, form.predecessor_id.data)
        return service(session, actor=require_actor(), values=values, **arguments)

    return run


@pages.route("/forbundet/kansli/ny", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def new_assignment() -> ViewResponse:
    """Give a person a role outside bodies."""
    return _handle_seat_form(_Place(None))


@pages.route("/forbundet/platser/<int:seat_id>", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def edit_seat(seat_id: int) -> ViewResponse:
    """Change a seat, or end it by its last day."""
    stored = queries.get_row(db.session(), Seat, seat_id)
    return _handle_seat_form(_Place(stored.body), stored)


def _handle_seat_form(place: _Place, stored: Seat | None = None) -> ViewResponse:
    """Show and save the form that adds or edits a seat."""
    session = db.session()
    defaults: dict[str, Any] = {}
    if stored is None:
        defaults = {"valid_from": clock.today(), "valid_to": _suggest_last_day(place)}
        defaults["person_id"] = request.args.get("person", type=int)
    substitute = _find_substitute(stored) if stored else None
    fields: dict[str, Any] = {}
    if later_seats := departures.list_later_seats(session, stored) if stored else []:
        fields["later_seats"] = create_later_seats_field(later_seats)
    if substitute is not None:
        # Not ticked: a seat is also ended to give its holder another.
        fields["steps_in"] = create_stepping_in_field(substitute, is_ticked=False)
    form = place.form.with_fields(fields, obj=stored, **defaults)
    form.set_choices(accounts.list_people(session), queries.list_members(session), place.roles)
    if form.validate_on_submit():
        values = form.to_values(place.body.id if place.body else None)
        if stored is None:
            if form.run_service(_with_room(form, seat_services.add_seat), values=values):
                return place.redirect_back("Uppdraget är tillagt.")
        elif response := _save_seat(form, place, stored, values):
            return response
    return form.render("association/organisation/seat.html", place=place, stored=stored)


def _find_substitute(seat: Seat) -> seat_queries.SeatRow | None:
    """Return who would step in if the seat ended early."""
    day = min(clock.today(), (seat.valid_to or date.max) - timedelta(days=1))
    at_end = seat.valid_to and propose_substitute_for_leaver(db.session(), seat_id=seat.id, last_day=seat.valid_to)
    return at_end or propose_substitute_for_leaver(db.session(), seat_id=seat.id, last_day=max(day, seat.valid_from))


def _save_seat(form: Form, place: _Place, stored: Seat, values: seat_services.SeatValues) -> Response | None:
    """Save a seat. If it now ends earlier, go on to what still points at its holder."""
    ends_earlier = values.person_id == stored.person_id and (values.valid_to or date.max) < (
        stored.valid_to or date.max
    )
    substitute_name = form.run_for_result(
        _with_room(form, departures.save_seat, is_new=stored.role is Role.SUBSTITUTE),
        seat_id=stored.id,
        values=values,
        steps_in="steps_in" in form and form["steps_in"].data,
        later_seats=read_later_seats(form),
    )
    if substitute_name is None:
        return None
    message = "Uppdraget är sparat."
    if substitute_name:
        message += f" {substitute_name} träder in som ledamot."
    if ends_earlier and (later_seats := departures.list_later_seats(db.session(), stored)):
        flash(f"{stored.person.name} är fortfarande registrerad som {describe_coming_seats(later_seats)}.", "warning")
    if ends_earlier and values.valid_to and _needs_handover(values.person_id, values.valid_to):
        message += " Här är det som personen fortfarande står för."
        return flash_and_redirect(
            message, "association.hand_over", person_id=values.person_id, dag=values.valid_to, uppdrag=stored.id
        )
    return place.redirect_back(message)


def _needs_handover(person_id: int, last_day: date) -> bool:
    """Not for somebody who goes straight on to a new seat, or whose handover is recorded for another day."""
    session = db.session()
    first_days = {seat.valid_from for seat in seat_queries.list_person_seats(session, person_id)}
    if last_day + timedelta(days=1) in first_days or departures.find_conflicting_day(session, person_id, last_day):
        return False
    return bool(duties.list_open_duties(session, person_id, last_day))


def _suggest_last_day(place: _Place) -> date | None:
    """Return the last day to suggest: that of the others in the board, or of the term (F11)."""
    if place.body is None or not place.of_board:
        return None
    day = clock.today()
    current_seats = seat_queries.list_seats_on(db.session(), body_id=place.body.id, day=day)
    days = [row.valid_to for row in current_seats if row.valid_to]
    return max(days) if days else compute_term(day, settings_queries.get_charter(db.session())).last_day


@pages.route("/forbundet/platser/<int:seat_id>/ta-bort", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def remove_seat(seat_id: int) -> ViewResponse:
    """Confirm and then remove a seat that was entered by mistake."""
    seat = queries.get_row(db.session(), Seat, seat_id)
    name, place, form = seat.person.name, _Place(seat.body), Form()
    if form.run_on_submit(seat_services.remove_seat, seat_id=seat_id):
        return place.redirect_back(f"Uppdraget för {name} är borttaget.")
    return form.render("association/organisation/seat_remove.html", place=place, seat_id=seat_id, name=name)


_PAGE = "/forbundet/installningar/paragrafnummer"
_EXAMPLE = "63"


@pages.get(_PAGE)
@requires(SEE_ASSOCIATION)
def paragraph_patterns() -> ViewResponse:
    """Show how each body's § numbers are written."""
    return _render_patterns(_build_pattern_form())


@pages.post(_PAGE)
@requires(MANAGE_ASSOCIATION)
def add_paragraph_pattern() -> ViewResponse:
    """Add a pattern, or only show how it would read."""
    form = _build_pattern_form()
    if form.validate_on_submit():
        pattern = number_patterns.parse_typed_pattern(form.pattern.data or "")
        if request.form.get("do") == "show":
            return _render_patterns(form, preview=_preview_pattern(form, pattern))
        if form.run_service(
            numbering.add_paragraph_pattern,
            actor=require_actor(),
            body_id=form.body.data,
            from_year=form.from_year.data or 0,
            pattern=pattern,
        ):
            return flash_and_redirect("Mönstret är tillagt.", "association.paragraph_patterns")
    return _render_patterns(form)


@pages.post(f"{_PAGE}/<int:pattern_id>/ta-bort")
@requires(MANAGE_ASSOCIATION)
def remove_paragraph_pattern(pattern_id: int) -> ViewResponse:
    """Remove a § number pattern that has not been used."""
    form = _build_pattern_form()
    if form.run_service(numbering.remove_paragraph_pattern, actor=require_actor(), pattern_id=pattern_id):
        return flash_and_redirect("Mönstret är borttaget.", "association.paragraph_patterns")
    return _render_patterns(form)


def _build_pattern_form() -> ParagraphPatternForm:
    bodies = queries.list_bodies(db.session(), clock.today())
    return ParagraphPatternForm.for_bodies([(body.id, body.name) for body in bodies], clock.today().year)


def _preview_pattern(form: ParagraphPatternForm, pattern: str) -> str:
    """Format an example § number; on an invalid pattern, add a form error and return ""."""
    with form.catch_domain_errors():
        number_patterns.check_pattern("pattern", pattern)
    if form.summary_errors:
        return ""
    return number_patterns.fill_pattern(pattern, _EXAMPLE, form.from_year.data or clock.today().year)


def _render_patterns(form: ParagraphPatternForm, preview: str = "") -> ViewResponse:
    session = db.session()
    charter = settings_queries.get_charter(session)
    names = {body.id: body.name for body in queries.list_bodies(session)}
    year = clock.today().year
    return form.render(
        "association/organisation/paragraph_patterns.html",
        preview=preview,
        may_manage=require_actor().may(MANAGE_ASSOCIATION),
        current_pattern=_build_pattern_row(charter.paragraph_pattern, year),
        rows=[
            {
                "id": body_pattern.id,
                "body": names[body_pattern.body_id],
                "from_year": body_pattern.from_year,
                **_build_pattern_row(body_pattern.pattern, body_pattern.from_year),
            }
            for body_pattern in charter.paragraph_patterns
        ],
    )


def _build_pattern_row(pattern: str, year: int) -> dict[str, Any]:
    return {
        "pattern": number_patterns.format_pattern_for_display(pattern),
        "example": number_patterns.fill_pattern(pattern, _EXAMPLE, year),
    }
