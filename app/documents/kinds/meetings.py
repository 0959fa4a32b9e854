"""The documents of a meeting: summons, minutes, extract, proof of posting."""

from collections.abc import Mapping

from app.documents.kinds.fields import COMMON_FIELDS, expected, handwritten, lines, optional, people, prose
from app.documents.kinds.kind import DEFAULT_STYLES, DocumentKind, Metadata
from app.documents.kinds.layout import complete_minutes, complete_summons
from app.documents.word.vocabulary import Empty, Entry, Flag, Group, Rows

ANNEXES = Rows(
    "Bilagor.",
    {
        "nr": expected("Bilagans nummer: ”2”."),
        "titel": optional("Bilagans titel."),
        "text": expected("Färdig hänvisning: ”Bilaga 2, Årsredovisning 2016”."),
    },
)

_GROUND = optional("Grunden för en sekretessmarkering: lagrummet eller ”stängda dörrar”.")
_LABELLED: Mapping[str, Entry] = {"etikett": optional("Listans namn på den första raden, annars tomt.")}
_LISTED: Mapping[str, Entry] = {
    **_LABELLED,
    "uppgifter": optional("Allt utom namnet på en rad: ”ledamot, Norsjö kommun, §§ 61–70”."),
}
ATTENDED: Mapping[str, Entry] = {"paragrafer": optional("”§§ 61–70”, tomt när personen var med hela tiden."), **_LISTED}
ABSENT = people("Ledamöter som inte är med.", more=_LISTED)
RESTATED_ATTENDANCE = tuple(
    f"{group}.{name}" for group in ("beslutande", "ej_tjanstgorande", "ovriga", "franvarande") for name in _LISTED
)
SERVING: Mapping[str, Entry] = {**ATTENDED, "ersatter": optional("Den ledamot som ersättaren tjänstgör för.")}

PARAGRAPHS = Rows(
    "Protokollets paragrafer i ordning.",
    {
        "nummer": expected("”§ 57”."),
        "rubrik": expected("Paragrafens rubrik."),
        "dnr": optional("Ärendets diarienummer."),
        "omedelbart_justerad": optional("”Paragrafen justeras omedelbart.”"),
        "narvaro": lines("Meningar om ankomst, avgång, tjänstgöring och ajournering."),
        "jav": lines("Meningar om jäv."),
        "bakgrund": prose("Bakgrund."),
        "forslag_inledning": optional("”Förbundschefen föreslår”, tomt utan förslag."),
        "forslag": lines("Förslagets att-satser utan ordet ”att”."),
        "yrkanden": lines("Yrkanden, en mening per rad."),
        "propositionsordning": lines("Hur ordföranden ställde frågan före första omröstningen, en mening per rad."),
        "omrostningar": Rows(
            "Omröstningar.",
            {
                "inledning": expected("Vad ja och nej innebär."),
                "roster": Rows(
                    "En rad per röstande.",
                    {
                        "namn": expected("Den röstande."),
                        "organisation": optional("Den röstandes organisation."),
                        "rost": expected("”Ja”, ”Nej” eller ”Avstår”."),
                    },
                ),
                "resultat": expected("”Resultat: 5 ja, 3 nej, 1 avstår.”, med en rad för varje proposition efteråt."),
            },
        ),
        "beslut_inledning": optional("”Styrelsen beslutar”, tomt när inget beslutas."),
        "beslut": lines("Beslutets att-satser utan ordet ”att”."),
        "reservationer_rubrik": optional("”Reservationer”, eller vad raderna under den handlar om."),
        "reservationer": lines("Reservationer, den som inte deltar i beslutet, den som avstår."),
        "anteckningar": lines("Särskilda yttranden och protokollsanteckningar.", running=True),
        "bilagor": ANNEXES,
        "expedieras": lines("Mottagare av utdrag."),
    },
    Empty.GAP,
)

# Not among MINUTES_FIELDS, since published minutes have their own words for what is masked.
SECRECY_FIELDS: Mapping[str, Entry] = {
    "sekretess": Rows(
        "De paragrafer som var sekretessmarkerade när dokumentet skapades.",
        {"nummer": expected("”§ 62”."), "grund": expected("Grunden för markeringen.")},
    ),
    "paragrafer": Rows(PARAGRAPHS.help, {**PARAGRAPHS.entries, "sekretess": _GROUND}, Empty.GAP),
}

SIGNED_FILE = optional("Vilken låst version som har undertecknats, och om ett papper har jämförts med den.")

