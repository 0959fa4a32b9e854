"""What a text, JSON or binary column holds, declared beside it: ``mapped_column(info=holds.typed("Rubrik"))``.

Finding a word, blanking a passage and the reference's list of what must stay all read these declarations. A label
names the text in Swedish, for somebody who does not know the table. ``personal`` marks data about a person whom
Klubba knows, by a link or an address in the row; it does not mean that a free text may mention somebody.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace
from enum import Enum
from typing import Any

from sqlalchemy import JSON, Column, LargeBinary, MetaData, String, TypeDecorator
from sqlalchemy import Enum as EnumType

_KEY = "holds"
LOCKED_MINUTES = "minutes_version"
"""For ``once``: locked minutes cover the row."""


class Erased(Enum):
    """How a typed text is erased, as the office is told."""

    BLANKED = "Kansliet gallrar texten under Sök och gallra text."
    CORRECTED = "Uppgiften ändras eller tas bort på sidan där den skrevs."
    WITH_SOURCE = "Kopian tas bort tillsammans med det som den är hämtad ur."
    EXPIRES = "Uppgiften tas bort automatiskt efter en kort tid."
    WITH_MESSAGE = "Texten kan inte tas bort ur meddelandet. Öppna meddelandet och gallra hela."


class Stays(Enum):
    """Why a typed text must stay, as the office is told."""

    MINUTES = "Justerade protokoll, rättelser och underskrifter ändras aldrig."
    PUBLISHED = "En publicerad version visar vad allmänheten har kunnat läsa. Den kan avpubliceras men inte ändras."
    NOTICE = "Anslag och bevis om anslag bevaras alltid."
    DECISION = "Beslut, och det som ett beslut har låsts till, bevaras alltid."
    ANNUAL_REPORT = "Årets låsta dokument och det som hör till dem bevaras alltid."
    AGREEMENT = "Undertecknade överenskommelser bevaras alltid."
    BOOKKEEPING = "Uppgiften är räkenskapsinformation, som inte får ändras."
    ACTOR = "Namnet visar vem som gjorde något, och bevaras med händelsen."
    RECIPIENT = "Uppgiften visar vem som fick en handling, och bevaras med den."
    EVIDENCE = "Uppgiften visar vad som har gallrats eller kontrollerats, och bevaras alltid."


@dataclass(frozen=True, slots=True)
class Holding:
    """One column's declaration. With both ``erased`` and ``stays``, the text is erased until ``once`` is set."""

    label: str = ""  # empty if nobody types into the column
    erased: Erased | None = None
    stays: Stays | None = None
    once: str = ""  # "table.column" of this row or one that it belongs to, or LOCKED_MINUTES
    personal: bool = False
    private: bool = False  # only its writer reads it
    is_json: bool = False  # JSON in a text column
    is_name: bool = False  # others know a thing or a person by it, so blanking it is warned of
    blocks_of: bool = False  # the look of the running text in the column with the same name less "_blocks"

    @property
    def is_typed(self) -> bool:
        return bool(self.erased or self.stays)


Info = dict[str, Any]

NO_TEXT: Info = {_KEY: Holding()}
"""Keys, hashes, numbers and the program's own sentences."""

PERSONAL: Info = {_KEY: Holding(personal=True)}
"""No typed text, but data about a known person: a credential, a browser, a network address."""

ACTOR_NAME: Info = {_KEY: Holding("Namnet på den som gjorde något", stays=Stays.ACTOR, personal=True)}
"""The name of the user who acted, as it was then."""

BLOCKS: Info = {_KEY: Holding(blocks_of=True)}
"""Set by ``rich_text.blocks_column``. The declaration of the words applies."""


def typed(
    label: str,
    *,
    stays: Stays | None = None,
    once: str = "",
    personal: bool = False,
    private: bool = False,
    is_json: bool = False,
) -> Info:
    """Declare text in which the office can blank a passage, unless it ``stays`` since ``once`` is set."""
    if bool(stays) != bool(once):
        raise ValueError("stays and once go together")
    return {_KEY: Holding(label, Erased.BLANKED, stays, once, personal, private, is_json)}


def naming(info: Info) -> Info:
    """Add to a declaration that the text names something that other texts refer to: an initiative, a line, a person."""
    return info | {_KEY: replace(info[_KEY], is_name=True)}


def minuted(label: str, *, personal: bool = False) -> Info:
    """Declare text of the minutes, which can be blanked only while they are not locked."""
    return typed(label, stays=Stays.MINUTES, once=LOCKED_MINUTES, personal=personal)


def corrected(label: str, *, personal: bool = False) -> Info:
    """Declare a name, an address or a number that the program acts on, so that it is corrected and not blanked."""
    return {_KEY: Holding(label, Erased.CORRECTED, personal=personal)}


def derived(label: str, *, personal: bool = False) -> Info:
    """Declare a copy that goes, or is made again, when its source is erased."""
    return {_KEY: Holding(label, Erased.WITH_SOURCE, personal=personal)}


def expiring(label: str, *, personal: bool = False) -> Info:
    """Declare typed text that the program removes by itself within days."""
    return {_KEY: Holding(label, Erased.EXPIRES, personal=personal)}


def received(label: str) -> Info:
    """Declare text of an e-mail that is not registered. The office erases the whole message."""
    return {_KEY: Holding(label, Erased.WITH_MESSAGE)}


def kept(label: str, why: Stays, *, personal: bool = False, is_json: bool = False) -> Info:
    """Declare typed text that must stay."""
    return {_KEY: Holding(label, stays=why, personal=personal, is_json=is_json)}


def can_hold_text(column: Column[Any]) -> bool:
    """Tell whether a column needs a declaration. An enum's values are the program's own."""
    stored = column.type.impl_instance if isinstance(column.type, TypeDecorator) else column.type
    return isinstance(stored, (String, JSON, LargeBinary)) and not isinstance(stored, EnumType)


def find_holding(column: Column[Any]) -> Holding | None:
    holding: Holding | None = column.info.get(_KEY)
    return holding


def get_holding(column: Column[Any]) -> Holding:
    holding: Holding = column.info[_KEY]
    return holding


def list_holdings(metadata: MetaData) -> Iterator[tuple[Column[Any], Holding]]:
    """Yield every declared column, by table name and then in the table's order."""
    for _, table in sorted(metadata.tables.items()):
        yield from ((column, holding) for column in table.columns if (holding := find_holding(column)))
