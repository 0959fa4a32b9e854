"""The case that is proposed for a message, always with its reason. Pure.

Authorities number their cases alike, so a number in a subject chooses a case only if something else agrees with it.
"""

import re
from collections.abc import Sequence
from typing import NamedTuple

from app.kernel.text.swedish import join_words

_LABEL = r"(?:dnr|diarienummer|diarienr|ärende|ärendenummer|ärendenr|ref|referens|beteckning)"
_CALLED_OURS = re.compile(rf"\b(?:er|ert|din|ditt|förbundets) {_LABEL}[.: ]*$", re.IGNORECASE)
_FILLER = re.compile(rf"\b(?:{_LABEL}|sv|re|vb|fwd?|ang|angående|om|extern)\b")


class Candidate(NamedTuple):
    id: int
    number: str
    heading: str


class Lead(NamedTuple):
    """A case that something other than the subject points at. ``why`` completes "… eftersom"."""

    case: Candidate
    why: str


class CaseProposal(NamedTuple):
    """With ``among`` it is a question. Without that or a case, a new case is proposed."""

    case_id: int | None
    reason: str
    among: tuple[int, ...] = ()


def propose_case(subject: str, named: Sequence[Candidate], lead: Lead | None) -> CaseProposal:
    """``named`` are the cases whose numbers stand in the subject."""
    others = [case for case in named if lead is None or case.id != lead.case.id]
    numbers = join_words(case.number for case in others)
    if lead and others:
        why = f"{lead.why} ({lead.case.number}), medan ämnesraden nämner {numbers}"
        return _ask(why, [lead.case, *others])
    if lead:
        return CaseProposal(lead.case.id, f"Ärendet föreslås eftersom {lead.why}.")
    ours = [case for case in named if _is_ours(subject, case)]
    if len(ours) == 1:
        return CaseProposal(ours[0].id, f"Ärendet föreslås eftersom ämnesraden nämner {ours[0].number}.")
    if named:
        return _ask(f"{numbers} i ämnesraden kan vara någon annans diarienummer", named)
    return CaseProposal(None, "Klubba hittar inget ärende som meddelandet hör till.")


def _ask(why: str, cases: Sequence[Candidate]) -> CaseProposal:
    return CaseProposal(None, f"Inget ärende föreslås eftersom {why}.", tuple(case.id for case in cases))


def _is_ours(subject: str, case: Candidate) -> bool:
    before = subject.partition(case.number)[0]
    if _CALLED_OURS.search(before):
        return True
    rest = _list_words(subject.replace(case.number, " "))
    return bool(rest) and rest <= _list_words(case.heading)


def _list_words(text: str) -> set[str]:
    return set(re.findall(r"\w+", _FILLER.sub(" ", text.casefold())))
