"""The error messages about erasure, by code."""

SENTENCES = {
    "erasure.reference_missing": "Ange raden i planen, beslutet eller skälet.",
    "erasure.reference_has_number": (
        "Texten ser ut att innehålla ett personnummer. Den sparas för alltid: ta bort numret."
    ),
    "erasure.protected": "Det går inte att gallra. {reason}",
    "erasure.already_erased": "Det här är redan gallrat.",
    "erasure.no_earlier_wording": (
        "Ärendet har inga tidigare ärendemeningar, avsändare eller mottagare att gallra. "
        "Annan text hittar du under Gallring, Sök och gallra text."
    ),
    "erasure.reference_has_passage": (
        "Grunden sparas för alltid och får inte innehålla ”{word}”, som ingår i texten som gallras."
    ),
    "erasure.hits_changed": "Texten har ändrats på något ställe sedan sidan visades. Läs listan igen och bekräfta.",
    "erasure.nothing_to_blank": "Texten står inte på något ställe där den kan gallras.",
    "erasure.nothing_chosen": "Markera minst ett ställe där texten ska gallras.",
    "erasure.not_blankable": (
        "Texten kan inte gallras i {places}: två namn i samma lista skulle bli lika. "
        "Avmarkera stället, och ändra namnet på sidan där det skrevs."
    ),
    "erasure.bookkeeping_text_by_plan": (
        "Texten står i räkenskapsinformation ({places}) och kan gallras enligt planen först efter sju år. "
        "En uppgift som inte hör dit gallras på en annan grund."
    ),
    "erasure.bookkeeping_by_plan": (
        "Underlag till en rekvisition är räkenskapsinformation och kan gallras enligt planen först "
        "efter sju år. En fil som inte hör dit gallras på en annan grund."
    ),
}
