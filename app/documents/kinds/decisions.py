"""Documents related to meetings: single §§, decisions between meetings, notices, the schedule."""

from collections.abc import Mapping

from app.documents.kinds import meetings
from app.documents.kinds.fields import COMMON_FIELDS, expected, lines, optional, people, prose
from app.documents.kinds.kind import DEFAULT_STYLES, DocumentKind, Metadata
from app.documents.kinds.layout import complete_minutes
from app.documents.word.vocabulary import Empty, Entry, Group, Rows

OMEDELBAR_JUSTERING = DocumentKind(
    path="minutes/omedelbar_justering.docx",
    title="Omedelbart justerad paragraf",
    about=Metadata(keywords=("omedelbar justering",), title="Omedelbart justerad {paragrafspann}, {datum}"),
    fields={
        **meetings.MINUTES_FIELDS,
        **meetings.SECRECY_FIELDS,
        "inledning": expected("”§ 62 justeras omedelbart och för sig …”"),
        "beslutsforhet": expected("Beslutsförhet vid paragrafen: ”7 av 8, beslutsför”."),
        "javiga": people("De som var jäviga vid paragrafen."),
        "kontrollsumma": meetings.SIGNED_FILE,
        "anslag": meetings.POSTING_PROOF,
    },
    required=(
        *meetings.MINUTES_REQUIRED,
        "beslutsforhet",
        "javiga.text",
        "signatarer.namn",
        "underskrifter.namn",
        "anslag.forvaras",
    ),
    styles=meetings.PROTOKOLL.styles,
    signed_footer=True,
    restating=("kontrollsumma", "sekretess", *meetings.RESTATED_ATTENDANCE),
    complete=complete_minutes,
)

RATTELSE = DocumentKind(
    path="correction/rattelse.docx",
    title="Rättelse av paragraf",
    fields={
        **COMMON_FIELDS,
        "nummer": expected("Rättelsens nummer: ”Rättelse 1”."),
        "paragraf": expected("Paragrafen som rättas: ”§ 62”."),
        "paragraf_rubrik": expected("Paragrafens rubrik."),
        "arende": expected("Paragrafens diarienummer, eller protokollets."),
        "sammantradesdatum": expected("Sammanträdets dag: ”2016-11-18”."),
        "mening": expected("”Rättelse av § 62 den 18 november 2016: … ska rätteligen vara …”"),
        "star": expected("Vad paragrafen säger."),
        "ska_vara": expected("Vad den ska säga."),
        "skal": expected("Varför det är en uppenbar felaktighet."),
        "lagrum": expected("Lagrum: ”Jämför 36 § förvaltningslagen (2017:900)”."),
        "oforandrat": expected("Upplysning om att det justerade protokollet inte har ändrats."),
        "fingeravtryck": expected("SHA-256 för det justerade protokollet."),
        "underskrift": Group(
            "Den som har gjort rättelsen.",
            {
                "namn": expected("Namn."),
                "roll": expected("Uppdrag eller befattning."),
                "dag": expected("Dag för rättelsen."),
                "hur": expected("Hur rättelsen har godkänts."),
            },
        ),
    },
    required=(
        "rubrik",
        "nummer",
        "paragraf",
        "mening",
        "star",
        "ska_vara",
        "skal",
        "lagrum",
        "underskrift.namn",
        "underskrift.roll",
        "underskrift.dag",
    ),
    styles=("Heading 1", "Heading 2", "Body Text", "Underskrift"),
)


_OPEN_COMMISSION: Mapping[str, Entry] = {
    "uppdrag": expected("Vad som ska göras."),
    "till": expected("Vem som har uppdraget: ”Förbundschefen (Helena Rosvall)”."),
    "beslut": expected("”§ 63, 2017-02-24”."),
    "senast": optional("Sista dag att redovisa: ”2017-05-31”."),
    "lage": expected("”Öppet” eller ”Försenat”."),
}
_REPORTED_COMMISSION: Mapping[str, Entry] = {
    "uppdrag": expected("Vad som skulle göras."),
    "till": expected("Vem som hade uppdraget."),
    "beslut": expected("”§ 61, 2016-11-18”."),
    "redovisat": expected("Dagen då uppdraget redovisades."),
    "redovisning": expected("Vad som har gjorts, en eller flera rader."),
}

UPPDRAGSLISTA = DocumentKind(
    path="commissions/uppdragslista.docx",
    title="Uppdragslista",
    about=Metadata(keywords=("uppdragslista",), title="Uppdragslista {datum}", identifier="{datum}"),
    fields={
        **COMMON_FIELDS,
        "inledning": expected("Hur många uppdrag som är öppna och försenade, en mening."),
        "oppna": Rows("De uppdrag som inte är redovisade, efter sista dag.", _OPEN_COMMISSION),
        "redovisade": Rows("De uppdrag som är redovisade, det senaste först.", _REPORTED_COMMISSION),
    },
    required=("forbund.namn", "dokumenttyp", "oppna.uppdrag", "oppna.till", "oppna.senast"),
    styles=("Heading 1", "Heading 2", "Body Text"),
)


