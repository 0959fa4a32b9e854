"""Text heuristics for whether a § concerns an application or a grant, and may decide on it (rule DEC). Pure.

They are used only to ask a person to review a §, never to put a decision into effect.
"""

import re
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date

IMPORTED_GRANT_ADVICE = (
    "Insatsen är importerad, så paragrafen har inga fält för beslutet. En ändring får verkan genom en ansökan om "
    "ändring, som påbörjas på insatsens sida. Koppla då paragrafen till den ansökans ärende och ange beslutet där."
)
_DECIDING_VERB = re.compile(
    r"\b(bevilja|bifalla|avslå|återkalla|återkräva|upphäva|förlänga|avbryta|avsluta|utöka|minska|höja|sänka|anslå"
    r"|avsätta|medfinansiera|finansiera|omfördela|dra in|ställa in|godkänna ansökan"
    r"|stoppa|pausa|frysa|hålla inne|betala|utbetala|tilldela)\b",
    re.IGNORECASE,
)
_VERDICT = re.compile(r"((delvis )?bevilja|bifalla|avslå|godkänna ansökan)\b", re.IGNORECASE)
_ONLY_NOTING = re.compile(
    r"(med godkännande )?lägga .+ till handlingarna|(anteckna|notera|ta del av|tacka för) (?!.*\batt\b).+",
    re.IGNORECASE,
)
_PART_SEPARATOR = re.compile(r"[,;.]\s|\s(?:och|samt|men)\s")


@dataclass(frozen=True, slots=True)
class FundingCase:
    """The case of an application that has come in, or of an imported grant."""

    case_id: int
    number: str
    name: str
    submitted_on: date | None
    decided_on: date | None
    is_granted: bool
    is_waiting: bool  # for a decision
    is_imported: bool

    @property
    def title(self) -> str:
        return f"{'insatsen' if self.is_granted else 'ansökan'} {self.name}"

    def was_open_on(self, day: date) -> bool:
        """Return whether a § of that day could affect it: it had been submitted, and was not decided later."""
        if self.is_imported:  # a § on the day of the decision may be the imported decision itself
            return self.decided_on is None or self.decided_on < day
        return all(known_day <= day for known_day in (self.submitted_on, self.decided_on) if known_day)


def list_named_cases(cases: Iterable[FundingCase], texts: Iterable[str]) -> list[FundingCase]:
    """List the waiting applications and the grants that the texts mention, by exact name or by case number.

    A grant and the applications to change it share a name. Only the last of them is returned.
    """
    words = " ".join(" ".join(texts).split())
    named = {
        case.name: case
        for case in cases
        if (case.is_waiting or case.is_granted) and (_has_phrase(words, case.name) or _has_phrase(words, case.number))
    }
    return list(named.values())


def _has_phrase(words: str, phrase: str) -> bool:
    return bool(phrase) and phrase in words and bool(re.search(rf"(?<!\w){re.escape(phrase)}(?!\w)", words))


def may_decide_on_money(clauses: Iterable[str]) -> bool:
    """Return whether any att-sats has a verb that grants, refuses or changes funding, so that it should be reviewed."""
    return any(_DECIDING_VERB.search(clause) for clause in clauses)


def states_verdict(clause: str) -> bool:
    """Return whether an att-sats begins by granting or refusing, as a decision on an application does."""
    return bool(_VERDICT.match(clause))


def only_takes_note(clauses: Iterable[str], name: str) -> bool:
    """Return whether the att-satser only take note of or file something.

    They are split at punctuation and conjunctions. The grant's ``name`` may contain those, so it is replaced first.
    """
    parts = (part for clause in clauses for part in _PART_SEPARATOR.split(clause.replace(name, "insatsen")))
    return all(_ONLY_NOTING.fullmatch(part.strip(" .")) for part in parts)
