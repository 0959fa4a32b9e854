"""The documents of the year, which all are chapters of text, tables and charts."""

from pathlib import PurePosixPath

from app.documents.engine.vocabulary import Flag, Rows
from app.documents.kinds.parts import HEAD, About, DocumentKind, may, need, pen

_PARTS = {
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
    name="rapport",
    title="Årsredovisning och andra rapporter",
    about=About(keywords=("{dokumenttyp}",), subject="{dokumenttyp}"),
    template=PurePosixPath("year/rapport.docx"),
    fields={
        **HEAD,
        "underrubrik": may("Raden under rubriken."),
        "lage": may("Om dokumentet är ett utkast, ett förslag eller fastställt."),
        "framsida": Flag("Dokumentet har framsida och innehållsförteckning."),
        "innehall": Rows(
            "Innehållsförteckningen.",
            {"forteckning": may("Hela förteckningen sätts in i stället för stycket.")},
        ),
        "kapitel": Rows("Dokumentets delar i ordning; var och en har ett av fälten.", _PARTS),
        "underskrift": may("Meningen ovanför underskrifterna."),
        "underskrifter": Rows(
            "De som undertecknar.",
            {
                "namn": need("För- och efternamn."),
                "funktion": need("Till exempel ”ordförande”."),
                "undertecknat": pen("När och hur, eller plats för en namnteckning."),
            },
        ),
        "bilagor": Rows("Bilagornas delar, som kapitlens.", _PARTS),
    },
    required=(
        *("rubrik", "lage", "underskrifter.namn", "underskrifter.funktion"),
        *(f"{part}.{field}" for part in ("kapitel", "bilagor") for field in _PARTS),
    ),
    styles=(
        *("Heading 1", "Heading 2", "Heading 3", "Body Text", "List Bullet", "Diagram", "Tabell"),
        *("Tabelltext", "Tabellrubrik", "Tabellmellanrubrik", "Tabellsumma"),
    ),
)

KINDS = (RAPPORT,)
