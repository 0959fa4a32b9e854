"""People and logins: order of names, passwords, second factors, limits, permissions. Pure."""

import hashlib
import re
import unicodedata
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date, datetime, timedelta
from enum import StrEnum
from urllib.parse import quote, urlencode

from app.kernel.core.actor import is_auditor, is_office, is_signed_in, permission
from app.kernel.core.limits import DAY, HOUR, Limit

ABSOLUTE_LIFE = timedelta(days=14)
IDLE_LIFE = timedelta(hours=8)
LAST_SEEN_INTERVAL = timedelta(minutes=10)  # a session's last use is written at most this often
INVITATION_LIFE = timedelta(days=14)
NEW_PASSWORD_LIFE = timedelta(hours=24)  # a link that anybody may ask for
MIN_LINK_INTERVAL = timedelta(minutes=10)  # keeps a third party from flooding a mailbox
RESETS_PER_NETWORK = Limit("reset", 20, HOUR, "För många nya lösenord har begärts från ditt nätverk.")
# never shown, since the login may be unknown
RESETS_PER_LOGIN = Limit("reset-login", 10, DAY, "")
FAILURE_WINDOW = timedelta(minutes=15)
FAILURES_PER_ACCOUNT = 5
FAILURES_PER_ADDRESS = 20
MIN_PASSWORD = 12
_MIN_DISTINCT = 5  # characters that differ
CODE_STEP = 30  # seconds that a code of an authenticator app is shown
CODE_DIGITS = 6
CODE_DRIFT = 1  # steps that the telephone's clock may be wrong by, either way
RECOVERY_CODES = 10
CHALLENGE_LIFE = timedelta(minutes=5)
FRESH_LOGIN = timedelta(minutes=30)  # a first signature does not ask for the password again
PENDING_LIFE = timedelta(minutes=10)  # from the right password to the second factor


class LoginFactor(StrEnum):
    """When a login asks for a second factor; a signature always does."""

    NEVER = "never"
    ENROLLED = "enrolled"  # of those who have one
    OFFICE = "office"  # of those who have one, and the office must have one


@dataclass(frozen=True, slots=True)
class KnownBrowser:
    """A browser, identified by a random name, and the users who have logged in with it."""

    name: str
    users: tuple[int, ...] = ()


class Purpose(StrEnum):
    """What a passkey challenge is for; an assertion is valid for that purpose only."""

    REGISTER = "register"
    LOGIN = "login"
    MANAGE = "manage"  # one's own second factors
    SIGN = "sign"  # bound to the SHA-256 of what is signed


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


# How a person authenticated, as stored with their signature.
_METHOD_LABELS = {
    "password": "med lösenordet angivet på nytt",
    "password_totp": "med lösenord och engångskod",
    "login_totp": "med lösenord vid inloggningen och engångskod",
    "password_passkey": "med lösenord och passnyckel",
    "eid": "bekräftat med e-legitimation",
}
_INTERVENTION_LABELS = {
    "accounts.reset_second_factor": "tvåstegsinloggningen återställdes",
    "accounts.change_address": "adressen att logga in med byttes",
    "accounts.invite_again": "en länk till ett nytt lösenord skickades",
    "accounts.approve_identity": "en e-legitimation med annat namn godkändes",
    "accounts.unbind_identity": "en extern inloggning togs bort",
    "accounts.invite": "kontot lämnades ut",
}
_INTERVENTION_LABELS_WITHOUT_PASSWORD = _INTERVENTION_LABELS | {"accounts.invite_again": "en ny inbjudan skickades"}
INTERVENTION_OR_INVITE_ACTIONS = tuple(
    _INTERVENTION_LABELS
)  # where two must act, it matters who gave the second a login
INTERVENTION_ACTIONS = tuple(action for action in _INTERVENTION_LABELS if action != "accounts.invite")
INTERVENTION_NOTICE_PERIOD = timedelta(days=365)  # after what others did to a login, its signatures say so


def build_assurance(method: str, interventions: Iterable[tuple[str, date, str]], *, by_password: bool = True) -> str:
    """Build the assurance stored with a signature: the method and others' interventions.

    ``interventions`` holds (action, day, by whom) for what others did to the login.
    """
    wording = _INTERVENTION_LABELS if by_password else _INTERVENTION_LABELS_WITHOUT_PASSWORD
    notes = [f"{wording[action]} {day.isoformat()} av {actor_name}" for action, day, actor_name in interventions]
    return "; ".join([method, *notes])


