"""The documents around meetings: one §, decisions outside them, notices, the year's plan."""

from collections.abc import Mapping

from app.documents.engine.vocabulary import Empty, Entry, Group, Rows
from app.documents.kinds import meetings, parts
from app.documents.kinds.parts import About, DocumentKind

OMEDELBAR_JUSTERING = DocumentKind(
    path="minutes/omedelbar_justering.docx",
    title="Omedelbart justerad paragraf",
    about=About(
        keywords=("omedelbar justering",), title="Omedelbart justerad {paragrafspann}, {datum}"
    ),
    fields={
        **meetings.MEETING_HEAD,
        "inledning": parts.need("”§ 62 justeras omedelbart och för sig …”"),
        "beslutsforhet": parts.need("Beslutsförhet vid paragrafen: ”7 av 8, beslutsför”."),
        "javiga": parts.people("De som var jäviga vid paragrafen."),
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
        **parts.HEAD,
        "nummer": parts.need("Rättelsens nummer: ”Rättelse 1”."),
        "paragraf": parts.need("Paragrafen som rättas: ”§ 62”."),
        "paragraf_rubrik": parts.need("Paragrafens rubrik."),
        "arende": parts.need("Paragrafens diarienummer, eller protokollets."),
        "sammantradesdatum": parts.need("Sammanträdets dag: ”2016-11-18”."),
        "mening": parts.need("”Rättelse av § 62 den 18 november 2016: … ska rätteligen vara …”"),
        "star": parts.need("Vad paragrafen säger."),
        "ska_vara": parts.need("Vad den ska säga."),
        "skal": parts.need("Varför det är en uppenbar oriktighet."),
        "lagrum": parts.need("Lagrum: ”36 § förvaltningslagen (2017:900)”."),
        "oforandrat": parts.need("Upplysning om att det justerade protokollet inte har ändrats."),
        "fingeravtryck": parts.need("SHA-256 för det justerade protokollet."),
        "underskrift": Group(
            "Den som har gjort rättelsen.",
            {
                "namn": parts.need("Namn."),
                "roll": parts.need("Uppdrag eller befattning."),
                "dag": parts.need("Dag för rättelsen."),
                "hur": parts.need("Hur rättelsen har godkänts."),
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


_LEFT: Mapping[str, Entry] = {
    "uppdrag": parts.need("Vad som ska göras."),
    "till": parts.need("Vem som har uppdraget: ”Förbundschefen (Helena Rosvall)”."),
    "beslut": parts.need("”§ 63, 2017-02-24”."),
    "senast": parts.may("Sista dag att redovisa: ”2017-05-31”."),
    "lage": parts.need("”Öppet” eller ”Försenat”."),
}
_REPORTED: Mapping[str, Entry] = {
    "uppdrag": parts.need("Vad som skulle göras."),
    "till": parts.need("Vem som hade uppdraget."),
    "beslut": parts.need("”§ 61, 2016-11-18”."),
    "redovisat": parts.need("Dagen då uppdraget redovisades."),
    "redovisning": parts.need("Vad som har gjorts, en eller flera rader."),
}

UPPDRAGSLISTA = DocumentKind(
    path="commissions/uppdragslista.docx",
    title="Uppdragslista",
    about=About(keywords=("uppdragslista",), title="Uppdragslista {datum}", identifier="{datum}"),
    fields={
        **parts.HEAD,
        "inledning": parts.need("Hur många uppdrag som är öppna och försenade, en mening."),
        "oppna": Rows("De uppdrag som inte är redovisade, efter sista dag.", _LEFT),
        "redovisade": Rows("De uppdrag som är redovisade, det senaste först.", _REPORTED),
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
        **parts.HEAD,
        "beteckning": parts.need("Beslutets nummer: ”Delegationsbeslut 3/2017”."),
        "beslutsdag": parts.need("”3 februari 2017”."),
        "beslutsfattare": parts.need("Den som har beslutat: ”Maj Lindell, förbundschef”."),
        "stod": parts.need("Stödet för beslutet: ”Delegationsordningen punkt 3.2”."),
        "bakgrund": parts.prose("Bakgrund."),
        "bradska": parts.prose("Varför beslutet inte kunde vänta, i ett brådskande beslut."),
        "beslut_inledning": parts.need("”Maj Lindell, förbundschef beslutar”."),
        "att": parts.lines("Beslutets att-satser utan ordet ”att”.", Empty.GAP),
        "anmals": parts.may("”Beslutet anmäls vid nästa sammanträde i styrelsen.”"),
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
        **parts.HEAD,
        "beteckning": parts.need("Beslutets nummer: ”Per capsulam 2/2017”."),
        "beslutsdag": parts.need("Dagen då det sista svaret kom: ”3 februari 2017”."),
        "skickad": parts.need("Dagen då frågan skickades."),
        "svarstid": parts.need("Sista dag att svara."),
        "formen": parts.need("Upplysning om formens osäkra stöd i lag."),
        "skal": parts.prose("Varför frågan inte kunde vänta till ett sammanträde."),
        "bakgrund": parts.prose("Bakgrund."),
        "forslag_inledning": parts.need("”Samordningsförbundet föreslås besluta:”"),
        "forslag": parts.lines("Förslagets att-satser utan ordet ”att”."),
        "handlingar": Rows(
            "Handlingarna som följde med frågan.",
            {"titel": parts.need("Titel."), "fingeravtryck": parts.need("Filens SHA-256.")},
        ),
        "svar": Rows(
            "Vad var och en svarade.",
            {
                "namn": parts.need("Namn och uppdrag."),
                "medlem": parts.may("Förbundsmedlem."),
                "form": parts.need("”Ja”."),
                "sak": parts.need("”Ja” eller ”Nej”."),
                "tid": parts.need("Dag och klockslag, och hur personen visade vem den var."),
            },
        ),
        "yttranden": parts.lines("Yttranden: ”Mia Brolin: …”."),
        "utfall": parts.need("”Alla fem har godtagit formen. I saken: 4 ja och 1 nej. …”"),
        "beslut_inledning": parts.need(
            "”Samordningsförbundet beslutar:” eller att förslaget föll."
        ),
        "att": parts.lines("Beslutets att-satser utan ordet ”att”; tomt när förslaget föll."),
        "anmals": parts.may("”Beslutet anmäls vid nästa sammanträde i styrelsen.”"),
        "fingeravtryck": parts.need("Den låsta frågans SHA-256."),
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
        **parts.HEAD,
        "slutsats": parts.need("Från och med när till och med när anslaget satt uppe."),
        "avbrott": parts.may("Upplysning när anslaget inte visades hela tiden (regel K20)."),
        "tavla": meetings.BOARD,
        "organ": parts.need("Organ och förbund."),
        "sammantradesdatum": parts.need("Dag för sammanträdet."),
        "paragrafspann": parts.need("”§§ 57–70”."),
        "justerat": parts.need("Dag då protokollet justerades."),
        "anslaget_satts_upp": parts.need("Dag då anslaget sattes upp."),
        "uppsatt_av": parts.need("Vem som satte upp det."),
        "overklagande_sista_dag": parts.need("Sista dag för överklagande (regel K20)."),
        "anslaget_togs_ned": parts.need("Dag då anslaget togs ned."),
        "nedtaget_av": parts.need("Vem som tog ned det."),
        "forvaras": parts.need("Var protokollet förvaras."),
        "visning": parts.lines("Hur det är känt att anslaget satt uppe (regel K20)."),
        "uppehall": Rows(
            "Längre tider då anslaget inte sågs.",
            {
                "fran": parts.need("Dag och klockslag."),
                "till": parts.need("Dag och klockslag."),
                "langd": parts.need("”3 timmar 20 minuter”."),
            },
        ),
        "fingeravtryck": parts.may("Protokollets SHA-256."),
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


_SIGNED = {"underskrifter", "signatarer"}

PUBLICERAT_PROTOKOLL = DocumentKind(
    path="disclosure/publicerat_protokoll.docx",
    title="Publicerat protokoll",
    fields={
        **{name: entry for name, entry in meetings.MEETING_HEAD.items() if name not in _SIGNED},
        "paragrafer": Rows(
            meetings.PARAGRAPHS.help,
            {**meetings.PARAGRAPHS.entries, "rattelser": parts.lines("Rättelser av paragrafen.")},
            Empty.GAP,
        ),
        "franvarande": parts.people("Ledamöter som inte är med."),
        "utgava": parts.need("”Publicerad version 1, den 1 december 2016. …”"),
        "justerat": parts.lines(
            "”Justerat av Robert Ek, ordförande, den 28 november 2016.”, en rad per underskrift.",
            Empty.GAP,
        ),
        "maskat": parts.lines("Varför något är maskat, en mening per slag."),
    },
    required=(
        *meetings.PARAGRAPHS_NEED,
        "rubrik",
        "utgava",
        "justerat.text",
        "maskat.text",
        "paragrafer.rattelser.text",
    ),
    styles=(*parts.STYLES, "Paragrafnummer"),
)


SAMMANTRADESPLAN = DocumentKind(
    path="planning/sammantradesplan.docx",
    title="Sammanträdesplan",
    fields={
        **parts.HEAD,
        "inledning": parts.need("Vad planen gäller, en mening."),
        "sammantraden": Rows(
            "Årets sammanträden i ordning.",
            {
                "dag": parts.need("”fre 24 feb”."),
                "tid": parts.need("”09.00–15.00”."),
                "plats": parts.need("Lokal och ort."),
                "sok_senast": parts.need("Sista dag att söka medel."),
                "grupp": parts.need("När den beredande gruppen sammanträder."),
                "kallelse": parts.need("När kallelsen senast skickas."),
                "justering": parts.need("Sista dag för justering."),
            },
            Empty.GAP,
        ),
        "arsuppgifter": Rows(
            "Det som hör till året vid sidan av sammanträdena.",
            {
                "uppgift": parts.need("Vad som ska göras."),
                "senast": parts.need("Sista dag."),
                "gjort": parts.may("När det gjordes och var det står."),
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
