"""Pages for entering a signed election of chair or vice chair in the register of seats.

Each election is a row in the checklist *Efter mötet* and a task on Översikt. A clear-cut election is entered straight
from the checklist; any other needs the confirmation form.
"""

from collections.abc import Iterator
from dataclasses import asdict, replace
from datetime import date
from typing import TYPE_CHECKING

from flask import Blueprint, request, url_for
from sqlalchemy.orm import Session

from app.association.organisation.domain.bodies import REGULAR_SEATS, BodyKind
from app.association.organisation.domain.offices import Office, covers
from app.association.organisation.domain.permissions import MANAGE_ASSOCIATION
from app.decisions.after_meeting.domain import Action, Row, Topic, Wanted
from app.decisions.elections import domain, queries, services
from app.decisions.elections.domain import Election
from app.decisions.elections.forms import EnterForm
from app.decisions.elections.queries import BoardElections
from app.kernel.core.actor import Actor
from app.kernel.core.todo import Task
from app.kernel.database import db, edit_conflicts
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to
from app.kernel.text.swedish import format_day, join_words
from app.meetings.agenda import queries as agenda_queries

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

pages = Blueprint("elections", __name__, url_prefix="/sammantraden/<day:day>/efter/val")


@pages.route("/<key>", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def enter(day: date, key: str) -> ViewResponse:
    """Confirm how an election changes the seats, or decline."""
    session = db.session()
    meeting = agenda_queries.get_meeting_on(session, day)
    board = queries.load_elections(session)
    election = board.find(key)
    if election is None or election.meeting_id != meeting.id or election.is_entered:
        if request.method == "POST":
            return flash_and_redirect(domain.SENTENCES["elections.changed"], "after.index", day=day)
        return redirect_to("after.index", day=day)
    form = EnterForm(data=asdict(election))
    form.set_choices(board.seats)
    if request.form.get("do") == "decline":
        if form.run_service(services.decline_election, actor=require_actor(), election=election):
            return flash_and_redirect("Uppdragen ändras inte.", "after.index", day=day)
    elif form.run_on_submit(services.enter_election, election=election):
        return flash_and_redirect("Uppdragen är ändrade.", "after.index", day=day)
    return form.render("decisions/elections/enter.html", meeting=meeting, election=election)


def list_rows(session: Session, meeting: Meeting, actor: Actor, wanted: Wanted) -> Iterator[Row]:
    if not wanted.has_topic(Topic.OFFICES):
        return
    if not actor.may(MANAGE_ASSOCIATION) or meeting.body.kind is not BodyKind.BOARD:
        return
    board = queries.load_elections(session)
    for election in board.elections:
        if election.meeting_id == meeting.id:
            yield _build_row(session, actor, board, election)


def _build_row(session: Session, actor: Actor, board: BoardElections, election: Election) -> Row:
    row = Row(f"election-{election.slug}", Topic.OFFICES, election.title)
    href = url_for("elections.enter", day=election.day, key=election.slug)
    if election.is_entered is False:  # declined; None means that it is unanswered
        return replace(
            row, state="Uppdragen ändras inte", mark="skipped", is_done=True, actions=[Action("Registrera valet", href)]
        )
    if not board.is_open(election):
        return replace(row, state="Registrerat", mark="done", is_done=True)
    replaced = [seat.name for seat in domain.list_replaceable(election, board.elections, board.seats)]
    if reason := _explain_why_form_is_needed(board, election, replaced):
        return replace(row, note=reason, state="Inte registrerat", actions=[Action("Registrera valet", href)])

    def run(_answer: object) -> None:
        services.enter_election(
            session,
            actor=actor,
            election=election,
            person_id=db.require(election.person_id),
            office=election.office,
            first_day=election.first_day,
            last_day=election.last_day,
        )

    until = f" till och med den {format_day(election.last_day)}" if election.last_day else ""
    note = f"{election.name} blir {election.office.word} från och med den {format_day(election.first_day)}{until}."
    if replaced:
        note += f" {join_words(replaced)} lämnar det uppdraget och är kvar som ledamot."
    # The checklist calls ``run`` if the row is ticked. ``version`` lets it refuse a row whose note has changed since.
    return replace(
        row,
        note=note,
        run=run,
        version=edit_conflicts.content_version([note]),
        actions=[Action("Ändra eller avstå", href)],
    )


def _explain_why_form_is_needed(board: BoardElections, election: Election, replaced: list[str]) -> str:
    """Return why the election cannot be entered straight from the checklist, or "" if it can."""
    if election.is_being_corrected:
        return domain.SENTENCES["elections.being_corrected"]
    if election.follows_entered_wording:
        return "Paragrafen har rättats sedan uppdragen ändrades. Kontrollera vem som är vald, och från vilken dag."
    if not election.is_certain:
        return "Klubba har läst valet ur beslutets text. Bekräfta vem som är vald, och från vilken dag."
    seats = (seat for seat in board.seats if seat.person_id == election.person_id and seat.role in REGULAR_SEATS)
    if not any(covers(seat, election.first_day) for seat in seats):
        return f"{election.name} är inte registrerad som ledamot den {format_day(election.first_day)}."
    if election.office is Office.VICE_CHAIR and replaced:
        return f"Ange om {election.name} ersätter {join_words(replaced, 'eller')} som vice ordförande."
    return ""


def list_tasks(session: Session, actor: Actor, _today: date) -> list[Task]:
    """List a task for each election that is neither entered nor declined, since the seats give permissions."""
    if not actor.may(MANAGE_ASSOCIATION):
        return []
    board = queries.load_elections(session)
    return [
        Task(
            f"Ändra uppdragen efter {election.title[0].lower()}{election.title[1:]}",
            url_for("after.index", day=election.day, _anchor=f"election-{election.slug}"),
            election.first_day,
            "valets första dag",
        )
        for election in board.elections
        if board.is_open(election)
    ]
