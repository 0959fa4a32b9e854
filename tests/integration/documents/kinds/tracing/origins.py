"""Where each field of the four final documents comes from (ADR 77), and what it may hold in the first meeting.

A pattern is a regular expression for the whole value, in which ``<typed>`` is anything that somebody typed or chose.
In an assumed value the groups, or else all of it, must be marked by the note. A field may have several origins.
"""

import re
from dataclasses import dataclass

from app.association.organisation.domain import agreement_clauses
from app.funding.agreements.domain.terms import USUAL_TERMS


@dataclass(frozen=True)
class Origin:
    kind: str
    pattern: str
    note: str = ""


def follows(*patterns):
    return tuple(Origin("follows from stored facts", pattern) for pattern in patterns)


def standing(*patterns):
    return tuple(Origin("standing wording", pattern) for pattern in patterns)


def setting(default):
    return standing(re.escape(" ".join(default.split())))


def assumed(note, *patterns):
    return tuple(Origin("assumed", pattern, note) for pattern in patterns)


def under(prefix, origins):
    return {f"{prefix}.{name}": origin for name, origin in origins.items()}


def each(names, origin):
    return dict.fromkeys(names.split(), origin)


TYPED = (Origin("typed", "<typed>"),)
UNUSED = follows("")  # from facts that the play never stores, such as a vote
BY_HAND = follows("")
LAYOUT = follows("Ja")  # a condition, which prints nothing

DAY = r"2027-\d\d-\d\d"
DAY_IN_WORDS = r"\d\d? \w+ 2027"
MEETING_DAY = "24 februari 2027"
AMOUNT = "<typed> kr"
CASE = follows(r"2027/\d{4}")
ROLE = "(?:ordförande|vice ordförande|ledamot|förbundschef|sekreterare|justerare)"
ROLES = f"{ROLE}(?:, {ROLE})?"
GRANT = follows(f"bevilja <typed> medfinansiering med högst {AMOUNT} för insatsen <typed> under <typed>")
DECIDES = standing("Styrelsen beslutar")
STANDING_PROPOSALS = "godkänna dagordningen|lägga föregående protokoll till handlingarna"
ATTESTS = "att tillsammans med ordföranden justera protokollet"
HEADING = follows("Ansökan om medfinansiering, <typed>") + standing(
    "Sammanträdet öppnas|Godkännande av dagordning|Föregående protokoll|Val av justerare",
    "Informationsärenden|Övriga frågor",
)
BACKGROUND = follows(
    rf"<typed> ansöker om {AMOUNT} i medfinansiering för insatsen <typed> under <typed>\.",
    r"<typed> tillstyrker ansökan\.",
)
ROUND_TABLE = follows(
    r"Ärende Sökt <typed> Förslag \d\. <typed>(?: <typed>){3} Summa(?: <typed>){3}"
    r"(?: Kvar av ramen för <typed> [\d ]+)?"
) + standing(r"Beloppen är i kronor\.(?: Ramen är också minskad med .+)?")
ANNEX_TITLE = "(?:Beredningsunderlag|Försättsblad till ansökan|Ansökan)"
ANNEXES = {"nr": follows(r"\d"), "titel": follows(ANNEX_TITLE), "text": follows(rf"Bilaga \d, {ANNEX_TITLE}")}
PROSE = each("mellanrubrik stycke punkt", TYPED)
BY_YEAR = {"ar": TYPED, "belopp": follows(AMOUNT)}
SEATED = {"namn": TYPED, "roll": follows(ROLE), "organisation": TYPED, "text": follows(f"<typed>(?:, {ROLE})?")}
ATTENDING = {
    **SEATED,
    "namn": assumed("attendance", "<typed>"),
    "text": assumed("attendance", f"(<typed>), {ROLES}"),
    "uppgifter": follows(f"{ROLES}(?:, <typed>)?"),
    "etikett": standing("Beslutande|Ej tjänstgörande ersättare|Övriga deltagande|Frånvarande ledamöter"),
}
GENERAL_CLAUSES = {
    "ansvar": agreement_clauses.DUTIES,
    "redovisning": agreement_clauses.REPORTING,
    "utbetalning": agreement_clauses.PAYMENT,
    "insyn": agreement_clauses.AUDIT,
    "andring": agreement_clauses.CHANGES,
    "aterbetalning": agreement_clauses.REPAYMENT,
    "avslut": agreement_clauses.ENDING,
    "giltighet": agreement_clauses.VALIDITY,
}
COMMON = {
    **under("forbund", each("namn postadress besoksadress telefon epost webb orgnr", TYPED)),
    "organ": standing("Styrelsen"),
    "datum": follows(DAY),
    "dnr": CASE,
}

