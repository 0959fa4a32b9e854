"""The error messages about meetings, agendas and summonses, by code."""

SENTENCES = {
    "meeting.ends_before_start": (
        "Sluttiden ligger före starttiden. Ange en senare sluttid. Slutar sammanträdet en annan dag, fyll i den dagen."
    ),
    "meeting.ends_another_time": ("Ange en dag efter den då sammanträdet börjar, högst två veckor senare."),
    "meeting.same_day": ("Det finns redan ett sammanträde den dagen. Välj en annan dag eller andra klockslag."),
    "meeting.no_items": "Dagordningen är tom. Lägg till minst ett ärende.",
    "meeting.no_recipients": "Ingen är sammankallad. Lägg in ledamöter under Förbundet.",
    "meeting.annexes_closed": (
        "Sammanträdet har börjat. Välj Rätta bilagorna vid paragrafen i protokollet, och lås först upp det om det är "
        "låst. Efter justeringen kan en bilaga bara återkallas, under Utskickade bilagor."
    ),
    "meeting.agenda_closed": "Sammanträdet har börjat. Nya ärenden läggs till i protokollet.",
    "meeting.was_not_held": "Sammanträdet kunde inte hållas. Välj Ångra registreringen på sammanträdets sida.",
    "meeting.no_place": "Fyll i var sammanträdet hålls.",
    "meeting.remote_without_link": "Ange länken. Har du den inte än väntar du med att markera Alla deltar på distans.",
    "meeting.link_unreadable": ("Länken går inte att öppna. Klistra in hela adressen, den börjar med https."),
    "meeting.no_reason": ("Skriv varför sammanträdet ställs in. Skälet står i meddelandet till alla."),
    "meeting.short_notice": (
        "Det är mindre än {days} dagar till den nya dagen, som är kallelsetiden enligt arbetsordningen. Välj en "
        "senare dag, eller kryssa för att beskedet ändå ska skickas. Att det är sent antecknas i händelserna."
    ),
    "meeting.needs_notes": "Presidiet för anteckningar. Välj Håll mötet med anteckningar på sammanträdets sida.",
    "meeting.started": "Sammanträdet har börjat. Rätta dagen eller ångra öppnandet på sammanträdets sida.",
    "agenda.already_linked": "Ärendet gäller redan något annat. Lägg till ett nytt ärende på dagordningen.",
    "agenda.has_ruling": (
        "Punkten har ett förslag till beslut om en ansökan, en budget eller ett av årets dokument, "
        "så det här går inte att ändra. Ta bort punkten om ärendet inte ska avgöras."
    ),
    "agenda.proposal_outdated": (
        "Ärendet har ändrats, och förslaget till beslut stämmer inte längre. Se över förslaget, och lägg "
        "ärendet på dagordningen från dess egen sida."
    ),
    "agenda.matter_elsewhere": (
        "Ärendet står på en annan dagordning, är avgjort eller bereds på nytt. Lägg det på "
        "dagordningen från ärendets egen sida."
    ),
    "agenda.annex_gone": "Bilagan finns inte längre i ärendet. Välj en annan bilaga eller ändra texten.",
    "agenda.offer_gone": "Dokumentet föreslås inte längre som bilaga. Ladda om sidan.",
    "agenda.cannot_close": "Ärendet har ett förslag till beslut eller är en fast punkt, och kan inte bli avslutningen.",
    "agenda.has_close": "Dagordningen har redan en avslutning.",
    "agenda.heading_closes": "Rubriken anger att sammanträdet avslutas. Ändra rubriken först.",
    "agenda.no_heading": "Fyll i ärendets rubrik.",
    "agenda.author_without_login": ("Någon av dem saknar konto. Bjud in personen först, under Personer."),
    "agenda.minutes": "Skriv hur många minuter ärendet tar, högst 1440.",
    "agenda.election_count": "Skriv hur många som ska väljas, minst 1.",
    "agenda.item_unknown": "Ärendet finns inte längre på dagordningen. Ladda om sidan.",
    "agenda.order_unknown": "Dagordningen har ändrats av någon annan. Ladda om sidan.",
    "waiting.no_heading": "Skriv vad ärendet gäller.",
    "waiting.gone": "Ärendet är redan upptaget eller struket. Ladda om sidan.",
    "waiting.not_cancelled": "Sammanträdet är inte inställt, så ärendena står kvar på dagordningen.",
    "waiting.no_reason": "Skriv varför ärendet stryks.",
    "waiting.must_notify": ("Beslutet ska anmälas för styrelsen och kan inte strykas. Ta upp det på dagordningen."),
    "reply.closed": "Det går inte längre att svara på kallelsen. Kontakta kansliet i stället.",
    "reply.moved": ("Sammanträdet flyttas till en annan tid. Vänta på besked om den nya tiden och svara då."),
    "reply.not_called": ("Du är inte längre kallad till sammanträdet. Hör av dig till kansliet om det är fel."),
    "reply.unknown": (
        "Länken gäller inte. Öppna den i det senaste meddelandet om sammanträdet, eller logga in och svara där."
    ),
    "reply.too_many": "För många försök har gjorts. Vänta en kvart och öppna länken igen.",
    "summons.packet_secret": (
        "Handlingspaketet kan inte bifogas, eftersom något i handlingarna är sekretessmarkerat "
        "eller behöver prövas innan det skickas med vanlig e-post."
    ),
    "summons.packet_large": ("Handlingspaketet kan inte bifogas. Bilagorna är {size}, och gränsen är 10 MB."),
    "summons.late": (
        "Kallelsen skulle ha skickats senast den {last_day}, {days} dagar före sammanträdet. "
        "Kryssa för att den ändå ska skickas. Att den är sen antecknas i händelserna."
    ),
    "summons.nothing_changed": (
        "Inget har ändrats sedan kallelsen skickades. Ändra något först, eller ladda ned den kallelse som gäller."
    ),
}
