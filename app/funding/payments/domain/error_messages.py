"""The error messages about payments, by code."""

SENTENCES = {
    "payment.recused": (
        "Du är antecknad som jävig i insatsens ärende. Någon annan granskar och attesterar. "
        "Gäller jävet inte längre registrerar kansliet det under Jäv i ärendet."
    ),
    "payment.own": "Du företräder insatsägaren. Någon annan granskar och attesterar.",
    "payment.same_person": ("Du har skrivit eller granskat rekvisitionen. En annan person attesterar den."),
    "payment.report_due": ("Utbetalningen väntar på {report} som skulle ha skickats in senast den {day}."),
    "payment.other_owner": ("Insatsen har bytt insatsägare till {owner}. Ändra rekvisitionen innan den skickas in."),
    "payment.owners_words": "Insatsägaren har skrivit rekvisitionen. Välj Be insatsägaren ändra något.",
    "payment.approved": (
        "En attesterad rekvisition kan inte rättas. Välj Stoppa, skriv i skälet att felet är förbundets och "
        "registrera en ny."
    ),
    "payment.already_paid": (
        "En utbetald rekvisition kan inte rättas. "
        "Har för lite betalats registrerar du en ny rekvisition på resten, och har för mycket betalats väljer du "
        "Återkräv medel. Gällde det ett annat år eller en annan insats väljer du Flytta betalningen. "
        "Betalade banken ett annat belopp väljer du Registrera som obetald, Stoppa och Registrera en tidigare "
        "utbetalning. Skriv då i skälet att felet är förbundets."
    ),
    "payment.moved": "{name} är flyttad. Makulera den flyttade betalningen, och registrera den rätta.",
    "payment.move_sum": "Fördela hela betalningen, {amount} utan moms.",
    "payment.same_invoice": (
        "Mottagarens faktura finns redan i rekvisition {request} och betalas inte två gånger. Kontrollera "
        "fakturanumret. Vid en delbetalning skriver du delen efter numret, till exempel ”40117 del 2”."
    ),
    "payment.payee_taken": "Rekvisition {number} till samma mottagare behöver först attesteras eller återtas.",
    "payment.unchanged": "Ingenting är ändrat. Ändra det som blev fel, eller avbryt.",
    "payment.line_repaid": "En återbetalning eller annan post för {place} bygger på utbetalningen. Makulera den först.",
    "payment.claimed": "Mer skulle vara återkrävt än utbetalt för {place}. Makulera återkravet först.",
    "payment.twice": "Samma belopp är redan registrerat den {day}. Är det en annan post, ange en annan anteckning.",
    "payment.requested": "Samma belopp betalades den dagen enligt {name}, och är redan inräknat. Kontrollera dagen.",
    "payment.signed_later": "Insatsen har en utbetalning den {day}. Ange senast den dagen, eller rätta betalningen.",
    "payment.no_party": "Välj en part eller skriv dess namn.",
    "payment.nothing": "Skriv ett belopp på minst en rad.",
    "payment.negative": "{line}: skriv beloppet utan minustecken.",
    "payment.over_line": "{line}: {asked} är mer än de {left} som finns kvar.",
    "payment.over_accepted": (
        "{line}: förbundet har godtagit kostnader på {used}, så högst {left} kan betalas ut. Rekvirera ett lägre "
        "belopp, eller välj Rätta rapporten om en kostnad saknas där."
    ),
    "payment.undecided": (
        "Ett återkrav gällde kostnader på {amount} som inte godtas. Kansliet behöver ange på den senaste godkända "
        "rapporten om de ingår i den."
    ),
    "payment.over_year": ("Efter styrelsens beslut finns {left} kvar för {year}. Det räcker inte till {asked}."),
    "payment.over_paid": "{line}: {asked} är mer än de {left} som har betalats ut.",
    "payment.one_at_a_time": (
        "Rekvisition {number} är redan inskickad. Nästa till samma mottagare kan skrivas när den är attesterad "
        "eller återtagen."
    ),
    "payment.reserved": "{reason} Då är {amount} i andra inskickade rekvisitioner avräknat.",
    "payment.changed": (
        "Uppgifterna har ändrats sedan du öppnade sidan, så åtgärden utfördes inte. Läs de "
        "aktuella uppgifterna innan du försöker igen."
    ),
    "payment.other_giro": "Du har skrivit {said} men valt {kind}. Ändra det ena.",
    "payment.personal_number": (
        "{number} ser ut som ett personnummer. Ta bort det, eller skriv numret på ett annat sätt."
    ),
    "payment.no_original": (
        "Bifoga mottagarens egen rekvisition eller faktura. Det behövs när någon annan registrerar den."
    ),
    "payment.conditions": "Läs beslutets villkor och kryssa i att de tillåter utbetalningen.",
    "payment.conditions_changed": "Villkoren har ändrats sedan du öppnade sidan. Läs dem och bekräfta på nytt.",
    "payment.early": "Rekvisitionen gäller {early}. Skriv skälet till förskottet, eller skicka tillbaka den.",
    "payment.new_account": "Stäm av kontot med mottagaren och kryssa i att det är gjort.",
    "payment.listed": (
        "Utbetalningen står på utbetalningslista {number}. Be ekonomibyrån ta bort den och kryssa i att det är gjort."
    ),
    "payment.future": "Datumet ligger i framtiden. Ange dagen då beloppet betalades.",
    "payment.before_approval": "Dagen ligger före attesten {day}. Ange en senare dag.",
    "payment.before_agreement": ("Överenskommelsen undertecknades {day}. Inget kan ha betalats före den dagen."),
    "payment.repaid_line": (
        "En återbetalning räknas först av mot återkravet. Skriv beloppet på {line}, där {owed} ska betalas tillbaka."
    ),
    "payment.before_paid": (
        "Den {place} skulle mer vara återbetalt än utbetalt. Kontrollera dagen, eller makulera återbetalningen först."
    ),
    "payment.none_to_list": "Det finns inga attesterade utbetalningar att sätta upp på en lista.",
    "payment.only_in_doubt": (
        "Det som återstår på listan väntar på grund av beslutet. Har en betalning ändå gjorts registrerar du det på "
        "rekvisitionen."
    ),
    "payment.held": (
        "Rekvisition {number} för {name} ryms inte längre. Öppna och stoppa den, eller registrera "
        "där att den ändå har betalats."
    ),
    "payment.move_amount": "Skriv ett belopp över noll och högst {most}.",
    "payment.move_same": "Välj två olika kostnader.",
    "payment.move_year": "Att flytta medel mellan år beslutas av styrelsen. Ansök om en ändring.",
    "payment.move_limit": (
        "Kansliet får flytta sammanlagt {limit} för {year} ({percent} procent), och det här skulle "
        "bli {moved}. Mer beslutas av styrelsen: ansök om en ändring."
    ),
    "payment.agreement_out": (
        "En ny överenskommelse är skickad för underskrift, och dess budget är låst. Vänta tills "
        "den är undertecknad, eller återkalla den först."
    ),
    "payment.same_striker": "Du har begärt ändringen. En annan person bekräftar den.",
    "payment.needed": "Posten kan inte makuleras: senare poster för {line} bygger på den.",
    "payment.claim_open": "{claimed} är redan återkrävt, så högst {most} till kan återkrävas.",
    "payment.after_end": (
        "{line}: insatsen är avslutad i förtid, och medel för tiden därefter betalas inte ut. Högst {left} kan betalas."
    ),
    "payment.unaccounted": (
        "{amount} är varken återkrävt eller efterskänkt. Återkräv hela beloppet, eller efterskänk resten först."
    ),
    "payment.nothing_to_deduct": "Det finns inget belopp att räkna av mot kommande utbetalningar.",
    "payment.waiver_amount": "Skriv ett belopp över noll och högst {most}, som inte är återkrävt.",
    "payment.move_waived": (
        "{line}: {amount} av det du flyttar är redan utbetalt och efterskänkt. Flytten skulle göra det till en skuld. "
        "Makulera eftergiften på insatsens sida Ekonomi först, om det är meningen."
    ),
    "payment.waiver_groundless": (
        "{line}: {amount} är efterskänkt men skulle inte längre vara utbetalt för mycket. "
        "Makulera eftergiften på insatsens sida Ekonomi först."
    ),
    "payment.waiver_reason": "Skriv varför medlen inte krävs tillbaka.",
    "payment.claim_amount": "Skriv ett belopp över noll och högst det utbetalda, {paid}.",
    "payment.claim_above_debt": (
        "Enligt rapporter och beslut återstår {owed} att återkräva. Kravet är {excess} högre. "
        "Ändra beloppet, eller kryssa i att det är avsikten."
    ),
    "payment.claim_year": "För {year} är {paid} utbetalt. Sänk beloppet eller välj ett annat år.",
    "payment.claim_day": "Ange en dag efter i dag.",
    "payment.under_way": (
        "En attesterad rekvisition är inte betald. Registrera den som betald eller stoppa den först."
    ),
    "payment.earlier_unknown": (
        "Tidigare utbetalningar till insatsen är inte registrerade. Inget attesteras förrän "
        "kansliet har registrerat utbetalningarna eller valt Inget har betalats ut."
    ),
    "payment.vat": "Momsen ska vara mellan 0 kr och {most}, som är 25 % av beloppet utan moms.",
    "payment.vat_not_paid": "Momsen kan vara högst {paid}, som är den moms som har betalats ut och inte återbetalats.",
    "payment.unknown": "Registrera först tidigare utbetalningar. Därefter kan insatsen slutregleras.",
    "payment.awaits_extension": "Insatsen kan inte slutregleras medan en ansökan om förlängning pågår.",
    "payment.not_final": "Insatsen slutregleras en gång, när slutrapporten är godkänd.",
}
