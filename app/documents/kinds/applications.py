"""Documents for an application, from submission through review and decision to agreement."""

from collections.abc import Mapping
from typing import Any

from app.documents.kinds.fields import COMMON_FIELDS, expected, handwritten, lines, optional, people, prose
from app.documents.kinds.kind import DEFAULT_STYLES, DocumentKind, Metadata
from app.documents.word.vocabulary import Empty, Entry, Flag, Group, Rows

TEXT_COLUMNS = (2, 3, 4)
"""Supported column counts for a table of answers. Wider tables are rendered as cards."""

SUM_COLUMNS = (2, 3, 4, 5, 6)
"""Supported column counts for a table of amounts: a label, the periods and their sum."""


def column_fields(count: int, label: str) -> Mapping[str, Entry]:
    """Return the fields k1, k2, … of a row."""
    return {f"k{n}": optional(f"{label}, kolumn {n}.") for n in range(1, count + 1)}


def _answer_table(column_count: int, **more: Entry) -> Rows:
    return Rows(
        f"En tabell med {column_count} kolumner, eller ingen.",
        {
            **column_fields(column_count, "Rubriken"),
            "rader": Rows("Tabellens rader.", column_fields(column_count, "Svaret")),
            **more,
        },
    )


def _amount_table(column_count: int) -> Rows:
    return Rows(
        f"En tabell över belopp med {column_count} kolumner, eller ingen.",
        {
            **column_fields(column_count, "Rubriken"),
            "rader": Rows("Tabellens rader.", column_fields(column_count, "Vad det gäller eller beloppet")),
            "summor": Rows("Raderna med summor, sist.", column_fields(column_count, "Ordet eller summan")),
        },
    )


FACTS = Rows("Korta svar, ett på varje rad.", {"etikett": expected("Frågan i korthet."), "text": expected("Svaret.")})

ANSOKAN = DocumentKind(
    path="applications/ansokan.docx",
    title="Ansökan",
    about=Metadata(
        keywords=("ansökan", "medfinansiering", "{dnr}"), title="Ansökan om medfinansiering, {rubrik}", author="{organ}"
    ),
    fields={
        **COMMON_FIELDS,
        "utkast": optional("”Utkast. Ansökan är inte inskickad.”, tomt när den är inskickad."),
        "sammanfattning": FACTS,
        "innehall": Rows(
            "Innehållsförteckningen, i en lång ansökan.",
            {"forteckning": optional("Hela förteckningen sätts in i stället för stycket.")},
        ),
        "sektioner": Rows(
            "Ansökans delar i formulärets ordning.",
            {
                "rubrik": expected("Delens rubrik."),
                "svar": Rows(
                    "Svaren i ordning: korta svar, en text eller en tabell.",
                    {
                        "rubrik": optional("Frågan, när svaret är en text eller en tabell."),
                        "uppgifter": FACTS,
                        "text": prose("Ett svar i löpande text."),
                        **{f"tabell{n}": _answer_table(n) for n in TEXT_COLUMNS},
                        "tabell3": _answer_table(3, text_sist=Flag("Sant när den sista kolumnen har löpande text.")),
                        "kort": Rows(
                            "Svar med många kolumner, som kort.", {"rubrik": expected("”Mål 1”."), "uppgifter": FACTS}
                        ),
                        **{f"belopp{n}": _amount_table(n) for n in SUM_COLUMNS},
                        "anmarkning": optional("En mening under tabellen."),
                    },
                ),
            },
        ),
        "bilagor": Rows(
            "Ansökans bilagor.",
            {
                "nr": expected("Bilagans nummer: ”2”."),
                "titel": expected("Vad bilagan heter."),
                "fil": expected("Filens namn."),
                "sha256": expected("Filens kontrollsumma."),
            },
        ),
        "inskickning": Group(
            "När och av vem ansökan skickades in, tomt i ett utkast.",
            {
                "nummer": optional("Versionens nummer: ”1”."),
                "tid": optional("”2017-02-15 kl. 12.00”."),
                "av": optional("Den som skickade in."),
                "sha256": optional("Ansökans kontrollsumma (SHA-256)."),
            },
        ),
    },
    required=(
        "forbund.namn",
        "dokumenttyp",
        "datum",
        "rubrik",
        "utkast",
        "sektioner.rubrik",
        "sektioner.svar.uppgifter.text",
        "sektioner.svar.text.stycke",
        "sektioner.svar.kort.uppgifter.text",
        *(f"sektioner.svar.tabell{n}.rader.k1" for n in TEXT_COLUMNS),
        *(f"sektioner.svar.belopp{n}.rader.k1" for n in SUM_COLUMNS),
        "bilagor.titel",
        "inskickning.tid",
        "inskickning.sha256",
    ),
    styles=("Heading 1", "Heading 2", "Heading 3", "Body Text", "List Bullet", "Etikett"),
    restating=("innehall",),
)