def describe_assurance(assurance: str) -> str:
    """Describe a stored assurance in Swedish, e.g. "med lösenord och engångskod (…)"."""
    method, *notes = assurance.split("; ")
    method_label = _METHOD_LABELS.get(method, "")
    return f"{method_label} ({', '.join(notes)})" if notes else method_label


def compute_totp_counter(moment: datetime) -> int:
    """Return the number of 30-second steps from 1970 to a moment (RFC 6238)."""
    return int(moment.timestamp()) // CODE_STEP


def normalize_code(text: str) -> str:
    """Lower-case a one-time code and strip its spaces and hyphens."""
    return re.sub(r"[\s\-–]+", "", text).lower()


def is_app_code(text: str) -> bool:
    """Say whether a cleaned code looks like one of an authenticator app."""
    return len(text) == CODE_DIGITS and text.isascii() and text.isdigit()


def format_in_groups(text: str, separator: str = " ") -> str:
    """Return "ABCD EFGH" for "ABCDEFGH", so that it can be read and typed."""
    return separator.join(text[start : start + 4] for start in range(0, len(text), 4))


def build_otpauth_uri(secret: str, *, issuer: str, email: str) -> str:
    """Build the otpauth URI for an authenticator app's QR code; ``secret`` is base32."""
    params = {"secret": secret, "issuer": issuer, "digits": CODE_DIGITS, "period": CODE_STEP}
    label = quote(f"{issuer}:{email}")
    return f"otpauth://totp/{label}?{urlencode(params, quote_via=quote)}"


def compute_challenge(nonce: bytes, bound_to: str) -> bytes:
    """Hash a nonce and a document's hash into the challenge a passkey signs (rule ATT).

    ``bound_to`` is the SHA-256 in hex of the document, or empty. An assertion for one document
    can therefore be shown, later too, not to be for another.
    """
    return hashlib.sha256(nonce + bound_to.encode()).digest()


def needs_second_factor(rule: LoginFactor, *, enrolled: bool) -> bool:
    """Say whether a login goes on to the second step."""
    return enrolled and rule is not LoginFactor.NEVER


def must_enrol(rule: LoginFactor, *, enrolled: bool, office: bool) -> bool:
    """Return whether the rule confines this office user to adding a second factor."""
    return office and not enrolled and rule is LoginFactor.OFFICE


# Each letter of the Swedish alphabet gets one sign out of 7–9 and a–z, so that the key sorts the
# same under every collation of every database; 0 ends a name, 1 stands for space and hyphen.
_ALPHABET = "abcdefghijklmnopqrstuvwxyzåäö"
_SORT_CHARS = "789abcdefghijklmnopqrstuvwxyz"
_ORDER = dict(zip(_ALPHABET, _SORT_CHARS, strict=True)) | {" ": "1", "-": "1"}
_EQUIVALENT_LETTERS = {"æ": "ä", "ø": "ö", "ü": "y", "ß": "ss", "đ": "d", "ð": "d", "þ": "th", "ł": "l", "œ": "ö"}


def sort_key(family_name: str, given_name: str = "") -> str:
    """Return a key that sorts by Swedish alphabet: å, ä, ö last, é as e, v and w apart."""
    return f"{_encode_name(family_name)}0{_encode_name(given_name)}"


def _encode_name(name: str) -> str:
    composed = unicodedata.normalize("NFC", " ".join(name.casefold().split()))
    return "".join(_encode_letter(letter) for letter in composed)


def _encode_letter(letter: str) -> str:
    if letter.isdigit() and letter.isascii():
        return f"2{letter}"
    if letter in _ORDER:
        return _ORDER[letter]
    plain = _EQUIVALENT_LETTERS.get(letter) or unicodedata.normalize("NFKD", letter)
    return "".join(_ORDER.get(part, "") for part in plain)


def matches_certified_name(name: str, certified: str) -> bool:
    """Check that a certificate's name matches the person named in the minutes (rule ATT).

    A certificate holds every given name: all words of ``name`` must appear in ``certified``, in
    order, and both must end with the same word.
    """
    name_words, certified_words = _split_name(name), _split_name(certified)
    if not name_words or not certified_words or name_words[-1] != certified_words[-1]:
        return False
    remaining_words = iter(certified_words)
    return all(word in remaining_words for word in name_words)


