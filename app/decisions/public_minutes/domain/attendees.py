"""Finds the people on the minutes' first page who attended only confidential §§. Pure.

Their names could reveal what those §§ were about, so each is proposed for masking before the minutes are published.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from app.decisions.public_minutes.domain.findings import Kind, ParagraphGround, Passage, SecrecyFinding
from app.decisions.public_minutes.domain.public_text import describe_path
from app.meetings.minutes.domain.terms import ROSTER_KEYS

KEY_PREFIX = "attendee:"  # of a finding's key, under which the reviewer's decision on it is stored
DETAILS = ("titel", "organisation")  # masked with the name
_GROUND = "Personen deltog bara i paragrafer som kan omfattas av sekretess. Titel och organisation maskas med namnet."


def find_secret_attendees(frozen: Mapping[str, Any], grounds: Sequence[ParagraphGround]) -> Iterator[SecrecyFinding]:
    """Yield a finding for each such person. ``grounds`` has an entry for each § that may be confidential.

    ``frozen`` is the minutes' stored JSON, with Swedish keys: "namn" is a name, and "tal" is a §'s number.
    ``ROSTER_KEYS`` are the first page's lists of attendees: those who decide, non-serving substitutes, and others.
    """
    secret_numbers = {ground.number for ground in grounds}
    if not secret_numbers or "deltagande" not in frozen:
        return
    # "deltagande" lists the people once, and for each § the indexes of those who were present.
    people = frozen["deltagande"]["personer"]
    numbers_by_name: dict[str, set[int]] = {}
    for paragraph, present in zip(frozen["paragrafer"], frozen["deltagande"]["paragrafer"], strict=True):
        for group in ROSTER_KEYS:
            for index in present[group]:
                numbers_by_name.setdefault(people[index]["namn"], set()).add(paragraph["tal"])
    for group in ROSTER_KEYS:
        for index, person in enumerate(frozen[group]):
            name = person["namn"]
            attended_only_secret = name in numbers_by_name and numbers_by_name[name].issubset(secret_numbers)
            # "paragrafer" is set only for a person who attended part of the meeting.
            if person.get("paragrafer") and attended_only_secret:
                path = f"{group}.{index}.namn"
                yield SecrecyFinding(
                    KEY_PREFIX + path,
                    Kind.PERSONAL_DATA,
                    Passage(path, 0, len(name)),
                    describe_path(frozen, path),
                    text=name,
                    after="".join(f", {person[key]}" for key in (*DETAILS, "paragrafer") if person.get(key)),
                    grounds=(_GROUND,),
                )
