"""The paper form of a survey."""

from pathlib import PurePosixPath

from app.documents.engine.vocabulary import Flag, Rows
from app.documents.kinds.parts import HEAD, About, DocumentKind, lines, may, need

ENKAT = DocumentKind(
    name="enkat",
    title="Enkät på papper",
    about=About(keywords=("enkät",), subject="{galler}", identifier="{datum}"),
    template=PurePosixPath("surveys/enkat.docx"),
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

KINDS = (ENKAT,)
