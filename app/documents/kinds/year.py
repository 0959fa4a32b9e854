"""Annual documents: reports, the request for a member's contribution, and paper surveys."""

from app.documents.kinds.fields import COMMON_FIELDS, expected, handwritten, lines, optional, prose
from app.documents.kinds.kind import DocumentKind, Metadata
from app.documents.word.vocabulary import Empty, Flag, Rows

_CHAPTER_FIELDS = {
    "rubrik1": optional("Rubriken till ett kapitel eller en bilaga."),
    "rubrik2": optional("En rubrik på andra nivån."),
    "rubrik3": optional("En rubrik på tredje nivån."),
    "rubrik4": optional("En rubrik på fjärde nivån."),
    "ingress": optional("Ett ensamt stycke mellan en rubrik och en tabell, som det hålls ihop med."),
    "stycke": optional("Ett stycke löpande text. En bild sätts in i stället för stycket."),
    "punkt": optional("En punkt i en punktlista."),
    "tabellrubrik": optional("Vad en tabell heter. Tabellen eller diagrammet sätts in efter stycket."),
    "anmarkning": optional("Det som står under en tabell eller en bild."),
}

RAPPORT = DocumentKind(
    path="year/rapport.docx",
    title="Årsredovisning och andra rapporter",
    about=Metadata(keywords=("{dokumenttyp}",), subject="{dokumenttyp}"),
    fields={
        **COMMON_FIELDS,
        "underrubrik": optional("Raden under rubriken."),
        "lage": optional("Om dokumentet är ett utkast, ett förslag eller fastställt."),
        "framsida": Flag("Dokumentet har framsida och innehållsförteckning."),
        "omslag": Rows(
            "Framsidans bild, om dokumentet har en.",
            {"beskrivning": optional("Bilden sätts in i stället för stycket.")},
        ),
        "omslagstext": optional("Bildtexten till framsidans bild."),
        "medlemmar": optional("Förbundets medlemmar, på en rad."),
        "innehall": Rows(
            "Innehållsförteckningen.", {"forteckning": optional("Hela förteckningen sätts in i stället för stycket.")}
        ),
        "kapitel": Rows("Dokumentets delar i ordning; var och en har ett av fälten.", _CHAPTER_FIELDS),
        "underskrift": optional("Meningen ovanför underskrifterna."),
        "underskrifter": Rows(
            "De som undertecknar.",
            {
                "namn": handwritten("För- och efternamn."),
                "funktion": handwritten("Till exempel ”ordförande”."),
                "undertecknat": handwritten("När och hur, eller plats för en namnteckning."),
            },
        ),
        "bilagor": Rows("Bilagornas delar, som kapitlens.", _CHAPTER_FIELDS),
    },
    required=(
        *("rubrik", "lage", "underskrifter.namn", "underskrifter.funktion"),
        *(f"{part}.{field}" for part in ("kapitel", "bilagor") for field in _CHAPTER_FIELDS),
    ),
    styles=(
        *("Heading 1", "Heading 2", "Heading 3", "Body Text", "List Bullet", "Diagram", "Tabell"),
        *("Tabelltext", "Tabellrubrik", "Tabellmellanrubrik", "Tabellsumma"),
    ),
)


MEDLEMSBIDRAG = DocumentKind(
    path="budget/medlemsbidrag.docx",
    title="Begäran om medlemsbidrag",
    about=Metadata(keywords=("medlemsbidrag",), subject="{dokumenttyp}"),
    fields={
        **COMMON_FIELDS,
        "mottagare": expected("Medlemmen, som ska betala."),
        "belopp": expected("Det som begärs nu."),
        "senast": expected("Sista dag att betala."),
        "konto": expected("Förbundets konto: ”Bankgiro 670-6600”."),
        "referens": expected("Det som betalningen ska märkas med."),
        "fragor": expected("Vem som svarar på frågor, med förbundets telefon och e-post."),
        "beslutet": optional("Beslutet om årets budget, när den är fastställd."),
        "meddelande": prose("Kansliets egna ord till medlemmarna."),
        "bidrag": expected("Medlemmens bidrag för hela året."),
        "tidigare": expected("Det som har begärts eller betalats tidigare."),
        "kvar": expected("Det som återstår att begära efter det här brevet."),
        "medlemmar": Rows(
            "En medlem per rad.",
            {
                "namn": expected("Medlemmens namn."),
                "andel": expected("”Statens hälft”, ”52 % av kommunernas fjärdedel”."),
                "belopp": expected("Bidraget för hela året."),
            },
            Empty.GAP,
        ),
        "summa": expected("Alla medlemmars bidrag."),
    },
    required=("rubrik", "mottagare", "belopp", "senast", "konto"),
)


ENKAT = DocumentKind(
    path="surveys/enkat.docx",
    title="Enkät på papper",
    about=Metadata(keywords=("enkät",), subject="{galler}", identifier="{datum}"),
    fields={
        **COMMON_FIELDS,
        "galler": expected("Enkäten, gruppen och insatsen."),
        "fran_hoger": Flag("Språket skrivs från höger till vänster."),
        "inledning": lines("Varför förbundet frågar, och hur man svarar."),
        "fragor": Rows(
            "Frågorna.",
            {
                "fraga": expected("Frågan med sitt nummer."),
                "forklaring": optional("En förklaring under frågan."),
                "svar": lines("Svarsalternativen med rutor att kryssa i."),
            },
        ),
    },
    required=("rubrik", "galler", "fragor.fraga", "fragor.svar.text"),
)

KINDS = (MEDLEMSBIDRAG, RAPPORT, ENKAT)
