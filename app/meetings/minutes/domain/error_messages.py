"""The error messages about the minutes, from attendance to attestation, by code."""

SENTENCES = {
    "opening.not_open": "Sammanträdet är inte öppnat.",
    "opening.frozen": "Protokollet är låst. Lås upp det först, så kan dagen och texten rättas.",
    "opening.attested": (
        "Protokollet är justerat, så sammanträdet kan inte flyttas, ställas in eller ångras. "
        "Ett skrivfel rättas med en rättelse, och ett beslut ändras med ett nytt beslut."
    ),
    "opening.numbered": (
        "Paragrafer har fått nummer, och ett nummer tas aldrig tillbaka. Protokollet behöver därför skrivas klart. "
        "Dagen kan rättas, och ärenden som inte behandlades kan utgå eller lämnas obehandlade."
    ),
    "opening.has_files": (
        "Paragrafen ”{heading}” har en bilaga som lades till i protokollet. "
        "Hämta den om den ska sparas, och ta bort den från paragrafen först."
    ),
    "redating.immediate": (
        "En paragraf är låst för omedelbar justering med den här dagen, så bara sista dagen kan ändras. "
        "Lås upp paragrafen om den inte är justerad. Annars antecknas rätt dag i protokollet."
    ),
    "redating.attested": (
        "Protokollet är justerat, och dagen kan inte ändras, inte heller med en rättelse. "
        "Ta upp felet på nästa sammanträde, så att rätt dag antecknas i det protokollet."
    ),
    "redating.ahead": "Dagen har inte kommit än. Ångra öppnandet om sammanträdet ska hållas senare.",
    "redating.other_year": (
        "Paragraferna har fått nummer i serien för {year}, så dagen kan bara ändras inom det året. "
        "Anteckna annars rätt dag i protokollets första paragraf."
    ),
    "redating.after_attestation": "Justeringen är satt till {day}. Ändra justeringens dag först.",
    "redating.after_resumption": "Sammanträdet återupptas {day}. Välj en tidigare dag eller ändra ajourneringen.",
    "not_held.ahead": "Sammanträdet har inte börjat än. Ställ in det om det inte ska hållas.",
    "not_held.opened_ahead": "Dagen har inte kommit än. Ångra öppnandet, så kan sammanträdet flyttas eller ställas in.",
    "not_held.adjourned": (
        "Sammanträdet hölls och ajournerades till en annan dag. Registrera i stället att det inte återupptas, "
        "så står besluten före ajourneringen kvar."
    ),
    "opening.has_decisions": "Protokollet har beslut. Bekräfta att inget av dem har fattats, eller skriv klart det.",
    "opening.resumption_stands": (
        "De kallade räknar med att sammanträdet återupptas {day}. Registrera först att det inte återupptas, "
        "och meddela dem. Är det redan registrerat finns beskedet under Ajournera till en annan dag."
    ),
    "break.has_decisions": (
        "Protokollet har beslut efter ajourneringen. Bekräfta att inget av dem har fattats, eller skriv klart det."
    ),
    "break.has_postponed": (
        "Ärendet ”{heading}” är bordlagt eller återremitterat efter ajourneringen. "
        "Skriv klart protokollet om det stämmer. Ta annars först bort utfallet i paragrafen."
    ),
    "break.none_to_call_off": "Sammanträdet är inte ajournerat till en annan dag.",
    "break.called_off": "Det är registrerat att sammanträdet inte återupptas. Ångra det först.",
    "not_held.no_note": "Skriv varför sammanträdet inte kunde hållas.",
    "not_held.somebody_came": "Någon är markerad som närvarande. Ta bort markeringen eller välj ett annat skäl.",
    "not_held.nobody_ticked": "Markera vilka som kom, eller välj Ingen kom.",
    "not_held.not_recorded": "Det är inte registrerat att sammanträdet inte kunde hållas.",
    "untreated.has_quorum": "Tillräckligt många är närvarande vid paragrafen. Anteckna först vilka som har gått.",
    "break.not_later_day": "Ange en dag efter den då sammanträdet ajourneras, högst ett år senare.",
    "break.no_paragraph_before": "Minst en paragraf behöver höra till dagen före. Välj en senare paragraf.",
    "break.out_of_order": "Ajourneringen måste börja efter öppnandet och efter en tidigare ajournering.",
    "break.not_sitting": "Sammanträdet pågår inte den dagen. Ange senast {day}.",
    "minutes.closed_before_resumed": (
        "Sammanträdet återupptas {resumed}. Ange en senare tid, eller ta bort ajourneringen om det inte återupptogs."
    ),
    "decision.earlier_stands": (
        "Förslaget föll, och då står det tidigare beslutet fast. Det ändras bara av ett ändringsyrkande som vann."
    ),
    "decision.set_by_motion": (
        "Beslutet följer av ett yrkande som vann. Ändra yrkandet, propositionen eller omröstningen."
    ),
    "decision.awaits_signatures": ("Ett nytt beslut i ärendet väntar på justering. Försök igen när det är justerat."),
    "decision.no_matter": (
        "Paragrafen kan inte avgöra ärendet. Det bereds fortfarande, är avslutat eller avgörs av ett annat organ."
    ),
    "minutes.no_such_case": "Välj ett ärende i listan.",
    "minutes.case_is_proposed": (
        "Paragrafen hör till det ärende som förslaget på dagordningen gäller. "
        "Lägg till en ny paragraf för det andra ärendet."
    ),
    "minutes.case_is_moved": "Ett yrkande anger ett beslut i det nuvarande ärendet. Ta bort yrkandet först.",
    "minutes.shortcut_outdated": "{label} har ändrats sedan sidan visades. Läs den igen.",
    "decision.not_as_proposed": ("Dina ändringar är sparade, men beslutet avviker nu från förslaget. Läs igenom det."),
    "decision.no_verdict": "Välj vad som beslutas.",
    "decision.changed": "Beslutet har ändrats sedan du öppnade sidan. Läs det och bekräfta igen.",
    "question.unknown": "Välj vilken fråga det gäller. Yrkandena kan ha ändrats under tiden.",
    "motion.parts_missing": "Kryssa för de att-satser som yrkandet ersätter.",
    "motion.parts_gone": "Att-satserna har ändrats. Kryssa för dem som yrkandet gäller.",
    "motion.target_gone": "Det yrkandet finns inte längre. Välj ett annat, eller förslaget.",
    "motion.ruling_missing": (
        "Yrkandet gäller beslutet om ärendet. Välj Ändring och fyll i vad som ska beslutas i stället."
    ),
    "motion.verdict_missing": "Välj vilket beslut om ärendet som yrkas.",
    "motion.matter_changed": (
        "Yrkandet vann, men ärendet har ändrats sedan yrkandet lades fram. Ta tillbaka ändringen. "
        "Beslutade styrelsen den, anteckna ett nytt ändringsyrkande som vann mot det här."
    ),
    "motion.in_question": (
        "Yrkandet ingår i en proposition, en omröstning eller ett annat yrkande. Ta bort det först."
    ),
    "minutes.not_open": (
        "Protokollet kan inte ändras nu. Det kan ändras från det att sammanträdet öppnas tills "
        "protokollet låses för justering."
    ),
    "minutes.closed_before_opened": (
        "Sammanträdet kan inte avslutas före kl. {opened}, då det öppnades. Rätta det klockslag som är fel."
    ),
    "minutes.closed_ahead": (
        "Klockslaget ligger i framtiden. Nu är det {now}. Skriv när sammanträdet verkligen "
        "avslutades, eller vänta tills det är slut."
    ),
    "minutes.chair_attests": ("{name} leder sammanträdet och undertecknar redan protokollet. Välj en annan justerare."),
    "minutes.secretary_attests": ("{name} för protokollet och undertecknar det redan. Välj en annan justerare."),
    "minutes.only_board_attests": "Bara ledamöter och ersättare kan leda eller justera.",
    "minutes.attester_absent": (
        "{name} är inte närvarande vid sammanträdet. Ändra närvaron eller välj en annan justerare."
    ),
    "minutes.attested_before": "Dagen ligger före sammanträdet. Ange samma dag eller en senare.",
    "minutes.note_empty": "Anteckningen är tom, så det finns inget att flytta.",
    "minutes.heading_missing": "Skriv en rubrik för paragrafen.",
    "minutes.numbered": (
        "Paragrafen har fått sitt nummer och kan inte flyttas eller tas bort. Nya paragrafer läggs efter de numrerade."
    ),
    "minutes.used_in_attendance": (
        "Någon kommer, går, är jävig eller tjänstgör vid den här paragrafen. Ändra det i närvaron först."
    ),
    "minutes.breaks_attendance": "Flytten skulle ändra var {name} var med. Rätta först när {name} kom eller gick.",
    "minutes.no_agenda_paragraph": "Protokollet har ingen paragraf om dagordningen.",
    "minutes.no_additions": "Inget ärende har lagts till på sammanträdet.",
    "attendance.all_are_remote": "Någon står som På plats. Avmarkera först Alla deltar på distans.",
    "attendance.already_there": "{name} finns redan i närvaron.",
    "attendance.name_missing": "Välj en person eller skriv ett efternamn.",
    "attendance.only_outsiders": (
        "Ledamöter och ersättare hämtas från uppdragen under Förbundet och kan inte läggas till här."
    ),
    "attendance.cannot_remove": (
        "Bara gäster, föredragande, adjungerade och tjänstepersoner utan uppdrag kan tas bort. "
        "Markera i stället som frånvarande."
    ),
    "attendance.only_substitutes": "Bara en ersättare kan tjänstgöra för någon annan.",
    "attendance.replaces_whom": "Välj vilken ledamot som {name} tjänstgör för.",
    "attendance.still_serves": (
        "{name} leder, justerar, tjänstgör för någon eller har en ersättare vid sammanträdet. "
        "Ändra det först, och uppdatera sedan närvarolistan."
    ),
    "attendance.has_exception": (
        "Närvaron för {name} vid {label} följer av en närvaroändring. "
        "Välj Gäster, distans och tjänstgöring, och ändra den på personens rad."
    ),
    "attendance.seat_taken": ("{other} tjänstgör redan för {regular}. Två ersättare kan inte ha samma plats."),
    "attendance.span_backwards": "Den sista paragrafen ligger före den första. Byt plats på dem.",
    "attendance.question_missing": (
        "Skriv vilken fråga det gäller. Den som inte deltar i beslutet i hela paragrafen anges vid "
        "paragrafen, under Deltar inte i beslutet."
    ),
    "attendance.question_span": (
        "En fråga hör till en enda paragraf. Välj bara den paragrafen, eller lämna frågan tom. Den "
        "som kom eller gick mitt i paragrafen anges som inte med i de frågor som det gäller."
    ),
    "attendance.duty_while_away": (
        "{name} är inte med vid {span} och kan inte vara den som {does} paragrafen. Välj någon annan."
    ),
    "attendance.duty_taken": ("{other} {does} redan {span}. Ta bort den ändringen först, eller välj andra paragrafer."),
    "attendance.already_recused": (
        "Frågan om jäv för {name} är redan antecknad vid {span}. Ta bort den först om den ska ändras."
    ),
    "attendance.substitute_busy": (
        "{name} kan inte tjänstgöra vid {span}. Välj en ersättare som är närvarande och inte tjänstgör redan."
    ),
    "attendance.nobody_to_replace": (
        "{name} tjänstgör inte vid paragrafen, så ingen ersättare behövs. Välj Ingen ersättare."
    ),
    "attendance.keeps_seat": ("{name} är inte jävig och tjänstgör själv. Välj Ingen ersättare."),
    "attendance.raised_recusal": (
        "{name} har väckt en fråga om jäv som står i protokollet och kan inte tas bort ur närvaron."
    ),
    "outcome.no_quorum": (
        "{body} är inte beslutsför i ärendet. Det kan bara bordläggas eller antecknas som information."
    ),
    "freeze.unanswered": "Svara först på {questions} i marginalen.",
    "outcome.no_reason": "Skriv till vem eller varför ärendet återremitteras.",
    "outcome.day_passed": (
        "Ange en dag efter sammanträdet den {day}, eller lämna dagen tom: då kommer ärendet upp "
        "vid nästa sammanträde, även om det är samma dag."
    ),
    "outcome.numbered_immediately": (
        "Paragrafen justeras omedelbart. Ta bort den omedelbara justeringen innan ärendet utgår."
    ),
    "immediate.no_decision": "Skriv beslutet innan paragrafen förklaras omedelbart justerad.",
    "immediate.no_quorum": ("{body} är inte beslutsför i ärendet. Paragrafen kan inte justeras omedelbart."),
    "break.backwards": "Tiden för återupptagandet ligger före ajourneringen. Rätta klockslagen.",
    "break.before_opening": ("Sammanträdet öppnades kl. {opened}. Ange samma klockslag eller ett senare."),
    "break.after_closing": ("Sammanträdet avslutades kl. {closed}. Ange samma klockslag eller ett tidigare."),
    "break.overlaps": "Sammanträdet är redan ajournerat under en del av den tiden.",
    "minutes.has_break": "Paragrafen har en ajournering. Ta bort den först.",
    "election.nobody": "Skriv namnet på den som utses.",
    "election.not_regular": "Välj en av styrelsens ledamöter.",
    "election.no_office": "Skriv vad personen utses till, till exempel vice ordförande.",
    "election.backwards": "Slutdatumet ligger före startdatumet. Rätta datumen.",
    "election.no_first": "Ange också från vilken dag.",
    "freeze.changed": "Protokollet är inte detsamma som när du öppnade sidan: någon har ändrat det, eller så har "
    "Klubba uppdaterats. Läs igenom det igen och lås det sedan.",
    "freeze.unsaved": "{names} har skrivit text som inte är sparad. Fråga först, eller kryssa för "
    "att den inte ska med.",
    "freeze.left_out": "Er Word-mall utelämnar text som står på sidan. Rätta mallen, eller kryssa "
    "för att texten inte ska undertecknas.",
    "freeze.incomplete": "Protokollet går inte att låsa ännu: {reasons}",
    "freeze.not_drafting": "Protokollet kan låsas när sammanträdet är avslutat.",
    "unlock.no_reason": "Skriv varför protokollet låses upp. Skälet sparas i historiken.",
    "unlock.not_frozen": "Protokollet är inte låst.",
    "unlock.attested": "Protokollet är justerat och kan inte låsas upp. Ett fel rättas genom en rättelse.",
    "attest.not_frozen": "Protokollet är inte låst för justering.",
    "attest.not_done": "Protokollet är inte justerat av alla ännu.",
    "attest.done": "Protokollet är redan justerat av alla.",
    "attest.other_bytes": "Protokollet har fått en ny lydelse sedan du läste det. Läs den nya "
    "lydelsen innan du justerar.",
    "attest.not_signer": "{name} ska inte justera det här protokollet.",
    "attest.twice": "{name} har redan justerat protokollet.",
    "attest.before_freezing": "Dagen ligger före den {day}, då protokollet låstes. Kontrollera "
    "datumet på den undertecknade sidan. Var protokollet redan undertecknat låser du upp det, och anger det när du "
    "låser igen.",
    "attest.before_meeting": "Dagen ligger före sammanträdet. Ange den dag då protokollet undertecknades.",
    "attest.transcript": "Protokollet är redan undertecknat utanför Klubba. Kansliet registrerar det.",
    "attest.in_future": "Datumet ligger i framtiden. Ange den dag då sidan undertecknades.",
    "attest.scan_kind": "Välj en skannad sida som PDF eller bild.",
    "extract.not_attested": "Utdrag kan göras när protokollet är justerat.",
    "extract.no_paragraphs": "Välj minst en paragraf.",
    "extract.unknown": "Protokollet har ingen § {number}.",
    "immediate.incomplete": "{label} går inte att låsa för justering ännu: {reasons}",
    "immediate.changed": "Paragrafen är inte densamma som när du öppnade sidan: någon har ändrat den, eller så har "
    "Klubba uppdaterats. Läs igenom den igen och lås den sedan.",
    "immediate.frozen": "{label} är låst för omedelbar justering och kan inte ändras. Lås upp den "
    "först om något är fel.",
    "immediate.attested": "{label} är omedelbart justerad av alla och kan inte ändras eller låsas "
    "upp. Ett skrivfel rättas genom en rättelse.",
    "immediate.would_change": "Ändringen påverkar {what} i {label}, som är låst för "
    "omedelbar justering. Begränsa ändringen till andra paragrafer, eller lås upp {label} först om "
    "alla inte har justerat den.",
    "immediate.not_frozen": "Paragrafen är inte låst för omedelbar justering.",
    "extract.one_immediate": "Protokollet är inte justerat ännu. Skapa utdrag av en omedelbart "
    "justerad paragraf i taget.",
    "motion.mover_missing": "Välj vem eller vilka som yrkar.",
    "motion.mover_not_serving": (
        "Bara den som tjänstgör vid ärendet kan yrka något. Det gör inte {name}. Ändra närvaron om den är fel."
    ),
    "motion.text_missing": "Skriv vad som ska ändras eller läggas till.",
    "proposition.asked_missing": "Skriv vad ordföranden ställde proposition på.",
    "proposition.found_missing": "Skriv vad ordföranden fann.",
    "ballot.meaning_missing": "Skriv vad rösten innebär, till exempel bifall till förslaget.",
    "ballot.not_serving": (
        "Bara den som tjänstgör vid ärendet och deltar i beslutet kan rösta. Det gör inte {name}. "
        "Ändra närvaron om den är fel."
    ),
    "ballot.too_many": (
        "Rösterna är fler än de som får rösta. Högst {number} kan ha röstat. Räkna igen eller ändra närvaron."
    ),
    "ballot.chair_abstains": ("Ordföranden kan inte avstå när röstetalet är lika. Ange ordförandens röst."),
    "ballot.majority_not_in_charter": (
        "Kvalificerad majoritet gäller bara där förbundsordningen säger det. Ange först vilka "
        "beslut det är bland förbundets inställningar."
    ),
    "ballot.candidate_missing": "Skriv minst en kandidat.",
    "ballot.candidate_twice": "Samma kandidat står två gånger. Lägg ihop rösterna på en rad.",
    "ballot.lot_outside": ("Lotten kan bara falla på någon av dem som fick lika många röster: {names}."),
    "deliberating.not_serving": (
        "{name} tjänstgör inte vid ärendet och behöver ingen markering. Ändra närvaron om den är fel."
    ),
    "deliberating.has_voted": ("{name} har röstat vid den här paragrafen. Ta bort rösten i omröstningen först."),
    "deliberating.has_dissented": (
        "{name} har reserverat sig mot beslutet. Den som inte deltar i beslutet kan inte reservera "
        "sig. Ta bort reservationen först."
    ),
    "dissent.not_taking_part": ("Bara den som har deltagit i beslutet kan reservera sig. Det har inte {name}."),
    "dissent.twice": "Personen har redan reserverat sig mot beslutet. Ändra den reservationen.",
    "dissent.motion_gone": "Yrkandet finns inte längre. Välj ett annat eller inget.",
    "statement.text_missing": "Skriv yttrandet eller anteckningen.",
    "minutes.no_sub_item": "Underpunkten hör inte längre till paragrafen.",
    "minutes.subheading_gone": "Bakgrunden ska ha en enda mellanrubrik ”{heading}”. Rätta den, så följer texten med.",
    "minutes.has_files": "Filer har lagts till i paragrafen. Ta bort dem först.",
    "minutes.secret_is_quoted": (
        "Paragrafen kan omfattas av sekretess, och beslutet om dagordningen nämner dess rubrik. "
        "Ta bort rubriken ur det beslutet först, och välj Skriv in tilläggen i beslutet."
    ),
    "minutes.used_in_deliberations": (
        "I paragrafen finns yrkanden, omröstningar, reservationer eller yttranden. Ta bort dem först."
    ),
    "attendance.named_in_paragraphs": (
        "{name} har ett yttrande i protokollet. Ta bort det först, eller markera personen som frånvarande."
    ),
}
