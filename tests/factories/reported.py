"""The initiatives of two real annual reports.

MyKey and Steget fram have the owners, periods and amounts of the 2021 report; the periods of the
2024 report's initiatives are real and their amounts made up. People and sentences are invented.
"""

from datetime import date

from app.devtools.seed_applications import SeedInitiative

LULEA = ("Luleå kommun", "212000-2742", "Luleå")
ALVSBYN = ("Älvsby kommun", "212000-2734", "Älvsbyn")
BODEN = ("Bodens kommun", "212000-2767", "Boden")
PITEA = ("Piteå kommun", "212000-2759", "Piteå")

REPORTED_2021 = (
    SeedInitiative(
        "MyKey",
        *LULEA,
        date(2021, 8, 1),
        date(2023, 6, 30),
        ((2021, 260_000), (2022, 630_000), (2023, 310_000)),
        "Unga vuxna som har isolerat sig får hjälp att ta de första stegen ut.",
        "Fler unga vuxna har blivit sittande hemma utan studier och arbete.",
        "Unga vuxna 16–29 år som varken studerar eller arbetar.",
        ages=(16, 29),
    ),
    SeedInitiative(
        "Steget fram",
        *ALVSBYN,
        date(2022, 1, 1),
        date(2023, 12, 31),
        ((2022, 605_000), (2023, 615_000)),
        "Deltagare provar arbete i lagom takt med stöd av en handledare.",
        "Många har svårt att gå från sjukskrivning till arbete utan ett mellansteg.",
        "Kvinnor och män med behov av stöd från flera parter.",
        kind="extension",
    ),
)
REPORTED_2024 = (
    SeedInitiative(
        "Orangeriet",
        *BODEN,
        date(2025, 1, 1),
        date(2027, 12, 31),
        ((2025, 800_000), (2026, 800_000), (2027, 800_000)),
        "Arbetsträning med arbetsterapeut för den som behöver pröva sin förmåga.",
        "Det saknas platser där arbetsförmåga kan prövas och beskrivas.",
        "Kvinnor och män 18–65 år som behöver arbetslivsinriktad rehabilitering.",
        kind="extension",
        ages=(18, 65),
        women=20,
        men=8,
    ),
    SeedInitiative(
        "Tillsammans",
        *PITEA,
        date(2025, 1, 1),
        date(2026, 12, 31),
        ((2025, 450_000), (2026, 450_000)),
        "En trygg väg in för den som länge har stått utanför.",
        "Ensamhet och utanförskap gör att stöd inte når fram.",
        "Personer med ekonomiskt bistånd som behöver flera insatser samtidigt.",
        kind="extension",
        women=40,
        men=40,
    ),
    SeedInitiative(
        "Tidsam",
        *PITEA,
        date(2025, 1, 1),
        date(2026, 12, 31),
        ((2025, 520_000), (2026, 530_000)),
        "Stöd till arbete eller studier vid nyinsjuknande i psykos.",
        "Den som insjuknar tappar ofta kontakten med arbete och studier.",
        "Kvinnor och män 18–65 år som nyligen har insjuknat.",
        ages=(18, 65),
    ),
    SeedInitiative(
        "Steget fram",
        *ALVSBYN,
        date(2025, 1, 1),
        date(2026, 12, 31),
        ((2025, 610_000), (2026, 620_000)),
        "Deltagare provar arbete i lagom takt med stöd av en handledare.",
        "Många har svårt att gå från sjukskrivning till arbete utan ett mellansteg.",
        "Kvinnor och män med behov av stöd från flera parter.",
        kind="extension",
    ),
)
