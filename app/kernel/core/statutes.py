"""Every provision that Klubba cites to users, and the version that was read. Pure.

The source of docs/reference/statutes.md. Texts write their citations out in full, and
tests/architecture/test_citations.py finds them and fails for one that has no row here.
"""

from collections.abc import Mapping
from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Statute:
    """A statute, with what each cited provision says."""

    title: str
    names: tuple[str, ...]  # as texts write it, in lower case
    read_through: str | None  # the latest amendment in the text that was read; None: not read
    provisions: Mapping[str, str]
    remark: str = ""


STATUTES = (
    Statute(
        "Lag (2003:1210) om finansiell samordning av rehabiliteringsinsatser",
        ("lag (2003:1210)", "lagen (2003:1210)", "lagen om finansiell samordning"),
        "SFS 2023:644",
        {
            "2 §": "Initiatives are for people who need coordinated rehabilitation, and aim at their ability to work.",
            "3 §": "Försäkringskassan, Arbetsförmedlingen, a region and a kommun must take part.",
            "5 §": "Försäkringskassan pays half, the regions a quarter and the kommuner a quarter. "
            "Klubba calls the first share the state's.",
            "5 a §": "A kommun outside the regions also pays a region's share.",
            "7 §": "The association's six tasks. It may not decide individuals' benefits or rights, or serve them.",
            "9 §": "What the charter must state, such as qualified majorities and where notices are posted.",
            "10 §": "Each member has a ledamot and an ersättare. The board decides, and may delegate a group of "
            "matters, with three exceptions. Delegated decisions are reported to it.",
            "13 §": "A term is four years, unless the charter makes it shorter.",
            "15 §": "When a ledamot resigns, an ersättare of the same member steps in for the rest of the term, in "
            "the order that was set at the election.",
            "17 §": "The board elects a chair and one or two vice chairs among its ledamöter.",
            "19 §": "Applies parts of kommunallagen to the board. The justering is announced at every member kommun "
            "and region. The budget meeting is public.",
            "19 a §": "The board may allow remote attendance by video, or for special reasons by sound only.",
            "21 §": "Applies parts of kommunallagen to the finances.",
            "23 §": "The budget is adopted by 30 November, after consulting the members.",
            "24 §": "The årsredovisning is prepared within three months, under lag (2018:597).",
            "26 §": "Audit. Each member decides on discharge.",
            "28 §": "A member of a participating kommun or region may appeal under 13 kap. kommunallagen.",
        },
    ),
    Statute(
        "Kommunallag (2017:725)",
        ("kommunallagen",),
        "SFS 2023:708",
        {
            "4 kap. 25 §": "A member may abstain. The chair must vote when that is needed to decide the matter.",
            "4 kap. 27 §": "Whoever took part in a decision may enter a reservation before the meeting closes.",
            "5 kap. 54 §": "A vote is open, except in elections and appointments of staff.",
            "5 kap. 55 §": "A simple majority decides, unless a statute says otherwise.",
            "5 kap. 56 §": "The chair breaks a tie. In elections and appointments of staff, the lot does.",
            "5 kap. 67 §": "The minutes show motions, their order, votes, decisions, who took part, how they voted "
            "in open votes, and reservations.",
            "5 kap. 69 §": "The minutes are attested within fourteen days, in the way that the body has decided.",
            "6 kap. 26 §": "Somebody who is called to a meeting may be allowed to speak, but not to decide. "
            "Cited for comparison.",
            "6 kap. 27 §": "More than half of the members must be present.",
            "6 kap. 28 §": "The grounds of jäv for an elected representative: four points since SFS 2022:638.",
            "6 kap. 28 § 1": "The person or somebody close is a party, or is affected to a not insignificant extent.",
            "6 kap. 28 § 2": "The person or somebody close is or has been a representative or agent of such a one.",
            "6 kap. 28 § 3": "The matter is supervision of municipal work that the person is tied to.",
            "6 kap. 28 § 4": "Another special circumstance puts the person's impartiality in question.",
            "6 kap. 30 §": "Whoever is jävig may neither take part nor be present. The body decides a question of jäv.",
            "6 kap. 33 §": "Applies 5 kap. 53–56 §§ to a board's decisions.",
            "6 kap. 35 §": "Applies 5 kap. 65–67 and 69 §§ and 8 kap. 12 § to a board's minutes.",
            "8 kap. 9 §": "A kommun or region has a notice board on its website. Cited for comparison.",
            "8 kap. 10 §": "What that notice board must contain. Cited for comparison.",
            "8 kap. 11 §": "What else it may contain. Cited for comparison.",
            "8 kap. 12 §": "The justering is announced by the second day, with where the minutes are and the day of "
            "the notice. The notice stays up until the time to appeal has ended.",
            "8 kap. 14 §": "The proposed budget is on the website from when the meeting is announced.",
            "11 kap. 5 §": "The budget's income must exceed its costs.",
            "13 kap.": "Laglighetsprövning: a written appeal to förvaltningsrätten, which names the decision and the "
            "circumstances that it rests on.",
            "13 kap. 5 §": "Three weeks from the notice, which must be up for the whole time.",
            "13 kap. 14 §": "A decision may be carried out before it has legal force, unless special reasons speak "
            "against it.",
            "13 kap. 15 §": "After a final annulment, the body that decided puts right what has been carried out, as "
            "far as it can and without undue delay.",
        },
        "It binds a samordningsförbund where lag (2003:1210) says so. That law's 19, 21 and 28 §§ lead to every row "
        "below, directly or through 6 kap. 33 and 35 §§, except those cited for comparison.",
    ),
    Statute(
        "Förvaltningslag (2017:900)",
        ("förvaltningslagen",),
        "SFS 2019:981",
        {
            "2 §": "16–20 and 23–49 §§, among others, do not apply at authorities in kommuner and regions to matters "
            "that are appealed by laglighetsprövning.",
            "16 §": "The grounds of jäv for whoever handles a matter for an authority.",
            "17 §": "Whoever is jävig may not handle the matter or be present when it is decided.",
            "18 §": "Jäv must be reported at once, and the authority tries the question.",
            "32 §": "A decision that affects somebody gives its reasons.",
            "33 §": "A party is told of the decision, and of how to appeal if the party may.",
            "36 §": "The deciding authority may correct an obvious error of writing, arithmetic or the like.",
            "43 §": "An appeal is written, addressed to the higher instance and handed to the deciding authority.",
            "44 §": "It must arrive within three weeks from when the appellant received the decision.",
        },
        "Neither this law nor lag (2003:1210) says whether the exception in 2 § covers a samordningsförbund. If it "
        "does, 16–18, 32, 33 and 36 §§ are only a model for the board's decisions, so they are cited for comparison. "
        "A refusal to release a record is appealed in another way, so 43 and 44 §§ are not affected.",
    ),
    Statute(
        "Offentlighets- och sekretesslag (2009:400)",
        ("offentlighets- och sekretesslagen", "osl"),
        "SFS 2024:191",
        {
            "4 kap. 1 §": "It should be apparent when information was added to a record, changed or disposed of.",
            "4 kap. 2 §": "An authority describes its records, and the secrecy provisions that it usually applies.",
            "5 kap. 1 §": "Records are registered as soon as they have arrived or been drawn up, with exceptions.",
            "5 kap. 2 §": "The register shows date, number, sender or recipient, and subject. The last two are left "
            "out where that is needed to keep it public.",
            "5 kap. 5 §": "A secrecy mark states the provision, the date and the authority.",
            "6 kap. 3 §": "Whoever is refused is told that the authority can try the question, and that an appeal "
            "needs its written decision.",
            "6 kap. 7 §": "A refusal to release a record can be appealed.",
            "6 kap. 8 §": "The appeal goes to kammarrätten.",
            "21 kap. 1 §": "Secrecy for health and sexual life, if considerable harm must be assumed. It does not "
            "cover what is included in a decision.",
            "21 kap. 7 §": "Secrecy for personal data that can be assumed to be processed unlawfully once released.",
        },
        "The word samordningsförbund is not in the law. Klubba's examples are from 21 kap., which is not tied to a "
        "kind of authority. 25 kap. 1 §, 26 kap. 1 § and 28 kap. 1 § apply in health care, social services and "
        "social insurance, and by 7 kap. 2 § secrecy follows information to another authority only where a "
        "provision says so.",
    ),
    Statute(
        "Tryckfrihetsförordning (1949:105)",
        ("tryckfrihetsförordningen",),
        "SFS 2022:1524",
        {
            "2 kap. 4 §": "A record is public if an authority holds it and it has arrived or been drawn up there.",
            "2 kap. 10 §": "A record is drawn up when it is sent, and minutes as a rule when they are attested.",
        },
    ),
    Statute(
        "Arkivlag (1990:782)",
        ("arkivlagen (1990:782)", "arkivlagen 1990:782", "arkivlagen"),
        "SFS 2019:866",
        {
            "3 §": "An authority's public records form its archive, which is to be preserved.",
            "6 §": "The authority draws up a description and an inventory of its archive.",
            "10 §": "Public records may be disposed of, if what remains serves the archive's purposes.",
        },
    ),
    Statute(
        "Lag (2018:597) om kommunal bokföring och redovisning",
        ("lag (2018:597)", "lagen (2018:597)"),
        "SFS 2023:643",
        {
            "4 kap. 4 §": "The accounting principles. A year's opening balance agrees with the last closing balance.",
            "9 kap. 4 §": "A note gives the principles for valuing assets, provisions and debts.",
            "9 kap. 9 §": "A note gives the average useful life of each item of tangible fixed assets.",
            "9 kap. 10 §": "A note gives the reasons if an intangible asset's useful life is over five years.",
            "11 kap. 6 §": "Sick leave is disclosed, unless the last two years' staff averaged ten or fewer.",
            "11 kap. 11 §": "The report says how a negative balanskravsresultat is restored, and earlier ones were.",
        },
        "Lag (2003:1210) 24 § applies it to preparing the årsredovisning. It does not mention the seven years for "
        "which accounts are kept (3 kap. 13 §) or the delårsrapport (13 kap. 1 §); Klubba follows both all the same.",
    ),
    Statute(
        "Lag (2018:218) med kompletterande bestämmelser till EU:s dataskyddsförordning",
        ("lag (2018:218)", "lagen (2018:218)"),
        "SFS 2022:444",
        {"3 kap. 10 §": "Without consent, a personnummer is processed only where that is clearly justified."},
    ),
    Statute(
        "Lag (2018:1937) om tillgänglighet till digital offentlig service",
        ("lag (2018:1937)", "lagen om tillgänglighet till digital offentlig service (2018:1937)"),
        "SFS 2022:1492",
        {
            "10 §": "A public body's digital service must meet the requirements in the regulations.",
            "13 §": "It has an accessibility statement, with a way to report faults.",
        },
        "The regulations, which set the technical requirements and the statement's contents, were not read.",
    ),
    Statute(
        "Lag (1930:173) om beräkning av lagstadgad tid",
        ("lag (1930:173)",),
        "SFS 2022:931",
        {
            "1 §": "A time in weeks ends on the weekday on which it began.",
            "2 §": "A last day on a Saturday, Sunday, public holiday, midsommarafton, julafton or nyårsafton moves to "
            "the next working day.",
        },
    ),
    Statute(
        "Förordning (EU) 2016/679, dataskyddsförordningen",
        ("eu:s dataskyddsförordning", "dataskyddsförordningen"),
        None,
        {
            "artikel 5.1 c": "Leaving personal data out of published minutes.",
            "artikel 6.1 a": "Consent as a legal ground.",
            "artikel 6.1 c": "A legal obligation as a legal ground.",
            "artikel 6.1 e": "A task in the public interest as a legal ground.",
            "artikel 13": "Whom to ask about personal data.",
            "artikel 28": "Processors.",
            "artikel 30": "The record of processing.",
            "artikel 33": "Reporting a personal data breach within 72 hours.",
            "artikel 37": "The data protection officer.",
        },
    ),
    Statute(
        "Förordning (EU) 2023/2831, om stöd av mindre betydelse",
        ("förordning (eu) 2023/2831",),
        None,
        {},
        "Cited for the ceiling of 300 000 euro in three years.",
    ),
)

_INTRODUCTION = """# Statutes that Klubba cites

Generated from `app/kernel/core/statutes.py` by `make docs`. It lists every provision that a page, document, e-mail, the
handbook or the [table of rules](rules.md) cites; a test fails for a citation that is missing here.

The Swedish statutes were read in copies of the government's consolidated texts from May 2024 (GitHub
`mttias/swedish-laws`). Later amendments, preparatory works and case law were not read. The summaries were written by a
language model and are not a lawyer's opinion."""


def render_markdown() -> str:
    """Render the contents of docs/reference/statutes.md."""
    blocks = [_INTRODUCTION]
    for statute in STATUTES:
        version = f"Read as amended up to {statute.read_through}." if statute.read_through else "**Not read.**"
        blocks += [f"## {statute.title}", f"{version} {statute.remark}".strip()]
        if statute.provisions:
            heading = "What it says" if statute.read_through else "Cited for"
            rows = [f"| {provision} | {summary} |" for provision, summary in statute.provisions.items()]
            blocks.append("\n".join([f"| Provision | {heading} |", "|---|---|", *rows]))
    return "\n\n".join(blocks) + "\n"
