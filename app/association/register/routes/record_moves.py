"""Pages that move a record and link cases."""

from flask import request

from app.association.register import queries
from app.association.register.domain.permissions import KEEP_REGISTER
from app.association.register.forms import OtherCaseForm
from app.association.register.routes import pages, read_withdrawal_choice
from app.association.register.services import readers, record_moves
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect


@pages.route("/<int:case_id>/handling/<int:serial>/flytta", methods=GET_POST)
@requires(KEEP_REGISTER)
def move_record(case_id: int, serial: int) -> ViewResponse:
    """Move a record to another case."""
    session, obstacle = db.session(), ""
    for move in queries.list_moves(session, case_id):
        if move.from_case_id == case_id and move.from_serial == serial:  # sent twice, or from a stale page
            return _redirect_after_move(move.to_number, move.to_case_id)
    record = queries.get_record(session, case_id=case_id, serial=serial)
    form = OtherCaseForm.among(queries.list_case_choices(session), but=case_id)
    try:
        record_moves.check_movable(session, record)
    except DomainError as error:
        obstacle = format_error(error)
    if form.validate_on_submit() and (
        moved := form.run_for_result(
            record_moves.move_record,
            actor=require_actor(),
            case_id=case_id,
            serial=serial,
            to_case_id=form.case_id.data,
            withdrawals=read_withdrawal_choice(),
        )
    ):
        return _redirect_after_move(moved.number, moved.case_id)
    return form.render(
        "association/register/move_record.html",
        record=record,
        case=record.case,
        obstacle=obstacle,
        exposures=() if obstacle else readers.list_exposures_of(session, record),
    )


def _redirect_after_move(number: str, case_id: int) -> ViewResponse:
    return flash_and_redirect(f"Handlingen är flyttad och har nummer {number}.", "registry.case", case_id=case_id)


@pages.route("/<int:case_id>/hanvisa", methods=GET_POST)
@requires(KEEP_REGISTER)
def link_case(case_id: int) -> ViewResponse:
    """Refer to another case."""
    case = queries.get_case(db.session(), case_id)
    form = OtherCaseForm.among(queries.list_case_choices(db.session()), but=case_id)
    if form.validate_on_submit() and form.run_service(
        record_moves.link_cases, actor=require_actor(), case_id=case_id, other_id=form.case_id.data
    ):
        return flash_and_redirect("Hänvisningen är tillagd i båda ärendena.", "registry.case", case_id=case_id)
    return form.render("association/register/link_case.html", case=case)


@pages.post("/<int:case_id>/hanvisa/ta-bort")
@requires(KEEP_REGISTER)
def unlink_case(case_id: int) -> ViewResponse:
    """Remove a reference from both cases."""
    linked = queries.list_linked_cases(db.session(), queries.get_case(db.session(), case_id).id)
    with db.transaction() as session:
        for other in linked:
            if other.id == request.form.get("other", type=int):
                record_moves.unlink_cases(session, actor=require_actor(), case_id=case_id, other_id=other.id)
    return flash_and_redirect("Hänvisningen är borttagen.", "registry.case", case_id=case_id)
