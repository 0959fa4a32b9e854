"""What an accessibility statement says, and when it is consistent (rule DOS). Pure."""

from dataclasses import dataclass
from datetime import date
from enum import StrEnum

from app.kernel.core.errors import DomainError
from app.kernel.text.cleaning import BULLET


class Conformance(StrEnum):
    FULL = "full"
    PARTIAL = "partial"
    NONE = "none"


class Method(StrEnum):
    SELF_ASSESSED = "self_assessed"
    INDEPENDENT = "independent"
    ESTIMATED = "estimated"


CONFORMANCE_WORDS = {
    Conformance.FULL: "helt förenlig",
    Conformance.PARTIAL: "delvis förenlig",
    Conformance.NONE: "inte förenlig",
}
METHOD_WORDS = {
    Method.SELF_ASSESSED: "Självskattning (intern testning)",
    Method.INDEPENDENT: "Oberoende granskning",
    Method.ESTIMATED: "Uppskattning utan granskning",
}
# The three reasons for which content may be inaccessible, by the field that lists it.
REASON_HEADINGS = {
    "faults": "Bristande förenlighet med lagkraven",
    "burdens": "Oskäligt betungande anpassning",
    "exemptions": "Innehåll som inte omfattas av lagen",
}


@dataclass(frozen=True, slots=True)
class Statement:
    """The three lists have one shortcoming on each line."""

    conformance: Conformance
    faults: str
    burdens: str
    exemptions: str
    method: Method
    method_note: str
    assessed_on: date


KLUBBAS_OWN = Statement(
    conformance=Conformance.PARTIAL,
    faults=(
        "Bilagor och skannade sidor kan sakna text som en skärmläsare kan läsa, eftersom de visas som de kom in.\n"
        "Bland sammanträdets handlingar saknar en uppladdad bilagas text uppmärkta rubriker och tabeller.\n"
        "En bilaga som öppnas på en egen sida visas som bilder utan text. Texten finns i PDF-filen och originalet.\n"
        "Uppladdade PDF-filer, äldre PDF-kopior och PDF-kopior av bilder och kalkylblad kan sakna uppmärkning.\n"
        "Sammanträdets samlade handlingar i en PDF saknar uppmärkning, eftersom den försvinner när filerna fogas ihop."
    ),
    burdens="",
    exemptions="",
    method=Method.SELF_ASSESSED,
    method_note=(
        "Programmets utvecklare provar varje sida mot WCAG 2.1 nivå AA med ett automatiskt verktyg, i tre bredder. "
        "Sidorna och dokumenten har inte provats av personer som använder hjälpmedel."
    ),
    assessed_on=date(2027, 1, 9),
)
"""Shown until the association saves its own. Reviewed, and dated anew, for each release."""


def list_shortcomings(statement: Statement) -> dict[str, list[str]]:
    """Return the shortcomings under the heading of their reason; a reason without any is left out."""
    texts = {heading: getattr(statement, name) for name, heading in REASON_HEADINGS.items()}
    return {heading: _split_list(text) for heading, text in texts.items() if text.strip()}


def _split_list(text: str) -> list[str]:
    lines = filter(None, map(str.strip, text.splitlines()))
    return [line[bullet.end() :] if (bullet := BULLET.match(line)) else line for line in lines]


def check_statement(statement: Statement, today: date) -> None:
    """Refuse a conformance that the lists contradict, and an assessment that is not yet made."""
    falls_short = bool(statement.faults.strip() or statement.burdens.strip())
    if statement.conformance is Conformance.FULL and falls_short:
        raise DomainError("accessibility.full_with_faults", field="conformance")
    if statement.conformance is not Conformance.FULL and not list_shortcomings(statement):
        raise DomainError("accessibility.no_faults", field="faults")
    if statement.assessed_on > today:
        raise DomainError("accessibility.future", field="assessed_on")
    if statement.method is Method.INDEPENDENT and statement.method_note.strip() in {"", KLUBBAS_OWN.method_note}:
        raise DomainError("accessibility.no_reviewer", field="method_note")


SENTENCES = {
    "accessibility.full_with_faults": "Välj ett annat svar så länge webbplatsen har brister.",
    "accessibility.no_faults": "Skriv vad som brister, eller ange att webbplatsen är helt förenlig.",
    "accessibility.future": "Ange dagen då bedömningen gjordes. Den kan inte ligga i framtiden.",
    "accessibility.no_reviewer": "Skriv vem som gjorde granskningen.",
}
