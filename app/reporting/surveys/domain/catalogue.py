"""The national indicators, their questions, scales and groups: what a new survey starts from. Pure.

Indicators and questions are those of ``SOURCE``; docs/reference/surveys.md has the citation.
"""

from dataclasses import dataclass

from app.reporting.surveys.domain.survey import AskedQuestion, Group

SOURCE = "Indikatorer för finansiell samordning, Nationella Nätverket för Samordningsförbund (NNS)"
NOT_QUOTED = (
    "Frågorna är återgivna i andra hand. Svarsalternativen Aldrig, Sällan, Ibland och Inte alls är "
    "Klubbas ord, liksom förklaringarna under frågorna. Remittenter har inga egna frågor: "
    "de får personalens fråga om indikator 6."
)

REGISTER_STUDY = 11  # no survey measures it, and the source gives it no wording
INDICATORS = {
    1: "Deltagare känner att de insatser som erbjuds är organiserade runt deras behov (personcentrerade)",
    2: "Deltagarna upplever inflytande över rehabiliteringsprocessen",
    3: "En möjlighet att låta rehabiliteringsprocessen få ta den tid som behövs utifrån varje "
    "deltagares förutsättningar",
    4: "Deltagare upplever att det finns någon som håller samman och stödjer den enskildes "
    "samordnade rehabiliteringsprocess",
    5: "Deltagaren upplever att den kan hantera egna symtom och funktionsnedsättning samt att den "
    "har fått stöd från myndigheterna i att leva med detta",
    6: "När insatser avslutas i en samordnad rehabiliteringstjänst upplever deltagaren att det "
    "finns en planering/tjänster som tar vid, och att de levereras utan onödigt dröjsmål",
    7: "Det har skett en stegförflyttning närmare arbetsmarknaden/egen försörjning där deltagaren varit med i arbetet",
    8: "Personalen upplever att andra medarbetare/professionella i andra myndigheter respekterar "
    "deras kunskap, roller och arbetssätt",
    9: "Att det systematiskt tillvaratas erfarenheter, kunskaper och synpunkter såväl från "
    "enskilda deltagare/brukare och från brukarorganisationer eller grupper av deltagare",
    10: "Samordnade insatser inkluderar även andra aktörer i samhället, företag, ideella krafter "
    "och föreningsliv i det löpande arbetet på ett strukturerat sätt",
    REGISTER_STUDY: "Registerstudie",
    12: "En struktur har skapats vars huvuduppgifter är att strategiskt initiera, upprätthålla och "
    "underhålla relationer",
    13: "Samordnad verksamhet har ett sektorsövergripande arbetssätt och synsätt",
    14: "Det finns en klar och tydlig strategi för uppföljning och utvärdering av myndighetsgemensamma insatser",
    15: "Insikter från samverkan leder till att nya typer av förebyggande insatser utvecklas så "
    "att behov av samordnad rehabilitering inte behöver bli aktuell om individer får insatser "
    "mycket tidigare och på ett annorlunda sätt",
    16: "En värdegrund utifrån mänskliga rättigheter såsom jämställdhet, mångfald och jämlikhet "
    "genomsyrar den lokala samverkanskulturen",
}

GROUPS = (
    Group("ongoing", "Deltagare, pågående", asks_gender=True),
    Group("ended", "Deltagare, vid avslut", asks_gender=True),
    Group("staff", "Personal"),
    Group("managers", "Parternas chefsgrupp"),
    Group("referrers", "Remittenter"),
    Group("board", "Styrelse"),
)
PARTICIPANTS = ("ongoing", "ended")


@dataclass(frozen=True, slots=True)
class Scale:
    """Answers from the lowest to the highest, and how many of the highest make the key figure."""

    answers: tuple[str, ...]
    positive: int


OFTEN = Scale(("Aldrig", "Sällan", "Ibland", "Ofta", "För det mesta", "Alltid"), 2)
MUCH = Scale(("Inte alls", "Till liten del", "Delvis", "Till stor del", "Till mycket stor del", "Helt och hållet"), 2)
YES = Scale(("Nej", "Ja"), 1)
SCALES = {"often": OFTEN, "much": MUCH, "yes": YES}
_MUCH_OF_THREE = Scale(MUCH.answers, 3)


def _build_question(key: str, scale: Scale, text: str, help_text: str = "") -> AskedQuestion:
    """Return a question whose key is "indicator.group", with ".2" for the indicator's second."""
    indicator, group, *_ = key.split(".")
    return AskedQuestion(key, group, text, scale.answers, scale.positive, int(indicator), help_text)


_IF_PLANNED = "Svara bara om ni har börjat planera."
_COPING = "Har det stöd du fått hjälpt dig att utveckla sätt att hantera din situation?"
_READY = "Känner du dig mer redo att kunna arbeta eller studera jämfört med innan du fick kontakt med oss?"
_PLANNED = "Finns det en tillräcklig planering för vad som ska hända efter att detta stöd upphör?"
_STRUCTURES = "Har ni strukturer för att initiera, upprätthålla och underhålla relationer mellan inblandade aktörer?"
_STATISTICS = "Används könsuppdelad statistik i planering, beslut och prioriteringar?"

