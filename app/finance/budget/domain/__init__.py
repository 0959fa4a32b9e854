"""Permissions, constants and error messages shared by the budget modules. Pure."""

from app.kernel.core.actor import is_auditor, is_board, is_office, permission

SEE_BUDGET = permission("budget.see", is_office, is_board, is_auditor)
HANDLE_BUDGET = permission("budget.handle", is_office)


FIRST_YEAR = 2004  # the law on coordination is from 2003
YEARS_AHEAD = 3


SENTENCES = {
    "budget.no_amounts": "Det finns inga belopp för {year}, så det finns ingen budgetuppföljning att bifoga.",
    "budget.changed": "Något har ändrats sedan sidan visades. Läs de aktuella uppgifterna och försök igen.",
    "budget.recipient_gone": "{address} tillhör någon som har slutat eller har ett stängt konto. Ange en annan adress.",
    "standing.not_adopted": "Insatsen kan bli stående när den har medel i en fastställd budget för {year}.",
    "standing.in_frame": (
        "I budgeten för {year} ingår radens medel i ramen för ansökningar. Gör insatsen stående från ett senare år, "
        "eller revidera budgeten så att raden är en insats utan ansökan."
    ),
    "standing.joined": "Raden är beslutet om den stående insatsen {name}, och kan inte skiljas från den.",
    "budget.open": "Det finns redan ett utkast eller förslag för {year}. Fortsätt med det.",
    "budget.locked": "Versionen är inte längre ett utkast, så den kan inte ändras.",
    "budget.empty": "Budgeten har inga belopp för {year}. Fyll i dem först.",
    "budget.negative": "Skriv beloppet för {row} utan minustecken, också när det är en kostnad.",
    "budget.ore": "Skriv beloppet för {row} i hela kronor.",
    "budget.no_line": "Välj vilken rad i årsredovisningen som ”{row}” hör till.",
    "budget.long_paste": "Tabellen är för stor. Klistra in högst {most} tecken.",
    "budget.many": "En budget kan ha högst {most} rader.",
    "budget.held": ("Versionen ingår i Verksamhetsplan och budget, som är låst. Lås upp dokumentet först."),
    "budget.amended": (
        "Styrelsen har ändrat belopp i budgeten. Lås dokumentet när paragrafen är justerad, så kommer de med."
    ),
    "budget.no_meeting": "Välj ett sammanträde vars dagordning är öppen.",
    "budget.future": "Ange dagens datum eller ett tidigare.",
    "budget.before": "Den förra versionen fastställdes {day}. Ange den dagen eller en senare.",
    "budget.no_reference": "Skriv var budgeten beslutades, till exempel § 45.",
    "budget.stands": ("Bara den senaste versionen kan ångras, och bara när kansliet har registrerat beslutet."),
    "budget.consulted": "Versionen är utskickad på samråd. Ändra den i stället.",
    "budget.in_minutes": "Versionen kan inte tas bort, eftersom den behandlas i ett protokoll som inte är justerat.",
    "budget.rejection_unsigned": (
        "Ett beslut att inte fastställa budgeten väntar på justering. Försök igen när paragrafen är justerad."
    ),
    "budget.paste_nothing": ("Inga belopp hittades. Kopiera raderna i Excel med namnet först och beloppen efter."),
    "budget.paste_years": "Rubrikraden nämner inte {year}. Kontrollera vilket år tabellen gäller.",
    "budget.paste_columns": ("Raden ”{row}” har fler än tre belopp. Ta med rubrikraden med årtalen när du kopierar."),
    "budget.paste_amount": "Raden ”{row}”: {why}",
    "forecast.low": "Prognosen gäller hela året och kan inte vara lägre än det bokförda, {least}.",
    "forecast.why": "Skriv vad bedömningen bygger på.",
    "contribution.total": "Skriv ett belopp över noll i hela kronor.",
    "contribution.members": (
        "Förbundet behöver ha staten, en region och en kommun som medlemmar. Lägg till dem under "
        "Förbundet. För en kommun som inte ingår i någon region behövs ingen region."
    ),
    "contribution.no_key": "Skriv nyckeltalet för {member}, eller 0 om den inte betalar det året.",
    "contribution.not_whole": "Andelarna blir {total} tillsammans. De ska bli 100 %.",
    "contribution.below": (
        "{member} har redan fått en begäran om eller betalat {taken}, och bidraget kan inte vara "
        "lägre. Makulera det som är fel på medlemmens sida först."
    ),
    "contribution.why": "Skriv var medlemmen beslutade om beloppet, eller varför det avviker.",
    "contribution.nothing": "Skriv ett belopp för minst en medlem.",
    "contribution.not_positive": "Skriv ett belopp över noll.",
    "contribution.too_early": "Bidraget gäller {year}. Kontrollera årtalet.",
    "contribution.over_request": "Av {member} återstår {left} att begära. Skriv högst det.",
    "contribution.over_receipt": (
        "Från {member} återstår {left}. Skriv högst det, eller ändra det beslutade beloppet först."
    ),
    "contribution.requested_twice": "Samma belopp har redan begärts i dag. Är det nästa del, ange dess betalningsdag.",
    "contribution.paid_twice": "Beloppet är redan registrerat den dagen. Kom det två, makulera och registrera summan.",
    "contribution.due": "Sista dag att betala ska vara i dag eller senare.",
    "consultation.exists": "Förslaget är redan utskickat på samråd.",
    "consultation.no_draft": "Det finns inget budgetförslag för {year} att samråda om.",
    "consultation.day": "Sista dag att svara ska vara i dag eller senare.",
    "consultation.closed": "Samrådet är redan avslutat.",
    "consultation.over": "Samrådet är avslutat. Vänd dig till förbundets kansli.",
    "consultation.link_expired": "Svarstiden är slut. Skicka svaret till förbundets kansli.",
    "consultation.link_used_up": (
        "Svaret har ändrats många gånger, och länken tar inte emot fler ändringar. Skicka det nya "
        "svaret till förbundets kansli."
    ),
    "consultation.too_late_for_link": (
        "Sista svarsdag passerade för länge sedan, så länkarna tar inte emot svar. Be medlemmen "
        "att skicka svaret till kansliet, och registrera det här."
    ),
    "consultation.no_text": "Skriv medlemmens synpunkter, eller välj ett annat svar.",
    "consultation.changed": (
        "Svaret har ändrats sedan sidan visades. Läs det aktuella svaret, och skicka igen om du vill ersätta det."
    ),
    "consultation.early": "Förslaget skickades ut {day}. Ange den dagen eller en senare.",
    "consultation.answered": "En medlem har redan svarat, så samrådet kan inte återkallas.",
}
