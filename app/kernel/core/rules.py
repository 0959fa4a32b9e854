"""The legal and customary rules that Klubba enforces; the source of docs/reference/rules.md. Pure.

Each id is cited, after the word rule, in the code that enforces it and in the test that guards it.
None of this is legal advice. Whatever the charter or the rules of procedure may decide is a
setting with a default.
"""

from dataclasses import dataclass
from enum import StrEnum
from itertools import chain


class Level(StrEnum):
    """What happens when a rule is violated."""

    ERROR = "stoppas"
    WARNING = "varning"
    SETTING = "inställning"
    NOTED = "antecknas"


@dataclass(frozen=True, slots=True)
class Rule:
    """A row of the table. ``id`` may be two ids joined by a slash; ``kept_in`` is a module path."""

    id: str
    text: str
    source: str
    levels: tuple[Level, ...]
    kept_in: str

    @property
    def ids(self) -> tuple[str, ...]:
        return tuple(self.id.split("/"))


E, W, S, N = Level.ERROR, Level.WARNING, Level.SETTING, Level.NOTED


ASSOCIATION: tuple[Rule, ...] = (
    Rule(
        "F1",
        "Förbundet har medlemmar av fyra slag: Arbetsförmedlingen, Försäkringskassan, minst en "
        "region och minst en kommun. För en kommun som inte ingår i någon region behövs ingen "
        "region.",
        "lag (2003:1210) 3 §",
        (W,),
        "association.organisation.domain.seats",
    ),
    Rule(
        "F9",
        "Varje medlem har minst en ledamot och en ersättare i styrelsen, lika många av varje, och "
        "ingen person företräder två medlemmar.",
        "lag (2003:1210) 10 §; att ingen företräder två medlemmar är praxis",
        (W,),
        "association.organisation.domain.seats",
    ),
    Rule(
        "F10",
        "Styrelsen väljer bland sina ledamöter en ordförande och en eller två vice ordförande. Fler kan inte "
        "registreras samtidigt, och det påpekas när någon av dem saknas.",
        "lag (2003:1210) 17 §",
        (E, W),
        "association.organisation.domain",
    ),
    Rule(
        "F11",
        "Ett uppdrag gäller en mandatperiod på högst fyra år. Bara den vars uppdrag gäller på "
        "sammanträdesdagen kan antecknas som närvarande ledamot eller ersättare.",
        "lag (2003:1210) 13 §, förbundsordningen",
        (W, S),
        "meetings.minutes.services",
    ),
    Rule(
        "F12",
        "När en ledamot avgår under mandattiden inträder samma medlems ersättare, i den bestämda ordningen, som "
        "ledamot för resten av mandattiden. En annan medlems ersättare kan inte inträda.",
        "lag (2003:1210) 15 §",
        (E,),
        "association.organisation.domain.seat_takeover",
    ),
    Rule(
        "F28",
        "Den som är medlem i en kommun eller region som ingår i förbundet får överklaga. "
        "Förbundets medlemmar får det inte.",
        "lag (2003:1210) 28 §, kommunallagen 13 kap.",
        (S,),
        "association.organisation.domain.charter",
    ),
)

