"""The error messages about breakdowns, by code."""

SENTENCES = {
    "breakdown.twice": "Det finns redan ett alternativ som heter så. Ändra det i stället.",
    "breakdown.years": "Det sista året ligger före det första.",
    "breakdown.used": (
        "Alternativet finns i inskickade rapporter och kan inte räknas på ett annat sätt. Ange ett "
        "sista år och lägg till ett nytt."
    ),
    "breakdown.unknown_stays": "Okänd finns alltid med, så att summorna kan gå ihop.",
}
