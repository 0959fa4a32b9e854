"""The goal documents, their permissions and error messages, and text validation. Pure."""

import re
from enum import StrEnum

from app.funding.figures.domain.small_groups import compute_percent
from app.kernel.core.actor import is_auditor, is_board, is_office, permission
from app.kernel.core.errors import DomainError
from app.kernel.text import sensitive_content

SEE_GOALS = permission("social_accounts.see", is_office, is_board, is_auditor)
EDIT_GOALS = permission("social_accounts.edit", is_office)


class GoalDocument(StrEnum):
    """A document made from a year's goals; the value is its URL slug."""

    SCORECARD = "styrkort"
    ACCOUNTS = "socialt-bokslut"


DOCUMENT_LABELS = {GoalDocument.SCORECARD: "Styrkort", GoalDocument.ACCOUNTS: "Socialt bokslut"}

# The default goal areas that a first year can start from.
DEFAULT_AREAS = {
    "styrkort": ("Individen i centrum", "Arbetsprocesser", "Utveckling", "Ekonomi"),
    "bokslut": ("Samhälls- och medlemsnytta", "Samordning", "Deltagarnytta", "Medarbetarnöjdhet", "Jämlik samverkan"),
}

MAX_PICTURES = 10  # they follow the årsredovisning, which is sent by e-mail

SENTENCES = {
    "social.many_pictures": f"Bokslutet har redan {MAX_PICTURES} bilder, och fler ryms inte. Ta bort en först.",
    "social.begun": "Målen för {year} är redan påbörjade.",
    "social.no_start": "Välj vad året ska börja med.",
    "social.final": (
        "Styrkortet och det sociala bokslutet för {year} är slutliga. Lås upp uppföljningen under "
        "Mål om något behöver ändras."
    ),
    "social.not_final": "Uppföljningen är redan upplåst.",
    "social.lacks": "Uppföljningen kan inte låsas ännu. {lacks}",
    "social.twice": "Det finns redan något i årets lista som heter så.",
    "social.area_in_use": "Målområdet har mål. Flytta dem eller ta bort dem först.",
    "social.no_target": "Skriv målvärdet som ett heltal, noll eller större.",
    "social.over_hundred": "En andel är högst 100 procent.",
    "social.no_share": (
        "Skriv delen, helheten och vad som räknas, till exempel ”28 av 92 svarande”. Procenten räknas fram."
    ),
    "social.no_number": "Skriv ett antal med siffror, till exempel 5.",
    "social.no_comment": "Målet är inte uppnått. Skriv en kommentar om varför.",
    "social.no_counts": "Fyll i alla talen, eller inget av dem. Inget tal är under noll.",
    "social.over_whole": "Delen är större än helheten.",
    "social.personal_number": "Texten innehåller ett personnummer ({number}). Ta bort det.",
    "social.other_share": "{part} av {whole} är {right} %, men i texten står det {said} %.",
    "example.own": "Du har själv skrivit i exemplet. Någon annan måste läsa det.",
    "example.nobody": (
        "Det finns ingen som kan läsa exemplet. Lägg först in en ordförande eller en kollega under Förbundet."
    ),
    "example.changed": "Exemplet har ändrats sedan du öppnade det. Läs det igen.",
    "example.say_what": "Skriv vad som gör att någon kan kännas igen.",
    "example.say_why": "Exemplet innehåller ord som kan peka ut någon. Skriv varför ingen kan kännas igen ändå.",
    "equivalents.no_table": (
        "Klubba hittar ingen tabell med månader i filen. Spara SCB:s tabell över "
        "helårsekvivalenter per månad som Excel eller csv, med både kod och text."
    ),
    "equivalents.lacks": "Filen saknar {what}. Välj det i Statistikdatabasen och spara en ny fil.",
    "equivalents.unreported": (
        "Ekonomiskt bistånd är 0 för alla månader i filen. SCB skriver 0 när kommunen inte har "
        "rapporterat, och då är summan för låg. Välj fler månader."
    ),
    "equivalents.unreadable": "På rad {row} står det ”{text}” där det ska stå ett antal.",
    "equivalents.twice": "{what} står två gånger med olika tal, andra gången på rad {row}.",
    "equivalents.over_whole": "{what}: {count} helårsekvivalenter, men bara {whole} invånare.",
    "equivalents.too_many": (
        "Filen har fler än {most} kommuner, och ingen av dem är medlem i förbundet. Välj bara era kommuner och riket."
    ),
    "equivalents.too_large": "Filen är större än 5 MB. Välj bara era kommuner och riket.",
    "equivalents.not_read": "{why}",
    "equivalents.saved": "Filen är redan sparad.",
}

_PER_CENT = r"(?<![\d.,])(?P<said>\d{1,3})\s*(?:%|procent)"
_PARTS = r"(?P<part>\d{1,3})\s*(?:av|/)\s*(?P<whole>[1-9]\d{0,3})"
_SHARES = (
    re.compile(rf"{_PER_CENT}\s*\({_PARTS}\)"),
    re.compile(rf"(?<![\d/])(?<!\d\s){_PARTS}(?:\s[^\W\d]+)?\)?\s*\({_PER_CENT}\)"),
)


def require_valid_texts(**texts: str) -> None:
    """Reject a personnummer, or a percentage that contradicts its numbers (rule SHARE)."""
    for field, text in texts.items():
        if numbers := sensitive_content.truncated_personal_numbers(text):
            raise DomainError("social.personal_number", field=field, number=numbers[0])
        for match in (share_match for pattern in _SHARES for share_match in pattern.finditer(text)):
            correct_percent = compute_percent(int(match["part"]), int(match["whole"]))
            if correct_percent != int(match["said"]):
                raise DomainError("social.other_share", field=field, right=correct_percent, **match.groupdict())
