"""The error messages about rulings on applications, by code."""

SENTENCES = {
    "revision.moved_in": (
        "Beslutet är importerat och har ingen paragraf i Klubba. Ansök om en ändring från insatsens sida."
    ),
    "revision.moved_on": (
        "Ansökan har handlagts vidare sedan ärendet bordlades eller återremitterades, och kan inte "
        "avgöras genom att det beslutet ändras. Fatta ett nytt beslut, om ansökan fortfarande är "
        "aktuell."
    ),
    "revision.signed_postponed": (
        "Överenskommelsen är undertecknad, så ärendet kan inte bordläggas eller återremitteras. "
        "Välj avslag om de beviljade medlen ska återkallas."
    ),
    "revision.above_agreement": (
        "Överenskommelsen är undertecknad, och beloppet för {text} {year} kan inte höjas över den. "
        "Ansök om en ändring från insatsens sida."
    ),
    "revision.change_carried_out": (
        "Ändringen gäller redan, så insatsens period och insatsägare kan inte ändras genom det här beslutet. "
        "Gör en ny ändring från insatsens sida, enligt samma paragraf om den är rättad."
    ),
    "revision.start_too_late": "Ange en dag senast {last}. Insatsen måste ha börjat under det första år som får medel.",
    "revision.request_waits": "Rekvisition {number} ska betalas till {payee}. Betala, återta eller stoppa den först.",
    "revision.start_reported": "Rapporterna utgår från startdatumet. Ansök om en ändring från insatsens sida.",
    "revision.revoked": ("De beviljade medlen är återkallade och insatsen är avslutad. Det behövs en ny ansökan."),
    "revision.change_under_way": (
        "Ändringen i ärende {number} utgår från det här beslutet. Ändra beloppen i det ärendet, "
        "eller avsluta det först."
    ),
    "revision.changed_since": (
        "Insatsen har ändrats efter det här beslutet. Ansök om en ny ändring från insatsens sida."
    ),
    "grant.above_applied": ("Beloppet är större än vad som har sökts för raden det året. Skriv högst {applied}."),
    "grant.nothing_applied": "Skriv ett sökt belopp över noll.",
    "grant.negative": "Beloppet kan inte vara mindre än noll.",
    "grant.no_such_cell": "Sökanden har inte sökt något för den raden det året.",
    "grant.nothing": "Skriv minst ett belopp, eller välj att avslå ansökan.",
    "grant.not_less": ("Beloppen är lika med hela det sökta beloppet. Välj Bevilja, eller sänk något belopp."),
    "grant.no_reasons": "Skriv skälen till avslaget. De står i beslutet och i beslutsmeddelandet.",
    "grant.no_refer_to": "Skriv till vem och för vad ärendet återremitteras.",
    "grant.table_to_passed": "Ange en dag efter den {day}, eller lämna fältet tomt.",
    "grant.end_outside": "Ange en dag från {first} till {last}: mellan det gällande och det sökta.",
    "grant.end_outside_period": "Ange en dag från {first} till {last}. Längre tid kräver en ansökan om förlängning.",
    "grant.year_outside": "Insatsen pågår inte {year}. Bevilja inget för det året, eller begär en komplettering.",
    "grant.after_shortened_end": "Medel beviljas för {year}, efter slutdatumet. Skriv 0 för året, eller ändra dagen.",
    "revision.period_agreed": (
        "Överenskommelsen är undertecknad och gäller till och med {day}, så perioden kan inte ändras genom det "
        "här beslutet. Sänk beloppen och avsluta insatsen i förtid, eller ansök om en ändring från insatsens sida."
    ),
    "grant.after_end": (
        "Medel budgeteras för {year}, efter det slutdatumet. Bevilja inget för det året, eller "
        "begär en komplettering med andra belopp."
    ),
    "grant.no_purpose": (
        "Ansökan saknar ett ändamål enligt 2 och 7 §§ lagen om finansiell samordning. "
        "Be sökanden komplettera innan medel beviljas."
    ),
    "board.no_proposal_now": ("Förslaget skrivs från det att ansökan är registrerad tills styrelsen har beslutat."),
    "board.proposal_outdated": (
        "Förslaget till beslut beviljar mer än ansökan nu gäller. Öppna förslaget, se över beloppen och spara det igen."
    ),
    "board.no_such_meeting": ("Välj ett av de sammanträden som visas. Dagordningen för de andra går inte att ändra."),
    "board.not_on_agenda": "Ärendet är inte på någon dagordning.",
    "board.meeting_begun": (
        "Sammanträdet har börjat. Ange beslutet i paragrafen, eller ta bort paragrafen ur "
        "protokollet om ärendet utgick."
    ),
    "grant.personal_number": (
        "Texten innehåller {number}, som ser ut som ett personnummer. Ta bort numret, eller spara "
        "och skriv vad det är i stället."
    ),
}