DELEGATIONSBESLUT = DocumentKind(
    path="delegation/delegationsbeslut.docx",
    title="Delegationsbeslut",
    about=Metadata(keywords=("delegationsbeslut", "{dnr}"), title="{beteckning} {rubrik}", subject="{dokumenttyp}"),
    fields={
        **COMMON_FIELDS,
        "beteckning": expected("Beslutets nummer: ”Delegationsbeslut 3/2017”."),
        "beslutsdag": expected("”3 februari 2017”."),
        "beslutsfattare": expected("Den som har beslutat: ”Maj Lindell, förbundschef”."),
        "stod": expected("Stödet för beslutet: ”Delegationsordningen punkt 3.2”."),
        "bakgrund": prose("Bakgrund."),
        "sekretess": optional("Lagrummet, om ärendet var sekretessmarkerat när beslutet registrerades."),
        "bradska": prose("Varför beslutet inte kunde vänta, i ett brådskande beslut."),
        "beslut_inledning": expected("”Maj Lindell, förbundschef, beslutar”."),
        "att": lines("Beslutets att-satser utan ordet ”att”.", Empty.GAP),
        "anmals": optional("”Beslutet anmäls vid nästa sammanträde i styrelsen.”"),
    },
    required=("rubrik", "dnr", "beteckning", "beslutsdag", "beslutsfattare", "stod", "att.text"),
    restating=("sekretess",),
)


UTLAMNANDEBESLUT = DocumentKind(
    path="records/utlamnandebeslut.docx",
    title="Beslut om utlämnande av allmän handling",
    about=Metadata(keywords=("allmän handling", "{dnr}"), subject="{dokumenttyp}"),
    fields={
        **COMMON_FIELDS,
        "beteckning": expected("Delegationsbeslutets nummer eller styrelsens paragraf."),
        "beslutsdag": expected("”3 februari 2017”."),
        "beslutsfattare": expected("”Maj Lindell, förbundschef” eller ”Styrelsen”."),
        "stod": optional("Stödet för ett delegationsbeslut."),
        "inkom": expected("Dagen då begäran kom in."),
        "begaran": prose("Det som har begärts, och förbundets svar med handlingarnas nummer."),
        "att": lines("Beslutets att-satser utan ordet ”att”.", Empty.GAP),
        "bestammelse": expected("Bestämmelsen som avslaget stöder sig på."),
        "skal": prose("Skälen för beslutet."),
        "overklagande": lines("Hur beslutet överklagas till kammarrätten.", Empty.GAP),
    },
    required=(
        *("rubrik", "dnr", "beslutsdag", "beslutsfattare", "att.text"),
        *("bestammelse", "skal.stycke", "overklagande.text"),
    ),
)


PER_CAPSULAM = DocumentKind(
    path="per_capsulam/per_capsulam.docx",
    title="Beslut per capsulam",
    about=Metadata(keywords=("per capsulam", "{dnr}"), title="{beteckning} {rubrik}", subject="{dokumenttyp}"),
    fields={
        **COMMON_FIELDS,
        "beteckning": expected("Beslutets nummer: ”Per capsulam 2/2017”."),
        "beslutsdag": expected("Dagen då det sista svaret kom: ”3 februari 2017”."),
        "skickad": expected("Dagen då frågan skickades."),
        "svarstid": expected("Sista dag att svara."),
        "formen": expected("Upplysning om formens osäkra stöd i lag."),
        "skal": prose("Varför frågan inte kunde vänta till ett sammanträde."),
        "bakgrund": prose("Bakgrund."),
        "forslag_inledning": expected("”Styrelsen föreslås besluta:”"),
        "forslag": lines("Förslagets att-satser utan ordet ”att”."),
        "handlingar": Rows(
            "Handlingarna som följde med frågan.",
            {"titel": expected("Titel."), "fingeravtryck": expected("Filens SHA-256.")},
        ),
        "svar": Rows(
            "Vad var och en svarade.",
            {
                "namn": expected("Namn och uppdrag."),
                "medlem": optional("Förbundsmedlem."),
                "form": expected("”Ja”."),
                "sak": expected("”Ja” eller ”Nej”."),
                "tid": expected("Dag och klockslag, och hur personen visade vem den var."),
            },
        ),
        "yttranden": lines("Yttranden: ”Mia Brolin: …”."),
        "utfall": expected("”Alla fem har godtagit formen. I saken: 4 ja och 1 nej. …”"),
        "beslut_inledning": expected("”Styrelsen beslutar:” eller att förslaget föll."),
        "att": lines("Beslutets att-satser utan ordet ”att”; tomt när förslaget föll."),
        "anmals": optional("”Beslutet anmäls vid nästa sammanträde i styrelsen.”"),
        "fingeravtryck": expected("Den låsta frågans SHA-256."),
    },
    required=(
        "rubrik",
        "dnr",
        "beteckning",
        "beslutsdag",
        "formen",
        "svar.namn",
        "svar.form",
        "svar.sak",
        "utfall",
        "att.text",
        "fingeravtryck",
    ),
)


