"""Documents related to meetings: single §§, decisions between meetings, notices, the schedule."""

from collections.abc import Mapping

from app.documents.engine.vocabulary import Empty, Entry, Group, Rows
from app.documents.kinds import meetings
from app.documents.kinds.kind import STYLES, About, DocumentKind
from app.documents.kinds.parts import HEAD, lines, may, need, people, prose

OMEDELBAR_JUSTERING = DocumentKind(
    path="minutes/omedelbar_justering.docx",
    title="Omedelbart justerad paragraf",
    about=About(
        keywords=("omedelbar justering",), title="Omedelbart justerad {paragrafspann}, {datum}"
    ),
    fields={
        **meetings.MEETING_HEAD,
        "inledning": need("”§ 62 justeras omedelbart och för sig …”"),
        "beslutsforhet": need("Beslutsförhet vid paragrafen: ”7 av 8, beslutsför”."),
        "javiga": people("De som var jäviga vid paragrafen."),
        "anslag": meetings.POSTED,
    },
    required=(
        *meetings.PARAGRAPHS_NEED,
        "beslutsforhet",
        "javiga.text",
        "signatarer.namn",
        "underskrifter.namn",
        "anslag.forvaras",
    ),
    styles=meetings.PROTOKOLL.styles,
    signed_footer=True,
)