def _split_name(name: str) -> list[str]:
    return re.findall(r"[\w'-]+", unicodedata.normalize("NFC", name).casefold())


def normalize_email(email: str) -> str:
    """Return the address as it is compared and stored for login."""
    return email.strip().lower()


def hash_token(token: str) -> str:
    """Return the SHA-256 of a token; only this is ever stored."""
    return hashlib.sha256(token.encode()).hexdigest()


# Words that people build passwords on, without å, ä, ö, digits and signs.
_WORDS = """
    abc abcd abcdef abcdefgh admin administrator asdf asdfgh asdfghjkl change changeme choklad dator
    demo dragon fotboll football forbund forbundet forbundschef goteborg hejhej hejsan hemlig
    hemligt hemligtlosenord iloveyou jagalskardig kalle kalleanka kansli kansliet klubba kommun
    letmein losen losenord losenordet login mamma mittlosenord monkey norrland pappa pass passw
    passwd password princess qwerty qwertyui qwertyuiop qwertyuiopa sammantrade samordning
    samordningsforbund samordningsforbundet secret sommar sommarlov sommaren stockholm styrelse
    styrelsen sverige test testar vinter vintern valkommen welcome zxcvbn zxcvbnm host hosten var
    varen januari februari mars april maj juni juli augusti september oktober november december
    mandag tisdag onsdag torsdag fredag lordag sondag
"""
_COMMON = frozenset(_WORDS.split())
_PLAIN = str.maketrans("åäö", "aao")
_LEET = str.maketrans("013457@$!", "oieastasi")


def find_password_weakness(password: str, own_words: Iterable[str] = ()) -> str | None:
    """Return the error code for a weak new password, or None.

    ``own_words`` are the person's names and e-mail address, which may not be in it.
    """
    if len(password) < MIN_PASSWORD:
        return "accounts.password_short"
    if _is_common_password(password):
        return "accounts.password_common"
    lowered = password.casefold()
    parts = {part for word in own_words for part in re.split(r"[\s@.\-]+", word.casefold())}
    if any(len(part) > 3 and part in lowered for part in parts):  # noqa: PLR2004 -- "Bo" is in much
        return "accounts.password_own_name"
    return None


def _is_common_password(password: str) -> bool:
    """Return whether a password is a common word, lacks letters or varies too little."""
    lowered = password.casefold().translate(_PLAIN)
    if len(set(lowered)) < _MIN_DISTINCT or not re.search(r"[^\W\d_]", lowered):
        return True
    inner = re.sub(r"^[\W\d_]+|[\W\d_]+$", "", lowered).translate(_LEET)
    cores = {re.sub(r"[\W\d_]+", "", text) for text in (lowered, inner)}
    return any(core in _COMMON or _find_repeated_word(core) in _COMMON for core in cores)


def _find_repeated_word(text: str) -> str:
    """Return the word that the text repeats: "sommarsommar" gives "sommar"."""
    match = re.fullmatch(r"(.+?)\1+", text)
    return match[1] if match else text


_BROWSERS = (("Edg", "Edge"), ("OPR", "Opera"), ("Firefox", "Firefox"), ("Chrome", "Chrome"), ("Safari", "Safari"))
_MACHINES = (
    ("iPhone", "Iphone"),
    ("iPad", "Ipad"),
    ("Android", "Android"),
    ("Windows", "Windows"),
    ("Mac OS", "Mac"),
    ("CrOS", "Chromebook"),
    ("Linux", "Linux"),
)


def describe_device(user_agent: str) -> str:
    """Describe a user agent for the session list, e.g. "Firefox på Windows"."""
    browser = next((label for marker, label in _BROWSERS if marker in user_agent), "Okänd webbläsare")
    machine = next((label for marker, label in _MACHINES if marker in user_agent), "")
    return f"{browser} på {machine}" if machine else browser


SEE_PEOPLE = permission("accounts.see_people", is_office, is_auditor)
MANAGE_PEOPLE = permission("accounts.manage_people", is_office)
OWN_ACCOUNT = permission("accounts.own_account", is_signed_in)