ATTENDANCE: tuple[Rule, ...] = (
    Rule(
        "SUM",
        "Kallelsen skickas minst så många dagar före sammanträdet som arbetsordningen säger. En "
        "skickad kallelse är låst, en ny är en ny version som visar vad som har ändrats.",
        "arbetsordningen",
        (W,),
        "meetings.agenda.domain.summons",
    ),
    Rule(
        "F13/K11",
        "Styrelsen är beslutsför när fler än hälften av platserna för ledamöter är besatta av "
        "tjänstgörande, räknat för varje paragraf. Vakanta platser räknas med. Annars kan paragrafen bara innehålla "
        "information, ajournering eller bordläggning.",
        "kommunallagen 6 kap. 27 §, genom lag (2003:1210) 19 §",
        (E,),
        "association.organisation.domain.quorum",
    ),
    Rule(
        "F16",
        "För var och en antecknas om deltagandet sker i rummet, på distans med ljud och bild "
        "eller med enbart ljud. Distans kräver att protokollet anger det beslut som tillåter det, "
        "och enbart ljud dessutom ett skäl. Allt skrivs ut i protokollet, "
        "i en enda mening när alla deltar på distans.",
        "lag (2003:1210) 19 a §",
        (E,),
        "meetings.minutes.domain.attendance",
    ),
    Rule(
        "K10",
        "Adjungerade och gäster tjänstgör aldrig. Närvaro kan gälla vissa paragrafer eller del av en paragraf.",
        "arbetsordningen; jämför kommunallagen 6 kap. 26 §",
        (E,),
        "meetings.minutes.domain.attendance",
    ),
    Rule(
        "SUB",
        "Ersättare tjänstgör i den beslutade ordningen, först för den egna medlemmen. Den som har "
        "lämnat sammanträdet av annat skäl än jäv och tjänstgör igen påpekas.",
        "arbetsordningen",
        (W,),
        "association.organisation.domain.substitute_order",
    ),
    Rule(
        "K12",
        "Den som är jävig är frånvarande vid paragrafen: tjänstgör inte och justerar den inte. "
        "Den som prövas och inte är jävig behåller sin plats. Båda skrivs ut i protokollet.",
        "kommunallagen 6 kap. 28 och 30 §§, genom lag (2003:1210) 19 §",
        (E,),
        "meetings.minutes.domain.attendance",
    ),
    Rule(
        "K13",
        "Jäv föreslås när någon står i ansökan eller arbetar hos sökanden, en medfinansiär eller "
        "insatsägaren. Det gäller styrelsen, beredande grupper och tjänstemän.",
        "kommunallagen 6 kap. 28 § för styrelsen; jämför förvaltningslagen 16–18 §§ för andra",
        (W,),
        "funding.preparation.domain",
    ),
    Rule(
        "K14",
        "Jäv minskar antalet närvarande. Kravet på beslutsförhet sänks inte av det.",
        "kommunallagen 6 kap. 27 §, genom lag (2003:1210) 19 §",
        (E,),
        "meetings.minutes.domain.attendance",
    ),
)

DECISIONS: tuple[Rule, ...] = (
    Rule(
        "F14",
        "Vid lika röstetal avgör ordförandens utslagsröst. I val och ärenden om anställning avgör lotten i stället.",
        "kommunallagen 6 kap. 33 § och 5 kap. 56 §, genom lag (2003:1210) 19 §",
        (E,),
        "meetings.minutes.domain.voting",
    ),
    Rule(
        "F15",
        "Beslut fattas med enkel majoritet av de avgivna rösterna. Kvalificerad majoritet gäller "
        "bara där förbundsordningen säger det.",
        "kommunallagen 5 kap. 55 § och 6 kap. 33 §, lag (2003:1210) 9 och 19 §§, förbundsordningen",
        (S,),
        "meetings.minutes.domain.voting",
    ),
    Rule(
        "OPEN",
        "En omröstning är öppen, utom i ärenden om val eller anställning. En sluten omröstning om ja eller nej "
        "påpekas, men kan antecknas.",
        "kommunallagen 5 kap. 54 § och 6 kap. 33 §, genom lag (2003:1210) 19 §",
        (W,),
        "meetings.minutes.domain.voting",
    ),
    Rule(
        "K1",
        "Den som avstår från att rösta och den som inte deltar i beslutet antecknas var för sig. "
        "Ordföranden kan inte avstå när röstetalet är lika.",
        "kommunallagen 4 kap. 25 §, genom lag (2003:1210) 19 §",
        (E,),
        "meetings.minutes.domain.voting",
    ),
    Rule(
        "K2",
        "Den som har deltagit i beslutet kan reservera sig innan sammanträdet avslutas. En "
        "skriftlig motivering kan lämnas fram till justeringen.",
        "kommunallagen 4 kap. 27 §, genom lag (2003:1210) 19 §",
        (E,),
        "meetings.minutes.domain.voting.reservations",
    ),
    Rule(
        "K3",
        "Yrkanden som inte återtagits, i vilken ordning frågan ställdes och utfallet står i protokollet.",
        "kommunallagen 5 kap. 67 § och 6 kap. 35 §, genom lag (2003:1210) 19 §",
        (N,),
        "meetings.minutes.domain.voting",
    ),
    Rule(
        "F17/K16",
        "Delegationsbeslut och brådskande beslut anger den delegation de bygger på, "
        "har egna nummerserier och anmäls vid nästa "
        "sammanträde. Verksamhetens mål, inriktning, omfattning och kvalitet får inte "
        "delegeras, inte heller yttranden över överklagade beslut.",
        "lag (2003:1210) 10 §, delegationsordningen",
        (E, W),
        "decisions.delegated.services",
    ),
    Rule(
        "PC",
        "Beslut per capsulam saknar stöd i lagen. Formen är avslagen tills "
        "förbundet slår på den, kräver svar om både formen och saken från varje ordinarie ledamot "
        "som sitter när beslutet fattas, och ett nej till formen stoppar den. Beslutet får eget "
        "nummer och dokument och anmäls vid nästa sammanträde.",
        "arbetsordningen; lag (2003:1210) 19 a § medger bara deltagande på distans",
        (S, E),
        "decisions.per_capsulam.services",
    ),
)