_BLANK_COLUMNS = (2, 3, 4, 5)
_QUESTION: Mapping[str, Entry] = {
    "fraga": expected("Frågan. Den ska stå ensam på rutans första rad, så att svaret kan läsas in."),
    "hjalp": optional("Frågans hjälptext."),
}


def _blank_table(column_count: int) -> Rows:
    cells = {
        f"k{n}": handwritten(f"Svaret i kolumn {n}, eller plats att skriva på.") for n in range(1, column_count + 1)
    }
    rows = Rows("Ifyllda och tomma rader.", {**cells, "svar": handwritten("Plats att skriva på, alltid tom.")})
    return Rows(
        f"En tabell med {column_count} kolumner att fylla i, eller ingen.",
        {**column_fields(column_count, "Rubriken"), "rader": rows},
    )


ANSOKNINGSBLANKETT = DocumentKind(
    path="applications/ansokningsblankett.docx",
    title="Ansökningsblankett",
    about=Metadata(keywords=("ansökan", "blankett"), title="Ansökningsblankett, {rubrik}", identifier=""),
    fields={
        **COMMON_FIELDS,
        "sista_dag": optional("”Sista dag att söka är den 31 mars 2017.”"),
        "anvisning": lines("Hur blanketten fylls i och lämnas in."),
        "delar": Rows(
            "Formulärets delar i ordning.",
            {
                "rubrik": expected("Delens rubrik. Den ska stå ensam i ett stycke utanför tabellerna."),
                "inledning": optional("Vad delen handlar om."),
                "fragor": Rows(
                    "Frågorna i ordning: några korta, en lång eller en tabell.",
                    {
                        "korta": Rows(
                            "Frågor med svaret i rutan bredvid.",
                            {
                                **_QUESTION,
                                "svar": handwritten("Svaret, eller plats att skriva på."),
                                "val": Rows(
                                    "Alternativ att kryssa för.",
                                    {"text": expected("Alternativet."), "vald": Flag("Alternativet är valt.")},
                                ),
                            },
                        ),
                        "lang": Rows(
                            "En fråga med svaret i rutan under, eller ingen.", {**_QUESTION, "svar": prose("Svaret.")}
                        ),
                        "rubrik": optional("Tabellens rubrik."),
                        "hjalp": optional("Hur tabellen fylls i."),
                        **{f"tabell{n}": _blank_table(n) for n in _BLANK_COLUMNS},
                    },
                ),
            },
        ),
        "bilagor": lines("Bilagor som förbundet vill ha."),
        "villkor": prose("Villkoren som överenskommelsen börjar med."),
    },
    required=(
        "forbund.namn",
        "rubrik",
        "delar.rubrik",
        "delar.fragor.korta.fraga",
        "delar.fragor.korta.val.text",
        "delar.fragor.lang.fraga",
        *(f"delar.fragor.tabell{n}.k{k}" for n in _BLANK_COLUMNS for k in range(1, n + 1)),
        "bilagor.text",
    ),
    styles=ANSOKAN.styles,
)