RATTELSE = DocumentKind(
    path="correction/rattelse.docx",
    title="Rättelse av paragraf",
    fields={
        **HEAD,
        "nummer": need("Rättelsens nummer: ”Rättelse 1”."),
        "paragraf": need("Paragrafen som rättas: ”§ 62”."),
        "paragraf_rubrik": need("Paragrafens rubrik."),
        "arende": need("Paragrafens diarienummer, eller protokollets."),
        "sammantradesdatum": need("Sammanträdets dag: ”2016-11-18”."),
        "mening": need("”Rättelse av § 62 den 18 november 2016: … ska rätteligen vara …”"),
        "star": need("Vad paragrafen säger."),
        "ska_vara": need("Vad den ska säga."),
        "skal": need("Varför det är en uppenbar oriktighet."),
        "lagrum": need("Lagrum: ”36 § förvaltningslagen (2017:900)”."),
        "oforandrat": need("Upplysning om att det justerade protokollet inte har ändrats."),
        "fingeravtryck": need("SHA-256 för det justerade protokollet."),
        "underskrift": Group(
            "Den som har gjort rättelsen.",
            {
                "namn": need("Namn."),
                "roll": need("Uppdrag eller befattning."),
                "dag": need("Dag för rättelsen."),
                "hur": need("Hur rättelsen har godkänts."),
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
    "uppdrag": need("Vad som ska göras."),
    "till": need("Vem som har uppdraget: ”Förbundschefen (Helena Rosvall)”."),
    "beslut": need("”§ 63, 2017-02-24”."),
    "senast": may("Sista dag att redovisa: ”2017-05-31”."),
    "lage": need("”Öppet” eller ”Försenat”."),
}
_REPORTED_COMMISSION: Mapping[str, Entry] = {
    "uppdrag": need("Vad som skulle göras."),
    "till": need("Vem som hade uppdraget."),
    "beslut": need("”§ 61, 2016-11-18”."),
    "redovisat": need("Dagen då uppdraget redovisades."),
    "redovisning": need("Vad som har gjorts, en eller flera rader."),
}

UPPDRAGSLISTA = DocumentKind(
    path="commissions/uppdragslista.docx",
    title="Uppdragslista",
    about=About(keywords=("uppdragslista",), title="Uppdragslista {datum}", identifier="{datum}"),
    fields={
        **HEAD,
        "inledning": need("Hur många uppdrag som är öppna och försenade, en mening."),
        "oppna": Rows("De uppdrag som inte är redovisade, efter sista dag.", _OPEN_COMMISSION),
        "redovisade": Rows(
            "De uppdrag som är redovisade, det senaste först.", _REPORTED_COMMISSION
        ),
    },
    required=("forbund.namn", "dokumenttyp", "oppna.uppdrag", "oppna.till", "oppna.senast"),
    styles=("Heading 1", "Heading 2", "Body Text"),
)


DELEGATIONSBESLUT = DocumentKind(
    path="delegation/delegationsbeslut.docx",
    title="Delegationsbeslut",
    about=About(
        keywords=("delegationsbeslut", "{dnr}"),
        title="{beteckning} {rubrik}",
        subject="{dokumenttyp}",
    ),
    fields={
        **HEAD,
        "beteckning": need("Beslutets nummer: ”Delegationsbeslut 3/2017”."),
        "beslutsdag": need("”3 februari 2017”."),
        "beslutsfattare": need("Den som har beslutat: ”Maj Lindell, förbundschef”."),
        "stod": need("Stödet för beslutet: ”Delegationsordningen punkt 3.2”."),
        "bakgrund": prose("Bakgrund."),
        "bradska": prose("Varför beslutet inte kunde vänta, i ett brådskande beslut."),
        "beslut_inledning": need("”Maj Lindell, förbundschef, beslutar”."),
        "att": lines("Beslutets att-satser utan ordet ”att”.", Empty.GAP),
        "anmals": may("”Beslutet anmäls vid nästa sammanträde i styrelsen.”"),
    },
    required=("rubrik", "dnr", "beteckning", "beslutsdag", "beslutsfattare", "stod", "att.text"),
)


PER_CAPSULAM = DocumentKind(
    path="per_capsulam/per_capsulam.docx",
    title="Beslut per capsulam",
    about=About(
        keywords=("per capsulam", "{dnr}"), title="{beteckning} {rubrik}", subject="{dokumenttyp}"
    ),
    fields={
        **HEAD,
        "beteckning": need("Beslutets nummer: ”Per capsulam 2/2017”."),
        "beslutsdag": need("Dagen då det sista svaret kom: ”3 februari 2017”."),
        "skickad": need("Dagen då frågan skickades."),
        "svarstid": need("Sista dag att svara."),
        "formen": need("Upplysning om formens osäkra stöd i lag."),
        "skal": prose("Varför frågan inte kunde vänta till ett sammanträde."),
        "bakgrund": prose("Bakgrund."),
        "forslag_inledning": need("”Samordningsförbundet föreslås besluta:”"),
        "forslag": lines("Förslagets att-satser utan ordet ”att”."),
        "handlingar": Rows(
            "Handlingarna som följde med frågan.",
            {"titel": need("Titel."), "fingeravtryck": need("Filens SHA-256.")},
        ),
        "svar": Rows(
            "Vad var och en svarade.",
            {
                "namn": need("Namn och uppdrag."),
                "medlem": may("Förbundsmedlem."),
                "form": need("”Ja”."),
                "sak": need("”Ja” eller ”Nej”."),
                "tid": need("Dag och klockslag, och hur personen visade vem den var."),
            },
        ),
        "yttranden": lines("Yttranden: ”Mia Brolin: …”."),
        "utfall": need("”Alla fem har godtagit formen. I saken: 4 ja och 1 nej. …”"),
        "beslut_inledning": need("”Samordningsförbundet beslutar:” eller att förslaget föll."),
        "att": lines("Beslutets att-satser utan ordet ”att”; tomt när förslaget föll."),
        "anmals": may("”Beslutet anmäls vid nästa sammanträde i styrelsen.”"),
        "fingeravtryck": need("Den låsta frågans SHA-256."),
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


ANSLAGSTID = DocumentKind(
    path="publication/anslagstid.docx",
    title="Bevis om anslagstid",
    about=meetings.ANSLAGSBEVIS.about,
    fields={
        **HEAD,
        "slutsats": need("Från och med när till och med när anslaget satt uppe."),
        "avbrott": may("Upplysning när anslaget inte visades hela tiden (regel K20)."),
        "tavla": meetings.BOARD,
        "organ": need("Organ och förbund."),
        "sammantradesdatum": need("Dag för sammanträdet."),
        "paragrafspann": need("”§§ 57–70”."),
        "justerat": need("Dag då protokollet justerades."),
        "anslaget_satts_upp": need("Dag då anslaget sattes upp."),
        "uppsatt_av": need("Vem som satte upp det."),
        "overklagande_sista_dag": need("Sista dag för överklagande (regel K20)."),
        "anslaget_togs_ned": need("Dag då anslaget togs ned."),
        "nedtaget_av": need("Vem som tog ned det."),
        "forvaras": need("Var protokollet förvaras."),
        "visning": lines("Hur det är känt att anslaget satt uppe (regel K20)."),
        "uppehall": Rows(
            "Längre tider då anslaget inte sågs.",
            {
                "fran": need("Dag och klockslag."),
                "till": need("Dag och klockslag."),
                "langd": need("”3 timmar 20 minuter”."),
            },
        ),
        "fingeravtryck": may("Protokollets SHA-256."),
        "underskrift": meetings.CERTIFIES,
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
        **{
            name: entry
            for name, entry in meetings.MEETING_HEAD.items()
            if name not in _SIGNATURE_FIELDS
        },
        "paragrafer": Rows(
            meetings.PARAGRAPHS.help,
            {**meetings.PARAGRAPHS.entries, "rattelser": lines("Rättelser av paragrafen.")},
            Empty.GAP,
        ),
        "franvarande": people("Ledamöter som inte är med."),
        "utgava": need("”Publicerad version 1, den 1 december 2016. …”"),
        "justerat": lines(
            "”Justerat av Robert Ek, ordförande, den 28 november 2016.”, en rad per underskrift.",
            Empty.GAP,
        ),
        "maskat": lines("Varför något är maskat, en mening per slag."),
    },
    required=(
        *meetings.PARAGRAPHS_NEED,
        "rubrik",
        "utgava",
        "justerat.text",
        "maskat.text",
        "paragrafer.rattelser.text",
    ),
    styles=(*STYLES, "Paragrafnummer"),
)


SAMMANTRADESPLAN = DocumentKind(
    path="planning/sammantradesplan.docx",
    title="Sammanträdesplan",
    fields={
        **HEAD,
        "inledning": need("Vad planen gäller, en mening."),
        "sammantraden": Rows(
            "Årets sammanträden i ordning.",
            {
                "dag": need("”fre 24 feb”."),
                "tid": need("”09.00–15.00”."),
                "plats": need("Lokal och ort."),
                "sok_senast": need("Sista dag att söka medel."),
                "grupp": need("När den beredande gruppen sammanträder."),
                "kallelse": need("När kallelsen senast skickas."),
                "justering": need("Sista dag för justering."),
            },
            Empty.GAP,
        ),
        "arsuppgifter": Rows(
            "Det som hör till året vid sidan av sammanträdena.",
            {
                "uppgift": need("Vad som ska göras."),
                "senast": need("Sista dag."),
                "gjort": may("När det gjordes och var det står."),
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
)
