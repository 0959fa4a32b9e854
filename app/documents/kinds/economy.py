"""The document with which an initiative's owner asks for its money."""

from pathlib import PurePosixPath

from app.documents.engine.vocabulary import Empty, Group, Rows
from app.documents.kinds.parts import HEAD, About, DocumentKind, lines, may, need, prose

_AMOUNTS = {
    "beviljat": need("Beviljat, efter det som har omfördelats och återförts."),
    "tidigare": need("Rekvirerat tidigare."),
    "nu": need("Det som rekvireras nu."),
    "kvar": need("Kvar efter den här rekvisitionen."),
}

REKVISITION = DocumentKind(
    name="rekvisition",
    title="Rekvisition",
    about=About(keywords=("rekvisition",), subject="{dokumenttyp}", author="{mottagare}"),
    template=PurePosixPath("economy/rekvisition.docx"),
    fields={
        **HEAD,
        "belopp_rubrik": need("”Rekvirerat”, ”Att betala”, ”Utbetalt” eller ”Betalas inte ut”."),
        "mottagare": need("Huvudmannen, som får pengarna."),
        "orgnr": may("Huvudmannens organisationsnummer."),
        "konto": need("”Bankgiro 670-6600”."),
        "referens": may("Huvudmannens egen referens."),
        "beslutet": need("Besluten som pengarna kommer från: ”§ 62, 2017-02-24”."),
        "rader": Rows(
            "En kostnad ett år per rad.",
            {"kostnad": need("”Personal 2017”."), **_AMOUNTS},
            Empty.GAP,
        ),
        "summa": Group("Radernas summor.", _AMOUNTS),
        "avser": prose("Vad beloppet avser."),
        "underlag": lines("De bifogade filernas namn."),
        "intyg": need("Det som huvudmannen intygar."),
        "foretradare": need("Huvudmannens behöriga företrädare."),
        "inskickad": may("När och av vem den skickades in."),
        "granskad": may("När och av vem den granskades."),
        "attesterad": may("När och av vem den attesterades."),
    },
    required=("rubrik", "mottagare", "konto", "beslutet", "summa.nu", "granskad", "attesterad"),
)

KINDS = (REKVISITION,)
