"""The grounds for erasing, what is never erased, and how a name leaves a document's data."""

import re
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from datetime import date
from enum import Enum, StrEnum
from typing import Any

from app.documents.files.domain import ERASED_FILENAME, ERASED_SHA256, ERASED_TITLE
from app.kernel.core.actor import is_office, permission
from app.kernel.core.errors import DomainError
from app.kernel.text.sensitive_content import mask_personal_numbers, personal_number_spans

ERASE_RECORDS = permission("erasure.erase", is_office)
# Read, in excerpts, everything that is stored. Only those who read every marked case may have it.
FIND_TEXT = permission("erasure.find_text", is_office)

BOOKKEEPING_YEARS = 7  # after the end of the calendar year; lag (2018:597) 3 kap. 13 §


class GroundKind(StrEnum):
    PLAN = "plan"
    DECISION = "decision"
    NOT_A_RECORD = "not_a_record"
    NEVER_SENT = "never_sent"  # the program's own ground; nobody can choose it


GROUND_LABELS = {
    GroundKind.PLAN: "Dokumenthanteringsplanen",
    GroundKind.DECISION: "Ett gallringsbeslut",
    GroundKind.NOT_A_RECORD: "Det har aldrig varit en allmän handling",
}
_GROUND_PHRASES = {
    GroundKind.PLAN: "enligt dokumenthanteringsplanen",
    GroundKind.DECISION: "enligt gallringsbeslut",
    GroundKind.NOT_A_RECORD: "eftersom det aldrig var en allmän handling",
}


@dataclass(frozen=True, slots=True)
class Ground:
    """Why something may be erased. ``reference`` is the plan's line, the decision or the reason."""

    kind: GroundKind
    reference: str

    @property
    def words(self) -> str:
        """The ground as a Swedish phrase, followed by its reference."""
        return f"{_GROUND_PHRASES[self.kind]}: {self.reference}"


def require_valid_ground(ground: Ground) -> None:
    """Require a selectable ground and a reference without a personal number.

    The reference is sealed permanently.
    """
    if ground.kind not in GROUND_LABELS or not ground.reference.strip():
        raise DomainError("erasure.reference_missing", field="reference")
    if personal_number_spans(ground.reference):
        raise DomainError("erasure.reference_has_number", field="reference")


class Protection(Enum):
    """Why a record or a file cannot be erased."""

    MINUTES = "Protokoll, rättelser och underskrifter bevaras alltid."
    NOTICE = "Bevis om anslag bevaras alltid."
    DECISION = "Beslut, och det som ett beslut har låsts till, bevaras alltid."
    ANNUAL_REPORT = "Årsredovisningen och det som hör till den bevaras alltid."
    AGREEMENT = "Överenskommelser bevaras alltid."
    BOOKKEEPING = "Räkenskapsinformation bevaras till och med det sjunde året efter räkenskapsåret."
    MEETING_AHEAD = "En kallelse kan gallras först efter sammanträdet."
    REQUESTED = (
        "Handlingen ingår i en begäran om utlämnande som inte är besvarad eller har fått ett "
        "skriftligt beslut för mindre än ett år sedan. Se Diarium, Utlämnande."
    )
    IN_USE = "Dokumentet är skapat av uppgifter som ärendet bygger på, och bevaras med dem."


class Fate(StrEnum):
    """What can be done about one place where a passage stands."""

    BLANK = "blank"
    FILE = "file"  # only the whole file can go
    ELSEWHERE = "elsewhere"  # on another page, or by another person
    PART = "part"  # of a longer word
    STAY = "stay"


def choose_fate_tag(fate: Fate, *, in_longer_word: bool) -> tuple[str, str]:
    """Return the style and label that say why a place is not blanked."""
    if fate is Fate.PART or in_longer_word:
        return "skipped", "Del av ett ord"
    return "warning", "Bevaras" if fate is Fate.STAY else "Gallras inte här"


def is_within_bookkeeping_term(created_on: date, today: date) -> bool:
    return today.year <= created_on.year + BOOKKEEPING_YEARS


@dataclass(frozen=True, slots=True)
class FileIdentity:
    """How other documents refer to a file. ``titles`` includes earlier ones."""

    sha256: str
    filename: str
    titles: frozenset[str]
    titles_of_twins: frozenset[str] = frozenset()  # other uploads of the same bytes, which stay


def is_quoted(sentence: str, titles: Collection[str]) -> bool:
    """Tell whether an old-style log sentence names a file by one of the titles."""
    titles = _add_masked(titles)
    return any(f"”{title}”" in sentence or sentence.endswith(f" handlingen {title}") for title in titles)


def _add_masked(texts: Collection[str]) -> set[str]:
    """Add each text as the log has it, without personnummer."""
    return {*texts, *map(mask_personal_numbers, texts)}