ORIGINS = {
    "kallelse": {
        **COMMON,
        "dokumenttyp": standing("Kallelse/underrättelse"),
        "rubrik": standing("Kallelse till styrelsens sammanträde"),
        **each("reviderad andringar.text", UNUSED),
        "tid.dag": follows(f"onsdag den {MEETING_DAY}"),
        "tid.klockslag": follows(r"kl\. 0?<typed>\.00–<typed>\.00"),
        **each("tid.plats tid.detaljer tid.lank", TYPED),
        "sammankallande": assumed("convener", ".+"),
        "forhinder": standing(r"Anmäl förhinder så snart du kan: .+ kontakta kansliet(?:, <typed>)*\."),
        **under("ledamoter", SEATED | {"etikett": standing("Ledamöter")}),
        **under("ersattare", SEATED | {"etikett": standing("Ersättare")}),
        **under("ovriga", SEATED | {"etikett": standing("Övriga")}),
        **under("for_kannedom", SEATED | {"etikett": standing("För kännedom")}),
        "langa_arenden": LAYOUT,
        "arenden.nr": follows(r"\d"),
        "arenden.rubrik": HEADING,
        "arenden.dnr": CASE,
        **each("sekretess arenden.sekretess arenden.andrad arenden.tid arenden.val arenden.foredragande", UNUSED),
        **under("arenden.bakgrund", PROSE | {"stycke": BACKGROUND}),
        "arenden.foreslas_inledning": standing("Styrelsen föreslås besluta"),
        "arenden.att.text": GRANT + standing(STANDING_PROPOSALS, f"utse en ledamot {ATTESTS}"),
        "arenden.punkter.text": TYPED,
        **under("arenden.bilagor", ANNEXES),
        **under("ansokningar", PROSE | {"stycke": ROUND_TABLE}),
    },
    "protokoll": {
        **COMMON,
        "dokumenttyp": standing("Protokoll"),
        "rubrik": follows(f"Protokoll från styrelsens sammanträde den {MEETING_DAY}"),
        **each("sammantradesdatum anslag.sammantradesdatum", TYPED),
        "plats_och_tid": assumed("attendance|closed_at", r"<typed>, kl\. (\d\d\.\d\d)–(\d\d\.\d\d)"),
        **under("beslutande", ATTENDING | each("paragrafer ersatter", UNUSED)),
        **under("ej_tjanstgorande", ATTENDING | {"paragrafer": UNUSED}),
        **under("ovriga", ATTENDING | {"paragrafer": UNUSED, "titel": follows(ROLES)}),
        **under("franvarande", ATTENDING),
        **each("justerare justeringens_plats_och_tid", TYPED),
        "justeras_senast": follows("2027-03-10"),
        **each("paragrafspann anslag.paragrafspann", follows("§§ 1–7")),
        "beslut_forst": standing(""),
        **each("manga_paragrafer kort_forsattsblad", LAYOUT),
        "paragrafer.nummer": follows(r"§ \d"),
        "paragrafer.rubrik": HEADING,
        "paragrafer.dnr": CASE,
        **each("sekretess.nummer sekretess.grund paragrafer.sekretess", UNUSED),
        **under("paragrafer", each("omedelbart_justerad narvaro.text jav.text forslag_inledning", UNUSED)),
        **under("paragrafer", each("propositionsordning.text reservationer_rubrik expedieras.text", UNUSED)),
        **under("paragrafer", each("forslag.text yrkanden.text reservationer.text", TYPED)),
        **under("paragrafer.omrostningar", each("inledning resultat", UNUSED)),
        **under("paragrafer.omrostningar.roster", each("namn organisation rost", UNUSED)),
        **under("paragrafer.bakgrund", PROSE),
        # The two last follow from the presses "Öppna sammanträdet" and "Besluta enligt förslagen", which quotes them.
        "paragrafer.bakgrund.stycke": BACKGROUND
        + follows(
            r"Ordföranden förklarar sammanträdet öppnat\.", r"Inga (?:informationsärenden|övriga frågor) anmäls\."
        ),
        "paragrafer.beslut_inledning": DECIDES,
        "paragrafer.beslut.text": GRANT + follows(STANDING_PROPOSALS, f"utse <typed> {ATTESTS}"),
        "paragrafer.anteckningar.text": assumed("closed_at", r"Ordföranden avslutar sammanträdet kl\. (\d\d\.\d\d)\."),
        **under("paragrafer.bilagor", ANNEXES),
        **under("underskrifter", {name: ATTENDING[name] for name in SEATED}),
        **each("underskrifter.paragrafer underskrifter.justerat underskrifter.kontrollsumma kontrollsumma", UNUSED),
        "signatarer.namn": ATTENDING["namn"],
        "signatarer.initialer": BY_HAND,
        "anslag.organ": follows("Styrelsen för <typed>"),
        "anslag.forvaras": standing("Förbundets kansli"),
        **under("anslag", each("anslaget_satts_upp overklagande_sista_dag anslaget_tas_ned underskrift", BY_HAND)),
    },
    "beslutsmeddelande": {
        **COMMON,
        "dokumenttyp": standing("Beslutsmeddelande"),
        "rubrik": follows("Beslut om er ansökan, <typed>"),
        **each("mottagare.namn mottagare.kontaktperson mottagare.adress insats underskrift.namn", TYPED),
        "inledning": follows(r"Styrelsen har beslutat att bevilja er ansökan\."),
        "beslutet": follows(f"den {MEETING_DAY}, § 5"),
        "beslut_inledning": DECIDES,
        "beslut.text": GRANT,
        **under("belopp", BY_YEAR),
        "summa": follows(AMOUNT),
        **under("beviljat", each("mellanrubrik punkt", UNUSED)),
        "beviljat.stycke": follows(rf"Beviljat belopp är högst {AMOUNT} för <typed>\."),
        **under("andring", each("mellanrubrik stycke punkt", UNUSED)),
        **under("skal", PROSE),
        "nu.text": standing(
            r"Överenskommelsen skickas separat\. "
            r"Den ska vara undertecknad innan insatsen börjar och innan något betalas ut\.",
            r"Kontakta oss om ni vill ändra insatsens upplägg efter beslutet\.",
        ),
        "overklagande": standing(
            r"Beslutet kan prövas genom laglighetsprövning .+ det grundas på\. Överklagandet skickas till <typed>\. "
            r"Sista dagen att överklaga det här beslutet är den 17 mars 2027\."
        ),
        "underskrift.roll": follows(ROLE),
    },
    "overenskommelse": {
        **COMMON,
        "dokumenttyp": standing("Överenskommelse"),
        "organ": standing("Kansliet"),
        "rubrik": follows("Överenskommelse om insatsen <typed>"),
        **each("huvudman.namn huvudman.orgnr huvudman.adress insats inriktning", TYPED),
        "kontakter.forbund": follows(f"<typed>, {ROLE}(?: <typed>)*"),
        "kontakter.huvudman": follows("<typed>(?:,? <typed>)*"),
        **under("atagande", each("mellanrubrik punkt", UNUSED)),
        "atagande.stycke": follows(
            rf"Förbundet åtar sig att finansiera insatsen <typed> med högst {AMOUNT}\.",
            f"Insatsägaren åtar sig att genomföra insatsen från den {DAY_IN_WORDS} till och med den {DAY_IN_WORDS}, "
            r"enligt ansökan och på de villkor som följer\.",
        ),
        **under("allmanna_villkor", {name: setting(text) for name, text in GENERAL_CLAUSES.items()}),
        "allmanna_villkor.andring": standing(
            setting(GENERAL_CLAUSES["andring"])[0].pattern + " Förbundets kansli kan medge .+ högst 10 procent .+"
        ),
        "bilaga": follows(
            rf"Bilaga 1 är ansökan <typed> \(dnr 2027/\d{{4}}, inkommen den {DAY_IN_WORDS}\), "
            r"med de bilagor som hör till den\."
        ),
        "period": follows(f"{DAY_IN_WORDS} – {DAY_IN_WORDS}"),
        "beslutet": follows(f"Styrelsen, § 5 den {MEETING_DAY}"),
        **each("beviljat utbetalningar_summa", follows(AMOUNT)),
        **under("beviljat_per_ar", BY_YEAR),
        "budgeten_visar_aren": follows("Ja"),
        **under("andring", each("mellanrubrik stycke punkt", UNUSED)),
        "forlanger": UNUSED,
        **under("mal", each("mal indikator varde", TYPED)),
        **under("budget", BY_YEAR | {"kostnad": standing("Medfinansiering"), "summa": UNUSED}),
        "rapporter.dag": assumed("report_dates", "2027-08-15|2028-02-29"),
        "rapporter.slag": follows("Lägesrapport|Slutrapport"),
        "utbetalningsvillkor": assumed(
            "payment_rhythm",
            r"Medlen betalas ut (varje år i förskott), efter rekvisition från insatsägaren\. "
            r"Insatsägaren anger kontot i rekvisitionen\.",
        ),
        "utbetalningar.dag": assumed("payment_rhythm", DAY),
        "utbetalningar.belopp": follows(AMOUNT),
        **under("villkor", PROSE),
        "villkor.punkt": standing(*(re.escape(line.removeprefix("- ")) for line in USUAL_TERMS.splitlines())),
        "underskrifter.part": TYPED,
        "underskrifter.ort_datum": BY_HAND,
        "underskrifter.namn": TYPED + assumed("our_signatory", f"<typed>, {ROLE}"),
    },
}