KOMPLETTERING = DocumentKind(
    path="applications/komplettering.docx",
    title="Begäran om komplettering",
    about=Metadata(
        keywords=("begäran om komplettering", "ansökan"), subject="Begäran om komplettering, svar senast {svar_senast}"
    ),
    fields={
        **COMMON_FIELDS,
        "mottagare": expected("Den sökande organisationen."),
        "insats": expected("Insatsens namn."),
        "svar_senast": expected("Sista dag för svar: ”2017-03-01”."),
        "inledning": expected("”För att kunna bereda ansökan behöver vi att ni kompletterar följande senast den …”"),
        "punkter": Rows(
            "Det som ska kompletteras, en punkt för varje del av ansökan.",
            {
                "nr": expected("Punktens nummer: ”1”."),
                "del": expected("Delen av ansökan: ”Budget”."),
                "text": prose("Vad som saknas och varför det behövs."),
            },
            Empty.GAP,
        ),
        "meddelande": prose("Något mer som kansliet vill säga."),
        "svara": lines("Hur den sökande svarar, en mening eller några per rad."),
        "handlaggare": expected("Den som begär: ”Inga Stolt”."),
        "kontakt": optional("Hur handläggaren nås: e-post och telefon på en rad."),
    },
    required=("rubrik", "dnr", "mottagare", "inledning", "punkter.del", "punkter.text.stycke"),
    styles=tuple(style for style in DEFAULT_STYLES if style != "Att-sats"),
)


def _place_points(context: Mapping[str, Any]) -> dict[str, Any]:
    """Put the points first if the applications are numbered after them."""
    numbers = [item.get("nr") for item in context.get("arenden") or ()]
    come_first = bool(numbers and context.get("ovrigt")) and "1" not in numbers
    heading = "Övriga punkter" if numbers and not come_first else "Punkter"
    return {"punkter_forst": come_first, "ovrigt_rubrik": heading, **context}


GRUPPRAPPORT = DocumentKind(
    path="applications/grupprapport.docx",
    title="Rapport från beredande grupp",
    about=Metadata(keywords=("grupprapport", "{organ}"), subject="{organ}"),
    fields={
        **COMMON_FIELDS,
        "motesdag": expected("Dagen i ord: ”fredag den 10 februari 2017”."),
        "plats": optional("Var gruppen möttes."),
        "narvarande": people("De som var med.", Empty.GAP),
        "franvarande": people("De som inte var med."),
        "sammanstallning": prose(
            "En tabell med sökta och föreslagna belopp, förslagens summa per år och en tabell över ramen."
        ),
        "medel_kvar": optional("Förklaring till tabellen över ramen, och vad som fattas."),
        "arenden": Rows(
            "Ansökningarna som gruppen tog upp, i ordning.",
            {
                "nr": expected("Ärendets nummer i rapporten: ”1”."),
                "rubrik": expected("Insatsens namn."),
                "dnr": optional("Ärendets diarienummer."),
                "sokande": optional("”Medlefors folkhögskola söker 600 000 kr.”"),
                "om": optional("En mening om vad insatsen är."),
                "yttranden_antal": optional("”Yttranden: 3 tillstyrker, 1 avstyrker.”"),
                "yttranden": lines("Vad varje medlem har svarat, en mening per rad."),
                "anteckningar": prose("Vad som sades."),
                "jav": lines("De medlemmar som har anmält jäv, en mening per rad."),
                "berorda": lines("De närvarande som företräder sökanden eller insatsägaren, och om jäv är anmält."),
                "stallning_inledning": optional("”LSG föreslår styrelsen”, tomt utan ställningstagande."),
                "stallning": lines("Gruppens ställningstagande som att-sats, utan ordet ”att”."),
                "skal": prose("Skälen till gruppens ställningstagande."),
                "utan_stallning": optional("En mening när gruppen inte har tagit ställning."),
            },
        ),
        "punkter_forst": Flag("Mötets punkter kommer före ansökningarna i kallelsen."),
        "ovrigt_rubrik": optional("”Övriga punkter” efter ansökningar, annars ”Punkter”."),
        "ovrigt": prose("Mötets punkter med anteckningar."),
    },
    restating=("punkter_forst", "ovrigt_rubrik"),
    complete=_place_points,
    required=(
        "forbund.namn",
        "dokumenttyp",
        "datum",
        "rubrik",
        "narvarande.text",
        "franvarande.text",
        "arenden.nr",
        "arenden.rubrik",
        "arenden.stallning.text",
        "ovrigt.stycke",
    ),
)

