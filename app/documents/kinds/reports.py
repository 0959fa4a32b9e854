"""Follow-up documents: an owner's report, a payment request, and "Läget i insatserna"."""

from app.documents.kinds.fields import COMMON_FIELDS, expected, lines, optional, prose
from app.documents.kinds.kind import DocumentKind, Metadata
from app.documents.word.vocabulary import Empty, Group, Rows

_ROW_LABEL = {"rad": expected("Vad raden gäller.")}
_GENDERS = {
    "kvinnor": expected("Antal kvinnor."),
    "man": expected("Antal män."),
    "annat": expected("Antal med annat eller okänt kön."),
}
_TOTAL = {"alla": expected("Antal sammanlagt.")}
_SPENDING = {"beviljat": expected("Beviljat belopp."), "anvant": expected("Använt enligt insatsägaren.")}
_USABLE = {"beviljat": expected("Beviljat, efter det som har omfördelats och återförts.")}
_BUDGET_LINE = {**_ROW_LABEL, **_SPENDING, **_USABLE, "kvar": expected("Beviljat minus använt.")}
_YEAR_AMOUNTS = {**_SPENDING, "prognos": expected("Prognos för hela året.")}
_PARTICIPANTS = {
    **_ROW_LABEL,
    "deltagare": expected("Antal deltagare under året, eller ”dolt”."),
    **_GENDERS,
    "avslutade": expected("Antal avslutade."),
    "arbete": expected("Antal avslutade till arbete eller studier."),
    "pagaende": expected("Antal pågående."),
}

INSATSRAPPORT = DocumentKind(
    path="reports/insatsrapport.docx",
    title="Lägesrapport och slutrapport",
    about=Metadata(keywords=("uppföljning",), subject="{dokumenttyp}"),
    fields={
        **COMMON_FIELDS,
        "huvudman": expected("Den som driver insatsen."),
        "period": expected("Tiden som rapporten gäller."),
        "lamnad_av": expected("Den som skickade in rapporten."),
        "rattelse": optional("Vilken version det är och vad som är ändrat."),
        "att_notera": lines("Det som kan vara riktigt men bör ses över."),
        "deltagare": Rows(
            "Deltagarna under perioden, i en slutrapport också under hela tiden.",
            {
                "rubrik": expected("Vilken tid det gäller."),
                "flode": Rows("Pågående, nya och avslutade.", {**_ROW_LABEL, **_GENDERS, **_TOTAL}),
                "antal": optional("En mening om dem som bara räknas som antal."),
                "orsaker": Rows("Varför de slutade.", {**_ROW_LABEL, **_GENDERS, **_TOTAL}),
                "remittenter": Rows("Vem som remitterade.", {**_ROW_LABEL, **_TOTAL}),
            },
        ),
        "mal": Rows(
            "Målen i överenskommelsen.",
            {
                "mal": expected("Målet."),
                "varde": optional("Indikator och målvärde."),
                "resultat": optional("Resultatet sedan starten."),
                "bedomning": expected("Om målet är uppnått."),
                "kommentar": optional("Insatsägarens kommentar."),
            },
        ),
        "pengar": Rows("En beviljad kostnad ett år per rad.", _BUDGET_LINE),
        "summa": Group("Alla rader sammanlagt.", _BUDGET_LINE),
        "om_pengar": lines("Prognos och det som inte är använt."),
        "texter": Rows("Insatsägarens egna ord.", {"rubrik": expected("Frågan."), "text": prose("Svaret.")}),
    },
    required=("rubrik", "huvudman", "period", "rattelse", "mal.bedomning", "pengar.anvant"),
)

LAGET = DocumentKind(
    path="reports/laget.docx",
    title="Insatsuppföljning",
    about=Metadata(keywords=("uppföljning",), subject="{dokumenttyp}", identifier="{datum}"),
    fields={
        **COMMON_FIELDS,
        "inledning": expected("Tabellerna i några meningar."),
        "insatser": Rows(
            "Årets insatser.",
            {
                **_ROW_LABEL,
                "rapporterat": expected("Hur långt rapporterna räcker."),
                "mal": expected("”3 av 5 uppnådda”."),
                **_YEAR_AMOUNTS,
            },
        ),
        "summa": Group("Alla insatsers medel.", _YEAR_AMOUNTS),
        "deltagare": Rows("Deltagarna per insats.", _PARTICIPANTS),
        "alla": Group("Alla insatsers deltagare.", _PARTICIPANTS),
        "avvikelser": lines("Missade mål och överdrag."),
        "dolt": optional("Varför vissa tal är dolda."),
        "noter": lines("Hur talen ska läsas."),
        "diagram": Rows(
            "Varför deltagare slutade och vem som remitterade.",
            {
                "rubrik": expected("Frågan."),
                "rader": Rows(
                    "Svaren.",
                    {
                        **_ROW_LABEL,
                        "antal": expected("Antal, eller ”dolt”."),
                        "stapel": optional("Antalet som stapel."),
                    },
                ),
            },
        ),
    },
    required=("rubrik", "insatser.rad", "insatser.rapporterat", "noter.text"),
)


_AMOUNTS = {
    **_USABLE,
    "tidigare": expected("Rekvirerat tidigare."),
    "nu": expected("Det som rekvireras nu."),
    "kvar": expected("Kvar efter den här rekvisitionen."),
}

REKVISITION = DocumentKind(
    path="economy/rekvisition.docx",
    title="Rekvisition",
    about=Metadata(keywords=("rekvisition",), subject="{dokumenttyp}", author="{mottagare}"),
    fields={
        **COMMON_FIELDS,
        "belopp_rubrik": expected("”Rekvirerat”, ”Att betala”, ”Utbetalt” eller ”Betalas inte ut”."),
        "mottagare": expected("Den part som får medlen."),
        "orgnr": optional("Mottagarens organisationsnummer."),
        "konto": expected("”Bankgiro 670-6600”."),
        "referens": optional("Mottagarens egen referens."),
        "beslutet": expected("Besluten som medlen kommer från: ”§ 62, 2017-02-24”."),
        "rader": Rows("En kostnad ett år per rad.", {"kostnad": expected("”Personal 2017”."), **_AMOUNTS}, Empty.GAP),
        "summa": Group("Radernas summor.", _AMOUNTS),
        "avser": prose("Vad beloppet avser."),
        "underlag": lines("De bifogade filernas namn."),
        "intyg": expected("Det som mottagaren intygar."),
        "foretradare": expected("Mottagarens behöriga företrädare."),
        "inskickad": optional("När och av vem den skickades in."),
        "granskad": optional("När och av vem den granskades."),
        "attesterad": optional("När och av vem den attesterades."),
    },
    required=("rubrik", "mottagare", "konto", "beslutet", "summa.nu", "granskad", "attesterad"),
)

KINDS = (INSATSRAPPORT, LAGET, REKVISITION)