MINUTES: tuple[Rule, ...] = (
    Rule(
        "K6",
        "Protokollet kan inte låsas förrän varje beslutsparagraf har ett beslut. Det som saknas visas som en lista.",
        "kommunallagen 5 kap. 67 § och 6 kap. 35 §, genom lag (2003:1210) 19 §",
        (E, W),
        "meetings.minutes.domain.locking",
    ),
    Rule(
        "NUM",
        "Paragrafnummer löper för organ och kalenderår. De ges när protokollet låses, från en låst "
        "räknare, och ändras eller återanvänds aldrig.",
        "god ordning",
        (E,),
        "meetings.minutes.domain",
    ),
    Rule(
        "ATT",
        "Ordföranden, sekreteraren och de valda justerarna justerar samma låsta fil. Den som leder "
        "eller för protokollet vid vissa paragrafer, eller utses för dem, justerar dem. Ingen justerar två "
        "gånger, och ingen justerar en paragraf som den var jävig i.",
        "arbetsordningen; kommunallagen 5 kap. 69 § låter styrelsen bestämma hur protokollet justeras",
        (E,),
        "meetings.minutes.models",
    ),
    Rule(
        "K7",
        "Protokollet justeras senast fjorton dagar efter sammanträdet. Påminnelse från dag tio, "
        "försenat efter dag fjorton.",
        "kommunallagen 5 kap. 69 § och 6 kap. 35 §, genom lag (2003:1210) 19 §",
        (W,),
        "meetings.minutes.domain.signatures.signing_deadline",
    ),
    Rule(
        "UNL",
        "Låsta protokoll kan låsas upp innan alla har justerat. Då stryks justeringarna, orsaken "
        "antecknas och en ny version skapas. Efter justeringen låses ingenting upp.",
        "god ordning; jämför förvaltningslagen 36 § om rättelse",
        (E,),
        "meetings.minutes.services",
    ),
    Rule(
        "IMM",
        "En paragraf kan justeras omedelbart. Den får sitt nummer genast, och protokollet hänvisar till den.",
        "arbetsordningen; kommunallagen 5 kap. 69 § låter styrelsen bestämma hur protokollet justeras",
        (N,),
        "meetings.minutes.services",
    ),
)

