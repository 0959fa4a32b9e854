"""Stores the office's confirmations of how many ordinary seats the board has (rule F13).

Each confirmation has a first day, so that earlier meetings keep the number that their quorum was counted against. The
number can be entered on its own page or in the settings. A confirmation stops being valid when the member organisations
change, or when more people hold seats than it allows. ``BoardRegister`` holds the confirmations, members and seats.
"""

from dataclasses import replace
from datetime import date

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.association.organisation import models, queries
from app.association.organisation.domain.board_size import BoardRegister, Confirmation
from app.association.organisation.domain.charter import Charter
from app.association.organisation.domain.settings import SETTINGS
from app.association.organisation.queries import settings as settings_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log

_record_audit = audit_log.Recorder("association")
_EARLIEST = date(2004, 1, 1)  # lag (2003:1210) came into force


def confirm_board_seats(session: Session, *, actor: Actor | None, seats: int, valid_from: date | None = None) -> None:
    """Store the number from ``valid_from``, by default from the day since which the board has been unchanged.

    Raises:
        DomainError: on ``seats`` or ``valid_from``, when the register shows that the number cannot be right.
    """
    today = clock.today()
    register = settings_queries.get_board_register(session)
    confirmation = Confirmation(valid_from or register.suggest_first_day(today), seats)
    max_seats = SETTINGS["board_seats"].most
    if not 1 <= seats <= max_seats:
        raise DomainError("association.out_of_range", field="seats", low=1, high=max_seats)
    if not _EARLIEST <= confirmation.valid_from <= today:
        raise DomainError("association.seats_day", field="valid_from", low=_EARLIEST, high=today)
    _require_enough(register, confirmation, confirmation.valid_from, field="seats")
    latest = _store(session, confirmation)
    session.merge(models.Setting(name="board_seats", value=latest.seats, changed_at=clock.now()))
    sentence = f"bekräftade att styrelsen har {seats} ordinarie platser från {confirmation.valid_from}"
    _record_audit(session, actor, queries.get_association(session), "board_seats", sentence)


def _require_enough(register: BoardRegister, confirmation: Confirmation, day: date, *, field: str) -> None:
    """Refuse fewer seats than there are member organisations (rule F9), or a number that is not valid on ``day``."""
    members = len(register.list_member_ids(day))
    if confirmation.seats < members:
        raise DomainError("association.seats_below_members", field=field, members=members)
    if not _is_valid_on(register, confirmation, day):
        raise DomainError("association.seats_too_few", field=field, day=day)


def _is_valid_on(register: BoardRegister, confirmation: Confirmation, day: date) -> bool:
    """Return whether the confirmation would be valid on a day, if it were the only one."""
    return replace(register, confirmations=(confirmation,)).find_confirmation(day) is not None


def follow_setting(session: Session, charter: Charter) -> None:
    """Store a changed number in the settings as a confirmation; 0 cancels one. Call this before saving them."""
    today = clock.today()
    register = settings_queries.get_board_register(session)
    seats = charter.board_seats
    if seats == register.charter.board_seats:
        return
    confirmation = register.find_confirmation(today)
    if confirmation is None:  # reach back as far as possible, but not past an earlier confirmation
        first_day = max([register.suggest_first_day(today), *(each.valid_from for each in register.confirmations)])
    elif register.settings_saved_on == today:  # a second change on the same day corrects the first
        first_day = confirmation.valid_from
    else:
        first_day = today
    # If the number cannot have applied ever since that day, it applies from today.
    if seats and not _is_valid_on(register, Confirmation(first_day, seats), today):
        first_day = today
        _require_enough(register, Confirmation(today, seats), today, field="board_seats")
    _store(session, Confirmation(first_day, seats))


def _store(session: Session, new: Confirmation) -> Confirmation:
    """Add a confirmation, and return the latest. A later one is kept only if the new one is invalid by then."""
    register = settings_queries.get_board_register(session)
    confirmations = [
        each
        for each in register.list_confirmations()
        if each.valid_from < new.valid_from
        or (each.valid_from > new.valid_from and not _is_valid_on(register, new, each.valid_from))
    ]
    confirmations.append(new)
    session.execute(delete(models.ConfirmedBoardSize))
    session.add_all(models.ConfirmedBoardSize(valid_from=each.valid_from, seats=each.seats) for each in confirmations)
    return max(confirmations, key=lambda each: each.valid_from)
