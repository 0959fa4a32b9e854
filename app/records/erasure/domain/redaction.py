"""How a name or a file leaves a document's data. Pure."""

import re
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from typing import Any

from app.documents.files.domain import ERASED_FILENAME, ERASED_SHA256, ERASED_TITLE
from app.kernel.text.sensitive_content import mask_personal_numbers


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