NOTICES: tuple[Rule, ...] = (
    Rule(
        "F7",
        "Justeringen anslås hos varje kommun och region som är medlem, och på de anslagstavlor "
        "som förbundsordningen anger. Ingen sista dag för överklagande anges förrän alla "
        "medlemmarna har anslagit. Beviset om anslag har en rad för varje tavla.",
        "lag (2003:1210) 9 och 19 §§",
        (E, W),
        "decisions.notice_board.services",
    ),
    Rule(
        "K17",
        "Anslagstavlan är en egen offentlig sida som nås från startsidan utan inloggning.",
        "förbundets val; jämför kommunallagen 8 kap. 9 §",
        (E,),
        "decisions.notice_board.routes",
    ),
    Rule(
        "K18",
        "Anslagstavlan visar bara anslag: tillkännagivanden om justerade protokoll och om sammanträden.",
        "förbundets val; jämför kommunallagen 8 kap. 10 och 11 §§",
        (E,),
        "decisions.notice_board.queries",
    ),
    Rule(
        "K19",
        "Anslaget sätts upp senast andra dagen efter justeringen och anger var protokollet finns "
        "och vilken dag det sattes upp. Det kan varken ändras, tas bort eller tas ned i förtid.",
        "kommunallagen 6 kap. 35 § och 8 kap. 12 §, genom lag (2003:1210) 19 §",
        (E,),
        "decisions.notice_board.domain",
    ),
    Rule(
        "K20",
        "Tiden för överklagande är tre veckor från det sista anslaget hos medlemmarna. Sista "
        "dagen flyttas förbi helger, och anslaget tas ned dagen efter. Har det inte visats hela "
        "tiden anslås det på nytt. Ett anslag som allmänheten inte når räknas inte.",
        "lag (2003:1210) 28 §, kommunallagen 13 kap. 5 §, lag (1930:173) 1 och 2 §§",
        (E,),
        "decisions.notice_board.domain",
    ),
)

APPLICATIONS: tuple[Rule, ...] = (
    Rule(
        "F3",
        "Varje insats tjänar ändamålet med den finansiella samordningen och hör till förbundets uppgifter.",
        "lag (2003:1210) 2 och 7 §§",
        (E,),
        "funding.applying.domain",
    ),
    Rule(
        "F4/F6",
        "Ansökan innehåller inga personuppgifter om deltagare: ett personnummer i fri text "
        "stoppas. Åldrar utanför 16–64 år påpekas.",
        "dataskyddsförordningen; åldrarna är praxis och står inte i lagen",
        (E, W),
        "funding.applications.domain",
    ),
    Rule(
        "F5",
        "Minst två slags parter delar behovet; två kommuner räknas som ett slag. Kansliet kan "
        "godta färre med ett skäl.",
        "praxis; lag (2003:1210) 2 § kräver bara att insatserna är samordnade",
        (E,),
        "funding.applying.domain",
    ),
    Rule(
        "F31",
        "Ett förbund som självt söker som ägare av ett ESF-projekt varnas.",
        "vägledning om finansiell samordning",
        (W,),
        "funding.applying.domain",
    ),
    Rule(
        "TYPE",
        "En insats är individinriktad eller strukturövergripande, aldrig båda.",
        "vägledning om finansiell samordning",
        (E,),
        "funding.applications.domain",
    ),
    Rule(
        "DEMIN",
        "Statligt stöd under de senaste tre åren anges; taket är 300 000 euro.",
        "förordning (EU) 2023/2831",
        (W,),
        "funding.applying.domain",
    ),
    Rule(
        "PREP",
        "En beredande grupp lämnar ett yttrande per medlem: tillstyrkan, delvis tillstyrkan, "
        "avstyrkan, "
        "återremiss eller jäv. Andras yttranden visas när det egna är skickat, och det skickade "
        "är låst. Medlemmen kan ersätta sitt yttrande tills gruppen har tagit ställning. "
        "Gruppens ställningstagande är enigt, delat eller ofullständigt.",
        "god ordning",
        (E,),
        "funding.preparation.domain",
    ),
    Rule(
        "DEC",
        "Styrelsen beslutar, och en ansökan blir beviljad eller avslagen bara genom en justerad "
        "paragraf, ett beslut på delegation eller ett beslut per capsulam. "
        "Dessförinnan ser sökanden att ärendet bereds.",
        "lag (2003:1210) 7 och 10 §§",
        (E,),
        "decisions.matters.services",
    ),
    Rule(
        "FRAME",
        "Vid förslag och beslut visas årets ram minus beslutat och reserverat, år för år, och vad "
        "som är kvar om allt på dagordningen beviljas.",
        "god ekonomisk hushållning",
        (W,),
        "funding.rulings.domain",
    ),
    Rule(
        "PART",
        "Det som beviljas delvis är mindre än det sökta, och ingen rad något år är större.",
        "följer av ansökan",
        (E,),
        "funding.rulings.domain",
    ),
    Rule(
        "A5",
        "Ett avslag har skäl, och beslutsmeddelandet talar om hur man överklagar.",
        "god ordning; jämför förvaltningslagen 2, 32 och 33 §§",
        (E,),
        "funding.rulings.domain",
    ),
    Rule(
        "CHANGE",
        "En ändring av en insats beslutas som skillnaden mot det som gäller, och tar aldrig en rad "
        "under det som är utbetalt.",
        "god ekonomisk hushållning",
        (E,),
        "funding.applications.domain",
    ),
)

