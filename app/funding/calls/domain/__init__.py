"""Labels for a call's states, and the limits on signing up. Pure."""

from datetime import timedelta

from app.funding.applications.domain.calls import CallState
from app.kernel.core.limits import DAY, Limit

SIGN_UP_LIFETIME = timedelta(days=7)
SIGN_UP_WINDOW = timedelta(hours=1)
SIGN_UPS_PER_EMAIL = 3
SIGN_UPS_PER_ADDRESS = 10
SIGN_UPS_PER_NETWORK_A_DAY = Limit("sign-up", 40, DAY, "För många länkar har begärts från ditt nätverk i dag.")
SIGN_UPS_IN_ALL = Limit("sign-ups", 300, DAY, "Ovanligt många länkar har begärts i dag.")
SIGN_UPS_PER_EMAIL_A_DAY = Limit("sign-up-email", 10, DAY, "")  # Never shown to the visitor.
SIGN_UP_RETENTION = timedelta(days=30)
"""Questions that nobody went on with are removed after this."""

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
