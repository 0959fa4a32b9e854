"""The error messages about surveys, by code."""

SENTENCES = {
    "survey.twice": "Det finns redan en enkät som heter så det året. Välj ett annat namn.",
    "survey.no_questions": "Varje grupp som har en länk behöver minst en fråga.",
    "survey.no_links": "Enkäten behöver minst en länk.",
    "survey.overdue": "Sista svarsdagen har passerat. Ändra den eller ta bort den.",
    "survey.not_draft": "Enkäten har öppnats, så det här går inte längre att ändra.",
    "survey.not_open": "Enkäten tar inte emot svar.",
    "survey.closed": "Enkäten är stängd, så länken går inte att ta bort. Uteslut svaren i stället.",
    "survey.not_closed": "Svar kan uteslutas först när enkäten är stängd.",
    "survey.link_full": "Länken tar inte emot fler svar.",
    "survey.over_ceiling": "Du kan ange högst {most}. Be kansliet ändra om fler är tillfrågade.",
    "survey.few_in_link": (
        "Länken har färre än {least} svar. De kan inte uteslutas, eftersom skillnaden i resultatet "
        "skulle visa vad de har svarat."
    ),
    "survey.not_opened": "Öppna enkäten först. Till dess kan frågorna ändras.",
    "survey.published": "Enkäten är publicerad. Avpublicera den om något ska ändras.",
    "survey.group_twice": "Det finns redan en grupp som heter så.",
    "survey.question_twice": "Gruppen har redan den frågan.",
    "survey.link_twice": "Gruppen har redan den länken.",
    "survey.group_unasked": "Gruppen har inga frågor i den här enkäten.",
    "survey.answers": "Skriv 2–10 olika svarsalternativ, ett på varje rad.",
    "survey.positive": "Nyckeltalet kan inte räkna alla svarsalternativ. Skriv högst {most}.",
    "survey.no_grade": (
        "”{answer}” är varken bra eller dåligt och kan inte ingå i ett nyckeltal. Ta bort det: den "
        "som inte vet hoppar över frågan. Eller skriv 0 nedan, så blir det inget nyckeltal."
    ),
    "survey.no_sheets": "Ange hur många blanketter sammanställningen gäller.",
    "survey.no_ticks": "Skriv antalet kryss för varje svar. Tomma blanketter räknas inte.",
    "survey.counts": "En fråga har fler svar än det finns blanketter.",
    "survey.single_sheet": (
        "En sammanställning gäller minst två blanketter. Ta bort den och registrera blanketten för sig."
    ),
    "survey.few_late": (
        "Enkäten är stängd, och skillnaden mot det tidigare resultatet skulle visa vad några få "
        "har svarat. Blanketter kan nu bara läggas till eller tas bort minst {least} åt gången, "
        "räknat för varje kön. Samla fler till samma sammanställning, eller lämna dem utanför. "
        "Felräknade kryss går fortfarande att rätta."
    ),
    "paste.nothing": "Det finns inga antal i det som klistrades in.",
    "paste.unknown": (
        "”{row}” är ingen av gruppens frågor. Börja raden med hela frågan eller med till exempel ”Fråga 3”."
    ),
    "paste.twice": "”{row}” står på två rader. Klistra in ett kön och en sammanställning i taget.",
    "paste.rows": (
        "Raderna med bara tal är {found}, men frågorna är {wanted}. Det ska vara en rad för varje "
        "fråga, inte för varje blankett. Börja annars varje rad med till exempel ”Fråga 3”."
    ),
    "paste.heading": "Rubrikerna ovanför ”{row}” är inte frågans svarsalternativ: {answers}.",
    "paste.columns": ("Raden för ”{row}” ska ha {wanted} tal, ett för varje svarsalternativ, och ingen summa."),
    "paste.number": "”{cell}” är inget antal. Klistra in hela tal, inte procent.",
}
