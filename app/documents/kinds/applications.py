"""Documents for an application, from submission through review and decision to agreement."""

from collections.abc import Mapping

from app.documents.engine.vocabulary import Empty, Entry, Group, Rows
from app.documents.kinds.kind import STYLES, About, DocumentKind
from app.documents.kinds.parts import HEAD, lines, may, need, pen, people, prose

TEXT_COLUMNS = (2, 3, 4)
"""Supported column counts for a table of answers. Wider tables are rendered as cards."""

SUM_COLUMNS = (2, 3, 4, 5, 6)
"""Supported column counts for a table of amounts: a label, the periods and their sum."""


def columns(count: int, label: str) -> Mapping[str, Entry]:
    """Return the fields k1, k2, … of a row."""
    return {f"k{n}": may(f"{label}, kolumn {n}.") for n in range(1, count + 1)}


def _answer_table(column_count: int) -> Rows:
    return Rows(
        f"En tabell med {column_count} kolumner, eller ingen.",
        {
            **columns(column_count, "Rubriken"),
            "rader": Rows("Tabellens rader.", columns(column_count, "Svaret")),
        },
    )


def _amount_table(column_count: int) -> Rows:
    return Rows(
        f"En tabell över belopp med {column_count} kolumner, eller ingen.",
        {
            **columns(column_count, "Rubriken"),
            "rader": Rows(
                "Tabellens rader.", columns(column_count, "Vad det gäller eller beloppet")
            ),
            "summor": Rows(
                "Raderna med summor, sist.", columns(column_count, "Ordet eller summan")
            ),
        },
    )


FACTS = Rows(
    "Korta svar, ett på varje rad.",
    {"etikett": need("Frågan i korthet."), "text": need("Svaret.")},
)

