"""Follow-up documents: an owner's report, a payment request, and "Läget i insatserna"."""

from app.documents.engine.vocabulary import Empty, Group, Rows
from app.documents.kinds.kind import About, DocumentKind
from app.documents.kinds.parts import HEAD, lines, may, need, prose

_ROW_LABEL = {"rad": need("Vad raden gäller.")}
_GENDERS = {
    "kvinnor": need("Antal kvinnor."),
    "man": need("Antal män."),
    "annat": need("Antal med annat eller okänt kön."),
}
_TOTAL = {"alla": need("Antal sammanlagt.")}
_SPENDING = {"beviljat": need("Beviljat belopp."), "anvant": need("Använt enligt huvudmannen.")}
_BUDGET_LINE = {**_ROW_LABEL, **_SPENDING, "kvar": need("Beviljat minus använt.")}
_YEAR_AMOUNTS = {**_SPENDING, "prognos": need("Prognos för hela året.")}
_PARTICIPANTS = {
    **_ROW_LABEL,
    "deltagare": need("Antal deltagare under året, eller ”dolt”."),
    **_GENDERS,
    "avslutade": need("Antal avslutade."),
    "arbete": need("Antal avslutade till arbete eller studier."),
    "pagaende": need("Antal pågående."),
}

INSATSRAPPORT = DocumentKind(
    path="reports/insatsrapport.docx",
    title="Lägesrapport och slutrapport",
    about=About(keywords=("uppföljning",), subject="{dokumenttyp}"),
    fields={
        **HEAD,
        "huvudman": need("Den som driver insatsen."),
        "period": need("Tiden som rapporten gäller."),
        "lamnad_av": need("Den som skickade in rapporten."),
        "rattelse": may("Vilken version det är och vad som är ändrat."),
        "att_notera": lines("Det som kan vara riktigt men bör ses över."),
        "deltagare": Rows(
            "Deltagarna under perioden, i en slutrapport också under hela tiden.",
            {
                "rubrik": need("Vilken tid det gäller."),
                "flode": Rows("Pågående, nya och avslutade.", {**_ROW_LABEL, **_GENDERS, **_TOTAL}),
                "antal": may("En mening om dem som bara räknas som antal."),
                "orsaker": Rows("Varför de slutade.", {**_ROW_LABEL, **_GENDERS, **_TOTAL}),
                "remittenter": Rows("Vem som remitterade.", {**_ROW_LABEL, **_TOTAL}),
            },
        ),
        "mal": Rows(
            "Målen i överenskommelsen.",
            {
                "mal": need("Målet."),
                "varde": may("Indikator och målvärde."),
                "resultat": may("Resultatet sedan starten."),
                "bedomning": need("Om målet är uppnått."),
                "kommentar": may("Huvudmannens kommentar."),
            },
        ),
        "pengar": Rows("En beviljad kostnad ett år per rad.", _BUDGET_LINE),
        "summa": Group("Alla rader sammanlagt.", _BUDGET_LINE),
        "om_pengar": lines("Prognos och det som inte är använt."),
        "texter": Rows(
            "Huvudmannens egna ord.", {"rubrik": need("Frågan."), "text": prose("Svaret.")}
        ),
    },
    required=("rubrik", "huvudman", "period", "rattelse", "mal.bedomning", "pengar.anvant"),
)

LAGET = DocumentKind(
    path="reports/laget.docx",
    title="Läget i insatserna",
    about=About(keywords=("uppföljning",), subject="{dokumenttyp}", identifier="{datum}"),
    fields={
        **HEAD,
        "inledning": need("Tabellerna i några meningar."),
        "insatser": Rows(
            "Årets insatser.",
            {
                **_ROW_LABEL,
                "rapporterat": need("Hur långt rapporterna räcker."),
                "mal": need("”3 av 5 uppnådda”."),
                **_YEAR_AMOUNTS,
            },
        ),
        "summa": Group("Alla insatsers pengar.", _YEAR_AMOUNTS),
        "deltagare": Rows("Deltagarna per insats.", _PARTICIPANTS),
        "alla": Group("Alla insatsers deltagare.", _PARTICIPANTS),
        "avvikelser": lines("Missade mål och överdrag."),
        "dolt": may("Varför vissa tal är dolda."),
        "noter": lines("Hur talen ska läsas."),
        "diagram": Rows(
            "Varför deltagare slutade och vem som remitterade.",
            {
                "rubrik": need("Frågan."),
                "rader": Rows(
                    "Svaren.",
                    {
                        **_ROW_LABEL,
                        "antal": need("Antal, eller ”dolt”."),
                        "stapel": may("Antalet som stapel."),
                    },
                ),
            },
        ),
    },
    required=("rubrik", "insatser.rad", "insatser.rapporterat", "noter.text"),
)


_AMOUNTS = {
    "beviljat": need("Beviljat, efter det som har omfördelats och återförts."),
    "tidigare": need("Rekvirerat tidigare."),
    "nu": need("Det som rekvireras nu."),
    "kvar": need("Kvar efter den här rekvisitionen."),
}

REKVISITION = DocumentKind(
    path="economy/rekvisition.docx",
    title="Rekvisition",
    about=About(keywords=("rekvisition",), subject="{dokumenttyp}", author="{mottagare}"),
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

KINDS = (INSATSRAPPORT, LAGET, REKVISITION)
