"""Guess which application or group report an agenda item that the office has typed is about. Pure.

The guess rests on names, case numbers and keywords in the heading and the att-satser. For an application it only leads
to a suggestion, which the office confirms. For a report it decides which item gets the annex.
"""

import re
from collections.abc import Iterable, Sequence

from app.association.register.domain.amounts import list_named_amounts, list_other_amounts
from app.association.register.domain.funding_cases import FundingCase, may_decide_on_money, states_verdict
from app.association.register.domain.rulings import MatterRuling, Verdict
from app.kernel.text.swedish import mentions_name

_APPLYING = re.compile(r"ansök|förläng|medfinans|\bmedel\b", re.IGNORECASE)
_PROJECT_PREFIX = re.compile(r"^(?:projekt(?:et)?|insats(?:en)?) ", re.IGNORECASE)
_REPORTING = re.compile(r"rapport|inform|nytt från|aktuellt|anteckning", re.IGNORECASE)
_GRANTING = re.compile(r"\b(?:bevilja|bifalla|(?:med)?finansiera|anslå|tilldela|godkänna ansökan)\b", re.IGNORECASE)
_CONDITION_OR_ADDITION = re.compile(r"villkor|förutsätt|\b(?:att|men|samt|eftersom|varav)\b|[,;.] ", re.IGNORECASE)


def is_about_funding(heading: str, clauses: Sequence[str]) -> bool:
    return bool(_APPLYING.search(heading)) or may_decide_on_money(clauses)


def list_named_applications(cases: Iterable[FundingCase], heading: str, clauses: Sequence[str]) -> list[FundingCase]:
    """List the undecided applications that an item names.

    A case number always counts. A name counts if it is the whole heading, or if the item is about funding, so that a
    report on a running initiative matches nothing.
    """
    text = " ".join([heading, *clauses])
    is_funding_item = is_about_funding(heading, clauses)
    named = []
    for case in cases:
        if not case.is_waiting:
            continue
        name = _PROJECT_PREFIX.sub("", case.name)
        is_heading = _PROJECT_PREFIX.sub("", heading).casefold() == name.casefold()
        is_mentioned = is_funding_item and mentions_name(text, name)
        if name and (is_heading or is_mentioned or mentions_name(text, case.number)):
            named.append(case)
    return named


def names_report(heading: str, report_heading: str) -> bool:
    """Return whether a heading refers to a report such as "Rapport från Lokala samverkansgruppen (LSG)".

    The heading must have the group's full name or its abbreviation, either alone or with a word for reporting.
    """
    _, _, group = report_heading.partition(" från ")
    names = [name.strip() for name in re.split(r"[()]", group) if name.strip()]
    for name in names:
        # The name as a whole word, perhaps in the definite form ("-en") or the genitive ("-s").
        mention = re.search(rf"(?<!\w){re.escape(name)}(?:en)?s?(?!\w)", heading, re.IGNORECASE)
        if mention and (_REPORTING.search(heading) or mention.group() == heading):
            return True
    return False


def list_granting_clauses(clauses: Iterable[str]) -> list[str]:
    """List the att-satser that grant an amount of money."""
    return [clause for clause in clauses if _GRANTING.search(clause) and list_named_amounts([clause])]


def list_deciding_clauses(clauses: Iterable[str]) -> list[str]:
    """List the typed att-satser that grant or reject, unlike those about something else, such as a follow-up."""
    return [clause for clause in clauses if states_verdict(clause) or list_granting_clauses([clause])]


def only_repeats(clause: str, ruling: MatterRuling) -> bool:
    """Return whether a typed att-sats grants or rejects as the proposed ruling does, and adds nothing to it."""
    if clause in ruling.clauses:
        return True
    verdict = Verdict.REJECT if clause.casefold().startswith("avslå") else Verdict.ADOPT
    if not states_verdict(clause) or verdict is not ruling.verdict or _CONDITION_OR_ADDITION.search(clause):
        return False
    # "bifalla ansökan" without an amount may mean more than a ruling that grants only a part.
    has_amount = verdict is Verdict.REJECT or bool(list_named_amounts([clause]))
    return has_amount and not list_other_amounts([clause], ruling)
