"""Pages of member organisations, bodies with their seats and § numbers, and notice boards."""

from dataclasses import dataclass
from datetime import date
from typing import Any

from flask import Response, render_template, request, url_for

from app.association.accounts import queries as accounts
from app.association.accounts.services import PersonFacts
from app.association.accounts.services.matching import match_typed_person
from app.association.organisation import domain, forms, queries, services
from app.association.organisation.domain import MANAGE_ASSOCIATION, SEE_ASSOCIATION, BodyKind
from app.association.organisation.domain.seats import next_to_fill
from app.association.organisation.forms.terms import CommitteeMemberSeatForm
from app.association.organisation.models import Body, MemberOrganisation, NoticeBoard, Seat
from app.association.organisation.routes import pages
from app.association.organisation.services import terms
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to, wants_json


@pages.route("/forbundet/medlemmar/ny", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def new_member() -> ViewResponse:
    """Add a member organisation."""
    form = forms.MemberForm()
    if form.run_on_submit(services.add_member):
        told = f"{form.name.data} är nu medlem."
        return flash_and_redirect(told, "association.index", _anchor="medlemmar")
    return form.render("association/organisation/member.html", stored=None)


@pages.route("/forbundet/medlemmar/<int:member_id>", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def edit_member(member_id: int) -> ViewResponse:
    """Change a member organisation, or note that it has left."""
    stored = queries.one(db.session(), MemberOrganisation, member_id)
    form = forms.MemberEditForm(obj=stored)
    if form.run_on_submit(services.edit_member, member_id=member_id):
        return flash_and_redirect("Medlemmen är sparad.", "association.index", _anchor="medlemmar")
    return form.render("association/organisation/member.html", stored=stored)


@pages.post("/forbundet/medlemmar")
@requires(MANAGE_ASSOCIATION)
def order_members() -> ViewResponse:
    """Put the member organisations in another order, by a button or by dragging."""
    present = [member.id for member in queries.members(db.session())]
    with db.transaction() as session:
        services.order_members(session, actor=require_actor(), order=_wanted_order(present))
    if wants_json():
        return "", 204
    return redirect_to("association.index", _anchor="medlemmar")


def _wanted_order(ids: list[int]) -> list[int]:
    if "order" in request.form:
        return [int(part) for part in request.form["order"].split(",") if part.isdigit()]
    act, _, number = request.form.get("do", "").partition(":")
    step = {"up": -1, "down": 1}.get(act, 0)
    if not number.isdigit() or int(number) not in ids:
        return ids
    at = ids.index(int(number))
    to = max(0, min(at + step, len(ids) - 1))
    ids.insert(to, ids.pop(at))
    return ids


@pages.route("/forbundet/organ/ny", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def new_body() -> ViewResponse:
    """Add a body."""
    form = forms.NewBodyForm(kind=BodyKind.PREPARATORY)
    if form.validate_on_submit() and (
        made := form.run_for_result(services.add_body, actor=require_actor(), **form.service_kwargs)
    ):
        told = f"{made.name} har lagts till. Lägg till dem som ingår i organet."
        return flash_and_redirect(told, "association.body", body_id=made.id)
    return form.render("association/organisation/body_form.html", stored=None)


@pages.route("/forbundet/organ/<int:body_id>/andra", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def edit_body(body_id: int) -> ViewResponse:
    """Change a body, or note that it has ended; the board only gets another name."""
    stored = queries.body(db.session(), body_id)
    of_board = stored.kind is BodyKind.BOARD
    form = forms.BoardForm(obj=stored) if of_board else forms.BodyForm(obj=stored)
    if form.validate_on_submit():
        values = {"kind": stored.kind, "ended_on": None} | form.service_kwargs
        if form.run_service(services.edit_body, actor=require_actor(), body_id=body_id, **values):
            told = "Styrelsen är sparad." if of_board else "Organet är sparat."
            return flash_and_redirect(told, "association.body", body_id=body_id)
    return form.render("association/organisation/body_form.html", stored=stored)


@pages.route("/forbundet/anslagstavlor/ny", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def new_notice_board() -> ViewResponse:
    """Add a board on which the association announces (rule F7)."""
    form = forms.NewNoticeBoardForm()
    form.offer(_board_owners())
    if form.run_on_submit(services.add_notice_board):
        return flash_and_redirect(
            "Anslagstavlan är tillagd.", "association.index", _anchor="anslagstavlor"
        )
    return form.render("association/organisation/notice_board.html", stored=None)


@pages.route("/forbundet/anslagstavlor/<int:board_id>", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def edit_notice_board(board_id: int) -> ViewResponse:
    """Change a notice board, or note that it is used no longer."""
    stored = queries.one(db.session(), NoticeBoard, board_id)
    form = forms.NoticeBoardForm(obj=stored)
    form.offer(_board_owners(stored.member_organisation_id))
    if form.run_on_submit(services.edit_notice_board, board_id=board_id):
        return flash_and_redirect(
            "Anslagstavlan är sparad.", "association.index", _anchor="anslagstavlor"
        )
    return form.render("association/organisation/notice_board.html", stored=stored)


def _board_owners(current_id: int | None = None) -> list[MemberOrganisation]:
    return [
        member
        for member in queries.members(db.session())
        if member.party_type in domain.PARTIES_WITH_BOARD or member.id == current_id
    ]


@pages.route("/forbundet/medlemmar/<int:member_id>/anslagstavla", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def member_board(member_id: int) -> ViewResponse:
    """Ask which notice board belongs to a kommun or region that has none (rule F7)."""
    session = db.session()
    member, form = queries.one(session, MemberOrganisation, member_id), forms.MemberBoardForm()
    boards = queries.notice_boards(session, clock.today())
    form.offer(board for board in boards if not (board.digital or board.member_organisation_id))
    if form.validate_on_submit() and form.run_service(
        services.set_member_board,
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
        return domain.ROLES_IN[self.body.kind] if self.body else domain.ROLES_OUTSIDE

    @property
    def form(self) -> type[forms.AssignmentForm]:
        if self.body is None:
            return forms.AssignmentForm
        return forms.BoardSeatForm if self.of_board else forms.SeatForm

    @property
    def of_board(self) -> bool:
        return self.body is not None and self.body.kind is BodyKind.BOARD

    def done(self, sentence: str) -> Response:
        """Flash a message and redirect to this place's list of seats."""
        if self.body:
            return flash_and_redirect(sentence, "association.body", body_id=self.body.id)
        return flash_and_redirect(sentence, "association.office")


@pages.get("/forbundet/organ/<int:body_id>")
@requires(SEE_ASSOCIATION)
def body(body_id: int) -> ViewResponse:
    """Show a body's current, past and future seats."""
    found = queries.body(db.session(), body_id)
    rows = queries.seats_in(db.session(), body_id=body_id)
    return _seats_page(_Place(found), rows)


@pages.get("/forbundet/kansli")
@requires(SEE_ASSOCIATION)
def office() -> ViewResponse:
    """Show the office, the auditors and the applicants."""
    return _seats_page(_Place(None), queries.seats_outside_bodies(db.session()))


def _seats_page(place: _Place, rows: list[queries.SeatRow]) -> str:
    day = clock.today()
    return render_template(
        "association/organisation/seats.html",
        place=place,
        kind=domain.BODY_WORDS[place.body.kind] if place.body else "",
        now=[r for r in rows if r.valid_from <= day and (not r.valid_to or r.valid_to >= day)],
        coming=[r for r in rows if r.valid_from > day],
        past=[r for r in rows if r.valid_to and r.valid_to < day],
        may_manage=require_actor().may(MANAGE_ASSOCIATION),
    )


@pages.route("/forbundet/organ/<int:body_id>/platser/ny", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def new_seat(body_id: int) -> ViewResponse:
    """Give a person a seat in a body."""
    return _seat_page(_Place(queries.body(db.session(), body_id)))


@pages.route("/forbundet/organ/<int:body_id>/personer/ny", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def newcomer(body_id: int) -> ViewResponse:
    """Add a new person with a seat, then show the form again with the next vacancy."""
    session, day = db.session(), clock.today()
    place, members = _Place(queries.body(session, body_id)), queries.members(session, day)
    seats = queries.seats_in(session, body_id=body_id)
    before = next((one for one in seats if one.id == request.args.get("efter", type=int)), None)
    first, last = (before.valid_from, before.valid_to) if before else (day, _last_day(place))
    held = [one for one in seats if (one.valid_to or date.max) >= max(first, day)]
    usual: dict[str, Any] = {"valid_from": first, "valid_to": last, "role": before and before.role}
    if place.of_board:
        usual["role"], usual["member_organisation_id"] = next_to_fill([m.id for m in members], held)
    usual["order_of_call"] = max((one.order_of_call for one in held), default=0) + 1
    form = (forms.BoardNewcomerForm if place.of_board else forms.NewcomerForm)(**usual)
    form.offer((), members, place.roles)
    if form.is_submitted():
        name = f"{form.given_name.data} {form.family_name.data}"
        match = match_typed_person(accounts.people(session), name, form.email.data or "")
        form.same_as.choices = match.choices
    if form.validate_on_submit() and (
        seat := form.run_for_result(
            services.add_newcomer,
            actor=require_actor(),
            facts=form.to_dataclass(PersonFacts),
            values=form.to_values(body_id),
            same_as=form.same_as.data or "",
        )
    ):
        member = f" för {seat.member_organisation.name}" if seat.member_organisation else ""
        told = f"{seat.person.name} är nu {domain.ROLE_WORDS[seat.role]}{member}."
        if request.form.get("do") == "done":
            return place.done(told)
        return flash_and_redirect(told, "association.newcomer", body_id=body_id, efter=seat.id)
    return form.render("association/organisation/newcomer.html", place=place)


@pages.route("/forbundet/kansli/ny", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def new_assignment() -> ViewResponse:
    """Give a person a role outside bodies."""
    return _seat_page(_Place(None))


@pages.route("/forbundet/platser/<int:seat_id>", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def edit_seat(seat_id: int) -> ViewResponse:
    """Change a seat, or end it by its last day."""
    stored = queries.one(db.session(), Seat, seat_id)
    return _seat_page(_Place(stored.body), stored)


def _seat_page(place: _Place, stored: Seat | None = None) -> ViewResponse:
    session = db.session()
    usual: dict[str, Any] = {}
    if stored is None:
        usual = {"valid_from": clock.today(), "valid_to": _last_day(place)}
        usual["person_id"] = request.args.get("person", type=int)
    committee_seats = []
    if stored is not None and place.of_board:
        committee_seats = queries.list_committee_seats(session, stored.person_id, clock.today())
    form = (CommitteeMemberSeatForm if committee_seats else place.form)(obj=stored, **usual)
    form.offer(accounts.people(session), queries.members(session), place.roles)
    if form.validate_on_submit():
        values = form.to_values(place.body.id if place.body else None)
        ends_others = committee_seats and form["ends_committee_seats"].data
        edit = terms.edit_seat_with_committees if ends_others else services.edit_seat
        if stored is None:
            if form.run_service(services.add_seat, actor=require_actor(), values=values):
                return place.done("Uppdraget är tillagt.")
        elif form.run_service(edit, actor=require_actor(), seat_id=stored.id, values=values):
            return place.done("Uppdraget är sparat.")
    return form.render(
        "association/organisation/seat.html",
        place=place,
        stored=stored,
        committee_seats=committee_seats,
    )


def _last_day(place: _Place) -> date | None:
    """Return the last day to suggest: that of the others in the board, or of the term (F11)."""
    if place.body is None or not place.of_board:
        return None
    day = clock.today()
    present = queries.seats_at(db.session(), body_id=place.body.id, day=day)
    days = [row.valid_to for row in present if row.valid_to]
    return max(days) if days else domain.term_end(day, queries.charter(db.session()))


@pages.route("/forbundet/platser/<int:seat_id>/ta-bort", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def remove_seat(seat_id: int) -> ViewResponse:
    """Confirm and then remove a seat that was entered by mistake."""
    stored = queries.one(db.session(), Seat, seat_id)
    name, place, form = stored.person.name, _Place(stored.body), Form()
    if form.run_on_submit(services.remove_seat, seat_id=seat_id):
        return place.done(f"Uppdraget för {name} är borttaget.")
    return form.render(
        "association/organisation/seat_remove.html", place=place, seat_id=seat_id, name=name
    )


_PAGE = "/forbundet/installningar/paragrafnummer"
_EXAMPLE = "63"


@pages.get(_PAGE)
@requires(SEE_ASSOCIATION)
def paragraph_patterns() -> ViewResponse:
    """Show how each body's § numbers are written."""
    return _numbering_page(_form())


@pages.post(_PAGE)
@requires(MANAGE_ASSOCIATION)
def add_paragraph_pattern() -> ViewResponse:
    """Add a pattern, or only show how it would read."""
    form = _form()
    if form.validate_on_submit():
        pattern = domain.pattern_as_kept(form.pattern.data or "")
        if request.form.get("do") == "show":
            return _numbering_page(form, shown=_shown(form, pattern))
        if form.run_service(
            services.add_paragraph_pattern,
            actor=require_actor(),
            body_id=form.body.data,
            from_year=form.from_year.data or 0,
            pattern=pattern,
        ):
            return flash_and_redirect("Mönstret är tillagt.", "association.paragraph_patterns")
    return _numbering_page(form)


@pages.post(f"{_PAGE}/<int:pattern_id>/ta-bort")
@requires(MANAGE_ASSOCIATION)
def remove_paragraph_pattern(pattern_id: int) -> ViewResponse:
    """Remove a § number pattern that has not been used."""
    form = _form()
    if form.run_service(
        services.remove_paragraph_pattern, actor=require_actor(), pattern_id=pattern_id
    ):
        return flash_and_redirect("Mönstret är borttaget.", "association.paragraph_patterns")
    return _numbering_page(form)


def _form() -> forms.ParagraphPatternForm:
    bodies = queries.bodies(db.session(), clock.today())
    return forms.ParagraphPatternForm.of(
        [(body.id, body.name) for body in bodies], clock.today().year
    )


def _shown(form: forms.ParagraphPatternForm, pattern: str) -> str:
    """Format an example § number; on an invalid pattern, add a form error and return ""."""
    with form.catch_domain_errors():
        domain.check_pattern("pattern", pattern)
    if form.summary_errors:
        return ""
    return domain.filled(pattern, _EXAMPLE, form.from_year.data or clock.today().year)


def _numbering_page(form: forms.ParagraphPatternForm, shown: str = "") -> ViewResponse:
    session = db.session()
    charter = queries.charter(session)
    names = {body.id: body.name for body in queries.bodies(session)}
    year = clock.today().year
    return form.render(
        "association/organisation/paragraph_patterns.html",
        shown=shown,
        may_manage=require_actor().may(MANAGE_ASSOCIATION),
        own=_row(charter.paragraph_pattern, year),
        rows=[
            {
                "id": one.id,
                "body": names[one.body_id],
                "from_year": one.from_year,
                **_row(one.pattern, one.from_year),
            }
            for one in charter.paragraph_patterns
        ],
    )


def _row(pattern: str, year: int) -> dict[str, Any]:
    return {
        "pattern": domain.pattern_as_written(pattern),
        "example": domain.filled(pattern, _EXAMPLE, year),
    }