MINUTES_FIELDS: Mapping[str, Entry] = {
    **COMMON_FIELDS,
    "sammantradesdatum": expected("”2016-11-18”."),
    "plats_och_tid": expected("Lokal, ort och klockslag, en eller flera rader."),
    "beslutande": people("Tjänstgörande, ordföranden först.", Empty.GAP, SERVING),
    "ej_tjanstgorande": people("Ersättare som inte tjänstgör.", more=ATTENDED),
    "ovriga": people("Övriga som deltar.", more={"titel": optional("Titel."), **ATTENDED}),
    "justerare": expected("De som justerar: ”Robert Ek”."),
    "paragrafspann": expected("”§§ 57–70”."),
    "beslut_forst": Flag("Sant när beslutet ska stå före bakgrunden."),
    "manga_paragrafer": Flag("Sant när dokumentet har minst tio paragrafer."),
    "kort_forsattsblad": Flag("Sant när deltagarna och underskrifterna säkert ryms på första sidan."),
    "paragrafer": PARAGRAPHS,
    "underskrifter": people(
        "De som undertecknar.",
        Empty.GAP,
        {
            "paragrafer": optional("De paragrafer som underskriften gäller, tomt för alla."),
            "justerat": optional("”Justerat digitalt 2016-11-28 kl. 14.02”."),
            "kontrollsumma": optional("SHA-256 för den fil som personen har undertecknat, tomt för papper."),
        },
    ),
    "signatarer": Rows(
        "En plats per underskrift i sidfoten.",
        {"namn": expected("Namn."), "initialer": handwritten("Initialer när protokollet justerats digitalt.")},
        Empty.GAP,
    ),
}

POSTING_FIELDS: Mapping[str, Entry] = {
    "organ": expected("Organet."),
    "sammantradesdatum": expected("”2016-11-18”."),
    "paragrafspann": expected("”§§ 57–70”."),
    "anslaget_satts_upp": handwritten("Dag då anslaget sätts upp."),
    "overklagande_sista_dag": handwritten("Sista dag för överklagande."),
    "anslaget_tas_ned": handwritten("Dag då anslaget tas ned."),
    "forvaras": expected("Där protokollet förvaras."),
}
POSTING_PROOF = Group("Bevis om anslag.", {**POSTING_FIELDS, "underskrift": handwritten("Namnförtydligande.")})
NOTICE_BOARD = Group(
    "Anslagstavlan.", {"namn": expected("Anslagstavlans namn."), "plats": optional("Adress eller webbadress.")}
)
CERTIFIER = Group("Den som intygar.", {"namn": handwritten("Namn."), "roll": handwritten("Befattning.")})

MINUTES_REQUIRED = (
    "forbund.namn",
    "dokumenttyp",
    "sammantradesdatum",
    "plats_och_tid",
    "beslutande.namn",
    "justerare",
    "paragrafer.nummer",
    "paragrafer.rubrik",
    "paragrafer.beslut.text",
    "paragrafer.jav.text",
    "paragrafer.reservationer.text",
)

KALLELSE = DocumentKind(
    path="meetings/kallelse.docx",
    title="Kallelse",
    about=Metadata(keywords=("kallelse", "{organ}", "{dnr}"), title="{rubrik} {tid[dag]}"),
    fields={
        **COMMON_FIELDS,
        "reviderad": optional("”Reviderad 2017-02-20”, tomt i den första kallelsen."),
        "andringar": lines("Vad som är nytt sedan förra kallelsen, en mening per rad."),
        "tid": Group(
            "Tid och plats.",
            {
                "dag": expected("”fredag den 24 februari 2017”."),
                "klockslag": expected("”kl. 09.00–15.00”."),
                "plats": expected("Lokal och ort."),
                "detaljer": optional("Praktiska upplysningar, en eller flera rader."),
                "lank": optional("Länk till digitalt deltagande."),
            },
        ),
        "sammankallande": expected("Den som kallar: ”Karin Åström, ordförande”."),
        "forhinder": optional("Hur den som inte kan komma anmäler det."),
        "sekretess": optional("De sekretessmarkerade ärendena: ”Ärende 6 och 9”."),
        "ledamoter": people("Ledamöter som kallas.", Empty.GAP, _LABELLED),
        "ersattare": people("Ersättare som kallas.", more=_LABELLED),
        "ovriga": people("Övriga som kallas.", more=_LABELLED),
        "for_kannedom": people("De som får kallelsen för kännedom.", more=_LABELLED),
        "langa_arenden": Flag("Sant när ärendena har så mycket text att en kort dagordning behövs före dem."),
        "arenden": Rows(
            "Ärendena i ordning.",
            {
                "nr": expected("”6” eller ”6 a”, utan punkt."),
                "rubrik": expected("Ärendets rubrik."),
                "dnr": optional("Ärendets diarienummer."),
                "sekretess": _GROUND,
                "andrad": optional("”Nytt” eller ”Ändrat” i en reviderad kallelse."),
                "tid": optional("”ca kl. 10.15”, när ärendets längd är planerad."),
                "val": optional("”Väljs: två ersättare, för 2017” i ett val."),
                "foredragande": optional("”Föredragande: Lena Öberg, förbundschef”."),
                "bakgrund": prose("Bakgrund."),
                "foreslas_inledning": optional("”Styrelsen föreslås besluta” eller tomt."),
                "att": lines("Förslagets att-satser utan ordet ”att”."),
                "punkter": lines("Informationspunkter."),
                "bilagor": ANNEXES,
            },
            Empty.GAP,
        ),
        "ansokningar": prose("En tabell med sökt, tillstyrkt och föreslaget belopp, och vad som blir kvar av ramen."),
    },
    required=(
        "forbund.namn",
        "dokumenttyp",
        "datum",
        "tid.dag",
        "tid.klockslag",
        "tid.plats",
        "sammankallande",
        "ledamoter.text",
        "arenden.nr",
        "arenden.rubrik",
        "arenden.att.text",
    ),
    restating=("sekretess", "ledamoter.etikett", "ersattare.etikett", "ovriga.etikett", "for_kannedom.etikett"),
    complete=complete_summons,
)

