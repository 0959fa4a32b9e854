"""The tasks about missing facts, ending seats and missing staff in *Att göra*."""

from collections.abc import Iterator, Sequence
from datetime import date

from flask import url_for
from sqlalchemy.orm import Session

from app.association.organisation import queries
from app.association.organisation.domain import staff_warnings
from app.association.organisation.domain.offices import covers
from app.association.organisation.domain.permissions import MANAGE_ASSOCIATION
from app.association.organisation.domain.seats import Shortcoming, group_ending_seats
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.routes.association import list_address_gaps, load_shortcomings
from app.kernel.core.actor import Actor, Role
from app.kernel.core.features import Feature
from app.kernel.core.todo import Task
from app.kernel.text.swedish import format_day, pluralize


def list_association_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List the office's tasks about members, notice boards and seats (rules F1, F7, F9)."""
    if not actor.may(MANAGE_ASSOCIATION):
        return []
    board = queries.get_board(session)
    governing = seat_queries.list_governing_seats(session, today)
    seats = [seat for seat in governing if seat.body_id == board.id]
    sitting = [seat for seat in seats if covers(seat, today)]
    tasks = [
        Task(
            text=_describe_ending_seats(names, day, seats),
            href=url_for("association.new_term")
            if 2 * len(names) > len(sitting)
            else url_for("association.body", body_id=board.id),
            due=day,
            rule="mandatperiodens slut",
        )
        for day, names in group_ending_seats(seats, today).items()
    ]
    tasks += _list_staffing_tasks(governing, today)
    has_meetings = Feature.MEETINGS not in queries.get_hidden_features(session)
    if sitting and has_meetings and not settings_queries.count_board_seats(session, today).is_confirmed:
        href = url_for("association.index", _anchor="platser")
        tasks.append(Task(text="Bekräfta antalet ordinarie platser i styrelsen", href=href))
    members = queries.list_member_boards(session, today)
    # Until a board is registered, that is the first of the first steps.
    is_new = not seats and queries.get_association(session).shows_first_steps
    if not is_new:
        tasks += _list_shortcoming_tasks(load_shortcomings(session, members, seats, today))
    if has_meetings and list_address_gaps(members):
        tasks.append(
            Task(
                text="Ange medlemmarnas adresser och registratorer",
                href=url_for("association.member_addresses"),
                rule="justeringen anslås hos varje kommun och region",
            )
        )
    return tasks


def _list_shortcoming_tasks(shortcomings: Sequence[Shortcoming]) -> Iterator[Task]:
    """Yield one task for the seats that run past their term, and one for all other shortcomings."""
    href = url_for("association.index")
    term_ends = [shortcoming.term_end for shortcoming in shortcomings if shortcoming.term_end]
    if term_ends:
        text = "Avsluta de uppdrag i styrelsen som gäller längre än mandatperioden"
        yield Task(text=text, href=href, due=min(term_ends), rule="mandatperiodens slut")
    if others := len(shortcomings) - len(term_ends):
        count_text = pluralize(others, "En sak saknas", "saker saknas")
        yield Task(text=f"{count_text} bland medlemmar och uppdrag i styrelsen", href=href)


def _list_staffing_tasks(seats: Sequence[seat_queries.SeatWithAccount], today: date) -> Iterator[Task]:
    href = url_for("association.office")
    last_day = seat_queries.find_last_staffed_day(seats, today)
    if today <= last_day < today + staff_warnings.NOTICE:
        rule = f"efter den {format_day(last_day)} kan ingen logga in och sköta förbundet"
        yield Task(text="Ge någon ett uppdrag på kansliet och ett konto", href=href, due=today, rule=rule)
    if staff_warnings.have_auditors_resigned(seats, today):
        yield Task(text="Begär att en ny revisor utses", href=href)


def _describe_ending_seats(names: list[str], last_day: date, seats: Sequence[seat_queries.SeatRow]) -> str:
    if len(names) == 1:
        ending = next(seat for seat in seats if (seat.name, seat.valid_to) == (names[0], last_day))
        if any(seat.person_id == ending.person_id and seat.valid_from > last_day for seat in seats):
            place = "ersättare" if ending.role is Role.SUBSTITUTE else "ledamot"
            return f"Begär att {ending.member_organisation} utser en ny {place} i styrelsen"
        return f"Begär att en efterträdare till {names[0]} utses i styrelsen"
    return "Be medlemmarna utse ledamöter och ersättare för nästa period"
