"""The quorum of a body: more than half of its ordinary seats (rule F13/K11). Pure."""

from dataclasses import dataclass


def has_quorum(serving: int, seats: int) -> bool:
    """Return whether more than half of the ordinary seats are filled. Vacant ones count among ``seats``."""
    return 2 * serving > seats


@dataclass(frozen=True, slots=True)
class Quorum:
    """How many of the ordinary seats are filled at a §."""

    serving: int
    seats: int

    @property
    def reached(self) -> bool:
        return has_quorum(self.serving, self.seats)

    @property
    def mark(self) -> str:
        """The style of the tag that shows ``text``."""
        return "done" if self.reached else "late"

    @property
    def text(self) -> str:
        """Return "7 av 8, beslutsför"."""
        word = "beslutsför" if self.reached else "inte beslutsför"
        return f"{self.serving} av {self.seats}, {word}"
