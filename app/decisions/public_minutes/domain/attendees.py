"""Finds those on the first page who attended only confidential §§. Who was heard can reveal the matter. Pure."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any

from app.decisions.public_minutes.domain import Kind, ParagraphGround, Passage, SecrecyFinding, describe_path
from app.meetings.minutes.domain.terms import ROSTER_KEYS

KEY_PREFIX = "attendee:"  # of stored decisions
DETAILS = ("titel", "organisation")  # masked with the name
_GROUND = "Personen deltog bara i paragrafer som kan omfattas av sekretess. Titel och organisation maskas med namnet."


def find_secret_attendees(frozen: Mapping[str, Any], grounds: Sequence[ParagraphGround]) -> Iterator[SecrecyFinding]:
    secret_numbers = {ground.number for ground in grounds}
    if not secret_numbers or "deltagande" not in frozen:
        return
    people = frozen["deltagande"]["personer"]
    attended: dict[str, set[int]] = {}
    for paragraph, present in zip(frozen["paragrafer"], frozen["deltagande"]["paragrafer"], strict=True):
        for group in ROSTER_KEYS:
            for index in present[group]:
                attended.setdefault(people[index]["namn"], set()).add(paragraph["tal"])
    for group in ROSTER_KEYS:
        for index, person in enumerate(frozen[group]):
            name = person["namn"]
            # Somebody who attended the whole meeting has no §§ beside the name.
            if person.get("paragrafer") and name in attended and attended[name] <= secret_numbers:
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
