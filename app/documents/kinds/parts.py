"""Building blocks for vocabularies: field and list constructors, and the common fields."""

from collections.abc import Mapping
from types import MappingProxyType

from app.documents.engine.vocabulary import Empty, Entry, Group, Rows, Text


def need(help_text: str) -> Text:
    """A field that is reported as a gap when it is empty."""
    return Text(help_text)


def may(help_text: str) -> Text:
    """A field whose line is omitted when it is empty."""
    return Text(help_text, Empty.OPTIONAL)


def pen(help_text: str) -> Text:
    """A field that may be filled in by hand on paper."""
    return Text(help_text, Empty.BY_HAND)


def lines(help_text: str, empty: Empty = Empty.OPTIONAL, *, running: bool = False) -> Rows:
    """A list of plain strings or, with ``running``, of rich text."""
    return Rows(help_text, {"text": need("Raden.")}, empty, running)


def prose(help_text: str) -> Rows:
    """Rich text blocks: ``{"stycke": …}``, ``{"punkt": …}`` or ``{"mellanrubrik": …}``.

    ``word.parse_prose`` builds them from the content of a text field.
    """
    return Rows(
        help_text,
        {
            "mellanrubrik": may("En rubrik inne i texten."),
            "stycke": may("Ett stycke löpande text."),
            "punkt": may("En punkt i en punktlista."),
        },
    )


def people(
    help_text: str, empty: Empty = Empty.OPTIONAL, more: Mapping[str, Entry] = MappingProxyType({})
) -> Rows:
    """A list of people; ``text`` is the name and role on one line."""
    return Rows(
        help_text,
        {
            "namn": need("För- och efternamn."),
            "roll": may("Till exempel ”ordförande”, ”ersättare”, ”förbundschef”."),
            "organisation": may("Den organisation som personen företräder."),
            "text": need("Namn och roll på en rad: ”Karin Åström, ordförande”."),
            **more,
        },
        empty,
    )


HEAD: Mapping[str, Entry] = {
    "forbund": Group(
        "Förbundet.",
        {
            "namn": need("Förbundets namn."),
            "postadress": may("Postadress, en eller flera rader."),
            "besoksadress": may("Besöksadress, en eller flera rader."),
            "telefon": may("Telefonnummer."),
            "epost": may("E-postadress."),
            "webb": may("Webbplats."),
            "orgnr": may("Organisationsnummer."),
        },
    ),
    "dokumenttyp": need("Vad det är för slags dokument: ”Protokoll”."),
    "organ": need("Organet: ”Styrelsen”."),
    "datum": need("Dokumentets datum: ”2017-02-16”. I protokoll och utdrag sammanträdets datum."),
    "dnr": may("Diarienummer."),
    "rubrik": need("Dokumentets rubrik."),
}