PROTOKOLL = DocumentKind(
    path="minutes/protokoll.docx",
    title="Protokoll",
    about=Metadata(keywords=("protokoll",), title="Protokoll {datum}", subject="{rubrik}, {paragrafspann}"),
    fields={
        **MINUTES_FIELDS,
        **SECRECY_FIELDS,
        "franvarande": ABSENT,
        "kontrollsumma": SIGNED_FILE,
        "justeringens_plats_och_tid": optional("Var och när justeringen äger rum, om det är sagt."),
        "justeras_senast": expected("Sista dag för justering, 14 dagar efter sammanträdet (regel K7)."),
        "anslag": POSTING_PROOF,
    },
    required=(*MINUTES_REQUIRED, "signatarer.namn", "underskrifter.namn", "anslag.forvaras"),
    styles=(*DEFAULT_STYLES, "Paragrafnummer", "Underskrift"),
    signed_footer=True,
    restating=("kontrollsumma", "sekretess", *RESTATED_ATTENDANCE),
    complete=complete_minutes,
)

PROTOKOLLSUTDRAG = DocumentKind(
    path="minutes/protokollsutdrag.docx",
    title="Protokollsutdrag",
    about=Metadata(keywords=("protokollsutdrag",), title="Protokollsutdrag {sammantradesdatum}, {paragrafspann}"),
    fields={
        **MINUTES_FIELDS,
        **SECRECY_FIELDS,
        "justerat": handwritten("”Protokollet är justerat 2016-11-28.”"),
        "rattelser": lines("Rättelser av paragraferna, en mening per rad."),
        "anslaget": optional("”Justeringen har tillkännagetts på förbundets anslagstavla 2016-11-29.”"),
        "bestyrkande": Group(
            "Bestyrkande av utdraget.",
            {
                "text": expected("”Utdragets överensstämmelse med protokollet intygas.”"),
                "ort_datum": handwritten("Ort och datum."),
                "namn": handwritten("Namnförtydligande."),
                "roll": handwritten("Befattning."),
            },
        ),
    },
    required=(*MINUTES_REQUIRED, "signatarer.namn", "bestyrkande.text"),
    styles=(*DEFAULT_STYLES, "Paragrafnummer", "Underskrift"),
    signed_footer=True,
    restating=("sekretess", *RESTATED_ATTENDANCE),
    complete=complete_minutes,
)

ANSLAGSBEVIS = DocumentKind(
    path="publication/anslagsbevis.docx",
    title="Bevis om anslag",
    about=Metadata(
        keywords=("bevis om anslag",), title="{dokumenttyp} {sammantradesdatum}, {paragrafspann}", subject="{organ}"
    ),
    fields={
        **COMMON_FIELDS,
        "inledning": expected("”Protokollet är justerat. Justeringen har tillkännagetts …”"),
        "tavlor": Rows("En rad per anslagstavla.", {**NOTICE_BOARD.entries, "uppsatt": expected("Dag för anslaget.")}),
        "tavla": Group("Alla anslagstavlor på en rad, med dagen för varje anslag.", NOTICE_BOARD.entries),
        **POSTING_FIELDS,
        "justerat": expected("Dag då protokollet justerades."),
        "justerare": optional("De som justerade."),
        "avbrott": optional("Upplysning när anslaget inte har visats hela tiden (regel K20)."),
        "overklagande": expected("Hur beslutet kan överklagas, en eller flera rader."),
        "fingeravtryck": optional("Protokollets SHA-256."),
        "underskrift": CERTIFIER,
    },
    required=(
        "organ",
        "sammantradesdatum",
        "paragrafspann",
        "anslaget_satts_upp",
        "overklagande_sista_dag",
        "anslaget_tas_ned",
        "forvaras",
        "overklagande",
    ),
    styles=("Heading 1", "Body Text", "Etikett", "Underskrift"),
    restating=("tavla", "tavlor"),
)

KINDS = (KALLELSE, PROTOKOLL, PROTOKOLLSUTDRAG, ANSLAGSBEVIS)
