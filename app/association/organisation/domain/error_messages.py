"""The error messages about the association, its bodies and seats, by code."""

SENTENCES = {
    "association.exists": "Förbundet finns redan. Logga in för att ändra uppgifterna.",
    "association.bad_organisation_number": (
        "Organisationsnumret stämmer inte. Det har tio siffror, till exempel 222000-0000, "
        "och den sista är en kontrollsiffra. Jämför med registreringsbeviset."
    ),
    "association.members_missing": "Skriv minst en medlem.",
    "association.member_exists": "{name} finns redan bland medlemmarna.",
    "association.left_before_joining": "Sista dagen ligger före den första. Rätta en av dem.",
    "association.body_exists": "Det finns redan ett organ som heter {name}.",
    "association.one_board": "Förbundet har redan en styrelse. Ändra den i stället.",
    "association.body_ended": "Sista dag för {body} är {day}. Välj ett tidigare datum, eller ändra organets sista dag.",
    "association.board_kept": "Styrelsen kan inte byta typ av organ eller upphöra.",
    "association.notice_board_used": (
        "Tavlan har haft anslag, så det går inte att ändra var de visas. Ange en sista dag för "
        "tavlan och lägg till en ny."
    ),
    "association.notice_board_exists": "Det finns redan en anslagstavla som heter {name}.",
    "association.board_member_kind": "Välj en kommun eller region.",
    "association.board_member_digital": (
        "Anslagstavlan på den här webbplatsen är förbundets egen och kan inte tillhöra en medlem."
    ),
    "association.board_member_taken": ("{member} har redan {board}. Ange en sista dag för den först."),
    "association.board_member_fixed": (
        "Anslagstavlan har haft anslag och kan inte byta medlem. Ange en sista dag för den och lägg till en ny."
    ),
    "association.outside_region_kind": "Bara en kommun kan stå utanför en region.",
    "association.seat_ends_before_start": (
        "Uppdraget slutar innan det börjar. Välj ett slutdatum som är {valid_from} eller senare."
    ),
    "association.term_too_early": ("{name} har sitt uppdrag från {day}. Den nya mandatperioden måste börja efter det."),
    "association.term_person_twice": "{name} är vald till två uppdrag. Ändra ett av dem.",
    "association.term_role_twice": "Du har också valt {name} som {role}. Ändra en av rollerna.",
    "association.seat_needs_member": "Välj vilken medlem uppdraget hör till.",
    "association.seat_overlaps": (
        "{name} har redan ett uppdrag här som {role} under den tiden ({span}). Ändra datumen eller det andra uppdraget."
    ),
    "association.chair_taken": ("{name} är redan {role} under den tiden ({span}). Avsluta det uppdraget först."),
    "association.vice_chairs_taken": (
        "{names} är redan vice ordförande under den tiden, och de kan vara högst två. Avsluta ett av uppdragen först."
    ),
    "association.no_stepping_in": (
        "Ersättaren kan inte inträda. Platsen är redan tillsatt, uppdraget slutar med mandattiden, "
        "eller så är ersättaren inte utsedd av samma medlem."
    ),
    "association.board_full": "Styrelsen har ingen ledig plats. Välj vem personen efterträder, eller ändra datumen.",
    "association.seats_day": "Välj en dag från {low} till {high}.",
    "association.seats_too_few": "Fler ledamöter än så har uppdrag {day}. Rätta antalet, dagen eller uppdragen.",
    "association.role_not_here": "Den rollen finns inte i {body}. Välj en annan.",
    "association.not_regular": "Personen är inte ledamot i styrelsen {day}. Välj en ledamot eller en annan dag.",
    "association.not_holder": "Personen är inte vice ordförande {day}. Välj vem som ersätts.",
    "association.seat_used": (
        "{name} har redan kallats, deltagit eller arbetat med stöd av uppdraget. Avsluta det med "
        "en sista dag i stället."
    ),
    "association.nobody_left": (
        "Då finns ingen förbundschef eller administratör kvar som kan sköta förbundet. Lägg till en efterträdare först."
    ),
    "association.nobody_left_soon": (
        "Då kan snart ingen förbundschef eller administratör logga in och sköta förbundet. "
        "Ge först någon annan ett uppdrag på kansliet som tar vid direkt, och bjud in den personen."
    ),
    "association.seats_below_members": "Varje medlem har minst en ledamot, så platserna är minst {members}.",
    "association.office_staffed": "{name} hör till kansliet och har ett konto, och kan lägga till andra i Klubba.",
    "association.name_needed": "Ingen i personregistret har adressen {email}. Ange namnet med --name.",
    "association.out_of_range": "Skriv ett tal från {low} till {high}.",
    "association.reminder_after_deadline": ("Påminnelsen skulle skickas efter sista dagen. Skriv högst {high} dagar."),
    "association.pattern_needs": "Mönstret ska innehålla {needed}, där numret skrivs.",
    "association.pattern_unreadable": ("Mönstret går inte att läsa. Inom klamrar får bara stå {allowed}."),
    "association.pattern_exists": (
        "{body} har redan ett mönster från {year}. Ta bort det först, eller välj ett annat år."
    ),
    "association.numbers_given": (
        "{body} har redan numrerade paragrafer {year}, och nummer ändras aldrig. Välj {first} eller ett senare år."
    ),
    "association.pattern_in_use": (
        "{body} har redan numrerade paragrafer {year} enligt mönstret, och nummer ändras aldrig. "
        "Lägg till ett nytt mönster från ett senare år i stället."
    ),
    "association.own_pattern_in_use": (
        "{body} har redan numrerade paragrafer {year} enligt det förra mönstret, och nummer "
        "ändras aldrig. Lägg till ett eget mönster för organet från ett senare år i stället."
    ),
    "association.year_out_of_range": "Skriv ett år från {low} till {high}.",
    "association.report_dates_unreadable": "Skriv månad och dag för varje rapport, till exempel 01-15, 08-15.",
    "association.term_start_unreadable": ("Skriv månad och dag med fyra siffror, till exempel 04-01."),
    "association.number_out_of_range": "Skriv ett nummer från 1 till {high}.",
    "association.number_used": ("{used} finns redan, och inget nummer ges två gånger. Skriv {least} eller högre."),
}