PAYMENTS: tuple[Rule, ...] = (
    Rule(
        "AGR",
        "En undertecknad överenskommelse finns innan insatsen börjar och innan något betalas ut.",
        "förbundets villkor",
        (E,),
        "funding.initiatives.services",
    ),
    Rule(
        "PAY",
        "En utbetalning granskas och attesteras av två olika personer, överstiger aldrig beviljat "
        "minus utbetalt plus återbetalt eller ett färdigredovisat års godtagna kostnad, gäller en faktura "
        "bara en gång och väntar medan en förfallen rapport saknas.",
        "intern kontroll",
        (E,),
        "funding.payments.services",
    ),
    Rule(
        "MOVE",
        "Kansliet får flytta en del av ett års belopp mellan kostnader. Mer beslutar styrelsen om.",
        "delegationsordningen",
        (S,),
        "funding.payments.domain",
    ),
    Rule(
        "BACK",
        "Medel som inte har använts begärs tillbaka eller räknas av när årets rapport är godkänd.",
        "förbundets villkor",
        (W,),
        "funding.payments.domain",
    ),
)

RESULTS: tuple[Rule, ...] = (
    Rule(
        "FLOW",
        "Pågående är de som fanns plus nya minus avslutade, per kön, och aldrig under noll.",
        "god ordning",
        (E,),
        "funding.reports.domain",
    ),
    Rule(
        "ENDS",
        "Orsakerna är lika många som de avslutade, per kön, och remitterade som de nya.",
        "god ordning",
        (E,),
        "funding.reports.domain",
    ),
    Rule(
        "SHARE",
        "Procent skrivs aldrig in: en andel har en del och en namngiven helhet.",
        "god ordning",
        (E,),
        "funding.figures.domain",
    ),
    Rule(
        "GOAL",
        "Varje mål bedöms, ett missat förklaras, och inget är öppet i en slutrapport.",
        "förbundets villkor",
        (E,),
        "funding.reports.domain",
    ),
    Rule(
        "LATE",
        "Insatsägaren påminns 14 dagar före en rapports sista dag, på dagen och 7 dagar efter.",
        "förbundets villkor",
        (W, S),
        "funding.reports.domain",
    ),
    Rule(
        "SMALL",
        "Utanför kansliet döljs grupper under fem personer eller tio svar, resultat som gäller var "
        "och en i en grupp, och tal som röjer dem.",
        "dataskyddsförordningen",
        (E, S),
        "funding.figures.domain",
    ),
    Rule(
        "MARGIN",
        "Ett resultat är högre eller lägre först bortom två procentenheter och ett svars vikt.",
        "god ordning",
        (W,),
        "reporting.indicators.domain",
    ),
    Rule(
        "ANON",
        "Enkäter sparar bara antal, aldrig ett svar, och visar inget innan de har stängts. Ett "
        "gott exempel visas först när en andra person har godkänt det.",
        "dataskyddsförordningen",
        (E,),
        "reporting.surveys.domain",
    ),
    Rule(
        "EVEN",
        "Ett mått är jämställt vid 40–60 procent av vardera könet, eller högst 20 procentenheters skillnad.",
        "god ordning",
        (E,),
        "reporting.goals.domain",
    ),
)