# No new ones are made. Stored proofs and offices' own templates are of this kind.
ANSLAGSTID = DocumentKind(
    path="publication/anslagstid.docx",
    title="Bevis om anslagstid",
    about=meetings.ANSLAGSBEVIS.about,
    fields={
        **COMMON_FIELDS,
        "slutsats": expected("Från och med när till och med när anslaget satt uppe."),
        "avbrott": optional("Upplysning när anslaget inte visades hela tiden (regel K20)."),
        "tavla": meetings.NOTICE_BOARD,
        "organ": expected("Organ och förbund."),
        "sammantradesdatum": expected("Dag för sammanträdet."),
        "paragrafspann": expected("”§§ 57–70”."),
        "justerat": expected("Dag då protokollet justerades."),
        "anslaget_satts_upp": expected("Dag då anslaget sattes upp."),
        "uppsatt_av": expected("Vem som satte upp det."),
        "overklagande_sista_dag": expected("Sista dag för överklagande (regel K20)."),
        "anslaget_togs_ned": expected("Dag då anslaget togs ned."),
        "nedtaget_av": expected("Vem som tog ned det."),
        "forvaras": expected("Var protokollet förvaras."),
        "visning": lines("Hur det är känt att anslaget satt uppe (regel K20)."),
        "uppehall": Rows(
            "Längre tider då anslaget inte sågs.",
            {
                "fran": expected("Dag och klockslag."),
                "till": expected("Dag och klockslag."),
                "langd": expected("”3 timmar 20 minuter”."),
            },
        ),
        "fingeravtryck": optional("Protokollets SHA-256."),
        "underskrift": meetings.CERTIFIER,
    },
    required=(
        "organ",
        "slutsats",
        "sammantradesdatum",
        "paragrafspann",
        "anslaget_satts_upp",
        "overklagande_sista_dag",
        "anslaget_togs_ned",
        "forvaras",
        "visning.text",
    ),
    styles=meetings.ANSLAGSBEVIS.styles,
)


_SIGNATURE_FIELDS = {"underskrifter", "signatarer"}

PUBLICERAT_PROTOKOLL = DocumentKind(
    path="disclosure/publicerat_protokoll.docx",
    title="Publicerat protokoll",
    fields={
        **{name: entry for name, entry in meetings.MINUTES_FIELDS.items() if name not in _SIGNATURE_FIELDS},
        "paragrafer": Rows(
            meetings.PARAGRAPHS.help,
            {**meetings.PARAGRAPHS.entries, "rattelser": lines("Rättelser av paragrafen.")},
            Empty.GAP,
        ),
        "franvarande": meetings.ABSENT,
        "utgava": expected("”Publicerad version 1, den 1 december 2016. …”"),
        "justerat": lines(
            "”Justerat av Robert Ek, ordförande, den 28 november 2016.”, en rad per underskrift.", Empty.GAP
        ),
        "maskat": lines("Varför något är maskat, en mening per typ."),
    },
    required=(
        *meetings.MINUTES_REQUIRED,
        "rubrik",
        "utgava",
        "justerat.text",
        "maskat.text",
        "paragrafer.rattelser.text",
    ),
    styles=(*DEFAULT_STYLES, "Paragrafnummer"),
    restating=meetings.RESTATED_ATTENDANCE,
    complete=complete_minutes,
)


SAMMANTRADESPLAN = DocumentKind(
    path="planning/sammantradesplan.docx",
    title="Sammanträdesplan",
    fields={
        **COMMON_FIELDS,
        "inledning": expected("Vad planen gäller, en mening."),
        "sammantraden": Rows(
            "Årets sammanträden i ordning.",
            {
                "dag": expected("”fre 24 feb”."),
                "tid": expected("”09.00–15.00”."),
                "plats": expected("Lokal och ort."),
                "sok_senast": expected("Sista dag att söka medel."),
                "grupp": expected("När den beredande gruppen sammanträder."),
                "kallelse": expected("När kallelsen senast skickas."),
                "justering": expected("Sista dag för justering."),
            },
            Empty.GAP,
        ),
        "arsuppgifter": Rows(
            "Det som hör till året vid sidan av sammanträdena.",
            {
                "uppgift": expected("Vad som ska göras."),
                "senast": expected("Sista dag."),
                "gjort": optional("När det gjordes och var det står."),
            },
        ),
    },
    required=("forbund.namn", "dokumenttyp", "sammantraden.dag", "sammantraden.kallelse"),
    styles=("Heading 1", "Heading 2", "Body Text"),
)

KINDS = (
    SAMMANTRADESPLAN,
    UPPDRAGSLISTA,
    DELEGATIONSBESLUT,
    PER_CAPSULAM,
    PUBLICERAT_PROTOKOLL,
    ANSLAGSTID,
    OMEDELBAR_JUSTERING,
    RATTELSE,
    UTLAMNANDEBESLUT,
)
