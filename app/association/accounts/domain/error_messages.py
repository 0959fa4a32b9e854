"""The error messages about people and logins, by code."""

SENTENCES = {
    "accounts.wrong_login": ("Fel e-postadress eller lösenord. Kontrollera båda och försök igen."),
    "accounts.too_many_failures": (
        "För många misslyckade inloggningsförsök har gjorts. Försök igen kl. {until}. "
        "Väljer du ett nytt lösenord under Glömt lösenordet kan du logga in direkt."
    ),
    "accounts.wrong_password": ("Lösenordet stämmer inte. Skriv samma lösenord som när du loggar in."),
    "accounts.published_login": (
        "Demonstrationens lösenord är känt av alla och gäller inte i skarp drift. "
        "Har ditt konto det lösenordet? Be den som sköter driften om en ny inbjudan."
    ),
    "accounts.password_published": "Demonstrationens lösenord är känt av alla. Välj ett annat.",
    "accounts.password_short": "Lösenordet är för kort. Välj minst 12 tecken.",
    "accounts.password_common": ("Lösenordet är lätt att gissa. Välj till exempel fyra ord som inte hör ihop."),
    "accounts.password_own_name": (
        "Lösenordet innehåller ditt namn eller din e-postadress. Välj något som andra inte vet."
    ),
    "accounts.passwords_differ": "Lösenorden är olika. Skriv samma lösenord två gånger.",
    "accounts.invitation_unknown": (
        "Länken är inte giltig. Kontrollera att hela adressen kom med, eller be kansliet om en ny."
    ),
    "accounts.invitation_used": (
        "Länken har redan använts. Logga in med lösenordet som du valde, eller be kansliet om en ny länk."
    ),
    "accounts.invitation_expired": "Länken har gått ut. Be kansliet om en ny.",
    "accounts.address_shared": (
        "{name} har samma e-postadress som {other}. Ge dem var sin adress, eller ta bort krysset."
    ),
    "accounts.email_taken": (
        "E-postadressen används redan av {name}. Två personer kan inte logga in med samma adress."
    ),
    "accounts.namesake": (
        "{name} finns redan i personregistret ({namesakes}). Välj om det är samma person, eller "
        "ange personens e-postadress."
    ),
    "accounts.address_held": ("{name} har redan den e-postadressen. Rätta adressen, eller välj vem uppdraget gäller."),
    "accounts.address_reserved": (
        "E-postadressen finns redan i förbundets personregister. Be kansliet om en inbjudan till "
        "ett konto, och öppna sedan den här länken igen."
    ),
    "accounts.email_missing": "Fyll i en e-postadress. Personen loggar in med den.",
    "accounts.name_missing": "Fyll i efternamnet.",
    "accounts.login_used": ("{name} har ett konto som har använts. Stäng kontot i stället."),
    "accounts.referred_to": (
        "{name} har ett uppdrag eller förekommer i sparade uppgifter. Ta först bort uppdraget om "
        "det också är ett misstag. Annars finns personen kvar."
    ),
    "accounts.cannot_close_own": ("Du kan inte stänga ditt eget konto. Be någon annan på kansliet."),
    "accounts.no_login": "Personen har inget konto.",
    "accounts.no_second_factor": (
        "Du har ingen tvåstegsinloggning ännu, och den behövs här. Gå till Mitt konto, välj "
        "Tvåstegsinloggning och lägg till en autentiseringsapp eller en passnyckel. Kom sedan "
        "tillbaka hit."
    ),
    "accounts.code_missing": ("Skriv koden som autentiseringsappen visar, eller använd din passnyckel."),
    "accounts.wrong_code": (
        "Koden stämmer inte. Skriv de sex siffrorna som autentiseringsappen visar just nu, och "
        "kontrollera att telefonens klocka går rätt."
    ),
    "accounts.wrong_demonstration_code": "Koden stämmer inte eller har gått ut. Skriv demonstrationens aktuella kod.",
    "accounts.demonstration_login_changed": "Kontot {email} har stängts eller fått andra inloggningsuppgifter.",
    "accounts.code_used": ("Koden har redan använts. Vänta tills autentiseringsappen visar nästa kod och skriv den."),
    "accounts.recovery_only_login": (
        "En reservkod kan bara användas för att logga in. Skriv de sex siffrorna från "
        "autentiseringsappen, eller använd din passnyckel."
    ),
    "accounts.wrong_passkey": (
        "Passnyckeln kunde inte kontrolleras. Försök en gång till, eller skriv en kod från autentiseringsappen."
    ),
    "accounts.passkey_lapsed": (
        "Tidsgränsen passerades, eller så var bekräftelsen med passnyckeln redan använd. Försök en gång till."
    ),
    "accounts.passkey_taken": "Passnyckeln är redan tillagd.",
    "accounts.passkey_unnamed": "Ge passnyckeln ett namn, så att du känner igen den.",
    "accounts.has_second_factor": (
        "Du har redan tvåstegsinloggning. Bekräfta med lösenordet och den autentiseringsapp "
        "eller passnyckel som du har."
    ),
    "accounts.totp_exists": ("Du har redan en autentiseringsapp. Ta bort den innan du lägger till en ny."),
    "accounts.factor_unreadable": (
        "Autentiseringsappen kan inte kontrolleras längre, eftersom installationens hemliga "
        "nyckel har bytts. "
        "Logga in med en reservkod, eller be kansliet återställa tvåstegsinloggningen, och lägg "
        "sedan till autentiseringsappen igen."
    ),
    "accounts.cannot_reset_own": (
        "Du kan inte återställa din egen tvåstegsinloggning. Ta bort den under Mitt konto, eller "
        "be någon annan på kansliet."
    ),
    "accounts.nothing_to_reset": "Personen har ingen tvåstegsinloggning att återställa.",
    "accounts.pending_lapsed": "Tidsgränsen för inloggningen passerades. Logga in på nytt.",
}
