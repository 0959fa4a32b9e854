"""The error messages about retention and disposal, by code."""

SENTENCES = {
    "retention.years_out_of_range": "Ange ett antal år från {least} till {most}.",
    "retention.decided_in_future": "Beslutsdatumet {day} ligger i framtiden.",
    "retention.no_term": "Inget gallras förrän en gallringsfrist är registrerad med sitt beslut.",
    "retention.nothing_chosen": "Kryssa i det som ska gallras.",
    "retention.not_due": (
        "Inget är gallrat, eftersom något av det som du valde inte längre kan gallras. Läs listan och försök igen."
    ),
}