FINANCE: tuple[Rule, ...] = (
    Rule(
        "SPLIT",
        "Staten, genom Försäkringskassan, betalar hälften av medlemsbidragen, regionen en fjärdedel och kommunerna en "
        "fjärdedel efter en nyckel som är 100 procent. En kommun som inte ingår i någon region "
        "räknas också som region, och betalar ensam hälften. Delarna är hela kronor och blir "
        "summan.",
        "lag (2003:1210) 5 och 5 a §§",
        (E,),
        "finance.budget.domain",
    ),
    Rule(
        "F18",
        "Budgeten beslutas senast den 30 november efter samråd med medlemmarna. Påminnelse från den 1 oktober.",
        "lag (2003:1210) 23 §",
        (W,),
        "meetings.calendar.domain",
    ),
    Rule(
        "F19",
        "Sammanträdet där budgeten fastställs är offentligt. Kallelsen säger det, sammanträdet "
        "tillkännages på anslagstavlorna, och förslaget kan från då läsas utan inloggning.",
        "lag (2003:1210) 19 och 21 §§, kommunallagen 8 kap. 14 §",
        (E, W),
        "decisions.budget_meeting.services",
    ),
    Rule(
        "BOOKS",
        "Bokföring som inte går ihop läses inte in. Börjar året på andra belopp än det förra "
        "slutade på visas kontona och skillnaden.",
        "lag (2018:597) 4 kap. 4 §, genom lag (2003:1210) 24 §",
        (E, W),
        "finance.books.domain",
    ),
    Rule(
        "PLACE",
        "Varje konto med belopp står på precis en rad innan bokföringen används.",
        "god ordning",
        (E,),
        "finance.books.domain",
    ),
    Rule(
        "ADD",
        "Varje summa är lika med sina delar, och samma sak har samma belopp i alla tabeller. En "
        "halv krona per term är avrundning. Mer ska rättas eller förklaras i en not. Det gäller "
        "också noterna och balanskravsutredningen, och prövas i ören även när beloppen är i tkr.",
        "god redovisningssed",
        (E,),
        "finance.statements.domain",
    ),
    Rule(
        "LAST",
        "Jämförelsetalen är de som står i förra årets undertecknade årsredovisning.",
        "god redovisningssed",
        (W,),
        "finance.statements.domain",
    ),
    Rule(
        "PAID",
        "Det som är utbetalt till en insats för ett år är det som är bokfört på den.",
        "intern kontroll",
        (W,),
        "finance.statements.domain",
    ),
    Rule(
        "EQ",
        "Ett eget kapital över en viss del av årets medlemsbidrag påpekas.",
        "förbundets val",
        (W, S),
        "finance.statements.domain",
    ),
    Rule(
        "F20",
        "Årsredovisningen upprättas inom tre månader från årets slut. Påminnelse från den 1 mars.",
        "lag (2003:1210) 24 §",
        (W,),
        "meetings.calendar.domain",
    ),
    Rule(
        "F22",
        "Årsredovisningen undertecknas av de ordinarie ledamöterna, med funktion i styrelsen. För den "
        "som har avgått kan efterträdaren underteckna. En tjänstgörande ersättare kan underteckna på papper.",
        "praxis",
        (E,),
        "reporting.annual_report.services",
    ),
    Rule(
        "F25",
        "Varje medlem prövar ansvarsfriheten för styrelsen. Året är avslutat när alla har svarat.",
        "lag (2003:1210) 26 §",
        (N,),
        "reporting.annual_report.services",
    ),
)

