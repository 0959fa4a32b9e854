"""The error messages about calls, and the labels of a call's states."""

from app.funding.applications.domain.calls import CallState

SENTENCES = {
    "application.call_title_missing": "Skriv vad utlysningen heter.",
    "application.call_text_missing": "Skriv vad man kan söka medel för. Texten publiceras.",
    "application.call_closes_before_opening": ("Sista ansökningsdagen ligger före den första. Rätta en av dem."),
    "application.call_closed": (
        "Utlysningen tar inte emot ansökningar nu. Se vilka andra som är öppna, eller kontakta kansliet."
    ),
    "application.too_many_sign_ups": (
        "För många länkar har begärts från ditt nätverk. Vänta en timme och försök igen, eller kontakta kansliet."
    ),
    "application.sign_up_unknown": (
        "Länken är inte giltig. Kontrollera att hela adressen kom med, eller be om en ny länk."
    ),
    "application.sign_up_used": (
        "Länken har redan använts. Logga in med lösenordet som du valde, eller be om en ny länk."
    ),
    "application.sign_up_expired": "Länken har gått ut. Be om en ny länk.",
}


CALL_WORDS = {
    CallState.DRAFT: "Utkast",
    CallState.COMING: "Öppnar senare",
    CallState.OPEN: "Öppen",
    CallState.CLOSED: "Stängd",
    CallState.CALLED_OFF: "Inställd",
}
