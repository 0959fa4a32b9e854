"""The office's confirmation of how many ordinary seats the board has (rule F13)."""

from dataclasses import replace
from datetime import date

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.association.organisation import models, queries
from app.association.organisation.domain import Charter
from app.association.organisation.domain.board_size import BoardRegister, Confirmation
from app.association.organisation.domain.settings import SETTINGS
from app.association.organisation.queries import settings as settings_queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.database import audit_log

_record_audit = audit_log.Recorder("association")
_EARLIEST = date(2004, 1, 1)  # lag (2003:1210) came into force


def confirm_board_seats(session: Session, *, actor: Actor | None, seats: int, valid_from: date | None = None) -> None:
    """Store the charter's number from a day on, by default for as long back as the board has looked the same.

    Raises:
        DomainError: on ``seats`` or ``valid_from``, when the register shows that the number cannot be right.
    """
    today = clock.today()
    register = settings_queries.get_board_register(session)
    confirmation = Confirmation(valid_from or register.suggest_first_day(today), seats)
    most = SETTINGS["board_seats"].most
    if not 1 <= seats <= most:
        raise DomainError("association.out_of_range", field="seats", low=1, high=most)
    if not _EARLIEST <= confirmation.valid_from <= today:
        raise DomainError("association.seats_day", field="valid_from", low=_EARLIEST, high=today)
    _require_enough(register, confirmation, confirmation.valid_from, field="seats")
    latest = _store(session, confirmation)
    session.merge(models.Setting(name="board_seats", value=latest.seats, changed_at=clock.now()))
    sentence = f"bekräftade att styrelsen har {seats} ordinarie platser från {confirmation.valid_from}"
    _record_audit(session, actor, queries.get_association(session), "board_seats", sentence)


def _require_enough(register: BoardRegister, confirmation: Confirmation, day: date, *, field: str) -> None:
    """Refuse a number that would not hold on a day."""
    members = len(register.list_member_ids(day))
    if confirmation.seats < members:
        raise DomainError("association.seats_below_members", field=field, members=members)
    if replace(register, confirmations=(confirmation,)).find_confirmation(day) is None:
        raise DomainError("association.seats_too_few", field=field, day=day)


def follow_setting(session: Session, charter: Charter) -> None:
    """Take a new number from the settings, before they are saved. Days that are confirmed keep theirs."""
    today = clock.today()
    register = settings_queries.get_board_register(session)
    seats = charter.board_seats
    if seats == register.charter.board_seats:
        return
    confirmation = register.find_confirmation(today)
    if confirmation is None:
        first_day = max([register.suggest_first_day(today), *(each.valid_from for each in register.confirmations)])
    else:  # a number that was typed today is corrected
        first_day = confirmation.valid_from if register.settings_saved_on == today else today
    if seats and replace(register, confirmations=(Confirmation(first_day, seats),)).find_confirmation(today) is None:
        first_day = today
        _require_enough(register, Confirmation(today, seats), today, field="board_seats")
    _store(session, Confirmation(first_day, seats))


def _store(session: Session, new: Confirmation) -> Confirmation:
    """Add a confirmation, and return the latest. It replaces the later ones that it would itself reach."""
    register = settings_queries.get_board_register(session)
    alone = replace(register, confirmations=(new,))
    standing = [
        each
        for each in register.list_confirmations()
        if each.valid_from < new.valid_from
        or (each.valid_from > new.valid_from and alone.find_confirmation(each.valid_from) is None)
    ]
    session.execute(delete(models.ConfirmedBoardSize))
    session.add_all(
        models.ConfirmedBoardSize(valid_from=each.valid_from, seats=each.seats) for each in (*standing, new)
    )
    return max([*standing, new], key=lambda each: each.valid_from)
