"""The error messages about rättelser, by code."""

SENTENCES = {
    "correction.not_attested": "En rättelse kan bara göras i en paragraf som är justerad av alla. "
    "Lås upp protokollet om något är fel.",
    "correction.recused": "Du var jävig i paragrafen och kan inte rätta den. Rättelser görs av "
    "ordföranden eller förbundschefen.",
    "correction.no_was": "Skriv av det som är fel, så som det står i paragrafen.",
    "correction.not_said": "Texten finns inte i {label}. Skriv av texten ordagrant ur paragrafen här ovanför.",
    "correction.of_case": (
        "En justerad paragraf kan inte flyttas till ett annat ärende. Lägg till en hänvisning mellan ärendena i "
        "diariet. Ska beslutet gälla det andra ärendet behövs ett nytt beslut."
    ),
    "correction.no_should_be": "Skriv vad det ska stå i stället.",
    "correction.same": "Den nya lydelsen är samma som den nuvarande. Ange den rätta lydelsen.",
    "correction.too_long": "Det är för långt för ett skrivfel. Skriv högst {most} tecken, bara det "
    "som är fel. Något annat kräver ett nytt beslut.",
    "correction.in_ruling": (
        "Texten hör till beslutet om {matter}. Lämna textfälten tomma och rätta beslutets fält i "
        "stället, så att belopp, brev och överenskommelse följer rättelsen."
    ),
    "correction.in_result": (
        "Texten står i utgången av en proposition eller omröstning. Där kan bara namn och enskilda röster rättas. "
        "Skriv av fler ord om felet gäller något annat, och namnet om det gäller en röst. "
        "Annars får styrelsen ta upp felet på nästa sammanträde."
    ),
    "correction.beside_ruling": (
        "Texten står bland att-satserna om {matter}. Rätta beslutets fält, eller kryssa för att "
        "rättelsen inte ändrar belopp, villkor eller utgång."
    ),
    "correction.text_and_ruling": (
        "Skapa en rättelse för beslutets fält och en annan för texten. Lämna textfälten tomma här."
    ),
    "correction.no_reason": "Skriv varför det är ett uppenbart skrivfel, räknefel eller liknande.",
    "correction.nothing_changed": "Första sidan blir oförändrad. Ändra den uppgift som är fel.",
    "correction.ends_before_start": "Sluttiden ligger före starttiden. Kontrollera klockslagen.",
    "correction.backwards": "Den sista paragrafen för {name} ligger före den första.",
    "correction.no_presence": "Välj vilken närvaro som gäller vid de valda paragraferna.",
    "correction.presence_unchanged": (
        "Protokollet anger redan den närvaron för {name} vid {spans}. Välj de paragrafer där det står fel. "
        "Den som kom senare eller gick tidigare rättas till frånvarande vid dem."
    ),
    "correction.signer_absent": (
        "{name} har undertecknat protokollet för de paragraferna och kan inte rättas till frånvarande. "
        "Ta upp felet på nästa sammanträde."
    ),
    "correction.seat_taken": (
        "{name} kan inte tjänstgöra för {regular}, eftersom någon annan står som beslutande på den platsen. "
        "Rätta också den personens närvaro."
    ),
    "correction.too_many_seats": (
        "Rättelsen ger fler ledamöter än det fanns platser. Rätta också rollen för den som felaktigt står som ledamot."
    ),
    "correction.not_waiting": "Rättelsen väntar inte på underskrifter längre.",
    "correction.overtaken": "Beslutet har ändrats sedan rättelsen skrevs. Avbryt den, och skriv en ny om det behövs.",
    "correction.wrong_signers": "Rättelsen ska vara undertecknad av {awaited}. Välj bara så många.",
    "correction.wrong_day": "Ange en dag från den {day}, då rättelsen skrevs, till och med i dag.",
    "correction.not_yours": "Rättelsen väntar inte på din underskrift.",
    "correction.nobody_signs": (
        "Rättelsen ska undertecknas av ordföranden och en justerare, eller av ledamöter i deras ställe. Det finns inte "
        "två som har uppdrag i dag och inte var jäviga. Registrera ledamöterna under Förbundet, eller ta upp felet "
        "på nästa sammanträde."
    ),
    "correction.changed": "Rättelsen har fått en annan lydelse sedan du läste den. Läs igenom den "
    "en gång till och underteckna sedan.",
}
