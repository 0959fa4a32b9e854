"""Error messages about applications, and the types for answer problems. Pure."""

from collections.abc import Collection, Sequence
from dataclasses import dataclass
from typing import Literal

from app.kernel.core.errors import DomainError

SENTENCES = {
    "application.already_collaborator": "{name} arbetar redan med ansökan.",
    "application.last_to_submit": (
        "Någon måste kunna skicka in ansökan. Ge först en kollega den rollen, eller be kansliet byta kontakt."
    ),
    "application.replaced_by_same": "{name} är den som ska ersättas. Ange någon annan.",
    "application.collaborator_email_missing": "Fyll i kollegans e-postadress.",
    "application.login_closed": ("Kontot för den här adressen är stängt. Kontakta kansliet, som kan öppna det."),
    "application.incomplete": ("Ansökan är inte komplett. Kontrollsidan visar vad som saknas i varje del."),
    "application.after_last_day": (
        "Sista ansökningsdagen har passerat. Kontakta kansliet, som kan öppna ansökan igen."
    ),
    "application.call_called_off": "Utlysningen är inställd och tar inte emot ansökningar.",
    "application.never_sent": "Ansökan har aldrig skickats in och kan inte återupptas. Börja på en ny ansökan.",
    "application.withdrawn_before_sent": "Ansökan kom in den {day}. Återtagandet kan inte ha kommit före den.",
    "application.withdrawn_in_future": "Datumet har inte varit ännu. Ange den dag då återtagandet kom in.",
    "application.completion_open": (
        "En begäran om komplettering väntar på svar. Återkalla den eller vänta på svaret först."
    ),
    "application.opinions_open": (
        "Gruppens ställningstagande saknas. Registrera det innan ärendet går till styrelsen."
    ),
    "application.no_proposal": "Skriv ett förslag till beslut innan ärendet läggs på dagordningen.",
    "application.view_without_name": "Ge urvalet ett namn, till exempel Förstudier i Norsjö.",
    "application.several": ("Det finns flera ansökningar som heter {name}. Ange diarienumret i stället: {numbers}."),
    "application.not_attested": ("Beslutet gäller när paragrafen är justerad. Vänta på att protokollet justeras."),
    "application.not_pending": ("Ansökan är redan avgjord eller avslutad, så det här går inte att ändra längre."),
    "application.bad_organisation_number": (
        "Organisationsnumret stämmer inte. Kontrollera de tio siffrorna; den sista är en "
        "kontrollsiffra. Exempel: 222000-1933."
    ),
    "application.personal_organisation_number": (
        "Det här är ett personnummer och inte ett organisationsnummer. Skriv organisationens "
        "eget nummer, till exempel 222000-1933."
    ),
    "application.bad_bankgiro": (
        "Bankgironumret stämmer inte. Det har sju eller åtta siffror, och den sista är en "
        "kontrollsiffra. Exempel: 670-6600."
    ),
    "application.bad_plusgiro": (
        "Plusgironumret stämmer inte. Det har två till åtta siffror, och den sista är en "
        "kontrollsiffra. Exempel: 4 15 63-8."
    ),
    "application.bad_cfar": (
        "CFAR-numret stämmer inte. Det har åtta siffror, och den sista är en kontrollsiffra. "
        "Numret finns i Statistiska centralbyråns företagsregister."
    ),
    "application.personal_number": (
        "Texten innehåller {number}, som ser ut som ett personnummer. Ansökan är en offentlig "
        "handling och får inte innehålla uppgifter om enskilda deltagare. Ta bort numret, eller "
        "spara och ange att det är ett annat nummer."
    ),
    "application.file_personal_number": (
        "Filens namn innehåller {number}, som ser ut som ett personnummer. Ansökan är en offentlig "
        "handling. Döp om filen, eller skriv vad numret är, och välj filen igen."
    ),
    "application.too_long": "Texten är {length} tecken. Korta den till högst {limit} tecken.",
    "application.not_text": "Svaret ska vara text.",
    "application.not_email": "{why}",
    "application.not_day": "Skriv datumet som år-månad-dag, till exempel 2017-02-24.",
    "application.not_whole": "Skriv ett heltal med siffror, till exempel 7.",
    "application.negative": "Talet kan inte vara mindre än noll.",
    "application.too_large": "Talet är för stort. Kontrollera antalet siffror.",
    "application.not_choice": "Välj ett av alternativen i listan.",
    "application.not_rows": "Svaret ska vara en lista med rader.",
    "application.too_many_rows": (
        "Det finns {number} rader, och det får finnas högst {limit}. Ta bort eller slå ihop rader "
        "och spara igen. Allt du har skrivit finns kvar här."
    ),
    "application.unknown_field": "Formuläret har ingen fråga som heter {name}.",
    "application.ends_before_start": "Slutdatumet ligger före startdatumet. Rätta ett av dem.",
    "application.age_order": "Den övre åldersgränsen är lägre än den nedre. Rätta en av dem.",
    "application.no_category": "Välj vad kostnaden gäller.",
    "application.no_financier": "Skriv vem som betalar.",
    "application.no_financing_form": "Välj hur finansiären bidrar.",
    "application.not_money": ("Skriv beloppet i kronor med högst två decimaler, till exempel 600 000 eller 1 250,50."),
    "application.negative_money": "Beloppet kan inte vara mindre än noll.",
    "application.no_period_name": "Skriv vad perioden heter, till exempel 2027 eller Genomförande.",
    "application.same_period": "Två perioder heter {name}. Ge dem olika namn.",
    "application.unknown_period": "Budgeten har ingen period som heter {name}.",
    "application.bad_year": "Skriv året med fyra siffror, till exempel 2027.",
    "application.same_year": "Året {name} står två gånger. Slå ihop raderna.",
    "application.answers_refused": "Det går inte att spara delen. {reasons}",
    "application.not_writable": ("Ansökan kan inte ändras nu. Kontakta kansliet om något behöver rättas."),
    "application.section_not_asked": ("Den här delen ingår inte i begäran om komplettering och kan inte ändras."),
    "application.cannot_extend": ("Det går bara att förlänga eller ändra en insats som styrelsen har beviljat."),
    "application.comment_missing": "Skriv en kommentar innan du sparar.",
    "application.too_many_drafts": (
        "Du har redan {limit} utkast som inte är inskickade. Skicka in eller återta något av dem "
        "innan du börjar på ett nytt."
    ),
    "application.too_many_new_drafts": (
        "Du har börjat på {limit} ansökningar det senaste dygnet. Försök igen i morgon, eller kontakta kansliet."
    ),
    "application.too_many_files": ("Ansökan kan ha högst {limit} bilagor. Slå ihop filer eller ta bort någon."),
}