SIGNED_BY = Group("Den som har skrivit.", {"namn": expected("Namn."), "roll": optional("Befattning: ”förbundschef”.")})

BEREDNINGSUNDERLAG = DocumentKind(
    path="applications/beredningsunderlag.docx",
    title="Beredningsunderlag",
    about=Metadata(keywords=("beredningsunderlag",), title="Beredningsunderlag, {rubrik}"),
    fields={
        **COMMON_FIELDS,
        "om": optional("En mening om vad insatsen är."),
        "om_ar_utdrag": Flag("Sant när meningen också står i en längre sammanfattning."),
        "om_ar_allt": Flag("Sant när meningen är hela sammanfattningen."),
        "ansoker": optional("En mening om vem som ansöker och om hur mycket."),
        "uppgifter": Rows(
            "Uppgifter om ansökan, en uppgift på varje rad.",
            {"etikett": expected("”Sökande”."), "text": expected("Uppgiften.")},
            Empty.GAP,
        ),
        "sammanfattning": prose("Ansökans egen sammanfattning."),
        "belopp": Rows(
            "Sökta belopp, ett år på varje rad och summan sist.",
            {"ar": expected("”2017”, eller ”Summa”."), "sokt": expected("”150 000 kr”.")},
        ),
        "grupp": optional("Den beredande gruppen: ”LSG”."),
        "sammanrakning": optional("”5 av 7 har svarat, delade meningar”."),
        "yttranden": Rows(
            "Medlemmarnas yttranden.",
            {
                "medlem": expected("Medlemmens namn."),
                "yttrande": expected("”Tillstyrker”, ”Tillstyrker delvis”, ”Jäv”, ”Inte lämnat”."),
                "belopp": optional("Beloppet, vid delvis tillstyrkan."),
                "skal": optional("Skälen i korthet."),
            },
        ),
        "stallningstagande": optional("Gruppens ställningstagande i en mening."),
        "stallningstagande_skal": prose("Gruppens skäl."),
        "utan_beredning": optional("En mening när ansökan inte har beretts i någon grupp."),
        "medel": prose("Tabellen över ramen, med förklaring. Tomt med standardmallarna, där den står i kallelsen."),
        "ram": Rows(
            "Ansökans år med andra ansökningar avräknade, för äldre mallar. Använd hellre medel.",
            {
                "ar": expected("Året."),
                "ram": optional("Årets ram."),
                "kvar": optional("Det som finns kvar när allt annat är avräknat."),
                "foreslaget": optional("Det belopp som föreslås för året, tomt utan förslag."),
                "enligt_forslaget": optional("Det som finns kvar om styrelsen följer förslaget."),
                "efter": optional("Det som finns kvar om hela det sökta beloppet beviljas."),
                "anmarkning": optional("”Räcker inte”, tomt när medlen räcker."),
            },
        ),
        "avvikelse": optional("Gruppens ställningstagande och kansliets förslag, när de skiljer sig åt."),
        "forslag_inledning": optional("”Samordningsförbundet föreslås besluta”, tomt utan förslag."),
        "forslag": lines("Förslagets att-satser utan ordet ”att”."),
        "underskrift": SIGNED_BY,
    },
    required=(
        "forbund.namn",
        "dokumenttyp",
        "datum",
        "dnr",
        "rubrik",
        "uppgifter.text",
        "belopp.sokt",
        "yttranden.medlem",
        "yttranden.yttrande",
        "stallningstagande",
        "forslag.text",
    ),
)


BY_YEAR = {"ar": expected("Kalenderår: ”2017”."), "belopp": expected("”150 000 kr”.")}

