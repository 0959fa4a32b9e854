"""The error messages about reports, by code."""

SENTENCES = {
    "report.no_initiatives": "Ingen insats lämnar rapporter för {year}, så det finns ingen uppföljning att bifoga.",
    "report.closed": "Rapporten går inte att ändra nu. Öppna den igen för att se aktuella uppgifter.",
    "report.in_order": "Rapporterna bygger på varandra. Den förra behöver bli klar först.",
    "report.not_begun": "Rapporten går att skriva när perioden har börjat.",
    "report.changed": "Rapporten har ändrats sedan du öppnade sidan. Läs den igen.",
    "report.later_begun": "Perioden ingår redan i nästa rapport.",
    "report.final_needed": (
        "Medel är utbetalda eller godkända för utbetalning, och de slutregleras mot slutrapporten. "
        "Har den kommit på annat sätt väljer du ”Fyll i åt insatsägaren”."
    ),
    "report.extension_day": "Välj en dag från {earliest} till {latest}.",
    "report.cost_unanswered": (
        "{line}: en kostnad har inte godtagits tidigare. Skriv hur mycket som inte godtas i den här rapporten, eller 0."
    ),
    "report.cost_after_end": (
        "{line} ligger efter insatsens sista dag, {day}. Ange att hela beloppet inte godtas, eller återsänd rapporten."
    ),
    "report.closed_year": (
        "{cost} {year}: året är färdigredovisat med {used}. Ange det beloppet här. Är det fel väljer du först "
        "Rätta rapporten i den rapport som omfattar december {year}."
    ),
    "report.changes_closed_year": (
        "Rapporten ändrar {cost} {year}, men året är färdigredovisat. Skicka tillbaka den, eller godkänn först en "
        "rättelse av den rapport som omfattar december {year}."
    ),
    "report.cost_amount": "{line}: skriv ett belopp från 0 kr till de {most} som är redovisade.",
    "report.cost_reason": "{line}: skriv varför kostnaden inte godtas.",
    "report.costs_closed": (
        "Kostnaderna bedöms i den senaste godkända rapporten, fram till slutregleringen. "
        "Efter den behöver slutrapporten rättas."
    ),
    "report.no_reason": "Ange skälet kortfattat.",
    "report.personal_number": (
        "Texten innehåller något som ser ut som ett personnummer ({number}). Ta bort det: "
        "förbundet tar inte emot uppgifter om enskilda deltagare."
    ),
    "report.unanswered": "Fyll i ”{label}”.",
    "report.no_amount": "Fyll i ”{label}”, även om det är 0 kr.",
    "report.nobody": "Fyll i antalet nya deltagare. Skriv 0 om ingen har börjat.",
    "report.flow": "{who}: {ended} har avslutats, men bara {there} har deltagit under perioden.",
    "report.flow_later": (
        "{who}: senare rapporter redovisar {lacking} fler avslutade än antalet pågående. Rätta dem först."
    ),
    "report.own_total": "Tabellen ger {counted} deltagare under perioden, men er lista har {own}.",
    "report.own_ongoing": "Tabellen ger {counted} pågående vid slutet, men er lista har {own}.",
    "report.reasons": "{who}: avslutade är {whole}, men summan av orsakerna är {parts}. {advice}",
    "report.referrers": "Nya deltagare är {whole}, men summan av de remitterade är {parts}. {advice}",
    "report.forecast": "Prognosen för {year} är lägre än de {used} som redan är använda.",
    "goal.no_result": "Mål {number}: skriv resultatet.",
    "goal.no_verdict": "Mål {number}: välj om det är uppnått.",
    "goal.no_comment": "Mål {number}: skriv i kommentaren varför det inte är uppnått.",
    "goal.disagrees": (
        "Mål {number}: {result} når inte målvärdet {target}. Ändra bedömningen, eller förklara den i kommentaren."
    ),
    "goal.per_cent": (
        "Mål {number}: skriv antal utan procent, till exempel ”14 av 20 svarande”. Procenten "
        "räknas fram. Andra procenttal kan stå i kommentaren."
    ),
    "goal.over_whole": "Mål {number}: i ”{result}” är delen större än helheten.",
    "goal.no_whole": "Mål {number}: skriv vilka som räknas, till exempel ”{result} svarande”.",
}
