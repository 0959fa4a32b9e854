"""Text heuristics for whether a § concerns an application or a grant, and may decide on it (rule DEC). Pure.

They are used only to ask a person to review a §, never to put a decision into effect.
"""

import re
from collections.abc import Collection, Iterable, Sequence
from dataclasses import dataclass
from datetime import date

GRANT_ADVICE = (
    "Ändras insatsens tid eller belopp väljer kansliet Ändra enligt paragrafen när protokollet är justerat, och en "
    "annan person bekräftar ändringen."
)
_DECIDING_VERB = re.compile(
    r"\b(bevilja|bifalla|avslå|återkalla|återkräva|upphäva|förlänga|avbryta|avsluta|utöka|minska|höja|sänka|anslå"
    r"|avsätta|medfinansiera|finansiera|omfördela|dra in|ställa in|godkänna ansökan"
    r"|stoppa|pausa|frysa|hålla inne|betala|utbetala|tilldela)\b",
    re.IGNORECASE,
)
_GRANT_TERMS = re.compile(  # words about a grant's money or period
    r"\b(medel|medlen|belopp|bidrag|anslag|finansiering|utbetal|återbetal|återkr|bevilj|projekttid|slutdatum|avbr"
    r"|avveckl|upphör|förläng|förkort|senarel|paus|stopp|ändra|lägg\w* ne[dr]|säg\w* upp)"
    r"|\b(avsluta[rs]?|fortsätt(a|er)|pågår?|löp(a|er))\b|\d\s?(kr|tkr|mnkr)",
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
    ends_on: date | None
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


def list_mentioned_cases(cases: Collection[FundingCase], texts: Iterable[str]) -> list[FundingCase]:
    """List the cases that the texts mention, by case number or by an exact name that is not part of a longer one."""
    words = " ".join(" ".join(texts).split())
    phrases = {phrase for case in cases for phrase in (case.name, case.number) if phrase and phrase in words}
    longest_first = "|".join(re.escape(phrase) for phrase in sorted(phrases, key=len, reverse=True))
    found = phrases.intersection(re.findall(rf"(?<!\w)(?:{longest_first})(?!\w)", words))
    return [case for case in cases if case.name in found or case.number in found]


def list_named_cases(cases: Collection[FundingCase], texts: Iterable[str]) -> list[FundingCase]:
    """List the waiting applications and the grants that the texts mention.

    A grant and the applications to change it share a name. Only the last of them is returned.
    """
    named = {case.name: case for case in list_mentioned_cases(cases, texts) if case.is_waiting or case.is_granted}
    return list(named.values())


def list_affected_cases(
    cases: Collection[FundingCase], heading: str, clauses: Sequence[str], day: date
) -> list[FundingCase]:
    """List the waiting applications and running grants whose money or period the typed att-satser seem to change.

    This is for a § that has a case of its own, where a mere mention of another is ordinary.
    """
    affected = {}
    for clause in clauses:
        for case in list_named_cases(cases, [heading, clause]):
            has_ended = not case.is_waiting and case.ends_on is not None and case.ends_on < day
            words = clause.replace(case.name, "insatsen")
            if is_about_terms(words) and not has_ended and not only_takes_note([clause], case.name):
                affected[case.name] = case
    return list(affected.values())


def omit_own_grant(
    named: Iterable[FundingCase], cases: Iterable[FundingCase], own_ids: Collection[int | None]
) -> list[FundingCase]:
    """Leave out the cases with these ids, and all that share a name with one of them."""
    own_names = {case.name for case in cases if case.case_id in own_ids}
    return [case for case in named if case.name not in own_names]


def may_decide_on_money(clauses: Iterable[str]) -> bool:
    """Return whether any att-sats has a verb that grants, refuses or changes funding, so that it should be reviewed."""
    return any(_DECIDING_VERB.search(clause) for clause in clauses)


def is_about_terms(clause: str) -> bool:
    """Return whether an att-sats speaks of funding, or of a grant's money or period."""
    return may_decide_on_money([clause]) or bool(_GRANT_TERMS.search(clause))


def states_verdict(clause: str) -> bool:
    """Return whether an att-sats begins by granting or refusing, as a decision on an application does."""
    return bool(_VERDICT.match(clause))


def only_takes_note(clauses: Iterable[str], name: str) -> bool:
    """Return whether the att-satser only take note of or file something.

    They are split at punctuation and conjunctions. The grant's ``name`` may contain those, so it is replaced first.
    """
    parts = (part for clause in clauses for part in _PART_SEPARATOR.split(clause.replace(name, "insatsen")))
    return all(_ONLY_NOTING.fullmatch(part.strip(" .")) for part in parts)
