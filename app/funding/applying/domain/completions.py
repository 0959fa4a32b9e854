"""Rules and texts for requests for completion, questions and deadline extensions. Pure."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date, timedelta

from app.funding.applications.domain import grant_changes
from app.funding.applications.domain.call_form import FILES, TailoredForm, list_sections, list_selectable_sections
from app.funding.applications.domain.states import PENDING, ApplicationState
from app.kernel.core.days import working_day_on_or_after
from app.kernel.core.errors import DomainError

_FILES_TITLE = "Bilagor"
USUAL_TIME = timedelta(days=14)
_MAX_POINT_LENGTH = 2_000  # characters of one point

SENTENCES = {
    "completion.not_now": (
        "Ansökan kan inte kompletteras med den status den har. Det går från att den är inskickad "
        "tills den finns på styrelsens dagordning. Står den på dagordningen behöver du först ta bort den därifrån."
    ),
    "completion.already_open": (
        "En begäran om komplettering väntar redan på svar. Återkalla den först, om du vill skriva en ny."
    ),
    "completion.no_points": (
        "Skriv vid minst en del vad som saknas och varför det behövs. Det är det som den sökande får läsa."
    ),
    "completion.unknown_section": "Ansökan har ingen sådan del. Ladda om sidan och försök igen.",
    "completion.twice": "Skriv det som gäller samma del i en och samma punkt.",
    "completion.too_long": "En punkt får ha högst {most} tecken. Dela upp den eller korta den.",
    "completion.due_past": ("Dagen {day} ger den sökande ingen tid. Välj en dag efter i dag, gärna två veckor fram."),
    "completion.none_open": ("Ingen begäran om komplettering väntar på svar. Den kan ha besvarats eller återkallats."),
    "completion.still_missing": ("Något saknas ännu i de delar som ska kompletteras. Se listan, och skicka sedan."),
    "completion.nothing_changed": (
        "Ingenting är ändrat i de delar som ska kompletteras. Ändra där, eller skriv i svaret "
        "varför ansökan redan är som den ska vara."
    ),
    "completion.no_idea": ("Det här är redan en ansökan. Begär komplettering om något saknas i den."),
    "completion.cannot_reopen": "Kompletteringen är redan ångrad, eller så har ansökan gått vidare.",
    "completion.other_case": "En komplettering måste vara diarieförd i ansökans ärende.",
    "completion.nothing_to_attach": "Meddelandet har varken text eller någon fil som kan läggas i ansökan.",
    "completion.half_changed": (
        "Något saknas i de delar av ansökan som skulle kompletteras. Registrera kompletteringen utan ändringarna, "
        "eller be sökanden göra dem färdiga."
    ),
    "completion.not_answered": "Kompletteringen har inte kommit ännu.",
    "question.empty": "Skriv något innan du skickar.",
    "question.no_more_time": ("Datumet {day} innebär ingen förlängning. Välj en senare dag, eller lämna tomt."),
    "question.answered": "Frågan är redan besvarad. Ladda om sidan, så ser du svaret.",
    "question.day_over": "Datumet {day} har passerat. Ange en dag från och med i dag.",
    "question.nothing_to_extend": ("Den sökande har ingen tidsfrist just nu. Lämna fältet tomt."),
}


def map_section_titles(form: TailoredForm) -> dict[str, str]:
    """Map each of a form's pages, then the attachments, from key to title."""
    return {page.key: page.title for page in list_sections(form)} | {FILES: _FILES_TITLE}


def map_all_section_titles(version: int) -> dict[str, str]:
    """Map every possible page of a form version to its title, even if a call omits it."""
    title_by_key = {page.key: page.title for page in list_selectable_sections(version)}
    return title_by_key | grant_changes.TITLES | {FILES: _FILES_TITLE}


def suggest_due_date(today: date) -> date:
    """Return the first working day at least two weeks ahead."""
    return working_day_on_or_after(today + USUAL_TIME)


def check_state(state: ApplicationState) -> None:
    """Refuse a request for completion of an application that is not being prepared."""
    if state not in PENDING:
        raise DomainError("completion.not_now")


def validate_request(
    *, form: TailoredForm, state: ApplicationState, points: Sequence[tuple[str, str]], due_on: date, today: date
) -> None:
    """Refuse a request for completion in the wrong state, or with bad points or date.

    ``points`` are pairs of a page's key and a text on what is missing there and why.

    Raises:
        DomainError: on ``points`` or ``due_on``, or ``completion.not_now``.
    """
    check_state(state)
    if due_on <= today:
        raise DomainError("completion.due_past", field="due_on", day=due_on)
    _validate_points(map_section_titles(form), points)


def _validate_points(title_by_key: Mapping[str, str], points: Sequence[tuple[str, str]]) -> None:
    if not points or not all(text.strip() for _, text in points):
        raise DomainError("completion.no_points", field="points")
    keys = [key for key, _ in points]
    if not set(keys) <= title_by_key.keys():
        raise DomainError("completion.unknown_section", field="points")
    if len(set(keys)) < len(keys):
        raise DomainError("completion.twice", field="points")
    if any(len(text) > _MAX_POINT_LENGTH for _, text in points):
        raise DomainError("completion.too_long", field="points", most=_MAX_POINT_LENGTH)


@dataclass(frozen=True, slots=True)
class CompletionEmail:
    """The content of a request's e-mails; ``points`` are (page title, text) pairs."""

    due_on: date
    points: Sequence[tuple[str, str]]
    message: str
    link: str


def format_lead_in(due_on: str) -> str:
    """Return the opening sentence of a request for completion."""
    return f"För att kunna bereda ansökan behöver vi att ni kompletterar följande senast den {due_on}."


def validate_requested_extension(until: date, last_day: date | None, today: date) -> None:
    """Refuse a requested deadline that adds no time; DomainError on ``wanted_until``."""
    if until <= max(last_day or today, today):
        raise DomainError("question.no_more_time", field="wanted_until", day=until)


def validate_granted_extension(until: date, last_day: date | None, today: date) -> None:
    """Refuse a new deadline that is past, or with no deadline to extend (``given_until``)."""
    if last_day is None:
        raise DomainError("question.nothing_to_extend", field="given_until")
    if until < today:
        raise DomainError("question.day_over", field="given_until", day=until)
