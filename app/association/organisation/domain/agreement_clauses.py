"""The usual wording of an agreement's general clauses, one clause a line. Each text is the default of a setting. Pure.

They describe what Klubba does with a grant (docs/reference/funding.md), so change them together.
"""

DUTIES = """\
Insatsägaren leder arbetet och ansvarar för sin personal och för att gällande regler följs, också om sekretess och \
personuppgifter. Förbundet följer upp insatsen, men beslutar inte om förmåner eller rättigheter för enskilda.
Medlen får bara användas till insatsen och till de kostnader som står i budgeten.
Insatsägaren meddelar förbundet utan dröjsmål om insatsen inte kan genomföras som planerat. En part som byter \
kontaktperson meddelar den andra."""

REPORTING = """\
Insatsägaren rapporterar om verksamhet, resultat och kostnader senast de dagar som står i tabellen. Förbundet kan \
medge längre tid.
Förbundet granskar varje rapport och kan begära att den rättas. Om en kostnad inte godtas anger förbundet skälet."""

PAYMENT = """\
Förbundet betalar högst det som återstår för kostnaden och året. Ett nytt konto stäms av med insatsägaren innan det \
används.
Alla belopp i överenskommelsen är angivna utan moms. Om insatsägaren fakturerar med moms betalas momsen utöver det \
beviljade beloppet.
Förbundet godkänner ingen rekvisition medan en rapport är försenad, eller medan beslutet inte får verkställas."""

AUDIT = """\
Insatsägaren bokför insatsens kostnader så att de kan skiljas från annan verksamhet, och sparar underlagen.
Förbundet och dess revisorer har rätt att ta del av bokföring och andra handlingar om insatsen och att få svar på sina \
frågor, om inte sekretess hindrar det. Rätten består efter att insatsen har avslutats."""

CHANGES = """\
Insatsägaren ansöker hos förbundet innan insatsens mål, målgrupp, tid eller belopp ändras, innan medel flyttas mellan \
år och innan en annan organisation tar över. Förbundet kan också besluta om en ändring på eget initiativ.
En ändring som varken ger nya medel eller byter insatsägare gäller när förbundet har meddelat beslutet skriftligen, om \
inte förbundet begär en ny överenskommelse. Andra ändringar gäller när parterna har undertecknat en ny \
överenskommelse. Ett beslut om lägre belopp begränsar utbetalningarna redan dessförinnan.
Om förbundets beslut rättas eller omprövas gäller de belopp och villkor som följer av rättelsen eller det nya \
beslutet."""

REPAYMENT = """\
Efter slutrapporten kan bara använda medel rekvireras. När rapporten är godkänd slutregleras insatsen efter de \
kostnader som förbundet har godtagit. Medel som då inte är utbetalda stannar hos förbundet.
Insatsägaren betalar tillbaka medel som inte har använts, som avser kostnader som inte godtas eller som har betalats \
ut med för högt belopp. Förbundet anger belopp och sista betalningsdag i ett återkrav. Förbundet får i stället \
dra av beloppet från kommande utbetalningar, eller kvitta det mot godtagna kostnader som inte är betalda.
Medel som är utbetalda men inte använda när ett år är färdigredovisat får förbundet räkna av från ett senare års \
utbetalningar, i stället för att återkräva dem."""

ENDING = """\
Insatsägaren kan ansöka om att avsluta insatsen i förtid, eller om att ställa in den innan den har börjat.
Förbundet får avsluta insatsen i förtid om arbetet har upphört eller om insatsägaren väsentligt bryter mot \
överenskommelsen.
Inga medel lämnas för tiden efter den nya slutdagen. En insats som har börjat ska slutrapporteras och slutregleras."""

VALIDITY = """\
Överenskommelsen gäller från det att båda parter har undertecknat den till dess att insatsen är slutreglerad och alla \
återkrav är reglerade.
Om handlingarna säger olika gäller de i denna ordning: förbundets beslut, de särskilda villkoren, överenskommelsens \
övriga punkter, ansökan."""
