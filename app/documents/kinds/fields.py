"""Building blocks for vocabularies: field and list constructors, and the common fields."""

from collections.abc import Mapping
from types import MappingProxyType

from app.documents.word.vocabulary import Empty, Entry, Group, Rows, Text


def expected(help_text: str) -> Text:
    """A field that is reported as a gap when it is empty."""
    return Text(help_text)


def optional(help_text: str) -> Text:
    """A field whose line is omitted when it is empty."""
    return Text(help_text, Empty.OPTIONAL)


def handwritten(help_text: str) -> Text:
    """A field that may be filled in by hand on paper."""
    return Text(help_text, Empty.BY_HAND)


def lines(help_text: str, empty: Empty = Empty.OPTIONAL, *, running: bool = False) -> Rows:
    """A list of plain strings or, with ``running``, of rich text."""
    return Rows(help_text, {"text": expected("Raden.")}, empty, running)


def prose(help_text: str) -> Rows:
    """Rich text blocks: ``{"stycke": …}``, ``{"punkt": …}`` or ``{"mellanrubrik": …}``.

    ``word.parse_prose`` builds them from the content of a text field.
    """
    return Rows(
        help_text,
        {
            "mellanrubrik": optional("En rubrik inne i texten."),
            "stycke": optional("Ett stycke löpande text."),
            "punkt": optional("En punkt i en punktlista."),
        },
    )


def people(help_text: str, empty: Empty = Empty.OPTIONAL, more: Mapping[str, Entry] = MappingProxyType({})) -> Rows:
    """A list of people; ``text`` is the name and role on one line."""
    return Rows(
        help_text,
        {
            "namn": expected("För- och efternamn."),
            "roll": optional("Till exempel ”ordförande”, ”ersättare”, ”förbundschef”."),
            "organisation": optional("Den organisation som personen företräder."),
            "text": expected("Namn och roll på en rad: ”Karin Åström, ordförande”."),
            **more,
        },
        empty,
    )


COMMON_FIELDS: Mapping[str, Entry] = {
    "forbund": Group(
        "Förbundet.",
        {
            "namn": expected("Förbundets namn."),
            "postadress": optional("Postadress, en eller flera rader."),
            "besoksadress": optional("Besöksadress, en eller flera rader."),
            "telefon": optional("Telefonnummer."),
            "epost": optional("E-postadress."),
            "webb": optional("Webbplats."),
            "orgnr": optional("Organisationsnummer."),
        },
    ),
    "dokumenttyp": expected("Dokumentets typ: ”Protokoll”."),
    "organ": expected("Organet: ”Styrelsen”."),
    "datum": expected("Dokumentets datum: ”2017-02-16”. I protokoll och utdrag sammanträdets datum."),
    "dnr": optional("Diarienummer."),
    "rubrik": expected("Dokumentets rubrik."),
}
