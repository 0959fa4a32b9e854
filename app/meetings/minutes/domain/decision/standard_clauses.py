"""How a matter ends at a §, and the standard att-satser for that. Pure."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any, Self

from app.association.register.domain.rulings import MatterRuling, Verdict
from app.kernel.text.swedish import format_day, join_words
from app.meetings.minutes.domain.terms import Outcome

RETURNS = frozenset({Outcome.TABLED, Outcome.REFERRED_BACK})
UNDECIDED = frozenset({Outcome.WITHDRAWN, Outcome.UNTREATED})  # the § has no att-sats
IMMEDIATE_CLAUSE = "förklara paragrafen omedelbart justerad"
REJECTED_CLAUSE = "avslå förslaget"
FILED_CLAUSE = "lägga redovisningen till handlingarna"
NOTED_CLAUSE = "anteckna informationen till protokollet"


@dataclass(frozen=True, slots=True)
class Ending:
    """A matter's outcome, with the purpose of a referral back or the day it is tabled until."""

    outcome: Outcome = Outcome.NONE
    reason: str = ""
    until: date | None = None
    at_meeting: bool = True  # the day is that of a meeting

    def to_json(self) -> dict[str, Any]:
        return {
            "outcome": str(self.outcome),
            "reason": self.reason,
            "until": self.until.isoformat() if self.until else None,
            "at_meeting": self.at_meeting,
        }

    @classmethod
    def from_json(cls, stored: Mapping[str, Any]) -> Self:
        until = date.fromisoformat(stored["until"]) if stored["until"] else None
        return cls(Outcome(stored["outcome"]), str(stored["reason"]), until, stored["at_meeting"])

    def to_ruling(self, version: str = "") -> MatterRuling:
        """Return a tabling or a referral back as the ruling on a matter."""
        verdict = Verdict.TABLE if self.outcome is Outcome.TABLED else Verdict.REFER_BACK
        terms = {"reason": self.reason, "until": self.until.isoformat() if self.until else None}
        return MatterRuling(verdict, terms, (outcome_clause(self),), version)

    @classmethod
    def from_ruling(cls, ruling: MatterRuling) -> Self:
        """Return the ending of a ruling that postpones."""
        if ruling.verdict is Verdict.REFER_BACK:
            return cls(Outcome.REFERRED_BACK, reason=str(ruling.terms.get("reason") or ""))
        until = ruling.terms.get("until")
        return cls(Outcome.TABLED, until=date.fromisoformat(str(until)) if until else None)


def outcome_clause(ending: Ending, parts: Sequence[str] = ()) -> str:
    """Return the standard att-sats of an outcome, or ""; ``parts`` are what alone is postponed."""
    if ending.outcome is Outcome.TABLED:
        return f"bordlägga ärendet till {format_until(ending)}{format_parts(parts)}"
    if ending.outcome is Outcome.REFERRED_BACK:
        return f"återremittera ärendet {format_referral_purpose(ending.reason)}".rstrip() + format_parts(parts)
    return {Outcome.FILED: FILED_CLAUSE, Outcome.NOTED: NOTED_CLAUSE}.get(ending.outcome, "")


def format_parts(parts: Sequence[str]) -> str:
    """Return " i de delar som gäller att … och att …", or "" for the whole matter."""
    if not parts:
        return ""
    which = "den del" if len(parts) == 1 else "de delar"
    return f" i {which} som gäller {join_words(f'att {text}' for text in parts)}"


def format_until(ending: Ending) -> str:
    """Return when a tabled matter returns: "nästa sammanträde", a meeting or a day."""
    if ending.until is None:
        return "nästa sammanträde"
    day = f"den {format_day(ending.until)}"
    return f"sammanträdet {day}" if ending.at_meeting else day


def format_referral_purpose(reason: str) -> str:
    """Format a referral's recipient and purpose as the end of a sentence, keeping line breaks."""
    lines = filter(None, (" ".join(line.split()) for line in reason.splitlines()))
    text = re.sub(r"^att\s+", "", "\n".join(lines), flags=re.IGNORECASE).rstrip(".")
    if not text or re.match(r"(?:till|för)\s", text, re.IGNORECASE):
        return text[:1].lower() + text[1:]
    return f"för att {text}"