TJANSTESKRIVELSE = DocumentKind(
    path="applications/tjansteskrivelse.docx",
    title="Tjänsteskrivelse",
    about=Metadata(keywords=("tjänsteskrivelse",), title="{dokumenttyp}, {insats}"),
    fields={
        **COMMON_FIELDS,
        "till": expected("Det organ som beslutar: ”Styrelsen”."),
        "sokande": expected("Den organisation som ansöker."),
        "insats": expected("Insatsens namn."),
        "slag": expected("Vad ansökan gäller: ”Ny insats”."),
        "period": optional("”2017-04-03 till 2020-03-31”."),
        "sokt": expected("Sökt belopp: ”600 000 kr”."),
        "sokt_per_ar": Rows("Det sökta beloppet per år.", BY_YEAR),
        "sammanfattning": prose("Ansökan i korthet, sökandens ord."),
        "beredning": prose("Hur ärendet har beretts och vad gruppen säger."),
        "ram": Rows(
            "Hur beslutet påverkar ramen, ett år per rad.",
            {
                "ar": expected("Kalenderår."),
                "ram": expected("Årets ram, eller ”saknas”."),
                "beslutat": expected("Redan beslutat."),
                "reserverat": expected("Reserverat för andra ärenden som bereds."),
                "andra": expected("Andra förslag på dagordningen."),
                "forslag": expected("Vad förslaget tar i anspråk."),
                "kvar": expected("Vad som är kvar om allt på dagordningen och förslaget beviljas."),
            },
        ),
        "skal": prose("Skälen för förslaget."),
        "foreslas_inledning": expected("”Samordningsförbundet föreslås besluta”."),
        "forslag": lines("Förslagets att-satser utan ordet ”att”.", Empty.GAP),
        "underskrift": SIGNED_BY,
    },
    required=("rubrik", "dnr", "till", "sokande", "insats", "sokt", "forslag.text"),
    styles=(*DEFAULT_STYLES, "Beslutsinledning"),
)

BESLUTSMEDDELANDE = DocumentKind(
    path="applications/beslutsmeddelande.docx",
    title="Beslutsmeddelande",
    about=Metadata(keywords=("beslutsmeddelande",), title="{dokumenttyp}, {insats}"),
    fields={
        **COMMON_FIELDS,
        "mottagare": Group(
            "Den som ansökte.",
            {
                "namn": expected("Organisationens namn."),
                "kontaktperson": optional("Kontaktpersonens namn."),
                "adress": optional("Postadress, en eller flera rader."),
            },
        ),
        "insats": expected("Insatsens namn."),
        "inledning": expected("”Styrelsen har beslutat att bevilja er ansökan.”"),
        "beslutet": expected("När och i vilken paragraf: ”den 24 februari 2017, § 62”."),
        "beslut_inledning": expected("”Samordningsförbundet beslutar”."),
        "beslut": lines("Beslutets att-satser utan ordet ”att”.", Empty.GAP),
        "belopp": Rows("Det beviljade beloppet per år.", BY_YEAR),
        "summa": optional("Det beviljade beloppet i allt: ”600 000 kr”."),
        "beviljat": prose("Det beviljade beloppet, i allt och per år, i en mening."),
        "andring": prose("Vid en ändring: en tabell över vad som gällde och vad som ska gälla."),
        "skal": prose("Skälen, i ett stycke. Tomt när de står i beslutet."),
        "nu": lines("Vad som händer nu, en mening per rad."),
        "overklagande": optional("Hur beslutet kan överklagas, en eller flera rader (regel A5)."),
        "underskrift": SIGNED_BY,
    },
    required=("rubrik", "dnr", "mottagare.namn", "inledning", "beslut.text", "overklagande"),
    restating=("beviljat",),
    styles=(*DEFAULT_STYLES, "Beslutsinledning"),
)

