"""The board's meeting of 2016-11-18 as plain data: §§ 57–70, who was there, what was decided.

Facts (dates, amounts, organisations, numbers, who was present when) follow public minutes of a
real association; the sentences are our own and the people invented (``seed_people``).
"""

from dataclasses import dataclass
from datetime import date, time

from app.devtools.seed_files import read_seed, to_dataclass
from app.meetings.agenda.domain.items.agenda import ItemKind

HELD_ON = date(2016, 11, 18)
STARTS_AT = time(9)
ENDS_AT = time(14)
PLACE = "Norsjö kommunalhus, lokal Björnen"
SUMMONED_ON = date(2016, 11, 9)
CONTINUE_FROM = 56  # the last § number of the meeting before
ATTESTATION_PLACE = "på kansliet i Skellefteå"
ATTESTATION_ON = date(2016, 11, 28)
ATTESTATION_TIME = time(13)


@dataclass(frozen=True, slots=True)
class SeedAnnex:
    """A paper to the meeting; its content is made up when it is needed."""

    title: str
    filename: str


@dataclass(frozen=True, slots=True)
class SeedParagraph:
    """One § with its agenda text and its text in the minutes."""

    number: int
    heading: str
    kind: ItemKind
    background: str = ""
    clauses: tuple[str, ...] = ()
    proposal: tuple[str, ...] = ()
    notes: str = ""
    dispatch_to: str = ""
    presenter: str = ""
    annex: SeedAnnex | None = None
    fixed: bool = False  # stands on every agenda
    late: bool = False  # came in after the summons


@dataclass(frozen=True, slots=True)
class SeedAttendee:
    """Somebody at the meeting, by key of ``seed_people``; §§ are their numbers."""

    key: str
    present: bool = True
    serves_for: str = ""
    arrives_before: int | None = None
    clock: time | None = None
    only_at: int | None = None
    attests: bool = False


ATTENDANCE = (
    SeedAttendee("ingrid"),
    SeedAttendee("osten", arrives_before=61, clock=time(10, 15)),
    SeedAttendee("karin"),
    SeedAttendee("goran", present=False),
    SeedAttendee("anneli", present=False),
    SeedAttendee("rolf", serves_for="anneli", attests=True),
    SeedAttendee("ulla", serves_for="goran"),
    SeedAttendee("ake"),
    SeedAttendee("peder"),
    SeedAttendee("sara", present=False),
    SeedAttendee("helena"),
    SeedAttendee("jonas"),
    SeedAttendee("lisbet", only_at=63),
    SeedAttendee("per", only_at=63),
    SeedAttendee("asta", only_at=63),
    SeedAttendee("max", only_at=65),
)

PARAGRAPHS = tuple(to_dataclass(SeedParagraph, seed_table) for seed_table in read_seed("minutes")["paragraphs"])
