"""The error messages about bookkeeping files, by code."""

_ASK_AGAIN = "Be den som bokför om en ny fil."
_ASK_FOR_SIE = "Be den som bokför om en SIE-fil av typ 4 eller en saldolista i Excel."
SENTENCES = {
    "books.empty": f"Filen är tom. {_ASK_AGAIN}",
    "books.too_large": (
        "Filen är större än 25 MB. Be om en SIE-fil för ett enda år, eller om typ 3, som saknar verifikationer."
    ),
    "books.too_many": (
        "Filen har fler än {most} {what}, och så många läses inte. Be om en fil med bara förbundets bokföring."
    ),
    "books.web_page": ("Det här är ingen SIE-fil utan en sparad webbsida. Hämta själva filen en gång till."),
    "books.sie_5": "Filen är skriven som SIE 5 (XML), som inte läses. Be om SIE 4 export (4E).",
    "books.not_read": "Det här är ingen SIE-fil, och ingen saldolista som går att läsa. {cause}",
    "books.other_kind": f"Det här är ingen SIE-fil och ingen saldolista. {_ASK_FOR_SIE}",
    "books.no_heading": (
        "Det här är ingen SIE-fil, och ingen saldolista heller: det finns ingen rubrikrad med "
        f"både Konto och Utgående balans eller Saldo. {_ASK_FOR_SIE}"
    ),
    "books.two_columns": (
        "Kolumnerna {columns} kan alla vara årets saldo. Döp den som gäller till Utgående saldo och ta bort de andra."
    ),
    "books.thousands": "Beloppen står i tusental kronor. Be om listan i kronor och ören.",
    "books.twice": "Konto {account} står både på rad {first} och på rad {row}. Ta bort den ena.",
    "books.cell": "Rad {row}, konto {account}: ”{text}” går inte att läsa som belopp. {cause}",
    "books.row_too_long": (
        "Rad {row} har fler celler än rubrikraden, så det går inte att se vilket belopp som är "
        "saldot. Spara listan som Excel-arbetsbok (.xlsx)."
    ),
    "books.record": f"Rad {{row}} i filen går inte att läsa: ”{{text}}”. {_ASK_AGAIN}",
    "books.decimals": f"Beloppet {{text}} på rad {{row}} har fler än två decimaler. {_ASK_AGAIN}",
    "books.two_files": f"På rad {{row}} börjar ytterligare en SIE-fil. {_ASK_AGAIN}",
    "books.cut_off": f"Filen är ofullständig: den slutar {{where}}. {_ASK_AGAIN}",
    "books.checksum": (
        "Filen har ändrats eller skadats sedan den skrevs: kontrollsumman ska vara {stated} men är "
        f"{{computed}}. {_ASK_AGAIN}"
    ),
    "books.only_vouchers": ("Filen innehåller verifikationer men inga saldon. Be om SIE 4 export (4E)."),
    "books.no_balances": f"Filen innehåller inga saldon för året. {_ASK_FOR_SIE}",
    "books.half": (
        "Filen har inga {missing}, och därför saknas {difference}. Be om en fil med både balans- och resultatkonton."
    ),
    "books.unbalanced": (
        "Bokföringen går inte ihop: det skiljer {difference}. Balanskontona är tillsammans "
        "{closing}, resultatkontona {results} och de ingående balanserna {opening}. Felet finns i "
        f"filen eller i programmet som skrev den. {_ASK_AGAIN}"
    ),
    "books.broken_year": (
        "Filens räkenskapsår är {starts_on}–{ends_on}, men förbundet redovisar kalenderår. "
        "Kontrollera att det är förbundets fil."
    ),
    "books.day_outside": "Filen gäller {starts_on}–{ends_on}. Skriv en dag under den tiden.",
    "books.day_ahead": "Datumet ligger i framtiden. Skriv den sista dag som är bokförd.",
    "books.day_early": "Samordningsförbund finns sedan {year}. Kontrollera året.",
    "books.result_apart": (
        "Intäkter minus kostnader är {left}, så det skiljer {difference}. Kontrollera beloppen, "
        "och att ett underskott har minustecken."
    ),
    "books.typed_thousands": ("Menas tusental kronor? Skriv då tkr efter varje belopp, till exempel {typed} tkr."),
    "books.unconfirmed": "Ange först vilket år bokföringen gäller.",
    "books.unplaced": "Alla konton med belopp måste ha en rad innan bokföringen kan användas.",
    "books.needs_line": "Konto {key} måste ha en rad, eftersom bokföringen används.",
    "books.wrong_line": "{key} kan inte kopplas till den raden. Välj en av raderna i listan.",
    "books.changed": "Bokföringen har ändrats under tiden. Ladda om sidan för att se aktuella uppgifter.",
    "books.under_document": (
        "{title} är låst och bygger på den här bokföringen. Läs in en rättad fil, så ersätter den "
        "denna. Annars behöver dokumentet först låsas upp eller rättas."
    ),
    "books.line_twice": "Det finns redan en rad som heter så i den noten.",
    "books.line_used": "Raden används i {where} och kan inte tas bort. Byt namn på den i stället.",
    "books.equity_over_assets": ("Det egna kapitalet är {difference} större än tillgångarna. Kontrollera båda."),
}
