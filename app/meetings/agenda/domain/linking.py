"""Which application or group report a typed agenda item seems to be about. A match only proposes. Pure."""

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
_SAYS_MORE = re.compile(r"villkor|förutsätt|\b(?:att|men|samt|eftersom|varav)\b|[,;.] ", re.IGNORECASE)


def is_about_funding(heading: str, clauses: Sequence[str]) -> bool:
    return bool(_APPLYING.search(heading)) or may_decide_on_money(clauses)


def list_named_applications(cases: Iterable[FundingCase], heading: str, clauses: Sequence[str]) -> list[FundingCase]:
    """List the undecided applications that an item names. A report on a running initiative names none."""
    text = " ".join([heading, *clauses])
    named = []
    for case in cases:
        name = _PROJECT_PREFIX.sub("", case.name)
        is_heading = _PROJECT_PREFIX.sub("", heading).casefold() == name.casefold()
        is_mentioned = is_about_funding(heading, clauses) and mentions_name(text, name)
        if case.is_waiting and name and (is_heading or is_mentioned or mentions_name(text, case.number)):
            named.append(case)
    return named


def names_report(heading: str, report_heading: str) -> bool:
    """Tell whether a heading means "Rapport från Lokala samverkansgruppen (LSG)", by either of the group's names."""
    group = report_heading.partition(" från ")[2]
    for name in filter(None, map(str.strip, re.split(r"[()]", group))):
        is_named = re.search(rf"(?<!\w){re.escape(name)}(?:en)?s?(?!\w)", heading, re.IGNORECASE)
        if is_named and (_REPORTING.search(heading) or is_named[0] == heading):
            return True
    return False


def list_granting_clauses(clauses: Iterable[str]) -> list[str]:
    return [clause for clause in clauses if _GRANTING.search(clause) and list_named_amounts([clause])]


def only_repeats(clause: str, ruling: MatterRuling) -> bool:
    """Tell whether a typed att-sats says nothing that the ruling's own att-satser do not."""
    if clause in ruling.clauses:
        return True
    verdict = Verdict.REJECT if clause.casefold().startswith("avslå") else Verdict.ADOPT
    if not states_verdict(clause) or verdict is not ruling.verdict or _SAYS_MORE.search(clause):
        return False
    # "bifalla ansökan" without an amount may mean more than a ruling that grants only a part.
    has_amount = verdict is Verdict.REJECT or bool(list_named_amounts([clause]))
    return has_amount and not list_other_amounts([clause], ruling)