QUESTIONS = (
    _build_question("1.ongoing", OFTEN, "Får du stödet på ett sätt som är till stor nytta för dig?"),
    _build_question("2.ongoing", OFTEN, "Är du med och bestämmer vilket stöd du skall få?"),
    _build_question("3.ongoing", OFTEN, "Får stödet ta den tid du behöver?"),
    _build_question("4.ongoing", YES, "Stödjer insatsen dig i kontakten med myndigheterna och vården?"),
    _build_question("5.ongoing", MUCH, _COPING),
    _build_question("7.ongoing", _MUCH_OF_THREE, _READY),
    _build_question("9.ongoing", MUCH, "Tar personalen tillvara dina erfarenheter, kunskaper och synpunkter?"),
    _build_question("1.ended", OFTEN, "Har du fått stöd på ett sätt som är till stor nytta för dig?"),
    _build_question("2.ended", OFTEN, "Har du fått vara med och bestämma vilket stöd som du får/har fått?"),
    _build_question("3.ended", OFTEN, "Har stödet fått ta den tid du behövt?"),
    _build_question("4.ended", YES, "Har insatsen stöttat dig i kontakten med myndigheterna och vården?"),
    _build_question("5.ended", MUCH, _COPING),
    _build_question("7.ended", _MUCH_OF_THREE, _READY),
    _build_question("9.ended", MUCH, "Har personalen tagit tillvara dina erfarenheter, kunskaper och synpunkter?"),
    _build_question(
        "6.ended", YES, "Har ni påbörjat en planering för vad som skall hända efter att nuvarande stöd har upphört?"
    ),
    _build_question("6.ended.2", MUCH, _PLANNED, _IF_PLANNED),
    _build_question("6.ended.3", MUCH, "Kommer det som är planerat att påbörjas inom rimlig tid?", _IF_PLANNED),
    _build_question("3.staff", OFTEN, "Får stödet som ni ger ta den tid som behövs?"),
    _build_question("6.staff", MUCH, _PLANNED),
    _build_question("8.staff", OFTEN, "Upplever du att de du samverkar med hos andra myndigheter lyssnar på dig?"),
    _build_question(
        "8.staff.2", OFTEN, "Upplever du att de du samverkar med hos andra myndigheter vet vad du kan tillföra?"
    ),
    _build_question(
        "9.staff", MUCH, "Tas erfarenheter, kunskaper och synpunkter från deltagare systematiskt tillvara?"
    ),
    _build_question(
        "10.staff",
        MUCH,
        "Har ni rutiner för att samarbeta med andra aktörer i arbetet när det gäller insatser för deltagarna?",
    ),
    _build_question("12.staff", MUCH, _STRUCTURES),
    _build_question(
        "13.staff",
        MUCH,
        "Omfattas det synsätt ni har angående människors resurser och möjligheter av alla i den samordnade insatsen?",
    ),
    _build_question(
        "13.staff.2", MUCH, "Fungerar de olika arbetssätt ni har i den samordnade insatsen bra tillsammans?"
    ),
    _build_question(
        "16.staff", MUCH, "Har ni rutiner för att arbeta med jämställdhet, jämlikhet och mångfald i insatsen?"
    ),
    _build_question(
        "16.staff.2", MUCH, "Avsätts tid för lärande och reflektion kopplat till jämställdhet, jämlikhet och mångfald?"
    ),
    _build_question(
        "9.managers",
        MUCH,
        "Tas erfarenheter, kunskaper och synpunkter från brukarorganisationer systematiskt tillvara?",
    ),
    _build_question(
        "9.managers.2", MUCH, "Medverkar individer med samordnade rehabiliteringsbehov i utvecklingen av insatsen?"
    ),
    _build_question(
        "10.managers",
        MUCH,
        "Har er samverkansgrupp ett strukturerat samarbete med aktörer utöver de som är medlemmar"
        " i samordningsförbundet?",
    ),
    _build_question("12.managers", MUCH, _STRUCTURES),
    _build_question(
        "15.managers",
        MUCH,
        "Används erfarenheter från förbundsfinansierade insatser som underlag för fortsatt "
        "utveckling av samordnad arbetslivsinriktad rehabilitering?",
    ),
    _build_question(
        "15.managers.2",
        MUCH,
        "Har erfarenheter från er samverkan lett till att förebyggande insatser utvecklas med "
        "avsikten att samordnad rehabilitering inte ska bli aktuell?",
    ),
    _build_question("16.managers", MUCH, _STATISTICS),
    _build_question(
        "16.managers.2",
        MUCH,
        "Har ni integrerat jämställdhet, jämlikhet och mångfald i den samverkan som stöds av samordningsförbundet?",
    ),
    _build_question("12.board", MUCH, _STRUCTURES),
    _build_question(
        "14.board",
        MUCH,
        "Har ni en strategi för hur ni arbetar med uppföljning och utvärdering av de samordnade "
        "rehabiliteringsinsatserna?",
    ),
    _build_question(
        "14.board.2",
        MUCH,
        "Använder ni uppföljning och utvärdering som underlag för att utveckla de samordnade "
        "rehabiliteringsinsatserna?",
    ),
    _build_question("16.board", MUCH, _STATISTICS),
    _build_question(
        "16.board.2", MUCH, "Har ni integrerat jämställdhet, jämlikhet och mångfald i förbundets verksamhetsplanering?"
    ),
)
# The source wants the referrers' view on indicator 6, and has no question to them.
SUGGESTED = (AskedQuestion("own.referrers", "referrers", _PLANNED, MUCH.answers, MUCH.positive, 6),)
NATIONAL = {question.key: question for question in QUESTIONS}


def is_national(question: AskedQuestion) -> bool:
    """Say whether a question is asked and counted as the catalogue has it."""
    national = NATIONAL.get(question.key)
    wording = (question.text, question.answers, question.positive)
    return national is not None and wording == (national.text, national.answers, national.positive)
