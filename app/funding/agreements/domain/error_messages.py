"""The error messages about agreements and decision letters, by code."""

SENTENCES = {
    "agreement.not_granted": "En överenskommelse skrivs när styrelsen har beviljat medel och paragrafen är justerad.",
    "agreement.by_letter": "Ändringen gäller genom beslutsmeddelandet, så ingen ny överenskommelse skrivs.",
    "agreement.not_by_letter": (
        "Valet går att göra bara för en ändring utan nya medel eller ny insatsägare, och bara innan "
        "beslutsmeddelandet eller överenskommelsen har skickats."
    ),
    "agreement.exists": "Det finns redan en överenskommelse om den här ansökan.",
    "agreement.not_draft": ("Överenskommelsen är redan skickad för underskrift. Återkalla den om den ska ändras."),
    "agreement.budget_year": (
        "Budgeten för {year} är {sum} men {granted} är beviljat. Ändra raderna så att de stämmer."
    ),
    "agreement.budget_year_unknown": "Inget är beviljat för {year}. Ta bort beloppet.",
    "agreement.budget_negative": "Ett belopp i budgeten är mindre än noll.",
    "agreement.line": "{text} {year} ska vara {decided}, så som styrelsen har beslutat.",
    "agreement.no_reports": "Ange minst ett rapportdatum.",
    "agreement.no_final_report": "Markera vilken rapport som är slutrapporten.",
    "agreement.final_report_early": "Insatsen slutar nu den {day}. Flytta slutrapporten till en senare dag.",
    "agreement.report_twice": "Två rapporter har samma datum.",
    "agreement.report_early": "En rapport kan inte lämnas innan insatsen börjar den {day}.",
    "agreement.payments": ("Utbetalningarna är {sum} men {granted} är beviljat. Ändra planen så att den stämmer."),
    "agreement.pays_early": (
        "Planen betalar ut {amount} redan {year} av medel som är beviljade för ett senare år. "
        "Flytta utbetalningen, eller skriv skälet till förskottet."
    ),
    "agreement.other_amounts": (
        "Övriga villkor nämner {named}, men beslutet gäller {granted}. "
        "Ändra texten, eller bekräfta att den inte ändrar beslutets belopp."
    ),
    "agreement.payment_positive": "Varje utbetalning ska vara större än noll.",
    "agreement.no_owner_signatory": "Skriv vem som undertecknar för insatsägaren.",
    "agreement.no_our_signatory": "Skriv vem som undertecknar för förbundet.",
    "agreement.former_signatory": "{name} är inte längre {office}. Skriv vem som undertecknar för förbundet.",
    "agreement.day_of_change": "Dagen för en ändring kan inte rättas. Anteckna den rätta i en handling i ärendet.",
    "agreement.signed_in_future": "Datumet ligger i framtiden. Ange när den sista undertecknade.",
    "agreement.signed_too_early": "Dagen ligger före beslutet den {day}. Ange en senare dag.",
    "agreement.no_scan": "Lägg till den undertecknade överenskommelsen som pdf eller bild.",
    "agreement.scan_kind": "Filen ska vara en pdf eller en bild, till exempel en skanning.",
    "agreement.not_handed_in": "Inget inlämnat exemplar väntar på kansliet.",
    "agreement.no_initiative": (
        "Insatsen som förlängs eller ändras finns inte under Insatser. Den tillkommer när "
        "överenskommelsen om den första ansökan är undertecknad."
    ),
    "agreement.rhythm_chosen": "Någon har redan valt hur förbundet betalar ut. Valet ändras under Inställningar.",
    "agreement.report_dates_chosen": "Någon har redan valt förbundets rapportdatum. De ändras under Inställningar.",
    "agreement.letter_sent": "Beslutsmeddelandet är redan skickat.",
    "agreement.nothing_decided": "Styrelsen har inte beslutat i ärendet ännu.",
}
