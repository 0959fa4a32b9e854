"""Views that confirm the board's number of seats, which decides the quorum, and give a vacated seat to a substitute."""

from app.association.organisation.domain.permissions import MANAGE_ASSOCIATION
from app.association.organisation.forms.board_size import BoardSizeForm, SteppingInForm
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.routes import pages
from app.association.organisation.services.board_size import confirm_board_seats
from app.association.organisation.services.seat_takeover import step_in
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to


@pages.route("/forbundet/ordinarie-platser", methods=GET_POST)
@requires(MANAGE_ASSOCIATION)
def board_size() -> ViewResponse:
    today = clock.today()
    register = settings_queries.get_board_register(db.session())
    confirmation = register.find_confirmation(today)  # without one, the number is estimated from the registered seats
    first_day = confirmation.valid_from if confirmation else register.suggest_first_day(today)
    form = BoardSizeForm(data={"seats": register.count_seats(today).seats, "valid_from": first_day})
    if form.run_on_submit(confirm_board_seats):
        return flash_and_redirect("Antalet ordinarie platser är bekräftat.", "association.index")
    confirmations = register.list_confirmations()
    return form.render(
        "association/organisation/board_size.html", confirmations=confirmations, is_proposed=not confirmation
    )


@pages.post("/forbundet/intrade")
@requires(MANAGE_ASSOCIATION)
def stepping_in() -> ViewResponse:
    form = SteppingInForm()
    if not form.validate_on_submit():
        return redirect_to("association.index")
    with db.transaction() as session:
        seat = step_in(session, actor=require_actor(), **form.service_kwargs)
        message = f"{seat.person.name} är ledamot från {seat.valid_from}. Begär att medlemmen utser en ny ersättare."
    return flash_and_redirect(message, "association.index")