RECORDS: tuple[Rule, ...] = (
    Rule(
        "O1",
        "Handlingar registreras utan dröjsmål. Efter en arbetsdag visas det som inte är registrerat som försenat.",
        "offentlighets- och sekretesslagen 5 kap. 1 §; en arbetsdag är praxis",
        (W,),
        "association.register.domain",
    ),
    Rule(
        "O2",
        "Varje handling har datum, nummer, avsändare eller mottagare och kort innehåll. Den som "
        "saknar behörighet ser inte sekretessmarkerade uppgifter.",
        "offentlighets- och sekretesslagen 5 kap. 2 §",
        (E,),
        "association.register.domain",
    ),
    Rule(
        "O3",
        "En sekretessmarkering anger bestämmelse, datum och vilken myndighet som gjort den. Den är en "
        "påminnelse: frågan prövas varje gång en handling begärs ut.",
        "offentlighets- och sekretesslagen 5 kap. 5 §",
        (E,),
        "association.register.domain",
    ),
    Rule(
        "O4",
        "Allt som läggs till eller ändras står i en logg som varken kan ändras eller tömmas.",
        "god ordning; jämför offentlighets- och sekretesslagen 4 kap. 1 §",
        (E,),
        "kernel.database.audit_log",
    ),
    Rule(
        "O5",
        "Protokollet blir allmän handling när det är justerat. Dessförinnan är det arbetsmaterial "
        "och syns inte utåt. Kallelsen blir det när den skickas.",
        "tryckfrihetsförordningen 2 kap. 10 §",
        (E,),
        "meetings.minutes.routes",
    ),
    Rule(
        "O7",
        "Ingen allmän handling gallras utan att en person anger grunden. Numret och datumet står kvar.",
        "arkivlagen 3 och 10 §§",
        (E,),
        "records.erasure.services",
    ),
    Rule(
        "O9",
        "Diarienummer följer förbundets eget mönster och tas ur en låst räknare.",
        "god ordning",
        (S,),
        "association.register.domain",
    ),
    Rule(
        "GDPR",
        "Publicerade protokoll är en egen version. Ingenting publiceras medan ett personnummer "
        "eller en sekretessmarkering står kvar, varje maskning beslutas av en människa, och "
        "underskrifter och metadata är inte med.",
        "EU:s dataskyddsförordning, lag (2018:218)",
        (E,),
        "decisions.public_minutes.domain",
    ),
    Rule(
        "DOS",
        "Varje sida följer WCAG 2.1 AA, och en tillgänglighetsredogörelse säger vart man vänder sig med brister.",
        "lag (2018:1937) 10 och 13 §§",
        (E,),
        "site.accessibility.domain",
    ),
)

RULES_BY_SUBJECT = {
    "Förbundet och styrelsen": ASSOCIATION,
    "Kallelse, närvaro och jäv": ATTENDANCE,
    "Beslut och omröstning": DECISIONS,
    "Protokoll och justering": MINUTES,
    "Anslag och överklagande": NOTICES,
    "Ansökningar": APPLICATIONS,
    "Överenskommelser och utbetalningar": PAYMENTS,
    "Rapporter, mål och enkäter": RESULTS,
    "Budget, bokföring och årsredovisning": FINANCE,
    "Diarium, personuppgifter och tillgänglighet": RECORDS,
}
RULES = tuple(chain.from_iterable(RULES_BY_SUBJECT.values()))

_INTRODUCTION = (
    "Tabellerna skapas ur `app/kernel/core/rules.py` med `make docs`. "
    "Varje regel står med sitt id där "
    "koden följer den och i det prov som faller om den bryts. Tabellerna är ingen juridisk "
    "rådgivning. Vilken lydelse av varje lag som har lästs står i [förteckningen över lagrum](statutes.md)."
)


def known_ids() -> frozenset[str]:
    return frozenset(id_ for rule in RULES for id_ in rule.ids)


def render_markdown() -> str:
    """Render the contents of docs/reference/rules.md."""
    lines = ["# Regler som Klubba håller reda på", "", _INTRODUCTION]
    for subject, rules in RULES_BY_SUBJECT.items():
        lines += [
            "",
            f"## {subject}",
            "",
            "| Id | Regel | Källa | Om den inte följs | Finns i |",
            "|---|---|---|---|---|",
        ]
        for rule in rules:
            levels = ", ".join(rule.levels)
            lines.append(f"| {rule.id} | {rule.text} | {rule.source} | {levels} | `app.{rule.kept_in}` |")
    return "\n".join(lines) + "\n"
