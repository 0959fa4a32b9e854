"""What the style page shows: invented people in a real kind of meeting."""

from datetime import UTC, datetime
from typing import Any

from app.funding.figures.domain.exhibits import Cell, Chapter, Chart, Row, RowWeight, Table, Unit
from app.kernel.core import money
from app.kernel.database import outages
from app.kernel.text.margin_notes import Answer, Note, NoteKind

CLAUSES = (
    (
        "bevilja Medlefors folkhögskola medfinansiering med högst 600 000 kr för insatsen "
        "Vägen vidare under perioden 3 april 2017–31 mars 2020"
    ),
    (
        "uppdra till förbundschefen att teckna överenskommelse med folkhögskolan och "
        "återrapportera senast den 21 april 2017"
    ),
)
FILLED = [
    ("heading", "Ansökan om medfinansiering, Vägen vidare"),
    ("body", "styrelsen"),
    ("day", "2017-02-24"),
    ("starts_at", "09:00"),
    ("ends_at", "15:00"),
    ("amount", "600 000"),
    ("copies", "14"),
    (
        "background",
        (
            "Medlefors folkhögskola ansöker om medfinansiering för ett projekt som vänder sig till "
            "långtidsarbetslösa med sammansatta behov. LSG har berett ansökan den 10 februari och "
            "föreslår att styrelsen beviljar den."
        ),
    ),
    ("mode", "blandat"),
    ("receivers", "sokande"),
    ("receivers", "af"),
    ("confidential", ""),
    ("clauses-0-id", "41"),
    ("clauses-0-text", CLAUSES[0]),
    ("clauses-1-id", "42"),
    ("clauses-1-text", CLAUSES[1]),
    ("version", "7"),
]
WRONG = [
    ("body", "styrelsen"),
    ("day", "2017-02-30"),
    ("starts_at", "nio"),
    ("amount", "sexhundratusen"),
    ("clauses-0-id", "41"),
    ("clauses-0-text", CLAUSES[0]),
    ("clauses-1-id", "42"),
    ("clauses-1-text", ""),
]
MARKS = (
    ("done", "Klar"),
    ("current", "Pågår"),
    ("coming", "Kommer"),
    ("skipped", "Hoppas över"),
    ("late", "Försenat"),
    ("warning", "Bör ses över"),
    ("missing", "Saknas"),
    ("draft", "Utkast"),
    ("locked", "Fryst"),
    ("rejected", "Avslagen"),
    ("info", "Att känna till"),
)


def _rows(keys: str, *rows: tuple[object, ...], **shared: str) -> tuple[dict[str, object], ...]:
    """Build a dictionary per row for a component, adding the values that all share."""
    return tuple(dict(zip(keys.split(), row, strict=True), **shared) for row in rows)