def follow_renames(titles: Collection[str], sentences: Collection[str]) -> frozenset[str]:
    """Add the other titles that a file has had, from old log sentences about renaming."""
    renames = [set(sentence.partition("”")[2].removesuffix("”").split("” till ”")) for sentence in sentences]
    known_titles = set(titles)
    while new_titles := {title for pair in renames if pair & known_titles for title in pair} - known_titles:
        known_titles |= new_titles
    return frozenset(known_titles)


_BLANKS = {
    "title": ERASED_TITLE,
    "titel": ERASED_TITLE,
    "filename": ERASED_FILENAME,
    "fil": ERASED_FILENAME,
    "sha256": ERASED_SHA256,
}
_FILE_LISTS = {"files", "bilagor", "ovriga_bilagor", "underlag"}


def redact_file_lists(data: Mapping[str, Any], file: FileIdentity) -> dict[str, Any]:
    """Return a submission or a document's data with the file blanked in its lists of files."""
    redacted = dict(data)
    for key in _FILE_LISTS.intersection(data):
        redacted[key] = [_redact_listed_file(entry, file) for entry in data[key]]
    if "arenden" in data:
        redacted["arenden"] = [redact_file_lists(item, file) for item in data["arenden"]]
    return redacted


def _redact_listed_file(entry: str | Mapping[str, str], file: FileIdentity) -> object:
    if isinstance(entry, str):
        return ERASED_FILENAME if entry == file.filename else entry
    title = entry.get("titel") or entry["title"]
    if "sha256" in entry:
        is_listed = entry["sha256"] == file.sha256 and title not in file.titles_of_twins
    else:  # a summons of 0.1.0
        is_listed = title in file.titles
    if not is_listed:
        return entry
    blanks = _BLANKS | {"text": f"Bilaga {entry.get('nr')}, {ERASED_TITLE}"}
    return {key: blanks.get(key, value) for key, value in entry.items()}


def replace_checksum(data: Any, old: str, new: str) -> Any:
    """Return a summons's data with the new checksum of an annex that was rendered again."""
    if isinstance(data, dict):
        return {key: replace_checksum(value, old, new) for key, value in data.items()}
    if isinstance(data, list):
        return [replace_checksum(value, old, new) for value in data]
    return new if data == old else data


def redact_report(data: Mapping[str, Any], blank: str) -> dict[str, Any]:
    """Return a report's data with its free text, goal comments and correction blanked."""
    goals = [goal | {key: blank for key in ("resultat", "kommentar") if goal.get(key)} for goal in data.get("mal", ())]
    correction = {"rattelse": blank} if data.get("rattelse") else {}
    return {**data, "texter": [], "mal": goals, **correction}


def is_quoted_in_log(sentence: str, details: Mapping[str, Any], texts: Collection[str]) -> bool:
    """Tell whether a log entry gives one of the texts as its reason, or as what was replaced."""
    texts = _add_masked(texts)
    return any(sentence.endswith(f": {text}") for text in texts) or any(
        earlier in texts for _, earlier in details.get("replaced", ())
    )


def redact_passages(body: str, texts: Iterable[str], blank: str) -> str:
    """Blank each text where it is a line's whole or follows a colon, so "Ja" spares "Jan"."""
    for text in texts:
        body = re.sub(rf"(?:^|(?<=: )){re.escape(text)}$", blank, body, flags=re.MULTILINE)
    return body


SENTENCES = {
    "erasure.reference_missing": "Ange raden i planen, beslutet eller skälet.",
    "erasure.reference_has_number": (
        "Texten ser ut att innehålla ett personnummer. Den sparas för alltid: ta bort numret."
    ),
    "erasure.protected": "Det går inte att gallra. {reason}",
    "erasure.already_erased": "Det här är redan gallrat.",
    "erasure.no_earlier_wording": (
        "Ärendet har inga tidigare ärendemeningar, avsändare eller mottagare att gallra. "
        "Annan text hittar du under Gallring, Sök och gallra text."
    ),
    "erasure.reference_has_passage": (
        "Grunden sparas för alltid och får inte innehålla ”{word}”, som ingår i texten som gallras."
    ),
    "erasure.hits_changed": "Texten har ändrats på något ställe sedan sidan visades. Läs listan igen och bekräfta.",
    "erasure.nothing_to_blank": "Texten står inte på något ställe där den kan gallras.",
    "erasure.nothing_chosen": "Markera minst ett ställe där texten ska gallras.",
    "erasure.not_blankable": (
        "Texten kan inte gallras i {places}: två namn i samma lista skulle bli lika. "
        "Avmarkera stället, och ändra namnet på sidan där det skrevs."
    ),
    "erasure.bookkeeping_text_by_plan": (
        "Texten står i räkenskapsinformation ({places}) och kan gallras enligt planen först efter sju år. "
        "En uppgift som inte hör dit gallras på en annan grund."
    ),
    "erasure.bookkeeping_by_plan": (
        "Underlag till en rekvisition är räkenskapsinformation och kan gallras enligt planen först "
        "efter sju år. En fil som inte hör dit gallras på en annan grund."
    ),
}