Path = tuple[str | int, ...]
"""Where an answer stands: field name, or field name, row from 0, column."""


@dataclass(frozen=True, slots=True)
class AnswerError:
    """A validation error on one answer, with its Swedish message."""

    path: Path
    code: str
    text: str


class AnswersRefused(DomainError):  # noqa: N818 -- an answer, like EditConflict
    """A page's answers cannot be saved; ``faults`` holds the errors by field."""

    def __init__(self, faults: Sequence[AnswerError]) -> None:
        super().__init__("application.answers_refused", reasons=[fault.text for fault in faults])
        self.faults = tuple(faults)


class AnswerErrorList(list[AnswerError]):
    """Collects validation errors; ``fine`` are numbers confirmed not to be personnummer."""

    def __init__(self, fine: Collection[str] = ()) -> None:
        super().__init__()
        self.fine = fine

    def add(self, path: Path, code: str, **details: object) -> None:
        """Add an error with the message for its code."""
        self.append(AnswerError(path, code, SENTENCES[code].format_map(details)))


Level = Literal["error", "warning"]


@dataclass(frozen=True, slots=True)
class FormProblem:
    """Something missing or wrong in an application: page, field, code and message.

    ``field`` is the id of the field on the page: "name", "people-0-email". An error blocks
    submission; a warning does not.
    """

    section: str
    field: str
    code: str
    text: str
    level: Level = "error"


def build_error(section: str, field: str, code: str, text: str) -> FormProblem:
    """Build a problem that blocks submission."""
    return FormProblem(section, field, code, text)


def build_warning(section: str, field: str, code: str, text: str) -> FormProblem:
    """Build a problem that is shown but does not block submission."""
    return FormProblem(section, field, code, text, "warning")


KIND_CODE = "kind.nothing_to_go_on_from"
"""The code of the lack that is shown beside the choice itself: nothing is left to fill in."""