MEETING_STEPS = (
    ("agenda", {"label": "Dagordning", "state": "done", "note": "12 ärenden", "date": ""}, "#innehall"),
    ("summons", {"label": "Kallelse", "state": "current", "note": "senast", "date": "10 feb"}, "#innehall"),
    ("minutes", {"label": "Protokoll", "state": "coming", "note": "", "date": ""}, ""),
    ("signing", {"label": "Justering", "state": "coming", "note": "", "date": ""}, ""),
    ("after", {"label": "Efter mötet", "state": "coming", "note": "", "date": ""}, ""),
)
APPLICATION_STEPS = _rows(
    "label date state note",
    ("Inskickad", "16 jan", "done", ""),
    ("Komplettering", "", "skipped", "behövdes inte"),
    ("Beredning", "10 feb", "done", ""),
    ("Beslut", "24 feb", "current", ""),
    ("Överenskommelse", "senast 21 apr", "coming", ""),
)
TODO = _rows(
    "text due late rule",
    ("Sätt upp anslaget om protokollet den 24 januari", "2017-02-03", True, "senast andra dagen efter justeringen"),
    (
        "Skicka kallelsen till styrelsen den 24 februari",
        "2017-02-10",
        False,
        "två veckor före sammanträdet, arbetsordningen § 4",
    ),
    ("Lämna LSG:s ställningstagande om Vägen vidare", "2017-02-14", False, ""),
    href="#innehall",
)
MISSING = (
    {"text": "Ärende 6 har inget förslag till beslut", "href": "#innehall", "kind": "missing"},
    {"text": "Bilaga 2 saknar fil", "href": "#innehall", "kind": "missing"},
    {"text": "Två ledamöter har inte svarat", "href": "#innehall", "kind": "warning"},
)
REPLACED = {"ändrade lokalen till Hörnellgatan 17.": (("Plats", "Kanalgatan 59"),)}
EVENTS = tuple(
    {"when": when, "iso": "", "who": who, "text": text, "replaced": REPLACED.get(text, ())}
    for when, who, text in (
        ("Tis 7 feb 2017 kl. 15.20", "Karin Öberg", "lade Vägen vidare på dagordningen."),
        ("Mån 6 feb 2017 kl. 09.41", "Karin Öberg", "bifogade årsredovisningen som bilaga 2."),
        ("Fre 3 feb 2017 kl. 14.02", "Maja Sandström", "ändrade lokalen till Hörnellgatan 17."),
        ("Tor 2 feb 2017 kl. 10.15", "Karin Öberg", "gjorde en dagordning av den mall som gäller."),
        ("Mån 12 dec 2016 kl. 13.30", "", "Styrelsen fastställde sammanträdesplanen för 2017."),
        ("Mån 12 dec 2016 kl. 13.05", "Karin Öberg", "föreslog fem sammanträden under 2017."),
    )
)
AGENDA = _rows(
    "id number text note state kind",
    (1, "1", "Sammanträdet öppnas", "Ordföranden", "", ""),
    (2, "2", "Val av justerare", "Ordföranden", "Klart", "done"),
    (3, "3", "Årsredovisning och bokslut 2016", "Karin Öberg, bilaga 2–4", "Bilaga saknas", "missing"),
    (4, "4", "Ansökan om medfinansiering, Vägen vidare", "Karin Öberg, bilaga 5", "Klart", "done"),
    (5, "5", "Kompetensutvecklingsplan för 2017", "Maja Sandström, bilaga 6", "Utkast", "draft"),
    href="#innehall",
)


