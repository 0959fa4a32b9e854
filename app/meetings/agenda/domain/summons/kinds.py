"""The kinds of summons, and of the people outside the body who get one. Pure."""

from enum import StrEnum


class InviteeOffice(StrEnum):
    """The office because of which somebody is summoned. The values are those of ``Role``."""

    DIRECTOR = "director"
    ADMINISTRATOR = "administrator"


class InviteePart(StrEnum):
    """The column of the summons that lists an invitee from outside the body."""

    OTHER = "other"
    FOR_INFORMATION = "for_information"


class SummonsKind(StrEnum):
    """A first sending, a later one that shows what changed, or a cancellation."""

    FIRST = "first"
    REVISED = "revised"
    CANCELLATION = "cancellation"


SUMMONS_WORDS = {
    SummonsKind.FIRST: "Kallelse",
    SummonsKind.REVISED: "Reviderad kallelse",
    SummonsKind.CANCELLATION: "Besked om inställt sammanträde",
}
