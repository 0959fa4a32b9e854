"""The states and permissions of imported books, and the charts of accounts. Pure."""

from enum import StrEnum

from app.kernel.core.actor import is_auditor, is_board, is_office, permission
from app.kernel.core.state_machine import StateMachine, Transition

SEE_BOOKS = permission("books.see", is_office, is_board, is_auditor)
FETCH_FILE = permission("books.fetch", is_office, is_auditor)  # its vouchers may name people
KEEP_BOOKS = permission("books.keep", is_office)


class BookState(StrEnum):
    """The state of an imported bookkeeping file."""

    READ = "read"
    PLACED = "placed"
    IN_USE = "in_use"
    REPLACED = "replaced"


class BookEvent(StrEnum):
    """An event that changes a book's state."""

    PLACE = "place"
    REOPEN = "reopen"
    USE = "use"
    WITHDRAW = "withdraw"
    REPLACE = "replace"


def _check_all_placed(unplaced_count: int) -> str | None:
    """Return an error code unless every account with a balance has a line (rule PLACE)."""
    return "books.unplaced" if unplaced_count else None


_S, _E = BookState, BookEvent
BOOK: StateMachine[BookState, BookEvent, int] = StateMachine(
    "book",
    _S.READ,
    [
        Transition(_S.READ, _E.PLACE, _S.PLACED, (_check_all_placed,)),
        Transition(_S.PLACED, _E.REOPEN, _S.READ),
        Transition(_S.PLACED, _E.USE, _S.IN_USE, (_check_all_placed,)),
        Transition(_S.IN_USE, _E.WITHDRAW, _S.PLACED),
        Transition(_S.IN_USE, _E.REPLACE, _S.REPLACED),
        Transition(_S.REPLACED, _E.USE, _S.IN_USE, (_check_all_placed,)),
    ],
)
PENDING_STATES = (_S.READ, _S.PLACED)
STATE_TAGS = {
    _S.READ: ("draft", "Inläst"),
    _S.PLACED: ("current", "Kopplad, används inte"),
    _S.IN_USE: ("done", "Används"),
    _S.REPLACED: ("skipped", "Ersatt"),
}


class AccountChart(StrEnum):
    """The chart of accounts that the first suggestions follow."""

    BAS = "bas"
    KOMMUN_BAS = "kommunbas"


CHART_LABELS = {AccountChart.BAS: "BAS", AccountChart.KOMMUN_BAS: "Kommun-Bas"}