ANSOKAN = DocumentKind(
    path="applications/ansokan.docx",
    title="Ansökan",
    about=About(
        keywords=("ansökan", "medfinansiering", "{dnr}"),
        title="Ansökan om medfinansiering, {rubrik}",
        author="{organ}",
    ),
    fields={
        **HEAD,
        "utkast": may("”Utkast. Ansökan är inte inskickad.”, tomt när den är inskickad."),
        "sammanfattning": FACTS,
        "sektioner": Rows(
            "Ansökans delar i formulärets ordning.",
            {
                "rubrik": need("Delens rubrik."),
                "svar": Rows(
                    "Svaren i ordning: korta svar, en text eller en tabell.",
                    {
                        "rubrik": may("Frågan, när svaret är en text eller en tabell."),
                        "uppgifter": FACTS,
                        "text": prose("Ett svar i löpande text."),
                        **{f"tabell{n}": _answer_table(n) for n in TEXT_COLUMNS},
                        "kort": Rows(
                            "Svar med många kolumner, som kort.",
                            {"rubrik": need("”Mål 1”."), "uppgifter": FACTS},
                        ),
                        **{f"belopp{n}": _amount_table(n) for n in SUM_COLUMNS},
                        "anmarkning": may("En mening under tabellen."),
                    },
                ),
            },
        ),
        "bilagor": Rows(
            "Ansökans bilagor.",
            {
                "nr": need("Bilagans nummer: ”2”."),
                "titel": need("Vad bilagan heter."),
                "fil": need("Filens namn."),
                "sha256": need("Filens kontrollsumma."),
            },
        ),
        "inskickning": Group(
            "När och av vem ansökan skickades in, tomt i ett utkast.",
            {
                "nummer": may("Inskickningens nummer: ”1”."),
                "tid": may("”2017-02-15 kl. 12.00”."),
                "av": may("Den som skickade in."),
                "sha256": may("Ansökans kontrollsumma (SHA-256)."),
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
)


_BLANK_COLUMNS = (2, 3, 4, 5)
_QUESTION: Mapping[str, Entry] = {
    "fraga": need("Frågan. Den ska stå ensam på rutans första rad, så att svaret kan läsas in."),
    "hjalp": may("Frågans hjälptext."),
}


def _blank_table(column_count: int) -> Rows:
    rows = Rows("Tomma rader.", {"svar": pen("Plats att skriva på.")})
    return Rows(
        f"En tabell med {column_count} kolumner att fylla i, eller ingen.",
        {**columns(column_count, "Rubriken"), "rader": rows},
    )


ANSOKNINGSBLANKETT = DocumentKind(
    path="applications/ansokningsblankett.docx",
    title="Ansökningsblankett",
    about=About(
        keywords=("ansökan", "blankett"), title="Ansökningsblankett, {rubrik}", identifier=""
    ),
    fields={
        **HEAD,
        "sista_dag": may("”Sista dag att söka är den 31 mars 2017.”"),
        "anvisning": lines("Hur blanketten fylls i och lämnas in."),
        "delar": Rows(
            "Formulärets delar i ordning.",
            {
                "rubrik": need("Delens rubrik. Den ska stå ensam i ett stycke utanför tabellerna."),
                "inledning": may("Vad delen handlar om."),
                "fragor": Rows(
                    "Frågorna i ordning: några korta, en lång eller en tabell.",
                    {
                        "korta": Rows(
                            "Frågor med svaret i rutan bredvid.",
                            {**_QUESTION, "val": lines("Alternativ att kryssa för.")},
                        ),
                        "lang": Rows("En fråga med svaret i rutan under, eller ingen.", _QUESTION),
                        "rubrik": may("Tabellens rubrik."),
                        "hjalp": may("Hur tabellen fylls i."),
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
    about=About(
        keywords=("begäran om komplettering", "ansökan"),
        subject="Begäran om komplettering, svar senast {svar_senast}",
    ),
    fields={
        **HEAD,
        "mottagare": need("Den sökande organisationen."),
        "insats": need("Insatsens namn."),
        "svar_senast": need("Sista dag för svar: ”2017-03-01”."),
        "inledning": need(
            "”För att kunna bereda ansökan behöver vi att ni kompletterar följande senast den …”"
        ),
        "punkter": Rows(
            "Det som ska kompletteras, en punkt för varje del av ansökan.",
            {
                "nr": need("Punktens nummer: ”1”."),
                "del": need("Delen av ansökan: ”Budget”."),
                "text": prose("Vad som saknas och varför det behövs."),
            },
            Empty.GAP,
        ),
        "meddelande": prose("Något mer som kansliet vill säga."),
        "svara": lines("Hur den sökande svarar, en mening eller några per rad."),
        "handlaggare": need("Den som begär: ”Inga Stolt”."),
        "kontakt": may("Hur handläggaren nås: e-post och telefon på en rad."),
    },
    required=("rubrik", "dnr", "mottagare", "inledning", "punkter.del", "punkter.text.stycke"),
    styles=tuple(style for style in STYLES if style != "Att-sats"),
)


GRUPPRAPPORT = DocumentKind(
    path="applications/grupprapport.docx",
    title="Rapport från beredande grupp",
    about=About(keywords=("grupprapport", "{organ}"), subject="{organ}"),
    fields={
        **HEAD,
        "motesdag": need("Dagen i ord: ”fredag den 10 februari 2017”."),
        "plats": may("Var gruppen möttes."),
        "narvarande": people("De som var med.", Empty.GAP),
        "franvarande": people("De som inte var med."),
        "arenden": Rows(
            "Ansökningarna som gruppen tog upp, i ordning.",
            {
                "nr": need("Ärendets nummer i rapporten: ”1”."),
                "rubrik": need("Insatsens namn."),
                "dnr": may("Ärendets diarienummer."),
                "sokande": may("”Medlefors folkhögskola söker 600 000 kr.”"),
                "anteckningar": prose("Vad som sades."),
                "jav": lines("De medlemmar som har anmält jäv, en mening per rad."),
                "stallning_inledning": may("”LSG föreslår styrelsen”, tomt utan ställning."),
                "stallning": lines("Gruppens ställning som att-sats, utan ordet ”att”."),
                "skal": prose("Skälen till gruppens ställning."),
                "utan_stallning": may("En mening när gruppen inte har tagit ställning."),
            },
        ),
        "ovrigt": prose("Övriga punkter."),
    },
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

BEREDNINGSUNDERLAG = DocumentKind(
    path="applications/beredningsunderlag.docx",
    title="Beredningsunderlag",
    about=About(keywords=("beredningsunderlag",), title="Beredningsunderlag, {rubrik}"),
    fields={
        **HEAD,
        "uppgifter": Rows(
            "Ansökan i korthet, en uppgift på varje rad.",
            {"etikett": need("”Sökande”."), "text": need("Uppgiften.")},
            Empty.GAP,
        ),
        "sammanfattning": prose("Ansökans egen sammanfattning."),
        "belopp": Rows(
            "Sökta belopp, ett år på varje rad och summan sist.",
            {"ar": need("”2017”, eller ”Summa”."), "sokt": need("”150 000 kr”.")},
        ),
        "grupp": may("Den beredande gruppen: ”LSG”."),
        "sammanrakning": may("”5 av 7 har svarat, delade meningar”."),
        "yttranden": Rows(
            "Medlemmarnas yttranden.",
            {
                "medlem": need("Medlemmens namn."),
                "yttrande": need("”Tillstyrker”, ”Tillstyrker till en del”, ”Jäv”, ”Inte lämnat”."),
                "belopp": may("Beloppet, när det är till en del."),
                "skal": may("Skälen i korthet."),
            },
        ),
        "stallningstagande": may("Gruppens ställningstagande i en mening."),
        "stallningstagande_skal": prose("Gruppens skäl."),
        "utan_beredning": may("En mening när ansökan inte har beretts i någon grupp."),
        "ram": Rows(
            "Hur medlen räcker, ett år på varje rad.",
            {
                "ar": need("Året."),
                "ram": may("Årets ram."),
                "kvar": may("Det som finns kvar när allt annat är avräknat."),
                "efter": may("Det som finns kvar om ansökan också beviljas."),
                "anmarkning": may("”Räcker inte”, tomt när medlen räcker."),
            },
        ),
        "forslag_inledning": may("”Samordningsförbundet föreslås besluta”, tomt utan förslag."),
        "forslag": lines("Förslagets att-satser utan ordet ”att”."),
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
        "ram.ar",
        "forslag.text",
    ),
)


SIGNED_BY = Group(
    "Den som har skrivit.", {"namn": need("Namn."), "roll": may("Befattning: ”förbundschef”.")}
)
BY_YEAR = {"ar": need("Kalenderår: ”2017”."), "belopp": need("”150 000 kr”.")}

TJANSTESKRIVELSE = DocumentKind(
    path="applications/tjansteskrivelse.docx",
    title="Tjänsteskrivelse",
    about=About(keywords=("tjänsteskrivelse",), title="{dokumenttyp}, {insats}"),
    fields={
        **HEAD,
        "till": need("Det organ som beslutar: ”Styrelsen”."),
        "sokande": need("Den organisation som ansöker."),
        "insats": need("Insatsens namn."),
        "slag": need("Vad ansökan gäller: ”Ny insats”."),
        "period": may("”2017-04-03 till 2020-03-31”."),
        "sokt": need("Sökt belopp: ”600 000 kr”."),
        "sokt_per_ar": Rows("Det sökta beloppet per år.", BY_YEAR),
        "sammanfattning": prose("Ansökan i korthet, sökandens ord."),
        "beredning": prose("Hur ärendet har beretts och vad gruppen säger."),
        "ram": Rows(
            "Hur beslutet påverkar ramen, ett år per rad.",
            {
                "ar": need("Kalenderår."),
                "ram": need("Årets ram, eller ”saknas”."),
                "beslutat": need("Redan beslutat."),
                "reserverat": need("Reserverat för andra ärenden som bereds."),
                "andra": need("Andra förslag på dagordningen."),
                "forslag": need("Vad förslaget tar i anspråk."),
                "kvar": need("Vad som är kvar om allt på dagordningen och förslaget beviljas."),
            },
        ),
        "skal": prose("Skälen för förslaget."),
        "foreslas_inledning": need("”Samordningsförbundet föreslås besluta”."),
        "forslag": lines("Förslagets att-satser utan ordet ”att”.", Empty.GAP),
        "underskrift": SIGNED_BY,
    },
    required=("rubrik", "dnr", "till", "sokande", "insats", "sokt", "forslag.text"),
    styles=(*STYLES, "Beslutsinledning"),
)

BESLUTSMEDDELANDE = DocumentKind(
    path="applications/beslutsmeddelande.docx",
    title="Beslutsmeddelande",
    about=About(keywords=("beslutsmeddelande",), title="{dokumenttyp}, {insats}"),
    fields={
        **HEAD,
        "mottagare": Group(
            "Den som ansökte.",
            {
                "namn": need("Organisationens namn."),
                "adress": may("Postadress, en eller flera rader."),
            },
        ),
        "insats": need("Insatsens namn."),
        "inledning": need("”Styrelsen har beslutat att bevilja er ansökan.”"),
        "beslutet": need("När och i vilken paragraf: ”den 24 februari 2017, § 62”."),
        "beslut_inledning": need("”Samordningsförbundet beslutar”."),
        "beslut": lines("Beslutets att-satser utan ordet ”att”.", Empty.GAP),
        "belopp": Rows("Det beviljade beloppet per år.", BY_YEAR),
        "summa": may("Det beviljade beloppet i allt: ”600 000 kr”."),
        "andring": prose("Vid en ändring: en tabell över vad som gällde och vad som ska gälla."),
        "skal": prose("Skälen, i ett stycke."),
        "nu": lines("Vad som händer nu, en mening per rad."),
        "overklagande": may("Hur beslutet kan överklagas, en eller flera rader (regel A5)."),
        "underskrift": SIGNED_BY,
    },
    required=("rubrik", "dnr", "mottagare.namn", "inledning", "beslut.text", "overklagande"),
    styles=(*STYLES, "Beslutsinledning"),
)

OVERENSKOMMELSE = DocumentKind(
    path="applications/overenskommelse.docx",
    title="Överenskommelse",
    about=About(keywords=("överenskommelse",), title="{dokumenttyp}, {insats}"),
    fields={
        **HEAD,
        "huvudman": Group(
            "Den som driver insatsen.",
            {
                "namn": need("Organisationens namn."),
                "orgnr": may("Organisationsnummer."),
                "adress": may("Postadress."),
            },
        ),
        "insats": need("Insatsens namn."),
        "inriktning": need("”Individinriktad” eller ”Strukturövergripande”."),
        "period": need("”2017-04-03 till 2020-03-31”."),
        "beslutet": need("Beslutet som överenskommelsen bygger på: ”§ 62 den 24 februari 2017”."),
        "beviljat": need("Beviljat belopp: ”600 000 kr”."),
        "beviljat_per_ar": Rows("Det beviljade beloppet per år.", BY_YEAR, Empty.GAP),
        "andring": prose("Vid en ändring: en tabell över vad som gällde och vad som ska gälla."),
        "forlanger": may("Vilken överenskommelse den förlänger eller ändrar."),
        "mal": Rows(
            "Målen som insatsen följs upp mot.",
            {
                "mal": need("Målet."),
                "indikator": may("Vad som mäts."),
                "varde": may("Målvärdet."),
            },
        ),
        "budget": Rows(
            "Budgeten för det beviljade beloppet, en kostnad ett år per rad, med summa per år.",
            {
                "ar": may("Kalenderår."),
                "kostnad": need("Kostnaden, eller ”Summa 2017”."),
                "belopp": need("Belopp."),
            },
            Empty.GAP,
        ),
        "rapporter": Rows(
            "När huvudmannen redovisar.",
            {"dag": need("”2017-08-15”."), "slag": need("”Lägesrapport” eller ”Slutrapport”.")},
            Empty.GAP,
        ),
        "utbetalningar": Rows(
            "Planerade utbetalningar.",
            {"dag": need("”2017-04-15”."), "belopp": need("Belopp.")},
            Empty.GAP,
        ),
        "utbetalningar_summa": need("Utbetalningarnas summa."),
        "villkor": prose("Villkoren."),
        "underskrifter": Rows(
            "En plats för var och en som undertecknar.",
            {
                "part": need("Parten."),
                "ort_datum": pen("Ort och datum."),
                "namn": need("Namnförtydligande."),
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
    styles=(*STYLES, "Underskrift"),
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