OVERENSKOMMELSE = DocumentKind(
    path="applications/overenskommelse.docx",
    title="Överenskommelse",
    about=Metadata(keywords=("överenskommelse",), title="{dokumenttyp}, {insats}"),
    fields={
        **COMMON_FIELDS,
        "huvudman": Group(
            "Den som driver insatsen.",
            {
                "namn": expected("Organisationens namn."),
                "orgnr": handwritten("Organisationsnummer, ur ansökan eller medlemmens uppgifter."),
                "adress": optional("Postadress, om ansökan har den."),
            },
        ),
        "kontakter": Group(
            "Parternas kontaktpersoner: namn, e-postadress och telefon på var sin rad.",
            {"forbund": optional("Förbundets."), "huvudman": handwritten("Insatsägarens, om ansökan har någon.")},
        ),
        "atagande": prose("Vem som finansierar insatsen och vem som genomför den."),
        "allmanna_villkor": Group(
            "Förbundets allmänna villkor ur inställningarna, en punkt per rad.",
            {
                "ansvar": optional("Parternas ansvar."),
                "redovisning": optional("Redovisning."),
                "utbetalning": optional("Utbetalning."),
                "insyn": optional("Insyn och revision."),
                "andring": optional("Ändring av insatsen."),
                "aterbetalning": optional("Slutreglering och återbetalning."),
                "avslut": optional("Avslut i förtid."),
                "giltighet": optional("Giltighet."),
            },
        ),
        "bilaga": optional("Vilken ansökan som är bilaga, med version och datum."),
        "insats": expected("Insatsens namn."),
        "inriktning": expected("”Individinriktad” eller ”Strukturövergripande”."),
        "period": expected("”3 april 2017 – 31 mars 2020”."),
        "beslutet": expected("Beslutet som överenskommelsen bygger på: ”§ 62 den 24 februari 2017”."),
        "beviljat": expected("Beviljat belopp: ”600 000 kr”."),
        "beviljat_per_ar": Rows("Det beviljade beloppet per år.", BY_YEAR, Empty.GAP),
        "budgeten_visar_aren": Flag("Sant när budgeten redan visar det beviljade beloppet per år."),
        "andring": prose("Vid en ändring: en tabell över vad som gällde och vad som ska gälla."),
        "forlanger": optional("Vilken överenskommelse den förlänger eller ändrar."),
        "mal": Rows(
            "Målen som insatsen följs upp mot.",
            {"mal": expected("Målet."), "indikator": optional("Vad som mäts."), "varde": optional("Målvärdet.")},
        ),
        "budget": Rows(
            "Budgeten för det beviljade beloppet, en kostnad ett år per rad, med summa per år.",
            {
                "ar": optional("Kalenderår."),
                "kostnad": expected("Kostnaden, eller ”Summa 2017”."),
                "belopp": expected("Belopp."),
                "summa": Flag("Sant på en rad med årets summa."),
            },
            Empty.GAP,
        ),
        "rapporter": Rows(
            "När insatsägaren redovisar.",
            {"dag": expected("”2017-08-15”."), "slag": expected("”Lägesrapport” eller ”Slutrapport”.")},
            Empty.GAP,
        ),
        "utbetalningsvillkor": optional(
            "Hur medlen betalas ut: efter rekvisition, och till vilket konto. En punkt per rad."
        ),
        "utbetalningar": Rows(
            "Planerade utbetalningar.", {"dag": expected("”2017-04-15”."), "belopp": expected("Belopp.")}, Empty.GAP
        ),
        "utbetalningar_summa": expected("Utbetalningarnas summa."),
        "villkor": prose("De särskilda villkoren: beslutets och insatsens egna."),
        "underskrifter": Rows(
            "En plats för var och en som undertecknar.",
            {
                "part": expected("Parten."),
                "ort_datum": handwritten("Ort och datum."),
                "namn": handwritten("Namnförtydligande."),
            },
            Empty.GAP,
        ),
    },
    required=(
        "rubrik",
        "dnr",
        "huvudman.namn",
        "insats",
        "beviljat",
        "budget.belopp",
        "rapporter.dag",
        "utbetalningar.belopp",
        "underskrifter.namn",
    ),
    styles=(*DEFAULT_STYLES, "Underskrift"),
)

KINDS = (
    ANSOKNINGSBLANKETT,
    ANSOKAN,
    KOMPLETTERING,
    GRUPPRAPPORT,
    BEREDNINGSUNDERLAG,
    TJANSTESKRIVELSE,
    BESLUTSMEDDELANDE,
    OVERENSKOMMELSE,
)
