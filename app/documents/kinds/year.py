"""Annual documents: reports, the request for a member's contribution, and paper surveys."""

from app.documents.engine.vocabulary import Empty, Flag, Rows
from app.documents.kinds.kind import About, DocumentKind
from app.documents.kinds.parts import HEAD, lines, may, need, pen, prose

_CHAPTER_FIELDS = {
    "rubrik1": may("Rubriken till ett kapitel eller en bilaga."),
    "rubrik2": may("En rubrik på andra nivån."),
    "rubrik3": may("En rubrik på tredje nivån."),
    "rubrik4": may("En rubrik på fjärde nivån."),
    "ingress": may("Ett ensamt stycke mellan en rubrik och en tabell, som det hålls ihop med."),
    "stycke": may("Ett stycke löpande text."),
    "punkt": may("En punkt i en punktlista."),
    "tabellrubrik": may("Vad en tabell heter. Tabellen och dess diagram sätts in efter stycket."),
    "anmarkning": may("Det som står under en tabell."),
}

RAPPORT = DocumentKind(
    path="year/rapport.docx",
    title="Årsredovisning och andra rapporter",
    about=About(keywords=("{dokumenttyp}",), subject="{dokumenttyp}"),
    fields={
        **HEAD,
        "underrubrik": may("Raden under rubriken."),
        "lage": may("Om dokumentet är ett utkast, ett förslag eller fastställt."),
        "framsida": Flag("Dokumentet har framsida och innehållsförteckning."),
        "innehall": Rows(
            "Innehållsförteckningen.",
            {"forteckning": may("Hela förteckningen sätts in i stället för stycket.")},
        ),
        "kapitel": Rows(
            "Dokumentets delar i ordning; var och en har ett av fälten.", _CHAPTER_FIELDS
        ),
        "underskrift": may("Meningen ovanför underskrifterna."),
        "underskrifter": Rows(
            "De som undertecknar.",
            {
                "namn": need("För- och efternamn."),
                "funktion": need("Till exempel ”ordförande”."),
                "undertecknat": pen("När och hur, eller plats för en namnteckning."),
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
    about=About(keywords=("medlemsbidrag",), subject="{dokumenttyp}"),
    fields={
        **HEAD,
        "mottagare": need("Medlemmen, som ska betala."),
        "belopp": need("Det som begärs nu."),
        "senast": need("Sista dag att betala."),
        "konto": need("Förbundets konto: ”Bankgiro 670-6600”."),
        "referens": need("Det som betalningen ska märkas med."),
        "fragor": need("Vem som svarar på frågor, med förbundets telefon och e-post."),
        "beslutet": may("Beslutet om årets budget, när den är fastställd."),
        "meddelande": prose("Kansliets egna ord till medlemmarna."),
        "bidrag": need("Medlemmens bidrag för hela året."),
        "tidigare": need("Det som har begärts eller betalats tidigare."),
        "kvar": need("Det som återstår att begära efter det här brevet."),
        "medlemmar": Rows(
            "En medlem per rad.",
            {
                "namn": need("Medlemmens namn."),
                "andel": need("”Statens hälft”, ”52 % av kommunernas fjärdedel”."),
                "belopp": need("Bidraget för hela året."),
            },
            Empty.GAP,
        ),
        "summa": need("Alla medlemmars bidrag."),
    },
    required=("rubrik", "mottagare", "belopp", "senast", "konto"),
)


ENKAT = DocumentKind(
    path="surveys/enkat.docx",
    title="Enkät på papper",
    about=About(keywords=("enkät",), subject="{galler}", identifier="{datum}"),
    fields={
        **HEAD,
        "galler": need("Enkäten, gruppen och insatsen."),
        "fran_hoger": Flag("Språket skrivs från höger till vänster."),
        "inledning": lines("Varför förbundet frågar, och hur man svarar."),
        "fragor": Rows(
            "Frågorna.",
            {
                "fraga": need("Frågan med sitt nummer."),
                "forklaring": may("En förklaring under frågan."),
                "svar": lines("Svarsalternativen med rutor att kryssa i."),
            },
        ),
    },
    required=("rubrik", "galler", "fragor.fraga", "fragor.svar.text"),
)

KINDS = (MEDLEMSBIDRAG, RAPPORT, ENKAT)
