"""The letter in which the association asks a member for its contribution."""

from pathlib import PurePosixPath

from app.documents.engine.vocabulary import Empty, Rows
from app.documents.kinds.parts import HEAD, About, DocumentKind, may, need, prose

MEDLEMSBIDRAG = DocumentKind(
    name="medlemsbidrag",
    title="Begäran om medlemsbidrag",
    about=About(keywords=("medlemsbidrag",), subject="{dokumenttyp}"),
    template=PurePosixPath("budget/medlemsbidrag.docx"),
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

KINDS = (MEDLEMSBIDRAG,)