PEOPLE = _rows(
    "name note state kind",
    ("Lars Lindqvist", "ordförande, Skellefteå kommun", "Kommer", "done"),
    ("Eva Marklund", "vice ordförande, Region Västerbotten", "Kommer", "done"),
    ("Jonas Åström", "Försäkringskassan", "Kommer inte", "rejected"),
    ("Birgit Hedman", "Norsjö kommun", "Inget svar", "coming"),
)
PARAGRAPHS = _rows(
    "number text state word current",
    ("§ 5", "Sammanträdet öppnas", "done", "klar", False),
    ("§ 6", "Dagordning", "done", "klar", False),
    ("§ 7", "Val av justerare", "done", "klar", False),
    ("§ 8", "Årsredovisning och bokslut 2016", "missing", "beslut saknas", False),
    ("§ 9", "Ansökan om medfinansiering, Vägen vidare", "current", "jäv, votering", True),
    ("§ 10", "Kompetensutvecklingsplan för 2017", "coming", "inte påbörjad", False),
    ("§ 11", "Rapport från LSG", "coming", "inte påbörjad", False),
    ("§ 12", "Sammanträdet avslutas", "coming", "inte påbörjad", False),
    href="#innehall",
)
GRANTS = (
    ("Vägen vidare", "Medlefors folkhögskola", "2017–2020", "600 000 kr"),
    ("Steget in", "Norsjö kommun", "2017", "1 250 000 kr"),
    ("Gemensam kartläggning", "Region Västerbotten", "2016–2017", "385 500 kr"),
)
GRANT_SUM = ("Summa", "", "", "2 235 500 kr")
POSTINGS = (
    {
        "heading": "Justerat protokoll från styrelsen den 24 februari 2017",
        "paragraphs": "§§ 5–12",
        "up": "13 mars 2017",
        "last": "3 april 2017",
        "down": "4 april 2017",
        "kept": "Förbundets kansli, Hörnellgatan 17, Skellefteå",
    },
    {
        "heading": "Omedelbart justerad paragraf från styrelsen den 24 februari 2017",
        "paragraphs": "§ 9",
        "up": "24 februari 2017",
        "last": "17 mars 2017",
        "down": "18 mars 2017",
        "kept": "Förbundets kansli, Hörnellgatan 17, Skellefteå",
    },
)
CONFLICT: dict[str, Any] = {
    "fields": [
        {
            "name": "background",
            "label": "Bakgrund",
            "yours": "Folkhögskolan redovisar i dag att 24 deltagare har börjat.",
            "theirs": "Folkhögskolan redovisar att 26 deltagare har börjat, varav 15 kvinnor.",
        },
        {"name": "heading", "label": "Rubrik", "yours": "Vägen vidare", "theirs": "Vägen vidare"},
    ],
    "hidden": [("do", "save")],
    "action": "/stilguide/",
    "version_name": "version",
    "version_value": 8,
    "other_person": "Maja Sandström",
    "other_time": datetime(2017, 2, 24, 13, 2, tzinfo=UTC),
    "back_href": "#innehall",
}
ERRORS: dict[str, dict[str, Any]] = {
    "400": {"hidden": [("background", CLAUSES[0])], "action": "/stilguide/", "cookies": True},
    "400_elsewhere": {"insecure": True, "address": "https://klubba.example"},
    "401_lapsed": {
        "hidden": [("background", CLAUSES[0])],
        "target": "/sammantraden/2017-02-24/protokoll/9",
        "action": "/stilguide/",
        "files_lost": True,
    },
    "403": {},
    "404": {},
    "409": {},
    "413": {},
    "422": {
        "sentences": ["Kallelsen är redan skickad. Skapa en ny version om något ska ändras."],
        "back_href": "#innehall",
    },
    "429": {},
    "500": {"request_id": "3fa85c0e71d2"},
    "503": {"cause": outages.DATABASE_LOCKED, "posted": True, "request_id": "3fa85c0e71d2"},
}


def _build_kronor_cells(*amounts: int) -> tuple[Cell, ...]:
    return tuple(
        Cell(money.format_kronor(100 * kronor, unit=False), 100 * kronor, Unit.ORE, "#listor") for kronor in amounts
    )


_RESULT = Table(
    "result",
    "Resultaträkning",
    ("Kronor", "2024", "2023"),
    (
        Row("running", "Verksamheten", weight=RowWeight.HEADING),
        Row("income", "Intäkter", _build_kronor_cells(5_400_000, 5_250_000), note="1"),
        Row("costs", "Kostnader", _build_kronor_cells(-5_823_486, -4_980_200), note="2"),
        Row("result", "Årets resultat", _build_kronor_cells(-423_486, 269_800), RowWeight.SUM),
    ),
    remark="Beloppen är avrundade till hela kronor.",
)
_COSTS = Table(
    "costs",
    "Kostnad per insats",
    ("Insats", "Utfall", "Budget", "Mål"),
    (
        Row("a", "Vägen vidare", (*_build_kronor_cells(580_000, 600_000), Cell("Uppnått", mark="done"))),
        Row("b", "Ung kraft", (*_build_kronor_cells(310_000, 250_000), Cell("Inte uppnått", mark="rejected"))),
        Row("sum", "Summa", _build_kronor_cells(890_000, 850_000), RowWeight.SUM),
    ),
)
CHAPTER = Chapter(
    "Årets resultat",
    (
        "Förbundet använde **mer än årets bidrag**, som planerat.",
        _RESULT,
        Chart(_COSTS, (0, 1), "Ung kraft kostade mer än budgeterat, Vägen vidare mindre."),
    ),
)

NOTES = (
    Note("empty", NoteKind.BLOCKING, "Paragrafen är inte klar", within="exempelparagraf"),
    Note(
        "closed_at",
        NoteKind.ASSUMED,
        "Sluttiden är klockan just nu",
        "Ändra den om sammanträdet slutade tidigare.",
        passages=("11.50",),
        answers=(Answer("Ändra sluttiden", "#innehall"),),
    ),
)
