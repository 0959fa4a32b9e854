"""Goda exempel: detect details that may identify a person, and who approves (rule ANON)."""

import re
from collections.abc import Collection, Iterable, Mapping
from dataclasses import dataclass
from enum import StrEnum

from app.kernel.core.actor import Actor, Role, has_role, is_office, permission
from app.kernel.core.state_machine import StateMachine, Transition

PARTS = {
    "heading": "Rubrik",
    "situation": "Hur läget var",
    "together": "Vad parterna gjorde tillsammans",
    "changed": "Vad som förändrades",
}


class ExampleState(StrEnum):
    """The state of a good example. Only a passed one is shown anywhere."""

    DRAFT = "draft"
    ASKED = "asked"
    RETURNED = "returned"
    PASSED = "passed"


class Event(StrEnum):
    """What happens to an example."""

    ASK = "ask"
    PASS = "pass"  # noqa: S105 -- no password
    RETURN = "return"
    CHANGE = "change"


STATE_TAGS = {
    ExampleState.DRAFT: ("draft", "Utkast"),
    ExampleState.ASKED: ("current", "Väntar på läsning"),
    ExampleState.RETURNED: ("warning", "Behöver skrivas om"),
    ExampleState.PASSED: ("done", "Godkänt"),
}


@dataclass(frozen=True, slots=True)
class Access:
    """What decides who reads an example before it is passed."""

    state: ExampleState
    writers: Collection[int]  # persons
    asks_chair: bool


def _require_other_reader(is_writer: bool) -> str | None:  # noqa: FBT001 -- the machine's facts
    return "example.own" if is_writer else None


_S = ExampleState
MACHINE: StateMachine[ExampleState, Event, bool] = StateMachine(
    "example",
    _S.DRAFT,
    [
        Transition(_S.DRAFT, Event.ASK, _S.ASKED),
        Transition(_S.ASKED, Event.ASK, _S.ASKED),  # somebody else instead
        Transition(_S.ASKED, Event.PASS, _S.PASSED, (_require_other_reader,)),
        Transition(_S.ASKED, Event.RETURN, _S.RETURNED, (_require_other_reader,)),
        *(Transition(state, Event.CHANGE, _S.DRAFT) for state in _S),
    ],
)


def _is_awaiting_chair(_actor: Actor | None, obj: object | None) -> bool:
    """Permission predicate: the example awaits a chair's review, or none is given."""
    return obj is None or (isinstance(obj, Access) and obj.asks_chair and obj.state is _S.ASKED)


CHAIRS = frozenset({Role.CHAIR, Role.VICE_CHAIR})
is_chair = has_role(*CHAIRS)
READ_EXAMPLE = permission("social_accounts.read_example", is_office, (is_chair, _is_awaiting_chair))


def describe_task(actor: Actor, access: Access) -> str:
    """Return the user's task text for a pending example, or "" if it waits for others."""
    is_writer = actor.person_id in access.writers
    if access.state is _S.RETURNED:
        return "Skriv om ett gott exempel där någon kan kännas igen" if is_writer else ""
    is_reader = is_chair if access.asks_chair else is_office
    return "Läs ett gott exempel: kan någon kännas igen?" if is_reader(actor, None) and not is_writer else ""


_TENS = "tjugo|trettio|fyrtio|femtio|sextio|tretton|fjorton|femton|sexton|sjutton|arton|nitton"
_NUMBER = rf"(?:\d{{2}}|(?:{_TENS})\w{{0,4}}?)"
_TIME_SPAN = r"(?<!\bi\s)(?<!efter\s)(?<!under\s)"
_AGE = (
    rf"{_NUMBER}[\s–-]*(?:års[\s–-]*åldern?|åring\w*|årig\w*|års?\s+gammal)|{_TIME_SPAN}{_NUMBER}\s+år"
    rf"|född\w*\s+(?:år\s+|på\s+)?\d+(?:-talet)?|fyll(?:de|t|er)\s+{_NUMBER}|tonår\w*|medelålder\w*"
)
_DIAGNOSIS = (
    r"adhd|add|npf|ptsd|gad|ocd|ms|me/cfs|hiv|stroke|epilep\w+|parkinson\w*|asperger\w*|autis\w+"
    r"|tourette\w*|bipolär\w*|borderline|schizo\w+|psyko(?:s|sen|ser|tisk\w*)|dyslex\w+|dyskalkyli"
    r"|deprimerad\w*|utmatt\w+|utbränd\w*|anorexi\w*|bulimi\w*|reumatis\w+|fibromyalgi\w*|migrän"
    r"|artros|whiplash\w*|självskad\w+|suicid\w*|självmord\w*|alkoholis\w+|postcovid|adipositas"
    r"|\w*(?:diagnos|depression|ångest|fobi|syndrom|störning|missbruk|cancer|diabetes|bråck"
    r"|funktionsnedsättning|hjärnskad|hörselskad|synskad|sjukdom)\w*|(?:alkohol|drog|spel)beroende"
    r"|[a-z]\d\d\.\d"
)
_IDENTIFYING_PATTERNS = {
    "Ålder": re.compile(rf"\b(?:{_AGE})\b", re.IGNORECASE),
    "Diagnos": re.compile(rf"\b(?:{_DIAGNOSIS})\b", re.IGNORECASE),
    "Personnummer": re.compile(r"\b(?:19|20)?\d\d[01]\d[0-3]\d\s?\d{4}\b"),
    "Telefon eller e-post": re.compile(r"(?:\+46|\b0)(?:[ –-]?\d){7,10}\b|\b[\w.+-]+@[\w.-]*\w"),
}
# A capital letter inside a sentence begins a name: of a place, a workplace or a person.
_NAME = re.compile(r"(?<=[^\s.!?:#*•–-])[ \t]+[”\"(]?([A-ZÅÄÖ][a-zåäöéü]+(?:-\w+)?)")
# Also first in a sentence, before an age ("Amina, 34"); and a workplace in capitals.
_OTHER_NAME = re.compile(r"\b[A-ZÅÄÖ][a-zåäöéü]+(?=,? \(?\d\d\b(?:[,)]| år))|\b[A-ZÅÄÖ]{3,}\b")
_COMMON_NAMES = re.compile(
    "arbetsförmedling|försäkringskass|socialtjänst|samordnings|region|kommun|finsam|hälsocentral"
    "|vårdcentral|sverige|komvux|sfi$|sip$|ips$|lss$|efter$|under$"
)


def find_identifying_words(texts: Mapping[str, str], places: Iterable[str]) -> dict[str, list[str]]:
    """Return, by kind, the words that may identify a person, including the given places."""
    text = "\n".join(texts.values())
    words_by_kind = {kind: pattern.findall(text) for kind, pattern in _IDENTIFYING_PATTERNS.items()}
    place_matches = [re.findall(rf"\b{re.escape(place)}\w*", text, re.IGNORECASE) for place in places]
    capitals = [*_NAME.findall(text), *_OTHER_NAME.findall(text)]
    names = [
        name for name in capitals if not _COMMON_NAMES.match(name.lower()) and name not in words_by_kind["Diagnos"]
    ]
    words_by_kind["Ort eller namn"] = [*(word for words in place_matches for word in words), *names]
    return {kind: list(dict.fromkeys(words)) for kind, words in words_by_kind.items() if words}
