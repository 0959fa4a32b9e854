"""The error messages about publishing minutes, by code."""

from collections.abc import Mapping

from app.association.register.domain.records import PROVISION_EXAMPLE

SENTENCES: Mapping[str, str] = {
    "disclosure.not_attested": "Protokollet kan publiceras när alla har justerat det.",
    "disclosure.unknown": "Uppgiften som skulle prövas finns inte längre. Ladda om sidan.",
    "disclosure.no_other_number": "Ett personnummer får inte publiceras. Skriv vad det är i "
    "stället, till exempel en period, eller maska det.",
    "disclosure.no_reason": "Skriv varför uppgiften kan stå kvar.",
    "disclosure.no_trial": "Skriv hur sekretessen har prövats och vad prövningen ledde till.",
    "disclosure.no_provision": (
        f"Skriv den bestämmelse som uppgiften är hemlig enligt, till exempel {PROVISION_EXAMPLE}."
    ),
    "disclosure.holds_number": "Skriv inget personnummer här.",
    "disclosure.holds_masked": "Skriv inte den uppgift som ska maskas. Texten visas i loggen.",
    "disclosure.not_there": "Texten finns inte på det stället. Skriv den exakt som den står i protokollet.",
    "disclosure.too_short": "Skriv minst två tecken.",
    "disclosure.undecided": "Protokollet kan inte publiceras: {left}",
    "disclosure.number_left": "Protokollet kan inte publiceras: det som skulle visas innehåller "
    "fortfarande ett personnummer, i {places}.",
    "disclosure.changed": "Något har ändrats sedan du förhandsgranskade. Läs igenom på nytt.",
    "disclosure.same": "Protokollet är redan publicerat i den här lydelsen.",
    "disclosure.withdrawn": "Protokollet har avpublicerats sedan du öppnade sidan. Läs skälet "
    "på sidan Publicering innan du publicerar det igen.",
    "disclosure.not_published": "Protokollet är inte publicerat.",
    "disclosure.no_unpublish_reason": "Skriv varför protokollet avpubliceras.",
    "disclosure.past": "Dagen då protokollet avpubliceras måste ligga framåt i tiden.",
}
